import type { PodWarning } from '../../domain/tabs/pods.ts';
import { AppWatch } from '../../state/apps/app-watch.ts';
import type { ApiCallLimits } from '../../state/call-limits.ts';
import type { KubernetesAccess } from '../../state/preflight/call-kubernetes.ts';
import { lendKubeconfig } from '../../state/preflight/call-kubernetes.ts';
import type { SurveyReader } from '../../state/preflight/survey.ts';
import type { ClusterStore } from '../../state/store.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { defaultApiServerPort } from '../../talosctl/run-client.ts';
import { AppError } from '../../text/errors.ts';
import { createKubernetesCalls } from '../kubernetes-calls.ts';
import type { Transport } from '../transport.ts';

interface AppWatchParts {
  readonly cluster: ClusterStore;
  readonly client: TalosClient;
  readonly survey: SurveyReader;
  readonly transport: Transport;
}

export const openAppWatch = ({ cluster, client, survey, transport }: AppWatchParts): AppWatch =>
  new AppWatch({
    cluster,
    withKubeconfig: lendKubeconfig({ survey, cluster }),
    getApiServerPort: (address) => client.getApiServerPort(address)?.port ?? defaultApiServerPort,
    openSource: createKubernetesCalls(transport).openAppSource,
  });

interface WarningSources extends Pick<KubernetesAccess, 'survey' | 'cluster'> {
  readonly apps: AppWatch;
  readonly transport: Transport;
}

/**
 * Lists what keeps pods from running, for the doctor: the last hour's events, and the pods of the record.
 * @throws AppError with a remedy and without secrets
 */
export async function listPodWarnings(
  { apps, transport, ...access }: WarningSources,
  limits: ApiCallLimits,
): Promise<readonly PodWarning[]> {
  const { readWarningEvents } = createKubernetesCalls(transport);
  const warnings = await lendKubeconfig(access)(async (kubeconfig) => {
    const [events, problem] = await Promise.all([readWarningEvents(kubeconfig, limits), apps.read()]);
    if (problem) throw new AppError(problem.kind, problem.message, problem.hint);
    return [...events, ...apps.listPods().flatMap(({ warnings }) => warnings)];
  }, limits.signal);
  if ('problem' in warnings) throw new AppError(warnings.problem.kind, warnings.problem.message);
  return warnings.value;
}
