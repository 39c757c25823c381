import type { Application, AppRecord } from '../apps/types.ts';
import { getAppName } from '../kubernetes/workload.ts';
import { toSubject } from './signals.ts';

/** A node's step, from its confirmation until the node is Ready, and has no cordon from talosctl. */
export interface NodeStep {
  readonly ticket: number;
  /** Its name in Kubernetes. */
  readonly node: string;
  readonly isControlPlane: boolean;
  readonly from: number;
  /** When talosctl was started, or null if it was not. */
  readonly downAt: number | null;
  readonly to: number | null;
  /** The boot that the step has caused, once Talos has shown it. It is null if its ID cannot be read. */
  readonly bootId?: string | null | undefined;
  /** Kubernetes has reported that boot too. */
  readonly isBootReported?: boolean | undefined;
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

/** A kubelet reports its pods a moment after its node. */
const reportDelayMs = 30_000;

/** A pod that starts first burdens its node like any other. */
function findStartBesideOldPod(app: Application): Omit<Outage, 'from' | 'to'> | [] {
  const { pods } = app;
  const starting =
    pods.some(({ releasedHash }) => releasedHash) &&
    pods.find(({ problem, node, restarts }) => problem !== null && node && restarts < 2);
  return starting ? { subject: getAppSubject(app), isDown: false, node: starting.node } : [];
}

/** Returns what an application lacks because of a step. One whose new pods keep failing excuses nothing. */
function findOutage(app: Application, steps: readonly NodeStep[]): Omit<Outage, 'from' | 'to'> | [] {
  const { state, periods, refusal, failures, pods } = app;
  if (refusal !== null) return [];
  if (state === 'up') return findStartBesideOldPod(app);
  const { since = app.since, isDisrupted } = periods.findLast((period) => period.isDisrupted !== undefined) ?? {};
  const node = pods.find((pod) => pod.problem !== null && pod.node)?.node;
  // The pod of a DaemonSet is not evicted. It seems to fail when its node is back.
  const isRebooted = steps.some(
    (step) => step.node === node && since >= step.from && since <= (step.to ?? since) + reportDelayMs,
  );
  const isCrashing = failures.filter(({ at, crash }) => crash !== null && at >= since).length > 1;
  const isOfStep = isRebooted || (isDisrupted && steps.some(({ from, to }) => since >= from && since <= (to ?? since)));
  return isOfStep && !isCrashing ? { subject: getAppSubject(app), isDown: state === 'down', node } : [];
}

/** Follows a run's steps and the record of applications. */
export class DisruptionLog {
  #steps: readonly NodeStep[];
  #outages: readonly Outage[];
  readonly changed: Set<string>;
  /** An application leaves the record while it has no pod. */
  #known: Set<string> | null = null;
  /**
   * The nodes that were seen going down on request, until Kubernetes reports their boot. Each has the boot that a step
   * had caused by then.
   */
  readonly #askedBoots = new Map<string, NodeStep['bootId']>();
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
    this.#steps = before.map((nodeStep) => {
      if (nodeStep.to !== null) return nodeStep;
      if (nodeStep.ticket !== step?.ticket) return { ...nodeStep, to: now };
      return step.isStarted && nodeStep.downAt === null ? { ...nodeStep, downAt: now } : nodeStep;
    });
    if (step && !before.some(({ ticket }) => ticket === step.ticket)) {
      const { isStarted, ...about } = step;
      this.#steps = [...this.#steps, { ...about, from: now, downAt: isStarted ? now : null, to: null }];
    }
    return this.#steps.some((nodeStep, index) => nodeStep !== before[index]);
  }

  /** Only a step's first boot is its own. Returns whether that is news. */
  noteBoot(ticket: number, bootId: string | null): boolean {
    const step = this.#steps.find((nodeStep) => nodeStep.ticket === ticket && nodeStep.bootId === undefined);
    if (step) this.#steps = this.#steps.map((nodeStep) => (nodeStep === step ? { ...nodeStep, bootId } : nodeStep));
    return step !== undefined;
  }

  /** Somebody has asked this node to reboot. A crash shows no such stage. */
  noteAskedBoot(node: string): void {
    this.#askedBoots.set(node, this.#steps.findLast((step) => step.node === node)?.bootId);
  }

  /**
   * Returns whether a step or a request has caused the boot that Kubernetes reports, however late it does so. A step whose boot has
   * another ID, or none, accounts for one change.
   */
  claimBoot(node: string, bootId: string, isChange: boolean): boolean {
    const own = this.#steps.filter((nodeStep) => nodeStep.node === node && nodeStep.downAt !== null);
    const isOpen = ({ to, bootId: id, isBootReported }: NodeStep): boolean =>
      isChange && !isBootReported && (to === null || id !== undefined);
    const step = own.find((nodeStep) => nodeStep.bootId === bootId) ?? own.findLast(isOpen);
    // Kubernetes may never have heard of the boots before it.
    const isPast = (nodeStep: NodeStep): boolean => own.includes(nodeStep) && nodeStep.ticket <= Number(step?.ticket);
    if (step && !step.isBootReported)
      this.#steps = this.#steps.map((nodeStep) =>
        isPast(nodeStep) ? { ...nodeStep, isBootReported: true } : nodeStep,
      );
    // Kubernetes may report a step's boot after the request that ends it.
    const isAsked = isChange && this.#askedBoots.get(node) !== bootId && this.#askedBoots.delete(node);
    return step !== undefined || isAsked;
  }

  /** @param apps - null while they are not seen */
  noteApps(apps: AppRecord | null, now: number): void {
    if (!apps) return;
    const disrupted = [...apps.values()].flatMap((app) => findOutage(app, this.#steps));
    const lasting = new Set(disrupted.map(getOutageId));
    this.#outages = this.#outages.map((outage) =>
      outage.to === null && !lasting.has(getOutageId(outage)) ? { ...outage, to: now } : outage,
    );
    const open = new Set(this.#outages.filter(({ to }) => to === null).map(getOutageId));
    const added = disrupted
      .filter((outage) => !open.has(getOutageId(outage)))
      .map((outage) => ({ ...outage, from: now, to: null }));
    this.#outages = [...this.#outages, ...added].slice(-maxOutages);
    for (const app of apps.values())
      if (app.isRollingOut || this.#known?.has(app.key) === false) this.changed.add(getAppSubject(app));
    this.#known ??= new Set();
    for (const key of apps.keys()) this.#known.add(key);
  }
}

const getOutageId = ({ subject, isDown, node }: Omit<Outage, 'from' | 'to'>): string => `${subject} ${isDown} ${node}`;
