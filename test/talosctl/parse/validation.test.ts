import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseValidationErrors } from '../../../source/talosctl/validate-configuration.ts';
import { recorded } from '../../helpers/configurations.ts';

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
  it.each(['v1.13.3', 'v1.14.0-rc.1'])('has the offending line number, and no secrets: %s', (version) => {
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
