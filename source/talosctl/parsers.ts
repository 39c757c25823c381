import * as z from 'zod';
import type { EtcdMember } from '../domain/etcd.ts';
import type { Mount } from '../domain/file-systems.ts';
import type { EtcdStatus, Memory, Service, VersionInfo } from '../domain/node.ts';
import type { EphemeralRoom } from '../domain/preflight/survey.ts';
import type { Connection } from '../domain/tabs/connections.ts';
import type { Container, ContainerUse, ImageName } from '../domain/tabs/containers.ts';
import type { TimeCheck } from '../domain/tabs/overview.ts';
import type { Process } from '../domain/tabs/processes.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import {
  type ContainerName,
  readContainer,
  readContainerRow,
  readContainerUse,
  readImage,
} from './parse/containers.ts';
import { type DiskTable, findEphemeralSpace, readDiskRow, readMount } from './parse/disks.ts';
import { readEtcdMember, readEtcdStatus } from './parse/etcd.ts';
import { readMemory, readTimeCheck } from './parse/hardware.ts';
import { readJsonStream } from './parse/json-stream.ts';
import { readConnection } from './parse/network.ts';
import { quoteOutput } from './parse/not-understood.ts';
import { readProcess } from './parse/processes.ts';
import { asResource, type ResourceReader } from './parse/resources.ts';
import { readService, withWholeMessages } from './parse/services.ts';
import { type Row, readTable } from './parse/table.ts';
import { readVersion } from './parse/version.ts';

export interface Parsed<T> {
  readonly values: ReadonlyMap<string, T>;
  /** Maps each node whose part of the output could not be parsed to the reason. */
  readonly unreadable: ReadonlyMap<string, string>;
  /** This is true if part of the output names no node although several were requested (talosctl ≥ 1.14). */
  readonly unnamed: boolean;
  /** This is true if the output contained text that is not part of any response. */
  readonly garbage: boolean;
}

/**
 * Parses standard output, and never throws. `requested` are the nodes as passed to `-n`. `hasResponded` is false for a
 * node named on standard error, whose empty output therefore does not mean "none". `now` is the time of reading in ms
 * since the epoch, because some values are ages.
 */
export type Parser<T> = (
  stdout: string,
  requested: readonly string[],
  answered: (node: string) => boolean,
  now: number,
) => Parsed<T>;

/**
 * With a single requested node, all output belongs to it whatever name it gives. A worker that is its own endpoint
 * names its peer's address, or nothing (docs/dev/talos.md, "Reading").
 */
function ownership(requested: readonly string[]): (named: string | null | undefined) => string | null {
  const [only, second] = requested;
  if (only !== undefined && second === undefined) return () => only;
  const nodes = new Set(requested);
  return (named) => (named && nodes.has(named) ? named : null);
}

function reason(error: unknown): string {
  if (error instanceof z.ZodError) {
    const [issue] = error.issues;
    return sanitizeLine(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'unexpected'}`);
  }
  return error instanceof Error ? sanitizeMessage(error.message) : 'unexpected response';
}

interface Sorted<R> {
  readonly byNode: ReadonlyMap<string, readonly R[]>;
  readonly unnamed: boolean;
  readonly garbage: boolean;
}

/** Each entry is a parsed value with the node that it names, or null if it could not be parsed. */
export function sortByNode<R>(
  entries: readonly ({ readonly node: string | null | undefined; readonly value: R } | null)[],
  requested: readonly string[],
): Sorted<R> {
  const byNode = new Map<string, R[]>();
  const findOwner = ownership(requested);
  let unnamed = false;
  let garbage = false;
  for (const entry of entries) {
    const owner = entry && findOwner(entry.node);
    if (entry && owner) {
      const own = byNode.get(owner);
      // The list is extended in place, because some responses are long.
      if (own) own.push(entry.value);
      else byNode.set(owner, [entry.value]);
    } else if (entry && !entry.node) unnamed = true;
    else garbage = true;
  }
  return { byNode, unnamed, garbage };
}

/**
 * Parses `get TYPE -o json`. `absent` says whether a responding node may lack the resource, as a worker lacks
 * `etcdmember` without any error. Its value is then what `read` returns for an empty list.
 */
export function resourceParser<T>(read: ResourceReader<T>, absent: 'null-when-none' | 'required'): Parser<T> {
  return (stdout, requested, answered) => {
    const stream = readJsonStream(stdout);
    const entries = stream.objects.map((object) => {
      const resource = asResource(object);
      return resource && { node: resource.node, value: resource };
    });
    const sorted = sortByNode(entries, requested);
    const garbage = sorted.garbage || stream.broken;
    const mayBeAbsent = (node: string): boolean => absent === 'null-when-none' && !garbage && answered(node);
    // If a node may have any number of resources, the node at which the output broke off may be incomplete.
    const cutOff = absent === 'null-when-none' && stream.broken ? ownership(requested)(entries.at(-1)?.node) : null;
    const values = new Map<string, T>();
    const unreadable = new Map<string, string>();
    for (const node of requested) {
      const resources = sorted.byNode.get(node);
      if (node === cutOff || (!resources && !mayBeAbsent(node))) continue;
      try {
        values.set(node, read(resources ?? []));
      } catch (error) {
        unreadable.set(node, reason(error));
      }
    }
    return { values, unreadable, unnamed: sorted.unnamed, garbage };
  };
}

/** A line that does not start with a node continues the cell above, and does not count as a bad row. */
function withUnreadableRows(
  rows: readonly Row[],
  entries: readonly unknown[],
  requested: readonly string[],
): Map<string, string> {
  const named = new Set([...requested, ...rows.flatMap(({ NODE }, at) => (entries[at] && NODE) || [])]);
  const findOwner = ownership(requested);
  return new Map(
    rows.flatMap((row, at) => {
      const owner = !entries[at] && named.has(row.NODE ?? '') && findOwner(row.NODE);
      return owner ? [[owner, `unknown row ${quoteOutput(Object.values(row).join(' '))}`] as const] : [];
    }),
  );
}

/** A node with an unreadable row gets no value, because an incomplete list would look complete. */
function tableParser<R, T>(
  firstColumns: readonly string[],
  readRow: (row: Row, now: number) => R | null,
  combine: (rows: readonly R[]) => T,
): Parser<T> {
  return (stdout, requested, _answered, now) => {
    const rows = readTable(stdout, ['NODE', ...firstColumns]);
    const entries = (rows ?? []).map((row) => {
      const value = readRow(row, now);
      return value && { node: row.NODE, value };
    });
    const { byNode, unnamed, garbage } = sortByNode(entries, requested);
    // If the output is cut off within a line, that line's node may be missing further rows.
    const isWhole = stdout === '' || stdout.endsWith('\n');
    const cutOff = isWhole ? null : ownership(requested)(rows?.at(-1)?.NODE);
    const unreadable = withUnreadableRows((rows ?? []).slice(0, isWhole ? undefined : -1), entries, requested);
    const whole = [...byNode].filter(([node]) => node !== cutOff && !unreadable.has(node));
    const values = new Map<string, T>();
    for (const [node, list] of whole) {
      try {
        values.set(node, combine(list));
      } catch (error) {
        unreadable.set(node, reason(error));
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
function listParser<R, T>(
  firstColumns: readonly string[],
  readRow: (row: Row, now: number) => R | null,
  combine: (rows: readonly R[]) => T,
): Parser<T> {
  const parse = tableParser(firstColumns, readRow, combine);
  return (stdout, requested, answered, now) => {
    const parsed = parse(stdout, requested, answered, now);
    if (parsed.garbage || parsed.unnamed) return parsed;
    const none = requested.filter((node) => !parsed.values.has(node) && !parsed.unreadable.has(node) && answered(node));
    return {
      ...parsed,
      values: new Map([...parsed.values, ...none.map((node) => [node, combine([])] as const)]),
    };
  };
}

function only<R>(rows: readonly R[]): R {
  const [row] = rows;
  if (row === undefined) throw new Error('no row');
  return row;
}

const parseServiceTable = tableParser(['SERVICE'], readService, (rows) => rows);
export const parseServices: Parser<readonly Service[]> = (stdout, ...rest) =>
  parseServiceTable(withWholeMessages(stdout), ...rest);
export const parseEtcdStatus: Parser<EtcdStatus> = tableParser(['MEMBER'], readEtcdStatus, only);
export const parseEtcdMembers: Parser<readonly EtcdMember[]> = tableParser(['ID'], readEtcdMember, (rows) => rows);
export const parseMemory: Parser<Memory> = tableParser(['TOTAL'], readMemory, only);

export const parseTimeCheck: Parser<TimeCheck> = tableParser(['NTP-SERVER'], readTimeCheck, only);

/** Parses `containers -k` for one node, leaving out the sandboxes (pods). */
export const parseContainers: Parser<readonly ContainerName[]> = listParser(['NAMESPACE'], readContainer, (rows) =>
  rows.flatMap((row) => (row === 'no container' ? [] : [row])),
);

/** Parses `processes` for one node. It is the only talosctl table with columns just two spaces apart. */
export const parseProcesses: Parser<readonly Process[]> = listParser(['PID'], readProcess, (rows) => rows);

/** Parses `netstat`, with or without `--programs`. */
export const parseConnections: Parser<readonly Connection[]> = listParser(['Proto'], readConnection, (rows) => rows);

/** Parses every row of `containers [-k]`, including the pods. */
export const parseContainerRows: Parser<readonly Container[]> = listParser(
  ['NAMESPACE'],
  readContainerRow,
  (rows) => rows,
);

/** Parses `stats [-k]`. */
export const parseContainerUses: Parser<readonly ContainerUse[]> = listParser(
  ['NAMESPACE'],
  readContainerUse,
  (rows) => rows,
);

/** Parses `image list`, with or without the LABELS column. */
export const parseImages: Parser<readonly ImageName[]> = listParser(['IMAGE'], readImage, (rows) => rows);

/** Returns only the names from `image list`, such as "ghcr.io/siderolabs/installer:v1.9.5". */
export const parseImageNames: Parser<readonly string[]> = listParser(['IMAGE'], readImage, (rows) =>
  rows.map(({ name }) => name),
);

export const parseMounts: Parser<readonly Mount[]> = listParser(['FILESYSTEM'], readMount, (rows) => rows);

/** Parses the space on /var from `mounts`. The value is null if it is not mounted. */
export const parseEphemeral: Parser<EphemeralRoom | null> = tableParser(['FILESYSTEM'], readMount, findEphemeralSpace);

/** Parses `disks`, which exists in talosctl before 1.9. */
export const parseDisks: Parser<DiskTable> = listParser(['DEV'], readDiskRow, (rows) => ({
  disks: rows.map(({ disk }) => disk),
  systemDisk: rows.find(({ isSystem }) => isSystem)?.disk.id ?? null,
}));

/** Parses the raw output of a single node, as from `read` or `kubeconfig`. Empty output gives no value. */
export function wholeText<T>(read: (text: string) => T): Parser<T> {
  return (stdout, requested, answered) => {
    const none: Parsed<T> = { values: new Map(), unreadable: new Map(), unnamed: false, garbage: false };
    const [node] = requested;
    if (node === undefined || stdout === '' || !answered(node)) return none;
    try {
      return { ...none, values: new Map([[node, read(stdout)]]) };
    } catch (error) {
      return { ...none, unreadable: new Map([[node, reason(error)]]) };
    }
  };
}

/** Parses `version --json`, one object per node. 1.14 names no node, so identical objects apply to all. */
export const parseVersion: Parser<VersionInfo> = (stdout, requested, answered) => {
  const stream = readJsonStream(stdout);
  const entries = stream.objects.map(readVersion);
  const { byNode, unnamed, garbage } = sortByNode(entries, requested);
  const nodes = requested.filter(answered);
  const [first, ...others] = new Set(entries.map((entry) => JSON.stringify(entry)));
  const isSame = first !== undefined && others.length === 0 && entries.length === nodes.length && !stream.broken;
  const value = entries[0]?.value;
  const unreadable = new Map<string, string>();
  if (unnamed && isSame && value !== undefined) {
    return { values: new Map(nodes.map((node) => [node, value])), unreadable, unnamed: false, garbage };
  }
  const values = new Map([...byNode].map(([node, list]) => [node, only(list)]));
  return { values, unreadable, unnamed, garbage: garbage || stream.broken };
};

/** Parses plain `version` into one text per node. */
export const parseVersionNames: Parser<string> = (stdout, requested) => {
  const [, ...blocks] = stdout.split(/^\tNODE: +/m);
  const entries = blocks.map((block) => {
    const [node = '', ...lines] = block.trimEnd().split('\n');
    return { node: node.trim(), value: lines.join('\n') };
  });
  const { byNode, unnamed, garbage } = sortByNode(entries, requested);
  const values = new Map([...byNode].map(([node, list]) => [node, only(list)]));
  return { values, unreadable: new Map(), unnamed, garbage };
};
