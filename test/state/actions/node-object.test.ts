import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { AppError } from '../../../source/text/errors.ts';
import { type ActionsLab, answered, startActionsLab, wordsOf } from './lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const request = { kind: 'delete node', name: 'gone' } as const;
const what = 'DELETE /api/v1/nodes/gone';

/** The Node objects, until `gone` is deleted. */
async function startLab(): Promise<ActionsLab> {
  const lab = await startActionsLab();
  let isThere = true;
  lab.listNodes.mockImplementation(async () => [
    { name: 'ryzen', cordoned: false, ready: true },
    ...(isThere ? [{ name: 'gone', cordoned: false, ready: false, isSilent: true as const }] : []),
  ]);
  lab.deleteNode.mockImplementation(async () => {
    isThere = false;
  });
  return lab;
}

async function confirm(lab: ActionsLab): Promise<void> {
  expect(lab.actions.begin(request)).toBeNull();
  const asked = await lab.until('confirming');
  expect(lab.deleteNode).not.toHaveBeenCalled();
  expect(lab.actions.confirm(asked.ticket, 'y')).toBe(false);
  expect(lab.actions.confirm(asked.ticket, 'gone')).toBe(true);
}

it('deletes the Node after its name is typed, audit-logs it, and verifies that it is gone', async () => {
  const lab = await startLab();
  await confirm(lab);
  expect(wordsOf(await lab.until('over'))).toEqual([['done', 'the Node object is deleted']]);
  expect(lab.deleteNode.mock.calls.map(([access, name]) => [access.kubeconfig(), name])).toEqual([
    ['kind: Config\n', 'gone'],
  ]);
  expect(lab.notes).toEqual([
    [null, what, 'begun'],
    [null, what, 'done'],
  ]);
});

it('makes no talosctl calls other than kubeconfig, during or after the deletion', async () => {
  const lab = await startLab();
  const asked: string[] = [];
  lab.intercept = ({ command }, answer) => {
    asked.push(command.slice(0, 2).join(' '));
    return answer();
  };
  await confirm(lab);
  await lab.until('over');
  await vi.advanceTimersByTimeAsync(60_000);
  expect([...new Set(asked)].filter((words) => !words.startsWith('kubeconfig'))).toEqual([]);
});

it('refuses to delete a Node that is Ready or does not exist', async () => {
  const lab = await startLab();
  lab.listNodes.mockResolvedValueOnce([{ name: 'gone', cordoned: false, ready: true }]);
  lab.actions.begin(request);
  expect((await lab.until('failed')).progress[0]?.text).toMatch(/^gone is still Ready in Kubernetes/);
  lab.listNodes.mockResolvedValueOnce([]);
  lab.actions.retry();
  await lab.until('checking');
  expect((await lab.until('failed')).progress[0]?.text).toBe('Kubernetes has no node gone');
  expect(lab.notes).toEqual([]);
});

it('fails when the Kubernetes API or the kubeconfig is unavailable', async () => {
  const lab = await startLab();
  lab.listNodes.mockRejectedValueOnce(new AppError('refused', 'the Kubernetes API refused the connection'));
  lab.intercept = ({ command }, answer) =>
    command[0] === 'kubeconfig'
      ? answered({ exitCode: 1, stderr: 'rpc error: code = PermissionDenied desc = not authorized\n' })
      : answer();
  lab.actions.begin(request);
  expect((await lab.until('failed')).progress[0]?.text).toBe(
    'its Node object cannot be read: no kubeconfig: not authorized; run this where the API server can be reached',
  );
  lab.intercept = (_, answer) => answer();
  lab.actions.retry();
  await lab.until('checking');
  expect((await lab.until('failed')).progress[0]?.text).toBe(
    'its Node object cannot be read: the Kubernetes API refused the connection; run this where the API server can be reached',
  );
});

it('shows and audit-logs the error when the API refuses the deletion', async () => {
  const lab = await startLab();
  lab.deleteNode.mockRejectedValueOnce(new AppError('permission', 'does not allow changes to the node gone'));
  await confirm(lab);
  expect((await lab.until('failed')).progress[0]?.text).toBe('does not allow changes to the node gone');
  expect(lab.notes.at(-1)).toEqual([null, what, 'does not allow changes to the node gone']);
});

it('checks whether the Node is gone when the response is lost', async () => {
  const lab = await startLab();
  const own = lab.deleteNode.getMockImplementation();
  lab.deleteNode.mockImplementationOnce(async (...rest) => {
    await own?.(...rest);
    throw new AppError('timeout', 'did not respond within 20 s');
  });
  await confirm(lab);
  expect(wordsOf(await lab.until('over'))).toEqual([
    ['done', 'the response was lost; checked again: the Node object is deleted'],
  ]);
});

it('sends no delete request if the audit log cannot be written', async () => {
  const lab = await startLab();
  lab.actions.begin(request);
  const asked = await lab.until('confirming');
  lab.noteProblem = new AppError('other', 'the audit log cannot be written');
  lab.actions.confirm(asked.ticket, 'gone');
  expect((await lab.until('failed')).progress[0]?.text).toBe('the audit log cannot be written');
  expect(lab.deleteNode).not.toHaveBeenCalled();
});
