import { getLastValue, loadingState } from '../base/loaded.ts';
import { type EtcdActivity, type EtcdActivityKind, getEtcdActivity } from '../cluster/etcd/activity.ts';
import { getFreshEtcdStatus, hasEtcdPartition } from '../cluster/etcd/etcd.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { compareMinors, getMinorVersion } from '../talos/minor-versions.ts';
import { firstMinorWith } from '../talos/talos-features.ts';
import { type ControlPlaneDetails, type RestoreObservation, restoreTimeoutsMs } from './restore-state.ts';

/** The state of etcd on a control plane that responds. */
export type ControlPlaneEtcdState =
  /** The machine is shutting down. */
  | 'leaving'
  /** etcd is waiting for something else, e.g. the network. */
  | 'starting'
  /** Talos is pulling the etcd image. Before 1.15, it does that first whether or not there is data. */
  | 'pulling'
  | 'pull failed'
  /** etcd has no data and is waiting for a cluster to join or for a bootstrap. */
  | 'empty'
  /** A reading is missing that would tell whether etcd has data. */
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

const statesByActivity: Readonly<Record<Exclude<EtcdActivityKind, 'pulling or empty'>, ControlPlaneEtcdState>> = {
  unknown: 'unread',
  starting: 'starting',
  pulling: 'pulling',
  empty: 'empty',
  'gave up': 'empty',
  // Without a quorum nobody removes the learner, so only a wipe gets rid of its data.
  rejoining: 'crashes',
  running: 'mute',
  crashing: 'crashes',
  'pull failed': 'pull failed',
  'restore failed': 'restore failed',
  failed: 'crashes',
  stopping: 'mute',
  stopped: 'mute',
};

/**
 * An etcd with data is also briefly `Preparing`, so the state means "empty" only after this time. The wipe step waits
 * this long itself.
 */
const preparingGraceMs = 10_000;

export function getNodeEtcdState(observation: RestoreObservation, node: NodeRecord): ControlPlaneEtcdState {
  const stage = getLastValue(node.facts.machineStatus)?.stage ?? '';
  if (['resetting', 'rebooting', 'shutting down', 'upgrading'].includes(stage)) return 'leaving';
  if (getFreshEtcdStatus(node) !== null) return 'reports';
  const activity = getEtcdActivity(node);
  return activity.kind === 'pulling or empty'
    ? classifyPreparingEtcd(observation, node, activity)
    : statesByActivity[activity.kind];
}

/** Before Talos 1.15, only the image list and etcd's directory tell the two apart. */
function classifyPreparingEtcd(
  observation: RestoreObservation,
  node: NodeRecord,
  { since }: EtcdActivity,
): ControlPlaneEtcdState {
  const isNew = since !== null && Math.abs(observation.now - since) < preparingGraceMs;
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

export const hasRestoreFailed = (node: NodeRecord): boolean => getEtcdActivity(node).restoreError !== undefined;
