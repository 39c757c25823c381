import type { Assessment, RunFinding } from '../../comparison/findings.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import type { RunPlanNode, RunState } from '../types.ts';

// A downgrade often begins in a broken cluster. What the newer version breaks on the nodes that still run it must not
// keep them from going back. The final check then waits for everything that worked before the upgrade.

/** A rollback outside a downgrade has no target version, so its two versions are equal. */
export const isRollbackOfDowngrade = ({ task, fromVersion, toVersion }: RunPlanNode): boolean =>
  task?.kind === 'rollback' && fromVersion !== toVersion;

const isAboutOtherNodes = ({ verdict, subject, node, failsOn, isOldPodServing }: RunFinding): boolean =>
  verdict === 'stop' && subject.kind !== 'unread' && node === null && !failsOn && !isOldPodServing;

/** Before the final check of a downgrade, only faults on the nodes that have gone back hold the run. */
export function withoutOldDamage(assessment: Assessment, { plan, finalProblems }: RunState): Assessment {
  if (!isDowngrade(plan.step) || finalProblems !== undefined) return assessment;
  const isKnown = (finding: RunFinding): boolean =>
    isAboutOtherNodes(finding) || plan.failing?.includes(finding.key) === true;
  const findings = assessment.findings.map(
    (finding): RunFinding =>
      finding.verdict === 'stop' && isKnown(finding) ? { ...finding, verdict: 'note' } : finding,
  );
  return { ...assessment, findings };
}

/** Adds the workloads that going back should restore to the baseline. */
export function withFailingWorkloads(run: RunState): RunState {
  const { plan, workloadBaseline } = run;
  if (!plan.failing?.length) return run;
  const wanted = plan.failing.map((key) => [key, Math.max(1, workloadBaseline?.[key] ?? 0)]);
  return { ...run, workloadBaseline: { ...workloadBaseline, ...Object.fromEntries(wanted) } };
}
