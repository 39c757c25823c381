import type { AppPod } from '../apps/types.ts';
import { SignalCollector } from './collector.ts';
import { DisruptionLog, type Disruptions } from './disruptions.ts';
import { SignalLog, type SignalSeries } from './signals.ts';

/** What a resumed run needs in order to judge as the first one would have. */
export interface SavedCanary extends Disruptions {
  /** The signals are complete up to this time. */
  readonly knownUntil: number;
  readonly signals: readonly SignalSeries[];
}

/** Everything that one run has seen. */
export class CanaryRecord {
  readonly signals: SignalLog;
  readonly disruptions: DisruptionLog;
  readonly collector: SignalCollector;
  /** Up to this time, the signals come from before a resume. It is 0 for a new run. */
  readonly resumedFrom: number;

  constructor(findPod: (id: string) => AppPod | undefined, begunAt: number, saved?: SavedCanary) {
    this.signals = new SignalLog(saved?.signals);
    this.disruptions = new DisruptionLog(saved);
    this.resumedFrom = saved?.knownUntil ?? 0;
    this.collector = new SignalCollector({
      log: this.signals,
      findPod,
      knownUntil: this.resumedFrom,
      begunAt,
      onChanged: (subject) => this.disruptions.noteChanged(subject),
    });
  }

  get current(): SavedCanary {
    return { ...this.disruptions.current, knownUntil: this.collector.heardAt, signals: this.signals.list() };
  }
}
