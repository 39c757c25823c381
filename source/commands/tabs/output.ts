import { formatNameList } from '../../domain/base/count-text.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { getLastValue, getLoadError, loadingState } from '../../domain/base/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { getStoredReading, type TabsState } from '../../state/tabs/tab-store.ts';
import { formatPlainTable } from '../../text/width.ts';
import { getFailureAdvice } from '../../views/format.ts';
import type { Sheet, SheetRow, SheetSection } from '../../views/sheet.ts';
import { readingCommandText } from '../../views/tabs/reading-requests.ts';
import type { TabChoices, TabDefinition, TabInput } from '../../views/tabs/tab.ts';
import { toIncompleteField } from '../shared/missing-nodes.ts';
import { type CommandOutput, exitCodeForReadNodes, formatJson } from '../shared/print.ts';
import type { TabRequest } from './request.ts';

export interface LoadedTabRequest extends TabRequest {
  readonly definition: TabDefinition;
}

export interface NodeTabReadings {
  readonly node: NodeRecord;
  readonly state: TabsState;
}

function toTabInput(
  { node, state }: NodeTabReadings,
  cluster: ClusterState,
  choices: TabChoices,
  now: number,
): TabInput {
  return {
    node,
    cluster,
    choices,
    read: (reading, words) => getStoredReading(state, reading, words),
    now,
  };
}

/** Returns all sections of the tab, or only the one that the command asks for. */
function selectPrintedSections({ sections }: Sheet, { section }: TabRequest): readonly SheetSection[] {
  return section === null ? sections : sections.filter(({ key }) => key === section);
}

/** Returns the keys of the parts that the requested section needs, or null if the whole tab is requested. */
export function getSectionReadingKeys(
  command: LoadedTabRequest,
  node: NodeRecord,
  cluster: ClusterState,
): ReadonlySet<string> | null {
  if (command.section === null) return null;
  const unread: NodeTabReadings = { node, state: { address: node.address, readings: {} } };
  const sheet = command.definition.sheet(toTabInput(unread, cluster, command.choices, cluster.clock));
  return new Set(selectPrintedSections(sheet, command).flatMap(({ from = [] }) => from));
}

interface ReadingFailure extends Failure {
  /** The failed request, e.g. "get links" or "read /proc/loadavg". */
  readonly request: string;
  /** The part's key as space-separated words, e.g. "get links". */
  readonly part: string;
}

const isNodeRead = ({ state }: NodeTabReadings): boolean => {
  const readings = Object.values(state.readings);
  return readings.length === 0 || readings.some(({ loaded }) => getLastValue(loaded) !== null);
};

/** These errors come from an outdated talosctl, not from an outdated node. */
const outdatedTalosctlPattern = /unknown (command|flag|shorthand)/;

/** Lists the parts that failed. Parts that the node's Talos version lacks are included only if all parts are such. */
function listReadingFailures(node: NodeTabReadings): readonly ReadingFailure[] {
  const all = Object.entries(node.state.readings).flatMap(([key, { loaded }]): readonly ReadingFailure[] => {
    const error = getLoadError(loaded);
    const words: readonly string[] = JSON.parse(key);
    return error
      ? [
          {
            part: words.join(' '),
            request: readingCommandText(key),
            ...error,
            hint: getFailureAdvice(error, node.node),
          },
        ]
      : [];
  });
  const known = all.filter(({ kind, message }) => kind !== 'unimplemented' || outdatedTalosctlPattern.test(message));
  return known.length > 0 || isNodeRead(node) ? known : all;
}

function getExitCode(nodes: readonly NodeTabReadings[]): number {
  const code = exitCodeForReadNodes(nodes.map((node) => ({ isRead: isNodeRead(node) })));
  return code === 0 && nodes.some((node) => listReadingFailures(node).length > 0) ? 1 : code;
}

/** Returns true for a section that is plain text rather than a table, such as a configuration or a resource. */
const isPlainTextSection = ({ columns }: SheetSection): boolean => columns.length === 1 && columns[0]?.title === '';

const indentTreeRow = ({ cells, depth = 0 }: SheetRow): readonly string[] =>
  cells.map((cell, at) => (at === 0 ? `${'  '.repeat(depth)}${cell}` : cell));

interface NodeSection {
  readonly name: string;
  readonly section: SheetSection;
}

function mergedSectionLines(sections: readonly NodeSection[]): readonly string[] {
  const [first] = sections;
  if (!first) return [];
  if (isPlainTextSection(first.section)) {
    if (sections.every(({ section }) => section.rows.length === 0)) return emptySectionLines(sections);
    // The output is valid YAML, with one document per node.
    return sections.flatMap(({ name, section }, at) => [
      ...(at === 0 ? [] : ['---']),
      ...(sections.length === 1 ? [] : [`# ${name}`]),
      ...section.rows.map(({ cells }) => cells[0] ?? ''),
    ]);
  }
  const titles = first.section.columns.map(({ title }) => title);
  if (first.section.isOfAll) return formatPlainTable([titles, ...first.section.rows.map(({ cells }) => cells)]);
  const header = ['NODE', ...titles];
  const rows = sections.flatMap(({ name, section }) =>
    section.rows.map((row) => [name, ...(isTreeSection(section) ? indentTreeRow(row) : row.cells)]),
  );
  return rows.length === 0 ? emptySectionLines(sections) : formatPlainTable([header, ...rows]);
}

/** The placeholder text is printed only once if it is the same for every node. */
function emptySectionLines(sections: readonly NodeSection[]): readonly string[] {
  const words = [...new Set(sections.map(({ section }) => section.none ?? ''))];
  return words.length === 1 ? words : formatPlainTable(sections.map(({ name, section }) => [name, section.none ?? '']));
}

const isTreeSection = ({ rows }: SheetSection): boolean => rows.some(({ depth = 0 }) => depth > 0);

/** Each failure reason is listed once, because a node that is down fails for every part. */
function nodeFailureMessages(node: NodeTabReadings): readonly string[] {
  const same = Map.groupBy(listReadingFailures(node), ({ message }) => message);
  return [...same].map(([message, failures]) => {
    const parts = formatNameList(failures.map(({ request }) => request));
    const hint = failures[0]?.hint ?? null;
    const what = isNodeRead(node) ? `${parts} could not be read` : 'could not be read';
    return `${what}: ${message}${hint === null ? '' : `\n→ ${hint}`}`;
  });
}

/** Nodes that share a failure are counted instead of named if they are a majority and more than this many. */
const maxListedNodeNames = 10;

/** Nodes are grouped by failure reason, because a role without permission affects all of them. */
function groupedFailureMessages(nodes: readonly NodeTabReadings[]): readonly string[] {
  const notes = nodes.flatMap((node) => nodeFailureMessages(node).map((note) => ({ name: nodeName(node.node), note })));
  return [...Map.groupBy(notes, ({ note }) => note)].map(([note, same]) => {
    const isMajority = same.length > maxListedNodeNames && same.length > nodes.length / 2;
    const subject = isMajority ? `${same.length} of ${nodes.length} nodes` : same.map(({ name }) => name).join(', ');
    return `${subject}: ${note}`;
  });
}

/** Returns true for a section built from the cluster state alone, which can be shown even if the node's tab failed. */
const isFromClusterState = ({ from = [], isOfAll }: SheetSection): boolean => from.length === 0 && !isOfAll;

/** "No disks" would be wrong if the disks could not be read. The reason is printed below the tables. */
function withFailurePlaceholder(section: SheetSection, { state }: NodeTabReadings): SheetSection {
  const errors = (section.from ?? []).map((key) => getLoadError(state.readings[key]?.loaded ?? loadingState));
  const [main] = errors;
  if (main?.kind === 'unimplemented') return { ...section, none: `– ${main.message}` };
  const isReadable = !errors.some((error) => error !== null && error.kind !== 'unimplemented');
  return isReadable ? section : { ...section, none: '– could not be read' };
}

/** Prints one table per section, with a node column, followed by what could not be read. */
export function buildTabTextOutput(
  nodes: readonly NodeTabReadings[],
  command: LoadedTabRequest,
  cluster: ClusterState,
  now: number,
): CommandOutput {
  const nodeSections = nodes.flatMap((node): readonly NodeSection[] => {
    const sheet = command.definition.sheet(toTabInput(node, cluster, command.choices, now));
    return selectPrintedSections(sheet, command)
      .filter((section) => isNodeRead(node) || isFromClusterState(section))
      .map((section) => ({ name: nodeName(node.node), section: withFailurePlaceholder(section, node) }));
  });
  const sections = [...Map.groupBy(nodeSections, ({ section }) => section.key).values()];
  const tables = sections.flatMap((same, at) => {
    const title = sections.length === 1 ? null : (same[0]?.section.title ?? null);
    return [...(at === 0 ? [] : ['']), ...(title === null ? [] : [title]), ...mergedSectionLines(same)];
  });
  const notes = groupedFailureMessages(nodes);
  const lines = [...tables, ...(notes.length > 0 && tables.length > 0 ? [''] : []), ...notes];
  return { text: `${lines.join('\n')}\n`, exitCode: getExitCode(nodes) };
}

/**
 * A part may have been read at several levels of detail, e.g. connections with and without programs. The most
 * detailed value that was read, i.e. the one whose key has the most words, is used.
 */
function getValuesByPart({ state }: NodeTabReadings): Readonly<Record<string, unknown>> {
  const values = Object.entries(state.readings).map(([key, { loaded }]) => {
    const [part = '', ...words]: readonly string[] = JSON.parse(key);
    const value = getLastValue(loaded);
    return { part, value, detail: value === null ? -1 : words.length };
  });
  const bestLast = values.toSorted((a, b) => a.detail - b.detail);
  return Object.fromEntries(bestLast.map(({ part, value }) => [part, value]));
}

/** The fields are listed in docs/json-fields.md. */
export function buildTabJsonOutput(
  nodes: readonly NodeTabReadings[],
  command: LoadedTabRequest,
  cluster: ClusterState,
  now: number,
  missing: string | null = null,
): CommandOutput {
  const { json } = command.definition;
  const all = nodes.map((node) => ({
    address: node.node.address,
    hostname: getLastValue(node.node.facts.hostname) ?? node.node.announced.hostname,
    told: json ? json(toTabInput(node, cluster, command.choices, now)) : getValuesByPart(node),
    errors: listReadingFailures(node).map(({ part, kind, message, hint }) => ({ part, kind, message, hint })),
  }));
  return { text: formatJson({ nodes: all, ...toIncompleteField(missing) }), exitCode: getExitCode(nodes) };
}
