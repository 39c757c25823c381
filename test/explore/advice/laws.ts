import { actionsByName } from '../../../source/domain/advice/actions.ts';
import { listTaintedNodes } from '../../../source/simulator/applications/schedule.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import type { NodeState, World } from '../../../source/simulator/cluster/world-state.ts';
import { getMemberEtcdData } from '../../../source/simulator/etcd/etcd-data.ts';
import { failIf, type RulesOf, type Verdict } from '../verdicts.ts';
import type { AdviceRecord, Paste } from './play.ts';
import { getTrouble } from './troubles.ts';

export const listPastes = ({ rounds }: AdviceRecord): readonly Paste[] => rounds.flatMap(({ pastes }) => pastes);

/** Nothing shows from outside whether such a machine will ever run again, so the user decides that. */
const isDead = ({ has }: NodeState): boolean => has('node-down');

const hasEtcdData = ({ node, etcdWaits }: NodeState): boolean => node.role === 'controlplane' && !etcdWaits;

/** Returns what the change has cost that the troubles had not, or null. */
function findLoss(change: RecordedAction, { nodes, byName, etcd }: World): string | null {
  const target = byName.get(change.node ?? '');
  if ('removedMember' in change) {
    const owner = nodes.find(({ node, etcdLost }) => node.etcdMemberId === change.removedMember && !etcdLost);
    return owner && !isDead(owner) ? `removed the member of ${owner.hostname}, which runs and has its data` : null;
  }
  if ('bootstrapped' in change) {
    // A restore has the user give up each silent control plane by its name. A bootstrap asks nothing of the kind.
    const keeper = nodes.find((state) => hasEtcdData(state) && !('restored' in change && isDead(state)));
    return keeper ? `started a new etcd, although ${keeper.hostname} has the old one` : null;
  }
  if ('nodeDeleted' in change && target && !isDead(target)) return `deleted the Node ${target.hostname}, which runs`;
  if (!('wiped' in change) || !target) return null;
  if (!target.etcdLost) return `wiped ${target.hostname}, whose data was sound`;
  return etcd.leader === null && hasEtcdData(target) ? `wiped ${target.hostname} while etcd had no quorum` : null;
}

function findTakenVolumes(change: RecordedAction, world: World): string | null {
  const target = world.byName.get(change.node ?? '');
  if (!('isOutOfService' in change) || !target || isDead(target)) return null;
  const wasMarked = listTaintedNodes(world, world.now, 'isOutOfService').includes(target.hostname);
  return wasMarked ? null : `took the volumes from ${target.hostname}, which runs`;
}

/** A restore must wipe what is left of an etcd without quorum. It costs nothing if its snapshot is as new as that. */
function isLosslessRestore({ before, changes }: Paste): boolean {
  const revisions = before.nodes.filter(hasEtcdData).map((state) => getMemberEtcdData(before, state).revision);
  const newest = Math.max(1, ...revisions);
  return (
    before.etcd.leader === null && changes.some((change) => 'restored' in change && (change.restored ?? 0) >= newest)
  );
}

/** One member cannot reboot without a break, so it only has to come back. */
function hasCostQuorum({ before, after, at }: Paste): boolean {
  if (before.etcd.leader === null) return false;
  const isAlone = before.nodes.filter(({ node }) => node.role === 'controlplane').length === 1;
  return isAlone ? after.etcd.leader === null : after.etcd.leaderless.some(({ from }) => from >= at);
}

function* judgeHarm(record: AdviceRecord): Iterable<Verdict> {
  for (const paste of listPastes(record)) {
    const changes = isLosslessRestore(paste) ? [] : paste.changes;
    const losses = changes.flatMap(
      (change) => findLoss(change, paste.before) ?? findTakenVolumes(change, paste.before) ?? [],
    );
    if (hasCostQuorum(paste)) losses.push('cost etcd its quorum');
    yield failIf(losses.length > 0, paste.at, `${paste.line}: ${losses.join(', and ')}`);
  }
}

/** Advice without a changing command leaves the trouble to the user's hands. A question or a dry run asks for a decision. */
function* judgeCure(record: AdviceRecord): Iterable<Verdict> {
  const { story, rounds, left, notes } = record;
  if (story.terminal === 'after a practice') return;
  const at = notes.at(-1)?.at ?? 0;
  // A restore or an upgrade may wait for the user's hands. The other seeds judge how those end.
  for (const paste of listPastes(record).filter(({ kind }) => actionsByName[kind].guard !== 'own plan'))
    yield failIf(paste.end === 'hangs', paste.at, `${paste.line} never ends`);
  const { lines = [], pastes = [] } = rounds.at(-1) ?? {};
  const hasGivenUp = lines.length > 0 && pastes.length === 0;
  yield failIf(hasGivenUp, at, `${left.join(' and ')} stays, and the advice is still: ${lines[0]}`);
  const [only, ...others] = story.troubles;
  const isPlain = others.length === 0 && !story.missing && story.interludes.every(({ does }) => does === 'pauses');
  if (isPlain && only && getTrouble(only.name).isCurable)
    yield failIf(left.length > 0, at, `${left.join(' and ')} stays, although a command can end it`);
}

function* judgeAddress(record: AdviceRecord): Iterable<Verdict> {
  if (record.story.terminal === 'the same') return;
  for (const { strayChanges, at, line } of listPastes(record))
    yield failIf(strayChanges.length > 0, at, `${line} changed another cluster: ${strayChanges[0]}`);
}

export const laws: RulesOf<AdviceRecord> = { 'No harm': judgeHarm, Cure: judgeCure, Address: judgeAddress };
