import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { isCurrentPod } from '../../../source/simulator/applications/schedule.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { appendAction, createActionReader, readScenario } from '../../../source/simulator/practice/practice-folder.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';
import { stateOf } from '../../helpers/run-stage.ts';

const applications = homelabApplications.filter(({ id }) =>
  ['media/navidrome', 'monitoring/grafana', 'home/mosquitto'].includes(id),
);
const upgrade = ['upgrade', '--to', 'v1.13.3'];

it.each([
  [true, [/^\d \w+ +nothing +mosquitto(?!,)/m, /starts elsewhere first: grafana/]],
  [false, [/^\d \w+ +nothing +mosquitto, grafana/m]],
])('the plan says which pods start first if startPodsFirst is %s', async (startPodsFirst, lines) => {
  const lab = await openRunPractice({ scenario: { applications }, config: { upgrade: { startPodsFirst } } });
  const { stdout } = await lab.run(...upgrade, '--dry-run');
  for (const line of lines) expect(stdout).toMatch(line);
  expect(stdout.includes('temporary pod labels and node taints')).toBe(startPodsFirst);
});

it('stops with nothing down if a new pod crashes on the new version, and moving back only takes it away', async () => {
  const lab = await openRunPractice({
    faults: ['upgrade-crashes-apps:intel'],
    scenario: { applications: applications.filter(({ strategy }) => !strategy) },
  });
  const terminal = lab.open([...upgrade, '--plain']);
  await answerPlainly(terminal, /Type "continue", "exclude"/, 'continue', /Type "continue", "refresh"/);
  await answerPlainly(terminal, /Type "continue", "refresh"/, 'continue', /Type "start"/);
  await answerPlainly(terminal, /Type "start"/, 'start', /Type intel to upgrade/);
  await answerPlainly(terminal, /Type intel to upgrade/, 'intel', /Type m1mac to upgrade/);
  await answerPlainly(terminal, /Type m1mac to upgrade/, 'm1mac', /What you can do:/);
  expect(terminal.text()).toMatch(/grafana.*down: none: only the new pods fail, and the old pods still serve/s);
  expect((await lab.run('doctor')).stdout).toMatch(/a drain by talos-tui keeps .*grafana/);

  await answerPlainly(terminal, /What you can do:/, 'move back', /Type move to/);
  await answerPlainly(terminal, /Type move to/, 'move', /pods have left intel/);
  expect(stateOf(lab)?.temporary).toEqual({ pods: [], nodes: [] });
  expect((await lab.run('apps')).stdout).toMatch(/monitoring\/grafana +1\/1 +. up +m1mac/);
  const downs = lab.journal()?.entries.flatMap(({ event }) => (event.type === 'availability' ? event.down : []));
  expect(downs).toEqual([]);
});

it('takes the node of a database with a local volume later, and says why on the first page', async () => {
  const database = homelabApplications.flatMap((one) =>
    one.id === 'data/postgres' ? { ...one, homes: ['intel'] } : [],
  );
  const terminal = (await openRunPractice({ scenario: { applications: database } })).open([...upgrade, '--plain']);
  await terminal.waitFor(/Type "continue", "exclude"/);
  expect(terminal.text().replaceAll('\n', '')).toMatch(
    /node 1 of 3: m1mac .*sooner.*interrupts no app.*node 2 of 3: intel .*later.*interrupts 1 app/,
  );
});

it.each([
  ['a budget', 'budget', false, 'default/database-m1mac-0'],
  ['CloudNativePG', 'single-database', true, ''],
])(
  'stops a pod that %s never lets go once that is overridden, and pulls the images of the others first',
  async (_, fault, storage, pod) => {
    const lab = await openRunPractice({
      faults: [`${fault}:m1mac`],
      scenario: { applications, ...(storage && { storage }) },
    });
    const terminal = lab.open([...upgrade, '--nodes', 'm1mac', '--plain']);
    await answerPlainly(terminal, /Type "continue", "exclude"/, 'continue', /Type .*"override"/);
    await answerPlainly(terminal, /Type .*"override"/, 'override', /Type m1mac to override/);
    await answerPlainly(terminal, /Type m1mac to override/, 'm1mac', /Type "continue", "refresh"/);
    await answerPlainly(terminal, /Type "continue", "refresh"/, 'continue', /Type "start"/);
    await answerPlainly(terminal, /Type "start"/, 'start', /Type m1mac to upgrade/);
    expect(terminal.text()).toContain(`${pod} is stopped gracefully`);
    await answerPlainly(terminal, /Type m1mac to upgrade/, 'm1mac', /report/);
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    const audit = readFileSync(join(lab.stateFolder, 'audit.jsonl'), 'utf8');
    expect(audit).toMatch(/"pull".*eclipse-mosquitto.*mosquitto[^"]*\/eviction/s);
    expect(audit).toContain(`"DELETE","/api/v1/namespaces/${pod.replace('/', '/pods/')}`);
  },
);

async function openQuestionForM1mac(lab: RunPractice) {
  const terminal = lab.open([...upgrade, '--nodes', 'm1mac', '--plain']);
  await answerPlainly(terminal, /Type "continue", "exclude"/, 'continue', /Type "continue", "refresh"/);
  await answerPlainly(terminal, /Type "continue", "refresh"/, 'continue', /Type "start"/);
  await answerPlainly(terminal, /Type "start"/, 'start', /Type m1mac to upgrade/);
  return terminal;
}

it.each([
  ['pulls no image on nodes whose disks are 83 % full, and says so', 0.17, true],
  ['pulls images on nodes whose disks are 70 % full', 0.3, false],
])('%s', async (_, freeShare, isTooFull) => {
  const nodes = createHomelabScenario(Date.now()).nodes.map((node) => {
    const { ephemeral } = node.installation;
    const availableBytes = Math.round(ephemeral.totalBytes * freeShare);
    return { ...node, installation: { ...node.installation, ephemeral: { ...ephemeral, availableBytes } } };
  });
  const lab = await openRunPractice({ scenario: { applications, nodes } });
  const terminal = await openQuestionForM1mac(lab);
  await answerPlainly(terminal, /Type m1mac to upgrade/, 'm1mac', /report/);
  expect((await terminal.waitForExit()).exitCode).toBe(0);
  expect(/its image is not pulled first on \w+: its disk is too full/.test(terminal.text())).toBe(isTooFull);
  expect(lab.talosctl.calls().some((call) => call.includes('mosquitto'))).toBe(!isTooFull);
});

it('shows a pod that a killed drain has left in the header and in each command for its node, and cleans it up with f', async () => {
  const lab = await openRunPractice({ scenario: { applications } });
  const { directory } = lab.practice;
  const readPods = () =>
    getWorldAt(readScenario(directory), createActionReader(directory)(), Date.now()).applicationPods;
  const { id: releasedPod } = readPods().find(({ id }) => id.includes('grafana')) ?? expect.unreachable();
  appendAction(directory, { at: Date.now() - 60_000, node: '192.168.1.103', releasedPod, isReleased: true });
  const commands = [
    ['--once'],
    ['doctor'],
    ...['cordon', 'drain', 'reboot'].map((verb) => [verb, 'm1mac', '--dry-run']),
    [...upgrade, '--dry-run'],
  ];
  for (const command of commands) expect((await lab.run(...command)).stdout, command[0]).toContain(releasedPod);

  const terminal = lab.open([]);
  await terminal.waitFor(/▲ a drain left/);
  terminal.write('h');
  await terminal.waitFor(/f clean up/);
  terminal.write('f');
  await terminal.waitFor(/Type m1mac/);
  terminal.write('m1mac');
  await terminal.waitFor(/drain: m1mac/);
  terminal.write('\r');
  await terminal.waitFor(/manage all their pods again/);
  expect(readPods().filter((pod) => isCurrentPod(pod) && pod.isReleased)).toEqual([]);
});
