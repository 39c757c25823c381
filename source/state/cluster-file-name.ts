import { hashText } from '../domain/base/hash.ts';
import type { ClusterState } from './cluster.ts';

/** Names a cluster's file or folder in the state folder. Stored data is found by it, so it must not change. */
export const getClusterFileName = ({ clusterKey, context }: Pick<ClusterState, 'clusterKey' | 'context'>): string =>
  clusterKey ?? `context-${hashText(context).toString(16)}`;
