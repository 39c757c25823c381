import { talosTuiLine } from '../domain/command-line.ts';
import { createLogArchive } from '../domain/logs/archive.ts';
import { defaultUpgradeChoices } from '../domain/preflight/plan.ts';
import { createInitialClusterState } from '../state/cluster.ts';
import { createLogStore } from '../state/logs/log-tail.ts';
import type { Shutdown } from '../terminal/shutdown.ts';
import type { PageSources } from './core/data-sources.ts';
import type { DeployEnd, DeploySource, ExportSource, UpgradeSource } from './core/screen.ts';
import { type StartOptions, startScreen } from './start.tsx';

export interface DeployScreenOptions extends Pick<StartOptions, 'terminal' | 'output' | 'colours' | 'keys' | 'mouse'> {
  readonly source: DeploySource;
  readonly shutdown: Shutdown;
}

/**
 * This is printed after the screen has closed. It is null if nothing is left to do, which includes practice machines
 * because they end with the program.
 */
export function deployExitMessage({ store, isPractice }: DeploySource): string | null {
  const { record } = store.getState();
  if (record === null || record.isFinished || isPractice) return null;
  return `The deployment is not finished. \`${talosTuiLine('deploy')}\` continues it.`;
}

/** Replaces a source while there is no cluster. The keys that would need more of it are not on this screen. */
const still = <S,>(state: unknown = null, more: object = {}): S =>
  ({ getState: () => state, subscribe: () => () => {}, ...more }) as S;

const ignore = (): void => {};

/** Creates placeholders for the cluster data that the live view normally has. */
function withoutCluster({ releases }: DeploySource) {
  const upgrade: UpgradeSource = still(null, {
    survey: still(),
    run: still({ kind: 'none' }),
    releases,
    defaults: defaultUpgradeChoices,
    commandLine: null,
  });
  const sources: PageSources = {
    actions: still(),
    power: still(),
    doctor: still(),
    timeline: still({ entries: [], lastLookedAt: null, missing: [], isReading: false }, { again: ignore }),
    files: still(null, { kubeconfig: still(), support: still() }),
    recovery: still({ draft: null, session: null }),
    tabs: still(null, { want: ignore }),
    meters: { want: ignore, wake: ignore, setFocus: ignore },
    drift: still({ folder: { kind: 'none' }, nodes: {} }),
    conversion: still(),
    extensions: still(),
    certificate: still(),
    contexts: still(),
    manifests: still({ lines: [], work: null, question: null, end: null }),
    editConfiguration: still(),
  };
  const cluster = createInitialClusterState({
    context: '',
    readOnly: false,
    endpoints: [],
    nodes: [],
    source: 'talosconfig',
    roles: null,
    certificateNotAfter: null,
    now: Date.now(),
  });
  return { cluster: still<StartOptions['cluster']>(cluster), upgrade, sources };
}

/** Shows the deployment until the user leaves it. The screen is closed by the time this resolves. */
export async function runDeployScreen({ source, shutdown, ...options }: DeployScreenOptions): Promise<DeployEnd> {
  const { promise, resolve: end } = Promise.withResolvers<DeployEnd>();
  const screen = startScreen({
    ...options,
    ...withoutCluster(source),
    deploy: { source, end },
    log: createLogStore(),
    archive: createLogArchive(0),
    onShowLogs: ignore,
    readContainers: async () => [],
    exporter: () => still<ExportSource>(),
    faults: null,
    warnings: [],
    remembered: {},
    onRefresh: ignore,
    onQuit: () => end('quit'),
    onCrash: (error) => shutdown.begin({ kind: 'bug', error }),
  });
  shutdown.onCleanUp('screen', screen.close);
  const how = await promise;
  // A finished deployment must not be resumed on the next start.
  if (source.store.getState().record !== null && source.step().kind === 'finished') source.finish();
  source.stop();
  await screen.close();
  return how;
}
