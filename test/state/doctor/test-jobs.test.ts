import { expect, it } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { JobTarget } from '../../../source/domain/doctor/jobs/job-tests.ts';
import { type JobTestOptions, testJobs } from '../../../source/state/doctor/test-jobs.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../helpers/doctor.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';

const targets: readonly JobTarget[] = [
  { kind: 'kubelet', name: 'intel', path: '/' },
  { kind: 'webhook', name: 'hook', path: '/', configuration: '', backend: null },
];

/** Returns calls such as "ryzen>intel". */
async function listCalls(more: Partial<JobTestOptions>, nodes: readonly NodeRecord[] = homelabNodes) {
  const { cluster, viewState } = doctorInput({ cluster: clusterOf(nodes) });
  const calls: string[] = [];
  const options: JobTestOptions = {
    cluster: createClusterStore(cluster),
    client: { getApiServerPort: () => ({ port: 6443 }) as never },
    requestReadyz: async () => ({ kind: 'serving' }),
    readKubernetes: (read, signal) => read(toAccess('', { signal, timeoutMs: 1 })),
    reachPods: async () => [],
    readJobTargets: async () => ({ targets, loadBalancers: { services: [], metalLb: null } }),
    async callTargets({ server }, called) {
      const [from = 'endpoint'] = Object.entries(addresses).find(([, address]) => address === server?.host) ?? [];
      calls.push(...called.flatMap(({ name, path }) => (path === null ? [] : `${from}>${name}`)));
      return called.map(() => ({ kind: 'ok' }));
    },
    now: () => readAt,
    ...more,
  };
  await testJobs(options, viewState, new AbortController().signal);
  return calls.toSorted().join(' ');
}

it('calls each target from every API server', async () => {
  expect(await listCalls({})).toBe('intel>hook intel>intel m1mac>hook m1mac>intel ryzen>hook ryzen>intel');
});

it('uses the cluster endpoint if no API server responds at its own address', async () => {
  const requestReadyz = async () => ({ kind: 'silent', problem: 'timed out' }) as const;
  expect(await listCalls({ requestReadyz })).toBe('endpoint>hook endpoint>intel');
});

it('calls no webhook if upgrade.testPodNetwork is off', async () => {
  expect(await listCalls({ reachPods: undefined })).toBe('intel>intel m1mac>intel ryzen>intel');
});

it('calls neither to nor from a node that is not Ready', async () => {
  const intel = homelabNode('intel', { kubernetes: { name: 'intel', ready: false, cordoned: false } });
  expect(await listCalls({}, homelabNodes.with(1, intel))).toBe('m1mac>hook ryzen>hook');
});
