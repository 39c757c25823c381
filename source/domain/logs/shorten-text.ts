import { hideSecrets } from '../secrets/secrets.ts';

// Nothing recognises half a domain, or a secret without its name, so a report to share would keep them. Text from
// outside therefore loses its secrets before it is cut, and is cut only between words.

/** A comma ends a word, as in a list, unless it is in a URL. */
const wordPattern = /(?::\/\/[^\s"]*|[^\s,])+/g;
/** A first word of up to this length stays whole, even over the limit, because nothing else would be left. */
const maxWordLength = 200;
const addressCharPattern = /[\d.:/@=]/;
const labelPattern = /(?:[a-z]\\?["']? ?[:=]+|number(?: is)?) $/i;
const maxLabelLength = 12;

interface WordRange {
  readonly start: number;
  readonly end: number;
}

const listWords = (text: string): readonly WordRange[] =>
  Array.from(text.matchAll(wordPattern), ({ index, 0: word }) => ({ start: index, end: index + word.length }));

/** Some languages are written without spaces. */
function isInUnbrokenProse(text: string, words: readonly WordRange[], at: number): boolean {
  const word = words.find(({ start, end }) => start <= at && at < end && end - start > maxWordLength);
  return word !== undefined && !addressCharPattern.test(text.slice(word.start, word.end));
}

/** A serial number is known only by its label. */
const needsLabel = (text: string, { start, end }: WordRange): boolean =>
  labelPattern.test(text.slice(Math.max(0, start - maxLabelLength), start)) &&
  /^(?=.{5}).*(?:\d|[A-Z]{5})/.test(text.slice(start, end));

function keepHead(text: string, length: number): string {
  const words = listWords(text);
  if (isInUnbrokenProse(text, words, length)) return text.slice(0, length);
  const last = words.findLast(({ end }, at) => end <= length || (at === 0 && end <= maxWordLength));
  return text.slice(0, last?.end ?? 0);
}

function keepTail(text: string, length: number): string {
  const words = listWords(text);
  const from = text.length - length;
  if (isInUnbrokenProse(text, words, from)) return text.slice(from);
  return text.slice(words.find((word) => word.start >= from && !needsLabel(text, word))?.start ?? text.length);
}

/**
 * Returns a text that fits as it is.
 * @param drop - `middle` suits a Go error, which has its cause at the end
 */
export function shortenText(whole: string, maxLength: number, drop: 'end' | 'middle' = 'end'): string {
  const text = whole.length <= maxLength ? whole : hideSecrets(whole);
  if (text.length <= maxLength) return text;
  const partLength = drop === 'end' ? maxLength - ' …'.length : Math.floor((maxLength - ' … '.length) / 2);
  const head = keepHead(text, partLength);
  if (head === text) return text;
  const tail = drop === 'end' ? '' : keepTail(text, partLength);
  // Joining copies the text. A slice would keep the whole message in memory.
  return [head, '…', tail].filter(Boolean).join(' ').toWellFormed();
}
