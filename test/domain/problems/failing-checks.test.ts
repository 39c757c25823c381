import { expect, it } from 'vitest';
import { busyComputerFailure, type Failure } from '../../../source/domain/base/failure.ts';
import { createCheck, type DoctorCheck } from '../../../source/domain/doctor/finding.ts';
import {
  countFailedChecks,
  type FailedCheck,
  toFailingChecksProblem,
  withoutWorkingChecks,
} from '../../../source/domain/problems/failing-checks.ts';
import { printedAs } from '../../helpers/advice.ts';

const minute = 60_000;
const node = '192.168.1.102';
const failure = (kind: Failure['kind']): Failure => ({ kind, message: 'it failed', hint: null });
const working = createCheck('kernel log', 'dmesg', [], { node });
const failing = (error = failure('output-limit')): DoctorCheck => ({ ...working, state: 'not read', error });
const thrice = (check: DoctorCheck) => [check, check, check];

/** Null stands for a round in which the node is silent, spared or rebooting. */
function countRounds(rounds: readonly (DoctorCheck | null)[], intervalMs = 4 * minute): readonly FailedCheck[] {
  let failed: readonly FailedCheck[] = [];
  for (const [index, check] of rounds.entries()) {
    const fitNodes = new Set(check ? [node] : []);
    failed = countFailedChecks(failed, { checks: [check ?? failing()], at: index * intervalMs, fitNodes });
  }
  return failed;
}

const toProblem = (failed: readonly FailedCheck[]) => toFailingChecksProblem(failed, () => 'intel');

it('reports a check that has failed in three rounds, with the command that shows why', () => {
  expect(toProblem(countRounds(thrice(failing())))).toMatchObject({
    short: 'The "kernel log" check keeps failing on intel',
    since: 0,
    evidence: [{ label: 'error', text: 'it failed' }],
    remedy: { steps: printedAs(expect.stringContaining(`dmesg -n ${node}`)) },
  });
});

it.each<[string, readonly (DoctorCheck | null)[], number?]>([
  ['two failures', [failing(), failing()]],
  ['failures with a success between them', [failing(), failing(), working, failing()]],
  ['three failures within two minutes', thrice(failing()), minute],
  ['a node that is not fit', [null, null, null]],
  ['failures around a reboot', [failing(), failing(), null, failing()]],
  ['what this Talos lacks', thrice(failing(failure('unimplemented')))],
  ['what the role forbids', thrice(failing(failure('permission')))],
  ['a lost jump host', thrice(failing(failure('jump-host')))],
  ['a busy computer', thrice(failing(busyComputerFailure))],
  ['an unreachable Kubernetes', thrice(createCheck('pods', '', [], { error: failure('timeout') }))],
])('raises no alarm for %s', (_, rounds, intervalMs = undefined) => {
  expect(toProblem(countRounds(rounds, intervalMs))).toBeNull();
});

it('keeps the alarm while the node is away, and ends it as soon as the read works', () => {
  const failed = countRounds([...thrice(failing()), null]);
  expect(toProblem(withoutWorkingChecks(failed, [{ ...working, state: 'reading' }]))).not.toBeNull();
  expect(withoutWorkingChecks(failed, [working])).toEqual([]);
});

it('makes one problem of several checks and nodes', () => {
  const failed = countRounds(thrice(failing()));
  const others = failed.map((check) => ({ ...check, name: 'links', node: '192.168.1.103' }));
  expect(toProblem([...failed, ...others])?.short).toBe('2 checks keep failing on 2 nodes');
});
