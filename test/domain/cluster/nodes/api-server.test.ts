import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { ApiServerProblem } from '../../../../source/domain/cluster/nodes/node.ts';
import { type ApiServerReadings, detectApiServerProblem } from '../../../../source/domain/health/assess-api-server.ts';
import type { Container, StaticPod } from '../../../../source/domain/tabs/containers.ts';
import { selectHealthChecks } from '../../../../source/state/health/select-checks.ts';
import { buildJsonSnapshot } from '../../../../source/state/json-snapshot.ts';
import { createTalosClient } from '../../../../source/talosctl/client.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { answer, expectCalls } from '../../../helpers/fake-runner.ts';
import { makeNode, readAt } from '../../../helpers/nodes.ts';

const minute = 60_000;
const first = '10.77.0.11';

async function recorded<T>(part: 'pods' | 'staticPods', file: string): Promise<readonly T[]> {
  const { stdout } = JSON.parse(readFileSync(`test/fixtures/talosctl/v1.13.3/${file}.json`, 'utf8'));
  const client = createTalosClient({ ...expectCalls([]), run: async () => answer({ stdout }) });
  const { values } = await client.read({ reading: part, args: [] }, [first], { endpoint: first, timeoutMs: 1 });
  expect(values.has(first)).toBe(true);
  return values.get(first) as readonly T[];
}
const podsIn = (file: string) => recorded<StaticPod>('staticPods', file);
const containersIn = (file: string) => recorded<Container>('pods', file);

function problemOf(readings: Partial<ApiServerReadings>, now: number, kubeletAgeMs = 60 * minute) {
  const kubelet = {
    id: 'kubelet',
    state: 'Running',
    health: 'OK',
    message: '',
    changedAt: now - kubeletAgeMs,
  } as const;
  const node = makeNode(first, { services: [kubelet] });
  return detectApiServerProblem(node, { containers: null, pods: null, failing: null, ...readings }, now);
}

const server = (hash: string, status: string): Container => {
  const id = `kube-system/kube-apiserver-cp1:kube-apiserver:${hash}`;
  return { namespace: 'k8s.io', id, name: id, isInPod: true, image: '', pid: null, status };
};

describe('the API server of a real machine', () => {
  const crashed = Date.parse('2026-12-25T21:32:54Z');
  const crashing = () => podsIn('real-api-server-ready-but-not-serving/staticpodstatus');

  it('counts as restarting after a crash, even if "ready", until it has run long enough', async () => {
    const readings = { pods: await crashing(), containers: [server('e2d1dcbe0623', 'CONTAINER_RUNNING')] };
    expect(problemOf(readings, crashed)).toEqual({ kind: 'restarting', exitCode: 255 });
    expect(problemOf(readings, crashed + 3 * minute)).toBeNull();
  });

  it('is still restarting if the status has frozen, and another container runs', async () => {
    const readings = { pods: await crashing(), containers: [server('0123456789ab', 'CONTAINER_RUNNING')] };
    expect(problemOf(readings, crashed + 60 * minute)?.kind).toBe('restarting');
  });

  it('does not count as restarting if it ran for days before a power cut', async () => {
    const lastExit = { container: '', code: 255, ranMs: 3000 * minute };
    expect(problemOf({ pods: (await crashing()).map((pod) => ({ ...pod, lastExit })) }, crashed)).toBeNull();
  });

  it('is not running if its container has exited, although Talos has no status of it', async () => {
    const containers = await containersIn('real-all-api-servers-crash/containers');
    const pods = await podsIn('real-all-api-servers-crash/staticpodstatus');
    expect(problemOf({ containers, pods }, crashed, minute)).toEqual({ kind: 'stopped', exitCode: null });
    const between = { containers: [...containers, server('0123456789ab', 'CONTAINER_RUNNING')], pods };
    expect(problemOf(between, crashed)?.kind).toBe('restarting');
    // A kubelet that has just been restarted has no status yet either.
    expect(problemOf(between, crashed, 10_000)).toBeNull();
  });

  it('has no problem in a healthy cluster, or a minute after the boot', async () => {
    const containers = await containersIn('real-healthy/containers-k-n-10.77.0.11-10.77.0.12-10.77.0.13-10.77.0.14');
    const now = Date.parse('2026-12-21T04:25:07Z');
    for (const state of ['real-healthy', 'real-starting']) {
      const pods = await podsIn(`${state}/get-staticpodstatus-n-10.77.0.11-o-json`);
      expect(problemOf({ containers, pods }, now)).toBeNull();
    }
    expect(problemOf({ containers: [], pods: [] }, now, 20_000)).toBeNull();
  });
});

describe('health', () => {
  const stopped = { kind: 'stopped', exitCode: 1 } as const;
  const clusterWith = (...problems: readonly (ApiServerProblem | null)[]) =>
    clusterOf(homelabNodes.slice(0, problems.length).map((node, at) => ({ ...node, apiServer: problems[at] ?? null })));
  const verdictWith = (...problems: readonly (ApiServerProblem | null)[]) =>
    buildJsonSnapshot(clusterWith(...problems), readAt).cluster;

  it('6b: a control plane with a restarting API server is degraded and fails the check', () => {
    const problems = [null, { kind: 'restarting', exitCode: 255 }, null] as const;
    expect(verdictWith(...problems)).toMatchObject({
      health: 'degraded',
      reasons: ['intel: API server restarting: exit code 255'],
    });
    expect(selectHealthChecks(clusterWith(...problems)).filter(({ state }) => state === 'failed')).toMatchObject([
      { id: 'api-servers' },
    ]);
  });

  it('15b: the cluster is unhealthy if no API server is serving', () => {
    expect(verdictWith(stopped, stopped, { kind: 'not serving', checks: ['etcd'] }).health).toBe('unhealthy');
    expect(verdictWith(stopped, stopped, null).health).toBe('degraded');
    // The third control plane was not asked.
    expect(verdictWith(stopped, stopped).health).toBe('degraded');
  });

  it('is unknown if the API server cannot be read', () => {
    expect(verdictWith(null, null, { kind: 'unread', message: 'timed out' }).health).toBe('unknown');
  });
});
