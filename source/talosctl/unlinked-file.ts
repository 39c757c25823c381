import { closeSync, openSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** These keep secrets off the disk. A Mac has none. */
export function listMemoryFolders(): readonly string[] {
  const runtime = process.env.XDG_RUNTIME_DIR;
  return [...(runtime && path.isAbsolute(runtime) ? [runtime] : []), '/dev/shm'];
}

function openUnlinkedFile(folder: string): number {
  const name = path.join(folder, `talos-tui-${process.pid}-${Math.random().toString(36).slice(2)}`);
  const descriptor = openSync(name, 'wx+', 0o600);
  try {
    unlinkSync(name);
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
  return descriptor;
}

/** Returns null if no folder is writable. */
export function tryOpenUnlinkedFile(): number | null {
  for (const folder of [...listMemoryFolders(), tmpdir()]) {
    try {
      return openUnlinkedFile(folder);
    } catch {
      // The folder does not exist, or belongs to another user.
    }
  }
  return null;
}
