import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogKind, LogSource } from '../../domain/logs/source.ts';
import { dialledMs } from '../../state/channel.ts';
import { logCommand } from '../../state/logs/commands.ts';
import { readEarlierBoot } from '../../state/logs/earlier-boot.ts';
import { createFeeder } from '../../state/logs/intake.ts';
import { recover } from '../../state/logs/recover.ts';
import { createTrack, type Track } from '../../state/logs/track.ts';
import { attribute } from '../../talosctl/attribute.ts';
import type { NodeFailure, Reading, Via } from '../../talosctl/reading.ts';
import type { StreamEnd } from '../../talosctl/runner.ts';
import type { LoggedCluster } from './cluster.ts';

/** talosctl prints without pauses: after this much silence, it or its network has stalled. In ms. */
const silenceMs = 10_000;
/** Events have no end: after this much silence, all existing ones were printed. In ms. */
const eventsEndMs = 1000;

/** Calls back once, when nothing has come for a while. */
type Silence = (onSilence: () => void) => {
  /** Something has come. */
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

/** Of one log: at first longer, as talosctl has to dial. */
function silenceOf(kind: LogKind): Silence {
  const nextMs = kind === 'events' ? eventsEndMs : silenceMs;
  return (onSilence) => createSilence(dialledMs + silenceMs / 2, () => nextMs, onSilence);
}

/** Of several nodes: those that respond are silent while another one is still dialled. */
export const groupSilence: Silence = (onSilence) => {
  const dialledAt = performance.now() + dialledMs + silenceMs / 2;
  const nextMs = (): number => Math.max(silenceMs, dialledAt - performance.now());
  return createSilence(nextMs(), nextMs, onSilence);
};

/** One log in the archive, for one process after another: each reads it from the beginning. */
export interface Taking {
  readonly source: LogSource;
  track(): Track;
  /** Where a process puts it that has read something: what the one before has read goes. */
  begin(): Track;
}

interface TakingOptions {
  readonly archive: LogArchive;
  /** The last lines; null: all. */
  readonly tail: number | null;
}

export function createTaking(source: LogSource, { archive, tail }: TakingOptions): Taking {
  function open(): Track {
    const bootMarker = (): null => null;
    const track = createTrack({ source, archive, tailLines: tail ?? 0, bootMarker, onChange: () => {} });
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

/** How the reading of one log went. */
export interface LogReading {
  readonly source: LogSource;
  /** What kept it from being read, or from being read whole; null: nothing. */
  readonly failure: NodeFailure | null;
}

/** One process, as it went. */
export interface Run {
  readonly end: StreamEnd;
  /** When something came last, in ms since the epoch, where it was ended because nothing came any more. */
  readonly silentSince: number | null;
}

export interface ReadLogOptions extends TakingOptions {
  readonly cluster: LoggedCluster;
  readonly signal: AbortSignal;
}

/** One process, over one node or several: what it prints replaces what an earlier one has printed. */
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
  let feed: ((piece: Buffer) => void) | null = null;
  const watch = silence(() => abort.abort());
  const end = await cluster.client.follow({
    command: logCommand(first.source, { tail, follow: false }),
    nodes: takings.map(({ source }) => source.address),
    endpoint,
    signal: AbortSignal.any([signal, abort.signal]),
    onBytes(piece) {
      lastAt = Date.now();
      feed ??= createFeeder(takings.map((taking) => taking.begin()));
      feed(piece);
      watch.broken();
    },
  });
  watch.stop();
  return { end, silentSince: abort.signal.aborted ? lastAt : null };
}

/**
 * Reads one log, as it is now, into the archive: through the next endpoint where one fails, and past a stall.
 *
 * @param taking - of an earlier process that has not brought it to its end.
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

  async function read(_: string, { endpoint }: Via): Promise<Reading<true>> {
    const { end, silentSince } = await readLogOnce([taking], endpoint, silenceOf(kind), options);
    const { hasLines } = taking.track();
    const isEnough = kind === 'events' && silentSince !== null && hasLines;
    const isWhole = isEnough || (end.exitCode === 0 && !end.failure);
    stalledSince = isWhole || !hasLines ? null : silentSince;
    return readingOf(address, endpoint, end, isWhole, silentSince !== null);
  }

  const reading = await cluster.channel.ask(address, read);
  // What stands behind the line that stalls talosctl can be had from the other end.
  if (stalledSince !== null && kind !== 'kernel') {
    await recover(taking.track(), cluster.channel.follow, stalledSince, signal);
  }
  return { source, failure: reading.errors.get(address) ?? null };
}

/** Reads the previous boot from the node's file, through the next endpoint where one fails. */
async function readPrevious(taking: Taking, { cluster, tail, signal }: ReadLogOptions): Promise<LogReading> {
  const { source } = taking;
  const { address } = source;

  async function read(_: string, { endpoint }: Via): Promise<Reading<true>> {
    let end: StreamEnd = { stderr: '', exitCode: 0, durationMs: 0, failure: null };
    const boot = await readEarlierBoot(
      async (nodes, stream) => {
        end = await cluster.client.follow({ ...stream, nodes, endpoint });
        return end;
      },
      source,
      signal,
    );
    if ('lines' in boot) {
      taking.track().fill(tail === null ? boot.lines : boot.lines.slice(-tail));
      return readingOf(address, endpoint, end, true, false);
    }
    const reading = readingOf(address, endpoint, end, false, false);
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

function readingOf(node: string, endpoint: string, end: StreamEnd, isWhole: boolean, isSilent: boolean): Reading<true> {
  const silent = {
    kind: 'timeout',
    message: 'talosctl stalled and sent nothing more',
    hint: null,
  } as const;
  const why = isSilent ? silent : end.failure;
  const unreadable = end.stderr.trim() === '' ? new Map([[node, 'the log was cut off']]) : new Map<string, string>();
  const values = new Map<string, true>(isWhole ? [[node, true]] : []);
  const parse = () => ({ values, unreadable, unnamed: false, garbage: false });
  const answer = { ...end, failure: isWhole ? null : why, stdout: '', exitCode: isWhole ? 0 : end.exitCode };
  return attribute(answer, [node], endpoint, { fan: 'proxied', parse }, Date.now()).reading;
}
