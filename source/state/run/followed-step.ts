import { isBeforeReboot, joinProgress, withRebootAhead } from '../../domain/run/machine/installation.ts';
import { getCallTraits, type ReportedProgress } from '../../domain/run/machine/progress.ts';
import type { StepAttempt } from '../../domain/run/types.ts';
import { hideSecrets } from '../../domain/secrets/secrets.ts';
import type { StepState } from '../../run-step/step-state.ts';
import { createInstallerOutputFilter } from '../../talosctl/parse/upgrade-installer.ts';
import { createUpgradeProgressParser } from '../../talosctl/parse/upgrade-progress.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import type { StepSupervisorApi } from './run-tools.ts';
import type { FollowedStep } from './run-view.ts';

const maxOutputLines = 500;
const maxLineLength = 2000;

/** Holds the last lines of a process's output, sanitised. */
function createOutputBuffer() {
  const partial = { stdout: '', stderr: '' };
  const installer = createInstallerOutputFilter();
  let lines: readonly string[] = [];
  const add = (more: readonly string[]): void => {
    const clean = more
      .slice(-maxOutputLines)
      .map((line) => hideSecrets(sanitizeText(line.slice(0, maxLineLength))).trimEnd());
    lines = [...lines, ...clean.filter((line) => line !== '')].slice(-maxOutputLines);
  };
  return {
    push(stream: 'stdout' | 'stderr', text: string): void {
      // A carriage return also ends a line, because progress bars use them.
      const parts = (partial[stream] + text).split(/[\r\n]/);
      partial[stream] = (parts.pop() ?? '').slice(0, maxLineLength);
      if (parts.length > 0) add(stream === 'stderr' ? parts.flatMap(installer.read) : parts);
    },
    /** Flushes the unfinished last line. */
    end(): void {
      add([...installer.read(partial.stderr), ...installer.end(), partial.stdout]);
      partial.stdout = '';
      partial.stderr = '';
    },
    lines: (): readonly string[] => lines,
  };
}

export interface FollowStepOptions {
  readonly folder: string;
  readonly step: StepAttempt;
  readonly isInstallation?: boolean;
  /** What was followed before. If that is this step's installation, its progress and output come first. */
  readonly earlier?: FollowedStep | null | undefined;
  readonly address: string;
  /** The time at which the step started, in ms. */
  readonly startedAt: number;
  readonly follow: StepSupervisorApi['followStep'];
  readonly now: () => number;
  readonly onChange: () => void;
  /** Called with `ended` or `not started` once talosctl is gone. The progress is then complete. */
  readonly onExit: (state: StepState, reported: ReportedProgress) => void;
}

export interface StepFollower {
  readonly step: () => FollowedStep;
  readonly stop: () => void;
}

/** A step's folder is next to the journal of its run. */
export function getStepFolder(journal: string, ticket: number, isInstallation = false): string {
  return `${journal.replace(/\.jsonl$/, '')}.steps/${ticket}${isInstallation ? '-install' : ''}`;
}

/** Whether the last talosctl that the step has started is its installation. */
export const isAtInstallation = (step: StepAttempt): boolean =>
  isBeforeReboot(step) || step.withheldReboot !== undefined;

/** If following starts later than this after the step began, the time of reading is not the time of printing. */
const maxLiveOutputAgeMs = 2000;

/** Removes the timestamps that were taken while catching up on old output, because they are meaningless. */
function withoutReplayedTimes(reported: ReportedProgress, caughtUpAt: number): ReportedProgress {
  const keepIfLive = (at: number | null): number | null => (at !== null && at > caughtUpAt ? at : null);
  const steps = reported.steps.map((step) => ({
    ...step,
    startedAt: keepIfLive(step.startedAt),
    endedAt: keepIfLive(step.endedAt),
  }));
  return { ...reported, steps };
}

/** Reads a step's output from the start, without affecting the step. */
export function followStepOutput(options: FollowStepOptions): StepFollower {
  const { step, address, startedAt, now, onChange, isInstallation } = options;
  const isReboot = step.command.parts !== undefined && !isInstallation;
  const earlier = isReboot && options.earlier?.ticket === step.ticket ? options.earlier : undefined;
  const progress = createUpgradeProgressParser(
    getCallTraits(isReboot ? { ...step, action: 'reboot' } : step),
    startedAt,
  );
  function getProgress(): ReportedProgress {
    if (isReboot) return joinProgress(earlier?.reported, progress.progress());
    return isInstallation ? withRebootAhead(progress.progress()) : progress.progress();
  }
  const output = createOutputBuffer();
  const followedAt = now();
  const caughtUpAt = followedAt - startedAt > maxLiveOutputAgeMs ? followedAt + maxLiveOutputAgeMs : null;
  const reported = (): ReportedProgress => {
    const all = getProgress();
    return caughtUpAt === null ? all : withoutReplayedTimes(all, caughtUpAt);
  };
  let endedAt: number | null = null;
  let view: FollowedStep | null = null;
  const changed = (): void => {
    view = null;
    onChange();
  };
  const stop = options.follow(options.folder, {
    onOutput(stream, text) {
      progress.push(stream, text, now());
      output.push(stream, text);
      changed();
    },
    onExit(state) {
      endedAt = now();
      progress.end(endedAt);
      output.end();
      changed();
      options.onExit(state, getProgress());
    },
  });
  const buildView = (): FollowedStep => ({
    ticket: step.ticket,
    address,
    reported: reported(),
    output: [...(earlier?.output ?? []), ...output.lines()],
    ...(isInstallation && { isInstallation }),
    startedAt,
    endedAt,
  });
  return {
    step() {
      view ??= buildView();
      return view;
    },
    stop,
  };
}
