import type { FailureKind } from '../../domain/base/failure.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { AppError, asAppErrorOrRethrow } from '../../text/errors.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import type { ClusterStore } from '../store.ts';
import { fetchAdminKubeconfig, type SurveyReader } from './survey.ts';

// Every single call to Kubernetes goes through here. Only the watches of the live view keep a kubeconfig of their own.

export interface KubernetesAccess {
  readonly survey: Pick<SurveyReader, 'readKubeconfig' | 'doubtKubeconfig' | 'programVersion'>;
  readonly cluster: ClusterStore;
  readonly client: Pick<TalosClient, 'pace'>;
}

/** @throws AppError without secrets */
export type KubernetesCall<T> = (kubeconfig: string, limits: ApiCallLimits) => Promise<T>;

const minTimeoutMs = 20_000;

/**
 * Gives the call the admin kubeconfig, and a time limit that grows on a slow cluster. After a failure, the next call
 * gets a new kubeconfig, as the certificate or the endpoint may have changed.
 * @throws AppError without secrets
 */
export async function callKubernetes<T>(
  { survey, cluster, client }: KubernetesAccess,
  call: KubernetesCall<T>,
  signal: AbortSignal,
): Promise<T> {
  const kubeconfig = await fetchAdminKubeconfig(survey, cluster, signal);
  if ('problem' in kubeconfig) throw new AppError('other', `no kubeconfig: ${kubeconfig.problem.message}`);
  try {
    return await call(kubeconfig.value, { signal, timeoutMs: Math.max(minTimeoutMs, client.pace.patienceMs()) });
  } catch (error) {
    if (!signal.aborted) survey.doubtKubeconfig();
    throw error;
  }
}

/** Returns either the call's result or the reason it failed. */
export type KubernetesReader = <T extends object>(
  read: KubernetesCall<T>,
  signal: AbortSignal,
) => Promise<T | { readonly problem: string }>;

export const createKubernetesReader =
  (access: KubernetesAccess): KubernetesReader =>
  (read, signal) =>
    callKubernetes(access, read, signal).catch((error: unknown) => ({ problem: asAppErrorOrRethrow(error).message }));

const permanentFailureKinds: readonly FailureKind[] = ['permission', 'certificate', 'certificate-expired', 'cancelled'];

export const isRetryUseless = ({ kind }: AppError): boolean => permanentFailureKinds.includes(kind);
