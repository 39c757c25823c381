/** A log line can have any length, so it is truncated to this many characters. */
const maxLineLength = 65_536;

/** Splits a stream of bytes into lines of text. Invalid UTF-8 becomes U+FFFD. */
export function createLineSplitter() {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  let partial = '';
  return {
    /** Returns the lines that this chunk completes. */
    push(chunk: Uint8Array): readonly string[] {
      const lines = decoder.decode(chunk, { stream: true }).split('\n');
      lines[0] = partial + (lines[0] ?? '');
      partial = (lines.pop() ?? '').slice(0, maxLineLength);
      return lines.map((line) => line.slice(0, maxLineLength).replace(/\r$/, ''));
    },
  };
}
