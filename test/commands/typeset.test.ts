import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { expect, it } from 'vitest';
import { colourMarkdownStyles, plainMarkdownStyles, styledWidth } from '../../source/commands/docs/inline.ts';
import { manualPages } from '../../source/commands/docs/pages.ts';
import { typesetMarkdown } from '../../source/commands/docs/typeset.ts';

const plain = (columns: number, ...lines: readonly string[]): readonly string[] =>
  typesetMarkdown(lines.join('\n'), columns, plainMarkdownStyles).trimEnd().split('\n');

it('underlines headings, wraps paragraphs and lists, and drops images and comments', () => {
  const page = [
    '# Logs',
    '<!-- generated -->',
    '',
    '![a log](images/logs.svg)',
    '',
    'One **two**',
    'three four five six.',
  ];
  expect(plain(20, ...page, '', '- seven eight nine', '  ten eleven', '  1. twelve thirteen')).toEqual([
    ...['Logs', '════', '', 'One two three four', 'five six.', ''],
    ...['• seven eight nine', '  ten eleven', '  1. twelve thirteen'],
  ]);
});

it.each([
  ['[keys.md](keys.md)', '`talos-tui docs keys`'],
  ['[Exit codes](commands.md#exit-codes)', 'Exit codes (`talos-tui docs commands`)'],
  ['[below](#below), [notes](dev/talos.md)', 'below, notes'],
  ['[age](https://age-encryption.org)', 'age (https://age-encryption.org)'],
  ['`[a](b) **c**` and \\*', '`[a](b) **c**` and *'],
])('shows %s as %s', (markdown, text) => {
  expect(plain(80, markdown)).toEqual([text]);
});

it('wraps the cells of a table, and turns its rows into records on a narrow terminal', () => {
  const table = [
    '| key | does | note |',
    '| --- | --- | --- |',
    '| a\\|b | opens the log of the selected service | new |',
  ];
  expect(plain(34, ...table)).toEqual([
    'key  does                     note',
    '───  ───────────────────────  ────',
    'a|b  opens the log of the     new',
    '     selected service',
  ]);
  expect(plain(24, ...table)).toEqual(['a|b', '  does: opens the log of', '  the selected service', '  note: new']);
});

it('never breaks a command, but moves its comment above it', () => {
  const code = ['```sh', 'talos-tui logs -s etcd --since 1h   # the last hour', '```'];
  expect(plain(80, ...code)).toEqual([`  ${code[1]}`]);
  expect(plain(30, ...code)).toEqual(['  # the last hour', '  talos-tui logs -s etcd --since 1h']);
});

it.each(manualPages)('fits the page %s into 80 columns, without markup', (page) => {
  const prose = readFileSync(`docs/${page}.md`, 'utf8').replace(/^ *```.*?^ *```/gms, '');
  const text = typesetMarkdown(prose, 80, colourMarkdownStyles);
  expect(text.split('\n').filter((line) => styledWidth(line) > 80)).toEqual([]);
  expect(stripVTControlCharacters(text)).not.toMatch(/\]\(\S+\.(md|svg)|<!--|^#+ |\| -{3}|\*\*\w/m);
});

it.each([
  [80, ''],
  [82, '  '],
])('indents a screen of 80 columns only if it still fits: %i columns', (columns, indent) => {
  const row = '─'.repeat(80);
  expect(typesetMarkdown(`\`\`\`text\n${row}\n\`\`\``, columns, plainMarkdownStyles)).toBe(`${indent}${row}\n`);
});
