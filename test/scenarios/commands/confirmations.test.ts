import { expect, it } from 'vitest';
import { pass } from '../../helpers/computer.ts';
import { openProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

it.each([
  ['convert', 'written: ', 0],
  ['no', 'Nothing was written.', 1],
])('convert drops a word that was typed ahead, and then takes "%s"', async (answer, result, exitCode) => {
  const terminal = openProgram(openSandbox(), ['convert', '--demo=1.14']);
  terminal.write('convert\r');
  await terminal.waitFor('Dropped "convert"');
  terminal.write(`${answer}\r`);
  await terminal.waitFor(result);
  expect(await terminal.waitForExit()).toMatchObject({ exitCode });
});

it.each([
  ['Y', 'Allowed. If', 0],
  ['never', 'Not allowed.', 1],
])('trust --folder takes "%s"', async (answer, result, exitCode) => {
  const sandbox = openSandbox();
  sandbox.put('work/own.json', { configDirectory: '.', configCommand: ['render', '{node}'], theme: 'AUTO' });
  const terminal = openProgram(sandbox, ['trust', '--config', 'own.json', '--folder', '.']);
  await terminal.waitFor('Type yes or no.');
  await pass(1000);
  terminal.write(`${answer}\r`);
  await terminal.waitFor(result);
  expect(await terminal.waitForExit()).toMatchObject({ exitCode });
});
