import { describe, expect, it } from 'vitest';
import { isSecretFieldName } from '../../../source/domain/secrets/secret-names.ts';
import { containsSecret } from '../../../source/domain/secrets/secret-values.ts';
import {
  applyWatchEvents,
  diffResourceFields,
  emptyResourceWatch,
  isSafeGetArgument,
  isSensitiveTypeName,
  listNewChanges,
  type WatchEvent,
} from '../../../source/domain/tabs/resources.ts';

describe('isSafeGetArgument', () => {
  it.each(['members.cluster.talos.dev', 'eth0/192.168.1.101/24', '0', 'kube-system/kube-proxy', 'größe'])(
    'accepts %j',
    (word) => expect(isSafeGetArgument(word)).toBe(true),
  );

  it.each(['', '-n', '--nodes=10.0.0.1', 'two words', 'a\u0000b', 'a\u001b[2Jb', 'a\nb', '\u202ea', 'x'.repeat(254)])(
    'rejects %j',
    (word) => expect(isSafeGetArgument(word)).toBe(false),
  );
});

describe('secret detection', () => {
  it.each([
    'machineconfigs.config.talos.dev',
    'machineconfig',
    'mc',
    'MachineConfigs.config.talos.dev',
    'osrootsecrets.secrets.talos.dev',
    'kubernetesrootsecrets.secrets.talos.dev',
    'trustdcertificates.secrets.talos.dev',
    'linkspecs.net.talos.dev',
    'uniquemachinetokens.runtime.talos.dev',
    'etcdencryptionconfigs.kubernetes.talos.dev',
  ])('flags the resource type %s', (name) => expect(isSensitiveTypeName(name)).toBe(true));

  it.each([
    'members.cluster.talos.dev',
    'machinestatuses.runtime.talos.dev',
    'linkstatuses.net.talos.dev',
    'etcdspecs.etcd.talos.dev',
    'services.v1alpha1.talos.dev',
    'resourcedefinitions.meta.cosi.dev',
  ])('does not flag the resource type %s', (name) => expect(isSensitiveTypeName(name)).toBe(false));

  it('flags secret field names regardless of case', () => {
    const secret = ['token', 'joinToken', 'privateKey', 'presharedKey', 'secretboxEncryptionSecret', 'PASSWORD', 'key'];
    expect(secret.filter((key) => !isSecretFieldName(key))).toEqual([]);
    // `apikey` is one: whatever ends so is rather hidden than shown.
    const open = ['publicKey', 'hostname', 'secureBoot', 'ukiSigningKeyFingerprint', 'addresses'];
    expect(open.filter(isSecretFieldName)).toEqual([]);
  });

  it('flags PEM private keys, plain or in base64, but not certificates', () => {
    const pem = (what: string) => `-----BEGIN ${what}-----\nAAAA\n-----END ${what}-----`;
    const keys = ['PRIVATE KEY', 'EC PRIVATE KEY', 'ED25519 PRIVATE KEY', 'RSA PRIVATE KEY', 'OPENSSH PRIVATE KEY'];
    for (const what of keys) {
      expect(containsSecret(pem(what))).toBe(true);
      expect(containsSecret(btoa(pem(what)))).toBe(true);
    }
    expect(containsSecret(pem('CERTIFICATE'))).toBe(false);
    expect(containsSecret(btoa(pem('CERTIFICATE')))).toBe(false);
  });
});

const event = (
  kind: WatchEvent['event'],
  id: string,
  version: number,
  fields: Readonly<Record<string, string>> = {},
): WatchEvent => ({
  event: kind,
  at: version * 1000,
  resource: {
    id,
    namespace: 'runtime',
    version: String(version),
    phase: 'running',
    fields: Object.entries(fields).map(([path, text]) => ({ path, text })),
  },
});

describe('a resource watch', () => {
  const begun = applyWatchEvents(emptyResourceWatch, [
    event('created', 'apid', 1, { running: 'true' }),
    event('created', 'etcd', 1, { running: 'true' }),
  ]);

  it('starts with the existing resources and no changes', () => {
    expect([...begun.resources.keys()]).toEqual(['runtime/apid', 'runtime/etcd']);
    expect(listNewChanges(begun, null)).toEqual([]);
    expect(listNewChanges(begun, new Set(['apid 1', 'etcd 1']))).toEqual([]);
  });

  it('lists changes with the affected fields, newest first', () => {
    const after = applyWatchEvents(begun, [
      event('updated', 'apid', 2, { running: 'false' }),
      event('destroyed', 'etcd', 1),
      event('created', 'etcd', 1, { running: 'true' }),
    ]);
    expect(listNewChanges(after, null).map((one) => `${one.event} ${one.id} ${one.version}`)).toEqual([
      'created etcd 1',
      'destroyed etcd 1',
      'updated apid 2',
    ]);
    expect(listNewChanges(after, null).at(-1)?.changes).toEqual([{ path: 'running', before: 'true', after: 'false' }]);
    expect(after.resources.size).toBe(2);
  });

  it('reports a resource as new if it did not exist when the table was loaded', () => {
    const after = applyWatchEvents(begun, [event('created', 'kubelet', 1)]);
    expect(listNewChanges(after, new Set(['apid 1', 'etcd 1'])).map(({ id }) => id)).toEqual(['kubelet']);
    expect(listNewChanges(after, null)).toEqual([]);
  });

  it('returns the same object when there are no events', () => expect(applyWatchEvents(begun, [])).toBe(begun));

  it('keeps at most 2000 resources and 500 changes, and flags the truncation', () => {
    const many = Array.from({ length: 5000 }, (_, at) => event('created', `r${at}`, 1));
    const watch = applyWatchEvents(emptyResourceWatch, many);
    expect(watch.resources.size).toBe(2000);
    expect(watch.changes).toHaveLength(500);
    expect(watch.isCut).toBe(true);
    expect(applyWatchEvents(watch, [event('updated', 'r1', 2)]).changes.at(-1)).toMatchObject({
      id: 'r1',
      number: 5001,
    });
  });

  it('lists added and removed fields', () => {
    const fields = (texts: Readonly<Record<string, string>>) =>
      Object.entries(texts).map(([path, text]) => ({ path, text }));
    expect(diffResourceFields(fields({ a: '1', b: '2' }), fields({ b: '2', c: '3' }))).toEqual([
      { path: 'a', before: '1', after: null },
      { path: 'c', before: null, after: '3' },
    ]);
  });
});
