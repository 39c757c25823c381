import type { FailureKind } from '../../base/failure.ts';
import { getLastValue, type Loaded } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import type { EtcdSummary } from '../etcd/etcd.ts';
import { type ApiServerProblem, getNodeRole, type NodeRecord } from './node.ts';

/** Returns null while the machine is starting or going down, because its stage already explains that. */
export const getApiServerProblem = ({ apiServer, facts }: NodeRecord): ApiServerProblem | null =>
  (getLastValue(facts.machineStatus)?.stage === 'running' && apiServer) || null;

/** Returns a summary and details, e.g. "API server restarting" and "exit code 255". */
export function describeApiServerProblem(problem: ApiServerProblem): readonly [short: string, details: string | null] {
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

/**
 * Checks the last read of the Node objects. Many firewalls let only the Talos API through, so a timeout proves
 * nothing, and a refusal only counts if an earlier read succeeded.
 */
export const hasApiEndpointFailed = (list: Loaded<unknown>): boolean =>
  list.status === 'stale' && list.error.kind === 'refused';

const silenceKinds: readonly FailureKind[] = ['refused', 'timeout', 'unavailable', 'no-route', 'name'];

/** The Node objects were read before, but the last read got no response. That may be brief, or on our side. */
export const hasApiStoppedResponding = (list: Loaded<unknown>): boolean =>
  list.status === 'stale' && silenceKinds.includes(list.error.kind);

export const noApiServer = withDetails('the Kubernetes API is down', 'no API server is serving');

/** Returns true if every API server is stopped or not serving. One that keeps restarting may still serve at times. */
export function isKubernetesApiDown(nodes: readonly NodeRecord[], { memberCount }: EtcdSummary): boolean {
  const problems = nodes.filter((node) => getNodeRole(node) === 'controlplane').map(getApiServerProblem);
  // With `--nodes`, there may be control planes that are not in the list.
  if (memberCount === null || problems.length < memberCount) return false;
  return problems.every((problem) => problem?.kind === 'stopped' || problem?.kind === 'not serving');
}
