import { taskAt, upgradeIn } from '../../../domain/run/turn.ts';
import type { Observation, RunNode, RunState } from '../../../domain/run/types.ts';
import type { StaticPod } from '../../../domain/tabs/containers.ts';
import { type KubernetesUpgrade, unmetConditions } from '../../../domain/upgrade-k8s/images.ts';
import { isAhead, isPodOf } from '../../../domain/upgrade-k8s/pods.ts';
import {
  type ApiServerState,
  partOfPod,
  type SteadyTime,
  steadyAfter,
  steadyWait,
  unreadyPods,
} from '../../../domain/upgrade-k8s/serving.ts';
import type { ControlPlanes } from '../../upgrade-k8s/control-planes.ts';
import type { HandsOptions } from '../hands.ts';
import { containersBefore, kubeletTrouble, readExits } from './pod-exits.ts';

/** Between two searches for the cause of a problem, in ms. */
const causesMs = 15_000;

/** One look at what a step has changed. */
interface PodLook {
  /** Those that must not restart. */
  readonly pods: readonly StaticPod[];
  /** null if the step does not wait for an API server. */
  readonly server: ApiServerState | null;
  readonly lacks: readonly string[];
}

/** What is remembered from look to look. After a restart of this program, the wait starts again. */
interface StepMemory {
  readonly ticket: number | undefined;
  steady: SteadyTime | null;
  /** By pod. They stay, because a pod that crashes looks well most of the time. */
  readonly causes: Map<string, string>;
  causesAt: number;
}

/** Waits until a new image or static pod serves, and keeps serving. */
export interface PodWatch {
  /** Notes how the node is before its step. */
  readonly noteBefore: (node: RunNode, server: ApiServerState | undefined, signal: AbortSignal) => Promise<void>;
  /** Adds to what is seen of a node what its step still lacks. */
  readonly complete: (state: RunState, node: RunNode, seen: Observation, signal: AbortSignal) => Promise<Observation>;
}

/** A node before its step. After a restart of this program it is unknown. */
interface NodeBefore {
  readonly containers: ReadonlySet<string>;
  readonly wasServing: boolean;
}

interface Watched {
  readonly options: HandsOptions;
  readonly planes: ControlPlanes;
  readonly node: RunNode;
  readonly before: NodeBefore | undefined;
  readonly seen: Observation;
  readonly signal: AbortSignal;
}

async function lookAtImage(upgrade: KubernetesUpgrade, watched: Watched): Promise<PodLook> {
  const { options, planes, node, before, seen, signal } = watched;
  const { address, role } = node;
  const [pods, kubelet] = await Promise.all([
    role === 'worker' ? [] : planes.podsOf(address, signal),
    options.feed.ask(address, (one, via) => options.client.readFact('kubernetesVersion', [one], via)),
  ]);
  // On the way back to an older patch, a broken API server is repaired last.
  const isRepairedLater =
    upgrade.part !== 'kube-apiserver' &&
    !before?.wasServing &&
    pods?.some((pod) => isPodOf(pod, 'kube-apiserver') && isAhead(pod, upgrade.to));
  return {
    pods: (pods ?? []).filter((pod) => partOfPod(pod) && !isAhead(pod, upgrade.to)),
    server: role === 'worker' || isRepairedLater ? null : await planes.serverOf(address, pods, signal),
    lacks: [
      ...unmetConditions(upgrade, { pods, kubelet: kubelet.values.get(address) }),
      ...(seen.servicesDown === null ? ['its services cannot be read'] : []),
      ...(seen.servicesDown?.includes('kubelet') ? ['its kubelet is not healthy'] : []),
      ...(seen.kubernetesReady === true ? [] : ['not ready in Kubernetes']),
    ],
  };
}

/** null if the step changes neither an image nor a static pod. Once a configuration is kept, the user has decided. */
async function lookAt({ plan, nodes, at, step }: RunState, watched: Watched): Promise<PodLook | null> {
  const { planes, node, signal } = watched;
  const upgrade = upgradeIn(taskAt(plan, at));
  if (upgrade?.part) return lookAtImage(upgrade, watched);
  const changed = nodes[at]?.before?.configuration?.pods;
  if (!changed || step?.action !== 'apply') return null;
  const all = await planes.podsOf(node.address, signal);
  const pods = all?.filter((pod) => changed.includes(partOfPod(pod) ? 'control plane' : 'own'));
  const server = changed.includes('control plane') ? await planes.serverOf(node.address, all, signal) : null;
  return { pods: pods ?? [], server, lacks: unreadyPods(pods) };
}

const problemsOf = ({ lacks, server }: PodLook): readonly string[] =>
  server?.kind === 'down' ? [...lacks, `its API server is not serving: ${server.why}`] : lacks;

async function findCauses(memory: StepMemory, { pods }: PodLook, watched: Watched): Promise<void> {
  const { options, node, before, seen, signal } = watched;
  if (options.now() - memory.causesAt < causesMs) return;
  memory.causesAt = options.now();
  const exits = await readExits(options, node.address, { pods, before: before?.containers ?? new Set() }, signal);
  for (const [pod, { words, hasLog }] of exits) {
    if (hasLog || !memory.causes.has(pod)) memory.causes.set(pod, words);
  }
  const isKubeletDown = seen.servicesDown?.includes('kubelet');
  const ofKubelet = isKubeletDown ? await kubeletTrouble(options, node.address, signal) : null;
  if (ofKubelet === null) memory.causes.delete('kubelet');
  else memory.causes.set('kubelet', ofKubelet);
}

/** During a trial, it is not enough that all is well now. */
async function lacksOfTrial(
  { plan, at, step }: RunState,
  memory: StepMemory,
  look: PodLook,
  watched: Watched,
): Promise<Pick<Observation, 'lacks' | 'causes'>> {
  const [problems, now] = [problemsOf(look), watched.options.now()];
  const isWell = problems.length === 0;
  // The time counts from the end of talosctl: before it, the old pods run.
  memory.steady = isWell && step?.end ? steadyAfter(memory.steady, look.pods, now) : null;
  const changed = upgradeIn(taskAt(plan, at))?.part ?? 'configuration';
  const lacks = isWell ? steadyWait(changed, look.server, now - (memory.steady?.since ?? now)) : problems;
  const isSuspect = !isWell || look.pods.some(({ lastExit }) => lastExit);
  if (lacks.length > 0 && isSuspect) await findCauses(memory, look, watched);
  return { lacks, ...(memory.causes.size > 0 && { causes: [...memory.causes.values()] }) };
}

export function createPodWatch(options: HandsOptions, planes: ControlPlanes): PodWatch {
  const befores = new Map<string, NodeBefore>();
  let last: StepMemory | null = null;

  function memoryOf({ step }: RunState): StepMemory {
    if (!last || last.ticket !== step?.ticket) {
      last = { ticket: step?.ticket, steady: null, causes: new Map(), causesAt: 0 };
    }
    return last;
  }

  return {
    async noteBefore({ address }, server, signal) {
      const pods = (await planes.podsOf(address, signal)) ?? [];
      const containers = await containersBefore(options, address, pods, signal);
      befores.set(address, { containers, wasServing: server !== undefined && server.kind !== 'down' });
      // Tickets start again with each run.
      last = null;
    },
    async complete(state, node, seen, signal) {
      const memory = memoryOf(state);
      const watched = { options, planes, node, before: befores.get(node.address), seen, signal };
      const look = seen.answers ? await lookAt(state, watched) : null;
      // A look that was cut short is dropped, and must not end the steady time.
      if (signal.aborted) return seen;
      if (!look) {
        memory.steady = null;
        return seen;
      }
      const isTrial = state.step?.action === 'apply';
      return {
        ...seen,
        ...(look.server?.kind === 'serving' && { servesKubernetes: true }),
        ...(isTrial ? await lacksOfTrial(state, memory, look, watched) : { lacks: problemsOf(look) }),
      };
    },
  };
}
