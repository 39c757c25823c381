import {
  type FollowedCommand,
  type Generation,
  type ProgressState,
  type ProgressStep,
  type StepName,
  stepNamesOf,
} from '../../domain/run/progress.ts';
import type { UpgradeLine } from './upgrade-lines.ts';
import { type Evictions, problemKindOf, type UpgradeProblems } from './upgrade-problems.ts';

/** More than a line on the screen takes. In characters. */
const longestWords = 300;

/** The steps of one command. None ever goes back: what has ended stays as it ended. */
interface UpgradeSteps {
  /** The step runs; those before it have ended. Does nothing for one that has begun, or that there is not. */
  begin(name: StepName, at: number): void;
  finish(name: StepName, at: number): void;
  fail(name: StepName, at: number): void;
  /** It has failed, although it was told to be over. */
  refute(name: StepName, at: number): void;
  say(name: StepName, words: string): void;
  /** The step that runs: the last of them, if there are several. */
  running(): StepName | null;
  hasBegun(name: StepName): boolean;
  hasEnded(name: StepName): boolean;
  wordsOf(name: StepName): string | null;
  /** talosctl has ended, so no step is running. */
  close(at: number): void;
  all(): readonly ProgressStep[];
}

/** @param at - when the command was started, and with it its first step. */
export function createUpgradeSteps(command: FollowedCommand, at: number): UpgradeSteps {
  const order = stepNamesOf(command);
  const steps = new Map<StepName, ProgressStep>(
    order.map((name) => [name, { name, state: 'waiting', words: null, startedAt: null, endedAt: null }]),
  );
  const stateOf = (name: StepName): ProgressState | null => steps.get(name)?.state ?? null;
  const isOpen = (name: StepName) => stateOf(name) === 'waiting' || stateOf(name) === 'running';

  function change(name: StepName, changed: Partial<ProgressStep>): void {
    const step = steps.get(name);
    if (step) steps.set(name, { ...step, ...changed });
  }

  function endEarlier(name: StepName, now: number): void {
    // talosctl also uncordons after a drain that failed, or a node that did not come back: it proves nothing.
    if (name === 'uncordon') return;
    for (const earlier of order.slice(0, Math.max(0, order.indexOf(name)))) {
      if (stateOf(earlier) === 'running') change(earlier, { state: 'done', endedAt: now });
      else if (stateOf(earlier) === 'waiting') change(earlier, { state: 'not seen' });
    }
  }

  function begin(name: StepName, now: number): void {
    if (stateOf(name) !== 'waiting') return;
    endEarlier(name, now);
    change(name, { state: 'running', startedAt: now });
  }

  function finish(name: StepName, now: number): void {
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
    say: (name, words) => change(name, { words: words.slice(0, longestWords) }),
    running: () => order.findLast((name) => stateOf(name) === 'running') ?? null,
    hasBegun: (name) => steps.has(name) && stateOf(name) !== 'waiting',
    hasEnded: (name) => steps.has(name) && !isOpen(name),
    wordsOf: (name) => steps.get(name)?.words ?? null,
    close(now) {
      for (const name of order) {
        if (stateOf(name) === 'running') change(name, { state: 'not seen', endedAt: now });
      }
    },
    all: () => [...steps.values()],
  };
}

type LineOf<Kind extends UpgradeLine['kind']> = Extract<UpgradeLine, { readonly kind: Kind }>;

/** The handler for each kind of line. */
export type Handlers<Kinds extends UpgradeLine['kind']> = {
  readonly [Kind in Kinds]: (line: LineOf<Kind>, at: number) => void;
};

/** The state from all lines so far. The handlers change it. */
export interface ToldOutput {
  readonly command: FollowedCommand;
  readonly evictions: Evictions;
  readonly problems: UpgradeProblems;
  steps: UpgradeSteps;
  generation: Generation;
  /** The node has said that it acts. */
  isAccepted: boolean;
  /** talosctl has lost the node on its way down. It prints no event of a new boot before that. */
  wasLost: boolean;
  isPostCheckPassed: boolean;
  isSequenceDone: boolean;
  /** The line before was an error, which may go on. */
  isErrorOpen: boolean;
}

/** Whether more than the first step has begun, which runs from the start: what is said before that is a refusal. */
export function isTouched({ isAccepted, steps }: ToldOutput): boolean {
  const [, ...later] = steps.all();
  return isAccepted || later.some(({ state }) => state !== 'waiting');
}

/** Adds to the step that runs what talosctl says meanwhile. */
export function say(told: ToldOutput, words: string): void {
  const running = told.steps.running();
  if (running) told.steps.say(running, words);
}

export function beginWith(told: ToldOutput, name: StepName, words: string, at: number): void {
  told.steps.begin(name, at);
  if (!told.steps.hasEnded(name)) told.steps.say(name, words);
}

export function addProblem(told: ToldOutput, text: string): void {
  told.problems.add(problemKindOf(text), text, isTouched(told));
  told.isErrorOpen = true;
}
