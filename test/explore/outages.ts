import { getFaultKind } from './faults.ts';
import { isInterrupted, listFaultsAtWork, type StoryRecord } from './record.ts';

const precisionMs = 250;

function measureOutages({ moments, actions, getTruth }: StoryRecord, id: string) {
  const isDownAt = (at: number): boolean => getTruth(at).readyPods.get(id) === 0;
  function findChange(from: number, to: number, isDown: boolean): number {
    const middle = Math.round((from + to) / 2);
    if (to - from <= precisionMs) return to;
    return isDownAt(middle) === isDown ? findChange(from, middle, isDown) : findChange(middle, to, isDown);
  }
  const causes = actions.filter(
    (one) => 'fault' in one || ('evictedPod' in one && one.evictedPod.startsWith(`${id}-`)),
  );
  const samples = [...moments.map(({ truth }) => truth), ...causes.map(({ at }) => getTruth(at + 1))]
    .map(({ at, readyPods }) => ({ at, isDown: readyPods.get(id) === 0 }))
    .toSorted((a, b) => a.at - b.at);
  const changes = samples.flatMap(({ at, isDown }, index) => {
    const before = samples[index - 1] ?? { at, isDown: false };
    return isDown === before.isDown ? [] : findChange(before.at, at, isDown);
  });
  return changes.flatMap((from, index) => {
    const to = changes[index + 1] ?? Number(samples.at(-1)?.at);
    return index % 2 === 0 ? { id, from, to, seconds: (to - from) / 1000 } : [];
  });
}

const outagesByRecord = new WeakMap<StoryRecord, Map<string, ReturnType<typeof measureOutages>>>();

/** When an application had no ready pod, also between two looks. */
export function listOutages(record: StoryRecord, id: string) {
  const known = outagesByRecord.get(record) ?? new Map<string, ReturnType<typeof measureOutages>>();
  const outages = known.get(id) ?? measureOutages(record, id);
  outagesByRecord.set(record, known.set(id, outages));
  return outages;
}

/** The pods of a node that does not respond count as down, although only its Talos API may be (docs/dev/runs.md). */
const wasOnSilentNode = ({ moments }: StoryRecord, id: string): boolean =>
  moments.some(({ truth, faults }) =>
    truth.nodes.some(
      ({ name, responds, isReady, applications }) =>
        !(responds && truth.canReachTalos) &&
        isReady &&
        faults.some((fault) => (fault.node ?? name) === name && !getFaultKind(fault).isOfVersion) &&
        applications.some((one) => id.endsWith(`/${one}`)),
    ),
  );

/** The run watches only what its own steps take down, and only while it is open. */
export const isDowntimeKnown = (record: StoryRecord, id: string): boolean =>
  !record.moments.some(isInterrupted) &&
  !wasOnSilentNode(record, id) &&
  listOutages(record, id).every(({ from }) => {
    const moment = record.moments.find(({ at }) => at >= from);
    return moment && listFaultsAtWork(moment).every((fault) => getFaultKind(fault).isOfVersion);
  });

/** The run reads the pods at intervals, so it may be this far off for each outage. */
export const outageErrorS = 3;

/** Returns the real downtime in this period, if it differs from the one that is said. */
export function findOtherDowntimeS(
  record: StoryRecord,
  id: string,
  saidS: number,
  from: number,
  to: number,
): number | null {
  const outages = listOutages(record, id).filter((one) => one.from >= from && one.from < to);
  const realS = outages.reduce((sum, one) => sum + (Math.min(one.to, to) - one.from) / 1000, 0);
  return Math.abs(saidS - realS) > outageErrorS * outages.length ? realS : null;
}
