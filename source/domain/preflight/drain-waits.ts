import { formatNameList } from '../base/count-text.ts';
import type { KubernetesReport } from './survey.ts';

/** A run waits up to this long for running backups, and then up to this long for volumes to detach. */
export const volumeWaitMinutes = 2;

/** An operator delays this pod's eviction until it has lifted a budget or migrated a virtual machine. */
export interface OperatorHeldPod {
  readonly pod: string;
  /** The operator's display name, e.g. "Longhorn". */
  readonly operator: string;
}

/** `node` is the node's Kubernetes name. */
export function listOperatorHeldPods(
  { blocked, storage = [], virtualMachines = [] }: KubernetesReport,
  node: string,
): readonly OperatorHeldPod[] {
  const migrating = virtualMachines
    .filter((machine) => machine.node === node && machine.onEviction === 'moves')
    .flatMap(({ pods }) => pods.map((pod) => ({ pod, operator: 'KubeVirt' })));
  const lifted = storage.flatMap((reading) => {
    if (!('state' in reading)) return [];
    const { liftedBudgets, hazards } = reading.state;
    const isLifted = (budget: string): boolean =>
      liftedBudgets.includes(budget) && !hazards.some((hazard) => hazard.node === node && hazard.budget === budget);
    return blocked
      .filter((eviction) => eviction.node === node && isLifted(eviction.budget))
      .map(({ pod }) => ({ pod, operator: reading.title }));
  });
  return [...lifted, ...migrating];
}

/** Describes what the drain waits for if the node has storage. `node` is the node's Kubernetes name. */
export function describeDrainWaits(report: KubernetesReport | null, node: string | null): readonly string[] {
  const own = report?.nodes.find(({ name }) => name === node);
  if (!report || !own || !(own.hasVolumes || report.storage)) return [];
  const awaited = report.storage ? 'each for backups and volumes' : 'for volumes to detach';
  const released = [...Map.groupBy(listOperatorHeldPods(report, own.name), ({ operator }) => operator)];
  return [
    `talos-tui drains it, and waits up to ${volumeWaitMinutes} min ${awaited}.`,
    ...released.map(
      ([operator, pods]) =>
        `The drain waits until ${operator} allows the eviction of ${formatNameList(pods.map(({ pod }) => pod))}.`,
    ),
  ];
}
