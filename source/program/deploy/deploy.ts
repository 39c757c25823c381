import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { getHostEnv } from '../../config/paths.ts';
import type { Route } from '../../domain/cluster/inventory/endpoint-failure.ts';
import { listMachineImages, planDeployFiles, readNodePatches } from '../../folder/deploy-files.ts';
import { type DiscoveredCluster, findCluster } from '../../folder/find-cluster.ts';
import { findDefaultFolder } from '../../folder/find-folder.ts';
import { openConfigFolder } from '../../folder/open-folder.ts';
import { type CompleteConfigFolder, openCompleteConfigFolder } from '../../folder/prepared-folder.ts';
import { withRenderedConfig } from '../../folder/render-machine.ts';
import { dialViaJumpHost, openConnectProxy } from '../../jump/dial.ts';
import { openAuditLog } from '../../state/audit.ts';
import { createDeployment, type DeployDependencies } from '../../state/deploy/deployment.ts';
import { createMemberClient, type MemberClient } from '../../state/deploy/members.ts';
import { type DeployRecord, openDeployRecordFile } from '../../state/deploy/record.ts';
import { registerImageSchematics } from '../../state/deploy/register-images.ts';
import { lockCluster } from '../../state/run/lock.ts';
import { createAuditedRunner } from '../../talosctl/audited-runner.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import { createTalosClient } from '../../talosctl/client.ts';
import type { TalosctlExecutable, TalosctlIdentity } from '../../talosctl/commands.ts';
import { createMaintenanceClient, fetchCertFingerprint } from '../../talosctl/maintenance.ts';
import { createProcessRunner } from '../../talosctl/process-runner.ts';
import type { TalosctlRunner } from '../../talosctl/runner.ts';
import type { ValidationTools } from '../../talosctl/validate-configuration.ts';
import { AppError } from '../../text/errors.ts';
import { describeFileError } from '../../text/file-text.ts';
import type { DeploySource } from '../../ui/core/screen.ts';
import { type ClusterSetup, checkTalosctlInstalled } from '../cluster-setup.ts';
import { buildFolderOptions } from '../drift/drift.ts';
import type { DeployArguments } from '../program-options.ts';
import { findProxyRoute } from '../proxy-route.ts';
import { createDownloader } from '../releases/download.ts';
import { getReleaseCatalogue } from '../releases/releases.ts';
import { withVersionCheck } from './check-joining.ts';
import { createDeployedClusterReader } from './deployed-cluster.ts';
import { readFingerprintLocally, withApiPort } from './fingerprint.ts';
import { prepareFolder, prepareTalosconfig } from './prepare-folder.ts';

const factoryTimeoutMs = 15_000;

/** Machines without a configuration are reached directly, because no other node can forward requests to them. */
interface MaintenanceAccess {
  /** The local talosctl. Its connections go through the jump host if there is one. */
  readonly program: TalosctlExecutable;
  fingerprint(address: string, signal: AbortSignal): Promise<string | null>;
  close(): void;
}

/** @throws AppError if the jump host refuses the connection */
async function openMaintenanceAccess({
  program,
  practiceFingerprint,
  openLink,
  transport,
}: ClusterSetup): Promise<MaintenanceAccess> {
  if (practiceFingerprint) {
    return { program, fingerprint: async (address) => practiceFingerprint(address), close() {} };
  }
  if (openLink === null) return { program, fingerprint: readFingerprintLocally, close() {} };
  const { sshTarget, close } = await openLink();
  const proxy = await openConnectProxy((to) => dialViaJumpHost(sshTarget, to));
  return {
    program: { ...program, environment: { ...program.environment, ...proxy.environment } },
    fingerprint: (address, signal) =>
      fetchCertFingerprint(address, signal, async () => dialViaJumpHost(sshTarget, withApiPort(address))),
    close() {
      proxy.close();
      // An existing cluster owns this link and closes it itself, so it is closed here only if there is no cluster.
      if (transport.link === null) void close();
    },
  };
}

/** Turns a file system error into an AppError that explains it. Errors caused by bugs are rethrown unchanged. */
export async function withFolderErrors<T>(folder: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof AppError) throw error;
    const { reason, next } = describeFileError(error);
    const failedPath = (error as NodeJS.ErrnoException).path ?? folder;
    throw new AppError('other', `${failedPath}: ${reason}`, `${next} \`--folder DIR\` sets another folder.`, error);
  }
}

/** Returns the folder that was named or found, or else a new one in the working directory. */
async function resolveDeployFolder({ settings, practiceConfiguration }: ClusterSetup): Promise<string> {
  const named = practiceConfiguration ?? settings.configDirectory;
  if (named !== null) return named;
  const { workingDirectory } = getHostEnv();
  const defaultFolder = await findDefaultFolder(workingDirectory);
  const isFolder = defaultFolder !== workingDirectory || existsSync(path.join(defaultFolder, 'secrets.yaml'));
  return isFolder ? defaultFolder : path.join(workingDirectory, 'talos');
}

/** Reads from configured machines, using the deployment's talosconfig or else the current one. */
function createMemberSource(
  setup: ClusterSetup,
  program: TalosctlExecutable,
  note: Parameters<typeof createAuditedRunner>[1],
) {
  let opened: {
    readonly identity: TalosctlIdentity;
    readonly runner: TalosctlRunner;
    readonly members: MemberClient;
  } | null = null;
  return {
    get(record: DeployRecord | null): MemberClient | null {
      const { talosconfig, context } = setup.settings;
      const known = talosconfig && context !== null ? { talosconfig: talosconfig.path, context } : null;
      const identity = record ? { talosconfig: record.talosconfig, context: record.name } : known;
      if (!identity) return null;
      const isSame =
        opened?.identity.context === identity.context && opened.identity.talosconfig === identity.talosconfig;
      if (!opened || !isSame) {
        void opened?.runner.stop();
        const runner = createAuditedRunner(createProcessRunner(program, identity), note);
        opened = {
          identity,
          runner,
          members: createMemberClient(createTalosClient(runner, { minTimeoutMs: setup.settings.poll.probeTimeout })),
        };
      }
      return opened.members;
    },
    stop: (): void => void opened?.runner.stop(),
  };
}

/** Returns true if the folder has only the files of a new repository or of an interrupted deployment. */
export const isNewFolder = (names: readonly string[]): boolean =>
  names.every((name) => name === 'secrets.yaml' || /^\.|\.(md|txt)$|^licen[cs]e$/i.test(name));

/**
 * Opens the folder if it has configurations that no deployment created. Throws an AppError or a file system error.
 * @param joining - the cluster that provides the secrets if the folder lacks them
 */
async function findPreparedFolder(
  setup: ClusterSetup,
  folder: string,
  joining: Promise<DiscoveredCluster | null>,
): Promise<CompleteConfigFolder | null> {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const isOwn = names.includes('cluster.yaml') && (names.includes('secrets.yaml') || (await joining) !== null);
  if (isOwn || isNewFolder(names)) return null;
  const opened = openConfigFolder({ ...buildFolderOptions(setup, true), named: folder });
  return openCompleteConfigFolder(opened, new AbortController().signal);
}

/** Returns the talosconfig's cluster if machines can be added to it. */
async function findJoinableCluster(
  { settings }: ClusterSetup,
  program: TalosctlExecutable,
  folder: string,
): Promise<DiscoveredCluster | null> {
  const { talosconfig, context, certificateNotAfter } = settings;
  const isExpired = certificateNotAfter !== null && certificateNotAfter < Date.now();
  if (!talosconfig || context === null || isExpired) return null;
  const runner = createProcessRunner(program, { talosconfig: talosconfig.path, context });
  try {
    return await findCluster(createTalosClient(runner, { minTimeoutMs: settings.poll.probeTimeout }), settings, folder);
  } finally {
    await runner.stop();
  }
}

const findDirectRoute = (address: string): Route | undefined =>
  findProxyRoute(undefined, [address], process.env).route ??
  (process.platform === 'darwin' ? { kind: 'macOS' } : undefined);

/** @throws AppError in read-only mode, or if talosctl is missing */
function checkCanDeploy(setup: ClusterSetup): void {
  if (setup.settings.readOnly) {
    throw new AppError('configuration', 'readOnly is set: nothing can be deployed', 'Remove it from config.json.');
  }
  const missing = checkTalosctlInstalled(setup.program.file);
  if (missing) throw new AppError('talosctl-missing', missing.message, missing.hint);
}

/**
 * Resumes an unfinished deployment, unless other machines are named.
 * @throws AppError in read-only mode, or if talosctl is missing
 */
export async function openDeployment(
  setup: ClusterSetup,
  { deploy: addresses, replacesControlPlane = false }: DeployArguments,
): Promise<DeploySource> {
  checkCanDeploy(setup);
  const { settings, stateFolder } = setup;
  const access = await openMaintenanceAccess(setup);
  const { program } = access;
  const isPractice = setup.faults !== null;
  const folder = await resolveDeployFolder(setup);
  const records = openDeployRecordFile(stateFolder, folder);
  const audit = openAuditLog(stateFolder);
  const factoryUrl = settings.upgrade.imageFactory;
  const factory = new URL(factoryUrl).host;
  const createTools = (signal: AbortSignal): ValidationTools => ({ talosctl: program, run: runLocalProgram, signal });
  // The lookup is not awaited: if the cluster is gone, it takes a while to fail, and the screen would stay empty.
  let running: DiscoveredCluster | null | undefined;
  const joining = findJoinableCluster(setup, program, folder).catch(() => null);
  void joining.then((cluster) => {
    running = cluster && { ...cluster, replacesControlPlane };
  });
  const prepared = await withFolderErrors(folder, () => findPreparedFolder(setup, folder, joining));
  const cluster = (): string => deployment.store.getState().record?.name ?? '';
  const members = createMemberSource(setup, program, (call) => audit.note({ cluster: cluster(), ...call }));

  /** This says whether the machines join the running cluster. It is undefined until the user has chosen. */
  let joins: boolean | undefined;
  const tools: DeployDependencies = {
    now: Date.now,
    maintenance: createMaintenanceClient(program, runLocalProgram, setup.settings.poll.probeTimeout),
    members: () => members.get(deployment.store.getState().record),
    fingerprint: access.fingerprint,
    planFiles: async (choices, machines) =>
      prepared
        ? []
        : withFolderErrors(folder, () =>
            planDeployFiles(folder, choices, machines, { factory, running: running ?? null }),
          ),
    async prepare(choices, machines, files, signal) {
      joins = choices.cluster.joins;
      // This is skipped for a practice cluster, which downloads no images.
      if (!prepared && !isPractice) {
        const source = { url: factoryUrl, download: createDownloader(process.env, factoryTimeoutMs) };
        await registerImageSchematics(source, choices.cluster.talos, listMachineImages(choices, machines));
      }
      const options = {
        setup,
        folder,
        running: running ?? null,
        choices,
        machines,
        files,
        tools: createTools(signal),
      };
      return withFolderErrors(folder, () =>
        prepared ? prepareTalosconfig(options, prepared) : prepareFolder(options),
      );
    },
    async withConfiguration(machine, use, signal) {
      const joined = (joins ?? unfinished?.isAddition) ? await joining : null;
      const checked = withVersionCheck(machine, joined, use);
      return prepared
        ? prepared.withConfiguration(machine, createTools(signal), checked)
        : withRenderedConfig(folder, machine, createTools(signal), checked, joined?.configuration);
    },
    note: (node, what, outcome) => audit.note({ cluster: cluster(), node, what, outcome }),
    save: records.save,
  };
  // Without the lock, two concurrent deployments would bootstrap two machines.
  const lock = lockCluster(stateFolder, folder, Date.now());
  if (lock.kind === 'taken') {
    access.close();
    throw new AppError('other', lock.text, 'Continue there, or quit it first.');
  }
  const unfinished = records.unfinished();
  const isNamed = addresses.every((given) => unfinished?.machines.some(({ address }) => address === given));
  const deployment = createDeployment(tools, isNamed ? unfinished : null);
  if (addresses.length > 0) deployment.add(addresses);
  return {
    ...deployment,
    folder,
    factory,
    get running() {
      return running;
    },
    prepared: prepared?.machines ?? [],
    ...(!isPractice && !setup.openLink && { routeTo: findDirectRoute }),
    patches: readNodePatches(folder),
    isPractice,
    getCluster: createDeployedClusterReader(setup.commandLines),
    releases: getReleaseCatalogue(setup).table,
    stop() {
      deployment.stop();
      members.stop();
      access.close();
      lock.release();
    },
  };
}
