import type { Settings } from '../config/settings.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import { withColleaguesWork } from '../domain/cluster/history/colleagues.ts';
import type { PastChange } from '../domain/cluster/history/history.ts';
import { readAuditedChanges } from '../state/audit.ts';
import type { ClusterState } from '../state/cluster.ts';
import { selectNodes } from '../state/selectors.ts';

export interface StateSetup {
  readonly settings: Settings;
  readonly stateFolder: string;
}

/** Reads the changes that talos-tui made to the cluster, oldest first. `mapChangesToNodes` maps them to current machines. */
export function readChangeHistory(
  { stateFolder, settings }: StateSetup,
  { clusterName }: Pick<ClusterState, 'clusterName'>,
): readonly PastChange[] {
  const names = [settings.context, getLastValue(clusterName)].filter((name) => name !== null);
  return readAuditedChanges(stateFolder, { clusterKey: settings.talosconfig?.clusterKey ?? null, names });
}

/** Adds what colleagues have noted on the Nodes. It explains what happened, and is no basis for a plan. */
export const readSharedHistory = (setup: StateSetup, state: ClusterState): readonly PastChange[] =>
  withColleaguesWork(readChangeHistory(setup, state), state.kubernetesNodes, selectNodes(state.nodes), Date.now());

export const withChangeHistory = (setup: StateSetup, state: ClusterState): ClusterState => ({
  ...state,
  pastChanges: readSharedHistory(setup, state),
});
