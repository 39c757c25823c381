import { expect, it } from 'vitest';
import { listAffectedTests } from '../../scripts/affected-tests.ts';

const code = new Map([
  ['source/rule.ts', ''],
  ['source/page.ts', "await import('./rule.ts');"],
  ['source/types.ts', ''],
  ['test/typed.test.ts', "import type {\n  Rule,\n} from '../source/types.ts';"],
  ['test/lab.ts', "join('test', 'fixtures');"],
  ['test/page.test.ts', "import { page } from '../source/page.ts';"],
  ['test/layers.test.ts', "readdirSync('source');"],
  ['test/manual.test.ts', "readdirSync('docs');"],
  ['test/e2e/view.test.ts', "import { lab } from '../lab.ts';"],
]);

it.each([
  ['source/rule.ts', ['page', 'layers'], ['e2e/view']],
  ['source/types.ts', ['layers'], ['e2e/view']],
  ['test/fixtures/version.json', ['e2e/view'], []],
  ['test/page.test.ts', ['page'], []],
  ['test/__snapshots__/page.test.ts.snap', ['page'], []],
  ['docs/logs.md', ['manual'], []],
  ['package-lock.json', ['typed', 'page', 'layers', 'manual', 'e2e/view'], []],
  ['LICENSE', [], []],
])('a change of %s affects %j, and through the program %j', (file, ...expected) => {
  const { direct, throughProgram } = listAffectedTests([file], code);
  expect([direct, throughProgram]).toEqual(expected.map((names) => names.map((name) => `test/${name}.test.ts`)));
});
