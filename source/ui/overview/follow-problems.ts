import { getLastList } from '../../domain/base/loaded.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getHealthSeverity } from '../../domain/cluster/status/health.ts';
import { createServiceLogSource, type LogSource } from '../../domain/logs/source.ts';
import { collectReasons, toNodeVerdict } from '../../domain/problems/problems.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectProblems } from '../../state/problems.ts';
import type { Screen } from '../core/screen.ts';
import { getCursorIndex, getFocus, type ViewState, type ViewStore } from '../core/view-state.ts';
import { selectNodeAddresses, selectVisibleNodes } from '../format/node-rows.ts';
import { isBrokenService } from '../logs/warnings-view.ts';

/** The selection moves only this long after the last key press. One that the user has made waits for them to leave. */
const minIdleMs = { automatic: 3000, chosen: 15_000 };

/** Returns the selected node unless another one is worse, or null if no node has a new problem. */
function findWorstNode(state: ClusterState, shown: readonly NodeRecord[], selected: string | null): NodeRecord | null {
  const recent = selectProblems(state).filter(({ isOld, excuse }) => !isOld && excuse !== 'muted');
  const reasons = collectReasons(recent).filter(({ subject }) => subject.kind === 'node');
  const byAddress = Map.groupBy(reasons, ({ address }) => address);
  const getProblemSeverity = ({ address }: NodeRecord): number =>
    Math.max(0, getHealthSeverity(toNodeVerdict(byAddress.get(address) ?? []).health) - getHealthSeverity('unknown'));
  const current = shown[getCursorIndex(selectNodeAddresses(shown), selected)];
  const worst = current && shown.reduce((a, b) => (getProblemSeverity(b) > getProblemSeverity(a) ? b : a), current);
  return worst && getProblemSeverity(worst) > 0 ? worst : null;
}

/** Returns null if a broken service's log is already shown, or if the user has chosen or paused the log. */
function findBrokenServiceLog(node: NodeRecord, { service, shownLog, log }: ViewState): LogSource | null {
  const broken = getLastList(node.facts.services).filter(isBrokenService);
  const [first] = broken;
  if (!first || service !== null || log.picked || log.pause) return null;
  const isShown = shownLog?.address === node.address && broken.some(({ id }) => id === shownLog.name);
  return isShown ? null : createServiceLogSource(node.address, first.id);
}

/** An unreachable control plane has no log to show, but a peer's etcd log records when it went down. */
function findPeerEtcdLog(node: NodeRecord, nodes: readonly NodeRecord[]): LogSource | null {
  const isMember = (record: NodeRecord): boolean => getNodeRole(record) === 'controlplane';
  const other = nodes.find((record) => isMember(record) && !isUnresponsive(record));
  return isUnresponsive(node) && isMember(node) && other ? createServiceLogSource(other.address, 'etcd') : null;
}

/** Returns true if the user is working with the selected node or searching for a node. */
const isUserBusy = (view: ViewState): boolean =>
  getFocus(view) !== 'table' || view.marked.length > 0 || view.filterField !== null;

const listAlarmKeys = (state: ClusterState): readonly string[] =>
  selectProblems(state).flatMap(({ key, excuse, severity, isOld }) =>
    excuse === null && severity !== 'unknown' && !isOld ? key : [],
  );

/**
 * Selects the node with the worst new problem and shows the relevant log. A node that the user selects stays until
 * another problem begins, and any node stays selected after its problem is over.
 */
export function createProblemFollower(
  view: ViewStore,
  cluster: () => ClusterState,
  { explanation, selectedId, now, later }: Pick<Screen, 'explanation' | 'selectedId' | 'now' | 'later'>,
) {
  let peerLog: LogSource | null = null;
  let explanationLog: LogSource | null = null;
  let followed: string | null = null;
  let hasUserSelected = false;
  let keyPressedAt = 0;
  /** When the user selected a node, and the problems that have lasted since then. */
  let choice = { at: 0, known: new Set<string>() };
  let cancelRetry = (): void => {};
  const listKeys = () => selectProblems(cluster()).flatMap(({ key, excuse }) => (excuse === 'muted' ? [] : key));
  view.subscribe(({ selected }, before) => {
    if (selected === before.selected || (!hasUserSelected && selected === followed)) return;
    hasUserSelected = true;
    choice = { at: now(), known: new Set(listKeys()) };
  });

  function hasNewAlarm(): boolean {
    choice.known = new Set(listKeys().filter((key) => choice.known.has(key)));
    return listAlarmKeys(cluster()).some((key) => !choice.known.has(key));
  }

  function follow(): void {
    cancelRetry();
    if ((hasUserSelected && !hasNewAlarm()) || isUserBusy(view.getState())) return;
    const idleMs = Math.abs(now() - Math.max(keyPressedAt, choice.at));
    const waitMs = (hasUserSelected ? minIdleMs.chosen : minIdleMs.automatic) - idleMs;
    if (waitMs > 0) {
      cancelRetry = later(waitMs, follow);
      return;
    }
    if (hasUserSelected) {
      hasUserSelected = false;
      followed = view.getState().selected;
      peerLog = null;
      view.setState({ service: null });
    }
    selectWorstNode();
  }

  function selectWorstNode(): void {
    const viewState = view.getState();
    const shown = selectVisibleNodes(cluster(), viewState);
    const host = explanation()?.host;
    const worst = findWorstNode(cluster(), shown, viewState.selected) ?? shown.find(({ address }) => address === host);
    peerLog = null;
    if (!worst) return;
    // If the node's own log is already open, its last lines before the outage are more useful than a peer's etcd log.
    const hasOwnLog = viewState.shownLog?.address === worst.address;
    if (!hasOwnLog) peerLog = findPeerEtcdLog(worst, shown);
    const shownLog =
      peerLog || explanationLog?.address === worst.address ? null : findBrokenServiceLog(worst, viewState);
    if (followed === worst.address && shownLog === null) return;
    followed = worst.address;
    view.setState({ selected: followed, ...(shownLog && { shownLog }) });
  }

  return {
    /** Call this after every change to the cluster state. */
    follow,
    noteKeyPress() {
      keyPressedAt = now();
    },
    isUserSelection: () => hasUserSelected,
    /** Returns the log to show instead of the selected node's log, or null. */
    otherLog() {
      const { pane, service, log, shownLog } = view.getState();
      if (pane === 'services' || service !== null) return null;
      // A log that the user is reading stays.
      const isChosen = hasUserSelected && shownLog?.address === selectedId();
      if (pane === 'table' && !log.pause && !isChosen) explanationLog = explanation()?.log?.source ?? null;
      if (explanationLog?.address === selectedId()) return explanationLog;
      return hasUserSelected ? null : peerLog;
    },
  };
}
