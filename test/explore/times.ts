import type { TimedEvent } from '../../source/domain/run/report/report-history.ts';
import type { RunState } from '../../source/domain/run/types.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';

/** What follows a confirmation, in order, up to the next one. A stop may come at any point. */
export const stages = [
  'start',
  'drain',
  'installation',
  'last check',
  'reboot',
  'verification',
  'checks',
  'question',
  'stop',
] as const;

export type Stage = (typeof stages)[number];

/** This many seconds after the run has reached a stage, following this many confirmations of a node. */
export type StoryTime = readonly [confirmations: number, stage: Stage, seconds: number];

export function describeTime([confirmations, stage, seconds]: StoryTime): string {
  if (confirmations + seconds === 0 && stage === 'start') return '';
  return `, ${seconds} s into the ${stage} after ${confirmations === 0 ? 'the plan' : `confirmation ${confirmations}`}`;
}

function getStage(run: RunState, reboot: RecordedAction | undefined, events: readonly string[]): Stage {
  if (run.phase === 'failed' || run.phase === 'paused') return 'stop';
  if (run.phase === 'confirming') return 'question';
  if (run.phase !== 'working') return 'checks';
  if (reboot && 'reboot' in reboot) return Date.now() < reboot.at + reboot.running ? 'reboot' : 'verification';
  if (events.includes('install ended')) return 'last check';
  return run.step?.isStarted || events.includes('install started') ? 'installation' : 'drain';
}

/** A confirmation is marked this long after its Enter. */
const answerMs = 400;

/** Knows when the run has reached each stage. */
export class StoryClock {
  readonly #reached: { readonly position: number; readonly at: number }[] = [];
  #confirmations = -1;
  #confirmedAt = 0;

  #reach(stage: Stage): void {
    const position = this.#confirmations * stages.length + stages.indexOf(stage);
    if (position > (this.#reached.at(-1)?.position ?? -1)) this.#reached.push({ position, at: Date.now() });
  }

  /** Call it when the run begins, and at each confirmation of a node. */
  mark(): void {
    this.#confirmations++;
    this.#confirmedAt = Date.now();
    this.#reach('start');
  }

  note(run: RunState | null, actions: readonly RecordedAction[], events: readonly TimedEvent[]): void {
    // The journal still has the question for a moment after its answer.
    const isAnswered = run?.phase === 'confirming' && this.#confirmations > 0 && Date.now() - this.#confirmedAt < 3000;
    const reboot = actions.findLast((one) => 'reboot' in one && one.at > this.#confirmedAt && one.at <= Date.now());
    const types = events.flatMap(({ at, event }) => (at >= this.#confirmedAt - answerMs ? event.type : []));
    if (run && this.#confirmations >= 0 && !isAnswered) this.#reach(getStage(run, reboot, types));
  }

  /** Negative until the time has come. A stage that is left out counts as reached with the next one. */
  getAgeS([confirmations, stage, seconds]: StoryTime): number {
    const wanted = confirmations * stages.length + stages.indexOf(stage);
    const at = this.#reached.find(({ position }) => position >= wanted)?.at ?? Number.POSITIVE_INFINITY;
    return (Date.now() - at) / 1000 - seconds;
  }

  /** Whether it may come before the next confirmation. */
  isNear(time: StoryTime): boolean {
    return time[0] <= this.#confirmations && this.getAgeS(time) < 0;
  }
}
