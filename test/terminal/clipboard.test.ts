import { describe, expect, it } from 'vitest';
import { buildClipboardSequence } from '../../source/terminal/clipboard.ts';

const text = 'etcd: 1 → 2\nready';
const plain = `\x1b]52;c;${Buffer.from(text).toString('base64')}\x07`;

/** What GNU screen hands on of a sequence: the contents of its control strings. */
function throughScreen(sequence: string): { readonly pieces: readonly string[]; readonly rest: string } {
  const string = /\x1bP([\s\S]*?)\x1b\\/g;
  return {
    pieces: Array.from(sequence.matchAll(string), ([, piece = '']) => piece),
    rest: sequence.replace(string, ''),
  };
}

describe('OSC 52', () => {
  it.each(['xterm-256color', 'xterm-kitty', 'alacritty', 'foot', 'vte-256color'])('is sent unwrapped in %s', (TERM) => {
    expect(buildClipboardSequence(text, { TERM })).toEqual({
      sequence: plain,
      note: 'if the terminal allows it',
    });
  });

  it('encodes the text so that its control sequences cannot reach the terminal', () => {
    const { sequence } = buildClipboardSequence('\x07\x1b\\\x1b]0;title\x07\x9c', { TERM: 'xterm' });
    expect(sequence).toMatch(/^\x1b\]52;c;[A-Za-z0-9+/]+=*\x07$/);
  });

  it.each([
    { TERM: 'tmux-256color' },
    { TERM: 'screen-256color', TMUX: '/tmp/tmux-0/default,1,0' },
    { TERM: 'tmux', TMUX: '/tmp/tmux-0/default,1,0', STY: '1.pts' },
  ])('is sent unwrapped in tmux, with a hint about set-clipboard: %j', (environment) => {
    const { sequence, note } = buildClipboardSequence(text, environment);
    expect(sequence).toBe(plain);
    expect(note).toContain('`set -g set-clipboard on`');
  });

  it.each([{ TERM: 'screen' }, { TERM: 'screen.xterm-256color' }, { TERM: 'xterm', STY: '1234.pts-0.host' }])(
    'is sent through GNU screen in chunks under 256 bytes: %j',
    (environment) => {
      const long = 'a line of a log\n'.repeat(3000);
      const { sequence, note } = buildClipboardSequence(long, environment);
      const { pieces, rest } = throughScreen(sequence ?? '');
      expect(rest).toBe('');
      expect(pieces.length).toBeGreaterThan(200);
      expect(Math.max(...pieces.map((piece) => piece.length))).toBeLessThan(256);
      expect(pieces.join('')).toBe(buildClipboardSequence(long, { TERM: 'xterm' }).sequence);
      expect(note).toContain('GNU screen');
    },
  );

  it('is limited to 74,994 bytes of base64', () => {
    const max = buildClipboardSequence('é'.repeat(28_122), { TERM: 'xterm' });
    expect(max.sequence).toHaveLength(74_992 + '\x1b]52;c;\x07'.length);
    expect(buildClipboardSequence(`${'é'.repeat(28_122)}a`, { TERM: 'xterm' })).toEqual({
      sequence: null,
      note: 'too long for the clipboard of a terminal (over 56 kB)',
    });
  });

  it.each(['linux', 'linux-16color', 'dumb', 'vt100', 'vt220', ''])('is not sent if TERM is %j', (TERM) => {
    expect(buildClipboardSequence(text, { TERM })).toEqual({
      sequence: null,
      note: `this terminal has no clipboard (TERM=${TERM})`,
    });
  });
});
