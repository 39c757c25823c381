/** What users of kubectl, k9s, talosctl and Linux type, and our word for it. */
const otherWords: Readonly<Record<string, string>> = {
  alarm: 'disarm',
  aliases: 'help',
  bootstrap: 'deploy',
  cfg: 'config',
  clusters: 'contexts',
  colors: 'colours',
  context: 'contexts',
  ctx: 'contexts',
  dashboard: 'overview',
  describe: 'open the selected node',
  diff: 'compare',
  dmesg: 'kernel',
  doctor: 'health',
  drift: 'compare',
  du: 'usage',
  exit: 'quit',
  find: 'filter',
  forfeit: 'hand over',
  get: 'resources',
  history: 'timeline',
  image: 'images',
  join: 'deploy',
  leader: 'leadership',
  list: 'files',
  ls: 'files',
  machineconfig: 'config',
  mc: 'config',
  memory: 'processes',
  mounts: 'disks',
  netstat: 'network',
  no: 'nodes',
  node: 'nodes',
  patch: 'copy patch',
  po: 'containers',
  pod: 'containers',
  pods: 'containers',
  popeye: 'health',
  poweroff: 'shut down',
  ps: 'processes',
  pulse: 'health',
  pulses: 'health',
  read: 'files',
  routes: 'network',
  screendump: 'save',
  search: 'filter',
  stats: 'processes',
  svc: 'services',
  time: 'overview',
  top: 'processes',
  'use-context': 'contexts',
  version: 'overview',
  wipe: 'reset',
  yaml: 'resources',
};

/** The word as typed, and our word for it if there is one. */
const meaningsOf = (word: string): readonly string[] => {
  const ours = Object.hasOwn(otherWords, word) ? otherWords[word] : undefined;
  return ours === undefined ? [word] : [word, ours];
};

/** What the search looks at. */
export interface Findable {
  readonly keys: string;
  readonly description: string;
  /** Its short names, e.g. the one in the footer. */
  readonly names: readonly string[];
  /** Where it is, and the commands that it stands for. */
  readonly context: string;
  /** True if its key works in the place where one searches. */
  readonly isHere: boolean;
}

/** Further than any text is long. */
const far = 1000;

/** How well the word fits, 0 is best: a whole name, the start of a word (earlier is better), its middle. */
function distance(word: string, { names, description, context, isHere }: Findable): number {
  if (names.includes(word)) return isHere ? 0 : far / 2;
  const inContext = ` ${context}`.toLowerCase().indexOf(` ${word}`);
  const text = ` ${description} ${names.join(' ')}`.toLowerCase();
  const atStart = text.indexOf(` ${word}`);
  const anywhere = text.indexOf(word);
  const here = isHere ? 1 : 1 + far / 2;
  if (atStart >= 0) return here + atStart;
  if (inContext >= 0) return here + far + inContext;
  return anywhere >= 0 ? here + 2 * far + anywhere : Number.POSITIVE_INFINITY;
}

/** The entries that have all the words, best first: the typed key, then by how well the first word fits. */
export function bestFirst<Entry extends Findable>(
  entries: readonly Entry[],
  filter: string,
): readonly Entry[] {
  const typed = filter.trim();
  if (typed === '') return entries;
  const words = typed.toLowerCase().split(/\s+/).map(meaningsOf);
  const ranked = entries.flatMap((entry) => {
    const distances = words.map((meanings) => Math.min(...meanings.map((word) => distance(word, entry))));
    if (distances.includes(Number.POSITIVE_INFINITY)) return [];
    const isItsKey = entry.isHere && entry.keys.split(' ').includes(typed);
    return [{ entry, rank: isItsKey ? -1 : (distances[0] ?? 0) }];
  });
  return ranked.sort((one, other) => one.rank - other.rank).map(({ entry }) => entry);
}
