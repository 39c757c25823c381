import { type Fields, isFields } from '../fields.ts';
import type { ConfigurationDocument, KeyStep } from './difference.ts';

/** Returns an identity that survives reissuing, e.g. a public key hash, or null if `pem` is no certificate. */
export type PublicKeyGetter = (pem: string) => string | null;

const nanoseconds: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};
const durationPart = /(\d+(?:\.\d+)?)(ns|us|µs|ms|s|m|h)/g;

/** Returns null if the text is not a Go duration such as "168h0m0s". */
function parseGoDurationNs(text: string): number | null {
  if (!/^(?:\d+(?:\.\d+)?(?:ns|us|µs|ms|s|m|h))+$/.test(text)) return null;
  return [...text.matchAll(durationPart)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (nanoseconds[unit] ?? Number.NaN),
    0,
  );
}

const sizePattern = /^(\d+(?:\.\d+)?) ?(?:([kmgtpe])(i?)b|([kmgtpe])(i)|b)$/i;

/** Parses "10 GiB", "10GiB" or "10Gi", and returns null otherwise. A lone unit letter is too ambiguous. */
function parseByteSize(text: string): number | null {
  const match = sizePattern.exec(text);
  if (!match) return /^\d{1,15}$/.test(text) ? Number(text) : null;
  const [, count, letter = match[4] ?? '', binary = match[5] ?? ''] = match;
  const power = letter === '' ? 0 : 'kmgtpe'.indexOf(letter.toLowerCase()) + 1;
  return Number(count) * (binary === '' ? 1000 : 1024) ** power;
}

/** Parses "0x1f" or "31". It returns null for other text and for long digit strings, which may be keys. */
function parseInteger(text: string): number | null {
  return /^(?:0x[\da-f]{1,12}|0o[0-7]{1,16}|\d{1,15})$/i.test(text) ? Number(text) : null;
}

/** Text that is not base64-encoded PEM is returned unchanged. */
function withoutBase64(text: string): string {
  if (!text.startsWith('LS0tLS1CRUdJTi')) return text;
  try {
    return atob(text.replace(/\s/g, ''));
  } catch {
    return text;
  }
}

const trimmed = (text: string): string => text.replace(/\r\n?/g, '\n').trim();

const readings: readonly ((text: string) => number | null)[] = [parseInteger, parseGoDurationNs, parseByteSize];

/**
 * Returns true if Talos treats both values alike. This covers quoted numbers, other spellings of a duration or size, a
 * key in base64 or PEM, and a certificate that was reissued for the same key.
 */
export function isSameValue(one: unknown, other: unknown, getPublicKey: PublicKeyGetter): boolean {
  const [first, second] = [String(one), String(other)];
  if (first === second) return true;
  if (readings.some((read) => read(first) !== null && read(first) === read(second))) return true;
  const [a, b] = [first, second].map((text) => trimmed(withoutBase64(text))) as [string, string];
  if (a === b) return true;
  if (!a.includes('BEGIN CERTIFICATE') || !b.includes('BEGIN CERTIFICATE')) return false;
  const key = getPublicKey(a);
  return key !== null && key === getPublicKey(b);
}

/** Marks a value that the folder does not have in clear text, e.g. in a template. The node then keeps its own. */
export const openText = 'TALOS-TUI-OPEN';

/** Matches stand-ins for a value that only the folder's tools, a vault or Talos itself know. */
const standIn = new RegExp(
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
function isHiddenKey(value: string): boolean {
  if (value.length > 24 || !/^(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}(?:==|[A-Za-z0-9+/]=))?$/.test(value))
    return false;
  return /^(?:\*{3,}|REDACTED)$/.test(atob(value));
}

const unfilled = /\$\{\w+[^}]*\}|(?<=^|=)\$[A-Z][A-Z\d_]+$|\{\{.*?\}\}/g;

/** Text with other whitespace does not count, since scripts and templates for the node also have variables. */
const isUnfilled = (text: string): boolean => {
  const rest = text.replace(unfilled, '');
  return rest.length < text.length && !/\s/.test(rest);
};

/** Returns true if the real value is encrypted, redacted, not filled in or stored in a vault. */
export const isOpenValue = (value: unknown): boolean =>
  typeof value === 'string' &&
  (value.includes(openText) || standIn.test(value) || isUnfilled(value) || isHiddenKey(value));

export const hasOpen = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).some(hasOpen) : isOpenValue(value);

const isNothing = (value: unknown): boolean =>
  !value || (typeof value === 'object' && Object.values(value).every(isNothing));

/** Compares two values, ignoring the folder's placeholders, spelling variants and empty fields. */
export function isLike(folder: unknown, node: unknown): boolean {
  if (isOpenValue(folder)) return node !== undefined;
  if (isNothing(folder) && isNothing(node)) return true;
  if (Array.isArray(folder) && Array.isArray(node)) {
    return folder.length === node.length && folder.every((one, index) => isLike(one, node[index]));
  }
  if (isFields(folder) && isFields(node)) {
    return Object.keys({ ...folder, ...node }).every((key) => isLike(folder[key], node[key]));
  }
  if (typeof folder === 'object' || typeof node === 'object') return false;
  return isSameValue(folder, node, () => null);
}

type Path = readonly KeyStep[];

/** `report` is called with each path that stays unresolved because the node has no value for it. */
function closed(folder: unknown, node: unknown, path: Path, report: (path: Path) => void): unknown {
  if (isFields(folder)) {
    const there = isFields(node) ? node : {};
    return Object.fromEntries(
      Object.entries(folder).map(([key, one]) => [key, closed(one, there[key], [...path, key], report)]),
    );
  }
  if (!hasOpen(folder)) return folder;
  // If a list has changed, it is unknown which of the node's entries a placeholder stands for.
  if (isLike(folder, node)) return node;
  report(path);
  return folder;
}

interface Closed {
  readonly documents: readonly ConfigurationDocument[];
  /** The first value that neither the folder nor the node has, or null if there is none. */
  readonly open: (Pick<ConfigurationDocument, 'kind' | 'name'> & { readonly path: Path }) | null;
}

/** Replaces the placeholders in the folder's configuration with the node's own values. */
export function closeValues(folder: readonly ConfigurationDocument[], node: readonly ConfigurationDocument[]): Closed {
  if (!folder.some(({ value }) => hasOpen(value))) return { documents: folder, open: null };
  let open: Closed['open'] = null;
  const documents = folder.map(({ kind, name, value }) => {
    const there = node.find((one) => one.kind === kind && one.name === name)?.value;
    const report = (path: Path): void => {
      open ??= { kind, name, path };
    };
    return { kind, name, value: closed(value, there, [], report) as Fields };
  });
  return { documents, open };
}
