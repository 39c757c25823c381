import { expect, it } from 'vitest';
import { createTalosClient } from '../../source/talosctl/client.ts';
import { answer } from '../helpers/fake-runner.ts';
import { readRecordings } from '../helpers/recordings.ts';

const node = '127.0.0.21';
const recorded = readRecordings('v1.13.3', 'deploy').find(({ argv }) => argv.includes('machineconfig'));
const [disk = '', active = ''] = (recorded?.stdout ?? '').split(/^---\n/m);

/** The same resource, written later and with another value. */
const newer = (text: string): string =>
  text.replace(/updated: \d{4}/, 'updated: 2099').replace('debug: false', 'debug: true');

async function pendingIn(...resources: readonly string[]) {
  const run = async () => answer({ stdout: resources.join('---\n') });
  const client = createTalosClient({ run } as never);
  const { values } = await client.read('configuration', [node], { endpoint: node, timeoutMs: 1000 });
  expect(values.has(node)).toBe(true);
  return values.get(node)?.pending;
}

it('a plan knows whether a configuration is staged or on trial', async () => {
  expect(await pendingIn(disk, active)).toBeUndefined();
  expect(await pendingIn(newer(disk), active)).toBe('staged');
  expect(await pendingIn(disk, newer(active))).toBe('trial');
  expect(await pendingIn(active)).toBeUndefined();
});
