import type { FaultAction, RecordedAction, ServiceAction, ServiceVerb } from '../cluster/actions.ts';
import type { ServiceEvent, ServiceTransition } from '../cluster/world-state.ts';
import { buildCrashEvent, buildTaskStartedEvent, healthCheckPassedMessage } from './services.ts';

export const serviceSettleTimesMs = { healthy: 3000, failed: 1000 } as const;

function isServiceAction(action: RecordedAction): action is ServiceAction {
  return 'service' in action;
}

/** Returns the node's service transitions after `from` and up to `now`, oldest first. */
export function listServiceTransitions(
  actions: readonly RecordedAction[],
  address: string,
  from: number,
  now: number,
): readonly ServiceTransition[] {
  return actions
    .filter(isServiceAction)
    .filter(({ node, at }) => node === address && at > from && at <= now)
    .map((action, index, all) => {
      const next = all.slice(index + 1).find(({ service }) => service === action.service);
      return toServiceTransition(action, now, next?.at ?? Number.POSITIVE_INFINITY);
    });
}

function toServiceTransition(action: ServiceAction, now: number, until: number): ServiceTransition {
  const { at, service, verb, ending, settles } = action;
  const stopped = verb === 'start' ? [] : buildStopEvents(action);
  const started = verb === 'stop' ? [] : buildStartEvents(action);
  const events = [...stopped, ...started].filter((event) => event.at === at || event.at < until);
  const settledAt = at + settles;
  return {
    service,
    at,
    settledAt,
    phase: now < settledAt ? 'starting' : ending,
    events: events.filter((event) => event.at <= now),
    upcoming: events.filter((event) => event.at > now),
  };
}

function buildStopEvents({ at, service }: ServiceAction): readonly ServiceEvent[] {
  return [
    { state: 'Stopping', message: `Sending SIGTERM to task ${service} (container ${service})`, at },
    { state: 'Finished', message: 'Service finished successfully', at },
  ];
}

function buildStartEvents({ at, node, service, ending, settles, message }: ServiceAction): readonly ServiceEvent[] {
  const events: readonly ServiceEvent[] = [
    { state: 'Starting', message: 'Starting service', at },
    { state: 'Preparing', message: 'Running pre state', at },
    { state: 'Preparing', message: 'Creating service runner', at },
    buildTaskStartedEvent(node, service, at),
  ];
  if (service === 'kubelet' && ending === 'failed') return events;
  if (ending === 'failed') {
    const end = at + settles;
    return [...events, message ? { state: 'Failed', message, at: end } : buildCrashEvent(service, end)];
  }
  // Extension services have no health check.
  if (service !== 'kubelet') return events;
  return [...events, { state: 'Running', message: healthCheckPassedMessage, at: at + settles }];
}

/** An action on the kubelet clears the `service-failed` fault, and sets it again if the kubelet fails. */
export function listKubeletFaultActions({ at, node, service, ending, settles }: ServiceAction): readonly FaultAction[] {
  if (service !== 'kubelet') return [];
  const started: FaultAction = { at, clear: 'service-failed', node };
  return ending === 'failed' ? [started, { at: at + settles, fault: 'service-failed', node }] : [started];
}

/** Returns the times at which services change state without a further action, in ms since the epoch. */
export function listServiceSettleTimes(actions: readonly RecordedAction[]): readonly number[] {
  return actions.filter(isServiceAction).map(({ at, settles }) => at + settles);
}

export function isServiceVerb(word: string): word is ServiceVerb {
  return word === 'start' || word === 'stop' || word === 'restart';
}

/**
 * Talos 1.6 to 1.13 lets the API start, stop and restart extension services, and start and restart the kubelet, but
 * nothing else (the API…Allowed interfaces in internal/app/machined/pkg/system/services).
 */
export function isServiceVerbAllowed(service: string, verb: ServiceVerb): boolean {
  if (service.startsWith('ext-')) return true;
  return service === 'kubelet' && verb !== 'stop';
}
