import { describe, expect, it } from 'vitest';
import type { DiskUsageTree, FolderListing } from '../../../source/domain/tabs/files.ts';
import { parseDiskUsage, parseFolderListing } from '../../../source/talosctl/parse/files.ts';

// Of these commands nothing is recorded: the texts are set as Go's tabwriter does it for the format strings of
// cmd/talosctl/cmd/talos/list.go and diskusage.go.

const node = '192.168.1.101';
const now = Date.parse('2026-12-18T01:40:00Z');

const folder = (lines: readonly string[], answered = true): FolderListing | undefined =>
  parseFolderListing(`${lines.join('\n')}\n`, [node], () => answered, now).values.get(node);
const usage = (lines: readonly string[]): DiskUsageTree | undefined =>
  parseDiskUsage(`${lines.join('\n')}\n`, [node], () => true, now).values.get(node);

const older = [
  'NODE            MODE          UID   GID   SIZE(B)   LASTMOD             NAME',
  '192.168.1.101   drwxr-xr-x    0     0     4096      Dec 18 01:33:30     .',
  '192.168.1.101   -rw-r--r--    0     100   1234567   Dec  3 2025 04:05   -rf',
  '192.168.1.101   Lrwxrwxrwx    0     0     7         Dec 18 01:33:30     bin -> usr/bin',
  '192.168.1.101   Dcrw-rw-rw-   0     0     0         Jun 20 00:00:01     null',
  '192.168.1.101   dtrwxrwxrwx   0     0     40        Jan  2 00:00:00     tmp',
  '192.168.1.101   ugrwxr-xr-x   0     0     9         Jan  2 00:00:00     two  blanks and 東京',
];

const label = 'system_u:object_r:ephemeral_t:s0\u0000';
const newer = [
  'NODE            MODE         UID   GID   SIZE(B)   LASTMOD           LABEL                               NAME',
  `192.168.1.101   drwxr-xr-x   0     0     4096      Dec 18 01:33:30   ${label}   .`,
  `192.168.1.101   -rw-r--r--   0     0     12        Dec 18 01:33:30   ${label}    begins with a blank`,
  '192.168.1.101   -rw-r--r--   0     0     12        Dec 18 01:33:30                                       no label',
];

describe('a folder listing', () => {
  it('is parsed without labels, as talosctl 1.6 prints it', () => {
    const read = folder(older);
    expect(read).toMatchObject({ isFolder: true, mayBeIncomplete: false });
    expect(read?.entries.map(({ name, kind, target }) => [name, kind, target])).toEqual([
      ['-rf', 'file', null],
      ['bin', 'link', 'usr/bin'],
      ['null', 'device', null],
      ['tmp', 'folder', null],
      ['two  blanks and 東京', 'file', null],
    ]);
    expect(read?.entries[0]).toEqual({
      name: '-rf',
      isWhole: true,
      kind: 'file',
      mode: '-rw-r--r--',
      userId: 0,
      groupId: 100,
      bytes: 1_234_567,
      modifiedAt: Date.parse('2025-12-03T04:05:00Z'),
      label: null,
      target: null,
    });
  });

  it('is parsed with SELinux labels', () => {
    expect(folder(newer)?.entries).toMatchObject([
      { name: ' begins with a blank', label: 'system_u:object_r:ephemeral_t:s0' },
      { name: 'no label', label: null },
    ]);
  });

  it('infers the year that talosctl omits', () => {
    const at = (moment: string, when: string): string | undefined => {
      const lines = [older[0] ?? '', `${node}   -rw-r--r--    0     0     1         ${moment}     a`];
      const { values } = parseFolderListing(`${lines.join('\n')}\n`, [node], () => true, Date.parse(when));
      return new Date(values.get(node)?.entries[0]?.modifiedAt ?? 0).toISOString().slice(0, 10);
    };
    expect(at('Dec 31 23:59:59', '2027-01-01T00:00:00Z')).toBe('2026-12-31');
    // A clock that is ahead.
    expect(at('Jan  1 00:00:10', '2026-12-31T23:59:59Z')).toBe('2027-01-01');
    expect(at('Jul  1 00:00:10', '2026-12-18T00:00:00Z')).toBe('2026-07-01');
  });

  it('can be a single file or an empty folder', () => {
    const [header = '', own = ''] = older;
    expect(folder([header, own])).toEqual({ isFolder: true, entries: [], mayBeIncomplete: false });
    expect(folder([header, `${node}   -rw-r--r--    0     0     1         Dec 18 01:33:30     hosts`])).toMatchObject({
      isFolder: false,
      entries: [{ name: 'hosts' }],
    });
  });

  it('is marked as possibly incomplete if talosctl also reported an error', () => {
    expect(folder(older, false)?.mayBeIncomplete).toBe(true);
  });
});

describe('a file name', () => {
  const named = (...names: readonly string[]) => {
    const rows = names.map((name) => `${node}   -rw-r--r--    0     0     1         Dec 18 01:33:30     ${name}`);
    return folder([...older.slice(0, 2), ...rows])?.entries.map(({ name, isWhole }) => [name, isWhole]);
  };

  it('with unprintable characters is sanitized and flagged', () => {
    expect(named('\x1b[31mred\x1b[0m', 'bell\x07', 'bad \ufffd', 'plain')).toEqual([
      ['red', false],
      ['bell', false],
      ['bad \ufffd', false],
      ['plain', true],
    ]);
  });

  it('with a line break does not affect the following entries', () => {
    expect(named('one\ntwo', 'three')).toEqual([
      ['one two', false],
      ['three', true],
    ]);
    // Behind a line of one cell tabwriter sets the columns again.
    expect(
      folder([...newer.slice(0, 3), 'rest', `${node}   -rw-r--r--   0   0   7   Dec 18 01:33:30   a:b   c`])?.entries,
    ).toMatchObject([
      { name: 'begins with a blank rest', isWhole: false },
      { name: 'c', label: 'a:b', bytes: 7 },
    ]);
  });
});

describe('disk usage', () => {
  const folders = [
    { name: 'lib/containerd', bytes: 9_000_000_000 },
    { name: 'lib', bytes: 9_100_000_000 },
    { name: '.', bytes: 9_200_000_000 },
  ];
  const rows = folders.map(({ name, bytes }) => `${bytes}   ${name}`);

  it('is parsed with or without the NODE column', () => {
    const named = rows.map((row) => `${node}   ${row}`);
    expect(usage(['NODE            SIZE         NAME', ...named])).toEqual({ folders, mayBeIncomplete: false });
    expect(usage(['SIZE         NAME', ...rows])).toEqual({ folders, mayBeIncomplete: false });
  });

  it('is returned for each requested node', () => {
    const text = `NODE   SIZE   NAME\na      1      .\nb      2      .\n`;
    const { values } = parseDiskUsage(text, ['a', 'b'], () => true, now);
    expect([...values].map(([name, { folders: reported }]) => [name, reported[0]?.bytes])).toEqual([
      ['a', 1],
      ['b', 2],
    ]);
  });
});

describe.each([
  ['a folder', parseFolderListing, older],
  ['usage', parseDiskUsage, ['SIZE   NAME', '1      .']],
] as const)('the output for %s', (_, parse, lines) => {
  it('gives no value if it is truncated, garbage or empty', () => {
    const read = (text: string) => parse(text, [node], () => true, now);
    expect(read(lines.join('\n'))).toMatchObject({ values: new Map(), garbage: true });
    expect(read('\u0000\u0001 what?\n')).toMatchObject({ values: new Map(), garbage: true });
    expect(read('')).toMatchObject({ values: new Map(), garbage: false });
    expect(read(`${lines[0]}\n`).values.size).toBe(0);
  });
});
