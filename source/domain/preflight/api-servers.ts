import { lookWithTalosTui } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { getLastList, getLoadError } from '../base/loaded.ts';
import { makeFinding, makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { RuleResult } from './policy.ts';
import type { ApiServerStatus } from './survey.ts';

export const lastApiServerBlockerKey = 'last-api-server';

export interface StoppingControlPlane {
  readonly address: string;
  readonly name: string;
  /** The addresses of the control planes that are shut down or wiped before this one. */
  readonly gone: readonly string[];
}

const isServerOnNode = (server: ApiServerStatus, { address, name }: StoppingControlPlane): boolean =>
  server.address === address || server.name === name;

const listRemainingServers = (
  servers: readonly ApiServerStatus[],
  node: StoppingControlPlane,
): readonly ApiServerStatus[] =>
  servers.filter((server) => !isServerOnNode(server, node) && !node.gone.includes(server.address ?? ''));

/** Returns e.g. "the API server of ryzen is not serving: its pod is not ready", or null if it is serving. */
export function formatApiServerProblem({ name, state, reason }: ApiServerStatus): string | null {
  if (state === 'serving') return null;
  return `the API server of ${name} ${state === 'down' ? 'is not serving' : 'may not be serving'}: ${reason}`;
}

/**
 * Explains why the Kubernetes API would stop with this node. Returns null if another server is serving, if this one is
 * already down, or if it is the only control plane, which the etcd check already warns about.
 */
export function findLastApiServerBlocker(
  servers: readonly ApiServerStatus[],
  node: StoppingControlPlane,
): string | null {
  const others = listRemainingServers(servers, node);
  const isDown = servers.some((server) => isServerOnNode(server, node) && server.state === 'down');
  if (isDown || others.length === 0 || others.some(({ state }) => state === 'serving')) return null;
  const names = formatNameList(others.map(({ name }) => name));
  return others.every(({ state }) => state === 'down')
    ? `${node.name} has the last serving API server (down: ${names}), so the Kubernetes API would stop with it`
    : `${node.name} may have the last serving API server (down or unknown: ${names}), so the Kubernetes API may stop with it`;
}

/** If there are several API servers but only one is serving, returns its address. Otherwise returns null. */
export function findSoleServingAddress({ survey }: PlanInput): string | null {
  const servers = getLastList(survey.cluster.apiServers);
  const [first, ...others] = servers.filter(({ state }) => state === 'serving');
  return servers.length > 1 && others.length === 0 ? (first?.address ?? null) : null;
}

export const apiServersPassedText = 'another API server keeps serving';

/** Every plan that stops an API server uses this check. */
export function checkApiServers(input: PlanInput, nodes: readonly StoppingControlPlane[]): RuleResult {
  const { apiServers } = input.survey.cluster;
  if (nodes.length === 0) return { findings: [], reading: null };
  if (apiServers.status === 'loading' && input.accessFailure === null) {
    return { findings: [], reading: 'the API servers' };
  }
  const servers = apiServers.status === 'ok' ? apiServers.value : null;
  const remedy = `repair another API server first; to find the cause, run: ${input.advise(lookWithTalosTui('doctor'))}`;
  const blockers = nodes.flatMap((node) => {
    const reason = servers
      ? findLastApiServerBlocker(servers, node)
      : `unknown whether an API server serves without ${node.name}: ${(getLoadError(apiServers) ?? input.accessFailure)?.message}`;
    const about = { address: node.address, key: lastApiServerBlockerKey };
    return reason === null ? [] : [makeFinding('blocked', reason, remedy, about)];
  });
  const warnings = (servers ?? [])
    .filter((server) => nodes.some((node) => !node.gone.includes(server.address ?? '')))
    .flatMap((server) => {
      const reason = formatApiServerProblem(server);
      return reason === null ? [] : makeWarning(`${server.state}/${server.name}`, reason, null);
    });
  return { findings: [...blockers, ...warnings], reading: null };
}
