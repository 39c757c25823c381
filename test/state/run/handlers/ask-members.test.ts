import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLastValue } from '../../../../source/domain/base/loaded.ts';
import type { RunTask } from '../../../../source/domain/run/types.ts';
import { updateStore } from '../../../../source/state/store.ts';
import { type HandlerLab, nodeNamed, passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';
import { ok } from '../../../helpers/nodes.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const never = new AbortController().signal;
const m1mac = '192.168.1.103';

function ask(lab: HandlerLab, task: RunTask = { kind: 'upgrade' }) {
  const state = lab.begin({ task });
  return passUntil(lab.handlers.checkQuorum(state, nodeNamed(state, 'intel'), never));
}

describe('the quorum check', () => {
  it('reads the other etcd members in one call through one of them, and passes if they have quorum', async () => {
    const lab = await startHandlerLab();
    expect(await ask(lab)).toEqual({ blocker: null, hasResponse: true });
    expect(lab.calls.map(({ text }) => text).sort()).toEqual([
      `etcd status -n 192.168.1.101,${m1mac} -e 192.168.1.101`,
    ]);
  });

  it('blocks if another member has died unnoticed', async () => {
    const lab = await startHandlerLab();
    lab.runner.fault({ name: 'node-down', node: m1mac });
    expect(lab.node(m1mac).contact.state).toBe('answering');
    const startedAt = Date.now();
    expect(await ask(lab)).toEqual({
      blocker: 'm1mac is not responding, so etcd would have no quorum without intel: 1 of 3 members healthy, 2 needed',
      hasResponse: true,
    });
    expect(Date.now() - startedAt).toBeLessThan(20_000);
  });

  it('blocks a reboot if all other members have lost their etcd since the question, but not if they run', async () => {
    const lab = await startHandlerLab();
    const reboot: RunTask = { kind: 'reboot', mode: 'default', drain: true, overrides: [] };
    expect(await ask(lab, reboot)).toEqual({ blocker: null, hasResponse: true });
    for (const node of ['192.168.1.101', m1mac]) lab.runner.fault({ name: 'etcd-not-joining', node });
    expect(await ask(lab, reboot)).toEqual({
      blocker: 'no other etcd member responds, so etcd may have no quorum without intel',
      hasResponse: false,
    });
  });

  it('passes without any call for a single-member etcd', async () => {
    const lab = await startHandlerLab();
    const run = lab.begin();
    updateStore(lab.store, (state) => {
      const own = (getLastValue(state.etcdMembers) ?? []).filter(({ hostname }) => hostname === 'intel');
      return { ...state, etcdMembers: ok(own) };
    });
    const answer = await passUntil(lab.handlers.checkQuorum(run, nodeNamed(run, 'intel'), never));
    expect(answer).toEqual({ blocker: null, hasResponse: true });
    expect(lab.calls).toEqual([]);
  });

  it('is skipped if the user has overridden it', async () => {
    const lab = await startHandlerLab();
    const overrides = [{ check: 'quorum' as const, address: '192.168.1.102' }];
    lab.runner.fault({ name: 'node-down', node: m1mac });
    expect(await ask(lab, { kind: 'rollback', overrides })).toMatchObject({ blocker: null });
    expect(lab.calls).toEqual([]);
  });
});
