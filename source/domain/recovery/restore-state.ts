import { minuteMs } from '../base/duration.ts';
import { type EtcdSummary, getFreshEtcdStatus } from '../cluster/etcd/etcd.ts';
import type { DatedSnapshot } from '../cluster/etcd/snapshot-order.ts';
import type { VolumeStatus } from '../cluster/nodes/disks.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { PendingConfiguration } from '../preflight/pending.ts';
import type { ConfirmedWipes } from './confirmed-wipes.ts';
import type { RestoreCommandHistory } from './restore-history.ts';

/** A restore reads these from each control plane. A field is null if it could not be read. */
export interface ControlPlaneDetails {
  /** True if the node has the deprecated machine type `init`. */
  readonly isInit: boolean | null;
  readonly volumes: readonly VolumeStatus[] | null;
  /** The image that etcd is configured to run. */
  readonly etcdImage: string | null;
  /** This says whether the etcd image has been pulled. It is read only while etcd is preparing. */
  readonly hasImage: boolean | null;
  /** Its etcd is preparing, although its folder has a member's data. */
  readonly hasKeptData?: boolean;
  /** This line of the etcd log explains the crash. It is read only while etcd is crashing. */
  readonly crashLine: string | null;
  /** This shows whether the node boots with another configuration. It is read only if a wipe may follow. */
  readonly configuration: PendingConfiguration;
}

/** This is everything that a restore knows about the cluster at one moment. */
export interface RestoreObservation {
  readonly now: number;
  readonly nodes: readonly NodeRecord[];
  readonly etcd: Pick<EtcdSummary, 'quorum'>;
  /** True if there is evidence that machines are missing from the node list. */
  readonly isListIncomplete: boolean;
  /** The keys are node addresses. */
  readonly details: ReadonlyMap<string, ControlPlaneDetails>;
  readonly orders: RestoreCommandHistory;
  /** The snapshot that the user named. `nodes` lists the names of the nodes in it, if they are known. */
  readonly snapshot: {
    readonly isCopy: boolean;
    readonly revision: number | null;
    readonly nodes: readonly string[];
  };
  /** The pre-wipe snapshot with the highest revision, or null if there is none. */
  readonly newestSaved: DatedSnapshot | null;
}

/** Only the user can assess these risks. The values are stored on disk. */
export const restoreRisks = ['unseen members', 'corrupt', 'crashes', 'foreign', 'no checksum'] as const;
export type RestoreRisk = (typeof restoreRisks)[number];

/** The user's decisions are stored so that a resumed restore does not ask again. */
export interface RestoreAnswers {
  /** The addresses of the control planes that are permanently lost. */
  readonly lost: readonly string[];
  readonly accepted: readonly RestoreRisk[];
  /** The user's choice of data, or null until asked. `takesSaved` prefers the data saved at `revision` to the snapshot. */
  readonly choice: { readonly revision: number; readonly takesSaved: boolean } | null;
}

export const emptyRestoreAnswers: RestoreAnswers = { lost: [], accepted: [], choice: null };

/** This says why a control plane is missing from the restored etcd. */
export type JoinProblem = 'old data' | 'gave up' | 'late';

/** This records what the restore has done, apart from the commands in the audit log. */
export interface RestoreProgress extends RestoreAnswers {
  /** This says, by address, whether a control plane's data was saved. There is no entry until that is tried. */
  readonly saved: ReadonlyMap<string, boolean>;
  /** This holds, by address, the raft index of the saved data. A corrupt etcd with a leader has none, as it moves on. */
  readonly savedIndexes: ReadonlyMap<string, number>;
  /** This lists, by address, what else a wipe deletes. An entry is null if the read failed. */
  readonly measured: ReadonlyMap<string, readonly string[] | null>;
  readonly confirmedWipes: ConfirmedWipes | null;
  /** The user accepts a Talos that is newer than our tests. This is not stored, so it holds for one session. */
  readonly acceptsUntestedTalos: boolean;
  /** True once a restore command has started etcd, even if talosctl reported an error. */
  readonly isRestored: boolean;
  /** These problems have already been reported to the user. */
  readonly reportedProblems: readonly { readonly address: string; readonly problem: JoinProblem }[];
  /** This holds the current progress key and the time when it last changed. */
  readonly unchanged: { readonly key: string; readonly since: number } | null;
}

export const createRestoreProgress = (
  answers: RestoreAnswers = emptyRestoreAnswers,
  acceptsUntestedTalos = false,
): RestoreProgress => ({
  ...answers,
  acceptsUntestedTalos,
  saved: new Map(),
  savedIndexes: new Map(),
  measured: new Map(),
  confirmedWipes: null,
  isRestored: false,
  reportedProblems: [],
  unchanged: null,
});

/** `leader` waits for the restored etcd to elect a leader. `order` waits for etcd to start after the restore command. */
export type RestoreWaitReason = 'restart' | 'start' | 'clock' | 'image' | 'status' | 'order' | 'leader' | 'join';

/** `unread` means that a value needed for a check could not be read. */
export type RestoreBlocker = 'init' | 'container' | 'healthy' | 'pull failed' | 'hangs' | 'unread' | 'untested';

type SingleNodeStep<Kind> = { readonly kind: Kind; readonly controlPlane: NodeRecord };
type MultiNodeStep<Kind> = { readonly kind: Kind; readonly controlPlanes: readonly NodeRecord[] };

export type RestoreOutcome =
  | { readonly kind: 'has quorum' }
  /** The old etcd came back after `planes` were wiped. `missing` lists the ones that have not rejoined. */
  | (MultiNodeStep<'quorum returned'> & { readonly missing: readonly NodeRecord[] })
  /** No control plane responds. */
  | { readonly kind: 'unreachable' }
  | (MultiNodeStep<'blocked'> & { readonly blocker: RestoreBlocker })
  /** Nothing has changed for as long as this wait may last. */
  | (MultiNodeStep<'stalled'> & { readonly what: RestoreWaitReason })
  /** The restored etcd has lost its leader. */
  | MultiNodeStep<'leaderless'>
  /** `planes` lists the control planes that were given up. */
  | MultiNodeStep<'finished'>;

export type RestoreQuestion =
  | SingleNodeStep<'give up'>
  | (MultiNodeStep<'accept'> & { readonly risk: RestoreRisk })
  | { readonly kind: 'choose'; readonly saved: DatedSnapshot };

export interface WipeStep extends SingleNodeStep<'wipe'> {
  /** These control planes are still to be wiped, starting with `plane`. */
  readonly controlPlanes: readonly NodeRecord[];
  /** If true, the corrupt etcd still has a leader, so a wiped machine would rejoin it. */
  readonly hasLeader: boolean;
}

export type RestoreStep =
  | RestoreOutcome
  | RestoreQuestion
  | (MultiNodeStep<'wait'> & { readonly what: RestoreWaitReason })
  /** `canAsk` is false if etcd is not running on the node, so only its database file can be copied. */
  | (SingleNodeStep<'save'> & { readonly canAsk: boolean })
  /** This step finds out what else a wipe would delete. */
  | MultiNodeStep<'measure'>
  | WipeStep
  /** If `saved` is set, it is restored instead of the user's snapshot. */
  | (SingleNodeStep<'recover'> & { readonly saved: DatedSnapshot | null })
  | (SingleNodeStep<'advise'> & { readonly problem: JoinProblem })
  /** `left` counts the kubelets that still need a restart, including this one. */
  | (SingleNodeStep<'restart kubelet'> & { readonly left: number });

const outcomeKinds: readonly RestoreStep['kind'][] = [
  'has quorum',
  'quorum returned',
  'unreachable',
  'blocked',
  'stalled',
  'leaderless',
  'finished',
] satisfies RestoreOutcome['kind'][];

export const isRestoreOutcome = (step: RestoreStep): step is RestoreOutcome => outcomeKinds.includes(step.kind);

/** Records that the user agreed to continue. `takesSaved` is the answer to a `choose` question. */
export function withAnswer(memory: RestoreProgress, question: RestoreQuestion, takesSaved = false): RestoreProgress {
  switch (question.kind) {
    case 'give up':
      return { ...memory, lost: [...memory.lost, question.controlPlane.address] };
    case 'accept':
      return { ...memory, accepted: [...memory.accepted, question.risk] };
    case 'choose':
      return { ...memory, choice: { revision: question.saved.revision, takesSaved } };
  }
}

/** Records an attempt to save this control plane's data. `node` must have been read before that attempt. */
export function withSaveResult(memory: RestoreProgress, node: NodeRecord, isSaved: boolean): RestoreProgress {
  const status = getFreshEtcdStatus(node);
  const savedIndexes = new Map(memory.savedIndexes);
  if (isSaved && status?.leaderId === null) savedIndexes.set(node.address, status.raftAppliedIndex);
  else savedIndexes.delete(node.address);
  return { ...memory, saved: new Map(memory.saved).set(node.address, isSaved), savedIndexes };
}

export const restoreTimeoutsMs = {
  /** An etcd that reports nothing for this long is broken. */
  broken: minuteMs,
  /** A control plane that is still waiting after this long has lost the restore command in a restart. */
  order: 2 * minuteMs,
  /** Members usually join within this time. */
  join: 5 * minuteMs,
  /** A wiped machine is expected back within this time. */
  restart: 15 * minuteMs,
  /** A restored etcd may still be starting for this long. */
  settle: 30 * minuteMs,
  /** A restore may be continued for this long, e.g. the next morning. */
  resume: 24 * 60 * minuteMs,
} as const;

/** A wait ends once nothing has changed for this long. Most have a shorter limit that leads to another step. */
export const stallTimeoutsMs: Readonly<Record<RestoreWaitReason, number>> = {
  restart: 20 * minuteMs,
  start: 5 * minuteMs,
  clock: 10 * minuteMs,
  // Talos gives up a pull after 20 minutes, and only then says why.
  image: 25 * minuteMs,
  status: 5 * minuteMs,
  order: 5 * minuteMs,
  leader: 10 * minuteMs,
  // Before Talos 1.15, a control plane says only after 30 minutes that it has given up.
  join: 60 * minuteMs,
};

export const getMsSinceProgress = ({ now }: RestoreObservation, { unchanged }: RestoreProgress): number =>
  now - (unchanged?.since ?? now);
