'use strict';
// Turns on the compile cache of Node.js, so that the next start is faster. It covers only what is loaded afterwards,
// so start.cjs runs it before the bundle. The bundle has it too, for the executable.
const path = require('node:path');

try {
  const cacheHome = process.env.XDG_CACHE_HOME ?? '';
  const folder = path.isAbsolute(cacheHome) ? cacheHome : path.join(require('node:os').homedir(), '.cache');
  require('node:module').enableCompileCache(path.join(folder, 'talos-tui', 'compiled'));
} catch {
  // The user has no home directory, so nothing is cached.
}
