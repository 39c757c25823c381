import { formatNameList, pluralize } from '../domain/base/count-text.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import type { Failure } from '../domain/base/failure.ts';
import { getLastValue, getLoadError } from '../domain/base/loaded.ts';
import { type NodeRecord, nodeName } from '../domain/cluster/nodes/node.ts';
import { listKernelArgs } from '../domain/extensions/edit-schematic.ts';
import { vanillaSchematicId } from '../domain/talos/image-reference.ts';
import { describeSchematicEdits, normalizeExtension, type SchematicEdit } from '../domain/talos/schematic-change.ts';
import type { ExtensionsDraft } from '../state/extensions/draft.ts';
import { selectNodes } from '../state/selectors.ts';
import { exitCodes } from '../text/errors.ts';
import type { DetailLine, SheetRow, SheetSection } from './sheet.ts';
import type { CommandReport, ViewDefinition, ViewInput } from './view.ts';

type ExtensionsInput = ViewInput<ExtensionsDraft>;

/** A row is an extension or a kernel argument that a node has or could have. */
export interface ExtensionRow extends Pick<SchematicEdit, 'kind' | 'name'> {
  readonly key: string;
  readonly description: string;
  /** These nodes have the extension or argument. */
  readonly on: readonly NodeRecord[];
  readonly edit: SchematicEdit | null;
}

const getDisplayName = ({ kind, name }: Pick<SchematicEdit, 'kind' | 'name'>): string =>
  kind === 'extension' ? normalizeExtension(name) : name;

export const getExtensionKey = (edit: Pick<SchematicEdit, 'kind' | 'name'>): string =>
  `${edit.kind} ${getDisplayName(edit)}`;

export const listNodesInView = ({ cluster, nodes }: ViewInput<unknown>): readonly NodeRecord[] =>
  selectNodes(cluster.nodes).filter(({ address }) => nodes.includes(address));

/** Returns a node's extensions or kernel arguments, or null if they are unknown. */
function listInstalledNames({ facts }: NodeRecord, kind: SchematicEdit['kind']): readonly string[] | null {
  const read = getLastValue(facts.extensions);
  if (read === null) return null;
  if (kind === 'extension') return read.list.map(({ name }) => `siderolabs/${name}`);
  if (read.contents !== undefined) return listKernelArgs(read.contents);
  return read.schematic === null || read.schematic === vanillaSchematicId ? [] : null;
}

/** Lists the entries that are installed or marked for a change first, then the Image Factory's other extensions. */
function listExtensionRows(input: ExtensionsInput): readonly ExtensionRow[] {
  const { edits, official } = input.viewState;
  const installed = listNodesInView(input).flatMap((node) =>
    (['extension', 'argument'] as const).flatMap((kind) =>
      (listInstalledNames(node, kind) ?? []).map((name) => ({ kind, name, node })),
    ),
  );
  const byKey = Map.groupBy(installed, getExtensionKey);
  const listedByKey = new Map(
    (official ?? []).map((extension) => [getExtensionKey({ ...extension, kind: 'extension' }), extension]),
  );
  const own = [...installed, ...edits].toSorted((a, b) => b.kind.localeCompare(a.kind) || a.name.localeCompare(b.name));
  const all = [...own, ...(official ?? []).map(({ name }) => ({ kind: 'extension' as const, name }))];
  return [...new Map(all.map((extensionEdit) => [getExtensionKey(extensionEdit), extensionEdit]))].map(
    ([key, { kind, name }]) => ({
      key,
      kind,
      name,
      description: kind === 'argument' ? 'kernel argument' : (listedByKey.get(key)?.description ?? ''),
      on: (byKey.get(key) ?? []).map(({ node }) => node),
      edit: edits.find((edit) => getExtensionKey(edit) === key) ?? null,
    }),
  );
}

/** Above this many nodes, nodes with the same schematic share a column. */
const maxUngroupedNodes = 5;

function groupNodesIntoColumns(nodes: readonly NodeRecord[]): readonly (readonly NodeRecord[])[] {
  const keyOf = ({ address, facts }: NodeRecord): string => {
    const read = getLastValue(facts.extensions);
    return nodes.length <= maxUngroupedNodes ? address : `${read?.schematic} ${read?.list.map(({ name }) => name)}`;
  };
  return [...Map.groupBy(nodes, keyOf).values()];
}

function installStatusCell({ kind, on, edit }: ExtensionRow, [node]: readonly NodeRecord[]): string {
  if (!node || listInstalledNames(node, kind) === null) return '?';
  const isInstalled = on.includes(node);
  if (edit && edit.isAdded !== isInstalled) return edit.isAdded ? '+ add' : '- remove';
  return isInstalled ? '✔' : '–';
}

function extensionDetails({ description, on, kind, key }: ExtensionRow): readonly DetailLine[] {
  const getVersion = ({ facts }: NodeRecord) =>
    getLastValue(facts.extensions)?.list.find(({ name }) => getExtensionKey({ kind, name }) === key)?.version ?? '';
  const installations = [...Map.groupBy(on, getVersion)].map(
    ([version, nodes]) => `${formatNameList(nodes.map(nodeName))}${version && ` (${version})`}`,
  );
  return [
    ...(description === '' ? [] : [{ label: 'what', text: description }]),
    { label: 'installed', text: `on ${installations.join('; ') || 'no node'}` },
  ];
}

function buildExtensionsTable(input: ExtensionsInput): SheetSection {
  const groups = groupNodesIntoColumns(listNodesInView(input));
  const titleOf = ([first, ...others]: readonly NodeRecord[]): string =>
    `${first ? nodeName(first) : ''}${others.length > 0 ? ` +${others.length}` : ''}`;
  const toRow = (row: ExtensionRow): SheetRow => ({
    key: row.key,
    cells: [getDisplayName(row), ...groups.map((group) => installStatusCell(row, group)), row.description],
    tone: row.edit ? 'warning' : 'plain',
    details: () => extensionDetails(row),
  });
  const rows = listExtensionRows(input);
  const columns: SheetSection['columns'] = [
    { title: 'NAME', max: 42, isName: true },
    ...groups.map((group, at) => ({ title: titleOf(group), max: 18, dropOrder: at + 1 })),
    {
      title: rows.some(({ description }) => description !== '') ? 'DESCRIPTION' : '',
      grows: true,
      min: 11,
      dropOrder: groups.length + 1,
    },
  ];
  return { key: 'extensions', columns, rows: rows.map(toRow), none: 'no extensions or kernel arguments' };
}

function buildDraftRemark({ isAsking, problem, edits }: ExtensionsDraft): DetailLine {
  if (isAsking) return { label: null, text: '… waiting for the Image Factory', tone: 'dim' };
  if (problem !== null) return { label: null, text: `✖ ${problem}`, tone: 'blocked' };
  if (edits.length > 0)
    return { label: null, text: `marked: ${describeSchematicEdits(edits)} · ↵ shows the new schematics` };
  const text =
    'A schematic lists the extensions and kernel arguments of an image. To change it, a node installs a new image and reboots.';
  return { label: null, text, tone: 'dim' };
}

const listUnreadNodes = (input: ExtensionsInput): readonly NodeRecord[] =>
  listNodesInView(input).filter((node) => listInstalledNames(node, 'extension') === null);

const getExtensionsFailure = ({ facts, contact }: NodeRecord): Failure =>
  getLoadError(facts.extensions) ?? contact.error ?? { kind: 'timeout', message: 'no response', hint: null };

const toJsonError = ({ kind, message, hint }: Failure): Failure => ({ kind, message, hint });

export const extensionsView: ViewDefinition<ExtensionRow, ExtensionsDraft> & CommandReport<ExtensionsDraft> = {
  title: 'Extensions',
  key: 'I',
  keyName: 'extensions',
  description: 'manage extensions; also shows and changes kernel arguments',
  searchNames: ['extensions', 'extension', 'schematic', 'kernel arguments', 'drivers', 'iscsi', 'nvidia'],
  refresh: 'refresh now',
  rows: listExtensionRows,
  getKey: ({ key }) => key,
  getNodes: () => [],
  getTitle: getDisplayName,
  table: buildExtensionsTable,
  verdict: ({ nodes, cluster }) => ({
    text: `Which extensions do you want on ${pluralize(nodes.length, nodes.length < cluster.nodes.ids.length ? 'marked node' : 'node')}?`,
    mood: 'plain',
  }),
  remarks: ({ viewState }) => [buildDraftRemark(viewState)],
  none: 'no extensions or kernel arguments',
  waiting(input) {
    const unread = listUnreadNodes(input).map(nodeName);
    const text =
      unread.length > 0
        ? `Waiting for ${formatNameList(unread)}.`
        : `No node has an extension. Press ${keyLabel('add-extension', 'a')} to add one.`;
    return [{ label: null, text }];
  },
  actions: [],
  head: () => [],
  sections: (input) => [buildExtensionsTable(input)],
  warnings: (input) =>
    listUnreadNodes(input).map(
      (node) => `the extensions of ${nodeName(node)} could not be read: ${getExtensionsFailure(node).message}`,
    ),
  json: (input) => ({
    nodes: listNodesInView(input).map((node) => ({
      address: node.address,
      name: nodeName(node),
      schematic: getLastValue(node.facts.extensions)?.schematic ?? null,
      extensions: getLastValue(node.facts.extensions)?.list ?? null,
      kernelArguments: listInstalledNames(node, 'argument'),
      ...(listInstalledNames(node, 'extension') === null && { error: toJsonError(getExtensionsFailure(node)) }),
    })),
  }),
  exitCode(input) {
    const unread = listUnreadNodes(input).length;
    if (unread === input.nodes.length) return exitCodes.nothingRead;
    return unread > 0 ? exitCodes.notHealthy : exitCodes.healthy;
  },
};
