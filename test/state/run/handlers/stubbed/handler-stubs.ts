import { onTestFinished, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { tightAllowances } from '../../../../../source/domain/base/allowance.ts';
import { getLastValue, type Loaded } from '../../../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../../../source/domain/cluster/nodes/node.ts';
import type { PlanSurvey } from '../../../../../source/domain/preflight/survey.ts';
import type { RunNodeState, RunPlan, RunState, RunTask, StepAttempt } from '../../../../../source/domain/run/types.ts';
import type { StaticPod } from '../../../../../source/domain/tabs/containers.ts';
import type { KubernetesUpgrade } from '../../../../../source/domain/upgrade-k8s/images.ts';
import type { ClusterState } from '../../../../../source/state/cluster.ts';
import type { SurveyReader } from '../../../../../source/state/preflight/survey.ts';
import type { HandlerOptions } from '../../../../../source/state/run/effect-handlers.ts';
import { createEffectHandlers } from '../../../../../source/state/run/handlers/create-handlers.ts';
import { createClusterStore } from '../../../../../source/state/store.ts';
import { createControlPlaneReader } from '../../../../../source/state/upgrade-k8s/control-plane-reader.ts';
import type { TalosClient } from '../../../../../source/talosctl/client.ts';
import type { NodeFailure, RequestOptions } from '../../../../../source/talosctl/reading.ts';
import type { ReadingRequest } from '../../../../../source/talosctl/readings/table.ts';
import { runNode, runPlan } from '../../../../domain/run/run-lab.ts';
import { runWith } from '../../../../domain/run/state-lab.ts';
import { clusterOf, homelabNodes } from '../../../../helpers/cluster.ts';
import { noMoves } from '../../../../helpers/moves.ts';
import { homelabMembers, readAt } from '../../../../helpers/nodes.ts';
import { type InputOptions, makeInput, workers } from '../../../../helpers/plans.ts';
import { releases } from '../../../../helpers/releases.ts';
import { workloadReading } from '../../../../helpers/workloads.ts';

export const ryzen = runNode('ryzen', '192.168.1.101');
export const intel = runNode('intel', '192.168.1.102');
export const m1mac = runNode('m1mac', '192.168.1.103');
export const worker = runNode('w-1', '10.0.1.1', 'worker');
export const signal = new AbortController().signal;
export const aborted = AbortSignal.abort();

/** A run of m1mac, intel and ryzen whose first nodes are in these states. It is the turn of the last of them. */
export const runOf = (
  nodes: readonly Partial<RunNodeState>[] = [{}],
  more: Partial<RunState> = {},
  plan: Partial<RunPlan> = {},
): RunState => runWith(runPlan({ clusterId: 'the cluster', nodes: [m1mac, intel, ryzen], ...plan }), nodes, more);

export const withoutQuorumCheck = runOf(
  [{}],
  {},
  { task: { kind: 'reboot', mode: 'default', drain: true, overrides: [{ check: 'quorum', address: m1mac.address }] } },
);

export const stepOf = (more: Partial<StepAttempt> = {}): StepAttempt =>
  ({
    ticket: 1,
    prior: { step: null, node: {} },
    action: 'upgrade',
    command: m1mac.command,
    isStarted: true,
    end: null,
    ...more,
  }) as StepAttempt;

export const rebootTask: RunTask = { kind: 'reboot', mode: 'default', drain: true, overrides: [] };
export const shutdownTask: RunTask = { kind: 'shutdown', force: false, overrides: [] };
export const applyTask = (upgrade?: KubernetesUpgrade): RunTask => ({
  ...{ kind: 'apply', source: upgrade ? 'upgrade' : 'folder', trial: 300, kubernetes: true, overrides: [] },
  ...(upgrade && { upgrade }),
});

export const staticPod = (name: string, version = 'v1.35.1', more: Partial<StaticPod> = {}): StaticPod => ({
  ...{ id: `kube-system/${name}-m1mac`, phase: 'Running', isReady: true, unmet: [], restarts: 0 },
  images: [`registry.k8s.io/${name}:${version}`],
  ...more,
});

/** As a response, this makes the read fail. */
export const failing = (more: Partial<NodeFailure> & { endpointFailure?: { certain: boolean } } = {}) =>
  Object.assign(new Error('timed out'), { kind: 'timeout', hint: null, connection: true, isFromNode: false }, more);

type Response =
  ((address: string, via: RequestOptions, nodes: readonly string[]) => unknown) | object | string | boolean | null;

/** Responds with what is in `responses` under the name of the reading, and else with `getUsual`. */
function createClient(getUsual: (name: string, address: string) => unknown) {
  const responses: Record<string, Response> = {
    bootId: 'boot-1',
    isInstalling: false,
    systemDisk: 'sda',
    etcdMembers: homelabMembers,
    addresses: (node) => [{ address: `${node}/24`, link: 'eth0', family: 'inet4', scope: 'global', flags: [] }],
  };
  const reads: ({ name: string; nodes: readonly string[]; args: readonly string[] } & RequestOptions)[] = [];
  async function read(name: string, nodes: readonly string[], via: RequestOptions, args: readonly string[] = []) {
    reads.push({ name, nodes, args, ...via });
    const values = new Map();
    const errors = new Map();
    for (const node of nodes) {
      const given = name in responses ? responses[name] : getUsual(name, node);
      const value = typeof given === 'function' ? await given(node, via, nodes) : given;
      (value instanceof Error ? errors : values).set(node, value);
    }
    return { values, errors, endpointFailure: [...errors.values()][0]?.endpointFailure ?? null };
  }
  const readOne = (name: string) => (node: string, via: RequestOptions) => read(name, [node], via);
  const client = {
    pace: { patienceMs: vi.fn(() => 0) },
    read: (request: string | ReadingRequest, nodes: string[], via: RequestOptions) =>
      typeof request === 'string' ? read(request, nodes, via) : read(request.reading, nodes, via, request.args),
    readOne,
    pullImage: (node: string, image: string, via: RequestOptions, namespace: string) =>
      read('pull', [node], via, [image, namespace]),
    getApiServerPort: () => ({ port: 6443, at: Date.now() }),
    checkConfiguration: vi.fn<TalosClient['checkConfiguration']>(async () => null),
    readDerived: vi.fn<TalosClient['readDerived']>(async () => new Map()),
  };
  return { client, responses, reads };
}

function createCollaborators() {
  const via = { endpoint: ryzen.address, timeoutMs: 25_000 };
  const mock = <K extends keyof HandlerOptions>(_: K, value: unknown) =>
    vi.fn<Extract<HandlerOptions[K], (...args: never[]) => unknown>>((async () => value) as never);
  return {
    feed: {
      request: (node, read) => read(node, via),
      readFromNodes: (nodes, read, options) => read(nodes, { ...via, ...options } as RequestOptions),
      ...{ readNow: vi.fn(async () => {}), note: vi.fn(), noteSilence: vi.fn(), seek: vi.fn() },
    } satisfies HandlerOptions['feed'],
    survey: {
      ...{ start: vi.fn(), pull: vi.fn(), doubtKubeconfig: vi.fn(), listPending: () => [], programVersion: vi.fn() },
      ...{ readFresh: vi.fn(async () => {}), whenComplete: vi.fn(async () => {}) },
      readAgain: vi.fn<SurveyReader['readAgain']>(async () => {}),
      readKubeconfig: vi.fn<SurveyReader['readKubeconfig']>(async () => ({ value: 'kubeconfig' })),
    },
    configurations: {
      prepare: vi.fn(),
      findNodeBlocker: vi.fn().mockResolvedValue(null),
      textFor: vi.fn(),
      digests: vi.fn(),
      takeActive: vi.fn().mockResolvedValue(null),
    },
    note: vi.fn(),
    validateForTarget: mock('validateForTarget', undefined),
    moves: noMoves,
    setCordon: mock('setCordon', undefined),
    evictPods: mock('evictPods', []),
    listNamespaces: mock('listNamespaces', []),
    listDetaching: mock('listDetaching', []),
    readStorage: mock('readStorage', []),
    readCordons: mock('readCordons', []),
    readUpgraders: mock('readUpgraders', []),
    readWorkloads: mock('readWorkloads', workloadReading()),
    requestReadyz: mock('requestReadyz', { kind: 'serving' }),
  };
}

export const kubeconfigRefusal = { problem: { kind: 'permission', message: 'not allowed', hint: null } } as const;

/** The handlers on a healthy homelab, without talosctl or a simulator: a test sets each response, and sees each read. */
export function stubHandlers(input: InputOptions = {}, state: Partial<ClusterState> = {}) {
  vi.useFakeTimers({ now: readAt });
  onTestFinished(() => void vi.useRealTimers());
  const { nodes, survey } = makeInput({ nodes: [...homelabNodes, ...workers(1)], ...input });

  const cluster = createClusterStore(clusterOf(nodes, state));
  const surveyStore = createStore<PlanSurvey>()(() => survey);
  const { client, responses, reads } = createClient((name, address) => {
    const known = {
      ...survey.nodes[address],
      ...cluster.getState().nodes.byId[address]?.facts,
    } as Record<string, Loaded<unknown>>;
    return known[name] ? getLastValue(known[name]) : [];
  });
  const stubs = { ...createCollaborators(), client, cluster, surveyStore };
  const options = {
    ...stubs,
    releases,
    patienceMs: 300_000,
    steadyMs: 30_000,
    now: () => Date.now(),
  } as unknown as HandlerOptions;
  return {
    ...{ ...stubs, options, responses, reads, report: vi.fn() },
    handlers: createEffectHandlers(options),
    planes: createControlPlaneReader(options),
    /** The names of what was read since the last call. */
    takeReads: () => reads.splice(0).map(({ name }) => name),
    readsOf: (wanted: string) => reads.filter(({ name }) => name === wanted),
    setNode: (node: NodeRecord) =>
      cluster.setState(({ nodes: all }) => ({ nodes: { ...all, byId: { ...all.byId, [node.address]: node } } })),
  };
}

export type HandlerStubs = ReturnType<typeof stubHandlers>;

export const struggling: Partial<ClusterState> = { allowance: tightAllowances.run };

/** Lets every timer fire. */
export async function finish<T>(work: Promise<T>): Promise<T> {
  await vi.runAllTimersAsync();
  return work;
}
