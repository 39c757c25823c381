import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { NodeDetails } from '../../source/domain/doctor/diagnosed-node.ts';
import type { DoctorFinding } from '../../source/domain/doctor/finding.ts';
import { type FindingName, findingRulesByName, getImpliedHealth } from '../../source/domain/finding-kinds.ts';
import { getHealthSeverity } from '../../source/domain/health.ts';
import { getLastValue } from '../../source/domain/loaded.ts';
import { getBootMarker, type NodeRecord, nodeName } from '../../source/domain/node.ts';
import { buildPowerPlan } from '../../source/domain/power/make-power-plan.ts';
import type { Finding } from '../../source/domain/preflight/survey.ts';
import { listDisturbances, observeCluster } from '../../source/domain/run/disturbances.ts';
import { assessNewFaults, recordExistingFaults } from '../../source/domain/run/faults.ts';
import { buildObservation, listHealthProblems } from '../../source/domain/run/health.ts';
import {
  buildWorkloadBaseline,
  buildWorkloadReading,
  findWorkloadRegressions,
} from '../../source/domain/run/workloads.ts';
import { trackProblemPeriods } from '../../source/domain/timeline/observe.ts';
import { buildUpgradePlan } from '../../source/domain/upgrade/make-plan.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { publishDoctorProblems } from '../../source/state/doctor/publish.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { selectClusterVerdict, selectLiveProblems, selectProblems } from '../../source/state/findings.ts';
import { listOtherProblemChecks, selectTalosChecks } from '../../source/state/health/select-checks.ts';
import { selectEtcd, selectNodes } from '../../source/state/selectors.ts';
import { doctorReport } from '../../source/views/doctor.ts';
import { diagnosticsTab } from '../../source/views/tabs/diagnostics-tab.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { addresses, doctorInput } from '../helpers/doctor.ts';
import { ago, every, iso } from '../helpers/doctor-findings.ts';
import { etcdStatusOf, type FactOverrides, failingContact, homelabNode, ok, readAt } from '../helpers/nodes.ts';
import { makeInput } from '../helpers/plans.ts';

const names = ['ryzen', 'intel', 'm1mac'] as const;
type Name = (typeof names)[number];

interface Fault {
  /** The kind that the doctor must find; null for what is only a notice. */
  readonly kind: FindingName | null;
  readonly facts?: (name: Name) => FactOverrides;
  readonly record?: Partial<NodeRecord>;
  /** Only the doctor reads this. */
  readonly getDetail?: Partial<NodeDetails>;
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

const faults: readonly Fault[] = [
  { kind: 'not-responding', facts: () => ({ etcdStatus: noStatus }), record: { contact: failingContact(3) } },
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
  { kind: 'driver', getDetail: kernel('amdgpu 0000:03:00.0: amdgpu: Fatal error during GPU init') },
  { kind: 'disk', getDetail: kernel('I/O error, dev sda, sector 263176 op 0x1:(WRITE)') },
  { kind: 'file-system', getDetail: kernel('XFS (sda1): Filesystem has been shut down') },
  { kind: 'network-card', getDetail: kernel('igc 0000:01:00.0 enp1s0: NIC Link is Down', 4) },
  { kind: 'kernel', getDetail: kernel('BUG: kernel NULL pointer dereference, address: 08') },
  {
    kind: 'volume',
    getDetail: { volumes: [{ name: 'u-data', phase: 'failed', error: 'no disk', changedAt: null }] as never },
  },
  { kind: 'dns', getDetail: { nameServers: [{ address: '192.168.1.1:53', isHealthy: false }] } },
  { kind: 'diagnostic', getDetail: { diagnostics: [{ id: 'other', message: 'something is odd', details: [] }] } },
  { kind: null, getDetail: kernel('frob0: queue overrun', 8) },
  { kind: null, facts: (name) => ({ kubernetes: { name, ready: true, cordoned: true } }) },
  { kind: null },
];

/** The cluster after the doctor has read it, with at most one fault on each node. */
function examined(faultOf: Partial<Record<Name, Fault>>) {
  const nodes = names.map((name) => homelabNode(name, faultOf[name]?.facts?.(name), faultOf[name]?.record));
  const read = Object.fromEntries(names.map((name) => [name, { kernelLog: [], ...faultOf[name]?.getDetail }]));
  const { cluster, own } = doctorInput({ cluster: clusterOf(nodes), read });
  const [live, doctor] = [createStore(() => cluster), createStore(() => own)];
  const stop = publishDoctorProblems(live, doctor);
  doctor.setState({ readAt });
  return { cluster: live.getState(), own, live, stop };
}

type Examined = ReturnType<typeof examined>;
const healthy = examined({});
const recordOf = (cluster: ClusterState, name: Name) => cluster.nodes.byId[addresses[name]] ?? expect.unreachable();

/** What the upgrade, and a reboot of another node, say about this node. */
function plans({ cluster }: Examined, name: Name) {
  const nodes = selectNodes(cluster.nodes);
  const base = makeInput({ nodes, problems: selectProblems(cluster) });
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
function verdictOn({ cluster, own }: Examined, name: Name): readonly string[] {
  const [record, index] = [recordOf(cluster, name), names.indexOf(name)];
  const { machineStatus, services, kubernetes } = record.facts;
  const member = selectEtcd(cluster).members?.find(({ address }) => address === record.address);
  const reported = {
    machineStatus: getLastValue(machineStatus) ?? undefined,
    services: getLastValue(services) ?? undefined,
    kubernetes: getLastValue(kubernetes),
  };
  const seen = buildObservation({ ...reported, member: member?.healthy && !member.learner ? 'healthy' : 'behind' });
  const readingOf = (one: NodeRecord) =>
    buildWorkloadReading({
      record: one,
      kubernetesName: name,
      pods: { workloads: [], deletedDaemonSets: [] },
      staticPods: [],
      server: (one.apiServer ? { kind: 'down', why: 'x' } : { kind: 'serving' }) as never,
    });
  const [before, after] = [
    selectDiagnosedNodes(healthy.cluster, healthy.own)[index],
    selectDiagnosedNodes(cluster, own)[index],
  ];
  if (!before || !after) return expect.unreachable();
  return [
    ...listHealthProblems({ cordoned: false }, { isMember: true }, seen),
    ...findWorkloadRegressions(buildWorkloadBaseline(readingOf(before.node)), readingOf(record), false).map(
      ({ text }) => text,
    ),
    ...assessNewFaults(recordExistingFaults(before), after, true).problems,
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
    Math.min(getHealthSeverity(getImpliedHealth(problem)), getHealthSeverity('degraded')),
  );
  expect(header.reasons.join(), 'header').toContain(name);
  const checks = [...selectTalosChecks(cluster), ...listOtherProblemChecks(cluster)];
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

const problemOn = ({ cluster, own }: Examined, name: Name, kind: FindingName) =>
  selectDiagnosis(cluster, own).problems.find((one) => one.name === kind && one.node === addresses[name]);

it.each([
  ['cordon', (name: Name) => ({ kubernetes: { name, ready: true, cordoned: true } })],
  ['reboots', status({ ready: true, bootMarker: iso(1) })],
] as const)('%s pauses a run, as its row says', (kind, facts) => {
  expect([pausesRun(examined({ intel: { kind, facts } })), findingRulesByName[kind].duringRun]).toEqual([
    true,
    'pause',
  ]);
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
  '%s alone gets exactly what its row says',
  (kind, fault) => {
    const now = examined({ intel: fault });
    expectNamed(now, 'intel', problemOn(now, 'intel', kind) ?? expect.unreachable('the doctor does not find it'));
    const row = findingRulesByName[kind];
    expect(verdictOn(now, 'intel').length > 0).toBe(row.afterStep !== 'ignore');
    expect(pausesRun(now)).toBe(row.duringRun === 'pause');
    if (row.beforeDown === 'warn')
      expect(plans(now, 'intel').upgrade.map(({ status }) => status)).not.toContain('blocked');
    if (fault.getDetail) return;
    const { cluster } = now;
    const causes = selectLiveProblems(cluster).map(({ cause }) => cause);
    const moment = {
      at: readAt,
      nodes: selectNodes(cluster.nodes),
      etcd: selectEtcd(cluster),
      members: null,
      problem: null,
      causes,
    };
    expect(trackProblemPeriods(null, moment).watching.open.size, 'timeline').toBeGreaterThan(0);
  },
);

it('for random faults, every judge names each problem or its row says "ignore", and the header agrees with the exit code', () => {
  const fault = fc.constantFrom(...faults);
  fc.assert(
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
    { numRuns: 200, seed: 1 },
  );
});

it('the header forgets what only the doctor has read once nobody refreshes it', () => {
  const { live, stop } = examined({
    intel: { kind: 'disk', getDetail: kernel('I/O error, dev sda, sector 1 op 0x1:(WRITE)') },
  });
  expect(selectClusterVerdict(live.getState())).toEqual({
    health: 'unhealthy',
    reasons: ['intel: disk sda has I/O errors'],
  });
  stop();
  expect(selectClusterVerdict(live.getState()).health).toBe('healthy');
});
