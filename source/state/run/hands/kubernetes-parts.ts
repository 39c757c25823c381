import { isDown } from '../../../domain/health.ts';
import { lastValue, loading } from '../../../domain/loaded.ts';
import { kubernetesVersionOf } from '../../../domain/node-facts.ts';
import { taskAt, upgradeIn } from '../../../domain/run/turn.ts';
import type { Observation, RunNode, RunState } from '../../../domain/run/types.ts';
import type { StaticPod } from '../../../domain/tabs/containers.ts';
import {
  type ControlPlanePods,
  imageIn,
  type KubernetesPart,
  type KubernetesUpgrade,
  stepBlockers,
  unmetConditions,
  withoutVariant,
  withRemedy,
} from '../../../domain/upgrade-k8s/images.ts';
import { compareVersions } from '../../../domain/versions.ts';
import { readDocuments } from '../../../talosctl/parse/configuration-documents.ts';
import { selectMembers } from '../../selectors.ts';
import type { HandsOptions, Tell } from '../hands.ts';

const readMs = 20_000;
const pullMs = 15 * 60_000;

/**
 * A kubelet that is new reports its pods anew, and a new scheduler restarts the API server beside it: until then, they
 * seem to be ready as before.
 */
const steadyMs: Readonly<Record<KubernetesPart, number>> = {
  'kube-apiserver': 0,
  'kube-controller-manager': 0,
  'kube-scheduler': 30_000,
  // Kubernetes calls a node Ready until its kubelet has been silent for 50 s.
  kubelet: 60_000,
};

/** Static pods by address; a node that cannot be read is left out. */
async function readPods(
  { client, feed }: Pick<HandsOptions, 'client' | 'feed'>,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly StaticPod[]>> {
  const { values } = await feed.askAll(
    addresses,
    (asked, via) => client.readPart({ part: 'staticPods', words: [] }, asked, via),
    { signal, timeoutMs: readMs },
  );
  return values as ReadonlyMap<string, readonly StaticPod[]>;
}

/** Those of all control planes: with a fixed list of nodes, etcd still tells of the others. */
export async function controlPlanePods(
  options: Pick<HandsOptions, 'cluster' | 'client' | 'feed'>,
  signal: AbortSignal,
): Promise<ControlPlanePods> {
  const members = selectMembers(options.cluster.getState());
  const addresses = members.flatMap(({ address }) => address ?? []);
  const pods = await readPods(options, addresses, signal);
  return members.map(({ name, address }) => [name, pods.get(address ?? '')]);
}

/** What a step lacks at this moment. */
async function lacksNow(
  options: HandsOptions,
  upgrade: KubernetesUpgrade,
  { address, role }: RunNode,
  { servicesDown, kubernetesReady }: Observation,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { client, feed } = options;
  const [pods, kubelet] = await Promise.all([
    role === 'worker' ? new Map([[address, []]]) : readPods(options, [address], signal),
    feed.ask(address, (node, via) => client.readFact('kubernetesVersion', [node], via)),
  ]);
  return [
    ...unmetConditions(upgrade, { pods: pods.get(address), kubelet: kubelet.values.get(address) }),
    ...(servicesDown?.includes('kubelet') === false ? [] : ['its kubelet is not healthy']),
    ...(kubernetesReady === true ? [] : ['not ready in Kubernetes']),
  ];
}

/** Adds to what is seen of a node what its step still lacks. */
export function createPartWatch(options: HandsOptions) {
  let steady: { readonly step: string; readonly since: number } | null = null;

  /** Why what seems to be well does not count yet. */
  function waitFor({ at, step }: RunState, part: KubernetesPart): readonly string[] {
    const key = `${at} ${step?.ticket}`;
    if (steady?.step !== key) steady = { step: key, since: options.now() };
    const needed = step?.action === 'apply' ? steadyMs[part] : 0;
    if (options.now() - steady.since >= needed) return [];
    return [`all is ready, and must stay so for ${needed / 1000} s`];
  }

  return async (
    state: RunState,
    node: RunNode,
    seen: Observation,
    signal: AbortSignal,
  ): Promise<Observation> => {
    const upgrade = upgradeIn(taskAt(state.plan, state.at));
    if (!upgrade?.part || !seen.answers) return seen;
    const lacks = await lacksNow(options, upgrade, node, seen, signal);
    if (lacks.length === 0) return { ...seen, lacks: waitFor(state, upgrade.part) };
    steady = null;
    return { ...seen, lacks };
  };
}

/** Why the kubelet of a node cannot run anything new; empty if it can, or if that is unknown. */
function againstKubelet(
  { cluster }: HandsOptions,
  { address, name }: RunNode,
  { part, to }: KubernetesUpgrade,
): readonly string[] {
  const record = cluster.getState().nodes.byId[address];
  const running = record && kubernetesVersionOf(record);
  // An older patch of the kubelet cures a bad one.
  if (part === 'kubelet' && running && compareVersions(withoutVariant(running), to) > 0) return [];
  const services = lastValue(record?.facts.services ?? loading);
  const isIll = services?.some((service) => service.id === 'kubelet' && isDown(service)) === true;
  const remedy = `restart it first (talosctl -n ${address} service kubelet restart), or reboot the node`;
  return isIll ? [`the kubelet of ${name} is not healthy: ${remedy}`] : [];
}

/**
 * Why the next image must not be applied: other API servers are not well, the kubelet is ill, or the node cannot pull the
 * image.
 */
export async function whyNoStep(
  options: HandsOptions,
  upgrade: KubernetesUpgrade | undefined,
  node: RunNode,
  tell: Tell,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { client, feed, configurations } = options;
  const { address, name } = node;
  const part = upgrade?.part;
  if (!part) return [];
  tell('checking the static pods of all control planes');
  const all = await controlPlanePods(options, signal);
  const against = [...againstKubelet(options, node, upgrade), ...stepBlockers(upgrade, all, name)];
  if (against.length > 0) return against;
  const read = readDocuments(configurations.textFor(address) ?? '');
  const image = 'documents' in read ? imageIn(read.documents, part) : null;
  if (image === null) return [`the new image of ${part} is unknown`];
  tell(`pulling ${image} on ${name}`);
  const namespace = part === 'kubelet' ? 'system' : 'cri';
  const pulled = await feed.askAll([address], (_, via) => client.pullImage(address, image, via, namespace), {
    signal,
    timeoutMs: pullMs,
  });
  if (pulled.values.has(address)) return [];
  return [withRemedy(`${name} cannot pull ${image}: ${pulled.errors.get(address)?.message ?? 'no answer'}`)];
}
