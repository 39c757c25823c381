import { isWell, type NodeTruth } from './cluster.ts';
import { isCordonedByOthers } from './drain.ts';
import { getFaultKind } from './faults.ts';
import { listReboots } from './harm.ts';
import {
  getNodeAt,
  hasCrashes,
  hasHeld,
  isAsleep,
  isCalm,
  isStopped,
  listChoices,
  type Moment,
  type Rules,
  type StoryRecord,
} from './record.ts';
import { failIf } from './verdicts.ts';

// A node takes pods when it is fit for them: no earlier, and not much later. See docs/dev/drains.md.

/** A fault this young may have come after the reading that an uncordon rests on. */
const raceMs = 3000;
/** A stopped run reads its node less often, and an agent that has crashed must stay ready for a while. */
const maxLiftS = 60;

const isFit = (node: NodeTruth): boolean => isWell(node) && node.isReady && node.hasPodNetwork;

/** The requests of talos-tui that have lifted a cordon. talosctl and Talos lift theirs without the simulated API. */
const listUncordons = (record: StoryRecord) =>
  record.apiWrites.uncordons.flatMap(({ at, name }) => {
    const node = getNodeAt(record, at - 1, { name });
    return node.isCordoned && !getNodeAt(record, at + 1, node).isCordoned ? { at, node } : [];
  });

/** Calling off a drain only restores what was before it, whatever the state of the node. */
const findRebootUnderCordon = (record: StoryRecord, { name, cordonedAt }: NodeTruth, until: number) =>
  listReboots(record).findLast(({ at, node }) => node.name === name && at >= cordonedAt && at <= until);

/** Whether talos-tui can see that this node is fit, and can tell Kubernetes. Another node's fault is no excuse. */
function canBeUncordoned({ truth, faults }: Moment, node: NodeTruth): boolean {
  const isInDoubt = faults.some((fault) => {
    const { isHidden, isHarmless } = getFaultKind(fault);
    return (fault.node ?? node.name) === node.name && !isHidden && !isHarmless;
  });
  const hasApi = truth.canReachKubernetes && truth.nodes.some(({ isUp, hasApiServer }) => isUp && hasApiServer);
  return isFit(node) && !isInDoubt && hasApi && truth.canReachTalos;
}

/** The user has confirmed a skip whose question said that the cordon stays (docs/dev/safety.md). */
const isSkippedWithCordon = ({ moments }: StoryRecord, { name, cordonedAt }: NodeTruth, until: number): boolean =>
  moments.some(
    ({ at, act, page }) =>
      at > cordonedAt &&
      at < until &&
      act?.kind === 'confirms' &&
      act.word === 'skip' &&
      page.lines.join('').replaceAll(' ', '').includes(`${name}stayscordoned`),
  );

/** Whether the cordon has done its job: the node has rebooted, or the run has stopped before that. */
function isCordonSpent(record: StoryRecord, moment: Moment, node: NodeTruth): boolean {
  const { at, run, talosctlPids } = moment;
  // The user has sent its pods away, until it is rolled back.
  if (listChoices(record, node.bootedAt, at).includes('move back')) return false;
  if (isSkippedWithCordon(record, node, at)) return false;
  if (node.bootedAt > node.cordonedAt) return true;
  // A drain whose new pods crash stays as it is, because the old pods are still serving.
  return isStopped(run) && talosctlPids.length === 0 && !hasCrashes(moment);
}

function isUncordonDue(record: StoryRecord, moment: Moment, name: string): boolean {
  const node = moment.truth.nodes.find((other) => other.name === name);
  if (!node?.isCordoned || !moment.isRunning || isAsleep(moment)) return false;
  return canBeUncordoned(moment, node) && isCordonSpent(record, moment, node);
}

/** Each quit or hangup, with the first look after the program has ended by itself or at a second Ctrl+C. */
function listExits({ moments }: StoryRecord) {
  return moments.flatMap((quit, index) => {
    const exit = quit.act?.kind === 'quits' && moments.slice(index + 1).find(({ act }) => !act);
    const name = quit.run?.plan.nodes[quit.run.at]?.name;
    if (!exit || exit.isRunning || !quit.run?.step?.command.drainByRun) return [];
    const isHurried = moments.slice(index, moments.indexOf(exit)).some(({ act }) => act?.kind === 'leaves at once');
    return exit.truth.nodes.filter((node) => node.name === name).map((node) => ({ exit, node, isHurried }));
  });
}

export const cordonRules: Rules = {
  *'no unfit node is uncordoned unasked'(record) {
    for (const { at, node } of listUncordons(record)) {
      const reboot = findRebootUnderCordon(record, node, at);
      if (!reboot) continue;
      const choices = listChoices(record, reboot.at, at);
      if (choices.some((choice) => ['uncordon', 'accept', 'accept all'].includes(choice))) continue;
      const isUnfit = !isFit(node) && !isFit(getNodeAt(record, at - raceMs, node));
      yield failIf(isUnfit || node.bootedAt < reboot.at, at, node.name);
    }
  },

  *'no fit node stays cordoned while talos-tui runs'(record) {
    for (const moment of record.moments)
      for (const { name } of moment.truth.nodes) {
        const isDue = (look: Moment): boolean => isUncordonDue(record, look, name);
        if (!isCordonedByOthers(record, name) && isDue(moment))
          yield failIf(hasHeld(record, moment.at, maxLiftS, isDue), moment.at, name);
      }
  },

  *'a quit or a hangup stays for the uncordon'(record) {
    for (const { exit, node, isHurried } of listExits(record))
      if (!isHurried && isCalm(record, exit.at)) yield failIf(node.isCordoned, exit.at, node.name);
  },

  *'a quit that leaves a cordon prints the command that lifts it'(record) {
    for (const { exit, node } of record.story.hangsUp ? [] : listExits(record)) {
      // The terminal may break the line anywhere.
      const text = exit.page.lines.join('').replaceAll(' ', '');
      if (node.isCordoned && !isCordonedByOthers(record, node.name))
        yield failIf(!text.includes(`kubectluncordon${node.name}`), exit.at, node.name);
    }
  },
};
