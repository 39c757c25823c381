import { describe, expect, it, vi } from 'vitest';
import type { RunState } from '../../../source/domain/run/types.ts';
import { LeaseKeeper } from '../../../source/state/run/lease-keeper.ts';
import { working } from '../../domain/run/run-lab.ts';
import { heldByOther, type LeaseApi, openGate, otherRun } from '../../helpers/gate.ts';
import { inTurn, never, openContext, passSeconds, timeResult } from './context-lab.ts';

function openKeeper(run: Partial<RunState> = {}, peer: string | null = null) {
  const api: LeaseApi = { holder: null };
  const lab = openContext(
    { ...working().state(), ...run },
    { changeGate: openGate(api), watchPeers: () => inTurn(peer) },
  );
  const keeper = new LeaseKeeper(lab.context);
  return { ...lab, api, keeper, wait: (signal = never) => keeper.awaitFree(lab.context.showMessage, signal) };
}

describe('the wait for the lease', () => {
  it('records each change of the holder once, and ends when it is free', async () => {
    const { api, wait, events, messages, change } = openKeeper();
    const holder = otherRun();
    api.holder = holder;
    const waiting = wait();
    await passSeconds(1);
    change({ awaitedLease: holder });
    await passSeconds(5);
    api.holder = null;
    expect(await timeResult(waiting)).toEqual([[], 10]);
    expect(events).toEqual([holder, null].map((one) => ({ type: 'lease awaited', holder: one })));
    expect(messages[0]).toContain(heldByOther);
  });

  it('ends with a warning 35 minutes after Kubernetes last named a holder', async () => {
    const { api, wait, change } = openKeeper();
    api.holder = otherRun();
    change({ awaitedLease: api.holder });
    const waiting = wait();
    await passSeconds(10);
    api.isDown = true;
    vi.setSystemTime(2_090_000);
    expect(await timeResult(waiting)).toEqual([[expect.stringContaining('unavailable')], 2110]);
  });

  it('records nothing for a free lease, or after an abort', async () => {
    const { api, wait, events } = openKeeper();
    await timeResult(wait());
    api.holder = otherRun();
    const check = new AbortController();
    const waiting = wait(check.signal);
    check.abort();
    expect([await waiting, events]).toEqual([[], []]);
  });
});

describe('a step', () => {
  it('gets no permit while another computer has the lease', async () => {
    const { api, keeper, events } = openKeeper({ action: 'keep' });
    api.holder = otherRun();
    expect([await keeper.take(never), events]).toEqual([heldByOther, [{ type: 'lease awaited', holder: api.holder }]]);
    expect(await keeper.clear(inTurn(null))).toHaveProperty('problem');
    expect([keeper.warning, await keeper.findRival(never)]).toEqual([null, null]);
  });

  it('holds the lease for its node until it is over', async () => {
    const { api, keeper, change } = openKeeper();
    await keeper.take(never);
    await passSeconds(5);
    expect(api.holder).toMatchObject({ node: 'm1mac', until: 5000 + 65 * 60_000 });
    expect(await keeper.clear(inTurn(null))).toHaveProperty('permit');
    change({ step: null });
    await keeper.settled();
    expect(api.holder).toBeNull();
    expect(await keeper.clear(inTurn(null))).toHaveProperty('problem');
  });

  it('that is over before the lease arrives gives it back', async () => {
    const { api, keeper } = openKeeper({ step: null });
    await keeper.take(never);
    await keeper.settled();
    expect(api.holder).toBeNull();
  });

  it.each(['exit', 'exit before the response', 'abort'])(
    'that outlives the run by an %s leaves the lease to expire',
    async (end) => {
      const { api, keeper, context, change } = openKeeper();
      const taking = keeper.take(never);
      if (end !== 'exit before the response') await taking;
      const { step } = context.state();
      if (end === 'abort') change({ phase: 'ended', step: step && { ...step, isStarted: true } });
      else expect(await timeResult(context.tasks.stop())).toEqual([undefined, 0]);
      await passSeconds(10);
      expect(api.holder).toMatchObject({ until: 65 * 60_000 });
    },
  );

  it.each([
    ['keep', 0],
    ['reboot', 1],
  ] as const)('that is followed by a %s asks Kubernetes %i more times', async (action, count) => {
    const { api, keeper, change, wait } = openKeeper();
    await keeper.take(never);
    change({ action });
    api.isDown = true;
    expect(await wait()).toHaveLength(count);
    await keeper.take(never);
    expect(keeper.warning).toEqual(count ? expect.stringContaining('unavailable') : null);
  });

  it.each([
    ['upgrade', 'intel reboots'],
    ['apply', null],
  ] as const)('of an %s stops for a peer (%s), and for a lost lease', async (action, reason) => {
    const { api, keeper } = openKeeper({ action }, 'intel reboots');
    await keeper.take(never);
    expect(await keeper.findRival(never)).toBe(reason);
    api.holder = otherRun();
    await passSeconds(5);
    keeper.resume();
    expect(await keeper.findRival(never)).toBe(heldByOther);
  });

  it.each([
    [{}, 'm1mac', 'intel reboots'],
    [{ step: null }, undefined, null],
  ])('is resumed only if it goes on: %j', async (run, node, rival) => {
    const { api, keeper } = openKeeper(run, 'intel reboots');
    keeper.resume();
    await passSeconds(1);
    expect([api.holder?.node, await keeper.findRival(never)]).toEqual([node, rival]);
  });
});
