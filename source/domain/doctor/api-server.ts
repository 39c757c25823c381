import { apiServerProblemOf, apiServerWords } from '../api-server.ts';
import type { DoctorCheck } from './finding.ts';
import type { Patient } from './patient.ts';

/** The same as for its pod, of which this says more. */
export const apiServerKey = 'static-pod:kube-apiserver';

/** What the live view knows to be wrong with the API server of a control plane; none if it knows of nothing. */
export function apiServerCheck({ node }: Pick<Patient, 'node'>): readonly DoctorCheck[] {
  const problem = apiServerProblemOf(node);
  if (problem === null) return [];
  const check = { name: 'API server', command: 'containers -k', fine: null };
  if (problem.kind === 'unread') {
    const error = { kind: 'other', message: problem.message, hint: null } as const;
    return [{ ...check, state: 'not read', error, findings: [] }];
  }
  const finding = {
    name: 'static-pods',
    key: apiServerKey,
    node: node.address,
    gravity: 'bad',
    text: apiServerWords(problem).filter(Boolean).join(': '),
    next: 'Check the kube-apiserver log, and undo the last change to its configuration.',
    opens: { tab: 'containers' },
  } as const;
  return [{ ...check, state: 'read', error: null, findings: [finding] }];
}
