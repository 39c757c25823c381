import { talosTuiLine } from '../command-line.ts';
import { getLoadError, lastValue } from '../loaded.ts';
import { listed } from '../words.ts';
import { finding } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { RuleResult } from './policy.ts';
import type { ApiServer } from './survey.ts';

export const lastApiServerKey = 'last-api-server';

export interface StoppingServer {
  readonly address: string;
  readonly name: string;
  /** These are the addresses of the control planes that are shut down or wiped before this one. */
  readonly gone: readonly string[];
}

const isOn = (server: ApiServer, { address, name }: StoppingServer): boolean =>
  server.address === address || server.name === name;

const listRemainingServers = (servers: readonly ApiServer[], node: StoppingServer): readonly ApiServer[] =>
  servers.filter((server) => !isOn(server, node) && !node.gone.includes(server.address ?? ''));

/** Returns e.g. "the API server of ryzen is not serving: its pod is not ready", or null if it is serving. */
export function apiServerProblemText({ name, state, reason }: ApiServer): string | null {
  if (state === 'serving') return null;
  return `the API server of ${name} ${state === 'down' ? 'is not serving' : 'may not be serving'}: ${reason}`;
}

/**
 * Explains why the Kubernetes API would stop with this node. Returns null if another server is serving, if this one is
 * already down, or if it is the only control plane, which the etcd check already warns about.
 */
export function lastApiServerText(servers: readonly ApiServer[], node: StoppingServer): string | null {
  const others = listRemainingServers(servers, node);
  const isDown = servers.some((server) => isOn(server, node) && server.state === 'down');
  if (isDown || others.length === 0 || others.some(({ state }) => state === 'serving')) return null;
  const names = listed(others.map(({ name }) => name));
  return others.every(({ state }) => state === 'down')
    ? `${node.name} has the last serving API server (down: ${names}), so the Kubernetes API would stop with it`
    : `${node.name} may have the last serving API server (down or unknown: ${names}), so the Kubernetes API may stop with it`;
}

/** If there are several API servers but only one is serving, returns its address. Otherwise returns null. */
export function onlyServingAddress({ survey }: PlanInput): string | null {
  const servers = lastValue(survey.cluster.apiServers) ?? [];
  const [first, ...others] = servers.filter(({ state }) => state === 'serving');
  return servers.length > 1 && others.length === 0 ? (first?.address ?? null) : null;
}

export const apiServersPassed = 'another API server keeps serving';

/** Every plan that stops an API server uses this check. */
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
      : `unknown whether an API server serves without ${node.name}: ${(getLoadError(apiServers) ?? input.trouble)?.message}`;
    const about = { address: node.address, key: lastApiServerKey };
    return reason === null ? [] : [finding('blocked', reason, remedy, about)];
  });
  const warnings = (servers ?? [])
    .filter((server) => nodes.some((node) => !node.gone.includes(server.address ?? '')))
    .flatMap((server) => apiServerProblemText(server) ?? [])
    .map((reason) => finding('warning', reason, null));
  return { findings: [...blockers, ...warnings], reading: null };
}
