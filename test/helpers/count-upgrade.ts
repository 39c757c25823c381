import type { Fault } from '../../source/simulator/practice.ts';
import { selectEtcd } from '../../source/state/selectors.ts';
import { openWholeLab, runToEnd, talosRun } from './whole-lab.ts';

/** Upgrades the practice cluster in simulated time, with default settings, and lists the talosctl calls of the run. */
export async function runCountedUpgrade(fault?: Fault) {
  const lab = await openWholeLab({ pace: 1 });
  if (fault) lab.runner.fault(fault);
  let wasQuorumLost = false;
  lab.store.subscribe((cluster) => {
    wasQuorumLost ||= selectEtcd(cluster).quorum?.held === false;
  });
  const program = lab.open({}, {});
  const plan = await talosRun(lab, program, 'v1.13.3');
  const startedAt = Date.now();
  program.runner.begin(plan);
  const state = await runToEnd(lab, program);
  const calls = lab.runner.calls.filter(({ at }) => at >= startedAt).map(({ text }) => text);
  return { lab, state, calls, wasQuorumLost, seconds: (Date.now() - startedAt) / 1000 };
}
