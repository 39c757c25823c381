import type { Failure } from '../domain/base/failure.ts';
import { getLoadError, type Loaded } from '../domain/base/loaded.ts';
import { isClusterWithoutKubernetes, noEtcdFailure } from '../domain/cluster/etcd/without-kubernetes.ts';
import { explainUnreadList } from '../domain/cluster/inventory/incomplete-list.ts';
import type { ClusterState } from './cluster.ts';
import { selectIncompleteListReason, selectNodes } from './selectors.ts';

export const lateReadFailure: Failure = { kind: 'timeout', message: 'timed out', hint: null };

/** For a command, which is over: what is still loading has timed out. */
export const findReadFailure = (loaded: Loaded<unknown>): Failure | null =>
  loaded.status === 'loading' ? lateReadFailure : getLoadError(loaded);

/** Explains why a table of all nodes, or of a selector's, may lack one. If no node responds, that says it all. */
export function explainMissingNodes(state: ClusterState): string | null {
  const nodes = selectNodes(state.nodes);
  const isChosen = nodes.every(({ sources }) => sources.includes('configuration'));
  if (isChosen || !nodes.some(({ contact }) => contact.state === 'answering')) return state.selectionGap ?? null;
  const unread = explainUnreadList({
    nodes,
    membersFailure: findReadFailure(state.members),
    kubernetesFailure: isClusterWithoutKubernetes(nodes) ? noEtcdFailure : findReadFailure(state.kubernetesNodes),
    lastSeen: state.rememberedLabels ?? [],
  });
  return unread ?? selectIncompleteListReason(state);
}
