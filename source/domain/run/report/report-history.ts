import type { PlannedCommand } from '../../preflight/plan.ts';
import { getCall } from '../../preflight/split-upgrade.ts';
import { summarizeBlockers } from '../../storage/blockers.ts';
import { runChoices } from '../choices/choices.ts';
import { listStrandedCordons } from '../drain/own-cordon.ts';
import { infoByAction } from '../kinds.ts';
import { isBeforeReboot } from '../machine/installation.ts';
import { initRunState, replayRunEvent } from '../machine/state-machine.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import { describeRunPhase } from '../overview/run-text.ts';
import { formatCause, formatCrash } from '../stop/diagnosis.ts';
import { joinReasons } from '../stop/reasons.ts';
import type {
  Direction,
  InstallStatus,
  PendingConfirmation,
  RunAction,
  RunEvent,
  RunPlan,
  RunState,
  RunUserChoice,
  StopDiagnosis,
  TalosctlExit,
} from '../types.ts';

/** A journal event with its time in ms since the epoch. */
export interface TimedEvent {
  readonly at: number;
  readonly event: RunEvent;
}

/** This records a confirmed command and its result. Times are in ms since the epoch. */
export interface CommandRecord {
  readonly ticket: number;
  /** The index of the command's step in the plan. */
  readonly at: number;
  readonly action: RunAction;
  readonly direction: Direction;
  readonly command: PlannedCommand;
  readonly confirmedAt: number;
  /** The word that the user typed to confirm the command. */
  readonly typed: string;
  /** These effects and warnings were shown at the confirmation. */
  readonly does: readonly string[];
  readonly warnings: readonly string[];
  /** Null if the start was not recorded. The command may have been started anyway. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** Null while talosctl may be running, and if it never ran. */
  readonly end: TalosctlExit | null;
  readonly installed: InstallStatus | null;
  /** If the command is known never to have run, this says why. */
  readonly neverStarted: string | null;
}

export interface StepTimes {
  /** The time of the step's first confirmation. */
  readonly startedAt: number | null;
  /** When the step was last done, failed or skipped. */
  readonly endedAt: number | null;
}

export interface RunInterruption {
  readonly at: number;
  readonly words: string;
}

export interface RunHistory {
  readonly commands: readonly CommandRecord[];
  /** The index is that of the step in the plan. */
  readonly turns: readonly StepTimes[];
  readonly interruptions: readonly RunInterruption[];
  /** Each sentence names something that the user chose not to wait for. */
  readonly overrides: readonly string[];
}

export interface StateTransition extends TimedEvent {
  readonly before: RunState;
  readonly after: RunState;
}

/** Returns only the events that had an effect, which excludes late responses and unexpected confirmations. */
export function listTransitions(plan: RunPlan, entries: readonly TimedEvent[]): readonly StateTransition[] {
  let before = initRunState(plan).state;
  return entries.flatMap(({ at, event }) => {
    const { state: after, effects } = replayRunEvent(before, event);
    const transition = { at, event, before, after };
    before = after;
    return after !== transition.before || effects.length > 0 ? [transition] : [];
  });
}

function toCommandRecord(transition: StateTransition, asked: PendingConfirmation | null): CommandRecord | null {
  const { event, before, after } = transition;
  const direction = after.nodes[before.at]?.direction;
  if (event.type !== 'confirmed' || !direction || !after.step || after.step.ticket === before.step?.ticket) return null;
  const { ticket, action, command } = after.step;
  return {
    ticket,
    at: before.at,
    action,
    direction,
    command: getCall(command, 'install'),
    confirmedAt: transition.at,
    typed: event.typed,
    does: asked?.does ?? [],
    warnings: asked?.warnings ?? [],
    startedAt: null,
    endedAt: null,
    end: null,
    installed: null,
    neverStarted: null,
  };
}

function getCommandUpdate({ at, event, after }: StateTransition): Partial<CommandRecord> {
  if (event.type === 'started' || event.type === 'install started') return { startedAt: at };
  if (event.type === 'step ended' || event.type === 'install ended')
    return { endedAt: at, end: event.end, installed: event.installed };
  return event.type === 'not started' && after.step?.ticket !== event.ticket ? { neverStarted: event.reason } : {};
}

/** The second part of a command gets a record of its own, once it is known to have started. */
function withRebootRecord(
  commands: readonly CommandRecord[],
  { before, after: { step } }: StateTransition,
): readonly CommandRecord[] {
  const install = commands.at(-1);
  if (
    !install ||
    !isBeforeReboot(before.step) ||
    !step?.isStarted ||
    step.ticket !== install.ticket ||
    step.withheldReboot
  )
    return commands;
  const unfinished = { does: [], warnings: [], startedAt: null, endedAt: null, end: null };
  return [...commands, { ...install, ...unfinished, action: 'reboot', command: getCall(step.command, 'reboot') }];
}

function applyTransition(commands: readonly CommandRecord[], transition: StateTransition): readonly CommandRecord[] {
  const started = toCommandRecord(transition, transition.before.pendingConfirmation);
  if (started) return [...commands, started];
  const { event } = transition;
  const ticket = 'ticket' in event && 'address' in event ? event.ticket : null;
  const change = getCommandUpdate(transition);
  const all = withRebootRecord(commands, transition);
  const last = all.findLast((record) => record.ticket === ticket);
  return all.map((record) => (record === last ? { ...record, ...change } : record));
}

const isStepOver = (state: string | undefined): boolean =>
  state === 'done' || state === 'failed' || state === 'skipped';

function getStepTimes(transitions: readonly StateTransition[], index: number): StepTimes {
  const countConfirmations = ({ nodes }: RunState) => nodes[index]?.confirmations ?? 0;
  const getStepState = ({ nodes }: RunState) => nodes[index]?.state;
  const confirmed = transitions.filter(({ before, after }) => countConfirmations(after) > countConfirmations(before));
  // A node that is waiting again has had no attempt, e.g. because another computer held the lease.
  const first = confirmed.findLast(({ before }) => getStepState(before) === 'waiting') ?? confirmed[0];
  const last = transitions.findLast(
    ({ before, after }) => getStepState(before) !== getStepState(after) && isStepOver(getStepState(after)),
  );
  return { startedAt: first?.at ?? null, endedAt: last?.at ?? null };
}

function describeChoice(choice: RunUserChoice, name: string, after: RunState): string {
  if (choice === 'move back') return describeRunPhase(after);
  // A rollback may turn to another node than the one at which the run has stopped.
  return `${choice === 'rollback' ? getCurrentStep(after)?.node.name : name}: ${runChoices[choice].name}`;
}

function describeNewFindings(before: StopDiagnosis | undefined, { cause, crash }: StopDiagnosis): string | null {
  const isKnown = cause?.key === before?.cause?.key && Boolean(cause?.error) === Boolean(before?.cause?.error);
  const parts = [
    ...(cause && !isKnown ? [`the cause: ${[formatCause(cause), cause.error ?? []].flat().join(': ')}`] : []),
    ...(crash && !before?.crash ? [formatCrash(crash)] : []),
  ];
  return parts.length === 0 ? null : parts.join('; ');
}

const nameNextCall = ({ step }: RunState): string =>
  step?.install?.end ? 'reboot' : infoByAction[step?.action ?? 'upgrade'].noun;

function describeLateUncordon(before: RunState, address: string): string | null {
  const node = listStrandedCordons(before).find((cordon) => cordon.address === address);
  return node ? `${node.name} is uncordoned` : null;
}

/** Returns null if the event is already covered by the command records or reflects no decision. */
function describeInterruption({ event, before, after }: StateTransition): string | null {
  const name = getCurrentStep(before)?.node.name ?? 'the run';
  switch (event.type) {
    case 'prepared':
      if (event.problems.length > 0) return `not prepared: ${event.problems.join('; ')}`;
      return event.snapshotProblem ? `went on without an etcd snapshot: ${event.snapshotProblem}` : null;
    case 'checked':
      return after.reasons.length > 0 ? `${name} was not started: ${joinReasons(after.reasons)}` : null;
    case 'moved back':
      return joinReasons(after.reasons);
    case 'chosen':
      return `${describeChoice(event.choice, name, after)}, as chosen`;
    case 'not started':
      return `talosctl ${nameNextCall(before)} of ${name} was not started: ${event.reason}`;
    case 'install ended':
    case 'step ended':
      return event.errors ? `${name}: talosctl reported: ${event.errors.join('; ')}` : null;
    case 'time is up':
      return after.phase === 'failed' ? `${name}: stopped waiting` : null;
    case 'cordon failed':
      return `${name}: ${event.reason}`;
    case 'gate failed':
      return `before ${name}: ${event.reason}`;
    case 'storage awaited':
      return before.storage?.awaited.length
        ? null
        : `before ${name}: waited for the storage: ${summarizeBlockers(event.awaited)}`;
    case 'diagnosed':
      return describeNewFindings(before.diagnosis, event.diagnosis);
    case 'disturbed':
      return `paused because: ${joinReasons(event.reasons)}`;
    case 'cordon lifted':
      return describeLateUncordon(before, event.address);
    case 'paused':
      return 'paused by you';
    case 'continued':
      return 'resumed by you';
    case 'resumed':
      return 'resumed by a new talos-tui';
    default:
      return null;
  }
}

function describeOverrides({ event, before }: StateTransition): readonly string[] {
  if (event.type !== 'chosen' || event.choice !== 'override') return [];
  const name = getCurrentStep(before)?.node.name;
  if (before.phase === 'failed') return [`the failed drain: ${before.failedDrain?.reason}`];
  return before.storage?.awaited.map(({ message }) => `the wait before ${name}: ${message}`) ?? [];
}

/** Reconstructs what was done, when, and with what result, from the journal alone. */
export function buildRunHistory(plan: RunPlan, entries: readonly TimedEvent[]): RunHistory {
  const transitions = listTransitions(plan, entries);
  return {
    commands: transitions.reduce<readonly CommandRecord[]>(applyTransition, []),
    turns: plan.nodes.map((_, index) => getStepTimes(transitions, index)),
    overrides: transitions.flatMap(describeOverrides),
    interruptions: transitions.flatMap((transition) => {
      const text = describeInterruption(transition);
      return text === null ? [] : [{ at: transition.at, words: text }];
    }),
  };
}
