import * as z from 'zod';
import type { EtcdMember } from '../domain/cluster/etcd/etcd.ts';
import type { MemoryUsage, TalosService, VersionInfo } from '../domain/cluster/nodes/node.ts';
import type { Connection } from '../domain/tabs/connections.ts';
import type { Container, ContainerUsage, ImageListRow } from '../domain/tabs/containers.ts';
import type { Process } from '../domain/tabs/processes.ts';
import type { Mount } from '../domain/talos/file-systems.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import {
  type ContainerLogSource,
  parseContainerName,
  parseContainerRow,
  parseContainerStatsRow,
  parseImageRow,
} from './parse/containers.ts';
import { type DiskTable, findEphemeralSpace, parseDiskRow, parseMountRow } from './parse/disks.ts';
import { parseEtcdMemberRow, parseEtcdStatusRow } from './parse/etcd.ts';
import { parseMemoryRow, parseTimeCheckRow } from './parse/hardware.ts';
import { parseJsonStream } from './parse/json-stream.ts';
import { parseNetstatRow } from './parse/network.ts';
import { parseProcessRow } from './parse/processes.ts';
import { quoteOutput } from './parse/quote-output.ts';
import { parseResource, type ResourceReader } from './parse/resources.ts';
import { joinMultilineMessages, parseServiceRow } from './parse/services.ts';
import { parseTalosctlTable, type TalosctlRow } from './parse/table.ts';
import { parseVersionObject } from './parse/version.ts';

export interface ParsedOutput<T> {
  readonly values: ReadonlyMap<string, T>;
  /** Maps each node whose part of the output could not be parsed to the reason. */
  readonly unreadable: ReadonlyMap<string, string>;
  /** True if part of the output names no node although several were requested (talosctl ≥ 1.14). */
  readonly unnamed: boolean;
  /** True if the output contained text that is not part of any response. */
  readonly garbage: boolean;
}

/**
 * Parses standard output, and never throws. `requested` are the nodes as passed to `-n`. `hasResponded` is false for a
 * node named on standard error, whose empty output therefore does not mean "none". `now` is the time of reading in ms
 * since the epoch, because some values are ages.
 */
export type OutputParser<T> = (
  stdout: string,
  requested: readonly string[],
  hasResponded: (node: string) => boolean,
  now: number,
) => ParsedOutput<T>;

/** Returns null for an invalid row. */
type RowReader<R> = (row: TalosctlRow, now: number) => R | null;

/**
 * If only one node was requested, all output is assigned to it, whatever node the output names. This is needed because
 * a worker that is its own endpoint prints its peer's address, or nothing (docs/dev/talos.md, "Reading").
 */
function createNodeResolver(requested: readonly string[]): (named: string | null | undefined) => string | null {
  const [only, second] = requested;
  if (only !== undefined && second === undefined) return () => only;
  const nodes = new Set(requested);
  return (named) => (named && nodes.has(named) ? named : null);
}

function describeParseError(error: unknown): string {
  if (error instanceof z.ZodError) {
    const [issue] = error.issues;
    return sanitizeLine(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'unexpected'}`);
  }
  return error instanceof Error ? sanitizeMessage(error.message) : 'unexpected response';
}

interface GroupedByNode<R> {
  readonly byNode: ReadonlyMap<string, readonly R[]>;
  readonly unnamed: boolean;
  readonly garbage: boolean;
}

/** Each entry is a parsed value with the node that it names, or null if it could not be parsed. */
export function groupByNode<R>(
  entries: readonly ({ readonly node: string | null | undefined; readonly value: R } | null)[],
  requested: readonly string[],
): GroupedByNode<R> {
  const byNode = new Map<string, R[]>();
  const findOwner = createNodeResolver(requested);
  let unnamed = false;
  let garbage = false;
  for (const entry of entries) {
    const owner = entry && findOwner(entry.node);
    if (entry && owner) byNode.getOrInsert(owner, []).push(entry.value);
    else if (entry && !entry.node) unnamed = true;
    else garbage = true;
  }
  return { byNode, unnamed, garbage };
}

export const toParsedOutput = <T>(
  values: readonly (readonly [string, T])[],
  { unnamed = false, garbage = false } = {},
): ParsedOutput<T> => ({ values: new Map(values), unreadable: new Map(), unnamed, garbage });

/** For output that has one entry for each node. */
export function takeFirstByNode<R>(...args: Parameters<typeof groupByNode<R>>): ParsedOutput<R> {
  const grouped = groupByNode(...args);
  const values = [...grouped.byNode].map(([node, list]) => [node, requireFirstRow(list)] as const);
  return toParsedOutput(values, grouped);
}

/**
 * Parses `get TYPE -o json`. `absent` says whether a responding node may lack the resource, as a worker lacks
 * `etcdmember` without any error. Its value is then what `read` returns for an empty list.
 */
export function createResourceParser<T>(
  read: ResourceReader<T>,
  absent: 'null-when-none' | 'required',
): OutputParser<T> {
  return (stdout, requested, hasResponded) => {
    const stream = parseJsonStream(stdout);
    const entries = stream.objects.map((object) => {
      const resource = parseResource(object);
      return resource && { node: resource.node, value: resource };
    });
    const grouped = groupByNode(entries, requested);
    const garbage = grouped.garbage || stream.broken;
    const mayBeAbsent = (node: string): boolean => absent === 'null-when-none' && !garbage && hasResponded(node);
    // If the output was cut off, the last node in it gets no value, because its list of resources may be incomplete.
    const cutOff =
      absent === 'null-when-none' && stream.broken ? createNodeResolver(requested)(entries.at(-1)?.node) : null;
    const values = new Map<string, T>();
    const unreadable = new Map<string, string>();
    for (const node of requested) {
      const resources = grouped.byNode.get(node);
      if (node === cutOff || (!resources && !mayBeAbsent(node))) continue;
      try {
        values.set(node, read(resources ?? []));
      } catch (error) {
        unreadable.set(node, describeParseError(error));
      }
    }
    return { values, unreadable, unnamed: grouped.unnamed, garbage };
  };
}

/** A line that does not start with a node continues the cell above, and does not count as a bad row. */
function findNodesWithBadRows(
  rows: readonly TalosctlRow[],
  entries: readonly unknown[],
  requested: readonly string[],
): Map<string, string> {
  const named = new Set([...requested, ...rows.flatMap(({ NODE }, at) => (entries[at] && NODE) || [])]);
  const findOwner = createNodeResolver(requested);
  return new Map(
    rows.flatMap((row, at) => {
      const owner = !entries[at] && named.has(row.NODE ?? '') && findOwner(row.NODE);
      return owner ? [[owner, `unknown row ${quoteOutput(Object.values(row).join(' '))}`] as const] : [];
    }),
  );
}

/** A node with an unreadable row gets no value, because an incomplete list would look complete. */
function createTableParser<R, T>(
  firstColumns: readonly string[],
  readRow: RowReader<R>,
  combine: (rows: readonly R[]) => T,
): OutputParser<T> {
  return (stdout, requested, _answered, now) => {
    const rows = parseTalosctlTable(stdout, ['NODE', ...firstColumns]);
    const entries = (rows ?? []).map((row) => {
      const value = readRow(row, now);
      return value && { node: row.NODE, value };
    });
    const { byNode, unnamed, garbage } = groupByNode(entries, requested);
    // If the output is cut off within a line, that line's node may be missing further rows.
    const isWhole = stdout === '' || stdout.endsWith('\n');
    const cutOff = isWhole ? null : createNodeResolver(requested)(rows?.at(-1)?.NODE);
    const unreadable = findNodesWithBadRows((rows ?? []).slice(0, isWhole ? undefined : -1), entries, requested);
    const whole = [...byNode].filter(([node]) => node !== cutOff && !unreadable.has(node));
    const values = new Map<string, T>();
    for (const [node, list] of whole) {
      try {
        values.set(node, combine(list));
      } catch (error) {
        unreadable.set(node, describeParseError(error));
      }
    }
    const isNoTable = rows === null && stdout.trim() !== '';
    return { values, unreadable, unnamed, garbage: garbage || isNoTable || cutOff !== null };
  };
}

/**
 * Parses a table that may be empty, so a responding node without rows has an empty list. Some empty tables are printed
 * without their header.
 */
function createListParser<R, T>(
  firstColumns: readonly string[],
  readRow: RowReader<R>,
  combine: (rows: readonly R[]) => T,
): OutputParser<T> {
  const parse = createTableParser(firstColumns, readRow, combine);
  return (stdout, requested, hasResponded, now) => {
    const parsed = parse(stdout, requested, hasResponded, now);
    if (parsed.garbage || parsed.unnamed) return parsed;
    const none = requested.filter(
      (node) => !parsed.values.has(node) && !parsed.unreadable.has(node) && hasResponded(node),
    );
    return {
      ...parsed,
      values: new Map([...parsed.values, ...none.map((node) => [node, combine([])] as const)]),
    };
  };
}

/** Parses a table that may be empty into the list of its rows. */
function createRowsParser<R>(firstColumns: readonly string[], readRow: RowReader<R>): OutputParser<readonly R[]> {
  return createListParser(firstColumns, readRow, (rows) => rows);
}

function requireFirstRow<R>(rows: readonly R[]): R {
  const [row] = rows;
  if (row === undefined) throw new Error('no row');
  return row;
}

const parseServiceTable = createTableParser(['SERVICE'], parseServiceRow, (rows) => rows);
export const parseServices: OutputParser<readonly TalosService[]> = (stdout, ...rest) =>
  parseServiceTable(joinMultilineMessages(stdout), ...rest);
export const parseEtcdStatus = createTableParser(['MEMBER'], parseEtcdStatusRow, requireFirstRow);
export const parseEtcdMembers: OutputParser<readonly EtcdMember[]> = createTableParser(
  ['ID'],
  parseEtcdMemberRow,
  (rows) => rows,
);
export const parseMemory: OutputParser<MemoryUsage> = createTableParser(['TOTAL'], parseMemoryRow, requireFirstRow);

export const parseTimeCheck = createTableParser(['NTP-SERVER'], parseTimeCheckRow, requireFirstRow);

/** Parses `containers -k` for one node, leaving out the sandboxes (pods). */
export const parseContainerLogSources: OutputParser<readonly ContainerLogSource[]> = createListParser(
  ['NAMESPACE'],
  parseContainerName,
  (rows) => rows.flatMap((row) => (row === 'no container' ? [] : [row])),
);

/** Parses `processes` for one node. It is the only talosctl table with columns just two spaces apart. */
export const parseProcesses = createRowsParser<Process>(['PID'], parseProcessRow);

/** Parses `netstat`, with or without `--programs`. */
export const parseConnections = createRowsParser<Connection>(['Proto'], parseNetstatRow);

/** Parses every row of `containers [-k]`, including the pods. */
export const parseContainerRows = createRowsParser<Container>(['NAMESPACE'], parseContainerRow);

export const parseContainerStats = createRowsParser<ContainerUsage>(['NAMESPACE'], parseContainerStatsRow);

/** Parses `image list`, with or without the LABELS column. */
export const parseImages = createRowsParser<ImageListRow>(['IMAGE'], parseImageRow);

/** Returns only the names from `image list`, such as "ghcr.io/siderolabs/installer:v1.9.5". */
export const parseImageNames: OutputParser<readonly string[]> = createListParser(['IMAGE'], parseImageRow, (rows) =>
  rows.map(({ name }) => name),
);

export const parseMounts = createRowsParser<Mount>(['FILESYSTEM'], parseMountRow);

/** Parses the space on /var from `mounts`. The value is null if it is not mounted. */
export const parseEphemeralSpace = createTableParser(['FILESYSTEM'], parseMountRow, findEphemeralSpace);

/** Parses `disks`, which exists in talosctl before 1.9. */
export const parseDisks: OutputParser<DiskTable> = createListParser(['DEV'], parseDiskRow, (rows) => ({
  disks: rows.map(({ disk }) => disk),
  systemDisk: rows.find(({ isSystem }) => isSystem)?.disk.id ?? null,
}));

/** Parses the raw output of a single node, as from `read` or `kubeconfig`. Empty output gives no value. */
export function createTextParser<T>(read: (text: string) => T): OutputParser<T> {
  return (stdout, requested, hasResponded) => {
    const none = toParsedOutput<T>([]);
    const [node] = requested;
    if (node === undefined || stdout === '' || !hasResponded(node)) return none;
    try {
      return { ...none, values: new Map([[node, read(stdout)]]) };
    } catch (error) {
      return { ...none, unreadable: new Map([[node, describeParseError(error)]]) };
    }
  };
}

/** For `get TYPE ID -o yaml`, which prints one document for each node. Their content is indented or quoted. */
export function createYamlParser<T>(read: (text: string) => T): OutputParser<T> {
  const parseOne = createTextParser(read);
  return (stdout, requested, hasResponded, now) => {
    const documents = stdout.split(/^---\n/m).filter((text) => text.trim() !== '');
    const named = documents.map((text) => ({ node: /^node: *["']?([^\s"']+)/m.exec(text)?.[1], value: text }));
    const { byNode, unnamed, garbage } = groupByNode(named, requested);
    const parsed = [...byNode].map(([node, [text = '']]) => parseOne(text, [node], hasResponded, now));
    return {
      values: new Map(parsed.flatMap(({ values }) => [...values])),
      unreadable: new Map(parsed.flatMap(({ unreadable }) => [...unreadable])),
      unnamed,
      garbage,
    };
  };
}

/** Parses `version --json`, one object per node. In 1.14 they name no node, so they are used only if all are equal. */
export const parseVersion: OutputParser<VersionInfo> = (stdout, requested, hasResponded) => {
  const stream = parseJsonStream(stdout);
  const entries = stream.objects.map(parseVersionObject);
  const parsed = takeFirstByNode(entries, requested);
  const nodes = requested.filter(hasResponded);
  const [first, ...others] = new Set(entries.map((entry) => JSON.stringify(entry)));
  const isSame = first !== undefined && others.length === 0 && entries.length === nodes.length && !stream.broken;
  const value = entries[0]?.value;
  if (!parsed.unnamed || !isSame || !value) return { ...parsed, garbage: parsed.garbage || stream.broken };
  return { ...parsed, values: new Map(nodes.map((node) => [node, value])), unnamed: false };
};

export const parseVersionTextByNode: OutputParser<string> = (stdout, requested) => {
  const [, ...blocks] = stdout.split(/^\tNODE: +/m);
  const entries = blocks.map((block) => {
    const [node = '', ...lines] = block.trimEnd().split('\n');
    return { node: node.trim(), value: lines.join('\n') };
  });
  return takeFirstByNode(entries, requested);
};

const versionTagPattern = /^\tTag: +(\S+)$/m;
const versionArchitecturePattern = /^\tOS\/Arch: +\w+\/(\w+)$/m;

/**
 * Finds in `version --json` the object of the nodes for which plain `version` has printed `text`. Only the JSON has
 * their platform, so the result is null unless it has exactly one such object for each of them, and these agree.
 */
export function findVersionOfGroup(stdout: string, text: string, size: number): VersionInfo | null {
  const tag = versionTagPattern.exec(text)?.[1];
  const architecture = versionArchitecturePattern.exec(text)?.[1];
  const matching = parseJsonStream(stdout)
    .objects.flatMap((object) => parseVersionObject(object)?.value ?? [])
    .filter((version) => version.talosVersion === tag && version.architecture === architecture);
  const [first] = matching;
  if (!first || matching.length !== size) return null;
  return matching.every(({ platform }) => platform === first.platform) ? first : null;
}

/** Gives each node the value that its documents combine to. If that is null, its configuration counts as unreadable. */
export function combineByNode<R extends { readonly node: string | null }, T>(
  printed: readonly R[],
  requested: readonly string[],
  combine: (own: readonly R[], node: string) => T | null,
): ParsedOutput<T> {
  const { byNode, unnamed, garbage } = groupByNode(
    printed.map((row) => ({ node: row.node, value: row })),
    requested,
  );
  const values = new Map<string, T>();
  const unreadable = new Map<string, string>();
  for (const [node, own] of byNode) {
    const value = combine(own, node);
    if (value) values.set(node, value);
    else unreadable.set(node, 'the machine configuration');
  }
  return { values, unreadable, unnamed, garbage };
}
