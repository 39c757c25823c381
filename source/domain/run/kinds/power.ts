import { formatNameList } from '../../base/count-text.ts';
import { isRejoiningAfterReset, isStateWiped } from '../../power/types.ts';
import { compareVersions } from '../../talos/versions.ts';
import type {
  Direction,
  NodeCondition,
  NodeObservation,
  PowerStepTask,
  StateBeforeStep,
  StepVerdict,
  TalosctlExit,
} from '../types.ts';
import {
  createNoResponseVerdict,
  createPendingVerdict,
  getOtherBootVersion,
  hasRebooted,
  isLeftCordoned,
  isSuccessfulExit,
  listCordonProblems,
  listHealthProblems,
  listStageProblems,
} from '../verify/health.ts';
import type { StepAssessmentInput, StepKindDefinition } from './kind.ts';

type PowerCommandStepTask = Exclude<PowerStepTask, { readonly kind: 'apply' }>;

type PowerTaskOfKind<Name extends PowerCommandStepTask['kind']> = Extract<
  PowerCommandStepTask,
  { readonly kind: Name }
>;

const powerStepDefaults = {
  takesDown: true,
  needsPreparation: () => false,
  judge: ({ task, node, before, step, now }: StepAssessmentInput<PowerCommandStepTask>): StepVerdict =>
    assessPowerTask(task, {
      before,
      now,
      isMember: node.role === 'controlplane',
      step: {
        end: step.end,
        isSequenceDone: step.isSequenceDone,
        isRefused: step.end !== null && step.installed === 'no',
      },
    }),
};

export const rebootStepDefinition: StepKindDefinition<PowerTaskOfKind<'reboot'>> = {
  ...powerStepDefaults,
  noun: 'reboot',
  participle: 'rebooted',
  gerund: 'rebooting nodes of',
  purpose: 'reboot it',
  wanted: 'rebooted',
};

export const shutdownStepDefinition: StepKindDefinition<PowerTaskOfKind<'shutdown'>> = {
  ...powerStepDefaults,
  noun: 'shutdown',
  participle: 'shut down',
  gerund: 'shutting down nodes of',
  purpose: 'shut it down',
  wanted: 'shut down',
  staysAway: () => true,
};

export const isForward = ({ from, to }: Direction): boolean => compareVersions(to, from) > 0;

/** Returns e.g. "went back to v1.13.3". */
export function describeRollbackResult(direction: Direction): string {
  const { from, to } = direction;
  return from === to ? `runs ${to}` : `went ${isForward(direction) ? 'forward' : 'back'} to ${to}`;
}

export const rollbackStepDefinition: StepKindDefinition<PowerTaskOfKind<'rollback'>> = {
  ...powerStepDefaults,
  noun: 'rollback',
  participle: 'rolled back',
  gerund: 'rolling back nodes of',
  purpose: 'boot its other installation',
  wanted: 'rolled back',
  needsPreparation: ({ snapshot }) => snapshot === true,
  judge(input) {
    const verdict = powerStepDefaults.judge(input);
    const { fromVersion, toVersion } = input.node;
    // Only a downgrade knows which version the other installation has.
    return verdict.condition === 'rolled back' && fromVersion !== toVersion && input.now.version !== toVersion
      ? { condition: 'not as planned', reasons: [`runs ${input.now.version}, not ${toVersion}`], isFinal: true }
      : verdict;
  },
  wording: {
    'rolled back': (_node, { direction }) => [`Rolled back: it ${describeRollbackResult(direction)}, verified.`],
  },
};

export const resetStepDefinition: StepKindDefinition<PowerTaskOfKind<'reset'>> = {
  ...powerStepDefaults,
  noun: 'reset',
  participle: 'reset',
  gerund: 'resetting nodes of',
  purpose: 'wipe it',
  wanted: 'reset',
  needsPreparation: ({ snapshot }, { role }) => snapshot && role !== 'worker',
  staysAway: (task) => !isRejoiningAfterReset(task),
};

export interface PowerCommandStatus {
  /** Null while talosctl may still be running. */
  readonly end: TalosctlExit | null;
  /** True if the server refused the command before anything started. */
  readonly isRefused: boolean;
  /** True if talosctl reported that the node completed the whole sequence. */
  readonly isSequenceDone: boolean;
}

interface PowerAssessmentInput {
  readonly before: StateBeforeStep;
  readonly now: NodeObservation;
  readonly isMember: boolean;
  readonly step: PowerCommandStatus;
}

/** The verdict is based on the node's current state. talosctl's report counts only if the node is down. */
export function assessPowerTask(task: PowerCommandStepTask, input: PowerAssessmentInput): StepVerdict {
  switch (task.kind) {
    case 'reboot':
      return assessReturningNode(input, assessAfterReboot);
    case 'rollback':
      return assessReturningNode(input, assessAfterRollback);
    case 'shutdown':
      return assessNodeStayingDown(input, 'shut down', () => ({ condition: 'shut down', reasons: [], isFinal: true }));
    case 'reset':
      if (input.now.unwiped?.length) return createUnwipedVerdict(input.now, input.now.unwiped);
      return isRejoiningAfterReset(task)
        ? assessReturningNode(input, assessAfterReset)
        : assessNodeStayingDown(input, 'reset', () => assessAbsenceAfterReset(task, input));
  }
}

function assessReturningNode(
  input: PowerAssessmentInput,
  after: (input: PowerAssessmentInput) => StepVerdict,
): StepVerdict {
  const { before, now } = input;
  if (!now.answers) return createNoResponseVerdict(now);
  return hasRebooted(before, now) === true ? after(input) : assessWithoutReboot(input);
}

/** After a reboot, the node must run the same version and be as healthy as before. */
function assessAfterReboot({ before, now, isMember }: PowerAssessmentInput): StepVerdict {
  if (now.version === null)
    return createPendingVerdict('not well', ['its version is unknown', ...listStageProblems(now)]);
  const isFinal = now.stage === 'running';
  // A boot into the default boot entry's version is fine too, because the confirmation announced it.
  if (now.version !== before.version && now.version !== before.defaultVersion) {
    const reason = `runs ${now.version} instead of ${before.version}: this boot completed an earlier upgrade, or Talos rolled back`;
    return { condition: 'not as planned', reasons: [reason], isFinal };
  }
  return verdictIfHealthy('rebooted', before, now, isMember);
}

/** Talos does not report which version a rollback boots, so this only checks that the former default is not running. */
function assessAfterRollback({ before, now, isMember }: PowerAssessmentInput): StepVerdict {
  if (now.version === null)
    return createPendingVerdict('not well', ['its version is unknown', ...listStageProblems(now)]);
  const next = getOtherBootVersion(now);
  if (next !== null) {
    const reasons = [`still runs ${now.version}, and its next boot starts ${next}`];
    return { condition: 'not as planned', reasons, isFinal: now.stage === 'running' };
  }
  const former = before.defaultVersion ?? before.version;
  if (now.version !== former) {
    const verdict = verdictIfHealthy('rolled back', before, now, isMember);
    const to = now.version ?? before.version;
    const forward = isForward({ from: before.version, to }) ? [`went forward to ${to}`] : [];
    return { ...verdict, reasons: [...verdict.reasons, ...forward] };
  }
  if (before.schematic !== null && now.extensions === null && now.schematic === null) {
    return createPendingVerdict('not well', ['its schematic is unknown', ...listStageProblems(now)]);
  }
  // A different schematic proves the rollback only if the schematic from before the step is known.
  if (before.schematic !== null && now.schematic !== before.schematic) {
    return verdictIfHealthy('rolled back', before, now, isMember);
  }
  const cause =
    before.schematic === null
      ? 'unknown whether it is a different system'
      : 'the other installation did not boot, or has the same version';
  const reasons = [`still runs ${now.version}: ${cause}`];
  return { condition: 'not as planned', reasons, isFinal: now.stage === 'running' };
}

const createUnwipedVerdict = ({ stage }: NodeObservation, unwiped: readonly string[]): StepVerdict => ({
  condition: 'not as planned',
  reasons: [`was not wiped: it has rebooted, and still has ${formatNameList(unwiped)}`],
  isFinal: stage === 'running',
});

/** A finished reset has a reason only if nothing has proved its wipe. */
export const hasUnverifiedWipe = ({ condition, reasons }: Pick<StepVerdict, 'condition' | 'reasons'>): boolean =>
  condition === 'reset' && reasons.length > 0;

/** Neither a boot nor talosctl's report proves a wipe. If Talos gave no UUID to look for, the step ends unverified. */
function assessAfterReset({ before, now, isMember, step }: PowerAssessmentInput): StepVerdict {
  if (now.unwiped) return verdictIfHealthy('reset', before, now, isMember);
  if (before.wipeMarks?.length) {
    const reason = 'unknown whether it was wiped, because its volumes have not been read';
    return createPendingVerdict('on its way', [reason, ...listStageProblems(now)]);
  }
  if (step.end === null && !step.isSequenceDone) return createPendingVerdict('on its way', listStageProblems(now));
  if (!step.isSequenceDone && !isSuccessfulExit(step.end)) {
    const reason = 'has rebooted, but talosctl did not report a wipe';
    return { condition: 'not as planned', reasons: [reason], isFinal: now.stage === 'running' };
  }
  const verdict = verdictIfHealthy('reset', before, now, isMember);
  const reasons = ['its wipe is not verified, because Talos reported no UUID to look for: check its disks'];
  return verdict.condition === 'reset' ? { ...verdict, reasons } : verdict;
}

function verdictIfHealthy(
  condition: NodeCondition,
  before: StateBeforeStep,
  now: NodeObservation,
  isMember: boolean,
): StepVerdict {
  const problems = listHealthProblems(before, { isMember }, now);
  const cordon = listCordonProblems(before, now);
  if (problems.length === 0 && isLeftCordoned(before, now)) return createPendingVerdict('left cordoned', cordon);
  if (problems.length + cordon.length > 0) return createPendingVerdict('not well', [...problems, ...cordon]);
  return { condition, reasons: [], isFinal: true };
}

/** The machine ends up powered off or wiped, so the only visible sign is that it stays down. */
function assessNodeStayingDown(
  input: PowerAssessmentInput,
  condition: NodeCondition,
  assessAbsence: () => StepVerdict,
): StepVerdict {
  const { before, now, step } = input;
  const isDone = step.isSequenceDone || isSuccessfulExit(step.end);
  if (now.answers) {
    if (hasRebooted(before, now) !== true) return assessWithoutReboot(input);
    const reason =
      isDone && condition === 'shut down'
        ? 'was shut down, but has booted since: someone powered it on, or it starts on its own'
        : 'has rebooted and is still a node of this cluster';
    return { condition: 'not as planned', reasons: [reason], isFinal: now.stage === 'running' };
  }
  if (isDone) return assessAbsence();
  if (step.end === null) return createPendingVerdict('on its way', ['not responding']);
  return createPendingVerdict('does not answer', ['not responding; its progress is unknown']);
}

/** The node goes silent before Talos wipes it. If the wipe fails, it reboots with its data, even if it was to power off. */
function assessAbsenceAfterReset(task: PowerTaskOfKind<'reset'>, input: PowerAssessmentInput): StepVerdict {
  const { before, now } = input;
  const isWiped = now.hasStayedAway || (now.hasLostIdentity && isStateWiped(task));
  if (before.wipeMarks && !isWiped)
    return createPendingVerdict('on its way', ['waiting up to 3 min, because a failed wipe would bring it back']);
  const reasons = listMemberRemovalProblems(task, input, now);
  if (reasons.length > 0) return createPendingVerdict('not well', reasons);
  return { condition: 'reset', reasons: [], isFinal: true };
}

/** A graceful reset must remove the etcd member. An unknown member state does not prove that it did. */
function listMemberRemovalProblems(
  { graceful }: { graceful: boolean },
  { isMember }: PowerAssessmentInput,
  now: NodeObservation,
): readonly string[] {
  if (!isMember || !graceful || now.member === 'gone') return [];
  return [
    now.member === 'not known' || now.member === null
      ? 'unknown whether its etcd member was removed'
      : 'its etcd member is still listed and must be removed',
  ];
}

/** Unless the command was refused, the node may have stopped halfway, without its etcd member or some services. */
function assessWithoutReboot({ before, now, step, isMember }: PowerAssessmentInput): StepVerdict {
  const { end, isRefused } = step;
  if (!isRefused && (end === null || now.stage !== 'running'))
    return createPendingVerdict('on its way', listStageProblems(now));
  if (hasRebooted(before, now) === null) {
    return createPendingVerdict('not as planned', ['unknown whether it rebooted']);
  }
  if (isSuccessfulExit(end))
    return createPendingVerdict('not as planned', ['talosctl succeeded, but the node has not changed']);
  const problems = isRefused ? [] : listHealthProblems(before, { isMember }, now);
  if (problems.length > 0) {
    return createPendingVerdict('not well', ['has not rebooted', ...problems, ...listCordonProblems(before, now)]);
  }
  if (isLeftCordoned(before, now)) return createPendingVerdict('untouched', listCordonProblems(before, now));
  // If talosctl's exit code is unknown, its last request may still take effect.
  return { condition: 'untouched', reasons: [], isFinal: isRefused || end?.kind === 'code' };
}
