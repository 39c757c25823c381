import { isIpAddress, toCanonicalHost } from '../../domain/base/address.ts';
import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { getLastList, getLastValue } from '../../domain/base/loaded.ts';
import { rankAddresses } from '../../domain/cluster/inventory/choose-address.ts';
import { buildAddressHints } from '../../domain/cluster/inventory/inventory.ts';
import { getNodeRole, type NodeRole } from '../../domain/cluster/nodes/node.ts';
import type { HealthReport, HealthStep } from '../../domain/health/types.ts';
import { healthArgs } from '../../domain/preflight/planned-commands.ts';
import { classifyFailure, stripErrorPrefixes } from '../../talosctl/failures.ts';
import { createHealthProgressParser } from '../../talosctl/parse/health.ts';
import { quoteOutput } from '../../talosctl/parse/quote-output.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import type { ClusterState } from '../cluster.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { selectNodes } from '../selectors.ts';

interface HealthTarget {
  readonly role: NodeRole | null;
  readonly address: string | undefined;
}

/** Prefers the discovery members, because talosctl checks etcd and Kubernetes against them. Else uses known nodes. */
function listHealthTargets(state: ClusterState): readonly HealthTarget[] {
  const members = getLastList(state.members);
  if (members.length > 0) {
    // etcd and Kubernetes do not know a machine by its virtual IP.
    const hints = buildAddressHints(selectNodes(state.nodes), {
      members,
      etcdMembers: getLastValue(state.etcdMembers),
    });
    return members.map(({ role, addresses }) => ({ role, address: rankAddresses(addresses, hints)[0] }));
  }
  return selectNodes(state.nodes).map((node) => ({
    role: getNodeRole(node),
    address: node.announced.addresses[0] ?? toCanonicalHost(node.address),
  }));
}

/** Passes no nodes if any role or IP address is unknown, as talosctl accepts only IPs. It then uses discovery. */
function buildNodeFlags(state: ClusterState): readonly string[] {
  const machines = listHealthTargets(state);
  const isKnown = machines.every(({ role, address }) => role !== null && address && isIpAddress(address));
  if (!isKnown || machines.length === 0) return [];
  const joinAddresses = (requiredRole: NodeRole): string =>
    machines.flatMap(({ role, address }) => (role === requiredRole && address ? [address] : [])).join();
  const controlPlanes = joinAddresses('controlplane');
  const workers = joinAddresses('worker');
  return [
    ...(controlPlanes ? ['--control-plane-nodes', controlPlanes] : []),
    ...(workers ? ['--worker-nodes', workers] : []),
  ];
}

/** The command checks the whole cluster through one control plane. */
export function buildHealthCommand(state: ClusterState): readonly string[] {
  return [...healthArgs, ...buildNodeFlags(state)];
}

/** talosctl itself stops after 60 s, so this only applies if it hangs. */
const healthTimeoutMs = 75_000;

/**
 * While a node is cordoned, the last step never passes and talosctl waits until its timeout. Cordons are detected in
 * another way (docs/dev/talos.md, "Health").
 */
function isWaitingForSchedulable(steps: readonly HealthStep[]): boolean {
  const last = steps.at(-1);
  const isLast = last?.state === 'waiting' && last.message !== null && last.name.includes('schedulable');
  return isLast && steps.slice(0, -1).every(({ state }) => state === 'passed');
}

/** Returns talosctl's final message without its prefix, or null if there is none. */
function getLastErrorLine(stderr: string): string | null {
  const line = stderr.split('\n').findLast((logLine) => logLine.trim() !== '');
  return line === undefined ? null : line.replace(/^healthcheck error: /, '');
}

/** Builds the result of a run that ended by itself. */
function toHealthResult(steps: readonly HealthStep[], end: StreamResult): ReadResult<HealthReport> {
  const lastLine = getLastErrorLine(end.stderr);
  if (steps.length === 0 && end.exitCode !== 0) {
    return { problem: end.failure ?? (classifyFailure(lastLine ?? '') satisfies Failure) };
  }
  if (steps.length === 0) {
    const message = `talosctl health listed no checks${lastLine === null ? '' : `; it printed ${quoteOutput(lastLine)}`}`;
    return { problem: { kind: 'parse', message, hint: null } };
  }
  const isWaiting = steps.some(({ state }) => state === 'waiting');
  const failure = lastLine === null ? null : classifyFailure(lastLine);
  if (isWaiting && end.exitCode !== null && failure?.kind === 'timeout' && !failure.connection) {
    const failed = steps.map((step) => (step.state === 'waiting' ? { ...step, state: 'failed' as const } : step));
    return { value: { steps: failed, isOver: true, problem: null } };
  }
  const ending = end.failure?.message ?? stripErrorPrefixes(lastLine ?? '');
  return { value: { steps, isOver: true, problem: end.exitCode === 0 ? null : ending } };
}

interface HealthRunOptions {
  readonly follow: FailoverChannel['follow'];
  readonly node: string;
  readonly command: readonly string[];
  readonly signal: AbortSignal;
  readonly onProgress: (report: HealthReport) => void;
}

/** Runs `talosctl health`. Any output after the signal aborts is ignored. */
export async function runTalosctlHealth(options: HealthRunOptions): Promise<ReadResult<HealthReport>> {
  const { follow, node, command, signal, onProgress } = options;
  const progress = createHealthProgressParser();
  const finishedEarly = new AbortController();
  const timedOut = new AbortController();
  const timer = setTimeout(() => timedOut.abort(), healthTimeoutMs);
  const end = await follow([node], {
    command,
    signal: AbortSignal.any([signal, finishedEarly.signal, timedOut.signal]),
    onBytes: () => {},
    onErrors(text) {
      progress.push(text);
      const steps = progress.steps();
      if (isWaitingForSchedulable(steps)) finishedEarly.abort();
      else onProgress({ steps, isOver: false, problem: null });
    },
  });
  clearTimeout(timer);
  const steps = progress.steps();
  if (finishedEarly.signal.aborted) return { value: { steps, isOver: true, problem: null } };
  if (!timedOut.signal.aborted) return toHealthResult(steps, end);
  const problem = `no response within ${healthTimeoutMs / 1000} s`;
  if (steps.length === 0) return { problem: { kind: 'timeout', message: problem, hint: null } };
  return { value: { steps, isOver: true, problem } };
}
