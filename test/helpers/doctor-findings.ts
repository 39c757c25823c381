import type { FindingIdentity, FindingSubject } from '../../source/domain/cluster/status/finding-subject.ts';
import { selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { type Case, doctorInput } from './doctor.ts';
import { readAt } from './nodes.ts';

export const minute = 60_000;
export const ago = (minutes: number): number => readAt - minutes * minute;
export const iso = (minutes: number): string => new Date(ago(minutes)).toISOString();
export const talos = (minutes: number, text: string): string => `user: warning: [${iso(minutes)}]: [talos] ${text}`;
/** Minutes ago, oldest first. */
export const every = (gap: number, count: number, last = 1): number[] =>
  Array.from({ length: count }, (_, index) => last + (count - 1 - index) * gap);

export function causesOf(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState).groups.map(({ cause }) => cause);
}

export function noticesOf(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState).notices.map(({ cause }) => cause);
}

const subjectKindsByPrefix: Readonly<Record<string, FindingSubject['kind']>> = {
  ...{ service: 'service', image: 'image', 'static-pod': 'static pod', pod: 'pod', condition: 'condition' },
  ...{ controller: 'controller', 'log-errors': 'log', full: 'mount', job: 'job' },
};

/** A key such as "service:kubelet", with the subject that the rules give such a finding. */
export function about(key: string): FindingIdentity {
  const [prefix = '', name = ''] = key.split(':');
  const kind = subjectKindsByPrefix[prefix];
  return kind ? { key, subject: { kind, name } as FindingSubject } : { key };
}
