import type { Settings } from '../config/settings.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import type { PastChange } from '../domain/cluster/history/history.ts';
import { readAuditedChanges } from '../state/audit.ts';
import type { ClusterState } from '../state/cluster.ts';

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

export const withChangeHistory = (setup: StateSetup, state: ClusterState): ClusterState => ({
  ...state,
  pastChanges: readChangeHistory(setup, state),
});
