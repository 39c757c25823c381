import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Application } from '../../../source/domain/apps/types.ts';
import { minuteMs } from '../../../source/domain/base/duration.ts';
import type { ReadingValues } from '../../../source/domain/base/freshness.ts';
import type { NetworkRoute } from '../../../source/domain/tabs/network.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { getReadingDefinition } from '../../../source/talosctl/readings/table.ts';
import { appKey, appPod } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { type Case, doctorInput } from '../../helpers/doctor.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';

function readRecorded<Name extends keyof ReadingValues>(
  scenario: string,
  name: Name,
  node: string,
  edit = (text: string) => text,
) {
  const part = getReadingDefinition(name);
  const { command, parse } = 'reader' in part ? part.reader([]) : expect.unreachable();
  const file = `${command.slice(0, 2).join('-')}-n-${node}${command[0] === 'get' ? '-o-json' : ''}.json`;
  const { stdout } = JSON.parse(
    readFileSync(new URL(`../../fixtures/real-workers/${scenario}/${file}`, import.meta.url), 'utf8'),
  );
  return parse(edit(stdout), [node], () => true, 0).values.get(node) as ReadingValues[Name];
}

function diagnose(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState);
}

const listCauses = (wanted: Case) => diagnose(wanted).groups.map(({ cause }) => cause);
const nameServers = readRecorded('name-server-silent-after-lookups', 'nameServers', '10.5.0.22');

it('a full /var is one problem, although Talos’ overlays show its numbers', () => {
  const mounts = readRecorded('healthy', 'mounts', '10.5.0.21', (text) => text.replaceAll('3.33%', '96.0%'));
  expect(listCauses({ read: { intel: { mounts } } }).map(({ key }) => key)).toEqual(['full:/var']);
});

it('a silent name server has no start time', () => {
  expect(listCauses({ read: { intel: { nameServers } } }).map(({ name, since = null }) => [name, since])).toEqual([
    ['dns', null],
  ]);
});

describe('a node that waits for connectivity', () => {
  const machineStatus = readRecorded('no-default-route', 'machineStatus', '10.5.0.22');
  const routes = readRecorded('no-default-route', 'routes', '10.5.0.22');
  const cluster = clusterOf([homelabNodes[0], homelabNode('intel', { machineStatus }), homelabNodes[2]]);

  it('lacks its default route, which explains its name servers', () => {
    expect(listCauses({ cluster, read: { intel: { routes, nameServers, probes: [] } } }).map(({ key }) => key)).toEqual(
      ['route'],
    );
  });

  it('has a failing probe, if it has probes', () => {
    const probes = [
      { id: 'tcp:proxy:3128', error: 'connection refused' },
      { id: 'tcp:mirror:443', error: null },
    ];
    expect(listCauses({ cluster, read: { intel: { routes, probes } } }).map(({ key }) => key)).toEqual([
      'probe:tcp:proxy:3128',
    ]);
  });
});

it('a multipath default route is not blamed for silent name servers', () => {
  const recorded = readRecorded('healthy', 'routes', '10.5.0.22');
  const usual = recorded.find(({ destination, table }) => destination === null && table === 'main') as NetworkRoute;
  const routes = [{ ...usual, link: null, metric: 20 }, ...recorded];
  const addresses = [
    { address: '192.168.1.102/24', link: String(usual.link), family: 'inet4', scope: 'global', flags: [] },
  ];
  expect(listCauses({ read: { intel: { routes, nameServers, addresses } } }).map(({ name }) => name)).toEqual(['dns']);
});

it('a spare card without carrier does not explain silent name servers', () => {
  const links = readRecorded('spare-link-no-carrier', 'links', '10.5.0.21');
  const addresses = readRecorded('spare-link-no-carrier', 'addresses', '10.5.0.21', (text) =>
    text.replaceAll('10.5.0.21/', '192.168.1.102/'),
  );
  const kernelLog = [
    `kern: crit: [${new Date(readAt).toISOString()}]: virtio_net virtio1 enp0s3: NETDEV WATCHDOG: CPU: 0: transmit queue 0 timed out 243056 ms`,
  ];
  expect(
    listCauses({ read: { intel: { links, addresses, kernelLog, nameServers } } }).map(({ name }) => name),
  ).toContain('dns');
});

describe('kills at a pod’s memory limit', () => {
  const uid = '49e2359e-8527-4690-be76-c86aef30b99f';
  const line = (minutes: number, text: string) =>
    `kern: err: [${new Date(readAt - minutes * minuteMs).toISOString()}]: ${text}`;
  const kill = (minutes: number) => [
    line(
      minutes,
      `oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=/kubepods/burstable/pod${uid},task=app,pid=1290,uid=0`,
    ),
    line(minutes, 'Memory cgroup out of memory: Killed process 1290 (app) total-vm:25744kB'),
  ];

  function examine(lastMinutes: number, podUid: string | null) {
    const app = {
      key: appKey('search'),
      state: 'up',
      pods: [appPod('search', 'intel', { uid: podUid ?? '' })],
    } as unknown as Application;
    const cluster = clusterOf(homelabNodes, podUid === null ? {} : { apps: ok(new Map([[app.key, app]])) });
    return listCauses({
      cluster,
      read: { intel: { kernelLog: [2, 1, 0].flatMap((more) => kill(lastMinutes + more)) } },
    });
  }

  it('name the pod', () => {
    expect(examine(4, uid).map(({ text }) => text)).toEqual([expect.stringContaining('apps/search')]);
  });

  it('are over soon after the pod is gone', () => {
    expect([examine(1, 'other').length, examine(4, 'other').length]).toEqual([1, 0]);
  });

  it('stay while the pods are unknown', () => {
    expect(examine(4, null)).toHaveLength(1);
  });
});
