import { type Reset, wipesTalos } from './types.ts';

/** Returns null if the system disk is not touched. */
function systemDisk(task: Reset): string | null {
  if (task.wipeMode === 'user-disks') return null;
  if (wipesTalos(task)) return 'the whole system disk';
  return `${task.labels.join(' and ')} of the system disk`;
}

/** Lists everything that a reset wipes, e.g. "the whole system disk, /dev/sdb". */
export function wipedText(task: Reset): string {
  const disks = task.wipeMode === 'system-disk' ? [] : task.userDisks;
  return [systemDisk(task), ...disks].filter((part) => part !== null).join(', ') || 'nothing yet';
}
