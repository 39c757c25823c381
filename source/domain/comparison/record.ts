import type { AppPod } from '../apps/types.ts';
import { secondMs } from '../base/duration.ts';
import { SignalCollector } from './collector.ts';
import { DisruptionLog, type Disruptions } from './disruptions.ts';
import type { NodeSignal } from './machine-signals.ts';
import { SignalLog, type SignalSeries } from './signals.ts';
import { WarningObjects } from './warning-objects.ts';

/** What a resumed run needs in order to judge as the first one would have. */
export interface SavedSignals extends Disruptions {
  /** The signals are complete up to this time. */
  readonly knownUntil: number;
  /** The same for the kernel logs, by node. */
  readonly logsReadAt: Readonly<Record<string, number>>;
  readonly signals: readonly SignalSeries[];
}

/** Everything that one run has seen. */
export class SignalRecord {
  readonly signals: SignalLog;
  readonly disruptions: DisruptionLog;
  readonly collector: SignalCollector;
  readonly logsReadAt: Record<string, number>;

  constructor(findPod: (id: string) => AppPod | undefined, begunAt: number, saved?: SavedSignals) {
    this.signals = new SignalLog(saved?.signals);
    this.disruptions = new DisruptionLog(saved);
    this.logsReadAt = { ...saved?.logsReadAt };
    const objects = new WarningObjects(this.signals, begunAt, this.disruptions.changed);
    const claimBoot = this.disruptions.claimBoot.bind(this.disruptions);
    this.collector = new SignalCollector(this.signals, objects, { findPod, claimBoot }, saved?.knownUntil);
  }

  addLog(node: string, errors: readonly (readonly [NodeSignal, at: number])[], readAt: number): void {
    for (const same of Map.groupBy(errors, ([{ signature }]) => signature).values()) {
      const [signal] = same.at(-1) as (typeof same)[number];
      // A storm has thousands of lines.
      const bySecond = Map.groupBy(same, ([, at]) => Math.ceil(at / secondMs) * secondMs);
      const occurrences = [...bySecond].map(([at, { length }]) => [at, length] as const);
      this.signals.add({ ...signal, subject: '', node }, occurrences);
    }
    this.logsReadAt[node] = readAt;
  }

  get current(): SavedSignals {
    const { disruptions, collector, logsReadAt, signals } = this;
    return { ...disruptions.current, knownUntil: collector.heardAt, logsReadAt, signals: signals.list() };
  }
}
