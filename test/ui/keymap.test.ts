import { expect, it } from 'vitest';
import { formatKey } from '../../source/domain/base/custom-keys.ts';
import { displayWidth } from '../../source/text/width.ts';
import { deployPageNames, tabPages } from '../../source/ui/core/page-names.ts';
import type { KeyboardFocus } from '../../source/ui/core/view-state.ts';
import { getKeyGroups, keyGroupByFocus } from '../../source/ui/help/key-groups.ts';
import { defaultBindings, findBinding } from '../../source/ui/keys/keymap.ts';
import { footerLine } from '../../source/ui/screens/footer.tsx';
import { lineToText } from '../../source/ui/text/lines.ts';
import { viewNames } from '../../source/views/views.ts';

const focuses = Object.keys(keyGroupByFocus) as readonly KeyboardFocus[];

it('no key is bound twice in the same focus', () => {
  for (const focus of focuses) {
    const keys = defaultBindings.filter((binding) => binding.focus.includes(focus)).flatMap(({ keys: own }) => own);
    expect(keys.length).toBe(new Set(keys).size);
  }
});

it('Enter is bound on every node tab and view', () => {
  for (const page of [...tabPages, ...viewNames]) expect(findBinding('enter', page), page).toBeDefined();
});

it('every binding is documented', () => {
  for (const { keys, description, focus } of defaultBindings) {
    expect(keys.length).toBeGreaterThan(0);
    expect(focus.length).toBeGreaterThan(0);
    expect(description.length).toBeGreaterThan(3);
  }
});

it('Escape is never the only way out', () => {
  const ways = defaultBindings.filter(({ keys }) => keys.includes('escape') && keys.length === 1);
  expect(ways.map(({ focus }) => focus.join())).toEqual([
    'log',
    'logs',
    'sources',
    deployPageNames.join(),
    'table',
    'services',
  ]);
  for (const pane of ['services', 'log'] as const) expect(findBinding('tab', pane)).toBeDefined();
  expect(findBinding('q', 'logs')).toBeDefined();
  // Ctrl+C leaves the program from everywhere; where logs are chosen, Enter leaves with what is under the cursor.
  for (const focus of focuses) expect(findBinding('ctrl+c', focus)).toBeDefined();
  expect(findBinding('enter', 'sources')).toBeDefined();
});

it.each([
  ['ctrl+d', 'Ctrl+D'],
  ['enter', '↵'],
  ['j', 'j'],
])('%s is shown as %s', (key, label) => {
  expect(formatKey(key)).toBe(label);
});

it('every binding is listed in a group', () => {
  for (const binding of defaultBindings) expect(getKeyGroups(binding).length).toBeGreaterThan(0);
  const listed = (key: string, focus: KeyboardFocus) => {
    const binding = findBinding(key, focus);
    return binding ? getKeyGroups(binding) : [];
  };
  expect(listed('enter', 'table')).toEqual(['nodes']);
  expect(listed('l', 'table')).toEqual(['nodes', 'services']);
  expect(listed('G', 'log')).toEqual(['log']);
  expect(listed('f', 'logs')).toEqual(['log']);
  expect(listed('tab', 'sources')).toEqual(['log picker']);
  expect(listed('j', 'log')).toEqual(['everywhere']);
  expect(listed('F', 'table')).toEqual(['practice']);
  expect(listed('u', 'table')).toEqual(['nodes']);
  expect(listed('enter', 'plan')).toEqual(['upgrade: nodes', 'upgrade: checks']);
  expect(listed('tab', 'plan')).toEqual(['upgrade']);
  expect(listed('y', 'pull')).toEqual(['upgrade: pull']);
  expect(listed('c', 'run')).toEqual(['upgrade: run']);
  expect(listed('y', 'report')).toEqual(['upgrade: report']);
  expect(listed('q', 'quit')).toEqual(['quit']);
});

const footerText = (...input: Parameters<typeof footerLine>): string => lineToText(footerLine(...input));

it('the footer shows the keys that fit, giving priority to help and quit', () => {
  expect(footerText('table', 80, () => ({ canAct: true, isUrgent: false }))).toBe(
    ' ↵ open   L logs   u upgrade   a actions   / filter   Tab pane   ? help   q quit',
  );
  expect(footerText('services', 80, () => ({ canAct: true, isUrgent: false }))).toBe(
    ' a actions   R restart   U start   x stop   ↵ log   Tab pane   ? help   q quit',
  );
  expect(footerText('log', 80, () => ({ canAct: true, isUrgent: false }))).toBe(
    ' / search   n next   N previous   & filter   L logs   Tab pane   ? help   q quit',
  );
  expect(footerText('sources', 80, () => ({ canAct: true, isUrgent: false }))).toBe(' ↵ show   Tab mark   esc back');
  expect(footerText('dialog', 80, () => ({ canAct: true, isUrgent: false }))).toBe(
    ' a all keys   / search   ? help   esc back',
  );
  for (const focus of focuses) {
    for (let columns = 0; columns < 90; columns++) {
      expect(displayWidth(footerText(focus, columns, () => ({ canAct: true, isUrgent: false })))).toBeLessThanOrEqual(
        columns,
      );
    }
  }
  expect(footerText('table', 17, () => ({ canAct: true, isUrgent: false }))).toBe(' ? help   q quit');
});

it('the footer includes keys that are only offered conditionally', () => {
  const offered = footerText('table', 200, ({ footer, name }) => ({
    canAct: true,
    isUrgent: false,
    footer: footer ?? name,
  }));
  expect(offered).toMatch(/h health.*t timeline|t timeline.*h health/);
});
