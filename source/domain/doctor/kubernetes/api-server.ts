import { withDetails } from '../../base/sentence.ts';
import { describeApiServerProblem, getApiServerProblem } from '../../cluster/nodes/api-server.ts';
import { apiServerFindingKey } from '../../cluster/status/health.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { createCheck, type DoctorCheck } from '../finding.ts';
import { admitNoCause } from '../remedies/error-cures.ts';

/** Reports an API server problem that the live view has detected. Returns no check if there is none. */
export function checkApiServer({ node }: Pick<DiagnosedNode, 'node'>): readonly DoctorCheck[] {
  const problem = getApiServerProblem(node);
  if (problem === null) return [];
  if (problem.kind === 'unread') {
    const error = { kind: 'other', message: problem.message, hint: null } as const;
    return [createCheck('API server', 'containers -k', null, { state: 'not read', error })];
  }
  const finding = {
    name: 'static-pods',
    key: apiServerFindingKey,
    node: node.address,
    severity: 'bad',
    text: withDetails(...describeApiServerProblem(problem)),
    ...admitNoCause('Check etcd and the memory of the node.'),
  } as const;
  return [createCheck('API server', 'containers -k', finding)];
}
