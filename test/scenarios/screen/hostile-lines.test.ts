import { describe, expect, it } from 'vitest';
import { backgroundColourQuery } from '../../../source/terminal/queries.ts';
import { type Lab, openLab } from '../../helpers/lab.ts';
import { whenHealthy } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { practiceTalosctl } from '../../helpers/simulation/talosctl.ts';
import { installTalosctl } from '../../helpers/talosctl-programs.ts';
import { withoutOwnTitles } from '../../helpers/window-title.ts';

/** Each with a word that must be there to read, whatever stands around it. */
const hostile: Readonly<Record<string, string | Buffer>> = {
  colours: '\x1b[31;1;44mcolours\x1b[0m',
  movements: '\x1b[2J\x1b[H\x1b[10;10Hmovements\x1b[5A',
  questions: '\x1b[c\x1b[6n\x1b[?2026$pquestions',
  modes: '\x1b[?1049h\x1b[?25l\x1b[?1000hmodes\x1bc',
  clipboard: '\x1b]52;c;ZXZpbA==\x07clipboard',
  links: '\x1b]8;;http://example.invalid\x1b\\links\x1b]8;;\x1b\\',
  unended: 'unended \x1b]0;a title that never ends',
  devices: '\x1bP+q544e\x1b\\devices\x1b_apc\x1b\\\x1b^pm\x1b\\',
  charsets: '\x1b(0\x1b)0charsets\x0e\x0f',
  c0: 'c\x070\x08\x0b\x0c\x00\x01\x1f c0',
  c1: '\u009b31mc1\u0085\u009d0;title\u009c',
  bytes: Buffer.concat([Buffer.of(0x9b, 0x33, 0x31, 0x6d, 0xff, 0xc3, 0x28), Buffer.from('bytes')]),
  directions: '\u202edirections\u202c\u2066isolate\u2069\u200f',
  invisible: 'in\u200bvi\u200dsi\u2060b\u00adle\ufeff\u{e0041}',
  tabs: 'a\tb\ttabs',
  returns: '10 %\r20 %\rreturns\r',
  wide: '日本語のログ 한국어 🚀🔥 wide',
  joined: '👩\u200d👩\u200d👧\u200d👦 e\u0301\u0301\u0301 🇩🇪 ✔\ufe0f joined',
  combining: `combining ${'z\u0335\u0322\u0327'.repeat(40)}`,
  endless: `endless ${'x'.repeat(60_000)}`,
};

/** `talosctl logs` prints these lines; everything else is answered by the simulator. */
function installLines(lab: Lab): void {
  const prefix = Buffer.from('192.168.1.101: ');
  const lines = Object.values(hostile).map((line) =>
    Buffer.concat([prefix, Buffer.from(line as Buffer), Buffer.from('\n')]),
  );
  const others = practiceTalosctl(lab.practice.directory);
  installTalosctl(lab.sandbox, (call) => {
    if (call.args[0] !== 'logs') return others(call);
    const isFollowed = call.args.includes('-f');
    call.print(1, Buffer.concat(isFollowed ? lines : lines.slice(-1)));
    return isFollowed ? null : 0;
  });
}

async function openLines(columns: number, rows: number): Promise<Terminal> {
  const lab = openLab();
  installLines(lab);
  const terminal = lab.view({ columns, rows });
  await whenHealthy(terminal);
  terminal.write('lf');
  await terminal.waitFor(/● Following.*\n─ ▸ ryzen · kubelet log/);
  await terminal.waitFor('endless xxx');
  return terminal;
}

/** Where the text of a line begins: behind sign, time and level, without the frame. */
const textColumn = 1 + 12 + 1 + 2;

describe('hostile log lines', () => {
  it('stay readable, each on one correctly aligned row', async () => {
    const terminal = await openLines(160, 40);
    const rows = terminal.screen();
    const first = rows.findIndex((row) => row.startsWith('─ ▸ ')) + 1;
    Object.keys(hostile).forEach((word, index) => {
      const row = rows[first + index] ?? '';
      expect(row).toContain(word);
      // None has a time: what stands before the text is blank.
      expect(row.slice(0, textColumn).trim()).toBe('');
      expect(terminal.cell(1 + textColumn, first + index)?.text.trim()).not.toBe('');
      expect(terminal.cell(159, first + index)?.text, `the frame beside ${word}`).toBe('│');
    });
    expect(rows[first + Object.keys(hostile).length]).toBe('');
    expect(terminal.cell(158, first + Object.keys(hostile).length - 1)?.text.trim()).toBe('');
    terminal.write('\x03');
    await terminal.waitForExit();
  });

  it('cannot send control sequences to the terminal', async () => {
    const terminal = await openLines(160, 40);
    terminal.write('w');
    await terminal.waitFor('xxxxx…');
    const raw = terminal.raw();
    // Without what the painter writes: cursor, colours, modes, lines up and down (ESC D, E, M), and its questions.
    const rest = withoutOwnTitles(raw)
      .replace(backgroundColourQuery, '')
      .replace(/\x1b\[[0-9;?]*\$?[A-Za-z]/g, '')
      .replace(/\x1b[DEM]|[\r\n\b]/g, '');
    expect(rest).not.toMatch(/\p{Cc}|\p{Cf}|\p{Variation_Selector}/u);
    expect(raw).not.toMatch(/\x1b\[(?:2J\x1b\[H|[0-9;]*c|6n|\?1000h)/);
    expect(raw.match(/\x1b\[\?1049h/g)).toHaveLength(1);
    terminal.write('\x03');
    await terminal.waitForExit();
  });
});
