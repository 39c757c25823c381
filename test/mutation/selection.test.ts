import { expect, it } from 'vitest';
import { selectChangedSources } from './selection.ts';

const groups = [{ rules: ['source/a.ts', 'source/b.ts'] }, { rules: ['source/b.ts', 'source/c.ts'] }];

it('selects each changed file of a group once, and not the rest of its group', () => {
  expect(selectChangedSources(['source/c.ts', 'source/b.ts', 'source/c.ts'], groups)).toEqual({
    grouped: ['source/b.ts', 'source/c.ts'],
    ungrouped: [],
  });
});

it('lists the changed source files that are in no group', () => {
  expect(selectChangedSources(['source/ui/app.tsx', 'source/a.ts', 'source/d.ts'], groups)).toEqual({
    grouped: ['source/a.ts'],
    ungrouped: ['source/d.ts', 'source/ui/app.tsx'],
  });
});

it('selects nothing if only tests, documents and data changed', () => {
  expect(selectChangedSources(['test/source/a.ts', 'README.md', 'source/a.json'], groups)).toEqual({
    grouped: [],
    ungrouped: [],
  });
});
