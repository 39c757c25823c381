import { expect, it } from 'vitest';
import { createActionReader } from '../../../source/simulator/practice/practice-folder.ts';
import { pass } from '../../helpers/computer.ts';
import { drive } from '../../helpers/run-driver.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';
import { stateOf } from '../../helpers/run-stage.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl } from '../../helpers/talosctl-programs.ts';

const minuteMs = 60_000;

interface Call {
  readonly line: string;
  readonly startedAt: number;
  endedAt: number;
  /** What the run was doing when the call started, e.g. "checking 0" for the check of its first node. */
  readonly stage: string;
}

function recordCalls(lab: RunPractice): readonly Call[] {
  const calls: Call[] = [];
  const talosctl = practiceTalosctl(lab.practice.directory);
  installTalosctl(lab.sandbox, (process) => {
    const state = stateOf(lab);
    const stage = `${state?.phase} ${state?.at}`;
    const call = { line: process.args.join(' '), startedAt: Date.now(), endedAt: Infinity, stage };
    calls.push(call);
    process.onExit(() => {
      call.endedAt = Date.now();
    });
    return talosctl(process);
  });
  return calls;
}

/** Returns the most calls that started within any one minute. */
const countBusiestMinute = (calls: readonly Call[]): number =>
  Math.max(
    ...calls.map(
      ({ startedAt: from }) => calls.filter(({ startedAt }) => startedAt >= from && startedAt < from + minuteMs).length,
    ),
  );

it('the wizard upgrades three overloaded nodes within the budget, with no key but the confirmations', async () => {
  const lab = await openRunPractice({ faults: ['overloaded'], pace: 1, hasDefaultWaits: true });
  const calls = recordCalls(lab);
  // Drawing would take most of the time.
  const run = drive(lab, lab.open(['upgrade', '--to', 'v1.13.3', '--fps', '0.1']));
  async function sees(text: string): Promise<void> {
    const isThere = (shown: string): boolean => shown.includes(text) || /no quorum|Stopped|Paused/.test(shown);
    await run.terminal.waitFor((terminal) => isThere(terminal.text()), { timeoutMs: 60 * minuteMs });
    expect(run.terminal.text()).toContain(text);
  }
  await run.begin();
  for (const name of ['intel', 'm1mac', 'ryzen']) {
    await sees(`Type ${name} to `);
    await pass(2 * minuteMs);
    await run.confirm(name);
  }
  await sees('✔ Complete: 3 of 3 nodes upgraded');
  expect(stateOf(lab)).toMatchObject({ outcome: 'complete', finalProblems: [] });
  const timedOut = createActionReader(lab.practice.directory)().filter((action) => 'timedOut' in action);
  expect(new Set(timedOut.map(({ node }) => node)).size).toBe(3);

  const byStage = Map.groupBy(calls, ({ stage }) => stage);
  const pulls = calls.filter(({ line }) => line.startsWith('image pull'));
  const duringPulls = calls.filter(
    (call) =>
      !pulls.includes(call) && pulls.some((pull) => call.startedAt > pull.startedAt && call.startedAt < pull.endedAt),
  );
  expect(calls.length).toBeLessThanOrEqual(655);
  expect(countBusiestMinute(duringPulls)).toBeLessThanOrEqual(12);
  for (const node of [0, 1, 2]) {
    // The page opens the next node's kernel log meanwhile, which is no call of the check.
    const checkCalls = byStage.get(`checking ${node}`)?.filter(({ line }) => !line.startsWith('dmesg -f'));
    expect(checkCalls?.length).toBeLessThanOrEqual(25);
    expect(countBusiestMinute(byStage.get(`confirming ${node}`) ?? [])).toBeLessThanOrEqual(12);
  }
  for (const address of ['192.168.1.101', '192.168.1.102', '192.168.1.103'])
    expect(calls.filter(({ line }) => line.includes(` -e ${address} `)).length).toBeLessThanOrEqual(calls.length / 2);
  expect(calls.filter(({ line }) => line.startsWith('kubeconfig '))).toHaveLength(1);
});
