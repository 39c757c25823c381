import { describe, expect, it } from 'vitest';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { isValuePlaceholder, resolvePlaceholders } from '../../../source/domain/drift/placeholder-values.ts';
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
