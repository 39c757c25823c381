import type { AppService } from './types.ts';

/** Finds the Services of a workload without a search through all Services. */
export class ServiceIndex {
  readonly #workloadsByService = new Map<string, ReadonlySet<string>>();
  readonly #servicesByWorkload = new Map<string, Map<string, AppService>>();

  /** Returns the workloads whose list has changed. A Service without workloads is forgotten. */
  put(service: AppService, workloads: ReadonlySet<string>): readonly string[] {
    const { name } = service;
    const former = [...(this.#workloadsByService.get(name) ?? [])].filter((key) => !workloads.has(key));
    for (const key of former) {
      const services = this.#servicesByWorkload.get(key);
      services?.delete(name);
      if (services?.size === 0) this.#servicesByWorkload.delete(key);
    }
    const changed = [...workloads].filter((key) => {
      const before = this.#servicesByWorkload.get(key)?.get(name);
      return (
        before?.ready !== service.ready ||
        before.endpoints !== service.endpoints ||
        before.stillServing?.join() !== service.stillServing?.join()
      );
    });
    for (const key of changed) this.#servicesByWorkload.getOrInsertComputed(key, () => new Map()).set(name, service);
    if (workloads.size === 0) this.#workloadsByService.delete(name);
    else this.#workloadsByService.set(name, workloads);
    return [...former, ...changed];
  }

  list(workload: string): readonly AppService[] {
    return [...(this.#servicesByWorkload.get(workload)?.values() ?? [])].sort((a, b) => (a.name < b.name ? -1 : 1));
  }
}
