import { describe, expect, it } from 'vitest';
import { listRecordedReasons, nodeAt, replaySnapshot, unknownEtcd, unknownFacts } from '../../helpers/snapshot.ts';

/** What the three machines of the recordings are, whatever their version. */
const machines = [
  {
    address: '192.168.1.101',
    hostname: 'ryzen',
    architecture: 'amd64',
    schematic: 'b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176',
    extensions: [{ name: 'amd-ucode', version: '20251125' }],
    totalBytes: 64 * 1024 ** 3,
  },
  {
    address: '192.168.1.102',
    hostname: 'intel',
    architecture: 'amd64',
    schematic: '613e1592b2da41ae5e265e8789429f22e121aab91cb4deb6bc3c0b6262961245',
    extensions: [
      { name: 'i915', version: '20251125' },
      { name: 'intel-ucode', version: '20251111' },
    ],
    totalBytes: 32 * 1024 ** 3,
  },
  {
    address: '192.168.1.103',
    hostname: 'm1mac',
    architecture: 'arm64',
    schematic: 'ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515',
    extensions: [{ name: 'qemu-guest-agent', version: '10.0.2' }],
    totalBytes: 16 * 1024 ** 3,
  },
] as const;

/** What differs from recording to recording; `usedBytes` is total − available of `talosctl memory`. */
const versions = [
  {
    talosctl: 'v1.6.4',
    talosVersion: 'v1.6.1',
    kubernetesVersion: 'v1.29.1',
    memberIds: ['9d8625deef17d271', 'f08adf87676fa6bc', '5a19a63daf7d5a5b'],
    usedBytes: 23_590_862_848,
    bootMarker: '2026-11-23T05:02:55Z',
  },
  {
    talosctl: 'v1.9.5',
    talosVersion: 'v1.9.3',
    kubernetesVersion: 'v1.32.3',
    memberIds: ['fa827a6524678675', '94eca9e53fffed69', '55bda71d24f68e81'],
    usedBytes: 23_597_154_304,
    bootMarker: '2026-11-23T05:00:34Z',
  },
  {
    talosctl: 'v1.13.3',
    talosVersion: 'v1.13.1',
    kubernetesVersion: 'v1.34.1',
    memberIds: ['f629db32dffa6e3a', 'f5739d62b6377bf0', '71eba1bb55f23596'],
    usedBytes: 23_630_708_736,
    bootMarker: '2026-11-23T04:58:18Z',
  },
] as const;

const leader = '192.168.1.101';
const healthyEtcd = { members: 3, healthy: 3, learners: 0, alarms: [], quorum: 2, tolerates: 1, leader };
const noRoute = 'dial tcp 192.168.1.103:50000: connect: no route to host';
const away = [
  { scenario: 'node-down', kind: 'no-route', message: noRoute, order: [] },
  {
    scenario: 'first-node-down',
    kind: 'no-route',
    message: noRoute,
    order: ['-n', '192.168.1.103,192.168.1.101,192.168.1.102'],
  },
  {
    scenario: 'node-blackholed',
    kind: 'timeout',
    message: 'dial tcp 192.168.1.103:50000: i/o timeout',
    order: [],
  },
];

/** A reader's recordings differ in what is refused, and nothing of that is read: once is enough. */
const wellScenarios = (talosctl: string) => (talosctl === 'v1.13.3' ? ['healthy', 'role-reader'] : ['healthy']);

describe.each(versions)('--json on the recordings of $talosctl', (version) => {
  const { talosctl, talosVersion, kubernetesVersion, memberIds } = version;

  it.each(wellScenarios(talosctl))('%s: reports healthy nodes with all details', async (scenario) => {
    const { exitCode, stderr, snapshot } = await replaySnapshot(`${talosctl}/${scenario}`);
    expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: '' });
    expect(listRecordedReasons(snapshot)).toEqual([]);
    expect(snapshot.cluster).toEqual({
      name: 'homelab',
      context: 'homelab',
      endpoints: ['127.0.0.1'],
      talosVersions: [talosVersion],
      kubernetesVersions: [kubernetesVersion],
      health: 'unknown',
      reasons: expect.arrayContaining([expect.stringMatching(/^cannot read /)]),
      // The recordings have no Kubernetes API.
      incomplete: 'Talos discovery lists no workers, and the Kubernetes nodes cannot be read',
      notChecked: expect.arrayContaining(['calls to pods and webhooks']),
      releases: [
        expect.objectContaining({ product: 'Talos', version: talosVersion, isAtLeast: true }),
        expect.objectContaining({ product: 'Kubernetes', version: kubernetesVersion, isAtLeast: true }),
      ],
      storage: null,
      etcd: healthyEtcd,
    });
    expect(snapshot.errors).toEqual([]);
    expect(snapshot.nodes).toHaveLength(3);
    for (const [index, { totalBytes, ...machine }] of machines.entries()) {
      expect(snapshot.nodes[index]).toEqual({
        ...machine,
        role: 'controlplane',
        labels: null,
        pool: null,
        health: 'healthy',
        reasons: [],
        stage: 'running',
        ready: true,
        talosVersion,
        kubernetesVersion,
        services: { up: 11, total: 11, list: expect.any(Array) },
        etcd: { memberId: memberIds[index], leader: index === 0, learner: false, alarms: [] },
        kubernetes: { name: machine.hostname, ready: true, cordoned: false },
        // One sample is none.
        cpuPercent: null,
        cpuPercentSinceBoot: expect.any(Number),
        memory: { usedBytes: expect.any(Number), totalBytes },
        bootMarker: expect.any(String),
        sources: ['talosconfig', 'members', 'etcd'],
        error: null,
        ageMs: expect.any(Number),
      });
    }
    const [first] = snapshot.nodes;
    expect(first?.memory.usedBytes).toBe(version.usedBytes);
    expect(first?.bootMarker).toBe(version.bootMarker);
    expect(first?.services.list?.map(({ id }) => id).join(' ')).toBe(
      'apid auditd containerd cri dashboard etcd kubelet machined syslogd trustd udevd',
    );
  });

  it('degraded: reports each problem and the affected node', async () => {
    const { exitCode, stderr, snapshot } = await replaySnapshot(`${talosctl}/degraded`);
    expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: '' });
    const pods = ['apiserver', 'controller-manager', 'scheduler'];
    const staticPods = pods.map((pod) => `kube-system/kube-${pod}-ryzen not ready`).join(', ');
    const reasons = ['kubelet failed: exit code 1', `staticPods: ${staticPods}`];
    expect(listRecordedReasons(snapshot)).toEqual([
      'etcd alarm NOSPACE on intel',
      'etcd member m1mac is a learner',
      ...reasons.map((reason) => `ryzen: ${reason}`),
    ]);
    expect(snapshot.cluster).toMatchObject({
      health: 'degraded',
      etcd: {
        members: 3,
        healthy: 2,
        learners: 1,
        alarms: [{ memberId: memberIds[1], node: '192.168.1.102', alarm: 'NOSPACE' }],
        quorum: 2,
        tolerates: 0,
        leader,
      },
    });
    const [ryzen, intel, m1mac] = snapshot.nodes;
    expect(ryzen).toMatchObject({
      health: 'degraded',
      reasons,
      ready: false,
      services: { up: 10, total: 11 },
    });
    expect(ryzen?.services.list).toContainEqual({
      id: 'kubelet',
      state: 'Failed',
      health: '?',
      message: 'Failed: Service runner[kubelet] exited with error: task "kubelet" failed: exit code 1',
    });
    expect(intel).toMatchObject({
      // A cordon alone is no illness, and the alarm is the cluster's.
      health: 'degraded',
      kubernetes: { name: 'intel', ready: true, cordoned: true },
      etcd: { leader: false, learner: false, alarms: ['NOSPACE'] },
    });
    expect(m1mac).toMatchObject({ health: 'degraded', etcd: { leader: false, learner: true, alarms: [] } });
    expect(snapshot.errors).toEqual([]);
  });

  it.each(away)('$scenario: reports two nodes in full, and the third with its error', async (one) => {
    const { exitCode, snapshot } = await replaySnapshot(`${talosctl}/${one.scenario}`, ...one.order);
    expect(exitCode).toBe(1);
    const error = { kind: one.kind, message: one.message, hint: null };
    expect(listRecordedReasons(snapshot)).toEqual(['etcd member m1mac is not responding', `m1mac: ${one.message}`]);
    expect(snapshot.cluster).toMatchObject({
      health: 'unhealthy',
      etcd: { ...healthyEtcd, healthy: 2, tolerates: 0 },
    });
    expect(snapshot.errors).toEqual([{ ...error, node: '192.168.1.103' }]);
    expect(snapshot.nodes).toHaveLength(3);
    expect(nodeAt(snapshot, '192.168.1.103')).toMatchObject({
      ...unknownFacts,
      // Discovery and etcd know it.
      hostname: 'm1mac',
      role: 'controlplane',
      health: 'unhealthy',
      reasons: [one.message],
      etcd: { memberId: memberIds[2], leader: false },
      error,
    });
    for (const { address, hostname, architecture, schematic } of machines.slice(0, 2)) {
      expect(nodeAt(snapshot, address)).toMatchObject({
        hostname,
        architecture,
        schematic,
        health: 'healthy',
        talosVersion,
        kubernetesVersion,
        services: { up: 11, total: 11 },
        kubernetes: { ready: true },
        error: null,
      });
    }
  });

  it('no-quorum: etcd is lost, and the one node that answers is shown', async () => {
    const { exitCode, snapshot } = await replaySnapshot(`${talosctl}/no-quorum`);
    expect(exitCode).toBe(1);
    expect(snapshot.cluster).toMatchObject({
      health: 'unhealthy',
      etcd: { members: 3, healthy: 0, learners: 0, quorum: 2, tolerates: 0, leader: null },
    });
    expect(snapshot.cluster.reasons).toContain('etcd has no quorum');
    expect(nodeAt(snapshot, '192.168.1.101')).toMatchObject({ health: 'degraded', etcd: { leader: null } });
    expect(snapshot.errors.map(({ kind, node }) => `${kind} ${node}`)).toEqual([
      'no-route 192.168.1.102',
      'no-route 192.168.1.103',
    ]);
  });

  it.each([
    ['cert-expired', '127.0.0.1', 'certificate-expired', 'remote error: tls: expired certificate'],
    [
      'endpoint-dead',
      '127.0.0.9',
      'refused',
      'endpoint 127.0.0.9 not reachable: dial tcp 127.0.0.9:50000: connect: connection refused',
    ],
  ])('%s: reports unknown health and the error when nothing can be read', async (scenario, endpoint, kind, message) => {
    const { exitCode, snapshot } = await replaySnapshot(`${talosctl}/${scenario}`, '-e', endpoint);
    expect(exitCode).toBe(2);
    // A fault of the view: the nodes may be as well as ever.
    const health = 'unknown';
    const kindOfNodes = scenario === 'cert-expired' ? kind : 'endpoint';
    expect(snapshot.cluster).toMatchObject({
      name: null,
      context: 'homelab',
      endpoints: [endpoint],
      talosVersions: [],
      kubernetesVersions: [],
      health,
      etcd: unknownEtcd,
    });
    for (const { address } of machines) {
      const node = nodeAt(snapshot, address);
      expect(node).toMatchObject({
        ...unknownFacts,
        hostname: null,
        role: null,
        etcd: null,
        health,
        sources: ['talosconfig'],
        error: { kind: kindOfNodes, message },
      });
    }
    // Once for the cluster, and once for each node.
    expect(snapshot.errors.map((error) => `${error.kind} ${error.node}`)).toEqual([
      `${kind} null`,
      ...machines.map(({ address }) => `${kindOfNodes} ${address}`),
    ]);
    const remedy = expect.stringContaining(
      scenario === 'cert-expired' ? 'talos-tui talosconfig' : '--endpoints ADDRESS',
    );
    expect(snapshot.errors[0]).toMatchObject({ message, hint: remedy });
  });
});
