import { useSyncExternalStore } from 'react';
import { infoByAction } from '../../domain/run/kinds.ts';
import type { RunAction } from '../../domain/run/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { memoizeStable, selectEtcd, selectNodes, selectNodeVerdict } from '../../state/selectors.ts';
import type { RunSource } from '../core/screen.ts';
import { getRunProgress } from '../pages/run-view.ts';

/** Describes a node that a run is taking down on purpose, which is no reason for an alarm. */
export interface PlannedOutage {
  readonly address: string;
  /** The activity, e.g. "upgrading". */
  readonly activity: string;
  /** The full description, e.g. "upgrading intel, 1 of 3". */
  readonly text: string;
}

export const plannedOutageGlyph = '◆';

const activityLabelsByAction: Readonly<Partial<Record<RunAction, string>>> = {
  upgrade: 'upgrading',
  shutdown: 'shutting down',
  rollback: 'rolling back',
  reset: 'resetting',
};

/** Returns null as soon as the step has failed, so that the node's health counts again. */
export const selectPlannedOutage = memoizeStable((view: RunView): PlannedOutage | null => {
  const state = getRunProgress(view)?.state;
  if (state?.phase !== 'working') return null;
  const { plan, at, action } = state;
  const node = plan.nodes[at];
  if (!node || !infoByAction[action].takesDown) return null;
  const activity = activityLabelsByAction[action] ?? 'rebooting';
  const count = plan.nodes.length > 1 ? `, ${at + 1} of ${plan.nodes.length}` : '';
  return { address: node.address, activity, text: `${activity} ${node.name}${count}` };
});

export function usePlannedOutage({ subscribe, getState }: RunSource): PlannedOutage | null {
  return useSyncExternalStore(subscribe, () => selectPlannedOutage(getState()));
}

export function isExplainedByOutage(state: ClusterState, planned: PlannedOutage | null): boolean {
  if (planned === null || selectLinkLoss(state)) return false;
  const { quorum, alarms, members, healthyVoters } = selectEtcd(state);
  const voters = members?.filter(({ learner }) => !learner).length ?? 0;
  const isEtcdFine = voters <= 1 || (quorum?.held === true && voters - (healthyVoters ?? 0) <= 1);
  const areOthersFine = selectNodes(state.nodes).every(
    (node) => node.address === planned.address || selectNodeVerdict(node).health === 'healthy',
  );
  return isEtcdFine && !alarms?.length && areOthersFine;
}
