import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { serviceLogKeyHint } from '../../source/domain/actions/evaluate-step.ts';
import { setCustomKeys } from '../../source/domain/base/custom-keys.ts';
import { formatRefreshHint, formatTrustRemedy, toPartialReadReason } from '../../source/folder/complete-configs.ts';
import { buildPatchForFolder } from '../../source/folder/patches.ts';

afterEach(() => setCustomKeys({}));

it("hints show the user's custom key bindings", () => {
  setCustomKeys({ compare: 'm', allow: 'ctrl+t', 'open-file': 'f', 'service-log': 'g' });
  expect(formatTrustRemedy('topf')).toContain('press m, then Ctrl+T,');
  const onlyInFolder = { kind: 'v1alpha1', name: null, path: ['debug'], folder: true, isSecret: false };
  expect(buildPatchForFolder({ ...onlyInFolder, node: undefined })).toEqual({
    problem: 'the node does not have it: f opens the file, to remove it there',
  });
  expect(serviceLogKeyHint()).toBe('press g for its log');
});

it('hints offer CLI users a next step that needs no key press', () => {
  expect(toPartialReadReason({ file: 'a.yaml', line: 2, reason: 'no' }).next).toBe('Correct it there.');
  expect(formatRefreshHint()).toBe('press r, or run the command again.');
});

it('no message in the source hard-codes a key binding', () => {
  // Mistakes of the command line are said before config.json is read. Descriptions of keys are also in the manual.
  const isLeft = (file: string, line: string): boolean =>
    file === join('commands', 'arguments.ts') || /^\s*(?:\*|\/[/*]|description:)/.test(line);
  const found = readdirSync('source', { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .flatMap((file) =>
      readFileSync(join('source', file), 'utf8')
        .split('\n')
        .filter((line) => /\b(?:press|then) (?!a [a-z])[A-Za-z](?![\w’'])/i.test(line) && !isLeft(file, line))
        .map((line) => `${file}: ${line.trim()}`),
    );
  expect(found).toEqual([]);
});
