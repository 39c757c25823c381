import { describe, expect, it } from 'vitest';
import { hiddenSecretText } from '../../../source/domain/tabs/secrets.ts';
import {
  parseConfigurationText,
  withoutConfigurationSecrets,
} from '../../../source/talosctl/parse/configuration-text.ts';
import { createYamlParser } from '../../../source/talosctl/parsers.ts';
import { createRandom } from '../../helpers/property-seed.ts';
import { readRecordings } from '../../helpers/recordings.ts';

/** As `get machineconfig v1alpha1 -o yaml` prints a configuration. */
const printed = (text: string): string =>
  `node: 192.168.1.101\nmetadata:\n    id: v1alpha1\nspec: ${JSON.stringify(text)}\n`;

const hiddenOf = (text: string): string => parseConfigurationText(printed(text)).hidden?.join('\n') ?? 'null';

describe('a machine configuration', () => {
  const recording = readRecordings('v1.13.3', 'healthy').find(({ argv }) => argv.includes('machineconfig'));
  const { whole, hidden } = parseConfigurationText(recording?.stdout ?? '');

  it('is read as recorded, with its comments', () => {
    expect(whole[0]).toBe('version: v1alpha1 # Indicates the schema used to decode the contents.');
    expect(whole.join('\n')).toContain('token: nrflhz.c2xarb1yyb5cdc9w');
  });

  it('has no secrets or comments in its redacted form', () => {
    const text = hidden?.join('\n') ?? '';
    expect(text).toMatchSnapshot();
    const secrets = whole.flatMap((line) => /^\s*(?:token|secret|key|\w*Secret): (\S+)/.exec(line)?.[1] ?? []);
    expect(secrets.length).toBeGreaterThan(5);
    for (const secret of secrets) expect(text).not.toContain(secret.replaceAll('"', ''));
    expect(text).not.toContain(' # ');
  });

  it('is parsed if an older version prints the spec as a mapping', () => {
    const { whole: lines, hidden: safe } = parseConfigurationText(
      'node: n\nspec:\n    version: v1alpha1\n    machine:\n        type: worker\n        token: abc.def\n',
    );
    expect(lines).toEqual(['version: v1alpha1', 'machine:', '  type: worker', '  token: abc.def']);
    expect(safe?.at(-1)).toBe(`  token: ${hiddenSecretText}`);
  });

  it('is parsed and redacted if talosctl up to 1.11 quotes it twice', () => {
    const text = 'machine:\n  type: worker\n  token: abc.def\n';
    expect(parseConfigurationText(printed(`${JSON.stringify(text)}\n`))).toEqual(parseConfigurationText(printed(text)));
  });

  it('has no redacted form if it is a single YAML string', () => {
    expect(withoutConfigurationSecrets('version: &a x\n')).toBe('version: x\n');
    expect(withoutConfigurationSecrets('"machine: {token: abc.def}\\n"')).toBeNull();
  });

  it('keeps file permissions in octal notation', () => {
    const files = 'machine:\n  files:\n    - permissions: 0o600\n      path: /var/x\n  sysctls:\n    a: "1"\n';
    expect(hiddenOf(files)).toBe(files.trimEnd());
    const mapping = `spec:\n${files.replace(/^(?=.)/gm, '    ')}`;
    expect(parseConfigurationText(mapping)).toEqual({
      whole: files.trimEnd().split('\n'),
      hidden: files.trimEnd().split('\n'),
    });
  });

  it('may be several documents', () => {
    expect(
      hiddenOf('machine:\n  type: worker\n---\napiVersion: v1alpha1\nkind: WireguardConfig\nprivateKey: abc=\n'),
    ).toBe(
      `machine:\n  type: worker\n---\napiVersion: v1alpha1\nkind: WireguardConfig\nprivateKey: ${hiddenSecretText}`,
    );
  });

  it('is hidden entirely and never quoted in errors if it is invalid YAML', () => {
    expect(parseConfigurationText(printed('a: [secret\nb: }')).hidden).toBeNull();
    for (const bad of ['', 'spec:', 'a: [secret', 'node: n\n']) {
      expect(() => parseConfigurationText(bad)).toThrow(/^(no YAML|no machine configuration)$/);
    }
  });

  it('has control characters stripped, whether redacted or not', () => {
    const { whole: lines, hidden: safe } = parseConfigurationText(printed('a: "x\\e[31mred"\nb: \u001b[2Jy\n'));
    expect([...lines, ...(safe ?? [])].join('\n')).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
  });
});

describe('a redacted Talos 1.14 configuration', () => {
  const recording = readRecordings('v1.15.0', 'healthy').find(({ argv }) => argv.includes('machineconfig'));
  const { whole, hidden } = parseConfigurationText(recording?.stdout ?? '');
  const text = hidden?.join('\n') ?? '';

  it('has no unknown fields', () => {
    expect(text.match(/^kind: /gm)?.length).toBeGreaterThan(20);
    expect(text).not.toContain('unknown field');
  });

  it('has no secret in any of its documents', () => {
    expect(whole.join('\n')).toContain('PRIVATE KEY');
    expect(text).not.toContain('PRIVATE KEY');
    const secrets = whole.flatMap((line) => /^\s*(?:token|secret|\w*Secret): (\S+)/.exec(line)?.[1] ?? []);
    expect(secrets.length).toBeGreaterThan(2);
    for (const secret of secrets) expect(text).not.toContain(secret);
  });

  it('hides Kubernetes Secrets in inline manifests', () => {
    const secret = 'apiVersion: v1\nkind: Secret\nstringData:\n  user: SECRET\n';
    const documents = [
      { apiVersion: 'v1alpha1', kind: 'KubeInlineManifestConfig', name: 'db', manifest: secret },
      { cluster: { inlineManifests: [{ name: 'db', contents: secret }] } },
    ];
    expect(documents.map((one) => hiddenOf(JSON.stringify(one)))).toEqual([
      `apiVersion: v1alpha1\nkind: KubeInlineManifestConfig\nname: db\nmanifest: ${hiddenSecretText}`,
      `cluster:\n  inlineManifests:\n    - name: db\n      contents: ${hiddenSecretText}`,
    ]);
  });

  it('shows the field names but hides strings and numbers of unknown kinds and fields', () => {
    expect(hiddenOf('kind: NewConfig\nname: a\nis: true\nlist:\n  - port: 17\n    x: SECRET')).toBe(
      `kind: NewConfig\nname: a\nis: true\nlist:\n  - port: "${hiddenSecretText}: unknown field"\n    x: "${hiddenSecretText}: unknown field"`,
    );
    expect(hiddenOf('kind: KubePrismConfig\nport: 7445\nnew: SECRET')).toBe(
      `kind: KubePrismConfig\nport: 7445\nnew: "${hiddenSecretText}: unknown field"`,
    );
  });
});

describe('redaction', () => {
  it.each([
    ['files', 'machine:\n  files:\n    - path: /a\n      content: SECRET'],
    ['manifests', 'cluster:\n  inlineManifests:\n    - name: a\n      contents: SECRET'],
    ['the environment of a pod', 'env:\n  - name: API_TOKEN\n    value: SECRET'],
    ['environment variables', 'machine:\n  env:\n    DB_PASSWORD: SECRET'],
    ['an address with a password', 'url: https://user:SECRET@example.com/'],
    ['an address with a token', 'apiUrl: grpc://example.com?jointoken=SECRET'],
    ['an argument', 'extraKernelArgs:\n  - talos.config.token=SECRET'],
    ['what is logged in with', 'auth:\n  username: SECRET\n  password: SECRET'],
    ['a key of a volume', 'keys:\n  - slot: 0\n    static:\n      passphrase: SECRET'],
    ['PEM', 'x: |\n  -----BEGIN RSA PRIVATE KEY-----\n  SECRET\n  -----END RSA PRIVATE KEY-----'],
    ['a long key of an unknown field', `unknown: ${'SECRET'.repeat(8)}`],
    ['a long key in lines', `unknown: |\n  ${'A'.repeat(64)}\n  SECRET`],
    ['an alias', 'a: &a\n  token: SECRET\nb: *a'],
    ['flow style', '{machine: {token: SECRET, ca: {key: "SECRET"}}}'],
    ['a block', 'token: >-\n  SEC\n  SECRET\n'],
    ['a comment', 'a: 1 # SECRET\n# SECRET\n'],
    ['a field that is a key', 'secrets:\n  - SECRET\n  - {a: [SECRET]}'],
    ['an extension', 'kind: ExtensionServiceConfig\nname: tailscale\nenvironment:\n  - TS_AUTHKEY=SECRET'],
    ['the environment of Talos', 'kind: EnvironmentConfig\nvariables:\n  DB_PWD: SECRET'],
    ['the environment of a static pod', 'env:\n  - name: SETUP\n    value: SECRET'],
    [
      'what a component of Kubernetes is configured with',
      'kind: KubeletConfig\nconfig:\n  staticPodURLHeader:\n    Api: [SECRET]\n  tls:\n    keyData: SECRET',
    ],
    ['the headers of manifests', 'extraManifestHeaders:\n  Authorization: Basic SECRET'],
    ['an address with a token in front', 'endpoints:\n  - https://SECRET@registry.example.com/v2'],
    ['a signed address', 'url: https://example.com/config.yaml?sv=1&sig=SECRET'],
    ['a key of a service', 'machine:\n  env2:\n    apiKey: SECRET\n    access_key: SECRET'],
    ['a kubeconfig', 'kind: KubeAuthenticationWebhookConfig\nkubeconfig: |\n  users:\n    - SECRET'],
    ['the word behind a flag', 'pods:\n  - command: [cloudflared, tunnel, run, --token, SECRET]'],
    ['a token by its look', `note: eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxMjM0In0.${'SECRET'.repeat(3)}`],
    ['a virtual machine', 'guest:\n  cloudInit:\n    userData: |\n      #cloud-config\n      SECRET'],
  ])('hides secrets in %s', (_, text) => {
    expect(hiddenOf(text)).not.toContain('SECRET');
    expect(parseConfigurationText(printed(text)).whole.join('\n')).toContain('SECRET');
  });

  it('hides a private key that follows a certificate in base64', () => {
    const certificate = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n';
    const ca = 'machine:\n  ca:\n    crt: ';
    for (const gap of ['', ' ', '  ']) {
      const bundle = btoa(`${certificate}${gap}-----BEGIN EC PRIVATE KEY-----\nMHcC\n-----END EC PRIVATE KEY-----\n`);
      expect(hiddenOf(`${ca}${bundle}`)).toBe(`${ca}${hiddenSecretText}`);
    }
    expect(hiddenOf(`${ca}${btoa(certificate)}`)).toBe(`${ca}${btoa(certificate)}`);
  });

  it('hides the value of an environment variable, but not its name', () => {
    const extension = 'kind: ExtensionServiceConfig\nname: nut\nenvironment:\n  - NUT_UPS=';
    expect(hiddenOf(`${extension}SECRET`)).toBe(`${extension}${hiddenSecretText}`);
    const pod =
      'kind: KubeStaticPodConfig\npod:\n  spec:\n    containers:\n      - env:\n          - name: SETUP\n            value: ';
    expect(hiddenOf(`${pod}SECRET`)).toBe(`${pod}${hiddenSecretText}`);
  });

  it('leaves ordinary settings visible', () => {
    const text = [
      'machine:',
      '  type: controlplane',
      '  install:',
      '    image: factory.talos.dev/metal-installer/b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176:v1.13.3',
      '    wipe: false',
      '  certSANs: []',
      '  network:',
      '    interfaces:',
      '      - interface: eth0',
      '        addresses:',
      '          - 192.168.1.101/24',
      '        wireguard:',
      '          peers:',
      '            - publicKey: fP+xJZvUA5n1PiWBGSTlPRVCCQ5hGQjSQEGFJh1Kyk0=',
      'cluster:',
      '  controlPlane:',
      '    endpoint: https://192.168.1.101:6443',
    ].join('\n');
    expect(hiddenOf(text)).toBe(text);
  });

  it('hides every secret, at any depth and in any YAML style', () => {
    const random = createRandom();
    const names = [
      'token',
      'key',
      'secret',
      'privateKey',
      'passphrase',
      'aescbcEncryptionSecret',
      'auth',
      'credentials',
    ];
    const pick = (): string => names[random(names.length)] ?? 'key';
    const scalars: readonly ((secret: string, indent: string) => string)[] = [
      (secret) => secret,
      (secret) => `"${secret}"`,
      (secret) => `'${secret}'`,
      (secret, indent) => `|\n${indent}  ${secret}`,
      (secret, indent) => `>-\n${indent}  ${secret}`,
      (secret) => `[${secret}, {a: ${secret}}]`,
      (secret) => `{b: ${secret}}`,
      (secret) => `!!str ${secret}`,
      (secret) => `&anchor${random(1000)} ${secret}`,
    ];
    for (let round = 0; round < 300; round++) {
      const secret = `S3CR3T${random(1_000_000)}`;
      // Where any field may stand, and where none is known.
      const above = random(2) ? ['cluster:', '  scheduler:', '    config:'] : ['new:', '  field:'];
      const path = [...above, ...['a:', 'b:', 'c:'].slice(random(4))].map(
        (key, at) => `${'  '.repeat(at)}${key.trim()}`,
      );
      const indent = '  '.repeat(path.length);
      const scalar = scalars[random(scalars.length)]?.(secret, indent) ?? secret;
      const text = [`version: word${round}`, ...path, `${indent}${pick()}: ${scalar}`].join(random(2) ? '\n' : '\r\n');
      const hidden = hiddenOf(text);
      expect(hidden, text).not.toContain(secret);
      expect(hidden, text).toContain(`word${round}`);
    }
  });
});

it('hides the secrets of a large configuration too', () => {
  const text = `machine: {token: abcdef.0123456789abcdef}
note: ${'b '.repeat(1_500_000)}`;
  const { hidden } = parseConfigurationText(printed(JSON.stringify(text)));
  expect(hidden?.join()).toContain('token');
  expect(hidden?.join()).not.toContain('0123456789abcdef');
});

it('gives each node of one response its own configuration, and none to a node whose text is broken', () => {
  const resource = (node: string, spec: string) => `node: ${node}\nmetadata:\n    id: v1alpha1\nspec: ${spec}\n`;
  const stdout = [resource('a', '"x: 1\\n---\\ny: 2\\n"'), resource('b', '"x: 3\\n"'), resource('c', '"x: ')].join(
    '---\n',
  );
  const { values, unreadable } = createYamlParser(parseConfigurationText)(stdout, ['a', 'b', 'c'], () => true, 0);
  expect(values.get('a')?.whole).toEqual(['x: 1', '---', 'y: 2']);
  expect(values.get('b')?.whole).toEqual(['x: 3']);
  expect([...unreadable.keys()]).toEqual(['c']);
});
