import { type Fields, isFields } from '../fields.ts';
import type { ConfigurationDocument, KeyStep } from './difference.ts';

/** What identifies a certificate when it is issued again, e.g. a hash of its public key; null if the text is not one. */
export type PublicKeyOf = (pem: string) => string | null;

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

/** As Go reads it, e.g. "168h0m0s"; null if it is not a duration. */
function durationOf(text: string): number | null {
  if (!/^(?:\d+(?:\.\d+)?(?:ns|us|µs|ms|s|m|h))+$/.test(text)) return null;
  return [...text.matchAll(durationPart)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (nanoseconds[unit] ?? Number.NaN),
    0,
  );
}

const sizePattern = /^(\d+(?:\.\d+)?) ?(?:([kmgtpe])(i?)b|([kmgtpe])(i)|b)$/i;

/** In bytes, e.g. of "10 GiB", "10GiB" and "10Gi"; null if it is not a size. A lone letter may be anything. */
function sizeOf(text: string): number | null {
  const match = sizePattern.exec(text);
  if (!match) return /^\d{1,15}$/.test(text) ? Number(text) : null;
  const [, count, letter = match[4] ?? '', binary = match[5] ?? ''] = match;
  const power = letter === '' ? 0 : 'kmgtpe'.indexOf(letter.toLowerCase()) + 1;
  return Number(count) * (binary === '' ? 1000 : 1024) ** power;
}

/** "0x1f" or "31"; null for what is not a whole number, or too long to be compared as one: keys are made of digits, too. */
function wholeNumberOf(text: string): number | null {
  return /^(?:0x[\da-f]{1,12}|0o[0-7]{1,16}|\d{1,15})$/i.test(text) ? Number(text) : null;
}

/** PEM as a text, whether or not it was written in base64. */
function withoutBase64(text: string): string {
  if (!text.startsWith('LS0tLS1CRUdJTi')) return text;
  try {
    return atob(text.replace(/\s/g, ''));
  } catch {
    return text;
  }
}

const trimmed = (text: string): string => text.replace(/\r\n?/g, '\n').trim();

const readings: readonly ((text: string) => number | null)[] = [wholeNumberOf, durationOf, sizeOf];

/**
 * Whether Talos reads the same from both: a number in quotes, another spelling of a duration or a size, a key in base64 or as
 * PEM, a certificate that was issued again for the same key.
 */
export function isSameValue(one: unknown, other: unknown, publicKeyOf: PublicKeyOf): boolean {
  const [first, second] = [String(one), String(other)];
  if (first === second) return true;
  if (readings.some((read) => read(first) !== null && read(first) === read(second))) return true;
  const [a, b] = [first, second].map((text) => trimmed(withoutBase64(text))) as [string, string];
  if (a === b) return true;
  if (!a.includes('BEGIN CERTIFICATE') || !b.includes('BEGIN CERTIFICATE')) return false;
  const key = publicKeyOf(a);
  return key !== null && key === publicKeyOf(b);
}

/** Marks a value that the folder does not have in clear text, e.g. in a template. The node then keeps its own. */
export const openText = 'TALOS-TUI-OPEN';

/** What stands in the place of a value: the programs of a folder, its vault, or Talos itself have it. */
const standIn = new RegExp(
  [
    // Hidden by talm, topf, or a node from whoever is no administrator.
    /^\*{3,}$|^\*{3} ?redacted.*\*{3}$|^[<[(]?redacted[>\])]?$/,
    /^ENC\[[a-z0-9_]+,|^\$ANSIBLE_VAULT;/,
    /^(?:ref\+\w+:|<path:.+>$)/,
    // Secret managers also replace these in the middle of a text, e.g. "TS_AUTHKEY=op://…".
    /(?<![\w+.-])(?:(?:secret)?ref\+\w+|op|bws?|bitwarden|infisical|azkv|ak|akeyless|doppler|vault|bao|sops|(?:go)?pass|(?:aws|gcp)(?:s?sm|secrets)):\/\/\S/,
    // A template whose value is missing.
    /<no value>|<nil>/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'i',
);

/** Talos writes keys in base64, also the word in the place of one, e.g. in a support bundle. */
function isHiddenKey(value: string): boolean {
  if (value.length > 24 || !/^(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}(?:==|[A-Za-z0-9+/]=))?$/.test(value))
    return false;
  return /^(?:\*{3,}|REDACTED)$/.test(atob(value));
}

const unfilled = /\$\{\w+[^}]*\}|(?<=^|=)\$[A-Z][A-Z\d_]+$|\{\{.*?\}\}/g;

/** Scripts and templates that a node runs have such words, too: between spaces, or in several lines. */
const isUnfilled = (text: string): boolean => {
  const rest = text.replace(unfilled, '');
  return rest.length < text.length && !/\s/.test(rest);
};

/** Whether this is not the value itself: it is encrypted, hidden, not filled in, or in a vault. */
export const isOpenValue = (value: unknown): boolean =>
  typeof value === 'string' &&
  (value.includes(openText) || standIn.test(value) || isUnfilled(value) || isHiddenKey(value));

export const hasOpen = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).some(hasOpen) : isOpenValue(value);

const isNothing = (value: unknown): boolean =>
  !value || (typeof value === 'object' && Object.values(value).every(isNothing));

/** Whether both are the same wherever the folder is not open: in any spelling, with and without fields that are empty. */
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

/** @param report - called with each place that stays open, because the node has no value for it */
function closed(folder: unknown, node: unknown, path: Path, report: (path: Path) => void): unknown {
  if (isFields(folder)) {
    const there = isFields(node) ? node : {};
    return Object.fromEntries(
      Object.entries(folder).map(([key, one]) => [key, closed(one, there[key], [...path, key], report)]),
    );
  }
  if (!hasOpen(folder)) return folder;
  // Of a list that has changed, nobody knows which entry the value belongs to.
  if (isLike(folder, node)) return node;
  report(path);
  return folder;
}

interface Closed {
  readonly documents: readonly ConfigurationDocument[];
  /** The first value that neither folder nor node have; null if there is none. */
  readonly open: (Pick<ConfigurationDocument, 'kind' | 'name'> & { readonly path: Path }) | null;
}

/** The configuration of the folder with the node's own values where the folder is open. */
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
