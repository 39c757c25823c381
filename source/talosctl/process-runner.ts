import type { Failure } from '../domain/failure.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type ChildOptions, collectText, type OwnedChild, startChild, watchOver } from './child.ts';
import { buildArguments, type Identity, type Program } from './commands.ts';
import { forShortCall, forStream } from './early-child.ts';
import { guardGroup } from './guard.ts';
import { openPrivateFile, openPrivateInput } from './private-file.ts';
import {
  type Call,
  type CallResult,
  type Child,
  cancelled,
  type Ending,
  failureOfEnding,
  type Outcome,
  outputLimit,
  overLong,
  type Runner,
  type StreamCall,
  type StreamEnd,
  stoppableRunner,
  streamErrorLimit,
  type Target,
} from './runner.ts';

const noFile: Failure = {
  kind: 'unavailable',
  message: 'no directory where talosctl can write a file',
  hint: 'set XDG_RUNTIME_DIR or TMPDIR to a writable directory',
};

const notStarted: StreamEnd = { stderr: '', exitCode: null, durationMs: 0, failure: cancelled };

function missingFailure(program: Program): Failure {
  return {
    kind: 'talosctl-missing',
    message: sanitizeLine(`cannot start ${program.file}`),
    hint: 'install talosctl, or set its path: `--talosctl PATH` or "talosctl": {"path": …} in config.json',
  };
}

type Ended = Pick<CallResult, 'exitCode' | 'durationMs' | 'failure' | 'isKilled'>;

const notStartable = ['ENOENT', 'EACCES', 'ENOEXEC', 'ENOTDIR'];

function findProcessFailure(
  outcome: Outcome,
  ending: Ending | null,
  program: Program,
  timeoutMs: number,
): Failure | null {
  if (ending !== null) return failureOfEnding(ending, timeoutMs);
  if (notStartable.includes(outcome.code ?? '')) return missingFailure(program);
  if (outcome.exitCode === null) {
    const reason = outcome.signal ? `killed by ${outcome.signal}` : (outcome.code ?? 'did not start');
    return { kind: 'other', message: `talosctl ${reason}`, hint: null };
  }
  return null;
}

/** Spawning blocks the event loop (20 ms on a busy machine). One spawn per turn lets key presses through. */
function createTurns(): () => Promise<void> {
  let hasStartedThisTurn = false;
  return async () => {
    while (hasStartedThisTurn) await new Promise<void>((resolve) => setImmediate(resolve));
    hasStartedThisTurn = true;
    setImmediate(() => {
      hasStartedThisTurn = false;
    });
  };
}

/**
 * Starts talosctl with an argument array, never through a shell, and closes its stdin so that it cannot read our key
 * presses. Every child ends with this process (see `stop` and guard.ts).
 */
export function createProcessRunner(program: Program, identity: Identity): Runner {
  const stopping = new AbortController();
  const ownTurn = createTurns();

  /** Runs one child until it ends. Returns null if the call was cancelled before the child started. */
  async function own(
    target: Target & { readonly command: readonly string[]; readonly signal?: AbortSignal },
    timeoutMs: number,
    listen: (child: Child, owned: OwnedChild) => void,
    started: Partial<ChildOptions> = {},
  ): Promise<Ended | null> {
    const args = buildArguments(target.command, target, identity);
    await ownTurn();
    const startedAt = performance.now();
    const wanted = AbortSignal.any(target.signal ? [stopping.signal, target.signal] : [stopping.signal]);
    if (wanted.aborted) return null;
    const { file, leadingArguments, start } = program;
    const environment = { ...started.environment, ...program.environment };
    const child =
      start && !started.descriptors?.length
        ? start(args)
        : startChild(file, [...leadingArguments, ...args], { ...started, environment });
    const forget = guardGroup(child.pid);
    const owned = watchOver(child, timeoutMs, wanted);
    listen(child, owned);
    const outcome = await child.ended;
    owned.done();
    forget();
    return {
      exitCode: owned.ending() === null ? outcome.exitCode : null,
      durationMs: performance.now() - startedAt,
      failure: findProcessFailure(outcome, owned.ending(), program, timeoutMs),
      ...(owned.ending() === null && outcome.signal ? { isKilled: true } : {}),
    };
  }

  /** @param descriptors - files that the child inherits besides its standard streams */
  async function collect(call: Call, descriptors: readonly number[] = []): Promise<CallResult> {
    let stdout = (): string => '';
    let stderr = (): string => '';
    const listen = (child: Child, owned: OwnedChild): void => {
      const overflow = (): void => owned.end('output-limit');
      stderr = collectText(child.stderr, outputLimit.stderr, overflow);
      if (call.onOutput) child.stdout?.setEncoding('utf8').on('data', call.onOutput);
      else stdout = collectText(child.stdout, outputLimit.stdout, overflow);
    };
    const ended = await own(call, call.timeoutMs, listen, { environment: forShortCall, descriptors });
    return { ...(ended ?? notStarted), stdout: stdout(), stderr: stderr() };
  }

  async function collectWithFile(call: Call): Promise<CallResult> {
    const file = openPrivateFile();
    if (file === null) return { ...notStarted, stdout: '', failure: noFile };
    try {
      const signal = AbortSignal.any([file.overflow, ...(call.signal ? [call.signal] : [])]);
      const response = await collect({ ...call, signal }, [file.descriptor]);
      const text = file.read();
      return text === null ? { ...response, failure: overLong } : { ...response, file: text };
    } finally {
      file.close();
    }
  }

  async function collectWithInput(call: Call, text: string): Promise<CallResult> {
    const input = openPrivateInput(text);
    if (input === null) return { ...notStarted, stdout: '', failure: noFile };
    try {
      return await collect(call, [input.descriptor]);
    } finally {
      input.close();
    }
  }

  function run(call: Call): Promise<CallResult> {
    if (call.input !== undefined) return collectWithInput(call, call.input);
    return call.file ? collectWithFile(call) : collect(call);
  }

  async function follow(call: StreamCall): Promise<StreamEnd> {
    let stderr = '';
    const listen = (child: Child): void => {
      // Each chunk is handled before the next is read, so talosctl waits and no output piles up here.
      child.stdout?.on('data', (chunk: Buffer) => {
        if (!call.signal.aborted) call.onBytes(chunk);
      });
      child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
        stderr = (stderr + chunk).slice(-streamErrorLimit);
        if (!call.signal.aborted) call.onErrors?.(chunk);
      });
    };
    const ended = await own(call, Number.POSITIVE_INFINITY, listen, { environment: forStream });
    return ended ? { ...ended, stderr } : notStarted;
  }

  return stoppableRunner({ run, follow }, stopping);
}
