import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseValidationErrors, validateConfiguration } from '../../../source/talosctl/validate-configuration.ts';
import { recorded } from '../../helpers/configurations.ts';
import { answer } from '../../helpers/fake-runner.ts';

const added = (document: string) => (text: string) => `${text.trimEnd()}\n---\napiVersion: v1alpha1\n${document}`;

/** What was wrong in the configuration of each recording. */
const mistakes: Readonly<Record<string, (text: string) => string>> = {
  'unknown-field': (text) =>
    text.replace(
      /^( +)type: controlplane.*/m,
      '$&\n$1sysctl:\n$1  vm.max_map_count: "262144"\n$1  token: SECRET-VALUE',
    ),
  'unknown-document': added('kind: HostnameConfigg\nhostname: ryzen\n'),
  'unknown-field-of-document': added(
    'kind: KmsgLogConfig\nname: remote\nurl: tcp://127.0.0.1:6051/\nurls: tcp://127.0.0.1:6052/\n',
  ),
  'wrong-type': (text) => text.replace(/^debug: false/m, 'debug: SECRET-VALUE'),
  'wrong-value-in-document': added('kind: VolumeConfig\nname: IMAGECACHE\nprovisioning:\n  minSize: much\n'),
  'unknown-machine-type': (text) => text.replace('type: controlplane', 'type: contrlplane'),
};

const read = (version: string, name: string) => {
  const text = mistakes[name]?.(recorded(version, 'controlplane.yaml')) ?? '';
  const path = `../../fixtures/talosctl/${version}/validate/${name}.json`;
  const { stderr } = JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8')) as { stderr: string };
  return parseValidationErrors(stderr, text, ['SECRET-VALUE']).map(({ reason, line }) => [
    reason,
    line === null ? null : text.split('\n')[line - 1]?.trim(),
  ]);
};

describe('a talosctl validation error', () => {
  it.each(['v1.13.3', 'v1.14.9', 'v1.15.0'])('has the offending line number, and no secrets: %s', (version) => {
    expect(Object.fromEntries(Object.keys(mistakes).map((name) => [name, read(version, name)]))).toMatchSnapshot();
  });

  it('excludes the warning printed before it', () => {
    const stderr = `WARNING: installer.image is not set, if Talos is not booted from asset built by Image Factory, installation will fail
1 error occurred:
\t* kubelet config is already set in v1alpha1 config (.machine.kubelet)

`;
    const text = 'machine:\n  type: worker\n  kubelet:\n    extraArgs: {max-pods: 110}\n';
    expect(parseValidationErrors(stderr, text, [])).toEqual([
      { reason: 'kubelet config is already set in v1alpha1 config (.machine.kubelet)', line: 3 },
    ]);
  });
});

it('parses errors of talosctl before 1.12.3, which do not name the document', () => {
  const text = 'machine:\n  type: worker\n  sysctl:\n    a: b\n---\napiVersion: v1alpha1\nkind: NewConfig\n';
  const field = 'unknown keys found during decoding:\nmachine:\n    sysctl:\n        a: b\n';
  expect(parseValidationErrors(field, text, [])).toEqual([
    { reason: 'unknown field machine.sysctl', line: 3, isUnknown: true },
  ]);
  expect(parseValidationErrors('"NewConfig" "v1alpha1": not registered\n', text, [])).toMatchObject([
    { reason: expect.stringContaining('NewConfig'), line: expect.any(Number), isUnknown: true },
  ]);
});

describe('a refusal that quotes a value', () => {
  const text = [
    'apiVersion: v1alpha1',
    'kind: ExtensionServiceConfig',
    'name: nut-client',
    'environment: ["PIN=123", "PASS=two\\twords"]',
    'configFiles: [{content: MONITOR ups hunter, mountPath: /etc//upsmon.conf}]',
  ].join('\n');
  const reasonOf = (stderr: string) => parseValidationErrors(stderr, text, [])[0]?.reason;

  it.each(['123', 'ups hunter', String.raw`PASS=two\twords`])(
    'hides %s, which is all or part of a hidden one',
    (quote) => {
      expect(reasonOf(`invalid value "${quote}"`)).toBe('invalid value "…"');
    },
  );

  it.each(['nut-client', '/etc//upsmon.conf', 'running'])('keeps %s, which is no secret', (quote) => {
    expect(reasonOf(`invalid value "${quote}"`)).toBe(`invalid value "${quote}"`);
  });
});

it.each([
  [1, 'open /dev/shm/talos-tui-a/configuration.yaml: no such file or directory', 'problem'],
  [2, 'fatal error: runtime: out of memory', 'problem'],
  [1, 'unknown machine type', '0.reason'],
])(
  'takes the exit code %i with "%s" for a refusal only if talosctl has judged the text',
  async (exitCode, stderr, property) => {
    const talosctl = { file: 'talosctl', leadingArguments: [], environment: {} };
    const tools = { talosctl, run: async () => answer({ exitCode, stderr }), signal: new AbortController().signal };
    expect(await validateConfiguration('version: v1alpha1', null, tools)).toHaveProperty(property);
  },
);
