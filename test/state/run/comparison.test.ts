import { expect, it } from 'vitest';
import type { WorkloadPod } from '../../../source/domain/compare/types.ts';
import { describeAccepted } from '../../../source/domain/run/comparison.ts';
import { hasRunSucceeded } from '../../../source/domain/run/transitions.ts';
import { listChangeRows } from '../../../source/ui/run/comparison-lines.ts';
import { passUntil } from '../../helpers/handler-lab.ts';
import { openWholeLab, runToEnd, stateIn, talosRun } from '../../helpers/whole-lab.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';

interface Progress {
  readonly first: string;
  readonly second: string;
  /** For how many seconds the node has run the new version, or null. */
  readonly sinceUpgrade: (name: string) => number | null;
  readonly drained: readonly string[];
}

/** Upgrades two nodes of a cluster with one workload, until the run needs more than a confirmation. */
async function upgrade(key: string, listPods: (progress: Progress) => WorkloadPod[]) {
  const lab = await openWholeLab({}, { intel: 1, m1mac: 1 });
  const began = Date.now();
  function sinceUpgrade(name: string) {
    const bootedAt = lab.runner.world().byName.get(name)?.bootedAt ?? 0;
    return bootedAt > began ? (Date.now() - bootedAt) / 1000 : null;
  }
  const readWorkloads = async () => workloadReading({ [key]: { pods: listPods(progress) } });
  const open = () =>
    lab.open({ readWorkloads, patienceMs: 120_000 }, { observe: 15_000, members: 30_000, patience: 120_000 });
  const program = open();
  const plan = await talosRun(lab, program, 'v1.13.3', ['192.168.1.101']);
  const [first = '', second = ''] = plan.nodes.map(({ name }) => name);
  const progress: Progress = { first, second, sinceUpgrade, drained: lab.drained };
  expect(program.runner.begin(plan)).toBeNull();
  return { ...progress, lab, program, open, state: await runToEnd(lab, program) };
}

const crashFor =
  (seconds: number) =>
  ({ first, second, sinceUpgrade }: Progress) =>
    [first, second].map((name) => podOn(name, (sinceUpgrade(name) ?? seconds) < seconds ? 'CrashLoopBackOff' : null));

it('continues automatically if a crashing pod recovers within the grace period', async () => {
  const { state } = await upgrade('DaemonSet shop/agent', crashFor(100));
  expect([hasRunSucceeded(state), state.comparison?.workloads]).toEqual([true, { back: 1, total: 1 }]);
  expect(listChangeRows(state).map((row) => row.slice(0, 2))).toEqual([
    ['intel', '1 of 1 back'],
    ['m1mac', '1 of 1 back'],
  ]);
});

it('stops before the next reboot when an evicted pod does not start on the upgraded node', async () => {
  const { state, first, second, sinceUpgrade } = await upgrade('StatefulSet shop/db', (now) => [
    now.drained.includes(now.second) ? podOn(now.first, 'FailedMount') : podOn(now.second),
  ]);
  expect([...state.reasons, ...(state.nodes[1]?.reasons ?? [])].join()).toContain(`on ${first}: FailedMount`);
  expect(sinceUpgrade(second)).toBeNull();
});

it('does not wait for an evicted pod that can only run on the drained node', async () => {
  const { state } = await upgrade('StatefulSet shop/db', ({ drained, second, sinceUpgrade }) => [
    drained.includes(second) && sinceUpgrade(second) === null ? podOn(null, 'not scheduled') : podOn(second),
  ]);
  expect(hasRunSucceeded(state)).toBe(true);
});

it.each([
  ['accept', ['done', 'failed']],
  ['accept all', ['done', 'done']],
] as const)('after a restart and "%s", a pod that crashes on both nodes leaves them %j', async (choice, states) => {
  const { lab, program, open, state } = await upgrade('DaemonSet shop/agent', crashFor(1e6));
  expect(state.phase).toBe('failed');
  await passUntil(program.close());
  const again = open();
  again.runner.open(state.plan.clusterId);
  await lab.until(() => again.runner.getState().kind === 'ours' && stateIn(again).phase === 'failed', 'resumed');
  again.runner.choose(choice);
  const end = await runToEnd(lab, again);
  expect(end.nodes.map((one) => one.state)).toEqual(states);
  expect(describeAccepted(end)).toEqual([expect.stringContaining('CrashLoopBackOff')]);
});
