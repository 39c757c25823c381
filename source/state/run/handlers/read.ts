import type { PlanInput, UpgradeChoices } from '../../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../../domain/preflight/survey.ts';
import { hasHealthPassed } from '../../../domain/run/preflight/early-check.ts';
import { stretchDeadline } from '../../fully-read.ts';
import { runWithTimeout, waitForState } from '../../pause.ts';
import { buildPlanInput } from '../../preflight/plan-input.ts';
import { completedSentinel, describeReadTimeout } from '../../preflight/read-live.ts';
import type { ClusterFactName } from '../../preflight/survey-store.ts';
import type { HandlerOptions, StatusReporter } from '../effect-handlers.ts';

/** An aborted request returns this message as its error. Callers must discard such a result. */
export const abortedMessage = 'ended before it was done';

export function getCurrentPlanInput(
  { cluster, surveyStore, releases, now }: HandlerOptions,
  choices: UpgradeChoices,
): PlanInput {
  return buildPlanInput(cluster.getState(), surveyStore.getState(), choices, releases, now());
}

/** Reads have no side effects, so a read that times out is tried this many times before the run pauses. */
const maxReadAttempts = 3;

/** Returns the last attempt's error message, or null on success. */
export async function readWithRetries(
  read: typeof rereadSurvey,
  options: HandlerOptions,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<string | null> {
  for (let attempt = 1; ; attempt++) {
    const error = await read(options, signal);
    if (error === null || attempt === maxReadAttempts || signal.aborted) return error;
    report(`${error}; trying again`);
  }
}

const surveyTimeoutMs = 180_000;

async function awaitSurveyRead(
  { survey, cluster }: HandlerOptions,
  read: () => Promise<unknown>,
  signal: AbortSignal,
): Promise<string | null> {
  const getTimeoutMs = stretchDeadline(cluster, surveyTimeoutMs);
  const isRead = await runWithTimeout(getTimeoutMs, signal, () => read().then(() => completedSentinel));
  return isRead === null ? describeReadTimeout('what the plan needs', getTimeoutMs(), survey.listPending()) : null;
}

/** Reads all survey data for a plan again. Returns an error message, or null on success. */
export const rereadSurvey = (options: HandlerOptions, signal: AbortSignal): Promise<string | null> =>
  awaitSurveyRead(options, () => options.survey.readFresh(), signal);

export const rereadSurveyWithoutHealth: typeof rereadSurvey = (options, signal) =>
  awaitSurveyRead(options, () => options.survey.readFresh(true), signal);

/** Reads all but `talosctl health`, which has begun early. Returns whether that is enough, because it has passed. */
export async function rereadSurveyAfterHealth(options: HandlerOptions, signal: AbortSignal): Promise<boolean> {
  const error = await rereadSurveyWithoutHealth(options, signal);
  return error === null && hasHealthPassed(options.surveyStore.getState());
}

/** Waits until everything has been read once, however long ago. Returns an error message, or null. */
export function waitForSurvey(options: HandlerOptions, signal: AbortSignal): Promise<string | null> {
  options.survey.start();
  return awaitSurveyRead(options, () => options.survey.whenComplete(), signal);
}

/** Returns true once the cluster-wide facts have been read, successfully or not. */
export const hasClusterFacts = ({ cluster, diagnosed }: PlanSurvey): boolean =>
  diagnosed !== null &&
  cluster.kubernetes.status !== 'loading' &&
  cluster.clusterId.status !== 'loading' &&
  cluster.programs.every(({ version }) => version.status !== 'loading');

/** Drain and availability checks need Kubernetes data. After this timeout, they report it as unknown. */
const kubernetesTimeoutMs = 20_000;

/** A fact that does not arrive in time keeps its old value. The last check before the start reads it again. */
export async function refreshClusterFacts(
  { survey, cluster }: HandlerOptions,
  facts: readonly ClusterFactName[],
  signal: AbortSignal,
): Promise<void> {
  await runWithTimeout(stretchDeadline(cluster, kubernetesTimeoutMs), signal, () =>
    survey.readAgain(facts).then(() => completedSentinel),
  );
}

/**
 * Waits until Kubernetes has been read once, or until the timeout, after which the checks report the missing data.
 * `isEnough` can require further data.
 */
export async function waitForKubernetesFacts(
  { survey, surveyStore, cluster }: HandlerOptions,
  signal: AbortSignal,
  isEnough: (survey: PlanSurvey) => boolean = hasClusterFacts,
): Promise<null> {
  survey.start();
  await runWithTimeout(stretchDeadline(cluster, kubernetesTimeoutMs), signal, async (until) => {
    await waitForState(surveyStore, isEnough, until);
    return completedSentinel;
  });
  return null;
}
