import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogKind, LogSource } from '../../domain/logs/source.ts';
import { defaultCallTimeoutMs } from '../../state/channel.ts';
import { buildLogCommand } from '../../state/logs/commands.ts';
import { readEarlierBootLog } from '../../state/logs/earlier-boot.ts';
import { createLogDispatcher } from '../../state/logs/intake.ts';
import { recoverStalledLog } from '../../state/logs/recover.ts';
import { createLogTrack, type LogTrack } from '../../state/logs/track.ts';
import { attributeResponse } from '../../talosctl/attribute.ts';
import type { NodeFailure, Reading, RequestOptions } from '../../talosctl/reading.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import type { LoggedCluster } from './cluster.ts';

/** talosctl prints without pauses, so this much silence means that it or the network has stalled. */
const silenceMs = 10_000;
/** The event stream never ends, so this much silence means that all existing events have been printed. */
const eventsEndMs = 1000;

/** Starts a timer that calls back once if no data arrives for a while. */
type Silence = (onSilence: () => void) => {
  /** Restarts the timer because data has arrived. */
  broken(): void;
  stop(): void;
};

function createSilence(firstMs: number, nextMs: () => number, onSilence: () => void): ReturnType<Silence> {
  const start = (ms: number): NodeJS.Timeout => setTimeout(onSilence, ms);
  let timer = start(firstMs);
  return {
    broken(): void {
      clearTimeout(timer);
      timer = start(nextMs());
    },
    stop: (): void => clearTimeout(timer),
  };
}

/** The first timeout for a single log is longer, because talosctl has to connect. */
function getIdleTimerFactory(kind: LogKind): Silence {
  const nextMs = kind === 'events' ? eventsEndMs : silenceMs;
  return (onSilence) => createSilence(defaultCallTimeoutMs + silenceMs / 2, () => nextMs, onSilence);
}

/** With several nodes, the responsive ones stay silent while talosctl is still dialling another. */
export const groupSilence: Silence = (onSilence) => {
  const dialledAt = performance.now() + defaultCallTimeoutMs + silenceMs / 2;
  const nextMs = (): number => Math.max(silenceMs, dialledAt - performance.now());
  return createSilence(nextMs(), nextMs, onSilence);
};

/** Collects one log in the archive. Each new process reads the log from the beginning. */
export interface Taking {
  readonly source: LogSource;
  track(): LogTrack;
  /** Returns the track for a process that has received data, discarding what the previous process read. */
  begin(): LogTrack;
}

interface TakingOptions {
  readonly archive: LogArchive;
  /** The number of final lines to read, or null for all. */
  readonly tail: number | null;
}

export function createTaking(source: LogSource, { archive, tail }: TakingOptions): Taking {
  function open(): LogTrack {
    const bootMarker = (): null => null;
    const track = createLogTrack({ source, archive, tailLines: tail ?? 0, bootMarker, onChange: () => {} });
    track.begin(tail ?? Number.POSITIVE_INFINITY);
    return track;
  }

  let track = open();
  return {
    source,
    track: () => track,
    begin() {
      if (track.hasLines) {
        track.close();
        archive.close(source);
        track = open();
      }
      return track;
    },
  };
}

export interface LogReading {
  readonly source: LogSource;
  /** The reason the log could not be read completely, or null on success. */
  readonly failure: NodeFailure | null;
}

export interface Run {
  readonly end: StreamResult;
  /** If the process was stopped for inactivity, this is when data last arrived, in ms since the epoch. */
  readonly silentSince: number | null;
}

export interface ReadLogOptions extends TakingOptions {
  readonly cluster: LoggedCluster;
  readonly signal: AbortSignal;
}

/** Runs one talosctl process for one or more nodes. Its output replaces that of any earlier process. */
export async function readLogOnce(
  takings: readonly Taking[],
  endpoint: string,
  silence: Silence,
  { cluster, tail, signal }: ReadLogOptions,
): Promise<Run> {
  const [first] = takings;
  if (!first) throw new Error('no log to read');
  const abort = new AbortController();
  let lastAt = Date.now();
  let feed: ((chunk: Buffer) => void) | null = null;
  const watch = silence(() => abort.abort());
  const end = await cluster.client.follow({
    command: buildLogCommand(first.source, { tail, follow: false }),
    nodes: takings.map(({ source }) => source.address),
    endpoint,
    signal: AbortSignal.any([signal, abort.signal]),
    onBytes(chunk) {
      lastAt = Date.now();
      feed ??= createLogDispatcher(takings.map((taking) => taking.begin()));
      feed(chunk);
      watch.broken();
    },
  });
  watch.stop();
  return { end, silentSince: abort.signal.aborted ? lastAt : null };
}

/**
 * Reads a log's current content into the archive, trying other endpoints and recovering from a stall.
 * @param capture - the capture of an earlier process that did not finish the log
 */
export async function readLog(
  source: LogSource,
  options: ReadLogOptions,
  taking: Taking = createTaking(source, options),
): Promise<LogReading> {
  const { cluster, signal } = options;
  const { kind, address } = source;
  if (kind === 'earlier-boot') return readPrevious(taking, options);
  let stalledSince: number | null = null;

  async function read(_: string, { endpoint }: RequestOptions): Promise<Reading<true>> {
    const { end, silentSince } = await readLogOnce([taking], endpoint, getIdleTimerFactory(kind), options);
    const { hasLines } = taking.track();
    const isEnough = kind === 'events' && silentSince !== null && hasLines;
    const isWhole = isEnough || (end.exitCode === 0 && !end.failure);
    stalledSince = isWhole || !hasLines ? null : silentSince;
    return toReading(address, endpoint, end, isWhole, silentSince !== null);
  }

  const reading = await cluster.channel.ask(address, read);
  // The lines after the one that stalls talosctl can still be read from the end of the log.
  if (stalledSince !== null && kind !== 'kernel') {
    await recoverStalledLog(taking.track(), cluster.channel.follow, stalledSince, signal);
  }
  return { source, failure: reading.errors.get(address) ?? null };
}

/** Reads the previous boot's log from the node's file, and tries the next endpoint if one fails. */
async function readPrevious(taking: Taking, { cluster, tail, signal }: ReadLogOptions): Promise<LogReading> {
  const { source } = taking;
  const { address } = source;

  async function read(_: string, { endpoint }: RequestOptions): Promise<Reading<true>> {
    let end: StreamResult = { stderr: '', exitCode: 0, durationMs: 0, failure: null };
    const boot = await readEarlierBootLog(
      async (nodes, stream) => {
        end = await cluster.client.follow({ ...stream, nodes, endpoint });
        return end;
      },
      source,
      signal,
    );
    if ('lines' in boot) {
      taking.track().fill(tail === null ? boot.lines : boot.lines.slice(-tail));
      return toReading(address, endpoint, end, true, false);
    }
    const reading = toReading(address, endpoint, end, false, false);
    if (reading.endpointFailure) return reading;
    const failure = {
      kind: 'other',
      message: boot.problem,
      hint: null,
      connection: false,
      answered: true,
    } as const;
    return { ...reading, errors: new Map([[address, failure]]) };
  }

  const { errors } = await cluster.channel.ask(address, read);
  return { source, failure: errors.get(address) ?? null };
}

function toReading(
  node: string,
  endpoint: string,
  end: StreamResult,
  isWhole: boolean,
  isSilent: boolean,
): Reading<true> {
  const silent = {
    kind: 'timeout',
    message: 'talosctl stalled and sent nothing more',
    hint: null,
  } as const;
  const cause = isSilent ? silent : end.failure;
  const unreadable = end.stderr.trim() === '' ? new Map([[node, 'the log was cut off']]) : new Map<string, string>();
  const values = new Map<string, true>(isWhole ? [[node, true]] : []);
  const parse = () => ({ values, unreadable, unnamed: false, garbage: false });
  const response = { ...end, failure: isWhole ? null : cause, stdout: '', exitCode: isWhole ? 0 : end.exitCode };
  return attributeResponse(response, [node], endpoint, { fanOut: 'proxied', parse }, Date.now()).reading;
}
