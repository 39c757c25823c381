import type { FindingName } from '../../source/domain/cluster/status/finding-kinds.ts';
import type { ClusterProblem } from '../../source/domain/problems/problems.ts';

/** A problem whose texts are the name of its kind. */
export const problemOn = (node: string, name: FindingName, more: Partial<ClusterProblem> = {}): ClusterProblem => ({
  key: `${node} ${name}`,
  subject: { kind: 'node', address: node, name: node },
  severity: 'degraded',
  short: name,
  text: `${name}: its error`,
  finding: { name, key: name, node, severity: more.severity === 'unhealthy' ? 'bad' : 'warning', text: name, next: '' },
  since: null,
  evidence: [],
  remedy: null,
  effects: [],
  reasons: [],
  takesDown: { apps: [], data: [] },
  excuse: null,
  ...more,
});
