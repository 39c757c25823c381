import { describe, expect, it } from 'vitest';
import {
  backdateSteadyTime,
  type Clock,
  decide,
  getSteadyEnd,
  withNodeMissing,
} from '../../../source/domain/comparison/clock.ts';
import { type RunFinding, type Subject, stopAfterPatience } from '../../../source/domain/comparison/findings.ts';
import { findSteadySince, findWatchedSince } from '../../../source/domain/comparison/ready-times.ts';
import { podOn, workloadReading } from '../../helpers/workloads.ts';

const web: Subject = { kind: 'workload', app: 'shop/web' };
const agent: Subject = { kind: 'DaemonSet pod', app: 'shop/agent' };
const readyAt = (second: number | undefined, node = 'intel') =>
  podOn(node, null, { readySince: second && second * 1000 });
const readingOf = (webSecond: number | undefined, agentSecond = 1, clockLeadMs = 0) =>
  workloadReading(
    {
      'Deployment shop/web': { pods: [readyAt(1), readyAt(webSecond), podOn('intel', 'pulling')] },
      'DaemonSet shop/agent': { pods: [readyAt(agentSecond, 'ryzen')] },
    },
    { clockLeadMs },
  );

describe('after a reading at 100 s that missed something, the steady time at 110 s counts', () => {
  it.each<[string, readonly Subject[], ReturnType<typeof readingOf>, number]>([
    ['from the end of the second in which the pod became ready', [web], readingOf(103), 104],
    ['from the last of several pods', [web, agent], readingOf(103, 106), 107],
    ['from a pod that was unready between the readings', [web], readingOf(103, 106), 107],
    ['never from before that reading', [web], readingOf(94), 100],
    ['never from the future', [web], readingOf(500), 110],
    ['by our own clock', [web], readingOf(163, 1, 60_000), 104],
    ['from now if no pod is newly ready', [web], readingOf(93), 110],
    ['from now if one of two has no newly ready pod', [web, agent], readingOf(103), 110],
    ['from now if a pod has no time', [web], readingOf(undefined), 110],
    ['from now if more than pods was missing', [web, { kind: 'static pod', app: 'shop/web' }], readingOf(103), 110],
    ['from now if the workload is gone', [{ ...web, app: 'shop/old' }], readingOf(103), 110],
    ['from now if it is unknown what was missing', [], readingOf(103), 110],
  ])('%s', (_, missing, reading, second) => {
    expect(findSteadySince({ at: 100_000, missing }, reading, 110_000)).toBe(second * 1000);
  });
});

describe('the end of 30 steady seconds', () => {
  const lacking: RunFinding = { key: 'web', subject: web, node: null, text: '', extent: 1, ...stopAfterPatience };
  const at = (second: number, last: Clock | null, ...findings: RunFinding[]) =>
    backdateSteadyTime(
      decide({ workloads: null, findings }, { date: second * 1000, patienceMs: 300_000 }, last).clock,
      last,
      readingOf(103),
    );
  const missed = at(100, null, lacking);

  it.each([
    ['follows the pods', at(110, missed), 134_000],
    ['stays where it is', at(120, at(110, missed)), 134_000],
    ['follows a first reading', at(110, null), 140_000],
    ['follows the reading that finds the node back', at(110, withNodeMissing(missed)), 140_000],
    ['follows the reading after a suspended computer', at(300, missed), 330_000],
    ['is unknown while something is missing', at(110, missed, lacking), null],
    ['is unknown while a signal is awaited', at(110, missed, { ...lacking, waitUntil: 200_000 }), null],
  ])('%s', (_, clock, end) => {
    expect(getSteadyEnd(clock, 30_000)).toBe(end);
  });
});

it.each([
  ['from when the last pod on a new node became ready', readingOf(103, 108), 90_000, 104_000],
  ['never from before the drain', readingOf(50), 90_000, 90_000],
  ['from now without a drain', readingOf(50), null, 110_000],
  ['from now if a pod has no time', readingOf(undefined), 90_000, 110_000],
])('the watch of moved pods counts %s', (_, reading, drainedAt, since) => {
  expect(findWatchedSince(reading, ['intel'], drainedAt, 110_000)).toBe(since);
});
