import { hourMs, minuteMs } from '../../base/duration.ts';
import { hasTrait } from '../../cluster/status/finding-kinds.ts';
import { hasRegistryResponded } from '../causes/dependence.ts';
import { type DoctorFinding, hasTopic } from '../finding.ts';
import type { DifferenceKind, FoundDifference, RankedDifference } from './difference.ts';
import { findMention, needsMention } from './mentions.ts';

/** These follow the hardware, which differs in most clusters. */
const hardwareExtensionPattern = /ucode|firmware|guest-agent|^(?:i915|amdgpu|mei|thunderbolt|xe)$/;

const settingKinds: readonly DifferenceKind[] = ['configure', 'configured elsewhere', 'setting', 'kubelet', 'endpoint'];

function isBeyondNodes(problem: DoctorFinding): boolean {
  const { name, node, concerns = [] } = problem;
  if (hasTopic(problem, 'load') || hasTrait(name, 'not from changes')) return true;
  // An application that fails on several nodes has a problem of its own.
  if (name === 'application') return node === null && concerns.length === 0;
  return node === null && name === 'image-pull' && hasRegistryResponded(problem);
}

function canExplain({ kind, at, names = [], past, wayBack }: FoundDifference, problem: DoctorFinding): boolean {
  const { name } = problem;
  if (kind === 'application') return true;
  // These only tell what went on. A change of ours that is not in effect has no way back.
  if (['event', 'boot', 'log'].includes(kind) || (past && !wayBack) || isBeyondNodes(problem)) return false;
  // An application is compared with how it was before such an upgrade (causes/upgrades.ts).
  if (kind === 'upgraded elsewhere' && (name === 'application' || problem.pods)) return false;
  if (
    kind === 'extension' &&
    at === null &&
    names.every((extensionName) => hardwareExtensionPattern.test(extensionName))
  )
    return hasTrait(name, 'from drivers');
  return !settingKinds.includes(kind) || !hasTrait(name, 'not from settings');
}

/** A change is not suspected if the cluster then worked for this long. */
const maxSuspectAgeMs = 15 * minuteMs;
/** A problem is often dated a little before its cause is noticed. */
const maxLateMs = minuteMs;
/** A node's pods are evicted at most this long before the boot that changes its extensions. */
const maxDrainMs = 30 * minuteMs;

/** Returns how long before the problem it happened, or infinity if it came later or has no time. */
function getLeadMs({ kind, at, after = at ?? 0 }: FoundDifference, since: number): number {
  if (at === null || after > since + (kind === 'extension' ? maxDrainMs : maxLateMs)) return Number.POSITIVE_INFINITY;
  return Math.max(0, since - at);
}

export interface RankedProblem {
  readonly finding: DoctorFinding;
  readonly since: number;
  /** What programs have stated about it and its effects. */
  readonly errors: readonly string[];
  /** Returns 1 if all failing nodes have it and no healthy one, -1 if it does not tell them apart, and 0 if that is unknown. */
  readonly getSplit: (difference: FoundDifference) => number;
}

const pointsByMention = { name: 4, words: 2 };

/** What changed at some time while nobody watched may be much older than the problem. */
const isNear = (difference: FoundDifference, since: number): boolean =>
  getLeadMs(difference, since) < maxSuspectAgeMs &&
  (difference.at ?? 0) - (difference.after ?? difference.at ?? 0) < hourMs;

/** A node has worked with what only it has, unless it has just booted or changed. */
function hasReason(
  difference: FoundDifference,
  mention: RankedDifference['mention'],
  since: number,
  hasChanged: boolean,
): boolean {
  const { kind, at } = difference;
  if (kind === 'application' || mention === 'name') return true;
  if (at === null) return mention !== null || (hasChanged && !needsMention(kind));
  return isNear(difference, since) || (getLeadMs(difference, since) === 0 && mention !== null);
}

function rank(difference: FoundDifference, problem: RankedProblem, hasChanged: boolean): readonly RankedDifference[] {
  const { finding, since, errors, getSplit } = problem;
  const { kind, at, isLoss } = difference;
  const mention = findMention(difference, errors, finding);
  const leadMs = getLeadMs(difference, since);
  const split = getSplit(difference);
  const canCause = canExplain(difference, finding);
  const isSuspect = canCause && hasReason(difference, mention, since, hasChanged);
  const isOnlyHere = kind === 'log' || (canCause && at === null && !needsMention(kind));
  const isListed = isSuspect || isOnlyHere || leadMs < (canCause && split > 0 ? 48 * hourMs : hourMs);
  const points = [
    mention ? pointsByMention[mention] : 0,
    isNear(difference, since) ? 2 + Number(leadMs < 2 * minuteMs) : 0,
    3 * Number(kind === 'application'),
    split,
    Number(isLoss === true),
  ];
  return isListed ? [{ ...difference, mention, isSuspect, score: points.reduce((sum, more) => sum + more) }] : [];
}

/** Returns those that may matter, the most likely first. */
export function rankDifferences(all: readonly FoundDifference[], problem: RankedProblem): readonly RankedDifference[] {
  const hasChanged = all.some((difference) => difference.kind !== 'event' && isNear(difference, problem.since));
  return all
    .flatMap((difference) => rank(difference, problem, hasChanged))
    .sort((a, b) => Number(b.isSuspect) - Number(a.isSuspect) || b.score - a.score || (b.at ?? 0) - (a.at ?? 0));
}
