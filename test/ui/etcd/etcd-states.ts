import type { ActionPlan, ActionRequest, ActionStep } from '../../../source/domain/actions/types.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import type { ActionsSource } from '../../../source/ui/core/data-sources.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import {
  denied,
  etcdStatusOf,
  homelabMembers,
  homelabNode,
  makeNode,
  member,
  memberId,
  ok,
  silentMember,
} from '../../helpers/nodes.ts';
import { fakeSources } from '../../helpers/sources.ts';
import { states } from '../../helpers/states.ts';

/** Nothing is heard of it any more. */
const silentNode = (name: Parameters<typeof silentMember>[0]): NodeRecord => silentMember(name, 12 * 60_000);

const intelAlarm = [{ memberId: memberId('intel'), alarm: 'NOSPACE' }];

/** States of etcd, each with what is typical of it. */
export const etcdStates = {
  healthy: clusterOf(homelabNodes),
  degraded: clusterOf([
    homelabNode('ryzen'),
    member('intel', { raftIndex: 1_282_249, raftAppliedIndex: 1_282_249, dbBytes: 2_100_000_000 }),
    silentNode('m1mac'),
  ]),
  'no quorum': clusterOf([
    member('ryzen', { leaderId: null, errors: ['etcdserver: no leader'] }),
    silentNode('intel'),
    silentNode('m1mac'),
  ]),
  alarm: clusterOf([
    homelabNode('ryzen'),
    member('intel', { alarms: intelAlarm }),
    member('m1mac', { alarms: intelAlarm }),
  ]),
  learner: clusterOf([homelabNode('ryzen'), homelabNode('intel'), member('m1mac', { learner: true })], {
    etcdMembers: ok(homelabMembers.map((one) => ({ ...one, learner: one.hostname === 'm1mac' }))),
  }),
  reader: clusterOf(
    homelabNodes.map((_, index) =>
      homelabNode((['ryzen', 'intel', 'm1mac'] as const)[index] ?? 'ryzen', { etcdStatus: denied }),
    ),
    { roles: ['os:reader'] },
  ),
  'read-only': clusterOf(homelabNodes, { readOnly: true }),
  empty: states.unread as ClusterState,
  'no node': states.empty as ClusterState,
  stale: clusterOf([silentNode('ryzen'), silentNode('intel'), silentNode('m1mac')]),
  'wide names': clusterOf(
    [
      makeNode('192.168.1.101', { hostname: '节点一号' }),
      makeNode('fd00:1234:5678:9abc:def0:1234:5678:9abc', {
        hostname: 'e\u0301toile-du-nord-avec-un-tres-long-nom',
        etcdMemberId: memberId('intel'),
        etcdStatus: {
          ...etcdStatusOf('intel'),
          errors: ['이더넷 etcdserver: 너무 많은 요청 too many requests'],
        },
      }),
    ],
    {
      etcdMembers: ok([
        {
          id: memberId('ryzen'),
          hostname: '节点一号',
          hosts: ['192.168.1.101'],
          clientHosts: [],
          learner: false,
        },
        {
          id: memberId('intel'),
          hostname: 'e\u0301toile-du-nord-avec-un-tres-long-nom',
          hosts: ['fd00:1234:5678:9abc:def0:1234:5678:9abc'],
          clientHosts: [],
          learner: false,
        },
      ]),
    },
  ),
  'a member that no node runs': clusterOf(homelabNodes.slice(0, 2)),
} as const satisfies Readonly<Record<string, ClusterState>>;

const wordsOf: Readonly<Record<ActionRequest['kind'], string>> = {
  service: 'is not asked for here',
  defragment: 'The database is rewritten without the gaps.',
  'forfeit leadership': 'Another member is elected.',
  disarm: 'All alarms are taken back.',
  'remove member': 'etcd forgets the member for good.',
  'delete node': 'is not asked for here',
  cordon: 'is not asked for here',
  drain: 'is not asked for here',
  'out of service': 'is out of service',
  'in service': 'is in service',
  'clean up': 'is not asked for here',
  uncordon: 'is not asked for here',
  'wipe etcd': 'is not asked for here',
  bootstrap: 'is not asked for here',
  'restore etcd': 'is not asked for here',
};

function stepFor(key: string, request: ActionRequest, blocked: readonly string[]): ActionStep {
  const command = {
    program: 'talosctl',
    command: ['etcd', request.kind],
    endpoint: '192.168.1.101',
    node: key,
  };
  const does = [wordsOf[request.kind]];
  return {
    key,
    address: key,
    about: null,
    name: key,
    command,
    machine: null,
    instead: null,
    does,
    blocked,
    warnings: [],
    word: 'it',
  };
}

export interface FakeActions extends ActionsSource {
  readonly begun: readonly ActionRequest[];
}

/** An engine that plans with a step for each address, and says so to what is begun. */
export function fakeActions(
  blocked: Partial<Record<ActionRequest['kind'], string>> = {},
  refusal: string | null = null,
): FakeActions {
  const begun: ActionRequest[] = [];
  const plan = (request: ActionRequest): ActionPlan => {
    const keys = request.kind === 'defragment' ? request.addresses : ['192.168.1.101'];
    const reason = blocked[request.kind];
    const steps = keys.map((key) => stepFor(key, request, reason === undefined ? [] : [reason]));
    return { request, title: request.kind, steps };
  };
  return {
    ...fakeSources().actions,
    plan,
    begun,
    begin(request) {
      begun.push(request);
      return refusal;
    },
  };
}
