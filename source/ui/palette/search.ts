import type { EntryNames } from './names.ts';

/** What the search looks at. */
export interface Findable {
  readonly keys: string;
  readonly names: EntryNames;
  readonly description: string;
  /** Where it is, and the commands that it stands for. */
  readonly context: string;
  /** True if it is done at once; false if the user is only led to its page. */
  readonly isHere: boolean;
}

const hasWordStart = (text: string, word: string): boolean =>
  ` ${text.replaceAll(/[(/]/g, ' ')}`.toLowerCase().includes(` ${word}`);

/** The ways in which a text can fit, the best first. */
const fits: readonly ((typed: string, entry: Findable) => boolean)[] = [
  (typed, { names }) => names[0] === typed,
  (typed, { names }) => names.includes(typed),
  (typed, { names }) => names[0].startsWith(typed),
  (typed, { names }) => names.some((name) => hasWordStart(name, typed)),
  (typed, { description }) => hasWordStart(description, typed),
  (typed, { context }) => hasWordStart(context, typed),
  (typed, { names, description }) => `${names.join(' ')} ${description}`.toLowerCase().includes(typed),
];

/** From this fit on, the text is only part of a word: "top" in "stop". */
const weakest = fits.length - 1;

function fitOf(typed: string, entry: Findable): number {
  const at = fits.findIndex((matches) => matches(typed, entry));
  return at < 0 ? Number.POSITIVE_INFINITY : at;
}

/** Several words fit as a phrase, or else like the worst of them, at best like a description. */
const fitOfAll = (typed: string, entry: Findable): number =>
  Math.min(fitOf(typed, entry), Math.max(4, ...typed.split(' ').map((word) => fitOf(word, entry))));

/** A synonym of something here, or the start of its name, comes before the name of a key on another page. */
const elsewhere = 2.5;

/** The entries that have all the words, best first: the typed key, then names, synonyms and descriptions. */
export function bestFirst<Entry extends Findable>(entries: readonly Entry[], filter: string): readonly Entry[] {
  const typed = filter.trim().replaceAll(/\s+/g, ' ');
  if (typed === '') return entries;
  const found = entries.flatMap((entry) => {
    const isItsKey = entry.isHere && entry.keys === typed;
    const fit = isItsKey ? -1 : fitOfAll(typed.toLowerCase(), entry);
    return Number.isFinite(fit) ? [{ entry, fit, rank: fit + (entry.isHere ? 0 : elsewhere) }] : [];
  });
  const good = found.filter(({ fit }) => fit < weakest);
  return (good.length > 0 ? good : found).sort((one, other) => one.rank - other.rank).map(({ entry }) => entry);
}
