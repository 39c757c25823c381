import { describe, expect, it } from 'vitest';
import type { StaticPod } from '../../../source/domain/tabs/containers.ts';
import {
  assessApiServerState,
  describeExit,
  describeStabilityWait,
  type ReadyzResult,
  updateStablePeriod,
} from '../../../source/domain/upgrade-k8s/serving.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { readRecordings } from '../../helpers/recordings.ts';

async function recordedPods(): Promise<readonly StaticPod[]> {
  const [recorded = {}] = readRecordings('v1.13.3', 'real-api-server-ready-but-not-serving');
  const client = createTalosClient({
    run: async () => answer(recorded),
    follow: () => Promise.reject(new Error('not recorded')),
    stop: async () => {},
  });
  const via = { endpoint: '10.77.0.11', timeoutMs: 1000, signal: new AbortController().signal };
  const { values } = await client.read({ reading: 'staticPods', args: [] }, ['10.77.0.11'], via);
  return values.get('10.77.0.11') as readonly StaticPod[];
}

const pods = await recordedPods();
const restartedAt = Date.parse('2026-12-25T21:32:51Z');
const silent: ReadyzResult = { kind: 'silent', problem: 'timed out' };

describe('an API server whose pod is Ready but that does not serve', () => {
  const kindOf = (readyz: ReadyzResult, more: Partial<Parameters<typeof assessApiServerState>[0]> = {}) =>
    assessApiServerState({ readyz, hasResponded: false, pods, now: restartedAt + 600_000, ...more }).kind;

  it('shows a restart and an exit code in its pod status', () => {
    expect(pods[0]).toMatchObject({
      isReady: true,
      restarts: 1,
      running: { since: restartedAt },
      lastExit: { code: 255 },
    });
    expect(pods[1]).not.toHaveProperty('lastExit');
  });

  it('counts as down if it reports failing checks or stops responding', () => {
    expect(kindOf({ kind: 'failing', checks: ['etcd'] })).toBe('down');
    expect(kindOf(silent, { hasResponded: true })).toBe('down');
    expect(kindOf({ kind: 'serving' }, { pods: [] })).toBe('serving');
  });

  it('is assessed from its pod if it cannot be queried', () => {
    expect(kindOf(silent, { now: restartedAt + 10_000 })).toBe('down');
    expect(kindOf(silent, { pods: [] })).toBe('down');
    expect(kindOf(silent)).toBe('unasked');
    expect(kindOf({ kind: 'unasked', problem: 'no kubeconfig' }, { hasResponded: true })).toBe('unasked');
  });
});

describe('the stability period', () => {
  it('starts over when a pod restarted between two polls', () => {
    const first = updateStablePeriod(null, pods, 1);
    expect(updateStablePeriod(first, pods, 2).since).toBe(1);
    expect(
      updateStablePeriod(
        first,
        pods.map((pod) => ({ ...pod, restarts: 2 })),
        2,
      ).since,
    ).toBe(2);
  });

  it('is longer, with an explanation, if the API server cannot be queried', () => {
    const unasked = { kind: 'unasked', reason: 'timed out' } as const;
    expect(describeStabilityWait('kube-apiserver', { kind: 'serving' }, 29_000)).toHaveLength(1);
    expect(describeStabilityWait('kube-apiserver', { kind: 'serving' }, 30_000)).toEqual([]);
    expect(describeStabilityWait('kube-apiserver', unasked, 119_000)).toEqual([
      'its API server cannot be checked from here, so its pods must stay ready for 120 s without a restart',
    ]);
    expect(describeStabilityWait('kube-apiserver', unasked, 120_000)).toEqual([]);
  });
});

it('an exit has its code and the last log line, without the prefix of the container runtime', () => {
  expect(describeExit('kube-apiserver-cp1', 1, '2026-12-25T21:32:50.1Z stderr F Error: unknown flag: --x')).toBe(
    'kube-apiserver-cp1 exited with code 1; last log line: Error: unknown flag: --x',
  );
  expect(describeExit('kubelet', null, 'x'.repeat(5000)).length).toBeLessThan(400);
});
