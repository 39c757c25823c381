import type { Failure } from '../domain/base/failure.ts';
import type { ReadResult } from '../domain/base/freshness.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { getMinorVersion, isAtLeastMinor } from '../domain/talos/minor-versions.ts';
import { isSingleNodeCommand } from '../talosctl/commands.ts';
import type { NodeFailure, Reading } from '../talosctl/reading.ts';
import type { TalosVersionRange } from '../talosctl/readings/definition.ts';
import { getReadingCommand, getReadingTerms, type ReadingRequest } from '../talosctl/readings/table.ts';

/** When the endpoint forwards a call to the nodes, their number is limited only by the command line's length. */
export const maxNodesPerCall = 1000;

/** If many nodes are slow, this computer or the link is overloaded, and a process per node would make that worse. */
const maxSlowBatches = 8;

export interface BatchCandidate {
  readonly address: string;
  /** Slow nodes are batched separately so that they do not delay the others. */
  readonly slow: boolean;
}

export function splitIntoChunks<T>(list: readonly T[], size: number): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(list.length / size) }, (_, index) =>
    list.slice(index * size, (index + 1) * size),
  );
}

/**
 * Talos versions can share a batch, because every resource type that is read has had the same full name since 1.6. All
 * candidates must have responded last time, because a `get` whose first node is down prints nothing.
 */
export function planBatches(
  candidates: readonly BatchCandidate[],
  nodesPerBatch: number,
): readonly (readonly string[])[] {
  const together = candidates.filter(({ slow }) => !slow).map(({ address }) => address);
  const slow = candidates.filter((candidate) => candidate.slow).map(({ address }) => address);
  const nodesPerSlowBatch = Math.ceil(slow.length / maxSlowBatches);
  return [...splitIntoChunks(together, nodesPerBatch), ...splitIntoChunks(slow, nodesPerSlowBatch)];
}

/** Returns an error if the node's Talos version lacks the part. If the version is unknown, the read is just tried. */
export function findUnsupportedError(
  node: NodeRecord | undefined,
  { since, before }: TalosVersionRange,
): Failure | null {
  const version = (node && getLastValue(node.facts.version)?.talosVersion) ?? null;
  const unknown = (message: string): Failure => ({ kind: 'unimplemented', message, hint: null });
  if (since !== undefined && isAtLeastMinor(since, version) === false) {
    return unknown(`Talos ${version} does not have this: it was added in ${since}`);
  }
  return before !== undefined && isAtLeastMinor(before, version) === true
    ? unknown(`Talos ${version} does not have this: it was removed in ${before}`)
    : null;
}

/** A `get` reads nothing if its first node lacks the resource type, so newer types need a call for each Talos minor. */
function groupByTalosMinor(nodes: readonly NodeRecord[]): readonly (readonly string[])[] {
  const groups = Map.groupBy(nodes, (node) => getMinorVersion(getLastValue(node.facts.version)?.talosVersion ?? ''));
  return [...groups.values()].map((group) => group.map(({ address }) => address));
}

/**
 * A `get` reads nodes one after another, but starting talosctl costs more than reading a node. With many nodes, each
 * part is therefore split into this many calls, within the limits below.
 */
const callsPerPart = 3;
const nodesPerGetLimits = { min: 25, max: 250 };

function getBatchSize(part: ReadingRequest, nodes: number): number {
  const command = getReadingCommand(part);
  const { nodesPerCall } = getReadingTerms(part.reading);
  if (nodesPerCall) return nodesPerCall;
  if (isSingleNodeCommand(command)) return 1;
  if (command[0] !== 'get') return maxNodesPerCall;
  return Math.min(nodesPerGetLimits.max, Math.max(nodesPerGetLimits.min, Math.ceil(nodes / callsPerPart)));
}

export function planReadBatches(part: ReadingRequest, nodes: readonly NodeRecord[]): readonly (readonly string[])[] {
  const [command, type] = getReadingCommand(part);
  // Every Talos has a machine configuration, which the check before each node reads.
  const groups =
    command === 'get' && type !== 'machineconfig' ? groupByTalosMinor(nodes) : [nodes.map(({ address }) => address)];
  return groups.flatMap((group) => splitIntoChunks(group, getBatchSize(part, nodes.length)));
}

export type BatchReading<T> = Pick<Reading<T>, 'values' | 'errors'>;

interface BatchJob<T> {
  /** Divides nodes into calls, and leaves out those that are no longer worth asking. */
  readonly plan: (addresses: readonly string[]) => readonly (readonly string[])[];
  /** Calls `drop` to end a call that waits for a lost node. The others are then read again. */
  readonly read: (batch: readonly string[], signal: AbortSignal, drop: () => void) => Promise<Reading<T>>;
  /** Gets what is final, with the time of its request on the monotonic clock. */
  readonly save: (reading: BatchReading<T>, requestedAt: number) => void;
  /** Without it, the job gives up once several calls all time out, as that is not the fault of one hanging node. */
  readonly isPersistent?: boolean;
  readonly signal?: AbortSignal;
}

/** A hanging batch is split into this many, again and again, until the hanging node is alone. */
const partsPerHungBatch = 8;

/** Reads one thing from many nodes, so that a node that hangs costs the others no value. */
export async function readInBatches<T>(addresses: readonly string[], job: BatchJob<T>): Promise<void> {
  async function readBatch(batch: readonly string[]) {
    const dropped = new AbortController();
    const requestedAt = performance.now();
    const signal = job.signal ? AbortSignal.any([job.signal, dropped.signal]) : dropped.signal;
    const { values, errors } = await job.read(batch, signal, () => dropped.abort());
    const isOpen = (error: NodeFailure): boolean =>
      error.kind === 'cancelled' || (batch.length > 1 && error.kind === 'timeout' && !error.isFromNode);
    job.save({ values, errors: new Map([...errors].filter(([, error]) => !isOpen(error))) }, requestedAt);
    const open = new Map(
      [...errors].filter(([, error]) => isOpen(error) && (error.kind === 'timeout' || dropped.signal.aborted)),
    );
    // If some nodes have responded, a slow link ran out of time midway, and the rest can stay together.
    return { open, requestedAt, isHung: values.size === 0 && !dropped.signal.aborted };
  }

  for (let batches = job.plan(addresses); batches.length > 0;) {
    const results = await Promise.all(batches.map(readBatch));
    const isOver =
      job.signal?.aborted || (!job.isPersistent && results.length > 1 && results.every(({ isHung }) => isHung));
    batches = results.flatMap(({ open, isHung, requestedAt }) => {
      const size = Math.ceil(open.size / (isHung ? partsPerHungBatch : 1));
      const next = isOver ? [] : splitIntoChunks([...open.keys()], size).flatMap(job.plan);
      for (const address of next.flat()) open.delete(address);
      if (open.size > 0) job.save({ values: new Map(), errors: open }, requestedAt);
      return next;
    });
  }
}

export const toReadResults = <T>({ values, errors }: BatchReading<T>): ReadonlyMap<string, ReadResult<T>> =>
  new Map<string, ReadResult<T>>([
    ...[...values].map(([address, value]) => [address, { value }] as const),
    ...[...errors].map(([address, problem]) => [address, { problem }] as const),
  ]);
