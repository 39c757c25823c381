import { isDrainedFor } from '../../upgrade-k8s/images.ts';
import {
  cordonReasons,
  hasRebooted,
  isCodeZero,
  isLeftCordoned,
  listHealthProblems,
  notResponding,
  waiting,
} from '../health.ts';
import type { Action, Before, Observation, Replacement, RunTask, StepEnd, StepVerdict } from '../types.ts';
import type { ActionInfo, Kind, Turn } from './kind.ts';

/** The `keep` action makes a trial configuration permanent. */
export const keepActionInfo: ActionInfo = {
  noun: 'permanent configuration change',
  participle: 'configured',
  gerund: 'configuring nodes of',
  purpose: 'keep its new configuration',
  takesDown: false,
};

export const applyKind: Kind<Extract<RunTask, { readonly kind: 'apply' }>> = {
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
    const isDrained = isDrainedFor(task.upgrade);
    const verdict = verdictOfApply({
      before,
      now,
      isMember,
      isDrained,
      step: { action, end, isTrialOver },
    });
    if (verdict.condition === 'reverted') {
      const trialReasons = (step.saveProblem ?? []).map((reason) => `during the trial: ${reason}`);
      // The kubelet may hang after getting a new image, even once the old image is back.
      const needsReboot = task.upgrade !== undefined && now.servicesDown?.includes('kubelet') === true;
      const stuck = 'its kubelet does not run with the previous image either: reboot it';
      return needsReboot
        ? { ...verdict, reasons: [...trialReasons, stuck], needsReboot }
        : { ...verdict, reasons: trialReasons };
    }
    const { lacks = [] } = now;
    if (lacks.length === 0) return verdict;
    // A new image or static pod is not kept until it is healthy. Until then, the trial protects the node.
    if (verdict.condition === 'on trial') return waiting('on its way', lacks);
    return verdict.condition === 'configured' ? waiting('not well', lacks) : verdict;
  },
  /** A configuration on trial must be kept next, and a staged one needs a reboot. */
  follows(condition, { action, end, isRevertChosen }) {
    if (end === null || action !== 'apply' || isRevertChosen) return null;
    if (condition === 'on trial') return 'keep';
    return condition === 'staged' ? 'reboot' : null;
  },
  canRetry: (turn) => !isApplied(turn),
  repairs: {
    reboot: {
      does: ({ own }) =>
        `drains and reboots it. It ${own.condition === 'staged' ? 'uses its new' : 'has its previous'} configuration after that.`,
    },
  },
  wording: { untouched: () => ['Untouched: the new configuration was not applied.'] },
};

/** The static pods are unhealthy, but the user may still keep the trial, as they may have been broken before. */
export function isKeptBack({ own: { before, seen, condition } }: Turn): boolean {
  const { pods, to } = before?.configuration ?? {};
  return condition === 'on its way' && pods !== undefined && seen?.configuration?.active === to;
}

/** Somebody else has made the new configuration permanent, so it only has to be accepted. */
export function isApplied({ own: { before, seen, condition } }: Turn): boolean {
  const { active, disk } = seen?.configuration ?? {};
  const wanted = before?.configuration?.to;
  return condition === 'not as planned' && wanted !== undefined && active === wanted && disk === wanted;
}

export interface ApplyCommandStatus {
  readonly action: Action;
  /** This is null while talosctl may still be running. */
  readonly end: StepEnd | null;
  readonly isTrialOver: boolean;
}

interface Judged {
  readonly before: Before;
  readonly now: Observation;
  /** This is true if the node has an etcd member. */
  readonly isMember: boolean;
  /** If true, the run drained the node for this step, so the cordon is its own. */
  readonly isDrained?: boolean;
  readonly step: ApplyCommandStatus;
}

/** This identifies a configuration. If the disk is unreadable (before Talos 1.10), its content is inferred. */
type Place = 'new' | 'old' | 'other';

const identifyConfigVersion = ({ from, to }: Replacement, digest: string): Place =>
  digest === to ? 'new' : digest === from ? 'old' : 'other';

/** The verdict depends on which configuration is active and which one is on the disk. */
export function verdictOfApply(judged: Judged): StepVerdict {
  const { before, now, step } = judged;
  if (!now.answers) return notResponding(now);
  const { active = null, disk = null } = now.configuration ?? {};
  if (active === null || !before.configuration) {
    return waiting('on its way', ['its configuration cannot be read']);
  }
  const { configuration } = before;
  const used = identifyConfigVersion(configuration, active);
  const kept = disk === null ? assumedDisk(configuration, step) : identifyConfigVersion(configuration, disk);
  const others = othersChange(configuration, used, kept, step);
  if (others !== null) return { condition: 'not as planned', reasons: [others], isFinal: step.end !== null };
  if (used === 'new' && kept === 'new') return settled(judged, configuration);
  if (used === 'new') return onTrial(step);
  return kept === 'new' ? staged(judged) : unchanged(step);
}

/** Describes how somebody else has changed the configuration and what that means, or returns null. */
function othersChange({ method }: Replacement, used: Place, kept: Place, step: ApplyCommandStatus): string | null {
  const isOnTrial = method === 'trial' && step.action === 'apply';
  // Any permanent change made during a trial builds on the trial, and so writes it to the disk.
  if (used === 'new' && kept === 'new' && isOnTrial && step.end !== null) {
    return 'somebody else has applied a configuration, which made the new one permanent: it does not revert. Keep it, or apply the previous one again';
  }
  if (used !== 'other' && kept !== 'other') return null;
  if (used === kept) {
    return 'somebody else has applied another configuration: it is permanent and does not revert. Compare it with yours before you apply again';
  }
  return kept === 'other'
    ? 'somebody else has staged another configuration: it takes effect at the next reboot'
    : 'somebody else has another configuration on trial: after it, yours stays active until the next reboot';
}

/** Only a successful permanent change writes to the disk. */
function assumedDisk({ method }: Replacement, { action, end }: ApplyCommandStatus): Place {
  const isWritten = action !== 'apply' || method !== 'trial';
  return isWritten && isCodeZero(end) ? 'new' : 'old';
}

function settled({ before, now, isMember, isDrained }: Judged, { method }: Replacement): StepVerdict {
  const problems = listHealthProblems(before, { isMember }, now);
  // An immediate apply sets no cordon, so any cordon is somebody else's and is left alone.
  const cordon = method === 'staged' || isDrained ? cordonReasons(before, now) : [];
  if (problems.length === 0 && cordon.length > 0 && isLeftCordoned(before, now)) {
    return waiting('left cordoned', cordon);
  }
  if (problems.length + cordon.length > 0) return waiting('not well', [...problems, ...cordon]);
  return { condition: 'configured', reasons: [], isFinal: true };
}

/** Any other command stops the trial's timer, even if that command is refused. */
function onTrial({ action, end, isTrialOver }: ApplyCommandStatus): StepVerdict {
  if (end === null) return waiting('on its way', []);
  const isEndless = isTrialOver || (action !== 'apply' && !isCodeZero(end));
  return isEndless
    ? { condition: 'on trial, without an end', reasons: [], isFinal: true }
    : { condition: 'on trial', reasons: [], isFinal: false };
}

function staged({ before, now, step: { action, end } }: Judged): StepVerdict {
  if (end === null) return waiting('on its way', []);
  if (action !== 'reboot') return { condition: 'staged', reasons: [], isFinal: true };
  if (hasRebooted(before, now) === true) {
    const reasons = ['it has rebooted, but not with the new configuration'];
    return { condition: 'not as planned', reasons, isFinal: now.stage === 'running' };
  }
  if (isCodeZero(end) || now.stage !== 'running') return waiting('on its way', ['it has not rebooted yet']);
  // If talosctl's exit code is unknown, its request may still take effect.
  return { condition: 'staged', reasons: ['it has not rebooted'], isFinal: end.kind === 'code' };
}

function unchanged({ action, end, isTrialOver }: ApplyCommandStatus): StepVerdict {
  if (end === null) return waiting('on its way', []);
  // After a failed apply, the configuration counts as reverted only if its trial is known to be over.
  if (action === 'apply' && !isCodeZero(end) && !isTrialOver) {
    // If talosctl's exit code is unknown, its request may still take effect.
    return { condition: 'untouched', reasons: [], isFinal: end.kind === 'code' };
  }
  return { condition: 'reverted', reasons: [], isFinal: true };
}
