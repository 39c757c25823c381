import { etcdServiceOf, hasGivenUpJoining } from '../bootstrap.ts';
import { freshStatus, isEtcdApart } from '../etcd.ts';
import { hasServiceFailed } from '../health.ts';
import { lastValue, loading } from '../loaded.ts';
import { compareMinors, minorOf } from '../minors.ts';
import type { NodeRecord, Service } from '../node.ts';
import { type PlaneDetails, type RestoreSight, restoreLimits } from './restore-state.ts';

/** The state of etcd on a control plane that responds. */
export type EtcdOnPlane =
  /** The machine is shutting down. */
  | 'leaving'
  /** It waits for something else, e.g. the network. */
  | 'starting'
  /** Talos pulls its image first, whether or not there is data. */
  | 'pulling'
  | 'pull failed'
  /** It has no data, and waits for others to join or for a bootstrap. */
  | 'empty'
  /** It is preparing, but the images cannot be read: it may be pulling or empty. */
  | 'unread'
  /** It has data and reports its status. */
  | 'reports'
  /** It reports nothing, for an unknown reason. */
  | 'mute'
  | 'crashes'
  /** Part of a snapshot may be on the disk. */
  | 'restore failed';

const unread: PlaneDetails = {
  isInit: null,
  volumes: null,
  etcdImage: null,
  hasImage: null,
  crashLine: null,
  configuration: loading,
};

export const detailsOf = ({ details }: Pick<RestoreSight, 'details'>, { address }: NodeRecord): PlaneDetails =>
  details.get(address) ?? unread;

/** Talos restarts etcd every 5 s, and reports `Waiting` in between (system/runner/restart/restart.go). */
export const isCrashing = (service: Service): boolean => service.state === 'Waiting' && hasServiceFailed(service);

/** Containerd may list it under a longer name, or by its digest alone. After an upgrade, the old image is still there. */
export function listsEtcdImage(images: readonly string[], wanted: string | null): boolean {
  const [name = '', digest] = wanted?.split('@') ?? ['etcd'];
  return images.some((image) => image.includes(digest ?? name.slice(name.lastIndexOf('/') + 1)));
}

/**
 * Talos logs this every 30 s once it has the image and no data (system/services/etcd.go, `buildInitialCluster`). It proves nothing
 * once the service has changed its state (system/service_runner.go): etcd may have joined since.
 */
export function showsEmptyEtcd(kernelLog: readonly string[]): boolean {
  const waits = kernelLog.findLastIndex((line) => line.includes('etcd is waiting to join the cluster'));
  return waits > kernelLog.findLastIndex((line) => line.includes('service[etcd]('));
}

/** The errors are those of `PreFunc` in Talos' system/services/etcd.go. */
function failureOf(service: Service): EtcdOnPlane {
  if (hasGivenUpJoining(service)) return 'empty';
  if (service.message.includes('failed to pull image')) return 'pull failed';
  return service.message.includes('error recovering from the snapshot') ? 'restore failed' : 'crashes';
}

/** An etcd with data prepares for a moment, too; the step that wipes a machine waits that long itself. In ms. */
const preparesMs = 10_000;

export function etcdOn(sight: RestoreSight, node: NodeRecord): EtcdOnPlane {
  const stage = lastValue(node.facts.machineStatus)?.stage ?? '';
  if (['resetting', 'rebooting', 'shutting down', 'upgrading'].includes(stage)) return 'leaving';
  if (freshStatus(node) !== null) return 'reports';
  const service = etcdServiceOf(node);
  if (!service) return lastValue(node.facts.services) ? 'starting' : 'unread';
  if (isCrashing(service)) return 'crashes';
  if (service.state === 'Failed') return failureOf(service);
  if (['Initialized', 'Starting', 'Waiting'].includes(service.state)) return 'starting';
  if (service.state !== 'Preparing') return 'mute';
  const isNew = service.changedAt !== null && Math.abs(sight.now - service.changedAt) < preparesMs;
  if (isNew && !isRestarting(sight, node)) return 'starting';
  const { hasImage } = detailsOf(sight, node);
  if (hasImage === null) return 'unread';
  return hasImage ? 'empty' : 'pulling';
}

/** Whether etcd has a partition of its own; null if that is unknown. */
export function isApartOn(sight: Pick<RestoreSight, 'details'>, node: NodeRecord): boolean | null {
  const { volumes } = detailsOf(sight, node);
  if (volumes) return isEtcdApart(volumes);
  const minor = minorOf(lastValue(node.facts.version)?.talosVersion ?? '');
  return minor !== null && compareMinors(minor, '1.14') < 0 ? false : null;
}

/** Talos refuses a restore, and does not start etcd, until the time is in sync. */
export const waitsForClock = ({ facts }: NodeRecord): boolean =>
  lastValue(facts.machineStatus)?.unmetConditions.some(({ name }) => name === 'time') ?? false;

/** True if it was wiped so recently that it may still be restarting. */
export const isRestarting = ({ now, orders }: RestoreSight, { address }: NodeRecord): boolean =>
  now - (orders.wipes.get(address) ?? Number.NEGATIVE_INFINITY) < restoreLimits.restart;
