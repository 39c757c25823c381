import { getAppName } from '../apps/summary.ts';
import type { Application, AppRecord } from '../apps/types.ts';
import { toSubject } from './signals.ts';

/** A node's step, from its confirmation until the node is Ready and uncordoned again. */
export interface NodeStep {
  readonly ticket: number;
  /** Its name in Kubernetes. */
  readonly node: string;
  readonly isControlPlane: boolean;
  readonly from: number;
  /** When talosctl was started, or null if it was not. */
  readonly downAt: number | null;
  readonly to: number | null;
}

/** The time in which an application lacked pods because a step had evicted them, or Kubernetes was not seen. */
export interface Outage {
  /** Empty if Kubernetes was not seen. */
  readonly subject: string;
  /** False if it was only short of replicas. */
  readonly isDown: boolean;
  readonly from: number;
  readonly to: number | null;
}

/** What a run and the cluster's owners have done, which explains signals. */
export interface Disruptions {
  readonly steps: readonly NodeStep[];
  readonly outages: readonly Outage[];
  /** The subjects that were created or rolled out during the run, and new namespaces as "NAMESPACE/". */
  readonly changed: readonly string[];
}

export type CurrentNodeStep = Pick<NodeStep, 'ticket' | 'node' | 'isControlPlane'> & { readonly isStarted: boolean };

const maxOutages = 2000;

const getAppSubject = ({ key }: Application): string => toSubject(getAppName(key));

/** Applications whose new pods fail must not excuse each other. */
const isDisrupted = ({ state, periods, refusal, pods }: Application): boolean =>
  state !== 'up' &&
  refusal === null &&
  !pods.some(({ isInCrashLoop }) => isInCrashLoop) &&
  periods.findLast((one) => one.isDisrupted !== undefined)?.isDisrupted === true;

export const getNamespacePrefix = (subject: string): string => subject.slice(0, subject.indexOf('/') + 1);

/** Follows a run's steps and the record of applications. */
export class DisruptionLog {
  #steps: readonly NodeStep[];
  #outages: readonly Outage[];
  readonly #changed: Set<string>;
  /** The images of each application when it was first seen. */
  readonly #images = new Map<string, ReadonlySet<string>>();
  readonly #namespaces = new Set<string>();
  #apps: AppRecord | null = null;

  constructor(saved: Disruptions = { steps: [], outages: [], changed: [] }) {
    this.#steps = saved.steps;
    this.#outages = saved.outages;
    this.#changed = new Set(saved.changed);
  }

  get current(): Disruptions {
    return { steps: this.#steps, outages: this.#outages, changed: [...this.#changed] };
  }

  /**
   * Returns whether anything has changed. A step that has ended does not begin again.
   * @param step - null while no node is in progress
   */
  noteStep(step: CurrentNodeStep | null, now: number): boolean {
    const before = this.#steps;
    this.#steps = before.map((one) => {
      if (one.to !== null) return one;
      if (one.ticket !== step?.ticket) return { ...one, to: now };
      return step.isStarted && one.downAt === null ? { ...one, downAt: now } : one;
    });
    if (step && !before.some(({ ticket }) => ticket === step.ticket)) {
      const { isStarted, ...about } = step;
      this.#steps = [...this.#steps, { ...about, from: now, downAt: isStarted ? now : null, to: null }];
    }
    return this.#steps.some((one, index) => one !== before[index]);
  }

  /** @param apps - null while they are not seen */
  noteApps(apps: AppRecord | null, now: number): void {
    if (!apps) {
      if (this.#apps) this.#openOutages([{ subject: '', isDown: true }], now);
      return;
    }
    const disrupted = [...apps.values()]
      .filter(isDisrupted)
      .map((app) => ({ subject: getAppSubject(app), isDown: app.state === 'down' }));
    const lasting = new Set(disrupted.map(getOutageId));
    this.#outages = this.#outages.map((one) =>
      one.to === null && !lasting.has(getOutageId(one)) ? { ...one, to: now } : one,
    );
    if (this.#steps.at(-1)?.to === null) this.#openOutages(disrupted, now);
    for (const app of apps.values()) if (app !== this.#apps?.get(app.key)) this.#noteChange(app);
    for (const app of this.#apps ? [] : apps.values()) this.#namespaces.add(getNamespacePrefix(getAppSubject(app)));
    this.#apps = apps;
  }

  noteChanged(subject: string): void {
    this.#changed.add(subject);
  }

  #openOutages(all: readonly Pick<Outage, 'subject' | 'isDown'>[], now: number): void {
    const open = new Set(this.#outages.filter(({ to }) => to === null).map(getOutageId));
    const added = all.filter((one) => !open.has(getOutageId(one))).map((one) => ({ ...one, from: now, to: null }));
    this.#outages = [...this.#outages, ...added].slice(-maxOutages);
  }

  #noteChange(app: Application): void {
    const subject = getAppSubject(app);
    const images = this.#images.get(app.key);
    const isNew = this.#apps !== null && !images;
    if (!images?.size) this.#images.set(app.key, new Set(app.pods.map(({ image }) => image)));
    const hasNewImage = Boolean(images?.size) && app.pods.some(({ image }) => !images?.has(image));
    if (isNew || hasNewImage || app.isRollingOut) this.#changed.add(subject);
    if (isNew && !this.#namespaces.has(getNamespacePrefix(subject))) this.#changed.add(getNamespacePrefix(subject));
  }
}

const getOutageId = ({ subject, isDown }: Pick<Outage, 'subject' | 'isDown'>): string => `${subject} ${isDown}`;
