import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { isKeyTableStale } from '../scripts/generate-key-table.ts';
import { staleFiles } from '../scripts/generate-tables.ts';
import { checkIds } from '../source/domain/preflight/plan.ts';

it('keys and faults stand in README and docs as the program has them (else: npm run docs)', () => {
  expect(staleFiles().map(({ name }) => name)).toEqual([]);
});

it('the keys with which config.json is checked are those of the program (else: npm run docs)', () => {
  expect(isKeyTableStale()).toBe(false);
});

it('README and docs link to files that are there', () => {
  for (const file of globSync(['*.md', 'docs/**/*.md'])) {
    const folder = `${dirname(file)}/`;
    const links = [...readFileSync(file, 'utf8').matchAll(/\]\((?!https?:)([^)#]+)/g)].map(
      (match) => match[1],
    );
    for (const link of links) expect(existsSync(`${folder}${link}`), `${link} in ${file}`).toBe(true);
  }
});

it('what is guaranteed of a run names tests that are there', () => {
  const files = [...readFileSync('docs/dev/architecture.md', 'utf8').matchAll(/`(test\/[^`]+)`/g)].map(
    (match) => match[1] ?? '',
  );
  expect(files.length).toBeGreaterThan(20);
  for (const file of files) expect(existsSync(file), file).toBe(true);
});

it('docs explain every check of an upgrade, in order', () => {
  const headings = readFileSync('docs/dev/checks.md', 'utf8').matchAll(/^## (\S+)$/gm);
  expect([...headings].map((match) => match[1])).toEqual(checkIds);
});

it('every health rule in the docs has a test of its number', () => {
  const numbers = [...readFileSync('docs/dev/health.md', 'utf8').matchAll(/^\| (\d+) \|/gm)].map(
    (match) => match[1],
  );
  const tests = readFileSync('test/domain/health.test.ts', 'utf8');
  expect(numbers).toHaveLength(18);
  for (const number of numbers) expect(tests, `rule ${number}`).toContain(`it('${number}: `);
});
