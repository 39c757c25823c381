import type { Choices, PlanInput } from '../../../domain/preflight/plan.ts';
import type { Survey } from '../../../domain/preflight/survey.ts';
import { whenIs, within } from '../../pause.ts';
import { planInput } from '../../preflight/plan-input.ts';
import { done } from '../../preflight/read-live.ts';
import type { ClusterFact } from '../../preflight/survey-store.ts';
import type { HandsOptions } from '../hands.ts';

/** The result of an aborted request; it must not be used. */
export const notWanted = 'ended before it was done';

/** The cluster as it is known now, for these choices. */
export function inputNow({ cluster, surveyStore, releases, now }: HandsOptions, choices: Choices): PlanInput {
  return planInput(cluster.getState(), surveyStore.getState(), choices, releases, now());
}
const surveyMs = 180_000;

/** Reads everything else that a plan needs again. @returns why that failed; null if it worked. */
export async function readSurvey({ survey }: HandsOptions, signal: AbortSignal): Promise<string | null> {
  const isRead = await within(surveyMs, signal, async () => {
    await survey.readAnew();
    return done;
  });
  return isRead === null ? `reading what the plan needs timed out (${surveyMs / 1000} s)` : null;
}

/** Waits until all that was read once, however long ago. @returns why not; null when it is. */
export async function awaitSurvey({ survey }: HandsOptions, signal: AbortSignal): Promise<string | null> {
  survey.start();
  const isRead = await within(surveyMs, signal, async () => {
    await survey.whenComplete();
    return done;
  });
  return isRead === null ? `reading what the plan needs timed out (${surveyMs / 1000} s)` : null;
}

/** Whether the cluster was asked for what does not come from single nodes. */
export const isAsked = ({ cluster }: Survey): boolean =>
  cluster.kubernetes.status !== 'loading' &&
  cluster.clusterId.status !== 'loading' &&
  cluster.programs.every(({ version }) => version.status !== 'loading');

/** A drain, and what stays up meanwhile, go by it; without it, it is said that it cannot be told. */
const kubernetesMs = 20_000;

/** Reads these facts again. What does not arrive in time keeps its value: the last check before the start reads it once more. */
export async function refreshSurvey(
  { survey }: HandsOptions,
  facts: readonly ClusterFact[],
  signal: AbortSignal,
): Promise<void> {
  await within(kubernetesMs, signal, () => survey.readAgain(facts).then(() => done));
}

/**
 * Waits until Kubernetes was asked once, or does not answer. Nobody waits for more: what is missing is told.
 *
 * @param isEnough - what else must have been read
 */
export async function awaitKubernetes(
  { survey, surveyStore }: HandsOptions,
  signal: AbortSignal,
  isEnough: (survey: Survey) => boolean = isAsked,
): Promise<null> {
  survey.start();
  await within(kubernetesMs, signal, async (until) => {
    await whenIs(surveyStore, isEnough, until);
    return done;
  });
  return null;
}
