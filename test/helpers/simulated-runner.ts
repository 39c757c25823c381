import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { CallerFileSystem } from '../../source/simulator/call.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import type { Fault, FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import { createHomelabScenario, type Scenario } from '../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../source/simulator/cluster/world.ts';
import type { World } from '../../source/simulator/cluster/world-state.ts';
import { executeTalosctl } from '../../source/simulator/execute.ts';
import { createActionObserver, encodeOutputBytes } from '../../source/simulator/practice/practice-folder.ts';
import { privateFileChildPath } from '../../source/talosctl/private-file.ts';
import type { CallResult, RunnerCall, StreamCall, StreamResult, TalosctlRunner } from '../../source/talosctl/runner.ts';
import { callText } from './fake-runner.ts';
import { executeWithShortLogs } from './short-logs.ts';

export interface SimulatedRunner extends TalosctlRunner {
  /** Every call so far: when (ms since the epoch) and what. */
  readonly calls: { readonly at: number; readonly text: string }[];
  fault(fault: Fault): void;
  record(action: RecordedAction): void;
  /** Without a name, all faults. */
  clear(name?: FaultName | 'all', node?: string | null): void;
  /** How the cluster is now, whatever talosctl says of it. */
  world(): World;
  /** Runs talosctl as a supervisor does: nobody waits for it. @returns its exit code */
  supervise(
    argv: readonly string[],
    input: string | null,
    onStderr: (text: string) => void,
    killed?: AbortSignal,
  ): Promise<number>;
}

/** How long talosctl itself takes, in ms: its start and one round trip. */
const latencyMs = 80;

const cancelled = { kind: 'cancelled', message: 'canceled before it finished', hint: null } as const;

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = () => {
      clearTimeout(timer);
      reject(signal.reason);
    };
    const done = () => {
      signal.removeEventListener('abort', stop);
      resolve();
    };
    const timer = ms === Number.POSITIVE_INFINITY ? undefined : setTimeout(done, ms);
    if (signal.aborted) stop();
    else signal.addEventListener('abort', stop, { once: true });
  });
}

/** How a connection breaks in the middle of a stream. */
const brokenOff = 'error getting logs: rpc error: code = Unavailable desc = error reading from server: EOF\n';

export interface SimulatedRunnerOptions {
  /** After how many bytes a stream breaks off, in the middle of a line or not; null: never. Called once a stream. */
  readonly cutAfter?: (call: StreamCall) => number | null;
  /** What it saves is on the disk; else it is nowhere. */
  readonly writesFiles?: boolean;
  /** For a test that is not about logs: they are short, and a stream looks for news only once a second. */
  readonly hasCheapLogs?: boolean;
  readonly kubeconfig?: () => string;
  /** Replaces the runner's own record of what has happened, e.g. with that of a practice folder. */
  readonly readActions?: () => readonly RecordedAction[];
}

/** The practice cluster in this process, on whatever clock the test has: made for fake timers. */
export function simulatedRunner(
  changes: Partial<Scenario> = {},
  {
    cutAfter = () => null,
    writesFiles = false,
    hasCheapLogs = false,
    kubeconfig = () => 'kind: Config\n',
    readActions,
  }: SimulatedRunnerOptions = {},
): SimulatedRunner {
  const scenario = { ...createHomelabScenario(Date.now()), ...changes };
  let actions: readonly RecordedAction[] = [];
  const calls: SimulatedRunner['calls'] = [];

  const stopping = new AbortController();
  const getActions = readActions ?? (() => actions);
  const readActionLog = () => ({ actions: getActions(), now: Date.now() });
  const record = (action: RecordedAction): void => {
    actions = [...actions, action];
  };

  /** @param input - what it reads as the file that nobody else can open */
  const filesWith = (input: string | null): CallerFileSystem => ({
    has: (path) => writesFiles && existsSync(path),
    read: (path) => (path === privateFileChildPath ? input : null),
    readBytes: (path) => (writesFiles && existsSync(path) ? readFileSync(path) : null),
    write: (path, content, mode) => writesFiles && writeFileSync(path, content, { mode }),
    makeFolder: (path) => writesFiles && mkdirSync(path, { recursive: true }),
  });

  async function run(call: RunnerCall): Promise<CallResult> {
    const startedAt = Date.now();
    calls.push({ at: startedAt, text: callText(call) });
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), call.timeoutMs);
    const signal = AbortSignal.any([timeout.signal, ...(call.signal ? [call.signal] : [])]);
    const printed = { stdout: '', stderr: '' };
    const argv = [...call.command, '-e', call.endpoint ?? '', '-n', call.nodes.join(',')];
    try {
      await pause(latencyMs, signal);
      const exitCode = await (hasCheapLogs ? executeWithShortLogs : executeTalosctl)(argv, {
        scenario,
        readActionLog,
        hasTalosconfig: () => true,
        talosconfigOf: () => 'talosconfig',
        kubeconfig,
        files: filesWith(call.input ?? null),
        // Until the run's time limit, which ends it as one that hangs.
        pause: (ms) => pause(ms, signal).then(() => true),
        record,
        stdout: (text) => {
          printed.stdout += text;
        },
        stderr: (text) => {
          printed.stderr += text;
        },
        wait: (ms) => pause(ms, signal),
      });
      return { ...printed, exitCode, durationMs: Date.now() - startedAt, failure: null };
    } catch {
      const failure = timeout.signal.aborted
        ? ({ kind: 'timeout', message: `no response within ${call.timeoutMs / 1000} s`, hint: null } as const)
        : cancelled;
      return { ...printed, exitCode: null, durationMs: Date.now() - startedAt, failure };
    } finally {
      clearTimeout(timer);
    }
  }

  async function follow(call: StreamCall): Promise<StreamResult> {
    const startedAt = Date.now();
    calls.push({ at: startedAt, text: callText(call) });
    const broken = new AbortController();
    const signal = AbortSignal.any([call.signal, stopping.signal, broken.signal]);
    let left = cutAfter(call) ?? Number.POSITIVE_INFINITY;
    let stderr = '';
    const end = (exitCode: number | null): StreamResult => {
      const durationMs = Date.now() - startedAt;
      if (broken.signal.aborted && !call.signal.aborted) {
        return { stderr: stderr + brokenOff, exitCode: 1, durationMs, failure: null };
      }
      return { stderr, exitCode, durationMs, failure: exitCode === null ? cancelled : null };
    };
    const print = (text: string): void => {
      const bytes = encodeOutputBytes(text);
      if (!signal.aborted) call.onBytes(bytes.subarray(0, left));
      left -= bytes.length;
      if (left <= 0) broken.abort();
    };
    const argv = [...call.command, '-e', call.endpoint ?? '', '-n', call.nodes.join(',')];
    try {
      await pause(latencyMs, signal);
      const exitCode = await executeTalosctl(argv, {
        scenario,
        readActionLog: createActionObserver(getActions, Date.now),
        hasTalosconfig: () => true,
        talosconfigOf: () => 'talosconfig',
        kubeconfig,
        files: filesWith(null),
        stdout: print,
        stderr: (text) => {
          stderr += text;
          if (!signal.aborted) call.onErrors?.(text);
        },
        wait: (ms) => pause(ms, signal),
        record,
        pause: (ms) =>
          pause(hasCheapLogs ? Math.max(ms, 1000) : ms, signal).then(
            () => true,
            () => false,
          ),
      });
      return end(signal.aborted ? null : exitCode);
    } catch {
      return end(null);
    }
  }

  return {
    calls,
    run,
    follow,
    record,
    async stop() {
      stopping.abort();
    },
    fault: ({ name, node }) => {
      actions = [...actions, { at: Date.now(), fault: name, node }];
    },
    clear: (clear = 'all', node = null) => {
      actions = [...actions, { at: Date.now(), clear, node }];
    },
    world: () => getWorldAt(scenario, getActions(), Date.now()),
    supervise(argv, input, onStderr, killed) {
      const signal = killed ? AbortSignal.any([killed, stopping.signal]) : stopping.signal;
      return executeTalosctl(argv, {
        scenario,
        readActionLog: createActionObserver(getActions, Date.now),
        hasTalosconfig: () => true,
        talosconfigOf: () => 'talosconfig',
        kubeconfig,
        files: filesWith(input),
        pause: (ms) => pause(ms, signal).then(() => true),
        record,
        stdout: () => {},
        stderr: onStderr,
        wait: (ms) => pause(ms, signal),
      });
    },
  };
}
