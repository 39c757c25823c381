import type { EntryNames } from './names.ts';

export interface Findable {
  readonly keys: string;
  readonly names: EntryNames;
  readonly description: string;
  /** This holds the entry's page, or the commands that the entry stands for. */
  readonly context: string;
  /** This is true if the entry runs at once, and false if it only takes the user to its page. */
  readonly isHere: boolean;
}

const hasWordStart = (text: string, word: string): boolean =>
  ` ${text.replaceAll(/[(/]/g, ' ')}`.toLowerCase().includes(` ${word}`);

/** The matchers are ordered from best to worst, so a lower index is a better match. */
const fits: readonly ((typed: string, entry: Findable) => boolean)[] = [
  (typed, { names }) => names[0] === typed,
  (typed, { names }) => names.includes(typed),
  (typed, { names }) => names[0].startsWith(typed),
  (typed, { names }) => names.some((name) => hasWordStart(name, typed)),
  (typed, { description }) => hasWordStart(description, typed),
  (typed, { context }) => hasWordStart(context, typed),
  (typed, { names, description }) => `${names.join(' ')} ${description}`.toLowerCase().includes(typed),
];

/** At this rank, the query matches only part of a word, such as "top" in "stop". */
const weakest = fits.length - 1;

function getMatchRank(typed: string, entry: Findable): number {
  const at = fits.findIndex((matches) => matches(typed, entry));
  return at < 0 ? Number.POSITIVE_INFINITY : at;
}

/** Several words rank as a phrase, or else as their worst word, but then no better than a description match. */
const fitOfAll = (typed: string, entry: Findable): number =>
  Math.min(getMatchRank(typed, entry), Math.max(4, ...typed.split(' ').map((word) => getMatchRank(word, entry))));

/** The penalty ranks a synonym or name prefix of a direct entry above an exact name on another page. */
const elsewhere = 2.5;

/** Returns the entries that match all words, best first: by key, then by name, synonym and description. */
export function bestFirst<Entry extends Findable>(entries: readonly Entry[], filter: string): readonly Entry[] {
  const typed = filter.trim().replaceAll(/\s+/g, ' ');
  if (typed === '') return entries;
  const matched = entries.flatMap((entry) => {
    const isItsKey = entry.isHere && entry.keys === typed;
    const fit = isItsKey ? -1 : fitOfAll(typed.toLowerCase(), entry);
    return Number.isFinite(fit) ? [{ entry, fit, rank: fit + (entry.isHere ? 0 : elsewhere) }] : [];
  });
  const good = matched.filter(({ fit }) => fit < weakest);
  return (good.length > 0 ? good : matched).sort((one, other) => one.rank - other.rank).map(({ entry }) => entry);
}
