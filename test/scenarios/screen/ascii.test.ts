import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { runProgram } from '../../helpers/program.ts';

it('draws in ASCII without a UTF-8 locale, and leaves a pipe as it is', async () => {
  const lab = openLab();
  const terminal = lab.view({ environment: { LANG: 'C' } });
  await terminal.waitFor(/> ryzen .*\* healthy[\s\S]*Enter open/);
  terminal.write('q');
  await terminal.waitForExit();
  expect(terminal.raw().match(/\P{ASCII}/gu)).toBeNull();
  expect((await runProgram(lab.sandbox, ['--once'], { LANG: 'C' })).stdout).toContain('● healthy');
});
