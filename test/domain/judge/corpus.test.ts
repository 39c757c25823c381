import { describe, expect, it } from 'vitest';
import { atRecordedTime, loadKubeletRecording } from '../../helpers/kubelet-recording.ts';
import { replayPostgresRecording } from '../../helpers/postgres-recordings.ts';
import {
  type Judgement,
  listRecordedRuns,
  loadRecordedRun,
  type RunMoment,
  replayRun,
} from '../../helpers/run-replay.ts';

const listTexts = (all: readonly Judgement[], verdict: string): readonly string[] => [
  ...new Set(all.flatMap(({ differences }) => differences.flatMap((one) => (one.verdict === verdict ? one.text : [])))),
];

/** The three moments of a node's step: its confirmation, the start of talosctl, and its return. */
function listStepMoments(node: string, times: readonly number[], before: readonly string[] = []): readonly RunMoment[] {
  const [confirmedAt = 0, startedAt = 0, backAt = 0] = times;
  const step = { ticket: confirmedAt, node, isControlPlane: !node.startsWith('worker') };
  return [
    { at: confirmedAt, step: { ...step, isStarted: false }, newNodes: before },
    { at: startedAt, step: { ...step, isStarted: true }, newNodes: before },
    { at: backAt, step: null, newNodes: [...before, node] },
  ];
}

describe('what real kubelets reported', () => {
  const toTimes = (...times: string[]) => times.map(atRecordedTime);
  const moments = [
    ...listStepMoments('control-1', toTimes('13:57:40', '13:57:45', '14:04:42')),
    ...listStepMoments('worker-2', toTimes('14:09:10', '14:09:55', '14:13:05'), ['control-1']),
  ];
  const replayFrom = (begin: string, end: string, own: readonly RunMoment[]) =>
    replayRun({
      begunAt: atRecordedTime(begin),
      endedAt: atRecordedTime(end),
      moments: own,
      changes: loadKubeletRecording(),
    });

  it('holds a healthy upgrade up at no time', () => {
    expect(replayFrom('13:57:00', '14:16:00', moments).flatMap(({ differences }) => differences)).toEqual([]);
  });

  it('would have stopped a run that had just upgraded the node that then lost its link', () => {
    const judgements = replayFrom(
      '13:44:00',
      '13:52:00',
      listStepMoments('worker-1', toTimes('13:44:05', '13:44:06', '13:44:10')),
    );
    expect(listTexts(judgements, 'settling')).toContainEqual(expect.stringMatching(/DiskPressure.*once on worker-1/));
    expect(listTexts(judgements, 'worse')).not.toEqual([]);
  });
});

it("does not stop for the real CloudNativePG's switchover, although the demoted primary restarts", () => {
  const begunAt = atRecordedTime('12:46:15');
  const moments = [...replayPostgresRecording('drain-and-switchover')];
  const changes = moments.flatMap(({ seconds, objects }, index) =>
    objects
      .filter((object) => !moments[index - 1]?.objects.includes(object))
      .map((object) => ({ at: begunAt + seconds * 1000, type: 'MODIFIED', object })),
  );
  const times = [3, 350, 371].map((seconds) => begunAt + seconds * 1000);
  const judgements = replayRun({
    begunAt,
    endedAt: begunAt + 600_000,
    moments: listStepMoments('m1mac', times, ['intel']),
    changes,
  });
  expect(judgements.flatMap(({ differences }) => differences)).toEqual([]);
});

/** The comparison stops the other broken runs, whose pods stay unready or unreachable. */
const stopsByRun: Readonly<Record<string, RegExp>> = {
  'broken-agent-killed': /apps\/network-agent: crashed with exit code 132 \(2 times on intel; never/,
  'broken-ci-runners': /apps\/runner: a pod failed/,
  'broken-disk-pressure': /EvictionThresholdMet: .* times on intel/,
  'broken-jobs-fail': /apps\/backup: a pod failed/,
  'broken-pods-refused': /apps\/wiki: a pod failed: AppArmor/,
  'broken-java-oom': /apps\/orders: crashed with OOMKilled/,
  'broken-runtime-flaps': /NotReady: PLEG is not healthy \(2 times on intel/,
};

describe('the runs in test/fixtures/canary', () => {
  it.each(listRecordedRuns().filter((name) => name.startsWith('healthy')))(
    '%s is never stopped, and never waits to start a node',
    (name) => {
      const run = loadRecordedRun(name);
      const judgements = replayRun(run);
      const starts = run.moments
        .filter(({ step }) => step?.isStarted)
        .map(({ at }) => judgements.find((one) => one.at >= at));
      expect(listTexts(judgements, 'worse')).toEqual([]);
      expect(starts.flatMap((one) => one?.differences ?? [])).toEqual([]);
    },
  );

  it.each(Object.entries(stopsByRun))('%s is stopped', (name, pattern) => {
    expect(listTexts(replayRun(loadRecordedRun(name)), 'worse')).toContainEqual(expect.stringMatching(pattern));
  });

  it('broken-no-metrics, in which autoscalers warn that also did so once before the run, is held before the second node', () => {
    const judgements = replayRun(loadRecordedRun('broken-no-metrics')).slice(-12);
    expect(judgements.map(({ differences }) => differences[0]?.verdict)).toEqual(Array(12).fill('settling'));
  });

  it.each(listRecordedRuns().filter((name) => name.startsWith('broken')))('%s blames only upgraded nodes', (name) => {
    const run = loadRecordedRun(name);
    const upgraded = [...Object.keys(run.upgradedBefore ?? {}), ...run.moments.flatMap(({ newNodes }) => newNodes)];
    const blamed = replayRun(run).flatMap(({ differences }) =>
      differences.flatMap(({ node, failsOn = [] }) => node ?? failsOn),
    );
    expect(upgraded).toEqual(expect.arrayContaining([...new Set(blamed)]));
  });
});
