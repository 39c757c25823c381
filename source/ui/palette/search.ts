import type { PaletteEntryNames } from '../../views/view.ts';
import type { KeyBinding } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';

export interface SearchableEntry {
  readonly keys: string;
  readonly names: PaletteEntryNames;
  readonly description: string;
  /** This holds the entry's page, or the commands that the entry stands for. */
  readonly context: string;
  /** True if the entry runs at once, and false if it only takes the user to its page. */
  readonly isHere: boolean;
  /** The command line that the entry copies, for a command that has no page in the UI. */
  readonly line?: string;
}

/** An entry runs a key binding of the current view, the node table, the services pane or another page. */
export interface PaletteEntry extends SearchableEntry {
  readonly id: string;
  /** Missing if the entry has no key. */
  readonly binding?: KeyBinding;
  readonly place: KeyboardFocus;
  readonly blocker: string | null;
  /** If the entry only opens a page, this names that page and the key to press there. */
  readonly there?: { readonly page: string; readonly key: string };
  /** Runs the action or, if it belongs to another page, opens that page and names the key. */
  readonly run: () => void;
}

const hasWordStart = (text: string, word: string): boolean =>
  ` ${text.replaceAll(/[(/]/g, ' ')}`.toLowerCase().includes(` ${word}`);

/** The matchers are ordered from best to worst, so a lower index is a better match. */
const rankedMatchers: readonly ((query: string, entry: SearchableEntry) => boolean)[] = [
  (query, { names }) => names[0] === query,
  (query, { names }) => names.includes(query),
  (query, { names }) => names[0].startsWith(query),
  (query, { names }) => names.some((name) => hasWordStart(name, query)),
  (query, { description }) => hasWordStart(description, query),
  (query, { context }) => hasWordStart(context, query),
  (query, { names, description }) => `${names.join(' ')} ${description}`.toLowerCase().includes(query),
];

/** At this rank, the query matches only part of a word, such as "top" in "stop". */
const substringMatchRank = rankedMatchers.length - 1;

function getMatchRank(query: string, entry: SearchableEntry): number {
  const at = rankedMatchers.findIndex((matches) => matches(query, entry));
  return at < 0 ? Number.POSITIVE_INFINITY : at;
}

/**
 * Returns the better of two ranks: that of the whole phrase and that of its worst-matching word. The second never beats
 * a description match.
 */
const getQueryRank = (query: string, entry: SearchableEntry): number =>
  Math.min(getMatchRank(query, entry), Math.max(4, ...query.split(' ').map((word) => getMatchRank(word, entry))));

/** With this penalty, an exact name on another page ranks below a synonym or name prefix of an entry that runs at once. */
const otherPagePenalty = 2.5;
/** With this penalty, a command for the shell ranks below a page that has its name as a synonym. */
const shellPenalty = 1.5;

function getPenalty({ isHere, line }: SearchableEntry): number {
  if (line !== undefined) return shellPenalty;
  return isHere ? 0 : otherPagePenalty;
}

/** Returns the entries that match all words, best first: by key, then by name, synonym and description. */
export function searchEntries<Entry extends SearchableEntry>(
  entries: readonly Entry[],
  filter: string,
): readonly Entry[] {
  const query = filter.trim().replaceAll(/\s+/g, ' ');
  if (query === '') return entries;
  const matched = entries.flatMap((entry) => {
    const isKeyMatch = entry.isHere && entry.keys === query;
    const fit = isKeyMatch ? -1 : getQueryRank(query.toLowerCase(), entry);
    return Number.isFinite(fit) ? [{ entry, fit, rank: fit + getPenalty(entry) }] : [];
  });
  const good = matched.filter(({ fit }) => fit < substringMatchRank);
  return (good.length > 0 ? good : matched).sort((first, other) => first.rank - other.rank).map(({ entry }) => entry);
}
