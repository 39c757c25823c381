import type { PodWarning } from '../../domain/tabs/pods.ts';
import { AppWatch } from '../../state/apps/app-watch.ts';
import type { ApiCallLimits } from '../../state/call-limits.ts';
import { fetchAdminKubeconfig, type SurveyReader } from '../../state/preflight/survey.ts';
import type { ClusterStore } from '../../state/store.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { defaultApiServerPort } from '../../talosctl/run-client.ts';
import { AppError } from '../../text/errors.ts';
import { type Transport, withDialer } from '../transport.ts';

interface AppWatchParts {
  readonly cluster: ClusterStore;
  readonly client: TalosClient;
  readonly survey: SurveyReader;
  readonly transport: Transport;
}

export const openAppWatch = ({ cluster, client, survey, transport }: AppWatchParts): AppWatch =>
  new AppWatch({
    cluster,
    readKubeconfig: (signal) => fetchAdminKubeconfig(survey, cluster, signal),
    doubtKubeconfig: survey.doubtKubeconfig,
    getApiServerPort: (address) => client.getApiServerPort(address)?.port ?? defaultApiServerPort,
    async openSource(recorder) {
      const { list, watch, forgetVersions } = (await import('../../kubernetes/apps/app-source.ts')).createAppSource(
        recorder,
      );
      return {
        forgetVersions,
        list: (kubeconfig, limits) => list(kubeconfig, withDialer(transport, limits)),
        watch: (kubeconfig, limits, events) => watch(kubeconfig, withDialer(transport, limits), events),
      };
    },
  });

/**
 * Lists what keeps pods from running, for the doctor: the last hour's events, and the pods of the record.
 * @throws AppError with a remedy and without secrets
 */
export async function listPodWarnings(
  apps: AppWatch,
  kubeconfig: string,
  limits: ApiCallLimits,
): Promise<readonly PodWarning[]> {
  const { readWarningEvents } = await import('../../kubernetes/apps/list-warnings.ts');
  const [events, problem] = await Promise.all([readWarningEvents(kubeconfig, limits), apps.read()]);
  if (problem) throw new AppError(problem.kind, problem.message, problem.hint);
  return [...events, ...apps.listPods().flatMap(({ warnings }) => warnings)];
}
