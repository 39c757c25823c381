import { type Difference, formatDifferences } from '../../judge/findings.ts';

/** One thing that holds a run up, or has ended it. Rules read its key, origin and node; only output reads its text. */
export interface StopReason {
  readonly key: string;
  readonly origin:
    | 'user'
    /** A check or guard before a command, a gate, or a failed part of the run itself. */
    | 'check'
    /** Something has happened to another node, or to etcd. */
    | 'cluster'
    /** The state of the node whose step it is. */
    | 'node'
    | 'talosctl'
    | 'judge'
    | 'doctor'
    /** What an aborted run leaves behind. */
    | 'leftover';
  /** The name of the node that it is about. Null if that is the cluster, or unknown. */
  readonly node: string | null;
  readonly text: string;
}

export type KeyedReason = Omit<StopReason, 'origin'>;

/** A bare sentence, as from a check or an old journal, has only itself as its key. */
export const toReasons = (
  origin: StopReason['origin'],
  all: readonly (string | KeyedReason)[],
  node: string | null = null,
): readonly StopReason[] =>
  all.map((one) => (typeof one === 'string' ? { key: one, origin, node, text: one } : { ...one, origin }));

export const listReasonTexts = (all: readonly KeyedReason[]): readonly string[] => all.map(({ text }) => text);

export const joinReasons = (all: readonly KeyedReason[]): string => listReasonTexts(all).join('; ');

/** Leaves out those whose key an earlier list has. */
export const mergeReasons = (...lists: readonly (readonly StopReason[])[]): readonly StopReason[] =>
  lists.flatMap((list, at) => {
    const known = new Set(lists.slice(0, at).flatMap((earlier) => earlier.map(({ key }) => key)));
    return list.filter(({ key }) => !known.has(key));
  });

/** Differences that share a cause are one reason. */
export const toJudgeReasons = (differences: readonly Difference[]): readonly StopReason[] =>
  [...Map.groupBy(differences, (one) => one.cause ?? one).values()].flatMap((same) =>
    same.slice(0, 1).map(({ key, node }) => ({
      key: `${key} ${node}`,
      origin: 'judge' as const,
      node,
      text: formatDifferences(same).join('; '),
    })),
  );
