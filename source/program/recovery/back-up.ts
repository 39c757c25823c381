import { toCanonicalHost } from '../../domain/base/address.ts';
import { describeCertificateExpiry } from '../../domain/base/age.ts';
import { formatBytes } from '../../domain/base/bytes.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import type { RecoveryResult } from '../../domain/recovery/guide.ts';
import { hasUpToDateMember, rankSnapshotSources } from '../../domain/recovery/snapshots.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { CompletedBackup } from '../../state/recovery/backup.ts';
import type { SnapshotFailure } from '../../state/recovery/etcd-snapshot-file.ts';
import { selectMembers } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { describeRestoreSecrets, findClusterSecrets } from '../deploy/cluster-secrets.ts';
import type { Engine } from '../engine.ts';
import { type BackupOptions, describeSavedSnapshot, openSnapshotService, type SnapshotService } from './snapshots.ts';

export interface BackupRequest extends BackupOptions {
  /** This may be a file or a directory. */
  readonly path: string;
}

type BackupWithSource = CompletedBackup & { readonly node: string };
type WarningHandler = (message: string) => void;

/** Warns here because a scheduled job never sees the screen's header, and will fail once the certificate expires. */
function warnIfCertificateExpires({ commandLines, settings }: ClusterSetup, node: string, warn: WarningHandler): void {
  const { certificateNotAfter, roles, talosconfig } = settings;
  const expiryText = describeCertificateExpiry(certificateNotAfter, Date.now());
  if (expiryText === null) return;
  warn(`the client ${expiryText}: ${talosconfig?.path}`);
  warn(
    `→ renew it with an os:admin talosconfig: ${commandLines.formatStep({ action: 'renew certificate', role: roles?.join(',') || 'os:operator', address: node })}`,
  );
}

/** A backup needs one up-to-date etcd member, and its node's ID and the cluster's name for the file. Hung members are not awaited. */
export function canTakeBackup(state: ClusterState): boolean {
  const members = selectMembers(state);
  const source = state.nodes.byId[rankSnapshotSources(members, [])[0] ?? ''];
  const isNamed = state.clusterName.status !== 'loading' && source?.facts.identity.status !== 'loading';
  return state.etcdMembers.status === 'ok' && isNamed && hasUpToDateMember(members);
}

/** Tries each control plane in turn, and warns of each failure. `isRefused` means this machine cannot save at all. */
export async function takeBackupFromAny(
  sources: readonly string[],
  snapshots: SnapshotService,
  warn: WarningHandler,
  path: string,
  options?: BackupOptions,
): Promise<BackupWithSource | SnapshotFailure> {
  let last: SnapshotFailure | null = null;
  for (const node of sources) {
    const taken = await snapshots.take(node, path, options);
    if ('snapshot' in taken) return { ...taken, node };
    const isRepeated = taken.nodeError !== undefined && taken.nodeError === last?.nodeError;
    warn(isRepeated ? `${node} failed in the same way` : taken.problem);
    if (taken.isRefused) return taken;
    last = taken;
  }
  if (last) return last;
  const problem = 'cannot take an etcd snapshot, because no control plane is known';
  warn(problem);
  return { problem };
}

/** A snapshot is useless without its cluster's secrets. */
type SavedBackup = BackupWithSource & { readonly secrets: Awaited<ReturnType<typeof findClusterSecrets>> };

/** Saves a snapshot from the healthiest control plane. Returns the last failure, after warnings, if none was saved. */
export async function backUpEtcd(
  engine: Engine,
  setup: ClusterSetup,
  { path, ...options }: BackupRequest,
  warn: WarningHandler,
): Promise<SavedBackup | SnapshotFailure> {
  const { nodes, endpoints } = setup.settings;
  const members = selectMembers(engine.store.getState());
  const sources = rankSnapshotSources(members, nodes.length > 0 ? nodes : endpoints.map(toCanonicalHost));
  warnIfCertificateExpires(setup, sources[0] ?? 'CONTROL-PLANE', warn);
  const taken = await takeBackupFromAny(sources, openSnapshotService(engine, setup), warn, path, options);
  if (!('snapshot' in taken)) return taken;
  const { node, earlier, unproven, notDeleted } = taken;
  if (members.some(({ address, health }) => address === node && health === 'unhealthy')) {
    warn(`etcd on ${node} is not healthy, so this snapshot may lack the newest changes`);
  }
  for (const problem of notDeleted) warn(`an older snapshot could not be deleted: ${problem}`);
  if (earlier.length > 0) {
    warn(
      `--keep leaves ${pluralize(earlier.length, 'older snapshot')} alone: the revision went back since, so etcd was restored or created again, or a clock was wrong. Delete what you no longer need.`,
    );
  }
  if (unproven.length > 0) {
    warn(
      `--keep leaves ${pluralize(unproven.length, 'snapshot')} alone, e.g. ${sanitizeLine(unproven[0] ?? '')}: they may be from another cluster with the same name or secrets. Delete what you no longer need.`,
    );
  }
  return { ...taken, secrets: await findClusterSecrets(setup) };
}

export const describeBackup = (saved: SavedBackup): readonly string[] => [
  ...describeSavedSnapshot(saved),
  describeRestoreSecrets(saved.secrets),
];

export function buildBackupResult(
  { snapshot, info, decrypted, deleted, secrets }: SavedBackup,
  from: string,
): RecoveryResult {
  const facts: RecoveryResult['facts'] = [
    ['file', snapshot.path],
    ['taken from', from],
    ['size', `${formatBytes(snapshot.bytes)}, ${decrypted ? 'encrypted' : 'not encrypted; only you can read it'}`],
    ['contents', info ? `revision ${info.revision}, ${pluralize(info.keys, 'key')}` : ''],
    ['SHA-256', snapshot.sha256],
    ['deleted', deleted.length === 0 ? '' : pluralize(deleted.length, 'older snapshot')],
  ];
  return {
    kind: 'complete',
    lines: [
      'The etcd snapshot is saved and verified.',
      ...(areSecretsUsable(secrets) ? [describeRestoreSecrets(secrets)] : []),
    ],
    facts: facts.filter(([, text]) => text !== ''),
  };
}

export const areSecretsUsable = (secrets: SavedBackup['secrets']): boolean =>
  secrets !== null && secrets.isOfCluster !== false;
