import { formatNameList } from '../base/count-text.ts';
import { shortenText } from '../logs/shorten-text.ts';
import type { ApiServerStatus } from '../preflight/survey.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { isPodOfPart, type KubernetesPart, kubernetesParts } from './pods.ts';

// - Before each step, every API server must serve, every static pod must be ready, and nothing may be staged or on
//   trial on the node. An API server that is down goes first, because a new image may be the repair.
// - A step is done when the new container runs and the node's own API server passes `/readyz`, both for 30 seconds
//   without a restart (60 after a kubelet). If this computer cannot reach that port, the step waits for two minutes
//   without a restart instead.
// - Talos leaves a virtual IP on its node while the API server restarts and has no call to move it, so no order of
//   nodes avoids the gap [Talos source, `operator/vip.go`]. Scheduler and kubelet steps can cause it too.

/** Holds the response of one control plane's API server at `/readyz`. */
export type ReadyzResult =
  | { readonly kind: 'serving' }
  /** The server responds but is not ready. `checks` lists the failing checks, e.g. "etcd". */
  | { readonly kind: 'failing'; readonly checks: readonly string[] }
  /** The server did not respond, because it is down or this computer cannot reach it. */
  | { readonly kind: 'silent'; readonly problem: string }
  /** There is no kubeconfig, or a certificate was refused, so the state of the server is unknown. */
  | { readonly kind: 'unasked'; readonly problem: string };

/** `unasked` means that `/readyz` gave no information, so only the pod shows the state of the server. */
export type ApiServerState =
  { readonly kind: 'serving' } | { readonly kind: 'down' | 'unasked'; readonly reason: string };

/** A restart within this time does not count as recovered, as a server that cannot reach etcd exits after about 20 s. */
const recentRestartWindowMs = 60_000;

/** A server that ran for longer than this was not in a crash loop. */
const maxCrashLoopRunMs = 600_000;

/** A dozen checks fail while a server starts, which is too many to list. */
const maxListedChecks = 3;

interface ApiServerEvidence {
  readonly readyz: ReadyzResult;
  /** If the server has responded to this computer before, the network is not to blame for its silence. */
  readonly hasResponded: boolean;
  /** Undefined if the pods cannot be read. */
  readonly pods: readonly StaticPod[] | undefined;
  readonly now: number;
}

/** Talos 1.13 gives the API server no probes, so a ready pod proves only that a process exists. */
export function assessApiServerState({ readyz, hasResponded, pods, now }: ApiServerEvidence): ApiServerState {
  if (readyz.kind === 'serving') return readyz;
  if (readyz.kind === 'failing') {
    const checks = readyz.checks.length === 0 ? '' : `: ${readyz.checks.slice(0, maxListedChecks).join(', ')}`;
    return { kind: 'down', reason: `/readyz fails${checks}` };
  }
  if (readyz.kind === 'silent' && hasResponded) return { kind: 'down', reason: '/readyz is not responding' };
  const pod = pods?.find((staticPod) => isPodOfPart(staticPod, 'kube-apiserver'));
  if (pods && pod?.isReady !== true) return { kind: 'down', reason: 'its pod is not ready' };
  const hasJustRestarted = pod?.restarts && pod.running && now - pod.running.since < recentRestartWindowMs;
  if (hasJustRestarted) return { kind: 'down', reason: 'its pod has just restarted' };
  return { kind: 'unasked', reason: readyz.problem };
}

/**
 * Decides whether other control planes can rely on this API server. A server that has just restarted after a crash is
 * not relied on, because a crash-looping server also serves between crashes.
 */
export function assessApiServerReliability(
  server: ApiServerState,
  pods: readonly StaticPod[] | undefined,
  now: number,
): Pick<ApiServerStatus, 'state' | 'reason'> {
  if (server.kind === 'down') return { state: 'down', reason: server.reason };
  if (server.kind === 'unasked' && pods === undefined) {
    return { state: 'unknown', reason: 'neither /readyz nor its pod can be read' };
  }
  const { lastExit, running } = pods?.find((pod) => isPodOfPart(pod, 'kube-apiserver')) ?? {};
  const hasCrashed = lastExit !== undefined && lastExit.code !== 0 && (lastExit.ranMs ?? 0) < maxCrashLoopRunMs;
  return hasCrashed && running && Math.abs(now - running.since) < recentRestartWindowMs
    ? { state: 'unknown', reason: `it has just restarted after exit code ${lastExit.code}` }
    : { state: 'serving', reason: null };
}

/** Returns undefined for a static pod that the user defined. */
export const findPartForPod = (pod: Pick<StaticPod, 'id'>): KubernetesPart | undefined =>
  kubernetesParts.find((part) => part !== 'kubelet' && isPodOfPart(pod, part));

export const getStaticPodName = ({ id }: Pick<StaticPod, 'id'>): string => id.split('/').at(-1) ?? id;

/** `pods` is undefined if the static pods cannot be read. */
export function describeUnreadyPods(pods: readonly StaticPod[] | undefined): readonly string[] {
  if (pods === undefined) return ['its static pods cannot be read'];
  const unready = pods.filter(({ isReady, phase }) => isReady !== true && phase !== 'Succeeded');
  return unready.length === 0 ? [] : [`not ready: ${formatNameList(unready.map(getStaticPodName))}`];
}

/**
 * Everything must stay healthy for this long. The kubelet notices a new static pod within 20 s, and Talos polls its
 * status every 15 s, so until then the old pods seem ready. A new scheduler or kubelet also restarts the API server on
 * its node.
 */
const stableSecondsByPart: Readonly<Record<KubernetesPart | 'configuration', number>> = {
  'kube-apiserver': 30,
  'kube-controller-manager': 30,
  'kube-scheduler': 30,
  // Kubernetes reports a node as Ready until its kubelet has been silent for 50 s.
  kubelet: 60,
  // A configuration change waits longer, because no new image proves that the pod was replaced.
  configuration: 45,
};

/** Without /readyz the wait is longer, as only an exit reveals a bad server. It still fits into a 5-minute trial. */
const stableSecondsWithoutReadyz = 120;

/** Records since when the same processes have been running healthily. */
export interface StablePeriod {
  readonly processes: string;
  readonly since: number;
}

/** A restart between two observations starts a new period. */
export function updateStablePeriod(last: StablePeriod | null, pods: readonly StaticPod[], now: number): StablePeriod {
  const processes = JSON.stringify(pods.map(({ id, restarts, running }) => [id, restarts, running?.container]));
  return last?.processes === processes ? last : { processes, since: now };
}

/**
 * Explains why a node that seems healthy must still be watched. The result is empty once the wait is over.
 * @param server - null if the step does not wait for an API server
 * @param stableMs - how long the node has been healthy
 */
export function describeStabilityWait(
  changed: KubernetesPart | 'configuration',
  server: ApiServerState | null,
  stableMs: number,
): readonly string[] {
  const isUnchecked = server?.kind === 'unasked';
  const seconds = isUnchecked ? stableSecondsWithoutReadyz : stableSecondsByPart[changed];
  if (stableMs >= seconds * 1000) return [];
  const wait = `must stay ready for ${seconds} s without a restart`;
  if (isUnchecked) return [`its API server cannot be checked from here, so its pods ${wait}`];
  return [server ? `its API server is serving, and its pods ${wait}` : `the node and its pods ${wait}`];
}

/** A plan shows this warning for API servers that can be checked only through their pods. */
export const uncheckedApiServerText = (names: readonly string[], reason: string): string =>
  `the API server of ${formatNameList(names)} cannot be checked from here, so each step there waits for ${stableSecondsWithoutReadyz} s without a restart: ${reason}`;

/** A log line is cut at this length, because very long lines are mostly dumps of values. */
const maxLogLineLength = 300;

/** @param line - the last log line; in a container's log it starts with the time, the stream and a flag */
export function describeExit(name: string, code: number | null, line: string | null): string {
  const ended = code === null ? `${name} failed` : `${name} exited with code ${code}`;
  const text = line?.replace(/^\S+ std(?:out|err) [FP] /, '').trim();
  if (!text) return ended;
  return `${ended}; last log line: ${shortenText(text, maxLogLineLength)}`;
}
