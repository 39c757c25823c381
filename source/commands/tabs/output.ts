import type { Failure } from '../../domain/failure.ts';
import { errorOf, lastValue, loading } from '../../domain/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/node.ts';
import { listed } from '../../domain/words.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { readingOf, type TabsState } from '../../state/tabs/tab-store.ts';
import { plainTable } from '../../text/width.ts';
import type { Section, Sheet, SheetRow } from '../../views/sheet.ts';
import type { TabChoices, TabDefinition, TabInput } from '../../views/tabs/tab.ts';
import { tabs } from '../../views/tabs/tabs.ts';
import { askedText } from '../../views/tabs/wanted.ts';
import { failureAdvice } from '../../views/words.ts';
import { jsonText, type Output, readExitCode } from '../shared/print.ts';
import type { TabCommand } from './command.ts';

/** A node as it was read for a command without the screen. */
export interface ToldNode {
  readonly node: NodeRecord;
  readonly state: TabsState;
}

function inputOf({ node, state }: ToldNode, cluster: ClusterState, choices: TabChoices, now: number): TabInput {
  return {
    node,
    cluster,
    choices,
    read: (part, words) => readingOf(state, part, words),
    now,
  };
}

/** The sections that the command prints: all of its tab, or the one it is about. */
function sectionsOf({ sections }: Sheet, { section }: TabCommand): readonly Section[] {
  return section === null ? sections : sections.filter(({ key }) => key === section);
}

/** The keys of the parts that a section is made of; null: all of its tab are wanted. */
export function partsOfSection(
  tab: TabDefinition,
  command: TabCommand,
  node: NodeRecord,
  cluster: ClusterState,
): ReadonlySet<string> | null {
  if (command.section === null) return null;
  const unread: ToldNode = { node, state: { address: node.address, readings: {} } };
  const sheet = tab.sheet(inputOf(unread, cluster, command.choices, cluster.clock));
  return new Set(sectionsOf(sheet, command).flatMap(({ from = [] }) => from));
}

interface PartFailure extends Failure {
  /** As "get links", "read /proc/loadavg". */
  readonly asked: string;
  /** As "get links": the words of the part's key. */
  readonly part: string;
}

const isRead = ({ state }: ToldNode): boolean => {
  const readings = Object.values(state.readings);
  return readings.length === 0 || readings.some(({ loaded }) => lastValue(loaded) !== null);
};

/** The talosctl in use is too old, not the node. */
const isOfTalosctl = /unknown (command|flag|shorthand)/;

/** What could not be read. Ignores what the node's Talos does not support, unless there is nothing else. */
function failuresOf(node: ToldNode): readonly PartFailure[] {
  const all = Object.entries(node.state.readings).flatMap(([key, { loaded }]): readonly PartFailure[] => {
    const error = errorOf(loaded);
    const words: readonly string[] = JSON.parse(key);
    return error
      ? [{ part: words.join(' '), asked: askedText(key), ...error, hint: failureAdvice(error, node.node) }]
      : [];
  });
  const known = all.filter(({ kind, message }) => kind !== 'unimplemented' || isOfTalosctl.test(message));
  return known.length > 0 || isRead(node) ? known : all;
}

function exitCodeOf(nodes: readonly ToldNode[]): number {
  const code = readExitCode(nodes.map((node) => ({ isRead: isRead(node) })));
  return code === 0 && nodes.some((node) => failuresOf(node).length > 0) ? 1 : code;
}

/** What is text as it is, line by line: a configuration, a resource. */
const isText = ({ columns }: Section): boolean => columns.length === 1 && columns[0]?.title === '';

const indented = ({ cells, depth = 0 }: SheetRow): readonly string[] =>
  cells.map((cell, at) => (at === 0 ? `${'  '.repeat(depth)}${cell}` : cell));

interface OfNode {
  readonly name: string;
  readonly section: Section;
}

function linesOf(sections: readonly OfNode[]): readonly string[] {
  const [first] = sections;
  if (!first) return [];
  if (isText(first.section)) {
    if (sections.every(({ section }) => section.rows.length === 0)) return nothingOf(sections);
    // All of it can be read as YAML: a document a node.
    return sections.flatMap(({ name, section }, at) => [
      ...(at === 0 ? [] : ['---']),
      ...(sections.length === 1 ? [] : [`# ${name}`]),
      ...section.rows.map(({ cells }) => cells[0] ?? ''),
    ]);
  }
  const titles = first.section.columns.map(({ title }) => title);
  if (first.section.isOfAll) return plainTable([titles, ...first.section.rows.map(({ cells }) => cells)]);
  const header = ['NODE', ...titles];
  const rows = sections.flatMap(({ name, section }) =>
    section.rows.map((row) => [name, ...(isTree(section) ? indented(row) : row.cells)]),
  );
  return rows.length === 0 ? nothingOf(sections) : plainTable([header, ...rows]);
}

/** Once, where it is the same of every node. */
function nothingOf(sections: readonly OfNode[]): readonly string[] {
  const words = [...new Set(sections.map(({ section }) => section.none ?? ''))];
  return words.length === 1 ? words : plainTable(sections.map(({ name, section }) => [name, section.none ?? '']));
}

const isTree = ({ rows }: Section): boolean => rows.some(({ depth = 0 }) => depth > 0);

/** What could not be read, each reason once, because a node that is down fails everywhere. */
function notesOf(node: ToldNode): readonly string[] {
  const same = Map.groupBy(failuresOf(node), ({ message }) => message);
  return [...same].map(([message, failures]) => {
    const parts = listed(failures.map(({ asked }) => asked));
    const hint = failures[0]?.hint ?? null;
    const what = isRead(node) ? `${parts} could not be read` : 'could not be read';
    return `${what}: ${message}${hint === null ? '' : `\n→ ${hint}`}`;
  });
}

/** At most this many nodes are listed; the table has the others. */
const namedOfMost = 10;

/** What could not be read, grouped by reason: a role without permission affects all nodes. */
function allNotes(nodes: readonly ToldNode[]): readonly string[] {
  const notes = nodes.flatMap((node) => notesOf(node).map((note) => ({ name: nodeName(node.node), note })));
  return [...Map.groupBy(notes, ({ note }) => note)].map(([note, same]) => {
    const areMost = same.length > namedOfMost && same.length > nodes.length / 2;
    const who = areMost ? `${same.length} of ${nodes.length} nodes` : same.map(({ name }) => name).join(', ');
    return `${who}: ${note}`;
  });
}

/** What can be shown of a node that reported nothing: data from the live view. */
const isOfLiveView = ({ from = [], isOfAll }: Section): boolean => from.length === 0 && !isOfAll;

/** "No disks" would be wrong if they could not be read; the reason is below all tables. */
function withReason(section: Section, { state }: ToldNode): Section {
  const errors = (section.from ?? []).map((key) => errorOf(state.readings[key]?.loaded ?? loading));
  const [main] = errors;
  if (main?.kind === 'unimplemented') return { ...section, none: `– ${main.message}` };
  const isTold = !errors.some((error) => error !== null && error.kind !== 'unimplemented');
  return isTold ? section : { ...section, none: '– could not be read' };
}

/** Tables, one a section, with the node of each row; below them, what could not be read. */
export function tabText(nodes: readonly ToldNode[], command: TabCommand, cluster: ClusterState, now: number): Output {
  const told = nodes.flatMap((node): readonly OfNode[] => {
    const sheet = tabs[command.tab].sheet(inputOf(node, cluster, command.choices, now));
    return sectionsOf(sheet, command)
      .filter((section) => isRead(node) || isOfLiveView(section))
      .map((section) => ({ name: nodeName(node.node), section: withReason(section, node) }));
  });
  const sections = [...Map.groupBy(told, ({ section }) => section.key).values()];
  const tables = sections.flatMap((same, at) => {
    const title = sections.length === 1 ? null : (same[0]?.section.title ?? null);
    return [...(at === 0 ? [] : ['']), ...(title === null ? [] : [title]), ...linesOf(same)];
  });
  const notes = allNotes(nodes);
  const lines = [...tables, ...(notes.length > 0 && tables.length > 0 ? [''] : []), ...notes];
  return { text: `${lines.join('\n')}\n`, exitCode: exitCodeOf(nodes) };
}

/**
 * By the name of the part. A part may be read with more and with fewer words, as connections with and without
 * programs: the known value with the most words counts, in whatever order the answers came.
 */
function valuesOf({ state }: ToldNode): Readonly<Record<string, unknown>> {
  const values = Object.entries(state.readings).map(([key, { loaded }]) => {
    const [part = '', ...words]: readonly string[] = JSON.parse(key);
    const value = lastValue(loaded);
    return { part, value, detail: value === null ? -1 : words.length };
  });
  const bestLast = values.toSorted((a, b) => a.detail - b.detail);
  return Object.fromEntries(bestLast.map(({ part, value }) => [part, value]));
}

/** One JSON object: documented in docs/dev/json.md. */
export function tabJson(nodes: readonly ToldNode[], command: TabCommand, cluster: ClusterState, now: number): Output {
  const { json } = tabs[command.tab];
  const all = nodes.map((node) => ({
    address: node.node.address,
    hostname: lastValue(node.node.facts.hostname) ?? node.node.announced.hostname,
    told: json ? json(inputOf(node, cluster, command.choices, now)) : valuesOf(node),
    errors: failuresOf(node).map(({ part, kind, message, hint }) => ({ part, kind, message, hint })),
  }));
  return { text: jsonText({ nodes: all }), exitCode: exitCodeOf(nodes) };
}
