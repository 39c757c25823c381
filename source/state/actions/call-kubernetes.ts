import type { FailureKind } from '../../domain/base/failure.ts';
import { AppError } from '../../text/errors.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import { fetchAdminKubeconfig } from '../preflight/survey.ts';
import type { ActionDependencies } from './options.ts';

/** @throws AppError if no control plane returns a kubeconfig. */
export async function fetchKubeconfigOrThrow(
  { survey, cluster }: Pick<ActionDependencies, 'survey' | 'cluster'>,
  signal: AbortSignal,
): Promise<string> {
  const kubeconfig = await fetchAdminKubeconfig(survey, cluster, signal);
  if ('problem' in kubeconfig) throw new AppError('other', `no kubeconfig: ${kubeconfig.problem.message}`);
  return kubeconfig.value;
}

/** @throws AppError */
export const callKubernetes = async <T>(
  options: Pick<ActionDependencies, 'survey' | 'cluster' | 'limits'>,
  call: (kubeconfig: string, limits: ApiCallLimits) => Promise<T>,
  signal: AbortSignal,
): Promise<T> => call(await fetchKubeconfigOrThrow(options, signal), { signal, timeoutMs: options.limits.kubernetes });

const permanentFailureKinds: readonly FailureKind[] = ['permission', 'certificate', 'certificate-expired', 'cancelled'];

export const isRetryUseless = ({ kind }: AppError): boolean => permanentFailureKinds.includes(kind);
