import type { RunPractice } from '../helpers/run-practice.ts';
import type { Truth } from './cluster.ts';
import { getFaultKind } from './faults.ts';
import type { Story, StoryFault } from './story.ts';
import { versionsByStep } from './story-cluster.ts';
import type { StoryClock } from './times.ts';

/** A fault that comes and goes ends after this many times. */
const maxFlaps = 6;

function isDue({ course, seconds }: StoryFault, ageS: number): boolean {
  if (ageS < 0 || course === 'lasts') return ageS >= 0;
  const turn = Math.floor(ageS / seconds);
  return turn % 2 === 0 && turn < (course === 'passes' ? 1 : 2 * maxFlaps);
}

/** Switches the faults of a story on and off. */
export class FaultSchedule {
  readonly #lab: RunPractice;
  readonly #story: Story;
  readonly #clock: StoryClock;
  readonly #active = new Set<StoryFault>();
  readonly #repaired = new Set<StoryFault>();

  constructor(lab: RunPractice, story: Story, clock: StoryClock) {
    this.#lab = lab;
    this.#story = story;
    this.#clock = clock;
  }

  get active(): readonly StoryFault[] {
    return [...this.#active];
  }

  /** Whether a fault that has begun will still end by itself. */
  get willEnd(): boolean {
    return this.#story.faults.some((fault) => {
      const ageS = this.#clock.getAgeS(fault.time);
      const lengthS = fault.seconds * (fault.course === 'passes' ? 1 : 2 * maxFlaps);
      return ageS >= 0 && ageS < lengthS && !this.#repaired.has(fault);
    });
  }

  repair(fault: StoryFault): void {
    this.#repaired.add(fault);
  }

  #switch(fault: StoryFault, isOn: boolean): void {
    const { practice } = this.#lab;
    const { sets, leaves = [] } = getFaultKind(fault);
    const { node } = fault;
    if (isOn) {
      this.#active.add(fault);
      for (const name of sets) practice.applyFault({ name, node });
    } else {
      this.#active.delete(fault);
      for (const name of [...sets, ...leaves]) practice.clearFaults({ name, node });
    }
  }

  /** Returns whether a fault has begun or ended. */
  advance(): boolean {
    const due = this.#story.faults.filter(
      (fault) =>
        (!this.#repaired.has(fault) && isDue(fault, this.#clock.getAgeS(fault.time))) !== this.#active.has(fault),
    );
    for (const fault of due) this.#switch(fault, !this.#active.has(fault));
    return due.length > 0;
  }

  /** The simulator would also break the kubelet in the reboot that goes back. */
  spareOldVersion({ nodes }: Truth): void {
    const { practice } = this.#lab;
    for (const { name: node } of nodes.filter(({ version }) => version === versionsByStep[this.#story.step].new)) {
      const fault = { name: 'upgrade-not-ready-after', node } as const;
      const isBroken = this.active.some((one) => one.node === node && getFaultKind(one).sets.includes(fault.name));
      if (isBroken && practice.activeFaults().some(({ name }) => name === fault.name)) practice.clearFaults(fault);
    }
  }
}
