import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

const lineBreakPattern = /\r\n?|\n/;

const getLineNumber = (text: string, offset: number): number => text.slice(0, offset).split(lineBreakPattern).length;

/** The decoder puts U+FFFD for bytes that it cannot read, and no text has a NUL. */
const undecodedPattern = /[\0\ufffd]/;

/** Decodes a user's file as the WHATWG standard does, and as Go reads YAML: as UTF-8, or as its byte order mark says. */
export const decodeUnchecked = (bytes: Uint8Array): string => legacyHookDecode(bytes);

/** Refuses a damaged text, because it could be applied to a node or written back. */
export function decodeText(bytes: Uint8Array): { readonly text: string } | { readonly problem: string } {
  const text = decodeUnchecked(bytes);
  const damagedAt = text.search(undecodedPattern);
  if (damagedAt === -1) return { text };
  return { problem: `line ${getLineNumber(text, damagedAt)} is not valid UTF-8` };
}

/** These are hints for mistakes that are invisible or come from pasting. They are matched against the faulty line. */
const yamlErrorHints: readonly (readonly [RegExp, string])[] = [
  [/^\s*```/, 'remove the ``` lines of Markdown'],
  [/\u00a0/, 'it has a no-break space: type the space again'],
  [/^ *\t/, 'indent it with spaces, not tabs'],
];

/** Names a mistake from pasting on the line of this offset, if there is one. */
export function findPasteHint(text: string, offset: number): string | undefined {
  const lineText = text.split(lineBreakPattern, getLineNumber(text, offset)).at(-1) ?? '';
  return yamlErrorHints.find(([pattern]) => pattern.test(lineText))?.[1];
}

/**
 * Describes the error with its line number. The library's own messages are not used because they quote the text, which
 * may contain a secret key.
 */
export function describeYamlError(
  text: string,
  { code, pos }: { readonly code: string; readonly pos: readonly [number, number] },
): string {
  const line = getLineNumber(text, pos[0]);
  if (code === 'DUPLICATE_KEY') return `has a duplicate key at line ${line}`;
  const cause = findPasteHint(text, pos[0]);
  return `is not valid YAML at line ${line}${cause === undefined ? '' : `: ${cause}`}`;
}
