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
import { type DiskTable, ephemeralOf, readDiskRow, readMount } from './parse/disks.ts';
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

/** What a parser found in standard output. */
export interface Parsed<T> {
  readonly values: ReadonlyMap<string, T>;
  /** Nodes whose part of the answer could not be understood, with the reason. */
  readonly unreadable: ReadonlyMap<string, string>;
  /** True when a part of the answer names no node although several were asked (talosctl ≥ 1.14). */
  readonly unnamed: boolean;
  /** True when something stood there that is no part of an answer. */
  readonly garbage: boolean;
}

/**
 * Reads standard output. Never throws.
 *
 * @param asked - the nodes of the call, as passed to `-n`.
 * @param answered - false for a node that standard error names: printing nothing then does not mean "none".
 * @param now - when it was read, in ms since the epoch: some values are ages.
 */
export type Parser<T> = (
  stdout: string,
  asked: readonly string[],
  answered: (node: string) => boolean,
  now: number,
) => Parsed<T>;

/**
 * The node a piece of the answer belongs to. One node asked: it is that one, whatever it calls itself (a
 * worker that is its own endpoint names its peer's address, or nothing; docs/dev/talos.md, "Reading").
 */
function ownership(asked: readonly string[]): (named: string | null | undefined) => string | null {
  const [only, second] = asked;
  if (only !== undefined && second === undefined) return () => only;
  const nodes = new Set(asked);
  return (named) => (named && nodes.has(named) ? named : null);
}

function reason(error: unknown): string {
  if (error instanceof z.ZodError) {
    const [issue] = error.issues;
    return sanitizeLine(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'unexpected'}`);
  }
  return error instanceof Error ? sanitizeMessage(error.message) : 'unexpected response';
}

/** Pieces of an answer by the node they belong to. */
interface Sorted<R> {
  readonly byNode: ReadonlyMap<string, readonly R[]>;
  readonly unnamed: boolean;
  readonly garbage: boolean;
}

/** By node. @param pieces - what was read, with the node it names; null for what could not be read. */
export function sortByNode<R>(
  pieces: readonly ({ readonly node: string | null | undefined; readonly value: R } | null)[],
  asked: readonly string[],
): Sorted<R> {
  const byNode = new Map<string, R[]>();
  const ownerOf = ownership(asked);
  let unnamed = false;
  let garbage = false;
  for (const piece of pieces) {
    const owner = piece && ownerOf(piece.node);
    if (piece && owner) {
      const own = byNode.get(owner);
      // Some answers are long: the list is not made again for each piece.
      if (own) own.push(piece.value);
      else byNode.set(owner, [piece.value]);
    } else if (piece && !piece.node) unnamed = true;
    else garbage = true;
  }
  return { byNode, unnamed, garbage };
}

/**
 * `get TYPE -o json`.
 *
 * @param absent - whether a node that answered may have no such resource (`get etcdmember` of a worker prints
 * nothing, without an error): its value is then what `read` makes of nothing.
 */
export function resourceParser<T>(read: ResourceReader<T>, absent: 'null-when-none' | 'required'): Parser<T> {
  return (stdout, asked, answered) => {
    const stream = readJsonStream(stdout);
    const pieces = stream.objects.map((object) => {
      const resource = asResource(object);
      return resource && { node: resource.node, value: resource };
    });
    const sorted = sortByNode(pieces, asked);
    const garbage = sorted.garbage || stream.broken;
    const mayBeAbsent = (node: string): boolean => absent === 'null-when-none' && !garbage && answered(node);
    // Where there may be any number of resources, more of the node at which the answer broke may be missing.
    const cutOff = absent === 'null-when-none' && stream.broken ? ownership(asked)(pieces.at(-1)?.node) : null;
    const values = new Map<string, T>();
    const unreadable = new Map<string, string>();
    for (const node of asked) {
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

/** The nodes with a row that cannot be read. A line that does not start with a node is the rest of the cell above. */
function withUnreadableRows(
  rows: readonly Row[],
  pieces: readonly unknown[],
  asked: readonly string[],
): Map<string, string> {
  const named = new Set([...asked, ...rows.flatMap(({ NODE }, at) => (pieces[at] && NODE) || [])]);
  const ownerOf = ownership(asked);
  return new Map(
    rows.flatMap((row, at) => {
      const owner = !pieces[at] && named.has(row.NODE ?? '') && ownerOf(row.NODE);
      return owner ? [[owner, `unknown row ${quoteOutput(Object.values(row).join(' '))}`] as const] : [];
    }),
  );
}

/** A table: the rows of each node, in order. A list that lacks a row would pass for a whole one, so its node gets none. */
function tableParser<R, T>(
  firstColumns: readonly string[],
  readRow: (row: Row, now: number) => R | null,
  combine: (rows: readonly R[]) => T,
): Parser<T> {
  return (stdout, asked, _answered, now) => {
    const rows = readTable(stdout, ['NODE', ...firstColumns]);
    const pieces = (rows ?? []).map((row) => {
      const value = readRow(row, now);
      return value && { node: row.NODE, value };
    });
    const { byNode, unnamed, garbage } = sortByNode(pieces, asked);
    // Cut off within a line: of the node that stands there, more rows may be missing.
    const isWhole = stdout === '' || stdout.endsWith('\n');
    const cutOff = isWhole ? null : ownership(asked)(rows?.at(-1)?.NODE);
    const unreadable = withUnreadableRows((rows ?? []).slice(0, isWhole ? undefined : -1), pieces, asked);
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
 * A table that may be empty: a node that answered, and of which there is no row, has none. Some are then printed without
 * their header, too.
 */
function listParser<R, T>(
  firstColumns: readonly string[],
  readRow: (row: Row, now: number) => R | null,
  combine: (rows: readonly R[]) => T,
): Parser<T> {
  const parse = tableParser(firstColumns, readRow, combine);
  return (stdout, asked, answered, now) => {
    const parsed = parse(stdout, asked, answered, now);
    if (parsed.garbage || parsed.unnamed) return parsed;
    const none = asked.filter((node) => !parsed.values.has(node) && !parsed.unreadable.has(node) && answered(node));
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

/** `containers -k` of one node: sandboxes (pods) stand among them, and are left out. */
export const parseContainers: Parser<readonly ContainerName[]> = listParser(['NAMESPACE'], readContainer, (rows) =>
  rows.flatMap((row) => (row === 'no container' ? [] : [row])),
);

/** `processes` of one node: the columns stand two spaces apart, the only table of talosctl that does. */
export const parseProcesses: Parser<readonly Process[]> = listParser(['PID'], readProcess, (rows) => rows);

/** `netstat`, with and without `--programs`. */
export const parseConnections: Parser<readonly Connection[]> = listParser(['Proto'], readConnection, (rows) => rows);

/** `containers [-k]`: every row, pods and all. */
export const parseContainerRows: Parser<readonly Container[]> = listParser(
  ['NAMESPACE'],
  readContainerRow,
  (rows) => rows,
);

/** `stats [-k]`. */
export const parseContainerUses: Parser<readonly ContainerUse[]> = listParser(
  ['NAMESPACE'],
  readContainerUse,
  (rows) => rows,
);

/** `image list`, with and without the column LABELS. */
export const parseImages: Parser<readonly ImageName[]> = listParser(['IMAGE'], readImage, (rows) => rows);

/** The same without more than their names, as in "ghcr.io/siderolabs/installer:v1.9.5". */
export const parseImageNames: Parser<readonly string[]> = listParser(['IMAGE'], readImage, (rows) =>
  rows.map(({ name }) => name),
);

export const parseMounts: Parser<readonly Mount[]> = listParser(['FILESYSTEM'], readMount, (rows) => rows);

/** `mounts`: only that of /var is looked at; null where it is not mounted. */
export const parseEphemeral: Parser<EphemeralRoom | null> = tableParser(['FILESYSTEM'], readMount, ephemeralOf);

/** `disks`, of a talosctl before 1.9. */
export const parseDisks: Parser<DiskTable> = listParser(['DEV'], readDiskRow, (rows) => ({
  disks: rows.map(({ disk }) => disk),
  systemDisk: rows.find(({ isSystem }) => isSystem)?.disk.id ?? null,
}));

/** What a single node prints as it is: `read`, `kubeconfig`. Nothing at all is no answer. */
export function wholeText<T>(read: (text: string) => T): Parser<T> {
  return (stdout, asked, answered) => {
    const none: Parsed<T> = { values: new Map(), unreadable: new Map(), unnamed: false, garbage: false };
    const [node] = asked;
    if (node === undefined || stdout === '' || !answered(node)) return none;
    try {
      return { ...none, values: new Map([[node, read(stdout)]]) };
    } catch (error) {
      return { ...none, unreadable: new Map([[node, reason(error)]]) };
    }
  };
}

/** `version --json`: one object a line and node. 1.14 names none: where all say the same, it is true of each. */
export const parseVersion: Parser<VersionInfo> = (stdout, asked, answered) => {
  const stream = readJsonStream(stdout);
  const pieces = stream.objects.map(readVersion);
  const { byNode, unnamed, garbage } = sortByNode(pieces, asked);
  const nodes = asked.filter(answered);
  const [first, ...others] = new Set(pieces.map((piece) => JSON.stringify(piece)));
  const isSame = first !== undefined && others.length === 0 && pieces.length === nodes.length && !stream.broken;
  const value = pieces[0]?.value;
  const unreadable = new Map<string, string>();
  if (unnamed && isSame && value !== undefined) {
    return { values: new Map(nodes.map((node) => [node, value])), unreadable, unnamed: false, garbage };
  }
  const values = new Map([...byNode].map(([node, list]) => [node, only(list)]));
  return { values, unreadable, unnamed, garbage: garbage || stream.broken };
};

/** `version`: of each node what it runs, as one text. */
export const parseVersionNames: Parser<string> = (stdout, asked) => {
  const [, ...blocks] = stdout.split(/^\tNODE: +/m);
  const pieces = blocks.map((block) => {
    const [node = '', ...lines] = block.trimEnd().split('\n');
    return { node: node.trim(), value: lines.join('\n') };
  });
  const { byNode, unnamed, garbage } = sortByNode(pieces, asked);
  const values = new Map([...byNode].map(([node, list]) => [node, only(list)]));
  return { values, unreadable: new Map(), unnamed, garbage };
};
