import { getConfigFacts, getDocumentValue } from '../domain/drift/configuration-facts.ts';
import type { ConfigDocuments } from '../domain/drift/difference.ts';
import type { FolderNote } from '../domain/drift/drift-state.ts';
import type { ValuesLeftToNode } from '../domain/drift/left-to-node.ts';
import { listNewerFields, listUnknownFields } from '../domain/preflight/config-fields.ts';
import { parseImage } from '../domain/talos/image-reference.ts';
import { getMinorVersion } from '../domain/talos/minor-versions.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { PatchFolder } from './cluster-values.ts';
import type { ClusterValues, GenConfigInputs, NodeConfigReport } from './running-cluster.ts';

const createFeatureTest =
  (...path: readonly string[]) =>
  (documents: ConfigDocuments): boolean =>
    getDocumentValue(documents, 'v1alpha1', 'machine', 'features', ...path) !== undefined;

const hasKind = (documents: ConfigDocuments, kind: string): boolean =>
  documents.some((document) => document.kind === kind);

/** The release notes invite upgraded clusters to add these settings, so no single one is proof. */
function hasDefaultsOfMinor15(documents: ConfigDocuments): boolean {
  if (!hasKind(documents, 'KubeClusterConfig')) return false;
  const optional = [
    hasKind(documents, 'DiskSMARTConfig'),
    hasKind(documents, 'WorkloadResourceConfig'),
    getDocumentValue(documents, 'KubePrismConfig', 'readinessCheck') !== undefined,
  ];
  return getConfigFacts(documents).role === 'controlplane'
    ? hasKind(documents, 'EtcdCAConfig') && optional.some(Boolean)
    : createFeatureTest('trustdCheckExtKeyUsage')(documents) && optional.filter(Boolean).length >= 2;
}

/**
 * Each entry is the first Talos 1.x minor for which `gen config` writes a setting, newest first
 * (pkg/machinery/config/contract.go). The minors between two entries have the same defaults.
 */
const contractMarkers: readonly (readonly [minor: number, isWritten: (documents: ConfigDocuments) => boolean])[] = [
  [15, hasDefaultsOfMinor15],
  [14, (documents) => hasKind(documents, 'KubeClusterConfig')],
  [12, (documents) => !createFeatureTest('rbac')(documents)],
  [8, createFeatureTest('hostDNS', 'forwardKubeDNSToHost')],
  [7, createFeatureTest('hostDNS')],
  [6, createFeatureTest('kubePrism')],
  [5, createFeatureTest('diskQuotaSupport')],
  [3, createFeatureTest('apidCheckExtKeyUsage')],
  [2, createFeatureTest('stableHostname')],
];
const oldestContractMinor = 1;
const newestContractMinor = Math.max(...contractMarkers.map(([minor]) => minor));

/** The defaults of later minors are unknown, so only a newer field suggests that one of them wrote the configuration. */
const hasFieldOfLaterMinor = (documents: ConfigDocuments): boolean =>
  listUnknownFields(listNewerFields(documents), `v1.${newestContractMinor}.0`).length > 0;

/**
 * Returns the Talos version whose defaults this configuration has, as `gen config --talos-version` takes it. An upgrade
 * does not change this version.
 * @param running - the node's version, which is returned if it has the same defaults
 */
export function detectContractVersion(documents: ConfigDocuments, running: string | null): string {
  const at = contractMarkers.findIndex(([, isWritten]) => isWritten(documents));
  const first = contractMarkers[at]?.[0] ?? oldestContractMinor;
  const next = (at === -1 ? contractMarkers.at(-1) : contractMarkers[at - 1])?.[0] ?? first + 1;
  const minor = Number(running === null ? null : getMinorVersion(running)?.split('.')[1]);
  const isSame = minor >= first && (minor < next || (first === newestContractMinor && hasFieldOfLaterMinor(documents)));
  return running !== null && isSame ? running : `v1.${next - 1}`;
}

/** Warns if the version in `cluster.yaml` is newer than the cluster's, as `gen config` would use other defaults. */
export function listNewerContractNotes(
  { written: { talosVersion }, valuesFile }: Pick<PatchFolder, 'written' | 'valuesFile'>,
  onNode: ConfigDocuments,
): readonly FolderNote[] {
  if (!talosVersion || !valuesFile) return [];
  const contract = detectContractVersion(onNode, null);
  const minor = (version: string): number => Number(/^v?1\.(\d+)/.exec(version)?.[1]);
  if (minor(contract) === newestContractMinor || !(minor(talosVersion) > minor(contract))) return [];
  return [
    {
      file: valuesFile.file,
      line: valuesFile.lineOf({ kind: 'v1alpha1', name: null }, ['talosVersion']),
      reason: `talosVersion ${talosVersion} is newer than the cluster, which has the defaults of ${contract}`,
      next: `Write ${contract}: this is the version that the cluster was created with, and an upgrade does not change it.`,
    },
  ];
}

function findFirstString(
  documents: ConfigDocuments,
  ...paths: readonly (readonly [string, ...string[]])[]
): string | null {
  const values = paths.map(([kind, ...path]) => getDocumentValue(documents, kind, ...path));
  return values.find((value): value is string => typeof value === 'string' && value !== '') ?? null;
}

const getClusterName = (documents: ConfigDocuments): string | null =>
  findFirstString(documents, ['v1alpha1', 'cluster', 'clusterName'], ['KubeClusterConfig', 'clusterName']);

const getClusterEndpoint = (documents: ConfigDocuments): string | null =>
  findFirstString(documents, ['v1alpha1', 'cluster', 'controlPlane', 'endpoint'], ['KubeClusterConfig', 'endpoint']);

/** Returns a `missing` message instead if the node does not report one of the values. */
export function getGenConfigInputs({
  documents,
  talos,
  kubernetes,
}: NodeConfigReport): GenConfigInputs | { readonly missing: string } {
  const { kubeletImage, installImage } = getConfigFacts(documents);
  const values = {
    clusterName: getClusterName(documents),
    endpoint: getClusterEndpoint(documents),
    talosVersion: detectContractVersion(documents, talos),
    kubernetesVersion: (kubeletImage === null ? null : parseImage(kubeletImage)?.tag) ?? kubernetes,
    // This is only a placeholder, because each node keeps its own installer image.
    installImage: installImage ?? 'installer',
  };
  const { kubernetesVersion } = values;
  if (values.clusterName === null) return { missing: 'the node does not report the name of the cluster' };
  if (values.endpoint === null) return { missing: 'the node does not report the endpoint of the cluster' };
  if (kubernetesVersion === null) return { missing: 'the node does not report its Kubernetes version' };
  return { ...values, clusterName: values.clusterName, endpoint: values.endpoint, kubernetesVersion };
}

/** The folder's values override the reported ones, so that a node upgraded since then shows up as a difference. */
export function withFolderValues(
  reported: GenConfigInputs | { readonly missing: string },
  { clusterName, endpoint, talosVersion, kubernetesVersion }: ClusterValues,
): GenConfigInputs | { readonly missing: string } {
  if (!('missing' in reported)) {
    return {
      ...reported,
      clusterName: clusterName ?? reported.clusterName,
      endpoint: endpoint ?? reported.endpoint,
      talosVersion: talosVersion ?? reported.talosVersion,
      kubernetesVersion: kubernetesVersion ?? reported.kubernetesVersion,
    };
  }
  if (!clusterName || !endpoint || !talosVersion || !kubernetesVersion) return reported;
  return { clusterName, endpoint, talosVersion, kubernetesVersion, installImage: 'installer' };
}

/**
 * Describes the values that the folder lacks.
 * @param written - the values in `cluster.yaml`
 * @param patches - the documents of each patch
 * @param left - the settings that each node keeps
 */
export function describeInferredInputs(
  given: GenConfigInputs,
  written: ClusterValues,
  patches: readonly ConfigDocuments[],
  left: readonly ValuesLeftToNode[],
): { readonly ofCluster: readonly string[]; readonly ofNodes: readonly string[] } {
  const isSet = (getValue: (documents: ConfigDocuments) => string | null): boolean =>
    patches.some((documents) => getValue(documents) !== null);
  const listMissing = (lines: readonly (readonly [isSaid: boolean, words: string])[]): readonly string[] =>
    lines.flatMap(([isThere, text]) => (isThere ? [] : [sanitizeLine(text)]));
  const ofCluster = listMissing([
    [written.clusterName !== undefined || isSet(getClusterName), `cluster name ${given.clusterName}`],
    [written.endpoint !== undefined || isSet(getClusterEndpoint), `endpoint ${given.endpoint}`],
    [written.talosVersion !== undefined, `Talos version ${given.talosVersion}`],
    [
      written.kubernetesVersion !== undefined || isSet((documents) => getConfigFacts(documents).kubeletImage),
      `Kubernetes version ${given.kubernetesVersion}`,
    ],
  ]);
  const ofNodes = listMissing([
    [!left.some(({ installer }) => installer), 'installer image of each node'],
    [!left.some(({ disk }) => disk), 'installation disk of each node'],
  ]);
  return { ofCluster, ofNodes };
}
