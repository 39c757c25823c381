import { describe, expect, it } from 'vitest';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import type { AppPod, FailingContainer } from '../../../source/domain/apps/types.ts';
import { explainApp } from '../../../source/domain/doctor/pods/app-cause.ts';
import { toAppFacts } from '../../../source/domain/doctor/pods/app-facts.ts';
import type { PodWarning } from '../../../source/domain/tabs/pods.ts';
import { selectClusterAnswer } from '../../../source/state/cluster-answer.ts';
import { commandsOf } from '../../helpers/advice.ts';
import { appKey, appPod, openRecorder } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { ok } from '../../helpers/nodes.ts';

/** Its times are in seconds. */
const event = (object: string, reason: string, message: string, at = 5, lastAt = at): PodWarning => ({
  namespace: 'apps',
  object,
  reason,
  message,
  at: at * 1000,
  lastAt: lastAt * 1000,
});

const container: FailingContainer = {
  name: 'main',
  image: 'app:1',
  memoryLimitBytes: null,
  isRunning: false,
  waiting: null,
  exit: null,
};
const pending = { problem: 'starting', phase: 'Pending', started: 0, createdAt: 0, claims: ['data'] };
const withoutSecret = {
  failing: { ...container, waiting: { reason: 'CreateContainerConfigError', message: 'secret "db" not found' } },
};
const unscheduled = (reasons: string): Partial<AppPod> => ({
  node: '',
  warnings: [
    { ...event('Pod/web-2', '', `0/2 nodes are available: ${reasons}.`), held: { state: 'Pending', node: '' } },
  ],
});
const unbound = unscheduled('pod has unbound immediate PersistentVolumeClaims');
const ofPod = (reason: string, message: string, at = 5) => event('Pod/web-2', reason, message, at);
const ofClaim = (reason: string, message: string) => event('PersistentVolumeClaim/data', reason, message);
const failedMount = ofPod('FailedMount', 'secret "tls" not found');

describe('a rollout whose new pod does not start', () => {
  function findAlarmMinute(more: Partial<AppPod>, events: readonly PodWarning[], downNodes: readonly string[] = []) {
    const { recorder, own, app } = openRecorder(appPod('web-1', 'a'), appPod('web-2', 'a', { ...pending, ...more }));
    own('web', { isRollingOut: true });
    recorder.setEvents(events);
    recorder.setDownNodes(new Set(downNodes));
    return [1, 2, 3, 5, 9, 10].find((minute) => app('web', minute * 60)?.hasProblem);
  }

  it.each<[string, Partial<AppPod>, PodWarning[]]>([
    ['a missing Secret, which an operator has had time to create', withoutSecret, []],
    ['a mount that fails', {}, [failedMount]],
    ['too large a request', unscheduled('2 Insufficient memory'), []],
    ['a claim without a class', unbound, [ofClaim('FailedBinding', 'no storage class is set')]],
  ])('alarms after two minutes for %s', (_, pod, events) => {
    expect(findAlarmMinute(pod, events)).toBe(2);
  });

  it.each<[string, Partial<AppPod>, PodWarning[]]>([
    ['a large image', {}, [ofPod('Pulling', 'Pulling image')]],
    ['a large image after a Secret that came late', {}, [failedMount, ofPod('Pulling', 'Pulling image', 40)]],
    ['a volume that is being created', unbound, [ofClaim('ProvisioningFailed', 'code = DeadlineExceeded')]],
    ['a volume that attaches slowly', {}, [ofPod('FailedAttachVolume', 'timed out waiting for external-attacher')]],
    ['a node that is being drained', unscheduled('1 Insufficient cpu, 1 node(s) were unschedulable'), []],
    ['a node that is being added', unscheduled('2 Insufficient cpu'), [ofPod('TriggeredScaleUp', 'scale-up')]],
  ])('waits ten minutes for %s', (_, pod, events) => {
    expect(findAlarmMinute(pod, events)).toBe(10);
  });

  it('waits ten minutes for a node that reboots', () => {
    expect(findAlarmMinute(unscheduled('1 Insufficient cpu, 1 node(s) had untolerated taint(s)'), [], ['b'])).toBe(10);
  });

  describe('with several replicas', () => {
    function isTroubledAtThree(count: number, more: Partial<AppPod>, warning: PodWarning, progress?: string) {
      const names = Array.from({ length: count }, (_, index) => `web-${index + 1}`);
      const { recorder, own, app } = openRecorder(...names.map((name) => appPod(name, 'a', { ...pending, ...more })));
      own('web', { isRollingOut: true, wanted: count });
      recorder.setEvents(names.map((name) => ({ ...warning, object: `Pod/${name}` })));
      for (const seconds of [60, 75, 90, 105])
        for (const key of recorder.takeEventsToRead(seconds * 1000))
          recorder.setObjectEvents(key, progress ? [event(key.replace(' apps', ''), progress, '', 40)] : []);
      return app('web', 180)?.hasProblem;
    }

    it.each([2, 40])('raises no alarm while %i pods pull their image after a late Secret', (count) => {
      expect(isTroubledAtThree(count, {}, failedMount, 'Pulling')).toBe(false);
    });

    it('raises no alarm while nodes are added for them', () => {
      const warning = ofPod('FailedScheduling', '2 Insufficient cpu');
      expect(isTroubledAtThree(2, unscheduled(warning.message), warning, 'TriggeredScaleUp')).toBe(false);
    });

    it('alarms if their Secret does not come', () => {
      expect(isTroubledAtThree(2, {}, failedMount)).toBe(true);
    });
  });

  it('alarms after two minutes if even the node that is down does not match its selector', () => {
    expect(findAlarmMinute(unscheduled("2 node(s) didn't match Pod's node affinity/selector"), [], ['b'])).toBe(2);
  });

  it('keeps the alarm for a wrong selector when a node goes down', () => {
    const mismatch = "node(s) didn't match Pod's node affinity/selector";
    const pod = appPod('web-2', 'a', { ...pending, ...unscheduled(`2 ${mismatch}`) });
    const { recorder, own, app } = openRecorder(appPod('web-1', 'a'), pod);
    own('web', { isRollingOut: true });
    expect(app('web', 120)?.hasProblem).toBe(true);
    recorder.setDownNodes(new Set(['b']));
    recorder.putPod({ ...pod, ...unscheduled(`1 ${mismatch}, 1 node(s) had untolerated taint(s)`) }, 180_000);
    expect(app('web', 180)?.hasProblem).toBe(true);
  });

  it('has the events of that pod and its claim read after a minute, and none once it is ready', () => {
    const { recorder, change } = openRecorder(appPod('web-1', 'a'), appPod('web-2', 'a', pending));
    expect(recorder.takeEventsToRead(50_000)).toEqual([]);
    expect(recorder.takeEventsToRead(60_000)).toEqual(['Pod apps/web-2', 'PersistentVolumeClaim apps/data']);
    expect(recorder.takeEventsToRead(80_000)).toEqual([]);
    change(85, 'web-2', { problem: null });
    expect(recorder.takeEventsToRead(600_000)).toEqual([]);
  });
});

describe('a Job', () => {
  const key = 'Job apps/sync';

  function record(more: Partial<AppPod>) {
    const recorder = new AppRecorder();
    recorder.jobs.put({ id: 'apps/sync', key, createdAt: 0, isWaiting: true });
    recorder.putPod(appPod('sync-1', 'a', { ...pending, workload: null, owner: 'sync', ...more }), 0);
    return recorder;
  }

  it('that cannot start is reported after two minutes, until it is deleted', () => {
    const recorder = record(withoutSecret);
    expect(recorder.settle(119_000).has(key)).toBe(false);
    expect(recorder.settle(120_000).get(key)?.trouble).toBe('blocked run');
    recorder.jobs.remove('apps/sync');
    expect(recorder.settle(121_000).has(key)).toBe(false);
  });

  it('that no node matches stays reported when a node goes down', () => {
    const recorder = record(unscheduled("1 node(s) had untolerated taint(s), 1 node(s) didn't match"));
    expect(recorder.settle(120_000).has(key)).toBe(true);
    recorder.setDownNodes(new Set(['b']));
    expect(recorder.settle(180_000).has(key)).toBe(true);
  });

  it('that queues for room is not reported', () => {
    expect(record(unscheduled('2 Insufficient cpu')).settle(900_000).has(key)).toBe(false);
  });

  it.each([
    ['3 Preemption is not helpful for scheduling', true],
    ['1 Preemption is not helpful for scheduling, 2 No preemption victims found for incoming pod', false],
  ])('that finds no room, with "%s", is reported: %s', (preemption, isReported) => {
    const verdict = `3 Insufficient cpu. preemption: 0/3 nodes are available: ${preemption}.`;
    expect(record(unscheduled(verdict)).settle(121_000).has(key)).toBe(isReported);
  });

  it('that has deleted its crashed pod offers no command for that pod', () => {
    const failing = { ...container, exit: { code: 1, reason: 'Error', message: '' } };
    const recorder = record({ phase: 'Running', failing, crash: { at: 0, reason: 'exit code 1', container: 'main' } });
    const failure = { reason: 'BackoffLimitExceeded', at: 9000 };
    recorder.jobs.put({ id: 'apps/sync', key, createdAt: 0, isWaiting: false, failure });
    const getCommand = () =>
      commandsOf(explainApp(recorder.settle(9000).get(key) ?? expect.unreachable(), toAppFacts({})).remedy);
    expect(getCommand()).toContain('sync-1');
    recorder.removePod('apps/sync-1');
    expect(getCommand()).toBe('kubectl describe job -n apps sync');
  });
});

describe('evictions of pods that are replaced at once', () => {
  function record(...times: readonly number[]) {
    const opened = openRecorder(appPod('web-1', 'a'));
    opened.own('web');
    const evict = (at: number, index: number) =>
      event(`Pod/web-7dff4db944-s28z${index}`, 'Evicted', 'Usage of EmptyDir volume "v" exceeds the limit', at);
    opened.recorder.setEvents(times.map(evict));
    return opened.app;
  }

  it('raise an alarm at the third, which ends within three minutes of the last', () => {
    const app = record(60, 120, 180);
    expect(app('web', 181)?.trouble).toBe('between evictions');
    expect(app('web', 360)?.hasProblem).toBe(false);
  });

  it.each([
    ['two', [120, 180]],
    ['three replicas at the same moment', [178, 179, 180]],
  ])('raise none for %s', (_, times) => {
    expect(record(...times)('web', 181)?.hasProblem).toBe(false);
  });
});

describe('a container that runs again after an exit', () => {
  const restarted = (code: number, reason = 'Error'): FailingContainer => ({
    ...container,
    isRunning: true,
    exit: { code, reason, message: '' },
    lastRun: { since: 100_000, until: 200_000 },
    restart: { at: 200_000, lastRunMs: 100_000 },
  });
  const kill = (at: number, lastAt: number) =>
    event('Pod/web-1', 'Killing', 'Container main failed liveness probe, will be restarted', at, lastAt);

  function assess(more: Partial<AppPod>, events: readonly PodWarning[], seconds: number) {
    const { recorder, at } = openRecorder(appPod('web-1', 'a'));
    recorder.putPod(appPod('web-1', 'a', { restarts: 2, ...more }), 200_000);
    recorder.setEvents(events);
    return at(seconds).get(appKey('web')) ?? expect.unreachable();
  }

  it('is blamed on its probe after the second kill, whatever it exits with, although it is ready', () => {
    const app = assess({ failing: restarted(1) }, [kill(100, 199)], 210);
    expect(app.trouble).toBe('between crashes');
    expect(explainApp(app, toAppFacts({})).brief).toBe('its liveness probe fails');
  });

  it('raises no alarm after a single kill', () => {
    expect(assess({ failing: restarted(0) }, [kill(199, 199)], 210).hasProblem).toBe(false);
  });

  it('keeps row 2 from calling it healthy for two minutes after a single kill', () => {
    const app = assess({ failing: restarted(0) }, [kill(199, 199)], 210);
    const answerAt = (seconds: number) =>
      selectClusterAnswer({ ...clusterOf(homelabNodes), apps: ok(new Map([[app.key, app]])), clock: seconds * 1000 });
    expect(answerAt(319).text).toBe('The nodes are healthy, but web has just restarted.');
    expect(answerAt(319).mood).toBe('healthy');
    expect(answerAt(320).text).toBe('The nodes are healthy.');
  });

  it('is not blamed on a probe that has failed long before a panic', () => {
    const failure = event('Pod/web-1', 'Unhealthy', 'Liveness probe failed: connection refused', 10, 110);
    expect(assess({ failing: restarted(2) }, [failure], 210).hasProblem).toBe(false);
  });

  it.each([
    [200, 'it hits its memory limit'],
    [3000, null],
  ])('is explained by a kill for memory only if that began the failure: unready since %i s', (since, brief) => {
    const failing = { ...restarted(137, 'OOMKilled'), memoryLimitBytes: 1 << 20 };
    const app = assess({ failing, problem: 'running, but not ready', changedAt: since * 1000 }, [], 3100);
    expect(explainApp(app, toAppFacts({})).brief).toBe(brief);
  });
});
