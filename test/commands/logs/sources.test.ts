import { beforeEach, describe, expect, it, vi } from 'vitest';
import { readArguments } from '../../../source/commands/all.ts';
import type { LogsConnection, SelectingConnection } from '../../../source/commands/logs/cluster.ts';
import type { LogsRequest } from '../../../source/commands/logs/command.ts';
import { parseLogsQuery } from '../../../source/commands/logs/query.ts';
import { resolveLogSources } from '../../../source/commands/logs/sources.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { getLogSourceKey } from '../../../source/domain/logs/source.ts';
import { parseContainerHistories } from '../../../source/kubernetes/apps/container-history.ts';
import { formatGoTable } from '../../../source/simulator/output/go-format.ts';
import { createFailoverChannel } from '../../../source/state/reader/channel.ts';
import { createEndpointSelector } from '../../../source/state/reader/endpoints.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import type { TalosctlRunner } from '../../../source/talosctl/runner.ts';

type Role = NodeRecord['announced']['role'];

const podsOf: Readonly<Record<string, readonly string[]>> = {
  a: ['kube-system/kube-apiserver-a:kube-apiserver:11', 'kube-system/kube-proxy-x1:kube-proxy:22'],
  d: ['shop/notes:main:10', 'shop/wiki:proxy:20'],
  c: ['shop/cart:main:77'],
  b: ['kube-system/kube-proxy-x2:kube-proxy:33', 'default/apiserver-test:web:44', 'default/kube-system:web:55'],
};

const exited = ['shop/notes:setup:11', 'shop/wiki:setup:21', 'shop/wiki:setup:22', 'shop/wiki:main:23'];

/** As `containers -k` prints it. */
function listRows(node: string): string[][] {
  const rows = (podsOf[node] ?? []).map((id) => [node, 'k8s.io', `└─ ${id}`, 'image', '12', 'CONTAINER_RUNNING']);
  if (node === 'c') rows.push([node, 'k8s.io', '└─ shop/cart:main:66', 'image', '0', 'CONTAINER_EXITED']);
  for (const id of node === 'd' ? exited : [])
    rows.push([node, 'k8s.io', `└─ ${id}`, 'image', '0', 'CONTAINER_EXITED']);
  return rows;
}

const foldersOfD: Readonly<Record<string, string>> = {
  '/var/log/pods': 'shop_report-29123456-fffff_uid',
  '/var/log/pods/shop_report-29123456-fffff_uid': 'main',
};

/** As `list -l` prints it. */
function formatFolder(nodes: readonly string[], path: string): string {
  const names = nodes.includes('d') && foldersOfD[path] ? ['.', foldersOfD[path]] : [];
  const rows = names.map((name) => ['d', 'drwxr-xr-x', '0', '0', '4096', 'Dec 18 01:33:30', name]);
  return formatGoTable([['NODE', 'MODE', 'UID', 'GID', 'SIZE(B)', 'LASTMOD', 'NAME'], ...rows]);
}

const runner: TalosctlRunner = {
  async run({ nodes, command }) {
    const stdout =
      command[0] === 'list'
        ? formatFolder(nodes, command.at(-1) ?? '')
        : formatGoTable([['NODE', 'NAMESPACE', 'ID', 'IMAGE', 'PID', 'STATUS'], ...nodes.flatMap(listRows)]);
    return { stdout, stderr: '', exitCode: 0, durationMs: 1, failure: null };
  },
  follow: () => Promise.reject(new Error('nothing is followed')),
  stop: () => Promise.resolve(),
};
const client = createTalosClient(runner);
const channel = createFailoverChannel(client, createEndpointSelector(['a']), {
  onAnswer: () => {},
  onFailure: () => {},
});
const readContainerHistories = vi.fn<LogsConnection['readContainerHistories']>();
const readPods = vi.fn<SelectingConnection['readPods']>();
const cluster: SelectingConnection = { client, channel, stop: runner.stop, readContainerHistories, readPods };
beforeEach(() => void readPods.mockReset().mockResolvedValue({ problem: 'connection refused' }));
beforeEach(() => void readContainerHistories.mockReset().mockResolvedValue(null));

async function chosen(roles: Readonly<Record<string, Role>>, ...argv: readonly string[]) {
  const logs = readArguments(['logs', ...argv]).request as LogsRequest;
  const nodes = Object.entries(roles).map(([address, role]) => ({ address, name: address, role }));
  const notes: string[] = [];
  const { sources, isOne } = await resolveLogSources(parseLogsQuery(logs, 0), nodes, cluster, (text) =>
    notes.push(text),
  );
  return { keys: sources.map(getLogSourceKey), isOne, notes };
}

const both = { a: 'controlplane', b: 'worker' } as const;

describe('selecting logs', () => {
  it('skips nodes whose role does not run the service, if roles are known', async () => {
    const { keys, isOne } = await chosen(both, '-s', 'etcd,kubelet');
    expect(keys).toEqual(['service a etcd', 'service a kubelet', 'service b kubelet']);
    expect(isOne).toBe(false);
    expect((await chosen({ a: null, b: null }, '-s', 'etcd')).keys).toHaveLength(2);
    expect((await chosen({ a: 'worker', b: 'worker' }, '-s', 'etcd')).keys).toHaveLength(2);
  });

  it('uses the single-log format only if one log was requested, regardless of roles', async () => {
    expect(await chosen(both, '-s', 'trustd')).toMatchObject({ keys: ['service a trustd'], isOne: false });
    expect((await chosen({ a: null }, '-s', 'etcd')).isOne).toBe(true);
    expect((await chosen({ a: null }, '-s', 'etcd', '--dmesg')).isOne).toBe(false);
  });
});

describe('containers', () => {
  it('are matched by any part of their name', async () => {
    const full = await chosen(both, '-k', 'default/apiserver-test:web:44');
    expect(full).toEqual({ keys: ['container b default/apiserver-test:web:44'], isOne: true, notes: [] });
    const begun = await chosen(both, '-k', 'kube-system');
    expect(begun.keys).toEqual([
      'container a kube-system/kube-apiserver-a:kube-apiserver:11',
      'container a kube-system/kube-proxy-x1:kube-proxy:22',
      'container b kube-system/kube-proxy-x2:kube-proxy:33',
      'container b default/kube-system:web:55',
    ]);
    const part = await chosen(both, '-k', 'apiserver');
    expect(part.keys).toEqual([
      'container a kube-system/kube-apiserver-a:kube-apiserver:11',
      'container b default/apiserver-test:web:44',
    ]);
    expect(part.notes).toEqual([
      '-k apiserver: kube-system/kube-apiserver-a:kube-apiserver, default/apiserver-test:web',
    ]);
  });

  it('are the exited ones with --previous, and an error if there is none', async () => {
    expect((await chosen({ c: null }, '-k', 'cart')).keys).toEqual(['container c shop/cart:main:77']);
    expect((await chosen({ c: null }, '-k', 'cart', '--previous')).keys).toEqual(['container c shop/cart:main:66']);
    await expect(chosen(both, '-k', 'kube-proxy', '--previous')).rejects.toThrow('has exited');
  });

  it('are each read once, however often they were named', async () => {
    const { keys } = await chosen(both, '-k', 'apiserver-test,default/apiserver-test');
    expect(keys).toEqual(['container b default/apiserver-test:web:44']);
  });

  it('are rejected with the closest matches if they do not exist', async () => {
    await expect(chosen(both, '-k', 'kube-proxi')).rejects.toThrow(
      'no container matches "kube-proxi"; the closest matches are kube-system/kube-proxy-x1:kube-proxy, kube-system/kube-proxy-x2:kube-proxy, ',
    );
  });
});

describe('owners and labels', () => {
  const pods = new Map([
    ['default/apiserver-test', { labels: { app: 'web' }, owners: [{ kind: 'DaemonSet', name: 'probe' }] }],
    ['kube-system/kube-proxy-x2', { labels: { app: 'web' }, owners: [] }],
  ]);

  it.each([
    [['-k', 'ds/probe'], ['default/apiserver-test:web:44']],
    [
      ['-l', 'app=web'],
      ['kube-system/kube-proxy-x2:kube-proxy:33', 'default/apiserver-test:web:44'],
    ],
    [['-l', 'app', '-k', 'proxy'], ['kube-system/kube-proxy-x2:kube-proxy:33']],
  ])('decide what %j selects', async (args, ids) => {
    readPods.mockResolvedValue({ pods });
    expect((await chosen(both, ...args)).keys).toEqual(ids.map((id) => `container b ${id}`));
  });

  it('give way to names, with a warning, if Kubernetes cannot be read', async () => {
    const { keys, notes } = await chosen({ d: null }, '-k', 'cronjob/report');
    expect(keys).toEqual(['container d shop/report-29123456-fffff:main']);
    expect(notes).toEqual(['cannot read Kubernetes, so pods are chosen by their names: connection refused']);
  });

  it('are an error for a selector if Kubernetes cannot be read', async () => {
    await expect(chosen(both, '-l', 'app=web', '-f')).rejects.toThrow('cannot be read: connection refused');
  });

  it('are not read for part of a name, which also finds a finished pod beside running ones', async () => {
    const { keys } = await chosen({ d: null }, '-k', 'shop/');
    expect(keys).toContain('container d shop/report-29123456-fffff:main');
    expect(readPods).not.toHaveBeenCalled();
  });
});

describe('containers that have ended', () => {
  const ended = (hash: string, exitCode: number) => ({ terminated: { containerID: `containerd://${hash}`, exitCode } });
  const pod = (name: string, phase: string, initContainerStatuses: object[], containerStatuses: object[]) => ({
    metadata: { namespace: 'shop', name },
    spec: { nodeName: 'd' },
    status: { phase, initContainerStatuses, containerStatuses },
  });
  const histories = [
    pod('notes', 'Running', [{ name: 'setup', state: ended('11', 0) }], [{ name: 'main' }]),
    pod(
      'wiki',
      'Running',
      [{ name: 'setup', state: ended('22', 0), lastState: ended('21', 1) }],
      [{ name: 'main', lastState: ended('23', 1) }],
    ),
    pod('backup-x', 'Failed', [{ name: 'setup', state: ended('31', 0) }], [{ name: 'main', state: ended('32', 1) }]),
  ].flatMap(parseContainerHistories);
  const nodes = { a: null, d: null };

  it.each([
    [['backup'], ['backup-x:setup', 'backup-x:main']],
    [['backup', '--previous'], ['backup-x:main']],
    [
      ['wiki', '--previous'],
      ['wiki:setup:21', 'wiki:main:23'],
    ],
  ])('are found through Kubernetes for -k %j', async (args, ids) => {
    readContainerHistories.mockResolvedValue(histories);
    expect((await chosen(nodes, '-k', ...args)).keys).toEqual(ids.map((id) => `container d shop/${id}`));
  });

  it('are part of a namespace, beside the running containers of their pod', async () => {
    const { keys } = await chosen({ d: null }, '-k', 'ns/shop');
    expect(keys).toContain('container d shop/notes:setup:11');
    expect(keys).toContain('container d shop/wiki:main:23');
  });

  it('are found in the kubelet’s folders if Kubernetes has forgotten their pod', async () => {
    readContainerHistories.mockResolvedValue(histories);
    const { keys } = await chosen({ d: null }, '-k', 'cronjob/report');
    expect(keys).toEqual(['container d shop/report-29123456-fffff:main']);
  });

  it('are no previous container if they are init containers that succeeded', async () => {
    readContainerHistories.mockResolvedValue(histories);
    await expect(chosen(nodes, '-k', 'notes', '--previous')).rejects.toThrow('only init containers');
  });

  it('are read without Kubernetes too, with a warning that they may be init containers', async () => {
    const { keys, notes } = await chosen(nodes, '-k', 'wiki:main', '--previous');
    expect(keys).toEqual(['container d shop/wiki:main:23']);
    expect(notes).toEqual([expect.stringMatching(/^shop\/wiki:main\S* may be an init container/)]);
  });

  it('are read by their full name on one node, without Kubernetes', async () => {
    expect((await chosen({ d: null }, '-k', 'shop/backup-x:main')).keys).toEqual(['container d shop/backup-x:main']);
    await expect(chosen(nodes, '-k', 'shop/backup-x:main')).rejects.toThrow('no container matches');
  });

  it('need no Kubernetes if they run again', async () => {
    expect((await chosen({ c: null }, '-k', 'cart', '--previous')).notes).toEqual([]);
    expect(readContainerHistories).not.toHaveBeenCalled();
  });
});
