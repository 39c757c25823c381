import { secondMs } from '../base/duration.ts';
import { isApplicationFinding, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { type CauseWithEffects, groupByRootCause, includesProblem } from './causes/causes.ts';
import { isMachineFault, listDecidingReadings } from './deciding-readings.ts';
import { compareBySeverity, type DoctorFinding, getFindingId } from './finding.ts';

// A round's readings are minutes apart, and one may have caught a passing state. So what they show counts only once
// a fresh read has confirmed it. What the nodes and Kubernetes report themselves needs no confirmation.

export const listChainFindings = ({ cause, follows }: CauseWithEffects): readonly DoctorFinding[] => [
  cause,
  ...follows,
];

export interface TrackedFinding {
  readonly finding: DoctorFinding;
  readonly causeId: string;
  /** It belongs to a problem that is already reported, so it raises no new alarm. */
  readonly isExplanation: boolean;
  /** When it is read again to confirm it, or null once it is confirmed. */
  readonly dueAt: number | null;
  /** It was confirmed as an explanation, and its problem has just gone. */
  readonly hasOutlasted?: true;
  /** It is missing only because its node has gone down or rebooted since. */
  readonly isUnread?: true;
}

/** The key is the finding's ID. */
export type TrackedFindings = ReadonlyMap<string, TrackedFinding>;

/** One lost packet makes a name server unhealthy for a few seconds. */
const confirmationDelayMs = 10 * secondMs;

export interface FindingObservation {
  /** What the rules find in all readings. */
  readonly chains: readonly CauseWithEffects[];
  /** The IDs of what they find without the round's. */
  readonly reported: ReadonlySet<string>;
  readonly isRead: (finding: DoctorFinding) => boolean;
  readonly now: number;
}

function trackFinding(
  before: TrackedFinding | undefined,
  seen: Omit<TrackedFinding, 'dueAt'>,
  now: number,
): TrackedFinding {
  // A service in a restart loop looks well for a moment each time, but its cause holds throughout.
  const isBack = before?.hasOutlasted && seen.isExplanation;
  if (isBack || (before?.dueAt === null && !before.isExplanation))
    return { ...seen, isExplanation: false, dueAt: null };
  if (before?.isExplanation === seen.isExplanation)
    return { ...seen, dueAt: before.dueAt, ...(before.hasOutlasted && { hasOutlasted: true }) };
  if (seen.isExplanation) return { ...seen, dueAt: now };
  return { ...seen, dueAt: now + confirmationDelayMs, ...(before?.dueAt === null && { hasOutlasted: true }) };
}

/** An explanation that outlasts its problem may rest on old readings, so it must be confirmed again. */
export function trackFindings(before: TrackedFindings, observation: FindingObservation): TrackedFindings {
  const { chains, reported, isRead, now } = observation;
  const tracked = new Map<string, TrackedFinding>();
  for (const chain of chains) {
    const findings = listChainFindings(chain);
    const isExplanation = findings.some((finding) => reported.has(getFindingId(finding)));
    // Many firewalls refuse the Kubernetes port, so only an endpoint that did respond is an alarm. That one is reported.
    if (chain.cause.name === 'api-down' && !isExplanation) continue;
    for (const finding of findings) {
      const id = getFindingId(finding);
      tracked.set(
        id,
        trackFinding(before.get(id), { finding, causeId: getFindingId(chain.cause), isExplanation }, now),
      );
    }
  }
  for (const [id, entry] of before) {
    const wasAlarm = entry.isUnread || (entry.dueAt === null && !entry.isExplanation);
    if (wasAlarm && !tracked.has(id) && !isRead(entry.finding))
      tracked.set(id, { ...entry, isUnread: true, dueAt: entry.dueAt ?? now });
  }
  return tracked;
}

/** Any other finding counts only after an examination of its nodes, which may dismiss it or find its cause. */
export const isDecidedByReread = ({ finding, isExplanation }: TrackedFinding): boolean =>
  isMachineFault(finding) || (isExplanation && listDecidingReadings(finding).length > 0);

/** Applications have their own rules, which see more than one moment. */
export const isClusterProblem = (finding: DoctorFinding): boolean =>
  isProblemFinding(finding) && !isApplicationFinding(finding);

/** Adds the confirmed findings to the reported ones. An old reading can explain a reported problem, but never hide it. */
export function mergeConfirmedFindings(
  reported: readonly CauseWithEffects[],
  confirmed: readonly DoctorFinding[],
): readonly CauseWithEffects[] {
  const added = confirmed.filter((finding) => !isApplicationFinding(finding));
  const addedById = new Map(added.map((finding) => [getFindingId(finding), finding]));
  const kept = reported.flatMap(listChainFindings).filter((finding) => {
    const detailed = addedById.get(getFindingId(finding));
    return !detailed || compareBySeverity(finding, detailed) < 0;
  });
  const keptIds = new Set(kept.map(getFindingId));
  return groupByRootCause([...added.filter((finding) => !keptIds.has(getFindingId(finding))), ...kept]).filter(
    includesProblem,
  );
}
