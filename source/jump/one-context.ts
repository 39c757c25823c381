import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeTemporaryFolder } from '../talosctl/private-file.ts';
import { decodeText } from '../text/decode.ts';
import { parseYamlDocument } from '../text/yaml.ts';

type ContextFields = Readonly<Record<string, unknown>>;

/** Returns null if the file is not a talosconfig with this context. Comments are dropped, and aliases are resolved. */
function readContextFields(file: string, context: string): ContextFields | null {
  const decoded = decodeText(readFileSync(file));
  if (!('text' in decoded)) return null;
  const document = parseYamlDocument(decoded.text, { merge: true });
  if (document.errors.length > 0) return null;
  const contexts = document.toJS()?.contexts ?? {};
  return Object.hasOwn(contexts, context) ? (contexts[context] ?? {}) : null;
}

/** The jump host replaces a proxy, which would lead talosctl around it. JSON is also YAML. */
function formatTalosconfig(context: string, { 'proxy-url': _, ...fields }: ContextFields): string {
  return `${JSON.stringify({ context, contexts: { [context]: fields } }, null, 2)}\n`;
}

/**
 * Returns a talosconfig for the jump host. It has only this context, because the others hold the keys of other clusters.
 * It is empty if the file has no such context, which talosctl then reports.
 */
export function extractContext(file: string, context: string): string {
  const fields = readContextFields(file, context);
  return fields ? formatTalosconfig(context, fields) : '';
}

/** Returns the talosconfig for a local talosctl that must use our tunnel: a private copy, if the context names a proxy. */
export function withoutProxyUrl(file: string, context: string): string {
  const fields = existsSync(file) ? readContextFields(file, context) : null;
  if (!fields?.['proxy-url']) return file;
  const copy = join(makeTemporaryFolder(), 'talosconfig');
  writeFileSync(copy, formatTalosconfig(context, fields), { mode: 0o600 });
  return copy;
}
