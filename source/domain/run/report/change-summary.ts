import { joinFirst } from '../../base/count-text.ts';
import { kubernetesPartLabels } from '../../upgrade-k8s/images.ts';
import { getKubeUpgrade } from '../machine/transitions.ts';
import type { RunTask } from '../types.ts';

const maxListedPaths = 3;

/**
 * Lists the changed paths, e.g. "machine.sysctls", for the audit log, as the command does not show them. Values are
 * never included because they can be secrets.
 */
export function summarizeConfigChange(task: RunTask, paths: readonly string[]): string | undefined {
  if (task.kind !== 'apply') return undefined;
  const { part, to } = getKubeUpgrade(task) ?? {};
  if (part) return `${kubernetesPartLabels[part]} to ${to}`;
  if (paths.length === 0) return undefined;
  return `changed ${joinFirst(paths, maxListedPaths)}`;
}
