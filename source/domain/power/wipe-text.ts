import { isSystemDiskWiped, type ResetTask } from './types.ts';

/** Returns null if the system disk is not touched. */
function describeSystemDiskWipe(task: ResetTask): string | null {
  if (task.wipeMode === 'user-disks') return null;
  if (isSystemDiskWiped(task)) return 'the whole system disk';
  return `${task.labels.join(' and ')} of the system disk`;
}

/** Lists everything that a reset wipes, e.g. "the whole system disk, /dev/sdb". */
export function describeWipeTargets(task: ResetTask): string {
  const disks = task.wipeMode === 'system-disk' ? [] : task.userDisks;
  return [describeSystemDiskWipe(task), ...disks].filter((part) => part !== null).join(', ') || 'nothing yet';
}
