import { parseImage, schematicIn } from '../image-reference.ts';
import { compareConfigurations } from './compare.ts';
import type { ConfigurationDocument, Difference } from './difference.ts';
import { factsOf, valueAt } from './facts-of.ts';
import { isOpenValue, isSameValue, type PublicKeyOf } from './open-values.ts';

/** A machine configuration that a node has. */
export interface NodeConfiguration {
  /** When it was written, in ms since 1970; null if unknown. */
  readonly updatedAt: number | null;
  /** null if it cannot be read. */
  readonly documents: readonly ConfigurationDocument[] | null;
  /** As Talos keeps it, with comments and secrets: never show, log or write it. */
  readonly text?: string;
}

/** Values that all machines of a cluster share, in the old form and in the new one. */
const marks: readonly (readonly (readonly [kind: string, ...path: string[]])[])[] = [
  [
    ['v1alpha1', 'cluster', 'id'],
    ['DiscoveryIdentityConfig', 'clusterID'],
  ],
  [['v1alpha1', 'machine', 'ca', 'crt']],
];

/**
 * Whether two configurations are of one cluster, by its id and the certificate authority of Talos; null if neither is in both.
 * A differing CA alone may be a rotation, a differing id a cluster made again from old secrets: one that agrees is enough.
 */
function isSameCluster(
  folder: readonly ConfigurationDocument[],
  node: readonly ConfigurationDocument[],
  publicKeyOf: PublicKeyOf,
): boolean | null {
  const answers = marks.flatMap((places) => {
    const [one, other] = [folder, node].map((documents) =>
      places
        .map(([kind, ...path]) => valueAt(documents, kind, ...path))
        .find((value) => typeof value === 'string' && value !== '' && !isOpenValue(value)),
    );
    return one === undefined || other === undefined ? [] : [isSameValue(one, other, publicKeyOf)];
  });
  return answers.length === 0 ? null : answers.includes(true);
}

/** The two configurations of a node; before Talos 1.10 there is only the active one. */
export interface NodeConfigurations {
  readonly active: NodeConfiguration | null;
  readonly disk: NodeConfiguration | null;
}

/** What the node keeps: the configuration on its disk; before Talos 1.10, the active one. undefined if neither can be read. */
export const keptOf = ({ active, disk }: NodeConfigurations): readonly ConfigurationDocument[] | undefined =>
  disk?.documents ?? active?.documents ?? undefined;

/** What runs on a node; null for what is unknown. */
export interface RunningVersions {
  readonly talos: string | null;
  readonly kubernetes: string | null;
  /** Of the Image Factory. */
  readonly schematic: string | null;
}

/** `staged`: the disk has a newer configuration, for the next boot. `trial`: the active one reverts on its own, or at the next boot. */
export type Pending = 'staged' | 'trial';

/** How a node compares with its configuration in the folder. */
export interface NodeDrift {
  readonly differences: readonly Difference[];
  readonly pending: Pending | null;
  /** False if the folder has the configuration of another cluster: its hundreds of differences are left out. */
  readonly isThisCluster: boolean;
}

/** Which of the two is newer says why they differ. */
export const newerOf = ({
  active,
  disk,
}: Record<keyof NodeConfigurations, Pick<NodeConfiguration, 'updatedAt'> | null>): Pending =>
  (active?.updatedAt ?? 0) > (disk?.updatedAt ?? 0) ? 'trial' : 'staged';

/** The two differ while a configuration is staged or on trial. */
export function pendingOf(configurations: NodeConfigurations, publicKeyOf: PublicKeyOf): Pending | null {
  const { active, disk } = configurations;
  if (!active?.documents || !disk?.documents) return null;
  if (compareConfigurations(disk.documents, active.documents, publicKeyOf).length === 0) return null;
  return newerOf(configurations);
}

const runningDifference = (name: string, folder: string, node: string): Difference => ({
  kind: 'running',
  name: null,
  path: [name],
  folder,
  node,
  isSecret: false,
});

const withoutV = (version: string): string => version.replace(/^v/, '');

/** The versions that a node with this configuration should run. */
export function wantedBy(folder: readonly ConfigurationDocument[]): RunningVersions {
  const { installImage, kubeletImage } = factsOf(folder);
  const [installer, kubelet] = [installImage, kubeletImage].map((image) => (image === null ? null : parseImage(image)));
  // A custom image may have any tag.
  const tag = installer?.tag ?? '';
  return {
    talos: /^v?\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?$/.test(tag) ? tag : null,
    schematic: installer ? schematicIn(installer) : null,
    kubernetes: kubelet?.tag ?? null,
  };
}

/** An upgrade changes what runs, and not the configuration. */
function runningDifferences(wanted: RunningVersions, running: RunningVersions): readonly Difference[] {
  const versions = [
    ['Talos', wanted.talos, running.talos],
    ['schematic', wanted.schematic, running.schematic],
    ['Kubernetes', wanted.kubernetes, running.kubernetes],
  ] as const;
  return versions.flatMap(([name, here, there]) =>
    here === null || there === null || withoutV(here) === withoutV(there) ? [] : [runningDifference(name, here, there)],
  );
}

/**
 * The differences between folder and node. The folder is compared with the disk, because the node keeps that.
 *
 * @param wanted - the versions that the folder sets
 * @returns null if the configuration of the node cannot be read
 */
export function nodeDrift(
  folder: readonly ConfigurationDocument[],
  configurations: NodeConfigurations,
  running: RunningVersions,
  publicKeyOf: PublicKeyOf,
  wanted: RunningVersions = wantedBy(folder),
): NodeDrift | null {
  const kept = keptOf(configurations);
  if (!kept) return null;
  const pending = pendingOf(configurations, publicKeyOf);
  if (isSameCluster(folder, kept, publicKeyOf) === false) return { differences: [], pending, isThisCluster: false };
  const written = compareConfigurations(folder, kept, publicKeyOf);
  // The image of the kubelet is in both: one difference is enough.
  const isNamed = written.some(({ path }) => path.at(-1) === 'image' && path.includes('kubelet'));
  const runs = runningDifferences(wanted, running).filter(({ path }) => !(isNamed && path[0] === 'Kubernetes'));
  return { differences: [...written, ...runs], pending, isThisCluster: true };
}
