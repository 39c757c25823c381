import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseClientCertificate, parseTalosconfigText } from '../../source/config/talosconfig.ts';
import { errorOf, fixture } from './temporary-places.ts';

const source = readFileSync(fixture, 'utf8');
const read = (text: string, context?: string) =>
  parseTalosconfigText('/talosconfig', text, context === undefined ? null : { name: context, by: '--context' });
const error = (text: string, context?: string) => errorOf('', () => read(text, context));

describe('readTalosconfig', () => {
  it('identifies a cluster by its CA, regardless of context name and PEM line endings', () => {
    const keyOf = (name: string, body: string, end = '\n') => {
      const pem = ['-----BEGIN CERTIFICATE-----', body, '-----END CERTIFICATE-----', ''].join(end);
      return read(`context: ${name}\ncontexts: { ${name}: { ca: ${btoa(pem)} } }`).clusterKey;
    };
    // The SHA-256 of "abc", from FIPS 180-2.
    expect(keyOf('admin', btoa('abc'))).toBe('ba7816bf8f01cfea');
    expect(keyOf('backup', btoa('abc'), '\r\n')).toBe('ba7816bf8f01cfea');
    expect(keyOf('admin', btoa('abd'))).not.toBe('ba7816bf8f01cfea');
  });

  it("reads the current context, with its certificate's roles and expiry", () => {
    expect(read(source)).toEqual({
      path: '/talosconfig',
      currentContext: 'homelab',
      aliases: [],
      clusterKey: null,
      contextName: 'homelab',
      contextNames: ['homelab', 'expired', 'several-roles', 'garbled', 'without-endpoints', 'hostile'],
      endpoints: ['192.168.1.101', '192.168.1.102', '192.168.1.103'],
      nodes: ['192.168.1.101', '192.168.1.102', '192.168.1.103'],
      roles: ['os:reader'],
      certificateNotAfter: Date.UTC(2125, 0, 1),
    });
  });

  it('reads a named context, even if its certificate is expired, garbled or missing', () => {
    expect(read(source, 'expired')).toMatchObject({
      roles: ['os:admin'],
      certificateNotAfter: Date.UTC(2024, 0, 1),
    });
    expect(read(source, 'several-roles').roles).toEqual(['os:admin', 'os:reader']);
    expect(read(source, 'garbled')).toMatchObject({ roles: null, certificateNotAfter: null });
    expect(read(source, 'without-endpoints')).toMatchObject({
      endpoints: [],
      nodes: ['192.168.1.101'],
      roles: null,
    });
  });

  it('accepts CR line endings and counts them in error line numbers', () => {
    expect(read(source.replaceAll('\n', '\r'))).toEqual(read(source));
    expect(() => read('context: a\rcontexts:\r  a: {}\r  a: {}\r')).toThrow('duplicate key at line 4');
  });

  it('finds a duplicate among 40,000 keys', () => {
    const keys = Array.from({ length: 40_000 }, (_, index) => `k${index}: 1\n`).join('');
    expect(() => read(`${keys}k7: 2\n`)).toThrow('duplicate key at line 40001');
  });

  it('returns no credentials', () => {
    const text =
      'context: a\ncontexts:\n  a:\n    key: c2VjcmV0\n    ca: Y2E=\n    auth: {siderov1: {identity: kim}}\n';
    expect(JSON.stringify(read(text))).not.toMatch(/c2VjcmV0|Y2E=|kim/);
  });

  it('accepts empty contexts, null lists and numeric names, as talosctl does', () => {
    expect(read('context: 1\ncontexts:\n  1:\n')).toMatchObject({
      contextName: '1',
      endpoints: [],
      nodes: [],
    });
    expect(read('context: a\ncontexts: {a: {endpoints: null, nodes: [node-1], crt: 5}}')).toMatchObject({
      endpoints: [],
      nodes: ['node-1'],
      roles: null,
    });
  });

  it('takes the `target` of an old talosconfig as an endpoint, as talosctl does', () => {
    expect(read('context: a\ncontexts: {a: {target: 10.0.0.1}}').endpoints).toEqual(['10.0.0.1']);
    const both = 'context: a\ncontexts: {a: {endpoints: [10.0.0.2], target: 10.0.0.1}}';
    expect(read(both).endpoints).toEqual(['10.0.0.2', '10.0.0.1']);
  });

  it('ignores errors in other contexts', () => {
    expect(read('context: a\ncontexts: {a: {}, b: {nodes: 5}, c: x}').contextNames).toEqual(['a', 'b', 'c']);
  });

  it('lists the contexts and suggests one when the name is unknown', async () => {
    expect(await error(source, 'homelap')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig has no context "homelap" (--context). Its contexts: "homelab", "expired", "several-roles", "garbled", "without-endpoints", "hostile".
      → Did you mean "homelab"? Choose one with --context, or set a default: \`talosctl config context NAME\`."
    `);
    expect(await error('contexts: {"a\\u001b[31m": {}, b: {}}')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig has no current context. Its contexts: "a\\u001b[31m", "b".
      → Choose one with --context, or set a default: \`talosctl config context NAME\`."
    `);
    expect(await error('context: a\ncontexts: {b: {}}')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig has no context "a" (its current context). Its contexts: "b".
      → Did you mean "b"? Choose one with --context, or set a default: \`talosctl config context NAME\`."
    `);
    expect(await error('context: toString\ncontexts: {b: {}}')).toContain('has no context "toString"');
  });

  it('refuses a context that talosctl could take for an option', async () => {
    expect(await error('context: "-x"\ncontexts: {"-x": {}}')).toMatchInlineSnapshot(`
      "its current context: "-x" is not a valid context name (not starting with -, no control characters).
      → Rename the context."
    `);
  });

  it('explains why a file is not a usable talosconfig', async () => {
    expect(await error('context: ""\ncontexts: {}\n')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig has no contexts.
      → Merge one into it with \`talosctl config merge FILE\`, or use another talosconfig with --talosconfig."
    `);
    expect(await error('')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig is not a talosconfig.
      → Check that it is the right file; \`talosctl config contexts\` reads the same one."
    `);
    expect(await error('version: v1alpha1\nmachine: {}\n')).toContain('has no contexts');
    expect(await error('contexts: [a]\n')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig is not a talosconfig (contexts has the wrong form).
      → Check that it is the right file; \`talosctl config contexts\` reads the same one."
    `);
    expect(await error('context: a\ncontexts: {a: {nodes: 192.168.1.101}}')).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig is not a talosconfig (contexts.a.nodes has the wrong form).
      → Check that it is the right file; \`talosctl config contexts\` reads the same one."
    `);
  });

  it('gives the line of a YAML error without quoting the file', async () => {
    const text = 'context: a\ncontexts:\n  a:\n    key: "c2VjcmV0\n   nodes: [x\n';
    expect(await error(text)).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig is not valid YAML at line 6.
      → Check that it is the right file; \`talosctl config contexts\` reads the same one."
    `);
    const twice = 'context: a\ncontexts:\n  a:\n    key: c2VjcmV0\n    key: c2VjcmV0\n';
    expect(await error(twice)).toMatchInlineSnapshot(`
      "The talosconfig /talosconfig has a duplicate key at line 5.
      → Check that it is the right file; \`talosctl config contexts\` reads the same one."
    `);
  });

  it('rejects exponentially expanding YAML aliases', async () => {
    const lines = ['a0: &a0 [x, x]', ...Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`)];
    expect(await error(lines.join('\n'))).toContain('aliases cannot be resolved');
  });
});

/** Self-signed, for subjects that talosctl does not write: odd characters, and several roles in one part. */
const odd = [
  'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJqVENDQVQrZ0F3SUJBZ0lVRFBpRlNpWW5GS0NtVm5WT1l1RzZw',
  'SVFHMlRVd0JRWURLMlZ3TUR3eEVUQVAKQmdOVkJBb01DRzl6T21Ga2JXbHVNUmN3RlFZRFZRUUtEQTV2Y3pwbGRHTmtP',
  'bUpoWTJ0MWNERU9NQXdHQTFVRQpDZ3dGWVM5aUxHTXdIaGNOTWpZeE1qSXdNakF6TVRVM1doY05Nall4TWpJeU1qQXpN',
  'VFUzV2pBOE1SRXdEd1lEClZRUUtEQWh2Y3pwaFpHMXBiakVYTUJVR0ExVUVDZ3dPYjNNNlpYUmpaRHBpWVdOcmRYQXhE',
  'akFNQmdOVkJBb00KQldFdllpeGpNQ293QlFZREsyVndBeUVBUmlrVHZDamdMM1pQQ3B2ZGZoOGFHdlR3aVNYZXBjOCti',
  'UzJSREMySQpsdHlqVXpCUk1CMEdBMVVkRGdRV0JCUVBkaWJZUjdDWllqKy9aTlpLV2Y5TzRxVWh3REFmQmdOVkhTTUVH',
  'REFXCmdCUVBkaWJZUjdDWllqKy9aTlpLV2Y5TzRxVWh3REFQQmdOVkhSTUJBZjhFQlRBREFRSC9NQVVHQXl0bGNBTkIK',
  'QUUrZG1SU0l1YWVocmVGanQ5aEh2WEtpYVVnb0Zsc3ZnWmdyY1J4RkFDeXlGUllSeitTaFh3TWk4ZW9lMFNUZAowOEpW',
  'WjY3K0FpaDNoQkNRSG9ZcXVnUT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=',
].join('');
const joined = [
  'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJlVENDQVN1Z0F3SUJBZ0lVR1cvYytMdGNxTEMxZU12SUw1OEtU',
  'Q09JYmNjd0JRWURLMlZ3TURJeEl6QVAKQmdOVkJBb01DRzl6T21Ga2JXbHVNQkFHQTFVRUNnd0piM002Y21WaFpHVnlN',
  'UXN3Q1FZRFZRUUREQUp0WlRBZQpGdzB5TmpFeU1qQXlNRE14TlRkYUZ3MHlOakV5TWpJeU1ETXhOVGRhTURJeEl6QVBC',
  'Z05WQkFvTUNHOXpPbUZrCmJXbHVNQkFHQTFVRUNnd0piM002Y21WaFpHVnlNUXN3Q1FZRFZRUUREQUp0WlRBcU1BVUdB',
  'eXRsY0FNaEFHcnkKeWNOQmkrcnFZK2RPa2pyd0VNTkFBbytPYTRURDZXVEVFLzNxUGxFNG8xTXdVVEFkQmdOVkhRNEVG',
  'Z1FVNmdKWApBQlMwdzB6YTQ4dFNuRHE0S2dqdDh1SXdId1lEVlIwakJCZ3dGb0FVNmdKWEFCUzB3MHphNDh0U25EcTRL',
  'Z2p0Cjh1SXdEd1lEVlIwVEFRSC9CQVV3QXdFQi96QUZCZ01yWlhBRFFRQjYzMnNLS29GeHRyOStqRUVnZnlSSElDdHEK',
  'SGFmWGZnN3NyZjJZRm1xOWFjTkZkbGY0UDJ1anBJNXhSdVFhc2RFOERxVkxCbUsvTHNUeDhKcW5BQ2NOCi0tLS0tRU5E',
  'IENFUlRJRklDQVRFLS0tLS0K',
].join('');

it('reads the roles of a client certificate', () => {
  expect(parseClientCertificate(odd).roles).toEqual(['os:admin', 'os:etcd:backup', 'a/b,c']);
  expect(parseClientCertificate(joined).roles).toEqual(['os:admin', 'os:reader']);
  expect(parseClientCertificate('bm9uZQ==')).toEqual({ roles: null, notAfter: null });
});

it('node:tls still works after a certificate is parsed', () => {
  const file = path.resolve('source/config/talosconfig.ts');
  const script = `
    const { parseClientCertificate } = await import(${JSON.stringify(file)});
    const { roles } = parseClientCertificate(${JSON.stringify(odd)});
    const { createSecureContext } = await import('node:tls');
    console.log(roles.length, typeof createSecureContext);`;
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  expect(printed).toBe('3 function\n');
});
