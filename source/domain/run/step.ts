import { isDrainedFor } from '../upgrade-k8s/images.ts';
import { hasRebooted, isCodeZero, isLeftCordoned, waiting } from './health.ts';
import type { Turn } from './kinds/kind.ts';
import { kinds } from './kinds.ts';
import { fail, proceed, stay, toNext, turnOf, upgradeIn, withOwn } from './turn.ts';
import type {
  Advance,
  Condition,
  EventOf,
  NodeState,
  Observation,
  RunEffect,
  RunState,
  Step,
  StepVerdict,
} from './types.ts';

/** The step an event is about, if the event is valid: the last step of the current node. */
interface Current extends Turn {
  readonly step: Step;
}

export type StepEvent = EventOf<
  'started' | 'not started' | 'step ended' | 'sequence done' | 'observed' | 'time is up' | 'cordon failed'
>;

/** Handles events of a step. Late events and those of other steps are ignored. */
export function advanceStep(state: RunState, event: StepEvent): Advance {
  const { step, phase } = state;
  const turn = turnOf(state);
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
      // Too late: the cordon has already been restored.
      return stay(isWanted(current) ? state : fail(state, [event.reason]));
  }
}

/** Restores the state before the step, except that the confirmation counts: the next start needs a new one. */
function notStarted(
  state: RunState,
  { reason, isDrainFailed }: EventOf<'not started'>,
  { task, node, own, step }: Current,
): Advance {
  if (step.isStarted || step.end !== null) return stay(state);
  const { confirmations } = own;
  const { step: last, node: prior } = step.prior;
  // Its drain may have begun: then the cordon is ours.
  const before = isDrainedFor(upgradeIn(task)) ? own.before : prior.before;
  const restored = withOwn({ ...state, step: last }, { ...prior, confirmations, before });
  // What an earlier step has left, e.g. a trial, may change meanwhile.
  const effects: readonly RunEffect[] = last ? [{ type: 'watch', address: node.address, ticket: last.ticket }] : [];
  const failedDrain = isDrainFailed && { failedDrain: { reason, isOverridden: false } };
  return { state: fail({ ...restored, ...failedDrain }, [reason]), effects };
}

/** The verdict needs a new look at the node, because earlier data may be older than its last change. */
function ended(
  state: RunState,
  { end, installed, isLostInDrain }: EventOf<'step ended'>,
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

/** The next look judges the earlier data again. */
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
  // Whatever somebody else applies ends the timer of a trial.
  const isEndless = own.before?.configuration && condition === 'not as planned' && step.end !== null;
  const noted = withWhyNotKept(current, observation);
  const judged = { ...state, step: isEndless ? { ...noted, isTrialOver: true } : noted };
  const next = withOwn(judged, { seen: observation, condition, reasons, needsReboot });
  if (state.phase === 'failed') return stay(next);
  if (isDone && step.end !== null) return toNext(next, done(step));
  const follows = kinds[task.kind].follows?.(condition, step) ?? null;
  if (follows !== null) return proceed({ ...next, action: follows });
  if (condition === 'reverted' && step.isRevertChosen) return toNext(next, { state: 'skipped' });
  // The failure waits for the uncordon, because a command ends with it.
  const isInVain = isDrainedInVain(current, verdict, observation);
  if (!isDone && verdict.isFinal && !isInVain) return stay(fail(next));
  return { state: next, effects: effectsOfLook(current, verdict, observation) };
}

function effectsOfLook(current: Current, verdict: StepVerdict, now: Observation): readonly RunEffect[] {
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

/** The node has our cordon, but talosctl has failed before the reboot, e.g. during the installation. */
function isDrainedInVain(current: Current, verdict: StepVerdict, now: Observation): boolean {
  const { own, step } = current;
  const hasFailed = step.isLostInDrain === true || (step.end?.kind === 'code' && !isCodeZero(step.end));
  const isCordonLeft = own.before?.isDrainedFirst === true && isLeftCordoned(own.before, now);
  return hasFailed && isCordonLeft && now.stage === 'running' && isNotTaken(current, verdict, now);
}

/** Once a trial has reverted, the node no longer shows what was wrong with it. */
function withWhyNotKept({ own, step }: Current, { configuration, lacks, causes = [] }: Observation): Step {
  const isActive = configuration && configuration.active === own.before?.configuration?.to;
  if (!isActive || lacks === undefined) return step;
  return { ...step, whyNotKept: lacks.length === 0 ? [] : [...causes, ...lacks] };
}

/** The user stops waiting for the node in progress. Judge it by what was seen so far. */
export function stopWaiting(state: RunState): Advance {
  const [turn, { step }] = [turnOf(state), state];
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

/** The node runs as before, well or not: what a talosctl that is gone has asked for takes effect soon, or never. */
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

/** talosctl's uncordon also removed an administrator's cordon, so set it again: once each time it is seen missing. */
function cordon(current: Current, now: Observation): readonly RunEffect[] {
  const { node, own, step } = current;
  /** Only the cordon of before is missing. */
  const isLost = (then: Observation): boolean =>
    own.before?.cordoned === true &&
    then.cordoned === false &&
    !judge(current, then).isFinal &&
    judge(current, { ...then, cordoned: true }).isFinal;
  if (!isLost(now) || (own.seen && isLost(own.seen))) return [];
  return [{ type: 'cordon', address: node.address, ticket: step.ticket }];
}

/** If talosctl disappeared before it asked for the reboot, the node stays as it is. Its cordon can still be removed. */
function verdictNow(current: Current, now: Observation): StepVerdict {
  const verdict = withWorkloads(current, judge(current, now), now);
  const isLeft = current.step.isLostInDrain === true && isNotTaken(current, verdict, now);
  return isLeft ? { ...verdict, isFinal: true } : verdict;
}

/** A node that is well by every other rule is not done until its workloads are ready again, and stay so. */
function withWorkloads({ task, own, step }: Current, verdict: StepVerdict, now: Observation): StepVerdict {
  if (!own.before?.workloads || hasRebooted(own.before, now) !== true) return verdict;
  const isRepaired = step.action === 'rollback' && verdict.condition === 'rolled back';
  const isWell = verdict.condition === kinds[task.kind].wanted || isRepaired;
  if (!isWell && verdict.condition !== 'not well') return verdict;
  const { state, problems } = now.workloads ?? { state: 'starting', problems: ['its pods are unknown'] };
  if (state === 'steady') return verdict;
  if (state === 'settling') return isWell ? waiting('on its way', problems) : verdict;
  // While the node itself is not well, its pods mostly follow from that.
  const reasons = isWell ? problems : [...verdict.reasons, ...problems.slice(0, 1)];
  return { condition: 'not well', reasons, isFinal: state === 'broken' };
}

function judge(current: Current, now: Observation): StepVerdict {
  const { task, own } = current;
  return own.before === null
    ? waiting('on its way', [])
    : kinds[task.kind].judge({ ...current, before: own.before, now });
}
