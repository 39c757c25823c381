import { minuteMs, secondMs } from '../../base/duration.ts';
import { isReadWithin } from '../../base/freshness.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getNodeSurvey, type PlanSurvey } from '../../preflight/survey.ts';
import { getCurrentStep, getTaskAt } from '../machine/transitions.ts';
import type { NodeObservation, RunPlanNode, RunState } from '../types.ts';
import { isNodeBack } from '../verify/changed-nodes.ts';
import { listHealthProblems } from '../verify/health.ts';

// Two parts of the check before an upgrade are slow: `talosctl health`, and the pull of a missing image. They begin
// during the wait before the check, which takes their results if they have passed and are recent.

/** Counted from the start of `talosctl health`. */
export const maxEarlyHealthAgeMs = minuteMs;
/** In a longer steady time, an earlier result would be too old at its end. */
const maxLeadMs = 30 * secondMs;
/** Talos keeps an unused image for an hour, so a pull this recent says all that another one could. */
const maxPullAgeMs = 2 * minuteMs;

/** Whether the current node is back and healthy, and nothing is missing or in doubt. */
export function isNodeSettling(run: RunState, observation: NodeObservation): boolean {
  const { node, nodeState } = getCurrentStep(run) ?? {};
  const before = nodeState?.before;
  if (!before || !isNodeBack({ before, observation })) return false;
  const state = observation.workloads?.state;
  const problems = listHealthProblems(before, { isMember: node?.role !== 'worker' }, observation);
  return (state === 'settling' || state === 'steady') && problems.length === 0;
}

/** The step whose check directly follows the steady time, or null if there is none, or it is too soon to begin. */
export function findStepToCheckEarly(run: RunState, steadyLeftMs: number): number | null {
  const { plan, phase, action, pauseWanted } = run;
  const at = run.at + 1;
  const isGoingOn = phase === 'working' && action === 'upgrade' && pauseWanted === null;
  const isNextUpgrade = run.nodes[at]?.state === 'waiting' && getTaskAt(plan, at).kind === 'upgrade';
  // The check has to see what a soak or a gate command has brought about.
  const isDirect = plan.soak === 0 && plan.gateCommand === null;
  return isGoingOn && isNextUpgrade && isDirect && steadyLeftMs <= maxLeadMs ? at : null;
}

/** Whether the first check directly follows the preparation. */
export const canCheckDuringPreparation = ({ plan, nodes }: RunState): boolean =>
  plan.task.kind === 'upgrade' && !plan.gateAtEnds && nodes.every(({ starts }) => starts === 0);

export function hasHealthPassed({ cluster: { health } }: PlanSurvey): boolean {
  if (health.status !== 'ok') return false;
  const { isOver, problem, steps } = health.value;
  return isOver && problem === null && steps.every(({ state }) => state === 'passed');
}

/** The image is missing if its pull did not succeed, or if Talos has since removed it as unused. */
export function isImagePullNeeded(survey: PlanSurvey, { address, image }: RunPlanNode, now: number): boolean {
  const entry = survey.pulls[address];
  if (entry?.image === image) {
    if (entry.pull.state !== 'pulled') return true;
    if (isReadWithin(maxPullAgeMs, entry.pull.at ?? null, now)) return false;
  }
  const images = getLastValue(getNodeSurvey(survey, address).systemImages);
  return images !== null && image !== null && !images.includes(image);
}
