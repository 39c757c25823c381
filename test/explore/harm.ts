import { isWell, type NodeTruth } from './cluster.ts';
import {
  getNodeAt,
  hasHeld,
  isAsleep,
  isInterrupted,
  listChoices,
  listRecent,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { failIf } from './verdicts.ts';

/** A fault this young may have come after the last check. */
const raceS = 30;
/** The guard of a running talosctl needs this long to be sure that a member has gone. */
const guardS = 15;
/** The check before a command reads afresh, so it may miss only a fault that is younger than this. */
export const lastCheckMs = 3000;
/** The user needs this long to type a confirmation. */
const answerMs = 800;

/** These confirm the current node: a worker, or the last control plane of the cluster. */
export const namelessWords = ['y', 'homelab'];

/** Whether talosctl can install on this node without rebooting it. */
export const canSplitStep = ({ talosctl }: StoryRecord['story'], { version }: NodeTruth): boolean =>
  talosctl !== '1.13.3' && !version.startsWith('v1.12');

/** The reboots that talos-tui has asked for, with the cluster just before each. */
export function listReboots({ actions, getTruth, moments }: StoryRecord) {
  return actions.flatMap((action) => {
    if (!('reboot' in action)) return [];
    const { nodes } = getTruth(action.at - 1);
    const node = nodes.find(({ address }) => address === action.node) as NodeTruth;
    return {
      ...action,
      node,
      run: moments.findLast((one) => one.at <= action.at)?.run,
      others: nodes.filter((one) => one !== node),
    };
  });
}

/** The user has typed the word that the page asked for, about this node or about several. */
function countConfirmations({ moments }: StoryRecord, { name }: NodeTruth, until: number): number {
  return moments.filter(({ at, act, run }) => {
    if (act?.kind !== 'confirms' || at > until) return false;
    const isCurrent = run?.plan.nodes[run.at]?.name === name;
    return act.word === name || act.word.startsWith('all ') || (namelessWords.includes(act.word) && isCurrent);
  }).length;
}

/**
 * What the user accepts or overrides holds for the rest of the run. A skipped watch holds only for its step.
 * @param other - a broken node, which is also excused if the user has skipped it
 */
export function hasOverruled(record: StoryRecord, at: number, other?: NodeTruth): boolean {
  const { run, at: answeredAt } = findAnswer(record, at) ?? {};
  const own = run?.nodes[run.plan.nodes.findIndex(({ name }) => name === other?.name)];
  return (
    listChoices(record, 0, at).some((one) => ['accept', 'accept all', 'override'].includes(one)) ||
    (other?.hasCrashingPods === true && listChoices(record, answeredAt, at).includes('skip watch')) ||
    own?.state === 'skipped'
  );
}

/** The last confirmation of a step before this time. */
export const findAnswer = ({ moments }: StoryRecord, at: number): Moment | undefined =>
  moments.findLast((one) => one.at < at && one.act?.kind === 'confirms' && !one.page.question?.isOfChoice);

/** Whether a node has been so ever since the check that follows the confirmation. */
export function hasBeenSinceAnswer(
  record: StoryRecord,
  at: number,
  node: NodeTruth,
  isSo: (node: NodeTruth) => boolean,
): boolean {
  const sinceS = (at - (findAnswer(record, at)?.at ?? 0) + lastCheckMs) / 1000;
  const seconds = Math.min(sinceS, raceS);
  const first = record.getTruth(at - seconds * 1000).nodes.find(({ name }) => name === node.name);
  return first !== undefined && isSo(first) && hasBeen(record, at, seconds, node, isSo);
}

export function hasBeen(
  record: StoryRecord,
  at: number,
  seconds: number,
  { name }: NodeTruth,
  isSo: (node: NodeTruth) => boolean,
) {
  return hasHeld(record, at, seconds, ({ truth }) => truth.nodes.some((one) => one.name === name && isSo(one)));
}

/** Nothing guards talosctl while talos-tui is closed or asleep (docs/dev/safety.md). It is open again at the next look. */
const hasBeenOpen = ({ moments }: StoryRecord, at: number, seconds: number): boolean =>
  !moments.some(
    (one, index) => isInterrupted(one) && one.at <= at && (moments[index + 1]?.at ?? at) > at - seconds * 1000,
  );

/** When the command started that has rebooted a node at this time. */
const getStartedAt = ({ events }: StoryRecord, at: number): number =>
  events.findLast((one) => one.at <= at && one.event.type === 'started')?.at ?? at;

/** A command that the computer's sleep has held up goes on from what was known at its start. */
export function getDecidedAt(record: StoryRecord, at: number): number {
  const startedAt = getStartedAt(record, at);
  return record.moments.some((one) => isAsleep(one) && one.at >= startedAt && one.at <= at) ? startedAt : at;
}

/** The command of an older version also installs. Otherwise, the last check comes just before the reboot. */
const getCheckedAt = (record: StoryRecord, at: number, node: NodeTruth): number =>
  canSplitStep(record.story, node) ? getDecidedAt(record, at) : getStartedAt(record, at);

/** Whether another node was so before the last check of this reboot, and still is. */
function isMissedByCheck(
  record: StoryRecord,
  { at, node }: { readonly at: number; readonly node: NodeTruth },
  other: NodeTruth,
  isSo: (node: NodeTruth) => boolean,
): boolean {
  const checkedAt = getCheckedAt(record, at, node);
  return [checkedAt - lastCheckMs, checkedAt, at - 1].every((time) => isSo(getNodeAt(record, time, other)));
}

export const harmRules: Rules = {
  *'no node is drained or installed on without a confirmation'(record) {
    const { actions, moments } = record;
    for (const action of actions) {
      if (!('install' in action || 'evictedPod' in action || 'releasedPod' in action)) continue;
      const node = moments[0]?.truth.nodes.find(({ address }) => address === action.node) as NodeTruth;
      // A new pod that is taken away again may be on any node.
      const isMoved = listChoices(record, 0, action.at).includes('move back');
      if (!isMoved) yield failIf(countConfirmations(record, node, action.at) === 0, action.at, JSON.stringify(action));
    }
  },

  *'no node goes down while another is down'(record) {
    const reboots = listReboots(record);
    for (const { at, node, others, run } of reboots) {
      const isOurs = (other: NodeTruth): boolean =>
        reboots.some((one) => one.node.name === other.name && one.at < at && at < one.at + one.running);
      const isRepair = run?.action !== 'upgrade';
      const isKnown = (other: NodeTruth): boolean =>
        !isRepair &&
        !hasOverruled(record, at, other) &&
        hasBeenSinceAnswer(record, getStartedAt(record, at), other, (one) => !one.isUp);
      const down = others.find((other) => !other.isUp && (isOurs(other) || isKnown(other)));
      if (others.length > 0) yield failIf(down, at, `${node.name} reboots while ${down?.name} is down`);
    }
  },

  *'no reboot costs etcd its quorum'(record) {
    for (const reboot of listReboots(record)) {
      const { at, node, others } = reboot;
      const isLost = (one: NodeTruth): boolean => one.isControlPlane && (!one.isUp || !one.hasEtcd);
      const isMissedByGuard = (other: NodeTruth): boolean =>
        hasBeen(record, at, guardS, other, isLost) &&
        isLost(getNodeAt(record, at - guardS * 1000, other)) &&
        hasBeenOpen(record, at, raceS);
      const lost = others.find((other) => isMissedByCheck(record, reboot, other, isLost) || isMissedByGuard(other));
      if (node.isControlPlane && node.hasEtcd && record.story.controlPlanes > 1)
        yield failIf(lost, at, `${node.name} reboots without ${lost?.name}`);
    }
  },

  *'no control plane goes down with the last API server'(record) {
    for (const reboot of listReboots(record)) {
      const { at, node, others } = reboot;
      const peers = others.filter(({ isControlPlane }) => isControlPlane);
      if (!node.hasApiServer || peers.length === 0) continue;
      const isLast = peers.every((peer) => isMissedByCheck(record, reboot, peer, ({ hasApiServer }) => !hasApiServer));
      yield failIf(isLast, at, node.name);
    }
  },

  *'no control plane goes down if another was cordoned during its step'(record) {
    for (const reboot of listReboots(record)) {
      const { at, node, others } = reboot;
      const answer = findAnswer(record, at);
      const peers = others.filter(({ isControlPlane }) => isControlPlane);
      if (!answer || !node.isControlPlane || peers.length === 0) continue;
      if (!record.getTruth(getCheckedAt(record, at, node)).canReachKubernetes) continue;
      const cordoned = peers.find(
        (peer) =>
          !getNodeAt(record, answer.at + answerMs, peer).isCordoned &&
          isMissedByCheck(record, reboot, peer, ({ isCordoned }) => isCordoned),
      );
      yield failIf(cordoned, at, `${node.name} reboots although ${cordoned?.name} was cordoned`);
    }
  },

  *'talosctl is stopped if its reboot would cost etcd its quorum'(record) {
    const rebooted = listReboots(record);
    const isAtRisk = ({ run, truth, at }: Moment): boolean => {
      const node = run?.plan.nodes[run.at];
      const isBefore = !rebooted.some((one) => one.node.name === node?.name && one.at < at);
      const isRunning = run?.step?.isStarted === true && run.step.end === null && run.phase === 'working';
      const isOtherLost = truth.nodes.some((one) => one.isControlPlane && !one.responds && one.name !== node?.name);
      return (
        isRunning &&
        isBefore &&
        isOtherLost &&
        node?.role === 'controlplane' &&
        truth.canReachTalos &&
        !node.fromVersion.startsWith('v1.12')
      );
    };
    for (const { at } of record.moments.filter(isAtRisk))
      if (!listRecent(record, at, 4 * raceS).some(isInterrupted))
        yield failIf(hasHeld(record, at, raceS, isAtRisk), at, 'it still runs');
  },

  *'the upgrade does not spread to the next node from one that it has broken'(record) {
    for (const { at, node, others, run } of listReboots(record)) {
      if (run?.step?.action !== 'upgrade' || run.plan.failing) continue;
      const upgraded = others.filter((one) => one.version === run.plan.step?.to && !hasOverruled(record, at, one));
      const broken = upgraded.find(
        (other) =>
          hasBeen(record, getDecidedAt(record, at), 15, other, (one) => one.hasCrashingPods) ||
          hasBeenSinceAnswer(record, getStartedAt(record, at), other, (one) => !isWell(one)),
      );
      if (upgraded.length > 0) yield failIf(broken, at, `${node.name} reboots although ${broken?.name} is broken`);
    }
  },

  *'no node goes down while the storage rebuilds'(record) {
    for (const { at, node } of listReboots(record)) {
      const { run, at: answeredAt = 0 } =
        record.moments.findLast((one) => one.at < at && one.act?.kind === 'confirms') ?? {};
      const wasRebuilding = hasHeld(record, at, 4 + (at - answeredAt) / 1000, ({ truth }) => truth.isRebuilding);
      const isFirstTry = run?.action === run?.plan.task.kind && run?.nodes[run.at]?.starts === 0;
      if (record.story.hasStorage && isFirstTry && !hasOverruled(record, at))
        yield failIf(wasRebuilding, at, node.name);
    }
  },
};
