import { existsSync, readFileSync, statfsSync } from 'node:fs';

const folder = '/dev/shm';
const minFreeBytes = 2 ** 30;

/** Returns a folder for temporary files that is in memory, if there is one. A container's is small, and runs no programs. */
export function findMemoryFolder(): string | null {
  const mounts = existsSync('/proc/mounts') ? readFileSync('/proc/mounts', 'utf8').split('\n') : [];
  const mount = mounts.findLast((line) => line.includes(` ${folder} tmpfs rw,`));
  if (!mount || mount.includes('noexec')) return null;
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize >= minFreeBytes ? folder : null;
}
