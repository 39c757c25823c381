import { getLastList, getLoadError } from '../../base/loaded.ts';
import { getEtcdService, isEtcdNotRunning } from '../etcd/activity.ts';
import { isUnresponsive, type NodeRecord, type TalosService, type UnmetCondition } from '../nodes/node.ts';
import { hasServiceFailed } from '../nodes/service-state.ts';

/**
 * A flap is a failed health check of something that still runs. Talos gives most checks half a second, so a busy
 * machine fails them for a few seconds at a time. Only waiting tells a flap from a fault.
 */

/** The last event of a service that has crashed and started again is its start. */
export const isServiceFlapping = ({ state, health, message }: TalosService): boolean =>
  state === 'Running' && health === 'Fail' && message.startsWith('Health check failed');

const timeoutPattern = /deadline exceeded|i\/o timeout/;

/** @param message - a service's event */
export const isHealthTimeout = (message: string): boolean =>
  message.startsWith('Health check failed') && timeoutPattern.test(message);

export const hasHealthCheckTimedOut = (service: TalosService): boolean =>
  isServiceFlapping(service) && isHealthTimeout(service.message);

/** An API server that a liveness probe has stopped exits with 0. Extensions do not affect the rest of the node. */
export const hasAnythingCrashed = ({ facts, apiServer }: NodeRecord): boolean =>
  getLastList(facts.services).some((service) => hasServiceFailed(service) && !service.id.startsWith('ext-')) ||
  (apiServer != null && 'exitCode' in apiServer && Boolean(apiServer.exitCode));

/** Returns the services or pods that a condition names, e.g. cri and kubelet. */
export const listConditionSubjects = ({ reason }: UnmetCondition): readonly string[] =>
  reason.split(', ').map((part) => part.split(' ')[0] ?? '');

/** For what does not run, Talos says "not running", "pending" or "failed" (machine_status.go). */
export function isConditionFlapping({ name, reason }: UnmetCondition, node: NodeRecord): boolean {
  const isRunning = (part: string): boolean =>
    (name === 'services' && part.endsWith(' not healthy')) || (name === 'staticPods' && part.endsWith(' not ready'));
  return reason.split(', ').every(isRunning) && !hasAnythingCrashed(node);
}

/** The machine responds and etcd runs, but its status has timed out, and perhaps its health check too. */
export function isEtcdStalling(node: NodeRecord): boolean {
  const service = getEtcdService(node);
  return (
    getLoadError(node.facts.etcdStatus)?.kind === 'timeout' &&
    !isUnresponsive(node) &&
    !isEtcdNotRunning(node) &&
    (service?.health !== 'Fail' || hasHealthCheckTimedOut(service))
  );
}
