import type { AppPod } from '../apps/types.ts';
import { getWorkloadName, isSystemPod } from '../doctor/pods/system-pods.ts';
import { isOfKind } from '../kubernetes/workload.ts';

/** What maintainers ask about a failing pod. It has no command, argument, variable, header or annotation, as those hold secrets. */
export interface PodSpecFacts {
  readonly nodeSelector: Readonly<Record<string, string>>;
  readonly isOnHostNetwork: boolean;
  readonly runtimeClass: string;
  readonly containers: readonly {
    readonly name: string;
    readonly isInit: boolean;
    readonly image: string;
    readonly requests: Readonly<Record<string, string>>;
    readonly limits: Readonly<Record<string, string>>;
    /** E.g. "liveness: httpGet /healthz port 8080, timeoutSeconds 1". */
    readonly probes: readonly string[];
    /** E.g. "/host/etc: hostPath /etc, read-only". */
    readonly mounts: readonly string[];
  }[];
}

/** These are in the names of most agents, or in most errors. */
const commonWords = new Set([
  ...['kube', 'k8s', 'system', 'node', 'pod', 'container', 'image'],
  ...['agent', 'daemon', 'plugin', 'network', 'volume'],
]);

const listWords = (text: string): readonly string[] =>
  (text.toLowerCase().match(/[a-z][a-z\d]{2,}/g) ?? [])
    .map((word) => word.replace(/(?<=.)plugin$/, ''))
    .filter((word) => !commonWords.has(word));

const listNameWords = ({ id }: AppPod): readonly string[] => listWords(`${id.split('/')[0]} ${getWorkloadName(id)}`);

/**
 * Finds the agent on a pod's node that its errors name, such as the CNI's or a storage driver's. Of the system pods of
 * DaemonSets, it is the one whose namespace and name share the most words with the errors.
 */
export function findNamedAgent(pod: AppPod, errors: readonly string[], all: readonly AppPod[]): AppPod | undefined {
  // Most errors name the pod itself.
  const own = listNameWords(pod);
  const named = new Set(errors.flatMap(listWords).filter((word) => !own.includes(word)));
  const [best] = all
    .filter(
      ({ id, node, workload }) => node === pod.node && workload && isOfKind(workload, 'DaemonSet') && isSystemPod(id),
    )
    .map((agent) => {
      const words = [...new Set(listNameWords(agent))];
      return { agent, shared: words.filter((word) => named.has(word)).length, total: words.length };
    })
    .filter(({ shared }) => shared > 0)
    .sort((a, b) => b.shared - a.shared || a.total - b.total);
  return best?.agent;
}
