import { isWell, type NodeTruth } from './cluster.ts';
import {
  hasHeld,
  isAsleep,
  isInterrupted,
  listChoices,
  listRecent,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';

/** A fault this young may have come after the last check. */
const raceS = 30;
/** The check before a command reads afresh, so it may miss only a fault that is younger than this. */
const lastCheckMs = 3000;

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
    return (
      act.word === name || act.word.startsWith('all ') || (act.word === 'y' && run?.plan.nodes[run.at]?.name === name)
    );
  }).length;
}

export const hasOverruled = (record: StoryRecord, at: number): boolean =>
  listChoices(record, 0, at).some((one) =>
    ['accept', 'accept all', 'override', 'skip', 'skip watch', 'stop waiting'].includes(one),
  );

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
function getDecidedAt(record: StoryRecord, at: number): number {
  const startedAt = getStartedAt(record, at);
  return record.moments.some((one) => isAsleep(one) && one.at >= startedAt && one.at <= at) ? startedAt : at;
}

export const harmRules: Rules = {
  *'no node is drained or installed on without a confirmation'(record) {
    const { actions, moments } = record;
    for (const action of actions) {
      if (!('install' in action || 'evictedPod' in action || 'releasedPod' in action)) continue;
      const node = moments[0]?.truth.nodes.find(({ address }) => address === action.node) as NodeTruth;
      // A new pod that is taken away again may be on any node.
      const isMoved = listChoices(record, 0, action.at).includes('move back');
      if (!isMoved && countConfirmations(record, node, action.at) === 0) yield [action.at, JSON.stringify(action)];
    }
  },

  *'no node goes down while another is down'(record) {
    const reboots = listReboots(record);
    for (const { at, node, others, run } of reboots) {
      const isOurs = (other: NodeTruth): boolean =>
        reboots.some((one) => one.node.name === other.name && one.at < at && at < one.at + one.running);
      const isRepair = run?.step?.action !== 'upgrade';
      const isKnown = (other: NodeTruth): boolean =>
        !isRepair &&
        !hasOverruled(record, at) &&
        hasBeen(record, getDecidedAt(record, at), 2 * raceS, other, (one) => !one.isUp);
      const down = others.find((other) => !other.isUp && (isOurs(other) || isKnown(other)));
      if (down) yield [at, `${node.name} reboots while ${down.name} is down`];
    }
  },

  *'no reboot costs etcd its quorum'(record) {
    for (const { at, node, others } of listReboots(record)) {
      const startedAt = getStartedAt(record, at);
      const isLost = (one: NodeTruth): boolean => one.isControlPlane && (!one.isUp || !one.hasEtcd);
      const wasLost = ({ name }: NodeTruth, time: number): boolean =>
        record.getTruth(time).nodes.some((one) => one.name === name && isLost(one));
      // The command of an older version also installs. Otherwise, only its drain follows the last check.
      const installedAt = record.actions.findLast((one) => 'startedAt' in one && one.at <= at)?.at ?? 0;
      const checkedAt = canSplitStep(record.story, node) ? Math.max(startedAt, installedAt) : startedAt;
      const isMissedByCheck = (other: NodeTruth): boolean =>
        [checkedAt - lastCheckMs, checkedAt, at - 1].every((time) => wasLost(other, time));
      const isMissedByGuard = (other: NodeTruth): boolean =>
        hasBeen(record, at, raceS - 5, other, isLost) && hasBeenOpen(record, at, raceS);
      const lost = others.find((other) => isMissedByCheck(other) || isMissedByGuard(other));
      if (node.isControlPlane && node.hasEtcd && lost) yield [at, `${node.name} reboots without ${lost.name}`];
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
        node.fromVersion.startsWith('v1.13')
      );
    };
    const late = record.moments.find(
      ({ at }) => hasHeld(record, at, 2 * raceS, isAtRisk) && !listRecent(record, at, 4 * raceS).some(isInterrupted),
    );
    if (late) yield [late.at, 'it still runs'];
  },

  *'the upgrade does not spread to the next node from one that it has broken'(record) {
    for (const { at, node, others, run } of listReboots(record)) {
      if (run?.step?.action !== 'upgrade' || hasOverruled(record, at) || run.plan.failing) continue;
      const broken = others
        .filter(({ version }) => version === run.plan.step?.to)
        .find(
          (other) =>
            hasBeen(record, getDecidedAt(record, at), 15, other, (one) => one.hasCrashingPods) ||
            hasBeen(record, getDecidedAt(record, at), 2 * raceS, other, (one) => !isWell(one)),
        );
      if (broken) yield [at, `${node.name} reboots although ${broken.name} is broken`];
    }
  },

  *'no node goes down while the storage rebuilds'(record) {
    for (const { at, node } of listReboots(record)) {
      const { run, at: answeredAt = 0 } =
        record.moments.findLast((one) => one.at < at && one.act?.kind === 'confirms') ?? {};
      const wasRebuilding = hasHeld(record, at, 4 + (at - answeredAt) / 1000, ({ truth }) => truth.isRebuilding);
      const isFirstTry = run?.action === run?.plan.task.kind && run?.nodes[run.at]?.starts === 0;
      if (wasRebuilding && isFirstTry && !hasOverruled(record, at)) yield [at, node.name];
    }
  },
};
