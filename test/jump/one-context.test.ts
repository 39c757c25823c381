import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { extractContext, withoutProxyUrl } from '../../source/jump/one-context.ts';

function writeTalosconfig(): string {
  const folder = mkdtempSync(`${tmpdir()}/contexts-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const lines = [
    'context: home',
    'contexts:',
    '  home: {endpoints: &endpoints [10.0.0.1], key: home-key}',
    '  work:',
    '    # key: old-key',
    '    endpoints: *endpoints',
    '    key: work-key',
    '    proxy-url: http://kim:secret@proxy',
  ];
  writeFileSync(`${folder}/config`, lines.join('\r\n'));
  return `${folder}/config`;
}

const onlyWork = { context: 'work', contexts: { work: { endpoints: ['10.0.0.1'], key: 'work-key' } } };

it('gives the jump host one context, without comments or a proxy', () => {
  const text = extractContext(writeTalosconfig(), 'work');
  expect(parse(text)).toEqual(onlyWork);
  expect(text).not.toContain('old-key');
});

it('gives it nothing if the context is gone', () => {
  expect(extractContext(writeTalosconfig(), 'toString')).toBe('');
});

it('keeps a proxy from leading the local talosctl around the jump host', () => {
  const copy = withoutProxyUrl(writeTalosconfig(), 'work');
  expect(parse(readFileSync(copy, 'utf8'))).toEqual(onlyWork);
  expect(statSync(copy).mode & 0o777).toBe(0o600);
});

it('makes no copy for a context without a proxy', () => {
  const file = writeTalosconfig();
  expect(withoutProxyUrl(file, 'home')).toBe(file);
});
