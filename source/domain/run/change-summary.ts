import { partNames } from '../upgrade-k8s/images.ts';
import { joinFirst } from '../words.ts';
import { upgradeIn } from './turn.ts';
import type { RunTask } from './types.ts';

const mostPlaces = 3;

/**
 * What a new machine config changes, for the audit log: its command does not say. It names no value, because values can be secrets.
 *
 * @param places - e.g. "machine.sysctls"
 */
export function summaryOfChange(task: RunTask, places: readonly string[]): string | undefined {
  if (task.kind !== 'apply') return undefined;
  const { part, to } = upgradeIn(task) ?? {};
  if (part) return `${partNames[part]} to ${to}`;
  if (places.length === 0) return undefined;
  return `changed ${joinFirst(places, mostPlaces)}`;
}
