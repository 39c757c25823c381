import type { Application } from '../../apps/types.ts';
import { toWorkloadSubject } from '../../comparison/findings.ts';
import { toSubject } from '../../comparison/signals.ts';
import type { SignalCount, SignalTally } from '../../comparison/tally.ts';
import type { NetworkCounts } from '../../comparison/types.ts';
import type { TalosUpgradeStep } from '../../preflight/plan.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import type { RunState } from '../types.ts';

// What a run has seen on the nodes that it has changed, beside the others. It is not in the journal.

interface AppEvidence {
  /** Those with a ready pod there. DaemonSets are left out, because they run on every node whatever its state. */
  readonly onNew: number;
  readonly onOld: number;
  /** The keys of those that are down now. */
  readonly down: readonly string[];
  /** The pods on new nodes that have crashed and are not ready again, whatever may excuse that. */
  readonly crashing?: readonly string[];
}

export interface RunEvidence {
  /** Null while Kubernetes cannot be watched. */
  readonly watched: (SignalTally & { readonly apps: AppEvidence }) | null;
  /** The latest test of the pod network, if there was one. */
  readonly network: NetworkCounts | null;
}

/** @param newNodes - their names in Kubernetes */
export function countApps(apps: readonly Application[], newNodes: ReadonlySet<string | null>): AppEvidence {
  const movable = apps.filter(({ key, wanted }) => wanted > 0 && toWorkloadSubject(key).kind === 'workload');
  const countOn = (isNew: boolean): number =>
    movable.filter(({ pods }) => pods.some(({ node, problem }) => problem === null && newNodes.has(node) === isNew))
      .length;
  const crashing = apps.flatMap(({ pods }) => pods.filter((pod) => pod.problem && pod.crash && newNodes.has(pod.node)));
  return {
    ...(crashing.length > 0 && { crashing: crashing.map(({ id }) => id) }),
    onNew: countOn(true),
    onOld: countOn(false),
    down: movable.filter(({ state, isFiller }) => state === 'down' && !isFiller).map(({ key }) => key),
  };
}

export const findLatestNetworkTest = ({ comparison, nodes }: RunState): NetworkCounts | null =>
  comparison?.network ??
  nodes.map(({ observation }) => observation?.workloads?.comparison?.network).findLast(Boolean) ??
  null;

export interface EvidenceRow {
  /** `fact` is neither good nor bad: the comparison weighs a count against the time before, and waits or stops if it must. */
  readonly role: 'success' | 'fact' | 'warning';
  readonly label: string;
  readonly onNew: string;
  readonly onOld: string;
  readonly note: string;
}

const toSignalRow = (label: string, { onNew, onOld, mostly }: SignalCount): EvidenceRow => ({
  role: onNew === 0 ? 'success' : onOld === 0 ? 'warning' : 'fact',
  label,
  onNew: String(onNew),
  onOld: String(onOld),
  note: mostly === null ? '' : `${onNew > 1 ? 'mostly ' : ''}${mostly}`,
});

function listNetworkRows(network: NetworkCounts | null): readonly EvidenceRow[] {
  if (!network || network.new.tested === 0) return [];
  const format = ({ reachable, tested }: NetworkCounts['new']): string =>
    tested === 0 ? '–' : `${reachable} of ${tested}`;
  const role = network.new.reachable === network.new.tested ? 'success' : 'warning';
  return [{ role, label: 'pod network works', onNew: format(network.new), onOld: format(network.old), note: '' }];
}

export function listEvidenceRows({ watched, network }: RunEvidence): readonly EvidenceRow[] {
  if (!watched) {
    const label = 'crashes and warnings';
    const unknown = { label, onNew: 'unknown', onOld: 'unknown', note: 'Kubernetes cannot be read' };
    return [{ role: 'warning', ...unknown }, ...listNetworkRows(network)];
  }
  const { onNew, onOld, crashing = [] } = watched.apps;
  const crashes =
    watched.crashes.onNew >= crashing.length
      ? watched.crashes
      : { ...watched.crashes, onNew: crashing.length, mostly: toSubject(String(crashing[0])) };
  return [
    {
      role: onNew > 0 ? 'success' : 'fact',
      label: 'applications running',
      onNew: String(onNew),
      onOld: String(onOld),
      note: '',
    },
    toSignalRow('crashes', crashes),
    toSignalRow('warnings', watched.warnings),
    ...listNetworkRows(network),
  ];
}

/** Whether the changed nodes do worse than the others, or that is unknown. A reboot of one node has nothing to compare. */
export function isEvidenceNotable({ task, nodes }: RunState['plan'], evidence: RunEvidence): boolean {
  if (task.kind === 'reboot' && nodes.length === 1) return false;
  const signals = evidence.watched ? [evidence.watched.crashes, evidence.watched.warnings] : [];
  return (
    signals.some(({ onNew, onOld }) => onNew > onOld) ||
    Boolean(evidence.watched?.apps.crashing?.length) ||
    listEvidenceRows(evidence).some(({ role }) => role === 'warning')
  );
}

type VersionStep = Pick<TalosUpgradeStep, 'from' | 'to'>;

/** Only an upgrade makes nodes new. */
export const hasNewNodes = (step: VersionStep | null): boolean => step !== null && !isDowngrade(step);

/** E.g. "crashes: 1 on new nodes (shop/sync), 3 on old ones" */
export function formatEvidence(rows: readonly EvidenceRow[], step: VersionStep | null): readonly string[] {
  const [done, others] = hasNewNodes(step) ? ['new nodes', 'old ones'] : ['finished nodes', 'the others'];
  return rows.map(
    ({ label, onNew, onOld, note }) =>
      `${label}: ${onNew} on ${done}${note === '' ? '' : ` (${note})`}${onOld === '–' ? '' : `, ${onOld} on ${others}`}`,
  );
}
