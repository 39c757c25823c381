import { expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../../source/domain/base/loaded.ts';
import { createEmptySurvey } from '../../../source/domain/preflight/survey.ts';
import { buildPlanInput } from '../../../source/state/preflight/plan-input.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { releases } from '../../helpers/releases.ts';
import { choices } from '../../helpers/upgrade.ts';

const survey = createEmptySurvey([{ path: 'talosctl', minor: null }]);

it('builds the plan input from the current cluster state', () => {
  const members = ok([{ nodeId: 'a', hostname: 'a', role: 'worker' as const, addresses: ['10.0.0.1'] }]);
  const input = buildPlanInput(clusterOf(homelabNodes, { members }), survey, choices, releases, readAt);
  expect(input).toMatchObject({
    now: readAt,
    clusterName: 'homelab',
    endpoint: '192.168.1.101',
    memberAddresses: [['10.0.0.1']],
    roles: ['os:admin'],
    readOnly: false,
    accessFailure: null,
    choices,
  });
  expect(input.nodes.map(({ address }) => address)).toEqual(['192.168.1.101', '192.168.1.102', '192.168.1.103']);
  expect(input.etcd.members).toHaveLength(3);
});

it('falls back to the context name and empty lists if the cluster is unread', () => {
  const accessFailure = { kind: 'no-route', message: 'no endpoint answers', hint: 'look at the network' } as const;
  const cluster = clusterOf([], { clusterName: loadingState, accessFailure, context: 'prod', roles: null });
  expect(buildPlanInput(cluster, survey, choices, releases, readAt)).toMatchObject({
    clusterName: 'prod',
    memberAddresses: [],
    nodes: [],
    roles: null,
    accessFailure,
  });
});

it('does not attribute a cordon left by an interrupted run to an administrator', () => {
  const kubernetes = { name: 'k8s-intel', ready: true, cordoned: true };
  const nodes = [homelabNode('ryzen'), homelabNode('intel', { kubernetes })];
  const addresses = nodes.map(({ address }) => address);
  const inputWith = (ownCordons: readonly string[]) =>
    buildPlanInput(clusterOf(nodes), { ...survey, ownCordons }, choices, releases, readAt);
  const cordons = ({ nodes: now }: ReturnType<typeof inputWith>) =>
    now.map(({ facts }) => getLastValue(facts.kubernetes)?.cordoned);
  expect(cordons(inputWith([]))).toEqual([false, true]);
  // That of ryzen is gone meanwhile.
  const input = inputWith(addresses);
  expect(cordons(input)).toEqual([false, false]);
  expect(input.survey.ownCordons).toEqual(addresses.slice(1));
});

it('treats a hanging machine as unresponsive after 5 s, long before its request times out', () => {
  const error = { kind: 'timeout', message: 'no response yet', hint: null } as const;
  const contactAfter = (since: number) => {
    const contact = { state: 'waiting', failures: 0, error, since } as const;
    const cluster = clusterOf([homelabNode('ryzen'), { ...homelabNode('intel'), contact }]);
    const { nodes } = buildPlanInput(cluster, survey, choices, releases, readAt);
    return nodes.map((node) => node.contact.failures);
  };
  expect(contactAfter(readAt - 4000)).toEqual([0, 0]);
  expect(contactAfter(readAt - 5000)).toEqual([0, 2]);
});
