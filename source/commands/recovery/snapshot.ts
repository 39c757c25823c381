import { hostOf } from '../../domain/address.ts';
import { certificateText } from '../../domain/age.ts';
import { hasWholeCopy, snapshotSources } from '../../domain/recovery/snapshots.ts';
import { newTalosconfig } from '../../domain/talosconfig.ts';
import { counted } from '../../domain/words.ts';
import { findSecretsOf, secretsSentence } from '../../program/deploy/cluster-secrets.ts';
import type { Engine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import {
  type BackupWishes,
  openSnapshots,
  type Snapshots,
  snapshotSentences,
} from '../../program/recovery/snapshots.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { TakenBackup } from '../../state/recovery/backup.ts';
import { selectMembers } from '../../state/selectors.ts';
import type { NotTaken } from '../../state/snapshot-file.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { etcdView } from '../../views/etcd.ts';
import { type Output, warn } from '../shared/print.ts';

export interface SnapshotWanted extends BackupWishes {
  /** A file, or a directory. */
  readonly path: string;
}

/** A scheduled job fails when its certificate ends: nobody looks at the header of a screen there. */
function warnOfCertificate({ settings }: ClusterSetup, node: string): void {
  const { certificateNotAfter, roles, talosconfig } = settings;
  const soon = certificateText(certificateNotAfter, Date.now());
  if (soon === null) return;
  warn(`the client ${soon}: ${talosconfig?.path}`);
  warn(`→ renew it with an os:admin talosconfig: ${newTalosconfig(roles?.join(',') || 'os:operator', node)}`);
}

/** A member whose etcd hangs is not waited for. The name of the cluster is part of the file's. */
export const canSave = (state: ClusterState): boolean =>
  state.etcdMembers.status === 'ok' &&
  state.clusterName.status !== 'loading' &&
  hasWholeCopy(selectMembers(state));

/** Tries one control plane after the other, and warns of each that fails. `refused`: this machine cannot save any. */
export async function takeFrom(
  sources: readonly string[],
  snapshots: Snapshots,
  path: string,
  wishes?: BackupWishes,
): Promise<(TakenBackup & { readonly node: string }) | NotTaken> {
  let last: NotTaken | null = null;
  for (const node of sources) {
    const taken = await snapshots.take(node, path, wishes);
    if ('snapshot' in taken) return { ...taken, node };
    warn('refused' in taken ? taken.refused : taken.problem);
    if ('refused' in taken) return taken;
    last = taken;
  }
  if (last) return last;
  const problem = 'cannot take an etcd snapshot, because no control plane is known';
  warn(problem);
  return { problem };
}

/** `talos-tui etcd snapshot`: saves one, and reports it in a line of JSON, or in sentences. */
export async function saveSnapshot(
  engine: Engine,
  found: ClusterSetup,
  { path, ...wishes }: SnapshotWanted,
  isJson: boolean,
): Promise<Output> {
  const cluster = engine.store.getState();
  const { nodes, endpoints } = found.settings;
  const isUnread =
    etcdView.exitCode({ cluster, own: null, nodes: [], now: Date.now() }) === exitCodes.nothingRead;
  const members = selectMembers(cluster);
  const sources = snapshotSources(members, nodes.length > 0 ? nodes : endpoints.map(hostOf));
  warnOfCertificate(found, sources[0] ?? 'CONTROL-PLANE');
  if (process.stderr.isTTY) warn('saving an etcd snapshot');
  const taken = await takeFrom(sources, openSnapshots(engine, found), path, wishes);
  if (!('snapshot' in taken))
    return { text: '', exitCode: isUnread ? exitCodes.nothingRead : exitCodes.notHealthy };
  const { node, snapshot, info, decrypted, deleted, earlier, unproven, notDeleted } = taken;
  if (members.some(({ address, standing }) => address === node && standing === 'unhealthy')) {
    warn(`etcd on ${node} is not healthy, so this snapshot may lack the newest changes`);
  }
  for (const problem of notDeleted) warn(`an older snapshot could not be deleted: ${problem}`);
  if (earlier.length > 0) {
    warn(
      `--keep leaves ${counted(earlier.length, 'older snapshot')} alone: the revision went back since, so etcd was restored or created again, or a clock was wrong. Delete what you no longer need.`,
    );
  }
  if (unproven.length > 0) {
    warn(
      `--keep leaves ${counted(unproven.length, 'snapshot')} without this cluster's CA fingerprint alone, e.g. ${sanitizeLine(unproven[0] ?? '')}: another cluster may have the same name. Delete what you no longer need.`,
    );
  }
  const secrets = await findSecretsOf(found);
  if (isJson && secrets?.isOfCluster === false) warn(secretsSentence(secrets));
  if (!isJson) {
    return {
      text: `${[...snapshotSentences(taken), secretsSentence(secrets)].join('\n')}\n`,
      exitCode: exitCodes.healthy,
    };
  }
  const { certificateNotAfter } = found.settings;
  const report = {
    schema: 1,
    snapshot: { node, ...snapshot, etcd: info, decrypted, deleted, earlier, unproven },
    secrets,
    certificateNotAfter: certificateNotAfter === null ? null : new Date(certificateNotAfter).toISOString(),
  };
  // One line, for the log of a scheduled job.
  return { text: `${JSON.stringify(report)}\n`, exitCode: exitCodes.healthy };
}
