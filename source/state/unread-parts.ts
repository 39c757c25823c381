import { formatNameList } from '../domain/base/count-text.ts';
import type { Failure } from '../domain/base/failure.ts';
import { getLastList, getLoadError, type Loaded, loadingState } from '../domain/base/loaded.ts';
import { type Sentence, withDetails } from '../domain/base/sentence.ts';
import {
  isClusterWithoutEtcd,
  isClusterWithoutKubernetes,
  isWithoutKubernetes,
} from '../domain/cluster/etcd/without-kubernetes.ts';
import { isUnexpectedFailure } from '../domain/cluster/inventory/incomplete-list.ts';
import { type FactName, factNames, getNodeRole, type NodeRecord, nodeName } from '../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../domain/cluster/nodes/node-facts.ts';
import type { DoctorCheck } from '../domain/doctor/finding.ts';
import { getStorageReadProblem } from '../domain/storage/blockers.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import type { ClusterState } from './cluster.ts';
import { selectFullDiagnosis } from './findings.ts';
import { findReadFailure, lateReadFailure } from './missing-nodes.ts';
import { selectNodes } from './selectors.ts';

// A live view reads again what has failed. A report has only one try, so whatever it misses may hide a problem.

interface UnreadPart {
  readonly name: string;
  /** The name of its node, if it has one. */
  readonly node?: string;
  readonly error: Failure | null;
}

const toFailure = (message: string): Failure => ({ kind: 'other', message, hint: null });

const factLabels: Readonly<Record<FactName, string>> = {
  machineStatus: 'machine status',
  version: 'Talos version',
  machineType: 'machine type',
  hostname: 'host name',
  identity: 'node ID',
  services: 'services',
  kubernetesVersion: 'kubelet version',
  kubernetes: 'Kubernetes status',
  extensions: 'extensions',
  etcdMemberId: 'etcd member ID',
  etcdStatus: 'etcd status',
  cpu: 'CPU',
  memory: 'memory',
};

const listFacts = (node: NodeRecord, hasEtcd: boolean): readonly UnreadPart[] =>
  factNames
    .filter((fact) => fact !== 'etcdStatus' || (hasEtcd && isControlPlane(node)))
    .filter((fact) => fact !== 'kubernetesVersion' || !isWithoutKubernetes(node))
    .map((fact) => ({ name: factLabels[fact], node: nodeName(node), error: findReadFailure(node.facts[fact]) }));

/** Only a control plane hands out a kubeconfig, and the user may have named none. */
export const hasOnlyNamedWorkers = ({ nodes }: ClusterState): boolean =>
  selectNodes(nodes).every((node) => node.sources.includes('configuration') && getNodeRole(node) === 'worker');

const isKubernetesExpected = (state: ClusterState): boolean =>
  !hasOnlyNamedWorkers(state) && !isClusterWithoutKubernetes(selectNodes(state.nodes));

const listChecks = (state: ClusterState): readonly DoctorCheck[] =>
  state.round ? selectFullDiagnosis(state, state.round.readings).checks : [];

/** A system that is installed must be readable, whatever the role. */
function toStoragePart(system: StorageReading): UnreadPart {
  const message = getStorageReadProblem(system);
  return { name: system.title, error: message === null ? null : toFailure(message) };
}

/** If the Nodes cannot be listed, nothing else is asked of Kubernetes. */
function listKubernetesParts(state: ClusterState): readonly UnreadPart[] {
  if (!isKubernetesExpected(state)) return [];
  const { kubernetesNodes, storage = loadingState, apps = loadingState } = state;
  if (kubernetesNodes.status !== 'ok') return [{ name: 'the Kubernetes API', error: findReadFailure(kubernetesNodes) }];
  const { warnings = loadingState, jobTests } = state.round?.readings ?? {};
  return [
    { name: 'storage', error: findReadFailure(storage) },
    ...getLastList(storage).map(toStoragePart),
    { name: 'applications', error: findReadFailure(apps) },
    { name: 'events', error: findReadFailure(warnings) },
    { name: 'webhooks', error: jobTests?.kind === 'untested' ? jobTests.error : null },
  ];
}

function listReadings(state: ClusterState, responding: readonly NodeRecord[]): readonly UnreadPart[] {
  const names = new Map(responding.map((node) => [node.address, nodeName(node)]));
  const hasEtcd = !isClusterWithoutEtcd(selectNodes(state.nodes));
  const parts: UnreadPart[] = [
    { name: 'the cluster’s name', error: findReadFailure(state.clusterName) },
    { name: 'the discovered members', error: findReadFailure(state.members) },
    ...responding.flatMap((node) => listFacts(node, hasEtcd)),
    ...listKubernetesParts(state),
    { name: 'all nodes of the selection', error: state.selectionGap ? toFailure(state.selectionGap) : null },
  ];
  if (hasEtcd && responding.some(isControlPlane))
    parts.push({ name: 'etcd members', error: findReadFailure(state.etcdMembers) });
  for (const { name, node: address = '', error } of [...listChecks(state), ...(state.round?.failedReadings ?? [])]) {
    const node = names.get(address);
    if (node !== undefined) parts.push({ name, node, error });
  }
  if (state.round?.endedAt === null) parts.push({ name: 'the doctor’s checks', error: lateReadFailure });
  return parts;
}

/** A node that does not respond is a problem already, and so are all its readings. */
function selectParts(state: ClusterState): readonly UnreadPart[] {
  const responding = selectNodes(state.nodes).filter(({ contact }) => contact.state === 'answering');
  return responding.length === 0 ? [] : listReadings(state, responding);
}

const hasFailed = ({ error }: Pick<UnreadPart, 'error'>): boolean => isUnexpectedFailure(error);

const listDistinct = (names: readonly string[]): readonly string[] => [...new Set(names)];

/** Names what should have been read and was not. Parts that have failed with the same error share a sentence. */
export function describeUnreadParts(state: ClusterState): readonly Sentence[] {
  const byMessage = Map.groupBy(selectParts(state).filter(hasFailed), ({ error }) => error?.message ?? '');
  return [...byMessage].map(([message, parts]) => {
    const names = listDistinct(parts.map(({ name }) => name));
    const nodes = listDistinct(parts.flatMap(({ node }) => node ?? []));
    const place = nodes.length === 0 ? '' : ` on ${formatNameList(nodes)}`;
    return withDetails(`cannot read ${names.join(', ')}${place}`, message);
  });
}

/** For the doctor, which asks Kubernetes for its events even if it lists no Nodes. */
export function hasKubernetesFailed(state: ClusterState, warnings: Loaded<unknown>): boolean {
  const errors = [warnings, state.storage ?? loadingState].map(getLoadError);
  return isKubernetesExpected(state) && errors.some((error) => hasFailed({ error }));
}

/** Names what the talosconfig's role may not read. */
export const listForbiddenParts = (state: ClusterState): readonly string[] =>
  listDistinct(selectParts(state).flatMap(({ name, error }) => (error?.kind === 'permission' ? name : [])));
