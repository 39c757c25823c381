// For `npm install -g GIT_URL`. npm passes its -g on to the `npm install` in its clone of the repository. So that one installs
// nothing that the build needs, and links the clone to where the package belongs.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';

const isGlobal = /^npm_config_(global|location|prefix|local_prefix)$/i;
const marker = 'TALOS_TUI_BUILD_TOOLS';

function install(): number {
  const kept = Object.entries(process.env).filter(([name]) => !isGlobal.test(name));
  const env = { ...Object.fromEntries(kept), [marker]: 'installing' };
  return spawnSync('npm', ['install', '--include=dev'], { stdio: 'inherit', env }).status ?? 1;
}

/** npm deletes its clone after the build. It puts the package into this folder, which it has made before. */
function replaceLinkToClone(): void {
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
