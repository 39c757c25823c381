import { talosctlLine } from './command-line.ts';
import { lastValue } from './loaded.ts';
import { type NodeRecord, roleOfNode, type Service } from './node.ts';

/** What a new cluster is waiting for. Also true for a moment while a whole cluster boots. */
export const awaitsBootstrapWords =
  'etcd has not started on any control plane: a new cluster waits for `talosctl bootstrap`';

export const bootstrapHint = (): string =>
  `for a new cluster, once, on one control plane: ${talosctlLine('bootstrap', '-n', 'ADDRESS')}`;

export const etcdServiceOf = ({ facts }: NodeRecord): Service | undefined =>
  lastValue(facts.services)?.find(({ id }) => id === 'etcd');

/** True if the services were read, and etcd is listed but not running. */
export const isEtcdOff = (node: NodeRecord): boolean => (etcdServiceOf(node)?.state ?? 'Running') !== 'Running';

/** Without data, etcd tries to join others for 30 minutes (`EtcdJoinTimeout`) and then fails. A bootstrap is still accepted. */
export const hasGivenUpJoining = ({ state, message }: Service): boolean =>
  state === 'Failed' && message.includes('failed to build initial etcd cluster');

/** True if etcd seems to wait for a bootstrap or for others to join. `Preparing` also covers the pull of its image. */
export function awaitsData(node: NodeRecord): boolean {
  const service = etcdServiceOf(node);
  return service !== undefined && (service.state === 'Preparing' || hasGivenUpJoining(service));
}

/** True if etcd has not run on the node since this program started watching. */
export function hasNoEtcdYet(node: NodeRecord): boolean {
  return node.contact.state === 'answering' && awaitsData(node) && lastValue(node.facts.etcdStatus) === null;
}

/** True if all control planes respond and none has started etcd: the cluster needs a bootstrap. */
export function awaitsBootstrap(nodes: readonly NodeRecord[]): boolean {
  const controlPlanes = nodes.filter((node) => roleOfNode(node) === 'controlplane');
  return controlPlanes.length > 0 && controlPlanes.every(hasNoEtcdYet);
}
