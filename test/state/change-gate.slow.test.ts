import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ActionRequest } from '../../source/domain/actions/types.ts';
import type { PowerTask } from '../../source/domain/power/types.ts';
import { getConfirmationWord } from '../../source/domain/run/machine/confirmation.ts';
import { isAwaitingLease, leaseDurationMs } from '../../source/domain/run/machine/lease.ts';
import { hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { passGate } from '../../source/state/change-gate.ts';
import { intel, m1mac, ryzen } from '../domain/actions/lab.ts';
import { reboot, reset, rollback, shutdown } from '../domain/run/power-lab.ts';
import { heldByOther, type LeaseApi, openGate, otherRun } from '../helpers/gate.ts';
import { applyRun, openWholeLab, runToEnd, stateIn } from '../helpers/whole-lab.ts';
import { type ActionsLab, startActionsLab } from './actions/lab.ts';

const never = new AbortController().signal;

describe('a short change', () => {
  beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
  afterEach(() => vi.useRealTimers());

  const restart = { kind: 'service', verb: 'restart', targets: [{ address: intel, service: 'kubelet' }] } as const;

  const change = { subject: 'x', recheck: async () => null, send: async () => 'sent', warn() {} };

  async function removeDeadMember(lab: ActionsLab): Promise<ActionRequest> {
    const id = lab.node(m1mac).facts.etcdMemberId;
    lab.runner.fault({ name: 'node-down', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    return { kind: 'remove member', memberId: (id.status === 'ok' && id.value) || '' };
  }

  async function disarmAlarm(lab: ActionsLab): Promise<ActionRequest> {
    lab.runner.fault({ name: 'etcd-alarm', node: ryzen });
    return { kind: 'disarm', address: ryzen };
  }

  async function ask(prepare: (lab: ActionsLab) => ActionRequest | Promise<ActionRequest>) {
    const lab = await startActionsLab();
    const nodes = [
      { name: 'intel', cordoned: false, ready: true },
      { name: 'gone', cordoned: false, ready: false, isSilent: true as const },
    ];
    lab.listNodes.mockResolvedValue(nodes);
    lab.readKubernetes.mockResolvedValue({ nodes, evictable: { intel: 1 }, blocked: [] });
    lab.actions.begin(await prepare(lab));
    const { ticket, plan } = await lab.until('confirming');
    return { lab, confirm: () => expect(lab.actions.confirm(ticket, plan.steps[0]?.word ?? '')).toBe(true) };
  }

  it.each<[string, Parameters<typeof ask>[0]]>([
    ['service restart', () => restart],
    ['drain', () => ({ kind: 'drain', address: intel })],
    ['defragmentation', () => ({ kind: 'defragment', addresses: [intel] })],
    ['change of leader', () => ({ kind: 'forfeit leadership', address: ryzen })],
    ['disarming', disarmAlarm],
    ['removal of a member', removeDeadMember],
    ['deletion of a Node', () => ({ kind: 'delete node', name: 'gone' })],
  ])('%s: sends nothing, and is not offered again, once another computer has the lease', async (_, prepare) => {
    const { lab, confirm } = await ask(prepare);
    lab.lease.holder = otherRun();
    confirm();
    expect((await lab.until('failed')).progress[0]?.text).toContain(heldByOther);
    lab.actions.retry();
    expect((await lab.until('failed')).plan.steps[0]?.blocked).toEqual([expect.stringContaining(heldByOther)]);
    expect([lab.notes, lab.lease.holder.identity]).toEqual([[], 'admin@laptop_2']);
  });

  it('holds the lease from the confirmation until its result is seen', async () => {
    const { lab, confirm } = await ask(() => restart);
    expect(lab.lease.holder).toBeNull();
    confirm();
    await lab.until('watching');
    expect(lab.lease.holder?.node).toBe('kubelet on intel');
    await lab.until('over');
    expect(lab.lease.holder).toBeNull();
  });

  it('is checked again after the confirmation, and frees the lease if that fails', async () => {
    const { lab, confirm } = await ask(() => ({ kind: 'defragment', addresses: [intel] }));
    lab.runner.fault({ name: 'node-refused', node: m1mac });
    confirm();
    expect((await lab.until('failed')).progress[0]?.text).toContain('m1mac');
    expect([lab.changes, lab.lease.holder]).toEqual([[], null]);
  });

  it('warns and goes on while Kubernetes is down', async () => {
    const lab = await startActionsLab();
    lab.lease.isDown = true;
    const { plan, progress } = await lab.complete(restart);
    expect([plan.steps[0]?.warnings.join(), progress[0]?.state]).toEqual([
      expect.stringContaining('lease is unavailable'),
      'done',
    ]);
  });

  it('stops evicting when its lease is taken over', async () => {
    const { lab, confirm } = await ask(() => ({ kind: 'drain', address: intel }));
    lab.evictPods.mockImplementation(async () => {
      lab.lease.holder = otherRun();
      return [{ pod: 'default/web', uid: '1', refusal: 'its budget' }];
    });
    confirm();
    expect((await lab.until('failed', 15_000)).progress[0]?.text).toContain(heldByOther);
  });

  it.each([
    ['a short stall', [3000], [null, 'quorum'], { result: 'sent' }],
    ['a sleep in which the quorum is lost', [20_000], [null, 'quorum'], { problem: 'quorum' }],
    ['a sleep that makes a read time out', [20_000], ['timeout', null], { result: 'sent' }],
    ['a sleep in every check', Array(9).fill(20_000), [], { problem: expect.stringContaining('stood still') }],
  ])('trusts only a check without a sleep, after %s', async (_, sleeps, results, outcome) => {
    let round = 0;
    async function recheck() {
      vi.setSystemTime(Date.now() + (sleeps[round] ?? 0));
      return results[round++] ?? null;
    }
    expect(await passGate(openGate(), { ...change, recheck }, never)).toEqual(outcome);
  });

  it('reads the lease again before a check, in case it was taken during a sleep', async () => {
    const api: LeaseApi = { holder: null };
    const turn = await openGate(api).enter(change, never);
    if ('problem' in turn) expect.unreachable();
    vi.setSystemTime(Date.now() + 600_000);
    api.holder = otherRun();
    expect(await turn.clear(change.recheck)).toEqual({ problem: expect.stringContaining(heldByOther) });
    turn.abandon();
  });

  it('goes on under the lease of a run on the same computer, and leaves it there', async () => {
    const holder = { ...otherRun(), identity: 'admin@desktop_1' };
    const api = { holder };
    expect([await passGate(openGate(api), change, never), api.holder]).toEqual([{ result: 'sent' }, holder]);
  });

  it.each([
    [false, false],
    [true, true],
  ])('if it is a step of a run: %s, its lease outlives talos-tui: %s', async (isRunStep, isHeld) => {
    const api: LeaseApi = { holder: null };
    const gate = openGate(api);
    await gate.enter({ subject: 'intel', ...(isRunStep && { stepLeaseMs: leaseDurationMs }) }, never);
    await gate.stop();
    expect(api.holder !== null).toBe(isHeld);
  });

  it('frees the lease if its takeover cannot be logged', async () => {
    const api = { holder: otherRun() };
    const gate = openGate(api, { note: () => expect.fail('disk full') });
    await expect(gate.enter({ subject: 'intel', takeFrom: api.holder }, never)).rejects.toThrow('disk full');
    expect(api.holder).toBeNull();
  });

  it('writes a takeover to the audit log, once', async () => {
    const holder = otherRun();
    const note = vi.fn();
    const gate = openGate({ holder }, { note });
    for (const subject of ['intel', 'm1mac']) await gate.enter({ subject, takeFrom: holder }, never);
    expect(note.mock.calls).toMatchObject([[{ what: expect.arrayContaining([holder.identity]) }]]);
  });
});

describe('a run', () => {
  const apply = { kind: 'apply', source: 'edit', trial: 60, kubernetes: false } as const;

  async function ask(task: PowerTask) {
    const lab = await openWholeLab();
    const api: LeaseApi = { holder: null };
    const program = lab.open({
      changeGate: openGate(api),
      editedText: async (_, text) => ({
        text: text.replace(/^machine:$/m, '$&\n    nodeAnnotations: { a: b }'),
        notes: [],
      }),
    });
    const plan = await applyRun(lab, program, task, 'upgrade' in task ? undefined : [intel]);
    program.runner.begin(plan);
    const state = () => stateIn(program);
    await lab.until(() => state().phase === 'confirming', 'asked');
    const words = plan.nodes.map((node) => getConfirmationWord(node, plan));
    return { lab, api, program, state, confirm: () => program.runner.confirm(state().ticket, words[0] ?? '') };
  }

  // run/lease.slow.test.ts has the Talos upgrade.
  it.each(
    Object.entries<PowerTask>({
      reboot,
      shutdown,
      rollback,
      reset,
      apply,
      'Kubernetes upgrade': { ...apply, source: 'upgrade', kubernetes: true, upgrade: { to: 'v1.35.8', drain: false } },
    }),
  )('%s: waits while another computer has the lease, and starts after it', async (_, task) => {
    const { lab, api, state, confirm } = await ask(task);
    api.holder = otherRun();
    confirm();
    await vi.advanceTimersByTimeAsync(40_000);
    expect([isAwaitingLease(state()), state().nodes[0]?.starts, lab.drained]).toEqual([true, 0, []]);
    api.holder = null;
    await lab.until(() => state().phase !== 'checking', 'checked');
    confirm();
    await lab.until(() => state().step?.isStarted === true, 'started', 60_000);
    expect(api.holder).toMatchObject({ identity: 'admin@desktop_1' });
  });

  it('holds the lease until a trial is kept', async () => {
    const { lab, api, program, state, confirm } = await ask(apply);
    confirm();
    await lab.until(() => state().phase === 'confirming' && state().action === 'keep', 'on trial', 60_000);
    expect(api.holder).not.toBeNull();
    expect([hasRunSucceeded(await runToEnd(lab, program)), api.holder]).toEqual([true, null]);
  });
});
