import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { configuredFacts } from '../../../source/domain/preflight/configured-facts.ts';
import { emptyNodeSurvey, getNodeSurvey, type NodeSurveyKey } from '../../../source/domain/preflight/survey.ts';
import { waitForCompleteSurvey } from '../../../source/state/preflight/survey.ts';
import { updateStore } from '../../../source/state/store.ts';
import type { CallResult } from '../../../source/talosctl/runner.ts';
import { AppError } from '../../../source/text/errors.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { answer } from '../../helpers/fake-runner.ts';
import { failingContact, homelabNode, makeNode } from '../../helpers/nodes.ts';
import { fleet } from '../../helpers/states.ts';
import { noPods, type SurveyLab, type SurveyLabOptions, startSurveyLab } from '../../helpers/survey-lab.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const facts = Object.keys(emptyNodeSurvey).filter(
  (fact) => !['links', 'cards', ...configuredFacts].includes(fact),
) as NodeSurveyKey[];
const forever = new Promise<CallResult>(() => {});

beforeEach(() => vi.useFakeTimers());
const labs: SurveyLab[] = [];
afterEach(() => {
  for (const { reader } of labs.splice(0)) reader.stop();
  vi.useRealTimers();
});

function begin(options: SurveyLabOptions = {}): SurveyLab {
  const lab = startSurveyLab(options);
  labs.push(lab);
  lab.reader.start();
  return lab;
}

async function complete(lab: SurveyLab): Promise<void> {
  const done = waitForCompleteSurvey(lab.reader, 120_000);
  await vi.advanceTimersByTimeAsync(1000);
  expect(await done).toBe(true);
}

function setNodes(lab: SurveyLab, nodes: readonly NodeRecord[]): void {
  updateStore(lab.cluster, (state) => ({ ...state, nodes: clusterOf(nodes).nodes }));
}

const statusesOf = (lab: SurveyLab, address: string): readonly string[] =>
  facts.map((fact) => getNodeSurvey(lab.survey.getState(), address)[fact].status);
const callsOf = (lab: SurveyLab, text: string): readonly string[] => lab.calls.filter((call) => call.includes(text));

describe('a survey', () => {
  it('reads nothing until it is started', async () => {
    const lab = startSurveyLab();
    labs.push(lab);
    setNodes(lab, [homelabNode('ryzen')]);
    lab.reader.refresh();
    lab.reader.pull({ [ryzen]: 'ghcr.io/siderolabs/installer:v1.13.9' });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(lab.calls).toEqual([]);
    expect(lab.reader.isComplete()).toBe(false);
    const waiting = waitForCompleteSurvey(lab.reader, 10);
    await vi.advanceTimersByTimeAsync(10);
    expect(await waiting).toBe(false);
  });

  it('reads all nodes with one call per fact, plus the cluster-wide facts', async () => {
    const lab = begin();
    await complete(lab);
    for (const address of [ryzen, intel, m1mac]) {
      expect(statusesOf(lab, address), address).toEqual(facts.map(() => 'ok'));
    }
    expect(callsOf(lab, `-n ${ryzen},${intel},${m1mac}`)).toHaveLength(facts.length);
    const { cluster } = lab.survey.getState();
    expect(getLastValue(cluster.clusterId)).toMatch(/^[0-9a-f]{32}$/);
    expect(cluster.programs.map(({ version }) => getLastValue(version))).toEqual(['v1.13.3']);
    expect(getLastValue(cluster.health)).toMatchObject({ isOver: true, problem: null });
    expect(getLastValue(cluster.kubernetes)).toEqual(noPods);
    expect(callsOf(lab, 'health')).toEqual([
      `health --wait-timeout 60s --control-plane-nodes ${ryzen},${intel},${m1mac} -n ${ryzen} -e 127.0.0.1`,
    ]);
  });

  it.each(['pods', 'everything'] as const)(
    'is incomplete after it forgets the pods, until it has read %s',
    async (reread) => {
      const lab = begin();
      await complete(lab);
      lab.reader.forgetPods(reread);
      expect(getLastValue(lab.survey.getState().cluster.kubernetes)).toBeNull();
      expect(lab.reader.isComplete()).toBe(false);
      await complete(lab);
      expect(getLastValue(lab.survey.getState().cluster.kubernetes)).toEqual(noPods);
    },
  );

  it('names what it is still waiting for', async () => {
    const lab = startSurveyLab({
      cluster: clusterOf([homelabNode('ryzen')]),
      run: ({ command, nodes }) => (command[1] === 'securitystate' && nodes.includes(intel) ? forever : undefined),
    });
    labs.push(lab);
    lab.reader.start();
    await complete(lab);
    expect(lab.reader.listPending()).toEqual([]);
    setNodes(lab, [homelabNode('ryzen'), homelabNode('intel')]);
    lab.readKubernetes.mockReturnValue(new Promise(() => {}));
    void lab.reader.readAgain(['kubernetes']);
    await vi.advanceTimersByTimeAsync(1000);
    expect(lab.reader.listPending()).toEqual(['intel', 'Kubernetes']);
  });

  it('queries each Talos minor version separately, because older ones lack newer resources', async () => {
    const old = homelabNode('intel', {
      version: { talosVersion: 'v1.9.5', architecture: 'amd64', platform: 'metal' },
    });
    const lab = begin({ cluster: clusterOf([homelabNode('ryzen'), old, homelabNode('m1mac')]) });
    await complete(lab);
    expect(callsOf(lab, 'get cmdline')).toEqual([
      `get cmdline -o json -n ${ryzen},${m1mac} -e 127.0.0.1`,
      `get cmdline -o json -n ${intel} -e 127.0.0.1`,
    ]);
  });

  it('skips unresponsive nodes, and reads nodes that return, are new or have rebooted', async () => {
    const away = { ...homelabNode('m1mac'), contact: failingContact(3) };
    const lab = begin({ cluster: clusterOf([homelabNode('ryzen'), away]) });
    await complete(lab);
    expect(statusesOf(lab, m1mac)).toEqual(facts.map(() => 'loading'));
    lab.calls.splice(0);

    setNodes(lab, homelabNodes);
    await complete(lab);
    expect(callsOf(lab, 'securitystate')).toEqual([`get securitystate -o json -n ${intel},${m1mac} -e 127.0.0.1`]);
    lab.calls.splice(0);

    const status = { stage: 'running', ready: true, unmetConditions: [], bootMarker: 'another' };
    setNodes(lab, [homelabNode('ryzen', { machineStatus: status }), ...homelabNodes.slice(1)]);
    await complete(lab);
    expect(callsOf(lab, 'securitystate')).toEqual([`get securitystate -o json -n ${ryzen} -e 127.0.0.1`]);
    lab.calls.splice(0);

    setNodes(lab, [homelabNode('ryzen', { machineStatus: status }), away]);
    await vi.advanceTimersByTimeAsync(1000);
    expect(lab.calls).toEqual([]);
    expect(Object.keys(lab.survey.getState().nodes).sort()).toEqual([ryzen, m1mac]);
  });

  it('keeps known values during a refresh, and marks them stale if it fails', async () => {
    let isBroken = false;
    const stderr = 'error reading mounts: rpc error: code = PermissionDenied desc = not authorized\n';
    const lab = begin({
      run: (call) =>
        isBroken && call.command[0] === 'mounts' ? Promise.resolve(answer({ exitCode: 1, stderr })) : undefined,
    });
    await complete(lab);
    const before = getNodeSurvey(lab.survey.getState(), ryzen);
    isBroken = true;
    lab.reader.refresh();
    expect(getNodeSurvey(lab.survey.getState(), ryzen)).toBe(before);
    await complete(lab);
    const now = getNodeSurvey(lab.survey.getState(), ryzen);
    expect(now.security).toBe(before.security);
    expect(now.ephemeral).toMatchObject({ status: 'stale', error: { kind: 'permission' } });
  });

  it('reads the free space again before each node of a run, but not what lasts for a boot', async () => {
    const lab = begin();
    await complete(lab);
    lab.calls.splice(0);
    void lab.reader.readFresh();
    await complete(lab);
    expect(callsOf(lab, 'mounts')).toEqual([`mounts -n ${ryzen},${intel},${m1mac} -e 127.0.0.1`]);
    expect(callsOf(lab, 'securitystate')).toEqual([]);
  });

  it('merges refresh requests made during a read into one more read', async () => {
    const lab = begin();
    for (let index = 0; index < 20; index++) lab.reader.refresh();
    await complete(lab);
    expect(callsOf(lab, 'securitystate')).toHaveLength(2);
    expect(callsOf(lab, 'health')).toHaveLength(2);
    expect(lab.readKubernetes.mock.calls.length).toBeLessThanOrEqual(3);
  });

  it('finds out which node of a call hangs, and reads the others', async () => {
    const failure = { kind: 'timeout', message: 'no response within 25 s', hint: null } as const;
    const lab = begin({
      run: (call) =>
        call.command.includes('securitystate') && call.nodes.includes(intel)
          ? Promise.resolve(answer({ exitCode: null, failure }))
          : undefined,
    });
    await complete(lab);
    expect(getNodeSurvey(lab.survey.getState(), ryzen).security.status).toBe('ok');
    expect(getNodeSurvey(lab.survey.getState(), m1mac).security.status).toBe('ok');
    expect(getNodeSurvey(lab.survey.getState(), intel).security).toMatchObject({ error: { kind: 'timeout' } });
    // And tries that one again, alone.
    lab.calls.splice(0);
    await vi.advanceTimersByTimeAsync(16_000);
    expect(callsOf(lab, 'securitystate')).toEqual([`get securitystate -o json -n ${intel} -e 127.0.0.1`]);
  });

  it('limits concurrent processes in a large cluster', async () => {
    const run = async () => {
      await new Promise((resolve) => setTimeout(resolve, 10));
      return answer({ exitCode: 1, stderr: 'rpc error: code = PermissionDenied desc = not authorized\n' });
    };
    const lab = begin({ cluster: clusterOf(fleet(300)), run });
    await complete(lab);
    expect(lab.running.max).toBeLessThanOrEqual(11);
    expect(Object.keys(lab.survey.getState().nodes)).toHaveLength(300);
  });

  it('limits concurrent processes when many nodes hang, and still tries every node', async () => {
    const failure = { kind: 'timeout', message: 'no response within 25 s', hint: null } as const;
    const run = async (call: { readonly command: readonly string[] }) => {
      await new Promise((resolve) => setTimeout(resolve, 1));
      return answer({ exitCode: null, failure: call.command[0] === 'health' ? null : failure });
    };
    const lab = begin({ cluster: clusterOf(fleet(200)), run });
    await complete(lab);
    expect(lab.running.max).toBeLessThanOrEqual(11);
    const all = Object.values(lab.survey.getState().nodes);
    expect(all).toHaveLength(200);
    expect(all.every(({ security }) => security.status === 'failed')).toBe(true);
  });

  it('stops searching for the hanging node among nodes that have become unresponsive', async () => {
    const failure = { kind: 'timeout', message: 'no response within 25 s', hint: null } as const;
    const nodes = fleet(20);
    const away = nodes.map((node) => ({ ...node, contact: failingContact(3) }));
    const lab = begin({
      cluster: clusterOf(nodes),
      run: async () => {
        await new Promise((resolve) => setTimeout(resolve, 1));
        setNodes(lab, away);
        return answer({ exitCode: null, failure });
      },
    });
    await complete(lab);
    // A machine configuration is read of ten nodes at most.
    expect(callsOf(lab, 'securitystate')).toHaveLength(1);
    expect(callsOf(lab, 'machineconfig')).toHaveLength(2);
    const [first] = Object.values(lab.survey.getState().nodes);
    expect(first?.security).toMatchObject({ status: 'failed', error: failure });
  });

  it('does not wait for a machine that begins to hang: the others are read without it', async () => {
    const lab = begin({ run: ({ nodes }) => (nodes.includes(m1mac) ? forever : undefined) });
    const error = { kind: 'timeout', message: 'no response yet', hint: null } as const;
    const contact = { state: 'waiting', failures: 0, error, since: Date.now() } as const;
    setNodes(lab, [homelabNode('ryzen'), homelabNode('intel'), { ...homelabNode('m1mac'), contact }]);
    const done = waitForCompleteSurvey(lab.reader, 120_000);
    await vi.advanceTimersByTimeAsync(6000);
    expect(await done).toBe(true);
    expect(statusesOf(lab, ryzen).every((status) => status === 'ok')).toBe(true);
    expect(statusesOf(lab, m1mac).every((status) => status === 'loading')).toBe(true);
  });

  it('reads everything even if a machine recovers just as its call is canceled', async () => {
    const healthy = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')];
    let isHanging = true;
    const lab = begin({
      run: ({ command, signal }) => {
        if (!isHanging || !command.includes('securitystate')) return undefined;
        signal?.addEventListener('abort', () => {
          isHanging = false;
          setNodes(lab, healthy);
        });
        return forever;
      },
    });
    await vi.advanceTimersByTimeAsync(1000);
    setNodes(lab, [...healthy.slice(0, 2), { ...homelabNode('m1mac'), contact: failingContact(3) }]);
    await vi.advanceTimersByTimeAsync(6000);
    for (const address of [ryzen, m1mac]) {
      expect(statusesOf(lab, address).every((status) => status === 'ok')).toBe(true);
    }
  });

  it('limits concurrent processes in a large cluster with an older Talos', async () => {
    const stderr = 'rpc error: code = NotFound desc = resource "cmdline" is not registered\n';
    const run = async (call: { readonly command: readonly string[] }) => {
      await new Promise((resolve) => setTimeout(resolve, 1));
      if (call.command[0] === 'read') return answer({ stdout: 'talos.platform=metal\n' });
      return answer({ exitCode: 1, stderr });
    };
    const lab = begin({ cluster: clusterOf(fleet(200)), run });
    await complete(lab);
    expect(callsOf(lab, 'read /proc/cmdline')).toHaveLength(200);
    expect(lab.running.max).toBeLessThanOrEqual(18);
    const words = Object.values(lab.survey.getState().nodes).map((node) => getLastValue(node.kernelArguments));
    expect(words).toEqual(words.map(() => ['talos.platform=metal']));
  });

  it('ends all its processes when stopped, and can be restarted', async () => {
    const lab = begin({ run: () => forever, follow: () => forever });
    await vi.advanceTimersByTimeAsync(1000);
    expect(lab.running.now).toBeGreaterThan(0);
    lab.reader.stop();
    await vi.advanceTimersByTimeAsync(0);
    expect(lab.running.now).toBe(0);
    expect(statusesOf(lab, ryzen)).toEqual(facts.map(() => 'loading'));
    expect(lab.survey.getState().cluster.health.status).toBe('loading');
    const calls = lab.calls.length;
    setNodes(lab, [homelabNode('ryzen')]);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(lab.calls).toHaveLength(calls);
    lab.reader.start();
    await vi.advanceTimersByTimeAsync(0);
    expect(lab.calls.length).toBeGreaterThan(calls);
  });
});

describe('the cluster-wide survey', () => {
  it('falls back to the next control plane if one fails', async () => {
    const lab = begin({
      run: (call) =>
        call.command.includes('info') && call.nodes.includes(ryzen)
          ? Promise.resolve(answer({ exitCode: 1, stderr: 'rpc error: code = Unavailable desc = away\n' }))
          : undefined,
    });
    await complete(lab);
    expect(getLastValue(lab.survey.getState().cluster.clusterId)).not.toBeNull();
  });

  it('has no values until a control plane responds', async () => {
    const worker = makeNode('10.0.0.1', {
      machineType: 'worker',
      hostname: 'w1',
      identity: 'w1',
      etcdMemberId: null,
    });
    const lab = begin({
      cluster: clusterOf([worker, { ...homelabNode('ryzen'), contact: failingContact(3) }]),
    });
    await complete(lab);
    const { clusterId, health, kubernetes } = lab.survey.getState().cluster;
    for (const loaded of [clusterId, health, kubernetes]) {
      expect(loaded).toMatchObject({
        status: 'failed',
        error: { message: 'no control plane is responding' },
      });
    }
    expect(callsOf(lab, 'health')).toEqual([]);
    setNodes(lab, homelabNodes);
    await complete(lab);
    expect(lab.survey.getState().cluster.clusterId.status).toBe('ok');
    expect(lab.survey.getState().cluster.kubernetes.status).toBe('ok');
  });

  it.each([
    ['v1.9.5', 'kubeconfig --merge=false --force /dev/fd/3'],
    ['v1.13.0', 'kubeconfig --merge=false --force -'],
  ])('with talosctl %s fetches the kubeconfig using `%s`', async (version, command) => {
    const lab = begin({ readProgramVersion: async () => ({ value: version }) });
    await complete(lab);
    expect(callsOf(lab, 'kubeconfig')).toEqual([`${command} -n ${ryzen} -e 127.0.0.1`]);
    expect(lab.readKubernetes.mock.calls[0]?.[0].kubeconfig()).toBe('kubeconfig');
  });

  it('fetches no kubeconfig if the talosctl version is unknown', async () => {
    const error = { kind: 'parse', message: 'it prints no version', hint: null } as const;
    const lab = begin({ readProgramVersion: async () => ({ problem: error }) });
    await complete(lab);
    expect(callsOf(lab, 'kubeconfig')).toEqual([]);
    expect(lab.survey.getState().cluster.kubernetes).toMatchObject({ status: 'failed' });
    expect(lab.survey.getState().cluster.programs[0]?.version).toMatchObject({ status: 'failed', error });
  });

  it('reads the version of each talosctl binary once', async () => {
    const readProgramVersion = vi.fn(async (path: string) => ({
      value: path === 'old' ? 'v1.12.1' : 'v1.13.3',
    }));
    const programs = [
      { path: 'talosctl', minor: null },
      { path: 'old', minor: '1.12' },
      { path: 'old', minor: '1.11' },
    ];
    const lab = begin({ readProgramVersion, programs });
    await complete(lab);
    expect(readProgramVersion.mock.calls.map(([path]) => path)).toEqual(['talosctl', 'old']);
    expect(lab.survey.getState().cluster.programs.map(({ version }) => getLastValue(version))).toEqual([
      'v1.13.3',
      'v1.12.1',
      'v1.12.1',
    ]);
  });

  it('reports why Kubernetes cannot be reached', async () => {
    const lab = startSurveyLab();
    labs.push(lab);
    lab.readKubernetes.mockRejectedValue(new AppError('refused', 'nobody listens', 'try again'));
    lab.reader.start();
    await complete(lab);
    expect(lab.survey.getState().cluster.kubernetes).toMatchObject({
      status: 'failed',
      error: { kind: 'refused', message: 'nobody listens', hint: 'try again' },
    });
  });
});

describe('pulling an image', () => {
  const image = 'factory.talos.dev/metal-installer/376567988ad3:v1.13.9';
  const pullOf = (lab: SurveyLab, address: string) => lab.survey.getState().pulls[address];
  const isPull = (call: { readonly command: readonly string[] }) => call.command[1] === 'pull';

  it('uses one call per node, limits concurrency, and reports progress', async () => {
    const answers: ((one: CallResult) => void)[] = [];
    const run = (call: { readonly command: readonly string[] }) =>
      isPull(call) ? new Promise<CallResult>((resolve) => answers.push(resolve)) : undefined;
    const lab = begin({ run });
    await complete(lab);
    const addresses = Array.from({ length: 10 }, (_, index) => `10.0.0.${index}`);
    lab.reader.pull(Object.fromEntries(addresses.map((address) => [address, image])));
    await vi.advanceTimersByTimeAsync(0);
    expect(callsOf(lab, 'image pull')).toHaveLength(8);
    expect(callsOf(lab, 'image pull')[0]).toBe(`image pull --namespace system ${image} -n 10.0.0.0 -e 127.0.0.1`);
    expect(pullOf(lab, '10.0.0.9')).toEqual({ image, pull: { state: 'pulling' } });
    answers[0]?.(answer({}));
    answers[1]?.(answer({ exitCode: 1, stderr: 'rpc error: code = NotFound desc = no such image\n' }));
    await vi.advanceTimersByTimeAsync(0);
    expect(callsOf(lab, 'image pull')).toHaveLength(10);
    expect(pullOf(lab, '10.0.0.0')?.pull).toEqual({ state: 'pulled', at: Date.now() });
    expect(pullOf(lab, '10.0.0.1')?.pull).toEqual({ state: 'failed', message: 'no such image' });

    // What is pulled or being pulled is not pulled again; what has failed, or is another image, is.
    lab.reader.pull({ '10.0.0.0': image, '10.0.0.2': image, '10.0.0.1': image });
    answers[3]?.(answer({}));
    await vi.advanceTimersByTimeAsync(0);
    expect(callsOf(lab, 'image pull').slice(10)).toEqual([
      `image pull --namespace system ${image} -n 10.0.0.1 -e 127.0.0.1`,
    ]);
    lab.reader.pull({ '10.0.0.2': `${image}-other` });
    answers[2]?.(answer({}));
    await vi.advanceTimersByTimeAsync(0);
    expect(pullOf(lab, '10.0.0.2')).toEqual({ image: `${image}-other`, pull: { state: 'pulling' } });

    lab.reader.stop();
    await vi.advanceTimersByTimeAsync(0);
    expect(lab.running.now).toBe(0);
    expect(pullOf(lab, '10.0.0.9')?.pull).toEqual({
      state: 'failed',
      message: 'canceled before it finished',
    });
  });

  it('is refused in a read-only session, and for an invalid image name', async () => {
    const lab = begin({ cluster: clusterOf(homelabNodes, { readOnly: true }) });
    lab.reader.pull({ [ryzen]: image });
    expect(pullOf(lab, ryzen)?.pull).toEqual({ state: 'failed', message: 'refused: read only' });
    updateStore(lab.cluster, (state) => ({ ...state, readOnly: false }));
    lab.reader.pull({ [ryzen]: '--insecure' });
    expect(pullOf(lab, ryzen)?.pull.state).toBe('failed');
    await complete(lab);
    expect(callsOf(lab, 'image pull')).toEqual([]);
  });
});

describe('the holder of the lease', () => {
  const holder = { identity: 'alice@laptop_1', node: 'm1mac', since: 0, until: 1 };
  const withM1mac = (node: NodeRecord) => [...homelabNodes.slice(0, 2), node];
  const silent = homelabNode('m1mac', {}, { contact: failingContact(3) });
  const booting = homelabNode('m1mac', {
    machineStatus: { stage: 'booting', ready: false, unmetConditions: [], bootMarker: '2026-11-21T01:00:00Z' },
  });

  it.each([
    ['does not respond', silent],
    ['is booting', booting],
  ])('is read once a node %s, and forgotten when that node is back', async (_, node) => {
    const findLeaseHolder = vi.fn(async () => holder);
    const lab = begin({ findLeaseHolder });
    await complete(lab);
    expect(findLeaseHolder).not.toHaveBeenCalled();
    setNodes(lab, withM1mac(node));
    await complete(lab);
    expect(lab.survey.getState().leaseHolder).toBe(holder);
    setNodes(lab, homelabNodes);
    await complete(lab);
    expect(lab.survey.getState().leaseHolder).toBeNull();
    expect(findLeaseHolder).toHaveBeenCalledOnce();
  });

  it('is read again at a refresh while the node stays down, and the survey waits for that', async () => {
    const second = Promise.withResolvers<null>();
    const findLeaseHolder = vi.fn().mockResolvedValueOnce(holder).mockReturnValue(second.promise);
    const lab = begin({ findLeaseHolder, cluster: clusterOf(withM1mac(silent)) });
    await complete(lab);
    lab.reader.refresh();
    await vi.advanceTimersByTimeAsync(1000);
    expect([lab.reader.isComplete(), lab.reader.listPending()]).toEqual([false, ['the lease']]);
    second.resolve(null);
    await complete(lab);
    expect(lab.survey.getState().leaseHolder).toBeNull();
  });
});

describe('what only some configurations call for', () => {
  const tpmVolume = 'kind: UserVolumeConfig\nname: data\nencryption: {keys: [{slot: 0, tpm: {}}]}';
  const printed = (node: string, ...documents: readonly string[]): string =>
    `node: ${node}\nspec: ${JSON.stringify(['machine: {type: controlplane}', ...documents].join('\n---\n'))}\n`;

  it('is read from those nodes alone, before the survey is complete', async () => {
    const stdout = [printed(ryzen), printed(intel, tpmVolume), printed(m1mac, 'kind: ContainerConfig\nname: web')].join(
      '---\n',
    );
    const version = { talosVersion: 'v1.15.0', architecture: 'amd64', platform: 'metal' };
    const lab = begin({
      cluster: clusterOf((['ryzen', 'intel', 'm1mac'] as const).map((name) => homelabNode(name, { version }))),
      run({ command: [, type = ''] }) {
        if (type === 'machineconfig') return Promise.resolve(answer({ stdout }));
        return /^(volume|container|virtual)/.test(type) ? Promise.resolve(answer({})) : undefined;
      },
    });
    await complete(lab);
    expect(callsOf(lab, 'volumestatus')).toEqual([expect.stringContaining(`-n ${intel} `)]);
    expect(callsOf(lab, 'containerstatus')).toEqual([expect.stringContaining(`-n ${m1mac} `)]);
    expect(callsOf(lab, 'virtualmachinestatus')).toEqual([]);
  });
});

it.each([
  ['Running', 'system'],
  ['Waiting', 'inmem'],
])('pulls an installer on a node whose CRI is %s into the namespace %s', async (state, namespace) => {
  const services = [{ id: 'cri', state, health: '?', message: '', changedAt: 0 }] as const;
  const lab = begin({
    cluster: clusterOf([homelabNode('ryzen', { services }), homelabNode('intel'), homelabNode('m1mac')]),
    run: ({ command }) => (command[1] === 'pull' ? Promise.resolve(answer({})) : undefined),
  });
  await complete(lab);
  lab.reader.pull({ [ryzen]: 'ghcr.io/siderolabs/installer:v1.13.9' });
  await vi.advanceTimersByTimeAsync(1000);
  expect(callsOf(lab, 'image pull')).toEqual([expect.stringContaining(`--namespace ${namespace} `)]);
});
