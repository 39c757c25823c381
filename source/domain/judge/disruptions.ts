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

/** The time in which an application lacked pods because of a step. */
export interface Outage {
  readonly subject: string;
  /** Where its new pod was starting. */
  readonly node?: string | undefined;
  /** False if it was only short of replicas. */
  readonly isDown: boolean;
  readonly from: number;
  readonly to: number | null;
}

/** What a run and the cluster's owners have done, which explains signals. */
export interface Disruptions {
  readonly steps: readonly NodeStep[];
  readonly outages: readonly Outage[];
  /** The subjects that were created, edited or rolled out during the run. */
  readonly changed: readonly string[];
  /** The subjects of the CronJobs that were failing before it. */
  readonly failingJobs: readonly string[];
}

export type CurrentNodeStep = Pick<NodeStep, 'ticket' | 'node' | 'isControlPlane'> & { readonly isStarted: boolean };

const maxOutages = 2000;

const getAppSubject = ({ key }: Application): string => toSubject(getAppName(key));

/** Applications whose new pods keep failing must not excuse themselves or each other. */
function isDisrupted({ state, periods, refusal, failures }: Application): boolean {
  const period = periods.findLast((one) => one.isDisrupted !== undefined);
  const isCrashing = failures.filter(({ at }) => at >= Number(period?.since)).length > 1;
  return state !== 'up' && refusal === null && !isCrashing && period?.isDisrupted === true;
}

const findStartingNode = ({ pods }: Application): string | undefined =>
  pods.find(({ problem, node }) => problem !== null && node)?.node;

/** Follows a run's steps and the record of applications. */
export class DisruptionLog {
  #steps: readonly NodeStep[];
  #outages: readonly Outage[];
  readonly changed: Set<string>;
  #apps: AppRecord | null = null;
  failingJobs: readonly string[];

  constructor(saved: Disruptions = { steps: [], outages: [], changed: [], failingJobs: [] }) {
    this.#steps = saved.steps;
    this.#outages = saved.outages;
    this.changed = new Set(saved.changed);
    this.failingJobs = saved.failingJobs;
  }

  get current(): Disruptions {
    return { steps: this.#steps, outages: this.#outages, changed: [...this.changed], failingJobs: this.failingJobs };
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
    if (!apps) return;
    const disrupted = [...apps.values()]
      .filter(isDisrupted)
      .map((app) => ({ subject: getAppSubject(app), isDown: app.state === 'down', node: findStartingNode(app) }));
    const lasting = new Set(disrupted.map(getOutageId));
    this.#outages = this.#outages.map((one) =>
      one.to === null && !lasting.has(getOutageId(one)) ? { ...one, to: now } : one,
    );
    if (this.#steps.at(-1)?.to === null) this.#openOutages(disrupted, now);
    for (const app of apps.values())
      if (app.isRollingOut || this.#apps?.has(app.key) === false) this.changed.add(getAppSubject(app));
    this.#apps = apps;
  }

  #openOutages(all: readonly Omit<Outage, 'from' | 'to'>[], now: number): void {
    const open = new Set(this.#outages.filter(({ to }) => to === null).map(getOutageId));
    const added = all.filter((one) => !open.has(getOutageId(one))).map((one) => ({ ...one, from: now, to: null }));
    this.#outages = [...this.#outages, ...added].slice(-maxOutages);
  }
}

const getOutageId = ({ subject, isDown, node }: Omit<Outage, 'from' | 'to'>): string => `${subject} ${isDown} ${node}`;
