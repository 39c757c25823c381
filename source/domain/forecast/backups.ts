import { hourMs } from '../base/duration.ts';
import type { Placement, PlacementPod } from './placement.ts';

// Which pods a run waits for before it drains their node.

/** A Job that has run for longer is no backup that is about to end. */
const maxJobAgeMs = 6 * hourMs;

/** Such an owner stands for one copy of data. Velero's movers belong to these, not to a Job (its pkg/exposer). */
const moverOwnerPattern = /^(?:\w*(?:Backup|Restore)|DataUpload|DataDownload)$/;

/** A database dump needs no volume. K8up names its Job "backup-NAME-prebackup". */
const backupNamePattern = /(?:^|-)backups?(?:-|$)/;

/** These wait for a client, which may be hours away: VolSync's rsync destinations, and kopiur's browse sessions. */
const isListener = ({ labels }: PlacementPod): boolean =>
  (labels['app.kubernetes.io/part-of'] === 'volsync' && labels['app.kubernetes.io/name']?.startsWith('dst-')) ||
  labels['kopiur.home-operations.com/session'] !== undefined;

/** NFS alone is no sign of a backup, because batch Jobs mount it too. */
const isNfsMover = ({ labels, hasNfsVolume }: PlacementPod): boolean =>
  hasNfsVolume === true && labels['app.kubernetes.io/managed-by'] === 'kopiur';

export function mayBeBackup(pod: PlacementPod): boolean {
  const { kind, name } = pod.workload;
  if (kind !== 'Job') return moverOwnerPattern.test(kind);
  return !isListener(pod) && (pod.hasClaims || isNfsMover(pod) || backupNamePattern.test(name));
}

/** The labels are those of its Helm chart and of `velero install`. */
const isVeleroServer = ({ labels, isDaemon }: PlacementPod): boolean =>
  !isDaemon && (labels['app.kubernetes.io/name'] === 'velero' || labels.deploy === 'velero');

/**
 * Returns the keys of the backups on the node, and of the Jobs that use a claim, as backups do. Velero's server fails
 * every backup in progress when it restarts, so its node waits for the movers on all nodes.
 */
export function listAwaitedWorkloads({ nodes, pods }: Placement, node: string, now: number): readonly string[] {
  if (!nodes.some(({ name, isReady }) => name === node && isReady)) return [];
  const servers = pods.filter((pod) => pod.node === node && isVeleroServer(pod)).map(({ namespace }) => namespace);
  const isTied = (pod: PlacementPod): boolean =>
    pod.node === node || (moverOwnerPattern.test(pod.workload.kind) && servers.includes(pod.namespace));
  const own = pods.filter((pod) => isTied(pod) && mayBeBackup(pod) && !pod.isTerminating);
  return [
    ...new Set(
      own.filter(({ createdAt }) => now - (createdAt ?? now) < maxJobAgeMs).map(({ workload }) => workload.key),
    ),
  ];
}
