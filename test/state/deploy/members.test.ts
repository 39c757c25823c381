import { expect, it, vi } from 'vitest';
import { createMemberClient } from '../../../source/state/deploy/members.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { replayRunner } from '../../helpers/fake-runner.ts';

const address = '192.168.1.50';

it.each([
  ['cp-1', true],
  // The folder may know it by the name of its file.
  ['lab-cp-1', true],
  ['cp-2.home.lan', false],
  // Talos refuses it itself then.
  [undefined, true],
])('bootstraps a machine unless it is really cp-2 (hostname: %s, bootstraps: %s)', async (says, isRun) => {
  const bootstrap = vi.fn(async () => ({ kind: 'taken' }) as const);
  const values = new Map(says === undefined ? [] : [[address, says]]);
  const read = async () => ({ values, errors: new Map() }) as never;
  const end = await createMemberClient({ read, bootstrap }).bootstrap(address, AbortSignal.timeout(1000), ['cp-2']);
  expect(bootstrap).toHaveBeenCalledTimes(isRun ? 1 : 0);
  expect(end).toMatchObject(
    isRun ? { kind: 'taken' } : { failure: { message: '192.168.1.50 now points to cp-2.home.lan' } },
  );
});

it('notices that etcd on a real machine has stopped waiting for the bootstrap', async () => {
  const members = createMemberClient(createTalosClient(replayRunner('v1.13.3/real-vm-bootstrap-late')));
  expect(await members.observe('10.77.0.11', AbortSignal.timeout(5000))).toMatchObject({
    stage: 'booting',
    etcd: 'timed out',
  });
});
