import { type LogSource, sourceKey } from '../../domain/logs/source.ts';

/** Sources with the same key can share a child: one command for several nodes. */
function commandKey({ kind, name }: LogSource): string {
  return `${kind} ${name}`;
}

/** A name that talosctl would take for a flag. */
function isAskable({ name }: LogSource): boolean {
  return !name.startsWith('-');
}

/**
 * Prints a log: the last lines, or all of it (`tail` null), and goes on with what comes or ends (events: they never
 * end). `--tail` of dmesg is a switch ("only new ones"): it tells everything.
 */
export function logCommand(
  { kind, name }: LogSource,
  { tail, follow }: { readonly tail: number | null; readonly follow: boolean },
): readonly string[] {
  const on = follow ? ['-f'] : [];
  const last = tail === null ? [] : ['--tail', String(tail)];
  switch (kind) {
    case 'kernel':
      return ['dmesg', ...on];
    case 'earlier-boot':
      throw new Error('an earlier boot is read from a file');
    case 'events':
      return ['events', '--tail', String(tail ?? -1)];
    case 'container':
      return ['logs', '-k', name, ...on, ...last];
    case 'service':
      return ['logs', name, ...on, ...last];
  }
}

/** The sources that one child follows: one command over their nodes. */
export type ChildPlan = readonly LogSource[];

/** Which child follows which sources, and why some sources are not followed. */
interface Plan {
  readonly children: readonly ChildPlan[];
  readonly refused: readonly { readonly source: LogSource; readonly error: string }[];
}

/** Those that one child could follow, in the order given. A container is on one node only, and a file is read from one. */
function groupsOf(sources: readonly LogSource[], isAlone: (source: LogSource) => boolean): ChildPlan[] {
  const groups = Map.groupBy(sources, (source) => {
    const isSingle = source.kind === 'container' || source.kind === 'earlier-boot' || isAlone(source);
    return isSingle ? sourceKey(source) : `shared ${commandKey(source)}`;
  });
  return [...groups.values()];
}

/**
 * One child a source while there are at most `most` of them. If there are more, the largest groups share one,
 * as few as necessary; the rest is refused.
 *
 * @param isAlone - a source that keeps all others of its child from being read
 */
export function planChildren(
  sources: readonly LogSource[],
  most: number,
  isAlone: (source: LogSource) => boolean,
): Plan {
  const askable = sources.filter(isAskable);
  const groups = groupsOf(askable, isAlone);
  const shared = new Set<ChildPlan>();
  let count = askable.length;
  for (const group of groups.toSorted((a, b) => b.length - a.length)) {
    if (count <= most || group.length === 1) break;
    shared.add(group);
    count -= group.length - 1;
  }
  const all = groups.flatMap((group): ChildPlan[] => (shared.has(group) ? [group] : group.map((one) => [one])));
  const unnamed = sources.filter((source) => !isAskable(source));
  return {
    children: all.slice(0, most),
    refused: [
      ...unnamed.map((source) => ({ source, error: 'talosctl cannot read a log with this name' })),
      ...all
        .slice(most)
        .flat()
        .map((source) => ({
          source,
          error: `too many logs at once: ${all.length} selected, at most ${most} possible`,
        })),
    ],
  };
}
