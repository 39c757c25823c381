import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { MachineStatus, NodeRecord, TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { selectClusterVerdict } from '../../../source/state/problems.ts';
import { selectEtcd } from '../../../source/state/selectors.ts';
import { doctorReport } from '../../../source/views/doctor.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { pastChange, succeeded } from '../../helpers/history.ts';
import {
  denied,
  etcdStatusOf,
  type FactOverrides,
  failingContact,
  homelabNode,
  makeNode,
  member,
  readAt,
  silentMember,
} from '../../helpers/nodes.ts';
import { cases } from '../../helpers/property-seed.ts';

const minute = 60_000;
const day = 24 * 60 * minute;
const names = ['ryzen', 'intel', 'm1mac'] as const;
type Name = (typeof names)[number];
const [, intel, m1mac] = homelabNodes;

const failure = (kind: 'timeout' | 'refused') =>
  ({ status: 'failed', at: readAt, error: { kind, message: kind, hint: null } }) as const;
const timedOut = failure('timeout');

const status = (bootedMs: number, more: Partial<MachineStatus> = {}): MachineStatus => ({
  stage: 'running',
  ready: true,
  unmetConditions: [],
  bootMarker: new Date(readAt - bootedMs).toISOString(),
  ...more,
});
const service = (id: string, state: string, agoMs: number, message = ''): TalosService => ({
  id,
  state,
  health: '?',
  message,
  changedAt: readAt - agoMs,
});
const crashed = (id: string): TalosService =>
  service(id, 'Waiting', 2000, `Error running Containerd(${id}), going to restart forever: exit code 1`);

function examine(wanted: Case, nodes: readonly string[] = []) {
  const input = { ...doctorInput(wanted), nodes, now: readAt };
  const { groups, starting } = selectDiagnosis(input.cluster, input.viewState);
  return {
    code: doctorReport.exitCode(input),
    head: doctorReport.head(input)[0],
    causes: groups.map(({ cause, nodes }) => `${nodes.join() || 'cluster'}: ${cause.name}`),
    findings: groups.flatMap(({ cause, follows }) => [cause, ...follows.map(({ finding }) => finding)]),
    ill: groups.flatMap((group) => [group, ...group.follows].flatMap((one) => one.addresses)),
    starting,
  };
}

type Fault = (name: Name, bootedMs: number) => readonly [FactOverrides, Partial<NodeRecord>?];

const faults = {
  off: () => [{ etcdStatus: timedOut }, { contact: failingContact(3) }],
  'kubelet crashes': () => [{ services: [crashed('kubelet')] }],
  'etcd crashes': () => [{ services: [crashed('etcd')], etcdStatus: timedOut }],
  'API server crashes': () => [{}, { apiServer: { kind: 'restarting', exitCode: 1 } }],
  'API server stopped': () => [{}, { apiServer: { kind: 'stopped', exitCode: null } }],
  'API server unread': () => [{}, { apiServer: { kind: 'unread', message: 'timed out' } }],
  'etcd waits': () => [{ services: [service('etcd', 'Preparing', day)], etcdStatus: timedOut }],
  'etcd unread': () => [{ etcdStatus: timedOut }],
  'no leader': (name) => [{ etcdStatus: { ...etcdStatusOf(name), leaderId: null } }],
  lags: (name) => [{ etcdStatus: { ...etcdStatusOf(name), raftAppliedIndex: 1 } }],
  learner: (name) => [{ etcdStatus: { ...etcdStatusOf(name), learner: true } }],
  'services unread': () => [{ services: timedOut }],
  'services awaited': () => [{ services: { status: 'loading' } }],
  'status unread': () => [{ machineStatus: timedOut }],
  'not ready': (_, ms) => [{ machineStatus: status(ms, { ready: false }) }],
  booting: (_, ms) => [{ machineStatus: status(ms, { stage: 'booting', ready: false }) }],
  rebooting: (_, ms) => [{ machineStatus: status(ms, { stage: 'rebooting', ready: false }) }],
  NotReady: (name) => [{ kubernetes: { name, ready: false, cordoned: false } }],
  clock: () => [{}, { clockDifferenceMs: 60 * minute }],
} satisfies Record<string, Fault>;
type FaultName = keyof typeof faults;

interface Machine {
  readonly has: readonly FaultName[];
  readonly bootedMs: number;
  readonly wasRebooted: boolean;
}

function nodeOf(name: Name, { has, bootedMs }: Machine): NodeRecord {
  const made = has.map((one) => (faults[one] as Fault)(name, bootedMs));
  const facts = Object.assign({ machineStatus: status(bootedMs) }, ...made.map(([one]) => one));
  return homelabNode(name, facts, Object.assign({}, ...made.map(([, rest]) => rest)));
}

const machine: fc.Arbitrary<Machine> = fc.record({
  has: fc.oneof(
    fc.constant([]),
    fc.array(fc.constantFrom(...(Object.keys(faults) as FaultName[])), { minLength: 1, maxLength: 2 }),
  ),
  // The last one is in the future.
  bootedMs: fc.constantFrom(day, day, minute, 6 * minute, -day),
  wasRebooted: fc.constantFrom(false, false, true),
});

/** Whether no start or planned restart can explain its fault. Two faults may cancel each other, and if all members lag, none does. */
function isBroken({ has: [fault, second], bootedMs, wasRebooted }: Machine): boolean {
  if (fault === undefined || second !== undefined || fault === 'lags') return false;
  return fault === 'off' ? !wasRebooted : (bootedMs !== minute && !wasRebooted) || fault.endsWith('crashes');
}

it('the doctor never reports better health than the live view, whatever fails', async () => {
  const holds = (machines: readonly Machine[]): void => {
    const all = machines.map((one, at) => ({ ...one, node: nodeOf(names[at] as Name, one) }));
    const cluster = clusterOf(all.map(({ node }) => node));
    const changes = all.flatMap(({ wasRebooted, node }) =>
      wasRebooted ? pastChange(readAt - 30_000, node.address, 'reboot') : [],
    );
    const { code, head, causes, ill } = examine({ cluster, changes });
    const etcd = selectEtcd(cluster);
    if (head === 'doctor: nothing is wrong') {
      expect(selectClusterVerdict(cluster).health).toBe('healthy');
      expect(etcd.members).not.toBeNull();
    }
    if (etcd.quorum?.held === false) {
      expect(causes).toContain('cluster: etcd-quorum');
      expect(head).toContain('etcd has no quorum');
    }
    const broken = all.filter(isBroken);
    if (broken.length > 0) expect(code).not.toBe(0);
    // Without any status or leader, the finding is about etcd as a whole.
    const named = broken.filter(
      ({ has }) => has[0] !== 'services awaited' && etcd.members !== null && etcd.leaderId !== null,
    );
    expect(ill).toEqual(expect.arrayContaining(named.map(({ node }) => node.address)));
  };
  await fc.assert(fc.property(fc.tuple(machine, machine, machine), holds), { numRuns: cases(300) });
});

const withRyzen = (facts: FactOverrides, rest: Partial<NodeRecord> = {}) =>
  clusterOf([homelabNode('ryzen', facts, rest), intel, m1mac]);
const withAll = (facts: FactOverrides, rest: Partial<NodeRecord> = {}) =>
  clusterOf(names.map((name) => homelabNode(name, facts, rest)));

describe('unreadable data', () => {
  it('is a problem for etcd, and counts as a lost quorum if etcd crashes on every node', () => {
    expect(examine({ cluster: withAll({ etcdStatus: timedOut }) }).causes).toEqual(['cluster: unknown']);
    const { causes } = examine({ cluster: withAll({ etcdStatus: timedOut, services: [crashed('etcd')] }) });
    expect(causes).toEqual([expect.stringMatching(/^ryzen,intel,m1mac: /), 'cluster: etcd-quorum']);
  });

  it('is no problem for a role that may not read it, or if its nodes were left out', () => {
    const named = { sources: ['configuration'] } as const;
    const worker = makeNode('10.0.0.9', { machineType: 'worker', etcdMemberId: null, etcdStatus: timedOut }, named);
    const clusters = [
      withAll({ etcdStatus: denied }),
      clusterOf([worker], { etcdMembers: timedOut }),
      clusterOf([homelabNode('ryzen', {}, named)]),
    ];
    expect(clusters.map((cluster) => examine({ cluster }).code)).toEqual([0, 0, 0]);
  });

  it('does not mean the virtual IP is missing: an unresponsive control plane may hold it', () => {
    const without = { addresses: [], sharedAddresses: [{ address: '192.168.1.100', link: 'eth0' }] };
    const read = { ryzen: without, intel: without, m1mac: without };
    const cluster = clusterOf([silentMember('ryzen', minute), intel, m1mac]);
    expect(examine({ read }).causes).toEqual(['cluster: virtual-ip']);
    expect(examine({ read, cluster }).findings.map(({ name }) => name)).toEqual(['not-responding']);
  });
});

describe('the Kubernetes API', () => {
  it('is reported as down in the headline if no API server is serving', () => {
    const { head, causes } = examine({
      cluster: withAll({}, { apiServer: { kind: 'stopped', exitCode: 1 } }),
    });
    expect(head).toBe('doctor: 1 problem; the Kubernetes API is down');
    expect(causes).toEqual(['ryzen,intel,m1mac: static-pods']);
  });

  it('is a problem if it refuses connections, but not if it times out, as behind a firewall', () => {
    const listed = (kubernetesNodes: typeof timedOut) =>
      examine({ cluster: clusterOf(homelabNodes, { kubernetesNodes }) }).causes;
    expect(listed(failure('refused'))).toEqual(['cluster: api-down']);
    expect(listed(timedOut)).toEqual([]);
  });

  it("is a problem if it refuses the doctor's own request after its last good response", () => {
    const cluster = clusterOf(homelabNodes, { kubernetesNodes: { status: 'ok', value: [], at: readAt - minute } });
    const listed = (warnings: typeof timedOut) => examine({ cluster, warnings }).causes;
    expect(listed(failure('refused'))).toContain('cluster: api-down');
    expect(listed(timedOut)).not.toContain('cluster: api-down');
  });

  it("is no problem once it has answered the doctor's own request", () => {
    const kubernetesNodes = { ...failure('refused'), at: readAt - minute };
    expect(examine({ cluster: clusterOf(homelabNodes, { kubernetesNodes }) }).causes).toEqual([]);
  });
});

describe('the order of findings', () => {
  const deadDns = { nameServers: [{ address: '10.0.0.53:53', isHealthy: false, changedAt: readAt - day }] };
  const twoOff = clusterOf([
    member('ryzen', { leaderId: null }),
    silentMember('intel', minute),
    silentMember('m1mac', minute),
  ]);

  it('puts unresponsive machines first, then the lost quorum, then DNS', () => {
    expect(examine({ cluster: twoOff, read: { ryzen: deadDns } }).causes).toEqual([
      'intel,m1mac: not-responding',
      'cluster: etcd-quorum',
      'ryzen: dns',
    ]);
  });

  it('keeps the lost quorum if its cause is muted', () => {
    expect(examine({ cluster: twoOff, muted: ['not-responding'] }).causes).toEqual(['cluster: etcd-quorum']);
  });

  it('puts a Talos diagnostic above the services that are waiting', () => {
    const diagnostics = [{ id: 'address-overlap', message: 'addresses overlap', details: [] }];
    const cluster = withRyzen({ services: [service('etcd', 'Waiting', day)], etcdStatus: timedOut });
    expect(examine({ cluster, read: { ryzen: { diagnostics } } }).causes).toEqual(['ryzen: address-overlap']);
  });

  it('blames an OOM kill only for problems that began at the same time', () => {
    const cluster = withRyzen({ services: [crashed('kubelet')] });
    const killed = (agoMs: number) =>
      examine({ cluster, read: { ryzen: { memoryActions: [{ at: readAt - agoMs, processes: [] }] } } }).causes;
    expect(killed(minute)).toEqual(['ryzen: out-of-memory']);
    expect(killed(300 * minute)).toEqual(['ryzen: service']);
  });

  it('puts a service above those that wait for it', () => {
    const waits = service('kubelet', 'Waiting', day, 'Waiting for service "cri" to be "up"');
    const { findings, causes } = examine({ cluster: withRyzen({ services: [waits, crashed('cri')] }) });
    expect([causes.length, findings[0]?.key]).toEqual([1, 'service:cri']);
  });

  it("keeps a selected node's problem even if another node causes it", () => {
    const cluster = clusterOf([silentMember('ryzen', minute), intel, m1mac]);
    const kubeSpanPeers = [{ name: 'ryzen', state: 'down', handshakeAt: readAt }];
    expect(examine({ cluster, read: { intel: { kubeSpanPeers } } }, [addresses.intel]).code).toBe(1);
  });
});

describe('a healthy cluster in the middle of an upgrade', () => {
  const waitsForPods = { ready: false, unmetConditions: [{ name: 'staticPods', reason: 'not ready' }] };
  const upgrade = (agoMs: number) => [pastChange(readAt - agoMs, addresses.ryzen, 'upgrade --image x:v1.13.3')];
  const patch = (agoMs: number) => [
    pastChange(readAt - agoMs, addresses.ryzen, 'apply-config --mode no-reboot', succeeded),
  ];
  const stopped = { apiServer: { kind: 'stopped', exitCode: null } } as const;

  it.each<readonly [string, (agoMs: number) => Case]>([
    [
      'Talos stops its services',
      (ms) => ({
        cluster: withRyzen({
          machineStatus: status(day, { stage: 'upgrading', ready: false, changedAt: readAt - ms }),
          services: [service('kubelet', 'Stopping', ms), service('etcd', 'Finished', ms)],
          etcdStatus: timedOut,
        }),
      }),
    ],
    [
      'the machine is away',
      (ms) => ({
        cluster: withRyzen({ etcdStatus: timedOut }, { contact: { ...failingContact(3), since: readAt - ms } }),
        changes: upgrade(ms),
      }),
    ],
    [
      'it boots',
      (ms) => ({
        cluster: withRyzen({
          machineStatus: status(ms, { stage: 'booting', ready: false }),
          services: [service('etcd', 'Preparing', ms), service('kubelet', 'Waiting', ms)],
          etcdStatus: timedOut,
        }),
        read: { ryzen: { staticPods: [] } },
      }),
    ],
    [
      'the API server is replaced',
      (ms) => ({
        cluster: withRyzen({ machineStatus: status(day, waitsForPods) }, stopped),
        changes: patch(ms),
      }),
    ],
    [
      'talosctl replaces the kubelet',
      (ms) => ({
        cluster: withRyzen({ services: [service('kubelet', 'Preparing', ms)] }),
        read: { ryzen: { staticPods: [], configurationAt: readAt - ms } },
      }),
    ],
  ])('gets a limited grace period while %s', (_, step) => {
    expect(examine(step(30_000))).toMatchObject({ code: 0, causes: [], starting: ['ryzen'] });
    expect(examine(step(20 * minute))).toMatchObject({ code: 1, starting: [] });
  });

  it('gets no grace period for a service that has been stopping for a long time', () => {
    const machineStatus = status(day, { stage: 'rebooting', ready: false, changedAt: readAt });
    const cluster = withRyzen({ machineStatus, services: [service('kubelet', 'Stopping', 45 * minute)] });
    expect(examine({ cluster })).toMatchObject({ code: 1, starting: [] });
  });

  it.each([
    ['shutting down', day],
    ['resetting', day],
    ['shutting down', minute],
  ])('gets no grace period if it is %s after a new configuration, %i ms after its boot', (stage, uptimeMs) => {
    const cluster = withRyzen({ machineStatus: status(uptimeMs, { stage, ready: false, changedAt: readAt }) });
    expect(examine({ cluster, changes: patch(30_000) })).toMatchObject({ causes: ['ryzen: stage'], starting: [] });
  });

  it('gets no grace period for a new API server that exits', () => {
    const cluster = withRyzen({}, { apiServer: { kind: 'stopped', exitCode: 1 } });
    expect(examine({ cluster, changes: patch(30_000) }).causes).toEqual(['ryzen: static-pods']);
  });
});
