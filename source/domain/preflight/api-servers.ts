import { talosTuiLine } from '../command-line.ts';
import { errorOf, lastValue } from '../loaded.ts';
import { listed } from '../words.ts';
import { finding } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { RuleResult } from './policy.ts';
import type { ApiServer } from './survey.ts';

/** The key of the blocker, by which it is overridden. */
export const lastApiServerKey = 'last-api-server';

/** A control plane whose API server stops. */
export interface StoppingServer {
  readonly address: string;
  readonly name: string;
  /** Addresses of the control planes that are shut down or wiped before it. */
  readonly gone: readonly string[];
}

const isOn = (server: ApiServer, { address, name }: StoppingServer): boolean =>
  server.address === address || server.name === name;

const othersOf = (servers: readonly ApiServer[], node: StoppingServer): readonly ApiServer[] =>
  servers.filter((server) => !isOn(server, node) && !node.gone.includes(server.address ?? ''));

/** E.g. "the API server of ryzen is not serving: its pod is not ready"; null if it serves. */
export function apiServerProblemText({ name, state, reason }: ApiServer): string | null {
  if (state === 'serving') return null;
  return `the API server of ${name} ${state === 'down' ? 'is not serving' : 'may not be serving'}: ${reason}`;
}

/**
 * Why Kubernetes would have no API without this node; null if another server is known to serve. A server that is down has
 * nothing to lose, and the etcd rule already warns about the only control plane.
 */
export function lastApiServerText(servers: readonly ApiServer[], node: StoppingServer): string | null {
  const others = othersOf(servers, node);
  const isDown = servers.some((server) => isOn(server, node) && server.state === 'down');
  if (isDown || others.length === 0 || others.some(({ state }) => state === 'serving')) return null;
  const names = listed(others.map(({ name }) => name));
  return others.every(({ state }) => state === 'down')
    ? `${node.name} has the last serving API server (down: ${names}), so the Kubernetes API would stop with it`
    : `${node.name} may have the last serving API server (down or unknown: ${names}), so the Kubernetes API may stop with it`;
}

/** The address of the only API server that serves, if there are others; otherwise null. */
export function onlyServingAddress({ survey }: PlanInput): string | null {
  const servers = lastValue(survey.cluster.apiServers) ?? [];
  const [first, ...others] = servers.filter(({ state }) => state === 'serving');
  return servers.length > 1 && others.length === 0 ? (first?.address ?? null) : null;
}

export const apiServersPassed = 'another API server keeps serving';

/** The same rule for every plan that stops an API server. */
export function checkApiServers(input: PlanInput, nodes: readonly StoppingServer[]): RuleResult {
  const { apiServers } = input.survey.cluster;
  if (nodes.length === 0) return { findings: [], reading: null };
  if (apiServers.status === 'loading' && input.trouble === null) {
    return { findings: [], reading: 'the API servers' };
  }
  const servers = apiServers.status === 'ok' ? apiServers.value : null;
  const remedy = `repair another API server first; to find the cause, run: ${talosTuiLine('doctor')}`;
  const blockers = nodes.flatMap((node) => {
    const reason = servers
      ? lastApiServerText(servers, node)
      : `unknown whether an API server serves without ${node.name}: ${(errorOf(apiServers) ?? input.trouble)?.message}`;
    const about = { address: node.address, key: lastApiServerKey };
    return reason === null ? [] : [finding('blocked', reason, remedy, about)];
  });
  const warnings = (servers ?? [])
    .filter((server) => nodes.some((node) => !node.gone.includes(server.address ?? '')))
    .flatMap((server) => apiServerProblemText(server) ?? [])
    .map((reason) => finding('warning', reason, null));
  return { findings: [...blockers, ...warnings], reading: null };
}
