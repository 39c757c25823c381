import { formatClockTime } from '../../base/clock-time.ts';
import { joinFirst } from '../../base/count-text.ts';
import { type Difference, formatDifferences, groupByCause } from '../../comparison/findings.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { RunPageInput } from '../page/types.ts';
import { listStoppingDifferences } from '../undo/move-back.ts';
import type { Breakage } from '../verify/breakage.ts';
import { getDifferenceKey, type StopReason } from './reasons.ts';

// A run records why it has stopped, but the rest of its page is live. So a reason that may be over gets its time.

const includesApp = (keys: readonly string[], { subject }: Difference): boolean =>
  keys.some((key) => getAppName(key) === subject.app);

/** The live list knows whether an application's pods run, but not whether it logs errors or can be reached. */
function isInLiveList(difference: Difference, { live }: RunPageInput): boolean {
  const isAboutReadiness = ['workload', 'pods'].includes(difference.subject.kind);
  return isAboutReadiness && includesApp(live?.apps?.all ?? [], difference);
}

export const hasRecovered = (difference: Difference, input: RunPageInput): boolean =>
  isInLiveList(difference, input) && !includesApp(input.live?.apps?.withProblem ?? [], difference);

export const listApps = (differences: readonly Difference[]): readonly string[] => [
  ...new Set(differences.flatMap(({ subject }) => subject.app ?? [])),
];

/** The applications that have stopped the run, without those that the header counts as ready. */
export function listFailingApps(input: RunPageInput): readonly string[] {
  const isReady = (difference: Difference): boolean =>
    isInLiveList(difference, input) && !includesApp(input.live?.apps?.notReady ?? [], difference);
  return listApps(listStoppingDifferences(input.state).filter((difference) => !isReady(difference)));
}

const withTime = (text: string, at: number | undefined): string =>
  at === undefined ? `earlier, ${text}` : `as of ${formatClockTime(at)}: ${text}`;

/** @param differences - they share one cause */
function formatPastDifferences(differences: readonly Difference[], at: number | undefined): string {
  const { cause } = differences[0] ?? {};
  const names = differences.flatMap(({ subject }) => subject.app ?? []);
  if (!cause || names.length === 0) return withTime(formatDifferences(differences).join('; '), at);
  const time = at === undefined ? 'earlier' : `at ${formatClockTime(at)}`;
  if (names.length === 1) return `${time}, ${names[0]} was not ready ${cause}`;
  return `${time}, ${names.length} applications were not ready ${cause} (${joinFirst(names, 3)})`;
}

/** The count in the present tense leaves out the applications that have recovered. */
function formatRecordedDifferences(
  differences: readonly Difference[],
  at: number | undefined,
  input: RunPageInput,
): string {
  const lasting = differences.filter((difference) => !hasRecovered(difference, input));
  return lasting.length > 0 ? formatDifferences(lasting).join('; ') : formatPastDifferences(differences, at);
}

function isDisturbanceOver({ key, origin, node }: StopReason, input: RunPageInput): boolean {
  const { state, live, nodeProblems, reasonTimes } = input;
  if (!live) return false;
  if (key === 'quorum') return live.etcdSpare !== -1;
  if (origin !== 'cluster' || key === null || !reasonTimes?.has(key)) return false;
  return state.plan.nodes.some(({ name, address }) => name === node && !nodeProblems?.has(address));
}

const findDifferences = ({ key }: StopReason, { state }: RunPageInput): readonly Difference[] | undefined =>
  groupByCause(listStoppingDifferences(state)).find(([first]) => first && getDifferenceKey(first) === key);

/** Returns only the cause if several applications share it, and the page lists them all by itself. */
export function describeSharedCause(
  reason: StopReason,
  input: RunPageInput,
  listedApps: readonly string[],
): string | null {
  if (reason.origin !== 'judge') return null;
  const lasting = (findDifferences(reason, input) ?? []).filter((difference) => !hasRecovered(difference, input));
  const isListed = lasting.length > 1 && lasting.every(({ subject }) => listedApps.includes(subject.app ?? ''));
  return isListed ? `the pods are not ready ${lasting[0]?.cause}` : null;
}

function getLatestTime(differences: readonly Difference[]): number | undefined {
  const times = differences.flatMap(({ since }) => since ?? []);
  return times.length > 0 ? Math.max(...times) : undefined;
}

export function formatReason(reason: StopReason, input: RunPageInput): string {
  const { key, origin, text } = reason;
  if (origin === 'judge') {
    const differences = findDifferences(reason, input);
    if (!differences?.some((difference) => hasRecovered(difference, input))) return text;
    return formatRecordedDifferences(differences, getLatestTime(differences), input);
  }
  if (!isDisturbanceOver(reason, input)) return text;
  return withTime(text, key === null ? undefined : input.reasonTimes?.get(key));
}

/** For a stop whose checks pass again. */
export function formatPastReason(reason: StopReason, input: RunPageInput): string {
  const differences = reason.origin === 'judge' ? findDifferences(reason, input) : undefined;
  if (differences) return formatPastDifferences(differences, getLatestTime(differences));
  return withTime(reason.text, reason.key === null ? undefined : input.reasonTimes?.get(reason.key));
}

/** An ended run no longer compares anything, so only the live list can show that a fault lasts. */
export function formatBreakage({ text, at, differences }: Breakage, input: RunPageInput): string {
  if (differences.length === 0) return withTime(text, at);
  const isKnown = differences.every((difference) => isInLiveList(difference, input));
  return isKnown ? formatRecordedDifferences(differences, at, input) : formatPastDifferences(differences, at);
}
