import { minute } from '../duration.ts';
import { lastValue } from '../loaded.ts';
import type { ApiServerProblem, NodeRecord } from '../node.ts';
import { type Container, isRunning, type StaticPod } from '../tabs/containers.ts';

/** What was read about the API server of a control plane; null for what could not be read. */
export interface ApiServerReadings {
  /** From containerd, so always current, but without times or exit codes. */
  readonly containers: readonly Container[] | null;
  /** From the kubelet, which needs an API server to authorize Talos: without one, this is empty or old. */
  readonly pods: readonly StaticPod[] | null;
  /** The checks of `/readyz` that fail; null if it is ready, or gave no response. */
  readonly failing: readonly string[] | null;
}

/** A kubelet has started its static pods and reported them by then, and an API server that cannot start has exited. */
const steadyMs = 2 * minute;
/** A container that ran for longer was no part of a crash loop, e.g. the one from before a power cut. */
const longRunMs = 10 * minute;

const isServer = ({ id }: { readonly id: string }): boolean => id.startsWith('kube-system/kube-apiserver-');

function isKubeletSteady({ facts }: NodeRecord, now: number): boolean {
  const kubelet = lastValue(facts.services)?.find(({ id }) => id === 'kubelet');
  return kubelet?.state === 'Running' && kubelet.changedAt !== null && now - kubelet.changedAt > steadyMs;
}

/** Whether it failed soon after a start, and has not clearly outlived that attempt. @param now - by the machine's clock */
function isCrashing({ running, lastExit }: StaticPod, live: Container | undefined, now: number): boolean {
  const { code = 0, ranMs = 0 } = lastExit ?? {};
  if (code === 0 || ranMs > longRunMs) return false;
  // Newer versions of Talos end the ID with the start of the container's own.
  const hash = live?.id.split(':')[2] ?? '';
  if (!running?.container.includes(hash)) return true;
  return now - running.since < Math.max(steadyMs, 2 * ranMs);
}

/**
 * What is wrong with the API server of a control plane; null if nothing suggests a problem. Talos 1.13 gives it no probes,
 * so its pod is "ready" whenever a process exists.
 */
export function apiServerProblem(
  node: NodeRecord,
  { containers, pods, failing }: ApiServerReadings,
  now: number,
): ApiServerProblem | null {
  const own = containers?.filter((one) => one.isInPod && isServer(one)) ?? [];
  const live = own.find(isRunning);
  const pod = pods?.find(isServer);
  const isSteady = isKubeletSteady(node, now);
  const exitCode = pod?.lastExit?.code || null;
  if (containers && !live && (own.length > 0 || isSteady)) return { kind: 'stopped', exitCode };
  if (failing) return { kind: 'not serving', checks: failing };
  const isUnreported = pods !== null && isSteady && own.length > 1;
  const isRestarting = pod ? isCrashing(pod, live, now + node.clockDifferenceMs) : isUnreported;
  return isRestarting ? { kind: 'restarting', exitCode } : null;
}
