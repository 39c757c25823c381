import type { Failure } from '../domain/base/failure.ts';
import { abortableDelay, raceWithAbort, runWithTimeout } from '../state/pause.ts';
import { isMutatingCommand } from '../talosctl/commands.ts';
import type { CallResult, RunnerCall, StreamCall, StreamResult, TalosctlRunner } from '../talosctl/runner.ts';
import type { SshLink } from './link.ts';

// All sessions of an SSH connection share one queue, so a log that outruns the link delays every response by many
// seconds. Such a log moves to a second connection. If that would need a prompt, the log takes turns with the rest.

/** A stream that has brought this much since the last ping causes another one. */
const bytesPerPing = 32 * 1024;
const minPingIntervalMs = 2000;
/** A stream is busy if a ping takes this long, while the stream brings `minBusyBytes`. */
const latePingMs = 3000;
const minBusyBytes = 8 * 1024;
/** Without a second connection, a busy log pauses for this long, and then skips to its last lines. */
const turnPauseMs = 20_000;
const turnTailLines = 100;

const busyFailure: Failure = {
  kind: 'jump-host',
  message: 'this log is too busy for the link to the jump host',
  hint: 'it gives way to other requests, and then continues',
};

const isFollowedLog = ({ command }: StreamCall): boolean => command.includes('-f');

/** All reads of a log take the same way. Otherwise its follower would seem stalled beside a faster read. */
function getLogKey({ command, nodes }: StreamCall): string {
  const end = command.findIndex((word) => word === '-f' || word === '--tail');
  return JSON.stringify([end < 0 ? command : command.slice(0, end), nodes]);
}

function withShortTail(call: StreamCall): StreamCall {
  const at = call.command.indexOf('--tail') + 1;
  const tail = Number(call.command[at]);
  return tail < 0 || tail > turnTailLines ? { ...call, command: call.command.with(at, String(turnTailLines)) } : call;
}

/** Resolves once the stream fills the link. Call the returned `count` with the size of each chunk. */
function watchForCongestion(link: Pick<SshLink, 'check'>, signal: AbortSignal) {
  const { promise: congested, resolve } = Promise.withResolvers<void>();
  let bytes = 0;
  let isChecking = false;

  async function check(): Promise<void> {
    isChecking = true;
    bytes = 0;
    const answered = await runWithTimeout(latePingMs, signal, (limit) => link.check(limit).then(() => ({})));
    if (!answered && !signal.aborted && bytes >= minBusyBytes) return resolve();
    await abortableDelay(minPingIntervalMs, signal);
    isChecking = false;
  }

  function count(length: number): void {
    bytes += length;
    if (bytes >= bytesPerPing && !isChecking) void check();
  }

  return { congested, count };
}

/**
 * Keeps busy logs from starving the other calls.
 * @param openSecond - gives a runner on a connection of its own, or null if there can be none now
 */
export function withBusyLogsApart(
  main: TalosctlRunner,
  link: Pick<SshLink, 'check'>,
  openSecond: () => Promise<TalosctlRunner | null>,
): TalosctlRunner {
  const busyLogs = new Set<string>();
  const congesting = new Set<StreamCall>();
  let congestedAt = -Infinity;
  let drained = Promise.resolve();
  let second: TalosctlRunner | null = null;

  function giveWay(call: StreamCall, stream: AbortController): void {
    congesting.add(call);
    if (!call.canRestart && !isFollowedLog(call)) return;
    busyLogs.add(getLogKey(call));
    stream.abort();
  }

  /** What the stream has queued still fills the link, until a ping gets through. */
  async function awaitDrain(call: StreamCall): Promise<void> {
    const { signal } = new AbortController();
    // The first check may join a ping that was sent before the stream ended.
    await link.check(signal);
    await link.check(signal);
    congesting.delete(call);
    congestedAt = performance.now();
  }

  async function followOnMain(call: StreamCall): Promise<StreamResult> {
    const stream = new AbortController();
    const signal = AbortSignal.any([call.signal, stream.signal]);
    const { congested, count } = watchForCongestion(link, signal);
    void congested.then(() => giveWay(call, stream));
    const end = await main.follow({
      ...call,
      signal,
      onBytes(chunk) {
        count(chunk.length);
        return call.onBytes(chunk);
      },
    });
    const hasGivenWay = stream.signal.aborted && !call.signal.aborted;
    stream.abort();
    if (congesting.has(call)) drained = awaitDrain(call);
    return hasGivenWay ? { ...end, exitCode: null, failure: busyFailure, hasGivenWay } : end;
  }

  async function follow(call: StreamCall): Promise<StreamResult> {
    if (busyLogs.has(getLogKey(call))) {
      call.onWait?.();
      await raceWithAbort(drained, call.signal);
      const opened = await openSecond();
      second = opened ?? second;
      if (opened) return opened.follow(call);
      await abortableDelay(Math.max(0, congestedAt + turnPauseMs - performance.now()), call.signal);
      if (isFollowedLog(call)) return followOnMain(withShortTail(call));
    }
    return ['logs', 'dmesg', 'read'].includes(call.command[0] ?? '') ? followOnMain(call) : main.follow(call);
  }

  /** A read that failed behind a log says nothing about the node. */
  async function run(call: RunnerCall): Promise<CallResult> {
    const startedAt = performance.now();
    const result = await main.run(call);
    const wasStarved = result.exitCode !== 0 && (congesting.size > 0 || congestedAt > startedAt);
    if (!wasStarved || isMutatingCommand(call.command) || call.onOutput) return result;
    while (congesting.size > 0 && !call.signal?.aborted) await abortableDelay(minPingIntervalMs, call.signal);
    return main.run(call);
  }

  return { ...main, run, follow, stop: async () => void (await Promise.all([main.stop(), second?.stop()])) };
}
