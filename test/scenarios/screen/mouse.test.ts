import { expect, it } from 'vitest';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { quit, whenHealthy } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { installPager } from '../../helpers/simulation/pager.ts';
import { expectRestored } from '../../helpers/terminal-state.ts';

const size = { columns: 150, rows: 30 };

function configure({ sandbox, practice, talosctl }: Lab, settings: object): void {
  sandbox.configure({
    talosconfig: practice.talosconfigPath,
    talosctl: { path: talosctl.path },
    ...settings,
  });
}

/** Clicks on the first place with this text. */
function click(terminal: Terminal, text: string): void {
  const row = terminal.picture().findIndex((line) => line.includes(text));
  const place = `${(terminal.picture()[row]?.indexOf(text) ?? 0) + 1};${row + 1}`;
  terminal.write(`\x1b[<0;${place}M\x1b[<0;${place}m`);
}

it('enables the mouse if set in config.json, and releases it for the pager and on exit', async () => {
  const lab = openLab();
  configure(lab, { mouse: true });
  installPager(lab.sandbox, () => 'PAGER');
  const terminal = lab.view({ ...size, environment: { PAGER: 'pager' } });
  await whenHealthy(terminal);
  await terminal.waitFor(() => terminal.mouse() === 'drag');
  click(terminal, 'm1mac');
  await terminal.waitFor(/^ ▸ m1mac/m);
  click(terminal, 'l log');
  await terminal.waitFor(/▸ m1mac · kubelet log · following/);
  terminal.write('p');
  await terminal.waitFor('PAGER');
  expect(terminal.mouse()).toBe('none');
  terminal.write('\r');
  await terminal.waitFor(() => terminal.mouse() === 'drag');
  // Without a shell that could stop it, the program continues at once.
  const before = terminal.raw().length;
  terminal.write('\x1a');
  await terminal.waitFor(() => /\x1b\[\?1000l.*\x1b\[\?1000h/s.test(terminal.raw().slice(before)));
  await terminal.waitFor(() => terminal.mouse() === 'drag');
  terminal.kill('SIGTERM');
  await terminal.waitForExit();
  expectRestored(terminal);
});

it('does not capture the mouse until it is enabled in the command palette', async () => {
  const terminal = openLab().view(size);
  await whenHealthy(terminal);
  expect(terminal.raw()).not.toContain('\x1b[?1000');
  terminal.write(':');
  await terminal.waitFor('Which action or page do you want?');
  terminal.write('mouse');
  await terminal.waitFor(/▸ .*turn the mouse on/);
  terminal.write('\r');
  await terminal.waitFor('mouse on; hold Shift to select text');
  await terminal.waitFor(() => terminal.mouse() === 'drag');
  await quit(terminal);
});
