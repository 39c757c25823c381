import { describe, expect, it } from 'vitest';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { withPatchLayers } from '../../../source/domain/drift/merge-patches.ts';
import {
  isValuePlaceholder,
  listSkippedPlaces,
  resolvePlaceholders,
} from '../../../source/domain/drift/placeholder-values.ts';
import { documentsOf } from '../../helpers/configurations.ts';

it.each([
  '***',
  '*** redacted ***',
  '***redacted (len=12)***',
  'REDACTED',
  '<redacted>',
  'UkVEQUNURUQ=',
  'Kioq',
  'ENC[AES256_GCM,data:x,iv:y,tag:z,type:str]',
  'op://attic/registry/password',
  'ref+vault://secret/registry#/password',
  '<path:secret/data/registry#password>',
  `\${PASSWORD}`,
  `TS_AUTHKEY=\${TS_AUTHKEY:-none}`,
  '{{ password }}',
  'azkv://attic/token',
  'bws://attic/token',
  'infisical://attic/token',
  'TS_AUTHKEY=op://attic/tailscale/key',
  'user = anna\npassword = ref+vault://attic#/password\n',
  'TS_AUTHKEY=$TS_AUTHKEY',
  '10.0.0.{{ .Node.Data.octet }}',
  'registry-<no value>',
  '%!s(<nil>)',
])('%s is a placeholder', (text) => {
  expect(isValuePlaceholder(text)).toBe(true);
});

it.each([
  '*.lan',
  '** not redacted',
  '$HOME/bin',
  `echo "\${PATH}" > /tmp/x`,
  `apiVersion: v1\ndata: {a: \${A}}`,
  `#!/bin/sh\n\${RUN}\n`,
  'https://u:p@registry.lan',
  'UmVkdWNl',
  'admin',
  'https://vault.lan',
  'desktop://attic',
  '',
])('%s is not a placeholder', (text) => {
  expect(isValuePlaceholder(text)).toBe(false);
});

describe('a folder with placeholders', () => {
  const node = documentsOf(`machine:
  certSANs: [one, two]
  registries: {config: {a.lan: {auth: {username: anna, password: old}}}}
`);
  const compare = (text: string) => {
    const folder = documentsOf(text);
    const { documents, open } = resolvePlaceholders(folder, node);
    const differences = compareConfigurations(documents, node, () => null).map(formatConfigLocation);
    return { value: documents[0]?.value, differences, open: open && formatConfigLocation(open) };
  };

  it('takes their values from the node and reports no difference', () => {
    expect(
      compare(`machine:
  certSANs: [one, "***"]
  registries: {config: {a.lan: {auth: {username: anna, password: "***"}}}}
`),
    ).toEqual({ value: node[0]?.value, differences: [], open: null });
  });

  it('reports the first placeholder that the node cannot fill', () => {
    const text = 'machine: {certSANs: [one, two], registries: {config: {b.lan: {auth: {password: REDACTED}}}}}';
    expect(compare(text)).toMatchObject({
      open: 'machine.registries.config["b.lan"].auth.password',
      differences: ['machine.registries.config["a.lan"].auth'],
    });
    expect(compare(`machine: {certSANs: ["\${A}", three, two]}`).open).toBe('machine.certSANs');
  });
});

describe('a value with a placeholder', () => {
  const configOf = (value: string | undefined) =>
    documentsOf(
      JSON.stringify({ machine: { type: 'worker', kubelet: { extraArgs: { a: 'b', ...(value && { value }) } } } }),
    );
  const listOf = (...entries: string[]) =>
    documentsOf(JSON.stringify({ machine: { install: { extraKernelArgs: entries } } }));

  function judge(folder: ReturnType<typeof configOf>, node: typeof folder): string {
    if (compareConfigurations(resolvePlaceholders(folder, node).documents, node, () => null).length > 0)
      return 'differs';
    return listSkippedPlaces(folder, node).length > 0 ? 'skipped' : 'same';
  }

  const url = 'talos.config=https://boot.lan/config?';

  it.each([
    ['op://attic/key', 'abc', 'skipped'],
    ['op://attic/key', 'op://attic/key', 'skipped'],
    ['ENC[AES256_GCM,data:x]', 'one\ntwo', 'skipped'],
    ['***', '***', 'skipped'],
    [`\${KEY}`, 'abc', 'skipped'],
    ['KEY=op://My Attic/tailscale/key', 'KEY=abc', 'skipped'],
    ['KEY=op://attic/tailscale/key', 'OTHER=abc', 'differs'],
    ['a {{ op://attic/b/c }} z', 'a secret z', 'skipped'],
    ['https://u:vault://attic/key@a.lan', 'https://u:abc@a.lan', 'skipped'],
    ['https://u:vault://attic/key@a.lan', 'https://u:abc@b.lan', 'differs'],
    ['u:ref+vault://attic#/key+/a', 'u:abc/a', 'skipped'],
    ['u:ref+vault://attic#/key+/a', 'u:abc/b', 'differs'],
    [`\${A}-x-\${B}`, '1-x-2', 'skipped'],
    [`\${A}-x-\${B}`, '1-y-2', 'differs'],
    [`ab\${A}bc`, 'abc', 'differs'],
    [`\${A}-\${B}`, '-2', 'skipped'],
    [`\${A}-\${B}`, `\${C}-2`, 'differs'],
    [`\${A}-\${B}`, `1-\${C}`, 'differs'],
    [`\${A}-\${B}-\${C}`, '1-2', 'differs'],
    [`\${A}.lan`, `\${B}.lan`, 'differs'],
    [`A=\${A}`, 'A=', 'skipped'],
    ['a = bws://a\nb = bws://b', 'a = 1\nc = 3\nb = 2', 'differs'],
    ['KEY=bws://key\n', 'KEY=one\ntwo\n', 'skipped'],
    ['a-TALOS-TUI-OPEN', 'b-1', 'differs'],
    ['a-TALOS-TUI-OPEN-ALL', 'b-1', 'skipped'],
    ['a\nb: TALOS-TUI-OPEN', 'a\nb:\n c', 'skipped'],
    ['user = anna\npassword = bws://key\n', 'user = anna\npassword = abc\n', 'skipped'],
    ['user = anna\npassword = bws://key\n', 'user = root\npassword = abc\n', 'differs'],
    ['user = anna\npassword = bws://key\n', 'user = anna\npassword = abc\ndebug = true\n', 'differs'],
    ['key:\n  bws://key\nend', 'key:\n  one\n  two\nend', 'skipped'],
    ['KEY=bws://key', 'KEY=one\ntwo', 'skipped'],
    [`${url}u=\${uuid}&h=\${HOSTNAME}`, `${url}u=\${uuid}&h=\${HOSTNAME}`, 'same'],
    [`${url}m=\${mac}`, `${url}m=52:54:00`, 'differs'],
    [`${url}m=\${mac}`, `${url}m=\${serial}`, 'differs'],
    [`${url}m=\${mac}&t=\${TOKEN}`, `${url}m=\${mac}&t=abc`, 'skipped'],
    [`${url}m=\${mac}&t=\${TOKEN}`, `${url}m=1&t=abc`, 'differs'],
    [`\${hostname}`, 'ryzen', 'skipped'],
    ['PATH=$PATH', 'PATH=$PATH', 'same'],
    ['PATH=$PATH', 'PATH=$HOME', 'differs'],
    [`echo \${A}`, 'echo 1', 'differs'],
    [`echo \${A} op://a/b/c`, 'echo 1 abc', 'differs'],
    ['KEY=abc', `KEY=\${KEY}`, 'differs'],
    ['abc', 'op://attic/key', 'differs'],
    [undefined, `\${KEY}`, 'differs'],
    ['KEY=op://attic/a/key', undefined, 'differs'],
  ])('%j against %j on the node: %s', (folder, node, verdict) => {
    expect(judge(configOf(folder), configOf(node))).toBe(verdict);
    if (folder && node) {
      expect(judge(listOf('quiet', folder), listOf('quiet', node))).toBe(verdict);
    }
  });

  it('is named once, by its place', () => {
    expect(listSkippedPlaces(listOf('op://a', 'op://b'), [])).toEqual(['machine.install.extraKernelArgs']);
    expect(listSkippedPlaces(documentsOf('machine: {nodeLabels: {"<no value>": a}}'), [])).toEqual([
      'machine.nodeLabels',
    ]);
  });

  it('is compared in a patch too', () => {
    const countDifferences = (entry: string) =>
      compareConfigurations(withPatchLayers(listOf('A=1'), [listOf(entry)]), listOf('A=1'), () => null).length;
    expect(['op://a/b/c', 'A=op://a/b/c', 'B=op://a/b/c'].map(countDifferences)).toEqual([0, 0, 1]);
  });

  it.each([
    [configOf('A=op://a/b/c'), configOf('B=hunter')],
    [listOf('A=op://a/b/c', 'x'), listOf('B=hunter', 'y')],
  ])('never reveals what the node has in its place', (folder, node) => {
    const differences = compareConfigurations(folder, node, () => null);
    expect(differences).not.toEqual([]);
    expect(JSON.stringify(differences)).not.toContain('hunter');
  });
});
