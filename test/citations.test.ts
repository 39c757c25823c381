import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const files = ['source', 'test', 'scripts', 'docs'].flatMap((folder) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(tsx?|md)$/.test(name) && !name.startsWith('fixtures'))
    .map((name) => join(folder, name)),
);
const headingsOf = (page: string): readonly string[] =>
  [...readFileSync(page, 'utf8').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => heading);

it('comments cite pages and headings that exist', () => {
  const cited = files.flatMap((file) =>
    // A comment may break the line between page and heading.
    [
      ...readFileSync(file, 'utf8')
        .replace(/\n\s*(\*|\/\/) /g, ' ')
        .matchAll(/\b(docs\/[\w/-]+\.md)(?:, "([^"]+)")?/g),
    ].map(([, page = '', heading]) => ({ file, page, heading })),
  );
  const wrong = cited.filter(
    ({ page, heading }) => !existsSync(page) || (heading !== undefined && !headingsOf(page).includes(heading)),
  );
  expect(wrong).toEqual([]);
  expect(cited.length).toBeGreaterThan(20);
});
