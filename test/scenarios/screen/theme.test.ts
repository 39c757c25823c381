import { expect, it } from 'vitest';
import { backgroundColourQuery } from '../../../source/terminal/queries.ts';
import { palettesByContrast } from '../../../source/terminal/theme.ts';
import { inSource } from '../../helpers/in-source.ts';
import { openLab } from '../../helpers/lab.ts';
import { quit, whenHealthy } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

const size = { columns: 150, rows: 30 };

/** The colour of the health of a node that is not selected. */
function healthColour(terminal: Terminal): number | null {
  const row = terminal.picture().findIndex((line) => line.includes('m1mac'));
  const column = terminal.picture()[row]?.indexOf('●') ?? 0;
  return terminal.cell(column, row)?.foreground ?? null;
}

it("adapts to the terminal's background colour, even if the reply is late or split", async () => {
  const terminal = openLab().view(size);
  await whenHealthy(terminal);
  // The terminal of the tests does not answer this question: until then, its own colours are used.
  await terminal.waitFor(() => terminal.raw().includes(backgroundColourQuery));
  expect(healthColour(terminal)).toBe(2);
  terminal.write('\x1b]11;rgb:fdfd/f6');
  terminal.write('f6/e3e3\x1b\\');
  await terminal.waitFor(() => healthColour(terminal) === palettesByContrast.normal.light.green);
  // No letter of the answer was a key.
  expect(terminal.text()).not.toContain(inSource('does nothing here'));
  expect(terminal.screen().at(-1)).toMatch(/↵ open .*q quit/);
  expect(terminal.text()).toMatch(/^ ▸ ryzen/m);
  await quit(terminal);
});

it('uses the theme from config.json', async () => {
  const { sandbox, practice, talosctl, view } = openLab();
  const settings = { talosconfig: practice.talosconfigPath, talosctl: { path: talosctl.path } };
  sandbox.configure({ ...settings, theme: 'dark' });
  const terminal = view(size);
  await whenHealthy(terminal);
  expect(healthColour(terminal)).toBe(palettesByContrast.normal.dark.green);
  await quit(terminal);
});
