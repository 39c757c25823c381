import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { withPrivateFolder } from '../../source/talosctl/private-file.ts';

let top = '';
const before = process.env.XDG_RUNTIME_DIR;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'runtime-'));
  process.env.XDG_RUNTIME_DIR = top;
});
afterEach(() => {
  if (before === undefined) delete process.env.XDG_RUNTIME_DIR;
  else process.env.XDG_RUNTIME_DIR = before;
  rmSync(top, { recursive: true });
});

describe('a private folder', () => {
  it('has mode 0700, and is removed afterwards, even after an error', async () => {
    const used = withPrivateFolder(async (folder) => {
      expect(folder.startsWith(top)).toBe(true);
      expect(statSync(folder).mode & 0o777).toBe(0o700);
      throw new Error('broken');
    });
    await expect(used).rejects.toThrow('broken');
    expect(readdirSync(top)).toEqual([]);
  });

  it('does not outlive a kill -9', async () => {
    const module = resolve('source/talosctl/private-file.ts');
    const text = `
      import { writeFileSync } from 'node:fs';
      import { withPrivateFolder } from ${JSON.stringify(module)};
      await withPrivateFolder(async (folder) => {
        writeFileSync(folder + '/node.yaml', 'secret');
        console.log(folder);
        await new Promise((done) => setTimeout(done, 60_000));
      });`;
    const child = spawn(process.execPath, ['--input-type=module', '-e', text], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [printed] = (await once(child.stdout, 'data')) as [Buffer];
    const folder = printed.toString().trim();
    expect(existsSync(join(folder, 'node.yaml'))).toBe(true);
    child.kill('SIGKILL');
    await expect.poll(() => existsSync(folder), { timeout: 60_000 }).toBe(false);
  });
});
