import { useSyncExternalStore } from 'react';
import { isClientSideFailure } from '../../domain/base/failure.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import {
  findAbsentSoleControlPlane,
  isOnlyPlannedDown,
  isRebootOverdue,
} from '../../domain/cluster/status/planned-outage.ts';
import { infoByAction } from '../../domain/run/kinds.ts';
import { getTaskAt } from '../../domain/run/machine/transitions.ts';
import type { RunAction, RunState } from '../../domain/run/types.ts';
import { isDowngrade } from '../../domain/upgrade/path.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import { describeTakenDownNode, selectTakenDownNodes } from '../../state/planned-nodes.ts';
import { selectPlannedWork } from '../../state/planned-work.ts';
import { selectNodeVerdict, selectOtherHealthReasons } from '../../state/problems.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { memoizeStable, selectEtcd, selectNodes } from '../../state/selectors.ts';
import type { RunSource } from '../core/screen.ts';
import { useCluster } from '../core/stores.tsx';
import { plannedOutageGlyph } from '../format/cells.ts';
import { getRunProgress } from '../pages/run-view.ts';

/** Describes a node that is taken down on purpose, which is no reason for an alarm. */
export interface PlannedOutage {
  readonly address: string;
  /** The activity, e.g. "upgrading". */
  readonly activity: string;
  /** The full description, e.g. "upgrading intel, 1 of 3". */
  readonly text: string;
  /** True while a run works on the node. Otherwise it stays down until the user starts it. */
  readonly isInProgress: boolean;
  /** Somebody else works on it. */
  readonly isOutside?: true;
}

const activityLabelsByAction: Readonly<Partial<Record<RunAction, string>>> = {
  upgrade: 'upgrading',
  shutdown: 'shutting down',
  rollback: 'rolling back',
  reset: 'resetting',
};

function describeActivity({ nodes, at, action }: RunState): string {
  return action === 'upgrade' && isDowngrade(nodes[at]?.direction ?? null)
    ? 'downgrading'
    : (activityLabelsByAction[action] ?? 'rebooting');
}

/** Returns null as soon as the step has failed, so that the node's health counts again. */
export const selectRunOutage = memoizeStable((view: RunView): PlannedOutage | null => {
  const state = getRunProgress(view)?.state;
  if (state?.phase !== 'working') return null;
  const { plan, at, action } = state;
  const node = plan.nodes[at];
  if (!node || !infoByAction[action].takesDown) return null;
  const activity = describeActivity(state);
  // A stop's rollback is none of the plan's steps.
  const isPlanned = action !== 'rollback' || getTaskAt(plan, at).kind === 'rollback';
  const count = isPlanned && plan.nodes.length > 1 ? `, ${at + 1} of ${plan.nodes.length}` : '';
  return { address: node.address, activity, text: `${activity} ${node.name}${count}`, isInProgress: true };
});

const listStoppedNodes = (state: ClusterState): readonly PlannedOutage[] =>
  selectTakenDownNodes(state).flatMap((node) => {
    const text = describeTakenDownNode(node);
    const activity = node.how === 'restarted' ? 'rebooting' : node.how;
    return text === null ? [] : { address: node.node.address, isInProgress: false, activity, text };
  });

const listOutsideOutages = (state: ClusterState): readonly PlannedOutage[] =>
  selectPlannedWork(state).map(({ address, node, isUpgrade, endedAt }) => {
    const activity = endedAt === null ? (isUpgrade ? 'upgrading' : 'rebooting') : 'starting';
    const own = `${nodeName(node)} is ${activity}${endedAt === null ? '' : ` after its ${isUpgrade ? 'upgrade' : 'reboot'}`}`;
    const text = (endedAt === null && state.outsideUpgrade?.text) || own;
    return { address, activity, text, isInProgress: false, isOutside: true };
  });

const toStableOutages = memoizeStable((outages: readonly PlannedOutage[]) => outages);

/** The node of the run comes first, unless it takes too long. */
export function listPlannedOutages(state: ClusterState, ofRun: PlannedOutage | null): readonly PlannedOutage[] {
  const node = state.nodes.byId[ofRun?.address ?? ''];
  const current = ofRun && !(node && isRebootOverdue(node, state.clock)) ? [ofRun] : [];
  const stopped = listStoppedNodes(state);
  const outside = listOutsideOutages(state).filter(
    ({ address }) => !stopped.some((outage) => outage.address === address),
  );
  const others = [...stopped, ...outside];
  return toStableOutages([...current, ...others.filter((outage) => outage.address !== ofRun?.address)]);
}

export function usePlannedOutages({ subscribe, getState }: RunSource): readonly PlannedOutage[] {
  const ofRun = useSyncExternalStore(subscribe, () => selectRunOutage(getState()));
  return useCluster((state) => listPlannedOutages(state, ofRun));
}

/** Returns what row 2 says instead of the health, or null if anything else is wrong too. */
export function describeOnlyPlannedOutages(state: ClusterState, outages: readonly PlannedOutage[]): string | null {
  const [first] = outages;
  const progress = first?.isInProgress ? null : state.outsideUpgrade?.text;
  if (!(first || progress) || selectLinkLoss(state)) return null;
  const isOnlyPlanned = isOnlyPlannedDown({
    nodes: selectNodes(state.nodes),
    etcd: selectEtcd(state),
    planned: outages.map(({ address }) => address),
    isHealthy: (node: NodeRecord) => selectNodeVerdict(state, node.address).health === 'healthy',
  });
  // A run watches the storage itself. A machine may stay off for weeks, and must not hide other problems for so long.
  if (!isOnlyPlanned || (!first?.isInProgress && selectOtherHealthReasons(state).length > 0)) return null;
  const isSingle = first?.isInProgress || first?.isOutside || outages.length === 1;
  return progress ?? (first && isSingle ? first.text : `${outages.length} nodes taken down`);
}

/** Returns a notice that replaces the read errors while the user has taken down the only control plane. */
export function getSoleControlPlaneNotice(state: ClusterState, outages: readonly PlannedOutage[]): string | null {
  const nodes = selectNodes(state.nodes);
  const node = findAbsentSoleControlPlane(nodes);
  const isPlanned = outages.some(({ address }) => address === node?.address);
  const failure = state.accessFailure;
  const isOwnFault = failure !== null && failure.kind !== 'endpoint' && isClientSideFailure(failure);
  if (!node || !isPlanned || isOwnFault) return null;
  const isBlind = nodes.every(({ contact }) => contact.state === 'failing');
  const effect = isBlind ? 'nothing can be read' : 'Kubernetes is down';
  return `${plannedOutageGlyph} ${nodeName(node)} is the only control plane: ${effect} until it is back`;
}
