import { isDrainedFor } from '../upgrade-k8s/images.ts';
import { hasRebooted, isCodeZero, isLeftCordoned, waiting } from './health.ts';
import type { Turn } from './kinds/kind.ts';
import { kinds } from './kinds.ts';
import { fail, getCurrentStep, proceed, stay, toNext, upgradeIn, withOwn } from './turn.ts';
import type {
  Advance,
  Condition,
  NodeState,
  Observation,
  RunEffect,
  RunEventOfType,
  RunState,
  Step,
  StepVerdict,
} from './types.ts';

/** This is the last step of the current node, which is the only one whose events count. */
interface Current extends Turn {
  readonly step: Step;
}

export type StepEvent = RunEventOfType<
  'started' | 'not started' | 'step ended' | 'sequence done' | 'observed' | 'time is up' | 'cordon failed'
>;

/** Late events and events of other steps are ignored. */
export function advanceStep(state: RunState, event: StepEvent): Advance {
  const { step, phase } = state;
  const turn = getCurrentStep(state);
  const counts = phase === 'working' || phase === 'failed';
  if (!counts || !turn || step?.ticket !== event.ticket || turn.node.address !== event.address) return stay(state);
  const current = { ...turn, step };
  switch (event.type) {
    case 'started':
      return stay({ ...state, step: { ...step, isStarted: true } });
    case 'not started':
      return notStarted(state, event, current);
    case 'step ended':
      return ended(state, event, current);
    case 'sequence done':
      return sequenceDone(state, current);
    case 'observed':
      return observed(state, event.observation, current);
    case 'time is up':
      return phase === 'working' ? timeIsUp(state, current) : stay(state);
    case 'cordon failed':
      // If the node has reached its goal, the cordon has already been restored and the failure is obsolete.
      return stay(isWanted(current) ? state : fail(state, [event.reason]));
  }
}

/** Restores the state from before the step. The confirmation is used up, so the next start needs a new one. */
function notStarted(
  state: RunState,
  { reason, isDrainFailed }: RunEventOfType<'not started'>,
  { task, node, own, step }: Current,
): Advance {
  if (step.isStarted || step.end !== null) return stay(state);
  const { confirmations } = own;
  const { step: last, node: prior } = step.prior;
  // The step's drain may have started, in which case the cordon belongs to the run.
  const before = isDrainedFor(upgradeIn(task)) ? own.before : prior.before;
  const restored = withOwn({ ...state, step: last }, { ...prior, confirmations, before });
  // Whatever an earlier step left behind, e.g. a trial, may still change, so it is watched again.
  const effects: readonly RunEffect[] = last ? [{ type: 'watch', address: node.address, ticket: last.ticket }] : [];
  const failedDrain = isDrainFailed && { failedDrain: { reason, isOverridden: false } };
  return { state: fail({ ...restored, ...failedDrain }, [reason]), effects };
}

/** The verdict needs a new observation, because earlier data may predate the node's last change. */
function ended(
  state: RunState,
  { end, installed, isLostInDrain }: RunEventOfType<'step ended'>,
  { node, own, step }: Current,
): Advance {
  if (step.end !== null) return stay(state);
  const next = withOwn(state, {
    seen: null,
    installed: step.action === 'upgrade' ? installed : own.installed,
  });
  return {
    state: {
      ...next,
      step: { ...step, isStarted: true, end, installed, ...(isLostInDrain && { isLostInDrain }) },
    },
    effects: [{ type: 'watch', address: node.address, ticket: step.ticket }],
  };
}

/** The node is watched again so that its state is reassessed. */
function sequenceDone(state: RunState, { node, step }: Current): Advance {
  if (step.isSequenceDone) return stay(state);
  return {
    state: { ...state, step: { ...step, isStarted: true, isSequenceDone: true } },
    effects: [{ type: 'watch', address: node.address, ticket: step.ticket }],
  };
}

function observed(state: RunState, observation: Observation, current: Current): Advance {
  const { task, own, step } = current;
  const verdict = verdictNow(current, observation);
  const { condition, reasons, needsReboot } = verdict;
  const isDone = condition === kinds[task.kind].wanted;
  // Any configuration that somebody else applies stops the trial's timer.
  const isEndless = own.before?.configuration && condition === 'not as planned' && step.end !== null;
  const noted = withTrialFailureReasons(current, observation);
  const judged = { ...state, step: isEndless ? { ...noted, isTrialOver: true } : noted };
  const next = withOwn(judged, { seen: observation, condition, reasons, needsReboot });
  if (state.phase === 'failed') return stay(next);
  if (isDone && step.end !== null) return toNext(next, done(step));
  const follows = kinds[task.kind].follows?.(condition, step) ?? null;
  if (follows !== null) return proceed({ ...next, action: follows });
  if (condition === 'reverted' && step.isRevertChosen) return toNext(next, { state: 'skipped' });
  // The step fails only after the uncordon, because a CLI command exits as soon as the step has failed.
  const isInVain = isDrainedInVain(current, verdict, observation);
  if (!isDone && verdict.isFinal && !isInVain) return stay(fail(next));
  return { state: next, effects: getObservationEffects(current, verdict, observation) };
}

function getObservationEffects(current: Current, verdict: StepVerdict, now: Observation): readonly RunEffect[] {
  const { node, own, step } = current;
  const isNews = own.seen === null || own.condition !== verdict.condition;
  if (!isNews) return cordon(current, now);
  const isOurCordon = isDrainedInVain(current, verdict, now) || isLeftByOurDrain(current, verdict.condition);
  return [
    ...grace(current, verdict, now),
    ...(isOurCordon ? [{ type: 'uncordon' as const, address: node.address, ticket: step.ticket }] : []),
    ...cordon(current, now),
  ];
}

const isLeftByOurDrain = ({ task, own }: Current, condition: Condition): boolean =>
  condition === 'left cordoned' && (isDrainedFor(upgradeIn(task)) || own.before?.isDrainedFirst === true);

/** Whether the run cordoned the node but talosctl failed before the reboot, e.g. during the installation. */
function isDrainedInVain(current: Current, verdict: StepVerdict, now: Observation): boolean {
  const { own, step } = current;
  const hasFailed = step.isLostInDrain === true || (step.end?.kind === 'code' && !isCodeZero(step.end));
  const isCordonLeft = own.before?.isDrainedFirst === true && isLeftCordoned(own.before, now);
  return hasFailed && isCordonLeft && now.stage === 'running' && isNotTaken(current, verdict, now);
}

/** The reasons are saved because, once a trial has reverted, the node no longer shows what was wrong. */
function withTrialFailureReasons({ own, step }: Current, { configuration, lacks, causes = [] }: Observation): Step {
  const isActive = configuration && configuration.active === own.before?.configuration?.to;
  if (!isActive || lacks === undefined) return step;
  return { ...step, saveProblem: lacks.length === 0 ? [] : [...causes, ...lacks] };
}

/** The node is assessed on what has been observed so far. */
export function stopWaiting(state: RunState): Advance {
  const [turn, { step }] = [getCurrentStep(state), state];
  return turn && step ? timeIsUp(state, { ...turn, step }) : stay(state);
}

function timeIsUp(state: RunState, current: Current): Advance {
  if (current.own.seen === null) {
    const reasons = ['not seen since'];
    return stay(fail(withOwn(state, { condition: 'does not answer', reasons })));
  }
  return isWanted(current) ? toNext(state, done(current.step)) : stay(fail(state));
}

const isWanted = ({ task, own }: Current): boolean => own.condition === kinds[task.kind].wanted;

const done = ({ end }: Step): Partial<NodeState> => ({ state: 'done', isTalosctlLeft: end === null });

const notTaken: readonly Condition[] = ['untouched', 'installed, not rebooted', 'perhaps installed', 'staged'];

/** Whether the node still runs as before although talosctl is gone. The request then takes effect soon or never. */
function isNotTaken({ task, own, step }: Current, { condition }: StepVerdict, now: Observation): boolean {
  if (step.end === null) return false;
  if (notTaken.includes(condition)) return true;
  const isAsBefore = now.answers && own.before !== null && hasRebooted(own.before, now) === false;
  return condition === 'not well' && kinds[task.kind].takesDown && isAsBefore;
}

/** If talosctl hangs, it never removes its cordon, even if everything else is fine. */
function grace(current: Current, verdict: StepVerdict, now: Observation): readonly RunEffect[] {
  const { task, node, step } = current;
  const { condition } = verdict;
  const isAllButOver = condition === kinds[task.kind].wanted || condition === 'left cordoned';
  if (!isAllButOver && !isNotTaken(current, verdict, now)) return [];
  return [{ type: 'grace', address: node.address, ticket: step.ticket }];
}

/** talosctl's uncordon also removes an administrator's cordon, so it is set again each time it goes missing. */
function cordon(current: Current, now: Observation): readonly RunEffect[] {
  const { node, own, step } = current;
  /** Whether the earlier cordon is the only thing still missing. */
  const isLost = (then: Observation): boolean =>
    own.before?.cordoned === true &&
    then.cordoned === false &&
    !judge(current, then).isFinal &&
    judge(current, { ...then, cordoned: true }).isFinal;
  if (!isLost(now) || (own.seen && isLost(own.seen))) return [];
  return [{ type: 'cordon', address: node.address, ticket: step.ticket }];
}

/** If talosctl disappeared before requesting the reboot, the node stays as it is, so the verdict is final. */
function verdictNow(current: Current, now: Observation): StepVerdict {
  const verdict = withWorkloads(current, judge(current, now), now);
  const isLeft = current.step.isLostInDrain === true && isNotTaken(current, verdict, now);
  return isLeft ? { ...verdict, isFinal: true } : verdict;
}

/** An otherwise healthy node is not done until its workloads are ready again and stay ready. */
function withWorkloads({ task, own, step }: Current, verdict: StepVerdict, now: Observation): StepVerdict {
  if (!own.before?.workloads || hasRebooted(own.before, now) !== true) return verdict;
  const isRepaired = step.action === 'rollback' && verdict.condition === 'rolled back';
  const isWell = verdict.condition === kinds[task.kind].wanted || isRepaired;
  if (!isWell && verdict.condition !== 'not well') return verdict;
  const { state, problems } = now.workloads ?? { state: 'starting', problems: ['its pods are unknown'] };
  if (state === 'steady') return verdict;
  if (state === 'settling') return isWell ? waiting('on its way', problems) : verdict;
  // While the node itself is unhealthy, pod problems mostly follow from that, so only the first is shown.
  const reasons = isWell ? problems : [...verdict.reasons, ...problems.slice(0, 1)];
  return { condition: 'not well', reasons, isFinal: state === 'broken' };
}

function judge(current: Current, now: Observation): StepVerdict {
  const { task, own } = current;
  return own.before === null
    ? waiting('on its way', [])
    : kinds[task.kind].judge({ ...current, before: own.before, now });
}
