/** From least harm to most. `down` lasts until the node returns. */
export const drainOutcomes = ['keeps running', 'restarts elsewhere', 'unknown', 'down', 'lost'] as const;

export type DrainOutcome = (typeof drainOutcomes)[number];

/** What becomes of an evicted pod: another node runs its successor, none can, or it gets none. */
export const podFates = ['moves', 'stays', 'lost', 'unknown'] as const;

export type PodFate = (typeof podFates)[number];

/** Why a workload's new pod cannot start before the old one is evicted. Journals store these, and users read them. */
export const surgeBlockers = [
  'StatefulSet',
  'not a Deployment',
  'Recreate',
  'maxSurge is 0',
  'paused rollout',
  'rollout in progress',
  'not all its pods are ready',
  'writable volume',
  'writable hostPath',
  'its volume attaches to one node',
  'host port',
  'host network',
  'may have a fixed address',
  'its Service selects this very pod',
  'its budget allows no eviction',
  'its webhook is down',
  'cannot be scheduled beside the old pod',
  'no quota for one more',
  'its rollout stops it first',
  'its annotation forbids two',
  'another controller would adopt it',
  'a policy refuses its relabeling',
] as const;

export type SurgeBlocker = (typeof surgeBlockers)[number];

/** Nothing but the Deployment's strategy is in the way, which its annotation can override. */
export const isStrategyBlocker = (blocker: SurgeBlocker | null | undefined): boolean =>
  blocker === 'Recreate' || blocker === 'maxSurge is 0' || blocker === 'its rollout stops it first';

export interface WorkloadForecast {
  /** "KIND NAMESPACE/NAME", as in the baseline. A pod without an owner has the kind Pod. */
  readonly key: string;
  readonly outcome: DrainOutcome;
  /** One of `harmWeights`, if any applies. */
  readonly weight?: number | undefined;
  /** A few words, such as "local volume". If all its pods move and the outcome is known, it is the `blocker`, or null. */
  readonly reason: string | null;
  /**
   * Set if it keeps running, but its leader is on the node: the Services ("NAMESPACE/NAME") that lose their last ready
   * endpoint, as far as they are known.
   */
  readonly services?: readonly string[] | undefined;
  /** Set if it restarts elsewhere one pod after another, as long as the drain respects its disruption budget. */
  readonly isKeptByBudget?: boolean | undefined;
  /** Set if a drain of ours starts its new pod first, so that it keeps running. `outcome` is that of any other drain. */
  readonly startsFirst?: boolean | undefined;
  /** Why its outage may be longer than its outcome suggests, such as "no readiness probe". */
  readonly caveat?: string | undefined;
  /** Set if it restarts elsewhere, and its new pod cannot start first. */
  readonly blocker?: SurgeBlocker | undefined;
  /** The workloads that may go down with it. This is a guess for the user, and no rule depends on it. */
  readonly clients?: readonly string[] | undefined;
  /** The workload’s pods on the node, named "NAMESPACE/NAME". */
  readonly pods: readonly { readonly name: string; readonly fate: PodFate }[];
}

/** A Service is watched and reported like a workload of that kind. @param name - "NAMESPACE/NAME" */
export const toServiceKey = (name: string): string => `Service ${name}`;

/** Every workload with a pod that a drain evicts, or that an evicted pod may preempt, worst first. */
export type DrainForecast = readonly WorkloadForecast[];

export interface NodeTaint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
}

/** What decides which pods a node can run, as the journal stores it. */
export interface NodeTraits {
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly NodeTaint[];
  /** CPU is in millicores, the rest in bytes or pieces. */
  readonly allocatable: Readonly<Record<string, number>>;
}

/** How much users notice an interruption. A storage system expects its daemons to restart with their node. */
export const harmWeights = { takesOutsideTraffic: 3, holdsData: 2, hasService: 1, storageDaemon: -1 } as const;

export const compareByHarm = (a: WorkloadForecast, b: WorkloadForecast): number =>
  drainOutcomes.indexOf(b.outcome) - drainOutcomes.indexOf(a.outcome) ||
  (b.weight ?? 0) - (a.weight ?? 0) ||
  (a.key < b.key ? -1 : 1);

export const isInterruptedByDrain = ({ outcome, startsFirst, isKeptByBudget }: WorkloadForecast): boolean =>
  outcome !== 'keeps running' && !startsFirst && !isKeptByBudget;
