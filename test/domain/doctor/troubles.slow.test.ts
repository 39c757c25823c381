import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../source/domain/base/freshness.ts';
import { findingNames } from '../../../source/domain/cluster/status/finding-kinds.ts';
import type { DoctorFinding } from '../../../source/domain/doctor/finding.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { selectFeedEvaluation } from '../../../source/state/findings.ts';
import { selectEtcd } from '../../../source/state/selectors.ts';
import { actionsOf } from '../../helpers/advice.ts';
import { recordRefused } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { pastChange } from '../../helpers/history.ts';
import { etcdStatusOf, failingContact, homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { controlPlanes, membersOf, workers } from '../../helpers/plans.ts';

const hour = 3_600_000;
const [ryzen, intel] = homelabNodes;
const others = homelabNodes.slice(1);

const service = (id: string, state: string, message: string) =>
  ({ id, state, health: '?', message, changedAt: readAt - hour }) as const;
const withService = (one: ReturnType<typeof service>) =>
  clusterOf([homelabNode('ryzen', { services: [one] }), ...others]);
const silent = (kind: 'no-route' | 'certificate') => {
  const contact = failingContact(3);
  const error = contact.error && { ...contact.error, kind };
  return clusterOf(
    [ryzen, intel, homelabNode('m1mac', {}, { contact: { ...contact, error } })].flatMap((one) => one ?? []),
  );
};
const physical = { index: 2, type: 'ether', operationalState: 'up', hasCarrier: true, mtu: 1500 };
const link = {
  ...physical,
  name: 'enp1s0',
  kind: '',
  mac: null,
  speedMegabits: null,
  duplex: null,
  driver: null,
  product: null,
  masterIndex: null,
};
const volume = { name: 'u-data', type: 'partition', path: null, device: null, bytes: null, encryption: null };
const slowLine = (minutes: number) =>
  JSON.stringify({
    level: 'warn',
    ts: new Date(readAt - minutes * 60_000).toISOString(),
    msg: 'slow fdatasync',
    took: '1.3s',
  });
const kubeletLine =
  'E1123 05:00:00.1 kubelet.go:3117] "Container runtime network not ready" networkReady="NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized"';

/** Troubles that people report most, each as the machines tell it. */
const troubles: readonly (readonly [name: string, first: string, wanted: Case])[] = [
  [
    'maintenance',
    'm1mac: is in maintenance mode',
    { cluster: silent('no-route'), insecureResponses: { [addresses.m1mac]: 'answers' } },
  ],
  [
    'other-secrets',
    'm1mac: refuses the talosconfig',
    { cluster: silent('certificate'), insecureResponses: { [addresses.m1mac]: 'configured' } },
  ],
  [
    'old-version',
    'ryzen: came back with v1.13.1 after its upgrade to v1.13.3',
    {
      changes: [
        pastChange(
          Date.parse('2026-11-21T00:58:00Z'),
          addresses.ryzen,
          'upgrade --image factory.talos.dev/metal-installer/b8e8:v1.13.3',
        ),
      ],
    },
  ],
  [
    'extension',
    'ryzen: ext-iscsid waiting',
    { cluster: withService(service('ext-iscsid', 'Waiting', 'Waiting for file "/dev/iscsi" to exist')) },
  ],
  [
    'virtual-ip',
    'no control plane has the virtual IP 192.168.1.100',
    {
      read: {
        ryzen: { addresses: [], sharedAddresses: [{ address: '192.168.1.100', link: 'enp1s0' }] },
        intel: { addresses: [], sharedAddresses: [] },
        m1mac: { addresses: [], sharedAddresses: [] },
      },
    },
  ],
  [
    'pod-security',
    'Pod Security refuses pods in the namespace media',
    { cluster: clusterOf(homelabNodes, { apps: recordRefused('Deployment media/web', 'Deployment media/db') }) },
  ],
  [
    'image-pull',
    'ryzen: kubelet cannot start: its image cannot be pulled',
    {
      cluster: withService(
        service(
          'kubelet',
          'Failed',
          'Failed to run pre stage: failed to pull image "ghcr.io/siderolabs/kubelet:v1.34.9": not found',
        ),
      ),
    },
  ],
  [
    'clock',
    'ryzen: its clock is 2 h behind',
    { cluster: clusterOf([homelabNode('ryzen', {}, { clockDifferenceMs: -2 * hour }), ...others]) },
  ],
  [
    'talosconfig',
    'the talosconfig’s certificate has expired',
    { cluster: clusterOf(homelabNodes, { certificateNotAfter: readAt - 1 }) },
  ],
  [
    'stuck',
    'ryzen: hangs while rebooting',
    {
      cluster: clusterOf([
        homelabNode('ryzen', {
          machineStatus: {
            stage: 'rebooting',
            ready: false,
            unmetConditions: [],
            bootMarker: '2026-11-21T01:00:00Z',
          },
          services: [service('kubelet', 'Finished', 'Service finished successfully')],
        }),
        ...others,
      ]),
      read: { ryzen: { kernelLog: ['[talos] task unmountPodMounts (1/1): starting'] } },
    },
  ],
  [
    'kubespan',
    'ryzen: KubeSpan has no connection to m1mac',
    { read: { ryzen: { kubeSpanPeers: [{ name: 'm1mac', state: 'down', handshakeAt: readAt - hour }] } } },
  ],
  [
    'volume',
    'intel: volume u-data has failed',
    { read: { intel: { volumes: [{ ...volume, phase: 'failed', error: 'no disks matched' }] } } },
  ],
  [
    'etcd-join',
    'ryzen: etcd has not joined yet',
    { cluster: withService(service('etcd', 'Preparing', 'Running pre state')) },
  ],
  [
    'link',
    'intel: has no link eth0',
    {
      read: {
        intel: { links: [link], wantedLinks: [{ name: 'eth0', isPhysical: true, layer: 'configuration' }] },
      },
    },
  ],
  [
    'out-of-memory',
    'm1mac: out of memory',
    { read: { m1mac: { memoryActions: [{ at: readAt - hour / 12, processes: ['/usr/bin/java'] }] } } },
  ],
  ['static-pods', 'ryzen: runs no control plane components', { read: { ryzen: { staticPods: [] } } }],
  [
    'dns',
    'ryzen: names do not resolve',
    { read: { ryzen: { nameServers: [{ address: '192.168.1.1:53', isHealthy: false }] } } },
  ],
  [
    'two-nodes',
    'ryzen: is in Kubernetes twice: talos-abc-123',
    {
      cluster: clusterOf(homelabNodes, {
        kubernetesNodes: {
          status: 'ok',
          at: readAt,
          value: [
            { name: 'ryzen', role: 'controlplane', ready: true, addresses: [addresses.ryzen] },
            { name: 'talos-abc-123', role: 'controlplane', ready: false, addresses: [addresses.ryzen] },
          ],
        },
      }),
    },
  ],
  [
    'cni',
    'ryzen: not ready in Kubernetes: there is no network for pods',
    {
      cluster: clusterOf([
        homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready: false, cordoned: false } }),
        ...others,
      ]),
      read: { ryzen: { kubeletLog: [kubeletLine] } },
    },
  ],
  [
    'kubelet-certificate',
    'intel: kubelet server certificate rotation is enabled',
    {
      read: {
        intel: {
          diagnostics: [
            {
              id: 'kubelet-csr',
              message: 'kubelet server certificate rotation is enabled, but CSR is not approved',
              details: ['kubelet API error: remote error: tls: internal error'],
            },
          ],
        },
      },
    },
  ],
  [
    'disk-full',
    'intel: /var is nearly full',
    {
      read: {
        intel: {
          mounts: [{ device: '/dev/sda4', place: '/var', totalBytes: 1e11, availableBytes: 1e9, usedPercent: 99 }],
        },
      },
    },
  ],
  [
    'etcd-slow',
    'm1mac: its disk is too slow for etcd',
    { read: { m1mac: { etcdLog: [5, 4, 3, 2, 1].map(slowLine) } } },
  ],
];

const firstOf = (wanted: Case) => {
  const { cluster, viewState } = doctorInput(wanted);
  const [first] = selectDiagnosis(cluster, viewState).groups;
  const names = first?.nodes.join(', ') ?? '';
  return { name: first?.cause.name, text: `${names === '' ? '' : `${names}: `}${first?.cause.text}` };
};

describe('the doctor reports the root cause first', () => {
  it.each(troubles)('%s', (name, text, wanted) => {
    expect(findingNames).toContain(name);
    expect(firstOf(wanted)).toEqual({ name, text: expect.stringContaining(text) });
  });
});

const kernelLine = (secondsAgo: number, text: string): string =>
  `kern: crit: [${new Date(readAt - secondsAgo * 1000).toISOString()}]: ${text}`;

/** Faults that are over, if they ended long enough ago, and faults of things that nothing relies on. */
const bystanders = {
  hang: (ago: number) => `virtio_net virtio1 enp9s0: NETDEV WATCHDOG: CPU: 0: transmit queue 0 timed out ${ago} ms`,
  flap: () => 'igc 0000:09:00.0 enp9s0: NIC Link is Down',
  kill: () => 'Out of memory: Killed process 4242 (java) total-vm:25744kB, anon-rss:24200kB',
  conntrack: () => 'nf_conntrack: nf_conntrack: table full, dropping packet',
};

const bystanderArbitrary = fc.record({
  kinds: fc.uniqueArray(fc.constantFrom(...(Object.keys(bystanders) as (keyof typeof bystanders)[])), { minLength: 1 }),
  endedMinutesAgo: fc.integer({ min: 11, max: 300 }),
  times: fc.integer({ min: 1, max: 40 }),
  isSpareCardStillHung: fc.boolean(),
  isUserVolumeFull: fc.boolean(),
});

function withBystanders(
  wanted: Case,
  noise: typeof bystanderArbitrary extends fc.Arbitrary<infer T> ? T : never,
): Case {
  const repeat = (secondsAgo: number, text: (ago: number) => string) =>
    Array.from({ length: noise.times }, (_, at) => kernelLine(secondsAgo + (noise.times - at) * 5, text(at)));
  const lines = [
    ...noise.kinds.flatMap((kind) => repeat(noise.endedMinutesAgo * 60, bystanders[kind])),
    ...(noise.isSpareCardStillHung ? repeat(0, bystanders.hang) : []),
  ];
  const volume = {
    device: '/dev/sdb1',
    place: '/var/mnt/media',
    totalBytes: 1e11,
    usedBytes: 1e11,
    availableBytes: 0,
    usedPercent: 100,
  };
  const read = Object.entries(addresses).map(([name, address]) => {
    const own = wanted.read?.[name as keyof typeof addresses] ?? {};
    const spare = { ...link, name: 'enp9s0', index: 9 };
    return [
      name,
      {
        addresses: [{ address: `${address}/24`, link: link.name, scope: 'global', flags: [] }],
        ...own,
        links: [...(own.links ?? [link]), spare],
        kernelLog: [...lines, ...(own.kernelLog ?? [])],
        mounts: [...(own.mounts ?? []), ...(noise.isUserVolumeFull ? [volume] : [])],
      },
    ];
  });
  return { ...wanted, read: Object.fromEntries(read) };
}

describe('unrelated and finished faults hide neither the finding nor its cure', () => {
  const listCauses = (wanted: Case) => {
    const { cluster, viewState } = doctorInput(wanted);
    return selectDiagnosis(cluster, viewState).groups.map(({ cause: { name, key, next } }) => ({ name, key, next }));
  };

  it.each(troubles)('%s', async (_name, _text, wanted) => {
    const [expected] = listCauses(wanted);
    const property = fc.property(bystanderArbitrary, (noise) => {
      expect(listCauses(withBystanders(wanted, noise))).toContainEqual(expected);
    });
    await fc.assert(property, { numRuns: 10 });
  });
});

describe('the doctor finds nothing in a healthy cluster', () => {
  const joining = homelabNode('m1mac', {
    machineStatus: {
      stage: 'booting',
      ready: false,
      unmetConditions: [{ name: 'staticPods', reason: 'kube-system/kube-apiserver-m1mac not ready' }],
      bootMarker: new Date(readAt - 60_000).toISOString(),
    },
    services: [{ ...service('etcd', 'Preparing', 'Running pre state'), changedAt: readAt - 30_000 }],
  });

  /** Cilium's links instead of Flannel's, and what the kubelet said until it was installed. */
  const ownNetwork = {
    links: [
      link,
      ...['cilium_net', 'cilium_host'].map((name) => ({ ...link, name, kind: 'veth' })),
      { ...link, name: 'cilium_vxlan', kind: 'vxlan', operationalState: 'unknown' },
    ],
    kubeletLog: [kubeletLine],
  };

  const sized = (controlPlaneCount: number, workerCount: number) => {
    const nodes = [...controlPlanes(controlPlaneCount), ...workers(workerCount)];
    return clusterOf(nodes, { etcdMembers: ok(membersOf(nodes)) });
  };

  it.each([
    ['of one node', sized(1, 0)],
    ['of two nodes', sized(2, 0)],
    ['of three nodes', clusterOf(homelabNodes)],
    ['of five nodes', sized(5, 0)],
    ['of 28 nodes', sized(3, 25)],
    ['without discovery', clusterOf(homelabNodes, { members: ok([]) })],
    ['with CNI `none`, where the user has installed another', clusterOf(homelabNodes), ownNetwork],
    ['with a member that is joining', clusterOf([ryzen, intel, joining].flatMap((one) => one ?? []))],
    [
      'with mixed versions',
      clusterOf([
        homelabNode('ryzen', { version: { talosVersion: 'v1.12.1', architecture: null, platform: null } }),
        ...others,
      ]),
    ],
    [
      'with a cordoned node',
      clusterOf([homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready: true, cordoned: true } }), ...others]),
    ],
  ] as const)('%s', (_, cluster, exam: Partial<ReadingValues> = {}) => {
    const { viewState } = doctorInput({ read: { ryzen: exam } });
    const [read] = viewState.nodes.values();
    const nodes = new Map(cluster.nodes.ids.flatMap((address) => (read ? [[address, read] as const] : [])));
    const { groups, checks } = selectDiagnosis(cluster, { ...viewState, nodes });
    expect(groups.map(({ cause }) => cause.text)).toEqual([]);
    const volumes = checks.filter(({ name, state }) => name === 'volumes' && state === 'read');
    expect(volumes).toHaveLength(cluster.nodes.ids.length);
  });

  it('without a CNI, once that single finding is muted', () => {
    const nodeReady = { name: 'nodeReady', reason: 'node is not ready' };
    const machineStatus = { stage: 'running', ready: false, unmetConditions: [nodeReady], bootMarker: null };
    const cluster = clusterOf(
      (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
        homelabNode(name, { machineStatus, kubernetes: { name, ready: false, cordoned: false } }),
      ),
    );
    const reported = { kubeletLog: [kubeletLine] };
    const read = { ryzen: reported, intel: reported, m1mac: reported };
    const groupsOf = (muted: readonly string[]) => {
      const { cluster: state, viewState } = doctorInput({ cluster, read, muted });
      return selectDiagnosis(state, viewState).groups.map(({ cause, nodes }) => `${nodes.join()}: ${cause.name}`);
    };
    expect(groupsOf([])).toEqual(['ryzen,intel,m1mac: cni']);
    expect(groupsOf(['cni'])).toEqual([]);
  });
});

describe('no harmful advice', () => {
  const causesOf = (wanted: Case) => {
    const { cluster, viewState } = doctorInput(wanted);
    return selectDiagnosis(cluster, viewState).groups.map(({ cause }) => cause.name);
  };

  it.each([
    [60_000, []],
    [hour, ['stuck']],
  ])("a drain that began %i ms ago is judged by its own age, not the services': %j", (agoMs, names) => {
    const machineStatus = {
      stage: 'upgrading',
      ready: false,
      unmetConditions: [],
      bootMarker: '2026-11-21T01:00:00Z',
      changedAt: readAt - agoMs,
    };
    const node = homelabNode('ryzen', { machineStatus, services: [service('kubelet', 'Running', '')] });
    expect(causesOf({ cluster: clusterOf([node, ...others]) })).toEqual(names);
  });

  it.each([
    ['v1.11.6', false],
    ['v1.12.0', true],
  ])('a forced reboot is offered for a stuck machine with Talos %s: %s', (talosVersion, isOffered) => {
    const bootMarker = '2026-11-21T01:00:00Z';
    const node = homelabNode('ryzen', {
      machineStatus: { stage: 'rebooting', ready: false, unmetConditions: [], bootMarker },
      services: [service('kubelet', 'Running', '')],
      version: { talosVersion, architecture: 'amd64', platform: 'metal' },
    });
    const { cluster, viewState } = doctorInput({ cluster: clusterOf([node, ...others]) });
    const stuck = selectDiagnosis(cluster, viewState).groups.find(({ cause }) => cause.name === 'stuck');
    expect(stuck && actionsOf(stuck.cause).includes('force reboot')).toBe(isOffered);
  });

  it('an empty etcd that gave up joining after 30 minutes still waits for its bootstrap', () => {
    const message = 'Failed to run pre stage: failed to build initial etcd cluster: failed to build cluster arguments';
    const node = homelabNode('ryzen', {
      services: [service('etcd', 'Failed', message)],
      etcdStatus: { status: 'failed', at: readAt, error: { kind: 'other', message: 'x', hint: null } },
    });
    expect(causesOf({ cluster: clusterOf([node]) })).toContain('bootstrap');
  });

  it.each([
    ['controlplane', false],
    ['worker', true],
  ] as const)('if --nodes leaves out a discovered %s, a waiting etcd needs a bootstrap: %s', (role, isNeeded) => {
    const node = homelabNode('ryzen', {
      services: [service('etcd', 'Preparing', 'Running pre state')],
      etcdStatus: { status: 'failed', at: readAt, error: { kind: 'other', message: 'x', hint: null } },
    });
    const members = ok([
      { nodeId: 'identity-ryzen', hostname: 'ryzen', role: 'controlplane', addresses: [addresses.ryzen] },
      { nodeId: 'identity-intel', hostname: 'intel', role, addresses: [addresses.intel] },
    ] as const);
    const cluster = clusterOf([node], { members });
    const isReported = (state: typeof cluster) =>
      selectFeedEvaluation(state).open.some(({ cause }) => cause.name === 'bootstrap');
    expect([isReported(clusterOf([node])), isReported(cluster)], 'before and after discovery').toEqual([
      true,
      isNeeded,
    ]);
    expect(causesOf({ cluster }).includes('bootstrap')).toBe(isNeeded);
    expect(selectEtcd(cluster).error?.hint?.includes('bootstrap') ?? false).toBe(isNeeded);
  });

  describe('if etcd was seen running, and now waits on every control plane,', () => {
    const minute = 60_000;
    function diagnose(waitedMs: number, upMs: number, shown = 3) {
      const bootMarker = new Date(readAt - upMs).toISOString();
      const error = { kind: 'other', message: 'x', hint: null } as const;
      const nodes = (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
        homelabNode(name, {
          machineStatus: { stage: 'running', ready: false, unmetConditions: [], bootMarker },
          services: [{ ...service('etcd', 'Preparing', 'Running pre state'), changedAt: readAt - waitedMs }],
          etcdStatus: { status: 'stale', value: etcdStatusOf(name), at: readAt - waitedMs, error },
        }),
      );
      const { cluster, viewState } = doctorInput({ cluster: clusterOf(nodes.slice(0, shown)) });
      return selectDiagnosis(cluster, viewState).groups.map(({ cause }) => cause);
    }
    const isLostEverywhere = ({ kindDetails }: DoctorFinding) => kindDetails === 'it runs on no control plane';

    it('the cause is the lost quorum, and the cure a restore instead of a bootstrap', () => {
      expect(diagnose(3 * minute, hour)).toMatchObject([{ name: 'etcd-quorum', steps: [{ action: 'restore' }] }]);
      expect(diagnose(3 * minute, hour).some(isLostEverywhere)).toBe(true);
    });

    it.each([
      ['etcd has only just restarted', minute, hour, 3],
      ['all have just booted, as after a power cut', 3 * minute, 4 * minute, 3],
      ['a member is not among the nodes shown', 3 * minute, hour, 2],
    ])('its data is not given up while %s', (_, waitedMs, upMs, shown) => {
      expect(diagnose(waitedMs, upMs, shown).some(isLostEverywhere)).toBe(false);
    });
  });

  it("a certificate that lacks the node's address is not reported as mismatched secrets", () => {
    const message = 'x509: certificate is valid for 127.0.0.1, ::1, not 127.0.9.45';
    const contact = { ...failingContact(3), error: { kind: 'certificate', message, hint: null } } as const;
    const cluster = clusterOf([...homelabNodes.slice(0, 2), homelabNode('m1mac', {}, { contact })]);
    expect(causesOf({ cluster, insecureResponses: { [addresses.m1mac]: 'configured' } })).toEqual(['not-responding']);
  });
});
