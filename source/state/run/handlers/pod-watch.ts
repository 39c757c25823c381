import { getKubeUpgrade, getTaskAt } from '../../../domain/run/machine/transitions.ts';
import type { NodeObservation, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import type { StaticPod } from '../../../domain/tabs/containers.ts';
import { type KubernetesUpgrade, listUnmetUpgradeConditions } from '../../../domain/upgrade-k8s/images.ts';
import { hasNewerImage, isPodOfPart } from '../../../domain/upgrade-k8s/pods.ts';
import {
  type ApiServerState,
  describeStabilityWait,
  describeUnreadyPods,
  findPartForPod,
  type StablePeriod,
  updateStablePeriod,
} from '../../../domain/upgrade-k8s/serving.ts';
import type { ControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { listExistingContainers, readKubeletFailure, readPodExits } from './pod-exits.ts';

const causeSearchIntervalMs = 15_000;

interface PodObservation {
  /** These pods must keep running without a restart for the step to succeed. */
  readonly pods: readonly StaticPod[];
  /** Null if the step does not wait for an API server. */
  readonly server: ApiServerState | null;
  readonly lacks: readonly string[];
}

/** This state carries over between a step's observations. It is lost if talos-tui restarts, so the wait starts over. */
interface StepWatchState {
  readonly ticket: number | undefined;
  steady: StablePeriod | null;
  /** Causes are retained per pod, because a crashing pod looks healthy most of the time. */
  readonly causes: Map<string, string>;
  causesAt: number;
}

/** Waits until a new image or static pod serves, and keeps serving. */
export interface PodWatch {
  /** Records the node's state before its step. */
  readonly noteBefore: (node: RunPlanNode, server: ApiServerState | undefined, signal: AbortSignal) => Promise<void>;
  /** Adds the step's unmet conditions to an observation of the node. */
  readonly complete: (
    state: RunState,
    node: RunPlanNode,
    observation: NodeObservation,
    signal: AbortSignal,
  ) => Promise<NodeObservation>;
}

/** The baseline is taken before a node's step, and is lost when talos-tui restarts. */
interface NodeBaseline {
  readonly containers: ReadonlySet<string>;
  readonly wasServing: boolean;
}

interface PodWatchContext {
  readonly options: HandlerOptions;
  readonly controlPlanes: ControlPlaneReader;
  readonly node: RunPlanNode;
  readonly before: NodeBaseline | undefined;
  readonly observation: NodeObservation;
  readonly signal: AbortSignal;
}

async function observeImageUpgrade(upgrade: KubernetesUpgrade, context: PodWatchContext): Promise<PodObservation> {
  const { options, controlPlanes, node, before, observation, signal } = context;
  const { address, role } = node;
  const [pods, kubelet] = await Promise.all([
    role === 'worker' ? [] : controlPlanes.readPods(address, signal),
    options.feed.request(address, (target, via) => options.client.read('kubernetesVersion', [target], via)),
  ]);
  // When going back to an older patch, an already broken API server is not awaited, because it is reverted last.
  const isRepairedLater =
    upgrade.part !== 'kube-apiserver' &&
    !before?.wasServing &&
    pods?.some((pod) => isPodOfPart(pod, 'kube-apiserver') && hasNewerImage(pod, upgrade.to));
  return {
    pods: (pods ?? []).filter((pod) => findPartForPod(pod) && !hasNewerImage(pod, upgrade.to)),
    server: role === 'worker' || isRepairedLater ? null : await controlPlanes.readServer(address, pods, signal),
    lacks: [
      ...listUnmetUpgradeConditions(upgrade, { pods, kubelet: kubelet.values.get(address) }),
      ...(observation.servicesDown === null ? ['its services cannot be read'] : []),
      ...(observation.servicesDown?.includes('kubelet') ? ['its kubelet is not healthy'] : []),
      ...(observation.kubernetesReady === true ? [] : ['not ready in Kubernetes']),
    ],
  };
}

/** Returns null if the step changes no image or static pod, or the user has already kept the configuration. */
async function observeChangedPods(
  { plan, nodes, at, step }: RunState,
  context: PodWatchContext,
): Promise<PodObservation | null> {
  const { controlPlanes, node, signal } = context;
  const upgrade = getKubeUpgrade(getTaskAt(plan, at));
  if (upgrade?.part) return observeImageUpgrade(upgrade, context);
  const changed = nodes[at]?.before?.configuration?.pods;
  if (!changed || step?.action !== 'apply') return null;
  const all = await controlPlanes.readPods(node.address, signal);
  const pods = all?.filter((pod) => changed.includes(findPartForPod(pod) ? 'control plane' : 'own'));
  const server = changed.includes('control plane') ? await controlPlanes.readServer(node.address, all, signal) : null;
  return { pods: pods ?? [], server, lacks: describeUnreadyPods(pods) };
}

const listPodProblems = ({ lacks, server }: PodObservation): readonly string[] =>
  server?.kind === 'down' ? [...lacks, `its API server is not serving: ${server.reason}`] : lacks;

async function updateCauses(memory: StepWatchState, { pods }: PodObservation, context: PodWatchContext): Promise<void> {
  const { options, node, before, observation, signal } = context;
  if (options.now() - memory.causesAt < causeSearchIntervalMs) return;
  memory.causesAt = options.now();
  const exits = await readPodExits(options, node.address, { pods, before: before?.containers ?? new Set() }, signal);
  for (const [pod, { text, hasLog }] of exits) {
    if (hasLog || !memory.causes.has(pod)) memory.causes.set(pod, text);
  }
  const isKubeletDown = observation.servicesDown?.includes('kubelet');
  const kubeletFailure = isKubeletDown ? await readKubeletFailure(options, node.address, signal) : null;
  if (kubeletFailure === null) memory.causes.delete('kubelet');
  else memory.causes.set('kubelet', kubeletFailure);
}

/** During a trial, the pods must be healthy for a while, and not just at this moment. */
async function findUnmetTrialConditions(
  { plan, at, step }: RunState,
  memory: StepWatchState,
  observed: PodObservation,
  context: PodWatchContext,
): Promise<Pick<NodeObservation, 'lacks' | 'causes'>> {
  const problems = listPodProblems(observed);
  const now = context.options.now();
  const isHealthy = problems.length === 0;
  // The healthy period starts only after talosctl exits, because until then the old pods are still running.
  memory.steady = isHealthy && step?.end ? updateStablePeriod(memory.steady, observed.pods, now) : null;
  const changed = getKubeUpgrade(getTaskAt(plan, at))?.part ?? 'configuration';
  const lacks = isHealthy
    ? describeStabilityWait(changed, observed.server, now - (memory.steady?.since ?? now))
    : problems;
  const isSuspect = !isHealthy || observed.pods.some(({ lastExit }) => lastExit);
  if (lacks.length > 0 && isSuspect) await updateCauses(memory, observed, context);
  return { lacks, ...(memory.causes.size > 0 && { causes: [...memory.causes.values()] }) };
}

export function createPodWatch(options: HandlerOptions, controlPlanes: ControlPlaneReader): PodWatch {
  const baselines = new Map<string, NodeBaseline>();
  let last: StepWatchState | null = null;

  function getMemory({ step }: RunState): StepWatchState {
    if (!last || last.ticket !== step?.ticket) {
      last = { ticket: step?.ticket, steady: null, causes: new Map(), causesAt: 0 };
    }
    return last;
  }

  return {
    async noteBefore({ address }, server, signal) {
      const pods = (await controlPlanes.readPods(address, signal)) ?? [];
      const containers = await listExistingContainers(options, address, pods, signal);
      baselines.set(address, { containers, wasServing: server !== undefined && server.kind !== 'down' });
      // The state is cleared because tickets start again with each run.
      last = null;
    },
    async complete(state, node, observation, signal) {
      const memory = getMemory(state);
      const context = { options, controlPlanes, node, before: baselines.get(node.address), observation, signal };
      const observed = observation.answers ? await observeChangedPods(state, context) : null;
      // An aborted observation is dropped, so that it does not reset the time for which the pods were healthy.
      if (signal.aborted) return observation;
      if (!observed) {
        memory.steady = null;
        return observation;
      }
      const isTrial = state.step?.action === 'apply';
      return {
        ...observation,
        ...(observed.server?.kind === 'serving' && { servesKubernetes: true }),
        ...(isTrial
          ? await findUnmetTrialConditions(state, memory, observed, context)
          : { lacks: listPodProblems(observed) }),
      };
    },
  };
}
