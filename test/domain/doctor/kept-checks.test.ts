import { expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { DiagnosedNode } from '../../../source/domain/doctor/diagnosed-node.ts';
import { keepChecks } from '../../../source/domain/doctor/kept-checks.ts';
import { toDoctorInput } from '../../../source/state/findings.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

function countRuns(change: (diagnosed: DiagnosedNode) => Partial<DiagnosedNode>, otherInput: unknown = null): number {
  const [first = expect.unreachable()] = toDoctorInput(clusterOf(homelabNodes)).diagnosedNodes;
  const diagnosed = { ...first, node: { ...first.node } };
  let runs = 0;
  function run() {
    runs += 1;
    return [];
  }
  keepChecks(diagnosed, [null], run);
  keepChecks({ ...diagnosed, ...change(diagnosed) }, [otherInput], run);
  return runs;
}

it('does not check a node again while nothing about it has changed', () => {
  expect(countRuns(() => ({}))).toBe(1);
});

it.each<[string, (diagnosed: DiagnosedNode) => Partial<DiagnosedNode>]>([
  ['its record', ({ node }) => ({ node: { ...node } })],
  ['its readings', () => ({ getReading: () => loadingState })],
  ['the time', ({ now }) => ({ now: now + 60_000 })],
  ['a field that it did not have', () => ({ isGivenUp: true })],
])('checks a node again after a change of %s', (_, change) => {
  expect(countRuns(change)).toBe(2);
});

it('checks a node again if another input has changed', () => {
  expect(countRuns(() => ({}), 'a rollback')).toBe(2);
});
