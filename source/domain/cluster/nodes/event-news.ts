import { type FactValues, isUpAndRunning, type MachineStatus, type NodeRecord, type TalosService } from './node.ts';

/** What an event says completely. A health check that has not passed has timed out. */
export type EventNews =
  | { readonly kind: 'health check'; readonly service: string; readonly hasPassed: boolean; readonly message: string }
  | { readonly kind: 'running'; readonly unmet: readonly string[] };

/** The reason as Talos' MachineStatusController words it. An event has only the condition's name. */
function describeUnhealthyServices(services: readonly TalosService[]): string | null {
  if (services.some(({ state }) => !['Running', 'Finished', 'Skipped'].includes(state))) return null;
  const failing = services.filter(({ state, health }) => state === 'Running' && health === 'Fail');
  return failing.map(({ id }) => `${id} not healthy`).join(', ') || null;
}

function withConditions(status: MachineStatus, unmet: readonly string[], services: readonly TalosService[]) {
  const unmetConditions = unmet.flatMap((name) => {
    const known = status.unmetConditions.find((condition) => condition.name === name)?.reason;
    const reason = name === 'services' ? describeUnhealthyServices(services) : known;
    return reason ? { name, reason } : [];
  });
  return unmetConditions.length === unmet.length ? { ...status, ready: unmet.length === 0, unmetConditions } : null;
}

/** Returns the fact as the news leaves it, or null if only a read can tell. */
export function inferFactFromNews(
  node: NodeRecord,
  news: EventNews,
  at: number,
): Pick<FactValues, 'services'> | Pick<FactValues, 'machineStatus'> | null {
  const { services, machineStatus: status } = node.facts;
  if (!isUpAndRunning(node) || services.status !== 'ok' || status.status !== 'ok') return null;
  if (news.kind === 'running') {
    const machineStatus = withConditions(status.value, news.unmet, services.value);
    return machineStatus && { machineStatus };
  }
  const service = services.value.find(({ id }) => id === news.service);
  if (service?.state !== 'Running') return null;
  const health = news.hasPassed ? 'OK' : 'Fail';
  // A new stream repeats the last events.
  if (service.health === health) return { services: services.value };
  const changed: TalosService = { ...service, health, message: news.message, changedAt: at };
  return { services: services.value.map((talosService) => (talosService === service ? changed : talosService)) };
}
