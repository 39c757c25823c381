import { getCurrentApps, isAppMuted } from '../../domain/apps/summary.ts';
import { formatTimeSince } from '../../domain/base/age.ts';
import { formatNameList, pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Answer } from '../../domain/base/frame.ts';
import { getLastList, getLoadError, loadingState } from '../../domain/base/loaded.ts';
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
import { selectEtcd, selectNodeNameLookup } from '../../state/selectors.ts';
import { formatPercentCell, selectDriftTexts, summarizeDrift } from '../format/cells.ts';

export interface ClusterRow extends Answer {
  readonly key: string;
  readonly label: string;
}

const unread: Answer = { mood: 'unknown', text: 'not checked' };

function describeApps(state: ClusterState): Answer {
  const { ready, total } = countReadyApps(state);
  const error = getLoadError(state.apps ?? loadingState) ?? getLoadError(state.kubernetesNodes);
  if (ready === null) return error ? { mood: 'unknown', text: `not checked: ${error.message}` } : unread;
  const apps = [...(getCurrentApps(state)?.values() ?? [])];
  const muted = apps.filter((app) => app.state === 'down' && !app.isFiller && isAppMuted(app, state)).length;
  if (muted > 0 && ready + muted === total) return { mood: 'healthy', text: `${ready} up, ${muted} muted` };
  if (ready === total) return { mood: 'healthy', text: `${ready} up` };
  const [first] = listUnreadyApps(state);
  const reason = first?.reason
    ? `; ${parseWorkloadKey(first.key).name}: ${findFailingPod(first)?.failing?.waiting?.reason ?? first.reason}`
    : '';
  return { mood: 'warning', text: `${ready} of ${total} up${reason}` };
}

function describeFullestDisk(state: ClusterState): Answer {
  const disks = state.nodes.ids.flatMap((address) => {
    const { disk } = getNodeMeters(selectMeters(state), address);
    return disk ? { ...disk, address } : [];
  });
  const [fullest] = disks.toSorted((a, b) => b.usedPercent - a.usedPercent);
  if (!fullest) return unread;
  const text = `fullest /var: ${formatPercentCell(fullest.usedPercent)}, on ${selectNodeNameLookup(state)(fullest.address)}`;
  if (fullest.fullness) return { mood: 'warning', text };
  const missing = state.nodes.ids.length - disks.length;
  return missing === 0 ? { mood: 'healthy', text } : { mood: 'unknown', text: `${text}; ${missing} not checked` };
}

function describeStorage(state: ClusterState): Answer {
  const { storage = loadingState } = state;
  const systems = getLastList(storage);
  const disk = describeFullestDisk(state);
  if (systems.length === 0 || disk.mood === 'warning') return disk;
  const [unknown] = describeUnknownStorage(storage);
  if (unknown) return { mood: 'unknown', text: unknown };
  const damages = systems.flatMap((system) => ('state' in system ? system.state.damages : []));
  const damage = damages.find(({ severity }) => severity !== 'notice') ?? damages[0];
  if (damage) return { mood: damage.severity === 'notice' ? 'plain' : 'warning', text: damage.message };
  return { mood: 'healthy', text: `no data is missing in ${formatNameList(systems.map(({ title }) => title))}` };
}

function describeBackup(backupAt: number | null | undefined, now: number): string {
  if (backupAt === undefined) return '';
  return backupAt === null ? '; no backup from this computer' : `; backed up ${formatTimeSince(backupAt, now)} ago`;
}

function describeEtcd(state: ClusterState, backupAt: number | null | undefined): Answer {
  const { quorum, alarms } = selectEtcd(state);
  const { ready, total } = countReadyVoters(state);
  if (!quorum || ready === null) return unread;
  if (!quorum.held) return { mood: 'failure', text: 'no quorum' };
  const margin = quorum.tolerates === 0 ? 'cannot lose a member' : `can lose ${pluralize(quorum.tolerates, 'member')}`;
  const mood = ready === total && !alarms?.length ? 'healthy' : 'warning';
  return { mood, text: margin + describeBackup(backupAt, state.clock) };
}

function describeConfig(state: ClusterState, drift: DriftState): Answer {
  const texts = selectDriftTexts(drift);
  if (texts?.summary) return { mood: 'plain', text: summarizeDrift(Object.values(drift.nodes)) ?? texts.summary };
  const compared = Object.values(drift.nodes).filter(({ kind }) => kind === 'compared').length;
  if (!texts || compared === 0) return { mood: 'plain', text: 'not compared with any files' };
  const total = state.nodes.ids.length;
  if (compared < total) return { mood: 'plain', text: `no drift found; ${compared} of ${total} nodes compared` };
  return { mood: 'healthy', text: 'no drift found' };
}

function describeRelease(state: ClusterState): Answer {
  const due = selectReleaseNotices(state).find(shouldShowNotice);
  if (!due) return { mood: 'plain', text: 'none is known to be due' };
  if (due.notices[0] === 'withdrawn') return { mood: 'warning', text: `${due.product} ${due.version} was withdrawn` };
  const news = due.patches > 0 ? `${due.latest} is available` : `${due.version} is no longer supported`;
  return { mood: 'plain', text: `${due.product} ${news}` };
}

/** Names the possible problem of row 2, without raising an alarm. */
function listSuspicionRows(state: ClusterState): readonly ClusterRow[] {
  const [finding] = state.round?.suspected.values() ?? [];
  if (!finding) return [];
  const where = finding.node === null ? '' : ` on ${selectNodeNameLookup(state)(finding.node)}`;
  const text = `seen once${where}: ${finding.text}`;
  return [{ key: keyLabel('health', 'h'), label: 'doctor', mood: 'unknown', text }];
}

/**
 * Says what has been read about each subject, and reads nothing itself.
 * @param backupAt - the time of the last etcd snapshot: null if there is none, and undefined if that is unknown
 */
export const listClusterRows = (
  state: ClusterState,
  drift: DriftState,
  backupAt: number | null | undefined,
): readonly ClusterRow[] => [
  { key: keyLabel('apps', 'p'), label: 'apps', ...describeApps(state) },
  ...listSuspicionRows(state),
  { key: keyLabel('health', 'h'), label: 'storage', ...describeStorage(state) },
  { key: keyLabel('etcd', 'e'), label: 'etcd', ...describeEtcd(state, backupAt) },
  { key: keyLabel('compare', 'c'), label: 'config', ...describeConfig(state, drift) },
  { key: keyLabel('upgrade', 'u'), label: 'upgrade', ...describeRelease(state) },
];
