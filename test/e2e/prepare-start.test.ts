import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';

const build = `
  import { writeFileSync } from 'node:fs';
  writeFileSync('dist/talos-tui.js', 'console.log("started"); process.stdin.resume();');
  writeFileSync('dist/manual.js', '');
  console.log('built');
`;

/** A checkout that has been built once. Its program runs until its input ends. */
async function openCheckout() {
  const cwd = mkdtempSync(join(tmpdir(), 'talos-tui-checkout-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  cpSync('bin', join(cwd, 'bin'), { recursive: true });
  mkdirSync(join(cwd, 'scripts'));
  writeFileSync(join(cwd, 'scripts/build.ts'), build);
  const prepare = async () =>
    (await execa(process.execPath, [resolve('scripts/prepare-start.ts')], { cwd, all: true })).all;
  expect(await prepare()).toContain('built');
  return {
    prepare,
    change: () => utimesSync(join(cwd, 'dist/manual.js'), 0, 0),
    removeProgram: () => rmSync(join(cwd, 'dist/talos-tui.js')),
    listMarks: () => readdirSync(join(cwd, 'dist/running')),
    async start() {
      const child = execa(process.execPath, ['bin/talos-tui.cjs'], {
        cwd,
        env: { XDG_CACHE_HOME: cwd },
        reject: false,
      });
      await once(child.stdout, 'data');
      return { child };
    },
  };
}

it('does not build when nothing has changed', async () => {
  expect(await (await openCheckout()).prepare()).toBe('');
});

it('builds again if another build has deleted the program', async () => {
  const { prepare, removeProgram } = await openCheckout();
  removeProgram();
  expect(await prepare()).toContain('built');
});

it('builds after a change only once the running program has ended, however it was started', async () => {
  const { prepare, change, start, listMarks } = await openCheckout();
  const { child } = await start();
  change();
  expect(await prepare()).toContain(`another talos-tui uses it (process ${child.pid})`);
  child.stdin.end();
  await child;
  expect(listMarks()).toEqual([]);
  expect(await prepare()).toContain('built');
});

it('builds after the program has been killed', async () => {
  const { prepare, change, start } = await openCheckout();
  const { child } = await start();
  change();
  child.kill('SIGKILL');
  await child;
  expect(await prepare()).toContain('built');
});
