import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { findInspectTarget } from '../../../source/domain/health/inspect-target.ts';
import { evaluateHealthSteps } from '../../../source/domain/health/talosctl-steps.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { recordedReport } from '../../helpers/health.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { readRecordings, recordedScenarios, recordedVersions } from '../../helpers/recordings.ts';

const hasHealth = (version: string, scenario: string): boolean =>
  readRecordings(version, scenario).some(({ argv }) => argv[0] === 'health');
const recorded = recordedVersions().flatMap((version) =>
  recordedScenarios(version).flatMap((scenario) =>
    hasHealth(version, scenario) ? [[version, scenario] as const] : [],
  ),
);
const failing: Readonly<Record<string, unknown>> = {
  degraded: {
    title: 'kubelet to be healthy',
    summary:
      'ryzen: service "kubelet" not in expected state "Running": current state [Failed] Failed: Service runner[kubelet] exited with error: task "kubelet" failed: exit code 1',
    findings: [{ lookAt: { kind: 'log', address: '192.168.1.101', service: 'kubelet' } }],
  },
  'no-quorum': {
    title: 'etcd to be healthy',
    findings: [
      { lookAt: { kind: 'node', address: '192.168.1.102' } },
      { lookAt: { kind: 'node', address: '192.168.1.103' } },
    ],
  },
  'node-down': {
    title: 'etcd to be healthy',
    findings: [{ lookAt: { kind: 'node', address: '192.168.1.103' } }],
  },
  bootstrap: {
    title: 'etcd to be healthy',
    findings: ['192.168.1.101', '192.168.1.102', '192.168.1.103'].map((address) => ({
      lookAt: { kind: 'service', address, service: 'etcd' },
    })),
  },
};

describe('talosctl health', () => {
  it('was recorded for every version', () => {
    expect([...new Set(recorded.map(([version]) => version))]).toEqual(recordedVersions());
  });

  it.each(recorded)('%s, %s: names any failed step and what to inspect', (version, scenario) => {
    const checks = evaluateHealthSteps(formatUnboundStep, recordedReport(version, scenario), homelabNodes);
    const failed = checks.filter(({ state }) => state !== 'passed');
    // A cluster that was deployed just now is as healthy.
    if (scenario === 'healthy' || scenario === 'deploy') {
      expect(failed).toEqual([]);
      expect(checks).toHaveLength(16);
    } else expect(failed).toMatchObject([failing[scenario]]);
  });

  it.each(recorded)('%s, %s: reports no failure while still running', (version, scenario) => {
    const checks = evaluateHealthSteps(formatUnboundStep, recordedReport(version, scenario, false), homelabNodes);
    expect(checks.filter(({ state }) => state === 'failed')).toEqual([]);
  });

  const schedulable = {
    name: 'all k8s nodes to report schedulable',
    state: 'waiting',
    message: 'some nodes are not schedulable: [intel]',
  } as const;
  const cordoned = [
    homelabNode('ryzen'),
    homelabNode('intel', { kubernetes: { name: 'intel', ready: true, cordoned: true } }),
  ];

  it('warns about a cordoned node instead of failing', () => {
    const report = { steps: [schedulable], isOver: true, problem: 'it waited in vain' };
    expect(evaluateHealthSteps(formatUnboundStep, report, cordoned)).toMatchObject([
      {
        state: 'warning',
        summary: 'cordoned: intel; skipped, because this talosctl step never passes with a cordon',
        findings: [{ reason: 'intel: cordoned', lookAt: { kind: 'node', address: '192.168.1.102' } }],
      },
    ]);
  });

  it('fails the schedulable step if no node is known to be cordoned', () => {
    expect(
      evaluateHealthSteps(formatUnboundStep, { steps: [schedulable], isOver: true, problem: null }, homelabNodes),
    ).toMatchObject([{ state: 'failed', summary: schedulable.message }]);
  });

  it('reports an exit without a failed step, or without any output, as a failure', () => {
    const passed = { name: 'apid to be ready', state: 'passed', message: null } as const;
    const titles = (steps: readonly (typeof passed)[], problem: string | null) =>
      evaluateHealthSteps(formatUnboundStep, { steps, isOver: true, problem }, homelabNodes).map(
        ({ state, summary }) => [state, summary],
      );
    expect(titles([passed], 'killed')).toEqual([
      ['passed', ''],
      ['failed', 'killed'],
    ]);
    expect(titles([], null)).toEqual([['failed', 'it printed nothing']]);
  });
});

describe('what to inspect after a failed step', () => {
  it.each([
    ['apid to be ready', '192.168.1.102: rpc error: code = Unavailable', { kind: 'node', address: '192.168.1.102' }],
    ['etcd members to be consistent across nodes', 'no messages returned', { kind: 'etcd' }],
    [
      'etcd to be healthy',
      '192.168.1.103: service is not healthy: etcd',
      { kind: 'log', address: '192.168.1.103', service: 'etcd' },
    ],
    [
      'etcd to be healthy',
      '192.168.1.103: no events recorded yet for service "etcd"',
      { kind: 'service', address: '192.168.1.103', service: 'etcd' },
    ],
    // It has never run, so it has no log.
    [
      'kubelet to be healthy',
      '192.168.1.102: service "kubelet" not in expected state "Running": current state [Failed] Failed to run pre stage: failed to pull image "x": not found',
      { kind: 'service', address: '192.168.1.102', service: 'kubelet' },
    ],
    [
      'no diagnostics',
      'active diagnostics: 192.168.1.102: host DNS resolution failed',
      { kind: 'node', address: '192.168.1.102' },
    ],
    [
      'all nodes memory sizes',
      'node "192.168.1.101" does not meet memory requirements',
      { kind: 'node', address: '192.168.1.101' },
    ],
    [
      'all k8s nodes to report ready',
      'some nodes are not ready: [intel m1mac]',
      { kind: 'log', address: '192.168.1.102', service: 'kubelet' },
    ],
    [
      'all k8s nodes to report schedulable',
      'some nodes are not schedulable: [m1mac]',
      { kind: 'node', address: '192.168.1.103' },
    ],
    [
      'all control plane components to be ready',
      'some pods are not ready for kube-apiserver: [kube-apiserver-m1mac]',
      { kind: 'log', address: '192.168.1.103', service: 'kubelet' },
    ],
    [
      'all control plane components to be ready',
      '192.168.1.103: service is not healthy: kube-apiserver',
      { kind: 'log', address: '192.168.1.103', service: 'kubelet' },
    ],
    ['kube-proxy to report ready', 'some pods are not ready: [kube-proxy-x1]', null],
    ['coredns to report ready', 'no ready pods found for namespace "kube-system"', null],
    ['kubelet to be healthy', '10.9.9.9: service is not healthy: kubelet', null],
    ['etcd to be healthy', '\u0000(([[]]\\', { kind: 'etcd' }],
    ['', '', null],
  ])('is derived from the step "%s" and the message "%s"', (name, message, lookAt) => {
    expect(findInspectTarget(name, message, homelabNodes)).toEqual(lookAt);
  });

  it('is a kubectl command for pods that Talos cannot show', () => {
    const steps = [{ name: 'coredns to report ready', state: 'failed', message: null }] as const;
    expect(
      evaluateHealthSteps(formatUnboundStep, { steps, isOver: true, problem: null }, homelabNodes)[0]?.findings,
    ).toMatchObject([
      {
        reason: 'timed out',
        remedy: 'check its pods: kubectl get pods -n kube-system -o wide -l k8s-app=kube-dns',
      },
    ]);
  });
});
