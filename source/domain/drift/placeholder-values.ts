import { parseSize } from '../base/bytes.ts';
import { parseGoDuration } from '../base/duration.ts';
import { isPlainObject, type PlainObject } from '../base/plain-object.ts';
import type { ConfigDocument, KeyPathSegment } from './difference.ts';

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
export function isSameTalosValue(one: unknown, other: unknown, getPublicKey: PublicKeyGetter): boolean {
  const first = String(one);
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

/** Matches stand-ins for a value that only the folder's tools, a vault or Talos itself know. */
const placeholderPattern = new RegExp(
  [
    // These values were redacted by talm, by topf, or by a node for a client that is not an administrator.
    /^\*{3,}$|^\*{3} ?redacted.*\*{3}$|^[<[(]?redacted[>\])]?$/,
    /^ENC\[[a-z0-9_]+,|^\$ANSIBLE_VAULT;/,
    /^(?:ref\+\w+:|<path:.+>$)/,
    // Secret managers also replace these in the middle of a text, e.g. "TS_AUTHKEY=op://…".
    /(?<![\w+.-])(?:(?:secret)?ref\+\w+|op|bws?|bitwarden|infisical|azkv|ak|akeyless|doppler|vault|bao|sops|(?:go)?pass|(?:aws|gcp)(?:s?sm|secrets)):\/\/\S/,
    // Go templates print these for a missing value.
    /<no value>|<nil>/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);

/** Talos base64-encodes keys, and also the redaction marker that replaces one, e.g. in a support bundle. */
function isRedactedKey(value: string): boolean {
  if (value.length > 24 || !/^(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}(?:==|[A-Za-z0-9+/]=))?$/.test(value))
    return false;
  return /^(?:\*{3,}|REDACTED)$/.test(atob(value));
}

const templateVariablePattern = /\$\{\w+[^}]*\}|(?<=^|=)\$[A-Z][A-Z\d_]+$|\{\{.*?\}\}/g;

/** Whitespace outside the variables suggests a script or template meant for the node, which is no placeholder. */
const isUnfilledTemplate = (text: string): boolean => {
  const rest = text.replace(templateVariablePattern, '');
  return rest.length < text.length && !/\s/.test(rest);
};

/** Returns true if the real value is encrypted, redacted, not filled in or stored in a vault. */
export const isValuePlaceholder = (value: unknown): boolean =>
  typeof value === 'string' &&
  (value.includes(placeholderMarker) ||
    placeholderPattern.test(value) ||
    isUnfilledTemplate(value) ||
    isRedactedKey(value));

export const hasPlaceholder = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).some(hasPlaceholder) : isValuePlaceholder(value);

const isDeepEmpty = (value: unknown): boolean =>
  !value || (typeof value === 'object' && Object.values(value).every(isDeepEmpty));

/** Compares two values, ignoring the folder's placeholders, spelling variants and empty fields. */
export function isLooselyEqual(folder: unknown, node: unknown): boolean {
  if (isValuePlaceholder(folder)) return node !== undefined;
  if (isDeepEmpty(folder) && isDeepEmpty(node)) return true;
  if (Array.isArray(folder) && Array.isArray(node)) {
    return folder.length === node.length && folder.every((one, index) => isLooselyEqual(one, node[index]));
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
      Object.entries(folder).map(([key, one]) => [key, resolveValue(one, onNode[key], [...path, key], report)]),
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
  const free = new Set(node.filter(({ kind, name }) => !folder.some((one) => one.kind === kind && one.name === name)));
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
    const onNode = node.find((one) => one.kind === kind && one.name === name)?.value;
    const report = (path: KeyPath): void => {
      open ??= { kind, name, path };
    };
    return { kind, name, value: resolveValue(value, onNode, [], report) as PlainObject };
  });
  return { documents, open };
}
