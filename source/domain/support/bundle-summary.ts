import { formatBytes } from '../base/bytes.ts';

/** `entries` is null if the content of the bundle is unknown. */
interface BundleContents {
  readonly bytes: number;
  readonly entries: readonly { readonly name: string }[] | null;
}

/** Returns the size and file count, followed by a second line if the content is unknown. */
export function describeBundle({ bytes, entries }: BundleContents): readonly string[] {
  if (entries === null) return [formatBytes(bytes), 'content unknown: it is encrypted or not an archive'];
  const files = `${entries.length} file${entries.length === 1 ? '' : 's'}`;
  return [`${formatBytes(bytes)}, ${files}`];
}
