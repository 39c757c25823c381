import { getCurrentApps } from '../../domain/apps/summary.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { findExtraParts, formatMarkdownReport } from '../../domain/share/markdown.ts';
import { readAppUsages } from '../../program/apps/apps-source.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { collectForReport, openDoctor } from '../../program/doctor/doctor.ts';
import { createFolderOpener, openDrift } from '../../program/drift/drift.ts';
import type { Engine } from '../../program/engine.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { canTakeBackup } from '../../program/recovery/back-up.ts';
import { isReadyForRestore } from '../../program/recovery/recovery-context.ts';
import { openTimeline, readUpgrades } from '../../program/timeline/timeline.ts';
import { withAllNodes } from '../../program/whole-cluster.ts';
import type { AppListState } from '../../state/apps/app-list.ts';
import { initialAppList } from '../../state/apps/app-list.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { withFreshReadings } from '../../state/doctor/round-result.ts';
import type { DoctorState } from '../../state/doctor/select-diagnosis.ts';
import { doctorTimeoutsMs, getDoctorDeadline } from '../../state/doctor/single-round.ts';
import { outwaitHealthTimeouts } from '../../state/health/outwait-timeouts.ts';
import { everything, type Needs, needEtcd, needFacts } from '../../state/needs.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { appsView } from '../../views/apps.ts';
import { doctorReport } from '../../views/doctor.ts';
import { driftView } from '../../views/drift/drift.ts';
import { etcdView } from '../../views/etcd.ts';
import type { CommandReport } from '../../views/view.ts';
import { runRestoreDryRun } from '../recovery/restore.ts';
import { runEtcdSnapshot } from '../recovery/snapshot.ts';
import { reportMissingNodes } from '../shared/missing-nodes.ts';
import { type CommandOutput, printWarning, runWithCluster } from '../shared/print.ts';
import { readClusterOnce, readNamedNodes } from '../shared/read-cluster.ts';
import { hasTerminal, usageError } from '../usage.ts';
import type { ReportName, ReportRequest } from './command.ts';
import { finishReport, previewReport } from './output.ts';

/** Reads the folder and compares the nodes with it. */
async function readDriftState(engine: Engine, setup: ClusterSetup, { nodes = [] }: ReportRequest): Promise<DriftState> {
  const { reader } = openDrift(engine, createFolderOpener(setup, true));
  await reader.read();
  const { folder, nodes: compared } = reader.store.getState();
  // Files that match no node can be identified only if the whole cluster is compared.
  const isWhole = nodes.length === 0 && setup.settings.nodesFrom !== 'configuration';
  return {
    folder: folder.kind === 'read' && !isWhole ? { ...folder, unmatched: [] } : folder,
    nodes: compared,
  };
}

/** Reads the extra data that only the doctor needs. */
async function readDoctorState(engine: Engine, setup: ClusterSetup): Promise<DoctorState> {
  const doctor = openDoctor(engine, setup);
  // The Kubernetes nodes are read again if missing, because the first read's timeout is too short for a slow link.
  const isListed = engine.store.getState().kubernetesNodes.status === 'ok';
  await Promise.all([
    doctor.read(AbortSignal.timeout(getDoctorDeadline(engine.store)()), { scansWorkers: true }),
    ...(isListed ? [] : [engine.kubernetesNodes.read(true)]),
  ]);
  await outwaitHealthTimeouts(engine);
  const read = { ...doctor.store.getState(), ownLoadSince: performance.timeOrigin };
  // A cron job may be the only one to see that a muted problem has ended.
  if (engine.incidents.record.incidents.length > 0)
    engine.incidents.update(withFreshReadings({ ...engine.store.getState(), isReport: false }, read));
  return read;
}

/** A terminal shows the list while the CPU usage waits for its second sample. */
async function readAppList(
  engine: Engine,
  setup: ClusterSetup,
  { apps }: ReportRequest,
  isJson: boolean,
): Promise<AppListState> {
  const viewState = { ...initialAppList, ...apps };
  using preview = new DisposableStack();
  const isListed = (state: ClusterState): boolean => getCurrentApps(state) !== null;
  if (!isJson) preview.defer(previewReport(engine.store, isListed, { report: appsView, viewState }));
  return { ...viewState, usages: await readAppUsages(engine, () => readUpgrades(engine, setup)) };
}

/** The exit code is the doctor's. */
async function printSharedReport(
  engine: Engine,
  setup: ClusterSetup,
  addresses: readonly string[],
  words: readonly string[] = [],
): Promise<CommandOutput> {
  const { buildSharedReport } = await import('../../views/share/report.ts');
  const timeline = openTimeline(engine, setup);
  if (engine.store.getState().kubernetesNodes.status !== 'ok') await engine.kubernetesNodes.read(true);
  const collected = await collectForReport(engine, setup, timeline, { addresses });
  const { entries } = await timeline.read(AbortSignal.timeout(doctorTimeoutsMs.min));
  const input = { cluster: engine.store.getState(), now: Date.now() };
  const report = buildSharedReport({ ...input, ...collected, timeline: entries });
  const names = report.extras.map(({ name }) => name);
  const unknown = words.find((word) => findExtraParts(report, word).length === 0);
  if (unknown !== undefined)
    throw usageError(`this report has no part "${unknown}"`, `its parts are: ${names.join(', ') || 'none'}`);
  const added = words.flatMap((word) => findExtraParts(report, word).map(({ name }) => name));
  if (words.length === 0 && names[0])
    printWarning(`logs and tables are left out; name those to include, e.g. --add ${names[0]}`);
  printWarning('read this before you post it: names of nodes and pods remain, and a quoted line may hold a secret');
  return {
    text: formatMarkdownReport(report, added),
    exitCode: doctorReport.exitCode({ ...input, viewState: collected.read, nodes: addresses }),
  };
}

/** A report and a reader for its extra data. If `isWhole`, all nodes are read even if only some are named. */
interface ReportDefinition<Own> {
  readonly report: CommandReport<Own>;
  readonly isWhole: boolean;
  readonly needs: Needs;
  read(engine: Engine, setup: ClusterSetup, request: ReportRequest, isJson: boolean): Promise<Own>;
}

const driftNeeds: Needs = {
  ...needFacts('version', 'kubernetesVersion', 'extensions'),
  lists: ['clusterName', 'kubernetesNodes'],
};

const reportsByName = {
  doctor: { report: doctorReport, isWhole: true, needs: everything, read: readDoctorState },
  apps: {
    report: appsView,
    needs: { ...needFacts('kubernetes', 'version'), workers: 'responding', controlPlanes: 'responding' },
    isWhole: true,
    read: readAppList,
  },
  etcd: { report: etcdView, isWhole: true, needs: needEtcd, read: async () => null },
  drift: { report: driftView, isWhole: true, needs: driftNeeds, read: readDriftState },
} as const;

async function printReport(
  { report, read, needs }: ReportDefinition<unknown>,
  engine: Engine,
  setup: ClusterSetup,
  request: ReportRequest & { readonly addresses: readonly string[] },
  isJson: boolean,
): Promise<CommandOutput> {
  engine.store.setState({ isReport: true });
  if (request.isShared)
    return printSharedReport(engine, setup, request.nodes?.length ? request.addresses : [], request.addedParts);
  const viewState = await read(engine, setup, request, isJson);
  const input = {
    cluster: engine.store.getState(),
    viewState,
    nodes: request.addresses,
    now: Date.now(),
    listsChecks: request.listsChecks === true,
    omitsReleases: !process.stdout.isTTY && !request.listsChecks,
  };
  const isOfAllNodes = needs.workers === 'all';
  const missing = isOfAllNodes ? await reportMissingNodes(setup, input.cluster, request.nodes ?? []) : null;
  return finishReport(report, input, { isJson, part: request.part, missing });
}

/**
 * Reads the cluster and prints a report, or saves an etcd snapshot. Warnings go to standard error.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runReportCommand(
  name: ReportName,
  program: ProgramOptions,
  request: ReportRequest,
  shutdown: Shutdown,
): Promise<void> {
  if (request.addedParts && !request.isShared) throw usageError('--add needs --share');
  if (request.isShared && program.json)
    throw usageError('--share prints Markdown, so it cannot be combined with --json');
  if (request.restore !== undefined && !request.isDryRun && !program.json && hasTerminal()) {
    return (await import('../recovery/guided-restore.ts')).runEtcdRestore(
      program,
      { typed: request.restore, ageIdentity: request.ageIdentity ?? null },
      request.overrides ?? [],
      shutdown,
    );
  }
  await runWithCluster(program, shutdown, async (setup) => {
    if (request.restore !== undefined) {
      const engine = await readClusterOnce(withAllNodes(setup), shutdown, isReadyForRestore);
      const named = { typed: request.restore, ageIdentity: request.ageIdentity ?? null };
      return runRestoreDryRun(engine, setup, named, request.overrides ?? [], program.json);
    }
    const definition = reportsByName[name] as ReportDefinition<unknown>;
    const isEnough = request.snapshot && canTakeBackup;
    const { isWhole, needs } = definition;
    const { engine, nodes } = await readNamedNodes({ ...setup, needs }, request.nodes ?? [], shutdown, {
      isWhole,
      isEnough,
    });
    if (request.snapshot) return runEtcdSnapshot(engine, setup, request.snapshot, program.json);
    return printReport(
      definition,
      engine,
      setup,
      { ...request, addresses: nodes.map(({ address }) => address) },
      program.json,
    );
  });
}
