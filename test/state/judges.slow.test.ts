import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../source/domain/base/freshness.ts';
import { getLastList, getLastValue, withError } from '../../source/domain/base/loaded.ts';
import type { InsecureProbeResult } from '../../source/domain/cluster/nodes/machine.ts';
import { getBootMarker, type NodeRecord, nodeName } from '../../source/domain/cluster/nodes/node.ts';
import {
  type FindingName,
  findingNames,
  findingRulesByName,
  getImpliedHealth,
} from '../../source/domain/cluster/status/finding-kinds.ts';
import { getHealthSeverity } from '../../source/domain/cluster/status/health.ts';
import type { DiagnosedNode } from '../../source/domain/doctor/diagnosed-node.ts';
import type { DoctorFinding } from '../../source/domain/doctor/finding.ts';
import { buildPowerPlan } from '../../source/domain/power/make-power-plan.ts';
import type { Finding } from '../../source/domain/preflight/survey.ts';
import { assessUpgrade } from '../../source/domain/run/kinds/upgrade.ts';
import { listDisturbances, observeCluster } from '../../source/domain/run/preflight/disturbances.ts';
import { buildObservation, listHealthProblems } from '../../source/domain/run/verify/health.ts';
import { trackProblemPeriods } from '../../source/domain/timeline/observe.ts';
import { buildUpgradePlan } from '../../source/domain/upgrade/make-plan.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { withFreshReadings } from '../../source/state/doctor/round-result.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { selectFindings, selectLiveProblems } from '../../source/state/findings.ts';
import { selectHealthChecks } from '../../source/state/health/select-checks.ts';
import { selectClusterVerdict, selectProblems } from '../../source/state/problems.ts';
import { getMemberCondition } from '../../source/state/run/handlers/etcd-members.ts';
import { selectEtcd, selectNodes } from '../../source/state/selectors.ts';
import { headerTexts } from '../../source/ui/format/header.ts';
import { doctorReport } from '../../source/views/doctor.ts';
import { diagnosticsTab } from '../../source/views/tabs/diagnostics-tab.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { addresses, doctorInput } from '../helpers/doctor.ts';
import { ago, every, iso } from '../helpers/doctor-findings.ts';
import { compareSources, inventorySources } from '../helpers/inventory.ts';
import { etcdStatusOf, type FactOverrides, failingContact, homelabNode, ok, readAt } from '../helpers/nodes.ts';
import { makeInput } from '../helpers/plans.ts';
import { cases } from '../helpers/property-seed.ts';
import { podOn } from '../helpers/workloads.ts';

const names = ['ryzen', 'intel', 'm1mac'] as const;
type Name = (typeof names)[number];

interface Fault {
  /** The kind that the doctor must find; null for what is only a notice. */
  readonly kind: FindingName | null;
  readonly facts?: (name: Name) => FactOverrides;
  readonly record?: Partial<NodeRecord>;
  /** Only the doctor reads this. */
  readonly getReading?: Partial<ReadingValues>;
  /** This is how the machine responds without credentials. */
  readonly insecureResponse?: InsecureProbeResult;
  /** This DaemonSet's pod has exited on the node. */
  readonly daemonSet?: string;
}

const failed = (id: string) => () => ({
  services: [{ id, state: 'Failed', health: '?', message: 'exit code 1', changedAt: ago(60) } as const],
});
const status = (more: object) => (name: Name) => ({
  machineStatus: {
    stage: 'running',
    ready: false,
    unmetConditions: [],
    bootMarker: getBootMarker(homelabNode(name)),
    ...more,
  },
});
const kernel = (text: string, times = 1) => ({
  kernelLog: every(1, times).map((at) => `kern: err: [${iso(at)}]: ${text}`),
});
const noStatus = {
  status: 'failed',
  at: readAt,
  error: { kind: 'refused', message: 'refused', hint: null },
} as const;

const silent = { facts: () => ({ etcdStatus: noStatus }), record: { contact: failingContact(3) } };
const foreignContact = { ...failingContact(3), error: { kind: 'certificate', message: 'x509', hint: null } } as const;
const port = { name: 'eth1', index: 2, type: 'ether', kind: '', operationalState: 'down', masterIndex: 3 };
const exitedPod = (daemonSet: string) => ({
  daemonSet,
  getReading: {
    pods: [
      { id: `kube-system/${daemonSet}-x7k2p`, isInPod: false, status: 'SANDBOX_READY' },
      { id: `kube-system/${daemonSet}-x7k2p:main:0123456789ab`, isInPod: true, status: 'CONTAINER_EXITED' },
    ] as never,
  },
});

const faults: readonly Fault[] = [
  { kind: 'not-responding', ...silent },
  { kind: 'maintenance', ...silent, insecureResponse: 'answers' },
  { kind: 'other-secrets', ...silent, record: { contact: foreignContact }, insecureResponse: 'configured' },
  { kind: 'network-pod', ...exitedPod('kube-flannel') },
  { kind: 'system-pod', ...exitedPod('csi-node') },
  {
    kind: 'cni',
    facts: (name) => ({ kubernetes: { name, ready: false, cordoned: false } }),
    getReading: { kubeletLog: ['E1123 04:59:00.000000 1 kubelet.go:1] "cni plugin not initialized"'] },
  },
  { kind: 'hardware', getReading: kernel('xhci_hcd 0000:00:14.0: HC died; cleaning up') },
  { kind: 'link', getReading: { wantedLinks: [{ name: 'eth0', isPhysical: true, layer: 'configuration' }] } },
  {
    kind: 'bond',
    getReading: { links: [port, { ...port, name: 'bond0', index: 3, kind: 'bond', masterIndex: null }] as never },
  },
  { kind: 'stuck', facts: status({ stage: 'rebooting', changedAt: ago(60) }) },
  { kind: 'condition', facts: status({ unmetConditions: [{ name: 'time', reason: 'not synced' }] }) },
  { kind: 'stage', facts: status({}) },
  { kind: 'service', facts: failed('kubelet') },
  { kind: 'extension', facts: failed('ext-iscsid') },
  { kind: 'kubernetes', facts: (name) => ({ kubernetes: { name, ready: false, cordoned: false } }) },
  { kind: 'static-pods', record: { apiServer: { kind: 'restarting', exitCode: 1 } } },
  { kind: 'clock', record: { clockDifferenceMs: 3_600_000 } },
  { kind: 'memory', facts: () => ({ memory: { usedBytes: 99e8, totalBytes: 1e10 } }) },
  { kind: 'etcd-member', facts: () => ({ etcdStatus: noStatus }) },
  { kind: 'etcd-join', facts: (name) => ({ etcdStatus: { ...etcdStatusOf(name), learner: true } }) },
  {
    kind: 'etcd-alarm',
    facts: (name) => ({
      etcdStatus: {
        ...etcdStatusOf(name),
        alarms: [{ memberId: etcdStatusOf(name).memberId, alarm: 'NOSPACE' }],
      },
    }),
  },
  {
    kind: 'driver',
    getReading: {
      ...kernel('amdgpu 0000:03:00.0: amdgpu: Fatal error during GPU init'),
      cards: [
        { kind: '', vendor: '', product: '', address: '0000:01:00.0', driver: 'nvme' },
        { kind: '', vendor: '', product: '', address: '0000:03:00.0' },
      ],
    },
  },
  { kind: 'disk', getReading: kernel('I/O error, dev sda, sector 263176 op 0x1:(WRITE)') },
  { kind: 'file-system', getReading: kernel('XFS (sda1): Filesystem has been shut down') },
  { kind: 'network-card', getReading: kernel('igc 0000:01:00.0 enp1s0: NIC Link is Down', 4) },
  { kind: 'kernel', getReading: kernel('BUG: kernel NULL pointer dereference, address: 08') },
  {
    kind: 'volume',
    getReading: { volumes: [{ name: 'u-data', phase: 'failed', error: 'no disk', changedAt: null }] as never },
  },
  { kind: 'dns', getReading: { nameServers: [{ address: '192.168.1.1:53', isHealthy: false }] } },
  { kind: 'diagnostic', getReading: { diagnostics: [{ id: 'other', message: 'something is odd', details: [] }] } },
  { kind: null, getReading: kernel('frob0: queue overrun', 8) },
  { kind: null, facts: (name) => ({ kubernetes: { name, ready: true, cordoned: true } }) },
  { kind: null },
];

/** The cluster after the doctor has read it, with at most one fault on each node. */
function examined(faultOf: Partial<Record<Name, Fault>>, state: Partial<ClusterState> = {}) {
  const nodes = names.map((name) => homelabNode(name, faultOf[name]?.facts?.(name), faultOf[name]?.record));
  const read = Object.fromEntries(names.map((name) => [name, { kernelLog: [], ...faultOf[name]?.getReading }]));
  const insecureResponses = Object.fromEntries(
    names.flatMap((name) =>
      faultOf[name]?.insecureResponse ? [[addresses[name], faultOf[name].insecureResponse]] : [],
    ),
  );
  const { cluster, viewState } = doctorInput({
    cluster: clusterOf(nodes, state),
    read,
    insecureResponses,
    muted: state.mutedKinds ?? [],
  });
  return { cluster: withFreshReadings(cluster, viewState), reported: cluster, viewState, faultOf };
}

type Examined = ReturnType<typeof examined>;
const healthy = examined({});
const recordOf = (cluster: ClusterState, name: Name) => cluster.nodes.byId[addresses[name]] ?? expect.unreachable();

/** What the upgrade, and a reboot of another node, say about this node. */
function plans({ cluster }: Examined, name: Name) {
  const nodes = selectNodes(cluster.nodes);
  const base = makeInput({ nodes, problems: selectFindings(cluster) });
  const report = getLastValue(base.survey.cluster.kubernetes) ?? expect.unreachable();
  const apiServers = ok(
    nodes.map(
      (one) =>
        ({
          name: nodeName(one),
          address: one.address,
          state: one.apiServer ? 'down' : 'serving',
          reason: 'x',
        }) as const,
    ),
  );
  const kubernetes = ok({
    ...report,
    nodes: nodes.flatMap(({ facts }) => getLastValue(facts.kubernetes) ?? []),
  });
  const input = {
    ...base,
    survey: { ...base.survey, cluster: { ...base.survey.cluster, apiServers, kubernetes } },
  };
  const other = addresses[name === 'ryzen' ? 'intel' : 'ryzen'];
  const reboot = buildPowerPlan(input, {
    task: { kind: 'reboot', mode: 'default', drain: true },
    addresses: [other],
    overrides: [],
  });
  const about = ({ checks }: { readonly checks: readonly { readonly findings: readonly Finding[] }[] }) =>
    checks
      .flatMap(({ findings }) => findings)
      .filter(({ reason }) => reason.includes(name) || reason.includes('quorum'));
  return { upgrade: about(buildUpgradePlan(input)), reboot: about(reboot) };
}

/** Why the node would not be verified after its step. */
function verdictOn({ cluster, viewState, faultOf }: Examined, name: Name): readonly string[] {
  const record = recordOf(cluster, name);
  const index = names.indexOf(name);
  const { machineStatus, services, kubernetes } = record.facts;
  const member = getMemberCondition(selectNodes(cluster.nodes), record.address, getLastList(cluster.etcdMembers));
  const reported = {
    machineStatus: getLastValue(machineStatus) ?? undefined,
    services: getLastValue(services) ?? undefined,
    kubernetes: getLastValue(kubernetes),
  };
  const seen = buildObservation({ ...reported, member });
  const id = faultOf[name]?.daemonSet;
  const sourcesOf = (one: DiagnosedNode, problem: string | null) =>
    inventorySources(one, {
      daemons: id === undefined ? [] : [[id, podOn(name, problem)]],
      server: (one.node.apiServer ? { kind: 'down', reason: 'x' } : { kind: 'serving' }) as never,
    });
  const before = selectDiagnosedNodes(healthy.cluster, healthy.viewState)[index];
  const after = selectDiagnosedNodes(cluster, viewState)[index];
  if (!before || !after) return expect.unreachable();
  return [
    ...listHealthProblems({ cordoned: false }, { isMember: true }, seen),
    ...compareSources(sourcesOf(before, null), sourcesOf(after, 'exited'))
      .filter(({ verdict }) => verdict !== 'fine')
      .map(({ text }) => text),
  ];
}

function pausesRun({ cluster }: Examined): boolean {
  const look = (state: ClusterState) => observeCluster(selectNodes(state.nodes), selectEtcd(state));
  return listDisturbances(look(healthy.cluster), look(cluster), null).length > 0;
}

function tabOf({ cluster }: Examined, name: Name): string {
  const read = () => ({ loaded: { status: 'loading' } });
  return JSON.stringify(diagnosticsTab.json?.({ node: recordOf(cluster, name), cluster, now: readAt, read } as never));
}

function expectNamed(now: Examined, name: Name, problem: DoctorFinding): void {
  const { cluster } = now;
  const row = findingRulesByName[problem.name];
  const header = selectClusterVerdict(cluster);
  expect(getHealthSeverity(header.health), 'header').toBeGreaterThanOrEqual(
    getHealthSeverity(getImpliedHealth(problem)),
  );
  expect(header.reasons.join(), 'header').toContain(name);
  const checks = selectHealthChecks(cluster);
  expect(checks.flatMap(({ findings }) => findings.map(({ reason }) => reason)).join(), 'health').toContain(name);
  expect(tabOf(now, name), 'diagnostics').toContain(`"id":"${problem.key}"`);

  const { upgrade, reboot } = plans(now, name);
  if (row.beforeDown !== 'ignore') expect([upgrade.length, reboot.length], 'plans').not.toContain(0);
  if (row.beforeDown === 'block')
    expect(
      upgrade.map(({ status }) => status),
      'upgrade',
    ).toContain('blocked');
  if (row.afterStep !== 'ignore') expect(verdictOn(now, name), 'verdict').not.toEqual([]);
  if (row.duringRun === 'pause')
    expect(pausesRun(now) || names.some((one) => recordOf(cluster, one).contact.failures > 0), 'pause').toBe(true);
}

const problemOn = ({ cluster, viewState }: Examined, name: Name, kind: FindingName) =>
  selectDiagnosis(cluster, viewState).problems.find((one) => one.name === kind && one.node === addresses[name]);

const everywhere = (facts: Fault['facts']) => Object.fromEntries(names.map((name) => [name, { kind: null, facts }]));
const preparingEtcd = { id: 'etcd', state: 'Preparing', health: '?', message: '', changedAt: ago(60) } as const;
const noEtcd = { kind: null, facts: () => ({ etcdStatus: noStatus }) };
const onIntel = (facts: NonNullable<Fault['facts']>) => examined({ intel: { kind: null, facts } });

/** These kinds concern the whole cluster, are only notices, or need more than one reading. */
const otherCases: Partial<Record<FindingName, () => Examined>> = {
  cordon: () => onIntel((name) => ({ kubernetes: { name, ready: true, cordoned: true } })),
  reboots: () => onIntel(status({ ready: true, bootMarker: iso(1) })),
  access: () => examined(everywhere(() => ({ machineStatus: noStatus, services: noStatus }))),
  unknown: () => onIntel(() => ({ services: noStatus })),
  bootstrap: () => examined(everywhere(() => ({ etcdStatus: noStatus, services: [preparingEtcd] }))),
  'etcd-quorum': () => examined({ intel: noEtcd, m1mac: noEtcd }),
};

/** `old-version` has the next test. `unexplained` stands for a symptom that the other kinds cover here. */
const concernsRun = (kind: FindingName): boolean =>
  !['old-version', 'unexplained'].includes(kind) &&
  (findingRulesByName[kind].afterStep !== 'ignore' || findingRulesByName[kind].duringRun !== 'ignore');

// A run decides on its own observations, so that its journal can be replayed. This holds those rules to the table.
it.each(findingNames.filter(concernsRun))('a run reacts to the finding %s as its rule specifies', (kind) => {
  const { afterStep, duringRun } = findingRulesByName[kind];
  const fault = faults.find((one) => one.kind === kind);
  const now = fault ? examined({ intel: fault }) : (otherCases[kind]?.() ?? expect.unreachable('add a fault'));
  if (afterStep !== 'ignore') expect(verdictOn(now, 'intel')).not.toEqual([]);
  if (duringRun === 'pause') expect(pausesRun(now)).toBe(true);
});

it('a run does not verify a node that came back with its old version', () => {
  const before = { version: 'v1.13.1', bootId: 'a', bootMarker: null, cordoned: false, schematic: null } as never;
  const seen = { ...buildObservation({ bootId: 'b', member: null }), version: 'v1.13.1', stage: 'running' };
  const expected = { version: 'v1.13.3', schematic: null, extensions: [], isMember: false };
  expect(assessUpgrade(before, expected, seen, { end: null, installed: 'yes' }).condition).toBe('rolled back');
});

describe('the header and the exit code of the doctor', () => {
  const verdicts = (now: Examined) => [
    headerTexts(now.cluster).at(-1),
    doctorReport.exitCode({ ...now, nodes: [], now: readAt }),
  ];
  const extension = { kind: null, facts: failed('ext-iscsid') };

  it('ignore a muted problem, which is counted', () => {
    const now = examined({ intel: extension }, { mutedKinds: ['extension'] });
    expect(verdicts(now)).toEqual(['● healthy, 1 muted', 0]);
    expect(selectClusterVerdict(now.cluster)).toEqual({ health: 'healthy', reasons: [] });
  });

  it('report another problem beside a muted one', () => {
    const now = examined(
      { intel: extension, m1mac: { kind: null, facts: failed('kubelet') } },
      { mutedKinds: ['extension'] },
    );
    expect(verdicts(now)).toEqual(['▲ 2 degraded', 1]);
  });

  it('do not let a muted problem excuse a member that is still joining etcd', () => {
    const joining: Fault = {
      kind: null,
      facts: (name) => ({
        ...status({ ready: true, bootMarker: iso(1) })(name),
        etcdStatus: { ...etcdStatusOf(name), learner: true },
      }),
    };
    const now = examined({ intel: extension, m1mac: joining }, { mutedKinds: ['extension'] });
    expect(selectFindings(now.cluster)).toEqual([]);
    expect(selectClusterVerdict(now.cluster).health).toBe('degraded');
  });

  it('do not count a starting machine as a problem, although the cluster is not healthy yet', () => {
    const now = onIntel(status({ stage: 'booting', bootMarker: iso(1) }));
    expect(verdicts(now)).toEqual(['▲ 1 starting', 0]);
    expect(selectClusterVerdict(now.cluster).health).toBe('degraded');
  });

  it.each([
    ['refused', '▲ degraded', 1],
    ['timeout', 'Kubernetes not reached', 0],
  ] as const)('agree when the Kubernetes endpoint fails with "%s"', (kind, ...expected) => {
    const error = { ...noStatus.error, kind };
    const neverReached = examined({}, { kubernetesNodes: { ...noStatus, error } });
    expect(verdicts(neverReached)).toEqual(expected);

    // Without the doctor's own request, only an endpoint that has responded before counts.
    expect(selectClusterVerdict(neverReached.reported).health).toBe('healthy');
    const lost = examined({}, { kubernetesNodes: withError(ok([]), error, readAt) });
    expect(verdicts({ ...lost, cluster: lost.reported })).toEqual(expected);
  });

  it('do not blame the endpoint in the live view for a kubeconfig that could not be fetched', () => {
    const error = { ...noStatus.error, kind: 'unavailable' } as const;
    expect(selectClusterVerdict(clusterOf(homelabNodes, { kubernetesNodes: { ...noStatus, error } })).health).toBe(
      'healthy',
    );
  });

  it('agree on storage that cannot be read', () => {
    const storage = ok([{ id: 'longhorn', title: 'Longhorn', problem: 'forbidden' }]);
    expect(verdicts(examined({}, { storage }))).toEqual(['○ storage unknown', 1]);
  });

  it.each([
    [84, '● healthy', 0],
    [97, '▲ 1 degraded', 1],
  ])('agree on /var at %i %%', (usedPercent, ...expected) => {
    const mounts = [{ device: '/dev/sda4', place: '/var', totalBytes: 1e11, availableBytes: 3e9, usedPercent }];
    const now = examined({ intel: { kind: null, getReading: { mounts } } });
    expect(verdicts(now)).toEqual(expected);
  });
});

it('the rules do not run again for a load sample, unless it shows full memory', () => {
  const problemsAt = (usedBytes: number) => {
    const facts = () => ({ memory: { usedBytes, totalBytes: 1e10 } });
    return selectLiveProblems(
      examined({ intel: { kind: null, facts, record: { cpuPercent: usedBytes / 1e8 } } }).cluster,
    );
  };
  expect(problemsAt(2e9)).toBe(problemsAt(3e9));
  expect(problemsAt(99e8)).toMatchObject([{ cause: { name: 'memory' } }]);
});

it.each(faults.flatMap((fault) => (fault.kind ? [[fault.kind, fault] as const] : [])))(
  'the fault %s on its own is handled exactly as its rule specifies',
  (kind, fault) => {
    const now = examined({ intel: fault });
    expectNamed(now, 'intel', problemOn(now, 'intel', kind) ?? expect.unreachable('the doctor does not find it'));
    const row = findingRulesByName[kind];
    expect(verdictOn(now, 'intel').length > 0).toBe(row.afterStep !== 'ignore');
    expect(pausesRun(now)).toBe(row.duringRun === 'pause');
    if (row.beforeDown === 'warn')
      expect(plans(now, 'intel').upgrade.map(({ status }) => status)).not.toContain('blocked');
    if (fault.getReading || fault.insecureResponse) return;
    const { cluster } = now;
    const moment = {
      at: readAt,
      nodes: selectNodes(cluster.nodes),
      etcd: selectEtcd(cluster),
      members: null,
      problem: null,
      problems: selectProblems(cluster),
    };
    expect(trackProblemPeriods(null, moment).watching.open.size, 'timeline').toBeGreaterThan(0);
  },
);

it('every check reports random faults unless their rule says "ignore", and header and exit code agree', async () => {
  const fault = fc.constantFrom(...faults);
  await fc.assert(
    fc.property(fc.record({ ryzen: fault, intel: fault, m1mac: fault }, { requiredKeys: [] }), (faultOf) => {
      const now = examined(faultOf);
      const kinds = names.flatMap((name) => (faultOf[name]?.kind ? [[name, faultOf[name].kind] as const] : []));
      const exitCode = doctorReport.exitCode({ ...now, nodes: [], now: readAt });
      expect([exitCode === 0, selectClusterVerdict(now.cluster).health === 'healthy']).toEqual([
        kinds.length === 0,
        kinds.length === 0,
      ]);
      // Without a quorum, the single members are no longer judged.
      if (selectEtcd(now.cluster).quorum?.held !== true) return;
      for (const [name, kind] of kinds) {
        const problem = problemOn(now, name, kind);
        // Two clocks that agree outvote the third.
        if (kind !== 'clock' || problem) expectNamed(now, name, problem ?? expect.unreachable(`no ${kind} on ${name}`));
      }
    }),
    { numRuns: cases(200) },
  );
});

it('the header counts what only the doctor’s readings show', () => {
  const { cluster, reported } = examined({
    intel: { kind: 'disk', getReading: kernel('I/O error, dev sda, sector 1 op 0x1:(WRITE)') },
  });
  expect(selectClusterVerdict(cluster)).toEqual({
    health: 'unhealthy',
    reasons: ['intel: disk sda has I/O errors'],
  });
  expect(selectClusterVerdict(reported).health).toBe('healthy');
});

it('a second fault on a node never improves the header or unblocks the upgrade', () => {
  const judge = (fault: Fault) => {
    const now = examined({ intel: fault });
    return [
      getHealthSeverity(selectClusterVerdict(now.cluster).health),
      Number(plans(now, 'intel').upgrade.some((one) => one.status === 'blocked')),
    ];
  };
  // Nothing is known about the disks of a node that does not respond, and a wrong clock would age these log lines.
  const seenLive = faults.filter((one) => one.kind && one.kind !== 'clock' && !one.getReading && !one.record?.contact);
  const seconds = seenLive.map((one) => [one, judge(one)] as const);
  for (const first of faults.filter((one) => one.getReading && !one.facts)) {
    const firstAlone = judge(first);
    for (const [second, secondAlone] of seconds) {
      const both = judge({ ...first, ...second });
      const isBetter = [firstAlone, secondAlone].some((alone) =>
        alone.some((rank, index) => (both[index] ?? 0) < rank),
      );
      expect(isBetter, `${first.kind} and ${second.kind}`).toBe(false);
    }
  }
});
