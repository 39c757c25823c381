import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { backgroundColourQuery } from '../../../source/terminal/queries.ts';
import { eventually, isRunning } from '../../helpers/computer.ts';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { addresses, quit, whenHealthy } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { installPager } from '../../helpers/simulation/pager.ts';
import { withoutOwnTitles } from '../../helpers/window-title.ts';

const size = { columns: 150, rows: 30 };

/** The title of the log that has the whole page. */
const title = (terminal: Terminal): string => /^─ ▸ (.*? log.*?) ─+$/m.exec(terminal.text())?.[1] ?? '';

/** Its lines, without the first column, which is for signs. */
const lines = (terminal: Terminal): readonly string[] => {
  const rows = terminal.screen();
  const first = rows.findIndex((row) => row.startsWith('─ ▸ '));
  return rows.slice(first + 1, -1).filter((row) => row !== '');
};

const isFollowing = (terminal: Terminal): boolean => terminal.text().includes('● Following.');

const footer = (terminal: Terminal): string => terminal.screen().at(-1) ?? '';

/** The kubelet's log of ryzen on the full page, with lines in it. */
async function openKubelet(lab: Lab, view: Parameters<Lab['view']>[0] = size): Promise<Terminal> {
  const terminal = lab.view(view);
  await whenHealthy(terminal);
  terminal.write('lf');
  await terminal.waitFor(
    () => title(terminal) === 'ryzen · kubelet log' && isFollowing(terminal) && lines(terminal).length > 5,
  );
  return terminal;
}

describe('the log page', () => {
  it('toggles between the logs of the previous and the current boot with P', async () => {
    const terminal = await openKubelet(openLab({ scenario: { hasVaryingLoad: true } }));
    terminal.write('P');
    await terminal.waitFor(
      () => title(terminal) === 'ryzen · previous-boot log' && /stopAllPods/.test(lines(terminal).at(-1) ?? ''),
    );
    terminal.write('P');
    await terminal.waitFor(() => title(terminal) === 'ryzen · kernel log' && isFollowing(terminal));
    terminal.write('f');
    await quit(terminal);
  });

  it('copies selected lines to the clipboard and a file, and saves the whole log', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    const terminal = await openKubelet(lab);
    terminal.write('kkkvkky');
    await terminal.waitFor('copied 3 lines if the terminal allows it; also in ');
    const copied = readFileSync(join(lab.sandbox.environment.XDG_STATE_HOME ?? '', 'talos-tui/copied.txt'), 'utf8');
    expect(copied.match(/^[IWE]\d{4} /gm)).toHaveLength(3);
    const sequence = `\x1b]52;c;${Buffer.from(copied).toString('base64')}\x07`;
    expect(terminal.raw()).toContain(sequence);
    terminal.write('s\x15~/kubelet.log\r');
    await terminal.waitFor(/saved \d+ lines to ~\/kubelet\.log/);
    const path = join(lab.sandbox.environment.HOME ?? '', 'kubelet.log');
    const saved = readFileSync(path, 'utf8');
    expect(saved).toContain(copied);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    terminal.write('S\x15~/kubelet.log\r');
    await terminal.waitFor(() => /✖ not saved, the file already exists/.test(footer(terminal)));
    expect(readFileSync(path, 'utf8')).toBe(saved);
    terminal.write('\x1b');
    await terminal.waitFor(() => footer(terminal).includes('? help'));
    terminal.write('q');
    await terminal.waitFor(/^ ▸ ryzen /m);
    await quit(terminal);
  });

  it('hands the terminal to the pager and takes it back', async () => {
    let shownFile = '';
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    installPager(lab.sandbox, ([option, file = '']) => {
      shownFile = file;
      const hasLines = readFileSync(file, 'utf8').split('\n').length > 6;
      return `PAGER ${option} ${hasLines} ${(statSync(file).mode & 0o777).toString(8)}`;
    });
    const terminal = await openKubelet(lab, { ...size, environment: { PAGER: "pager '-a b'" } });
    terminal.write('p');
    await terminal.waitFor('PAGER -a b true 600');
    expect(terminal.isAlternateScreen()).toBe(false);
    terminal.write('x');
    await terminal.waitFor(() => title(terminal).startsWith('ryzen · kubelet log'));
    expect(terminal.isAlternateScreen()).toBe(true);
    expect(terminal.raw()).toContain('KEY x');
    // Its file goes with it.
    await eventually(() => expect(existsSync(dirname(shownFile))).toBe(false));
    terminal.write('\x03');
    await terminal.waitForExit();
  });

  it('merges the selected logs, and labels each line with its source', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    const terminal = lab.view(size);
    await whenHealthy(terminal);
    terminal.write('L');
    await terminal.waitFor('which logs?');
    terminal.write('etcd all');
    await terminal.waitFor(/▸ \[ \] etcd +all control planes/);
    terminal.write('\r');
    await terminal.waitFor(() => title(terminal) === '3 logs: etcd of ryzen, intel, m1mac' && isFollowing(terminal));
    for (const name of ['ryzen', 'intel', 'm1mac']) {
      await terminal.waitFor(new RegExp(`^ \\d\\d:\\d\\d:\\d\\d\\.\\d{3} ${name} [ WE] `, 'm'));
    }
    const times = lines(terminal).map((line) => line.slice(1, 13));
    expect(times).toEqual([...times].toSorted());
    // Each log has a child of its own; nothing is left of them.
    const { calls, pids } = lab.talosctl;
    const followers = calls().filter((call) => call.startsWith('logs etcd -f'));
    const asked = addresses.filter((address) => followers.some((call) => call.includes(`-n ${address} `)));
    expect(asked).toEqual(addresses);
    terminal.write('\x03');
    await terminal.waitForExit();
    expect(pids().filter(isRunning)).toEqual([]);
  });

  it('shows hostile lines as harmless text, each in its own row', async () => {
    const lab = openLab({ scenario: { hasVaryingLoad: true }, faults: ['garbage'] });
    const terminal = lab.view(size);
    await terminal.waitFor(/^─ .* log · following/m);
    terminal.write('l');
    await terminal.waitFor('日本語');
    await terminal.waitFor(/owned|alt screen/);
    const rows = terminal.screen();
    expect(rows[0]).toMatch(/^ homelab /);
    expect(rows.at(-1)).toMatch(/q quit$/);
    const raw = terminal.raw();
    expect(withoutOwnTitles(raw).replace(backgroundColourQuery, '')).not.toMatch(/\x1b\]/);
    expect(raw.match(/\x1b\[\?1049h/g)).toHaveLength(1);
    expect(raw).not.toMatch(/[\x00\x07\x08\u202a-\u202e\u2066-\u2069\u200b-\u200f]/);
    terminal.write('\x03');
    await terminal.waitForExit();
  });
});
