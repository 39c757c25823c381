import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { HealthReport, HealthStep } from '../../../../source/domain/health/types.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';
import { failedWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const passed: HealthStep = { name: 'etcd to be healthy', state: 'passed', message: null };
const schedulable: HealthStep = {
  name: 'all k8s nodes to report schedulable',
  state: 'failed',
  message: 'some nodes are not schedulable: [intel]',
};
const cordoned = [
  homelabNode('ryzen'),
  homelabNode('intel', { kubernetes: { name: 'intel', ready: true, cordoned: true } }),
];

function check(health: Partial<HealthReport>, rest: Parameters<typeof makeInput>[0] = {}) {
  const report = { steps: [passed], isOver: true, problem: null, ...health };
  const input = makeInput({ survey: surveyWith({}, { health: ok(report) }), ...rest });
  return runUpgradeCheck('health', input, makeDraft(input));
}

describe('the talosctl health check', () => {
  it('passes if every step passes', () => {
    expect(check({})).toMatchObject({ status: 'passed', summary: 'every step passed' });
  });

  it('warns with the failed step and its message instead of blocking', () => {
    const kubelet: HealthStep = {
      name: 'kubelet to be healthy',
      state: 'failed',
      message: '192.168.1.101: service "kubelet" not in expected state "Running"',
    };
    expect(said(check({ steps: [passed, kubelet] }))).toEqual([
      'warning',
      'warning: talosctl health: kubelet to be healthy: ryzen: service "kubelet" not in expected state "Running"',
    ]);
  });

  it('reports a step that is still waiting at the end as timed out', () => {
    const waiting: HealthStep = { name: 'apid to be ready', state: 'waiting', message: null };
    expect(said(check({ steps: [passed, waiting], problem: 'no response within 75 s' }))).toEqual([
      'warning',
      'warning: talosctl health: apid to be ready: timed out',
      'warning: talosctl health: no response within 75 s',
    ]);
  });

  it('shows the pending step while it is running', () => {
    const waiting: HealthStep = { name: 'apid to be ready', state: 'waiting', message: null };
    expect(check({ steps: [passed, waiting], isOver: false })).toMatchObject({
      status: 'reading',
      summary: 'reading talosctl health: waiting for apid to be ready',
    });
  });
});

describe('the schedulable step', () => {
  it.each(['failed', 'waiting'] as const)('is ignored if a node is cordoned: %s', (state) => {
    const steps = [passed, { ...schedulable, state }];
    expect(check({ steps, problem: 'no response within 75 s' }, { nodes: cordoned })).toMatchObject({
      status: 'passed',
      summary: 'every step passed, except for cordoned nodes',
    });
  });

  it('causes a warning if it fails and no node is cordoned', () => {
    expect(check({ steps: [passed, schedulable] }).status).toBe('warning');
  });

  it('does not hide other failed steps when it is ignored', () => {
    const apid: HealthStep = { name: 'apid to be ready', state: 'failed', message: null };
    expect(said(check({ steps: [apid, schedulable] }, { nodes: cordoned }))).toEqual([
      'warning',
      'warning: talosctl health: apid to be ready: timed out',
    ]);
  });

  it('is ignored for a cordon that only the Kubernetes API reports', () => {
    const nodes = [{ name: 'intel', cordoned: true, ready: true }];
    const survey = surveyWith(
      {},
      {
        health: ok({ steps: [schedulable], isOver: true, problem: null }),
        kubernetes: ok({ nodes, evictable: {}, blocked: [] }),
      },
    );
    const input = makeInput({ survey });
    expect(runUpgradeCheck('health', input, makeDraft(input)).status).toBe('passed');
  });
});

describe('without a talosctl health result, the check', () => {
  it.each([
    {
      health: failedWith('exit 1'),
      accessFailure: null,
      expected: 'talosctl health has no result: exit 1',
    },
    {
      health: loadingState,
      accessFailure: { kind: 'talosctl-missing', message: 'talosctl is missing', hint: null } as const,
      expected: 'talosctl health has no result: talosctl is missing',
    },
    {
      health: ok({ steps: [], isOver: true, problem: null }),
      accessFailure: null,
      expected: 'talosctl health: it printed nothing',
    },
  ])('warns: $expected', ({ health, accessFailure, expected }) => {
    const input = makeInput({ survey: surveyWith({}, { health }), accessFailure });
    expect(said(runUpgradeCheck('health', input, makeDraft(input)))).toEqual(['warning', `warning: ${expected}`]);
  });

  it('waits if the command has not started yet', () => {
    const input = makeInput({ survey: surveyWith({}, { health: loadingState }) });
    expect(runUpgradeCheck('health', input, makeDraft(input))).toMatchObject({
      status: 'reading',
      summary: 'reading talosctl health',
    });
  });
});
