import { expect, it, vi } from 'vitest';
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
  const [holder, note, getIdentity] = [otherRun(), vi.fn(), vi.fn(inTurn('me'))];
  const gate = openGate({ holder }, { note, getIdentity });
  for (const call of [gate.read, gate.enter, gate.enter]) await call({ ...change, takeFrom: holder }, never);
  expect(getIdentity.mock.calls).toEqual([[false], [true], [true]]);
  expect(note.mock.calls).toMatchObject([[{ what: expect.arrayContaining([holder.identity]) }]]);
});

it.each([false, true])('the lease outlives talos-tui if it is for a step of a run: %s', async (isRunStep) => {
  stopClock();
  const api: LeaseApi = { holder: null };
  const gate = openGate(api);
  await gate.enter({ ...change, isRunStep }, never);
  await gate.stop();
  expect(api.holder !== null).toBe(isRunStep);
});
