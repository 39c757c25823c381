import { comesBack } from '../../power/types.ts';
import { compareVersions } from '../../versions.ts';
import {
  cordonReasons,
  hasRebooted,
  isCodeZero,
  isLeftCordoned,
  listHealthProblems,
  notResponding,
  otherDefault,
  stageReasons,
  waiting,
} from '../health.ts';
import type { Before, Condition, Observation, PowerStepTask, StepEnd, StepVerdict } from '../types.ts';
import type { Judged, Kind } from './kind.ts';

type Power = Exclude<PowerStepTask, { readonly kind: 'apply' }>;

type PowerTaskOfKind<Name extends Power['kind']> = Extract<Power, { readonly kind: Name }>;

const shared = {
  takesDown: true,
  needsPreparation: () => false,
  judge: ({ task, node, before, step, now }: Judged<Power>): StepVerdict =>
    verdictOfPower(task, {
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

export const rebootKind: Kind<PowerTaskOfKind<'reboot'>> = {
  ...shared,
  noun: 'reboot',
  participle: 'rebooted',
  gerund: 'rebooting nodes of',
  purpose: 'reboot it',
  wanted: 'rebooted',
};

export const shutdownKind: Kind<PowerTaskOfKind<'shutdown'>> = {
  ...shared,
  noun: 'shutdown',
  participle: 'shut down',
  gerund: 'shutting down nodes of',
  purpose: 'shut it down',
  wanted: 'shut down',
  staysAway: () => true,
};

export const wentForward = (from: string, seen: Observation | null): boolean =>
  compareVersions(seen?.version ?? from, from) > 0;

/** Returns e.g. "went back to v1.13.3", or null if the version is unknown. */
export function rollbackResult(from: string, seen: Observation | null): string | null {
  if (!seen?.version) return null;
  if (seen.version === from) return `runs ${from}`;
  return `went ${wentForward(from, seen) ? 'forward' : 'back'} to ${seen.version}`;
}

export const rollbackKind: Kind<PowerTaskOfKind<'rollback'>> = {
  ...shared,
  noun: 'rollback',
  participle: 'rolled back',
  gerund: 'rolling back nodes of',
  purpose: 'boot its other installation',
  wanted: 'rolled back',
  wording: {
    'rolled back': (node, { seen }) => [
      `Rolled back: it ${rollbackResult(node.fromVersion, seen) ?? 'runs its other installation'}, verified.`,
    ],
  },
};

export const resetKind: Kind<PowerTaskOfKind<'reset'>> = {
  ...shared,
  noun: 'reset',
  participle: 'reset',
  gerund: 'resetting nodes of',
  purpose: 'wipe it',
  wanted: 'reset',
  needsPreparation: ({ snapshot }, { role }) => snapshot && role !== 'worker',
  staysAway: (task) => !comesBack(task),
};

export interface PowerCommandStatus {
  /** This is null while talosctl may still be running. */
  readonly end: StepEnd | null;
  /** This is true if the server refused the command before anything started. */
  readonly isRefused: boolean;
  /** This is true if talosctl reported that the node completed the whole sequence. */
  readonly isSequenceDone: boolean;
}

interface PowerJudged {
  readonly before: Before;
  readonly now: Observation;
  /** This is true if the node has an etcd member. */
  readonly isMember: boolean;
  readonly step: PowerCommandStatus;
}

/** The verdict is based on the node's current state. talosctl's report counts only if the node is down. */
export function verdictOfPower(task: Power, judged: PowerJudged): StepVerdict {
  switch (task.kind) {
    case 'reboot':
      return comingBack(judged, afterReboot);
    case 'rollback':
      return comingBack(judged, afterRollback);
    case 'shutdown':
      return goingAway(judged, 'shut down', () => []);
    case 'reset':
      return comesBack(task)
        ? comingBack(judged, afterReset)
        : goingAway(judged, 'reset', (now) => memberLeft(task, judged, now));
  }
}

function comingBack(judged: PowerJudged, after: (judged: PowerJudged) => StepVerdict): StepVerdict {
  const { before, now } = judged;
  if (!now.answers) return notResponding(now);
  return hasRebooted(before, now) === true ? after(judged) : withoutBoot(judged);
}

/** After a reboot, everything except the boot itself must be as before. */
function afterReboot({ before, now, isMember }: PowerJudged): StepVerdict {
  if (now.version === null) return waiting('not well', ['its version is unknown', ...stageReasons(now)]);
  const isFinal = now.stage === 'running';
  // Booting into the default version is expected, because the confirmation announced it.
  if (now.version !== before.version && now.version !== before.defaultVersion) {
    const reason = `runs ${now.version} instead of ${before.version}: this boot completed an earlier upgrade, or Talos rolled back`;
    return { condition: 'not as planned', reasons: [reason], isFinal };
  }
  return wellAs('rebooted', before, now, isMember);
}

/** Talos does not report its other installation, so this only checks that the former default is not running. */
function afterRollback({ before, now, isMember }: PowerJudged): StepVerdict {
  if (now.version === null) return waiting('not well', ['its version is unknown', ...stageReasons(now)]);
  const next = otherDefault(now);
  if (next !== null) {
    const reasons = [`still runs ${now.version}, and its next boot starts ${next}`];
    return { condition: 'not as planned', reasons, isFinal: now.stage === 'running' };
  }
  const former = before.defaultVersion ?? before.version;
  if (now.version !== former) {
    const verdict = wellAs('rolled back', before, now, isMember);
    const forward = wentForward(before.version, now) ? [`went forward to ${now.version}`] : [];
    return { ...verdict, reasons: [...verdict.reasons, ...forward] };
  }
  if (before.schematic !== null && now.extensions === null && now.schematic === null) {
    return waiting('not well', ['its schematic is unknown', ...stageReasons(now)]);
  }
  // If no schematic was known before, a difference proves nothing, as it may simply not have been read.
  if (before.schematic !== null && now.schematic !== before.schematic) {
    return wellAs('rolled back', before, now, isMember);
  }
  const cause =
    before.schematic === null
      ? 'unknown whether it is a different system'
      : 'the other installation did not boot, or has the same version';
  const reasons = [`still runs ${now.version}: ${cause}`];
  return { condition: 'not as planned', reasons, isFinal: now.stage === 'running' };
}

/** A boot alone does not prove that anything was wiped. */
function afterReset({ before, now, isMember, step }: PowerJudged): StepVerdict {
  if (step.end === null && !step.isSequenceDone) return waiting('on its way', stageReasons(now));
  if (!step.isSequenceDone && !isCodeZero(step.end)) {
    const reason = 'has rebooted, but talosctl did not report a wipe';
    return { condition: 'not as planned', reasons: [reason], isFinal: now.stage === 'running' };
  }
  return wellAs('reset', before, now, isMember);
}

function wellAs(condition: Condition, before: Before, now: Observation, isMember: boolean): StepVerdict {
  const problems = listHealthProblems(before, { isMember }, now);
  const cordon = cordonReasons(before, now);
  if (problems.length === 0 && isLeftCordoned(before, now)) return waiting('left cordoned', cordon);
  if (problems.length + cordon.length > 0) return waiting('not well', [...problems, ...cordon]);
  return { condition, reasons: [], isFinal: true };
}

/** The machine ends up powered off or wiped, so the only visible sign is that it stays down. */
function goingAway(
  judged: PowerJudged,
  condition: Condition,
  left: (now: Observation) => readonly string[],
): StepVerdict {
  const { before, now, step } = judged;
  const isDone = step.isSequenceDone || isCodeZero(step.end);
  if (now.answers) {
    if (hasRebooted(before, now) !== true) return withoutBoot(judged);
    const reason =
      isDone && condition === 'shut down'
        ? 'was shut down, but has booted since: someone powered it on, or it starts on its own'
        : 'has rebooted and is still a node of this cluster';
    return { condition: 'not as planned', reasons: [reason], isFinal: now.stage === 'running' };
  }
  if (isDone) {
    const reasons = left(now);
    return reasons.length > 0 ? waiting('not well', reasons) : { condition, reasons: [], isFinal: true };
  }
  if (step.end === null) return waiting('on its way', ['not responding']);
  return waiting('does not answer', ['not responding; its progress is unknown']);
}

/** A graceful reset must remove the etcd member. An unknown member state does not prove that it did. */
function memberLeft(
  { graceful }: { graceful: boolean },
  { isMember }: PowerJudged,
  now: Observation,
): readonly string[] {
  if (!isMember || !graceful || now.member === 'gone') return [];
  return [
    now.member === 'not known' || now.member === null
      ? 'unknown whether its etcd member was removed'
      : 'its etcd member is still listed and must be removed',
  ];
}

/** Unless the command was refused, the node may have stopped halfway, without its etcd member or some services. */
function withoutBoot({ before, now, step, isMember }: PowerJudged): StepVerdict {
  const { end, isRefused } = step;
  if (!isRefused && (end === null || now.stage !== 'running')) return waiting('on its way', stageReasons(now));
  if (hasRebooted(before, now) === null) {
    return waiting('not as planned', ['unknown whether it rebooted']);
  }
  if (isCodeZero(end)) return waiting('not as planned', ['talosctl succeeded, but the node has not changed']);
  const problems = isRefused ? [] : listHealthProblems(before, { isMember }, now);
  if (problems.length > 0) {
    return waiting('not well', ['has not rebooted', ...problems, ...cordonReasons(before, now)]);
  }
  if (isLeftCordoned(before, now)) return waiting('untouched', cordonReasons(before, now));
  // If talosctl's exit code is unknown, its last request may still take effect.
  return { condition: 'untouched', reasons: [], isFinal: isRefused || end?.kind === 'code' };
}
