import type { FollowedCommand, ToldProgress } from '../../domain/run/progress.ts';
import { sanitizeMessage } from '../../text/sanitize.ts';
import { clientHandlers, nodeHandlers } from './upgrade-handlers.ts';
import { readInstallerLine, readUpgradeLine, type UpgradeLine } from './upgrade-lines.ts';
import { createEvictions, createUpgradeProblems, problemKindOf } from './upgrade-problems.ts';
import { addProblem, createUpgradeSteps, type Handlers, isTouched, type ToldOutput } from './upgrade-steps.ts';

/** Lines of talosctl, put together to steps. */
interface UpgradeReading {
  read(line: string, at: number): void;
  /** The rest of an error that takes more than a line. */
  goOn(text: string): void;
  /** @param unfinished - what talosctl's last lines began with. */
  end(unfinished: readonly string[], at: number): void;
  progress(): ToldProgress;
}

/** What an error says about the step it ends. Most others leave open what became of the node. */
function failBy(told: ToldOutput, text: string, at: number): void {
  const kind = problemKindOf(text);
  if (kind === 'image' || /^error pulling upgrade image: /.test(text)) told.steps.fail('pull', at);
  else if (kind === 'drain') told.steps.fail('drain', at);
  else if (kind === 'uncordon') told.steps.fail('uncordon', at);
  else if (/^error during upgrade: /.test(text) && told.steps.running() === 'install') {
    told.steps.fail('install', at);
  }
  if (kind === 'drain') told.evictions.readError(text, at);
}

function ownHandlers(told: ToldOutput, startedAt: number): Handlers<'legacy' | 'aborted' | 'error'> {
  return {
    legacy() {
      // Said before anything else happens; later it is not talosctl's word.
      if (isTouched(told) || told.generation === 'legacy') return;
      told.generation = 'legacy';
      told.steps = createUpgradeSteps({ ...told.command, generation: 'legacy' }, startedAt);
    },
    aborted() {
      told.problems.add('aborted', 'talosctl was stopped by a signal', isTouched(told));
    },
    error({ text }, at) {
      const isRepeated = /upgrade failed with exit code/.test(text) && told.steps.hasEnded('install');
      if (!isRepeated) addProblem(told, text);
      failBy(told, text, at);
    },
  };
}

function createUpgradeReading(command: FollowedCommand, startedAt: number): UpgradeReading {
  const told: ToldOutput = {
    command,
    evictions: createEvictions(),
    problems: createUpgradeProblems(),
    steps: createUpgradeSteps(command, startedAt),
    generation: command.generation,
    isAccepted: false,
    wasLost: false,
    isPostCheckPassed: false,
    isSequenceDone: false,
    isErrorOpen: false,
  };
  const handlers: Handlers<UpgradeLine['kind']> = {
    ...ownHandlers(told, startedAt),
    ...clientHandlers(told),
    ...nodeHandlers(told),
  };
  const handle = (line: UpgradeLine, at: number) =>
    (handlers[line.kind] as (line: UpgradeLine, at: number) => void)(line, at);

  return {
    read(line, at) {
      if (line.trim() !== '') told.isErrorOpen = false;
      const isOfInstaller = told.generation === 'client-driven' && told.steps.running() === 'install';
      const read = readUpgradeLine(line) ?? (isOfInstaller ? readInstallerLine(line) : null);
      if (read) handle(read, at);
    },
    goOn(text) {
      if (told.isErrorOpen && text !== '') told.problems.goOn(text);
    },
    end(unfinished, at) {
      for (const line of unfinished) {
        // Half an error still says what went wrong; half a name or half a step says something else.
        const read = readUpgradeLine(line);
        if (read?.kind === 'error') handle(read, at);
      }
      told.steps.close(at);
    },
    progress: () => ({
      generation: told.generation,
      steps: told.steps.all(),
      evictions: told.evictions.left(),
      problems: told.problems.all(),
      isPostCheckPassed: told.isPostCheckPassed,
      isSequenceDone: told.isSequenceDone,
    }),
  };
}

/** talosctl's own lines are shorter; an installer may print anything. In characters. */
const longestLine = 8192;

/** Follows the output of `talosctl upgrade` or `reboot`, while it comes in or from a file. */
interface UpgradeProgress {
  /**
   * Takes what was printed, in pieces of any length.
   *
   * @param at - when it was read, in ms: the times of the steps are taken from it.
   */
  push(stream: 'stdout' | 'stderr', text: string, at: number): void;
  /** talosctl is gone: what it has begun to print is taken, and no step runs any more. */
  end(at: number): void;
  progress(): ToldProgress;
}

/** @param at - when talosctl was started, in ms. */
export function createUpgradeProgress(command: FollowedCommand, at: number): UpgradeProgress {
  const open = { stdout: '', stderr: '' };
  const reading = createUpgradeReading(command, at);

  function read(line: string, now: number): void {
    // Errors of several parts go on on lines that are indented; nothing else is.
    if (/^[\t ]/.test(line)) reading.goOn(sanitizeMessage(line));
    else reading.read(line, now);
  }

  return {
    push(stream, text, now) {
      // A carriage return also ends a line, because a progress bar uses them.
      const lines = (open[stream] + text).split(/[\r\n]/);
      open[stream] = (lines.pop() ?? '').slice(0, longestLine);
      for (const line of lines) read(line.slice(0, longestLine), now);
    },
    end(now) {
      reading.end([open.stderr, open.stdout], now);
      open.stderr = '';
      open.stdout = '';
    },
    progress: reading.progress,
  };
}
