import { expect, it } from 'vitest';
import { reportLines } from '../../../source/ui/run/report-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';

const show = (lines: readonly string[], columns = 80) =>
  reportLines(lines.join('\n'), columns).map((line) => lineToText(line).trimEnd());

it('shows a report without its title and its markup', () => {
  expect(show(['# Upgrade', '', '## Nodes', '', '- id `` `a` ``, \\<b\\> \\& co', '', 'one', 'two'])).toEqual([
    ' Nodes',
    ' · id `a`, <b> & co',
    '',
    ' one',
    ' two',
    '',
  ]);
});

it('keeps an escaped bar within its cell', () => {
  const [, row] = show(['| Node | Condition |', '| --- | --- |', '| a \\| b | upgraded |']);
  expect(row).toMatch(/^ a \| b +upgraded$/);
});

it('keeps the indentation of code, and a fence inside it', () => {
  expect(show(['````yaml', 'a:', '  b: c', '```', '# d', '````'])).toEqual([
    '   a:',
    '     b: c',
    '   ```',
    '   # d',
    '',
  ]);
});

it('wraps the same report anew when the width changes', () => {
  const report = ['one two three four'];
  expect(show(report, 80)).toHaveLength(2);
  expect(show(report, 12).length).toBeGreaterThan(2);
});
