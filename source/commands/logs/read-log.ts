import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogKind, LogSource } from '../../domain/logs/source.ts';
import { defaultCallTimeoutMs } from '../../state/call-limits.ts';
import { buildLogCommand } from '../../state/logs/commands.ts';
import { readEarlierBootLog } from '../../state/logs/earlier-boot.ts';
import { createLogDispatcher } from '../../state/logs/output-parser.ts';
import { recoverStalledLog } from '../../state/logs/recover.ts';
import { createLogTrack, type LogTrack } from '../../state/logs/track.ts';
import { raceWithAbort } from '../../state/pause.ts';
import { splitResponseByNode } from '../../talosctl/attribute-response.ts';
import type { NodeFailure, Reading, RequestOptions } from '../../talosctl/reading.ts';
import type { PausableOutput, StreamResult } from '../../talosctl/runner.ts';
import type { LogsConnection } from './cluster.ts';
import type { LogStreamer } from './stream.ts';

/** talosctl prints without pauses, so this much silence means that it or the network has stalled. */
const stallTimeoutMs = 10_000;
/** The event stream never ends, so this much silence means that all existing events have been printed. */
const eventsIdleTimeoutMs = 1000;

/** Starts a timer that calls back once if no data arrives for a while. */
type IdleTimerFactory = (onIdle: () => void) => {
  /** Restarts the timer because data has arrived. */
  broken(): void;
  stop(): void;
};

function createIdleTimer(firstMs: number, nextMs: () => number, onIdle: () => void): ReturnType<IdleTimerFactory> {
  const start = (ms: number): NodeJS.Timeout => setTimeout(onIdle, ms);
  let timer = start(firstMs);
  return {
    broken(): void {
      clearTimeout(timer);
      timer = start(nextMs());
    },
    stop: (): void => clearTimeout(timer),
  };
}

/** The timeout before a log's first data is longer than later ones, because talosctl has to connect first. */
function getIdleTimerFactory(kind: LogKind): IdleTimerFactory {
  const nextMs = kind === 'events' ? eventsIdleTimeoutMs : stallTimeoutMs;
  return (onIdle) => createIdleTimer(defaultCallTimeoutMs + stallTimeoutMs / 2, () => nextMs, onIdle);
}

/** Allows extra time at the start, because no node's lines arrive while talosctl is still dialling one of the nodes. */
export const createGroupIdleTimer: IdleTimerFactory = (onIdle) => {
  const dialledAt = performance.now() + defaultCallTimeoutMs + stallTimeoutMs / 2;
  const nextMs = (): number => Math.max(stallTimeoutMs, dialledAt - performance.now());
  return createIdleTimer(nextMs(), nextMs, onIdle);
};

/** Collects one log in the archive. Each new process reads the log from the beginning. */
export interface LogCapture {
  readonly source: LogSource;
  track(): LogTrack;
  /** Returns the track for a process that has received data, discarding what the previous process read. */
  begin(): LogTrack;
}

interface LogCaptureOptions {
  readonly archive: LogArchive;
  /** The number of final lines to read, or null for all. */
  readonly tail: number | null;
}

export function createLogCapture(source: LogSource, { archive, tail }: LogCaptureOptions): LogCapture {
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

export interface LogReadResult {
  readonly source: LogSource;
  /** The reason the log could not be read completely, or null on success. */
  readonly failure: NodeFailure | null;
}

export interface LogProcessResult {
  readonly end: StreamResult;
  /** If the process was stopped for inactivity, this is when data last arrived, in ms since the epoch. */
  readonly silentSince: number | null;
}

export interface ReadLogOptions extends LogCaptureOptions {
  readonly streamer?: LogStreamer | undefined;
  readonly cluster: LogsConnection;
  readonly signal: AbortSignal;
}

/** Runs one talosctl process for one or more nodes. Its output replaces that of any earlier process. */
export async function runLogProcess(
  captures: readonly LogCapture[],
  endpoint: string,
  startIdleTimer: IdleTimerFactory,
  { cluster, tail, signal, streamer }: ReadLogOptions,
): Promise<LogProcessResult> {
  const [first] = captures;
  if (!first) throw new Error('no log to read');
  const abort = new AbortController();
  let lastAt = Date.now();
  let feed: ReturnType<typeof createLogDispatcher> | undefined;
  let idleTimer = startIdleTimer(() => abort.abort());
  let stdout: PausableOutput | undefined;
  let paused: Promise<void> | null = null;

  /** A slow reader holds talosctl up, which is no stall. */
  async function pauseUntil(printed: Promise<void>): Promise<void> {
    idleTimer.stop();
    stdout?.pause();
    await raceWithAbort(printed, signal);
    paused = null;
    stdout?.resume();
    idleTimer.broken();
  }

  const end = await cluster.client.follow({
    command: buildLogCommand(first.source, { tail, follow: false }),
    nodes: captures.map(({ source }) => source.address),
    endpoint,
    signal: AbortSignal.any([signal, abort.signal]),
    onWait: () => idleTimer.stop(),
    onStart() {
      idleTimer = startIdleTimer(() => abort.abort());
    },
    onStdoutOpen(output) {
      stdout = output;
    },
    onBytes(chunk) {
      lastAt = Date.now();
      feed ??= createLogDispatcher(captures.map((capture) => capture.begin()));
      feed(chunk);
      if (paused) return;
      idleTimer.broken();
      const printed = streamer?.drain();
      if (printed) paused = pauseUntil(printed);
    },
  });
  await paused;
  if (end.exitCode === 0) feed?.(null);
  idleTimer.stop();
  return { end, silentSince: abort.signal.aborted ? lastAt : null };
}

/**
 * Reads a log's current content into the archive, trying other endpoints and recovering from a stall.
 * @param capture - the capture of an earlier process that did not finish the log
 */
export async function readLog(
  source: LogSource,
  options: ReadLogOptions,
  capture: LogCapture = createLogCapture(source, options),
): Promise<LogReadResult> {
  const { cluster, signal } = options;
  const { kind, address } = source;
  if (kind === 'earlier-boot') return readPreviousBootLog(capture, options);
  let stalledSince: number | null = null;

  async function read(_: string, { endpoint }: RequestOptions): Promise<Reading<true>> {
    const { end, silentSince } = await runLogProcess([capture], endpoint, getIdleTimerFactory(kind), options);
    const { hasLines } = capture.track();
    const isEnough = kind === 'events' && silentSince !== null && hasLines;
    const isComplete = isEnough || (end.exitCode === 0 && !end.failure);
    stalledSince = isComplete || !hasLines ? null : silentSince;
    const reading = toReading(address, endpoint, end, isComplete, silentSince !== null);
    return options.streamer?.hasStarted() ? { ...reading, endpointFailure: null } : reading;
  }

  const reading = await cluster.channel.request(address, read);
  // If one line made talosctl stall, the later lines can still be fetched by reading from the end of the log.
  if (stalledSince !== null && kind !== 'kernel') {
    await recoverStalledLog(capture.track(), cluster.channel.follow, stalledSince, signal);
  }
  return { source, failure: reading.errors.get(address) ?? null };
}

/** Reads the previous boot's log from the node's file, and tries the next endpoint if one fails. */
async function readPreviousBootLog(
  capture: LogCapture,
  { cluster, tail, signal }: ReadLogOptions,
): Promise<LogReadResult> {
  const { source } = capture;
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
      capture.track().fill(tail === null ? boot.lines : boot.lines.slice(-tail));
      return toReading(address, endpoint, end, true, false);
    }
    const reading = toReading(address, endpoint, end, false, false);
    if (reading.endpointFailure) return reading;
    const failure = {
      kind: 'other',
      message: boot.problem,
      hint: null,
      connection: false,
      isFromNode: true,
    } as const;
    return { ...reading, errors: new Map([[address, failure]]) };
  }

  const { errors } = await cluster.channel.request(address, read);
  return { source, failure: errors.get(address) ?? null };
}

function toReading(
  node: string,
  endpoint: string,
  end: StreamResult,
  isComplete: boolean,
  isSilent: boolean,
): Reading<true> {
  const silent = {
    kind: 'timeout',
    message: 'talosctl stalled and sent nothing more',
    hint: null,
  } as const;
  const cause = isSilent ? silent : end.failure;
  const unreadable = end.stderr.trim() === '' ? new Map([[node, 'the log was cut off']]) : new Map<string, string>();
  const values = new Map<string, true>(isComplete ? [[node, true]] : []);
  const parse = () => ({ values, unreadable, unnamed: false, garbage: false });
  const response = { ...end, failure: isComplete ? null : cause, stdout: '', exitCode: isComplete ? 0 : end.exitCode };
  return splitResponseByNode(response, [node], endpoint, { fanOut: 'proxied', parse }, Date.now()).reading;
}
