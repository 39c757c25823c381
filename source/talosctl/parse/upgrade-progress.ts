import type { CommandTraits, ReportedProgress } from '../../domain/run/machine/progress.ts';
import { sanitizeMessage } from '../../text/sanitize.ts';
import { createClientLineHandlers, createNodeLineHandlers } from './upgrade-handlers.ts';
import { createInstallerOutputFilter } from './upgrade-installer.ts';
import { parseInstallerLine, parseUpgradeLine, type UpgradeLine } from './upgrade-lines.ts';
import {
  classifyUpgradeProblem,
  createEvictionTracker,
  createProblemCollector,
  isCausedBySignal,
} from './upgrade-problems.ts';
import {
  addUpgradeProblem,
  createUpgradeStepTracker,
  hasTouchedNode,
  type UpgradeLineHandlers,
  type UpgradeParserState,
} from './upgrade-steps.ts';

/** Marks the step that an error refers to as failed. Other errors change no step, because their effect is unknown. */
function failStepForError(state: UpgradeParserState, text: string, at: number): void {
  const kind = classifyUpgradeProblem(text);
  if (kind === 'image' || /^error pulling upgrade image: /.test(text)) state.steps.fail('pull', at);
  else if (kind === 'drain') state.steps.fail('drain', at);
  else if (kind === 'uncordon') state.steps.fail('uncordon', at);
  else if (/^error during upgrade: /.test(text) && state.steps.running() === 'install') {
    state.steps.fail('install', at);
  }
  if (kind === 'drain') state.evictions.readError(text, at);
}

function createGeneralLineHandlers(
  state: UpgradeParserState,
  startedAt: number,
): UpgradeLineHandlers<'legacy' | 'aborted' | 'error'> {
  function aborted(): void {
    state.problems.add('aborted', 'stopped by a signal', hasTouchedNode(state));
  }
  return {
    legacy() {
      // talosctl prints this line before it touches the node, so a later match must be other output and is ignored.
      if (hasTouchedNode(state) || state.generation === 'legacy') return;
      state.generation = 'legacy';
      state.steps = createUpgradeStepTracker({ ...state.command, generation: 'legacy' }, startedAt);
    },
    aborted,
    error({ text }, at) {
      if (isCausedBySignal(text, state.problems.has('aborted'))) return aborted();
      const isRepeated = /upgrade failed with exit code/.test(text) && state.steps.hasEnded('install');
      if (!isRepeated) addUpgradeProblem(state, text);
      failStepForError(state, text, at);
    },
  };
}

function createLineProcessor(command: CommandTraits, startedAt: number) {
  const state: UpgradeParserState = {
    command,
    evictions: createEvictionTracker(),
    problems: createProblemCollector(),
    steps: createUpgradeStepTracker(command, startedAt),
    generation: command.generation,
    isAccepted: false,
    wasLost: false,
    isPostCheckPassed: false,
    isSequenceDone: false,
    isErrorOpen: false,
  };
  const handlers: UpgradeLineHandlers<UpgradeLine['kind']> = {
    ...createGeneralLineHandlers(state, startedAt),
    ...createClientLineHandlers(state),
    ...createNodeLineHandlers(state),
  };
  const handle = (line: UpgradeLine, at: number) =>
    (handlers[line.kind] as (line: UpgradeLine, at: number) => void)(line, at);

  return {
    read(line: string, at: number): void {
      if (line.trim() !== '') state.isErrorOpen = false;
      const isInstalling = state.generation === 'client-driven' && state.steps.running() === 'install';
      const read = parseUpgradeLine(line) ?? (isInstalling ? parseInstallerLine(line) : null);
      if (read) handle(read, at);
    },
    /** Takes a continuation line of a multi-line error. */
    appendContinuation(text: string): void {
      if (state.isErrorOpen && text !== '') state.problems.appendContinuation(text);
    },
    /** `unfinished` holds talosctl's incomplete last lines. */
    end(unfinished: readonly string[], at: number): void {
      for (const line of unfinished) {
        // Only errors are taken from incomplete lines: half an error is still useful, but half a name would mislead.
        const read = parseUpgradeLine(line);
        if (read?.kind === 'error') handle(read, at);
      }
      state.steps.close(at);
    },
    progress: (): ReportedProgress => ({
      generation: state.generation,
      steps: state.steps.all(),
      evictions: state.evictions.left(),
      problems: state.problems.all(),
      isPostCheckPassed: state.isPostCheckPassed,
      isSequenceDone: state.isSequenceDone,
    }),
  };
}

/** talosctl's own lines have fewer characters than this, but an installer may print anything. */
const maxLineLength = 8192;

/**
 * Follows the output of `talosctl upgrade` or `reboot`, either live or from a file.
 * `at` is the time at which talosctl was started, in ms.
 */
export function createUpgradeProgressParser(command: CommandTraits, at: number) {
  const partial = { stdout: '', stderr: '' };
  const processor = createLineProcessor(command, at);
  const installer = createInstallerOutputFilter();

  function read(line: string, now: number): void {
    // Only the continuation lines of a multi-part error are indented.
    if (/^[\t ]/.test(line)) processor.appendContinuation(sanitizeMessage(line));
    else processor.read(line, now);
  }

  return {
    /** Accepts output in chunks of any length. `now` is the time of reading in ms, which becomes the steps' time. */
    push(stream: 'stdout' | 'stderr', text: string, now: number): void {
      // A carriage return also ends a line, because progress bars use them.
      const lines = (partial[stream] + text).split(/[\r\n]/);
      partial[stream] = (lines.pop() ?? '').slice(0, maxLineLength);
      const cut = lines.map((line) => line.slice(0, maxLineLength));
      for (const line of stream === 'stderr' ? cut.flatMap(installer.read) : cut) read(line, now);
    },
    /** Call this when talosctl has exited. It flushes the incomplete lines and ends any running step. */
    end(now: number): void {
      const unfinished = installer.read(partial.stderr);
      for (const line of installer.end()) read(line, now);
      processor.end([...unfinished, partial.stdout], now);
      partial.stderr = '';
      partial.stdout = '';
    },
    progress: processor.progress,
  };
}
