import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import packageJson from '../package.json' with { type: 'json' };
import { makeDebianPackage } from './release/debian.ts';
import { formulaFor } from './release/homebrew.ts';

/**
 * `node scripts/release.ts [URL [BUILT]]` writes all files of a release to dist/release. URL is the folder where they will be published; the
 * Homebrew formula needs it. Without one, the formula installs from dist/release, to try it.
 * BUILT is a folder with the executables of all three platforms, and LICENSE-node.txt. Without it, those for Linux are built here.
 */

const built = process.argv[3];
const linuxPlatforms = ['linux-x64', 'linux-arm64'];
const platforms = built ? [...linuxPlatforms, 'darwin-arm64'] : linuxPlatforms;
const folder = resolve('dist/release');
const base = process.argv[2] ?? pathToFileURL(folder).href;

const sha256 = (name: string): string =>
  createHash('sha256')
    .update(readFileSync(join(folder, name)))
    .digest('hex');

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
const pack = ['pack', '--silent', '--pack-destination', folder];
const archive = execFileSync('npm', pack, { encoding: 'utf8' }).trim().split('\n').at(-1) ?? '';
if (built) copyFileSync(join(built, 'LICENSE-node.txt'), 'dist/LICENSE-node.txt');
else execFileSync(process.execPath, ['scripts/build-executable.ts', ...platforms], { stdio: 'inherit' });
const names = platforms.flatMap((platform) => {
  const executable = `talos-tui-${platform}`;
  const file = join(folder, executable);
  copyFileSync(join(built ?? 'dist', executable), file);
  // A workflow's artifacts lose their mode.
  chmodSync(file, 0o755);
  const debian = linuxPlatforms.includes(platform) ? [makeDebianPackage(packageJson, platform, file, folder)] : [];
  return [executable, ...debian];
});
const url = `${base.replace(/\/$/, '')}/${archive}`;
writeFileSync(join(folder, 'talos-tui.rb'), formulaFor(packageJson, url, sha256(archive)));
const sums = [archive, ...names, 'talos-tui.rb'].map((name) => `${sha256(name)}  ${name}\n`);
writeFileSync(join(folder, 'SHA256SUMS'), sums.join(''));
console.log(`${folder}\n${sums.join('')}`);
