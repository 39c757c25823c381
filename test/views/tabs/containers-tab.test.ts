import { describe, expect, it } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { Container, ContainerUsage } from '../../../source/domain/tabs/containers.ts';
import { parseAppPod } from '../../../source/kubernetes/apps/app-objects.ts';
import { readHostedContainers, readHostedMachines } from '../../../source/talosctl/parse/hosted.ts';
import { containersTab } from '../../../source/views/tabs/containers-tab.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { initialTabChoices } from '../../../source/views/tabs/tab.ts';
import { readHostedRecording } from '../../helpers/changing-talos.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';
import { isOfNewerLab, recordedVersions } from '../../helpers/recordings.ts';
import { notTold, type Readings, recordedReadings, reported, ryzen, sheetOf, sheetText } from '../../helpers/tabs.tsx';

describe.each(recordedVersions())('containers with talosctl %s', (version) => {
  it('are shown in three tables: Kubernetes, static pods and Talos', () => {
    expect(sheetText(sheetOf('containers', recordedReadings(version, 'containers')))).toMatchSnapshot();
  });

  it('show their current CPU usage', () => {
    const readings = recordedReadings(version, 'containers');
    const key = getReadingRequestKey('podStats');
    const before = (readings[key] && (getLastValue(readings[key].loaded) as readonly ContainerUsage[])) ?? [];
    const now = before.map((use) => ({ ...use, cpuSeconds: use.cpuSeconds + 2.5 }));
    const at = readings[key]?.at ?? 0;
    const later = { ...reported(now, at + 10_000), previous: { value: before, at } };
    const rows = sheetOf('containers', { ...readings, [key]: later }).sections[0]?.rows ?? [];
    expect(rows).toHaveLength(isOfNewerLab(version) ? 14 : 12);
    expect(rows.every(({ cells }) => cells[2] === '25.0 %')).toBe(true);
  });
});

describe('the pods of a node', () => {
  const row = (id: string): Container => {
    const isInPod = id.includes(':');
    const status = isInPod ? 'CONTAINER_RUNNING' : 'SANDBOX_READY';
    return { namespace: 'k8s.io', id, name: id, isInPod, image: '', pid: 1, status };
  };
  const mib = 2 ** 20;
  const uses = { 'a/db': 0, 'a/db:db:1': 100, 'a/web': 0, 'a/web:web:1': 200, 'a/web:proxy:2': 56 };
  const readings = {
    [getReadingRequestKey('pods')]: reported(Object.keys(uses).map(row)),
    [getReadingRequestKey('podStats')]: reported(
      Object.entries(uses).map(([id, size]) => ({ id, memoryBytes: size * mib, cpuSeconds: 1 })),
    ),
  };
  const report = (name: string, phase: string, status: object, nodeName = 'ryzen') =>
    parseAppPod({
      metadata: { namespace: 'a', name },
      spec: { nodeName, containers: [{ name, resources: { limits: { cpu: '500m', memory: '128Mi' } } }] },
      status: { phase, containerStatuses: [{ name, ...status }] },
    }) ?? expect.unreachable();
  const waiting = { state: { waiting: { reason: 'ContainerCreating' } } };
  const podReports = ok([
    report('db', 'Running', { restartCount: 4, lastState: { terminated: { reason: 'OOMKilled' } } }),
    report('new', 'Pending', waiting),
    report('elsewhere', 'Pending', waiting, 'intel'),
  ]);
  const podsOf = (options: object) =>
    (sheetOf('containers', readings, options).sections[0]?.rows ?? [])
      .filter(({ depth }) => !depth)
      .map(({ cells }) => cells.slice(0, -2).join(' | '));

  it('sum the usage of their containers, and can be sorted', () => {
    const choices = { ...initialTabChoices, containers: { sort: 'memory' } };
    expect(podsOf({ choices })).toEqual(['a/web | running | – | 256 MiB', 'a/db | running | – | 100 MiB']);
  });

  it('show limits, restarts and OOM kills, and include pods that never started', () => {
    expect(podsOf({ state: { ...clusterOf([homelabNode('ryzen')]), podReports } })).toEqual([
      'a/new | ▲ ContainerCreating | – | – | 128 MiB | 0',
      'a/db | running | – | 100 MiB | 128 MiB | ▲ OOMKilled 4',
      'a/web | running | – | 256 MiB | – | –',
    ]);
  });
});

describe('a container', () => {
  const container: Container = {
    namespace: 'k8s.io',
    id: 'default/web:web:123',
    name: 'default/web:web:123',
    isInPod: true,
    image: '',
    pid: null,
    status: 'CONTAINER_EXITED',
  };

  it('that has exited is marked as ended and counted in the summary', () => {
    const pod = {
      ...container,
      id: 'default/web',
      name: 'default/web',
      isInPod: false,
      status: 'SANDBOX_NOTREADY',
    };
    const sheet = sheetOf('containers', { [getReadingRequestKey('pods')]: reported([pod, container]) });
    // Those of Talos were not told: there are not none of them.
    expect(sheet.summary).toBe('1 pod, 1 container, 1 not running');
    expect(sheet.sections[0]?.rows.map(({ cells, tone }) => [cells[0], cells[1], tone])).toEqual([
      ['default/web', '▲ stopped', 'warning'],
      ['└─ web', '▲ ended', 'dim'],
    ]);
  });

  it('that cannot start flags its pod as running no container, even with a ready sandbox', () => {
    const pod = (name: string) => ({ ...container, id: name, name, isInPod: false, status: 'SANDBOX_READY' });
    const running = { ...container, id: 'a/b:b:1', name: 'a/b:b:1', status: 'CONTAINER_RUNNING' };
    const pods = [pod('a/b'), running, pod('default/web'), container, pod('kube-system/kube-apiserver-ryzen')];
    const rows = sheetOf('containers', { [getReadingRequestKey('pods')]: reported(pods) }).sections[0]?.rows ?? [];
    expect(rows.filter(({ depth }) => depth === 0).map(({ cells }) => cells.slice(0, 2))).toEqual([
      ['a/b', 'running'],
      ['default/web', '▲ no container is running'],
      ['kube-system/kube-apiserver-ryzen', '▲ no container is running'],
    ]);
  });

  it('for a static pod is expected only on a control plane', () => {
    const none = (role: 'controlplane' | 'worker') => {
      const node = { ...homelabNode('ryzen'), address: ryzen };
      const state = clusterOf([{ ...node, facts: { ...node.facts, machineType: ok(role) } }]);
      return sheetOf('containers', { [getReadingRequestKey('staticPods')]: reported([]) }, { state }).sections[1]?.none;
    };
    expect(none('controlplane')).toContain('has not reported any static pods');
    expect(none('worker')).toBe('no static pods');
  });

  it('that is not ready says why', () => {
    const unmet = ['not Ready: ContainersNotReady'];
    const staticPod = {
      id: 'kube-system/etcd',
      phase: 'Running',
      isReady: false,
      unmet,
      restarts: 3,
      images: [],
    };
    const rows = sheetOf('containers', { [getReadingRequestKey('staticPods')]: reported([staticPod]) }).sections[1]
      ?.rows;
    expect(rows?.[0]?.cells).toEqual([
      'kube-system/etcd',
      'Running',
      '▲ not ready',
      '3',
      'not Ready: ContainersNotReady',
    ]);
  });
});

describe('the containers and virtual machines that Talos runs itself', () => {
  const containers = reported(readHostedContainers(readHostedRecording('containerstatus')));
  const machines = reported(readHostedMachines(readHostedRecording('virtualmachinestatus')));
  const sheetWith = (hostedContainers: Readings[string], hostedMachines: Readings[string]) =>
    sheetOf('containers', {
      [getReadingRequestKey('hostedContainers')]: hostedContainers,
      [getReadingRequestKey('hostedMachines')]: hostedMachines,
    });

  it.each([
    ['v1.14.9', false],
    ['v1.15.0', true],
  ])('are read on Talos %s: %s', (talosVersion, isRead) => {
    const node = homelabNode('ryzen', { version: { talosVersion } as never });
    const parts = containersTab.readings(initialTabChoices, node).map(({ reading }) => reading);
    expect(parts.filter((reading) => reading.startsWith('hosted'))).toEqual(
      isRead ? ['hostedContainers', 'hostedMachines'] : [],
    );
  });

  it('come first, with the error of each that does not work', () => {
    const { summary, sections } = sheetWith(containers, machines);
    expect(summary).toContain('3 configured containers (2 not working), 2 virtual machines (1 not working)');
    expect(sections[0]?.rows.map(({ cells }) => [cells[0], cells[1], cells[3]])).toEqual([
      ['crasher', '▲ failed', 'task "crasher-1" failed: exit code 1'],
      ['noimage', '▲ backoff', expect.stringContaining('failed to pull image')],
      ['web', 'running', ''],
    ]);
    expect(sections[0]?.rows[0]?.details?.()).toContainEqual({
      label: 'last line',
      text: 'fatal: open /data/app.db: no such file or directory',
    });
    expect(sections[1]?.rows.map(({ cells }) => cells)).toEqual([
      ['firewall', 'running', ''],
      ['nas', '▲ error, stopped', 'disk "system" is not ready'],
    ]);
  });

  it('have no section if there are none, but have one if they cannot be read', () => {
    const keys = sheetWith(notTold('timeout', 'timed out'), reported([])).sections.map(({ key }) => key);
    expect(keys).toEqual(['hosted', 'pods', 'staticPods', 'talos']);
  });
});
