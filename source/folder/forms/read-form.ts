import path from 'node:path';
import type { Difference } from '../../domain/drift/difference.ts';
import type {
  FolderConfiguration,
  FolderNote,
  FolderPlace,
  FolderReading,
  MissingPart,
} from '../../domain/drift/drift-state.ts';
import { getConfigurationFacts } from '../../domain/drift/facts-of.ts';
import { deletionsIn, withOpenFields } from '../../domain/drift/layers.ts';
import { userKey } from '../../domain/own-keys.ts';
import { isRunningNodeCalled, type RunningCluster, type RunningNode } from '../running.ts';
import { allowIt, lineInPatch, missingBy, withoutDocuments } from '../whole.ts';
import type { WrittenIn } from '../written-values.ts';
import type { FolderForm, FormNode } from './form.ts';
import { findToolSetting } from './layer.ts';
import { readForm, readFormFiles } from './registry.ts';
import {
  type FormTools,
  type Outputs,
  type RenderJob,
  type RenderOutput,
  renderForm,
  wouldPromptUser,
} from './render-form.ts';

const placeText = ({ file, line }: FolderPlace): string => `${file}:${line}`;

/** Locates a difference in the last patch that has the field, else in the tool's own field, else at the machine's entry. */
const createDifferenceLocator =
  (node: FormNode) =>
  (difference: Difference): FolderPlace => {
    for (const layer of node.layers.toReversed()) {
      const line = lineInPatch(layer, difference);
      if (line !== null) return { file: layer.file, line };
    }
    const subject = findToolSetting(difference);
    return (subject && node.own[subject]) ?? node.place;
  };

/** Strips the domain, unless the node is named by its IP address. */
const getShortHostname = ({ name }: FormNode): string =>
  /^[\d.]+$|:/.test(name) ? name : (name.split('.', 1)[0] ?? '');

/** Keeps only the values that certainly apply, because an unreadable patch may override earlier ones. */
const certainLayers = ({ layers }: FormNode): FolderConfiguration['layers'] =>
  layers.map(({ documents }, index) =>
    withOpenFields(documents, new Set(layers.slice(index + 1).flatMap(({ sets }) => [...sets]))),
  );

/** Returns the fields that patches may set beyond their readable parts, unless a patch is entirely unreadable. */
const alsoSetBy = ({ layers }: FormNode): Pick<FolderConfiguration, 'alsoSet'> =>
  layers.some(({ isUnread }) => isUnread) ? {} : { alsoSet: new Set(layers.flatMap(({ sets }) => [...sets])) };

/** Matches a folder entry to a running machine by name, or by address if the machine has been renamed. */
function runningFor(node: FormNode, form: FolderForm, running: readonly RunningNode[]): RunningNode | undefined {
  if (node.isForRole) return undefined;
  const others = form.nodes.filter((one) => one !== node);
  return (
    running.find((one) => isRunningNodeCalled(one, getShortHostname(node))) ??
    running.find(
      ({ address, addresses = [], ...one }) =>
        node.addresses.some((own) => own === address || addresses.includes(own)) &&
        !others.some((other) => isRunningNodeCalled({ address, ...one }, getShortHostname(other))),
    )
  );
}

const outputFor = (node: FormNode, outputs: readonly RenderOutput[]): RenderOutput | undefined =>
  outputs.find(({ name, documents }) => name === node.id || getConfigurationFacts(documents).hostname === node.name) ??
  outputs.find(({ name }) => name.endsWith(`-${node.name}`));

function renamed(node: FormNode, { hostname, address }: RunningNode): readonly FolderNote[] {
  if (node.isNameHidden) return [];
  if (hostname === null || isRunningNodeCalled({ hostname, address, role: null }, getShortHostname(node))) return [];
  return [
    {
      ...node.place,
      reason: `${node.name} is called ${hostname} in the cluster`,
      next: 'Correct the name here, or the next apply gives the machine its old one.',
    },
  ];
}

interface FormEntries {
  readonly entries: readonly FolderConfiguration[];
  readonly notes: readonly FolderNote[];
  /** Maps each running machine's address to its entry in the folder. */
  readonly machines: ReadonlyMap<string, FormNode>;
}

/**
 * Builds each machine's configuration: complete if the folder's tool generated it, else only the readable parts.
 * @param missing - the reason why the tool generated no configuration
 */
function formEntries(
  form: FolderForm,
  outputs: readonly RenderOutput[],
  running: readonly RunningNode[],
  missing: MissingPart,
): FormEntries {
  // A template for a role that the cluster does not have, e.g. workers, is not reported as a missing node.
  const used = form.nodes.filter(
    ({ isForRole, role }) => !isForRole || running.length === 0 || running.some((one) => one.role === role),
  );
  // Entries with hidden names are skipped if there is output, because the output has the real names.
  const named = used.filter(({ isNameHidden }) => !isNameHidden || outputs.length === 0);
  const made = named.map((node): FormEntries => {
    const machine = runningFor(node, form, running);
    const output = outputFor(node, outputs);
    const its = {
      file: machine ? placeText(node.place) : `${placeText(node.place)} (${node.name})`,
      hostname: machine || node.isForRole ? null : node.name,
      addresses: machine ? [machine.address] : [],
      place: node.place,
      locate: createDifferenceLocator(node),
    };
    const entry = output
      ? {
          ...getConfigurationFacts(output.documents),
          documents: output.documents,
          ...its,
          deletes: deletionsIn(node.layers.flatMap(({ documents }) => documents)),
        }
      : {
          ...withoutDocuments(its),
          role: node.role,
          layers: certainLayers(node) ?? [],
          ...(form.program.addsNothing && alsoSetBy(node)),
          wanted: node.wanted,
          missing,
        };
    return {
      entries: [entry],
      notes: machine ? renamed(node, machine) : [],
      machines: new Map(machine ? [[machine.address, node]] : []),
    };
  });
  const known = new Set(form.nodes.map((node) => (node.isNameHidden ? undefined : outputFor(node, outputs))));
  const others = outputs
    .filter((output) => !known.has(output))
    .map(({ name, documents }) => ({ ...getConfigurationFacts(documents), file: name, documents }));
  return {
    entries: [...made.flatMap(({ entries }) => entries), ...others],
    notes: made.flatMap(({ notes }) => notes),
    machines: new Map(made.flatMap(({ machines }) => [...machines])),
  };
}

interface FormOptions extends FormTools {
  isTrusted(folder: string, command: readonly string[]): Promise<boolean>;
  /** Returns true if the program is installed on this computer. */
  isInstalled(file: string): boolean;
  /** Returns true if the user is waiting for the result, in which case the tool may prompt for input. */
  isWanted(): boolean;
}

const nothing: Outputs = { outputs: [], mistakes: [] };

/** Explains why the folder's tool is not run now. */
interface Idle {
  readonly missing: MissingPart;
  readonly notes: readonly FolderNote[];
  /** This is the tool's command, set if it only lacks the user's permission. */
  readonly asks?: readonly string[];
}

function idle({ nodes, program }: FolderForm, blocker: string, next: string): Idle {
  const reason = `${program.command[0]} ${blocker}`;
  const file = nodes[0]?.place.file ?? '';
  const note = { file, line: null, reason: `${reason}: only what can be read without it is compared`, next };
  return { missing: { reason, next, reportedAt: file }, notes: [note] };
}

async function findRenderBlocker(job: RenderJob, options: FormOptions): Promise<Idle | null> {
  const { form, folder } = job;
  const { command, refusal } = form.program;
  const [name = ''] = command;
  if (refusal) return { missing: missingBy(refusal), notes: [refusal] };
  if (!options.isInstalled(name)) {
    const next =
      'Install it, or set another command that prints the configuration of a node: configCommand in config.json.';
    return idle(form, 'is not installed here', next);
  }
  if (!(await options.isTrusted(folder, command))) {
    return {
      missing: { reason: `${name} is not allowed yet`, next: allowIt(name) },
      notes: [],
      asks: command,
    };
  }
  if (options.isWanted() || !wouldPromptUser(job, options)) return null;
  const blocker = 'may ask for a password or a fingerprint, so it is not run in the background';
  return idle(form, blocker, `Press ${userKey('refresh', 'r')} to run it.`);
}

function explainMissingOutput({ program }: FolderForm, [mistake]: Outputs['mistakes']): MissingPart {
  const [name = ''] = program.command;
  if (mistake) return missingBy(mistake);
  return {
    reason: `${name} generates no configuration for it`,
    next: `Run ${name} in the folder to see why.`,
  };
}

/** Encrypted values are not compared. */
const encryptedIn = ({ nodes }: FolderForm): readonly string[] => [
  ...new Set(
    nodes.flatMap(({ layers }) =>
      layers.flatMap(({ file, isEncrypted }) => (isEncrypted ? [`encrypted values of ${file}`] : [])),
    ),
  ),
];

/** Describes where templates have lines that may or may not apply. */
const undecidedIn = ({ nodes }: FolderForm): readonly string[] =>
  nodes.flatMap(({ layers }) =>
    layers.flatMap(({ file, undecidedLine }) =>
      undecidedLine === undefined ? [] : [`conditions and loops of ${file}, from line ${undecidedLine}`],
    ),
  );

/** Machines share patches, so the same entry can occur several times. */
const distinct = <T>(some: readonly T[]): readonly T[] => [
  ...new Map(some.map((one) => [JSON.stringify(one), one])).values(),
];

interface ReadFormFolder {
  readonly reading: FolderReading;
  readonly written: WrittenIn;
}

const writtenIn = (folder: string, form: FolderForm, machines: ReadonlyMap<string, FormNode>): WrittenIn => ({
  place(address, _file, difference) {
    const node = machines.get(address);
    const place = node && createDifferenceLocator(node)(difference);
    return place ? { ...place, file: path.join(folder, place.file) } : null;
  },
  home: (address) => form.home(machines.get(address ?? '') ?? null),
});

/** Reads a tool's folder, running the tool if possible. Returns null for other folders, and throws file system errors. */
export async function readFormFolder(
  folder: string,
  cluster: RunningCluster,
  options: FormOptions,
  signal: AbortSignal,
): Promise<ReadFormFolder | null> {
  const folderFiles = await readFormFiles(folder, signal);
  const form = folderFiles && readForm(folderFiles.files);
  if (!form) return null;
  const job = { folder, form, ...folderFiles };
  const blocker = await findRenderBlocker(job, options);
  const { outputs, mistakes } = blocker ? nothing : await renderForm(job, options, signal);
  const missing = blocker?.missing ?? explainMissingOutput(form, mistakes);
  const { entries, notes, machines } = formEntries(form, outputs, cluster.nodes, missing);
  const unread = form.nodes.flatMap(({ layers }) => layers.flatMap(({ mistake }) => mistake ?? []));
  const isNamed = (file: string, line: number | null): boolean =>
    mistakes.some((one) => one.file === file && one.line === line);
  const reading: FolderReading = {
    kind: 'read',
    path: folder,
    entries,
    mistakes: distinct([...form.mistakes, ...mistakes, ...unread.filter(({ file, line }) => !isNamed(file, line))]),
    notes: distinct([...(blocker?.notes ?? []), ...notes, ...form.notes]),
    given: outputs.length === 0 ? [...encryptedIn(form), ...distinct(undecidedIn(form))] : [],
    ...(blocker?.asks && { asks: blocker.asks }),
  };
  return { reading, written: writtenIn(folder, form, machines) };
}

export const isFormFolder = async (folder: string, signal: AbortSignal): Promise<boolean> => {
  const folderFiles = await readFormFiles(folder, signal);
  return folderFiles !== null && readForm(folderFiles.files) !== null;
};

/** Returns the command that generates the folder's configurations, if it has a tool. File system errors are thrown. */
export async function commandOfForm(folder: string): Promise<readonly string[] | null> {
  const folderFiles = await readFormFiles(folder, new AbortController().signal);
  const command = folderFiles && readForm(folderFiles.files)?.program.command;
  return command?.length ? command : null;
}
