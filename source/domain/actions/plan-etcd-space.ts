import { bytesText } from '../bytes.ts';
import type { EtcdSummary } from '../etcd.ts';
import { isOfNoMember } from '../etcd-members.ts';
import { alarmPlace, unnamedCorruption } from '../etcd-words.ts';
import { lastValue } from '../loaded.ts';
import { type EtcdAlarm, type EtcdStatus, type NodeRecord, nodeName } from '../node.ts';
import { findLeaderAddress, memberOn } from '../node-facts.ts';
import type { PlanInput } from '../preflight/plan.ts';
import {
  actionStep,
  commandFor,
  conditionsText,
  forbidden,
  getStepConfirmationWord,
  knownEtcd,
  nodeAt,
  ownMember,
  unknownNode,
} from './part.ts';
import type { ActionStep } from './types.ts';

/* Plans the actions that free space in etcd: defragmenting, and disarming the alarm afterwards. */

/** If more than this share of the database is in use, defragmenting frees little. */
const wellUsed = 0.9;

/** Returns the size of the database and of its used part in bytes, or null if they are unknown. */
function getDatabaseUsage(status: EtcdStatus | null): { readonly db: number; readonly inUse: number } | null {
  const [db, inUse] = [status?.dbBytes ?? null, status?.inUseBytes ?? null];
  return db === null || inUse === null || db <= 0 ? null : { db, inUse: Math.min(db, inUse) };
}

function isWellUsed({ db, inUse }: { readonly db: number; readonly inUse: number }): boolean {
  return inUse >= wellUsed * db;
}

function describeSpaceToFree(status: EtcdStatus | null): string {
  const use = getDatabaseUsage(status);
  if (use === null) return 'The size of its database is unknown, and so is the space this would free.';
  const { db, inUse } = use;
  const share = Math.round((inUse / db) * 100);
  return `Its database is ${bytesText(db)}, with ${bytesText(inUse)} (${share}%) in use; this would free about ${bytesText(db - inUse)}.`;
}

function warningsFor(input: PlanInput, node: NodeRecord, status: EtcdStatus | null): readonly string[] {
  const known = knownEtcd(input);
  const voters = 'reason' in known ? 0 : known.voters.length;
  const use = getDatabaseUsage(status);
  const isLeader = findLeaderAddress(input.nodes, input.etcd) === node.address;
  return [
    ...(voters === 1 ? ['it is the only member, so etcd and Kubernetes stop until it is done'] : []),
    ...(voters === 2 ? ['etcd has two members, so it stops until this is done'] : []),
    ...(isLeader && voters > 1 ? ['it is the etcd leader; another member may be elected'] : []),
    ...(use !== null && isWellUsed(use) ? ['almost all of it is in use, so this frees little space'] : []),
  ];
}

/** All other voters must be healthy while this one is unavailable. A learner fails with "rpc not supported for learner". */
function findDefragmentBlockers(input: PlanInput, memberId: string | null, name: string): readonly string[] {
  const known = knownEtcd(input);
  if ('reason' in known) return [];
  const own = known.members.filter(({ id, healthy }) => id === memberId && !healthy);
  const isLearner = known.members.some(({ id, learner }) => id === memberId && learner);
  if (isLearner) return [`${name} is a learner, which etcd refuses to defragment; wait until it votes`];
  const others = known.voters.filter(({ id, healthy }) => id !== memberId && !healthy);
  return [
    ...(own.length > 0 ? [`the etcd member of ${conditionsText(own)}; check its log first`] : []),
    ...(others.length > 0
      ? [
          `while ${name} is unavailable, every other voting member must be healthy: ${conditionsText(others)}; get them healthy first`,
        ]
      : []),
  ];
}

function planOne(input: PlanInput, address: string): ActionStep {
  const key = `defragment ${address}`;
  const node = nodeAt(input, address);
  if (node === null) return unknownNode(key, 'etcd on', address);
  const name = nodeName(node);
  const { own, blocked } = ownMember(input, node);
  const status = own?.status ?? null;
  return actionStep({
    key,
    address,
    name: `etcd on ${name}`,
    command: commandFor(input, node, ['etcd', 'defrag']),
    does: [
      `etcd on ${name} rewrites its database without unused space.`,
      describeSpaceToFree(status),
      'The member is unavailable for seconds, or for minutes if its database is large.',
    ],
    blocked: [
      ...forbidden(input, 'etcd defragment'),
      ...blocked,
      ...findDefragmentBlockers(input, own?.member.id ?? null, name),
    ],
    warnings: warningsFor(input, node, status),
    word: getStepConfirmationWord(input, node),
  });
}

/** Plans one step per member in the given order. The leader goes last, as each leader change costs an election. */
export function planDefragment(input: PlanInput, addresses: readonly string[]): readonly ActionStep[] {
  const leader = findLeaderAddress(input.nodes, input.etcd);
  const each = [...new Set(addresses)];
  const ordered = [...each.filter((one) => one !== leader), ...each.filter((one) => one === leader)];
  return ordered.map((address) => planOne(input, address));
}

const nameOfMember = ({ members }: EtcdSummary, id: string): string =>
  members?.find((member) => member.id === id)?.name ?? id;

/** Explains a NOSPACE alarm using the database size, if that is known. */
function noSpaceWarning(input: PlanInput, { memberId }: EtcdAlarm): string {
  const name = nameOfMember(input.etcd, memberId);
  const node = input.nodes.find((one) => memberOn(one, input.etcd) === memberId);
  const use = node ? getDatabaseUsage(lastValue(node.facts.etcdStatus)) : null;
  if (input.etcd.members?.some(({ id, learner }) => id === memberId && learner)) {
    return `${name} is a learner and cannot be defragmented; if the alarm comes back, reset its node so that it joins again`;
  }
  const first = 'defragment first';
  if (use === null) {
    return `${name} ran out of space; its current size is unknown; ${first}, or the alarm comes back`;
  }
  const size = `${bytesText(use.db)}, with ${bytesText(use.inUse)} in use`;
  return isWellUsed(use)
    ? `the database of ${name} is ${size}; defragmenting frees little, and the alarm comes back unless you delete data or raise the quota (quota-backend-bytes in .cluster.etcd.extraArgs)`
    : `the database of ${name} is ${size}; ${first}, or the alarm comes back`;
}

function findDisarmBlockers(etcd: EtcdSummary): readonly string[] {
  const { alarms } = etcd;
  if (alarms === null) return ['etcd alarms unknown; the status of every member is needed first'];
  if (alarms.length === 0) return ['etcd has no alarms'];
  return alarms
    .filter(({ alarm }) => alarm === 'CORRUPT')
    .filter(({ memberId }) => etcd.members?.some(({ id }) => id === memberId))
    .map(
      ({ memberId }) =>
        `the data of ${nameOfMember(etcd, memberId)} differs from the other members (CORRUPT); replace that member first`,
    );
}

/** Plans disarming all etcd alarms through one node. */
export function planDisarm(input: PlanInput, address: string): ActionStep {
  const key = `disarm ${address}`;
  const node = nodeAt(input, address);
  if (node === null) return unknownNode(key, 'etcd alarms, through', address);
  const { etcd } = input;
  const alarms = etcd.alarms ?? [];
  const alarmTexts = alarms.map((one) => `${one.alarm} ${alarmPlace(one, nameOfMember(etcd, one.memberId))}`);
  return actionStep({
    key,
    address,
    name: `etcd alarms, through ${nodeName(node)}`,
    command: commandFor(input, node, ['etcd', 'alarm', 'disarm']),
    does: [
      `Clears all etcd alarms${alarmTexts.length === 0 ? '' : `: ${alarmTexts.join(', ')}`}.`,
      'After that, etcd accepts writes again. This does not fix what caused the alarm.',
    ],
    blocked: [...forbidden(input, 'etcd disarm'), ...ownMember(input, node).blocked, ...findDisarmBlockers(etcd)],
    warnings: alarms.flatMap((one) => {
      if (one.alarm === 'NOSPACE') return [noSpaceWarning(input, one)];
      // This alarm remains after the damaged member has been replaced, so it only warns.
      return one.alarm === 'CORRUPT' && isOfNoMember(one) ? [unnamedCorruption] : [];
    }),
    word: getStepConfirmationWord(input, node),
  });
}
