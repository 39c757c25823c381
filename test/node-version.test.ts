import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';

describe('the Node.js version check', () => {
  const checkPath = resolve('bin/check-node.cjs');
  const words = /^talos-tui needs Node\.js 22 or newer; this is v20\.20\.0 \(.+\)\.\nInstall a newer Node\.js/;

  it('prints the required version on an old Node.js, before loading any newer code', () => {
    const script = `
      Object.defineProperty(process, 'version', { value: 'v20.20.0' });
      Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.20.0' } });
      require(${JSON.stringify(resolve('bin/talos-tui.cjs'))});`;
    const { status, stdout, stderr } = spawnSync(process.execPath, ['-e', script], { encoding: 'utf8' });
    expect({ status, stdout }).toEqual({ status: 64, stdout: '' });
    expect(stderr).toMatch(words);
  });

  const old = oldNode();
  it.runIf(old)('runs on the old Node.js installed on this machine', () => {
    const { status, stderr } = spawnSync(old ?? '', [checkPath], { encoding: 'utf8' });
    expect(status).toBe(64);
    expect(stderr).toMatch(/^talos-tui needs Node\.js 22 or newer; this is v\d+\./);
  });

  it('passes silently on the current Node.js', () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [checkPath], { encoding: 'utf8' });
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '', stderr: '' });
  });
});

describe('the libatomic check', () => {
  const runWithNode = (body: string) =>
    spawnSync('sh', ['-c', `node() { ${body}; }; . scripts/check-libatomic.sh`], { encoding: 'utf8' });

  it('says what to install', () => {
    const error = 'node: error while loading shared libraries: libatomic.so.1: cannot open shared object file';
    const stderr = expect.stringContaining('apt install libatomic1');
    expect(runWithNode(`echo '${error}' >&2; return 127`)).toMatchObject({ status: 1, stderr });
  });

  it('is silent if Node.js starts', () => {
    expect(runWithNode('echo v26.10.0')).toMatchObject({ status: 0, stdout: '', stderr: '' });
  });

  it("comes before any script that starts the project's Node.js (see docs/dev/release.md)", () => {
    const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
    const names = Object.keys(packages).filter((name) => packages[name].hasInstallScript && !packages[name].optional);
    expect(names).toEqual(['node_modules/node']);
  });
});

/** A Node older than 22 that the machine has outside of this project; null when it has none. */
function oldNode(): string | null {
  const folders = ['/usr/local/bin', '/usr/bin', '/bin', '/opt/homebrew/bin'];
  for (const folder of folders) {
    const node = join(folder, 'node');
    try {
      const version = execFileSync(node, ['--version'], { encoding: 'utf8', stdio: 'pipe' });
      if (Number.parseInt(version.slice(1), 10) < 22) return node;
    } catch {
      // There is none.
    }
  }
  return null;
}
