import { listed } from '../words.ts';
import type { KubernetesReport } from './survey.ts';

/** How long a run waits for running backups, and then for volumes to detach. */
export const volumeWaitMinutes = 2;

/** A pod whose eviction an operator refuses at first: it lifts a budget after the cordon, or migrates a virtual machine. */
export interface ReleasedPod {
  readonly pod: string;
  /** E.g. "Longhorn". */
  readonly operator: string;
}

/** @param node - its name in Kubernetes */
export function releasedPods(
  { blocked, storage = [], virtualMachines = [] }: KubernetesReport,
  node: string,
): readonly ReleasedPod[] {
  const migrating = virtualMachines
    .filter((machine) => machine.node === node && machine.onEviction === 'moves')
    .flatMap(({ pods }) => pods.map((pod) => ({ pod, operator: 'KubeVirt' })));
  const lifted = storage.flatMap((reading) => {
    if (!('state' in reading)) return [];
    const { liftedBudgets, hazards } = reading.state;
    const isLifted = (budget: string): boolean =>
      liftedBudgets.includes(budget) && !hazards.some((one) => one.node === node && one.budget === budget);
    return blocked
      .filter((one) => one.node === node && isLifted(one.budget))
      .map(({ pod }) => ({ pod, operator: reading.title }));
  });
  return [...lifted, ...migrating];
}

/**
 * What the drain of a node with storage waits for, one sentence each; empty if it has no storage.
 *
 * @param node - its name in Kubernetes
 */
export function drainWaits(report: KubernetesReport | null, node: string | null): readonly string[] {
  const own = report?.nodes.find(({ name }) => name === node);
  if (!report || !own || !(own.hasVolumes || report.storage)) return [];
  const upTo = `up to ${volumeWaitMinutes} min for`;
  const backups = report.storage ? `${upTo} running backups, and ` : '';
  const released = [...Map.groupBy(releasedPods(report, own.name), ({ operator }) => operator)];
  return [
    `Before talosctl starts, talos-tui drains the node. It waits ${backups}${upTo} volumes to detach.`,
    ...released.map(
      ([operator, pods]) =>
        `The drain waits until ${operator} allows the eviction of ${listed(pods.map(({ pod }) => pod))}.`,
    ),
  ];
}
