// In a row, the user confirms the remaining workers of a pool at once. The run keeps the question that they saw (`row`), and
// confirms each later question itself unless it holds something new. Then the row ends, and `rowEnd` says why.

import { formatNameList } from '../../base/count-text.ts';
import {
  compareByHarm,
  type DrainForecast,
  type DrainOutcome,
  drainOutcomes,
  type WorkloadForecast,
} from '../../forecast/types.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { isWarningSeen } from '../../preflight/warning-keys.ts';
import { findUnseenWarning, listKeyedWarnings, listWarningKeys } from '../preflight/question-warnings.ts';
import type {
  ConfirmedRow,
  PendingConfirmation,
  RunAction,
  RunEvent,
  RunPlanNode,
  RunState,
  RunTask,
  RunTransition,
} from '../types.ts';
import { getTaskAt } from './transitions.ts';

/** The questions of a step that a row answers. A Kubernetes upgrade has its own rule. */
function listRowActions(task: RunTask): readonly RunAction[] {
  if (task.kind === 'apply' && !task.upgrade) return ['apply', 'keep', 'reboot'];
  return task.kind === 'upgrade' ? ['upgrade'] : [];
}

/**
 * The current worker and those of its pool that follow it, once another of that pool has been verified. Pools differ
 * in their hardware, so one proves nothing for the next. Empty at any other step.
 */
export function listRowWorkers({ plan, nodes, at, action }: RunState): readonly RunPlanNode[] {
  const isWorker = (index: number): boolean =>
    plan.nodes[index]?.role === 'worker' &&
    plan.nodes[index].pool === plan.nodes[at]?.pool &&
    listRowActions(getTaskAt(plan, index)).includes(action);
  const isOneVerified = nodes.some(({ state }, index) => state === 'done' && isWorker(index));
  if (!isOneVerified) return [];
  let end = at;
  // The current worker may have failed before, so that a row can be renewed at its retry.
  while (isWorker(end) && (end === at || nodes[end]?.state === 'waiting')) end += 1;
  return plan.nodes.slice(at, end);
}

/** If the pods can be read, the question must also know what the later workers interrupt. */
export function canConfirmRow(state: RunState): boolean {
  const question = state.pendingConfirmation;
  if (state.phase !== 'confirming' || !question || !['upgrade', 'apply'].includes(state.action)) return false;
  return (question.ahead !== undefined || !question.before.forecast) && listRowWorkers(state).length > 1;
}

export function withRowConfirmed(state: RunState): RunState {
  const { pendingConfirmation: question, plan, at } = state;
  const pool = plan.nodes[at]?.pool;
  return { ...state, row: question ? { ...question, ...(pool !== undefined && { pool }) } : undefined };
}

/** The first of `drainOutcomes`. */
const noHarm = 0;

/** It lies between "keeps running" and "restarts elsewhere". */
const briefInterruptionHarm = noHarm + 0.5;

function getHarm({ outcome, services, isKeptByBudget, startsFirst }: WorkloadForecast): number {
  if (isKeptByBudget || (startsFirst && !services)) return noHarm;
  return services ? briefInterruptionHarm : drainOutcomes.indexOf(outcome);
}

/** Keeps the worst that happens to each workload, without its pods. */
export function mergeForecasts(all: readonly WorkloadForecast[]): DrainForecast {
  const mildestFirst = all.filter((workload) => getHarm(workload) > noHarm).sort((a, b) => getHarm(a) - getHarm(b));
  const worst = new Map<string, WorkloadForecast>();
  for (const workload of mildestFirst) {
    const services = workload.services && [
      ...new Set([...(worst.get(workload.key)?.services ?? []), ...workload.services]),
    ];
    worst.set(workload.key, { ...workload, ...(services && { services }), pods: [] });
  }
  return [...worst.values()].sort(compareByHarm);
}

/** The outages that the user sees before confirming a row. */
export const getRowForecast = ({ before, ahead = [] }: PendingConfirmation): DrainForecast =>
  mergeForecasts([...(before.forecast ?? []), ...ahead]);

/** The warnings that the user sees before confirming a row. One that later workers share is listed once, for all. */
export function listRowWarnings(question: PendingConfirmation): readonly string[] {
  const { laterWarnings = [] } = question;
  const later = laterWarnings.flatMap(({ keys }) => keys);
  const own = listKeyedWarnings(question).filter((warning) => !isWarningSeen(warning, later));
  return [...own, ...laterWarnings].map(({ text }) => text);
}

function findNewWarning(row: PendingConfirmation, question: PendingConfirmation, worker: string): string | undefined {
  const shown = [...listWarningKeys(row), ...(row.laterWarnings ?? []).flatMap(({ keys }) => keys)];
  // What was said of the worker whose turn it was holds for each in its turn.
  const inTurn = shown.filter(({ node }) => node === row.command.node).map((key) => ({ ...key, node: worker }));
  return findUnseenWarning(question, [...shown, ...inTurn])?.text;
}

/** Lists the workloads that are harmed more than the user saw, worst first. */
function listNewOutages(row: PendingConfirmation, question: PendingConfirmation): DrainForecast {
  const shownHarms = new Map(getRowForecast(row).map((workload) => [workload.key, getHarm(workload)]));
  const outages = mergeForecasts(question.before.forecast ?? []);
  return outages.filter((workload) => getHarm(workload) > (shownHarms.get(workload.key) ?? noHarm));
}

const phrasesByOutcome: Readonly<Record<DrainOutcome, string>> = {
  'keeps running': 'would now be interrupted briefly',
  'restarts elsewhere': 'would now restart elsewhere',
  unknown: 'may now be unable to move',
  down: 'would now be down',
  lost: 'would now be lost',
};

/** Says what a worker's question holds that the row's did not, or returns null. */
function findNews(state: RunState, row: ConfirmedRow, question: PendingConfirmation): string | null {
  const [worker] = listRowWorkers(state);
  if (!worker) return 'the row was over';
  if (worker.pool !== row.pool) return `${worker.name} is in another pool`;
  if (state.action === 'apply' && question.does.join('\n') !== row.does.join('\n'))
    return `${worker.name} gets another change`;
  if (row.before.forecast && !question.before.forecast) return `the pods on ${worker.name} cannot be read`;
  const outages = listNewOutages(row, question);
  const [worst] = outages;
  if (worst) {
    const names = outages.filter(({ outcome }) => outcome === worst.outcome).map(({ key }) => getAppName(key));
    return `${formatNameList(names)} ${phrasesByOutcome[worst.outcome]}`;
  }
  const warning = findNewWarning(row, question, worker.address);
  return warning === undefined ? null : `there is a new warning: ${warning}`;
}

/** Whether the question has no warning and no outage beyond those that the user saw. */
export function isCoveredByRow(state: RunState, question = state.pendingConfirmation): boolean {
  return Boolean(state.row && question && findNews(state, state.row, question) === null);
}

/** Returns why the row ends with this event, or null if it goes on. */
function findRowEnd(row: ConfirmedRow, state: RunState, event: RunEvent): string | null {
  if (event.type === 'resumed') return 'talos-tui was restarted';
  if (state.phase === 'paused') return 'the run was paused';
  if (state.phase === 'failed') return `the run stopped at ${state.plan.nodes[state.at]?.name}`;
  if (state.phase !== 'confirming' || !state.pendingConfirmation) return null;
  return findNews(state, row, state.pendingConfirmation);
}

/** Ends the row if it must. The reason is kept until the user has confirmed a step. */
export function withRowReviewed(next: RunTransition, event: RunEvent): RunTransition {
  const { state } = next;
  const reason = state.row ? findRowEnd(state.row, state, event) : null;
  if (reason !== null) return { ...next, state: { ...state, row: undefined, rowEnd: reason } };
  const isAnswered = event.type === 'confirmed' && state.phase === 'working';
  return state.rowEnd && isAnswered ? { ...next, state: { ...state, rowEnd: undefined } } : next;
}

/** Names the workers of a row, e.g. "the rest of pool gpu". */
export function describeRowScope({ plan, at }: RunState): string {
  const pool = plan.nodes[at]?.pool;
  if (pool !== undefined) return `the rest of pool ${pool}`;
  return plan.nodes.some((node) => node.pool) ? 'the other workers without a pool' : 'all remaining workers';
}

/** The first line of a worker's question, if a row should have spared the user that question. */
export const describeRowEnd = (state: RunState): readonly string[] =>
  state.rowEnd && listRowWorkers(state).length > 0 ? [`Asking again, because ${state.rowEnd.replace(/\.$/, '')}.`] : [];
