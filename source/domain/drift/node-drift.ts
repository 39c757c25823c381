import { findSchematicId, parseImage } from '../talos/image-reference.ts';
import { listPlaces, type SettingPlace } from '../talos/setting-places.ts';
import { compareConfigurations } from './compare.ts';
import { getConfigFacts, getDocumentValue } from './configuration-facts.ts';
import type { ConfigDifference, ConfigDocument } from './difference.ts';
import { isSameTalosValue, isValuePlaceholder, type PublicKeyGetter } from './placeholder-values.ts';

// - Documents are matched by kind and name, and values by path. The folder is compared with the configuration on the
//   node's disk, or before Talos 1.10 with the active one.
// - Kernel arguments and the installation disk are compared as written, not with what runs.

export interface NodeConfiguration {
  /** The time of the last write in epoch milliseconds, or null if it is unknown. */
  readonly updatedAt: number | null;
  /** Null if the configuration cannot be read. */
  readonly documents: readonly ConfigDocument[] | null;
  /** The raw text as Talos stores it, with comments and secrets. Never show, log or write it. */
  readonly text?: string;
}

/** All machines of a cluster share these values. The places cover both the legacy and the new format. */
const secretPlaces = [listPlaces('clusterId'), [{ kind: 'v1alpha1', path: ['machine', 'ca', 'crt'] }]];
const namePlaces = [listPlaces('clusterName'), listPlaces('endpoint')];

/**
 * Compares the cluster ID and the Talos CA, and returns null if neither is in both configurations. One match is enough,
 * because the CA may have been rotated, or the cluster recreated from old secrets with a new ID. But with another name
 * and another endpoint, it is another cluster that was made from the same secrets.
 */
export function isSameCluster(
  folder: readonly ConfigDocument[],
  node: readonly ConfigDocument[],
  publicKeyOf: PublicKeyGetter,
): boolean | null {
  function compare(places: readonly SettingPlace[]): boolean | null {
    const [wanted, running] = [folder, node].map((documents) =>
      places
        .map(({ kind, path }) => getDocumentValue(documents, kind, ...path))
        .find((value) => typeof value === 'string' && value !== '' && !isValuePlaceholder(value)),
    );
    return wanted === undefined || running === undefined ? null : isSameTalosValue(wanted, running, publicKeyOf);
  }
  const matches = secretPlaces.map(compare);
  if (matches.every((isSame) => isSame === null)) return null;
  return matches.includes(true) && !namePlaces.every((places) => compare(places) === false);
}

/** Before Talos 1.10, a node has only the active configuration. */
export interface ActiveAndDiskConfigs {
  readonly active: NodeConfiguration | null;
  readonly disk: NodeConfiguration | null;
}

/** Returns the configuration on disk, else the active one (before Talos 1.10), else undefined. */
export const getPersistedDocuments = ({ active, disk }: ActiveAndDiskConfigs): readonly ConfigDocument[] | undefined =>
  disk?.documents ?? active?.documents ?? undefined;

/** The versions that run on a node. Unknown ones are null. */
export interface RunningVersions {
  readonly talos: string | null;
  readonly kubernetes: string | null;
  /** The ID of the Image Factory schematic. */
  readonly schematic: string | null;
}

/**
 * `staged` means that the disk has a newer configuration for the next boot. `trial` means that the active one will
 * revert on its own or at the next boot.
 */
export type PendingConfigKind = 'staged' | 'trial';

export interface NodeDrift {
  readonly differences: readonly ConfigDifference[];
  /** The running versions that differ, even if `differences` shows one only as its image. */
  readonly versions?: readonly ConfigDifference[];
  readonly pending: PendingConfigKind | null;
  /** False if the folder is for another cluster, whose hundreds of differences are then left out. */
  readonly isThisCluster: boolean;
}

/** A change is on trial if the active configuration is newer than the one on disk, and is staged otherwise. */
export const inferPendingKind = ({
  active,
  disk,
}: Record<keyof ActiveAndDiskConfigs, Pick<NodeConfiguration, 'updatedAt'> | null>): PendingConfigKind =>
  (active?.updatedAt ?? 0) > (disk?.updatedAt ?? 0) ? 'trial' : 'staged';

/** The active configuration and the one on disk differ while a change is staged or on trial. */
export function detectPendingConfig(
  configurations: ActiveAndDiskConfigs,
  publicKeyOf: PublicKeyGetter,
): PendingConfigKind | null {
  const { active, disk } = configurations;
  if (!active?.documents || !disk?.documents) return null;
  if (compareConfigurations(disk.documents, active.documents, publicKeyOf).length === 0) return null;
  return inferPendingKind(configurations);
}

const createVersionDifference = (name: string, folder: string, node: string): ConfigDifference => ({
  kind: 'running',
  name: null,
  path: [name],
  folder,
  node,
  isSecret: false,
});

const stripVersionPrefix = (version: string): string => version.replace(/^v/, '');

export function getDesiredVersions(folder: readonly ConfigDocument[]): RunningVersions {
  const { installImage, kubeletImage } = getConfigFacts(folder);
  const [installer, kubelet] = [installImage, kubeletImage].map((image) => (image === null ? null : parseImage(image)));
  // A custom image may have any tag.
  const tag = installer?.tag ?? '';
  return {
    talos: /^v?\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?$/.test(tag) ? tag : null,
    schematic: installer ? findSchematicId(installer) : null,
    kubernetes: kubelet?.tag ?? null,
  };
}

/** The running versions are compared separately, because an upgrade changes them but not the configuration. */
function diffRunningVersions(desired: RunningVersions, running: RunningVersions): readonly ConfigDifference[] {
  const versions = [
    ['Talos', desired.talos, running.talos],
    ['schematic', desired.schematic, running.schematic],
    ['Kubernetes', desired.kubernetes, running.kubernetes],
  ] as const;
  return versions.flatMap(([name, inFolder, onNode]) =>
    inFolder === null || onNode === null || stripVersionPrefix(inFolder) === stripVersionPrefix(onNode)
      ? []
      : [createVersionDifference(name, inFolder, onNode)],
  );
}

/**
 * Compares the folder with the configuration on the node's disk, because that is the one that persists. Returns null if
 * the node's configuration cannot be read.
 */
export function computeNodeDrift(
  folder: readonly ConfigDocument[],
  configurations: ActiveAndDiskConfigs,
  running: RunningVersions,
  publicKeyOf: PublicKeyGetter,
  desired: RunningVersions = getDesiredVersions(folder),
): NodeDrift | null {
  const persisted = getPersistedDocuments(configurations);
  if (!persisted) return null;
  const pending = detectPendingConfig(configurations, publicKeyOf);
  if (isSameCluster(folder, persisted, publicKeyOf) === false)
    return { differences: [], pending, isThisCluster: false };
  const written = compareConfigurations(folder, persisted, publicKeyOf);
  // The kubelet image would appear in both lists, but should be reported only once.
  const isKubeletReported = written.some(({ path }) => path.at(-1) === 'image' && path.includes('kubelet'));
  const versions = diffRunningVersions(desired, running);
  const runs = versions.filter(({ path }) => !(isKubeletReported && path[0] === 'Kubernetes'));
  return { differences: [...written, ...runs], ...(versions.length > 0 && { versions }), pending, isThisCluster: true };
}
