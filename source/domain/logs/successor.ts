import { parseContainerId } from './source.ts';

/** A container that `talosctl containers -k` lists. */
export interface ListedContainer {
  readonly id: string;
  readonly isRunning: boolean;
}

/** Kubernetes generates the endings of pod names from these characters (k8s.io/apimachinery, pkg/util/rand). */
const generatedEndingPattern = /(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-[bcdfghjklmnpqrstvwxz2456789]{5}$/;

const stripGeneratedSuffix = (pod: string): string => pod.replace(generatedEndingPattern, '');

/**
 * Finds the replacement of a stopped container: in the same pod if possible, or in a new pod of the same workload. The
 * `known` containers were listed alongside the followed one, so they are replicas or earlier runs.
 */
export function findSuccessorContainer(
  followed: string,
  listed: readonly ListedContainer[],
  known: ReadonlySet<string>,
): string | null {
  const own = parseContainerId(followed);
  const rank = ({ id, isRunning }: ListedContainer): number => {
    const { pod, container } = parseContainerId(id);
    const isSamePod = pod === own.pod;
    // A container in a crash loop may have exited again before it is first listed.
    const isNew = id !== followed && (!known.has(id) || (isSamePod && isRunning));
    const isAlike = container === own.container && stripGeneratedSuffix(pod) === stripGeneratedSuffix(own.pod);
    return isNew && isAlike ? 1 + 2 * Number(isSamePod) + Number(isRunning) : 0;
  };
  const [best] = listed.filter((one) => rank(one) > 0).toSorted((a, b) => rank(b) - rank(a));
  return best?.id ?? null;
}
