import { type Difference, formatDifferences, groupByCause } from '../../comparison/findings.ts';

/** One thing that holds a run up, or has ended it. Rules read its key, origin and node; only output reads its text. */
export interface StopReason {
  /** It stays the same when the text changes. Null if no rule needs to recognise this reason. */
  readonly key: string | null;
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

/** A reason whose origin is still to be named. */
export type BareReason = Omit<StopReason, 'origin'>;

export interface KeyedReason extends BareReason {
  readonly key: string;
}

/** That reason explains the node's condition. Its other reasons are only what was seen of it. */
export const conditionKey = 'condition';

export const toReasons = (origin: StopReason['origin'], all: readonly BareReason[]): readonly StopReason[] =>
  all.map((reason) => ({ ...reason, origin }));

/** For sentences that are only shown. No rule can tell them apart. */
export const toUnkeyedReasons = (
  origin: StopReason['origin'],
  texts: readonly string[],
  node: string | null = null,
): readonly StopReason[] => texts.map((text) => ({ key: null, origin, node, text }));

export const listReasonTexts = (all: readonly BareReason[]): readonly string[] => all.map(({ text }) => text);

export const joinReasons = (all: readonly BareReason[]): string => listReasonTexts(all).join('; ');

/** Leaves out what an earlier list has already said. */
export const mergeReasons = (...lists: readonly (readonly StopReason[])[]): readonly StopReason[] =>
  lists.flatMap((list, index) => {
    const earlier = lists.slice(0, index).flat();
    const keys = new Set(earlier.map(({ key }) => key));
    const texts = new Set(listReasonTexts(earlier));
    return list.filter(({ key, text }) => (key === null ? !texts.has(text) : !keys.has(key)));
  });

export const getDifferenceKey = ({ key, node }: Difference): string => `${key} ${node}`;

/** Differences that share a cause are one reason. */
export const toJudgeReasons = (differences: readonly Difference[]): readonly StopReason[] =>
  groupByCause(differences).flatMap((same) =>
    same.slice(0, 1).map((first) => ({
      key: getDifferenceKey(first),
      origin: 'judge' as const,
      node: first.node,
      text: formatDifferences(same).join('; '),
    })),
  );
