import { expect, it } from 'vitest';
import { newsLines, nodeChangeLines, problemLines } from '../../../source/commands/view/plain/change-lines.ts';
import { compareNodes } from '../../../source/domain/cluster/inventory/node-changes.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { problemOn } from '../../helpers/problems.ts';

const at = Date.parse('2026-11-23T18:41:30Z');
const problem = problemOn('intel', 'dns', { takesDown: { apps: ['shop/db'], data: [] } });

const rest = { at, isUrgent: false, change: {} };

it.each([
  ['alarm', [problem], 'intel: degraded since 18:41: dns: its error; down: shop/db'],
  ['end', [problemOn('ryzen', 'clock')], 'intel: healthy since 18:41'],
  ['end', [problemOn('intel', 'clock')], 'intel: resolved since 18:41: dns'],
] as const)('words a problem’s %s', (kind, left, line) => {
  expect(newsLines([{ ...rest, kind, problem }], left)).toEqual([line]);
});

it('groups many changes of the same kind into one line', () => {
  const names = Array.from({ length: 40 }, (_, index) => `w${index + 1}`);
  const news = names.map((name) => ({ ...rest, kind: 'alarm', problem: problemOn(name, 'dns') }) as const);
  expect(newsLines(news, [])).toEqual([`${names.slice(0, 30).join(', ')} and 10 more: degraded since 18:41: dns`]);
});

it('the summary says why a problem is no alarm', () => {
  expect(problemLines([problemOn('intel', 'stage', { excuse: 'starting' })])).toEqual([
    'intel: degraded (starting): stage: its error',
  ]);
});

const intel = homelabNode('intel');
const version = { talosVersion: 'v1.13.9', architecture: null, platform: null };

it.each([
  [['ryzen: listed since 18:41'], [intel, homelabNode('ryzen')]],
  [['intel: no longer listed since 18:41'], []],
  [
    ['intel: cordoned since 18:41'],
    [homelabNode('intel', { kubernetes: { name: 'intel', ready: true, cordoned: true } })],
  ],
  [['intel: Talos v1.13.9 since 18:41, was v1.13.1'], [homelabNode('intel', { version })]],
  [[], [{ ...intel, address: '10.0.0.7' }]],
])('prints a change that is no problem: %j', (lines, nodes) => {
  const { changes } = compareNodes(compareNodes([], [intel], {}).known, nodes, { [intel.address]: '10.0.0.7' });
  expect(nodeChangeLines(changes, at)).toEqual(lines);
});
