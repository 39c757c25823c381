import { foldSingleNodeWarnings } from './check-endpoints.ts';
import { type CheckedTask, type CheckId, checkList, type PowerCheckId } from './check-list.ts';
import { buildCheck, type CheckResult } from './finding.ts';
import type { BlockerOverride, PlanInput } from './plan.ts';
import { isStorageCheckShown } from './storage.ts';
/** Builds the checks of any plan. Those that concern few clusters are left out where they have nothing to check. */
export function runChecks<Id extends CheckId | PowerCheckId>(
  task: CheckedTask,
  input: PlanInput,
  overrides: readonly BlockerOverride<Id, string | null>[],
  judge: (id: Id) => CheckResult,
) {
  return checkList
    .filter(({ tasks }) => tasks.some((one) => one === task))
    .map(({ id, title }) =>
      buildCheck({ id: id as Id, title, ...foldSingleNodeWarnings(input, judge(id as Id)) }, overrides),
    )
    .filter(({ id, status }) => !['api-servers', 'extensions'].includes(id) || status !== 'skipped')
    .filter(({ id, findings }) => id !== 'storage' || isStorageCheckShown(input, findings));
}
