import { expect, it } from 'vitest';
import type { Application, AppPod } from '../../../../source/domain/apps/types.ts';
import { getLastValue } from '../../../../source/domain/base/loaded.ts';
import { groupByRootCause } from '../../../../source/domain/doctor/causes/causes.ts';
import type { NetworkRoute } from '../../../../source/domain/tabs/network.ts';
import type { ClusterState } from '../../../../source/state/cluster.ts';
import { selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { selectNodeVerdict } from '../../../../source/state/problems.ts';
import { selectNodes } from '../../../../source/state/selectors.ts';
import { appKey, appPod } from '../../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../../helpers/doctor.ts';
import { mutingApp } from '../../../helpers/mutes.ts';
import { homelabNode, ok, readAt } from '../../../helpers/nodes.ts';

function diagnose(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState).groups;
}

const listChains = (wanted: Case) =>
  diagnose(wanted).map(({ cause, follows }) => [cause.name, ...follows.map(({ finding }) => finding.name)]);
const route = (link: string, metric: number) =>
  ({ destination: null, table: 'main', family: 'inet4', link, metric }) as NetworkRoute;
const nameServers = [{ address: '192.0.2.53:53', isHealthy: false }];

it.each([
  ['a missing default route', [], 'route'],
  ['the name servers, if there is a route', [route('eth0', 1)], 'dns'],
])('blames %s for a node that reaches nothing', (_, routes, cause) => {
  const status = getLastValue(homelabNode('ryzen').facts.machineStatus) ?? expect.unreachable();
  const unmetConditions = routes.length === 0 ? [{ name: 'network', reason: 'waiting on: connectivity' }] : [];
  const cluster = clusterOf([
    homelabNode('ryzen', { machineStatus: { ...status, ready: routes.length > 0, unmetConditions } }),
    ...homelabNodes.slice(1),
  ]);
  const chains = listChains({
    cluster,
    read: { ryzen: { routes, nameServers, timeStatus: { synced: false, syncDisabled: false } } },
  });
  expect(chains.map(([first]) => first)).toEqual([cause]);
});

it('accepts a healthy node without a default route', () => {
  expect(listChains({ read: { ryzen: { routes: [] } } })).toEqual([]);
});

const underPressure = (type: string) =>
  clusterOf(homelabNodes, {
    kubernetesNodes: ok([
      {
        name: 'ryzen',
        role: 'controlplane',
        ready: true,
        addresses: [addresses.ryzen],
        problems: [{ type, message: '', since: null }],
      },
    ]),
  });

it.each([
  ['1 node(s) had untolerated taint(s)', [['node-condition', 'application']]],
  ['3 Insufficient cpu', [['node-condition'], ['application']]],
])('lists a pod that waits because of "%s" as %j', (message, chains) => {
  const pod = {
    namespace: 'apps',
    object: 'Pod/web',
    reason: 'Unschedulable',
    message,
    at: readAt - 3_600_000,
    held: { state: 'Pending', node: '' },
  } as const;
  expect(listChains({ cluster: underPressure('DiskPressure'), warnings: ok([pod]) })).toEqual(chains);
});

it('shows a problem in the row of its node, until it ends or is muted', () => {
  const shown = underPressure('DiskPressure');
  const listRows = (state: ClusterState) =>
    selectNodes(state.nodes)
      .map((node) => selectNodeVerdict(state, node.address).health)
      .join();
  expect(
    [shown, { ...shown, mutedKinds: ['node-condition'] }, { ...shown, kubernetesNodes: ok([]) }].map(listRows),
  ).toEqual(['degraded,healthy,healthy', 'healthy,healthy,healthy', 'healthy,healthy,healthy']);
});

it('reports an application that is down without any event, and what its pods share', () => {
  const pods: readonly AppPod[] = ['web-1', 'web-2'].map((name) =>
    appPod(name, 'intel', { problem: 'not ready', image: 'web:2' }),
  );
  const app = {
    key: appKey('web'),
    state: 'down',
    since: readAt,
    reason: 'not ready',
    node: 'intel',
    hasProblem: true,
    pods,
    failures: [],
    services: [],
  } as unknown as Application;
  const cluster = { ...clusterOf(homelabNodes), apps: ok(new Map([[app.key, app]])) };
  expect(diagnose({ cluster })[0]?.cause).toMatchObject({
    text: 'apps/web is down: not ready',
    evidence: expect.arrayContaining([{ kind: 'scope', label: 'they share', text: 'the node intel; the image web:2' }]),
  });
  expect(diagnose({ cluster: { ...cluster, incidents: mutingApp(app.key) } })).toEqual([]);
  const getStart = (changedAt: number | null) => {
    const dated = { ...app, pods: app.pods.map((pod) => ({ ...pod, changedAt })) };
    return diagnose({ cluster: { ...cluster, apps: ok(new Map([[app.key, dated]])) } })[0]?.cause.since;
  };
  expect([getStart(readAt), getStart(null)]).toEqual([readAt, null]);
});

it('keeps the kubelet under its dead disk, even if an application has failed for longer', () => {
  const common = { node: 'a', severity: 'bad', text: '', next: '', opens: { tab: 'disks' } } as const;
  const chains = groupByRootCause([
    { ...common, name: 'disk', key: 'disk', since: readAt },
    { ...common, name: 'service', key: 'service:kubelet' },
    { ...common, name: 'application', key: 'app', node: null, concerns: ['a'], pods: [], since: 0 },
  ]);
  expect(chains.map(({ cause }) => cause.name)).toEqual(['disk']);
});
