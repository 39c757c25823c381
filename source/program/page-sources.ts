import { isDeepStrictEqual } from 'node:util';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { findWantedVersions } from '../domain/drift/drift-state.ts';
import { infoByAction } from '../domain/run/kinds.ts';
import { getTaskAt } from '../domain/run/machine/transitions.ts';
import type { NodeCondition } from '../domain/run/types.ts';
import type { NewestBackup } from '../state/recovery/backup.ts';
import { keepPastChanges } from '../state/run/keep-past-changes.ts';
import type { RunView } from '../state/run/run-view.ts';
import { createNodeFileReader } from '../state/tabs/node-file.ts';
import { createTabReader } from '../state/tabs/tab-reader.ts';
import { createManifestsUpdateSource } from '../state/upgrade-k8s/manifests-source.ts';
import { runLocalProgram } from '../talosctl/child-process.ts';
import type { FilesSource, PageSources, TabsSource } from '../ui/core/data-sources.ts';
import type { RunSource } from '../ui/core/screen.ts';
import { openActions } from './actions/actions.ts';
import { createConfigurationEditor } from './apply/edit-configuration.ts';
import { openAppsSource } from './apps/apps-source.ts';
import { createWarningReader } from './apps/warning-reader.ts';
import { openCertificateSource } from './certificate/certificate.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import { type ContextOptions, openContextsSource } from './contexts/contexts.ts';
import { openConversionSource } from './convert/conversion.ts';
import { collectForReport, openLiveDoctor } from './doctor/doctor.ts';
import { openDrift } from './drift/drift.ts';
import type { Engine } from './engine.ts';
import { getImageFactory, openExtensionsSource } from './extensions/extensions.ts';
import { readSharedHistory } from './history.ts';
import { openKubeconfigSource } from './kubeconfig/kubeconfig.ts';
import { keepMaintenanceModeMarked } from './maintenance-mode.ts';
import { openMeters } from './meters/meters.ts';
import { openRecoveries } from './recovery/recoveries.ts';
import { describeSavedSnapshot, openSnapshotService, type SnapshotService } from './recovery/snapshots.ts';
import { watchUnfinishedRun } from './run/watch-unfinished-run.ts';
import { openSupportSource } from './support/support.ts';
import { openPodReports } from './tabs/pod-reports.ts';
import { openTimeline } from './timeline/timeline.ts';
import type { UpgradeServices } from './upgrade/upgrade.ts';

/** These node conditions mean that a run has changed the node's configuration. */
const configChangeConditions: readonly NodeCondition[] = ['configured', 'staged', 'on trial', 'reverted'];

/** Returns a string that changes whenever a run changes a node's configuration. */
function getConfigChangesKey(view: RunView): string {
  if (view.kind !== 'ours' || view.run.state.plan.task.kind !== 'apply') return '';
  const { plan, nodes } = view.run.state;
  return nodes
    .flatMap(({ condition }, at) =>
      configChangeConditions.includes(condition) ? [`${plan.nodes[at]?.address} ${condition}`] : [],
    )
    .join();
}

/** Calls `compare` whenever a run changes a node's configuration, as nothing else signals that. Returns a stop function. */
export function watchAppliedConfigs(
  { getState, subscribe }: Pick<RunSource, 'getState' | 'subscribe'>,
  compare: () => void,
): () => void {
  let last = getConfigChangesKey(getState());
  return subscribe(() => {
    const now = getConfigChangesKey(getState());
    if (now !== last && now !== '') compare();
    last = now;
  });
}

/** Provides the data for the tabs of the node screen. Reading stops when the engine does, if not before. */
function openTabsSource(engine: Engine, setup: ClusterSetup): TabsSource {
  const { store: cluster, feed: channel, client, beforeStop } = engine;
  const { settings } = setup;
  const pods = openPodReports(engine);
  const now = (): number => Date.now();
  const { store, want, again, stop } = createTabReader({ cluster, client, channel, now });
  const files = createNodeFileReader(channel.follow);
  beforeStop(async () => {
    stop();
    pods.want(null);
    files.stop();
  });
  return {
    getState: store.getState,
    subscribe: store.subscribe,
    want(request) {
      want(request);
      pods.want(request?.readings.some(({ reading }) => reading === 'podStats') ? request.address : null);
    },
    again,
    readFile: files.read,
    command(command, node) {
      const { endpoint, endpoints } = cluster.getState();
      const via = endpoint ?? endpoints[0];
      return via === undefined ? null : { program: settings.talosctlPath, command, endpoint: via, node };
    },
  };
}

/** The newest snapshot is looked up again at this interval, as a scheduled job may have saved one. */
const snapshotCheckIntervalMs = 60_000;

/** Rendering gets the last value read, so that it never waits for a slow or remote disk. */
function createNewestSnapshotCache({ store }: Pick<Engine, 'store'>, snapshots: Pick<SnapshotService, 'newest'>) {
  let newest: NewestBackup | null | undefined;
  let checkedAt = 0;
  const refresh = (): void => {
    checkedAt = Date.now();
    void snapshots.newest().then((found) => {
      newest = found;
    });
  };
  // Snapshots are found by cluster name, so the first check waits for that name.
  const stop = store.subscribe(({ clusterName }) => {
    if (clusterName.status === 'loading') return;
    stop();
    refresh();
  });
  return {
    refresh,
    get() {
      if (checkedAt > 0 && Date.now() - checkedAt > snapshotCheckIntervalMs) refresh();
      return newest;
    },
  };
}

/** Provides the sources that write local files, such as snapshots and support bundles, and the recovery tasks. */
function openFileSources(
  engine: Engine,
  setup: ClusterSetup,
  opened: UpgradeServices,
): Pick<PageSources, 'files' | 'recovery'> {
  const snapshots = openSnapshotService(engine, setup);
  const newest = createNewestSnapshotCache(engine, snapshots);
  const files: FilesSource = {
    newestSnapshot: newest.get,
    snapshotPath: snapshots.suggestedPath,
    async takeSnapshot(address, path) {
      const taken = await snapshots.take(address, path);
      newest.refresh();
      return 'snapshot' in taken ? { sentences: describeSavedSnapshot(taken) } : taken;
    },
    kubeconfig: openKubeconfigSource(engine, setup),
    support: openSupportSource(engine, setup),
  };
  return {
    files,
    recovery: openRecoveries(engine, setup, (address) => getNodeBusyReason(opened, address), newest.refresh),
  };
}

/** A node is busy while a run is working on it. */
function getNodeBusyReason({ upgrade }: UpgradeServices, address: string): string | null {
  const view = upgrade.run.getState();
  if (view.kind !== 'ours' || view.run.state.phase !== 'working') return null;
  const { plan, at } = view.run.state;
  const node = plan.nodes[at];
  return node?.address === address
    ? `the ${infoByAction[getTaskAt(plan, at).kind].noun} of ${node.name} is in progress; press ${keyLabel('upgrade', 'u')} in the live view to see it`
    : null;
}

export function openPageSources(
  engine: Engine,
  setup: ClusterSetup,
  opened: UpgradeServices,
  contexts: ContextOptions,
): PageSources {
  const { reader, source: drift } = openDrift(engine, opened.folder);
  reader.keepUpdated();
  const stop = watchAppliedConfigs(opened.upgrade.run, reader.again);
  const stopVersions = drift.subscribe(() => {
    const wantedVersions = findWantedVersions(drift.getState());
    if (!isDeepStrictEqual(wantedVersions, engine.store.getState().wantedVersions ?? {}))
      engine.store.setState({ wantedVersions });
  });
  const readChanges = () => readSharedHistory(setup, engine.store.getState());
  engine.store.setState({ pastChanges: readChanges() });
  const stopChanges = keepPastChanges(engine.store, opened.upgrade.run, readChanges);
  engine.beforeStop(async () => {
    stop();
    stopChanges();
    stopVersions();
  });
  const timeline = openTimeline(engine, setup);
  timeline.keepUpdated();
  const doctor = openLiveDoctor(engine, setup, timeline);
  keepMaintenanceModeMarked(engine, setup);
  watchUnfinishedRun(engine, setup.stateFolder, opened.upgrade.run);
  return {
    actions: openActions(engine, setup, (address) => getNodeBusyReason(opened, address)),
    power: opened.power,
    doctor: {
      getState: doctor.store.getState,
      subscribe: doctor.store.subscribe,
      start: doctor.hurry,
      stop: doctor.relax,
      collect: (subject) => collectForReport(engine, setup, timeline, subject, doctor.store.getState().nodes),
    },
    timeline: {
      getState: timeline.store.getState,
      subscribe: timeline.store.subscribe,
      again: timeline.again,
    },
    ...openFileSources(engine, setup, opened),
    tabs: openTabsSource(engine, setup),
    apps: openAppsSource(engine, createWarningReader(engine)),
    mutes: engine.incidents,
    meters: openMeters(engine, setup),
    drift,
    conversion: openConversionSource(engine, setup, reader),
    extensions: openExtensionsSource(getImageFactory(setup)),
    certificate: openCertificateSource(engine, setup),
    contexts: openContextsSource(engine, setup, contexts),
    manifests: createManifestsUpdateSource(async (guide) => {
      const { offerManifestsUpdate } = await import('./upgrade-k8s/manifests.ts');
      const end = await offerManifestsUpdate({ engine, setup, upgrade: opened.upgrade, guide }, 'Kubernetes');
      // The nodes now have a new kube-proxy image, which the folder may lack.
      if (end === 'updated') reader.again();
      return end;
    }, Date.now),
    editConfiguration: createConfigurationEditor({ engine, setup, run: runLocalProgram, now: Date.now }),
  };
}
