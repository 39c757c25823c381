import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { watchFolder } from '../../source/folder/list-files.ts';

let top = '';
let end = (): void => {};
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'watch-'));
  mkdirSync(join(top, 'infrastructure/talos/nodes'), { recursive: true });
});
afterEach(() => {
  end();
  rmSync(top, { recursive: true });
});

it('watchFolder reports a burst of changes once, even when the folder is replaced', async () => {
  const folder = join(top, 'infrastructure/talos');
  /** Whether the folder was there, at each call. */
  const reported: boolean[] = [];
  end = watchFolder(folder, () => void reported.push(existsSync(folder)));
  // It begins a moment after it was asked for.
  const first = (): boolean => {
    if (reported.length === 0) writeFileSync(join(folder, 'nodes/ryzen.yaml'), 'a');
    return reported.length > 0;
  };
  await vi.waitUntil(first, { interval: 700, timeout: 60_000 });

  renameSync(join(top, 'infrastructure'), join(top, 'gone'));
  await vi.waitUntil(() => reported.at(-1) === false, 10_000);
  reported.length = 0;
  mkdirSync(join(folder, 'nodes'), { recursive: true });
  for (const name of ['ryzen', 'intel', 'm1mac']) writeFileSync(join(folder, `nodes/${name}.yaml`), 'b');
  await vi.waitUntil(() => reported.length > 0, 10_000);
  expect(reported).toEqual([true]);

  writeFileSync(join(folder, 'nodes/ryzen.yaml'), 'c');
  await vi.waitUntil(() => reported.length > 1, 10_000);
});
