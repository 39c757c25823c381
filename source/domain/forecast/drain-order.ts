import type { DrainForecast } from './types.ts';

/** The pods of a drain by name, in the order of least harm. Any other pod leaves between `spare` and `last`. */
export interface DrainOrder {
  /** These may move, and other replicas serve meanwhile. */
  readonly spare: readonly string[];
  /** Those that move, and whose successors do not wait for them: a Deployment's pods without a volume. */
  readonly stateless: readonly string[];
  /** These may have nowhere to go, so they run until the others have shown that the returned nodes work. */
  readonly last: readonly string[];
  /** Those of `last` that can be left to a drain by talosctl, which waits for no volume to detach. */
  readonly deferrable: readonly string[];
}

export interface EvictablePod {
  readonly namespace: string;
  readonly name: string;
  /** Tells a StatefulSet's pod from its successor. */
  readonly uid: string;
  readonly controller: string | null;
  readonly isTerminating: boolean;
}

export type PodSelector = (pods: readonly EvictablePod[]) => readonly EvictablePod[];

/** Selects only the pods of its first list, because a pod that tolerates the cordon may come back after each eviction. */
export function selectEachPodOnce(keepsUnmanaged = false): PodSelector {
  const getId = ({ namespace, name, uid }: EvictablePod): string => `${namespace}/${name} ${uid}`;
  let first: ReadonlySet<string> | undefined;
  return (pods) => {
    first ??= new Set(pods.filter(({ controller }) => !keepsUnmanaged || controller !== null).map(getId));
    return pods.filter((pod) => first?.has(getId(pod)));
  };
}

interface StoragePods {
  /** An operator lets these go only when it is ready, such as Longhorn once no volume is attached. */
  readonly held: readonly string[];
  readonly withClaims: readonly string[];
}

export function planDrainOrder(forecast: DrainForecast, { held, withClaims }: StoragePods): DrainOrder {
  const pods = forecast.flatMap(({ key, outcome, pods: own }) =>
    own.map(({ name, fate }) => ({
      name,
      fate,
      isStateless: key.startsWith('Deployment ') && !withClaims.includes(name),
      isSpare: outcome === 'keeps running',
      hasClaims: withClaims.includes(name),
      servesVolumes: held.includes(name) && !withClaims.includes(name),
    })),
  );
  // If no pod is sure to move, those without data are tried, or nothing would be.
  const isAnySure = pods.some(({ fate }) => fate === 'moves');
  // Trying costs a spare replica nothing, and an operator's pods would otherwise never test the new version.
  const last = pods.filter(
    ({ fate, isSpare, isStateless, servesVolumes }) =>
      servesVolumes || !(fate === 'moves' || (fate === 'unknown' && (isSpare || (isStateless && !isAnySure)))),
  );
  const staying = last.filter(
    ({ fate, hasClaims, servesVolumes }) => !servesVolumes && !(fate === 'unknown' && hasClaims),
  );
  const needed = staying.some(({ hasClaims }) => hasClaims) ? last.filter(({ servesVolumes }) => servesVolumes) : [];
  const toNames = (some: typeof pods) => some.map(({ name }) => name);
  return {
    spare: toNames(pods.filter((pod) => pod.isSpare && !last.includes(pod))),
    stateless: toNames(pods.filter((pod) => pod.isStateless && !last.includes(pod))),
    last: toNames(last),
    deferrable: toNames([...staying, ...needed]),
  };
}
