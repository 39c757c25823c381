import type { ApiServer } from '../preflight/survey.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { listed } from '../words.ts';
import { isPodOf, type KubernetesPart, kubernetesParts } from './pods.ts';

/** What the API server of one control plane answers at `/readyz`. */
export type Readyz =
  | { readonly kind: 'serving' }
  /** It responds, and is not ready. `checks`: those that fail, e.g. "etcd". */
  | { readonly kind: 'failing'; readonly checks: readonly string[] }
  /** No response: it is down, or this computer cannot reach it. */
  | { readonly kind: 'silent'; readonly problem: string }
  /** There is no kubeconfig, or a certificate is refused. That says nothing about the server. */
  | { readonly kind: 'unasked'; readonly problem: string };

/** What is known about the API server of one control plane. `unasked`: only its pod can tell. */
export type ApiServerState = { readonly kind: 'serving' } | { readonly kind: 'down' | 'unasked'; readonly why: string };

/** A server that cannot reach etcd gives up after some 20 s. In ms. */
const freshMs = 60_000;

/** A server that ran for longer than this, in ms, was not in a crash loop. */
const crashLoopMs = 600_000;

/** While it starts, a dozen checks fail. */
const mostChecks = 3;

interface Evidence {
  readonly readyz: Readyz;
  /** It has responded to this computer before, so its silence is not the network's fault. */
  readonly hasResponded: boolean;
  /** undefined if they cannot be read. */
  readonly pods: readonly StaticPod[] | undefined;
  readonly now: number;
}

/** Talos 1.13 gives the API server no probes, so a ready pod proves only that a process exists. */
export function apiServerStateOf({ readyz, hasResponded, pods, now }: Evidence): ApiServerState {
  if (readyz.kind === 'serving') return readyz;
  if (readyz.kind === 'failing') {
    const checks = readyz.checks.length === 0 ? '' : `: ${readyz.checks.slice(0, mostChecks).join(', ')}`;
    return { kind: 'down', why: `/readyz fails${checks}` };
  }
  if (readyz.kind === 'silent' && hasResponded) return { kind: 'down', why: '/readyz is not responding' };
  const pod = pods?.find((one) => isPodOf(one, 'kube-apiserver'));
  if (pods && pod?.isReady !== true) return { kind: 'down', why: 'its pod is not ready' };
  const hasJustRestarted = pod?.restarts && pod.running && now - pod.running.since < freshMs;
  if (hasJustRestarted) return { kind: 'down', why: 'its pod has just restarted' };
  return { kind: 'unasked', why: readyz.problem };
}

/**
 * Whether other control planes can rely on this API server. One that crashes again and again serves in between, so it
 * does not count shortly after a failed start.
 */
export function reliabilityOf(
  server: ApiServerState,
  pods: readonly StaticPod[] | undefined,
  now: number,
): Pick<ApiServer, 'state' | 'reason'> {
  if (server.kind === 'down') return { state: 'down', reason: server.why };
  if (server.kind === 'unasked' && pods === undefined) {
    return { state: 'unknown', reason: 'neither /readyz nor its pod can be read' };
  }
  const { lastExit, running } = pods?.find((one) => isPodOf(one, 'kube-apiserver')) ?? {};
  const hasCrashed = lastExit !== undefined && lastExit.code !== 0 && (lastExit.ranMs ?? 0) < crashLoopMs;
  return hasCrashed && running && Math.abs(now - running.since) < freshMs
    ? { state: 'unknown', reason: `it has just restarted after exit code ${lastExit.code}` }
    : { state: 'serving', reason: null };
}

/** The part of the control plane that a static pod runs; undefined for a pod of the user. */
export const partOfPod = (pod: Pick<StaticPod, 'id'>): KubernetesPart | undefined =>
  kubernetesParts.find((part) => part !== 'kubelet' && isPodOf(pod, part));

export const podName = ({ id }: Pick<StaticPod, 'id'>): string => id.split('/').at(-1) ?? id;

/** What is missing until the static pods of a new configuration run. @param pods - undefined if they cannot be read */
export function unreadyPods(pods: readonly StaticPod[] | undefined): readonly string[] {
  if (pods === undefined) return ['its static pods cannot be read'];
  const unready = pods.filter(({ isReady, phase }) => isReady !== true && phase !== 'Succeeded');
  return unready.length === 0 ? [] : [`not ready: ${listed(unready.map(podName))}`];
}

/**
 * How long everything must stay well, in seconds. The kubelet notices a new static pod within 20 s, and Talos asks it for the
 * status every 15 s: until then, the old pods seem to be ready. A new scheduler or kubelet also restarts the API server beside it.
 */
const steadySeconds: Readonly<Record<KubernetesPart | 'configuration', number>> = {
  'kube-apiserver': 30,
  'kube-controller-manager': 30,
  'kube-scheduler': 30,
  // Kubernetes calls a node Ready until its kubelet has been silent for 50 s.
  kubelet: 60,
  // No new image tells that the pod was replaced.
  configuration: 45,
};

/** Without /readyz only an exit shows a bad server. With its restart before, this still fits into a trial of 5 minutes. */
const unaskedSeconds = 120;

/** Since when the same processes have run well. */
export interface SteadyTime {
  readonly processes: string;
  readonly since: number;
}

/** A restart between two looks starts the time again. */
export function steadyAfter(last: SteadyTime | null, pods: readonly StaticPod[], now: number): SteadyTime {
  const processes = JSON.stringify(pods.map(({ id, restarts, running }) => [id, restarts, running?.container]));
  return last?.processes === processes ? last : { processes, since: now };
}

/**
 * Why a node that seems well does not count yet; empty once it does.
 *
 * @param server - null if the step does not wait for an API server
 * @param steadyMs - how long it has been well
 */
export function steadyWait(
  changed: KubernetesPart | 'configuration',
  server: ApiServerState | null,
  steadyMs: number,
): readonly string[] {
  const isUnasked = server?.kind === 'unasked';
  const seconds = isUnasked ? unaskedSeconds : steadySeconds[changed];
  if (steadyMs >= seconds * 1000) return [];
  const wait = `must stay ready for ${seconds} s without a restart`;
  if (isUnasked) return [`its API server cannot be checked from here, so its pods ${wait}`];
  return [server ? `its API server is serving, and its pods ${wait}` : `the node and its pods ${wait}`];
}

/** For a plan, about the API servers that only their pods speak for. */
export const unaskedWarning = (names: readonly string[], why: string): string =>
  `the API server of ${listed(names)} cannot be checked from here, so each step there waits for ${unaskedSeconds} s without a restart: ${why}`;

/** Longer lines are mostly a dump of values. */
const longestLogLine = 300;

/**
 * Why a program stopped, as far as that is known.
 *
 * @param line - the last one of its log; that of a container starts with time, stream and a flag
 */
export function exitWords(name: string, code: number | null, line: string | null): string {
  const ended = code === null ? `${name} failed` : `${name} exited with code ${code}`;
  const text = line?.replace(/^\S+ std(?:out|err) [FP] /, '').trim();
  if (!text) return ended;
  return `${ended}; last log line: ${text.length > longestLogLine ? `${text.slice(0, longestLogLine)}…` : text}`;
}
