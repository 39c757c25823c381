import { expect, it, vi } from 'vitest';
import { leaseDurationMs } from '../../source/domain/run/machine/lease.ts';
import { type ChangeGateOptions, passGate } from '../../source/state/change-gate.ts';
import { abortableDelay } from '../../source/state/pause.ts';
import { heldByOther, type LeaseApi, openGate, otherRun } from '../helpers/gate.ts';
import { inTurn, never, passSeconds, stopClock, timeResult } from './run/context-lab.ts';

const change = { warn() {}, subject: 'intel', recheck: inTurn<string | null>(null), send: inTurn('sent') };

it.each([
  ['nobody', null, null, { result: 'sent' }],
  ['nobody', null, 'no quorum', { problem: 'no quorum' }],
  ['a run on this computer', 'admin@desktop_1', null, { result: 'sent' }],
  ['another computer', 'admin@laptop_2', null, { problem: expect.stringContaining(heldByOther) }],
])('a change leaves the lease with %s (%s, blocker: %s)', async (_, identity, blocker, outcome) => {
  stopClock();
  const holder = identity === null ? null : { ...otherRun(), identity };
  const api = { holder };
  expect(await passGate(openGate(api), { ...change, recheck: inTurn(blocker) }, never)).toMatchObject(outcome);
  expect(api.holder).toBe(holder);
});

it('a lease that is lost during the check stays lost while Kubernetes is down', async () => {
  stopClock();
  const api: LeaseApi = { holder: null };
  const passing = passGate(openGate(api), { ...change, recheck: () => abortableDelay(12_000).then(() => null) }, never);
  await passSeconds(1);
  api.holder = otherRun();
  await passSeconds(5);
  api.isDown = true;
  expect(await timeResult(passing)).toEqual([{ problem: heldByOther }, 12]);
});

it('a permit names whoever takes the lease later', async () => {
  stopClock();
  const api: LeaseApi = { holder: null };
  const passing = passGate(
    openGate(api),
    { ...change, send: (permit) => abortableDelay(6000).then(permit.findRival) },
    never,
  );
  await passSeconds(1);
  api.holder = otherRun();
  expect(await timeResult(passing)).toEqual([{ result: heldByOther }, 6]);
});

it.each([
  [false, false, 15_000],
  [true, false, 3000],
  [false, true, 3000],
])('if the API is down (%s) or has failed (%s), it gets %i ms', async (isApiDown, hasFailed, timeoutMs) => {
  const requestLease = vi.fn<ChangeGateOptions['requestLease']>(inTurn({ holder: null, now: 0 }));
  await openGate(undefined, { requestLease, hasApiFailed: () => hasFailed }).read({ ...change, isApiDown }, never);
  expect(requestLease.mock.calls).toMatchObject([[{ durationMs: 120_000 }, { timeoutMs }]]);
});

it('only taking the lease stores the identity, and only a takeover is audited', async () => {
  stopClock();
  const holder = otherRun();
  const note = vi.fn();
  const getIdentity = vi.fn(inTurn('me'));
  const gate = openGate({ holder }, { note, getIdentity });
  for (const call of [gate.read, gate.enter, gate.enter]) await call({ ...change, takeFrom: holder }, never);
  expect(getIdentity.mock.calls).toEqual([[false], [true], [true]]);
  expect(note.mock.calls).toMatchObject([[{ what: expect.arrayContaining([holder.identity]) }]]);
});

it.each([false, true])('the lease outlives talos-tui if it is for a step of a run: %s', async (isRunStep) => {
  stopClock();
  const api: LeaseApi = { holder: null };
  const gate = openGate(api);
  await gate.enter({ ...change, ...(isRunStep && { stepLeaseMs: leaseDurationMs }) }, never);
  await gate.stop();
  expect(api.holder !== null).toBe(isRunStep);
});

it.each([true, false])('a change without a question of its own warns if Kubernetes is down: %s', async (isDown) => {
  const warn = vi.fn();
  await passGate(openGate({ holder: null, isDown }), { ...change, warn }, never);
  expect(warn).toHaveBeenCalledTimes(Number(isDown));
});

it.each([
  [1, 'a lost member', { result: 'sent' }],
  [61, 'a lost member', { problem: 'a lost member' }],
  [3600, 'a rival', { problem: expect.stringContaining(heldByOther) }],
  [3600, 'nothing', { result: 'sent' }],
])(
  'the gate decides after a check during which the clock jumped %i s, and which missed %s',
  async (seconds, missed, end) => {
    stopClock();
    await passSeconds(100);
    const api: LeaseApi = { holder: null };
    let count = 0;
    async function recheck() {
      if (count === 0) vi.setSystemTime(Date.now() + seconds * 1000);
      if (missed === 'a rival') api.holder = otherRun();
      return count++ > 0 && missed === 'a lost member' ? missed : null;
    }
    expect(await passGate(openGate(api), { ...change, recheck }, never)).toEqual(end);
  },
);

it.each([
  [60, { result: 'sent' }],
  [61, { problem: 'a lost member' }],
])('a check that passes after %i s is repeated only if it is too old', async (seconds, end) => {
  stopClock();
  const blockers = inTurn<string | null>(null, 'a lost member');
  const passing = passGate(
    openGate(),
    { ...change, recheck: () => abortableDelay(seconds * 1000).then(blockers) },
    never,
  );
  await passSeconds(2 * seconds);
  expect(await passing).toEqual(end);
});

it('a long check that finds a blocker is not repeated', async () => {
  stopClock();
  const blockers = inTurn<string | null>('no quorum', null);
  const recheck = () => abortableDelay(61_000).then(blockers);
  const passing = passGate(openGate(), { ...change, recheck }, never);
  await passSeconds(60);
  expect(await timeResult(passing)).toEqual([{ problem: 'no quorum' }, 61]);
});

it.each([
  [true, 'etcd takes no writes while it has an alarm'],
  [false, undefined],
])('a dry run of the lease proves nothing if etcd has an alarm (%s)', async (hasAlarm, writeProblem) => {
  const reading = await openGate(undefined, { hasEtcdAlarm: () => hasAlarm }).read({ subject: 'intel' }, never);
  expect(reading).toEqual({ holder: null, now: expect.any(Number), writeProblem });
});

const refused = { problem: expect.stringMatching(/does not go down unattended.*connection refused/) };
const step = { ...change, address: '192.168.1.102' };

it.each<[string, Partial<ChangeGateOptions>, object, object]>([
  ['a script', { isScripted: true }, step, refused],
  ['a step that nobody was asked about', {}, { ...step, isUnasked: true }, refused],
  ['a person', {}, step, { result: 'sent' }],
  ['a script that risks no quorum', { isScripted: true, isQuorumAtStake: () => false }, step, { result: 'sent' }],
  ['a script that takes no node down', { isScripted: true }, change, { result: 'sent' }],
])('decides for %s without the lease', async (_, options, asked, outcome) => {
  stopClock();
  const gate = openGate({ holder: null, isDown: true }, options);
  expect(await passGate(gate, { ...change, ...asked }, never)).toEqual(outcome);
});

it('a script gets a permit only while its lease can be renewed', async () => {
  stopClock();
  const api: LeaseApi = { holder: null };
  const turn = await openGate(api, { isScripted: true }).enter(step, never);
  if ('problem' in turn) throw new Error(turn.problem);
  expect(await turn.clear(inTurn(null))).toHaveProperty('permit');
  api.isDown = true;
  expect(await turn.clear(inTurn(null))).toEqual(refused);
  api.isDown = false;
  expect(await turn.clear(inTurn(null))).toHaveProperty('permit');
  await turn.leave();
});
