import type { PlanInput, UpgradeChoices } from '../../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../../domain/preflight/survey.ts';
import { whenIs, within } from '../../pause.ts';
import { planInput } from '../../preflight/plan-input.ts';
import { done } from '../../preflight/read-live.ts';
import type { ClusterFact } from '../../preflight/survey-store.ts';
import type { HandlerOptions } from '../hands.ts';

/** This is the result of an aborted request, and callers must discard it. */
export const notWanted = 'ended before it was done';

export function inputNow({ cluster, surveyStore, releases, now }: HandlerOptions, choices: UpgradeChoices): PlanInput {
  return planInput(cluster.getState(), surveyStore.getState(), choices, releases, now());
}
const surveyMs = 180_000;

/** Reads all survey data for a plan again. Returns an error message, or null on success. */
export async function readSurvey({ survey }: HandlerOptions, signal: AbortSignal): Promise<string | null> {
  const isRead = await within(surveyMs, signal, async () => {
    await survey.readFresh();
    return done;
  });
  return isRead === null ? `reading what the plan needs timed out (${surveyMs / 1000} s)` : null;
}

/** Waits until everything has been read once, however long ago. Returns an error message, or null. */
export async function awaitSurvey({ survey }: HandlerOptions, signal: AbortSignal): Promise<string | null> {
  survey.start();
  const isRead = await within(surveyMs, signal, async () => {
    await survey.whenComplete();
    return done;
  });
  return isRead === null ? `reading what the plan needs timed out (${surveyMs / 1000} s)` : null;
}

/** Returns true once the cluster-wide facts have been read, successfully or not. */
export const hasClusterFacts = ({ cluster }: PlanSurvey): boolean =>
  cluster.kubernetes.status !== 'loading' &&
  cluster.clusterId.status !== 'loading' &&
  cluster.programs.every(({ version }) => version.status !== 'loading');

/** Drain and availability checks need Kubernetes data. After this timeout, they report it as unknown. */
const kubernetesMs = 20_000;

/** A fact that does not arrive in time keeps its old value. The last check before the start reads it again. */
export async function refreshSurvey(
  { survey }: HandlerOptions,
  facts: readonly ClusterFact[],
  signal: AbortSignal,
): Promise<void> {
  await within(kubernetesMs, signal, () => survey.readAgain(facts).then(() => done));
}

/**
 * Waits until Kubernetes has been read once, or times out. Missing data is reported rather than waited for. `isEnough`
 * can require further data.
 */
export async function awaitKubernetes(
  { survey, surveyStore }: HandlerOptions,
  signal: AbortSignal,
  isEnough: (survey: PlanSurvey) => boolean = hasClusterFacts,
): Promise<null> {
  survey.start();
  await within(kubernetesMs, signal, async (until) => {
    await whenIs(surveyStore, isEnough, until);
    return done;
  });
  return null;
}
