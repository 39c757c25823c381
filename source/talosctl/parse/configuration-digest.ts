import { createHash } from 'node:crypto';
import type { ConfigurationDocument } from '../../domain/drift/difference.ts';

function ordered(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function hash(values: readonly unknown[]): string {
  const texts = values.map((value) => JSON.stringify(value, ordered)).toSorted();
  return createHash('sha256').update(texts.join('\n')).digest('hex');
}

/** Talos drops empty lists and maps when it writes a configuration. */
function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (typeof value !== 'object' || value === null) return value;
  const isEmpty = (one: unknown): boolean => typeof one === 'object' && one !== null && Object.keys(one).length === 0;
  const fields = Object.entries(value).map(([key, one]) => [key, withoutEmpty(one)]);
  return Object.fromEntries(fields.filter(([, one]) => !isEmpty(one)));
}

/**
 * Identifies a machine configuration by its values. Its long random keys make it impossible to guess a value from the
 * digest, so the digest may go in a journal. Older versions also hashed empty lists and maps, and such a digest is
 * returned if it is among the `known` digests of a journal.
 */
export function computeConfigDigest(
  documents: readonly ConfigurationDocument[],
  known: readonly string[] = [],
): string {
  // In the newer documents, an empty list may have a meaning.
  const own = hash(documents.map(({ kind, value }) => (kind === 'v1alpha1' ? withoutEmpty(value) : value)));
  const older = hash(documents.map(({ value }) => value));
  return !known.includes(own) && known.includes(older) ? older : own;
}
