import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { hiddenSecretText } from '../../../source/domain/tabs/secrets.ts';
import { maskYamlValues, shouldHideSecret, shouldHideSpecValue } from '../../../source/views/tabs/resources-tab.ts';
import { createRandom } from '../../helpers/property-seed.ts';

const resource = (spec: string): string =>
  `node: 192.168.1.101\nmetadata:\n    id: a\n    type: Configs.talos.dev\n${spec}`;

describe('secrets in the YAML of a resource', () => {
  it('are hidden by key name in any YAML style, leaving other values unchanged', () => {
    const text = resource(
      `spec:
    hostname: ryzen
    token: s3cret-1
    privateKey: "s3cret-2"
    password: 's3cret-3'
    nested:
        secret: |
            s3cret-4
            s3cret-5
        presharedKey: >-
            s3cret-6
    list:
        - {name: a, token: s3cret-7}
        - passphrase: [s3cret-8, s3cret-9]
    credentials:
        user: s3cret-10
    port: 443`,
    );
    const hidden = maskYamlValues(text, shouldHideSecret);
    expect(hidden).not.toContain('s3cret');
    expect(parse(hidden)).toMatchObject({
      spec: {
        hostname: 'ryzen',
        token: hiddenSecretText,
        port: 443,
        list: [{ name: 'a', token: hiddenSecretText }, {}],
      },
    });
  });

  it('are hidden if the value looks like a private key, even in base64', () => {
    const pem = '-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n';
    const text = resource(stringify({ spec: { a: pem, b: btoa(pem), c: 'open' } }));
    const hidden = maskYamlValues(text, shouldHideSecret);
    expect(parse(hidden).spec).toEqual({ a: hiddenSecretText, b: hiddenSecretText, c: 'open' });
  });

  it('include every non-empty spec value except booleans for a sensitive type', () => {
    const text = resource('spec:\n    a: x\n    b: 17\n    c: true\n    d: [y, {e: z}]\n    f: ""');
    expect(parse(maskYamlValues(text, shouldHideSpecValue)).spec).toEqual({
      a: hiddenSecretText,
      b: hiddenSecretText,
      c: true,
      d: [hiddenSecretText, { e: hiddenSecretText }],
      f: '',
    });
    expect(maskYamlValues(resource('spec: x'), shouldHideSpecValue)).toBe(resource(`spec: ${hiddenSecretText}`));
  });

  it.each([
    ['that cannot be read', 'spec:\n  token: "s3cret\n   - : ['],
    ['with an alias', 'spec:\n    open: &a s3cret\n    token: *a'],
    ['with a comment', 'spec:\n    # token: s3cret\n    a: b'],
    ['with a comment behind a value', 'spec:\n    a: b # s3cret'],
    ['of several documents', 'spec:\n    a: b\n---\ntoken: s3cret'],
  ])('are protected by hiding the entire spec in YAML %s', (_, spec) => {
    expect(maskYamlValues(resource(spec), shouldHideSecret)).toBe(resource(`spec: ${hiddenSecretText}`));
    expect(maskYamlValues('- [', shouldHideSecret)).toBe(hiddenSecretText);
  });

  it('never appear in the output for randomly generated documents', () => {
    const random = createRandom();
    const pick = <T>(list: readonly T[]): T => list[random(list.length)] as T;
    const names = ['token', 'clientSecret', 'password', 'private_key', 'key', 'encryptionSalt'];
    const around = ['', '\n', ' # ', ': ', '"', "'", '{', ']', '\t', '|', '\\', 'é', '\r\n', '- '];
    for (let round = 0; round < 400; round++) {
      const mark = `s3cret${round}`;
      const value = `${pick(around)}${mark}${pick(around)}${pick(around)}${mark}${pick(around)}`;
      const document = {
        node: 'n',
        spec: { open: 'shown', list: [{ [pick(names)]: value, other: 'seen' }] },
      };
      const type = pick(['PLAIN', 'QUOTE_DOUBLE', 'QUOTE_SINGLE', 'BLOCK_LITERAL', 'BLOCK_FOLDED'] as const);
      const text = stringify(document, { defaultStringType: type, defaultKeyType: 'PLAIN', indent: 4 });
      const hidden = maskYamlValues(text, shouldHideSecret);
      expect(hidden).not.toContain(mark);
      expect(parse(hidden).spec).toMatchObject({ open: expect.stringContaining('shown') });
    }
  });
});
