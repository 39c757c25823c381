import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { findMatchedText } from './helpers/matched-words.ts';

/*
 * No rule may depend on the wording of our own messages: give the data a `kind` or a field instead.
 * Code may match what another program prints, if fixtures/matched-words.txt says where that program prints it.
 */

const cited = new Set(
  readFileSync('test/fixtures/matched-words.txt', 'utf8')
    .split('\n')
    .filter((line) => !line.startsWith('#'))
    .flatMap((line) => line.split(' | ')),
);

function readSources(): ReadonlyMap<string, string> {
  const files = readdirSync('source', { recursive: true, encoding: 'utf8' }).filter(
    (file) => /\.tsx?$/.test(file) && !file.startsWith('simulator'),
  );
  return new Map(files.map((file) => [file, readFileSync(join('source', file), 'utf8')]));
}

let sources = readSources();
// The worker goes on with other files, and the syntax trees are large.
afterAll(() => {
  sources = new Map();
});

it('source/ matches only on messages of other programs, each with a cited origin', () => {
  const found = findMatchedText(sources);
  const uncited = found.filter(({ words }) => !cited.has(words));
  expect(uncited.map(({ file, line, words }) => `source/${file}:${line}: ${words}`)).toEqual([]);
  expect(found.length).toBeGreaterThan(100);
});

/** A sentence may warn of such a command, and the list of actions names the one that each action replaces. */
const disruptiveCommandPattern =
  /(?<!(?:Never|not) run )\b(?:talosctl (?:reset|reboot|shutdown|rollback|bootstrap|patch|etcd (?:remove-member|leave|defrag))|kubectl (?:delete|drain))\b/;

it('no rule writes a command that interrupts or destroys, because only a step passes the guard', () => {
  const found = [...sources]
    .filter(([file]) => /^(domain|state|views)\//.test(file))
    .flatMap(([file, code]) => code.split('\n').map((line) => `${file}: ${line.replace(/^\s*(\/?\*|\/\/).*/, '')}`))
    .filter((line) => disruptiveCommandPattern.test(line));
  expect(found).toEqual([]);
});

describe('findMatchedText', () => {
  const wordsIn = (code: string) => {
    const sources = { 'a.ts': code, 'b.ts': "export const away = 'is away';" };
    return [...new Set(findMatchedText(new Map(Object.entries(sources))).map(({ words }) => words))];
  };

  it.each([
    "reason === 'is away'",
    "'is away' !== one?.failure.message",
    "(lastProblem ?? '').trim().startsWith('is away')",
    "line.includes('is away')",
    'hint.replace(/^is away: /, "")',
    'const rules = [/\\w+ is away$/];',
    "switch (why) { case 'is away': }",
    "['is away'].includes(text)",
    "import { away } from './b.ts'; remedy === away",
  ])('finds %s', (code) => {
    expect(wordsIn(code)).toEqual(['is away']);
  });

  it('finds a single word stripped from a message with replace()', () => {
    expect(wordsIn("summary.replace(/^reading /, '')")).toEqual(['reading']);
  });

  it.each([
    "type Reason = 'is away'; reason === 'is away'",
    "text.split('\\n')",
    "message === ''",
    "const message = 'is away'; // reason === 'is away'",
  ])('ignores %s', (code) => {
    expect(wordsIn(code)).toEqual([]);
  });
});
