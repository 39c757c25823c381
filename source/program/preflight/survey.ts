import type { Settings } from '../../config/settings.ts';
import type { AppWatch } from '../../state/apps/app-watch.ts';
import { createSurveyReader, type SurveyReader, type SurveyReaderOptions } from '../../state/preflight/survey.ts';
import { createSurveyStore, type SurveyStore } from '../../state/preflight/survey-store.ts';
import type { ClusterStore } from '../../state/store.ts';
import { updateStore } from '../../state/store.ts';
import { createControlPlaneReader } from '../../state/upgrade-k8s/control-plane-reader.ts';
import { openAppWatch } from '../apps/app-watch.ts';
import type { TalosClientHandle } from '../client.ts';
import type { CommandLines } from '../command-lines.ts';
import { readChangeHistory } from '../history.ts';
import type { KubernetesCalls } from '../kubernetes-calls.ts';
import { createNodeHistoryReader } from './read-past.ts';

/** Lists the default talosctl and any that are configured for a specific minor version. */
function listTalosctlPrograms({ talosctlPath, talosctlPerMinor }: Settings): Parameters<typeof createSurveyStore>[0] {
  const perMinor = Object.entries(talosctlPerMinor).map(([minor, path]) => ({ path, minor }));
  return [{ path: talosctlPath, minor: null }, ...perMinor];
}

export interface OpenSurveyOptions {
  readonly settings: Settings;
  readonly stateFolder: string;
  readonly kubernetesCalls: KubernetesCalls;
  readonly opened: TalosClientHandle;
  readonly beforeKubernetes: () => Promise<void>;
  readonly commandLines: CommandLines;
  readonly cluster: ClusterStore;
  readonly channel: SurveyReaderOptions['channel'];
  readonly findLeaseHolder: NonNullable<SurveyReaderOptions['findLeaseHolder']>;
}

/** Creates the store for the data that a plan needs, and the reader that fills it once started. */
export function openSurvey(options: OpenSurveyOptions): {
  readonly survey: SurveyReader;
  readonly surveyStore: SurveyStore;
  readonly apps: AppWatch;
} {
  const { settings, kubernetesCalls, opened, beforeKubernetes, cluster, channel } = options;
  const { client, readProgramVersion } = opened;
  const surveyStore = createSurveyStore(listTalosctlPrograms(settings));
  const readKubeconfig: typeof client.readKubeconfig = async (node, transport, via) => {
    await beforeKubernetes();
    const reading = await client.readKubeconfig(node, transport, via);
    for (const kubeconfig of reading.values.values()) {
      const formatStep = options.commandLines.withKubeconfig(kubeconfig);
      updateStore(cluster, (state) => ({ ...state, formatStep }));
    }
    return reading;
  };
  let diagnose: SurveyReaderOptions['readDiagnosis'];
  const survey: SurveyReader = createSurveyReader({
    survey: surveyStore,
    cluster,
    client: { ...client, readKubeconfig },
    channel,
    readProgramVersion: async (path, signal) => {
      const result = await readProgramVersion(path, signal);
      return 'version' in result ? { value: result.version } : result;
    },
    readKubernetes: kubernetesCalls.readKubernetes,
    findLeaseHolder: options.findLeaseHolder,
    readPast: createNodeHistoryReader(options.stateFolder, cluster, () =>
      readChangeHistory(options, cluster.getState()),
    ),
    async readDiagnosis(signal) {
      diagnose ??= (await import('./read-diagnosis.ts')).createDiagnosisReader({ ...options, client, survey, apps });
      return diagnose(signal);
    },
    readApiServers: (signal) => planes.readServers(signal),
  });
  const { requestReadyz } = kubernetesCalls;
  const planes = createControlPlaneReader({ cluster, client, feed: channel, survey, requestReadyz, now: Date.now });
  const apps: AppWatch = openAppWatch({ cluster, client, survey, kubernetesCalls });
  return { survey, surveyStore, apps };
}
