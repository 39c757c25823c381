import type { RunState } from '../../../source/domain/run/types.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import type { NodeTruth, Truth } from '../cluster.ts';
import type { LeaseState } from './lease-store.ts';
import type { RivalStory, Wish } from './story.ts';

/** alice begins, and bob is the second user. */
export type UserName = 'alice' | 'bob';

/** A talosctl that changes a node. */
export interface Call {
  readonly by: UserName;
  readonly verb: 'upgrade' | 'reboot' | 'rollback' | 'reset' | 'defrag';
  readonly address: string;
  readonly args: readonly string[];
  readonly at: number;
  readonly endedAt: number;
}

/** A write to Kubernetes, other than to the Lease. */
export interface NodeWrite {
  readonly at: number;
  readonly by: UserName;
  readonly does: 'cordons' | 'uncordons' | 'changes';
  /** A node's name, or the path of any other change. */
  readonly subject: string;
}

/** One start of talos-tui. */
export interface Session {
  readonly by: UserName;
  readonly wish: Wish;
  readonly args: readonly string[];
  readonly at: number;
  /** The lines that were new at each look. */
  readonly looks: { readonly at: number; readonly lines: readonly string[] }[];
  /** `page` is what the user had in front of them. */
  readonly answers: { readonly at: number; readonly word: string; readonly page: readonly string[] }[];
  endedAt: number;
  /** Null unless it has exited by itself. */
  exitCode: number | null;
  isKilled: boolean;
}

export interface JournalResult {
  readonly by: UserName;
  readonly name: string;
  /** Null if it cannot be read. */
  readonly state: RunState | null;
  readonly hasReport: boolean;
}

export interface RivalRecord {
  readonly story: RivalStory;
  readonly sessions: readonly Session[];
  readonly calls: readonly Call[];
  readonly writes: readonly NodeWrite[];
  readonly leases: readonly LeaseState[];
  readonly actions: readonly RecordedAction[];
  readonly journals: readonly JournalResult[];
  readonly rivalAt: number;
  readonly end: Truth;
  readonly getTruth: (at: number) => Truth;
}

export const getNode = ({ getTruth }: RivalRecord, at: number, nameOrAddress: string): NodeTruth =>
  getTruth(at).nodes.find(({ name, address }) => name === nameOrAddress || address === nameOrAddress) as NodeTruth;

export const isOneComputer = ({ rival }: RivalStory): boolean =>
  rival.by === 'talos-tui' && rival.computer === 'the same computer';

/** Users of one computer share their runs, so one may finish what the other has begun. */
export const isSameComputer = ({ story }: Pick<RivalRecord, 'story'>, one: string, other: string): boolean =>
  one === other || isOneComputer(story);

export const hasKubernetes = ({ rival }: RivalStory, user: UserName): boolean =>
  user === 'alice' || (rival.by === 'talos-tui' && rival.computer !== 'another computer without Kubernetes');

/** The user who holds the Lease at this time. */
export function findHolder({ leases }: RivalRecord, at: number): string | null {
  const lease = leases.findLast((one) => one.at <= at);
  return lease && lease.until > at ? lease.by : null;
}

export const getText = ({ looks }: Session): string => looks.flatMap(({ lines }) => lines).join('\n');

export const hasTakenOver = ({ sessions }: RivalRecord, user: string, until: number): boolean =>
  sessions.some(
    ({ by, answers }) => by === user && answers.some(({ word, at }) => word === 'take over' && at <= until),
  );
