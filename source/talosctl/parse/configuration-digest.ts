import { createHash } from 'node:crypto';
import type { ConfigDocument } from '../../domain/drift/difference.ts';

function sortKeysReplacer(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function hashValues(values: readonly unknown[]): string {
  const texts = values.map((value) => JSON.stringify(value, sortKeysReplacer)).toSorted();
  return createHash('sha256').update(texts.join('\n')).digest('hex');
}

/** Talos drops empty lists and maps when it writes a configuration. */
function withoutEmptyCollections(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmptyCollections);
  if (typeof value !== 'object' || value === null) return value;
  const isEmpty = (member: unknown): boolean =>
    typeof member === 'object' && member !== null && Object.keys(member).length === 0;
  const fields = Object.entries(value).map(([key, fieldValue]) => [key, withoutEmptyCollections(fieldValue)]);
  return Object.fromEntries(fields.filter(([, fieldValue]) => !isEmpty(fieldValue)));
}

/**
 * Hashes a machine configuration by its values. The digest may go in a journal, because the long random keys prevent
 * guessing a value from it. Older talos-tui versions also hashed empty lists and maps, and that older digest is
 * returned if it is among a journal's `known` digests.
 */
export function computeConfigDigest(documents: readonly ConfigDocument[], known: readonly string[] = []): string {
  // Empty collections are dropped only from v1alpha1, because in other documents an empty list may have a meaning.
  const current = hashValues(
    documents.map(({ kind, value }) => (kind === 'v1alpha1' ? withoutEmptyCollections(value) : value)),
  );
  const older = hashValues(documents.map(({ value }) => value));
  return !known.includes(current) && known.includes(older) ? older : current;
}
