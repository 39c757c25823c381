import { afterEach, describe, expect, it } from 'vitest';
import { closeAllTerminals, openTerminal, type Terminal } from '../../helpers/pty.ts';

afterEach(closeAllTerminals);

async function start(): Promise<Terminal> {
  const terminal = openTerminal({ args: ['dist/test/plain-program.js'], rows: 60 });
  await terminal.waitFor('ready 1');
  return terminal;
}

describe('plain-text prompts on a real terminal', () => {
  it('accept a line typed after the prompt, and write no escape sequences', async () => {
    const terminal = await start();
    terminal.write('intel\r');
    await terminal.waitFor('answered 1: typed');
    expect(terminal.raw()).not.toContain('\x1b');
  });

  it('discard text typed before the prompt, so Enter does not submit it', async () => {
    const terminal = await start();
    terminal.write('intel');
    await terminal.waitFor((one) => one.text().endsWith('intel'));
    terminal.kill('SIGUSR2');
    await terminal.waitFor('ready 2');
    expect(terminal.text()).toContain('Dropped what you typed before the question');
    terminal.write('\r');
    await terminal.waitFor('it stands');
    expect(terminal.text()).not.toContain('answered');
  });

  it('discard pasted lines, even though the terminal delivers them one by one', async () => {
    const terminal = await start();
    terminal.write('intel\rintel\r1\r');
    await terminal.waitFor('3 lines came at once and were dropped');
    expect(terminal.text()).not.toContain('answered');
  });

  it('exit at end of input', async () => {
    const terminal = await start();
    terminal.write('\x04');
    expect(await terminal.waitForExit()).toMatchObject({ exitCode: 3 });
    expect(terminal.text()).toContain('end of input');
  });
});
