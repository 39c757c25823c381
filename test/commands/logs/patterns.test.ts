import { describe, expect, it } from 'vitest';
import { readArguments } from '../../../source/commands/all.ts';
import type { LogsRequest } from '../../../source/commands/logs/command.ts';
import { countLinesWithoutLevel } from '../../../source/commands/logs/merger.ts';
import { createPatternPrinter } from '../../../source/commands/logs/patterns.ts';
import { parseLogsQuery } from '../../../source/commands/logs/query.ts';
import { loadRegexEngine } from '../../../source/domain/logs/regex.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { archiveWith, atMinute, timedLine } from '../../domain/logs/pattern-lab.ts';

await loadRegexEngine();

const { rings } = archiveWith(
  [createServiceLogSource('a', 'etcd'), [timedLine(1, 'INFO tick 1'), timedLine(50, 'ERROR lost 7 peers')]],
  [createServiceLogSource('b', 'etcd'), [timedLine(2, 'INFO tick 2'), timedLine(3, 'plain')]],
);
const parse = (words: string) =>
  parseLogsQuery(readArguments(`logs ${words}`.split(' ')).request as LogsRequest, atMinute(60));

async function print(words: string, kind: 'json' | 'raw' = 'json') {
  const limits = parse(`--patterns ${words}`);
  if (!limits.patterns) throw new Error('--patterns was ignored');
  const lines: string[] = [];
  const notes: string[] = [];
  const output = { write: async (text: string) => lines.push(...text.trimEnd().split('\n')) > 0 };
  const style = {
    kind,
    nodeNames: (id: string) => `node-${id}`,
    colours: false,
    isOne: false,
    clock: () => atMinute(60),
  };
  const note = (text: string) => void notes.push(text);
  await createPatternPrinter({
    rings,
    limits,
    query: limits.patterns,
    style,
    columns: Infinity,
    output,
    note,
    dropReason: '',
  }).print();
  return { rows: lines.map((line) => (kind === 'json' ? JSON.parse(line) : line)), notes };
}

describe('logs --patterns', () => {
  it('prints one object for each pattern that passes the filters', async () => {
    expect((await print('--level info --new-since 30m --sort frequent')).rows).toMatchObject([
      { pattern: 'tick <*>', count: 2, isNew: false, onlyNode: null, logs: [{ node: 'node-a' }, { node: 'node-b' }] },
      { message: 'lost 7 peers', level: 'error', isNew: true, onlyNode: 'node-a', lastAt: '2026-12-26T21:50:00.000Z' },
    ]);
  });

  it('prints a table without --json', async () => {
    expect((await print('--grep peers --new-since 30m', 'raw')).rows).toEqual([
      expect.stringMatching(/^COUNT +TREND +FIRST +LAST +NODES +MESSAGE$/),
      expect.stringMatching(/^ +1 .* only node-a +new +E lost 7 peers$/),
    ]);
  });

  it('marks what varies in a repeated message if there are no colours', async () => {
    expect((await print('--grep tick', 'raw')).rows[1]).toMatch(/^ +2 .* I tick <\*>$/);
  });

  it('calls nothing new if --since cuts off the earlier lines', async () => {
    expect(await print('--since 20m --new-since 30m')).toMatchObject({
      rows: [{ isNew: null }],
      notes: [expect.stringContaining('no lines from before')],
    });
  });

  it.each([
    ['--patterns -f', 'does not work with --follow'],
    ['--sort rarest', 'needs --patterns'],
    ['--patterns --sort odd', 'rarest'],
    ['--patterns -s etcd --new-since boot', 'needs --dmesg'],
  ])('refuses %s', (words, message) => {
    expect(() => parse(words)).toThrow(message);
  });
});

it('counts the matching lines that --level hides for having no level', () => {
  const count = (words: string) => rings.map((ring) => countLinesWithoutLevel(ring, parse(words)));
  expect(count('--level error')).toEqual([0, 1]);
  expect(count('--level error --grep tick')).toEqual([0, 0]);
  expect(count('--grep plain')).toEqual([0, 0]);
});

it.each([
  ['pid=273', 1],
  ['pid=27\\d$', 1],
  ['"pid":273', 1],
  ['pid=274', 0],
])('--grep %s finds %i of a JSON line, as shown or as written', (text, count) => {
  const json = archiveWith([
    createServiceLogSource('a', 'kubelet'),
    ['{"ts":1798321800000.1,"msg":"Killed","pid":273}'],
  ]);
  expect(json.rings.map((ring) => countLinesWithoutLevel(ring, parse(`--level error --grep ${text}`)))).toEqual([
    count,
  ]);
});
