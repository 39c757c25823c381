import { readFileSync, statSync } from 'node:fs';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import { followStepOutput, getStepFolder, isAtInstallation, type StepFollower } from './followed-step.ts';
import { readJournal } from './journal.ts';
import { getReportPaths } from './report-files.ts';
import { createLiveRun, type LiveRun, type RunTracker, toRunProgress } from './run-progress.ts';
import type { RunDependencies } from './run-tools.ts';
import type { RunProgress } from './run-view.ts';

/** The lock is not tried on every poll, because without /proc each attempt spawns `ps`. */
const pollsPerLockAttempt = 5;

export interface RunViewerOptions {
  readonly tools: RunDependencies;
  /** The path of the journal that another talos-tui writes. */
  readonly journal: string;
  readonly onChange: () => void;
  /** Tries to take over the cluster's lock. Returns true on success, which ends the viewing. */
  readonly takeOver: () => boolean;
}

/** Shows the run of another talos-tui by reading its journal. It never writes. */
export interface RunViewer {
  /** Returns null while the journal cannot be read. */
  readonly progress: () => RunProgress | null;
  readonly close: () => void;
}

function getFileSize(file: string): number | null {
  try {
    return statSync(file).size;
  } catch {
    return null;
  }
}

function readReport(journal: string): string | null {
  try {
    return sanitizeText(readFileSync(getReportPaths(journal).markdown, 'utf8'));
  } catch {
    return null;
  }
}

export function createRunViewer({ tools, journal, onChange, takeOver }: RunViewerOptions): RunViewer {
  const { steps, now, limits } = tools;
  let live: LiveRun | null = null;
  let size: number | null = null;
  let following: { readonly folder: string; readonly output: StepFollower } | null = null;
  let polls = 0;

  /** Only a started step is followed, because its folder may not exist before that. */
  function follow({ state, stepAt }: RunTracker): void {
    const { step } = state;
    const address = getCurrentStep(state)?.node.address;
    if (!(step?.isStarted || step?.install) || address === undefined) return;
    const isInstallation = isAtInstallation(step);
    const folder = getStepFolder(journal, step.ticket, isInstallation);
    if (following?.folder === folder) return;
    following?.output.stop();
    const output = followStepOutput({
      folder,
      isInstallation,
      earlier: following?.output.step(),
      step,
      address,
      startedAt: stepAt ?? now(),
      follow: steps.followStep,
      now,
      onChange,
      // An installation is journaled just before its folder is made.
      onExit({ kind }) {
        if (kind === 'not started' && isInstallation) following = null;
      },
    });
    following = { folder, output };
  }

  function readAgain(): void {
    const current = getFileSize(journal);
    if (current === size) return;
    try {
      const record = readJournal(journal);
      if (record) live = createLiveRun(journal, record, tools.advise);
      size = current;
    } catch {
      // If the journal was moved or is damaged, the last state that was read stays on screen.
      return;
    }
    if (live) follow(live.track);
    onChange();
  }

  function close(): void {
    clearInterval(timer);
    following?.output.stop();
  }

  function poll(): void {
    readAgain();
    if (live?.track.state.phase === 'ended' && live.report === null) {
      live.report = readReport(journal);
      if (live.report !== null) {
        close();
        onChange();
        return;
      }
    }
    polls += 1;
    if (polls % pollsPerLockAttempt === 0 && takeOver()) close();
  }

  const timer = setInterval(poll, limits.view);
  readAgain();
  return {
    progress: () => live && toRunProgress(live, following?.output.step() ?? null, null, limits.podWatch),
    close,
  };
}
