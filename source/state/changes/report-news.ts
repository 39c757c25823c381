import { getNews, type Incident, markReported, type News, trackIncidents } from '../../domain/changes/news.ts';
import type { ClusterProblem } from '../../domain/health/problems.ts';
import { selectProblems } from '../problems.ts';
import type { ClusterStore } from '../store.ts';
import { isHealthKnown, observeProblems } from './observe-problems.ts';

/** `wait` means to decide again shortly. `drop` means not to report what the user already knows of. */
export type ReportDecision = 'tell' | 'wait' | 'drop';

export interface NewsReporterOptions {
  readonly cluster: Pick<ClusterStore, 'getState' | 'subscribe'>;
  /** A change must last this long before it is reported. */
  readonly steadyMs: number;
  /** Changes that follow within this time are reported together with the first one. */
  readonly gatherMs: number;
  /** The minimum time between two reports. */
  readonly pauseMs: number;
  /** What the first reading of the cluster shows is no news, unless it takes longer than this. */
  readonly firstReadMs: number;
  readonly decideReport: (news: News) => ReportDecision;
  readonly notify: (news: readonly News[], problems: readonly ClusterProblem[]) => void;
}

const recheckDelayMs = 10_000;
/** The rules are too slow for every response of a large cluster. */
const observeDelayMs = 500;

/** Reports when a problem begins and when it ends. Returns a function that stops this. */
export function reportNews(options: NewsReporterOptions): () => void {
  const { cluster, steadyMs, gatherMs, pauseMs, firstReadMs, decideReport, notify } = options;
  const firstReadEnd = Date.now() + firstReadMs;
  let isFirstRead = true;
  let firstReadAt = 0;
  let incidents: readonly Incident[] = [];
  let pausedUntil = 0;
  let observeTimer: NodeJS.Timeout | undefined;
  let reportTimer: NodeJS.Timeout | undefined;

  function reportDue(at: number): void {
    const due: News[] = [];
    incidents = incidents.map((incident) => {
      const news = getNews(incident, steadyMs);
      if (!news || news.dueAt > at) return incident;
      // A slow first reading looks like a problem, and nobody was told of it.
      const isSlowStart = news.kind === 'ended' && incident.since <= firstReadAt && news.at < firstReadAt + firstReadMs;
      const decision = isSlowStart ? 'drop' : decideReport(news);
      if (decision === 'tell') due.push(news);
      return decision === 'wait' ? incident : markReported(incident);
    });
    if (due.length === 0) return;
    pausedUntil = at + pauseMs;
    notify(due, selectProblems(cluster.getState()));
  }

  const getReportTime = (): number =>
    Math.max(pausedUntil, Math.min(...incidents.flatMap((one) => getNews(one, steadyMs)?.dueAt ?? [])) + gatherMs);

  function update(): void {
    const state = cluster.getState();
    const at = Date.now();
    isFirstRead &&= firstReadAt === 0 || at < firstReadEnd;
    incidents = trackIncidents(isFirstRead ? [] : incidents, observeProblems(state, at), steadyMs);
    if (isFirstRead) {
      incidents = incidents.map(markReported);
      firstReadAt = at;
    }
    isFirstRead &&= !isHealthKnown(state);
    if (getReportTime() <= at) reportDue(at);
    clearTimeout(reportTimer);
    const waitMs = getReportTime() - at;
    if (Number.isFinite(waitMs)) reportTimer = setTimeout(update, waitMs > 0 ? waitMs : recheckDelayMs);
  }

  update();
  const unsubscribe = cluster.subscribe(() => {
    observeTimer ??= setTimeout(() => {
      observeTimer = undefined;
      update();
    }, observeDelayMs);
  });
  return () => {
    unsubscribe();
    clearTimeout(observeTimer);
    clearTimeout(reportTimer);
  };
}
