import { appToJson, compareByProblem, getCurrentApps } from '../domain/apps/summary.ts';
import type { Failure } from '../domain/base/failure.ts';
import { getLastValue, getLoadError } from '../domain/base/loaded.ts';
import { keepLastByKey } from '../domain/base/order.ts';
import { findEtcdMemberId } from '../domain/cluster/etcd/etcd.ts';
import { getCpuPercentSinceBoot } from '../domain/cluster/nodes/cpu.ts';
import {
  type EtcdAlarm,
  factNames,
  getNodeRole,
  type NodeRecord,
  type NodeRole,
  type NodeSource,
} from '../domain/cluster/nodes/node.ts';
import { countNodeServices, type Health } from '../domain/cluster/status/health.ts';
import type { ReleaseNotice } from '../domain/releases/notices.ts';
import { getStorageReadProblem } from '../domain/storage/blockers.ts';
import type { DataDamage } from '../domain/storage/types.ts';
import type { ClusterState } from './cluster.ts';
import { selectClusterVerdict, selectNodeVerdict } from './problems.ts';
import { selectReleaseNotices } from './release-notices.ts';
import {
  selectEtcd,
  selectKubernetesVersions,
  selectNodes,
  selectTalosVersions,
  selectUncertainListReason,
} from './selectors.ts';
import { hasOnlyNamedWorkers, listForbiddenParts } from './unread-parts.ts';

/** The output of `--json`, documented in docs/json-fields.md. Unknown values are null, never guessed. */
export interface JsonSnapshot {
  readonly schema: 1;
  readonly cluster: ClusterSnapshot;
  readonly nodes: readonly NodeSnapshot[];
  /** The worst first. Null if Kubernetes was not read. */
  readonly applications: readonly ReturnType<typeof appToJson>[] | null;
  readonly errors: readonly (Failure & { readonly node: string | null })[];
}

interface DamageSnapshot extends Pick<DataDamage, 'key' | 'subject' | 'message' | 'remedy'> {
  readonly gravity: DataDamage['severity'];
}

interface StorageSnapshot {
  readonly id: string;
  readonly title: string;
  /** The reason the system cannot be read, in which case `damages` is null. */
  readonly problem: string | null;
  readonly damages: readonly DamageSnapshot[] | null;
}

export interface ClusterSnapshot {
  readonly name: string | null;
  readonly context: string;
  readonly endpoints: readonly string[];
  readonly talosVersions: readonly string[];
  readonly kubernetesVersions: readonly string[];
  readonly health: Health;
  readonly reasons: readonly string[];
  /** The reason nodes may be missing from the list, or null if nothing suggests that. */
  readonly incomplete: string | null;
  /** What was left out on purpose. `health` says nothing about it. */
  readonly notChecked: readonly string[];
  readonly releases: readonly ReleaseNotice[];
  /** Null if Kubernetes could not be read. */
  readonly storage: readonly StorageSnapshot[] | null;
  readonly etcd: {
    readonly members: number | null;
    readonly healthy: number | null;
    readonly learners: number | null;
    readonly alarms:
      | readonly { readonly memberId: string; readonly node: string | null; readonly alarm: string }[]
      | null;
    readonly quorum: number | null;
    readonly tolerates: number | null;
    readonly leader: string | null;
  };
}

export interface NodeSnapshot {
  readonly address: string;
  readonly hostname: string | null;
  readonly role: NodeRole | null;
  readonly labels: Readonly<Record<string, string>> | null;
  readonly pool: string | null;
  readonly health: Health;
  readonly reasons: readonly string[];
  readonly stage: string | null;
  readonly ready: boolean | null;
  readonly talosVersion: string | null;
  readonly kubernetesVersion: string | null;
  readonly architecture: string | null;
  readonly schematic: string | null;
  readonly extensions: readonly { readonly name: string; readonly version: string }[] | null;
  readonly services: {
    readonly up: number | null;
    readonly total: number | null;
    readonly list:
      | readonly {
          readonly id: string;
          readonly state: string;
          readonly health: 'OK' | 'Fail' | '?';
          readonly message: string;
        }[]
      | null;
  };
  readonly etcd: {
    readonly memberId: string | null;
    readonly leader: boolean | null;
    readonly learner: boolean | null;
    readonly alarms: readonly string[] | null;
  } | null;
  readonly kubernetes: {
    readonly name: string | null;
    readonly ready: boolean | null;
    readonly cordoned: boolean | null;
  };
  readonly cpuPercent: number | null;
  readonly cpuPercentSinceBoot: number | null;
  readonly memory: { readonly usedBytes: number | null; readonly totalBytes: number | null };
  readonly bootMarker: string | null;
  readonly sources: readonly NodeSource[];
  readonly error: Failure | null;
  readonly ageMs: number | null;
}

function buildNodeEtcd(node: NodeRecord, state: ClusterState): NodeSnapshot['etcd'] {
  const etcd = selectEtcd(state);
  const memberId = findEtcdMemberId(node, getLastValue(state.etcdMembers));
  const status = getLastValue(node.facts.etcdStatus);
  // A worker has no etcd, whereas a control plane without member data gets an entry with unknown values.
  if (!memberId && getNodeRole(node) !== 'controlplane') return null;
  if (!memberId && node.facts.etcdMemberId.status === 'ok') return null;
  const member = etcd.members?.find((candidate) => candidate.id === memberId);
  return {
    memberId,
    leader: memberId === null || etcd.leaderId === null ? null : etcd.leaderId === memberId,
    learner: member?.learner ?? status?.learner ?? null,
    alarms: memberId === null ? null : listMemberAlarms(memberId, etcd.alarms),
  };
}

function listMemberAlarms(memberId: string, alarms: readonly EtcdAlarm[] | null): readonly string[] | null {
  return alarms?.filter((alarm) => alarm.memberId === memberId).map(({ alarm }) => alarm) ?? null;
}

function buildNodeServices(node: NodeRecord): NodeSnapshot['services'] {
  const list = getLastValue(node.facts.services);
  if (!list) return { up: null, total: null, list: null };
  return {
    ...countNodeServices(node),
    list: list.map(({ id, state, health, message }) => ({ id, state, health, message })),
  };
}

function buildNodeSnapshot(node: NodeRecord, state: ClusterState, now: number): NodeSnapshot {
  const { facts, labels = null, pool = null } = node;
  const status = getLastValue(facts.machineStatus);
  const version = getLastValue(facts.version);
  const extensions = getLastValue(facts.extensions);
  const kubernetes = getLastValue(facts.kubernetes);
  const memory = getLastValue(facts.memory);
  const cpu = getLastValue(facts.cpu);
  const { health, reasons } = selectNodeVerdict(state, node.address);
  const answeredAt = state.answeredAt[node.address];
  return {
    address: node.address,
    hostname: getLastValue(facts.hostname) ?? node.announced.hostname,
    role: getNodeRole(node),
    labels,
    pool,
    health,
    reasons,
    stage: status?.stage ?? null,
    ready: status?.ready ?? null,
    talosVersion: version?.talosVersion ?? null,
    kubernetesVersion: getLastValue(facts.kubernetesVersion),
    architecture: version?.architecture ?? null,
    schematic: extensions?.schematic ?? null,
    extensions: extensions?.list ?? null,
    services: buildNodeServices(node),
    etcd: buildNodeEtcd(node, state),
    kubernetes: {
      name: kubernetes?.name ?? null,
      ready: kubernetes?.ready ?? null,
      cordoned: kubernetes?.cordoned ?? null,
    },
    cpuPercent: node.cpuPercent,
    cpuPercentSinceBoot: cpu && getCpuPercentSinceBoot(cpu),
    memory: { usedBytes: memory?.usedBytes ?? null, totalBytes: memory?.totalBytes ?? null },
    bootMarker: status?.bootMarker ?? null,
    sources: node.sources,
    error: node.contact.error,
    ageMs: answeredAt === undefined ? null : Math.max(0, now - answeredAt),
  };
}

function buildStorageSnapshot({ storage }: ClusterState): ClusterSnapshot['storage'] {
  if (storage?.status !== 'ok') return null;
  return storage.value.map((system) => {
    const problem = getStorageReadProblem(system);
    const damages = problem === null && 'state' in system ? system.state.damages : null;
    return {
      id: system.id,
      title: system.title,
      problem,
      damages:
        damages?.map(({ key, subject, severity, message, remedy }) => ({
          key,
          subject,
          gravity: severity,
          message,
          remedy,
        })) ?? null,
    };
  });
}

/** Like the live view, a snapshot leaves to the doctor the tests that call pods and webhooks. */
export const listUncheckedParts = (state: ClusterState): readonly string[] => [
  ...listForbiddenParts(state),
  ...(hasOnlyNamedWorkers(state) ? ['etcd', 'the Kubernetes API'] : []),
  'calls to pods and webhooks',
];

function buildClusterSnapshot(state: ClusterState): ClusterSnapshot {
  const etcd = selectEtcd(state);
  const list = getLastValue(state.etcdMembers);
  const findAddress = (memberId: string): string | null =>
    selectNodes(state.nodes).find((node) => findEtcdMemberId(node, list) === memberId)?.address ?? null;
  return {
    name: getLastValue(state.clusterName),
    context: state.context,
    endpoints: state.endpoints,
    talosVersions: selectTalosVersions(state.nodes),
    kubernetesVersions: selectKubernetesVersions(state.nodes),
    ...selectClusterVerdict(state),
    incomplete: selectUncertainListReason(state),
    notChecked: listUncheckedParts(state),
    releases: selectReleaseNotices(state),
    storage: buildStorageSnapshot(state),
    etcd: {
      members: etcd.memberCount,
      healthy: etcd.healthyVoters,
      learners: etcd.learners,
      alarms: etcd.alarms?.map(({ memberId, alarm }) => ({ memberId, node: findAddress(memberId), alarm })) ?? null,
      quorum: etcd.quorum?.needed ?? null,
      tolerates: etcd.quorum?.tolerates ?? null,
      leader: etcd.leaderId === null ? null : (findAddress(etcd.leaderId) ?? etcd.leaderId),
    },
  };
}

type ReportedError = JsonSnapshot['errors'][number];

function listNodeErrors(node: NodeRecord): ReportedError[] {
  const errors = [node.contact.error, ...factNames.map((fact) => getLoadError(node.facts[fact]))];
  return errors
    .filter((error) => error !== null)
    .map(({ kind, message, hint }) => ({ kind, message, hint, node: node.address }));
}

/** `now` is in ms since the epoch, and is used for `ageMs`. */
export function buildJsonSnapshot(state: ClusterState, now: number): JsonSnapshot {
  const nodes = selectNodes(state.nodes);
  const apps = getCurrentApps(state);
  const clusterErrors = [
    state.accessFailure,
    getLoadError(state.clusterName),
    getLoadError(state.members),
    getLoadError(state.etcdMembers),
  ]
    .filter((error) => error !== null)
    .map(({ kind, message, hint }) => ({ kind, message, hint, node: null }));
  const errors = [...clusterErrors, ...nodes.flatMap(listNodeErrors)];
  return {
    schema: 1,
    cluster: buildClusterSnapshot(state),
    nodes: nodes.map((node) => buildNodeSnapshot(node, state, now)),
    applications: apps && [...apps.values()].sort(compareByProblem).map(appToJson),
    errors: keepLastByKey(errors, ({ node, kind, message }) => `${node} ${kind} ${message}`),
  };
}

/** Returns true if no node returned a value, so that the health is unknown. */
export function hasNoNodeData(snapshot: JsonSnapshot): boolean {
  return snapshot.nodes.every(
    ({ stage, talosVersion, services }) => stage === null && talosVersion === null && services.list === null,
  );
}
