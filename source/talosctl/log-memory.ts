import { listKeptLines, sliceAfterLogEnd } from '../domain/doctor/logs/kept-log.ts';
import { createTurnLimit } from '../event-loop/turns.ts';
import {
  getLogTerms,
  type KnownLog,
  type LogExtent,
  type LogText,
  maxDetailedNodes,
  type NamedBoot,
  type NodeLogRead,
  type RememberedLogRead,
  tailSizes,
  takeLogResponse,
} from './known-log.ts';
import { mergeReadings, proxiedReader, type Reading, type RequestOptions } from './reading.ts';
import type { ReadFunction } from './readings/definition.ts';
import { splitLogLines } from './readings/doctor.ts';
import { maxOutputChars } from './runner.ts';

/** A full kernel ring of 1 MiB prints nearly two. */
const maxLogBytes = 2 * 1024 * 1024;
/** Few logs have longer lines on average. */
const lineBytes = 900;
const ringGrowthBytes = 128 * 1024;
/** Going through the logs of many nodes takes long, so it pauses for keys after this time. */
const maxBusyMs = 10;

type PacedLogRead = RememberedLogRead & { readonly waitForTurn: () => Promise<void> };

/** A ring that was never read is expected to be like the largest known. The client splits a call that overflows. */
function estimateRingBytes({ ringBytes }: RememberedLogRead, requests: readonly NodeLogRead[]): number {
  const largest = ringBytes.size === 0 ? maxLogBytes : Math.max(...ringBytes.values());
  return 1.5 * Math.max(...requests.map(({ node }) => ringBytes.get(node) ?? largest)) + ringGrowthBytes;
}

function getBatchSize(read: RememberedLogRead, requests: readonly NodeLogRead[], extent: LogExtent): number {
  const expectedBytes = extent === 'dmesg' ? estimateRingBytes(read, requests) : extent * lineBytes;
  return Math.floor(maxOutputChars.stdout / Math.min(maxLogBytes, expectedBytes));
}

/** A node whose read has failed counts as having a full ring, in case the response was too large. */
function noteRingSizes({ ringBytes }: RememberedLogRead, nodes: readonly string[], { values }: Reading<LogText>): void {
  for (const node of nodes) {
    const bytes = values.get(node)?.reduce((sum, line) => sum + `${node}: \n`.length + line.length, 0);
    ringBytes.set(node, bytes ?? maxLogBytes);
  }
}

const emptyReading: Reading<LogText> = {
  values: new Map(),
  errors: new Map(),
  endpointFailure: null,
  endpointAnswered: false,
  durationMs: 0,
};

/** Returns null if the response does not reach back far enough. */
function takeLines(
  read: RememberedLogRead,
  request: NodeLogRead,
  printed: LogText,
  extent: LogExtent,
  endBefore: KnownLog['end'] | undefined,
): LogText | null {
  const known = read.known.get(request.node);
  // Another read has finished first, with a later response.
  const isOvertaken = known?.end && known.end !== endBefore && !sliceAfterLogEnd(printed, known.end);
  return isOvertaken ? listKeptLines(known.kept) : takeLogResponse(read, request, printed, extent);
}

/** Also returns the requests whose response did not reach back far enough. */
async function readBatch(call: ReadFunction, read: PacedLogRead, requests: readonly NodeLogRead[], extent: LogExtent) {
  const command = extent === 'dmesg' ? ['dmesg'] : ['logs', read.name, '--tail', String(extent)];
  const nodes = requests.map(({ node }) => node);
  const endsBefore = nodes.map((node) => read.known.get(node)?.end);
  const response = await call(proxiedReader(command, splitLogLines), nodes, { ...read.via, maxAgeMs: 0 });
  if (extent === 'dmesg') noteRingSizes(read, nodes, response);
  const isKernelTail = read.name === 'kernel' && extent !== 'dmesg';
  const values = new Map<string, LogText>();
  const open: NodeLogRead[] = [];
  for (const [index, request] of requests.entries()) {
    await read.waitForTurn();
    const printed = response.values.get(request.node);
    // Before Talos 1.12, the node itself refuses a tail.
    const isRefused = isKernelTail && !printed && response.errors.get(request.node)?.isFromNode;
    if (isRefused) open.push({ ...request, failedTail: Infinity });
    if (!printed) continue;
    const value = takeLines(read, request, printed, extent, endsBefore[index]);
    if (value) values.set(request.node, value);
    else open.push(isKernelTail ? { ...request, failedTail: extent } : request);
  }
  return { reading: { ...response, values }, open };
}

async function readExtent(
  call: ReadFunction,
  read: PacedLogRead,
  requests: readonly NodeLogRead[],
  extent: LogExtent,
): Promise<Reading<LogText>> {
  const size = getBatchSize(read, requests, extent);
  const batches = Map.groupBy(requests, (_, index) => Math.floor(index / size));
  const results = await Promise.all([...batches.values()].map((batch) => readBatch(call, read, batch, extent)));
  const reading = mergeConcurrent(results.map((result) => result.reading));
  const open = results.flatMap((result) => result.open);
  if (open.length === 0 || extent === 'dmesg') return reading;
  const next = read.name === 'kernel' ? 'dmesg' : Math.min(tailSizes.max, extent * tailSizes.growth);
  return mergeConcurrent([reading, await readExtent(call, read, open, next)]);
}

/** Several calls do not make a node slow, so the longest one counts. */
const mergeConcurrent = (readings: readonly Reading<LogText>[]): Reading<LogText> => ({
  ...readings.reduce(mergeReadings, emptyReading),
  durationMs: Math.max(0, ...readings.map(({ durationMs }) => durationMs)),
});

/** A log is expected to grow as it did before its last read. Where that is unknown, it grows like the other nodes' logs. */
function chooseTail(known: ReadonlyMap<string, KnownLog>, nodes: readonly string[]): number {
  const counts = [...known.values()].flatMap(({ addedCount }) => addedCount ?? []).sort((a, b) => a - b);
  const median = counts[Math.floor(counts.length / 2)] ?? 0;
  const mostAdded = Math.max(0, ...nodes.map((node) => known.get(node)?.addedCount ?? median));
  return Math.min(tailSizes.first, tailSizes.min + 2 * mostAdded);
}

/** Remembers what the rules can use of each node's main logs, so that a read only has to fetch the new lines. */
export function createLogMemory(call: ReadFunction) {
  const boots = new Map<string, NamedBoot>();
  const ringBytes = new Map<string, number>();
  const waitForTurn = createTurnLimit(maxBusyMs);
  const knownByLog = new Map<string, Map<string, KnownLog>>();
  return {
    setBoot(node: string, name: string | null): void {
      if (name === null) boots.delete(node);
      else if (boots.get(node)?.name !== name) boots.set(node, { name });
    },
    /** @param name - "kernel", or the ID of a service */
    async read(name: string, nodes: readonly string[], via: RequestOptions): Promise<Reading<LogText>> {
      const known = knownByLog.getOrInsertComputed(name, () => new Map<string, KnownLog>());
      const isFleet = new Set([...known.keys(), ...nodes]).size > maxDetailedNodes;
      const read = { name, terms: getLogTerms(name), known, ringBytes, isFleet, via, waitForTurn };
      // Too little is kept of a fleet's logs for a plan, a run or a report.
      const needsAll = isFleet && via.priority !== 'background';
      const requests = nodes.map((node): NodeLogRead => {
        const boot = boots.get(node) ?? null;
        const log = known.get(node);
        return { node, boot, isContinued: !needsAll && Boolean(log?.end) && log?.boot === boot };
      });
      const tail = chooseTail(known, nodes);
      const groups = Map.groupBy(requests, ({ node, isContinued }): LogExtent => {
        if (isContinued && !known.get(node)?.needsDmesg) return tail;
        return name === 'kernel' ? 'dmesg' : tailSizes.first;
      });
      return mergeConcurrent(
        await Promise.all([...groups].map(([extent, some]) => readExtent(call, read, some, extent))),
      );
    },
  };
}
