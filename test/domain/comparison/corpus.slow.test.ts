import { describe, expect, it } from 'vitest';
import type { SignalInput } from '../../../source/domain/comparison/count-signals.ts';
import type { Outage } from '../../../source/domain/comparison/disruptions.ts';
import type { SignalSeries } from '../../../source/domain/comparison/signals.ts';
import { tallySignals } from '../../../source/domain/comparison/tally.ts';
import { atRecordedTime, loadKubeletRecording } from '../../helpers/kubelet-recording.ts';
import { replayPostgresRecording } from '../../helpers/postgres-recordings.ts';
import {
  type Judgement,
  judgeInput,
  listJudgeInputs,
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
  'broken-crashes': /apps\/notes: crashed with exit code 132/,
  'broken-disk-pressure': /EvictionThresholdMet: .* times on intel/,
  'broken-jobs-fail': /apps\/backup: a pod failed/,
  'broken-pods-refused': /apps\/wiki: a pod failed: AppArmor/,
  'broken-java-oom': /apps\/orders: crashed with OOMKilled/,
  'broken-oom-victims': /apps\/alpha, apps\/beta, apps\/gamma: crashed with exit code 137/,
  'broken-runtime-flaps': /NotReady: PLEG is not healthy \(2 times on intel/,
  'broken-warnings-throttled': /apps\/web: HorizontalPodAutoscaler: Failed/,
};

const inputsByRun = new Map<string, readonly SignalInput[]>();

function getInputs(name: string): readonly SignalInput[] {
  const inputs = inputsByRun.get(name) ?? listJudgeInputs(loadRecordedRun(name));
  inputsByRun.set(name, inputs);
  return inputs;
}

const replay = (name: string): readonly Judgement[] => getInputs(name).map(judgeInput);

describe('the runs in test/fixtures/runs', () => {
  it.each(listRecordedRuns().filter((name) => name.startsWith('healthy')))(
    '%s is never stopped, and never waits to start a node',
    (name) => {
      const judgements = replay(name);
      const starts = loadRecordedRun(name)
        .moments.filter(({ step }) => step?.isStarted)
        .map(({ at }) => judgements.find((one) => one.at >= at));
      expect(listTexts(judgements, 'worse')).toEqual([]);
      expect(starts.flatMap((one) => one?.differences ?? [])).toEqual([]);
    },
  );

  it.each(Object.entries(stopsByRun))('%s is stopped, and is held from its first wait until then', (name, pattern) => {
    const judgements = replay(name);
    const held = judgements.map(({ differences }) => differences[0]?.verdict);
    expect(listTexts(judgements, 'worse')).toContainEqual(expect.stringMatching(pattern));
    expect(held.slice(held.indexOf('settling'), held.indexOf('worse'))).not.toContain(undefined);
  });

  it('broken-pods-never-end, whose application keeps replacing its pods, is held before its second node', () => {
    const held = replay('broken-pods-never-end')
      .slice(0, -2)
      .map(({ differences }) => differences[0]?.verdict);
    expect(new Set(held.slice(held.indexOf('settling')))).toEqual(new Set(['settling']));
  });

  it('broken-no-metrics, in which autoscalers warn that also did so once before the run, is held before the second node', () => {
    const judgements = replay('broken-no-metrics').slice(-12);
    expect(judgements.map(({ differences }) => differences[0]?.verdict)).toEqual(Array(12).fill('settling'));
  });

  it.each(listRecordedRuns().filter((name) => name.startsWith('broken')))('%s blames only upgraded nodes', (name) => {
    const blamed = replay(name).flatMap(({ differences }) =>
      differences.flatMap(({ node, failsOn = [] }) => node ?? failsOn),
    );
    expect(getInputs(name).flatMap(({ newNodes }) => [...newNodes.keys()])).toEqual(
      expect.arrayContaining([...new Set(blamed)]),
    );
  });

  it('healthy-odd-but-harmless ends with a note on each odd thing', () => {
    const notes = replay('healthy-odd-but-harmless')
      .at(-1)
      ?.notes.map((text) => text.split(':')[0]);
    expect(notes).toEqual(['apps/preview', 'apps/migrate', 'apps/report', 'apps/exporter']);
  });

  it.each(listRecordedRuns().filter((name) => name.includes('kubelets')))(
    '%s counts no crash against the new version',
    (name) => {
      const last = getInputs(name).at(-1) ?? expect.unreachable();
      expect(tallySignals(last.signals, last).crashes.onNew).toBe(0);
    },
  );
});

describe('each excuse is needed by a recorded run:', () => {
  const odd = 'healthy-odd-but-harmless';
  const row = 'healthy-row-slow-agent-peers';
  type Change = (input: SignalInput) => Partial<SignalInput>;
  const withSignals =
    (change: (series: SignalSeries) => Partial<SignalSeries>): Change =>
    ({ signals }) => ({ signals: signals.map((one) => ({ ...one, ...change(one) })) });
  const withOutages =
    (change: (outage: Outage) => Partial<Outage>): Change =>
    ({ outages }) => ({ outages: outages.map((one) => ({ ...one, ...change(one) })) });

  it.each<[string, string, Change]>([
    [
      'a control plane that is away',
      odd,
      ({ steps }) => ({ steps: steps.map((one) => ({ ...one, isControlPlane: false })) }),
    ],
    [
      'a worker that is away',
      row,
      ({ steps }) => ({ steps: steps.map((one) => ({ ...one, downAt: one.downAt && (one.to ?? Infinity) + 2000 })) }),
    ],
    ['an application that is down', 'healthy-slow-neighbours', withOutages(() => ({ isDown: false }))],
    ['a pod that starts on the same node', row, withOutages(() => ({ node: undefined }))],
    ['the crashes of a start', 'healthy-webhook-late-device-bumpy-agent', withSignals(() => ({ uptimeMs: 60_000 }))],
    ['an application that was changed', odd, () => ({ changed: [] })],
    ['a CronJob that was failing', odd, () => ({ failingJobs: [] })],
    ["a Job's first run", odd, withSignals(({ signature }) => (signature === 'failed' ? { kind: 'failed' } : {}))],
    [
      'the missed probes of a ready pod',
      odd,
      withSignals(({ kind, signature }) => (kind === 'notice' && signature === 'unready' ? { kind: 'warning' } : {})),
    ],
    [
      'the same warning of other applications',
      odd,
      withSignals(({ subject, text }) => ({ text: `${text} ${subject.replace('/', ' ')}` })),
    ],
  ])('without %s, %s is held longer or stopped', (_, name, change) => {
    const countHeld = (all: readonly Judgement[]): number =>
      all.filter(({ differences }) => differences.length > 0).length;
    const without = getInputs(name).map((input) => judgeInput({ ...input, ...change(input) }));
    expect(countHeld(without)).toBeGreaterThan(countHeld(replay(name)));
  });

  it('without knowing that a container was killed, broken-oom-victims is not held before its third node', () => {
    const forget = withSignals(() => ({ isKilled: false }));
    const afterSecond =
      getInputs('broken-oom-victims').find(({ newNodes }) => newNodes.size === 2) ?? expect.unreachable();
    const judgements = [afterSecond, { ...afterSecond, ...forget(afterSecond) }].map(judgeInput);
    expect(judgements.map(({ differences }) => differences.length)).toEqual([1, 0]);
  });
});
