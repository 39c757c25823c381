import type { Failure } from '../domain/base/failure.ts';
import { createTurnLimit } from '../event-loop/turns.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type ChildOptions, type ChildWatchdog, collectText, startChild, startWatchdog } from './child-process.ts';
import { getGuardedInput, killGroupOnExit } from './cleanup-guard.ts';
import { buildTalosctlArguments, type TalosctlExecutable, type TalosctlIdentity } from './commands.ts';
import { shortCallEnvironment, streamEnvironment } from './early-child.ts';
import { fileLimitFailure, openPrivateInput, openPrivateOutputFile } from './private-file.ts';
import {
  type CallResult,
  type CallTarget,
  type ChildExit,
  cancelledFailure,
  createStoppableRunner,
  getMaxStdoutChars,
  maxOutputChars,
  maxStreamErrorChars,
  type RunnerCall,
  type RunningChild,
  type StreamCall,
  type StreamResult,
  type TalosctlRunner,
  type TerminationReason,
  toTerminationFailure,
  toUnstartedResult,
} from './runner.ts';

const noTempFolderFailure: Failure = {
  kind: 'unavailable',
  message: 'no directory where talosctl can write a file',
  hint: 'set XDG_RUNTIME_DIR or TMPDIR to a writable directory',
};

const notStartedResult: StreamResult = { stderr: '', exitCode: null, durationMs: 0, failure: cancelledFailure };

function toMissingProgramFailure(program: TalosctlExecutable): Failure {
  return {
    kind: 'talosctl-missing',
    message: sanitizeLine(`cannot start ${program.file}`),
    hint: 'install talosctl, or set its path: `--talosctl PATH` or "talosctl": {"path": …} in config.json',
  };
}

type ExitResult = Pick<CallResult, 'exitCode' | 'durationMs' | 'failure' | 'isKilled'>;

const spawnErrorCodes = ['ENOENT', 'EACCES', 'ENOEXEC', 'ENOTDIR'];

function findProcessFailure(
  outcome: ChildExit,
  ending: TerminationReason | null,
  program: TalosctlExecutable,
  timeoutMs: number,
): Failure | null {
  if (ending !== null) return toTerminationFailure(ending, timeoutMs);
  if (spawnErrorCodes.includes(outcome.code ?? '')) return toMissingProgramFailure(program);
  if (outcome.exitCode === null) {
    const reason = outcome.signal ? `killed by ${outcome.signal}` : (outcome.code ?? 'did not start');
    return { kind: 'other', message: `talosctl ${reason}`, hint: null };
  }
  return null;
}

/**
 * Starts talosctl with an argument array, never through a shell, and gives it an empty stdin so that it cannot read our key
 * presses. Every child ends with this process (see `stop` and cleanup-guard.ts).
 */
export function createProcessRunner(program: TalosctlExecutable, identity: TalosctlIdentity): TalosctlRunner {
  const stopping = new AbortController();
  // A spawn blocks the event loop (20 ms on a busy machine), and so does the work on a response.
  const waitForTurn = createTurnLimit();

  /** Runs one child until it ends. Returns null if the call was cancelled before the child started. */
  async function runChild(
    target: CallTarget & { readonly command: readonly string[]; readonly signal?: AbortSignal },
    timeoutMs: number,
    listen: (child: RunningChild, owned: ChildWatchdog) => void,
    childOptions: Partial<ChildOptions> = {},
  ): Promise<ExitResult | null> {
    const args = buildTalosctlArguments(target.command, target, identity);
    await waitForTurn();
    const startedAt = performance.now();
    const abortSignal = AbortSignal.any(target.signal ? [stopping.signal, target.signal] : [stopping.signal]);
    if (abortSignal.aborted) return null;
    const { file, leadingArguments, start } = program;
    const environment = { ...childOptions.environment, ...program.environment };
    const served = childOptions.descriptors?.length ? null : start?.(args);
    const options = { ...childOptions, environment, input: getGuardedInput() };
    const child = served ?? startChild(file, [...leadingArguments, ...args], options);
    const unguard = killGroupOnExit(child.pid);
    const owned = startWatchdog(child, timeoutMs, abortSignal);
    listen(child, owned);
    const outcome = await child.ended;
    owned.done();
    unguard();
    return {
      exitCode: owned.ending() === null ? outcome.exitCode : null,
      durationMs: performance.now() - startedAt,
      failure: findProcessFailure(outcome, owned.ending(), program, timeoutMs),
      ...(owned.ending() === null && outcome.signal ? { isKilled: true } : {}),
    };
  }

  /** @param descriptors - files that the child inherits besides its standard streams */
  async function collect(call: RunnerCall, descriptors: readonly number[] = []): Promise<CallResult> {
    let stdout = (): string => '';
    let stderr = (): string => '';
    const listen = (child: RunningChild, owned: ChildWatchdog): void => {
      const overflow = (): void => owned.end('output-limit');
      stderr = collectText(child.stderr, maxOutputChars.stderr, overflow);
      if (call.onOutput) child.stdout?.setEncoding('utf8').on('data', call.onOutput);
      else stdout = collectText(child.stdout, getMaxStdoutChars(call), overflow);
    };
    const ended = await runChild(call, call.timeoutMs, listen, { environment: shortCallEnvironment, descriptors });
    await waitForTurn();
    return { ...(ended ?? notStartedResult), stdout: stdout(), stderr: stderr() };
  }

  async function collectWithFile(call: RunnerCall): Promise<CallResult> {
    const file = openPrivateOutputFile();
    if (file === null) return toUnstartedResult(noTempFolderFailure);
    try {
      const signal = AbortSignal.any([file.overflow, ...(call.signal ? [call.signal] : [])]);
      const response = await collect({ ...call, signal }, [file.descriptor]);
      const text = file.read();
      return text === null ? { ...response, failure: fileLimitFailure } : { ...response, file: text };
    } finally {
      file.close();
    }
  }

  async function collectWithInput(call: RunnerCall, text: string): Promise<CallResult> {
    const input = openPrivateInput(text);
    if (input === null) return toUnstartedResult(noTempFolderFailure);
    try {
      return await collect(call, [input.descriptor]);
    } finally {
      input.close();
    }
  }

  function run(call: RunnerCall): Promise<CallResult> {
    if (call.input !== undefined) return collectWithInput(call, call.input);
    return call.file ? collectWithFile(call) : collect(call);
  }

  async function follow(call: StreamCall): Promise<StreamResult> {
    let stderr = '';
    const listen = (child: RunningChild): void => {
      if (child.stdout) call.onStdoutOpen?.(child.stdout);
      // Each chunk is handled before the next is read, so talosctl waits and no output piles up here.
      child.stdout?.on('data', (chunk: Buffer) => {
        if (!call.signal.aborted) call.onBytes(chunk);
        // Node reads up to 32 chunks in one turn. A caller that gets the stream sets its pace itself.
        if (call.onStdoutOpen) return;
        child.stdout?.pause();
        setImmediate(() => child.stdout?.resume());
      });
      child.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
        stderr = (stderr + chunk).slice(-maxStreamErrorChars);
        if (!call.signal.aborted) call.onErrors?.(chunk);
      });
    };
    const ended = await runChild(call, Number.POSITIVE_INFINITY, listen, { environment: streamEnvironment });
    return ended ? { ...ended, stderr } : notStartedResult;
  }

  return createStoppableRunner({ run, follow }, stopping);
}
