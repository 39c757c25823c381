import { expect, it, vi } from 'vitest';
import { getKubernetesVersion, getTalosVersion } from '../../source/domain/cluster/nodes/node-facts.ts';
import { listAvailableChoices } from '../../source/domain/run/choices/choices.ts';
import { getConfirmationWord } from '../../source/domain/run/machine/confirmation.ts';
import type { RunState } from '../../source/domain/run/types.ts';
import { builtInReleases } from '../../source/domain/talos/releases.ts';
import { planUpgradeStages, type UpgradeStage } from '../../source/domain/upgrade-k8s/path.ts';
import { createFleetScenario } from '../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import { getNodeConfigurationText } from '../../source/simulator/machine/machine-configuration.ts';
import { selectNodes } from '../../source/state/selectors.ts';
import { privateFileChildPath } from '../../source/talosctl/private-file.ts';
import { passUntil } from '../helpers/handler-lab.ts';
import {
  countDownServers,
  isReported,
  kubernetesRun,
  openWholeLab,
  runToEnd,
  simulatedStart,
  stateIn,
  talosRun,
  type WholeLab,
} from '../helpers/whole-lab.ts';
import { attend, stateOf } from '../state/run/runner-lab.ts';

const goal = 'v1.37.1';

/** What the plan names next, as the cluster is now. */
async function nextStage({ state, feed }: WholeLab): Promise<UpgradeStage | undefined> {
  await passUntil(feed.readNow(new AbortController().signal));
  const nodes = selectNodes(state().nodes);
  const running = { talos: nodes.map(getTalosVersion), kubernetes: nodes.map(getKubernetesVersion) };
  return planUpgradeStages(goal, running, builtInReleases)[0];
}

it('upgrades three control planes with at most one API server down', async () => {
  const lab = await openWholeLab();
  const down = countDownServers(lab);
  const program = lab.open();
  expect(program.runner.begin(await kubernetesRun(lab, program, 'v1.35.8'))).toBeNull();
  const { outcome, plan } = await runToEnd(lab, program);
  expect([outcome, plan.nodes.length, down.max]).toEqual(['complete', 12, 1]);
});

it('upgrades Kubernetes by three minors, with Talos in between', async () => {
  const versions = { talosVersion: 'v1.12.12', kubernetesVersion: 'v1.34.1' };
  const worker = createFleetScenario(4, 0).nodes.slice(-1);
  const nodes = [...createHomelabScenario(0).nodes.slice(0, 1), ...worker].map((node) => ({ ...node, ...versions }));
  const lab = await openWholeLab({ nodes, endpoints: ['192.168.1.101'] });
  const done: { stage: string; drained: string[] }[] = [];
  for (let stage = await nextStage(lab); stage; stage = await nextStage(lab)) {
    const { kind, to } = stage;
    const program = lab.open();
    const plan = await (kind === 'talos' ? talosRun(lab, program, to) : kubernetesRun(lab, program, to, to === goal));
    expect(program.runner.begin(plan)).toBeNull();
    const end = await runToEnd(lab, program);
    expect([end.phase, end.outcome, end.reasons], `${kind} ${to}`).toEqual(['ended', 'complete', []]);
    await passUntil(program.close());
    done.push({ stage: `${kind} ${to}`, drained: lab.drained.splice(0) });
  }
  expect(done).toEqual([
    { stage: 'kubernetes v1.35.9', drained: [] },
    { stage: 'talos v1.13.14', drained: [] },
    { stage: 'kubernetes v1.36.6', drained: [] },
    // From 1.13 on, Talos no longer drains. talosctl drains the worker, but not the only control plane.
    { stage: 'talos v1.14.9', drained: ['ryzen'] },
    { stage: 'kubernetes v1.37.1', drained: ['ryzen', 'worker-001'] },
  ]);
  expect(lab.runner.world().nodes.filter(({ cordoned }) => cordoned)).toEqual([]);
});

/** A new control plane, and workers whose kubelets are all that is left. */
function openLastStep(workers = 1): Promise<WholeLab> {
  const [server] = createHomelabScenario(0).nodes;
  if (!server) throw new Error('no nodes');
  const image = (part: string) => ({ image: `registry.k8s.io/${part}:v1.35.8`, extraArgs: {} });
  const components = {
    apiServer: image('kube-apiserver'),
    controllerManager: image('kube-controller-manager'),
    scheduler: image('kube-scheduler'),
  };
  return openWholeLab({
    nodes: [
      { ...server, kubernetesVersion: 'v1.35.8', components },
      ...createFleetScenario(3 + workers, 0).nodes.slice(3),
    ],
  });
}

/** Somebody else tries a setting on a node, for a minute. */
async function tryElsewhere({ runner }: WholeLab, address: string): Promise<void> {
  const world = runner.world();
  const state = world.byName.get(address);
  const text = state ? getNodeConfigurationText(world, state, 'active') : '';
  const tried = text.replace(/^cluster:$/m, '    sysfs: { module.test: "1" }\n$&');
  const words = ['apply-config', '--file', privateFileChildPath, '--mode', 'try', '--timeout', '60s'];
  await passUntil(runner.supervise([...words, '-e', '192.168.1.101', '-n', address], tried, () => {}));
}

it('each known step failure is diagnosed and can be recovered from', async () => {
  const lab = await openLastStep();
  const program = lab.open();
  const plan = await kubernetesRun(lab, program, 'v1.35.8');
  expect(plan.nodes).toHaveLength(1);
  const { runner } = program;
  const node = plan.nodes[0]?.address ?? '';
  const failures = [
    [
      'service-failed',
      /the kubelet of worker-001 is not healthy: end this run, and restart it first: talos-tui restart/,
    ],
    ['kubernetes-unpublished', /kubelet:v1\.35\.8: not found\. Check that this version exists/],
    ['apply-forbidden', /API is not implemented in agent mode/],
    ['kubernetes-too-old', /too old to be used with Talos 1\.13\.1.*\. Talos is ahead of Kubernetes/],
  ] as const;
  for (const [name, words] of failures) {
    lab.runner.fault({ name, node });
    expect(runner.begin(plan)).toBeNull();
    const { phase, reasons: all } = await runToEnd(lab, program);
    const reasons = all.map(({ text }) => text);
    expect([phase, reasons.join('; ')], name).toEqual(['paused', expect.stringMatching(words)]);
    runner.choose('abort');
    lab.runner.clear(name, node);
    await lab.until(() => isReported(program), 'reported');
  }
  expect(lab.steps.started).toEqual([]);

  await tryElsewhere(lab, node);
  expect(runner.begin(plan)).toBeNull();
  const reasons = (await runToEnd(lab, program)).reasons.map(({ text }) => text);
  expect(reasons).toEqual([expect.stringMatching(/another configuration is on trial: wait until it reverts/)]);
  runner.choose('abort');
  await lab.until(() => isReported(program), 'reported');
  await vi.advanceTimersByTimeAsync(60_000);

  lab.runner.fault({ name: 'kubelet-hangs', node });
  expect(runner.begin(plan)).toBeNull();
  const hung = await runToEnd(lab, program);
  expect(hung.nodes).toMatchObject([
    {
      condition: 'reverted',
      reasons: expect.arrayContaining([
        expect.stringMatching(/kubelet failed; last log line: /),
        expect.stringMatching(/: reboot it$/),
      ]),
    },
  ]);
  expect(listAvailableChoices(hung)).toEqual(['retry', 'reboot', 'skip', 'abort']);
  runner.choose('reboot');
  const rebooted = await runToEnd(lab, program);
  const cause = hung.nodes[0]?.reasons.filter((text) => text.startsWith('during the trial: '));
  expect(rebooted.nodes).toMatchObject([{ condition: 'reverted', reasons: cause }]);
  runner.choose('retry');
  expect(await runToEnd(lab, program)).toMatchObject({ phase: 'ended', outcome: 'complete' });
});

it('changes no worker if a later one cannot pull its kubelet', async () => {
  const lab = await openLastStep(2);
  const program = lab.open();
  const plan = await kubernetesRun(lab, program, 'v1.35.8');
  lab.runner.fault({ name: 'kubernetes-unpublished', node: plan.nodes[1]?.address ?? null });
  expect(program.runner.begin(plan)).toBeNull();
  await lab.until(() => stateIn(program).phase === 'paused', 'paused');
  expect(stateIn(program).reasons[0]?.text).toContain(`${plan.nodes[1]?.name} cannot pull`);
  expect(lab.steps.started).toEqual([]);
  expect([...new Set(lab.runner.world().pulled.map(({ image }) => image))]).toEqual([
    'ghcr.io/siderolabs/kubelet:v1.35.8',
  ]);
});

it('one confirmation upgrades worker kubelets in sequence, until one fails', async () => {
  const lab = await openLastStep(4);
  const program = lab.open();
  const { runner } = program;
  const plan = await kubernetesRun(lab, program, 'v1.35.8');
  const nodes = plan.nodes.map((node) => {
    const task = node.task?.kind === 'apply' ? node.task : null;
    if (!task?.upgrade) throw new Error(`${node.name} is not upgraded`);
    return { ...node, task: { ...task, upgrade: { ...task.upgrade, workersInRow: true } } };
  });
  lab.runner.fault({ name: 'kubelet-hangs', node: nodes[2]?.address ?? null });
  expect(runner.begin({ ...plan, nodes })).toBeNull();
  const isAsked = (): boolean => stateIn(program).phase === 'confirming';
  await lab.until(isAsked, 'asked for the first worker');
  runner.confirm(stateIn(program).ticket, 'y');
  await lab.until(() => stateIn(program).phase === 'failed', 'stopped at the third worker');
  const states = (): readonly string[] => stateIn(program).nodes.map(({ state }) => state);
  expect(states().slice(0, 3)).toEqual(['done', 'done', 'failed']);
  const { length } = lab.steps.started;
  runner.choose('skip');
  await lab.until(isAsked, 'asked for the last worker');
  expect(stateIn(program).at).toBe(3);
  expect(lab.steps.started).toHaveLength(length);
});

/** What is going on, in such detail that each event of a step has its own. */
const momentOf = ({ at, phase, action, step }: RunState): string =>
  [at, phase, action, step?.action, step?.isStarted, step?.end?.kind].join(' ');

/** The controller manager and the scheduler go the same way as the API server: they are killed only at work. */
const isTried = ({ at, phase }: RunState): boolean => ![1, 2].includes(at) || phase === 'working';

it('a Kubernetes upgrade killed at every step still applies each image to each node only once', async () => {
  const [server] = createHomelabScenario(0).nodes;
  const worker = createFleetScenario(4, 0).nodes.at(-1);
  const lab = await openWholeLab({ nodes: [server, worker].filter((node) => node !== undefined) });
  let program = lab.open();
  const upgrade = await kubernetesRun(lab, program, 'v1.35.8', true);
  const kills = new Set<string>();
  let life: 'alive' | 'dying' | 'dead' = 'alive';
  const kill = (): void => {
    void program.close().then(() => {
      life = 'dead';
    });
  };
  const begin = (): void => {
    const { runner } = program;
    runner.subscribe(() => {
      const view = runner.getState();
      if (view.kind !== 'ours' || life !== 'alive' || !isTried(view.run.state)) return;
      const moment = momentOf(view.run.state);
      if (kills.has(moment)) return;
      kills.add(moment);
      life = 'dying';
      // Every second time, the effects of the event have begun.
      if (kills.size % 2 === 0) kill();
      else queueMicrotask(kill);
    });
  };
  begin();
  program.runner.begin(upgrade);
  await lab.until(() => {
    if (life === 'dead') {
      life = 'alive';
      program = lab.open();
      begin();
      program.runner.open(upgrade.clusterId);
    }
    if (life === 'alive') attend(program.runner);
    return isReported(program);
  }, 'reported');
  // A new API server can harm what etcd has.
  expect(stateOf(program.runner)).toMatchObject({ outcome: 'complete', snapshot: expect.anything() });
  expect(kills.size).toBeGreaterThan(30);
  const steps = new Set([...kills].map((moment) => moment.split(' ', 1)[0]));
  expect([...steps].slice(0, 5)).toEqual(['0', '1', '2', '3', '4']);
  expect([...kills].some((moment) => moment.includes(' ended '))).toBe(true);
  expect(lab.drained).toContain('worker-001');
  expect(lab.runner.world().nodes.filter(({ cordoned }) => cordoned)).toEqual([]);
  const applied = lab.steps.started.map(({ command }) => command.arguments.join(' '));
  const modes = applied.map((words) => /--mode (\S+).* -n (\S+)/.exec(words)?.slice(1).join(' '));
  expect(modes).toEqual(upgrade.nodes.flatMap(({ address }) => [`try ${address}`, `no-reboot ${address}`]));
});

it('aborting a run during a drain starts no command and uncordons the node', async () => {
  const lab = await openLastStep();
  const program = lab.open();
  lab.stuck.push('default/db-0');
  program.runner.begin(await kubernetesRun(lab, program, 'v1.35.8', true));
  const isCordoned = (): boolean => lab.runner.world().nodes.some(({ cordoned }) => cordoned);
  await lab.until(() => {
    attend(program.runner);
    return isCordoned();
  }, 'cordoned');
  program.runner.choose('abort');
  await lab.until(() => !isCordoned() && isReported(program), 'as before');
  expect(lab.steps.started).toEqual([]);
});

it('upgrades the only control plane first, then drains the worker for its kubelet', async () => {
  const fleet = createFleetScenario(4, simulatedStart);
  const nodes = fleet.nodes.filter(({ hostname }) => ['control-1', 'worker-001'].includes(hostname));
  const lab = await openWholeLab({ ...fleet, nodes, endpoints: fleet.endpoints.slice(0, 1) });
  const program = lab.open();
  program.runner.begin(await kubernetesRun(lab, program, 'v1.35.8', true));
  const { outcome, plan } = await runToEnd(lab, program);
  expect(outcome).toBe('complete');
  expect(plan.nodes.map((node) => getConfirmationWord(node, plan))).toEqual([...Array(4).fill('control-1'), 'y']);
  expect(lab.drained).toContain('worker-001');
  expect(lab.runner.world().nodes.map(({ cordoned }) => cordoned)).toEqual([false, false]);
  const ofWorker = lab.steps.started
    .map(({ command }) => command.arguments.join(' '))
    .filter((one) => one.endsWith('-n 10.64.0.4'));
  expect(ofWorker.map((call) => /--mode (.*) -e/.exec(call)?.[1])).toEqual(['try --timeout 300s', 'no-reboot']);
});
