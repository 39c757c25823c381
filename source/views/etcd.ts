import type { ActionRequest } from '../domain/actions/types.ts';
import { capitalize } from '../domain/base/count-text.ts';
import type { Answer } from '../domain/base/frame.ts';
import { type EtcdMemberView, pickMemberToQuery } from '../domain/cluster/etcd/etcd-members.ts';
import { describeEtcd, formatAlarmTarget } from '../domain/cluster/etcd/etcd-text.ts';
import { getNodeRole } from '../domain/cluster/nodes/node.ts';
import { listChainFindings } from '../domain/doctor/confirmation.ts';
import { findEtcdQuota, isNearDefaultQuota } from '../domain/doctor/etcd/etcd-space.ts';
import type { ClusterState } from '../state/cluster.ts';
import { selectFullDiagnosis, toFullDoctorInput } from '../state/findings.ts';
import { selectEtcd, selectEtcdDoubt, selectMembers } from '../state/selectors.ts';
import {
  createEtcdReport,
  fragmentationColumn,
  getEtcdVerdict,
  hasAlarm,
  isWorthDefragmenting,
  judgeUnreadQuota,
  memberStatusSection,
  type QuotaState,
  raftColumns,
  unreadMemberListText,
  withoutColumns,
} from './etcd-report.ts';
import type { DetailLine } from './sheet.ts';
import type { TabDefinition } from './tabs/tab.ts';
import type { CommandReport, ViewDefinition } from './view.ts';

/** The page shows the size, so it does not wait for a second round to confirm the warning. */
function findQuotaWarning(cluster: ClusterState) {
  const chains = cluster.round ? selectFullDiagnosis(cluster, cluster.round.readings).chains : [];
  return chains.flatMap(listChainFindings).find(({ name }) => name === 'etcd-space');
}

/** A large database is only fine once it is known to have a larger quota. */
function judgeQuota(cluster: ClusterState): QuotaState {
  if (findQuotaWarning(cluster)) return 'low';
  const unread = judgeUnreadQuota(cluster);
  if (unread === 'fine' || !cluster.round) return unread;
  const isInDoubt = toFullDoctorInput(cluster, cluster.round.readings).diagnosedNodes.some(
    (diagnosed) => isNearDefaultQuota(diagnosed.node) && findEtcdQuota(diagnosed) === null,
  );
  return isInDoubt ? 'unchecked' : 'fine';
}

const getVerdict = (cluster: ClusterState): Answer => getEtcdVerdict(cluster, judgeQuota);

/** The page's verdict then gives the warning itself. */
const isQuotaTheOnlyProblem = (cluster: ClusterState): boolean =>
  describeEtcd(selectEtcd(cluster), selectEtcdDoubt(cluster)).mood === 'done' && getVerdict(cluster).mood === 'warning';

function buildQuotaRemarks(cluster: ClusterState): readonly DetailLine[] {
  const warning = findQuotaWarning(cluster);
  if (!warning) return [];
  const advice = { label: null, text: `→ ${warning.next}` };
  return isQuotaTheOnlyProblem(cluster) ? [advice] : [{ label: null, text: warning.text, tone: 'warning' }, advice];
}

/** Summarizes a missing leader, the alarms that no row shows, and any read errors in one line. */
function buildSummaryRemarks(cluster: ClusterState): readonly DetailLine[] {
  const etcd = selectEtcd(cluster);
  if (etcd.notAllowed) return [{ label: null, text: 'only the member list is available', tone: 'dim' }];
  const members = selectMembers(cluster);
  const leader = members.find(({ role }) => role === 'leader');
  const alarms = (etcd.alarms ?? []).flatMap((alarm) => {
    const member = members.find(({ id }) => id === alarm.memberId);
    return member && hasAlarm(member) ? [] : `${alarm.alarm} ${formatAlarmTarget(alarm, member?.name)}`;
  });
  const hasAlarms = Boolean(etcd.alarms?.length) || members.some((member) => member.alarms.length > 0);
  const phrases = [
    ...(leader ? [] : ['leader unknown']),
    ...(leader && leader.silentSince !== null ? [`${leader.name} was leader when last seen`] : []),
    ...(etcd.alarms === null ? ['alarms unknown'] : []),
    ...(etcd.alarms !== null && !hasAlarms ? ['no alarms'] : []),
    ...(alarms.length > 0 ? [`alarms: ${alarms.join(', ')}`] : []),
    ...(etcd.list === 'failed' ? [unreadMemberListText] : []),
  ];
  const isGood = leader !== undefined && !hasAlarms && etcd.list !== 'failed';
  return phrases.length === 0 ? [] : [{ label: null, text: phrases.join(' · '), tone: isGood ? 'plain' : 'warning' }];
}

function buildDefragmentAllRequest(cluster: ClusterState): ActionRequest | string {
  const { etcdMembers } = cluster;
  // A dead machine keeps its member id even after its member is removed, so the id is checked against the member list.
  const isMember = (id: string | null): boolean =>
    id !== null && (etcdMembers.status !== 'ok' || etcdMembers.value.some((member) => member.id === id));
  const addresses = selectMembers(cluster).flatMap(({ id, address, role }) =>
    // etcd refuses to defragment a learner.
    isMember(id) && role !== 'learner' ? (address ?? []) : [],
  );
  return addresses.length === 0 ? etcdView.none : { kind: 'defragment', addresses };
}

/** Builds a request to the member's node, or returns an error text if that node is unknown. */
function buildMemberRequest(
  { name, address }: EtcdMemberView,
  build: (address: string) => ActionRequest,
): ActionRequest | string {
  return address === null ? `the node of ${name} is unknown` : build(address);
}

function buildHandOverRequest(view: EtcdMemberView, cluster: ClusterState): ActionRequest | string {
  if (view.role === 'leader') return buildMemberRequest(view, (address) => ({ kind: 'forfeit leadership', address }));
  const leader = selectMembers(cluster).find(({ role }) => role === 'leader');
  return `${view.name} is not the leader; ${leader ? `${leader.name} is` : 'the leader is unknown'}`;
}

export const etcdView: ViewDefinition<EtcdMemberView> & CommandReport = {
  title: 'etcd',
  key: 'e',
  keyName: 'etcd',
  description: 'open etcd: members, databases, alarms, snapshots and maintenance',
  searchNames: ['etcd', 'members', 'quorum'],
  refresh: 'refresh now',
  rows: ({ cluster }) => selectMembers(cluster),
  getKey: ({ key }) => key,
  getNodes: ({ address }) => (address === null ? [] : [address]),
  getTitle: ({ name }) => name,
  none: 'no etcd members found yet',
  waiting: () => [{ label: null, text: 'Waiting for etcd status from a control plane.', tone: 'dim' }],
  verdict({ cluster }) {
    const warning = isQuotaTheOnlyProblem(cluster) && findQuotaWarning(cluster);
    if (warning) return { mood: 'warning', text: `${capitalize(warning.text)}.` };
    const { mood, text } = getVerdict(cluster);
    return { mood, text: `etcd: ${text}.` };
  },
  remarks: ({ cluster }) => [...buildQuotaRemarks(cluster), ...buildSummaryRemarks(cluster)],
  table: ({ cluster, now }) =>
    withoutColumns(memberStatusSection(selectMembers(cluster), now), [fragmentationColumn, ...raftColumns]),
  ...createEtcdReport(judgeQuota),
  actions: [
    {
      key: 'f',
      name: 'defragment',
      footer: 'defragment',
      goal: (view) => (isWorthDefragmenting(view) ? `defragment ${view.name}` : null),
      description: 'defragment this member',
      needs: 'etcd defragment',
      request: (view) => buildMemberRequest(view, (address) => ({ kind: 'defragment', addresses: [address] })),
    },
    {
      key: 'A',
      name: 'defragment-all',
      footer: 'all',
      goal: (_, cluster) => (selectMembers(cluster).some(isWorthDefragmenting) ? 'defragment all members' : null),
      description: 'defragment all members, one at a time, the leader last',
      needs: 'etcd defragment',
      request: (_, cluster) => buildDefragmentAllRequest(cluster),
    },
    {
      key: 'o',
      name: 'hand-over',
      footer: 'hand over',
      goal: ({ health }) => (health === 'healthy' ? null : 'hand over leadership'),
      description: 'move leadership to another member',
      searchNames: ['move leader', 'leader', 'leadership', 'forfeit', 'forfeit-leadership'],
      needs: 'etcd forfeit leadership',
      request: buildHandOverRequest,
    },
    {
      key: 'm',
      name: 'disarm',
      footer: 'disarm',
      goal: () => 'disarm the alarms',
      description: 'disarm the alarms',
      searchNames: ['disarm', 'alarm'],
      isRemedy: true,
      needs: 'etcd disarm',
      request(view, cluster) {
        const address = pickMemberToQuery(selectMembers(cluster), view)?.address ?? null;
        return address === null ? 'no etcd member responds' : { kind: 'disarm', address };
      },
    },
    {
      key: 'x',
      name: 'remove-member',
      footer: 'remove',
      goal: () => 'remove this dead member',
      description: 'remove a dead member from etcd',
      needs: 'etcd remove member',
      request: ({ id, name }) =>
        id === null ? `${name} is not an etcd member` : { kind: 'remove member', memberId: id },
    },
  ],
  log: 'etcd',
  tab: 'etcd',
};

/** This tab shows the etcd members on a node's screen, with that node's member first. */
export const etcdTab: TabDefinition = {
  everyMs: null,
  readings: () => [],
  live: () => [
    ['etcd', 'members'],
    ['etcd', 'status'],
  ],
  sheet({ node, cluster }) {
    const members = selectMembers(cluster).toSorted(
      (a, b) => Number(b.address === node.address) - Number(a.address === node.address),
    );
    const { text } = getVerdict(cluster);
    const section = withoutColumns(memberStatusSection(members, cluster.clock, node.address), [fragmentationColumn]);
    return {
      summary: getNodeRole(node) === 'worker' ? `workers do not run etcd; ${text}` : text,
      sections: [{ ...section, none: 'waiting for etcd status from a control plane' }],
      notes: [],
    };
  },
};
