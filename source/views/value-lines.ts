import { stringify } from 'yaml';
import { sanitizeLine, sanitizeText } from '../text/sanitize.ts';
import { displayWidth, truncateMiddle } from '../text/width.ts';

/** Formats a configuration value on one line, e.g. 1500 or ["a","b"]. */
export const configValueText = (value: unknown): string =>
  value === undefined ? '–' : sanitizeLine(typeof value === 'string' ? value : JSON.stringify(value));

/** Returns the index of the start of the first word in which the texts differ. */
function findDifferenceStart(first: string, other: string): number {
  const at = Array.from(first).findIndex((character, index) => character !== other[index]);
  return at <= 0 ? 0 : first.slice(0, at).search(/[^\s/:@,]*$/);
}

/** Fits each side of a difference to the width. Long values show only the differing part, e.g. "…v1.33.5". */
export function shortenValuePair(folder: unknown, node: unknown, maxWidth: number): readonly [string, string] {
  const folderText = configValueText(folder);
  const nodeText = configValueText(node);
  const at = findDifferenceStart(folderText, nodeText);
  const shorten = (text: string): string =>
    displayWidth(text) <= maxWidth ? text : truncateMiddle(at === 0 ? text : `…${text.slice(at)}`, maxWidth);
  return [shorten(folderText), shorten(nodeText)];
}

/** Formats the whole value as it would appear in a YAML file. */
export function configValueLines(value: unknown): readonly string[] {
  const text = typeof value === 'string' ? value : stringify(value, { lineWidth: 0 });
  return sanitizeText(text).trimEnd().split('\n');
}
