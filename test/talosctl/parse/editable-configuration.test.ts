import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseConfigDocuments } from '../../../source/talosctl/parse/configuration-documents.ts';
import {
  type EditableConfiguration,
  toEditableConfiguration,
} from '../../../source/talosctl/parse/editable-configuration.ts';
import type { PlaceholderSecrets } from '../../../source/talosctl/parse/secret-placeholders.ts';
import { restoreSecrets } from '../../../source/talosctl/parse/with-secrets.ts';
import { recorded } from '../../helpers/configurations.ts';
import { cases } from '../../helpers/property-seed.ts';

function edit(text: string): EditableConfiguration {
  const result = toEditableConfiguration(text);
  if ('reason' in result) throw new Error(`${result.reason}, line ${result.line}`);
  return result;
}

function restore(text: string, secrets: PlaceholderSecrets): string {
  const result = restoreSecrets(text, secrets);
  if ('reason' in result) throw new Error(`${result.reason}, line ${result.line}`);
  return result.text;
}

const small = `version: v1alpha1 # keep me
machine:
  type: worker
  token: "SECRET.a" # used to join
  ca: {crt: "", key: SECRETKEY}
  files:
    - path: /etc/a
      permissions: 0o600
      content: |
        #!/bin/sh
        echo SECRET

        exit 0
`;

describe('the text for the editor', () => {
  it('replaces each secret with a named placeholder, and keeps everything else', () => {
    const { text } = edit(small);
    expect(text).toBe(`version: v1alpha1 # keep me
machine:
  type: worker
  token: <secret machine.token> # used to join
  ca: {crt: "", key: <secret machine.ca.key>}
  files:
    - path: /etc/a
      permissions: 0o600
      content: |
        <secret machine.files.0.content>
`);
  });

  it.each([
    ['v1.13.3', 'controlplane.yaml'],
    ['v1.13.3', 'worker.yaml'],
    ['v1.14.0-rc.1', 'controlplane.yaml'],
    ['v1.9.5', 'controlplane.yaml'],
    ['v1.9.5', 'patched.yaml'],
  ])('hides the keys of a recorded configuration, and restores them exactly: %s %s', (version, file) => {
    const whole = recorded(version, file);
    const { text, secrets } = edit(whole);
    const found = [...whole.matchAll(/^\s*(?:token|secret|key|\w*Secret): ["']?([^\s"'#]{8,})/gm)];
    expect(found.length).toBeGreaterThan(1);
    for (const [, secret = ''] of found) expect(text).not.toContain(secret);
    expect(text).toContain('LS0tLS1CRUdJTiBDRVJUSUZJQ0FUR');
    expect(restore(text, secrets)).toBe(whole);
  });

  it('names placeholders after the document, the list entry or the environment variable', () => {
    const text = `kind: ExtensionServiceConfig
name: tailscale
environment:
  - TS_AUTHKEY=SECRET
---
cluster:
  inlineManifests:
    - name: db
      contents: SECRET
---
kind: NewConfig
port: 17
`;
    const { text: shown, secrets } = edit(text);
    expect(shown).toContain('- TS_AUTHKEY=<secret ExtensionServiceConfig.tailscale.environment.TS_AUTHKEY>\n');
    expect(shown).toContain('contents: <secret cluster.inlineManifests.db.contents>\n');
    expect(shown).toContain('port: <secret NewConfig.port>\n');
    expect(restore(shown, secrets)).toBe(text);
  });

  it.each([
    ['a commented field', '# token: SECRET1'],
    ['a value of the configuration', '# was SECRET.a before'],
    ['a line of a file', '#   echo SECRET'],
    ['a key', `# ${'SECRETSECRET'.repeat(4)}`],
    ['the lines of a commented field', '# secrets:\n#   - SECRET2\n#   - SECRET3\n# - plain'],
    ['a login', '# see https://anna:SECRET@example.com'],
    ['a text like a placeholder', '# <secret machine.token>'],
  ])('hides secrets in a comment, and restores the comment: %s', (_, comment) => {
    const text = `${small}${comment}\n`;
    const { text: shown, secrets } = edit(text);
    expect(shown.replace(/<secret [^>]*>/g, '')).not.toMatch(/SECRET/);
    expect(restore(shown, secrets)).toBe(text);
  });

  it('hides a value that an alias uses as a secret', () => {
    const text = 'cluster:\n  clusterName: &a SECRET\n  token: *a\n';
    const { text: shown, secrets } = edit(text);
    expect(shown).not.toContain('SECRET');
    expect(restore(shown, secrets)).toBe(text);
  });

  it('is refused for invalid YAML, without quoting it', () => {
    expect(toEditableConfiguration('a: [SECRET\n')).toEqual({ reason: expect.not.stringContaining('SECRET'), line: 2 });
  });
});

describe('restoring the secrets', () => {
  const { text, secrets } = edit(small);
  const valuesOf = (edited: string) => {
    const read = parseConfigDocuments(restore(edited, secrets));
    return 'documents' in read ? read.documents[0]?.value : read;
  };

  it.each([
    ['double quotes', 'a: "<secret machine.token>"'],
    ['single quotes', "a: '<secret machine.token>'"],
    ['a block', 'a: |-\n    <secret machine.token>'],
    ['a folded block', 'a: >-\n    <secret machine.token>'],
    ['a list in brackets', 'a: [<secret machine.token>]'],
    ['two lines', 'a: <secret\n  machine.token>'],
  ])('works in %s', (_, edited) => {
    expect([valuesOf(edited)].map((one) => [Object.values(one ?? {})].flat(2))).toEqual([['SECRET.a']]);
  });

  it('works inside a longer string and at a deeper indentation', () => {
    const content = '#!/bin/sh\necho SECRET\n\nexit 0';
    expect(valuesOf('a: x-<secret machine.token>-y')).toEqual({ a: 'x-SECRET.a-y' });
    expect(valuesOf('a:\n    b: |\n              first\n              <secret machine.files.0.content>\n')).toEqual({
      a: { b: `first\n${content}\n` },
    });
    expect(valuesOf('a: "<secret machine.files.0.content>"')).toEqual({ a: content });
  });

  it('accepts a BOM and CRLF line endings', () => {
    expect(restore(`\uFEFF${text.replaceAll('\n', '\r\n')}`, secrets)).toBe(small);
  });

  it('also works in a commented-out field', () => {
    expect(restore('a: 1\n# token: <secret machine.token>\n', secrets)).toBe('a: 1\n# token: "SECRET.a"\n');
  });

  it.each([
    ['a: 1\nb: <secret machine.tokn>', '<secret machine.tokn> does not exist', 2],
    ['a: 1\n\nb: <secret machine.tok', 'a part of a <secret …> placeholder is missing', 3],
    ['a: chine.token>', 'a part of a <secret …> placeholder is missing', 1],
    ['a: <secretmachine.token>', 'a part of a <secret …> placeholder is missing', 1],
    ['a: <machine.token>', 'a part of a <secret …> placeholder is missing', 1],
    ['a: "<secret machine.token> <sec"', 'a part of a <secret …> placeholder is missing', 1],
    ['```yaml\na: 1\n```', 'remove the ``` lines of Markdown', 1],
    ['a:\u00a01\nb: 1', 'it has a no-break space: type the space again', 1],
    ['a:\n\tb: 1', 'a tab is used where YAML needs spaces', 2],
  ])('refuses %j', (edited, reason, line) => {
    expect(restoreSecrets(edited, secrets)).toEqual({ reason: expect.stringContaining(reason), line });
  });

  it('maps each restored line to its line in the edited text', () => {
    const edited = `${text}\nlast: 1\n`;
    const result = restoreSecrets(edited, secrets);
    if ('reason' in result) throw new Error(result.reason);
    const lines = result.text.split('\n');
    const at = (start: string) => result.lineBefore(lines.findIndex((line) => line.trim().startsWith(start)) + 1);
    expect(['version', 'content', 'echo', 'exit', 'last'].map(at)).toEqual([1, 9, 10, 10, 12]);
  });
});

describe('an unedited configuration', () => {
  const word = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 12 }),
    fc.constantFrom(
      'SECRET: a',
      ' SECRET',
      'a\n b\n\n',
      '\n',
      '# x',
      '- a',
      'true',
      '17',
      '<secret a>',
      '<',
      'a\tb ',
      '\u0085x',
    ),
    fc
      .array(fc.constantFrom('a', ' b', '', '\t', '#c', '---', 'd: e'), { maxLength: 5 })
      .map((lines) => lines.join('\n')),
  );
  const value = fc.oneof(word, fc.integer(), fc.boolean(), fc.constant(null), fc.array(word, { maxLength: 3 }));
  const document = fc.record({
    machine: fc.record(
      {
        token: value,
        type: word,
        files: fc.array(fc.record({ path: word, content: word })),
        env: fc.dictionary(word, word),
      },
      { requiredKeys: [] },
    ),
    other: value,
  });

  it('has the same documents after its secrets are hidden and restored', async () => {
    const { stringify } = await import('yaml');
    const styles = fc.record({
      defaultStringType: fc.constantFrom(
        'PLAIN' as const,
        'QUOTE_DOUBLE' as const,
        'QUOTE_SINGLE' as const,
        'BLOCK_LITERAL' as const,
      ),
      lineWidth: fc.constantFrom(0, 20),
      collectionStyle: fc.constantFrom('any' as const, 'flow' as const),
    });
    await fc.assert(
      fc.property(document, styles, (made, style) => {
        const whole = stringify(made, { ...style, aliasDuplicateObjects: false });
        const before = parseConfigDocuments(whole.replace(/\r\n?/g, '\n'));
        fc.pre('documents' in before);
        const { text, secrets } = edit(whole);
        expect(parseConfigDocuments(restore(text, secrets))).toEqual(before);
      }),
      { numRuns: cases(100) },
    );
  });
});
