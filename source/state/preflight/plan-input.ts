import type { PlanInput, UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import { selectAdvise } from '../advice.ts';
import type { ClusterState } from '../cluster.ts';
import { collectPlanInput } from '../collect-plan-input.ts';

/** The advice in such a plan is guarded. `now` is in ms since the epoch. */
export const buildPlanInput = (
  state: ClusterState,
  survey: PlanSurvey,
  choices: UpgradeChoices,
  releases: ReleaseTable,
  now: number,
): PlanInput => collectPlanInput(state, survey, choices, releases, now, selectAdvise(state));
