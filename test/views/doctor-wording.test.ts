import { describe, expect, it } from 'vitest';
import { buildReportText } from '../../source/commands/views/output.ts';
import type { ReadingValues } from '../../source/domain/base/freshness.ts';
import { groupByRootCause } from '../../source/domain/doctor/causes/causes.ts';
import { groupMatchingFindings, mergeFindings } from '../../source/domain/doctor/causes/finding-groups.ts';
import type { DoctorFinding } from '../../source/domain/doctor/finding.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { doctorReport } from '../../source/views/doctor.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { compareProblem } from '../helpers/differences.ts';
import { type Case, doctorInput } from '../helpers/doctor.ts';
import { about } from '../helpers/doctor-findings.ts';
import { homelabNode, readAt } from '../helpers/nodes.ts';

const ago = (minutes: number): number => readAt - minutes * 60_000;
const names = ['ryzen', 'intel', 'm1mac'] as const;
const each = (read: (name: string) => Partial<ReadingValues>) =>
  Object.fromEntries(names.map((name) => [name, read(name)]));

function groupsOf(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  const { groups, notices } = selectDiagnosis(cluster, viewState);
  return [...groups, ...notices];
}

const finding = (name: DoctorFinding['name'], rest: Partial<DoctorFinding> = {}): DoctorFinding => ({
  name,
  key: name,
  node: 'a',
  severity: 'warning',
  text: '',
  next: '',
  opens: { tab: 'overview' },
  ...rest,
});

const failing = (error: string): Partial<ReadingValues> => ({
  kernelLog: [8, 6, 4, 2, 0].map(
    (minutes) =>
      `user: warning: [${new Date(ago(minutes)).toISOString()}]: [talos] controller failed ${JSON.stringify({ controller: 'a.B', error })}`,
  ),
});

describe('a headline', () => {
  it('has no stack trace', () => {
    const ryzen = failing('controller "a.B" panicked: cannot copy\n\ngoroutine 5 [running]:\ndebug.Stack()');
    expect(groupsOf({ read: { ryzen } })[0]?.cause.text).toBe('a.B keeps failing: panicked: cannot copy');
  });

  it('omits a long error, which appears in the evidence instead', () => {
    const error = `${'error listing: '.repeat(8)}forbidden`;
    expect(groupsOf({ read: { ryzen: failing(error) } })[0]?.cause).toMatchObject({
      text: 'a.B keeps failing',
      evidence: [{ label: 'Talos log', text: expect.stringContaining('forbidden') }],
    });
  });
});

describe('the same problem on several nodes', () => {
  it('is grouped even if each message contains its own node name', () => {
    expect(groupsOf({ read: each((name) => failing(`user "node:${name}" is forbidden`)) })).toMatchObject([
      {
        nodes: expect.arrayContaining([...names]),
        cause: { text: expect.stringContaining('"node:<node>"') },
      },
    ]);
  });

  it('is grouped if its message names all of the nodes', () => {
    const both = ['a', 'b'].map((node) => finding('setting', { node, text: 'a and b have one address' }));
    expect(groupMatchingFindings(both, String)).toEqual([both]);
  });

  it('keeps its evidence labels, and prefixes differing evidence with the node name', () => {
    const of = (node: string, exit: string) =>
      finding('system-pod', {
        node,
        evidence: [
          { label: 'log', text: 'bad flag' },
          { label: 'last exit', text: exit },
        ],
      });
    expect(mergeFindings([of('a', 'code 1'), of('b', 'code 2')], String).evidence).toEqual([
      { label: 'log', text: 'bad flag' },
      { label: 'last exit', text: 'a: code 1' },
      { label: 'last exit', text: 'b: code 2' },
    ]);
  });
});

describe('grouping by root cause', () => {
  const killed = [{ kind: 'container', name: 'cilium', wasKilled: true }] as const;
  it.each([
    ['a pod that is killed', 'out-of-memory', finding('network-pod', { since: ago(120), evidenceLogs: killed }), 1],
    ['an older crash', 'out-of-memory', finding('network-pod', { since: ago(120) }), 2],
    ['a service that stops', 'stuck', finding('service', { ...about('service:kubelet') }), 1],
    ['a service that crashes', 'stuck', finding('service', { ...about('service:kubelet'), hasFailed: true }), 2],
    ['an extension that waits', 'volume', finding('extension', { ...about('service:ext-a') }), 1],
  ] as const)('%s, and %s', (_, name, effect, problems) => {
    expect(groupByRootCause([finding(name, { since: ago(1) }), effect])).toHaveLength(problems);
  });

  it('lists a stalled boot under the failed machine.disks partition', () => {
    const machineStatus = {
      stage: 'booting',
      ready: false,
      unmetConditions: [],
      bootMarker: '2020-01-01T00:00:00Z',
    };
    const cluster = clusterOf([homelabNode('ryzen', { machineStatus }), ...homelabNodes.slice(1)]);
    const volume = {
      name: '/dev/sdb-1',
      phase: 'failed',
      error: 'type mismatch',
      changedAt: ago(20),
      type: null,
      path: null,
      device: null,
      bytes: null,
      encryption: null,
    };
    const volumes = [volume];
    expect(groupsOf({ cluster, read: { ryzen: { volumes } } })).toMatchObject([
      { cause: { name: 'volume' }, follows: [{ finding: { name: 'stage' } }] },
    ]);
  });
});

it('lists a change to all nodes once, offering undo only if the problem began soon after', () => {
  const { cluster, viewState } = doctorInput({ read: each(() => ({ configurationAt: ago(50) })) });
  const before = (since: number) =>
    compareProblem({ since }, [null], selectDiagnosedNodes(cluster, viewState)).differences;
  expect(before(ago(48))).toMatchObject([{ what: expect.stringMatching(/, on 3 nodes$/), isSuspect: true }]);
  expect(before(ago(1))).toMatchObject([{ isSuspect: false }]);
});

it('omits the reason for a failed read if a reported problem already explains it', () => {
  const error = { kind: 'refused', message: 'refused the connection', hint: null } as const;
  const failed = { status: 'failed', at: readAt, error } as const;
  const input = doctorInput({
    cluster: clusterOf(homelabNodes, { kubernetesNodes: failed }),
    warnings: failed,
  });
  const { text } = buildReportText(doctorReport, { ...input, nodes: [], now: readAt });
  expect(text).toMatch(/^not checked: .*pods that cannot start$/m);
});
