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
