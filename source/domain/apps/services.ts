import { ServiceIndex } from './service-index.ts';
import type { AppPod, AppService, ServiceSlice } from './types.ts';

/** A Service that had a ready endpoint and has none. */
export interface EmptyService {
  /** "NAMESPACE/NAME" */
  readonly name: string;
  readonly since: number;
  /** The pods that served it last. */
  readonly pods: readonly string[];
}

interface Service {
  slices: readonly ServiceSlice[];
  /** The pods that serve it, or did last, and their workloads. */
  pods: readonly string[];
  workloads: readonly string[];
  emptySince: number | null;
}

const listWords = (name: string): readonly string[] => name.slice(name.indexOf('/') + 1).split('-');

/**
 * Whether the Service is named after its pod, as "kafka-0" and "kafka-external-0" are after kafka-0. The selector cannot
 * show this, because some operators also select their leader by its name.
 */
export function isNamedAfterPod(service: string, pod: string): boolean {
  const serviceWords = listWords(service);
  const podWords = listWords(pod);
  const firstDifference = podWords.findIndex((word, index) => word !== serviceWords[index]);
  return firstDifference === -1 || serviceWords.slice(firstDifference).includes(podWords.at(-1) ?? '');
}

/** Whether the Service has left its pods, which are still ready, for those of another workload, as in a blue-green release. */
function isRedirected(service: Service, selected: readonly string[], pods: ReadonlyMap<string, AppPod>): boolean {
  const isReady = (id: string): boolean => pods.get(id)?.problem === null && !pods.get(id)?.isLeaving;
  function isOfOtherWorkload(id: string): boolean {
    const workload = pods.get(id)?.workload;
    return Boolean(workload && !service.workloads.includes(workload));
  }
  return (
    [service.pods, selected].every(({ length }) => length > 0) &&
    service.pods.every(isReady) &&
    selected.every(isOfOtherWorkload)
  );
}

/**
 * Lists the terminating pods that still get requests. A pod's deletion is seen a moment before its EndpointSlice
 * changes, and until then all endpoints look ready.
 */
export const listStillServingPods = (pods: readonly AppPod[], services: readonly AppService[]): readonly AppPod[] =>
  pods.filter(
    ({ id, isLeaving }) =>
      isLeaving &&
      services.some(
        ({ ready, endpoints, stillServing }) => stillServing?.includes(id) || (ready > 0 && ready === endpoints),
      ),
  );

/** Follows EndpointSlices, and remembers which workloads served each Service. */
export class ServiceRecorder {
  readonly #services = new Map<string, Service>();
  readonly #serviceBySlice = new Map<string, string>();
  readonly #changed = new Set<string>();
  readonly #emptyByWorkload = new Map<string, Set<string>>();
  readonly #index = new ServiceIndex();
  #isFirstList = true;

  putSlice(slice: ServiceSlice): void {
    this.removeSlice(slice.id);
    if (slice.service === null) return;
    const service = this.#services.get(slice.service) ?? { slices: [], pods: [], workloads: [], emptySince: null };
    service.slices = [...service.slices, slice];
    this.#services.set(slice.service, service);
    this.#serviceBySlice.set(slice.id, slice.service);
    this.#changed.add(slice.service);
  }

  removeSlice(id: string): void {
    const name = this.#serviceBySlice.get(id) ?? '';
    const service = this.#services.get(name);
    if (!service) return;
    service.slices = service.slices.filter((slice) => slice.id !== id);
    this.#serviceBySlice.delete(id);
    this.#changed.add(name);
  }

  /** The next `settle` looks again at the Services with an endpoint on these nodes. */
  recheckNodes(isChanged: (node: string) => boolean): void {
    for (const [name, { slices }] of this.#services)
      if (slices.some(({ endpoints }) => endpoints.some(({ node }) => isChanged(node)))) this.#changed.add(name);
  }

  /** Returns the workloads whose Services have changed. */
  settle(pods: ReadonlyMap<string, AppPod>, downNodes: ReadonlySet<string>, now: number): readonly string[] {
    const affected = [...this.#changed].flatMap((name) => [
      ...this.#settleService(name, pods, downNodes, now),
      ...this.#indexService(name, pods, downNodes),
    ]);
    this.#changed.clear();
    this.#isFirstList = false;
    return affected;
  }

  #settleService(name: string, pods: ReadonlyMap<string, AppPod>, downNodes: ReadonlySet<string>, now: number) {
    const service = this.#services.get(name) as Service;
    const endpoints = service.slices.flatMap((slice) => slice.endpoints);
    const ready = endpoints.filter(({ isReady, node }) => isReady && !downNodes.has(node));
    const isGone = service.slices.length === 0;
    const isEmpty = !isGone && ready.length === 0;
    const selected = (isEmpty ? endpoints : ready).map(({ pod }) => pod);
    const hasNewPods = !isEmpty || isRedirected(service, selected, pods);
    const recovered = service.emptySince !== null && hasNewPods ? service.workloads : [];
    for (const key of recovered) this.forget(key, name);
    if (isGone) this.#services.delete(name);
    // The first list has no history, but an endpoint that is not ready shows who should serve.
    if (hasNewPods || this.#isFirstList) {
      service.pods = [...new Set(selected)];
      service.workloads = [...new Set(service.pods.flatMap((id) => pods.get(id)?.workload ?? []))];
      service.emptySince = null;
    }
    if (!isEmpty || service.emptySince !== null) return recovered;
    // A pod's own Service says no more than the pod does.
    if (service.pods.every((pod) => isNamedAfterPod(name, pod))) return recovered;
    service.emptySince = now;
    for (const key of service.workloads) this.#emptyByWorkload.getOrInsertComputed(key, () => new Set()).add(name);
    return [...recovered, ...service.workloads];
  }

  #indexService(name: string, pods: ReadonlyMap<string, AppPod>, downNodes: ReadonlySet<string>): readonly string[] {
    const service = this.#services.get(name);
    const endpoints = service?.slices.flatMap((slice) => slice.endpoints) ?? [];
    // With IPv4 and IPv6, each pod is in two slices.
    const all = new Set(endpoints.map(({ pod }) => pod));
    const ready = new Set(
      endpoints.filter(({ isReady, node }) => isReady && !downNodes.has(node)).map(({ pod }) => pod),
    );
    const workloads = new Set([
      ...(service?.workloads ?? []),
      ...[...all].flatMap((id) => pods.get(id)?.workload ?? []),
    ]);
    const stillServing = endpoints.flatMap((endpoint) =>
      endpoint.isStillServing && !downNodes.has(endpoint.node) ? endpoint.pod : [],
    );
    const counts = { ready: ready.size, endpoints: all.size };
    return this.#index.put({ name, ...counts, ...(stillServing.length > 0 && { stillServing }) }, workloads);
  }

  listServices(workload: string): readonly AppService[] {
    return this.#index.list(workload);
  }

  listEmpty(workload: string): readonly EmptyService[] {
    return [...(this.#emptyByWorkload.get(workload) ?? [])].sort().map((name) => {
      const { emptySince, pods } = this.#services.get(name) as Service;
      return { name, since: Number(emptySince), pods };
    });
  }

  /** The Service no longer counts against this workload, until it has been served again. */
  forget(workload: string, name: string): void {
    const names = this.#emptyByWorkload.get(workload);
    names?.delete(name);
    if (names?.size === 0) this.#emptyByWorkload.delete(workload);
  }
}
