import { isLocalCommand, isMutatingCommand } from './commands.ts';
import type { ReadPace } from './read-pace.ts';
import {
  type CallResult,
  cancelledFailure,
  type ReadPriority,
  type RunnerCall,
  type TalosctlRunner,
  toTerminationFailure,
  toUnstartedResult,
} from './runner.ts';

// One queue for all reads (`talosctl/read-queue.ts`), inside the cluster's client. The guards of a run go first, then
// health, the screen and the rest. Identical reads are joined. A read begins after its request unless the caller
// passes `maxAgeMs`. A read that is stuck holds up only reads of the same nodes. Stopwatches start at `onStart`, not
// in the queue.

/** A read lets others pass that were requested up to this much later, so a busy screen cannot starve the polls. */
const delayMsByPriority: Readonly<Record<ReadPriority, number>> = {
  deadline: 0,
  guard: Number.NEGATIVE_INFINITY,
  health: -120_000,
  screen: 0,
  background: 30_000,
};

/** Stuck reads only wait, so there may be this many times as many of them. */
const stuckCallsFactor = 4;

const cancelledResult = toUnstartedResult(cancelledFailure);

/** One talosctl, for all who wait for its response. */
interface QueuedRead {
  readonly key: string | null;
  readonly call: RunnerCall;
  readonly execute: (call: RunnerCall, onStart: () => void) => Promise<CallResult>;
  readonly callers: Set<RunnerCall>;
  readonly abort: AbortController;
  readonly result: PromiseWithResolvers<CallResult>;
  /** The lowest goes first. */
  rank: number;
  startedAt: number | null;
  /** False while a read that has left the queue still waits in the runner. */
  isSent: boolean;
  isStuck: boolean;
  hasLiveNodes?: boolean;
}

/** Null for a read whose input or output belongs to one caller. */
const getJoinKey = ({ command, nodes, endpoint, timeoutMs, input, onOutput, priority }: RunnerCall): string | null =>
  input === undefined && !onOutput && priority !== 'deadline'
    ? JSON.stringify([command, nodes, endpoint, timeoutMs])
    : null;

function ifFreshEnough(read: QueuedRead | undefined, maxAgeMs = 0): QueuedRead | undefined {
  if (!read || read.startedAt === null) return read;
  const ageMs = Date.now() - read.startedAt;
  return ageMs >= 0 && ageMs < maxAgeMs ? read : undefined;
}

/** Whether some of its nodes may be dead, as they have not responded although others have. */
function isDoubtful(read: QueuedRead, pace: ReadPace): boolean {
  read.hasLiveNodes ||= pace.isResponding(read.call.nodes);
  return !read.hasLiveNodes && pace.latencyMs([]) !== null;
}

/** A stuck or doubtful read holds up only those that would fare the same, and never a guard. */
function isInTheWay(read: QueuedRead, next: QueuedRead, pace: ReadPace): boolean {
  if (!read.isStuck && !isDoubtful(read, pace)) return true;
  if (next.rank === delayMsByPriority.guard || read.call.endpoint !== next.call.endpoint) return false;
  return read.isStuck ? read.call.nodes.every((node) => next.call.nodes.includes(node)) : isDoubtful(next, pace);
}

function hasRoom(read: QueuedRead, running: readonly QueuedRead[], pace: ReadPace): boolean {
  // A dead rack leaves room for the nodes that respond.
  const maxRunning = (stuckCallsFactor + (isDoubtful(read, pace) ? 0 : 1)) * pace.maxCalls();
  if (running.length >= maxRunning && read.rank !== delayMsByPriority.guard) return false;
  return running.filter((queued) => isInTheWay(queued, read, pace)).length < pace.maxCalls();
}

/** The long wait for a first response ends early if other nodes show meanwhile that the cluster is quick. */
async function executeInTime(
  { execute, abort, call: { priority } }: QueuedRead,
  call: RunnerCall,
  pace: ReadPace,
  onStart: () => void,
): Promise<CallResult> {
  const timeoutMs = priority === 'deadline' ? call.timeoutMs : pace.timeoutMs(call);
  let isCutShort = false;
  function cutShortIfQuick(): void {
    isCutShort = pace.timeoutMs(call) === call.timeoutMs;
    if (isCutShort) abort.abort();
  }
  const isFirst = pace.latencyMs([]) === null && timeoutMs > call.timeoutMs;
  let timer: NodeJS.Timeout | undefined;
  const result = await execute({ ...call, timeoutMs, signal: abort.signal }, () => {
    clearTimeout(timer);
    if (isFirst) timer = setTimeout(cutShortIfQuick, call.timeoutMs);
    onStart();
  }).finally(() => clearTimeout(timer));
  return isCutShort && result.failure
    ? { ...result, failure: toTerminationFailure('timeout', call.timeoutMs) }
    : result;
}

function createRead(call: RunnerCall, key: string | null, execute: QueuedRead['execute']): QueuedRead {
  return {
    key,
    call,
    execute,
    callers: new Set(),
    abort: new AbortController(),
    result: Promise.withResolvers(),
    rank: Number.POSITIVE_INFINITY,
    startedAt: null,
    isSent: false,
    isStuck: false,
  };
}

function runRead(runner: TalosctlRunner, call: RunnerCall, onStart: () => void): Promise<CallResult> {
  if (runner.reportsStart) return runner.run({ ...call, onStart });
  onStart();
  return runner.run(call);
}

/** Spaces the starts as `pace` demands. A guard never waits. */
function createStartGap(pace: ReadPace, onPassed: () => void) {
  let startedAt = Number.NEGATIVE_INFINITY;
  let timer: NodeJS.Timeout | undefined;
  return {
    noteStart(): void {
      startedAt = performance.now();
    },
    holdsBack({ rank }: QueuedRead): boolean {
      const waitMs = startedAt + pace.startGapMs() - performance.now();
      if (waitMs <= 0 || rank === delayMsByPriority.guard) return false;
      clearTimeout(timer);
      timer = setTimeout(onPassed, Math.ceil(waitMs));
      return true;
    },
  };
}

/**
 * The one queue for all reads of a cluster. It orders them, joins identical ones, and lets `pace` set their number
 * and their timeouts. Changes and endless streams pass it by.
 */
export function createReadQueue(runner: TalosctlRunner, pace: ReadPace): TalosctlRunner {
  const waiting = new Set<QueuedRead>();
  const running = new Set<QueuedRead>();
  /** The newest read of each kind. It outlasts its response only if a caller accepts an old one. */
  const newest = new Map<string | null, QueuedRead>();

  const gap = createStartGap(pace, startNext);

  function forget(read: QueuedRead): void {
    if (newest.get(read.key) === read) newest.delete(read.key);
  }

  async function start(read: QueuedRead): Promise<void> {
    const { priority: _priority, maxAgeMs: _maxAgeMs, onStart: _onStart, ...call } = read.call;
    waiting.delete(read);
    running.add(read);
    read.startedAt = Date.now();
    gap.noteStart();
    read.isStuck = pace.hasTimedOut(call);
    let timer: NodeJS.Timeout | undefined;
    function handleStart(): void {
      read.isSent = true;
      timer ??= setTimeout(() => {
        read.isStuck = Number.isFinite(call.timeoutMs);
        startNext();
      }, pace.overdueMs(call));
      for (const { onStart } of read.callers) onStart?.();
    }
    let keptMs = 0;
    try {
      const result = await executeInTime(read, call, pace, handleStart);
      pace.record(call, result);
      if (result.exitCode === 0) keptMs = Math.max(0, ...[...read.callers].map(({ maxAgeMs = 0 }) => maxAgeMs));
      read.result.resolve(result);
    } catch (error) {
      read.result.reject(error);
    }
    clearTimeout(timer);
    if (keptMs > 0) setTimeout(forget, keptMs, read).unref();
    else forget(read);
    running.delete(read);
    startNext();
  }

  function startNext(): void {
    const isFull = (): boolean =>
      [...running].filter((queued) => !queued.isStuck && !isDoubtful(queued, pace)).length >= pace.maxCalls();
    if (isFull()) return;
    for (const read of [...waiting].sort((a, b) => a.rank - b.rank || 0)) {
      if (gap.holdsBack(read)) return;
      if (waiting.has(read) && hasRoom(read, [...running], pace)) void start(read);
      if (isFull()) return;
    }
  }

  function enqueue(call: RunnerCall, key: string | null, execute: QueuedRead['execute']): QueuedRead {
    const read = createRead(call, key, execute);
    pace.countCall(call.endpoint);
    waiting.add(read);
    if (key !== null) newest.set(key, read);
    return read;
  }

  function request(call: RunnerCall, key: string | null, execute: QueuedRead['execute']): Promise<CallResult> {
    if (call.signal?.aborted) return Promise.resolve(cancelledResult);
    const read = ifFreshEnough(newest.get(key), call.maxAgeMs) ?? enqueue(call, key, execute);
    const left = Promise.withResolvers<CallResult>();
    function leave(): void {
      read.callers.delete(call);
      // The last caller of a running read waits for its end, and gets what it has printed so far.
      if (read.callers.size > 0 || waiting.delete(read)) left.resolve(cancelledResult);
      if (read.callers.size > 0) return;
      forget(read);
      read.abort.abort();
    }
    read.callers.add(call);
    read.rank = Math.min(read.rank, performance.now() + delayMsByPriority[call.priority ?? 'screen']);
    call.signal?.addEventListener('abort', leave);
    if (call.priority === 'deadline') void start(read);
    else if (read.startedAt === null) startNext();
    else if (read.isSent) call.onStart?.();
    return Promise.race([read.result.promise, left.promise]).finally(() =>
      call.signal?.removeEventListener('abort', leave),
    );
  }

  return {
    run: (call) =>
      isMutatingCommand(call.command) || isLocalCommand(call.command)
        ? runner.run(call)
        : request({ ...call }, getJoinKey(call), (paced, onStart) => runRead(runner, paced, onStart)),
    async follow(call) {
      // Unlike other streams, `health` keeps the nodes busy for as long as it runs.
      if (call.command[0] !== 'health') {
        pace.countCall(call.endpoint, true);
        return runner.follow(call);
      }
      const execute = async () => ({ ...(await runner.follow(call)), stdout: '' });
      const { stdout: _, ...end } = await request({ ...call, timeoutMs: Number.POSITIVE_INFINITY }, null, execute);
      return end;
    },
    stop: () => runner.stop(),
  };
}
