import { type Advise, openPlan } from '../domain/advice/steps.ts';
import { createLogArchive } from '../domain/logs/archive.ts';
import { defaultUpgradeChoices } from '../domain/preflight/plan.ts';
import { createAppListStore } from '../state/apps/app-list.ts';
import { createInitialClusterState } from '../state/cluster.ts';
import { createLogStore } from '../state/logs/log-tail.ts';
import type { Shutdown } from '../terminal/shutdown.ts';
import type { PageSources } from './core/data-sources.ts';
import type { DeployExitChoice, DeploySource, LineExporter, UpgradeSource } from './core/screen.ts';
import { type StartScreenOptions, startScreen } from './start.tsx';

export interface DeployScreenOptions
  extends Pick<StartScreenOptions, 'terminal' | 'output' | 'colours' | 'keys' | 'mouse'> {
  readonly source: DeploySource;
  readonly shutdown: Shutdown;
}

/**
 * Returns the message to print after the screen closes, or null if there is nothing to resume. A practice deployment
 * cannot be resumed, because its machines end with the program.
 */
export function deployExitMessage({ store, isPractice }: DeploySource, advise: Advise): string | null {
  const { record } = store.getState();
  if (record === null || record.isFinished || isPractice) return null;
  return `The deployment is not finished. \`${advise(openPlan('deploy'))}\` continues it.`;
}

/** Stands in for a data source while there is no cluster. No key on the deploy screen needs the real one. */
const createStubSource = <S,>(state: unknown = null, more: object = {}): S =>
  ({ getState: () => state, subscribe: () => () => {}, ...more }) as S;

const noop = (): void => {};

/** Creates placeholders for the cluster data that the live view normally has. */
function createClusterStubs({ releases }: DeploySource) {
  const upgrade: UpgradeSource = createStubSource(null, {
    survey: createStubSource(),
    run: createStubSource({ kind: 'none' }),
    releases,
    defaults: defaultUpgradeChoices,
    commandLine: null,
  });
  const sources: PageSources = {
    actions: createStubSource(),
    power: createStubSource(),
    doctor: createStubSource(),
    timeline: createStubSource({ entries: [], lastLookedAt: null, missing: [], isReading: false }, { again: noop }),
    files: createStubSource(null, { kubeconfig: createStubSource(), support: createStubSource() }),
    recovery: createStubSource({ draft: null, session: null }),
    tabs: createStubSource(null, { want: noop }),
    apps: { ...createAppListStore(), setShown: noop, findCrashLogs: async () => [] },
    mutes: createStubSource(),
    meters: { want: noop, wake: noop, setFocus: noop },
    drift: createStubSource({ folder: { kind: 'none' }, nodes: {} }),
    conversion: createStubSource(),
    extensions: createStubSource(),
    certificate: createStubSource(),
    contexts: createStubSource(),
    manifests: createStubSource({ lines: [], work: null, question: null, end: null }),
    editConfiguration: createStubSource(),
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
  return { cluster: createStubSource<StartScreenOptions['cluster']>(cluster), upgrade, sources };
}

/** Shows the deployment until the user leaves it. The screen is closed by the time this resolves. */
export async function runDeployScreen({
  source,
  shutdown,
  ...options
}: DeployScreenOptions): Promise<DeployExitChoice> {
  const { promise, resolve: end } = Promise.withResolvers<DeployExitChoice>();
  const screen = startScreen({
    ...options,
    ...createClusterStubs(source),
    deploy: { source, end },
    log: createLogStore(),
    archive: createLogArchive(0),
    onShowLogs: noop,
    loadEarlierLines: () => null,
    readContainers: async () => [],
    exporter: () => createStubSource<LineExporter>(),
    faults: null,
    warnings: [],
    remembered: {},
    onRefresh: noop,
    onQuit: () => end('quit'),
    onCrash: (error) => shutdown.begin({ kind: 'bug', error }),
  });
  shutdown.onCleanUp('screen', screen.close);
  const result = await promise;
  // A finished deployment must not be resumed on the next start.
  if (source.store.getState().record !== null && source.step().kind === 'finished') source.finish();
  source.stop();
  await screen.close();
  return result;
}
