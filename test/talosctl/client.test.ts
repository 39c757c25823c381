import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { factNames } from '../../source/domain/cluster/nodes/node.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import type { RequestOptions } from '../../source/talosctl/reading.ts';
import { AppError } from '../../source/text/errors.ts';
import { answer, expectCalls, replayRunner } from '../helpers/fake-runner.ts';
import { readRecordings, recordedValues } from '../helpers/recordings.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const all = [ryzen, intel, m1mac];
const via: RequestOptions = { endpoint: '127.0.0.1', timeoutMs: 1000 };
const versions = ['v1.6.4', 'v1.9.5', 'v1.13.3', 'v1.14.9', 'v1.15.0'];

// The moment at which the services' ages are read.
const readAt = Date.parse('2026-11-23T05:00:00Z');
beforeEach(() => vi.useFakeTimers({ now: readAt, toFake: ['Date'] }));
afterEach(() => vi.useRealTimers());

describe.each(versions)('reading the recordings of %s', (version) => {
  it.each(factNames)('returns %s for every node', async (fact) => {
    const reading = await createTalosClient(replayRunner(`${version}/healthy`)).read(fact, all, via);
    expect([...reading.errors]).toEqual([]);
    expect([...reading.values.keys()].sort()).toEqual(all);
    expect(reading.values.get(intel)).toMatchSnapshot();
  });

  it('returns the members, the etcd members and the cluster name', async () => {
    const client = createTalosClient(replayRunner(`${version}/healthy`));
    expect((await client.read('members', [ryzen], via)).values.get(ryzen)).toMatchSnapshot();
    expect((await client.read('etcdMembers', [ryzen], via)).values.get(ryzen)).toMatchSnapshot();
    expect((await client.read('clusterName', [ryzen], via)).values.get(ryzen)).toBe('homelab');
  });

  it('returns the faults of the degraded scenario', async () => {
    const client = createTalosClient(replayRunner(`${version}/degraded`));
    const status = (await client.read('machineStatus', all, via)).values.get(ryzen);
    expect(status).toMatchObject({ stage: 'running', ready: false });
    expect(status?.unmetConditions.map(({ name }) => name)).toEqual(['services', 'staticPods']);
    const services = (await client.read('services', all, via)).values.get(ryzen);
    expect(services?.find(({ id }) => id === 'kubelet')).toEqual({
      id: 'kubelet',
      state: 'Failed',
      health: '?',
      message: 'Failed: Service runner[kubelet] exited with error: task "kubelet" failed: exit code 1',
      changedAt: readAt - recordedValues(version).kubeletFailureAgeSeconds * 1000,
    });
    const etcd = await client.read('etcdStatus', all, via);
    expect(etcd.values.get(m1mac)?.learner).toBe(true);
    expect(etcd.values.get(intel)?.alarms).toEqual([{ memberId: etcd.values.get(intel)?.memberId, alarm: 'NOSPACE' }]);
    expect((await client.read('kubernetes', all, via)).values.get(intel)?.cordoned).toBe(true);
  });

  it('keeps the good nodes when a later one is down, whatever the exit code is', async () => {
    const client = createTalosClient(replayRunner(`${version}/node-down`));
    for (const fact of ['version', 'services', 'memory', 'etcdStatus', 'machineStatus', 'kubernetes'] as const) {
      const reading = await client.read(fact, all, via);
      expect([...reading.values.keys()].sort(), fact).toEqual([ryzen, intel]);
      expect([...reading.errors.keys()], fact).toEqual([m1mac]);
      expect(reading.errors.get(m1mac), fact).toMatchObject({ kind: 'no-route', connection: true });
      expect(reading.endpointFailure, fact).toBeNull();
    }
  });

  it('retries a get without its first node if that node is down', async () => {
    const runner = replayRunner(`${version}/first-node-down`);
    const reading = await createTalosClient(runner).read('machineStatus', [m1mac, ryzen, intel], via);
    expect(runner.calls).toEqual([
      `get machinestatus -o json -n ${m1mac},${ryzen},${intel} -e 127.0.0.1`,
      `get machinestatus -o json -n ${ryzen},${intel} -e 127.0.0.1`,
    ]);
    expect([...reading.values.keys()]).toEqual([ryzen, intel]);
    expect(reading.errors.get(m1mac)?.kind).toBe('no-route');
  });

  it('distinguishes a dead endpoint from a dead node', async () => {
    const dead = { ...via, endpoint: '127.0.0.9' };
    const reading = await createTalosClient(replayRunner(`${version}/endpoint-dead`)).read('version', [ryzen], dead);
    expect(reading.endpointFailure).toMatchObject({ kind: 'refused', connection: true });
    expect(reading.endpointAnswered).toBe(false);
  });

  it('says that the certificate has expired', async () => {
    const reading = await createTalosClient(replayRunner(`${version}/cert-expired`)).read('version', all, via);
    expect(reading.endpointFailure).toMatchObject({ kind: 'certificate-expired' });
    expect(reading.errors.get(intel)?.hint).toContain('create a new talosconfig');
  });
});

describe('an "unknown authority" certificate error', () => {
  const [refusal] = readRecordings('v1.13.3', 'power').filter(({ argv }) => argv[0] === 'reset');
  const words = /rpc error: .*/.exec(refusal?.stderr ?? '')?.[0] ?? '';
  const read = (nodes: readonly string[], endpoint: string) => {
    const stderr = `error getting version: ${words}\n`;
    const runner = { ...replayRunner('v1.13.3/healthy'), run: async () => answer({ stderr, exitCode: 1 }) };
    return createTalosClient(runner).read('version', nodes, { ...via, endpoint });
  };

  it("is not certain to be the endpoint's if another node, possibly wiped, was the target", async () => {
    expect(words).toContain('unknown authority');
    const reading = await read([m1mac], ryzen);
    expect(reading.endpointFailure).toMatchObject({ kind: 'certificate', certain: false });
    expect(reading.errors.get(m1mac)?.kind).toBe('certificate');
  });

  it('is attributed to the endpoint if that was the only target', async () => {
    expect((await read([ryzen], ryzen)).endpointFailure).toMatchObject({
      kind: 'certificate',
      certain: true,
    });
  });
});

/** Cells three spaces apart, in columns, as talosctl prints them. */
function aligned(lines: readonly string[]): string {
  const rows = lines.map((line) => line.split(/ {2,}/));
  const widths = (rows[0] ?? []).map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)) + 3);
  return rows.map((row) => `${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('')}\n`).join('');
}

describe('on unexpected responses, the client', () => {
  const json = (node: string | undefined, stage: string): string =>
    JSON.stringify({
      ...(node === undefined ? {} : { node }),
      metadata: { id: 'machine', version: 1, created: '2026-11-23T04:58:18Z' },
      spec: { stage, status: { ready: true, unmetConditions: null } },
    });

  it('attributes a single response to the requested node, whatever node it names', async () => {
    for (const node of [undefined, '10.0.0.9']) {
      const runner = expectCalls([
        [`get machinestatus -o json -n ${ryzen} -e 127.0.0.1`, answer({ stdout: json(node, 'running') })],
      ]);
      const reading = await createTalosClient(runner).read('machineStatus', [ryzen], via);
      expect(reading.values.get(ryzen)?.stage).toBe('running');
      runner.verify();
    }
  });

  describe('as `version --json` of talosctl 1.14 names no node', () => {
    const nodes = [ryzen, intel, m1mac, '192.168.1.104'];
    const line = (arch: string, platform = 'metal'): string =>
      `{"version":{"tag":"v1.14.0","arch":"${arch}"},"platform":{"name":"${platform}"}}\n`;
    const named = (node: string, arch: string): string =>
      `\tNODE:        ${node}\n\tTag:         v1.14.0\n\tOS/Arch:     linux/${arch}\n`;
    const text = `Client:\n\tTag:         v1.14.0\nServer:\n${nodes
      .map((node, at) => named(node, at < 2 ? 'amd64' : 'arm64'))
      .join('')}`;

    async function readVersions(stdout: string, ...more: (readonly [args: string, stdout: string])[]) {
      const runner = expectCalls([
        [`version --json -n ${nodes.join()} -e 127.0.0.1`, answer({ stdout })],
        [`version -n ${nodes.join()} -e 127.0.0.1`, answer({ stdout: text })],
        ...more.map(([args, printed]) => [`version ${args} -e 127.0.0.1`, answer({ stdout: printed })] as const),
      ]);
      const { values } = await createTalosClient(runner).read('version', nodes, via);
      runner.verify();
      return nodes.map((node) => `${values.get(node)?.architecture} ${values.get(node)?.platform}`);
    }

    it('tells the nodes apart by their version and architecture', async () => {
      const versions = await readVersions(`${line('arm64', 'nocloud')}${line('amd64')}`.repeat(2));
      expect(versions).toEqual(['amd64 metal', 'amd64 metal', 'arm64 nocloud', 'arm64 nocloud']);
    });

    it('reads those again that differ only in their platform', async () => {
      const mixed = `${line('amd64', 'aws')}${line('amd64')}`;
      const amd64Text = `Server:\n${named(ryzen, 'amd64')}${named(intel, 'amd64')}`;
      const versions = await readVersions(
        `${line('arm64').repeat(2)}${mixed}`,
        [`--json -n ${ryzen},${intel}`, mixed],
        [`-n ${ryzen},${intel}`, amd64Text],
        [`--json -n ${ryzen}`, line('amd64')],
        [`--json -n ${intel}`, line('amd64', 'aws')],
      );
      expect(versions).toEqual(['amd64 metal', 'amd64 aws', 'arm64 metal', 'arm64 metal']);
    });

    it('reads a group again if the two calls count it differently', async () => {
      const versions = await readVersions(`${line('arm64').repeat(2)}${line('amd64')}`, [
        `--json -n ${ryzen},${intel}`,
        line('amd64', 'aws').repeat(2),
      ]);
      expect(versions).toEqual(['amd64 aws', 'amd64 aws', 'arm64 metal', 'arm64 metal']);
    });
  });

  it('retries without a dead node if talosctl 1.14 fails the entire call', async () => {
    const nodes = Array.from({ length: 20 }, (_, at) => `192.168.1.${101 + at}`);
    const [first = '', dead = '', ...others] = nodes;
    const stderr = `${dead}: error getting server version: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp ${dead}:50000: connect: no route to host"\n`;
    const healthy = [first, ...others];
    const stdout = healthy.map((node) => json(node, 'running')).join('');
    const runner = expectCalls([
      [`get machinestatus -o json -n ${nodes.join()} -e ${first}`, answer({ exitCode: 1, stderr })],
      [`get machinestatus -o json -n ${healthy.join()} -e ${first}`, answer({ stdout })],
    ]);
    const reading = await createTalosClient(runner).read('machineStatus', nodes, { ...via, endpoint: first });
    expect([...reading.values.keys()]).toEqual(healthy);
    expect([...reading.errors]).toMatchObject([
      [dead, { kind: 'no-route', message: `dial tcp ${dead}:50000: connect: no route to host` }],
    ]);
    expect(reading.endpointFailure).toBeNull();
    runner.verify();
  });

  it('falls back to kubeletstatus if kubeletspec is denied (Talos 1.14)', async () => {
    const denied = 'rpc error: code = PermissionDenied desc = not authorized\n';
    const status = JSON.stringify({
      node: ryzen,
      metadata: { id: 'kubelet', version: 1 },
      spec: { image: 'k:v1.37.0' },
    });
    const runner = expectCalls([
      [`get kubeletspec -o json -n ${ryzen} -e 127.0.0.1`, answer({ exitCode: 1, stderr: denied })],
      [`get kubeletstatus -o json -n ${ryzen} -e 127.0.0.1`, answer({ stdout: status })],
    ]);
    const reading = await createTalosClient(runner).read('kubernetesVersion', [ryzen], via);
    expect(reading.values.get(ryzen)).toBe('v1.37.0');
    expect(reading.errors.size).toBe(0);
    runner.verify();
  });

  it('finds the running Kubernetes version if only os:admin may read kubeletspec (Talos 1.13.4)', async () => {
    const denied = 'rpc error: code = PermissionDenied desc = not authorized\n';
    const unknown = 'rpc error: code = NotFound desc = resource "kubeletstatus" is not registered\n';
    const nodes = `${ryzen},${intel}`;
    const digest = `sha256:${'a1'.repeat(32)}`;
    const running = [
      'NODE            NAMESPACE   ID        IMAGE                                 PID    STATUS',
      `${ryzen}   system      kubelet   ghcr.io/siderolabs/kubelet:v1.34.1   1906   RUNNING`,
      `${intel}   system      kubelet   ghcr.io/siderolabs/kubelet@${digest}   1906   RUNNING`,
    ];
    const images = [
      'NODE            IMAGE   DIGEST   SIZE   CREATED',
      `${intel}   ghcr.io/siderolabs/kubelet:v1.33.0   sha256:0   54 MB   2026-11-23T04:58:14Z`,
      `${intel}   ghcr.io/siderolabs/kubelet:v1.34.2   ${digest}   54 MB   2026-11-23T04:58:14Z`,
      `${intel}   ghcr.io/siderolabs/kubelet@${digest}   ${digest}   54 MB   2026-11-23T04:58:14Z`,
    ];
    const runner = expectCalls([
      [`get kubeletspec -o json -n ${nodes} -e 127.0.0.1`, answer({ exitCode: 1, stderr: denied })],
      [`get kubeletstatus -o json -n ${nodes} -e 127.0.0.1`, answer({ exitCode: 1, stderr: unknown })],
      [`containers -n ${nodes} -e 127.0.0.1`, answer({ stdout: aligned(running) })],
      [`image list --namespace system -n ${intel} -e 127.0.0.1`, answer({ stdout: aligned(images) })],
    ]);
    const reading = await createTalosClient(runner).read('kubernetesVersion', [ryzen, intel], via);
    expect([...reading.values]).toEqual([
      [ryzen, 'v1.34.1'],
      [intel, 'v1.34.2'],
    ]);
    expect(reading.errors.size).toBe(0);
    runner.verify();
  });

  it('keeps the complete objects of truncated output', async () => {
    const cut = `${json(ryzen, 'running')}\n${json(intel, 'running').slice(0, 60)}`;
    const runner = expectCalls([
      [`get machinestatus -o json -n ${ryzen},${intel} -e 127.0.0.1`, answer({ stdout: cut, exitCode: 1 })],
    ]);
    const reading = await createTalosClient(runner).read('machineStatus', [ryzen, intel], via);
    expect([...reading.values.keys()]).toEqual([ryzen]);
    expect(reading.errors.get(intel)).toMatchObject({ kind: 'parse', connection: false });
  });

  it('reports a parse error for the node whose table row is truncated', async () => {
    const row = (node: string, id: string) => `${node}   ${id.padEnd(9)}   Running   OK       1s ago        ok\n`;
    const header = 'NODE            SERVICE     STATE     HEALTH   LAST CHANGE   LAST EVENT\n';
    const whole = row(ryzen, 'apid') + row(ryzen, 'etcd') + row(intel, 'apid');
    const stdout = header + whole + row(intel, 'etcd').slice(0, 30);
    const command = `service -n ${ryzen},${intel} -e 127.0.0.1`;
    const runner = expectCalls([[command, answer({ stdout, exitCode: 1 })]]);
    const reading = await createTalosClient(runner).read('services', [ryzen, intel], via);
    expect(reading.values.get(ryzen)?.map(({ id }) => id)).toEqual(['apid', 'etcd']);
    expect(reading.values.has(intel)).toBe(false);
    expect(reading.errors.get(intel)).toMatchObject({ kind: 'parse', connection: false });
  });

  it('does not return a partial resource list from truncated output', async () => {
    const extension = (name: string) =>
      JSON.stringify({
        node: ryzen,
        metadata: { id: '0', version: 1 },
        spec: { metadata: { name, version: '1.0.0' } },
      });
    const stdout = `${extension('i915')}\n${extension('intel-ucode').slice(0, 50)}`;
    const command = `get extensions -o json -n ${ryzen} -e 127.0.0.1`;
    const runner = expectCalls([[command, answer({ stdout, exitCode: 1 })]]);
    const reading = await createTalosClient(runner).read('extensions', [ryzen], via);
    expect(reading.values.size).toBe(0);
    expect(reading.errors.get(ryzen)).toMatchObject({ kind: 'parse' });
  });

  it('returns an error, not an empty value, for a failed call', async () => {
    const failed = answer({ exitCode: 1, stderr: 'rpc error: code = Internal desc = boom\n' });
    const runner = expectCalls([[`get nodestatus -o json -n ${ryzen} -e 127.0.0.1`, failed]]);
    const reading = await createTalosClient(runner).read('kubernetes', [ryzen], via);
    expect(reading.values.size).toBe(0);
    expect(reading.errors.get(ryzen)).toMatchObject({ kind: 'other', message: 'boom' });
  });

  it('strips control sequences from values', async () => {
    const hostile = JSON.stringify({
      node: ryzen,
      metadata: { id: 'hostname', version: 1 },
      spec: { hostname: 'ryzen\u001b]0;owned\u0007\u001b[31m\u202e' },
    });
    const runner = expectCalls([[`get hostname -o json -n ${ryzen} -e 127.0.0.1`, answer({ stdout: hostile })]]);
    const reading = await createTalosClient(runner).read('hostname', [ryzen], via);
    expect(reading.values.get(ryzen)).toBe('ryzen');
  });

  it('drops invalid member addresses, which would become talosctl arguments', async () => {
    const spec = {
      hostname: 'evil',
      machineType: 'worker',
      nodeId: 'x',
      addresses: ['--insecure', 'a,b', 'fd00::1'],
    };
    const stdout = JSON.stringify({ node: ryzen, metadata: { id: 'evil', version: 1 }, spec });
    const runner = expectCalls([[`get members -o json -n ${ryzen} -e 127.0.0.1`, answer({ stdout })]]);
    const members = (await createTalosClient(runner).read('members', [ryzen], via)).values.get(ryzen);
    expect(members?.[0]?.addresses).toEqual(['fd00::1']);
  });

  it('returns an error if the runner refuses the call', async () => {
    const refusing = {
      ...expectCalls([]),
      run: () => Promise.reject(new AppError('configuration', 'refused: x')),
    };
    const reading = await createTalosClient(refusing).read('version', ['x y'], via);
    expect(reading.errors.get('x y')).toMatchObject({ kind: 'configuration', message: 'refused: x' });
  });

  it('reports a timeout for every node that did not respond', async () => {
    const failure = { kind: 'timeout', message: 'no response within 5 s', hint: null } as const;
    const runner = expectCalls([
      [`version --json -n ${ryzen},${intel} -e 127.0.0.1`, answer({ exitCode: null, failure })],
    ]);
    const reading = await createTalosClient(runner).read('version', [ryzen, intel], via);
    expect(reading.errors.get(ryzen)).toMatchObject({ kind: 'timeout', connection: true });
    expect(reading.endpointFailure).toBeNull();
    expect(reading.endpointAnswered).toBe(false);
  });
});

describe('attributing a failure to the endpoint or the node', () => {
  const dial = (host: string) =>
    `rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp ${host}: connect: connection refused"\n`;

  it.each([
    ['fd00:0:0::1', 'fd00::3', '[fd00::1]:50000', { certain: true }],
    ['fd00::1', 'fd00::3', '[fd00::3]:50000', null],
    ['cp1.lan', 'cp3.lan', '192.168.1.103:50000', { certain: false }],
    ['cp1.lan', '192.168.1.103', '192.168.1.103:50000', null],
    ['192.168.1.101:50001', '192.168.1.103', '192.168.1.101:50001', { certain: true }],
  ])('endpoint %s, node %s, dialled %s', async (endpoint, node, dialled, expected) => {
    const runner = expectCalls([
      [`get machinestatus -o json -n ${node} -e ${endpoint}`, answer({ exitCode: 1, stderr: dial(dialled) })],
    ]);
    const reading = await createTalosClient(runner).read('machineStatus', [node], { ...via, endpoint });
    if (expected) expect(reading.endpointFailure).toMatchObject(expected);
    else expect(reading.endpointFailure).toBeNull();
    expect(reading.errors.get(node)?.kind).toBe('refused');
  });

  it('blames the node if the endpoint cannot resolve its name', async () => {
    const stderr = 'rpc error: code = Unavailable desc = dial tcp: lookup cp3.lan on 10.96.0.10:53: no such host\n';
    const runner = expectCalls([
      ['get machinestatus -o json -n cp3.lan -e 192.168.1.101', answer({ exitCode: 1, stderr })],
    ]);
    const reading = await createTalosClient(runner).read('machineStatus', ['cp3.lan'], {
      ...via,
      endpoint: '192.168.1.101',
    });
    expect(reading.endpointFailure).toBeNull();
    expect(reading.errors.get('cp3.lan')?.kind).toBe('name');
  });
});

describe('workers', () => {
  it('have no etcd member, without an error', async () => {
    const worker = '192.168.1.104';
    const stdout = JSON.stringify({
      node: ryzen,
      metadata: { id: 'local', version: 1 },
      spec: { memberID: '1f' },
    });
    const runner = expectCalls([[`get etcdmember -o json -n ${ryzen},${worker} -e 127.0.0.1`, answer({ stdout })]]);
    const reading = await createTalosClient(runner).read('etcdMemberId', [ryzen, worker], via);
    expect(reading.values.get(worker)).toBeNull();
    expect(reading.values.get(ryzen)).toBe('000000000000001f');
  });
});
