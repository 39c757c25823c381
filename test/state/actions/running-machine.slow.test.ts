import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { m1mac } from '../../domain/actions/lab.ts';
import { startActionsLab } from './lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const answers = `a machine still answers at ${m1mac}; power it off first`;

describe.each(['out of service', 'delete node', 'remove member'] as const)('%s', (kind) => {
  async function begin(before: (lab: Awaited<ReturnType<typeof startActionsLab>>) => void = () => {}) {
    const lab = await startActionsLab();
    const id = lab.node(m1mac).facts.etcdMemberId;
    lab.runner.fault({ name: 'node-down', node: m1mac });
    await vi.advanceTimersByTimeAsync(60_000);
    const nodes = [{ name: 'm1mac', cordoned: false, ready: false, isSilent: true } as const];
    lab.listNodes.mockResolvedValue(nodes);
    lab.readKubernetes.mockResolvedValue({ nodes, evictable: {}, blocked: [] });
    before(lab);
    lab.actions.begin({ kind, address: m1mac, name: 'm1mac', memberId: (id.status === 'ok' && id.value) || '' });
    const countChanges = () =>
      lab.changes.length + lab.deleteNode.mock.calls.length + lab.setOutOfService.mock.calls.length;
    return { lab, countChanges };
  }

  it('is blocked if the machine answers only this computer', async () => {
    const { lab } = await begin(({ probe }) => probe.mockResolvedValue('configured'));
    expect((await lab.until('failed')).plan.steps[0]?.blocked).toEqual([answers]);
    expect(lab.probe).toHaveBeenCalledWith(m1mac, expect.anything());
  });

  it('is refused if the machine begins to answer during the question', async () => {
    const { lab, countChanges } = await begin();
    const { ticket } = await lab.until('confirming');
    lab.probe.mockResolvedValue('configured');
    lab.actions.confirm(ticket, 'm1mac');
    expect([(await lab.until('failed')).progress[0]?.text, countChanges()]).toEqual([answers, 0]);
  });

  it('runs if the machine stays silent', async () => {
    const { lab, countChanges } = await begin();
    lab.actions.confirm((await lab.until('confirming')).ticket, 'm1mac');
    await vi.advanceTimersByTimeAsync(30_000);
    expect(countChanges()).toBe(1);
  });
});
