import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { withKubernetesClient } from '../../../source/kubernetes/client/api.ts';
import { listKubernetesMachines } from '../../../source/kubernetes/cluster/machines.ts';
import { readRemovedApiUsage } from '../../../source/kubernetes/cluster/removed-apis.ts';
import { cordonNode, evictPods } from '../../../source/kubernetes/drain/change-nodes.ts';
import { deletePod } from '../../../source/kubernetes/drain/move-pods.ts';
import { readKubernetesReport } from '../../../source/kubernetes/forecast/read-report.ts';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import {
  createFleetWithFaults,
  createPracticeCluster,
  parseFault,
} from '../../../source/simulator/practice/practice.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { compileCache } from '../../helpers/sandbox.ts';
import { failureOf } from '../../kubernetes/lab.ts';

const program = join(import.meta.dirname, '..', '..', '..', 'source', 'simulator', 'main.ts');

/** A practice cluster with its Kubernetes API, and what a client reads of it. */
async function open(options: Parameters<typeof createPracticeCluster>[0] = {}) {
  const practice = createPracticeCluster(options);
  onTestFinished(practice.remove);
  const api = await startKubernetesApi(practice.directory);
  onTestFinished(api.stop);
  const path = join(practice.directory, 'kubeconfig');
  const kubeconfig = readFileSync(path, 'utf8');
  const read = (text = kubeconfig) =>
    readKubernetesReport(toAccess(text, { signal: new AbortController().signal, timeoutMs: 15_000 }));
  return { practice, api, path, kubeconfig, read };
}

const faults = (...names: readonly string[]) => ({ faults: names.map(parseFault) });

const cordonTaint = { key: 'node.kubernetes.io/unschedulable', value: '', effect: 'NoSchedule' };

describe('the Kubernetes API of the practice cluster', () => {
  it('lists the nodes and one web pod on each that may be evicted', async () => {
    const { read } = await open();
    const well = { cordoned: false, ready: true };
    expect(await read()).toEqual({
      placement: expect.any(Object),
      nodes: ['ryzen', 'intel', 'm1mac'].map((name, index) => ({
        name,
        addresses: [`192.168.1.${101 + index}`],
        ...well,
      })),
      evictable: { ryzen: 1, intel: 1, m1mac: 1 },
      blocked: [],
    });
  });

  it('sets no keep-alive timeout', async () => {
    const { kubeconfig } = await open();
    const { headers } = await fetch(`${/server: (\S+)/.exec(kubeconfig)?.[1]}/readyz`);
    expect([headers.get('connection'), headers.get('keep-alive')]).toEqual(['keep-alive', null]);
  });

  it('reports no usage of removed APIs', async () => {
    const { kubeconfig } = await open();
    const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
    const lost = ['scheduling.k8s.io/v1alpha2/workloads'];
    expect(await readRemovedApiUsage(toAccess(kubeconfig, limits), ['1.36', '1.37'], lost)).toEqual({
      requested: [],
      lost: [],
    });
  });

  const intel = { name: 'intel', addresses: ['192.168.1.102'] };

  it('reflects cordoned and NotReady nodes, and then blocks evicting web pods', async () => {
    const { practice, read } = await open(faults('cordoned:intel'));
    expect((await read()).nodes[1]).toEqual({ ...intel, cordoned: true, taints: [cordonTaint], ready: true });
    practice.applyFault(parseFault('not-ready:intel'));
    practice.applyFault(parseFault('node-down:m1mac'));
    const { nodes, blocked } = await read();
    expect(nodes.map(({ ready }) => ready)).toEqual([true, false, false]);
    expect(blocked.map(({ node }) => node)).toEqual(['ryzen', 'intel', 'm1mac']);
  });

  it('reports a down node as NotReady from the time it went down', async () => {
    const begun = Date.now();
    const { kubeconfig } = await open(faults('node-down:m1mac'));
    const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
    const [, , m1mac] = await listKubernetesMachines(toAccess(kubeconfig, limits));
    expect(m1mac?.changedAt).toBeGreaterThan(begun - 60_000);
  });

  it('reports a node without its pod network as NotReady from the time of that fault', async () => {
    const { practice, kubeconfig } = await open({ scenario: { startedAt: Date.now() - 3_600_000 } });
    const begun = Date.now();
    practice.applyFault(parseFault('cni-missing:m1mac'));
    const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
    const [, , m1mac] = await listKubernetesMachines(toAccess(kubeconfig, limits));
    expect(m1mac?.changedAt).toBeGreaterThan(begun - 60_000);
  });

  it('budget: a pod of this node may not be evicted', async () => {
    const { practice, read } = await open(faults('budget:intel'));
    const { evictable, blocked } = await read();
    expect(evictable).toEqual({ ryzen: 1, intel: 2, m1mac: 1 });
    expect(blocked).toEqual([
      { node: 'intel', pod: 'default/database-intel-0', budget: 'default/database-intel', isPermanent: true },
    ]);
    practice.clearFaults();
    expect((await read()).blocked).toEqual([]);
  });

  it('evicts the pods of a cordoned node, except one protected by a disruption budget', async () => {
    const { practice, kubeconfig } = await open(faults('budget:intel'));
    const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
    await cordonNode(toAccess(kubeconfig, limits), 'intel', true);
    const evict = () => evictPods(toAccess(kubeconfig, limits), 'intel', () => {});
    const refusal = expect.stringContaining('disruption budget');
    expect(await evict()).toMatchObject([
      { pod: expect.stringMatching(/^default\/web-/), refusal: null },
      { pod: 'default/database-intel-0', refusal },
    ]);
    await expect
      .poll(evict, { timeout: 60_000 })
      .toEqual([{ pod: 'default/database-intel-0', uid: 'practice-database-intel-0', refusal }]);
    practice.clearFaults();
    await cordonNode(toAccess(kubeconfig, limits), 'intel', true);
    await expect.poll(evict, { timeout: 60_000 }).toEqual([]);
  });

  it('api-down: breaks every connection', async () => {
    const { practice, read } = await open();
    practice.applyFault(parseFault('api-down'));
    expect((await failureOf(read())).kind).toBe('unavailable');
    practice.clearFaults();
    expect((await read()).nodes).toHaveLength(3);
  });

  it("lists the fleet's 500 nodes with pagination", async () => {
    const { read } = await open({ scenario: createFleetWithFaults(Date.now()) });
    const { nodes, evictable, blocked } = await read();
    expect(nodes).toHaveLength(500);
    expect(Object.keys(evictable)).toHaveLength(500);
    expect(nodes.filter(({ ready }) => !ready).map(({ name }) => name)).toEqual(['worker-233', 'worker-404']);
    expect(nodes.filter(({ cordoned }) => cordoned).map(({ name }) => name)).toEqual(['worker-042']);
    expect(blocked).toEqual([]);
  });

  it('requires its token, supports cordon and uncordon, and rejects unsupported requests', async () => {
    const { practice, kubeconfig, read } = await open();
    const other = kubeconfig.replace(/token: .*/, 'token: other');
    expect((await failureOf(read(other))).kind).toBe('permission');
    const [, server = ''] = /server: (.*)/.exec(kubeconfig) ?? [];
    const [, token] = /token: (.*)/.exec(kubeconfig) ?? [];
    const ask = async (path: string, method: string, body: string | null = null) => {
      const headers = { authorization: `Bearer ${token}`, connection: 'close' };
      return (await fetch(server + path, { method, headers, body })).status;
    };
    const cordoned = async () => (await read()).nodes.map((node) => node.cordoned);
    const patch = (value: unknown, name = 'intel') =>
      ask(`/api/v1/nodes/${name}`, 'PATCH', JSON.stringify({ spec: { unschedulable: value } }));
    expect(await ask('/api/v1/nodes', 'GET')).toBe(200);
    expect(await patch(true)).toBe(200);
    expect(await cordoned()).toEqual([false, true, false]);
    expect(practice.activeFaults()).toEqual([{ name: 'cordoned', node: '192.168.1.102' }]);
    expect(await patch(false)).toBe(200);
    expect(await cordoned()).toEqual([false, false, false]);
    expect(await patch('yes')).toBe(400);
    expect(await ask('/api/v1/nodes/intel', 'PATCH', 'no JSON')).toBe(400);
    expect(await patch(true, 'nobody')).toBe(404);
    expect(await ask('/api/v1/nodes/intel', 'PUT')).toBe(405);
    expect(await ask('/api/v1/secrets', 'GET')).toBe(404);
    expect(await ask('/constructor', 'GET')).toBe(404);
  });

  it('deletes a Node with its pods and cordon, and re-registers it on boot', async () => {
    const { practice, kubeconfig, read } = await open(faults('powered-off:intel', 'cordoned:intel'));
    const server = /server: (.*)/.exec(kubeconfig)?.[1] ?? '';
    const token = /token: (.*)/.exec(kubeconfig)?.[1] ?? '';
    const ask = async (method: string) => {
      const headers = { authorization: `Bearer ${token}`, connection: 'close' };
      return (await fetch(`${server}/api/v1/nodes/intel`, { method, headers })).status;
    };
    const taints = [{ ...cordonTaint, key: 'node.kubernetes.io/not-ready' }, cordonTaint];
    expect((await read()).nodes[1]).toEqual({ ...intel, cordoned: true, taints, ready: false, isSilent: true });
    expect([await ask('GET'), await ask('DELETE'), await ask('GET'), await ask('DELETE')]).toEqual([
      200, 200, 404, 404,
    ]);
    const { nodes, evictable } = await read();
    expect(nodes.map(({ name }) => name)).toEqual(['ryzen', 'm1mac']);
    expect(Object.keys(evictable)).not.toContain('intel');
    practice.clearFaults(parseFault('powered-off:intel'));
    expect((await read()).nodes[1]).toMatchObject({ name: 'intel', cordoned: false });
  });

  it('deletes a pod only if it has the UID of the precondition', async () => {
    const { kubeconfig, read } = await open(faults('budget:intel'));
    const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
    const [{ pod = '', uid = '' } = {}] = await evictPods(
      toAccess(kubeconfig, limits),
      'intel',
      () => {},
      (pods) => pods.filter(({ controller }) => controller === 'StatefulSet'),
    );
    async function isLeftBy(given: string): Promise<boolean> {
      await withKubernetesClient(toAccess(kubeconfig, limits), (api) => deletePod(api, pod, given));
      return (await read()).blocked.some((one) => one.pod === pod);
    }
    expect([await isLeftBy('its predecessor'), await isLeftBy(uid)]).toEqual([true, false]);
  });

  it('listens on loopback only, and writes an owner-only kubeconfig', async () => {
    const { path, kubeconfig } = await open();
    expect(kubeconfig).toMatch(/server: http:\/\/127\.0\.0\.1:\d+\n/);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('shuts down on stop(), which is safe to call after the folder is removed', async () => {
    const { practice, api, path, read } = await open();
    api.stop();
    expect(existsSync(path)).toBe(false);
    expect((await failureOf(read())).kind).toBe('refused');
    practice.remove();
    api.stop();
  });

  it('is the server in the kubeconfig that the simulated talosctl returns', async () => {
    const { practice, kubeconfig } = await open();
    const command = ['kubeconfig', '--merge=false', '-', '-n', '192.168.1.101'];
    const run = () =>
      spawnSync(process.execPath, [program, ...command], {
        env: { ...practice.environment, NODE_COMPILE_CACHE: compileCache },
        encoding: 'utf8',
      });
    expect(run()).toMatchObject({ status: 0, stdout: kubeconfig, stderr: '' });
  });
});
