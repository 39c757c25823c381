import type { Failure } from '../../base/failure.ts';
import { getLastValue, loadingState } from '../../base/loaded.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { getNodeRole, type NodeRecord } from '../nodes/node.ts';

/** Talos calls a machine ready without a kubelet only if its configuration has no Kubernetes (`getReadinessChecks`). */
export function isWithoutKubernetes({ facts: { services, machineStatus, version } }: NodeRecord): boolean {
  if (services.status !== 'ok' || machineStatus.status !== 'ok') return false;
  if (!hasFeature('optionalKubernetes', getLastValue(version)?.talosVersion ?? null)) return false;
  const { stage, ready } = machineStatus.value;
  return stage === 'running' && ready && !services.value.some(({ id }) => id === 'kubelet');
}

/** Such a machine may still have an etcd, which then has a service or a membership. */
function isWithoutEtcd(node: NodeRecord): boolean {
  const phase = getLastValue(node.etcdMembership ?? loadingState)?.phase ?? 'none';
  return (
    isWithoutKubernetes(node) && phase === 'none' && !getLastValue(node.facts.services)?.some(({ id }) => id === 'etcd')
  );
}

/** A control plane that is silent may be the one that has it. */
function holdsForAllControlPlanes(nodes: readonly NodeRecord[], holds: (node: NodeRecord) => boolean): boolean {
  const controlPlanes = nodes.filter((node) => getNodeRole(node) !== 'worker');
  return controlPlanes.length > 0 && controlPlanes.every(holds);
}

export const isClusterWithoutKubernetes = (nodes: readonly NodeRecord[]): boolean =>
  holdsForAllControlPlanes(nodes, isWithoutKubernetes);

export const isClusterWithoutEtcd = (nodes: readonly NodeRecord[]): boolean =>
  holdsForAllControlPlanes(nodes, isWithoutEtcd);

export const noEtcdFailure: Failure = {
  kind: 'unimplemented',
  message: 'this cluster runs without Kubernetes and etcd',
  hint: 'talos-tui can only watch such a cluster; change it with talosctl',
};
