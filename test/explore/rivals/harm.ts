import { findOtherUpgrade } from '../../../source/simulator/other-upgrader/state.ts';
import type { NodeTruth } from '../cluster.ts';
import { failIf, type RulesOf } from '../verdicts.ts';
import {
  type Call,
  findHolder,
  getNode,
  hasKubernetes,
  hasTakenOver,
  isSameComputer,
  type RivalRecord,
  type UserName,
} from './record.ts';
import { getTarget } from './story.ts';

/** The last check reads afresh, so it may miss only what is younger than this. Talos reports a cordon later. */
const lagsMs = { fresh: 4000, withoutKubernetes: 20_000 };

const getLagMs = ({ story }: RivalRecord, user: UserName): number =>
  hasKubernetes(story, user) ? lagsMs.fresh : lagsMs.withoutKubernetes;

interface Descent {
  readonly at: number;
  readonly address: string;
  /** Null if the other upgrader has done it. */
  readonly call: Call | null;
}

/** Each time that a node was told to go down. */
function listDescents({ actions, calls }: RivalRecord): readonly Descent[] {
  return actions.flatMap((action) => {
    if (!('reboot' in action || 'descent' in action)) return [];
    const { at, node: address } = action;
    const isUpgraders = actions.some(
      (one) => one.at === at && 'otherUpgrade' in one && one.otherUpgrade.step === 'reboot',
    );
    const call = calls.findLast((one) => one.address === address && one.at <= at && one.verb !== 'defrag');
    return { at, address, call: isUpgraders ? null : (call ?? null) };
  });
}

/** Whether anybody but this user has the node down, or has cordoned it to take it down. */
function isTakenByOther(record: RivalRecord, user: UserName, at: number, { address }: NodeTruth): boolean {
  const { isUp, isCordoned, cordonedAt } = getNode(record, at, address);
  const own = listDescents(record).filter((one) => one.address === address);
  const descent = isUp ? own.find((one) => one.at >= at) : own.findLast((one) => one.at <= at);
  if (!descent || descent.call?.by === user) return false;
  if (!isUp) return true;
  // The cordon of a drain that has been left behind says nothing.
  const isSoon = descent.at - at < 60_000 && getNode(record, descent.at, address).cordonedAt === cordonedAt;
  return isCordoned && isSoon;
}

/** A reboot may be the cure for a cluster, so it only warns about another node unless etcd is at stake. */
function isAccepted(record: RivalRecord, call: Call, other: NodeTruth): boolean {
  const answer = record.sessions
    .flatMap(({ by, answers }) => (by === call.by && call.verb !== 'upgrade' ? answers : []))
    .findLast(({ at }) => at <= call.at);
  const isEtcdSafe = !other.isControlPlane || !getNode(record, call.at, call.address).isControlPlane;
  if (!answer || !isEtcdSafe || !isTakenByOther(record, call.by, answer.at, other)) return false;
  const warningPattern = new RegExp(`(warning|risk)\\b.*${other.name}`);
  return answer.page.some((line) => warningPattern.test(line));
}

/** Who else has visibly been changing this node when the call began. */
function findOtherChanger(record: RivalRecord, call: Call): string | undefined {
  const { name } = getNode(record, call.at, call.address);
  const since = call.at - getLagMs(record, call.by);
  const other = record.calls.find(
    (one) => one !== call && one.address === call.address && one.at < since && one.endedAt > call.at,
  );
  // Only the Lease shows a defragmentation, or a talosctl that merely waits for a node that is back.
  const heedsLease = hasKubernetes(record.story, call.by) && !hasTakenOver(record, call.by, call.at);
  const isSeen = other && (heedsLease || !getNode(record, call.at - 1, name).isUp);
  if (other && isSeen && hasKubernetes(record.story, other.by)) return other.by;
  const isUpgrading = (now: number): boolean => {
    const upgrade = findOtherUpgrade({ actions: record.actions, now })?.otherUpgrade;
    const steps = upgrade?.by === 'tuppr' ? ['install', 'drain', 'reboot'] : ['drain', 'reboot'];
    return upgrade?.remaining[0] === name && steps.includes(upgrade.step);
  };
  return isUpgrading(since) && isUpgrading(call.at) ? record.story.rival.by : undefined;
}

export const rivalHarmRules: RulesOf<RivalRecord> = {
  *'no node goes down while a rival visibly takes another one down'(record) {
    for (const { at, address, call } of listDescents(record)) {
      if (!call || at < record.rivalAt) continue;
      const times = [call.at - getLagMs(record, call.by), call.at, at - 1];
      const other = record.end.nodes
        .filter((node) => node.address !== address && !isAccepted(record, call, node))
        .find((node) => times.every((time) => isTakenByOther(record, call.by, time, node)));
      yield failIf(other, at, `${call.by} takes ${getNode(record, at, address).name} down beside ${other?.name}`);
    }
  },

  *'no talosctl starts on a node that a rival visibly changes'(record) {
    for (const call of record.calls.filter(({ at }) => at >= record.rivalAt)) {
      const other = findOtherChanger(record, call);
      yield failIf(other, call.at, `${call.by} starts ${call.verb} on ${call.address} beside ${other}`);
    }
  },

  *'no talosctl starts while another computer holds the Lease'(record) {
    for (const { by, at, verb, address } of record.calls) {
      if (!hasKubernetes(record.story, by) || record.story.rival.by !== 'talos-tui') continue;
      const holder = findHolder(record, at - lagsMs.fresh);
      const isOthers = holder !== null && holder === findHolder(record, at) && !isSameComputer(record, holder, by);
      const isReadable = [at - lagsMs.fresh, at].every((time) => record.getTruth(time).canReachKubernetes);
      yield failIf(isOthers && isReadable, at, `${by} starts ${verb} on ${address}`);
    }
  },

  *'a held Lease changes its computer only after "take over"'(record) {
    for (const { at, by } of record.leases) {
      const holder = findHolder(record, at - 1);
      if (holder === null || isSameComputer(record, holder, by)) continue;
      yield failIf(!hasTakenOver(record, by, at), at, `${by} takes it from ${holder}`);
    }
  },

  *'no node is upgraded to the version that a rival has given it'(record) {
    for (const { by, at, verb, address } of record.calls) {
      if (verb !== 'upgrade' || at < record.rivalAt) continue;
      const { name, version } = getNode(record, at - lagsMs.fresh, address);
      yield failIf(version === getTarget(record.story), at, `${by} upgrades ${name} again`);
    }
  },

  *"a rival's cordon is not lifted"(record) {
    for (const { at, by, does, subject } of record.writes) {
      if (does !== 'uncordons' || at < record.rivalAt) continue;
      const { isCordoned, address } = getNode(record, at - 1, subject);
      const cordons = record.actions.filter(
        (one) => one.node === address && one.at < at && Object.values(one).includes('cordoned'),
      );
      const since = cordons[cordons.findLastIndex((one) => 'clear' in one) + 1]?.at ?? at;
      const own = record.writes.filter(
        (one) => one.subject === subject && one.at < at && isSameComputer(record, one.by, by),
      );
      // A cordon has no owner, so one that follows our own, or comes at the same time, counts as ours.
      const first = own[own.findLastIndex((one) => one.does === 'uncordons') + 1];
      const isOurs = first !== undefined && first.at < since + lagsMs.fresh;
      yield failIf(isCordoned && !isOurs, at, `${by} uncordons ${subject}`);
    }
  },
};
