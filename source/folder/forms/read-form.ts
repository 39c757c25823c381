import { keyLabel } from '../../domain/base/custom-keys.ts';
import { keepLastByKey } from '../../domain/base/order.ts';
import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import type { ConfigDifference } from '../../domain/drift/difference.ts';
import type {
  FolderConfig,
  FolderLocation,
  FolderNote,
  FolderReading,
  PartialReadReason,
} from '../../domain/drift/drift-state.ts';
import { findMachinesByName } from '../../domain/drift/match-nodes.ts';
import { listDeletions, withPlaceholderFields } from '../../domain/drift/merge-patches.ts';
import type { SourceLocator } from '../cluster-values.ts';
import {
  createEmptyEntry,
  formatTrustRemedy,
  locateInPatches,
  toPartialReadReason,
  withUnassignedFiles,
} from '../complete-configs.ts';
import { isPatchDocument } from '../loose-files/find-patches.ts';
import { matchesNodeNameOrAddress, type RunningCluster, type RunningNode } from '../running-cluster.ts';
import type { ParsedToolFolder, TextsByPath, ToolFolderNode } from './form.ts';
import { asPlainTemplate, findToolSetting, type PatchLayer, parseLayer } from './layer.ts';
import { parseToolFolder, readToolFolderFiles } from './registry.ts';
import {
  type RenderJob,
  type RenderOutput,
  type RenderResult,
  renderToolFolder,
  type ToolRenderContext,
  wouldPromptUser,
} from './render-form.ts';

const formatLocation = ({ file, line }: FolderLocation): string => `${file}:${line}`;

/** Locates a difference in the last patch that has the field, else in the tool's own field, else at the machine's entry. */
const createDifferenceLocator =
  (node: ToolFolderNode) =>
  (difference: ConfigDifference): FolderLocation => {
    const subject = findToolSetting(difference);
    return locateInPatches(node.layers, difference) ?? (subject && node.own[subject]) ?? node.place;
  };

/** Keeps only the values that certainly apply, because an unreadable patch may override earlier ones. */
const getCertainLayers = ({ layers }: ToolFolderNode): FolderConfig['layers'] =>
  layers.map(({ documents }, index) =>
    withPlaceholderFields(documents, new Set(layers.slice(index + 1).flatMap(({ sets }) => [...sets]))),
  );

/** Returns the fields that patches may set conditionally. The result is empty if any patch is entirely unreadable. */
const getPossiblySetFields = ({ layers }: ToolFolderNode): Pick<FolderConfig, 'alsoSet'> =>
  layers.some(({ isUnread }) => isUnread) ? {} : { alsoSet: new Set(layers.flatMap(({ sets }) => [...sets])) };

/** Matches a folder entry to a running machine by name, or by address if the machine has been renamed. */
function findRunningNode(
  node: ToolFolderNode,
  form: ParsedToolFolder,
  running: readonly RunningNode[],
): RunningNode | undefined {
  if (node.isForRole) return undefined;
  const others = form.nodes.filter((folderNode) => folderNode !== node);
  const named = findMachinesByName(running, node.name);
  if (named.length === 1) return named[0];
  return (named.length > 0 ? named : running).find(
    (machine) =>
      node.addresses.some((own) => own === machine.address || machine.addresses?.includes(own)) &&
      (named.length > 0 || !others.some((other) => findMachinesByName(running, other.name).includes(machine))),
  );
}

const findNodeOutput = (node: ToolFolderNode, outputs: readonly RenderOutput[]): RenderOutput | undefined =>
  outputs.find(({ name, documents }) => name === node.id || getConfigFacts(documents).hostname === node.name) ??
  outputs.find(({ name }) => name.endsWith(`-${node.name}`));

function listRenamedNodeNotes(node: ToolFolderNode, { hostname, address }: RunningNode): readonly FolderNote[] {
  if (node.isNameHidden) return [];
  if (hostname === null || matchesNodeNameOrAddress({ hostname, address, role: null }, node.name)) return [];
  return [
    {
      ...node.place,
      reason: `${node.name} is called ${hostname} in the cluster`,
      next: 'Correct the name here, or the next apply gives the machine its old one.',
    },
  ];
}

interface ToolFolderEntries {
  readonly entries: readonly FolderConfig[];
  readonly notes: readonly FolderNote[];
  /** Maps each running machine's address to its entry in the folder. */
  readonly machines: ReadonlyMap<string, ToolFolderNode>;
}

/**
 * Builds each machine's configuration: complete if the folder's tool generated it, else only the readable parts.
 * @param missing - the reason why the tool generated no configuration
 */
function buildFolderEntries(
  form: ParsedToolFolder,
  outputs: readonly RenderOutput[],
  running: readonly RunningNode[],
  missing: PartialReadReason,
): ToolFolderEntries {
  // A template for a role that the cluster does not have, e.g. workers, is not reported as a missing node.
  const used = form.nodes.filter(
    ({ isForRole, role }) => !isForRole || running.length === 0 || running.some((node) => node.role === role),
  );
  // Entries with hidden names are skipped if there is output, because the output has the real names.
  const named = used.filter(({ isNameHidden }) => !isNameHidden || outputs.length === 0);
  const results = named.map((node): ToolFolderEntries => {
    const machine = findRunningNode(node, form, running);
    const output = findNodeOutput(node, outputs);
    const origin = {
      file: machine ? formatLocation(node.place) : `${formatLocation(node.place)} (${node.name})`,
      hostname: machine || node.isForRole ? null : node.name,
      addresses: machine ? [machine.address] : [],
      place: node.place,
      locate: createDifferenceLocator(node),
    };
    const entry = output
      ? {
          ...getConfigFacts(output.documents),
          documents: output.documents,
          ...origin,
          deletes: listDeletions(node.layers.flatMap(({ documents }) => documents)),
        }
      : {
          ...createEmptyEntry(origin),
          role: node.role,
          layers: getCertainLayers(node) ?? [],
          ...(form.program.addsNothing && getPossiblySetFields(node)),
          wanted: node.wanted,
          missing,
        };
    return {
      entries: [entry],
      notes: machine ? listRenamedNodeNotes(node, machine) : [],
      machines: new Map(machine ? [[machine.address, node]] : []),
    };
  });
  const known = new Set(form.nodes.map((node) => (node.isNameHidden ? undefined : findNodeOutput(node, outputs))));
  const others = outputs
    .filter((output) => !known.has(output))
    .map(({ name, documents }) => ({ ...getConfigFacts(documents), file: name, documents }));
  return {
    entries: [...results.flatMap(({ entries }) => entries), ...others],
    notes: results.flatMap(({ notes }) => notes),
    machines: new Map(results.flatMap(({ machines }) => [...machines])),
  };
}

interface ToolFolderOptions extends ToolRenderContext {
  isTrusted(folder: string, command: readonly string[]): Promise<boolean>;
  isInstalled(file: string): boolean;
  /** Returns true if the user is waiting for the result, in which case the tool may prompt for input. */
  isWanted(): boolean;
}

const emptyRenderResult: RenderResult = { outputs: [], fileErrors: [] };

/** Explains why the folder's tool is not run now. */
interface RenderBlocker {
  readonly missing: PartialReadReason;
  readonly notes: readonly FolderNote[];
  /** The tool's command. It is set if the only obstacle is that the user has not allowed it yet. */
  readonly untrustedCommand?: readonly string[];
}

function createRenderBlocker({ nodes, program }: ParsedToolFolder, blocker: string, next: string): RenderBlocker {
  const reason = `${program.command[0]} ${blocker}`;
  const file = nodes[0]?.place.file ?? '';
  const note = { file, line: null, reason: `${reason}: only what can be read without it is compared`, next };
  return { missing: { reason, next, reportedAt: file }, notes: [note] };
}

async function findRenderBlocker(job: RenderJob, options: ToolFolderOptions): Promise<RenderBlocker | null> {
  const { form, folder } = job;
  const { command, refusal } = form.program;
  const [name = ''] = command;
  if (refusal) return { missing: toPartialReadReason(refusal), notes: [refusal] };
  if (!options.isInstalled(name)) {
    const next =
      'Install it, or set another command that prints the configuration of a node: configCommand in config.json.';
    return createRenderBlocker(form, 'is not installed here', next);
  }
  if (!(await options.isTrusted(folder, command))) {
    return {
      missing: { reason: `${name} is not allowed yet`, next: formatTrustRemedy(name) },
      notes: [],
      untrustedCommand: command,
    };
  }
  if (options.isWanted() || !wouldPromptUser(job, options)) return null;
  const blocker = 'may ask for a password or a fingerprint, so it is not run in the background';
  return createRenderBlocker(form, blocker, `Press ${keyLabel('refresh', 'r')} to run it.`);
}

function explainMissingOutput(
  { program }: ParsedToolFolder,
  [fileError]: RenderResult['fileErrors'],
): PartialReadReason {
  const [name = ''] = program.command;
  if (fileError) return toPartialReadReason(fileError);
  return {
    reason: `${name} generates no configuration for it`,
    next: `Run ${name} in the folder to see why.`,
  };
}

/** Lists the encrypted files, to tell the user that their values are not compared. */
const describeEncryptedFiles = ({ nodes }: ParsedToolFolder): readonly string[] => [
  ...new Set(
    nodes.flatMap(({ layers }) =>
      layers.flatMap(({ file, isEncrypted }) => (isEncrypted ? [`encrypted values of ${file}`] : [])),
    ),
  ),
];

/** Describes where templates have lines that may or may not apply. */
const describeUndecidedBlocks = ({ nodes }: ParsedToolFolder): readonly string[] =>
  nodes.flatMap(({ layers }) =>
    layers.flatMap(({ file, undecidedLine }) =>
      undecidedLine === undefined ? [] : [`conditions and loops of ${file}, from line ${undecidedLine}`],
    ),
  );

/** Patches that the tool gives to no machine. Complete configurations are its output, and charts include their own files. */
function listUnassignedPatches({ nodes, notes }: ParsedToolFolder, files: TextsByPath): readonly PatchLayer[] {
  const used = new Set([...notes, ...nodes.flatMap(({ layers, place }) => [place, ...layers])].map(({ file }) => file));
  return [...files]
    .filter(([file, text]) => /\.ya?ml$/i.test(file) && !used.has(file) && !text.includes('{{'))
    .filter(([file]) => !/^(?:_out|output|clusterconfig)\//.test(file))
    .map(([file, text]) => parseLayer(file, asPlainTemplate(text), text))
    .filter(({ documents }) => documents.some(isPatchDocument) && getConfigFacts(documents).role === null);
}

/** Machines share patches, so the same entry can occur several times. */
const uniqueByJson = <T>(items: readonly T[]): readonly T[] => keepLastByKey(items, JSON.stringify);

const createSourceLocator = (form: ParsedToolFolder, machines: ReadonlyMap<string, ToolFolderNode>): SourceLocator => ({
  home: (address) => form.home(machines.get(address ?? '') ?? null),
});

/** Reads a tool's folder, running the tool if possible. Returns null for other folders, and throws file system errors. */
export async function readToolFolderConfigs(
  folder: string,
  cluster: RunningCluster,
  options: ToolFolderOptions,
  signal: AbortSignal,
) {
  const folderFiles = await readToolFolderFiles(folder, signal);
  const form = folderFiles && parseToolFolder(folderFiles.files);
  if (!form) return null;
  const job = { folder, form, ...folderFiles };
  const blocker = await findRenderBlocker(job, options);
  const { outputs, fileErrors } = blocker ? emptyRenderResult : await renderToolFolder(job, options, signal);
  const missing = blocker?.missing ?? explainMissingOutput(form, fileErrors);
  const { entries, notes, machines } = withUnassignedFiles(
    buildFolderEntries(form, outputs, cluster.nodes, missing),
    listUnassignedPatches(form, folderFiles.files),
    'Add it to the patches of a node, or move it out of the folder.',
  );
  const unread = form.nodes.flatMap(({ layers }) => layers.flatMap(({ fileError }) => fileError ?? []));
  const isNamed = (file: string, line: number | null): boolean =>
    fileErrors.some((error) => error.file === file && error.line === line);
  const reading: FolderReading = {
    kind: 'read',
    path: folder,
    entries,
    fileErrors: uniqueByJson([
      ...form.fileErrors,
      ...fileErrors,
      ...unread.filter(({ file, line }) => !isNamed(file, line)),
    ]),
    notes: uniqueByJson([...(blocker?.notes ?? []), ...notes, ...form.notes]),
    given:
      outputs.length === 0 ? [...describeEncryptedFiles(form), ...uniqueByJson(describeUndecidedBlocks(form))] : [],
    ...(blocker?.untrustedCommand && { untrustedCommand: blocker.untrustedCommand }),
  };
  return { reading, written: createSourceLocator(form, machines) };
}

export const isToolFolder = async (folder: string, signal: AbortSignal): Promise<boolean> => {
  const folderFiles = await readToolFolderFiles(folder, signal);
  return folderFiles !== null && parseToolFolder(folderFiles.files) !== null;
};

/** Returns the command that generates the folder's configurations, if it has a tool. File system errors are thrown. */
export async function getGeneratorCommand(folder: string): Promise<readonly string[] | null> {
  const folderFiles = await readToolFolderFiles(folder, new AbortController().signal);
  const command = folderFiles && parseToolFolder(folderFiles.files)?.program.command;
  return command?.length ? command : null;
}
