import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { mayStillBeRunningMessage, stillReadyMessage } from '../../../source/domain/actions/dead-machine.ts';
import { updateStore } from '../../../source/state/store.ts';
import { AppError } from '../../../source/text/errors.ts';
import { intel, m1mac, ryzen } from '../../domain/actions/lab.ts';
import { createAddresses } from '../../helpers/addresses.ts';
import { type ActionsLab, answered, startActionsLab, wordsOf } from './lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const defragment = (...addresses: readonly string[]) => ({ kind: 'defragment', addresses }) as const;

const memberOn = (lab: ActionsLab, address: string): string => {
  const found = lab.state().nodes.byId[address]?.facts.etcdMemberId;
  if (found?.status !== 'ok' || found.value === null) throw new Error('no member');
  return found.value;
};

/** Begins, and gives the word for the first question. */
async function beginAndConfirm(lab: ActionsLab, request: Parameters<ActionsLab['complete']>[0]) {
  expect(lab.actions.begin(request)).toBeNull();
  const { ticket, plan, at } = await lab.until('confirming');
  expect(lab.actions.confirm(ticket, plan.steps[at]?.word ?? '')).toBe(true);
}

it('caches the plan until the state changes, but checks for busy nodes on every call', async () => {
  const lab = await startActionsLab();
  const all = defragment(ryzen, intel, m1mac);
  const first = lab.actions.plan(all);
  expect(lab.actions.plan({ ...all }).steps).toEqual(first.steps);
  expect(lab.actions.plan({ ...all }).steps[0]).toBe(first.steps[0]);
  expect(lab.actions.plan(defragment(intel)).steps).toHaveLength(1);
  lab.getBusyReason = (address) => (address === intel ? 'a run is at work on it' : null);
  expect(lab.actions.plan(all).steps.map(({ blocked }) => blocked.length)).toContain(1);
  lab.getBusyReason = () => null;
  updateStore(lab.store, (state) => ({ ...state, readOnly: true }));
  expect(lab.actions.plan(all).steps.every(({ blocked }) => blocked.length === 1)).toBe(true);
});

describe('defragment', () => {
  it('handles one member at a time, the leader last, and verifies size and health', async () => {
    const lab = await startActionsLab();
    const leader = lab.actions.plan(defragment(ryzen, intel, m1mac)).steps.at(-1)?.address;
    const state = await lab.complete(defragment(ryzen, intel, m1mac));
    expect(wordsOf(state)).toEqual(
      Array.from({ length: 3 }, () => ['done', expect.stringMatching(/^from .* to .*; the member is healthy$/)]),
    );
    expect(lab.changes).toHaveLength(3);
    expect(lab.changes.at(-1)).toMatch(new RegExp(`^etcd defrag -n ${leader} `));
    expect(lab.notes.map(([, , outcome]) => outcome)).toEqual(
      Array.from({ length: 3 }, () => ['begun', 'exit code 0']).flat(),
    );
  });

  it('is blocked while another member is down', async () => {
    const lab = await startActionsLab();
    lab.runner.fault({ name: 'node-refused', node: m1mac });
    lab.actions.begin(defragment(intel));
    expect((await lab.until('failed')).progress[0]?.text).toMatch(
      /^while intel is unavailable, every other voting member must be healthy: m1mac is not responding/,
    );
    expect(lab.changes).toEqual([]);
  });

  it('stops at the first member that fails', async () => {
    const lab = await startActionsLab({ faults: [{ name: 'defrag-fails', node: intel }] });
    await beginAndConfirm(lab, defragment(intel, m1mac));
    const { progress } = await lab.until('failed');
    expect(progress[0]?.text).toBe('failed to defragment etcd: context deadline exceeded');
    await vi.advanceTimersByTimeAsync(60_000);
    expect(lab.changes).toHaveLength(1);
  });

  it('confirms success by the smaller database when the response is lost', async () => {
    const lab = await startActionsLab();
    const failure = { kind: 'timeout', message: 'no response within 300 s', hint: null } as const;
    lab.intercept = async ({ command }, answer) => {
      const own = await answer();
      return command[1] === 'defrag' ? { ...own, exitCode: null, failure } : own;
    };
    await beginAndConfirm(lab, defragment(intel));
    expect(wordsOf(await lab.until('over'))).toEqual([
      ['done', expect.stringMatching(/^the response was lost; checked again: from .* to .*; the member is healthy$/)],
    ]);
  });
});

describe('forfeit leadership', () => {
  it('succeeds once another member is the leader', async () => {
    const lab = await startActionsLab();
    const leader = [ryzen, intel, m1mac].find(
      (address) => lab.actions.plan({ kind: 'forfeit leadership', address }).steps[0]?.blocked.length === 0,
    );
    if (leader === undefined) throw new Error('nobody leads');
    const state = await lab.complete({ kind: 'forfeit leadership', address: leader });
    expect(wordsOf(state)).toEqual([['done', expect.stringMatching(/^\w+ is the etcd leader now$/)]]);
    expect(lab.changes).toEqual([expect.stringMatching(new RegExp(`^etcd forfeit-leadership -n ${leader} -e `))]);
  });

  it('fails if Talos accepts the request but the leader does not change', async () => {
    const lab = await startActionsLab();
    lab.intercept = ({ command }, answer) => (command[1] === 'forfeit-leadership' ? answered({}) : answer());
    const leader = lab.actions.plan(defragment(ryzen, intel, m1mac)).steps.at(-1)?.address ?? '';
    await beginAndConfirm(lab, { kind: 'forfeit leadership', address: leader });
    expect((await lab.until('failed')).progress[0]?.text).toMatch(/^not done after 1 min: \w+ is still the leader$/);
  });
});

describe('disarm', () => {
  const disarm = { kind: 'disarm', address: ryzen } as const;

  it('clears the alarm after a defragmentation', async () => {
    const lab = await startActionsLab({ faults: [{ name: 'etcd-alarm', node: intel }] });
    await lab.complete(defragment(intel));
    lab.actions.close();
    expect(wordsOf(await lab.complete(disarm))).toEqual([['done', 'etcd has no more alarms']]);
    expect(lab.changes.at(-1)).toMatch(/^etcd alarm disarm -n 192\.168\.1\.101 /);
  });

  it('is refused when there are no alarms', async () => {
    const lab = await startActionsLab();
    lab.actions.begin(disarm);
    expect((await lab.until('failed')).progress[0]?.text).toBe('etcd has no alarms');
  });
});

describe('remove a member', () => {
  it('removes a dead member through another control plane', async () => {
    const lab = await startActionsLab();
    const memberId = memberOn(lab, m1mac);
    lab.runner.fault({ name: 'node-down', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    const state = await lab.complete({ kind: 'remove member', memberId });
    expect(wordsOf(state)).toEqual([['done', 'etcd has 2 members now']]);
    expect(lab.changes).toEqual([expect.stringMatching(`^etcd remove-member ${memberId} -n 192.168.1.10[12] `)]);
    expect(lab.notes.map(([, , outcome]) => outcome)).toEqual(['begun', 'exit code 0']);
  });

  async function labWithSilentMember() {
    const lab = await startActionsLab();
    const request = { kind: 'remove member', memberId: memberOn(lab, m1mac) } as const;
    lab.runner.fault({ name: 'node-down', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    return { lab, request };
  }
  const readyNode = { name: 'm1mac', ready: true, cordoned: false };

  it.each([readyNode, { ...readyNode, name: 'm1mac.lan', addresses: [m1mac] }])(
    'is blocked if the Node $name is Ready and only its Talos API is unreachable',
    async (object) => {
      const { lab, request } = await labWithSilentMember();
      lab.listNodes.mockResolvedValue([object]);
      lab.actions.begin(request);
      expect((await lab.until('failed')).plan.steps[0]?.blocked).toEqual([stillReadyMessage('m1mac')]);
      expect(lab.changes).toEqual([]);
    },
  );

  it('is blocked while its machine boots with its data', async () => {
    const lab = await startActionsLab();
    const memberId = memberOn(lab, m1mac);
    lab.runner.fault({ name: 'booting', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    lab.actions.begin({ kind: 'remove member', memberId });
    expect((await lab.until('failed')).plan.steps[0]?.blocked).toContain(
      'm1mac responds and still has its etcd data; find out why etcd does not run there',
    );
    expect(lab.changes).toEqual([]);
  });

  it('is blocked if the Node becomes Ready during the confirmation', async () => {
    const { lab, request } = await labWithSilentMember();
    lab.actions.begin(request);
    const { ticket } = await lab.until('confirming');
    lab.listNodes.mockResolvedValue([readyNode]);
    lab.actions.confirm(ticket, 'm1mac');
    expect((await lab.until('failed')).progress[0]?.text).toBe(stillReadyMessage('m1mac'));
    expect(lab.changes).toEqual([]);
  });

  it('warns in the confirmation if Kubernetes cannot be read', async () => {
    const { lab, request } = await labWithSilentMember();
    lab.listNodes.mockRejectedValue(new AppError('timeout', 'timed out'));
    lab.actions.begin(request);
    expect((await lab.until('confirming')).plan.steps[0]?.warnings[0]).toBe(
      mayStillBeRunningMessage('m1mac', 'timed out'),
    );
  });

  it('is blocked if the member responds at its etcd peer address, though not at its old one', async () => {
    const addresses = createAddresses();
    const lab = await startActionsLab({ addresses });
    const memberId = memberOn(lab, m1mac);
    addresses.holders.set(m1mac, null).set('192.168.1.150', null);
    addresses.peers.set(m1mac, '192.168.1.150');
    await vi.advanceTimersByTimeAsync(60_000);
    lab.actions.begin({ kind: 'remove member', memberId });
    const { ticket } = await lab.until('confirming');
    // It has come back just now, and no other look was due.
    addresses.holders.set('192.168.1.150', m1mac);
    lab.actions.confirm(ticket, 'm1mac');
    expect((await lab.until('failed')).progress[0]?.text).toContain('m1mac responds at 192.168.1.150');
    expect(lab.changes).toEqual([]);
  });

  it("is blocked while a run is rebooting the member's machine", async () => {
    const lab = await startActionsLab();
    const memberId = memberOn(lab, m1mac);
    lab.runner.fault({ name: 'node-down', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    lab.getBusyReason = (address) => (address === m1mac ? 'the reboot of m1mac is under way: u shows it' : null);
    const words = 'the reboot of m1mac is under way: u shows it';
    expect(lab.actions.plan({ kind: 'remove member', memberId }).steps[0]?.blocked).toEqual([words]);
    expect(lab.actions.begin({ kind: 'remove member', memberId })).toBe(words);
    expect(lab.actions.plan({ kind: 'delete node', name: 'm1mac' }).steps[0]?.blocked).toContain(words);
    expect(lab.changes).toEqual([]);
  });

  it('is blocked if the member recovers during the confirmation', async () => {
    const lab = await startActionsLab();
    const memberId = memberOn(lab, m1mac);
    lab.runner.fault({ name: 'node-down', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(lab.actions.begin({ kind: 'remove member', memberId })).toBeNull();
    const { ticket } = await lab.until('confirming');
    // The next look at a node that was silent for so long comes after a while.
    lab.runner.clear();
    lab.actions.confirm(ticket, 'm1mac');
    expect((await lab.until('failed')).progress[0]?.text).toMatch(/^m1mac is healthy; reset its node instead/);
    expect(lab.changes).toEqual([]);
    expect(lab.notes).toEqual([]);
  });

  it('is blocked if the member is healthy or the member list cannot be read', async () => {
    const lab = await startActionsLab();
    const memberId = memberOn(lab, m1mac);
    lab.actions.begin({ kind: 'remove member', memberId });
    expect((await lab.until('failed')).progress[0]?.text).toMatch(/^m1mac is healthy; reset its node instead/);
    lab.actions.close();
    const error = { kind: 'unavailable', message: 'no response', hint: null } as const;
    // As after a reading that has failed; the next one is kept from coming.
    const { etcdMembers } = lab.state();
    const stop = lab.store.subscribe(({ etcdMembers: now }) => {
      if (now.status === 'ok') {
        updateStore(lab.store, (state) => ({ ...state, etcdMembers: { ...now, status: 'stale', error } }));
      }
    });
    if (etcdMembers.status === 'ok') {
      updateStore(lab.store, (state) => ({ ...state, etcdMembers: { ...etcdMembers, status: 'stale', error } }));
    }
    lab.actions.begin(defragment(intel));
    expect((await lab.until('failed')).progress[0]?.text).toBe('the etcd member list cannot be read: no response');
    stop();
    expect(lab.changes).toEqual([]);
  });
});
