import {
  afterAttempt,
  type Decision,
  type DecisionInput,
  decideMessage,
  initialSenderState,
  markDelivered,
} from '../../domain/incidents/decide-message.ts';
import type { DeliveryLog, ProblemObservation } from '../../domain/incidents/incidents.ts';
import { applyLogChanges, listNews, listOpenSubjects, type News } from '../../domain/incidents/news.ts';
import type { ClusterProblem, ProblemSubject } from '../../domain/problems/problems.ts';
import type { DeliveryLogStore } from './delivery-logs.ts';
import type { IncidentKeeper } from './incident-keeper.ts';

export interface Message {
  readonly news: readonly News[];
  readonly problems: readonly ClusterProblem[];
  /** The subjects whose alarms still stand after this message. */
  readonly open: readonly ProblemSubject[];
  readonly isRetry: boolean;
}

export interface NewsSenderOptions extends Pick<DecisionInput, 'timing' | 'findOwnWork'> {
  readonly incidents: IncidentKeeper;
  readonly log: DeliveryLogStore;
  /** The receiver has been shown the present problems. */
  readonly knowsPresent?: boolean;
  /** Resolves with whether the receiver got it. */
  readonly send: (message: Message) => Promise<boolean>;
}

/** Another view holds a receiver only while it sends. */
const lockRetryMs = 1000;

const toLogText = ({ delivered, missed }: DeliveryLog): string => JSON.stringify([delivered, missed]);

/** Sends one receiver what `decideMessage` says, and keeps its log. Returns a function that stops this. */
export function sendNews(options: NewsSenderOptions): () => void {
  const { incidents, log, timing, findOwnWork, send } = options;
  let state = initialSenderState;
  let knowsPresent = options.knowsPresent ?? false;
  let isSending = false;
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;

  function toInput(seen: ProblemObservation): DecisionInput {
    const { record, linkIncidents } = incidents;
    const withLink = { ...record, incidents: [...record.incidents, ...linkIncidents] };
    return { record: withLink, seen, log: log.read(), timing, findOwnWork, now: performance.now() };
  }

  function decide(seen: ProblemObservation): Decision {
    const decision = decideMessage(state, toInput(seen));
    state = decision.state;
    const apply = (before: DeliveryLog): DeliveryLog => applyLogChanges(before, decision.silentChanges);
    if (toLogText(apply(log.read())) !== toLogText(log.read())) void log.change(apply);
    return decision;
  }

  function decideAgainIn(ms: number): void {
    clearTimeout(timer);
    if (!isStopped && Number.isFinite(ms)) timer = setTimeout(() => incidents.update(), Math.ceil(ms));
  }

  async function deliver(decision: Decision, seen: ProblemObservation): Promise<void> {
    const { message: news, isRetry } = decision;
    const input = toInput(seen);
    const open = listOpenSubjects(input, markDelivered(input.log, news));
    const isDelivered = await send({ news, problems: seen.problems, open, isRetry });
    if (isDelivered) await log.change((before) => markDelivered(before, news));
    state = afterAttempt(decision, isDelivered, { timing, now: performance.now() });
  }

  async function onObservation(seen: ProblemObservation): Promise<void> {
    if (isSending) return;
    if (knowsPresent) {
      knowsPresent = false;
      const present = listNews(toInput(seen), log.read()).map(({ change }) => change);
      void log.change((before) => applyLogChanges(before, present));
    }
    const { message, nextAt } = decide(seen);
    if (message.length === 0) return decideAgainIn(nextAt - performance.now());
    const unlock = log.lock();
    if (!unlock) return decideAgainIn(lockRetryMs);
    isSending = true;
    // Another view may have sent it just before the lock was ours.
    const decision = decide(seen);
    if (decision.message.length > 0) await deliver(decision, seen);
    unlock();
    isSending = false;
    decideAgainIn(0);
  }

  const unsubscribe = incidents.subscribe((seen) => void onObservation(seen));
  return () => {
    isStopped = true;
    unsubscribe();
    clearTimeout(timer);
  };
}
