import { getBackOffMs } from '../base/back-off.ts';
import { minuteMs, secondMs } from '../base/duration.ts';
import { type DeliveryLog, minFaultMs } from './incidents.ts';
import { applyLogChanges, findSilentChange, type LogChange, listNews, type News, type NewsSources } from './news.ts';
import { getSubjectId } from './problem-parts.ts';

// Decides whether one receiver gets a message now. Every time in this file is on the monotonic clock.

export interface MessageTiming {
  /** How long each kind of news must last before it is sent. */
  readonly waitsMs: Readonly<Record<News['kind'] | 'unknown', number>>;
  /** News that becomes due within this time goes into the same message. */
  readonly gatherMs: number;
  /** The minimum time between two messages. */
  readonly pauseMs: number;
}

/**
 * An update waits longer, because the effects of a fault, and the steps of a recovery, arrive one by one. What is
 * merely unknown may be a slow start, or a computer that has just woken.
 */
export const toNotificationTiming = (pauseMs: number): MessageTiming => ({
  waitsMs: {
    alarm: minFaultMs,
    flapping: minFaultMs,
    update: 45 * secondMs,
    unknown: 45 * secondMs,
    end: 30 * secondMs,
  },
  gatherMs: 5 * secondMs,
  pauseMs,
});

/** A line of `--plain` interrupts nobody. */
export const plainTiming: MessageTiming = {
  waitsMs: { alarm: 5000, flapping: 5000, update: 5000, unknown: 5000, end: 5000 },
  gatherMs: secondMs,
  pauseMs: 0,
};

/** The user's own work here: `passing` is a reboot or the like, and a `lasting` one leaves the node off. */
export type OwnWork = 'passing' | 'lasting';

/** What lasts longer than this is worth a message, even if the user's own work may have caused it. */
const maxOwnWorkMs = 10 * minuteMs;
/** A fault whose message is this late is reported even if it has ended by then. */
const overdueMs = minuteMs;

export const getResendDelayMs = (failureCount: number): number =>
  getBackOffMs({ firstMs: 10 * secondMs, longestMs: 10 * minuteMs }, failureCount - 1);

interface Wait {
  readonly since: number;
  readonly seenAt: number;
}

/** What a view remembers about one receiver between two decisions. */
export interface SenderState {
  readonly waits: ReadonlyMap<string, Wait>;
  readonly pausedUntil: number;
  /** The log's count of messages. If it grows, another view has sent one. */
  readonly messageCount: number | null;
  /** The last message has failed. It was about the faults with these IDs. */
  readonly failure: { readonly count: number; readonly retryAt: number; readonly ids: ReadonlySet<string> } | null;
}

export const initialSenderState: SenderState = {
  waits: new Map(),
  pausedUntil: Number.NEGATIVE_INFINITY,
  messageCount: null,
  failure: null,
};

export interface DecisionInput extends NewsSources {
  readonly log: DeliveryLog;
  readonly timing: MessageTiming;
  /** Takes a node's address, or null for anything else. */
  readonly findOwnWork: (address: string | null) => OwnWork | null;
  readonly now: number;
}

export interface Decision {
  readonly state: SenderState;
  /** These go into the log without a message. */
  readonly silentChanges: readonly LogChange[];
  /** It is empty if nothing is to be sent now. */
  readonly message: readonly News[];
  /** The message says nothing that an earlier attempt did not. */
  readonly isRetry: boolean;
  /** When to decide again, if nothing changes until then. */
  readonly nextAt: number;
}

/** A subject's wait goes on while its cause is still being found. */
const getWaitKey = ({ kind, problem }: News): string => `${kind} ${getSubjectId(problem)}`;

const listIds = ({ kind, change: { delivered = [], removed = [] } }: News): readonly string[] =>
  kind === 'end' ? removed.map((id) => `end of ${id}`) : delivered.map(({ id, occurrence }) => `${id} ${occurrence}`);

/** No work of the user's is meant to cost the quorum, or to make data unavailable. */
function findCausingWork({ kind, problem }: News, { findOwnWork }: DecisionInput): OwnWork | null {
  const { subject, takesDown, finding } = problem;
  if (kind === 'end' || takesDown.data.length > 0 || finding?.name === 'etcd-quorum') return null;
  if (subject.kind === 'node') return findOwnWork(subject.address);
  return findOwnWork(null) === null ? null : 'passing';
}

function getWaitMs(news: News, input: DecisionInput): number {
  const { waitsMs } = input.timing;
  if (findCausingWork(news, input) !== null) return maxOwnWorkMs;
  if (news.isUrgent) return waitsMs.alarm;
  return news.problem.severity === 'unknown' ? waitsMs.unknown : waitsMs[news.kind];
}

/** A short pause in a fault does not restart its wait, but any return restarts the wait for its end. */
function trackWaits(before: SenderState['waits'], pending: readonly News[], now: number): SenderState['waits'] {
  const waits = new Map([...before].filter(([, { seenAt }]) => now - seenAt < minFaultMs));
  for (const news of pending) {
    const key = getWaitKey(news);
    waits.set(key, { since: before.get(key)?.since ?? now, seenAt: news.kind === 'end' ? -Infinity : now });
  }
  return waits;
}

export function decideMessage(before: SenderState, input: DecisionInput): Decision {
  const { timing, now } = input;
  const silent = findSilentChange(input, input.log);
  const log = applyLogChanges(input.log, [silent]);
  const news = listNews(input, log);
  const expected = news.filter((item) => findCausingWork(item, input) === 'lasting');
  const pending = news.filter((item) => !expected.includes(item));
  const waits = trackWaits(before.waits, pending, now);
  const hasOtherSent = log.messageCount > (before.messageCount ?? log.messageCount);
  const pausedUntil = hasOtherSent ? now + timing.pauseMs : before.pausedUntil;
  const failure = hasOtherSent || pending.length === 0 ? null : before.failure;

  const getSince = (item: News): number => waits.get(getWaitKey(item))?.since ?? now;
  const getDueTime = (item: News): number => getSince(item) + getWaitMs(item, input);
  const lastEndAt = Math.max(...pending.filter(({ kind }) => kind === 'end').map(getDueTime));
  const hasFailed = (item: News): boolean => listIds(item).every((id) => failure?.ids.has(id));
  function getSendTime(item: News): number {
    if (failure && hasFailed(item)) return Math.max(getDueTime(item), failure.retryAt);
    // Nodes that return together are read one by one, so an end waits a little for the others.
    const lastAt = item.kind === 'end' ? Math.min(lastEndAt, getDueTime(item) + timing.waitsMs.end) : getDueTime(item);
    const gatheredAt = lastAt + timing.gatherMs;
    return item.isUrgent ? gatheredAt : Math.max(gatheredAt, pausedUntil);
  }

  const nextAt = Math.min(...pending.map(getSendTime));
  const due = pending.filter((item) => getDueTime(item) <= now);
  const overdue = due.filter((item) => now - getSince(item) >= overdueMs);
  const missed = overdue.flatMap(({ change }) => change.delivered?.[0]?.id ?? []);
  return {
    state: { waits, pausedUntil, messageCount: log.messageCount, failure },
    silentChanges: [silent, ...expected.map(({ change }) => change), { missed }],
    message: nextAt <= now ? due : [],
    isRetry: due.every(hasFailed),
    nextAt,
  };
}

export function markDelivered(log: DeliveryLog, message: readonly News[]): DeliveryLog {
  const changes = message.map(({ change }) => change);
  return { ...applyLogChanges(log, changes), messageCount: log.messageCount + 1 };
}

/** Returns the state after an attempt to send the decision's message. */
export function afterAttempt(
  { state, message, isRetry }: Decision,
  isDelivered: boolean,
  { timing, now }: Pick<DecisionInput, 'timing' | 'now'>,
): SenderState {
  const pausedUntil = now + timing.pauseMs;
  if (isDelivered) {
    const sentKeys = new Set(message.map(getWaitKey));
    const waits = new Map([...state.waits].filter(([key]) => !sentKeys.has(key)));
    return { waits, pausedUntil, messageCount: (state.messageCount ?? 0) + 1, failure: null };
  }
  const count = isRetry ? (state.failure?.count ?? 0) + 1 : 1;
  const failure = { count, retryAt: now + getResendDelayMs(count), ids: new Set(message.flatMap(listIds)) };
  return { ...state, pausedUntil: isRetry ? state.pausedUntil : pausedUntil, failure };
}
