import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import packageJson from '../package.json' with { type: 'json' };

/**
 * `node scripts/check-release.ts`: installs and runs what `npm run release` has written, in each way that docs/install.md names.
 * It needs root, Debian, debootstrap and about 20 minutes, because the builds from a git URL install all packages each time.
 */

const release = resolve('dist/release');
const archive = join(release, `talos-tui-${packageJson.version}.tgz`);
const folder = mkdtempSync(join(tmpdir(), 'talos-tui-release-'));

/** npm 12 refuses more than older ones, e.g. packages from git. */
const npmVersions = ['11', '12'];

function run(program: string, words: readonly string[], cwd = folder): string {
  console.log(`$ ${program} ${words.join(' ')}`);
  return execFileSync(program, words, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}

function expectVersion(printed: string): void {
  const last = printed.trim().split('\n').at(-1);
  if (last !== packageJson.version) throw new Error(`it should print ${packageJson.version}, not ${last}`);
}

/** With npm, npx, pnpm and yarn, each in an empty folder. @param source - a tarball or a git URL @param options - npm's for it */
function checkPackageManagers(name: string, source: string, options: readonly string[] = []): void {
  const empty = (manager: string): string => {
    const path = join(folder, `${name}-${manager}`);
    mkdirSync(path);
    return path;
  };
  for (const npm of npmVersions) {
    const global = empty(`npm-${npm}`);
    const tools = ['--yes', `--package=npm@${npm}`];
    run('npx', [...tools, 'npm', 'install', '--global', '--prefix', global, ...options, source], global);
    expectVersion(run(join(global, 'bin/talos-tui'), ['--version']));
  }
  const npx = ['exec', '--yes', ...options, `--package=${source}`, '--', 'talos-tui', '--version'];
  expectVersion(run('npx', ['--yes', 'npm@12', ...npx], empty('npx')));
  for (const manager of ['pnpm', 'yarn']) {
    const path = empty(manager);
    run('npm', ['init', '--yes'], path);
    // pnpm builds a package from git only if this file says so.
    writeFileSync(join(path, 'pnpm-workspace.yaml'), `allowBuilds:\n  "talos-tui@${source}": true\n`);
    run('npx', ['--yes', manager, 'add', source], path);
    expectVersion(run(join(path, 'node_modules/.bin/talos-tui'), ['--version']));
  }
}

/** What the Homebrew formula does, step by step: Homebrew itself refuses to run as root. */
function checkFormula(): void {
  const formula = readFileSync(join(release, 'talos-tui.rb'), 'utf8');
  const [sum = ''] = run('sha256sum', [archive]).split(' ');
  if (!formula.includes(`sha256 "${sum}"`)) throw new Error('the formula has the checksum of another archive');
  run('tar', ['--extract', '--file', archive]);
  const source = join(folder, 'package');
  const packed = run('npm', ['pack', '--silent', '--ignore-scripts'], source).trim();
  const prefix = join(folder, 'libexec');
  run('npm', ['install', '--global', '--ignore-scripts', '--prefix', prefix, join(source, packed)]);
  if (!existsSync(join(source, 'dist/talos-tui.1'))) throw new Error('the archive has no man page');
  const program = join(prefix, 'bin/talos-tui');
  for (const shell of ['bash', 'zsh', 'fish']) {
    if (run(program, ['completion', shell]) === '') throw new Error(`no completion for ${shell}`);
  }
  if (!run(program, ['--demo', '--once']).includes('ryzen')) throw new Error('the practice cluster is not there');
}

/** The Debian package, and the executable alone in a folder, on a new Debian. */
function checkWithoutNode(): void {
  const root = join(folder, 'root');
  run('debootstrap', ['--variant=minbase', '--include=libatomic1', 'bookworm', root]);
  const deb = readdirSync(release).find((name) => name.endsWith('_amd64.deb')) ?? '';
  copyFileSync(join(release, deb), join(root, 'tmp', deb));
  run('chroot', [root, 'dpkg', '--install', join('/tmp', deb)]);
  expectVersion(run('chroot', [root, 'talos-tui', '--version']));
  run('chroot', [root, 'dpkg', '--purge', 'talos-tui']);
  if (existsSync(join(root, 'usr/bin/talos-tui'))) throw new Error('the Debian package left its program');
  mkdirSync(join(root, 'opt/alone'));
  copyFileSync(join(release, 'talos-tui-linux-x64'), join(root, 'opt/alone/talos-tui'));
  // The tests' files have the same paths inside and outside.
  mkdirSync(join(root, dirname(root)), { recursive: true });
  symlinkSync('/', join(root, root));
  const mounts = 'mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && exec "$@"';
  const vitest = [resolve('node_modules/.bin/vitest'), 'run', '--project', 'release'];
  console.log('$ vitest run --project release');
  // The mounts are gone with the last process in this namespace.
  execFileSync('unshare', ['--mount', 'sh', '-c', mounts, root, ...vitest], {
    stdio: 'inherit',
    env: {
      ...process.env,
      TMPDIR: join(root, 'tmp'),
      TALOS_TUI_COMMAND: `/usr/sbin/chroot ${root} /opt/alone/talos-tui`,
    },
  });
}

try {
  run('sha256sum', ['--check', 'SHA256SUMS'], release);
  checkPackageManagers('tarball', archive);
  checkFormula();
  checkWithoutNode();
  const repository = join(folder, 'repository.git');
  run('git', ['clone', '--quiet', '--bare', resolve('.'), repository]);
  const commit = run('git', ['rev-parse', 'HEAD'], repository).trim();
  checkPackageManagers('git', `git+file://${repository}#${commit}`, ['--allow-git=root']);
  console.log('All ways of installing work.');
} finally {
  rmSync(folder, { recursive: true, force: true });
}
