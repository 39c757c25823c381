import { expect, it } from 'vitest';
import type { FoundDifference } from '../../../../source/domain/doctor/differences/difference.ts';
import { rankDifferences } from '../../../../source/domain/doctor/differences/rank.ts';
import { completeFinding, type DoctorFinding } from '../../../../source/domain/doctor/finding.ts';

const since = Date.UTC(2027, 0, 8, 12);
const before = (minutes: number): number => since - minutes * 60_000;

const difference = (more: Partial<FoundDifference>): FoundDifference => ({
  ...{ kind: 'kubelet', key: 'kubelet', node: '10.0.0.1', what: 'the kubelet is new', at: before(5) },
  ...more,
});

function rank(all: readonly Partial<FoundDifference>[], more: Partial<DoctorFinding> = {}, errors: string[] = []) {
  const finding = { ...completeFinding({ name: 'service', text: 'it fails', next: '', node: '10.0.0.1' }), ...more };
  return rankDifferences(all.map(difference), { finding, since, errors, getSplit: () => 1 });
}

const anywhere = { name: 'application', node: null } as const;
const microcode = { kind: 'extension', at: null, names: ['intel-ucode'] } as const;

it.each<[string, Partial<FoundDifference>, Partial<DoctorFinding>, boolean]>([
  ['a change just before', {}, {}, true],
  ['a change a quarter of an hour before', { at: before(15) }, {}, false],
  ['a change that was noticed a minute later', { at: before(-1) }, {}, true],
  ['a change two minutes later', { at: before(-2) }, {}, false],
  ['a change at some time in the last hour', { after: before(64) }, {}, true],
  ['a change at some time in a longer gap', { after: before(65) }, {}, false],
  ['an upgrade, for an application on several nodes', { kind: 'upgrade' }, anywhere, false],
  ['an upgrade, for an application on that node', { kind: 'upgrade' }, { name: 'application' }, true],
  ['an upgrade, for an application that concerns it', { kind: 'upgrade' }, { ...anywhere, concerns: ['a'] }, true],
  ['somebody else’s upgrade, for a service', { kind: 'upgraded elsewhere' }, {}, true],
  ['somebody else’s upgrade, for an application', { kind: 'upgraded elsewhere' }, { name: 'application' }, false],
  ['an upgrade, for a pull on one node', { kind: 'upgrade' }, { name: 'image-pull' }, true],
  ['an upgrade, for a service on several nodes', { kind: 'upgrade' }, { node: null }, true],
])('judges %s', (_, more, finding, isSuspect) => {
  expect(rank([more], finding).some((one) => one.isSuspect)).toBe(isSuspect);
});

it.each<[Partial<FoundDifference>, DoctorFinding['name'], boolean]>([
  [microcode, 'service', false],
  [microcode, 'kernel', true],
  [{ ...microcode, names: ['intel-ucode', 'zfs'] }, 'service', true],
  [{ ...microcode, at: before(1) }, 'service', true],
])(
  'suspects an extension for hardware only of what hardware causes, or if it is new: %j, %s',
  (more, name, isSuspect) => {
    const found = rank([more, {}], { name }).find(({ kind }) => kind === 'extension');
    expect(found?.isSuspect === true).toBe(isSuspect);
  },
);

it('suspects a later change only if an error points to it, and it may have come first', () => {
  const route = { kind: 'route', at: before(-120), after: before(120) } as const;
  const isSuspect = (more: Partial<FoundDifference>, ...errors: string[]) => rank([more], {}, errors)[0]?.isSuspect;
  expect(isSuspect(route, 'i/o timeout')).toBe(true);
  expect(isSuspect(route)).toBe(false);
  expect(isSuspect({ ...route, at: before(120) }, 'i/o timeout')).toBe(false);
});

it('lists a possible cause for two days, and anything else for an hour', () => {
  const count = (more: Partial<FoundDifference>) => rank([more]).length;
  expect([count({ at: before(48 * 60 - 1) }), count({ at: before(48 * 60) })]).toEqual([1, 0]);
  expect([count({ kind: 'event', at: before(59) }), count({ kind: 'event', at: before(60) })]).toEqual([1, 0]);
});

it('takes no event for a change that makes the node’s own traits suspect', () => {
  const own = { kind: 'extension', key: 'zfs', at: null, names: ['zfs'] } as const;
  const isSuspectBeside = (kind: FoundDifference['kind']) =>
    rank([own, { kind }]).find(({ key }) => key === 'zfs')?.isSuspect;
  expect([isSuspectBeside('event'), isSuspectBeside('boot')]).toEqual([false, true]);
});
