import { closeSync, openSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Memory-backed folders come first, so that secrets stay off the disk if possible. */
export function listTempFolders(): readonly string[] {
  const runtime = process.env.XDG_RUNTIME_DIR;
  return [...(runtime && path.isAbsolute(runtime) ? [runtime] : []), '/dev/shm', tmpdir()];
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
  for (const folder of listTempFolders()) {
    try {
      return openUnlinkedFile(folder);
    } catch {
      // The folder does not exist, or belongs to another user.
    }
  }
  return null;
}
