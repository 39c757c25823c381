import { type CheckId, checkList } from '../../../../source/domain/preflight/check-list.ts';
import { buildCheck } from '../../../../source/domain/preflight/finding.ts';
import type { Check, PlanInput } from '../../../../source/domain/preflight/plan.ts';
import type { PlanDraft } from '../../../../source/domain/upgrade/preflight/check.ts';
import { upgradeCheckRules } from '../../../../source/domain/upgrade/preflight/rules.ts';
export const runUpgradeCheck = (id: CheckId, input: PlanInput, draft: PlanDraft): Check =>
  buildCheck(
    { id, title: checkList.find((one) => one.id === id)?.title ?? '', ...upgradeCheckRules[id](input, draft) },
    input.choices.overrides,
  );
