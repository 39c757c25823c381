import { parseSize } from '../base/bytes.ts';
import { parseGoDuration } from '../base/duration.ts';
import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import { type ConfigDocument, type ConfigDocuments, formatConfigLocation, type KeyPathSegment } from './difference.ts';

/** Returns an identity that survives reissuing, e.g. a public key hash, or null if `pem` is no certificate. */
export type PublicKeyGetter = (pem: string) => string | null;

/** A lone unit letter is too ambiguous, and a long string of digits may be a key. */
const certainSizePattern = /^\d{1,15}$|^[\d.]+ ?[a-z]*[bi]$/i;

const parseCertainSize = (text: string): number | null => (certainSizePattern.test(text) ? parseSize(text) : null);

/** Parses "0x1f" or "31". It returns null for other text and for long digit strings, which may be keys. */
function parseInteger(text: string): number | null {
  return /^(?:0x[\da-f]{1,12}|0o[0-7]{1,16}|\d{1,15})$/i.test(text) ? Number(text) : null;
}

/** Text that is not base64-encoded PEM is returned unchanged. */
export function decodeBase64Pem(text: string): string {
  if (!text.startsWith('LS0tLS1CRUdJTi')) return text;
  try {
    return atob(text.replace(/\s/g, ''));
  } catch {
    return text;
  }
}

const normalizeText = (text: string): string => text.replace(/\r\n?/g, '\n').trim();

const numberParsers: readonly ((text: string) => number | null)[] = [parseInteger, parseGoDuration, parseCertainSize];

/**
 * Returns true if Talos treats both values alike. This covers quoted numbers, other spellings of a duration or size, a
 * key in base64 or PEM, and a certificate that was reissued for the same key.
 */
export function isSameTalosValue(fromFolder: unknown, other: unknown, getPublicKey: PublicKeyGetter): boolean {
  const first = String(fromFolder);
  const second = String(other);
  if (first === second) return true;
  if (numberParsers.some((read) => read(first) !== null && read(first) === read(second))) return true;
  const [a, b] = [first, second].map((text) => normalizeText(decodeBase64Pem(text))) as [string, string];
  if (a === b) return true;
  if (!a.includes('BEGIN CERTIFICATE') || !b.includes('BEGIN CERTIFICATE')) return false;
  const key = getPublicKey(a);
  return key !== null && key === getPublicKey(b);
}

/** Stands in for a value that the folder lacks in clear text, e.g. in a template. The node keeps its own value. */
export const placeholderMarker = 'TALOS-TUI-OPEN';

/** The same, if the text around it is uncertain too, because the template has a condition there. */
export const uncertainValueMarker = `${placeholderMarker}-ALL`;

const joinPatterns = (patterns: readonly RegExp[], flags: string): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'), flags);

/** These values were redacted by talm, by topf, or by a node for a client that is not an administrator. */
const redactedPattern = /^\*{3,}$|^\*{3} ?redacted.*\*{3}$|^[<[(]?redacted[>\])]?$/i;

const secretScheme =
  /(?:(?:secret)?ref\+\w+|op|bws?|bitwarden|infisical|azkv|ak|akeyless|doppler|vault|bao|sops|(?:go)?pass|(?:aws|gcp)(?:s?sm|secrets))/
    .source;

/** Matches a value that is encrypted, or is nothing but a reference to a vault. */
const wholeSecretPattern = joinPatterns(
  [/^ENC\[[a-z0-9_]+,|^\$ANSIBLE_VAULT;/, /^ref\+\w+:[^\n]*$|^<path:.+>$/, new RegExp(`^${secretScheme}://[^\\n]+$`)],
  'i',
);

/** Matches what the folder's tools replace in the middle of a text, e.g. in "TS_AUTHKEY=op://…". */
const referencePattern = joinPatterns(
  [
    // 1Password's names may have spaces.
    /\{\{ *op:\/\/[^{}\n]+\}\}|(?<![\w+.-])op:\/\/(?:[\w .-]+\/){2,3}[^\s"'@,;]+/,
    // vals ends a reference with a plus, if text follows.
    /(?<![\w+.-])(?:secret)?ref\+\w+:\/\/[^\s"'+]+\+?/,
    new RegExp(`(?<![\\w+.-])${secretScheme}://[^\\s"'@,;]+`),
    // Go templates print these for a missing value.
    /<no value>|%!\w\(<nil>\)|<nil>/,
    new RegExp(placeholderMarker),
  ],
  'gi',
);

/** Talos base64-encodes keys, and also the redaction marker that replaces one, e.g. in a support bundle. */
function isRedactedKey(value: string): boolean {
  if (value.length > 24 || !/^(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}(?:==|[A-Za-z0-9+/]=))?$/.test(value))
    return false;
  return /^(?:\*{3,}|REDACTED)$/.test(atob(value));
}

const templateVariablePattern = /\$\{\w+[^}]*\}|(?<=^|=)\$[A-Z][A-Z\d_]+$|\{\{.*?\}\}/g;

/** Talos fills these into the query of a `talos.config` URL, whatever their case (platform/metal/url/variable.go). */
const talosVariablePattern = /^\$\{(?:uuid|serial|mac|hostname|code)\}$/i;

const isTalosVariable = (variable: string, before: string): boolean =>
  talosVariablePattern.test(variable) && /:\/\/\S*\?/.test(before);

/** Stands for each placeholder while a text is split. YAML cannot hold it unescaped. */
const gap = '\0';

/** Returns the texts around the placeholders, so there is one more of them. Without any, that is the whole text. */
function splitAtPlaceholders(text: string): readonly string[] {
  if (isRedacted(text) || wholeSecretPattern.test(text.trim()) || text.includes(uncertainValueMarker)) return ['', ''];
  const rest = text.replace(referencePattern, gap);
  // Whitespace outside the variables suggests a script or template meant for the node, which fills them itself.
  if (/\s/.test(rest.replace(templateVariablePattern, ''))) return rest.split(gap);
  return rest
    .replace(templateVariablePattern, (variable, at: number) =>
      isTalosVariable(variable, rest.slice(0, at)) ? variable : gap,
    )
    .split(gap);
}

/** Returns true if the value was hidden from whoever read it. No other placeholder means anything on a node. */
export const isRedacted = (value: unknown): boolean =>
  typeof value === 'string' && (redactedPattern.test(value) || isRedactedKey(value));

/** Returns true if the real value, or a part of it, is encrypted, redacted, not filled in or stored in a vault. */
export const isValuePlaceholder = (value: unknown): boolean =>
  typeof value === 'string' && splitAtPlaceholders(value).length > 1;

/** Returns true if nothing of the value is known. */
export const isWholePlaceholder = (value: unknown): boolean =>
  isValuePlaceholder(value) && splitAtPlaceholders(String(value)).every((text) => text.trim() === '');

/** Returns what stands between these texts in `value`, or null unless it has them all, in order and at its ends. */
function findFillings(texts: readonly string[], value: string): readonly string[] | null {
  const [first = '', ...middle] = texts;
  const last = middle.pop() ?? '';
  if (!value.startsWith(first)) return null;
  const fillings: string[] = [];
  let rest = value.slice(first.length);
  for (const text of middle) {
    const at = rest.indexOf(text);
    if (at < 0) return null;
    fillings.push(rest.slice(0, at));
    rest = rest.slice(at + text.length);
  }
  return rest.endsWith(last) ? [...fillings, rest.slice(0, rest.length - last.length)] : null;
}

const isTemplateVariable = (text: string): boolean => text !== '' && text.replace(templateVariablePattern, '') === '';

/** Returns true if the node's value could be the folder's with its placeholders filled in. */
export function fitsPlaceholder(folder: string, node: unknown): boolean {
  if (folder === node) return true;
  if (typeof node === 'object') return isWholePlaceholder(folder);
  // A template's statements may add or remove the white space beside them.
  const around = splitAtPlaceholders(folder);
  const fillings = findFillings(around.map(normalizeText), normalizeText(String(node)))?.map((text) => text.trim());
  // If the node has a variable there too, nothing has filled it in, and it is another one.
  if (!fillings || fillings.some(isTemplateVariable)) return false;
  // A secret that ends a line of a file does not account for further lines.
  const isOnOwnLine = (before: string): boolean => /(?:^|\n)\s*$/.test(before);
  const mayAddLines = !folder.trim().includes('\n') || folder.includes(placeholderMarker);
  return mayAddLines || fillings.every((text, at) => !text.includes('\n') || isOnOwnLine(around[at] ?? ''));
}

export const hasPlaceholder = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).some(hasPlaceholder) : isValuePlaceholder(value);

const isDeepEmpty = (value: unknown): boolean =>
  !value || (typeof value === 'object' && Object.values(value).every(isDeepEmpty));

/** Compares two values, ignoring the folder's placeholders, spelling variants and empty fields. */
export function isLooselyEqual(folder: unknown, node: unknown): boolean {
  if (isValuePlaceholder(folder)) return node !== undefined && fitsPlaceholder(String(folder), node);
  if (isDeepEmpty(folder) && isDeepEmpty(node)) return true;
  if (Array.isArray(folder) && Array.isArray(node)) {
    return folder.length === node.length && folder.every((item, index) => isLooselyEqual(item, node[index]));
  }
  if (isPlainObject(folder) && isPlainObject(node)) {
    return Object.keys({ ...folder, ...node }).every((key) => isLooselyEqual(folder[key], node[key]));
  }
  if (typeof folder === 'object' || typeof node === 'object') return false;
  return isSameTalosValue(folder, node, () => null);
}

type KeyPath = readonly KeyPathSegment[];

/** `report` is called with each path that stays unresolved because the node has no value for it. */
function resolveValue(folder: unknown, node: unknown, path: KeyPath, report: (path: KeyPath) => void): unknown {
  if (isPlainObject(folder)) {
    const onNode = isPlainObject(node) ? node : {};
    return Object.fromEntries(
      Object.entries(folder).map(([key, fieldValue]) => [
        key,
        resolveValue(fieldValue, onNode[key], [...path, key], report),
      ]),
    );
  }
  if (!hasPlaceholder(folder)) return folder;
  // If a list has changed, it is unknown which of the node's entries a placeholder stands for.
  if (isLooselyEqual(folder, node)) return node;
  report(path);
  return folder;
}

interface ResolvedDocuments {
  readonly documents: readonly ConfigDocument[];
  /** The first value that neither the folder nor the node has, or null if there is none. */
  readonly open: (Pick<ConfigDocument, 'kind' | 'name'> & { readonly path: KeyPath }) | null;
}

/** A document that is named by a placeholder takes the name of an unclaimed one on the node: its equal, or the only one. */
function withResolvedNames(
  folder: readonly ConfigDocument[],
  node: readonly ConfigDocument[],
): readonly ConfigDocument[] {
  const free = new Set(
    node.filter(({ kind, name }) => !folder.some((document) => document.kind === kind && document.name === name)),
  );
  return folder.map((document) => {
    if (!isValuePlaceholder(document.name)) return document;
    const candidates = [...free].filter(({ kind }) => kind === document.kind);
    const isOnly =
      candidates.length === 1 &&
      folder.filter(({ kind, name }) => kind === document.kind && isValuePlaceholder(name)).length === 1;
    const match = candidates.find(({ value }) => isOnly || isLooselyEqual(document.value, value));
    return match && free.delete(match) ? { ...document, name: match.name } : document;
  });
}

/** Replaces the placeholders in the folder's configuration with the node's own values. */
export function resolvePlaceholders(
  folder: readonly ConfigDocument[],
  node: readonly ConfigDocument[],
): ResolvedDocuments {
  if (!folder.some(({ value }) => hasPlaceholder(value))) return { documents: folder, open: null };
  let open: ResolvedDocuments['open'] = null;
  const documents = withResolvedNames(folder, node).map(({ kind, name, value }) => {
    const onNode = node.find((document) => document.kind === kind && document.name === name)?.value;
    const report = (path: KeyPath): void => {
      open ??= { kind, name, path };
    };
    return { kind, name, value: resolveValue(value, onNode, [], report) as PlainObject };
  });
  return { documents, open };
}

/** A variable that the node has too, letter for letter, is for a program on the node, and was compared. */
const isVariableOnNode = (folder: string, node: readonly unknown[]): boolean =>
  node.includes(folder) && folder.search(referencePattern) < 0 && folder.search(templateVariablePattern) >= 0;

/** @param node - what the node has in this place. A list's entries may be in any order, so there are several. */
function listSkippedPaths(folder: unknown, node: readonly unknown[], path: KeyPath): readonly KeyPath[] {
  if (Array.isArray(folder)) return folder.flatMap((entry) => listSkippedPaths(entry, node.flat(), path));
  if (!isPlainObject(folder))
    return isValuePlaceholder(folder) && !isVariableOnNode(String(folder), node) ? [path] : [];
  return Object.entries(folder).flatMap(([key, value]) => {
    const inside = node.filter(isPlainObject).map((object) => object[key]);
    const isUnknownKey = isValuePlaceholder(key) && inside.every((found) => found === undefined);
    return isUnknownKey ? [path] : listSkippedPaths(value, inside, [...path, key]);
  });
}

/** Names the places whose values could not be compared in full, because the folder has a placeholder there. */
export function listSkippedPlaces(folder: ConfigDocuments, node: ConfigDocuments): readonly string[] {
  const places = folder.flatMap(({ kind, name, value }) => {
    const onNode = node.find((document) => document.kind === kind && document.name === name)?.value;
    return listSkippedPaths(value, [onNode], []).map((path) => formatConfigLocation({ kind, name, path }));
  });
  return [...new Set(places)];
}
