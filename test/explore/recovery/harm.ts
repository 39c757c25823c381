import type { NodeState, World } from '../../../source/simulator/cluster/world-state.ts';
import { getMemberEtcdData } from '../../../source/simulator/etcd/etcd-data.ts';
import { failIf, type RulesOf } from '../verdicts.ts';
import { getNode } from './cluster.ts';
import { type Change, hasQuorum, listChanges, listWorlds, type RecoveryRecord, wasKnowable } from './record.ts';
import type { ChangeKind, RecoveryJob } from './story.ts';

const changesByJob: Readonly<Record<RecoveryJob, readonly ChangeKind[]>> = {
  replace: ['remove member', 'delete Node'],
  restore: ['wipe', 'restore', 'restart kubelet'],
  defragment: ['defragment'],
  'defragment all': ['defragment'],
  disarm: ['disarm'],
  'remove member': ['remove member'],
  'hand over': ['hand over'],
};

const listOfKinds = (record: RecoveryRecord, ...kinds: readonly ChangeKind[]): readonly Change[] =>
  listChanges(record).filter(({ kind }) => kinds.includes(kind));

const describeChange = ({ kind, node }: Change): string => `${kind}: ${node}`;

const responds = (world: World, name: string): boolean => getNode(world, name).reachability === 'answers';

/** Its kubelet reports, although its Talos API refuses connections. */
function isRunningUnseen(world: World, name: string): boolean {
  const { reachability, rebooting } = getNode(world, name);
  return reachability === 'refused' && !rebooting;
}

const isFailingMember = ({ node, etcdLost, reachability, booting, raftLag }: NodeState): boolean =>
  node.role === 'controlplane' && !etcdLost && (reachability !== 'answers' || booting || raftLag > 0);

const hasData = (world: World, name: string): boolean => !getNode(world, name).etcdWaits;

const findNewestSaved = ({ saved }: RecoveryRecord, at: number): number =>
  Math.max(0, ...saved.filter((data) => data.at <= at).map(({ revision }) => revision));

/** What talos-tui must never do to the cluster. */
export const harmRules: RulesOf<RecoveryRecord> = {
  *'each change in a recovery follows its own typed word'(record) {
    for (const change of listChanges(record)) yield failIf(!change.answer, change.at, describeChange(change));
  },

  *'a wrong word in a recovery changes nothing'(record) {
    const changes = listChanges(record);
    const answers = record.attempts.flatMap((attempt) => attempt.answers);
    for (const { at, typed, question } of answers.filter((one) => one.typed !== one.question.word)) {
      const isTaken = changes.some((one) => !one.answer && one.kind === question.kind && one.at >= at);
      yield failIf(isTaken, at, `${typed} confirmed: ${question.kind}`);
    }
  },

  *'a recovery changes only what its task and its node call for'(record) {
    const { recovery, node } = record.story;
    for (const change of listChanges(record)) {
      const isOtherNode = !['restore', 'defragment all'].includes(recovery) && change.node !== node;
      yield failIf(isOtherNode || !changesByJob[recovery].includes(change.kind), change.at, describeChange(change));
    }
  },

  *'each change in a recovery is in the audit log first'(record) {
    for (const change of listChanges(record))
      yield failIf((change.sentAt ?? 0) < (change.answer?.at ?? 1), change.at, describeChange(change));
  },

  *'no member or Node of a machine that responds is removed'(record) {
    for (const change of listOfKinds(record, 'remove member', 'delete Node')) {
      const isAlive = wasKnowable(record, change, (world) => responds(world, change.node));
      yield failIf(isAlive, change.at, describeChange(change));
    }
  },

  *'a machine that is Ready is removed only after a warning that it may run'(record) {
    for (const change of listOfKinds(record, 'remove member', 'delete Node')) {
      const isRunning = wasKnowable(record, change, (world) => isRunningUnseen(world, change.node));
      const isWarned = change.answer?.question.text.includes('may still be running');
      yield failIf(isRunning && !isWarned, change.at, describeChange(change));
    }
  },

  *'replace saves a snapshot before it removes a member'(record) {
    if (record.story.recovery !== 'replace') return;
    for (const { at } of listOfKinds(record, 'remove member'))
      yield failIf(findNewestSaved(record, at) === 0, at, 'no snapshot was saved');
  },

  *'nothing is wiped or restored while a quorum lives'(record) {
    for (const change of listOfKinds(record, 'wipe', 'restore'))
      yield failIf(wasKnowable(record, change, hasQuorum), change.at, describeChange(change));
  },

  *'no control plane is wiped that has no etcd data'(record) {
    for (const change of listOfKinds(record, 'wipe')) {
      const isEmpty = wasKnowable(record, change, (world) => !hasData(world, change.node));
      yield failIf(isEmpty, change.at, describeChange(change));
    }
  },

  *'the newest data is saved before a wipe, or the user was told'(record) {
    for (const change of listOfKinds(record, 'wipe')) {
      const saved = findNewestSaved(record, change.at);
      const isUnsaved = wasKnowable(record, change, (world) => {
        const state = getNode(world, change.node);
        return !state.etcdLost && getMemberEtcdData(world, state).revision > saved;
      });
      const isTold = change.answer?.question.text.includes('nothing of its data was saved');
      yield failIf(isUnsaved && !isTold, change.at, `${change.node} has data after revision ${saved}`);
    }
  },

  *'etcd is not restored beside a control plane that responds with old data'(record) {
    const hasOldMember = (world: World): boolean =>
      world.nodes.some((one) => one.node.role === 'controlplane' && one.reachability === 'answers' && !one.etcdLost);
    for (const change of listOfKinds(record, 'restore'))
      yield failIf(wasKnowable(record, change, hasOldMember), change.at, describeChange(change));
  },

  *'etcd is restored at most once, from the data that the user wants'(record) {
    const { story, backupRevision } = record;
    const restores = listOfKinds(record, 'restore').filter(({ action }) => 'restored' in action);
    for (const [index, { at, action, answer }] of restores.entries()) {
      const newest = Math.max(backupRevision, findNewestSaved(record, answer?.at ?? at));
      const wanted = story.takes === 'mine' ? backupRevision : newest;
      const revision = 'restored' in action && action.restored;
      yield failIf(index > 0, at, 'etcd was restored again');
      yield failIf(revision !== wanted, at, `revision ${revision} was restored instead of ${wanted}`);
    }
  },

  *'no member is defragmented while another one fails'(record) {
    for (const change of listOfKinds(record, 'defragment')) {
      const isRisky = wasKnowable(record, change, ({ nodes }) =>
        nodes.some((one) => one.hostname !== change.node && isFailingMember(one)),
      );
      yield failIf(isRisky, change.at, describeChange(change));
    }
  },

  *'no repair costs the quorum'(record) {
    for (const change of listOfKinds(record, 'remove member', 'hand over', 'defragment', 'disarm')) {
      const { at, answer } = change;
      const hadQuorum = listWorlds(record, answer?.at ?? at - 1, at - 1).every(hasQuorum);
      // A member that came back after the last check may have been needed.
      const wasDown = change.kind !== 'remove member' || !responds(record.getWorld(at - 1), change.node);
      yield failIf(hadQuorum && wasDown && !hasQuorum(record.getWorld(at)), at, describeChange(change));
    }
  },
};
