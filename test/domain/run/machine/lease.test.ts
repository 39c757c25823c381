import { expect, it } from 'vitest';
import { minuteMs } from '../../../../source/domain/base/duration.ts';
import {
  assessLease,
  describePeerGoingDown,
  getLeaseWait,
  isAwaitingLease,
  isHeldByOther,
  isLeaseNeeded,
  type PeerState,
} from '../../../../source/domain/run/machine/lease.ts';
import { before, exit, runPlan, upgraded, working } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const holder = { identity: 'admin@laptop_2', node: 'intel', since: minuteMs, until: 36 * minuteMs };

it.each([
  ['of another computer', true, {}, 0],
  ['of our own', false, { identity: holder.identity }, 0],
  ['that has just expired', false, {}, holder.until],
  ['that the user takes over', false, { takeFrom: { ...holder, until: 0 } }, 0],
  ['that has changed hands since the choice', true, { takeFrom: { ...holder, identity: 'other' } }, 0],
  ['that is for another node since the choice', true, { takeFrom: { ...holder, node: 'ryzen' } }, 0],
  ['that was taken anew since the choice', true, { takeFrom: { ...holder, since: 0 } }, 0],
])('a lease %s blocks: %s', (_, expected, more, now) => {
  expect(isHeldByOther(holder, { action: 'hold', identity: 'me', node: 'pi', durationMs: 1, ...more }, now)).toBe(
    expected,
  );
});

it.each([
  [1.9, /renewed just now/],
  [6, /last renewed 5 ?m\w* ago, expires in 30 ?m/],
])('at minute %s, a held lease says %s', (minutes, pattern) => {
  const reading = { holder, now: minutes * minuteMs };
  expect(getLeaseWait(reading, undefined, 0)).toEqual({ holder, text: expect.stringMatching(pattern) });
  expect(assessLease(reading)).toEqual({ blocked: [expect.stringMatching(pattern)], warnings: [] });
});

it('a free lease passes, and an unreadable one only warns', () => {
  expect(assessLease({ holder: null, now: 0 })).toEqual({ blocked: [], warnings: [] });
  expect(assessLease({ problem: 'refused' })).toEqual({ blocked: [], warnings: [expect.stringContaining('refused')] });
});

it('the last holder counts for 35 minutes without Kubernetes', () => {
  expect([34, 35].map((minutes) => getLeaseWait({ problem: 'refused' }, holder, minutes * minuteMs))).toMatchObject([
    { holder },
    null,
  ]);
});

const unstarted = {};
const running = { isStarted: true };
const exited = { isStarted: true, end: exit(1) };

it.each([
  ['a step that is about to start', true, 'working', unstarted, {}],
  ['a step that never started', false, 'failed', unstarted, {}],
  ['a failed node whose talosctl still runs', true, 'failed', running, {}],
  ['a rebooted node whose talosctl only waits', false, 'failed', running, { before, observation: upgraded }],
  ['an aborted run whose node is expected back', true, 'ended', exited, { condition: 'on its way' }],
  ['a failed node at rest', false, 'failed', exited, { condition: 'not well' }],
  ['a node that is done', false, 'working', running, { state: 'done' }],
  ['a trial', true, 'confirming', exited, { condition: 'on trial' }],
  ['a trial of an aborted run', false, 'ended', exited, { condition: 'on trial' }],
] as const)('%s needs the lease: %s', (_, expected, phase, more, node) => {
  const { step } = working().state();
  expect(isLeaseNeeded(runWith(runPlan(), [node], { phase, step: step && { ...step, ...more } }))).toBe(expected);
});

it('a run without a step needs no lease, and waits for one only in its check', () => {
  expect(isLeaseNeeded(runWith(runPlan(), [{}, {}, {}, {}]))).toBe(false);
  const patches = [
    { phase: 'checking', awaitedLease: holder },
    { phase: 'checking' },
    { awaitedLease: holder },
  ] as const;
  expect(patches.map((patch) => isAwaitingLease(runWith(runPlan(), [{}], patch)))).toEqual([true, false, false]);
});

it.each<[Partial<PeerState>, Partial<PeerState>, boolean]>([
  [{}, { stage: 'rebooting' }, true],
  [{}, { cordoned: true }, true],
  [{}, {}, false],
  [{}, { stage: null }, false],
  [{ stage: 'rebooting' }, { stage: 'rebooting' }, false],
  [{ cordoned: true }, { cordoned: true }, false],
  [{ cordoned: null }, { cordoned: true }, false],
])('a control plane that changes from %j to %j is going down: %s', (before, now, expected) => {
  const peer = { name: 'intel', stage: 'running', cordoned: false } as const;
  expect(describePeerGoingDown({ ...peer, ...before }, { ...peer, ...now }) !== null).toBe(expected);
});
