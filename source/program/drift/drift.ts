import { X509Certificate } from 'node:crypto';
import { type FolderOwners, openFolderOwners } from '../../config/folder-owners.ts';
import { createPatchAssignmentStore } from '../../config/patch-answers.ts';
import { getHostEnv } from '../../config/paths.ts';
import { isCommandTrusted, trustCommand } from '../../config/trust.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { createLabelLookup } from '../../domain/cluster/inventory/pools.ts';
import { getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { listNamedSettings, type NamedSetting } from '../../domain/doctor/leads/setting-names.ts';
import type { PlannedMachine } from '../../domain/doctor/machine/planned-machines.ts';
import type { NodesByPatch } from '../../domain/drift/assignment.ts';
import type { FolderConfig } from '../../domain/drift/drift-state.ts';
import { matchConfigsToNodes } from '../../domain/drift/match-nodes.ts';
import { getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import { withoutSecrets } from '../../domain/tabs/secrets.ts';
import { listReplacedSchematics } from '../../domain/upgrade/going-back.ts';
import { watchFolder } from '../../folder/list-files.ts';
import type { ConfigFolder, FolderOptions } from '../../folder/open-folder.ts';
import { toPlannedMachine } from '../../folder/planned-machine.ts';
import { listUniqueNames, type NodeConfigReport, type RunningCluster } from '../../folder/running-cluster.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { findConfigReadBlocker, toMatchedNode } from '../../state/drift/compare-nodes.ts';
import { createDriftReader, type DriftReader } from '../../state/drift/drift-reader.ts';
import { createNodeConfigReader } from '../../state/drift/kept-configs.ts';
import { createKubernetesReader } from '../../state/preflight/call-kubernetes.ts';
import { selectNodes } from '../../state/selectors.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import { isInstalled } from '../../talosctl/find-program.ts';
import type { DriftSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { createDriftSource } from './drift-source.ts';

export function getFolderOwners({
  stateFolder,
  settings,
  identity,
}: Pick<ClusterSetup, 'stateFolder' | 'settings' | 'identity'>): FolderOwners {
  const { talosconfig, context } = settings;
  const cluster = {
    clusterKey: talosconfig?.clusterKey ?? null,
    number: identity?.number,
    is: identity?.is,
    context: context ?? '',
    talosconfig: talosconfig?.path ?? '',
  };
  return openFolderOwners(identity?.commonFolder ?? stateFolder, cluster, settings);
}

/** @param isInteractive - the user is waiting, so a program that generates configurations may ask for a password */
export function buildFolderOptions(setup: ClusterSetup, isInteractive: boolean): FolderOptions {
  const { settings, practiceConfiguration, program } = setup;
  const places = getHostEnv();
  return {
    named: practiceConfiguration ?? settings.configDirectory,
    isPractice: practiceConfiguration !== null,
    workingDirectory: places.workingDirectory,
    command: practiceConfiguration === null ? settings.configCommand : null,
    trust: {
      isTrusted: (folder, command) => isCommandTrusted(places, folder, command),
      add: (folder, command) => trustCommand(places, folder, command),
    },
    ...(practiceConfiguration === null && { answers: createPatchAssignmentStore(places, settings.configFile) }),
    owners: getFolderOwners(setup),
    talosctl: program,
    run: runLocalProgram,
    isWanted: isInteractive,
    isInstalled,
  };
}

export function getCertificatePublicKey(pem: string): string | null {
  try {
    return new X509Certificate(pem).publicKey.export({ format: 'der', type: 'spki' }).toString('hex');
  } catch {
    return null;
  }
}

const maxNodesToTry = 3;

/** Gives the folder reader access to the cluster, for the values that the folder does not define itself. */
export function createRunningClusterAccess(
  state: ClusterState,
  engine: Pick<Engine, 'feed' | 'client' | 'kubernetes' | 'kubernetesCalls'>,
  readConfigs = createNodeConfigReader(engine.feed, engine.client),
  purpose: 'look' | 'change' = 'look',
): RunningCluster {
  const nodes = selectNodes(state.nodes);
  const isAnswering = ({ contact }: NodeRecord): boolean => contact.state === 'answering';
  const [first, others] = [true, false].map((isControlPlane) =>
    nodes.filter((node) => isAnswering(node) && (getNodeRole(node) === 'controlplane') === isControlPlane),
  );

  async function readNode(
    node: NodeRecord,
    signal: AbortSignal,
  ): Promise<NodeConfigReport | { readonly problem: string }> {
    const { address, facts } = node;
    const { values, errors, endpointFailure } = await readConfigs([address], signal);
    const configurations = values.get(address);
    const documents = configurations && getPersistedDocuments(configurations);
    if (!documents) {
      return {
        problem: errors.get(address)?.message ?? endpointFailure?.message ?? 'it has no configuration',
      };
    }
    const talos = getLastValue(facts.version)?.talosVersion ?? null;
    return { documents, talos, kubernetes: getLastValue(facts.kubernetesVersion) };
  }

  return {
    refreshed: state.refreshed,
    nodes: nodes.map(toMatchedNode),
    async readLabels(signal) {
      const read = await createKubernetesReader(engine.kubernetes)(engine.kubernetesCalls.listMachines, signal);
      const mayUseOldLabels = purpose === 'look' && nodes.some(({ labels }) => labels);
      if ('problem' in read && !mayUseOldLabels) return read;
      const findLabels = 'problem' in read ? (node: NodeRecord) => node : createLabelLookup(read);
      return nodes.map((node) => ({ ...toMatchedNode(node), labels: findLabels(node).labels }));
    },
    async readFromNodes(signal) {
      const addresses =
        findConfigReadBlocker(state) === null ? nodes.filter(isAnswering).map(({ address }) => address) : [];
      if (addresses.length === 0) return new Map();
      const { values } = await readConfigs(addresses, signal);
      return new Map(
        [...values].map(([address, configurations]) => [address, getPersistedDocuments(configurations) ?? []]),
      );
    },
    async readConfig(signal) {
      const forbidden = findConfigReadBlocker(state);
      if (forbidden !== null) return { problem: forbidden };
      let last: NodeConfigReport | { readonly problem: string } = { problem: 'no node responds' };
      for (const node of [...(first ?? []), ...(others ?? [])].slice(0, maxNodesToTry)) {
        last = await readNode(node, signal);
        if ('documents' in last) return last;
      }
      return last;
    },
  };
}

/** None of the folder's programs is run. */
async function readFolderFiles(engine: Engine, setup: ClusterSetup, signal: AbortSignal) {
  const { openConfigFolder } = await import('../../folder/open-folder.ts');
  const trust = { isTrusted: async () => false, add: async () => {} };
  const folder = openConfigFolder({ ...buildFolderOptions(setup, false), trust });
  const cluster = createRunningClusterAccess(engine.store.getState(), engine);
  return { folder, cluster, reading: await folder.read(cluster, signal) };
}

/** What the folder says about each machine's disk and network. It is empty if the folder cannot be read. */
export async function readPlannedMachines(
  engine: Engine,
  setup: ClusterSetup,
  signal: AbortSignal,
): Promise<readonly PlannedMachine[]> {
  const { reading } = (await readFolderFiles(engine, setup, signal).catch(() => null)) ?? {};
  if (reading?.kind !== 'read') return [];
  // The last patch wins, and the first document of a kind is the one that counts.
  return reading.entries.map((entry) => ({
    ...toPlannedMachine(entry.file, entry.layers?.toReversed().flat() ?? entry.documents),
    hostname: entry.hostname,
    role: entry.role,
  }));
}

function listLocatedSettings({ layers, documents, locate }: FolderConfig): readonly NamedSetting[] {
  const shown = (layers?.flat() ?? documents).map((document) => ({
    ...document,
    value: withoutSecrets(document.value) as typeof document.value,
  }));
  return listNamedSettings(shown).map((setting) => ({
    ...setting,
    place: locate?.({ ...setting, folder: setting.value, node: undefined, isSecret: false }) ?? undefined,
  }));
}

/** Pairs each node's address with its configuration in the folder. It is empty if the folder cannot be read. */
export async function readFolderConfigs(
  engine: Engine,
  setup: ClusterSetup,
  signal: AbortSignal,
): Promise<readonly (readonly [address: string, config: FolderConfig])[]> {
  const found = await readFolderFiles(engine, setup, signal).catch(() => null);
  if (found?.reading.kind !== 'read') return [];
  const nodes = selectNodes(engine.store.getState().nodes).map(toMatchedNode);
  return Object.entries(matchConfigsToNodes(found.reading.entries, nodes).entries);
}

/** The settings that the folder has for these nodes, without secrets. It is empty if the folder cannot be read. */
export async function readFolderSettings(
  engine: Engine,
  setup: ClusterSetup,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly NamedSetting[]>> {
  return new Map(
    (await readFolderConfigs(engine, setup, signal)).flatMap(([address, entry]) =>
      addresses.includes(address) ? [[address, listLocatedSettings(entry)]] : [],
    ),
  );
}

/** Returns the patches whose nodes the user has yet to confirm, or null. */
export async function findUnconfirmedPatches(engine: Engine, setup: ClusterSetup) {
  const { folder, cluster, reading } = await readFolderFiles(engine, setup, new AbortController().signal);
  if (reading.kind !== 'read' || reading.assignments?.isConfirmed !== false) return null;
  return {
    patches: reading.assignments.patches,
    nodes: listUniqueNames(cluster.nodes, cluster.nodes),
    save: (answers: NodesByPatch) => folder.assign(reading.path, answers),
  };
}

/** Opens the user's folder on the first call, and returns the same one afterwards. */
export type FolderOpener = () => Promise<ConfigFolder>;

/** @param isInteractive - the user is waiting, so a program that generates configurations may ask for a password */
export function createFolderOpener(setup: ClusterSetup, isInteractive: boolean): FolderOpener {
  let opened: Promise<ConfigFolder> | null = null;
  // The module is imported lazily, because the first frame does not need it.
  return () => {
    opened ??= import('../../folder/open-folder.ts').then(({ openConfigFolder }) =>
      openConfigFolder(buildFolderOptions(setup, isInteractive)),
    );
    return opened;
  };
}

/** Compares the nodes with the user's folder. Nothing is read until requested, and the reader stops with the engine. */
export function openDrift(
  engine: Engine,
  open: FolderOpener,
): { readonly reader: DriftReader; readonly source: DriftSource } {
  const { store: cluster, feed, client } = engine;
  const reader = createDriftReader({
    cluster,
    readConfigs: createNodeConfigReader(feed, client),
    publicKeyOf: getCertificatePublicKey,
    readReplacedSchematics() {
      engine.survey.refreshPast();
      return listReplacedSchematics(engine.surveyStore.getState().past?.versionChanges ?? []);
    },
    folder: {
      read: async (state, readConfigs, signal) =>
        (await open()).read(createRunningClusterAccess(state, engine, readConfigs), signal),
      async searchVersions(reading, { context, clusterName }, signal) {
        return (await open()).searchVersions(reading, [context, getLastValue(clusterName) ?? context], signal);
      },
      watch: watchFolder,
    },
  });
  engine.beforeStop(async () => reader.stop());
  return { reader, source: createDriftSource(reader, open, selectAdvise(engine.store.getState())) };
}
