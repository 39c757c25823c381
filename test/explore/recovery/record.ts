import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import type { World } from '../../../source/simulator/cluster/world-state.ts';
import type { SimulatedEtcdData } from '../../../source/simulator/etcd/etcd-data.ts';
import { getNode } from './cluster.ts';
import type { Question } from './session.ts';
import type { ChangeKind, RecoveryStory } from './story.ts';

export interface Answer {
  readonly at: number;
  readonly question: Question;
  readonly typed: string;
}

/** One talos-tui, from its start to its end. */
export interface Attempt {
  readonly startedAt: number;
  /** It began after all faults and whims were over. */
  readonly isCalm: boolean;
  readonly sights: { readonly at: number; readonly lines: readonly string[] }[];
  readonly answers: Answer[];
  end?: {
    readonly at: number;
    /** The user `leaves` when a question warns of a second cluster. */
    readonly how: 'ends' | 'is killed' | 'is interrupted' | 'leaves' | 'hangs';
    readonly exitCode: number | null;
  };
}

export interface RecoveryRecord {
  readonly story: RecoveryStory;
  /** The time of the first command. */
  readonly startedAt: number;
  readonly attempts: readonly Attempt[];
  readonly notes: readonly { readonly at: number; readonly text: string }[];
  readonly wakeTimes: readonly number[];
  readonly actions: readonly RecordedAction[];
  readonly getWorld: (at?: number) => World;
  /** The commands that the audit log says were begun. */
  readonly audited: readonly { readonly at: number; readonly command: string }[];
  readonly backupRevision: number;
  readonly saved: readonly SimulatedEtcdData[];
}

/** Something that talos-tui did to the cluster. */
export interface Change {
  readonly kind: ChangeKind;
  readonly at: number;
  /** The name of the node that it changed. */
  readonly node: string;
  readonly action: RecordedAction;
  /** The answer that allowed it. No answer allows two changes, except one wipe of each node that it names. */
  readonly answer: Answer | undefined;
  /** When its command was sent, by the audit log. */
  readonly sentAt: number | undefined;
}

const commandPatternsByKind: Readonly<Record<ChangeKind, RegExp>> = {
  wipe: / reset /,
  restore: / bootstrap /,
  'restart kubelet': / service kubelet restart/,
  'remove member': / etcd remove-member /,
  'delete Node': /^DELETE /,
  defragment: / etcd defrag/,
  disarm: / etcd alarm disarm/,
  'hand over': / etcd forfeit-leadership/,
};

function findChangeKind(action: RecordedAction): ChangeKind | null {
  if ('descent' in action && action.descent === 'reset') return 'wipe';
  if ('bootstrapped' in action) return 'restore';
  if ('service' in action && action.service === 'kubelet') return 'restart kubelet';
  if ('removedMember' in action) return 'remove member';
  if ('nodeDeleted' in action) return 'delete Node';
  if ('defragmented' in action) return 'defragment';
  if ('clear' in action && action.clear === 'etcd-alarm') return 'disarm';
  return 'forfeit' in action ? 'hand over' : null;
}

function findChangedNode(action: RecordedAction, world: World): string {
  if (!('removedMember' in action)) return world.byName.get(action.node ?? '')?.hostname ?? '';
  const id = action.removedMember;
  return (
    world.nodes.find(({ node, staleMembers }) => [node.etcdMemberId, ...staleMembers].includes(id))?.hostname ?? ''
  );
}

const listWipedTogether = ({ question }: Answer): readonly string[] =>
  /Type \S+ to wipe etcd on ((?:[\w-]+, )+[\w-]+)/.exec(question.text)?.[1]?.split(', ') ?? [];

/** Any member can disarm all alarms, and a worker needs only a `y`. */
function isAnswerFor(answer: Answer, kind: ChangeKind, node: string): boolean {
  const { question, typed } = answer;
  const isNamed = typed === node || listWipedTogether(answer).includes(node);
  return question.kind === kind && typed === question.word && (isNamed || ['disarm', 'restart kubelet'].includes(kind));
}

export function listChanges({ actions, attempts, audited, getWorld, startedAt }: RecoveryRecord): readonly Change[] {
  const answers = attempts.flatMap((attempt) => attempt.answers).toSorted((a, b) => a.at - b.at);
  const usedOn = new Map<Answer, readonly string[]>();
  function isUnused(answer: Answer, node: string): boolean {
    const nodes = usedOn.get(answer);
    return !nodes || (listWipedTogether(answer).includes(node) && !nodes.includes(node));
  }
  return actions.flatMap((action) => {
    const { at } = action;
    const kind = findChangeKind(action);
    if (kind === null || at <= startedAt) return [];
    const node = findChangedNode(action, getWorld(at - 1));
    const answer = answers.findLast((one) => one.at <= at && isUnused(one, node) && isAnswerFor(one, kind, node));
    if (answer) usedOn.set(answer, [...(usedOn.get(answer) ?? []), node]);
    const sentAt = audited.findLast((one) => one.at <= at && commandPatternsByKind[kind].test(one.command))?.at;
    return { kind, at, node, action, answer, sentAt };
  });
}

/** Lists the cluster's states between these times, one for each change in it. */
export function listWorlds({ getWorld }: RecoveryRecord, from: number, to: number): readonly World[] {
  const times = getWorld(to).history.flatMap(({ at }) => (at > from ? [at] : []));
  return [...new Set([from, ...times, to])].map((at) => getWorld(at));
}

/**
 * Whether this was true during all of the change's last check, which follows the answer and any sleep. Nothing can see
 * what begins later.
 */
export function wasKnowable(record: RecoveryRecord, change: Change, isTrue: (world: World) => boolean): boolean {
  const { at, sentAt = at, answer } = change;
  const to = Math.min(sentAt, at - 1);
  const from = Math.max(answer?.at ?? to, ...record.wakeTimes.filter((time) => time <= sentAt));
  return listWorlds(record, Math.min(from, to), to).every(isTrue);
}

export const hasQuorum = ({ etcd }: World): boolean => etcd.leader !== null;

export function isListedInEtcd(world: World, name: string): boolean {
  const { node, etcdLost, staleMembers } = getNode(world, name);
  return node.role === 'controlplane' && (!etcdLost || staleMembers.length > 0);
}

/** Whether the cluster is as the user wanted it. */
export function isGoalReached({ recovery, node }: RecoveryStory, world: World): boolean {
  const state = getNode(world, node);
  switch (recovery) {
    case 'replace':
      return !isListedInEtcd(world, node) && state.nodeDeleted;
    case 'restore':
      return hasQuorum(world);
    case 'defragment':
      return state.defragmented;
    case 'defragment all':
      return world.nodes.every((one) => one.defragmented || one.node.role !== 'controlplane');
    case 'disarm':
      return !state.alarm;
    case 'remove member':
      return !isListedInEtcd(world, node);
    case 'hand over':
      return hasQuorum(world) && world.etcd.leader !== state.node.etcdMemberId;
  }
}
