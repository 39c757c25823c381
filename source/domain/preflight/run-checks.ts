import { describeLeasedChange, describeLeaseHolder } from '../cluster/history/lease-holder.ts';
import { foldSingleNodeWarnings } from './check-endpoints.ts';
import { type CheckedTask, type CheckId, checkList, type PowerCheckId } from './check-list.ts';
import { buildCheck, type CheckResult, makeWarning } from './finding.ts';
import type { BlockerOverride, Check, PlanInput } from './plan.ts';
import { isStorageCheckShown } from './storage.ts';
import type { Finding } from './survey.ts';

/** Adds a warning to the first check that blocks. A plan that can start needs none, because its run waits for the lease. */
function withLeaseHolder<C extends Omit<Check, 'id'>>(checks: readonly C[], { survey }: PlanInput): readonly C[] {
  const holder = survey.leaseHolder;
  const blocked = checks.find(({ status }) => status === 'blocked');
  if (!holder || !blocked) return checks;
  const warning: Finding = {
    ...makeWarning('lease', describeLeaseHolder(holder), 'wait until that change is done, or ask them'),
    brief: describeLeasedChange(holder),
    isOtherChange: true,
  };
  return checks.map((check) => (check === blocked ? { ...check, findings: [...check.findings, warning] } : check));
}

/** Builds the checks of any plan. Those that concern few clusters are left out where they have nothing to check. */
export function runChecks<Id extends CheckId | PowerCheckId>(
  task: CheckedTask,
  input: PlanInput,
  overrides: readonly BlockerOverride<Id, string | null>[],
  judge: (id: Id) => CheckResult,
) {
  const checks = checkList
    .filter(({ tasks }) => tasks.some((candidate) => candidate === task))
    .map(({ id, title }) =>
      buildCheck({ id: id as Id, title, ...foldSingleNodeWarnings(input, judge(id as Id)) }, overrides),
    )
    .filter(({ id, status }) => !['api-servers', 'extensions', 'configuration'].includes(id) || status !== 'skipped')
    .filter(({ id, findings }) => id !== 'storage' || isStorageCheckShown(input, findings));
  return withLeaseHolder(checks, input);
}
