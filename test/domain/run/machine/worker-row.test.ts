import { expect, it } from 'vitest';
import type { NodeRole } from '../../../../source/domain/cluster/nodes/node.ts';
import { type KeyedWarning, makeKeyedWarning } from '../../../../source/domain/preflight/warning-keys.ts';
import {
  canConfirmRow,
  describeRowEnd,
  describeRowScope,
  isCoveredByRow,
  listRowWarnings,
  listRowWorkers,
  mergeForecasts,
  withRowConfirmed,
  withRowReviewed,
} from '../../../../source/domain/run/machine/worker-row.ts';
import { toQuestionWarnings, withWarnings } from '../../../../source/domain/run/preflight/question-warnings.ts';
import type { PendingConfirmation, RunEvent, RunState } from '../../../../source/domain/run/types.ts';
import { journalEntrySchema } from '../../../../source/state/run/journal-schema.ts';
import { workloadWith } from '../../../helpers/interruptions.ts';
import { drive, foundAt, runNode, runPlan } from '../run-lab.ts';

const warningOf = (id: string, ...nodes: string[]): KeyedWarning => ({
  text: `${id} ${nodes.join()}`,
  keys: nodes.map((node) => ({ id, node, extent: 0 })),
});

const warnOf = (...ids: string[]) => toQuestionWarnings(ids.map((id) => makeKeyedWarning(id, null, id)));

function atSecondNode(roles: readonly NodeRole[]): RunState {
  const state = drive(runPlan({ nodes: roles.map((role, at) => runNode(`n${at}`, `10.0.0.${at}`, role)) })).state();
  return { ...state, at: 1, nodes: state.nodes.map((one, at) => (at === 0 ? { ...one, state: 'done' } : one)) };
}

it.each([
  [['worker', 'worker', 'worker'], 2],
  [['controlplane', 'worker', 'worker'], 0],
  [['worker', 'controlplane', 'worker'], 0],
  [['worker', 'worker', 'controlplane', 'worker'], 1],
] as const)('after the first of %j, a row has %i workers', (roles, count) => {
  expect(listRowWorkers(atSecondNode(roles))).toHaveLength(count);
});

it.each([
  ['the outage that was shown', [workloadWith('db', 'down')], [], true],
  ['no outage', [], ['old'], true],
  ['another outage', [workloadWith('web', 'down')], [], false],
  ['a worse outage', [{ ...workloadWith('db', 'down'), outcome: 'lost' as const }], [], false],
  ['a shown and a new outage', [workloadWith('db', 'down'), workloadWith('web', 'down')], [], false],
  [
    'a restart that a budget covers',
    [{ ...workloadWith('web', 'restarts elsewhere'), isKeptByBudget: true }],
    [],
    true,
  ],
  ['a new brief interruption', [{ ...workloadWith('web', 'keeps running'), services: ['apps/web-rw'] }], [], false],
  ['a milder outage', [{ ...workloadWith('db', 'keeps running'), services: ['apps/db-rw'] }], [], true],
  ['a new warning', [], ['new'], false],
  ['no forecast', undefined, [], false],
])('decides whether a question with %s needs no answer', (_, forecast, warnings, isCovered) => {
  const row = { ...foundAt('10.0.0.1', { forecast: [] }), ...warnOf('old'), ahead: [workloadWith('db', 'down')] };
  const pendingConfirmation = { ...foundAt('10.0.0.1', forecast && { forecast }), ...warnOf(...warnings) };
  expect(isCoveredByRow({ ...atSecondNode(['worker', 'worker']), row, pendingConfirmation })).toBe(isCovered);
});

it.each([
  [['10.0.0.1', '10.0.0.2'], true],
  [['10.0.0.2'], false],
])('after a warning for %j, the same for the next worker needs no answer: %s', (shown, isCovered) => {
  const row = { ...foundAt('10.0.0.0'), laterWarnings: [warningOf('unsigned', ...shown)] };
  const pendingConfirmation = withWarnings(foundAt('10.0.0.1'), [warningOf('unsigned', '10.0.0.1')]);
  expect(isCoveredByRow({ ...atSecondNode(['worker', 'worker']), row, pendingConfirmation })).toBe(isCovered);
});

it('keeps the interrupted Services of every worker of a row', () => {
  const calm = workloadWith('db', 'keeps running');
  const merged = mergeForecasts([{ ...calm, services: ['apps/db-a'] }, calm, { ...calm, services: ['apps/db-b'] }]);
  expect(merged).toEqual([{ ...calm, services: ['apps/db-a', 'apps/db-b'] }]);
});

const question = (more: Partial<PendingConfirmation> = {}): PendingConfirmation => ({
  ...foundAt('10.0.0.1', { forecast: [] }),
  ...more,
});

const inRow = (more: Partial<RunState> = {}): RunState => ({
  ...atSecondNode(['worker', 'worker', 'worker']),
  phase: 'confirming',
  row: { ...foundAt('10.0.0.0', { forecast: [] }), ahead: [workloadWith('db', 'restarts elsewhere')] },
  pendingConfirmation: question(),
  ...more,
});

const review = (state: RunState, event: RunEvent = { type: 'continued' }): RunState =>
  withRowReviewed({ state, effects: [] }, event).state;

const withForecast = (...forecast: ReturnType<typeof workloadWith>[]) => ({
  pendingConfirmation: foundAt('10.0.0.1', { forecast }),
});

it.each<[string, Partial<RunState>, RunEvent?]>([
  ['talos-tui was restarted', {}, { type: 'resumed' }],
  ['the run was paused', { phase: 'paused' }],
  ['the run stopped at n1', { phase: 'failed' }],
  ['the pods on n1 cannot be read', { pendingConfirmation: foundAt('10.0.0.1') }],
  ['there is a new warning: n1 is full', { pendingConfirmation: question({ warnings: ['n1 is full.'] }) }],
  ['apps/db would now be down', withForecast(workloadWith('web', 'restarts elsewhere'), workloadWith('db', 'down'))],
  ['apps/db may now be unable to move', withForecast(workloadWith('db', 'unknown'))],
])('ends a row, and says that %s', (reason, more, event) => {
  const state = review(inRow(more), event);
  expect([state.row, describeRowEnd(state)]).toEqual([undefined, [`Asking again, because ${reason}.`]]);
});

it.each<[string, Partial<RunState>]>([
  ['a question holds nothing new', {}],
  ['a worker is being upgraded', { phase: 'working', pendingConfirmation: question({ warnings: ['old'] }) }],
  ['the pods could never be read', { row: foundAt('10.0.0.0'), pendingConfirmation: foundAt('10.0.0.1') }],
])('keeps a row if %s', (_, more) => {
  const state = inRow(more);
  expect([review(state), describeRowEnd(review(state))]).toEqual([state, []]);
});

it('gives no reason if there was no row, or if a control plane is next', () => {
  expect(describeRowEnd(review(inRow({ row: undefined }), { type: 'resumed' }))).toEqual([]);
  const last = review(inRow({ plan: atSecondNode(['worker', 'controlplane', 'worker']).plan }));
  expect([last.row, describeRowEnd(last)]).toEqual([undefined, []]);
});

it('keeps the reason until a step is confirmed', () => {
  const ended = review(inRow({ phase: 'paused' }));
  const confirmed = { type: 'confirmed', typed: 'y', address: '10.0.0.1', ticket: 1 } as const;
  expect(review({ ...ended, phase: 'confirming' }, confirmed).rowEnd).toBe(ended.rowEnd);
  expect(review({ ...ended, phase: 'working' }).rowEnd).toBe(ended.rowEnd);
  expect(review({ ...ended, phase: 'working' }, confirmed)).toEqual({ ...ended, phase: 'working', rowEnd: undefined });
});

it('covers no question without a row, and nothing without a question', () => {
  expect(isCoveredByRow(inRow({ row: undefined }))).toBe(false);
  expect(isCoveredByRow(inRow({ pendingConfirmation: null }))).toBe(false);
});

const withNodeStates = (...states: readonly ('done' | 'failed' | 'waiting' | 'skipped')[]) => ({
  nodes: inRow().nodes.map((one, at) => ({ ...one, state: states[at] ?? one.state })),
});

it.each<[string, Partial<RunState>, boolean]>([
  ['with the outages of the later workers', {}, true],
  ['at the retry of a worker', withNodeStates('done', 'failed'), true],
  ['if the pods cannot be read', { pendingConfirmation: foundAt('10.0.0.1') }, true],
  ['without the outages of the later workers', { pendingConfirmation: question() }, false],
  ['before a worker is verified', withNodeStates('skipped'), false],
  ['if no other worker waits', withNodeStates('done', 'waiting', 'done'), false],
  ['for a rollback', { action: 'rollback' }, false],
  ['without a question', { phase: 'checking' }, false],
])('decides whether a row can be confirmed %s', (_, more, isOffered) => {
  expect(canConfirmRow(inRow({ pendingConfirmation: question({ ahead: [] }), ...more }))).toBe(isOffered);
});

it.each([
  ['the worker whose turn it was', warningOf('full', '10.0.0.0'), warningOf('full', '10.0.0.1'), true],
  ['one of its nodes', warningOf('full', '10.0.0.0'), warningOf('full', '10.0.0.1', '10.0.0.2'), false],
  ['a later worker', warningOf('full', '10.0.0.2'), warningOf('full', '10.0.0.1'), false],
  ['another matter', warningOf('slow', '10.0.0.1'), warningOf('full', '10.0.0.1'), false],
])('decides whether a warning needs no answer after one about %s', (_, shown, now, isCovered) => {
  const row = { ...foundAt('10.0.0.0'), folded: [shown], warnings: [shown.text] };
  const pendingConfirmation = question({ folded: [warningOf('other', '10.0.0.9'), now], warnings: [now.text] });
  expect(isCoveredByRow(inRow({ row, pendingConfirmation }))).toBe(isCovered);
});

it('asks again if the warnings have no keys, as in an old journal', () => {
  const row = { ...foundAt('10.0.0.0'), warnings: ['old'] };
  expect(isCoveredByRow(inRow({ row, pendingConfirmation: question({ warnings: ['old'] }) }))).toBe(false);
  expect(isCoveredByRow(inRow({ row, pendingConfirmation: question(warnOf('old')) }))).toBe(false);
});

it('reads the warnings of a version 8 journal, without keys', () => {
  const folded = [{ text: 'full', kind: '{node} full', addresses: ['10.0.0.1'] }];
  const found = { ...foundAt('10.0.0.1'), warnings: ['full'], folded, laterWarnings: folded };
  const event = { type: 'checked', ticket: 1, address: '10.0.0.1', blocked: [], found };
  const unknown = [{ text: 'full', keys: [] }];
  expect(journalEntrySchema.parse({ at: '2026-01-01T00:00:00Z', event }).event).toMatchObject({
    found: { warnings: ['full'], folded: unknown, laterWarnings: unknown },
  });
});

it('lists a warning that later workers share once', () => {
  const folded = [warningOf('full', 'a'), warningOf('slow', 'a'), warningOf('old', 'a')];
  const laterWarnings = [warningOf('full', 'a', 'b'), warningOf('old', 'a', 'b')];
  const warnings = folded.map(({ text }) => text);
  expect(listRowWarnings(question({ folded, laterWarnings, warnings }))).toEqual(['slow a', 'full a,b', 'old a,b']);
  expect(listRowWarnings(question({ warnings }))).toEqual(warnings);
});

it('keeps the worst outage of each workload, worst first', () => {
  const down = workloadWith('db', 'down');
  const moved = workloadWith('cache', 'restarts elsewhere');
  const brief = { ...workloadWith('cache', 'keeps running'), services: ['apps/cache'] };
  const all = [moved, brief, down, workloadWith('db', 'unknown'), workloadWith('web', 'keeps running')];
  expect(mergeForecasts(all)).toEqual([down, moved]);
});

function withPools(pools: readonly (string | undefined)[]): RunState {
  const state = atSecondNode(pools.map(() => 'worker'));
  const nodes = state.plan.nodes.map((node, at) => ({ ...node, pool: pools[at] }));
  return { ...state, plan: { ...state.plan, nodes } };
}

it.each([
  [['gpu', 'gpu', 'gpu', 'db'], 2, 'the rest of pool gpu'],
  [['db', 'gpu', 'gpu', 'gpu'], 0, 'the rest of pool gpu'],
  [[undefined, undefined, undefined, 'db'], 2, 'the other workers without a pool'],
  [[undefined, undefined, undefined], 2, 'all remaining workers'],
])('after the first of the pools %j, a row has %i workers', (pools, count, scope) => {
  const state = withPools(pools);
  expect([listRowWorkers(state).length, describeRowScope(state)]).toEqual([count, scope]);
});

it.each([
  ['gpu', true],
  ['db', false],
])('a row in the pool %s covers a worker of the pool gpu: %s', (pool, isCovered) => {
  const pendingConfirmation = foundAt('10.0.0.1');
  const { row } = withRowConfirmed({ ...withPools([pool, pool]), pendingConfirmation });
  expect(isCoveredByRow({ ...withPools(['gpu', 'gpu']), row, pendingConfirmation })).toBe(isCovered);
});
