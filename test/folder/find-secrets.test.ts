import { afterEach, expect, it } from 'vitest';
import { getContextCa } from '../../source/config/talosconfig.ts';
import { findSecrets, findSecretsUpwards, readSecretsFile } from '../../source/folder/find-secrets.ts';
import { copyOf } from '../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
afterEach(() => {
  copy?.remove();
  copy = null;
});

const configuration = (type: string, key: string): string =>
  `version: v1alpha1\nmachine:\n  type: ${type}\n  ca:\n    crt: Q0E=\n    key: ${key}\n`;

it('reads the cluster CA from secrets.yaml, unless it is encrypted', async () => {
  copy = copyOf('plain-patches');
  copy.put('secrets.yaml', 'certs:\n  os:\n    crt: Q0E=\n    key: S0VZ\ntrustdinfo:\n  token: t\n');
  expect(await findSecrets(copy.top)).toMatchObject({ isConfiguration: false, authority: 'Q0E=' });
  copy.put('secrets.yaml', 'certs:\n  os:\n    crt: ENC[x]\ntrustdinfo:\n  token: t\nsops: {}\n');
  expect(await findSecrets(copy.top)).toMatchObject({ isEncrypted: true, authority: null });
});

it('finds secrets in a control plane config with keys, but not in a worker config', async () => {
  copy = copyOf('just-jinja');
  copy.put('made/worker.yaml', configuration('worker', '""'));
  copy.put('made/without-keys.yaml', configuration('controlplane', '""'));
  expect(await findSecrets(copy.top)).toBeNull();
  copy.put('made/cp-1.yaml', configuration('controlplane', 'S0VZ'));
  expect(await findSecrets(copy.top)).toMatchObject({
    path: expect.stringContaining('cp-1.yaml'),
    isConfiguration: true,
    authority: 'Q0E=',
  });
});

it('the Kubernetes endpoint is not taken for the address of a control plane', async () => {
  copy = copyOf('just-jinja');
  const network = '  network:\n    interfaces:\n      - addresses: [10.0.0.1/24]\n        vip: {ip: 10.0.0.9}\n';
  const cluster = 'cluster:\n  controlPlane:\n    endpoint: https://10.0.0.9:6443\n';
  const file = `${copy.top}/made/cp-1.yaml`;
  copy.put('made/cp-1.yaml', `${configuration('controlplane', 'S0VZ')}${cluster}`);
  expect((await readSecretsFile(file))?.addresses).toEqual([]);
  copy.put('made/cp-1.yaml', `${configuration('controlplane', 'S0VZ')}${network}${cluster}`);
  expect((await readSecretsFile(file))?.addresses).toEqual(['10.0.0.1']);
});

it('searches for secrets in the usual places only, not in the whole repository', async () => {
  copy = copyOf('just-jinja');
  copy.put('.git/HEAD', '');
  copy.put('apps/controlplane.yaml', configuration('controlplane', 'S0VZ'));
  expect(await findSecretsUpwards(copy.top)).toBeNull();
  copy.put('talos/made/cp-1.yaml', configuration('controlplane', 'S0VZ'));
  expect(await findSecretsUpwards(copy.top)).toMatchObject({ path: expect.stringContaining('cp-1.yaml') });
});

it('getContextCa returns the CA of a talosconfig context, or null', () => {
  const talosconfig = 'context: a\ncontexts:\n  a:\n    ca: Q0E=\n    key: S0VZ\n  b: {}\n';
  expect(getContextCa(talosconfig, 'a')).toBe('Q0E=');
  expect([getContextCa(talosconfig, 'b'), getContextCa(': :\n-', 'a')]).toEqual([null, null]);
});
