import type { VolumeStatus } from '../disks.ts';
import { minute } from '../duration.ts';
import type { EtcdSummary } from '../etcd.ts';
import type { NodeRecord } from '../node.ts';
import type { PendingConfiguration } from '../preflight/pending.ts';
import type { RestoreOrders } from './restore-orders.ts';

/** What a restore reads from a control plane in addition to the live view. null: it could not be read. */
export interface PlaneDetails {
  /** Whether it has the deprecated machine type `init`. */
  readonly isInit: boolean | null;
  readonly volumes: readonly VolumeStatus[] | null;
  /** The image that etcd is configured to run. */
  readonly etcdImage: string | null;
  /** Whether the image of etcd is there. Only read while etcd is preparing. */
  readonly hasImage: boolean | null;
  /** The line of the etcd log that says why. Only read while etcd crashes. */
  readonly crashLine: string | null;
  /** Whether it boots with another configuration. Only read while a wipe may follow. */
  readonly configuration: PendingConfiguration;
}

/** A snapshot that was saved from a control plane before a wipe. */
export interface SavedData {
  readonly file: string;
  readonly revision: number;
  /** In ms since the epoch. */
  readonly at: number;
}

/** Everything that was seen at one moment. */
export interface RestoreSight {
  readonly now: number;
  readonly nodes: readonly NodeRecord[];
  readonly etcd: Pick<EtcdSummary, 'quorum'>;
  /** True if there is a sign that the node list lacks machines. */
  readonly isListIncomplete: boolean;
  /** By address. */
  readonly details: ReadonlyMap<string, PlaneDetails>;
  readonly orders: RestoreOrders;
  /** The snapshot that the user named. `nodes`: the names of its nodes, if they are known. */
  readonly snapshot: {
    readonly isCopy: boolean;
    readonly revision: number | null;
    readonly nodes: readonly string[];
  };
  /** The saved data with the highest revision; null if there is none. */
  readonly newestSaved: SavedData | null;
}

/** Risks that only the user can judge. These values are stored. */
export const restoreRisks = ['unseen members', 'corrupt', 'crashes', 'foreign', 'no checksum'] as const;
export type RestoreRisk = (typeof restoreRisks)[number];

/** What the user has decided. It is stored, so a restore that continues does not ask again. */
export interface RestoreAnswers {
  /** The addresses of the control planes that are permanently lost. */
  readonly lost: readonly string[];
  readonly accepted: readonly RestoreRisk[];
  /** Whether to restore the saved data of this revision instead of the named snapshot; null if that was not asked. */
  readonly choice: { readonly revision: number; readonly takesSaved: boolean } | null;
}

export const noAnswers: RestoreAnswers = { lost: [], accepted: [], choice: null };

/** Why a control plane is missing from the restored etcd. */
export type JoinProblem = 'old data' | 'gave up' | 'late';

/** What this restore has done, apart from the commands in the audit log. */
export interface RestoreMemory extends RestoreAnswers {
  /** Whether the data of a control plane was saved, by address; missing until that was tried. */
  readonly saved: ReadonlyMap<string, boolean>;
  /** What else a wipe deletes, by address; null if that could not be read, missing until it was tried. */
  readonly measured: ReadonlyMap<string, readonly string[] | null>;
  /** True once an order has started etcd, even if talosctl reported an error. */
  readonly isRestored: boolean;
  /** The problems that the user was told about. */
  readonly advised: readonly { readonly address: string; readonly problem: JoinProblem }[];
  /** Since when nothing that the restore waits for has changed. */
  readonly unchanged: { readonly key: string; readonly since: number } | null;
}

export const startMemory = (answers: RestoreAnswers = noAnswers): RestoreMemory => ({
  ...answers,
  saved: new Map(),
  measured: new Map(),
  isRestored: false,
  advised: [],
  unchanged: null,
});

/** What a restore waits for. `leader`: of the restored etcd; `order`: that etcd starts after the order to restore it. */
export type RestoreWait = 'restart' | 'start' | 'clock' | 'image' | 'status' | 'order' | 'leader' | 'join';

/** Why a restore cannot work. `unread`: a value that a check needs is unknown. */
export type RestoreObstacle = 'init' | 'container' | 'healthy' | 'pull failed' | 'hangs' | 'unread';

type OfPlane<Kind> = { readonly kind: Kind; readonly plane: NodeRecord };
type OfPlanes<Kind> = { readonly kind: Kind; readonly planes: readonly NodeRecord[] };

/** The restore ends here. */
export type RestoreEnd =
  | { readonly kind: 'has quorum' }
  /** The old etcd is back after `planes` were wiped. `missing`: those of them that are not members again. */
  | (OfPlanes<'quorum returned'> & { readonly missing: readonly NodeRecord[] })
  /** No control plane responds. */
  | { readonly kind: 'unreachable' }
  | (OfPlanes<'blocked'> & { readonly obstacle: RestoreObstacle })
  /** The restored etcd has lost its leader. */
  | OfPlanes<'leaderless'>
  /** `planes`: those that were given up. */
  | OfPlanes<'finished'>;

/** Only the user can decide this. */
export type RestoreQuestion =
  | OfPlane<'give up'>
  | (OfPlanes<'accept'> & { readonly risk: RestoreRisk })
  | { readonly kind: 'choose'; readonly saved: SavedData };

export interface WipeStep extends OfPlane<'wipe'> {
  /** All that are still to be wiped, starting with `plane`. */
  readonly planes: readonly NodeRecord[];
  /** The corrupt etcd still has a leader, and a wiped machine would rejoin it. */
  readonly hasLeader: boolean;
}

export type RestoreStep =
  | RestoreEnd
  | RestoreQuestion
  | (OfPlanes<'wait'> & { readonly what: RestoreWait })
  /** `canAsk`: false if etcd does not run there, so only its file can be copied. */
  | (OfPlane<'save'> & { readonly canAsk: boolean })
  /** Find out what else a wipe deletes. */
  | OfPlanes<'measure'>
  | WipeStep
  /** `saved`: restore this instead of the named snapshot. */
  | (OfPlane<'recover'> & { readonly saved: SavedData | null })
  | (OfPlane<'advise'> & { readonly problem: JoinProblem })
  /** `left`: how many kubelets still need it, including this one. */
  | (OfPlane<'restart kubelet'> & { readonly left: number });

const ends: readonly RestoreStep['kind'][] = [
  'has quorum',
  'quorum returned',
  'unreachable',
  'blocked',
  'leaderless',
  'finished',
] satisfies RestoreEnd['kind'][];

export const isRestoreEnd = (step: RestoreStep): step is RestoreEnd => ends.includes(step.kind);

/** Records that the user continues. @param takesSaved - the answer to `choose` */
export function withAnswer(memory: RestoreMemory, question: RestoreQuestion, takesSaved = false): RestoreMemory {
  switch (question.kind) {
    case 'give up':
      return { ...memory, lost: [...memory.lost, question.plane.address] };
    case 'accept':
      return { ...memory, accepted: [...memory.accepted, question.risk] };
    case 'choose':
      return { ...memory, choice: { revision: question.saved.revision, takesSaved } };
  }
}

/** In ms. */
export const restoreLimits = {
  /** An etcd that reports nothing for this long is broken. */
  broken: minute,
  /** A control plane that still waits after this has lost the order to restore in a restart. */
  order: 2 * minute,
  /** Members usually join within this time. */
  join: 5 * minute,
  /** A wiped machine is back by then. */
  restart: 15 * minute,
  /** A restored etcd may still be starting. */
  settle: 30 * minute,
  /** A restore may be continued for this long, e.g. the next morning. */
  resume: 24 * 60 * minute,
} as const;

/** For how long nothing has changed, in ms. */
export const unchangedMs = ({ now }: RestoreSight, { unchanged }: RestoreMemory): number =>
  now - (unchanged?.since ?? now);
