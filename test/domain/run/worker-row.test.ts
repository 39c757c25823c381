import { expect, it } from 'vitest';
import { formatNameList } from '../../../source/domain/count-text.ts';
import type { NodeRole } from '../../../source/domain/node.ts';
import { makeFinding } from '../../../source/domain/preflight/finding.ts';
import { foldWarnings } from '../../../source/domain/preflight/fold-warnings.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import { isCoveredByRow, listRowWorkers, mergeForecasts } from '../../../source/domain/run/worker-row.ts';
import { workloadWith } from '../../helpers/interruptions.ts';
import { drive, foundAt, runNode, runPlan } from './run-lab.ts';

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
  ['a worse outage', [workloadWith('db', 'lost')], [], false],
  ['a new brief interruption', [{ ...workloadWith('web', 'keeps running'), services: ['apps/web-rw'] }], [], false],
  ['a milder outage', [{ ...workloadWith('db', 'keeps running'), services: ['apps/db-rw'] }], [], true],
  ['a new warning', [], ['new'], false],
  ['no forecast', undefined, [], false],
])('decides whether a question with %s needs no answer', (_, forecast, warnings, isCovered) => {
  const row = { ...foundAt('10.0.0.1', { forecast: [] }), warnings: ['old'], ahead: [workloadWith('db', 'down')] };
  const pendingConfirmation = { ...foundAt('10.0.0.1', forecast && { forecast }), warnings };
  expect(isCoveredByRow({ ...atSecondNode(['worker', 'worker']), row, pendingConfirmation })).toBe(isCovered);
});

it.each([
  [['10.0.0.1', '10.0.0.2'], true],
  [['10.0.0.2'], false],
])('after a warning for %j, the same for the next worker needs no answer: %s', (shown, isCovered) => {
  const fold = (some: readonly string[]) =>
    foldWarnings([makeFinding('warning', `${formatNameList(some)}: unsigned`, null)], [], some);
  const row = { ...foundAt('10.0.0.0'), laterWarnings: fold(shown) };
  const pendingConfirmation = { ...foundAt('10.0.0.1'), folded: fold(['10.0.0.1']), warnings: ['10.0.0.1: unsigned'] };
  expect(isCoveredByRow({ ...atSecondNode(['worker', 'worker']), row, pendingConfirmation })).toBe(isCovered);
});

it('keeps the interrupted Services of every worker of a row', () => {
  const calm = workloadWith('db', 'keeps running');
  const merged = mergeForecasts([{ ...calm, services: ['apps/db-a'] }, calm, { ...calm, services: ['apps/db-b'] }]);
  expect(merged).toEqual([{ ...calm, services: ['apps/db-a', 'apps/db-b'] }]);
});
