import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  practiceFolderPrefix,
  removeStalePracticeFolders,
} from '../../../source/simulator/practice/practice-folder.ts';

it('removes only the practice folders of processes that have exited', () => {
  const parent = mkdtempSync(join(tmpdir(), 'talos-tui-test-'));
  const make = (name: string) => {
    const folder = join(parent, name);
    mkdirSync(folder);
    return folder;
  };
  const dead = make('talos-tui-practice-999999999-abc');
  const alive = [make(`${practiceFolderPrefix}abc`), make('talos-tui-practice-1-abc'), make('another-999999999-abc')];
  removeStalePracticeFolders(parent);
  expect(existsSync(dead)).toBe(false);
  expect(alive.map((folder) => existsSync(folder))).toEqual([true, true, true]);
});
