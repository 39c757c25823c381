import type { EtcdSummary } from './etcd.ts';
import { lastValue } from './loaded.ts';
import { type ApiServerProblem, type NodeRecord, roleOfNode } from './node.ts';

/** What is wrong with its API server, unless the machine is starting or going down: the stage says enough then. */
export const apiServerProblemOf = ({ apiServer, facts }: NodeRecord): ApiServerProblem | null =>
  (lastValue(facts.machineStatus)?.stage === 'running' && apiServer) || null;

/** E.g. "API server restarting" and "exit code 255". */
export function apiServerWords(problem: ApiServerProblem): readonly [short: string, details: string | null] {
  if (problem.kind === 'unread') return ['API server state unknown', problem.message];
  if (problem.kind === 'not serving') {
    const { checks } = problem;
    return [
      'API server not serving',
      checks.length === 0 ? null : `/readyz fails for ${checks.slice(0, 3).join(', ')}`,
    ];
  }
  const short = problem.kind === 'stopped' ? 'API server not running' : 'API server restarting';
  return [short, problem.exitCode === null ? null : `exit code ${problem.exitCode}`];
}

export const noApiServer = 'the Kubernetes API is down: no API server is serving';

/** Whether every control plane has an API server that is known not to serve. One that restarts may serve in between. */
export function isApiDown(nodes: readonly NodeRecord[], { memberCount }: EtcdSummary): boolean {
  const problems = nodes.filter((node) => roleOfNode(node) === 'controlplane').map(apiServerProblemOf);
  // With `--nodes`, there may be others.
  if (memberCount === null || problems.length < memberCount) return false;
  return problems.every((one) => one?.kind === 'stopped' || one?.kind === 'not serving');
}
