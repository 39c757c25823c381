import { isIpAddress, toCanonicalHost } from '../../domain/address.ts';
import { rankAddresses } from '../../domain/choose-address.ts';
import type { Failure } from '../../domain/failure.ts';
import type { HealthReport, HealthStep } from '../../domain/health/types.ts';
import { buildAddressHints } from '../../domain/inventory.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { getNodeRole, type NodeRole } from '../../domain/node.ts';
import { classifyFailure, stripErrorPrefixes } from '../../talosctl/failures.ts';
import { createHealthProgressParser } from '../../talosctl/parse/health.ts';
import { quoteOutput } from '../../talosctl/parse/not-understood.ts';
import type { StreamResult } from '../../talosctl/runner.ts';
import type { Channel } from '../channel.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import type { Result } from './survey-store.ts';

interface Machine {
  readonly role: NodeRole | null;
  readonly address: string | undefined;
}

/** Uses the discovery members, which talosctl compares etcd and Kubernetes with, or else the known nodes. */
function listHealthTargets(state: ClusterState): readonly Machine[] {
  const members = getLastValue(state.members) ?? [];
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

/** If any machine is unknown, none are passed. talosctl then uses discovery, and it rejects non-addresses anyway. */
function machineFlags(state: ClusterState): readonly string[] {
  const machines = listHealthTargets(state);
  const isKnown = machines.every(({ role, address }) => role !== null && address && isIpAddress(address));
  if (!isKnown || machines.length === 0) return [];
  const ofRole = (wanted: NodeRole): string =>
    machines.flatMap(({ role, address }) => (role === wanted && address ? [address] : [])).join();
  const [controlPlanes, workers] = [ofRole('controlplane'), ofRole('worker')];
  return [
    ...(controlPlanes ? ['--control-plane-nodes', controlPlanes] : []),
    ...(workers ? ['--worker-nodes', workers] : []),
  ];
}

/** The command checks the whole cluster through one control plane. */
export function healthCommand(state: ClusterState): readonly string[] {
  return ['health', '--wait-timeout', '60s', ...machineFlags(state)];
}

/** talosctl itself stops after 60 s, so this only applies if it hangs. */
const timeLimitMs = 75_000;

/**
 * While a node is cordoned, the last step never passes and talosctl waits until its timeout. Cordons are detected in
 * another way (docs/dev/talos.md, "Health").
 */
function waitsForSchedulable(steps: readonly HealthStep[]): boolean {
  const last = steps.at(-1);
  const isLast = last?.state === 'waiting' && last.message !== null && last.name.includes('schedulable');
  return isLast && steps.slice(0, -1).every(({ state }) => state === 'passed');
}

/** Returns talosctl's final message without its prefix, or null if there is none. */
function getLastErrorLine(stderr: string): string | null {
  const line = stderr.split('\n').findLast((one) => one.trim() !== '');
  return line === undefined ? null : line.replace(/^healthcheck error: /, '');
}

/** Builds the result of a run that ended by itself. */
function concludeHealth(steps: readonly HealthStep[], end: StreamResult): Result<HealthReport> {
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
  readonly follow: Channel['follow'];
  readonly node: string;
  readonly command: readonly string[];
  readonly signal: AbortSignal;
  /** This is called whenever a step is reported. */
  readonly onProgress: (report: HealthReport) => void;
}

/** Runs `talosctl health`. Any output after the signal aborts is ignored. */
export async function runHealth(options: HealthRunOptions): Promise<Result<HealthReport>> {
  const { follow, node, command, signal, onProgress } = options;
  const progress = createHealthProgressParser();
  const enough = new AbortController();
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeLimitMs);
  const end = await follow([node], {
    command,
    signal: AbortSignal.any([signal, enough.signal, late.signal]),
    onBytes: () => {},
    onErrors(text) {
      progress.push(text);
      const steps = progress.steps();
      if (waitsForSchedulable(steps)) enough.abort();
      else onProgress({ steps, isOver: false, problem: null });
    },
  });
  clearTimeout(timer);
  const steps = progress.steps();
  if (enough.signal.aborted) return { value: { steps, isOver: true, problem: null } };
  if (!late.signal.aborted) return concludeHealth(steps, end);
  const problem = `no response within ${timeLimitMs / 1000} s`;
  if (steps.length === 0) return { problem: { kind: 'timeout', message: problem, hint: null } };
  return { value: { steps, isOver: true, problem } };
}
