import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import type { Settings } from '../../config/settings.ts';
import {
  areOneCluster,
  type ClusterSighting,
  getClusterNumber,
  type KnownCluster,
  listRoutes,
  mustReadMembers,
  withSighting,
} from '../../domain/contexts/known-clusters.ts';
import {
  makePrivateFolderSync,
  pathExistsSync,
  tryReadJson,
  writeJsonAtomically,
} from '../../run-step/durable-files.ts';
import { readRememberedCluster } from '../remembered-file.ts';
import type { Transport } from '../transport.ts';

/** Tells a cluster from others that were made from the same secrets. */
export interface ClusterIdentity {
  /** It is 1 for the first cluster with this CA. */
  readonly number: number;
  /** Another cluster with this CA is known. */
  readonly hasTwin: boolean;
  /** What is shared by all clusters is saved here. */
  readonly commonFolder: string;
  /** Stored data is named after the CA or the cluster ID, so each further cluster has a folder of its own. */
  readonly stateFolder: string;
  /** Whether that is this cluster, now or under an earlier CA. */
  is(clusterKey: string, number: number): boolean;
  /** Saves the IDs of etcd's members with the endpoints that led to them. */
  remember(settings: Settings, members: readonly string[]): void;
}

const wordsSchema = z.array(z.string());

const fileSchema = z.object({
  version: z.literal(1),
  clusters: z.array(
    z.object({ clusterKey: z.string(), number: z.int().positive(), routes: wordsSchema, members: wordsSchema }),
  ),
});

/** Returns null if the file is damaged, unreadable or from a later version. */
const readKnownClusters = (file: string): readonly KnownCluster[] | null =>
  pathExistsSync(file) ? (fileSchema.safeParse(tryReadJson(file)).data?.clusters ?? null) : [];

/** A proxy's URL may contain a password, so only its host is used. */
export function listSettingsRoutes({ endpoints, jumpHost, talosconfig }: Settings): readonly string[] {
  const jump = jumpHost && [jumpHost.destination, jumpHost.port ?? []].flat().join(':');
  return listRoutes(endpoints, jump ?? URL.parse(talosconfig?.proxyUrl ?? '')?.host ?? '');
}

/** Returns the IDs of etcd's members, or none if no endpoint gives them. */
export async function readMemberIds(
  settings: Settings,
  transport: Transport,
  folder: string,
): Promise<readonly string[]> {
  if (transport.link && transport.link.getState().kind !== 'up') return [];
  const { lookUpEtcdMembers } = await import('../machine-names.ts');
  const remembered = readRememberedCluster(folder, settings).nodes;
  const members = await lookUpEtcdMembers({ settings, transport, remembered });
  return members?.map(({ id }) => id) ?? [];
}

/** Returns nothing without a CA. It asks the cluster only if its CA is known from other endpoints, and these are new. */
export async function identifyCluster(
  settings: Settings,
  transport: Transport,
  commonFolder: string,
): Promise<ClusterIdentity | undefined> {
  const { clusterKey = null, hasTwinContext = false } = settings.talosconfig ?? {};
  if (clusterKey === null) return undefined;
  const file = path.join(commonFolder, 'clusters.json');
  const toSighting = (current: Settings, members: readonly string[]): ClusterSighting => ({
    clusterKey,
    routes: listSettingsRoutes(current),
    members,
  });
  function remember(current: Settings, members: readonly string[]): void {
    try {
      const known = readKnownClusters(file);
      const clusters = known && withSighting(known, toSighting(current, members));
      if (isDeepStrictEqual(clusters, known)) return;
      makePrivateFolderSync(commonFolder);
      writeJsonAtomically(file, { version: 1, clusters });
    } catch {
      // Looking works without a state folder, and no change can start without one.
    }
  }
  const mustAsk = mustReadMembers(readKnownClusters(file) ?? [], toSighting(settings, []), hasTwinContext);
  const members = mustAsk ? await readMemberIds(settings, transport, commonFolder) : [];
  // The file is read again, because another context may have been opened meanwhile.
  const number = getClusterNumber(readKnownClusters(file) ?? [], toSighting(settings, members));
  if (mustAsk) remember(settings, members);
  const stateFolder = number === 1 ? commonFolder : path.join(commonFolder, 'clusters', `${clusterKey}-${number}`);
  const is: ClusterIdentity['is'] = (otherKey, otherNumber) =>
    areOneCluster(readKnownClusters(file) ?? [], { clusterKey, number }, { clusterKey: otherKey, number: otherNumber });
  const hasTwin =
    number > 1 || (readKnownClusters(file) ?? []).some((known) => known.clusterKey === clusterKey && known.number > 1);
  return { number, hasTwin, commonFolder, stateFolder, is, remember };
}
