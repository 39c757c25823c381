import type { FailureKind } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { AppError, asAppErrorOrRethrow } from '../../text/errors.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import type { ClusterStore } from '../store.ts';
import { fetchAdminKubeconfig, type SurveyReader } from './survey.ts';

// A call gets the admin kubeconfig here. The live view's watches and a plan's survey hold on to theirs for many calls.

export interface KubernetesAccess {
  readonly survey: Pick<SurveyReader, 'readKubeconfig' | 'doubtKubeconfig' | 'programVersion'>;
  readonly cluster: ClusterStore;
  readonly client: Pick<TalosClient, 'pace'>;
}

/** @throws AppError without secrets */
export type KubernetesCall<T> = (kubeconfig: string, limits: ApiCallLimits) => Promise<T>;

const minTimeoutMs = 20_000;

/** Returns the work's result, or the reason why there is no kubeconfig. The work's errors are thrown. */
export type KubeconfigLender = <T>(
  work: (kubeconfig: string) => Promise<T>,
  signal: AbortSignal,
) => Promise<ReadResult<T>>;

/** After a failure, the next call gets a new kubeconfig, as the certificate or the endpoint may have changed. */
export const lendKubeconfig =
  ({ survey, cluster }: Pick<KubernetesAccess, 'survey' | 'cluster'>): KubeconfigLender =>
  async (work, signal) => {
    const kubeconfig = await fetchAdminKubeconfig(survey, cluster, signal);
    if ('problem' in kubeconfig) return kubeconfig;
    try {
      return { value: await work(kubeconfig.value) };
    } catch (error) {
      if (!signal.aborted) survey.doubtKubeconfig();
      throw error;
    }
  };

/**
 * Gives the call the admin kubeconfig, and a time limit that grows on a slow cluster.
 * @throws AppError without secrets
 */
export async function callKubernetes<T>(
  access: KubernetesAccess,
  call: KubernetesCall<T>,
  signal: AbortSignal,
): Promise<T> {
  const result = await lendKubeconfig(access)(
    (kubeconfig) => call(kubeconfig, { signal, timeoutMs: Math.max(minTimeoutMs, access.client.pace.patienceMs()) }),
    signal,
  );
  if ('problem' in result) throw new AppError('other', `no kubeconfig: ${result.problem.message}`);
  return result.value;
}

/** Returns either the call's result or the reason it failed. */
export type KubernetesReader = <T extends object>(
  read: KubernetesCall<T>,
  signal: AbortSignal,
) => Promise<T | { readonly problem: string }>;

export const createKubernetesReader =
  (access: KubernetesAccess, ownLimits?: Pick<ApiCallLimits, 'timeoutMs'>): KubernetesReader =>
  (read, signal) =>
    callKubernetes(access, (kubeconfig, limits) => read(kubeconfig, { ...limits, ...ownLimits }), signal).catch(
      (error: unknown) => ({ problem: asAppErrorOrRethrow(error).message }),
    );

const permanentFailureKinds: readonly FailureKind[] = ['permission', 'certificate', 'certificate-expired', 'cancelled'];

export const isRetryUseless = ({ kind }: AppError): boolean => permanentFailureKinds.includes(kind);
