import type { Process } from '../../domain/tabs/processes.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { parseHumanSize } from './etcd.ts';
import type { TalosctlRow } from './table.ts';

export function parseProcessRow(row: TalosctlRow): Process | null {
  const pid = Number(row.PID);
  const threads = Number(row.THREADS);
  const cpuSeconds = Number(row['CPU-TIME']);
  if (!Number.isInteger(pid) || pid <= 0 || Number.isNaN(threads) || Number.isNaN(cpuSeconds)) return null;
  const label = sanitizeLine(row.LABEL ?? '');
  return {
    pid,
    state: sanitizeLine(row.STATE ?? ''),
    threads,
    cpuSeconds,
    virtualBytes: parseHumanSize(row.VIRTMEM ?? ''),
    residentBytes: parseHumanSize(row.RESMEM ?? ''),
    label: label === '' ? null : label,
    command: sanitizeLine(row.COMMAND ?? ''),
  };
}

/**
 * The parent is the fourth field of /proc/PID/stat. The name in parentheses before it may contain anything, even
 * parentheses and spaces (proc(5)). Returns null for an invalid line or a process without a parent.
 */
export function parseParentPid(stat: string): number | null {
  const [, , parent] = stat.slice(stat.lastIndexOf(')')).split(' ');
  return parent !== undefined && /^[1-9]\d{0,9}$/.test(parent) ? Number(parent) : null;
}
