import { minuteMs } from '../base/duration.ts';
import { getLastValue } from '../base/loaded.ts';
import type { ApiServerProblem, NodeRecord } from '../cluster/nodes/node.ts';
import { type Container, isContainerRunning, type StaticPod } from '../tabs/containers.ts';

/** The readings for a control plane's API server. A field is null if it could not be read. */
export interface ApiServerReadings {
  /** These come from containerd, so they are always current but have no times or exit codes. */
  readonly containers: readonly Container[] | null;
  /** These come from the kubelet, and are empty or stale if no API server is up to authorise Talos. */
  readonly pods: readonly StaticPod[] | null;
  /** The failing checks of `/readyz`, or null if the server is ready or did not respond. */
  readonly failing: readonly string[] | null;
}

/** Within this time a kubelet starts and reports its static pods, and an API server that cannot start exits. */
const kubeletSettleMs = 2 * minuteMs;
/** A container that ran for longer than this, e.g. until a power cut, was not in a crash loop. */
const maxCrashLoopRunMs = 10 * minuteMs;

const isApiServerPod = ({ id }: { readonly id: string }): boolean => id.startsWith('kube-system/kube-apiserver-');

export function isKubeletSteady({ facts }: NodeRecord, now: number): boolean {
  const kubelet = getLastValue(facts.services)?.find(({ id }) => id === 'kubelet');
  return kubelet?.state === 'Running' && kubelet.changedAt !== null && now - kubelet.changedAt > kubeletSettleMs;
}

/** Returns true if the last run failed early and this one has not clearly lasted longer. `now` is machine time. */
function isCrashing({ running, lastExit }: StaticPod, live: Container | undefined, now: number): boolean {
  const { code = 0, ranMs = 0 } = lastExit ?? {};
  if (code === 0 || ranMs > maxCrashLoopRunMs) return false;
  // Newer Talos versions end the ID with a prefix of the container's own ID.
  const hash = live?.id.split(':')[2] ?? '';
  if (!running?.container.includes(hash)) return true;
  return now - running.since < Math.max(kubeletSettleMs, 2 * ranMs);
}

/**
 * Returns null if nothing suggests a problem. The pod's readiness is of no use, because Talos 1.13 gives it no probes,
 * so it is "ready" whenever a process exists.
 */
export function detectApiServerProblem(
  node: NodeRecord,
  { containers, pods, failing }: ApiServerReadings,
  now: number,
): ApiServerProblem | null {
  const own = containers?.filter((container) => container.isInPod && isApiServerPod(container)) ?? [];
  const live = own.find(isContainerRunning);
  const pod = pods?.find(isApiServerPod);
  const isSteady = isKubeletSteady(node, now);
  const exitCode = pod?.lastExit?.code || null;
  if (containers && !live && (own.length > 0 || isSteady)) return { kind: 'stopped', exitCode };
  if (failing) return { kind: 'not serving', checks: failing };
  const isUnreported = pods !== null && isSteady && own.length > 1;
  const isRestarting = pod ? isCrashing(pod, live, now + node.clockDifferenceMs) : isUnreported;
  return isRestarting ? { kind: 'restarting', exitCode } : null;
}
