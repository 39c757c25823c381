import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { docsCommand } from '../../source/commands/docs/command.ts';
import { findManualPage, manualPages } from '../../source/commands/docs/pages.ts';

const read = (...words: readonly string[]) => docsCommand.read({}, words);

it('accepts a page by name or by its docs/ path', () => {
  expect([read(), read('keys'), read('docs/keys.md')]).toEqual([null, 'keys', 'keys']);
  expect(() => read('key')).toThrow('did you mean keys?');
  expect(() => read('keys', 'logs')).toThrow('it takes one page');
});

it('finds the page of a topic that has none of its own', () => {
  expect(read('doctor')).toBe('troubleshooting');
  expect(read('upgrade-kubernetes')).toBe('kubernetes');
});

it('every page that a message refers to exists', () => {
  expect(manualPages.filter((page) => !existsSync(`docs/${page}.md`))).toEqual([]);
  const messages = readdirSync('source', { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name))
    .flatMap((name) => readFileSync(join('source', name), 'utf8').split('\n'))
    .filter((line) => !/^\s*(\/?\*|\/\/)/.test(line));
  const named = messages.flatMap((line) => [...line.matchAll(/talos-tui docs ([\w-]+)/g)].map(([, page]) => page));
  expect(named.length).toBeGreaterThan(5);
  expect(named.filter((page) => findManualPage(page ?? '') === null)).toEqual([]);
  // An installation need not have the files.
  expect(messages.filter((line) => /docs\/[\w/-]+\.md/.test(line))).toEqual([]);
});
