import { expect, it } from 'vitest';
import { buildCheck, makeFinding, makeWarning } from '../../source/domain/preflight/finding.ts';
import { checkCountsText, checkTextLines, findingText, findingTextWithRemedy } from '../../source/views/check-text.ts';

const address = '10.0.0.2';
const blocker = makeFinding('blocked', 'etcd is down', 'start it', { address, key: 'etcd' });
const draft = { id: 'etcd', title: 'etcd', passed: 'healthy', findings: [blocker] };

it('offers the remedy and the override only while the finding blocks', () => {
  expect(findingTextWithRemedy(blocker)).toBe('blocked: etcd is down; start it; to continue anyway: --override etcd');
  expect(findingTextWithRemedy({ ...blocker, isOverridden: true })).toBe('overridden: etcd is down');
  expect(findingTextWithRemedy(makeWarning('slow', 'slow', null))).toBe('warning: slow');
});

it('shows the summary only if no finding repeats it', () => {
  const linesOf = (changes: object) =>
    checkTextLines('etcd', buildCheck({ ...draft, ...changes }, []), [], (one, name) => [findingText(one, name)]);
  expect(linesOf({ findings: [] })).toEqual(['etcd: healthy']);
  expect(linesOf({})).toEqual(['etcd', 'blocked: 10.0.0.2: etcd is down']);
  expect(linesOf({ findings: [makeWarning('slow', 'slow', null)], reading: 'the members' })).toEqual([
    'etcd: reading the members',
    'warning: slow',
  ]);
});

it('counts an overridden blocker as a warning, and omits counts of zero', () => {
  const checks = [
    buildCheck({ ...draft, findings: [] }, []),
    buildCheck(draft, [{ check: 'etcd', address }]),
    buildCheck({ ...draft, findings: [], reading: 'the members' }, []),
  ];
  expect(checkCountsText(checks)).toBe('1 passed, 1 warning, 1 pending, 1 overridden');
});

it('counts a check deferred to the run as checked later, not as passed', () => {
  const passed = buildCheck({ ...draft, findings: [] }, []);
  const deferred = { ...passed, notes: [makeWarning('not-pulled-yet', 'not pulled yet', null)] };
  expect(checkCountsText([passed, deferred])).toBe('1 passed, 1 checked later');
});
