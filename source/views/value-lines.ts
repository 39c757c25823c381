import { stringify } from 'yaml';
import { sanitizeLine, sanitizeText } from '../text/sanitize.ts';
import { clipMiddle, displayWidth } from '../text/width.ts';

/** A value of a configuration as one line, e.g. "1500" and ["a","b"]. */
export const valueText = (value: unknown): string =>
  value === undefined ? '–' : sanitizeLine(typeof value === 'string' ? value : JSON.stringify(value));

/** Where the texts start to differ, moved back to the start of that word. */
function differsAt(one: string, other: string): number {
  const at = Array.from(one).findIndex((character, index) => character !== other[index]);
  return at <= 0 ? 0 : one.slice(0, at).search(/[^\s/:@,]*$/);
}

/** Both sides of a difference within this width. Long values only show the part that differs, e.g. "…v1.33.5". */
export function shortValues(folder: unknown, node: unknown, most: number): readonly [string, string] {
  const [here, there] = [valueText(folder), valueText(node)];
  const at = differsAt(here, there);
  const shorten = (text: string): string =>
    displayWidth(text) <= most ? text : clipMiddle(at === 0 ? text : `…${text.slice(at)}`, most);
  return [shorten(here), shorten(there)];
}

/** The whole value, formatted as in a file. */
export function valueLines(value: unknown): readonly string[] {
  const text = typeof value === 'string' ? value : stringify(value, { lineWidth: 0 });
  return sanitizeText(text).trimEnd().split('\n');
}
