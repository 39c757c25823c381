import { setImmediate } from 'node:timers/promises';
import { getNodeRole } from '../domain/cluster/nodes/node.ts';
import { waitForState } from '../state/pause.ts';
import type { ListedCluster } from '../state/preflight/all-nodes-read.ts';
import { type KubernetesAccess, lendKubeconfig } from '../state/preflight/call-kubernetes.ts';
import { chooseKubeconfigOutput, readKubeconfigFromFirst } from '../state/preflight/cluster-sources.ts';
import { keepKubeconfig } from '../state/preflight/kept-kubeconfig.ts';
import { createKubernetesNodePoller } from '../state/preflight/kubernetes-nodes.ts';
import type { FailoverChannel } from '../state/reader/channel.ts';
import { type ClusterReader, createClusterReader } from '../state/reader/reader.ts';
import type { ClusterStore } from '../state/store.ts';
import { getMaxCpuWaitMs } from '../talosctl/child-process.ts';
import type { TalosClient } from '../talosctl/client.ts';
import { openReadOnlyClient, type TalosClientHandle } from './client.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import { openClusterStore, syncJumpHostState } from './cluster-store.ts';
import { createKubernetesCalls, type KubernetesCalls } from './kubernetes-calls.ts';
import type { FirstRoundOptions } from './plan-first-round.ts';
import { planFirstRound, rememberForFirstRound } from './plan-first-round.ts';

/** One reading of the cluster, for a command that prints a table. It has no engine, and can change nothing. */
export interface ClusterReading extends ListedCluster {
  readonly client: TalosClient;
  readonly readFromNodes: FailoverChannel['readFromNodes'];
  readonly kubernetes: KubernetesAccess;
  readonly kubernetesCalls: KubernetesCalls;
  /** Ends every child process. */
  stop(): Promise<void>;
}

export type ReadingOptions = ClusterSetup & FirstRoundOptions;

/** Gets the kubeconfig from a control plane that responds. `askEarly` tries one before that is known. */
function createKubeconfigSource(setup: ClusterSetup, opened: TalosClientHandle, reader: ClusterReader) {
  const { client, channel, firstRound } = reader;
  let version: Promise<string | null> | undefined;
  let early: { readonly node: string; readonly text: Promise<string | undefined>; hasArrived?: true } | undefined;

  function programVersion(): Promise<string | null> {
    version ??= opened
      .readProgramVersion(setup.settings.talosctlPath, new AbortController().signal)
      .then((result) => ('version' in result ? result.version : null));
    return version;
  }

  async function readEarly(node: string): Promise<string | undefined> {
    const [output] = await Promise.all([programVersion().then(chooseKubeconfigOutput), setup.beforeKubernetes()]);
    const reading = output && (await firstRound?.add(node, (_, via) => client.readKubeconfig(node, output, via)));
    return reading?.values.get(node);
  }

  const kept = keepKubeconfig(async (controlPlanes, signal) => {
    const text = early && (early.hasArrived || controlPlanes.includes(early.node)) ? await early.text : undefined;
    early = undefined;
    if (text !== undefined) return { value: text };
    await setup.beforeKubernetes();
    return readKubeconfigFromFirst({ client, channel, signal }, controlPlanes, await programVersion());
  });

  return {
    programVersion,
    readKubeconfig: kept.read,
    doubtKubeconfig: kept.doubt,
    /** Resolves to whether the node has sent it. */
    async askEarly(node: string): Promise<boolean> {
      const asked: typeof early = { node, text: readEarly(node) };
      early = asked;
      if ((await asked.text) !== undefined) asked.hasArrived = true;
      return asked.hasArrived ?? false;
    },
  };
}

/** Loading the Kubernetes client blocks the event loop, and each talosctl starts in a turn of its own. */
async function prepareAfterStarts(calls: KubernetesCalls, { pace }: TalosClient): Promise<void> {
  for (let turn = 0; turn <= pace.maxCalls(); turn++) await setImmediate();
  await calls.prepare();
}

/** Clusters with the same secrets are told apart by etcd's members. */
async function rememberCluster(options: ReadingOptions, store: ClusterStore): Promise<void> {
  const { settings, identity } = options;
  const { etcdMembers } = store.getState();
  if (etcdMembers.status === 'ok') {
    const ids = etcdMembers.value.map(({ id }) => id);
    identity?.remember(settings, ids);
  }
  await rememberForFirstRound(options, store.getState());
}

/** Gets the function that stops the reading, before any talosctl is started. */
type StopRegistry = (stop: () => Promise<void>) => void;

/** Starts to read at once, and resolves when the first samples of rates are taken. Throws an Error if there is no talosconfig. */
export async function startReading(options: ReadingOptions, onStop: StopRegistry): Promise<ClusterReading> {
  const { settings, transport, needs } = options;
  const store = openClusterStore(options);
  const stopLink = transport.link && syncJumpHostState(store, transport.link);
  const opened = openReadOnlyClient(options);
  const fixedNodes = settings.nodesFrom === 'configuration';
  const plan = planFirstRound(options);
  const reader = createClusterReader({ ...settings, client: opened.client, store, fixedNodes, firstRound: plan });
  const { client, channel } = reader;
  client.pace.expectBurst();
  const survey = createKubeconfigSource(options, opened, reader);
  const kubernetes = { survey, cluster: store, client };
  const kubernetesCalls = createKubernetesCalls(transport, settings);
  const kubernetesNodes = createKubernetesNodePoller({
    cluster: store,
    feed: reader,
    withKubeconfig: lendKubeconfig(kubernetes),
    listMachines: kubernetesCalls.listMachines,
    prepare: () => Promise.all([survey.programVersion(), prepareAfterStarts(kubernetesCalls, client)]),
    fixedNodes,
    isSnapshot: true,
  });
  const silence = reader.failSilentNodesEarly(getMaxCpuWaitMs);
  async function stop(): Promise<void> {
    stopLink?.();
    for (const part of [kubernetesNodes, silence, reader]) part.stop();
    await Promise.all([opened.stop(), rememberCluster(options, store)]);
  }
  onStop(stop);

  await reader.firstRound?.takeSamples();
  const kubeconfigRead = Promise.withResolvers<void>();
  const controlPlane = plan.nodes.find((node) => getNodeRole(node) === 'controlplane');
  const mayList = needs.lists.includes('kubernetesNodes') && settings.roles?.includes('os:admin') !== false;
  if (controlPlane && mayList && !fixedNodes) {
    // The order of the nodes must not depend on which list arrives first.
    const membersRead = waitForState(store, ({ members }) => members.status !== 'loading');
    void Promise.all([survey.askEarly(controlPlane.address), membersRead]).then(([isRead]) => {
      if (isRead) kubeconfigRead.resolve();
    });
  }
  reader.start();
  const { readFromNodes } = channel;
  const whenKubeconfigRead = kubeconfigRead.promise;
  return { store, client, readFromNodes, kubernetes, kubernetesCalls, kubernetesNodes, whenKubeconfigRead, stop };
}
