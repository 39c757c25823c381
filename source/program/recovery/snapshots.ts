import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { expandPath, getHostEnv } from '../../config/paths.ts';
import { toCanonicalHost } from '../../domain/base/address.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLastList, getLastValue } from '../../domain/base/loaded.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import type { SnapshotToRestore } from '../../domain/cluster/etcd/etcd.ts';
import {
  buildOneOffFileName,
  type PreChangeSnapshotReason,
  type SnapshotOwner,
  withoutRolePrefix,
} from '../../domain/cluster/etcd/snapshot-names.ts';
import { getNodeIdentity } from '../../domain/cluster/nodes/machine.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ManualRestoreSnapshot } from '../../domain/recovery/finish-by-hand.ts';
import { listClusterBackups, listSupersededSaves } from '../../domain/recovery/snapshots.ts';
import { getProcessIdentity } from '../../run-step/process-identity.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { detectAgeFormat } from '../../state/recovery/age-format.ts';
import {
  type BackupJob,
  type CompletedBackup,
  findNewestBackup,
  type NewestBackup,
  saveNewestBackupNote,
  takeBackup,
} from '../../state/recovery/backup.ts';
import { chooseSnapshotToRestore } from '../../state/recovery/choose-snapshot.ts';
import { listSnapshotNodeNames } from '../../state/recovery/etcd-database.ts';
import { checkRestorable, type SnapshotFailure } from '../../state/recovery/etcd-snapshot-file.ts';
import { selectNodes } from '../../state/selectors.ts';
import { removeOnExit } from '../../talosctl/cleanup-guard.ts';
import { explainError, toFileNamePart } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';

/** These options are mainly for scheduled jobs. */
export interface BackupOptions {
  /** This many snapshots of the cluster are retained in the folder. If it is null, all are. */
  readonly keep: number | null;
  /** These age recipients can decrypt the snapshot. If there are none, it is not encrypted. */
  readonly recipients: readonly string[];
  readonly before?: PreChangeSnapshotReason;
}

/** Returns the path and options for a snapshot before a change. During a restore, none of them may be deleted. */
export const getSafetyBackupArgs = (
  before: PreChangeSnapshotReason,
  { stateFolder }: Pick<ClusterSetup, 'stateFolder'>,
): readonly [path: string, wishes: BackupOptions] => [
  `${path.join(stateFolder, 'snapshots')}/`,
  { keep: before === 'replace' ? 3 : null, recipients: [], before },
];

/** Saves etcd snapshots to files or folders that the user names. */
export interface SnapshotService {
  /** Suggests a path in the folder that also holds the snapshots taken for upgrades. */
  suggestedPath(): string;
  /** Returns the cluster's newest snapshot saved from this user account, or null if none is known. */
  newest(): Promise<NewestBackup | null>;
  /** @param typed - the path as the user typed it; in a folder, the file is named by date and revision */
  take(address: string, typed: string, options?: BackupOptions): Promise<CompletedBackup | SnapshotFailure>;
}

/** Returns null if the path is missing or inaccessible. The later write then reports the reason. */
function isDirectory(file: string): boolean | null {
  try {
    return statSync(file).isDirectory();
  } catch {
    return null;
  }
}

/** Decides between a file and a folder. Returns a failure if a folder is required but the path is a file. */
function resolveBackupTarget(
  file: string,
  typed: string,
  { keep }: BackupOptions,
): BackupJob['target'] | SnapshotFailure {
  const isFolder = isDirectory(file);
  if (isFolder || (isFolder === null && (keep !== null || typed.endsWith('/')))) return { folder: file };
  return keep === null ? { file } : { problem: `--keep needs a directory, and ${file} is a file`, isRefused: true };
}

function listNodeIdEntries(node: NodeRecord): readonly (readonly [address: string, id: string])[] {
  const id = getNodeIdentity(node);
  return id === null ? [] : [node.address, ...node.announced.addresses].map((address) => [address, id]);
}

/** Returns the identity of the cluster as it appears in snapshot file names. */
export function getSnapshotOwner(store: Engine['store']): SnapshotOwner {
  const { clusterName, context, clusterKey, nodes, endpoints, etcdMembers } = store.getState();
  const contextName = withoutRolePrefix(context);
  return {
    name: toFileNamePart(getLastValue(clusterName) ?? contextName),
    key: clusterKey,
    aliases: [context, contextName].map(toFileNamePart),
    addresses: [
      ...selectNodes(nodes).flatMap(({ address, announced }) => [address, ...announced.addresses]),
      ...getLastList(etcdMembers).flatMap(({ hosts }) => hosts),
      ...endpoints.map(toCanonicalHost),
    ],
    nodeIds: Object.fromEntries(selectNodes(nodes).flatMap(listNodeIdEntries)),
  };
}

const getDatabaseBytes = ({ nodes }: ClusterState, address: string): number | null => {
  const status = nodes.byId[address]?.facts.etcdStatus;
  return (status && getLastValue(status)?.dbBytes) ?? null;
};

/** A snapshot that is unfinished when the program exits is cancelled and leaves no file behind. */
export function openSnapshotService(
  { store, feed, client, beforeStop }: Engine,
  { stateFolder }: ClusterSetup,
): SnapshotService {
  const aborter = new AbortController();
  const runningJobs = new Set<Promise<unknown>>();
  beforeStop(async () => {
    aborter.abort();
    await Promise.allSettled(runningJobs);
  });

  const folder = path.join(stateFolder, 'snapshots');

  const cluster = (): SnapshotOwner => getSnapshotOwner(store);

  /** An unwritable home directory is not an error, because the snapshot itself was saved. */
  function recordNewest({ snapshot }: CompletedBackup): void {
    try {
      saveNewestBackupNote({ privateFolder: folder, cluster: cluster() }, { path: snapshot.path, at: Date.now() });
    } catch {}
  }

  return {
    newest: () => findNewestBackup({ privateFolder: folder, cluster: cluster() }, Date.now()),
    suggestedPath: () => path.join(folder, buildOneOffFileName(cluster(), Date.now())),
    async take(address, typed, options = { keep: null, recipients: [] }) {
      const trimmed = typed.trim();
      if (trimmed === '') return { problem: 'type a path', isRefused: true };
      const { workingDirectory, homeDirectory } = getHostEnv();
      const target = resolveBackupTarget(expandPath(trimmed, workingDirectory, homeDirectory), trimmed, options);
      if ('problem' in target) return target;
      const { signal } = aborter;
      const { recipients, keep, before } = options;
      // This is imported lazily, because the library is large and rarely needed.
      const age = recipients.length === 0 ? null : await import('../../state/recovery/encrypt.ts');
      const recipientError = age && recipients.map(age.validateAgeRecipient).find((problem) => problem !== null);
      if (recipientError) return { problem: recipientError, isRefused: true };
      const job = takeBackup({
        node: address,
        target,
        cluster: cluster(),
        keep,
        before,
        encrypt: age && ((from, to) => age.encryptFile(recipients, from, to, signal)),
        privateFolder: folder,
        expectedBytes: getDatabaseBytes(store.getState(), address),
        now: Date.now(),
        signal,
        // This uses `readFromNodes`, so that a local failure such as a full disk is not reported as a cluster problem.
        take: (file, limits) =>
          feed.readFromNodes(
            [address],
            (_, { endpoint }) => client.takeSnapshot(address, file, { endpoint, ...limits }),
            {
              signal,
            },
          ),
      });
      runningJobs.add(job);
      const taken = await job.finally(() => runningJobs.delete(job));
      if ('snapshot' in taken) recordNewest(taken);
      return taken;
    },
  };
}

/**
 * After a restore, deletes the snapshots that earlier restores saved, and returns how many were deleted.
 * @param restored - the file that the user named, which is never deleted
 */
export async function removeSupersededBackups(
  { store }: Pick<Engine, 'store'>,
  { stateFolder }: Pick<ClusterSetup, 'stateFolder'>,
  restored: string,
): Promise<number> {
  const folder = path.join(stateFolder, 'snapshots');
  const all = listClusterBackups(await readdir(folder).catch(() => []), getSnapshotOwner(store));
  const files = listSupersededSaves(all, Date.now()).filter((file) => file !== path.basename(restored));
  const removed = await Promise.allSettled(files.map((file) => rm(path.join(folder, file))));
  return removed.filter(({ status }) => status === 'fulfilled').length;
}

export interface OpenedSnapshot extends SnapshotToRestore {
  /** Null if the revision is unknown. */
  readonly revision: number | null;
  /** Explains why this snapshot was chosen from a folder. It is null if the user named the file. */
  readonly why: string | null;
  /** The encrypted original if `file` is a temporary decrypted copy, and otherwise null. */
  readonly encrypted: string | null;
  /** The key file that has decrypted it. */
  readonly ageIdentity?: string | null;
  /** Lists the names of the nodes in the snapshot. It is empty if they are unknown. */
  readonly nodes: readonly string[];
}

/** `typed` is the path that the user gave: a file, or a directory with snapshots of this cluster. */
export interface SnapshotInput {
  readonly typed: string;
  /** The path of the age key file, or null if none was given. */
  readonly ageIdentity: string | null;
  /** Tells the user how to supply the key file, if not through the command-line option. */
  readonly keyHint?: string;
}

const toAbsolutePath = (typed: string): string => {
  const { workingDirectory, homeDirectory } = getHostEnv();
  return path.resolve(expandPath(typed, workingDirectory, homeDirectory));
};

/** Deletes copies left by a power cut. Each name holds a PID, so that a running restore keeps its copy. */
async function removeStaleDecryptedFiles(folder: string): Promise<void> {
  for (const name of (await readdir(folder)).filter((fileName) => fileName.endsWith('.decrypted'))) {
    const pid = /\.(\d+)-[0-9a-f]+\.decrypted$/.exec(name)?.[1];
    if (pid === undefined || getProcessIdentity(Number(pid)) === null)
      await rm(path.join(folder, name), { force: true });
  }
}

/** Returns the decrypted file, which is deleted when the program exits, or the reason for the failure. */
async function decryptSnapshot(
  file: string,
  ageIdentity: string,
  folder: string,
  { beforeStop }: Pick<Engine, 'beforeStop'>,
  signal: AbortSignal,
): Promise<{ readonly file: string } | { readonly problem: string }> {
  const uniqueSuffix = `${process.pid}-${randomBytes(4).toString('hex')}`;
  const to = path.join(folder, `${path.basename(file, '.age')}.${uniqueSuffix}.decrypted`);
  const remove = (): Promise<void> => rm(to, { force: true });
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await removeStaleDecryptedFiles(folder);
  beforeStop(remove);
  removeOnExit(to);
  const { decryptFile } = await import('../../state/recovery/encrypt.ts');
  const problem = await decryptFile(toAbsolutePath(ageIdentity), file, to, signal);
  return problem === null ? { file: to } : { problem };
}

/**
 * Builds a manual command that decrypts into the working directory. The output gets a different name, because age would
 * overwrite a file of the same name.
 */
export function buildDecryptCommand(
  encrypted: string,
  keyFile: string,
): { readonly file: string; readonly command: string } {
  const name = path.basename(encrypted);
  const file = name.endsWith('.age') ? path.basename(name, '.age') : `decrypted-${name}`;
  return { file, command: quoteForShell(['age', '--decrypt', '-i', keyFile, '-o', file, encrypted]) };
}

/** An encrypted snapshot is decrypted only while the program runs, so a manual restore must decrypt it again. */
export function toManualRestoreSnapshot(
  { file, encrypted, isCopy }: OpenedSnapshot,
  ageIdentity: string | null,
): ManualRestoreSnapshot {
  if (encrypted === null) return { file, isCopy, before: [] };
  const { file: name, command } = buildDecryptCommand(encrypted, ageIdentity ?? '');
  return { file: name, isCopy, before: ['The snapshot must be decrypted first:', { command }] };
}

/**
 * Verifies a snapshot for talosctl. An encrypted one is decrypted into the private state directory until the program
 * exits. Returns `problem` if etcd cannot be restored from it.
 */
export async function openSnapshot(
  engine: Pick<Engine, 'store' | 'beforeStop'>,
  { stateFolder }: Pick<ClusterSetup, 'stateFolder'>,
  { typed, ageIdentity, keyHint = 'add --age-identity KEY-FILE' }: SnapshotInput,
  signal: AbortSignal,
): Promise<OpenedSnapshot | { readonly problem: string }> {
  const typedPath = toAbsolutePath(typed);
  try {
    const chosen = isDirectory(typedPath)
      ? await chooseSnapshotToRestore(typedPath, getSnapshotOwner(engine.store), Date.now())
      : null;
    if (chosen && 'problem' in chosen) return chosen;
    const named = chosen ? path.join(typedPath, chosen.file) : typedPath;
    const isEncrypted = (await detectAgeFormat(named)) !== null;
    if (isEncrypted && ageIdentity === null) {
      const { command } = buildDecryptCommand(named, 'KEY-FILE');
      return { problem: `the snapshot is encrypted: ${keyHint}, or run: ${command}` };
    }
    const folder = path.join(stateFolder, 'snapshots');
    const plain =
      isEncrypted && ageIdentity !== null
        ? await decryptSnapshot(named, ageIdentity, folder, engine, signal)
        : { file: named };
    if ('problem' in plain) return plain;
    const { file } = plain;
    const checked = await checkRestorable(file, signal, named);
    if ('problem' in checked) return { problem: checked.problem };
    return {
      file,
      ...checked,
      why: chosen?.why ?? null,
      encrypted: isEncrypted ? named : null,
      nodes: await listSnapshotNodeNames(file, signal),
    };
  } catch (error) {
    return { problem: `${typedPath} cannot be read: ${explainError(error)}` };
  }
}

export function describeSavedSnapshot({ snapshot, info, decrypted, deleted }: CompletedBackup): readonly string[] {
  const { path: file, bytes, sha256 } = snapshot;
  const verified = `Verified: ${(decrypted ?? snapshot).bytes} bytes, and the etcd checksum at its end is correct.`;
  return [
    `Saved the etcd snapshot to ${sanitizeLine(file)}.`,
    decrypted ? `${verified} Then encrypted: ${bytes} bytes.` : `${verified} Only you can read it.`,
    `SHA-256 ${sha256}`,
    ...(info
      ? [
          `talosctl reports: hash ${info.hash}, revision ${info.revision}, ${info.keys} key${info.keys === 1 ? '' : 's'}`,
        ]
      : []),
    ...(deleted.length === 0 ? [] : [`Deleted ${pluralize(deleted.length, 'older snapshot')}.`]),
  ];
}
