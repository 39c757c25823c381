import {
  type CommandTraits,
  getProgressStepNames,
  type ProgressState,
  type ProgressStep,
  type ProgressStepName,
  type UpgradeDriver,
} from '../../domain/run/machine/progress.ts';
import type { UpgradeLine } from './upgrade-lines.ts';
import { classifyUpgradeProblem, type EvictionTracker, type UpgradeProblemCollector } from './upgrade-problems.ts';

/** This is more characters than fit on one line of the screen. */
const maxStepTextLength = 300;

/** Tracks the steps of one command. A step never goes back to an earlier state. */
interface UpgradeStepTracker {
  /** Starts a step and ends those before it. Does nothing if the step has already started or does not exist. */
  begin(name: ProgressStepName, at: number): void;
  finish(name: ProgressStepName, at: number): void;
  fail(name: ProgressStepName, at: number): void;
  /** Marks a step as failed even though it was reported as finished. */
  refute(name: ProgressStepName, at: number): void;
  report(name: ProgressStepName, text: string): void;
  /** Returns the running step, or the last of them if there are several. */
  running(): ProgressStepName | null;
  hasBegun(name: ProgressStepName): boolean;
  hasEnded(name: ProgressStepName): boolean;
  getText(name: ProgressStepName): string | null;
  /** Call this when talosctl has exited, because no step is running any more. */
  close(at: number): void;
  all(): readonly ProgressStep[];
}

/** `at` is the time at which the command, and so its first step, was started. */
export function createUpgradeStepTracker(command: CommandTraits, at: number): UpgradeStepTracker {
  const order = getProgressStepNames(command);
  const steps = new Map<ProgressStepName, ProgressStep>(
    order.map((name) => [name, { name, state: 'waiting', text: null, startedAt: null, endedAt: null }]),
  );
  const getState = (name: ProgressStepName): ProgressState | null => steps.get(name)?.state ?? null;
  const isOpen = (name: ProgressStepName) => getState(name) === 'waiting' || getState(name) === 'running';

  function change(name: ProgressStepName, changed: Partial<ProgressStep>): void {
    const step = steps.get(name);
    if (step) steps.set(name, { ...step, ...changed });
  }

  function endEarlier(name: ProgressStepName, now: number): void {
    // Earlier steps are not ended by an uncordon, because talosctl also uncordons after a failed drain or a lost node.
    if (name === 'uncordon') return;
    for (const earlier of order.slice(0, Math.max(0, order.indexOf(name)))) {
      if (getState(earlier) === 'running') change(earlier, { state: 'done', endedAt: now });
      else if (getState(earlier) === 'waiting') change(earlier, { state: 'not seen' });
    }
  }

  function begin(name: ProgressStepName, now: number): void {
    if (getState(name) !== 'waiting') return;
    endEarlier(name, now);
    change(name, { state: 'running', startedAt: now });
  }

  function finish(name: ProgressStepName, now: number): void {
    if (!isOpen(name)) return;
    endEarlier(name, now);
    change(name, { state: 'done', endedAt: now });
  }

  const [first] = order;
  if (first) begin(first, at);
  return {
    begin,
    finish,
    fail(name, now) {
      if (isOpen(name)) change(name, { state: 'failed', endedAt: now });
    },
    refute: (name, now) => change(name, { state: 'failed', endedAt: now }),
    report: (name, text) => change(name, { text: text.slice(0, maxStepTextLength) }),
    running: () => order.findLast((name) => getState(name) === 'running') ?? null,
    hasBegun: (name) => steps.has(name) && getState(name) !== 'waiting',
    hasEnded: (name) => steps.has(name) && !isOpen(name),
    getText: (name) => steps.get(name)?.text ?? null,
    close(now) {
      for (const name of order) {
        if (getState(name) === 'running') change(name, { state: 'not seen', endedAt: now });
      }
    },
    all: () => [...steps.values()],
  };
}

type UpgradeLineOfKind<Kind extends UpgradeLine['kind']> = Extract<UpgradeLine, { readonly kind: Kind }>;

export type UpgradeLineHandlers<Kinds extends UpgradeLine['kind']> = {
  readonly [Kind in Kinds]: (line: UpgradeLineOfKind<Kind>, at: number) => void;
};

/** The line handlers accumulate their results in this mutable state. */
export interface UpgradeParserState {
  readonly command: CommandTraits;
  readonly evictions: EvictionTracker;
  readonly problems: UpgradeProblemCollector;
  steps: UpgradeStepTracker;
  generation: UpgradeDriver;
  isAccepted: boolean;
  /** True once the node has gone down and talosctl lost contact. Events of the new boot come only after that. */
  wasLost: boolean;
  isPostCheckPassed: boolean;
  isSequenceDone: boolean;
  /** True if the previous line was an error, which may continue on the next. */
  isErrorOpen: boolean;
}

/** Returns true once the node accepted the request or a second step began. The first step always runs from the start. */
export function hasTouchedNode({ isAccepted, steps }: UpgradeParserState): boolean {
  const [, ...later] = steps.all();
  return isAccepted || later.some(({ state }) => state !== 'waiting');
}

export function setRunningStepText(state: UpgradeParserState, text: string): void {
  const running = state.steps.running();
  if (running) state.steps.report(running, text);
}

export function startStepWithText(state: UpgradeParserState, name: ProgressStepName, text: string, at: number): void {
  state.steps.begin(name, at);
  if (!state.steps.hasEnded(name)) state.steps.report(name, text);
}

export function addUpgradeProblem(state: UpgradeParserState, text: string): void {
  state.problems.add(classifyUpgradeProblem(text), text, hasTouchedNode(state));
  state.isErrorOpen = true;
}
