import { waits } from './cluster.ts';
import { findApplication, findFirstMove, getAnsweredAt, hasOnlyCrashes } from './drain.ts';
import { listReboots } from './harm.ts';
import { getStopText, isInterrupted, listChoices, listStops, type Rules, type StoryRecord } from './record.ts';
import { failIf } from './verdicts.ts';

// See "Starting the new pod first" in docs/dev/drains.md.

const listReleases = ({ actions }: StoryRecord) =>
  actions.filter((action) => 'releasedPod' in action).filter(({ isReleased }) => isReleased);

const findEviction = ({ actions }: StoryRecord, pod: string) =>
  actions.find((action) => 'evictedPod' in action && action.evictedPod === pod);

export const releasedPodRules: Rules = {
  *"a pod is released only from a cordoned node, so a plan's dry run changes nothing"(record) {
    for (const { at, node, releasedPod } of listReleases(record)) {
      const isCordoned = record.getTruth(at).nodes.find(({ address }) => address === node)?.isCordoned;
      yield failIf(!isCordoned, at, releasedPod);
    }
  },

  *'the old pod leaves before its successor on the new version is watched'(record) {
    const reboot = findFirstMove(record)?.reboot;
    const upgraded = listReboots(record)[0]?.node.name;
    if (!reboot) return;
    const answeredAt = getAnsweredAt(record, reboot.at);
    const listUpgradedPods = (at: number): readonly string[] =>
      record.getTruth(at).nodes.find(({ name }) => name === upgraded)?.movablePods ?? [];
    for (const { at, releasedPod } of listReleases(record)) {
      if (at < answeredAt || at > reboot.at) continue;
      const arrived = listUpgradedPods(at).filter((pod) => !listUpgradedPods(at - 1).includes(pod));
      if (!arrived.some((pod) => findApplication(pod) === findApplication(releasedPod))) continue;
      const aloneMs = reboot.at - (findEviction(record, releasedPod)?.at ?? reboot.at);
      yield failIf(aloneMs < waits.podWatchTime * 1000, reboot.at, `${releasedPod} left only ${aloneMs} ms before`);
    }
  },

  *'a pod whose successor has stopped the run stays released during that stop'(record) {
    if (!hasOnlyCrashes(record)) return;
    const looks = listStops(record).flat();
    for (const { at, releasedPod } of listReleases(record)) {
      const stop = looks.find((look) => look.at > at && look.run?.diagnosis);
      const application = findApplication(releasedPod)?.id;
      if (!stop || !application || !getStopText(stop).includes(application)) continue;
      const isCut = record.moments.some((moment) => moment.at > at && moment.at < stop.at && isInterrupted(moment));
      if (isCut || Number(findEviction(record, releasedPod)?.at) < stop.at) continue;
      for (const look of looks)
        if (look.at >= stop.at && look.run?.phase === stop.run?.phase && listChoices(record, at, look.at).length === 0)
          yield failIf(!look.truth.releasedPods.includes(releasedPod), look.at, releasedPod);
    }
  },
};
