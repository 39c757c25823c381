import { isWell } from '../cluster.ts';
import { getFaultKind } from '../faults.ts';
import { toSeconds } from '../node-time.ts';
import { findOtherDowntimeS, isDowntimeKnown, listOutages } from '../outages.ts';
import { hasCrashes, hasHeld, listRecent, type Rules, type StoryRecord } from '../record.ts';
import { failIf } from '../verdicts.ts';
import {
  countSpareMembers,
  getBegunAt,
  isAboutNow,
  isNode,
  isQuestion,
  type Look,
  lagsS,
  listFreshLooks,
  listItems,
  listLooks,
  listNamedApps,
  toBareName,
  wasTrue,
} from './looks.ts';

// The facts of the typed page, beside the simulator's state. truth.ts judges the cause of a stop.

function getSaidSpare(look: Look): number {
  const risks = listItems(look, 'risk').join('\n');
  return /^etcd (has|will have) no quorum, so|the only etcd member, so/m.test(risks)
    ? -1
    : Number(!risks.includes('etcd stops if one more node fails'));
}

/** These weaken etcd, or hide its state, in ways that the truth does not record. */
const hasSubtleFault = (record: StoryRecord, { at }: Look): boolean =>
  listRecent(record, at, lagsS.view).some(({ faults }) =>
    faults.some((one) =>
      getFaultKind(one).sets.some((name) => /^(etcd-|quorum-|hang|half|overloaded|other-cluster)/.test(name)),
    ),
  );

export const factRules: Rules = {
  *'failing: an application that is named is down, or has had a pod on a broken node'(record) {
    for (const look of listLooks(record))
      for (const { id } of listNamedApps(look, 'failing')) {
        const isHarmed = wasTrue(record, look.at, (look.at - getBegunAt(record, look)) / 1000, ({ nodes }) =>
          nodes.some(
            (node) =>
              (node.hasCrashingPods || !node.isReady || !isWell(node)) && node.applications.includes(toBareName(id)),
          ),
        );
        yield failIf(!isHarmed && !listOutages(record, id).some(({ from }) => from <= look.at), look.at, id);
      }
  },

  *"risk: a question says what the reboot does to etcd's quorum"(record) {
    for (const look of listLooks(record).filter((one) => isQuestion(one) && !hasSubtleFault(record, one))) {
      if (!isNode(look.current, (node) => node.isControlPlane)(look.truth)) continue;
      const isRight = wasTrue(
        record,
        look.at,
        lagsS.view,
        (truth) => countSpareMembers(truth, look.current) === getSaidSpare(look),
      );
      yield failIf(!isRight, look.at, listItems(look, 'risk').join('; '));
    }
  },

  *'risk: etcd has as many members to spare as the page says'(record) {
    for (const look of record.story.controlPlanes > 1 ? listFreshLooks(record, lagsS.view) : []) {
      if (!isAboutNow(look) || hasSubtleFault(record, look)) continue;
      // The page learns of two members that fail together one after the other.
      const isRight =
        wasTrue(record, look.at, lagsS.view, (truth) => countSpareMembers(truth) >= getSaidSpare(look)) &&
        wasTrue(record, look.at, lagsS.view, (truth) => countSpareMembers(truth) <= getSaidSpare(look));
      yield failIf(!isRight, look.at, `${countSpareMembers(look.truth)} to spare; risk: ${listItems(look, 'risk')}`);
    }
  },

  *'waiting for: a node does not respond, or its kubelet is not healthy'(record) {
    for (const look of listFreshLooks(record, lagsS.run).filter((one) => !hasSubtleFault(record, one)))
      for (const item of listItems(look, 'waiting').filter((one) => / to respond|kubelet.* to be healthy/.test(one))) {
        const isSo = isNode(look.current, (node) => !node.isUp || (item.includes('kubelet') && !node.hasKubelet));
        yield failIf(!wasTrue(record, look.at, lagsS.run, isSo), look.at, item);
      }
  },

  *'waiting for: a kubelet that has failed after the reboot is named'(record) {
    for (const look of listFreshLooks(record, lagsS.run)) {
      const isAwaited = look.data.steps.some(({ name, state }) => name === 'reboot' && state === 'done');
      const said = listItems(look, 'waiting').join('; ');
      if (
        isAwaited &&
        !wasTrue(
          record,
          look.at,
          lagsS.run,
          isNode(look.current, (node) => node.hasKubelet || !node.responds),
        )
      )
        yield failIf(!said.includes('kubelet'), look.at, said);
    }
  },

  *'so far: it is not green while pods crash'(record) {
    for (const { at, data } of listFreshLooks(record, lagsS.apps))
      for (const { items } of data.facts.filter(({ label, mood }) => label === 'so far' && mood === 'done'))
        yield failIf(hasHeld(record, at, lagsS.apps, hasCrashes), at, items.join());
  },

  *'was down: each time is the real one'(record) {
    for (const look of listLooks(record))
      for (const { id, item } of listNamedApps(look, 'was down')) {
        if (item.includes('at least') || !isDowntimeKnown(record, id)) continue;
        const realS = findOtherDowntimeS(record, id, toSeconds(item), getBegunAt(record, look), look.at);
        yield failIf(realS !== null, look.at, `${item}, not ${realS} s`);
      }
  },
};
