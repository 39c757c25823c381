import { describe, expect, it } from 'vitest';
import { displayWidth } from '../../../source/text/width.ts';
import { eventually, isRunning } from '../../helpers/computer.ts';
import { inSource } from '../../helpers/in-source.ts';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { logPane, quit, selectedNode, whenLogShown } from '../../helpers/live-view.ts';
import { openProgram } from '../../helpers/program.ts';
import type { Terminal, TerminalOptions } from '../../helpers/pty.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { installReplay, putTalosconfig } from '../../helpers/talosctl-programs.ts';
import { expectRestored, waitForScreen } from '../../helpers/terminal-state.ts';

/** The three healthy nodes, fully read: from recordings, which never change. */
async function openView(options: Omit<TerminalOptions, 'args' | 'command' | 'cwd'> = {}): Promise<Terminal> {
  const sandbox = openSandbox();
  installReplay(sandbox, 'v1.13.3/healthy');
  putTalosconfig(sandbox);
  const terminal = openProgram(sandbox, [], options);
  await waitForScreen(terminal, /m1mac .*● healthy/);
  return terminal;
}

const waitForSelected = (terminal: Terminal, name: string) => terminal.waitFor(() => selectedNode(terminal) === name);

/** ui/frames.slow.test.tsx draws the sizes in between. */
const sizes = [
  [60, 15],
  [200, 50],
] as const;

describe.each(sizes)('at %i×%i', (columns, rows) => {
  it('header, table and footer are there, and nothing is wider than the terminal', async () => {
    const terminal = await openView({ columns, rows });
    await terminal.waitFor(/etcd 3\/3/);
    await terminal.waitFor(/^ ○ The nodes are healthy/m);
    const screen = terminal.screen();
    expect(screen).toHaveLength(rows);
    expect(screen[0]).toMatch(/^ homelab .* nodes 3\/3 +apps \? +etcd 3\/3$/);
    expect(screen[2]).toMatch(/^ {3}NODE .*HEALTH/);
    for (const [index, name] of ['ryzen', 'intel', 'm1mac'].entries()) {
      expect(screen[3 + index]).toMatch(new RegExp(`^ ${index === 0 ? '▸' : ' '} ${name} .*● healthy`));
    }
    expect(screen.at(-1)).toMatch(/↵ open .*u upgrade .*q quit/);
    for (const line of screen) expect(displayWidth(line)).toBeLessThanOrEqual(columns);
    // Its columns stand below their headings.
    const at = screen[2]?.indexOf('HEALTH') ?? -1;
    for (const row of screen.slice(3, 6)) expect(row.indexOf('● healthy')).toBe(at);
    await quit(terminal);
  });
});

describe('keys', () => {
  it('that arrive in one chunk are handled individually', async () => {
    const terminal = await openView();
    terminal.write('jj');
    await waitForSelected(terminal, 'm1mac');
    terminal.write('kkj?');
    await terminal.waitFor('─ keys of this page');
    terminal.write('?');
    await waitForSelected(terminal, 'intel');
    await quit(terminal);
  });

  it('typed before the first frame count too', async () => {
    const lab = openLab();
    const terminal = lab.view();
    terminal.write('Gq');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    expectRestored(terminal);
  });

  it('Enter opens the details of the selected node', async () => {
    const terminal = await openView({ columns: 120, rows: 40 });
    await terminal.waitFor('etcd 3/3');
    terminal.write('j\r');
    await terminal.waitFor(/^─ intel +▸1 overview/m);
    await terminal.waitFor(/^ +schematic +613e1592b2da41ae5e265e8789429f22e121aab91cb4deb6bc3c0b6262961245/m);
    await terminal.waitFor(/^ +extensions +i915 20251125, intel-ucode 20251111$/m);
    await terminal.waitFor(/^ +services +11 of 11 up$/m);
    terminal.write('q');
    await waitForSelected(terminal, 'intel');
    await quit(terminal);
  });
});

/** The calls of `talosctl logs` that run now. */
function followers({ talosctl }: Lab): readonly number[] {
  const calls = talosctl.calls();
  return talosctl.pids().filter((pid, index) => calls[index]?.startsWith('logs ') && isRunning(pid));
}

describe('on a narrow terminal', () => {
  it('shows one pane at a time at 60×15', async () => {
    const lab = openLab();
    const terminal = lab.view({ columns: 60, rows: 15 });
    await waitForScreen(terminal, /m1mac .*● healthy/);
    const hasTable = () => terminal.text().includes('HEALTH');
    expect(hasTable()).toBe(true);
    expect(terminal.text()).not.toContain('· services');
    expect(logPane(terminal)).toBeNull();
    terminal.write('\t');
    await terminal.waitFor(/^─ ▸ ryzen · services ─+$/m);
    expect(hasTable()).toBe(false);
    expect(terminal.text()).toMatch(/^ ▸ kubelet +● running/m);
    expect(terminal.screen()).toHaveLength(15);
    // Nobody follows a log that cannot be seen.
    expect(followers(lab)).toEqual([]);
    terminal.write('\t');
    await whenLogShown(terminal, '▸ ryzen · kubelet log · following');
    expect(hasTable()).toBe(false);
    expect(followers(lab)).toHaveLength(1);
    terminal.write('\t');
    await terminal.waitFor(hasTable);
    expect(logPane(terminal)).toBeNull();
    await eventually(() => expect(followers(lab)).toEqual([]));
    for (const keys of ['\t', 'l']) {
      terminal.write(keys);
      await terminal.waitFor(() => !hasTable());
      terminal.write('\x1b');
      await terminal.waitFor(hasTable);
    }
    await quit(terminal);
  });
});

describe('pasted text', () => {
  it('never acts as keys', async () => {
    const terminal = await openView();
    terminal.paste('q');
    terminal.paste('?');
    terminal.paste('j\r/q');
    terminal.paste('\x03');
    // What comes behind it does, so all of it has been read.
    terminal.write('G');
    await waitForSelected(terminal, 'm1mac');
    expect(terminal.text()).not.toContain(inSource('keys of this page'));
    expect(terminal.isAlternateScreen()).toBe(true);
    await quit(terminal);
  });

  it('goes into the filter, as one line', async () => {
    const terminal = await openView();
    terminal.write('/');
    await terminal.waitFor(/^ \/$/m);
    terminal.paste('int\nel\n');
    await terminal.waitFor(/^ \/ int el/m);
    // It did not end the filter as Enter would.
    terminal.write('\x7f\x7f\x7f\x7f');
    await terminal.waitFor(/^ \/ in$/m);
    terminal.write('\r');
    await waitForSelected(terminal, 'intel');
    await quit(terminal);
  });
});
