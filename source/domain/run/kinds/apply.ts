import { compareVersions } from '../../talos/versions.ts';
import { shouldDrainForStep } from '../../upgrade-k8s/images.ts';
import type {
  ConfigReplacement,
  NodeObservation,
  RunAction,
  RunTask,
  StateBeforeStep,
  StepVerdict,
  TalosctlExit,
} from '../types.ts';
import {
  createNoResponseVerdict,
  createPendingVerdict,
  hasRebooted,
  isLeftCordoned,
  isSuccessfulExit,
  listCordonProblems,
  listHealthProblems,
} from '../verify/health.ts';
import type { ActionInfo, CurrentStep, StepKindDefinition } from './kind.ts';

const explainMissedTrial = (reason: 'away' | 'unanswered', subject: string): string =>
  reason === 'away'
    ? `talos-tui was closed or asleep during the trial, so it could not keep the new ${subject}`
    : `nobody confirmed the new ${subject} in time`;

/** The `keep` action makes a trial configuration permanent. */
export const keepActionInfo: ActionInfo = {
  noun: 'permanent configuration change',
  participle: 'configured',
  gerund: 'configuring nodes of',
  purpose: 'keep its new configuration',
  takesDown: false,
};

export const applyStepDefinition: StepKindDefinition<Extract<RunTask, { readonly kind: 'apply' }>> = {
  noun: 'configuration change',
  participle: 'configured',
  gerund: 'configuring nodes of',
  purpose: 'apply its new configuration',
  takesDown: false,
  wanted: 'configured',
  // A new configuration can break etcd.
  needsPreparation: (_task, { role }) => role !== 'worker',
  judge({ task, node, before, step, now }) {
    const { action, end, isTrialOver = false } = step;
    const isMember = node.role === 'controlplane';
    const isDrained = shouldDrainForStep(task.upgrade);
    const verdict = assessApply({
      before,
      now,
      isMember,
      isDrained,
      step: { action, end, isTrialOver },
    });
    if (verdict.condition === 'reverted') {
      const trialReasons = step.missedTrial
        ? [explainMissedTrial(step.missedTrial, task.upgrade ? 'image' : 'configuration')]
        : [...new Set([...(step.saveProblem ?? []), ...(step.keepBlockers ?? [])])].map(
            (reason) => `during the trial: ${reason}`,
          );
      // The kubelet may hang after getting a new image, even once the old image is back.
      const needsReboot = task.upgrade !== undefined && now.servicesDown?.includes('kubelet') === true;
      const stuck = 'its kubelet does not run with the previous image either: reboot it';
      return needsReboot
        ? { ...verdict, reasons: [...trialReasons, stuck], needsReboot }
        : { ...verdict, reasons: trialReasons };
    }
    const { lacks = [] } = now;
    if (lacks.length === 0) return verdict;
    // A new image or static pod stays on trial, and so can still revert, until it is healthy.
    if (verdict.condition === 'on trial') return createPendingVerdict('on its way', lacks);
    return verdict.condition === 'configured' ? createPendingVerdict('not well', lacks) : verdict;
  },
  /** A configuration on trial must be kept next, and a staged one needs a reboot. */
  follows(condition, { action, end, isRevertChosen }) {
    if (end === null || action !== 'apply' || isRevertChosen) return null;
    if (condition === 'on trial') return 'keep';
    return condition === 'staged' ? 'reboot' : null;
  },
  canRetry: (turn) => !isAppliedExternally(turn),
  wording: { untouched: () => ['Untouched: the new configuration was not applied.'] },
};

/** True if a trial is waiting for static pods. The user may still keep it, as they may have been broken before. */
export function isTrialWaitingForPods({ nodeState: { before, observation, condition } }: CurrentStep): boolean {
  const { pods, to } = before?.configuration ?? {};
  return condition === 'on its way' && pods !== undefined && observation?.configuration?.active === to;
}

/** Somebody else has made the new configuration permanent, so it only has to be accepted. */
export function isAppliedExternally({ nodeState: { before, observation, condition } }: CurrentStep): boolean {
  const { active, disk } = observation?.configuration ?? {};
  const desired = before?.configuration?.to;
  return condition === 'not as planned' && desired !== undefined && active === desired && disk === desired;
}

export interface ApplyCommandStatus {
  readonly action: RunAction;
  /** Null while talosctl may still be running. */
  readonly end: TalosctlExit | null;
  readonly isTrialOver: boolean;
}

interface ApplyAssessmentInput {
  readonly before: StateBeforeStep;
  readonly now: NodeObservation;
  readonly isMember: boolean;
  /** If true, the run drained the node for this step, so the cordon is its own. */
  readonly isDrained?: boolean;
  readonly step: ApplyCommandStatus;
}

/** Which configuration a digest belongs to. Before Talos 1.10, the one on disk cannot be read and is inferred. */
type ConfigVersion = 'new' | 'old' | 'other';

const identifyConfigVersion = ({ from, to }: ConfigReplacement, digest: string): ConfigVersion =>
  digest === to ? 'new' : digest === from ? 'old' : 'other';

/** The verdict depends on which configuration is active and which one is on the disk. */
export function assessApply(input: ApplyAssessmentInput): StepVerdict {
  const { before, now, step } = input;
  if (!now.answers) return createNoResponseVerdict(now);
  const { active = null, disk = null, isForbidden } = now.configuration ?? {};
  if (isForbidden) return createPendingVerdict('on its way', ['the talosconfig’s role may not read its configuration']);
  if (active === null || !before.configuration) {
    return createPendingVerdict('on its way', ['its configuration cannot be read']);
  }
  const { configuration } = before;
  const used = identifyConfigVersion(configuration, active);
  const stored = disk === null ? assumeConfigOnDisk(configuration, step) : identifyConfigVersion(configuration, disk);
  const externalChange = describeExternalChange(configuration, used, stored, input);
  if (externalChange !== null)
    return { condition: 'not as planned', reasons: [externalChange], isFinal: step.end !== null };
  if (used === 'new' && stored === 'new') return assessPermanentConfig(input, configuration);
  if (used === 'new') return assessTrialConfig(input);
  return stored === 'new' ? assessStagedConfig(input) : assessUnchangedConfig(step);
}

const isAtLeast = ({ version }: StateBeforeStep, first: string): boolean => compareVersions(version, first) >= 0;

/** Describes how somebody else has changed the configuration and what that means, or returns null. */
function describeExternalChange(
  { method }: ConfigReplacement,
  used: ConfigVersion,
  stored: ConfigVersion,
  { step, before }: ApplyAssessmentInput,
): string | null {
  const isOnTrial = method === 'trial' && step.action === 'apply';
  // Any permanent change made during a trial builds on the trial, and so writes it to the disk.
  if (used === 'new' && stored === 'new' && isOnTrial && step.end !== null) {
    return 'somebody else has applied a configuration, which made the new one permanent: it does not revert. Keep it, or apply the previous one again';
  }
  if (used !== 'other' && stored !== 'other') return null;
  if (used === stored) {
    return 'somebody else has applied another configuration: it is permanent and does not revert. Compare it with yours before you apply again';
  }
  if (stored === 'other') return 'somebody else has staged another configuration: it takes effect at the next reboot';
  // A newer Talos returns to the configuration from before the first trial.
  const sequel = isAtLeast(before, 'v1.14.3') ? 'yours is gone too' : 'yours stays active until the next reboot';
  return `somebody else has another configuration on trial: after it, ${sequel}`;
}

/** Only a successful permanent change writes to the disk. */
function assumeConfigOnDisk({ method }: ConfigReplacement, { action, end }: ApplyCommandStatus): ConfigVersion {
  const isWritten = action !== 'apply' || method !== 'trial';
  return isWritten && isSuccessfulExit(end) ? 'new' : 'old';
}

function assessPermanentConfig(
  { before, now, isMember, isDrained }: ApplyAssessmentInput,
  { method }: ConfigReplacement,
): StepVerdict {
  const problems = listHealthProblems(before, { isMember }, now);
  // An immediate apply sets no cordon, so any cordon is somebody else's and is left alone.
  const cordon = method === 'staged' || isDrained ? listCordonProblems(before, now) : [];
  if (problems.length === 0 && cordon.length > 0 && isLeftCordoned(before, now)) {
    return createPendingVerdict('left cordoned', cordon);
  }
  if (problems.length + cordon.length > 0) return createPendingVerdict('not well', [...problems, ...cordon]);
  return { condition: 'configured', reasons: [], isFinal: true };
}

/** Up to Talos 1.14.0, any other command stops the trial's timer, even if that command is refused. */
function assessTrialConfig({ before, step: { action, end, isTrialOver } }: ApplyAssessmentInput): StepVerdict {
  if (end === null) return createPendingVerdict('on its way', []);
  const isRefused = action !== 'apply' && !isSuccessfulExit(end);
  if (isRefused && !isTrialOver && isAtLeast(before, 'v1.14.1')) {
    const reasons = ['the new configuration could not be kept, and reverts when its trial ends'];
    return { condition: 'not as planned', reasons, isFinal: true };
  }
  const isEndless = isTrialOver || isRefused;
  return isEndless
    ? { condition: 'on trial, without an end', reasons: [], isFinal: true }
    : { condition: 'on trial', reasons: [], isFinal: false };
}

function assessStagedConfig({ before, now, step: { action, end } }: ApplyAssessmentInput): StepVerdict {
  if (end === null) return createPendingVerdict('on its way', []);
  if (action !== 'reboot') return { condition: 'staged', reasons: [], isFinal: true };
  if (hasRebooted(before, now) === true) {
    const reasons = ['it has rebooted, but not with the new configuration'];
    return { condition: 'not as planned', reasons, isFinal: now.stage === 'running' };
  }
  if (isSuccessfulExit(end) || now.stage !== 'running')
    return createPendingVerdict('on its way', ['it has not rebooted yet']);
  // If talosctl's exit code is unknown, its request may still take effect.
  return { condition: 'staged', reasons: ['it has not rebooted'], isFinal: end.kind === 'code' };
}

function assessUnchangedConfig({ action, end, isTrialOver }: ApplyCommandStatus): StepVerdict {
  if (end === null) return createPendingVerdict('on its way', []);
  // After a failed apply, the configuration counts as reverted only if its trial is known to be over.
  if (action === 'apply' && !isSuccessfulExit(end) && !isTrialOver) {
    // If talosctl's exit code is unknown, its request may still take effect.
    return { condition: 'untouched', reasons: [], isFinal: end.kind === 'code' };
  }
  return { condition: 'reverted', reasons: [], isFinal: true };
}
