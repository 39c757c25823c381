import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { AppError } from '../../../source/text/errors.ts';
import { type ActionsLab, startActionsLab, wordsOf } from './lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const address = '192.168.1.102';
const request = { kind: 'drain', address } as const;
const path = '/api/v1/namespaces/default/pods/web/eviction';
const refusal = 'Cannot evict pod';

/** intel with one pod, which Kubernetes lets go in one of the next rounds. */
async function startLab(rounds: number): Promise<ActionsLab> {
  const lab = await startActionsLab();
  let isCordoned = false;
  const nodes = () => [{ name: 'intel', cordoned: isCordoned, ready: true }];
  lab.listNodes.mockImplementation(async () => nodes());
  lab.readKubernetes.mockImplementation(async () => ({
    nodes: nodes(),
    evictable: { intel: 1 },
    blocked: [],
  }));
  lab.setCordon.mockImplementation(async (_access, _name, wanted) => {
    isCordoned = wanted;
  });
  let round = 0;
  lab.evictPods.mockImplementation(async (_access, _name, before) => {
    round += 1;
    if (round > rounds) return [];
    before(path);
    return [{ pod: 'default/web', uid: '1', refusal }];
  });
  return lab;
}

it('cordons first, evicts until no pod is left, and audit-logs each eviction once', async () => {
  const lab = await startLab(3);
  lab.actions.begin(request);
  const asked = await lab.until('confirming');
  expect(asked.plan.steps[0]?.does).toContain('1 pod on intel is evicted, and emptyDir volumes are deleted.');
  expect([lab.setCordon.mock.calls, lab.evictPods.mock.calls]).toEqual([[], []]);
  expect(lab.actions.confirm(asked.ticket, 'intel')).toBe(true);
  await vi.advanceTimersByTimeAsync(1000);
  expect(wordsOf(lab.request())).toEqual([
    ['working', `1 pod has yet to stop: default/web; default/web cannot be evicted: ${refusal}`],
  ]);
  expect(wordsOf(await lab.until('over'))).toEqual([['done', 'the node is drained, and stays cordoned']]);
  expect(lab.notes.map(([node, what, outcome]) => [node, what.split(' ', 2).join(' '), outcome])).toEqual([
    [address, 'PATCH /api/v1/nodes/intel', 'begun'],
    [address, 'PATCH /api/v1/nodes/intel', 'done'],
    [address, `POST ${path}`, 'begun'],
  ]);
});

it('times out and lists the remaining pods', async () => {
  const lab = await startLab(Number.POSITIVE_INFINITY);
  lab.actions.begin(request);
  const { ticket } = await lab.until('confirming');
  lab.actions.confirm(ticket, 'intel');
  expect(wordsOf(await lab.until('failed'))).toEqual([
    [
      'failed',
      `not drained after 5 min: 1 pod has yet to stop: default/web; default/web cannot be evicted: ${refusal}; intel stays cordoned`,
    ],
  ]);
});

it('retries after an API outage, but fails on a permission error', async () => {
  const lab = await startLab(1);
  lab.evictPods.mockRejectedValueOnce(new AppError('unavailable', 'the API is away'));
  expect(wordsOf(await lab.complete(request))).toEqual([['done', expect.stringContaining('is drained')]]);
  lab.evictPods.mockRejectedValueOnce(new AppError('permission', 'not allowed'));
  lab.actions.begin(request);
  const { ticket } = await lab.until('confirming');
  lab.actions.confirm(ticket, 'intel');
  expect(wordsOf(await lab.until('failed'))).toEqual([['failed', 'not drained: not allowed; intel stays cordoned']]);
});

it('does not start the drain if the audit log cannot be written', async () => {
  const lab = await startLab(1);
  lab.actions.begin(request);
  const { ticket } = await lab.until('confirming');
  lab.noteProblem = new AppError('other', 'no space left');
  lab.actions.confirm(ticket, 'intel');
  expect(wordsOf(await lab.until('failed'))).toEqual([['failed', 'no space left']]);
  expect(lab.setCordon).not.toHaveBeenCalled();
});

it('cordons a node, and reports one that is already cordoned', async () => {
  const lab = await startLab(0);
  const cordon = { kind: 'cordon', address } as const;
  expect(wordsOf(await lab.complete(cordon))).toEqual([['done', 'the node is cordoned']]);
  lab.actions.begin(cordon);
  expect(wordsOf(await lab.until('failed'))).toEqual([['failed', 'intel is already cordoned']]);
});
