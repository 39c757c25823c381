import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isKeyTableStale } from '../scripts/generate-key-table.ts';
import { staleFiles } from '../scripts/generate-tables.ts';
import { readArguments } from '../source/commands/all.ts';
import { manualPages } from '../source/commands/docs/pages.ts';
import { listCustomKeyErrors } from '../source/config/custom-keys.ts';
import { listLeafKeys } from '../source/config/problems.ts';
import { configSchema } from '../source/config/schema.ts';
import { findingNames } from '../source/domain/cluster/status/finding-kinds.ts';
import { checkIds } from '../source/domain/preflight/check-list.ts';
import { tabTitles } from '../source/views/tabs/tabs.ts';
import { fences, manualCommands, manualFiles } from './helpers/manual.ts';

const read = (file: string): string => readFileSync(file, 'utf8');
const found = (text: string, pattern: RegExp): readonly string[] =>
  [...text.matchAll(pattern)].map(([, first = '']) => first);

describe('the generated parts are up to date (otherwise: npm run docs)', () => {
  it('in the manual', () => expect(staleFiles().map(({ name }) => name)).toEqual([]));
  it('in the key table that config.json is checked with', () => expect(isKeyTableStale()).toBe(false));
});

describe('the manual', () => {
  it('has every page in `talos-tui docs` and in the README', () => {
    const pages = manualFiles.slice(1);
    expect(pages.map((file) => basename(file, '.md')).toSorted()).toEqual(manualPages.toSorted());
    expect(pages.filter((file) => !read('README.md').includes(`(${file})`))).toEqual([]);
  });

  it('links to files and headings that exist', () => {
    const anchorsOf = (file: string): readonly string[] =>
      found(read(file).replace(fences, ''), /^#+ (.+)$/gm).map((heading) =>
        heading
          .toLowerCase()
          .replace(/[^\w -]/g, '')
          .replaceAll(' ', '-'),
      );
    const broken = globSync(['*.md', 'docs/**/*.md']).flatMap((file) =>
      found(read(file), /\]\((?!https?:)([^)]+)\)/g).flatMap((link) => {
        const [path, anchor] = link.split('#');
        const target = path ? join(dirname(file), path) : file;
        const exists = existsSync(target) && (anchor === undefined || anchorsOf(target).includes(anchor));
        return exists ? [] : `${file}: ${link}`;
      }),
    );
    expect(broken).toEqual([]);
  });

  it('has only commands that parse', () => {
    const refused = manualCommands.flatMap(({ file, args }) => {
      try {
        readArguments(args);
        return [];
      } catch (error) {
        return `${file}: talos-tui ${args.join(' ')}: ${error}`;
      }
    });
    expect(refused).toEqual([]);
    expect(manualCommands.length).toBeGreaterThan(60);
  });

  it('has only valid examples of config.json', () => {
    const examples = manualFiles.flatMap((file) => found(read(file), /^```json\n(.*?)^```/gms));
    for (const text of examples) {
      const config = JSON.parse(text.startsWith('{') ? text : `{${text}}`);
      expect(configSchema.safeParse(config).error, text).toBeUndefined();
      expect(listCustomKeyErrors(config.keys ?? {}), text).toEqual([]);
    }
    expect(examples.length).toBeGreaterThan(5);
  });

  it('names only settings that exist', () => {
    const keys = listLeafKeys().map(([key]) => key);
    const sections = new Set(keys.filter((key) => key.includes('.')).map((key) => key.split('.')[0]));
    const named = manualFiles
      .flatMap((file) => found(read(file), /`(\w+\.\w+)`/g))
      .filter((name) => sections.has(name.split('.')[0]));
    expect(named.filter((name) => !keys.includes(name))).toEqual([]);
  });

  it('has a line for every problem of the doctor, every check and every tab', () => {
    const page = read('docs/problems.md');
    const missing = [...findingNames, ...checkIds].filter((name) => !page.includes(`\`${name}\``));
    // The doctor never reports these two. They exist so that an older config.json stays valid.
    expect(missing).toEqual(['dhcp', 'flannel']);
    expect(Object.values(tabTitles).filter((tab) => !read('docs/screen.md').includes(`\`${tab}\``))).toEqual([]);
  });
});

describe('the pages for contributors', () => {
  it('name rules and tests that exist', () => {
    const promises = read('docs/dev/safety.md').matchAll(/^\|[^|]+\| (`[^|]+)\| (`[^|]+)\|/gm);
    const listPaths = (root: string, cell = '') => found(cell, /`(.+?)`/g).map((name) => `${root}/${name}`);
    const files = [
      ...['architecture', 'recipes', 'tests'].flatMap((page) => found(read(`docs/dev/${page}.md`), /`(test\/[^`]+)`/g)),
      ...found(read('docs/dev/recipes.md'), /`(?!test\/)([a-z]+\/[a-z\d/-]+\.ts)`/g).map((name) => `source/${name}`),
      ...[...promises].flatMap(([, rules, tests]) => [...listPaths('source', rules), ...listPaths('test', tests)]),
    ];
    expect(files.length).toBeGreaterThan(20);
    expect(files.filter((file) => !existsSync(file))).toEqual([]);
  });

  it('explain every check of an upgrade, in order', () => {
    expect(found(read('docs/dev/checks.md'), /^\| `(\S+)` \|/gm)).toEqual(checkIds);
  });
});
