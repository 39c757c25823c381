import { partNames } from '../upgrade-k8s/images.ts';
import { joinFirst } from '../words.ts';
import { upgradeIn } from './turn.ts';
import type { RunTask } from './types.ts';

const maxListedPaths = 3;

/**
 * Lists the changed paths, e.g. "machine.sysctls", for the audit log, as the command does not show them. Values are
 * never included because they can be secrets.
 */
export function summaryOfChange(task: RunTask, places: readonly string[]): string | undefined {
  if (task.kind !== 'apply') return undefined;
  const { part, to } = upgradeIn(task) ?? {};
  if (part) return `${partNames[part]} to ${to}`;
  if (places.length === 0) return undefined;
  return `changed ${joinFirst(places, maxListedPaths)}`;
}
