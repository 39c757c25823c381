import { getKubeUpgrade, getTaskAt } from '../../../domain/run/turn.ts';
import type { RunNodeObservation, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import type { StaticPod } from '../../../domain/tabs/containers.ts';
import { type KubernetesUpgrade, listUnmetUpgradeConditions } from '../../../domain/upgrade-k8s/images.ts';
import { hasNewerImage, isPodOfPart } from '../../../domain/upgrade-k8s/pods.ts';
import {
  type ApiServerState,
  describeStabilityWait,
  describeUnreadyPods,
  findKubernetesPartForPod,
  type StablePeriod,
  updateStablePeriod,
} from '../../../domain/upgrade-k8s/serving.ts';
import type { ControlPlanes } from '../../upgrade-k8s/control-planes.ts';
import type { HandlerOptions } from '../hands.ts';
import { containersBefore, readExits, readKubeletFailure } from './pod-exits.ts';

const causesMs = 15_000;

interface PodObservation {
  /** These pods must not restart. */
  readonly pods: readonly StaticPod[];
  /** This is null if the step does not wait for an API server. */
  readonly server: ApiServerState | null;
  readonly lacks: readonly string[];
}

/** This carries over between observations. If talos-tui restarts, the wait starts again. */
interface StepMemory {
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
    observation: RunNodeObservation,
    signal: AbortSignal,
  ) => Promise<RunNodeObservation>;
}

/** The baseline is taken before a node's step, and is lost when talos-tui restarts. */
interface NodeBefore {
  readonly containers: ReadonlySet<string>;
  readonly wasServing: boolean;
}

interface Watched {
  readonly options: HandlerOptions;
  readonly planes: ControlPlanes;
  readonly node: RunPlanNode;
  readonly before: NodeBefore | undefined;
  readonly seen: RunNodeObservation;
  readonly signal: AbortSignal;
}

async function observeImageUpgrade(upgrade: KubernetesUpgrade, watched: Watched): Promise<PodObservation> {
  const { options, planes, node, before, seen: observation, signal } = watched;
  const { address, role } = node;
  const [pods, kubelet] = await Promise.all([
    role === 'worker' ? [] : planes.readPods(address, signal),
    options.feed.ask(address, (one, via) => options.client.readFact('kubernetesVersion', [one], via)),
  ]);
  // When going back to an older patch, a broken API server is repaired last.
  const isRepairedLater =
    upgrade.part !== 'kube-apiserver' &&
    !before?.wasServing &&
    pods?.some((pod) => isPodOfPart(pod, 'kube-apiserver') && hasNewerImage(pod, upgrade.to));
  return {
    pods: (pods ?? []).filter((pod) => findKubernetesPartForPod(pod) && !hasNewerImage(pod, upgrade.to)),
    server: role === 'worker' || isRepairedLater ? null : await planes.readServer(address, pods, signal),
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
  watched: Watched,
): Promise<PodObservation | null> {
  const { planes, node, signal } = watched;
  const upgrade = getKubeUpgrade(getTaskAt(plan, at));
  if (upgrade?.part) return observeImageUpgrade(upgrade, watched);
  const changed = nodes[at]?.before?.configuration?.pods;
  if (!changed || step?.action !== 'apply') return null;
  const all = await planes.readPods(node.address, signal);
  const pods = all?.filter((pod) => changed.includes(findKubernetesPartForPod(pod) ? 'control plane' : 'own'));
  const server = changed.includes('control plane') ? await planes.readServer(node.address, all, signal) : null;
  return { pods: pods ?? [], server, lacks: describeUnreadyPods(pods) };
}

const listPodProblems = ({ lacks, server }: PodObservation): readonly string[] =>
  server?.kind === 'down' ? [...lacks, `its API server is not serving: ${server.why}`] : lacks;

async function findCauses(memory: StepMemory, { pods }: PodObservation, watched: Watched): Promise<void> {
  const { options, node, before, seen: observation, signal } = watched;
  if (options.now() - memory.causesAt < causesMs) return;
  memory.causesAt = options.now();
  const exits = await readExits(options, node.address, { pods, before: before?.containers ?? new Set() }, signal);
  for (const [pod, { words: text, hasLog }] of exits) {
    if (hasLog || !memory.causes.has(pod)) memory.causes.set(pod, text);
  }
  const isKubeletDown = observation.servicesDown?.includes('kubelet');
  const ofKubelet = isKubeletDown ? await readKubeletFailure(options, node.address, signal) : null;
  if (ofKubelet === null) memory.causes.delete('kubelet');
  else memory.causes.set('kubelet', ofKubelet);
}

/** During a trial, the pods must be healthy for a while, and not just at this moment. */
async function lacksOfTrial(
  { plan, at, step }: RunState,
  memory: StepMemory,
  observed: PodObservation,
  watched: Watched,
): Promise<Pick<RunNodeObservation, 'lacks' | 'causes'>> {
  const [problems, now] = [listPodProblems(observed), watched.options.now()];
  const isWell = problems.length === 0;
  // The time counts from talosctl's exit, because the old pods are still running before that.
  memory.steady = isWell && step?.end ? updateStablePeriod(memory.steady, observed.pods, now) : null;
  const changed = getKubeUpgrade(getTaskAt(plan, at))?.part ?? 'configuration';
  const lacks = isWell
    ? describeStabilityWait(changed, observed.server, now - (memory.steady?.since ?? now))
    : problems;
  const isSuspect = !isWell || observed.pods.some(({ lastExit }) => lastExit);
  if (lacks.length > 0 && isSuspect) await findCauses(memory, observed, watched);
  return { lacks, ...(memory.causes.size > 0 && { causes: [...memory.causes.values()] }) };
}

export function createPodWatch(options: HandlerOptions, planes: ControlPlanes): PodWatch {
  const befores = new Map<string, NodeBefore>();
  let last: StepMemory | null = null;

  function getMemory({ step }: RunState): StepMemory {
    if (!last || last.ticket !== step?.ticket) {
      last = { ticket: step?.ticket, steady: null, causes: new Map(), causesAt: 0 };
    }
    return last;
  }

  return {
    async noteBefore({ address }, server, signal) {
      const pods = (await planes.readPods(address, signal)) ?? [];
      const containers = await containersBefore(options, address, pods, signal);
      befores.set(address, { containers, wasServing: server !== undefined && server.kind !== 'down' });
      // The state is cleared because tickets start again with each run.
      last = null;
    },
    async complete(state, node, observation, signal) {
      const memory = getMemory(state);
      const watched = { options, planes, node, before: befores.get(node.address), seen: observation, signal };
      const observed = observation.answers ? await observeChangedPods(state, watched) : null;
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
        ...(isTrial ? await lacksOfTrial(state, memory, observed, watched) : { lacks: listPodProblems(observed) }),
      };
    },
  };
}
