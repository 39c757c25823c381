import type { PlanInput, UpgradeChoices } from '../../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../../domain/preflight/survey.ts';
import { runWithTimeout, waitForState } from '../../pause.ts';
import { buildPlanInput } from '../../preflight/plan-input.ts';
import { completedSentinel } from '../../preflight/read-live.ts';
import type { ClusterFactName } from '../../preflight/survey-store.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

/** An aborted request returns this message as its error. Callers must discard such a result. */
export const abortedMessage = 'ended before it was done';

export function getCurrentPlanInput(
  { cluster, surveyStore, releases, now }: HandlerOptions,
  choices: UpgradeChoices,
): PlanInput {
  return buildPlanInput(cluster.getState(), surveyStore.getState(), choices, releases, now());
}
const surveyTimeoutMs = 180_000;

/** Reads all survey data for a plan again. Returns an error message, or null on success. */
export async function rereadSurvey({ survey }: HandlerOptions, signal: AbortSignal): Promise<string | null> {
  const isRead = await runWithTimeout(surveyTimeoutMs, signal, async () => {
    await survey.readFresh();
    return completedSentinel;
  });
  return isRead === null ? `reading what the plan needs timed out (${surveyTimeoutMs / 1000} s)` : null;
}

/** Waits until everything has been read once, however long ago. Returns an error message, or null. */
export async function waitForSurvey({ survey }: HandlerOptions, signal: AbortSignal): Promise<string | null> {
  survey.start();
  const isRead = await runWithTimeout(surveyTimeoutMs, signal, async () => {
    await survey.whenComplete();
    return completedSentinel;
  });
  return isRead === null ? `reading what the plan needs timed out (${surveyTimeoutMs / 1000} s)` : null;
}

/** Returns true once the cluster-wide facts have been read, successfully or not. */
export const hasClusterFacts = ({ cluster }: PlanSurvey): boolean =>
  cluster.kubernetes.status !== 'loading' &&
  cluster.clusterId.status !== 'loading' &&
  cluster.programs.every(({ version }) => version.status !== 'loading');

/** Drain and availability checks need Kubernetes data. After this timeout, they report it as unknown. */
const kubernetesTimeoutMs = 20_000;

/** A fact that does not arrive in time keeps its old value. The last check before the start reads it again. */
export async function refreshClusterFacts(
  { survey }: HandlerOptions,
  facts: readonly ClusterFactName[],
  signal: AbortSignal,
): Promise<void> {
  await runWithTimeout(kubernetesTimeoutMs, signal, () => survey.readAgain(facts).then(() => completedSentinel));
}

/**
 * Waits until Kubernetes has been read once, or until the timeout, after which the checks report the missing data.
 * `isEnough` can require further data.
 */
export async function waitForKubernetesFacts(
  { survey, surveyStore }: HandlerOptions,
  signal: AbortSignal,
  isEnough: (survey: PlanSurvey) => boolean = hasClusterFacts,
): Promise<null> {
  survey.start();
  await runWithTimeout(kubernetesTimeoutMs, signal, async (until) => {
    await waitForState(surveyStore, isEnough, until);
    return completedSentinel;
  });
  return null;
}
