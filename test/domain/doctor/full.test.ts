import { describe, expect, it } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { EtcdStatus } from '../../../source/domain/cluster/nodes/node.ts';
import { planSecondPass } from '../../../source/domain/doctor/read-plan.ts';
import type { Process } from '../../../source/domain/tabs/processes.ts';
import { selectDiagnosedNodes } from '../../../source/state/doctor/select-diagnosis.ts';
import { commandsOf } from '../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { type Case, doctorInput } from '../../helpers/doctor.ts';
import { ago, causesOf } from '../../helpers/doctor-findings.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';

const processOf = (command: string, residentBytes = 1e8): Process => ({
  pid: 2000,
  state: 'S',
  threads: 1,
  cpuSeconds: 1,
  virtualBytes: null,
  residentBytes,
  label: null,
  command,
});

function listRequests(wanted: Case): readonly string[] {
  const { cluster, viewState } = doctorInput(wanted);
  const reads = planSecondPass({
    diagnosedNodes: selectDiagnosedNodes(cluster, viewState),
    unhealthy: new Set(),
    machines: cluster.kubernetesNodes,
    warnings: viewState.warnings,
    routineTurn: null,
  });
  return reads.flatMap(({ reading, argument }) =>
    ['briefUsage', 'processes'].includes(reading) ? (argument ?? reading) : [],
  );
}

it('nothing more is read while nothing is full', () => {
  expect(listRequests({})).toEqual([]);
});

describe('the etcd database', () => {
  const talosEtcd = '/usr/local/bin/etcd --auto-tls=false --cert-file=/system/secrets/etcd/server.crt';
  const podEtcd = '/usr/local/bin/etcd --quota-backend-bytes=9000000000';

  function withDatabase(change: Partial<EtcdStatus>, quota?: number): Case {
    const nodes = homelabNodes.map((node) => {
      const status = getLastValue(node.facts.etcdStatus) ?? expect.unreachable();
      return { ...node, facts: { ...node.facts, etcdStatus: ok({ ...status, ...change }) } };
    });
    const flag = quota === undefined ? '' : ` --quota-backend-bytes=${quota}`;
    const read = { processes: [processOf(podEtcd), processOf(talosEtcd + flag)] };
    return { cluster: clusterOf(nodes), read: { ryzen: read, intel: read, m1mac: read } };
  }

  it('is one problem near its quota, with a command for each member if defragmenting helps', () => {
    const causes = causesOf(withDatabase({ dbBytes: 1.9e9, inUseBytes: 4e8 }));
    expect(causes).toMatchObject([{ text: 'the etcd database of ryzen is close to its quota: 1.9 GB of 2.1 GB' }]);
    expect(commandsOf(causes[0])?.match(/fix defrag/g)).toHaveLength(3);
    expect(causes[0]?.evidence).toContainEqual({ label: 'ryzen', text: '400 MB in use; defragmenting frees 1.5 GB' });
  });

  it('needs a larger quota if most of it is in use', () => {
    const [cause] = causesOf(withDatabase({ dbBytes: 2.1e9, inUseBytes: 2e9 }));
    expect(cause?.next).toContain('raise quota-backend-bytes');
    expect(commandsOf(cause)).toBeUndefined();
  });

  it.each([
    [1.6e9, undefined, 0],
    [3e9, undefined, 0],
    [2.1e9, 8 * 1024 ** 3, 0],
    [2.1e9, -1, 0],
    [2.1e9, 0, 1],
    [7.5e9, 8 * 1024 ** 3, 1],
    [9e8, 1e9, 1],
  ])('of %d bytes with the quota flag %s gives %i problems', (dbBytes, quota, count) => {
    expect(causesOf(withDatabase({ dbBytes }, quota))).toHaveLength(count);
  });

  it('is not judged before its quota is read', () => {
    const unread = { ...withDatabase({ dbBytes: 2.1e9 }), read: {} };
    expect(causesOf(unread)).toEqual([]);
    expect(listRequests(unread)).toEqual(['processes']);
  });

  it('has only the alarm once it is full, which says how much is in use', () => {
    const memberId = getLastValue(homelabNode('ryzen').facts.etcdStatus)?.memberId ?? '';
    const causes = causesOf(
      withDatabase({ dbBytes: 2.1e9, inUseBytes: 1e9, alarms: [{ memberId, alarm: 'NOSPACE' }] }),
    );
    expect(causes).toMatchObject([
      { name: 'etcd-alarm', evidence: [{ text: '1.0 GB in use; defragmenting frees 1.1 GB' }] },
    ]);
  });
});

describe('a full /var', () => {
  const full = { device: '/dev/sda6', place: '/var', totalBytes: 100e9, availableBytes: 2e9, usedPercent: 98 };
  const share = {
    ...full,
    device: 'nas:/photos',
    place: '/var/lib/kubelet/pods/a/volumes/b',
    availableBytes: 60e9,
    usedPercent: 40,
  };
  const usageOf = (gigabytes: Record<string, number>) => ({
    folders: Object.entries(gigabytes).map(([name, size]) => ({ name, bytes: size * 1e9 })),
    mayBeIncomplete: false,
  });
  const measured = {
    mounts: [full],
    'briefUsage /var': usageOf({
      '.': 98,
      lib: 68,
      'lib/containerd': 17,
      'lib/etcd': 1,
      'lib/longhorn': 50,
      'lib/longhorn/private': 50,
      log: 30,
      'log/pods': 29,
    }),
  };

  it('names its largest directories, but none inside an application’s data', () => {
    expect(causesOf({ read: { ryzen: measured } })[0]?.evidence).toEqual([
      { label: 'largest', text: '/var/lib/longhorn 50 GB, /var/log/pods 29 GB, /var/lib/containerd 17 GB' },
    ]);
  });

  it('is measured once an hour', () => {
    const later = (minutes: number) => clusterOf(homelabNodes, { clock: ago(-minutes) });
    expect(listRequests({ read: { ryzen: { mounts: [full] } } })).toEqual(['/var']);
    expect(listRequests({ read: { ryzen: measured }, cluster: later(59) })).toEqual([]);
    expect(listRequests({ read: { ryzen: measured }, cluster: later(60) })).toEqual(['/var']);
  });

  it('is not measured again after a timeout', () => {
    const error = { kind: 'timeout', message: 'no response', hint: null } as const;
    const unread = Object.fromEntries([['briefUsage /var', { status: 'failed', at: ago(90), error } as const]]);
    expect(listRequests({ read: { ryzen: measured }, unread })).toEqual([]);
  });

  it('is measured without the volumes that are mounted in it', () => {
    const mounts = [full, share];
    expect(listRequests({ read: { ryzen: { mounts } } })).toEqual(['/var/lib/containerd', '/var/log']);
    const ryzen = {
      mounts,
      'briefUsage /var/lib/containerd': usageOf({ '.': 17 }),
      'briefUsage /var/log': usageOf({ '.': 1 }),
    };
    expect(causesOf({ read: { ryzen } })[0]?.evidence?.[0]?.text).toBe(
      'other directories 80 GB, /var/lib/containerd 17 GB, /var/log 1.0 GB',
    );
  });
});

it('full memory names the largest processes, without their arguments', () => {
  const node = homelabNode('ryzen', { memory: { usedBytes: 15.9e9, totalBytes: 16e9 } });
  const cluster = clusterOf([node, ...homelabNodes.slice(1)]);
  const processes = [processOf('postgres: app db idle', 2 ** 30), processOf('/opt/bin/java -Dpassword=a/b', 2 ** 33)];
  expect(listRequests({ cluster })).toEqual(['processes']);
  expect(causesOf({ cluster, read: { ryzen: { processes } } })[0]?.evidence).toEqual([
    { label: 'largest', text: 'java 8 GiB, postgres 1 GiB' },
  ]);
});
