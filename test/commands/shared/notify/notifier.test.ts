import { expect, it } from 'vitest';
import { listReceivers, type NotifierOptions, sendTest } from '../../../../source/commands/shared/notifier.ts';
import type { LocalProgram } from '../../../../source/talosctl/child-process.ts';

function openLab(settings: Partial<NotifierOptions['settings']>, exitCode = 0, options: Partial<NotifierOptions> = {}) {
  const written: string[] = [];
  const calls: LocalProgram[] = [];
  const receivers = listReceivers({
    settings: { bell: null, desktop: 'off', command: null, ...settings },
    environment: { TERM: 'xterm' },
    platform: 'linux',
    write: (sequence) => written.push(sequence),
    run: async (program) => {
      calls.push(program);
      return { stdout: '', stderr: 'secret', exitCode, durationMs: 1, failure: null };
    },
    folder: '/',
    signal: new AbortController().signal,
    ...options,
  });
  const notify = (text: string, attempt: 'first' | 'retry' = 'first') =>
    Promise.all(receivers.map((receiver) => receiver.send(text, attempt)));
  return { receivers, notify, test: (text: string) => sendTest(receivers, text), written, calls };
}

it('rings the bell and sends a desktop notification through the terminal', async () => {
  const { notify, written, calls } = openLab({ bell: true, desktop: 'osc9' });
  await notify('Talos homelab: unhealthy: intel');
  expect(written).toEqual(['\x1b]9;Talos homelab: unhealthy: intel\x07', '\x07']);
  expect(calls).toEqual([]);
});

it('passes the text to the command verbatim', async () => {
  const { notify, written, calls } = openLab({ command: ['notify-send', '-a', 'talos', 'now: {text}'] });
  await notify("Talos a: $& $(id) 'x'");
  expect(written).toEqual([]);
  expect(calls).toMatchObject([
    {
      file: 'notify-send',
      arguments: ['-a', 'talos', "now: Talos a: $& $(id) 'x'"],
      environment: { TALOS_TUI_TEXT: "Talos a: $& $(id) 'x'" },
      timeoutMs: 10_000,
    },
  ]);
});

it('reports a failing command without its output', async () => {
  const { notify } = openLab({ command: ['false'] }, 1);
  expect(await notify('Talos a: x')).toEqual([[{ channel: 'notify.command', problem: 'exit code 1' }]]);
});

it('gives each command a log of its own, whose name hides the command', () => {
  const getId = (url: string) => openLab({ command: ['curl', url] }).receivers[0]?.id;
  expect(getId('https://example.com/a')).toMatch(/^command [0-9a-f]{1,8}$/);
  expect(getId('https://example.com/a')).not.toBe(getId('https://example.com/b'));
});

const gnome = { TERM: 'xterm-256color', DISPLAY: ':0' };
const kitty = { ...gnome, TERM: 'xterm-kitty' };
const bell = '\x07';

it.each([
  ['a local desktop', {}, gnome, 0, ['notify-send'], [], 'sent through notify-send'],
  ['local tmux', {}, { ...kitty, TMUX: 'x' }, 0, ['notify-send'], [bell], 'sent through notify-send and the bell'],
  ['Zellij', {}, { ...gnome, ZELLIJ: '0' }, 0, ['notify-send'], [bell], 'sent through notify-send and the bell'],
  [
    'tmux without the bell',
    { bell: false },
    { ...gnome, TMUX: 'x' },
    0,
    ['notify-send'],
    [],
    'sent through notify-send',
  ],
  ['kitty', {}, kitty, 0, [], ['\x1b]99;i=talos-tui:o=always;x\x07'], 'sent through the terminal (osc99)'],
  ['ssh -X', {}, { ...gnome, SSH_TTY: 'x' }, 0, [], [bell], 'sent through the bell'],
  ['a console', {}, { TERM: 'linux' }, 0, [], [bell], 'sent through the bell'],
  ['a failure', {}, gnome, 1, ['notify-send'], [bell], 'sent through the bell; notify-send failed: exit code 1'],
  ['no bell', { bell: false }, gnome, 1, ['notify-send'], [], 'nothing sent; notify-send failed: exit code 1'],
  ['desktop off', { desktop: 'off' }, gnome, 0, [], [], 'nothing sent; check "notify" in config.json'],
  ['a set protocol', { desktop: 'osc9' }, gnome, 0, [], ['\x1b]9;x\x07'], 'sent through the terminal (osc9)'],
  ['a popup command', { command: ['/bin/dunstify'] }, kitty, 0, ['/bin/dunstify'], [], 'sent through notify.command'],
  [
    'a webhook',
    { command: ['curl'] },
    gnome,
    0,
    ['notify-send', 'curl'],
    [],
    'sent through notify-send and notify.command',
  ],
] as const)(
  'shows at most one popup with %s, and says how',
  async (...[, settings, environment, exitCode, files, written, note]) => {
    const lab = openLab({ desktop: 'auto', ...settings }, exitCode, { environment });
    expect(await lab.test('x')).toBe(note);
    expect(lab.calls.map(({ file }) => file)).toEqual(files);
    expect(lab.written).toEqual(written);
  },
);

it('runs only the command if the output is piped', async () => {
  const lab = openLab({ desktop: 'auto', bell: true, command: ['curl'] }, 0, { environment: gnome, write: null });
  expect(await lab.test('x')).toBe('sent through notify.command');
});

it('does not ring for a notifier that was stopped by the exit', async () => {
  const lab = openLab({ desktop: 'auto' }, 1, { environment: gnome, signal: AbortSignal.abort() });
  await lab.notify('x');
  expect(lab.written).toEqual([]);
});

it('gives notify-send no markup and no escapes', async () => {
  const lab = openLab({ desktop: 'auto' }, 0, { environment: gnome });
  await lab.notify('a <b> & \\074');
  expect(lab.calls[0]?.arguments.slice(-3)).toEqual(['--', 'talos-tui', 'a &lt;b&gt; &amp; \\\\074']);
});

it('keeps the text out of the AppleScript', async () => {
  const lab = openLab({ desktop: 'auto' }, 0, { platform: 'darwin' });
  await lab.notify('a" & beep');
  expect(lab.calls[0]?.file).toBe('osascript');
  expect(lab.calls[0]?.arguments.filter((word) => word.includes('beep'))).toEqual(['a" & beep']);
});

it('rings as well with osascript, which may show nothing without failing', async () => {
  const lab = openLab({ desktop: 'auto' }, 0, { platform: 'darwin' });
  expect(await lab.test('x')).toBe('sent through osascript and the bell');
});

it('rings for a popup that fails, but not when it fails again', async () => {
  const lab = openLab({ desktop: 'auto' }, 1, { environment: gnome });
  await lab.notify('x');
  await lab.notify('x', 'retry');
  expect(lab.written).toEqual([bell]);
});

it.each([
  [{ desktop: 'auto' }, true, ['terminal']],
  [{ desktop: 'auto' }, false, []],
  [{ desktop: 'auto', command: ['curl'] }, false, ['command']],
  [{ desktop: 'off' }, true, []],
  [{ desktop: 'off', bell: true }, true, ['terminal']],
] as const)('with %j and a terminal = %s, the receivers are %j', (settings, hasTerminal, kinds) => {
  const { receivers } = openLab(settings, 0, hasTerminal ? {} : { write: null });
  expect(receivers.map(({ kind }) => kind)).toEqual(kinds);
});
