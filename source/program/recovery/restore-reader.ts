import { readdir } from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { etcdDataPath, hasMemberData } from '../../domain/actions/plan-etcd-members.ts';
import type { ReadingName, ReadingValues } from '../../domain/base/freshness.ts';
import { loadingState } from '../../domain/base/loaded.ts';
import { getEtcdActivity } from '../../domain/cluster/etcd/activity.ts';
import {
  getCorruptionScope,
  groupControlPlanes,
  isEtcdAlive,
  isEtcdEmpty,
} from '../../domain/cluster/etcd/etcd-members.ts';
import type { DatedSnapshot } from '../../domain/cluster/etcd/snapshot-order.ts';
import { getBootMarker, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { PendingConfiguration } from '../../domain/preflight/pending.ts';
import { getControlPlaneDetails, hasEtcdImage, isEtcdEmptyInLog } from '../../domain/recovery/control-plane-state.ts';
import { buildRestoreHistory, type RestoreCommandHistory } from '../../domain/recovery/restore-history.ts';
import type { ControlPlaneDetails, RestoreObservation, RestoreProgress } from '../../domain/recovery/restore-state.ts';
import { findNewerBackup, listClusterBackups } from '../../domain/recovery/snapshots.ts';
import { listFoldersLostInWipe } from '../../domain/recovery/wipe-loss.ts';
import { openRestoreAnswerStore, type RestoreAnswerStore } from '../../state/recovery/restore-answers.ts';
import { selectEtcd, selectIncompleteListReason, selectNodes } from '../../state/selectors.ts';
import { toFileNamePart } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { readChangeHistory } from '../history.ts';
import { getSnapshotOwner, type OpenedSnapshot } from './snapshots.ts';

/** Reads the cluster state that `nextRestoreStep` needs. It changes nothing in the cluster. */
export interface RestoreReader {
  observe(): Promise<RestoreObservation>;
  /** Measures what else a wipe would delete on these control planes, and adds it to `memory`. */
  measure(
    observation: RestoreObservation,
    memory: RestoreProgress,
    planes: readonly NodeRecord[],
  ): Promise<RestoreProgress>;
  readonly answers: RestoreAnswerStore;
}

/** These are long, as a control plane without quorum may be overloaded, and disk usage needs a scan of every file. */
const readTimeoutsMs = { part: 45_000, usage: 60_000 } as const;

const etcdSpecSchema = z.object({ image: z.string().min(1) });

async function readPendingConfiguration(
  { feed, client }: Pick<Engine, 'feed' | 'client'>,
  { address }: NodeRecord,
  signal: AbortSignal,
): Promise<PendingConfiguration> {
  const { values, errors } = await feed.readFromNodes(
    [address],
    (nodes, via) => client.read('configuration', nodes, via),
    { signal, timeoutMs: readTimeoutsMs.part },
  );
  const value = values.get(address);
  const at = Date.now();
  if (value) return { status: 'ok', value, at };
  return {
    status: 'failed',
    at,
    error: errors.get(address) ?? { kind: 'other', message: 'no response', hint: null },
  };
}

async function findNewestSavedSnapshot(
  store: Engine['store'],
  snapshotFolder: string,
  { wipes }: RestoreCommandHistory,
): Promise<DatedSnapshot | null> {
  const all = listClusterBackups(await readdir(snapshotFolder).catch(() => []), getSnapshotOwner(store));
  const newest = findNewerBackup(all, null, Math.min(Date.now(), ...wipes.values()));
  return newest && { file: path.join(snapshotFolder, newest.file), revision: newest.revision, at: newest.at };
}

export function openRestoreReader(
  { feed, client, store }: Pick<Engine, 'feed' | 'client' | 'store'>,
  setup: Pick<ClusterSetup, 'stateFolder' | 'settings'>,
  snapshot: OpenedSnapshot,
  signal: AbortSignal,
): RestoreReader {
  const snapshotFolder = path.join(setup.stateFolder, 'snapshots');
  /** These details do not change until the machine restarts. */
  const detailsByBoot = new Map<string, Pick<ControlPlaneDetails, 'isInit' | 'volumes' | 'etcdImage'>>();

  async function read<K extends ReadingName>({ address }: NodeRecord, reading: K, ...args: readonly string[]) {
    const { values } = await feed.readFromNodes([address], (nodes, via) => client.read({ reading, args }, nodes, via), {
      signal,
      timeoutMs: reading === 'usage' ? readTimeoutsMs.usage : readTimeoutsMs.part,
    });
    return (values.get(address) as ReadingValues[K] | undefined) ?? null;
  }

  async function readBootDetails(node: NodeRecord) {
    // The key includes etcd's state, because volumes and etcd's image only become known during the boot.
    const key = JSON.stringify([node.address, getBootMarker(node), getEtcdActivity(node).kind]);
    const cached = detailsByBoot.get(key);
    if (cached) return cached;
    const [types, volumes, specs] = await Promise.all([
      read(node, 'derived', 'machinetype'),
      read(node, 'volumes'),
      read(node, 'derived', 'etcdspecs'),
    ]);
    const image = etcdSpecSchema.safeParse(specs?.[0]?.spec).data?.image;
    const details = {
      isInit: types?.[0] ? types[0].spec === 'init' : null,
      volumes,
      etcdImage: image === undefined ? null : sanitizeLine(image),
    };
    if (details.isInit === false && volumes) detailsByBoot.set(key, details);
    return details;
  }

  async function readHasImage(node: NodeRecord, image: string | null): Promise<boolean | null> {
    const names = (await read(node, 'images', 'system'))?.map(({ name }) => name);
    if (names && hasEtcdImage(names, image)) return true;
    const isJoining = isEtcdEmptyInLog((await read(node, 'kernelLog')) ?? []);
    return isJoining || (names ? false : null);
  }

  async function readDetails(node: NodeRecord, isLost: boolean): Promise<readonly [string, ControlPlaneDetails]> {
    const { kind } = getEtcdActivity(node);
    const [fixed, configuration] = await Promise.all([
      readBootDetails(node),
      isLost && !isEtcdEmpty(node) ? readPendingConfiguration({ feed, client }, node, signal) : loadingState,
    ]);
    const hasImage = kind === 'pulling or empty' ? await readHasImage(node, fixed.etcdImage) : null;
    const hasKeptData = hasImage === true && hasMemberData(await read(node, 'list', etcdDataPath));
    const log = kind === 'crashing' ? await read(node, 'etcdLog') : null;
    // The panic line is preferred to the last line, because a stack trace follows it.
    const crashLine = log?.findLast((line) => /^panic: |"level":"(fatal|panic)"/.test(line)) ?? log?.at(-1) ?? null;
    return [node.address, { ...fixed, hasImage, hasKeptData, crashLine, configuration }];
  }

  const { settings } = setup;
  return {
    answers: openRestoreAnswerStore(
      setup.stateFolder,
      toFileNamePart(settings.talosconfig?.clusterKey ?? settings.context ?? 'cluster'),
      `${snapshot.encrypted ?? snapshot.file} ${snapshot.revision}`,
    ),
    async observe() {
      await feed.readNow(signal);
      const state = store.getState();
      const nodes = selectNodes(state.nodes);
      const orders = buildRestoreHistory(readChangeHistory(setup, state), nodes);
      const etcd = selectEtcd(state);
      const isLost = !isEtcdAlive(nodes, etcd) || getCorruptionScope(nodes) !== 'none';
      const details = new Map(
        await Promise.all(groupControlPlanes(nodes).responding.map((node) => readDetails(node, isLost))),
      );
      return {
        nodes,
        etcd,
        isListIncomplete: selectIncompleteListReason(state) !== null,
        details,
        orders,
        snapshot,
        newestSaved: await findNewestSavedSnapshot(store, snapshotFolder, orders),
        now: Date.now(),
      };
    },
    async measure(observation, memory, planes) {
      const measured = await Promise.all(
        planes.map(async (node) => {
          const usage = await read(node, 'usage', '/var');
          return [
            node.address,
            usage && listFoldersLostInWipe(usage, getControlPlaneDetails(observation, node).volumes ?? []),
          ] as const;
        }),
      );
      return { ...memory, measured: new Map([...memory.measured, ...measured]) };
    },
  };
}
