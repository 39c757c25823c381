import { getLastValue, loadingState } from '../base/loaded.ts';
import { getEtcdService, hasGivenUpJoining } from '../cluster/etcd/bootstrap.ts';
import { getFreshEtcdStatus, hasEtcdPartition } from '../cluster/etcd/etcd.ts';
import type { NodeRecord, TalosService } from '../cluster/nodes/node.ts';
import { hasServiceFailed } from '../cluster/status/health.ts';
import { compareMinors, getMinorVersion } from '../talos/minor-versions.ts';
import { firstMinorWith } from '../talos/talos-features.ts';
import { type ControlPlaneDetails, type RestoreObservation, restoreTimeoutsMs } from './restore-state.ts';

/** The state of etcd on a control plane that responds. */
export type ControlPlaneEtcdState =
  /** The machine is shutting down. */
  | 'leaving'
  /** etcd is waiting for something else, e.g. the network. */
  | 'starting'
  /** Talos is pulling the etcd image, which it does first whether or not there is data. */
  | 'pulling'
  | 'pull failed'
  /** etcd has no data and is waiting for a cluster to join or for a bootstrap. */
  | 'empty'
  /** etcd is preparing, but the image list cannot be read, so it may be `pulling` or `empty`. */
  | 'unread'
  /** etcd has data and reports its status. */
  | 'reports'
  /** etcd reports nothing, for an unknown reason. */
  | 'mute'
  | 'crashes'
  /** Part of a snapshot may be on the disk. */
  | 'restore failed';

const unreadControlPlaneDetails: ControlPlaneDetails = {
  isInit: null,
  volumes: null,
  etcdImage: null,
  hasImage: null,
  crashLine: null,
  configuration: loadingState,
};

export const getControlPlaneDetails = (
  { details }: Pick<RestoreObservation, 'details'>,
  { address }: NodeRecord,
): ControlPlaneDetails => details.get(address) ?? unreadControlPlaneDetails;

/**
 * Talos restarts etcd every 5 s, and reports `Waiting` in between (system/runner/restart/restart.go). The etcd of a
 * removed member exits with 0.
 */
export const isServiceCrashing = (service: TalosService): boolean =>
  service.state === 'Waiting' && (hasServiceFailed(service) || service.message.includes('exited without error'));

/** containerd may list the image under a longer name or by digest alone. An upgrade leaves the old image behind. */
export function hasEtcdImage(images: readonly string[], expected: string | null): boolean {
  const [name = '', digest] = expected?.split('@') ?? ['etcd'];
  return images.some((image) => image.includes(digest ?? name.slice(name.lastIndexOf('/') + 1)));
}

/**
 * Talos logs the "waiting to join" line every 30 s while etcd has its image but no data (`buildInitialCluster` in
 * system/services/etcd.go). The line proves nothing after a later state change (system/service_runner.go), as etcd may
 * have joined since.
 */
export function isEtcdEmptyInLog(kernelLog: readonly string[]): boolean {
  const waits = kernelLog.findLastIndex((line) => line.includes('etcd is waiting to join the cluster'));
  return waits > kernelLog.findLastIndex((line) => line.includes('service[etcd]('));
}

/** The messages come from `PreFunc` in Talos' system/services/etcd.go. */
function classifyEtcdFailure(service: TalosService): ControlPlaneEtcdState {
  if (hasGivenUpJoining(service)) return 'empty';
  if (service.message.includes('failed to pull image')) return 'pull failed';
  return service.message.includes('error recovering from the snapshot') ? 'restore failed' : 'crashes';
}

/**
 * An etcd with data is also briefly `Preparing`, so the state means "empty" only after this time. The wipe step waits
 * this long itself.
 */
const preparingGraceMs = 10_000;

export function getNodeEtcdState(observation: RestoreObservation, node: NodeRecord): ControlPlaneEtcdState {
  const stage = getLastValue(node.facts.machineStatus)?.stage ?? '';
  if (['resetting', 'rebooting', 'shutting down', 'upgrading'].includes(stage)) return 'leaving';
  if (getFreshEtcdStatus(node) !== null) return 'reports';
  const service = getEtcdService(node);
  if (!service) return getLastValue(node.facts.services) ? 'starting' : 'unread';
  if (isServiceCrashing(service)) return 'crashes';
  if (service.state === 'Failed') return classifyEtcdFailure(service);
  if (['Initialized', 'Starting', 'Waiting'].includes(service.state)) return 'starting';
  return service.state === 'Preparing' ? classifyPreparingEtcd(observation, node, service) : 'mute';
}

function classifyPreparingEtcd(
  observation: RestoreObservation,
  node: NodeRecord,
  service: TalosService,
): ControlPlaneEtcdState {
  const isNew = service.changedAt !== null && Math.abs(observation.now - service.changedAt) < preparingGraceMs;
  if (isNew && !isRestartingAfterWipe(observation, node)) return 'starting';
  const { hasImage, hasKeptData } = getControlPlaneDetails(observation, node);
  if (hasImage === null) return 'unread';
  if (!hasImage) return 'pulling';
  // It may yet bring the quorum back, and would refuse a restore.
  return hasKeptData ? 'starting' : 'empty';
}

/** Returns null if it is unknown whether etcd has its own partition. */
export function hasOwnEtcdVolume(observation: Pick<RestoreObservation, 'details'>, node: NodeRecord): boolean | null {
  const { volumes } = getControlPlaneDetails(observation, node);
  if (volumes) return hasEtcdPartition(volumes);
  const minor = getMinorVersion(getLastValue(node.facts.version)?.talosVersion ?? '');
  return minor !== null && compareMinors(minor, firstMinorWith.etcdVolume) < 0 ? false : null;
}

/** Talos refuses a restore, and does not start etcd, until the time is in sync. */
export const isWaitingForTimeSync = ({ facts }: NodeRecord): boolean =>
  getLastValue(facts.machineStatus)?.unmetConditions.some(({ name }) => name === 'time') ?? false;

/** Whether the node was wiped so recently that it may still be restarting. */
export const isRestartingAfterWipe = ({ now, orders }: RestoreObservation, { address }: NodeRecord): boolean =>
  now - (orders.wipes.get(address) ?? Number.NEGATIVE_INFINITY) < restoreTimeoutsMs.restart;
