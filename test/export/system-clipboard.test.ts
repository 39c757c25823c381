import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { copyWithProgram } from '../../source/export/system-clipboard.ts';
import { buildClipboardSequence } from '../../source/terminal/clipboard.ts';

it('copies with pbcopy in a local Terminal.app, and claims nothing if that is missing or remote', async () => {
  const PATH = mkdtempSync(`${tmpdir()}/clipboard-`);
  onTestFinished(() => rmSync(PATH, { recursive: true }));
  const environment = { PATH, TERM: 'xterm', TERM_PROGRAM: 'Apple_Terminal' };
  expect([await copyWithProgram('a', environment), buildClipboardSequence('a', environment).sequence]).toEqual([
    false,
    null,
  ]);
  writeFileSync(`${PATH}/pbcopy`, '#!/bin/sh\n/bin/cat > "$0.txt"', { mode: 0o755 });
  expect(await copyWithProgram('a → b', environment)).toBe(true);
  expect(await copyWithProgram('c', { ...environment, SSH_TTY: '/dev/pts/1' })).toBe(false);
  expect(readFileSync(`${PATH}/pbcopy.txt`, 'utf8')).toBe('a → b');
});
