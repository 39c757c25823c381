import { describe, expect, it } from 'vitest';
import { backgroundColourQuery } from '../../../source/terminal/queries.ts';
import { displayWidth } from '../../../source/text/width.ts';
import { eventually } from '../../helpers/computer.ts';
import { openLab } from '../../helpers/lab.ts';
import { logPane, quit } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { waitForScreen } from '../../helpers/terminal-state.ts';
import { withoutOwnTitles } from '../../helpers/window-title.ts';

/** Select Graphic Rendition with a colour in it: 30–49 and 90–107. */
const colour = /\x1b\[(?:\d+;)*(?:3[0-9]|4[0-9]|9[0-7]|10[0-7])(?:;\d+)*m/;

const allHealthy = /ryzen .*● healthy[\s\S]*intel .*● healthy[\s\S]*m1mac .*● healthy/;

describe('the environment', () => {
  it('colours are on by default', async () => {
    const terminal = openLab().view();
    await waitForScreen(terminal, allHealthy);
    expect(terminal.raw()).toMatch(colour);
    await quit(terminal);
  });

  it('NO_COLOR=1 disables colour and keeps the selection visible', async () => {
    const terminal = openLab({ faults: ['node-down'] }).view({ environment: { NO_COLOR: '1' } });
    await waitForScreen(terminal, /▸ m1mac .*✖ not responding/);
    terminal.write('k');
    await terminal.waitFor(/^ ▸ intel/m);
    const row = terminal.screen().findIndex((line) => line.startsWith(' ▸ intel'));
    const inverse = [row - 1, row, row + 1].map((at) => terminal.cell(5, at)?.inverse);
    expect(inverse).toEqual([false, true, false]);
    terminal.write('/mac');
    await terminal.waitFor(/^ \/ mac▏$/m);
    expect(terminal.raw()).not.toMatch(colour);
    terminal.write('\x1b');
    await terminal.waitFor(/^ . ryzen/m);
    await quit(terminal);
  });

  it('CI=true still shows the full-screen UI', async () => {
    const terminal = openLab().view({ environment: { CI: 'true' } });
    await waitForScreen(terminal, allHealthy);
    expect(terminal.isAlternateScreen()).toBe(true);
    await quit(terminal);
  });

  it('an empty TERM does not cause a crash', async () => {
    const terminal = openLab().view({ environment: { TERM: '' } });
    await waitForScreen(terminal, allHealthy);
    await quit(terminal);
  });

  it('TERM=dumb gets the same plain output as a pipe', async () => {
    const terminal = openLab().view({ environment: { TERM: 'dumb' }, columns: 200 });
    expect(await terminal.waitForExit()).toEqual({ exitCode: 1, signal: 0 });
    expect(terminal.text()).toMatch(/^homelab · 3 nodes .*○ unknown\n\nNODE /);
    expect(terminal.text()).toContain('cannot read the Kubernetes API');
    expect(terminal.raw()).not.toContain('\x1b');
  });
});

/** The screen without what differs from program to program: the log's lines, what is measured, and the endpoint. */
function lasting(terminal: Terminal): readonly string[] {
  const screen = terminal.picture();
  const loads = screen[2]?.indexOf(' CPU');
  const card = screen.findIndex((line) => line.includes('─ worth a look '));
  const log = screen.findIndex((line) => line.includes(' log · following '));
  return screen.map((line, row) => {
    if (row > 2 && row < card) return line.slice(0, loads);
    if (row >= card && row < log) return `${line.search(/[│╮╯][│├╭╰]/)}`;
    if (row > log && row < screen.length - 1) return `${line.length}`;
    // How much of a flood came before the screen did.
    return line.replace(/via \S+ */, '').replace(/ log · following .*/, ' log · following');
  });
}

describe('resizing', () => {
  it('rapidly during a log flood ends with the same screen as a fresh start', async () => {
    const lab = openLab({ faults: ['log-flood:ryzen'] });
    const terminal = lab.view({ columns: 120, rows: 30 });
    await waitForScreen(terminal, allHealthy);
    await terminal.waitFor('Error syncing pod');
    for (let step = 0; step < 50; step++) {
      terminal.resize(60 + ((step * 37) % 141), 15 + ((step * 13) % 36));
    }
    terminal.resize(132, 34);
    const fresh = lab.view({ columns: 132, rows: 34 });
    await fresh.waitFor(allHealthy);
    await fresh.waitFor('Error syncing pod');
    await fresh.waitFor('etcd 3/3');
    await eventually(() => expect(lasting(terminal)).toEqual(lasting(fresh)));
    // Nor is there anything of another size in the log.
    for (const line of logPane(terminal)?.lines.slice(0, -1) ?? []) expect(line).toMatch(/^\d\d:\d\d:\d\d\S* E .*…$/);
    await quit(fresh);
    await quit(terminal);
  });

  it.each([
    [1, 1],
    [20, 3],
  ])('to %i×%i does not crash', async (columns, rows) => {
    const terminal = openLab().view({ columns: 100, rows: 30 });
    await waitForScreen(terminal, allHealthy);
    terminal.resize(columns, rows);
    terminal.write('j?j?');
    terminal.resize(100, 30);
    terminal.write('G');
    await terminal.waitFor(/^ ▸ m1mac .*● healthy/m);
    await quit(terminal);
  });
});

describe('hostile host names', () => {
  it('cannot inject escape sequences or overflow their column', async () => {
    const terminal = openLab({ faults: ['garbage'] }).view({ columns: 100, rows: 30 });
    const names = ['ryzen ryzen', 'intel intel', 'm1mac m1mac'];
    const healthy = new RegExp(names.map((name) => `${name} .*● healthy.*\n`).join('.{3}'));
    await waitForScreen(terminal, healthy);
    terminal.write('j\r');
    await terminal.waitFor(/^─ intel intel +▸1 overview/m);
    terminal.write('\x1b');
    await terminal.waitFor(/^ ▸ intel intel/m);
    await terminal.waitFor(healthy);
    const screen = terminal.screen();
    expect(screen[2]).toMatch(/^ {3}NODE/);
    const at = screen[2]?.indexOf('HEALTH') ?? -1;
    for (const [index, name] of names.entries()) {
      const row = screen[3 + index] ?? '';
      expect(row.slice(3, 3 + name.length)).toBe(name);
      expect(row.slice(at)).toMatch(/^● healthy /);
    }
    for (const line of screen) expect(displayWidth(line)).toBeLessThanOrEqual(100);
    // Neither a window title nor a hyperlink, a bell, a screen cleared by them, nor a turned direction.
    // The program’s own question and titles are the only ones.
    expect(terminal.raw()).not.toMatch(/owned|click/);
    expect(withoutOwnTitles(terminal.raw()).replace(backgroundColourQuery, '')).not.toMatch(
      /\x1b\]|[\x00\x07\u009b\u202e]/,
    );
    await quit(terminal);
  });
});
