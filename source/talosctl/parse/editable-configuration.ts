import * as YAML from 'yaml';
import { isPlainObject } from '../../domain/base/plain-object.ts';
import { hiddenSecretText, withoutSecrets } from '../../domain/tabs/secrets.ts';
import { parseYamlDocuments } from '../../text/yaml.ts';
import { type ConfigParseError, configYamlOptions, parseConfigDocuments } from './configuration-documents.ts';
import {
  applyTextEdits,
  findSecretsInComments,
  formatPlaceholder,
  type HiddenValue,
  isPlaceholderLike,
  type PlaceholderSecrets,
  type TextEdit,
} from './secret-placeholders.ts';

export interface EditableConfiguration {
  /** The text keeps its comments, and has a placeholder for each secret, e.g. `<secret machine.token>`. */
  readonly text: string;
  readonly secrets: PlaceholderSecrets;
}

const maxPathSegmentLength = 60;

/** Converts all line endings to line feeds, and removes a byte order mark. */
export const normalizeLineEndings = (text: string): string => text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');

const getVisibleName = (value: unknown): string | null =>
  isPlainObject(value) && typeof value.name === 'string' && !value.name.includes(hiddenSecretText) ? value.name : null;

/** A value may be shown if redaction left it unchanged and it does not look like a placeholder. */
const isSafeToShow = (value: unknown, redacted: unknown): boolean =>
  Object.is(value, redacted) && !isPlaceholderLike(String(value));

/** Collects the secrets of a text under unique names, along with the edits that hide them. */
function createSecretHider(text: string) {
  const secrets = new Map<string, HiddenValue>();
  const edits = new Map<number, TextEdit>();

  function placeholderFor(path: readonly string[], hidden: HiddenValue): string {
    const steps = path.map((step) => step.replace(/[^\w./-]+/g, '-').slice(0, maxPathSegmentLength));
    const baseName = steps.join('.');
    let name = baseName;
    for (let count = 2; secrets.has(name); count++) name = `${baseName}-${count}`;
    secrets.set(name, hidden);
    return formatPlaceholder(name);
  }

  function replace(start: number, end: number, by: () => string): void {
    if (!edits.has(start)) edits.set(start, { start, end, text: by() });
  }

  /** A block scalar remains a block, with the placeholder as its only line. */
  function hideBlock(value: string, start: number, end: number, path: readonly string[]): boolean {
    if (!/^\S/.test(value)) return false;
    const source = text.slice(start, end);
    const first = start + source.search(/(?<=\n *)[^ \n]/);
    const last = start + source.replace(/[ \t\n]+$/, '').length;
    replace(first, last, () => placeholderFor(path, { value: value.replace(/[ \t\n]+$/, ''), source: null }));
    return true;
  }

  /** `redacted` is the value with its secret parts hidden. */
  function hide(scalar: YAML.Scalar, redacted: unknown, path: readonly string[]): void {
    const [start, end] = scalar.range ?? [0, 0];
    if (start === end) return;
    const { value, type } = scalar;
    if (type === 'BLOCK_LITERAL' && typeof value === 'string' && hideBlock(value, start, end, path)) return;
    // A block's range includes its final line break, which must be preserved.
    const source = text.slice(start, end);
    const rest = source.endsWith('\n') ? '\n' : '';
    // In NAME=value, the variable's name may be shown.
    const name = typeof redacted === 'string' ? redacted.replace(hiddenSecretText, '') : '';
    if (/^\w+=$/.test(name) && typeof value === 'string' && value.startsWith(name)) {
      const hidden = { value: value.slice(name.length), source: null };
      replace(start, end, () => `${name}${placeholderFor([...path.slice(0, -1), name.slice(0, -1)], hidden)}${rest}`);
      return;
    }
    const hidden = { value, source: source.includes('\n') ? null : source };
    replace(start, end, () => `${placeholderFor(path, hidden)}${rest}`);
  }

  return { secrets, edits, placeholderFor, hide };
}

type SecretHider = ReturnType<typeof createSecretHider>;

/** Hides each value of a document that differs from `redacted`, its version without secrets. */
function hideDocumentSecrets(
  document: YAML.Document,
  redacted: unknown,
  kind: readonly string[],
  { hide }: SecretHider,
): void {
  function walkField({ key, value }: YAML.Pair, counterpart: unknown, path: readonly string[]): void {
    const name = YAML.isScalar(key) ? String(key.value ?? '') : null;
    const isKnown = name !== null && isPlainObject(counterpart) && Object.hasOwn(counterpart, name);
    if (isKnown && !isPlaceholderLike(name)) {
      walk(value, counterpart[name], [...path, name]);
      return;
    }
    // The field's name is itself a secret.
    walk(key, undefined, [...path, 'name']);
    walk(value, undefined, [...path, 'value']);
  }

  function walk(node: unknown, counterpart: unknown, path: readonly string[]): void {
    if (YAML.isAlias(node)) walk(node.resolve(document), counterpart, path);
    if (YAML.isMap(node)) for (const pair of node.items) walkField(pair, counterpart, path);
    if (YAML.isSeq(node)) {
      const list = Array.isArray(counterpart) ? counterpart : [];
      node.items.forEach((item, at) => {
        walk(item, list[at], [...path, getVisibleName(list[at]) ?? String(at)]);
      });
    }
    if (YAML.isScalar(node) && !isSafeToShow(node.value, counterpart)) hide(node, counterpart, path);
  }

  walk(document.contents, redacted, kind);
}

/**
 * Prepares a node's configuration for editing. Everything that is hidden on screen becomes a placeholder, even in
 * comments. `restoreSecrets` puts the values back.
 */
export function toEditableConfiguration(whole: string): EditableConfiguration | ConfigParseError {
  const text = normalizeLineEndings(whole);
  const read = parseConfigDocuments(text);
  if ('reason' in read) return read;
  const collector = createSecretHider(text);
  try {
    for (const document of parseYamlDocuments(text, configYamlOptions)) {
      const redacted = withoutSecrets(document.toJS({ maxAliasCount: 100 }));
      const kind = isPlainObject(redacted) && typeof redacted.kind === 'string' ? redacted.kind : null;
      hideDocumentSecrets(
        document,
        redacted,
        kind === null ? [] : [kind, getVisibleName(redacted) ?? ''].filter(Boolean),
        collector,
      );
    }
  } catch {
    return { reason: 'recursive aliases', line: null };
  }
  const { secrets, edits, placeholderFor } = collector;
  const comments = findSecretsInComments(text, [...secrets.values()]).map(({ start, end }) => {
    const source = text.slice(start, end);
    return { start, end, text: placeholderFor(['comment'], { value: source, source }) };
  });
  return { text: applyTextEdits(text, [...edits.values(), ...comments]).text, secrets };
}
