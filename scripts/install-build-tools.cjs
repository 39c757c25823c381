'use strict';
// For `npm install -g GIT_URL`. npm passes its -g on to the `npm install` in its clone of the repository. So that one installs
// nothing that the build needs, and links the clone to where the package belongs.
// The build after this needs a new shell (`npm run`): this one remembers the user's `node`, which may be too old for it.
const { execFileSync, spawnSync } = require('node:child_process');
const { existsSync, lstatSync, mkdirSync, rmSync } = require('node:fs');
const path = require('node:path');

const isGlobal = /^npm_config_(global|location|prefix|local_prefix)$/i;
const marker = 'TALOS_TUI_BUILD_TOOLS';

function install() {
  const kept = Object.entries(process.env).filter(([name]) => !isGlobal.test(name));
  const env = { ...Object.fromEntries(kept), [marker]: 'installing' };
  return spawnSync('npm', ['install', '--include=dev'], { stdio: 'inherit', env }).status ?? 1;
}

/** npm deletes its clone after the build. It puts the package into this folder, which it has made before. */
function replaceLinkToClone() {
  const folder = path.join(execFileSync('npm', ['root', '--global'], { encoding: 'utf8' }).trim(), 'talos-tui');
  if (!lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  rmSync(folder);
  mkdirSync(folder);
}

if (!existsSync('node_modules/esbuild')) {
  // The `npm install` runs this script again.
  process.exitCode = process.env[marker] === undefined ? install() : 1;
} else if (process.env.npm_config_global === 'true' && path.basename(process.cwd()).startsWith('git-clone')) {
  replaceLinkToClone();
}
