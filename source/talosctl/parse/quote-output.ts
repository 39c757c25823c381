import { shortenText } from '../../domain/logs/shorten-text.ts';
import { containsSecret } from '../../domain/secrets/secret-values.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';

const maxQuoteLength = 100;

/** Quotes the first line of output that no parser understands, so that users can see and report it. */
export function quoteOutput(output: string): string {
  const line = sanitizeLine(
    output
      .trim()
      .split('\n', 1)
      .join()
      .slice(0, 10 * maxQuoteLength),
  );
  return containsSecret(line)
    ? 'a line that may contain a secret'
    : `"${shortenText(sanitizeMessage(line), maxQuoteLength)}"`;
}
