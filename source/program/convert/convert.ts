import { statSync } from 'node:fs';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { type Conversion, type ConversionReport, listChangedFiles } from '../../domain/convert/conversion.ts';
import { chooseTalosctl } from '../../domain/preflight/planned-commands.ts';
import { firstMinorWith } from '../../domain/talos/talos-features.ts';
import { type ConvertTools, planFolderConversion } from '../../folder/convert/convert-folder.ts';
import { readSourceFolder, type SourceFolderOptions } from '../../folder/convert/read-folder.ts';
import { findOldTalosctlPins } from '../../folder/convert/talosctl-pins.ts';
import { openConfigFolder } from '../../folder/open-folder.ts';
import { findUncommittedFiles, writeConvertedFiles } from '../../folder/write.ts';
import { toMatchedNode } from '../../state/drift/compare-nodes.ts';
import { selectNodes } from '../../state/selectors.ts';
import { runLocalProgram } from '../../talosctl/child-process.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { buildFolderOptions, createRunningClusterAccess, getCertificatePublicKey } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';
import { saveDerivedState } from './derived-state.ts';

const notContactedResult = { problem: 'no machine was contacted' };

/** Finds the user's folder without running any of its programs. Throws an AppError if there is none. */
async function findFolderPath(setup: ClusterSetup, signal: AbortSignal): Promise<string> {
  const trust = { isTrusted: async () => false, add: async () => {} };
  const folder = openConfigFolder({ ...buildFolderOptions(setup, false), trust });
  const reading = await folder.read({ nodes: [], refreshed: 0, readConfig: async () => notContactedResult }, signal);
  if (reading.kind !== 'none') {
    if (statSync(reading.path, { throwIfNoEntry: false })?.isDirectory()) return reading.path;
    throw new AppError('configuration', `There is no folder ${sanitizeLine(reading.path)}.`);
  }
  const hint = 'Set it with --folder PATH, or configDirectory in config.json.';
  throw new AppError('configuration', 'No folder with machine configurations was found.', hint);
}

type ConversionMachines = Pick<SourceFolderOptions, 'nodes' | 'readConfig' | 'readFromNodes'> &
  Pick<ConversionReport, 'unread'>;

/** Reads how the nodes boot. Nodes that do not respond are omitted. */
async function readSecurityStates({ feed, client }: Engine, nodes: readonly NodeRecord[], signal: AbortSignal) {
  const addresses = nodes.filter(({ contact }) => contact.state === 'answering').map(({ address }) => address);
  if (addresses.length === 0) return null;
  return (await feed.readFromNodes(addresses, (targets, via) => client.read('security', targets, via), { signal }))
    .values;
}

async function readConversionMachines(engine: Engine, signal: AbortSignal): Promise<ConversionMachines> {
  const state = engine.store.getState();
  const records = selectNodes(state.nodes);
  const security = await readSecurityStates(engine, records, signal);
  return {
    ...createRunningClusterAccess(state, engine),
    nodes: records.map((node) => {
      const own = security?.get(node.address);
      // Talos omits the field if it is false.
      return {
        ...toMatchedNode(node),
        version: getTalosVersion(node),
        bootsWithUki: own ? own.bootedWithUki === true : undefined,
      };
    }),
    unread: records
      .filter((node) => getTalosVersion(node) === null)
      .map((node) => `${nodeName(node)}: ${node.contact.error?.message ?? 'its Talos version is unknown'}`),
  };
}

/** This always uses a local talosctl, because one on a jump host cannot read the folder's files. */
function createConvertTools({ settings, program }: ClusterSetup, signal: AbortSignal): Omit<ConvertTools, 'isQuick'> {
  const own = settings.jumpHost?.mode === 'remote' ? {} : settings.talosctlPerMinor;
  const version = { status: 'loading' } as const;
  const programs = [
    { path: program.file, minor: null, version },
    ...Object.entries(own).map(([minor, file]) => ({ path: file, minor, version })),
  ];
  return {
    run: runLocalProgram,
    signal,
    publicKeyOf: getCertificatePublicKey,
    talosctlFor(talos) {
      const { path, minor } = chooseTalosctl(talos, programs);
      return minor === null ? program : { file: path, leadingArguments: [], environment: {} };
    },
  };
}

export interface PreparedConversion {
  readonly shown: ConversionReport;
  /** Returns the files to be changed whose current content is not in the last commit. */
  uncommitted(): Promise<readonly string[]>;
  /**
   * Writes all the files or none, and returns the paths of the backups.
   * @param copied - the files to back up
   * @throws AppError if a file has changed since it was read, or a file system error
   */
  write(copied: readonly string[]): Promise<readonly string[]>;
}

/** Saves the nodes' state for comparison after the reboot. If that fails, `convert --verify` saves it later. */
async function saveBaselines(engine: Engine, { stateFolder }: ClusterSetup, { machines }: Conversion): Promise<void> {
  const nodes = selectNodes(engine.store.getState().nodes);
  const changed = nodes.filter((node) =>
    machines.some(({ name, refused }) => name === nodeName(node) && refused === null),
  );
  await saveDerivedState(engine, stateFolder, changed).catch(() => {});
}

interface ConversionOptions {
  /** The subsystems that the user named, or null for all. */
  readonly only?: readonly string[] | null;
  /** If this is omitted, the folder is searched for. */
  readonly folder?: string;
  /** If true, talosctl does not validate the results, so this only shows what could be converted. */
  readonly isQuick?: boolean;
}

/**
 * Reads the user's folder and plans its conversion. Nothing is written yet.
 * @param machines - the engine of the running cluster, or the version to assume for all machines without reading them
 * @throws AppError if there is no folder or it has nothing to convert
 */
export async function prepareConversion(
  setup: ClusterSetup,
  machines: Engine | { readonly version: string },
  { only = null, folder: known, isQuick = false }: ConversionOptions = {},
): Promise<PreparedConversion> {
  const { signal } = new AbortController();
  const tools = createConvertTools(setup, signal);
  const folder = known ?? (await findFolderPath(setup, signal));
  const machineInfo: ConversionMachines =
    'version' in machines
      ? { nodes: machines, readConfig: async () => notContactedResult, unread: [] }
      : await readConversionMachines(machines, signal);
  const { nodes } = machineInfo;
  const version = 'version' in nodes ? nodes.version : (nodes[0]?.version ?? null);
  const source = await readSourceFolder(folder, {
    ...machineInfo,
    answers: await buildFolderOptions(setup, false).answers?.read(folder),
    tools: { talosctl: tools.talosctlFor(version), run: tools.run, signal },
  });
  const conversion = await planFolderConversion(source, only, { ...tools, isQuick });
  const changes = listChangedFiles(conversion).flatMap(({ change }) => change ?? []);
  const others = changes.length > 0 && !isQuick ? await findOldTalosctlPins(folder, firstMinorWith.allDocuments) : [];
  return {
    shown: { ...conversion, folder, others, unread: machineInfo.unread },
    uncommitted: () => findUncommittedFiles(changes, runLocalProgram, signal),
    async write(copied) {
      const copies = await writeConvertedFiles(changes, copied, setup.stateFolder);
      if ('store' in machines) await saveBaselines(machines, setup, conversion);
      return copies;
    },
  };
}
