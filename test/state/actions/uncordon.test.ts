import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { buildCordonPatch } from '../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { updateStore } from '../../../source/state/store.ts';
import { type ActionsLab, startActionsLab, wordsOf } from './lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const address = '192.168.1.102';
const request = { kind: 'uncordon', addresses: [address] } as const;
const what = `PATCH /api/v1/nodes/intel ${JSON.stringify(buildCordonPatch(false))}`;

/** intel is cordoned; whether by a run of ours is what the survey says. */
async function startLab(ownCordons: readonly string[]): Promise<ActionsLab> {
  const lab = await startActionsLab({ faults: [{ name: 'cordoned', node: 'intel' }] });
  updateStore(lab.surveyStore, (survey) => ({ ...survey, ownCordons }));
  let isCordoned = true;
  lab.listNodes.mockImplementation(async () => [{ name: 'intel', cordoned: isCordoned, ready: true }]);
  lab.setCordon.mockImplementation(async () => {
    isCordoned = false;
  });
  return lab;
}

it('removes a cordon left by a run after the node name is typed, and audit-logs it', async () => {
  const lab = await startLab([address]);
  expect(lab.actions.begin(request)).toBeNull();
  const asked = await lab.until('confirming');
  expect(asked.plan.steps[0]).toMatchObject({ instead: 'kubectl uncordon intel', word: 'intel' });
  expect(lab.actions.confirm(asked.ticket, 'y')).toBe(false);
  expect(lab.setCordon).not.toHaveBeenCalled();
  expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(true);
  expect(wordsOf(await lab.until('over'))).toEqual([['done', 'the node is uncordoned']]);
  expect(lab.setCordon.mock.calls.map(([, name]) => name)).toEqual(['intel']);
  expect(lab.notes).toEqual([
    [address, what, 'begun'],
    [address, what, 'done'],
  ]);
});

it("does not touch an administrator's cordon", async () => {
  const lab = await startLab([]);
  lab.actions.begin(request);
  expect((await lab.until('failed')).progress[0]?.text).toBe('intel was not cordoned by a talos-tui run');
});

it('changes nothing in a read-only session', async () => {
  const lab = await startLab([address]);
  lab.store.setState({ readOnly: true });
  expect(lab.actions.begin(request)).toBe('this context is read-only');
});
