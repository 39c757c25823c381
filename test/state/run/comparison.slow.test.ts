import { describe, expect, it } from 'vitest';
import { getOverallVerdict } from '../../../source/domain/comparison/findings.ts';
import type { WorkloadPod } from '../../../source/domain/comparison/types.ts';
import { hasRunSucceeded } from '../../../source/domain/run/machine/transitions.ts';
import { describeAccepted } from '../../../source/domain/run/verify/comparison.ts';
import { createReportReader } from '../../../source/program/preflight/read-reports.ts';
import { passUntil } from '../../helpers/handler-lab.ts';
import { openWholeLab, runToEnd, stateIn, talosRun } from '../../helpers/whole-lab.ts';
import { placementWithPending, podOn, workloadReading } from '../../helpers/workloads.ts';

interface Progress {
  readonly first: string;
  readonly second: string;
  /** For how many seconds the node has run the new version, or null. */
  readonly sinceUpgrade: (name: string) => number | null;
  readonly drained: readonly string[];
}

/** Upgrades two nodes of a cluster with one workload, until the run needs more than a confirmation. */
async function upgrade(key: string, listPods: (progress: Progress) => WorkloadPod[], observeMs = 15_000) {
  const lab = await openWholeLab({}, { intel: 1, m1mac: 1 });
  const began = Date.now();
  function sinceUpgrade(name: string) {
    const bootedAt = lab.runner.world().byName.get(name)?.bootedAt ?? 0;
    return bootedAt > began ? (Date.now() - bootedAt) / 1000 : null;
  }
  const readWorkloads = async () =>
    workloadReading(
      { [key]: { pods: listPods(progress) } },
      { placement: placementWithPending(key, [first, second], second) },
    );
  const open = () =>
    lab.open({ readWorkloads, patienceMs: 120_000 }, { observe: observeMs, members: 30_000, patience: 120_000 });
  const program = open();
  const plan = await talosRun(lab, program, 'v1.13.3', ['192.168.1.101']);
  const [first = '', second = ''] = plan.nodes.map(({ name }) => name);
  const progress: Progress = { first, second, sinceUpgrade, drained: lab.drained };
  expect(program.runner.begin(plan)).toBeNull();
  const verdicts = new Set<string>();
  /** When the first node's workloads were first in each state, and the same for the watch of moved pods. */
  const times: Record<string, number> = {};
  program.runner.subscribe(() => {
    const view = program.runner.getState();
    const report = view.kind === 'ours' ? view.run.state.nodes[0]?.observation?.workloads : undefined;
    if (view.kind === 'ours') times[`watch ${view.run.state.podWatch}`] ??= Date.now();
    if (report) times[report.state] ??= Date.now();
    if (report?.comparison) verdicts.add(`${report.state} ${getOverallVerdict(report.comparison)}`);
  });
  return { ...progress, verdicts, times, lab, program, open, state: await runToEnd(lab, program) };
}

const crashFor =
  (seconds: number) =>
  ({ first, second, sinceUpgrade }: Progress) =>
    [first, second].map((name) => podOn(name, (sinceUpgrade(name) ?? seconds) < seconds ? 'CrashLoopBackOff' : null));

it('continues automatically if a crashing pod recovers within the grace period', async () => {
  const { state } = await upgrade('DaemonSet shop/agent', crashFor(100));
  expect([hasRunSucceeded(state), state.comparison?.workloads]).toEqual([true, { back: 1, total: 1 }]);
  expect(state.nodes.map(({ observation }) => observation?.workloads?.comparison?.workloads?.back)).toEqual([1, 1]);
});

it('stops before the next reboot when an evicted pod does not start on the upgraded node', async () => {
  const { state, first, second, sinceUpgrade } = await upgrade('StatefulSet shop/db', (now) => [
    now.drained.includes(now.second) ? podOn(now.first, 'FailedMount') : podOn(now.second),
  ]);
  expect([...state.reasons.map(({ text }) => text), ...(state.nodes[1]?.reasons ?? [])].join()).toContain(
    `on ${first}: FailedMount`,
  );
  expect(sinceUpgrade(second)).toBeNull();
});

it('does not wait for an evicted pod that can only run on the drained node', async () => {
  const { state } = await upgrade('StatefulSet shop/db', ({ drained, second, sinceUpgrade }) => [
    drained.includes(second) && sinceUpgrade(second) === null ? podOn(null, 'not scheduled') : podOn(second),
  ]);
  expect(hasRunSucceeded(state)).toBe(true);
});

describe('the pods that have moved to the first node', () => {
  function upgradeWith(change: (seconds: number) => Partial<WorkloadPod>) {
    let movedAt: number | undefined;
    return upgrade('Deployment shop/web', ({ drained, first, second }) => {
      if (!drained.includes(second)) return [podOn(second)];
      movedAt ??= Date.now();
      return [podOn(first, null, change((Date.now() - movedAt) / 1000))];
    });
  }

  it('keep the second from rebooting if they fail their probe after 100 s', async () => {
    const { state, first, second, sinceUpgrade } = await upgradeWith((seconds) => ({
      problem: seconds > 100 ? 'probe failed' : null,
    }));
    expect(sinceUpgrade(second)).toBeNull();
    expect(state.comparison?.differences[0]).toMatchObject({ verdict: 'worse', failsOn: [first] });
  });

  it('let the run go on if they are unready for a moment', async () => {
    const { state, lab, times } = await upgradeWith((seconds) => ({
      problem: seconds > 30 && seconds < 50 ? 'probe failed' : null,
    }));
    expect([hasRunSucceeded(state), state.podWatch]).toEqual([true, 'done']);
    // The watch spares the first node, so that is read once more before the second reboots.
    const from = Number(times['watch running']);
    const to = Number(times['watch done']);
    const reads = lab.runner.calls.filter(({ text }) => text.startsWith('get staticpod') && !text.includes(','));
    expect(reads.filter(({ at }) => at > from && at < to).length).toBeLessThanOrEqual(2);
    expect(reads.some(({ at }) => at >= to && at < to + 1000)).toBe(true);
  });
});

it('ends the steady time when it is over, and not at the next poll', async () => {
  const { times } = await upgrade('DaemonSet shop/agent', crashFor(100), 20_000);
  expect(Number(times.steady) - Number(times.settling)).toBeGreaterThanOrEqual(29_500);
  expect(Number(times.steady) - Number(times.settling)).toBeLessThan(32_000);
});

it("runs talosctl health for the second node during the first one's steady time, and not again", async () => {
  const { times, lab } = await upgrade('DaemonSet shop/agent', crashFor(0));
  const calls = lab.runner.calls.filter(({ text, at }) => text.startsWith('health') && at >= Number(times.settling));
  expect(calls.map(({ at }) => at < Number(times.steady))).toEqual([true]);
});

it('remembers how long the nodes of a complete run took', async () => {
  const { lab } = await upgrade('DaemonSet shop/agent', crashFor(0));
  await lab.until(() => createReportReader(lab.folder)().upgrades.length > 0, 'reported');
  expect(createReportReader(lab.folder)().upgrades).toMatchObject([
    { nodeSeconds: [expect.any(Number), expect.any(Number)] },
  ]);
});

it('no comparison passes before the hardware is read', async () => {
  const { verdicts } = await upgrade('DaemonSet shop/agent', crashFor(0));
  expect([...verdicts].filter((one) => one.endsWith('fine'))).toEqual(['steady fine']);
  expect(verdicts).toContain('settling settling');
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
