import { getCurrentApps, isAppMuted } from '../../domain/apps/summary.ts';
import { formatTimeSince } from '../../domain/base/age.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { dayMs } from '../../domain/base/duration.ts';
import type { Answer, Mood } from '../../domain/base/frame.ts';
import { getLastList, getLoadError, loadingState } from '../../domain/base/loaded.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { findFailingPod } from '../../domain/doctor/pods/app-facts.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { describeUnknownStorage } from '../../domain/health/storage-checks.ts';
import { parseWorkloadKey } from '../../domain/kubernetes/workload.ts';
import { getNodeMeters } from '../../domain/meters/meters.ts';
import { shouldShowNotice } from '../../domain/releases/notices.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import { countReadyApps, countReadyVoters, listUnreadyApps } from '../../state/ready-counts.ts';
import { selectReleaseNotices } from '../../state/release-notices.ts';
import { selectEtcd, selectNodeNameLookup, selectNodes } from '../../state/selectors.ts';
import { formatPercentCell, selectDriftTexts, summarizeDrift } from '../format/cells.ts';

export interface ClusterRow extends Answer {
  readonly key: string;
}

const toUnchecked = (subject: string, reason?: string): Answer => ({
  mood: 'unknown',
  text: `${subject} not checked${reason ? `: ${reason}` : ' yet'}`,
});

function describeApps(state: ClusterState): Answer | null {
  const { ready, total } = countReadyApps(state);
  const error = getLoadError(state.apps ?? loadingState) ?? getLoadError(state.kubernetesNodes);
  if (ready === null) return toUnchecked('apps', error?.message);
  const apps = [...(getCurrentApps(state)?.values() ?? [])];
  const muted = apps.filter((app) => app.state === 'down' && !app.isFiller && isAppMuted(app, state)).length;
  if (ready === total || ready + muted === total) return null;
  const [first] = listUnreadyApps(state);
  const reason = first?.reason
    ? `; ${parseWorkloadKey(first.key).name}: ${findFailingPod(first)?.failing?.waiting?.reason ?? first.reason}`
    : '';
  return { mood: 'warning', text: `${ready} of ${total} apps up${reason}` };
}

function describeFullestDisk(state: ClusterState): Answer | null {
  const disks = state.nodes.ids.flatMap((address) => {
    const { disk } = getNodeMeters(selectMeters(state), address);
    return disk ? { ...disk, address } : [];
  });
  const [fullest] = disks.toSorted((a, b) => b.usedPercent - a.usedPercent);
  if (fullest?.fullness) {
    const name = selectNodeNameLookup(state)(fullest.address);
    return { mood: 'warning', text: `/var is ${formatPercentCell(fullest.usedPercent)} full on ${name}` };
  }
  // A silent node is a problem of its own.
  const missing = selectNodes(state.nodes).filter((node) => !isUnresponsive(node)).length - disks.length;
  return missing <= 0 ? null : toUnchecked(fullest ? `the disks of ${pluralize(missing, 'node')}` : 'disks');
}

function describeStorage({ storage = loadingState }: ClusterState): Answer | null {
  const systems = getLastList(storage);
  const [unknown] = systems.length === 0 ? [] : describeUnknownStorage(storage);
  if (unknown) return { mood: 'unknown', text: unknown };
  const damages = systems.flatMap((system) => ('state' in system ? system.state.damages : []));
  const damage = damages.find(({ severity }) => severity !== 'notice') ?? damages[0];
  return damage ? { mood: damage.severity === 'notice' ? 'plain' : 'warning', text: damage.message } : null;
}

function describeEtcd(state: ClusterState): Answer | null {
  const { quorum, alarms } = selectEtcd(state);
  const { ready, total } = countReadyVoters(state);
  if (!quorum || ready === null) return toUnchecked('etcd');
  if (!quorum.held) return { mood: 'failure', text: 'etcd has no quorum' };
  if (ready === total) return alarms?.length ? { mood: 'warning', text: 'etcd has an alarm' } : null;
  const margin = quorum.tolerates === 0 ? 'cannot lose a member' : `can lose ${pluralize(quorum.tolerates, 'member')}`;
  return { mood: 'warning', text: `etcd ${margin}` };
}

const maxBackupAgeMs = 7 * dayMs;

function describeBackup(backupAt: number | null | undefined, now: number): Answer | null {
  if (backupAt === null) return { mood: 'plain', text: 'this computer has no etcd backup' };
  if (backupAt === undefined || now - backupAt < maxBackupAgeMs) return null;
  return { mood: 'plain', text: `the last etcd backup is ${formatTimeSince(backupAt, now)} old` };
}

function describeDrift(drift: DriftState): Answer | null {
  const summary = selectDriftTexts(drift)?.summary;
  return summary ? { mood: 'plain', text: summarizeDrift(Object.values(drift.nodes)) ?? summary } : null;
}

function describeRelease(state: ClusterState): Answer | null {
  const due = selectReleaseNotices(state).find(shouldShowNotice);
  if (!due) return null;
  if (due.notices[0] === 'withdrawn') return { mood: 'warning', text: `${due.product} ${due.version} was withdrawn` };
  const news = due.patches > 0 ? `${due.latest} is available` : `${due.version} is no longer supported`;
  return { mood: 'plain', text: `${due.product} ${news}` };
}

/** Names the possible problem of row 2, without raising an alarm. */
function describeSuspicion(state: ClusterState): Answer | null {
  const [finding] = state.round?.suspected.values() ?? [];
  if (!finding) return null;
  const where = finding.node === null ? '' : ` on ${selectNodeNameLookup(state)(finding.node)}`;
  return { mood: 'unknown', text: `seen once${where}: ${finding.text}` };
}

const moodsByUrgency: readonly Mood[] = ['failure', 'warning', 'unknown', 'plain'];

/**
 * Lists what is not known to be fine, the worst first. It reads nothing itself.
 * @param backupAt - the time of the last etcd snapshot: null if there is none, and undefined if that is unknown
 */
export function listClusterRows(
  state: ClusterState,
  drift: DriftState,
  backupAt: number | null | undefined,
): readonly ClusterRow[] {
  const answers = [
    [keyLabel('health', 'h'), describeSuspicion(state)],
    [keyLabel('apps', 'p'), describeApps(state)],
    [keyLabel('health', 'h'), describeFullestDisk(state)],
    [keyLabel('health', 'h'), describeStorage(state)],
    [keyLabel('etcd', 'e'), describeEtcd(state)],
    [keyLabel('etcd', 'e'), describeBackup(backupAt, state.clock)],
    [keyLabel('compare', 'c'), describeDrift(drift)],
    [keyLabel('upgrade', 'u'), describeRelease(state)],
  ] as const;
  return answers
    .flatMap(([key, answer]) => (answer ? { key, ...answer } : []))
    .sort((a, b) => moodsByUrgency.indexOf(a.mood) - moodsByUrgency.indexOf(b.mood));
}
