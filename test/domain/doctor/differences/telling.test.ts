import { describe, expect, it } from 'vitest';
import {
  canPeersExplain,
  choosePeers,
  listTelling,
  withDifferences,
} from '../../../../source/domain/doctor/differences/compare.ts';
import type { RankedDifference } from '../../../../source/domain/doctor/differences/difference.ts';
import { completeFinding, type DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { withDetails } from '../../../helpers/differences.ts';
import { failingContact, makeNode } from '../../../helpers/nodes.ts';

const problem = (more: Partial<DoctorFinding> = {}): DoctorFinding => ({
  ...completeFinding({ name: 'service', severity: 'bad', text: 'kubelet failed', next: 'Its own cure.' }),
  ...more,
});
const unexplained = problem({ isCauseUnknown: true });

const difference = (what: string, more: Partial<RankedDifference> = {}): RankedDifference => ({
  ...{ kind: 'kubelet', key: what, node: null, what, at: 1000 },
  ...{ mention: null, isSuspect: true, score: 1, wayBack: { next: 'Undo it.' } },
  ...more,
});

describe('the differences that are shown', () => {
  it.each<[string, Partial<DoctorFinding>, Partial<RankedDifference>, boolean]>([
    ['a change before a problem with a known cause', {}, {}, true],
    ['a change that is no suspect', { isCauseUnknown: true }, { isSuspect: false }, false],
    ['a difference from the peers, if the cause is known', {}, { at: null }, false],
    ['the same, if the cause is unknown', { isCauseUnknown: true }, { at: null }, true],
    ['the same, if the only cure is a way back', { isWayBack: true }, { at: null }, true],
    ['the same, if the error names it', {}, { at: null, mention: 'name' }, true],
    ['a change of a link that nothing points to', {}, { kind: 'link' }, false],
    ['the same beside a timeout', {}, { kind: 'link', mention: 'words' }, true],
    ['a change of the node, for an application', { name: 'application' }, {}, false],
    ['a change beside one that the problem has', { evidence: [{ kind: 'change', label: '', text: '' }] }, {}, false],
    ['a change beside an error', { evidence: [{ kind: 'error', label: '', text: '' }] }, {}, true],
    ['the upgrade that is blamed already', { isSinceUpgrade: true }, { kind: 'upgrade' }, false],
    ['another change beside that upgrade', { isSinceUpgrade: true }, {}, true],
  ])('%s', (_, finding, more, isShown) => {
    expect(listTelling(problem(finding), [difference('a', more)])).toHaveLength(Number(isShown));
  });

  it.each<[string, Partial<RankedDifference>, Partial<RankedDifference>, number]>([
    ['two changes', {}, {}, 2],
    ['a change, and what only differs', {}, { at: null }, 1],
    ['two that only differ', { at: null }, { at: null }, 2],
    ['one that only differs, and a change', { at: null }, {}, 2],
    ['one that the error names, and a change', { mention: 'name' }, {}, 1],
    ['two that the error names', { mention: 'name' }, { mention: 'name', at: null }, 2],
  ])('are two only for equally good reasons: %s', (_, first, second, count) => {
    const ranked = [difference('a', first), difference('b', second), difference('c', second)];
    expect(listTelling(unexplained, ranked)).toEqual(ranked.slice(0, count));
  });

  it('come before the other evidence, a change with its time', () => {
    const error = { label: 'error', text: 'exit code 1' };
    const ranked = [difference('a', { at: null, kind: 'setting' }), difference('b')];
    expect(withDifferences({ ...unexplained, evidence: [error] }, ranked).evidence).toEqual([
      { kind: 'difference', label: 'differs', text: 'a', hasSettings: true },
      { kind: 'change', label: 'changed', text: 'b (00:00)' },
      error,
    ]);
  });
});

describe('the way back', () => {
  const missing = { evidence: [{ label: 'error', text: 'iscsiadm: not found' }] };
  const refused = { evidence: [{ label: 'error', text: 'iscsiadm: permission denied' }] };
  const lostExtension = { kind: 'extension', isLoss: true } as const;
  const own = 'Its own cure.';
  const likely = 'Undo it.';
  const possible = 'If that is the cause, undo it.';

  it.each<[string, Partial<DoctorFinding>, Partial<RankedDifference>, string]>([
    ['yields to a known cure', {}, { mention: 'name' }, own],
    ['wins if the error misses what is gone', missing, { mention: 'name', isLoss: true }, likely],
    ['yields if what the error misses is still there', missing, { mention: 'name' }, own],
    ['yields if the error misses something else', missing, { isLoss: true }, own],
    ['yields if the error misses nothing', refused, { mention: 'name', isLoss: true }, own],
    ['is a guess for a mere change', { isCauseUnknown: true }, {}, possible],
    ['is a guess for a loss that nothing points to', { isCauseUnknown: true }, { isLoss: true }, possible],
    ['is a guess if only words point to it', { isCauseUnknown: true }, { mention: 'words', at: null }, possible],
    ['is likely if words point to a loss', { isCauseUnknown: true }, { mention: 'words', isLoss: true }, likely],
    ['is likely if the error names it', { isCauseUnknown: true }, { mention: 'name', at: null }, likely],
    ['is likely for the application’s own change', { isCauseUnknown: true }, { kind: 'application' }, likely],
    ['is not advised for what only differs', { isCauseUnknown: true }, { at: null }, own],
    ['is not advised if none is known', { isCauseUnknown: true }, { wayBack: undefined }, own],
    ['is not advised for a notice', { isCauseUnknown: true, severity: 'notice' }, {}, own],
    ['replaces a downgrade, which would lack a lost extension too', { isWayBack: true }, lostExtension, possible],
    ['leaves a downgrade beside a new extension', { isWayBack: true }, { kind: 'extension' }, own],
    ['leaves a downgrade beside another loss', { isWayBack: true }, { isLoss: true }, own],
  ])('%s', (_, finding, more, next) => {
    expect(withDifferences(problem(finding), [difference('a', more)]).next).toBe(next);
  });

  it('leaves the cause unknown while it is a guess', () => {
    const isUnknownAfter = (more: Partial<RankedDifference>) =>
      withDifferences(unexplained, [difference('a', more)]).isCauseUnknown === true;
    expect([isUnknownAfter({}), isUnknownAfter({ mention: 'name' })]).toEqual([true, false]);
  });
});

describe('peers', () => {
  const node = (last: number, machineType: 'worker' | 'controlplane', rest = {}) =>
    withDetails(makeNode(`10.0.0.${last}`, { machineType }, rest));
  const failing = node(1, 'worker');
  const controlPlane = node(2, 'controlplane');
  const silent = node(3, 'worker', { contact: failingContact(3) });
  const workers = [4, 5, 6, 7, 8].map((last) => node(last, 'worker'));

  it('are at most four others that respond, with the same role if any has it', () => {
    expect(choosePeers([failing], [failing, controlPlane, silent, ...workers])).toEqual(workers.slice(0, 4));
    expect(choosePeers([failing], [failing, controlPlane, silent])).toEqual([controlPlane]);
  });

  it('explain neither a silent node, nor a full disk, nor a problem without a node', () => {
    expect(canPeersExplain(problem(), [failing])).toBe(true);
    expect(canPeersExplain(problem(), [failing, silent])).toBe(false);
    expect(canPeersExplain(problem({ name: 'disk-full' }), [failing])).toBe(false);
    expect(canPeersExplain(problem(), [])).toBe(false);
  });
});
