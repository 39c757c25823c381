type DecodeResult = { readonly text: string } | { readonly problem: string };

const byteOrderMarks: readonly (readonly [string, readonly number[]])[] = [
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
];

function tryDecode(bytes: Uint8Array, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** Lines count from 1. Splitting at 0x0a is safe because that byte never occurs inside a UTF-8 character. */
function findInvalidUtf8Line(bytes: Uint8Array): number {
  let line = 1;
  let start = 0;
  for (;;) {
    const end = bytes.indexOf(0x0a, start);
    if (end === -1 || tryDecode(bytes.subarray(start, end), 'utf-8') === null) return line;
    line = line + 1;
    start = end + 1;
  }
}

/**
 * Decodes a user's file as UTF-8, or as UTF-16 if a byte order mark says so, as in files saved on Windows. The mark is
 * stripped. Go reads YAML the same way.
 */
export function decodeText(bytes: Uint8Array): DecodeResult {
  const marked = byteOrderMarks.find(([, mark]) => mark.every((byte, index) => bytes[index] === byte));
  const text = tryDecode(bytes, marked?.[0] ?? 'utf-8');
  if (text?.includes('\0')) {
    return { problem: marked ? 'it is not text' : 'it is not text, or UTF-16 without a byte order mark' };
  }
  if (text !== null) return { text };
  return { problem: marked ? 'it is not valid UTF-16' : `line ${findInvalidUtf8Line(bytes)} is not valid UTF-8` };
}

const lineBreakPattern = /\r\n?|\n/;

/** These are hints for mistakes that are invisible or come from pasting. They are matched against the faulty line. */
const yamlErrorHints: readonly (readonly [RegExp, string])[] = [
  [/^\s*```/, 'remove the ``` lines of Markdown'],
  [/\u00a0/, 'it has a no-break space: type the space again'],
  [/^ *\t/, 'indent it with spaces, not tabs'],
];

/**
 * Describes the error with its line number. The library's own messages are not used because they quote the text, which
 * may contain a secret key.
 */
export function describeYamlError(
  text: string,
  { code, pos }: { readonly code: string; readonly pos: readonly [number, number] },
): string {
  const line = text.slice(0, pos[0]).split(lineBreakPattern).length;
  if (code === 'DUPLICATE_KEY') return `has a duplicate key at line ${line}`;
  const lineText = text.split(lineBreakPattern, line).at(-1) ?? '';
  const cause = yamlErrorHints.find(([pattern]) => pattern.test(lineText))?.[1];
  return `is not valid YAML at line ${line}${cause === undefined ? '' : `: ${cause}`}`;
}
