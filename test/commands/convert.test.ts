import { expect, it } from 'vitest';
import { convertCommand, subsystemNames } from '../../source/commands/convert/command.ts';
import { formatConversionJson } from '../../source/commands/convert/text.ts';
import type { ConversionReport, ConvertedFile } from '../../source/domain/convert/conversion.ts';
import { conversionPreviewLines, conversionWarningLines } from '../../source/domain/convert/lines.ts';
import { convertibleSubsystems } from '../../source/domain/convert/rules.ts';

it('the static list of subsystem names matches the conversion rules', () => {
  expect(subsystemNames).toEqual(convertibleSubsystems.map(({ name }) => name));
});

it('parses the options and rejects invalid ones', () => {
  const read = (values: object, words: readonly string[] = []) => convertCommand.read(values as never, words);
  expect(read({ only: ['time,kubelet'], offline: '1.14', 'dry-run': true })).toEqual({
    only: ['time', 'kubelet'],
    talosVersion: 'v1.14.0',
    dryRun: true,
    verify: null,
  });
  expect(read({})).toEqual({ only: null, talosVersion: null, dryRun: false, verify: null });
  expect(read({ verify: true }, ['ryzen'])).toMatchObject({ verify: ['ryzen'] });
  expect(() => read({ verify: true, 'dry-run': true })).toThrow('--verify takes only');
  expect(() => read({ only: ['kublet'] })).toThrow('did you mean kubelet?');
  expect(() => read({ offline: 'new' })).toThrow('--offline takes a version, e.g. 1.14');
  expect(() => read({ json: true })).toThrow('--json works only with --dry-run');
  expect(() => read({}, ['ryzen'])).toThrow('convert does not take');
});

const file = (name: string, more: Partial<ConvertedFile> = {}): ConvertedFile => ({
  file: name,
  moves: [],
  stays: [],
  fixed: null,
  change: null,
  byHand: null,
  ...more,
});

const moved = {
  moves: [
    { subsystem: 'time', places: [], documents: [{ kind: 'TimeSyncConfig', name: null, content: {} }] },
    { subsystem: 'sysctls', places: [], documents: [{ kind: 'SysctlConfig', name: null, content: {} }] },
  ],
  change: { path: '/talos/a.yaml', before: 'secret', after: 'secret' },
} satisfies Partial<ConvertedFile>;

const shown: ConversionReport = {
  folder: '/talos',
  files: [
    file('a.yaml', moved),
    file('b.yaml', moved),
    file('c.yaml', {
      stays: [
        { subsystem: 'node', reason: 'no' },
        { subsystem: 'kubelet', reason: 'no' },
      ],
      fixed: 'the file is encrypted with SOPS',
      byHand: { removes: ['machine.env'], adds: 'kind: EnvironmentConfig\n' },
    }),
    file('d.yaml'),
  ],
  machines: [
    { name: 'a', refused: null, unchecked: null },
    { name: 'b', refused: 'something is wrong', unchecked: null },
  ],
  fileErrors: [],
  unexamined: [],
  guesses: [],
  unread: [],
  others: [{ file: '../.mise.toml', line: 3, minor: '1.13' }],
};

it('shows what moves, what stays and why', () => {
  expect(
    conversionPreviewLines(shown)
      .map(({ text }) => text)
      .join('\n'),
  ).toBe(`/talos

a.yaml, b.yaml
  moves  time → TimeSyncConfig
  moves  sysctls → SysctlConfig

c.yaml
  stays  node, kubelet: no
  by hand, because the file is encrypted with SOPS: remove machine.env, and add:
    ---
    kind: EnvironmentConfig

b: talosctl refuses its current configuration: something is wrong
talosctl accepts the new configuration of a
1 file to change by hand
2 files to change`);
});

it('does not report an unreadable folder as already converted', () => {
  const fileErrors = [{ file: 'a.yaml', line: 1, reason: 'a tab' }];
  const nothing = { ...shown, files: [], machines: [] };
  expect(conversionPreviewLines(nothing).map(({ text }) => text)).toContain('nothing to convert');
  expect(conversionPreviewLines({ ...nothing, fileErrors }).map(({ text }) => text)).toContain(
    'no configuration could be read',
  );
});

it.each<Partial<ConversionReport>>([
  { unexamined: ['all.yaml.j2'] },
  { unread: ['ryzen: timed out'] },
  { files: [file('a.yaml')], fileErrors: [{ file: 'b.yaml', line: 1, reason: 'a tab' }] },
])('does not say "nothing to convert" with %j', (more) => {
  expect(conversionPreviewLines({ ...shown, files: [], machines: [], ...more }).at(-1)?.text).toBe(
    'not everything could be examined, so the folder may still have the old form',
  );
});

it('warns that a downgrade becomes impossible, and about a pinned older talosctl', () => {
  expect(conversionWarningLines(shown)).toEqual([
    'Before a machine goes back to Talos 1.13, apply its old configuration: after a rollback it would never respond again.',
    '../.mise.toml:3 names Talos 1.13: a talosctl of that version does not know the new documents.',
  ]);
  const [first] = shown.files;
  const known = { ...shown, others: [], files: first ? [{ ...first, moves: first.moves.slice(0, 1) }] : [] };
  expect(conversionWarningLines(known)).toEqual([expect.stringContaining('goes back to Talos 1.11')]);
});

it('omits file contents from the JSON output', () => {
  expect(formatConversionJson(shown)).not.toContain('secret');
  expect(JSON.parse(formatConversionJson(shown))).toMatchObject({
    folder: '/talos',
    olderThan: '1.13',
    machines: [
      { refused: null, differs: [] },
      { refused: 'something is wrong', differs: [] },
    ],
  });
});
