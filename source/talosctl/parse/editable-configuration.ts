import * as YAML from 'yaml';
import { isFields } from '../../domain/fields.ts';
import { hiddenMark, withoutSecrets } from '../../domain/tabs/secrets.ts';
import { type ConfigurationParseError, readDocuments, yamlOptions } from './configuration-documents.ts';
import {
  applyEdits,
  formatPlaceholder,
  type HiddenValue,
  type PlaceholderSecrets,
  resemblesPlaceholder,
  secretComments,
  type TextEdit,
} from './secret-placeholders.ts';

export interface EditableConfiguration {
  /** The text keeps its comments, and has a placeholder for each secret, e.g. `<secret machine.token>`. */
  readonly text: string;
  readonly secrets: PlaceholderSecrets;
}

const maxPathSegmentLength = 60;

/** Converts line endings to those that YAML reads, and removes a byte order mark. */
export const withPlainLines = (text: string): string => text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');

const nameIn = (value: unknown): string | null =>
  isFields(value) && typeof value.name === 'string' && !value.name.includes(hiddenMark) ? value.name : null;

/** A value may be shown if redaction left it unchanged and it does not look like a placeholder. */
const isSame = (value: unknown, shown: unknown): boolean =>
  Object.is(value, shown) && !resemblesPlaceholder(String(value));

/** Collects the secrets of a text under unique names, along with the edits that hide them. */
function createCollector(text: string) {
  const secrets = new Map<string, HiddenValue>();
  const edits = new Map<number, TextEdit>();

  function placeholderFor(path: readonly string[], hidden: HiddenValue): string {
    const steps = path.map((step) => step.replace(/[^\w./-]+/g, '-').slice(0, maxPathSegmentLength));
    const wanted = steps.join('.');
    let name = wanted;
    for (let count = 2; secrets.has(name); count++) name = `${wanted}-${count}`;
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
  function hide(scalar: YAML.Scalar, shown: unknown, path: readonly string[]): void {
    const [start, end] = scalar.range ?? [0, 0];
    if (start === end) return;
    const { value, type } = scalar;
    if (type === 'BLOCK_LITERAL' && typeof value === 'string' && hideBlock(value, start, end, path)) return;
    // A block's range includes its final line break, which must be preserved.
    const source = text.slice(start, end);
    const rest = source.endsWith('\n') ? '\n' : '';
    // In NAME=value, the variable's name may be shown.
    const name = typeof shown === 'string' ? shown.replace(hiddenMark, '') : '';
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

type Collector = ReturnType<typeof createCollector>;

/** Hides each value of a document that differs from `redacted`, its version without secrets. */
function hideIn(document: YAML.Document, shown: unknown, kind: readonly string[], { hide }: Collector): void {
  function walkField({ key, value }: YAML.Pair, there: unknown, path: readonly string[]): void {
    const name = YAML.isScalar(key) ? String(key.value ?? '') : null;
    const isKnown = name !== null && isFields(there) && Object.hasOwn(there, name);
    if (isKnown && !resemblesPlaceholder(name)) {
      walk(value, there[name], [...path, name]);
      return;
    }
    // The field's name is itself a secret.
    walk(key, undefined, [...path, 'name']);
    walk(value, undefined, [...path, 'value']);
  }

  function walk(node: unknown, there: unknown, path: readonly string[]): void {
    if (YAML.isAlias(node)) walk(node.resolve(document), there, path);
    if (YAML.isMap(node)) for (const pair of node.items) walkField(pair, there, path);
    if (YAML.isSeq(node)) {
      const list = Array.isArray(there) ? there : [];
      node.items.forEach((item, at) => {
        walk(item, list[at], [...path, nameIn(list[at]) ?? String(at)]);
      });
    }
    if (YAML.isScalar(node) && !isSame(node.value, there)) hide(node, there, path);
  }

  walk(document.contents, shown, kind);
}

/**
 * Prepares a node's configuration for editing. Everything that is hidden on screen becomes a placeholder, even in
 * comments. `withSecrets` puts the values back.
 */
export function editable(whole: string): EditableConfiguration | ConfigurationParseError {
  const text = withPlainLines(whole);
  const read = readDocuments(text);
  if ('reason' in read) return read;
  const collector = createCollector(text);
  try {
    for (const document of YAML.parseAllDocuments(text, yamlOptions)) {
      const shown = withoutSecrets(document.toJS({ maxAliasCount: 100 }));
      const kind = isFields(shown) && typeof shown.kind === 'string' ? shown.kind : null;
      hideIn(document, shown, kind === null ? [] : [kind, nameIn(shown) ?? ''].filter(Boolean), collector);
    }
  } catch {
    return { reason: 'recursive aliases', line: null };
  }
  const { secrets, edits, placeholderFor } = collector;
  const comments = secretComments(text, [...secrets.values()]).map(({ start, end }) => {
    const source = text.slice(start, end);
    return { start, end, text: placeholderFor(['comment'], { value: source, source }) };
  });
  return { text: applyEdits(text, [...edits.values(), ...comments]).text, secrets };
}
