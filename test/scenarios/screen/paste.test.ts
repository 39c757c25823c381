import { expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';

it('an unterminated bracketed paste does not swallow keys forever', async () => {
  const terminal = openLab().view();
  await terminal.waitFor('● healthy');
  terminal.write('\x1b[200~oops');
  const keys = setInterval(() => terminal.write('G'), 100);
  await terminal.waitFor('▸ m1mac');
  clearInterval(keys);
  terminal.write('q');
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
});
