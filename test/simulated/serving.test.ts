import { expect, it } from 'vitest';
import { hasUpgraded } from '../../source/commands/run/update-folder.ts';
import { listAvailableChoices } from '../../source/domain/run/choices/choices.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import { isApiServerServing } from '../../source/simulator/machine/static-pods.ts';
import {
  applyRun,
  countDownServers,
  kubernetesRun,
  openWholeLab,
  type Program,
  runToEnd,
  stateIn,
  type WholeLab,
} from '../helpers/whole-lab.ts';

const neverServes = { name: 'api-server-never-serves', node: null } as const;
const exited = expect.stringMatching(/kube-apiserver-\w+ exited with code 255; last log line: E\d+ .*"command failed"/);

/** The node and the mode of each configuration that was applied. */
const applied = ({ steps }: WholeLab): readonly string[] =>
  steps.started.map(({ command: { arguments: words } }) => `${words.at(-1)} ${words[words.indexOf('--mode') + 1]}`);

async function upgrade(lab: WholeLab, program: Program) {
  expect(program.runner.begin(await kubernetesRun(lab, program, 'v1.35.8'))).toBeNull();
  return stateIn(program).plan.nodes[0]?.address;
}

it.each([
  ['is asked', []],
  ['cannot be asked', ['api-down']],
] as const)(
  'reverts the first node if its API server is "ready" but never serves, when the API %s',
  async (_, faults) => {
    const lab = await openWholeLab();
    const down = countDownServers(lab);
    lab.runner.fault(neverServes);
    for (const name of faults) lab.runner.fault({ name, node: null });
    const program = lab.open();
    const first = await upgrade(lab, program);
    const end = await runToEnd(lab, program);
    expect(end).toMatchObject({ phase: 'failed', at: 0 });
    expect(end.nodes[0]).toMatchObject({ condition: 'reverted', reasons: expect.arrayContaining([exited]) });
    expect(listAvailableChoices(end)).toEqual(['retry', 'skip', 'abort']);
    expect(applied(lab)).toEqual([`${first} try`]);
    const world = () => lab.runner.world();
    await lab.until(() => world().nodes.every((node) => isApiServerServing(node, world())), 'serving', 60_000);
    expect(down.max).toBe(1);
  },
);

it('does not offer to write a version to the config folder if it fails on the second node', async () => {
  const lab = await openWholeLab();
  const program = lab.open();
  await upgrade(lab, program);
  lab.runner.fault({ ...neverServes, node: stateIn(program).plan.nodes[1]?.address ?? '' });
  const { nodes } = await runToEnd(lab, program);
  expect(nodes.slice(0, 3).map(({ state }) => state)).toEqual(['done', 'failed', 'waiting']);
  program.runner.choose('abort');
  expect(hasUpgraded(program.runner.getState())).toBe(false);
});

it('a confirmed step does not start if another API server has gone down since its check', async () => {
  const lab = await openWholeLab();
  let isDown = false;
  const program = lab.open({
    requestReadyz: async (_, { host }) =>
      isDown && host !== first ? { kind: 'failing', checks: ['etcd'] } : { kind: 'serving' },
  });
  const first = await upgrade(lab, program);
  await lab.until(() => stateIn(program).phase === 'confirming', 'asked');
  isDown = true;
  expect((await runToEnd(lab, program)).reasons.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^this step restarts the API server/),
  ]);
  expect(applied(lab)).toEqual([]);
});

it('the steps of the only control plane do not say that etcd goes down', async () => {
  const lab = await openWholeLab({ nodes: createHomelabScenario(0).nodes.slice(0, 1) });
  const program = lab.open();
  await upgrade(lab, program);
  const end = await runToEnd(lab, program);
  expect(end.outcome).toBe('complete');
  expect(end.accepted).toEqual([]);
});

async function applyFlag(lab: WholeLab) {
  const flag = '$&\n        extraArgs: { v: "2" }';
  const program = lab.open({
    editedText: async (_, kept) => ({ text: kept.replace(/^ {4}apiServer:$/m, flag), notes: [] }),
  });
  const task = { kind: 'apply', source: 'edit', trial: 30, kubernetes: false } as const;
  expect(program.runner.begin(await applyRun(lab, program, task, ['192.168.1.103']))).toBeNull();
  return runToEnd(lab, program);
}

it('keeps an API server flag once the server is serving, using a 300s try timeout', async () => {
  const lab = await openWholeLab();
  expect((await applyFlag(lab)).outcome).toBe('complete');
  expect(lab.steps.started[0]?.command.arguments).toContain('300s');
});

it('a flag that breaks the API server reverts, and says why', async () => {
  const lab = await openWholeLab();
  lab.runner.fault(neverServes);
  const { nodes } = await applyFlag(lab);
  expect(nodes[0]).toMatchObject({ condition: 'reverted', reasons: expect.arrayContaining([exited]) });
  expect(applied(lab)).toEqual(['192.168.1.103 try']);
});
