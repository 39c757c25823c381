import { enableCompileCache } from 'node:module';
import { homedir } from 'node:os';
import path from 'node:path';
import type { ParsedArguments } from './arguments.ts';

/**
 * Has Node.js keep the compiled code of what is loaded from now on, so that the next start is faster. A screen changes
 * V8's flags (program/save-memory.ts), and V8 rejects code that was compiled with others, so it has its own folder.
 * Most commands keep theirs in another way (bin/plain-command.cjs), but those of the single executable do not.
 */
export function keepCompiledCode({ command, request, infoRequest }: ParsedArguments): void {
  const kind = infoRequest === null && command.draws?.(request) ? 'screen' : 'commands';
  try {
    const cacheHome = process.env.XDG_CACHE_HOME ?? '';
    const folder = path.isAbsolute(cacheHome) ? cacheHome : path.join(homedir(), '.cache');
    enableCompileCache(path.join(folder, 'talos-tui', 'compiled', kind));
  } catch {
    // The user has no home directory, so nothing is cached.
  }
}
