import { suspendComputer } from '../helpers/simulation/computer.ts';
import { postponePaint } from './page/follow.ts';
import type { Story } from './story.ts';
import type { StoryClock } from './times.ts';

/** Shorter than a call of talosctl, so a sleep can begin between two readings of one check. */
const tickMs = 25;

/** Puts the computer to sleep at the times of the story, without waiting for the user's next look. */
export class SleepSchedule {
  #wakesAt = 0;

  /** @param advance - brings the story's clock and its faults up to date */
  constructor({ whims }: Story, clock: StoryClock, advance: () => void) {
    for (const whim of whims) {
      if (whim.does !== 'sleeps') continue;
      const timer = setInterval(() => {
        if (this.leftMs > 0) return;
        if (clock.isNear(whim.time)) advance();
        if (clock.getAgeS(whim.time) < 0) return;
        clearInterval(timer);
        advance();
        this.#wakesAt = Date.now() + whim.seconds * 1000;
        postponePaint(whim.seconds * 1000);
        suspendComputer(whim.seconds * 1000, whim.on);
      }, tickMs);
    }
  }

  get leftMs(): number {
    return Math.max(0, this.#wakesAt - Date.now());
  }
}
