import { formatTimeSince } from '../domain/base/age.ts';
import { formatBytes } from '../domain/base/bytes.ts';
import type { Answer } from '../domain/base/frame.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import { maxRaftLagEntries } from '../domain/cluster/etcd/etcd.ts';
import {
  type EtcdMemberHealth,
  type EtcdMemberView,
  getFragmentationRatio,
} from '../domain/cluster/etcd/etcd-members.ts';
import {
  allCorruptRemedy,
  catchUpRemedy,
  describeEtcd,
  etcdNotAllowedMessage,
  getAlarmRemedy,
  getClusterAlarmRemedy,
} from '../domain/cluster/etcd/etcd-text.ts';
import type { EtcdStatus } from '../domain/cluster/nodes/node.ts';
import { isNearDefaultQuota } from '../domain/doctor/etcd/etcd-space.ts';
import type { ClusterState } from '../state/cluster.ts';
import { selectEtcd, selectEtcdDoubt, selectMembers, selectNodes } from '../state/selectors.ts';
import { exitCodes } from '../text/errors.ts';
import { unknownText } from './format.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from './sheet.ts';
import type { Tone } from './tone.ts';
import type { CommandReport, ReportSection } from './view.ts';

/** The glyph, colour and label all convey the same status, so that each works without the others. */
const styleByMemberStatus: Readonly<Record<EtcdMemberHealth, readonly [glyph: string, tone: Tone]>> = {
  healthy: ['●', 'passed'],
  unhealthy: ['✖', 'blocked'],
  'not known': ['?', 'warning'],
  'not allowed': ['–', 'dim'],
  reading: ['…', 'dim'],
};

const percentText = (share: number): string => `${Math.round(share * 100)} %`;

export const hasAlarm = ({ health, alarms }: EtcdMemberView): boolean => health === 'healthy' && alarms.length > 0;

/** Returns e.g. "✖ does not respond, 12 min". `clock` is the cluster's coarse clock. */
function memberStateText(view: EtcdMemberView, clock: number): string {
  const { health, label, silentSince, alarms } = view;
  const age = silentSince === null || health === 'healthy' ? '' : `, ${formatTimeSince(silentSince, clock)}`;
  if (hasAlarm(view)) return `▲ alarm ${alarms.join(', ')}`;
  return `${styleByMemberStatus[health][0]} ${label ?? 'healthy'}${age}`;
}

function dbInUseText(status: EtcdStatus): string {
  if (status.inUseBytes === null) return unknownText;
  const fragmentation = getFragmentationRatio(status);
  return `${formatBytes(status.inUseBytes)}${fragmentation === null ? '' : ` (${percentText(1 - fragmentation)})`}`;
}

export const fragmentationColumn: SheetColumn = { title: 'FRAG', align: 'right', dropOrder: 2 };

export const raftColumns: readonly SheetColumn[] = [
  { title: 'LAG', align: 'right', dropOrder: 3 },
  { title: 'TERM', align: 'right', dropOrder: 6 },
];

const memberColumns: readonly SheetColumn[] = [
  { title: 'MEMBER', max: 24, isName: true },
  { title: 'NODE', dropOrder: 8 },
  { title: 'ROLE' },
  { title: 'STATE', grows: true, min: 42, hasTone: true },
  { title: 'DB SIZE', align: 'right', dropOrder: 1 },
  { title: 'IN USE', align: 'right', dropOrder: 5 },
  fragmentationColumn,
  ...raftColumns,
  { title: 'ETCD', dropOrder: 7 },
];

function memberCells(view: EtcdMemberView, clock: number): readonly string[] {
  const { name, address, role, status, lag } = view;
  const fragmentation = status && getFragmentationRatio(status);
  return [
    name,
    address ?? unknownText,
    role ?? unknownText,
    memberStateText(view, clock),
    status && status.dbBytes !== null ? formatBytes(status.dbBytes) : unknownText,
    status ? dbInUseText(status) : unknownText,
    fragmentation === null ? unknownText : percentText(fragmentation),
    lag === null ? unknownText : String(lag),
    status ? String(status.raftTerm) : unknownText,
    status?.protocolVersion ?? unknownText,
  ];
}

const getUnusedBytes = ({ dbBytes, inUseBytes }: EtcdStatus): number | null =>
  dbBytes === null || inUseBytes === null ? null : dbBytes - inUseBytes;

function unusedSpaceText(status: EtcdStatus): string | null {
  const bytes = getUnusedBytes(status);
  return bytes === null ? null : `about ${formatBytes(bytes)}, which defragmenting frees`;
}

const minBytesWorthFreeing = 100_000_000;

export const isWorthDefragmenting = ({ status, alarms }: EtcdMemberView): boolean =>
  alarms.includes('NOSPACE') || ((status && getUnusedBytes(status)) ?? 0) >= minBytesWorthFreeing;

function raftStatusText({ raftTerm, raftIndex, raftAppliedIndex }: EtcdStatus, lag: number | null): string {
  const index = raftIndex === null ? '' : `, index ${raftIndex}`;
  const behind = !lag ? '' : `, ${lag} behind`;
  return `term ${raftTerm}${index}, applied ${raftAppliedIndex}${behind}`;
}

function versionText({ protocolVersion, storageVersion }: EtcdStatus): string | null {
  if (protocolVersion === null || storageVersion === null) return protocolVersion;
  return `${protocolVersion}, storage ${storageVersion}`;
}

const isCatchingUp = ({ health, lag, silentSince }: EtcdMemberView): boolean =>
  health === 'unhealthy' && silentSince === null && lag !== null && lag > maxRaftLagEntries;

function memberProblemDetails(
  view: EtcdMemberView,
  clock: number,
  all: readonly EtcdMemberView[],
): readonly DetailLine[] {
  const { health, reason, status, alarms } = view;
  const getAdvice = (alarm: string): string =>
    alarm === 'CORRUPT' && all.every((member) => member.alarms.includes(alarm))
      ? allCorruptRemedy
      : getAlarmRemedy(alarm);
  const others = status?.errors.filter((error) => error !== reason) ?? [];
  const [, tone] = styleByMemberStatus[health];
  const textDetail = (text: string, lineTone: Tone = 'plain'): DetailLine => ({
    label: null,
    text,
    tone: lineTone,
  });
  return [
    ...(health === 'not allowed' ? [textDetail(`– ${etcdNotAllowedMessage}`)] : []),
    ...(health === 'healthy' || health === 'not allowed' ? [] : [textDetail(memberStateText(view, clock), tone)]),
    ...(isCatchingUp(view)
      ? [
          { label: 'behind by', text: `${view.lag} entries` },
          { label: 'what to do', text: catchUpRemedy },
        ]
      : []),
    ...others.map((error) => textDetail(`✖ ${error}`, 'blocked')),
    // The row names the alarms of a member that is otherwise healthy.
    ...(hasAlarm(view) ? [] : alarms.map((alarm) => textDetail(`▲ alarm ${alarm}`, 'warning'))),
    ...alarms.map((alarm) => ({ label: 'what to do', text: getAdvice(alarm) })),
  ];
}

function memberDetails(view: EtcdMemberView, clock: number, all: readonly EtcdMemberView[]): readonly DetailLine[] {
  const { id, status, lag, peerHosts, clientHosts } = view;
  const facts: readonly (readonly [string, string | null])[] = [
    ['member id', id],
    ['unused', status && unusedSpaceText(status)],
    ['raft', status && raftStatusText(status, lag)],
    ['etcd', status && versionText(status)],
    ['peers', peerHosts.join(', ') || null],
    ['clients', clientHosts.join(', ') || null],
  ];
  // One full member stops the writes of all, so each shows the remedy.
  const isAnotherFull =
    !view.alarms.includes('NOSPACE') && all.some((member) => hasAlarm(member) && member.alarms.includes('NOSPACE'));
  return [
    ...memberProblemDetails(view, clock, all),
    ...(isAnotherFull ? [{ label: 'what to do', text: getAlarmRemedy('NOSPACE') }] : []),
    ...facts.flatMap(([label, text]) =>
      text === null ? [] : [{ label, text, isMinor: label !== 'unused' || !isWorthDefragmenting(view) }],
    ),
  ];
}

/** @param ownAddress - the address of the node whose tab shows the section */
export function memberStatusSection(
  members: readonly EtcdMemberView[],
  clock: number,
  ownAddress?: string,
): SheetSection {
  const toRow = (view: EtcdMemberView): SheetRow => {
    const [name = '', ...others] = memberCells(view, clock);
    return {
      key: view.key,
      cells: [view.address === ownAddress ? `${name} (this node)` : name, ...others],
      tone: hasAlarm(view) ? 'warning' : styleByMemberStatus[view.health][1],
      ...(view.silentSince === null ? {} : { isOld: true }),
      details: () => memberDetails(view, clock, members),
    };
  };
  return { key: 'status', columns: memberColumns, rows: members.map(toRow) };
}

/** The command lists all figures. The screen leaves out those that another column or a member's details give. */
export function withoutColumns(section: SheetSection, hidden: readonly SheetColumn[]): SheetSection {
  const isShown = section.columns.map((column) => !hidden.includes(column));
  return {
    ...section,
    columns: section.columns.filter((_, index) => isShown[index]),
    rows: section.rows.map((row) => ({ ...row, cells: row.cells.filter((_, index) => isShown[index]) })),
  };
}

const buildReportSection = (
  key: string,
  titles: readonly string[],
  rows: readonly (readonly string[])[],
): ReportSection => ({
  key,
  columns: titles.map((title) => ({ title })),
  rows: rows.map((cells, at) => ({ key: String(at), cells })),
});

function memberListSection(members: readonly EtcdMemberView[]): ReportSection {
  return buildReportSection(
    'members',
    ['MEMBER ID', 'MEMBER', 'ROLE', 'PEERS', 'CLIENTS'],
    members.map(({ id, name, role, peerHosts, clientHosts }) => [
      id ?? unknownText,
      name,
      role ?? unknownText,
      peerHosts.join(',') || unknownText,
      clientHosts.join(',') || unknownText,
    ]),
  );
}

function alarmListSection(cluster: ClusterState, members: readonly EtcdMemberView[]): ReportSection {
  const etcd = selectEtcd(cluster);
  const { alarms } = etcd;
  const rows = (alarms ?? []).map(({ memberId, alarm }) => [
    memberId,
    members.find(({ id }) => id === memberId)?.name ?? unknownText,
    alarm,
  ]);
  const advice = alarms?.map((alarm) => `→ ${alarm.alarm}: ${getClusterAlarmRemedy(alarm, etcd)}`);
  return {
    ...buildReportSection('alarms', ['MEMBER ID', 'MEMBER', 'ALARM'], rows),
    none: alarms === null ? 'alarms: unknown' : 'no alarms',
    footnotes: [...new Set(advice)],
    isAlone: true,
  };
}

export type QuotaState = 'low' | 'unchecked' | 'fine';

type QuotaJudge = (cluster: ClusterState) => QuotaState;

/** Only the doctor reads etcd's quota. */
export const judgeUnreadQuota: QuotaJudge = ({ nodes }) =>
  selectNodes(nodes).some(isNearDefaultQuota) ? 'unchecked' : 'fine';

/** Members with an alarm still count as healthy, so the alarm replaces their count. Only a lost quorum is worse. */
export function getEtcdVerdict(cluster: ClusterState, judgeQuota: QuotaJudge): Answer {
  const etcd = selectEtcd(cluster);
  const status = describeEtcd(etcd, selectEtcdDoubt(cluster));
  const alarms = new Set([
    ...(etcd.alarms ?? []).map(({ alarm }) => alarm),
    ...selectMembers(cluster).flatMap((member) => (hasAlarm(member) ? member.alarms : [])),
  ]);
  if (alarms.size === 0 && status.mood === 'done') {
    const quota = judgeQuota(cluster);
    if (quota === 'low') return { text: `low on space; ${status.text}`, mood: 'warning' };
    if (quota === 'unchecked') return { text: `quota not checked; ${status.text}`, mood: 'unknown' };
  }
  if (alarms.size === 0 || !etcd.quorum?.held) return status;
  const effect = alarms.has('NOSPACE') || alarms.has('CORRUPT') ? ', so Kubernetes cannot write' : '';
  return { text: `alarm ${[...alarms].join(' and ')}${effect}`, mood: 'failure' };
}

export const unreadMemberListText = 'member list not readable; there may be more members';

function memberToJson(view: EtcdMemberView, now: number): object {
  const { id, name, address, role, health, reason, status, silentSince, lag } = view;
  const fragmentation = status && getFragmentationRatio(status);
  return {
    id,
    name,
    node: address,
    role,
    state: health,
    reason,
    dbBytes: status?.dbBytes ?? null,
    inUseBytes: status?.inUseBytes ?? null,
    fragmentation: fragmentation === null ? null : Math.round(fragmentation * 10_000) / 10_000,
    raftTerm: status?.raftTerm ?? null,
    raftIndex: status?.raftIndex ?? null,
    raftAppliedIndex: status?.raftAppliedIndex ?? null,
    lag,
    protocolVersion: status?.protocolVersion ?? null,
    storageVersion: status?.storageVersion ?? null,
    peerHosts: view.peerHosts,
    clientHosts: view.clientHosts,
    errors: status?.errors ?? null,
    alarms: view.alarms,
    silentMs: silentSince === null ? null : Math.max(0, now - silentSince),
  };
}

function etcdToJson(cluster: ClusterState, now: number): object {
  const { leaderId, alarms, quorum, ...etcd } = selectEtcd(cluster);
  const members = selectMembers(cluster);
  const findAddress = (memberId: string) => members.find(({ id }) => id === memberId)?.address ?? null;
  return {
    cluster: getLastValue(cluster.clusterName),
    context: cluster.context,
    etcd: {
      members: etcd.memberCount,
      healthy: etcd.healthyVoters,
      learners: etcd.learners,
      quorum: quorum?.needed ?? null,
      hasQuorum: quorum?.held ?? null,
      tolerates: quorum?.tolerates ?? null,
      leader: leaderId && { memberId: leaderId, node: findAddress(leaderId) },
      alarms: alarms?.map(({ memberId, alarm }) => ({ memberId, node: findAddress(memberId), alarm })) ?? null,
      notAllowed: etcd.notAllowed,
      error: etcd.error,
    },
    members: members.map((view) => memberToJson(view, now)),
  };
}

export const createEtcdReport = (judgeQuota: QuotaJudge): CommandReport => ({
  head({ cluster }) {
    const { notAllowed, list } = selectEtcd(cluster);
    const leader = selectMembers(cluster).find(({ role }) => role === 'leader');
    return [
      `etcd of ${getLastValue(cluster.clusterName) ?? cluster.context}: ${getEtcdVerdict(cluster, judgeQuota).text}`,
      `leader: ${leader?.name ?? 'unknown'}`,
      ...(notAllowed ? [etcdNotAllowedMessage] : []),
      ...(list === 'failed' ? [unreadMemberListText] : []),
    ];
  },
  warnings: ({ cluster }) =>
    selectMembers(cluster).flatMap(({ name, health, reason }) =>
      health === 'healthy' || selectEtcd(cluster).notAllowed ? [] : `${name}: ${reason ?? health}`,
    ),
  sections({ cluster, now }) {
    const members = selectMembers(cluster);
    return [memberStatusSection(members, now), memberListSection(members), alarmListSection(cluster, members)];
  },
  json: ({ cluster, now }) => etcdToJson(cluster, now),
  exitCode({ cluster }) {
    const hasStatus = selectMembers(cluster).some(({ status }) => status !== null);
    if (getLastValue(cluster.etcdMembers) === null && !hasStatus) return exitCodes.nothingRead;
    return describeEtcd(selectEtcd(cluster)).mood === 'done' ? exitCodes.healthy : exitCodes.notHealthy;
  },
});
