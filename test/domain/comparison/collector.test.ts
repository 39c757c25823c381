import { describe, expect, it } from 'vitest';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import type { AppPod, WarningEvent } from '../../../source/domain/apps/types.ts';
import { type SavedSignals, SignalRecord } from '../../../source/domain/comparison/record.ts';
import { listOccurrences, SignalLog, spreadOccurrences, toSubject } from '../../../source/domain/comparison/signals.ts';
import { appPod, crashLoop } from '../../helpers/apps.ts';

const web = appPod('web-1', 'intel', { createdAt: 0 });
const job = appPod('sync-29000001-bcdfg', 'intel', { workload: null, owner: 'sync-29000001', createdAt: 990_000 });
const crashAt = (seconds: number, exitCode = 1) => ({
  at: seconds * 1000,
  reason: `exit code ${exitCode}`,
  container: `main:${seconds}`,
  exitCode,
});
const nodeWith = (bootId: string, ...bad: string[]) => ({
  id: 'intel',
  bootId,
  conditions: ['Ready', 'DiskPressure'].map((type) => ({
    type,
    status: bad.includes(type) === (type === 'Ready') ? 'False' : 'True',
    message: '',
  })),
});

/** Times are in seconds. The first lists arrive at 1000. */
function open(pods: readonly AppPod[] = [web], saved?: SavedSignals) {
  const recorder = new AppRecorder();
  const record = new SignalRecord((id) => recorder.findPod(id), 900_000, saved);
  const { collector } = record;
  function put(seconds: number, pod: AppPod): void {
    const before = recorder.findPod(pod.id);
    recorder.putPod(pod, seconds * 1000);
    collector.onPod(before, pod, seconds * 1000);
  }
  for (const pod of pods) put(1000, pod);
  collector.onNode(nodeWith('a'), 1_000_000);
  collector.onCurrent(1_000_000);
  return {
    record,
    collector,
    put,
    warn: (seconds: number, more: Partial<WarningEvent> = {}) =>
      collector.onEvent({
        ...{
          id: 'one',
          kind: 'Pod',
          apiVersion: 'v1',
          object: web.id,
          host: '',
          reason: 'Odd',
          message: 'it is odd',
          count: 1,
        },
        ...{ firstAt: seconds * 1000, lastAt: seconds * 1000, ...more },
      }),
    list: () =>
      record.signals.list().map((series) => {
        const times = listOccurrences(series).map(([at, count]) => `${at / 1000}${count === 1 ? '' : `×${count}`}`);
        return `${series.kind} | ${series.signature} | ${series.subject} | ${series.node} | ${times}`;
      }),
  };
}

it.each([
  ['apps/web-8bd89694c-9mknb', 'apps/web'],
  ['apps/backup-29123456-x2gs4', 'apps/backup'],
  ['rook-ceph/rook-ceph-osd-12-5dbd8f97d4-2g7q6', 'rook-ceph/rook-ceph-osd'],
  ['kube-system/kube-scheduler-control-1', 'kube-system/kube-scheduler'],
  ['/pvc-9a4f9396-d576-4184-87bc-85b3a2c39b8c', '/pvc'],
  ['team-12-a/pgsql-face-0', 'team-12-a/pgsql-face'],
])('takes %s for a part of %s', (id, subject) => {
  expect(toSubject(id, 'control-1')).toBe(subject);
});

it.each([46, 48, 52, 55, 60])('gives the pods of a Deployment whose name has %i characters its subject', (length) => {
  const name = 'monitoring-prometheus-blackbox-exporter-internal-europe-zone'.slice(0, length);
  expect(toSubject(`apps/${`${name}-7d8b9c5f6d-`.slice(0, 58)}x2kpq`)).toBe(toSubject(`apps/${name}`));
});

it('counts the warnings of each object of a subject apart', () => {
  const { warn, record } = open();
  const warnOf = (object: string, id: string, count: number) => warn(1100, { kind: 'Engine', object, id, count });
  warnOf('apps/pvc-1', 'a', 1);
  warnOf('apps/pvc-1', 'a', 3);
  warnOf('apps/pvc-1', 'b', 1);
  warnOf('apps/pvc-2', 'c', 2);
  expect(record.signals.list()).toMatchObject([{ subject: 'apps/pvc', objectWarnings: 4 }]);
});

describe('the log', () => {
  const signal = {
    signature: 'a',
    kind: 'warning',
    source: 'event',
    subject: '',
    node: null,
    text: 'x'.repeat(500),
  } as const;

  it('keeps the count, the first and the latest times of a series that grows without end', () => {
    const log = new SignalLog();
    for (let at = 1; at <= 1000; at++) log.add(signal, [[at, 1]]);
    const [series = expect.unreachable()] = log.list();
    const all = listOccurrences(series);
    expect([all.length, all.reduce((sum, [, count]) => sum + count, 0), series.text.length]).toEqual([16, 1000, 199]);
    expect([all[0], ...all.slice(-3)]).toEqual([1, 998, 999, 1000].map((at) => [at, 1]));
    expect(Math.max(...all.map(([, count]) => count))).toBeLessThan(250);
  });

  it('keeps both ends of a long message, since its cause comes last', () => {
    const log = new SignalLog();
    log.add({ ...signal, text: `cannot clone ${signal.text}: no such host` }, [[1, 1]]);
    expect(log.list()[0]?.text).toBe('cannot clone … no such host');
  });

  it('drops the series that has been quiet for longest when it is full', () => {
    const log = new SignalLog();
    for (const subject of ['a', 'b', 'a', ...Array(19_999).keys()])
      log.add({ ...signal, text: '', subject: String(subject) }, [[1, 1]]);
    expect([log.list().length, log.list()[0]?.subject]).toEqual([20_000, 'a']);
  });

  it.each([
    [0, 0, 5, '0,5'],
    [0, 20, 3, '0,1,10,1,20,1'],
    [0, 36_000_000, 10, '28800000,1,36000000,1'],
  ])('spreads what happened from %i to %i, %i times, over the last two hours', (first, last, count, expected) => {
    expect(spreadOccurrences(first, last, count).join()).toBe(expected);
  });
});

describe('a pod', () => {
  it('that crashes is one signal, also if it was unready first and is reported twice', () => {
    const { put, list, record } = open();
    put(1100, { ...web, problem: 'not ready' });
    put(1110, { ...web, problem: 'not ready', crash: crashAt(1110, 137) });
    put(1112, { ...web, restarts: 1, crash: crashAt(1110, 137), changedAt: 1_112_000 });
    expect(list()).toEqual(['unready | unready | apps/web | intel | 1100', 'crash | crash | apps/web | intel | 1110']);
    expect(record.signals.list()[1]).toMatchObject({
      isKilled: true,
      uptimeMs: 1_100_000,
      text: 'crashed with exit code 137',
    });
  });

  it.each([
    [null, 1009, 'crash'],
    [crashAt(400), 1009, 'crash'],
    [crashAt(401), 1009, 'starting'],
    [crashAt(401), 1010, 'crash'],
  ])('that was ready at 1000, after the crash %j, and crashes at %i counts as %s', (crash, at, kind) => {
    const { put, record } = open([{ ...web, changedAt: 1_000_000, crash }]);
    put(at, { ...web, problem: 'not ready', crash: crashAt(at, 143) });
    expect(record.signals.list().at(-1)).toMatchObject({ kind, isKilled: false });
  });

  it('that leaves is no signal, until it is late', () => {
    const { put, warn, collector, list } = open();
    put(1100, { ...web, isLeaving: true, leavesAt: 1_130_000, problem: 'not ready', crash: crashAt(1100) });
    warn(1110);
    for (const at of [1150, 1180, 1185, 1210]) collector.onCurrent(at * 1000);
    warn(1215, { id: 'two' });
    expect(list()).toEqual([
      'warning | late | apps/web | intel | 1180,1210',
      'warning | event Odd | apps/web | intel | 1215',
    ]);
  });

  it('has stopped crashing when it is evicted', () => {
    const { put, record } = open();
    put(1100, { ...web, problem: 'not ready', crash: crashAt(1100) });
    expect(record.signals.list()[0]?.state).toBeUndefined();
    put(1200, { ...web, isLeaving: true });
    expect(record.signals.list()[0]?.state).toEqual({ at: 1_200_000, isFailing: false });
  });

  it('that fails is one signal, also if it is listed again', () => {
    const { put, list, record } = open([job]);
    put(1010, { ...job, problem: 'not ready', crash: crashAt(1010) });
    for (const at of [1011, 1100]) put(at, { ...job, phase: 'Failed', problem: '', crash: crashAt(1010) });
    expect(list()).toEqual(['failed | failed | apps/sync | intel | 1011']);
    expect(record.signals.list()[0]).toMatchObject({ text: 'a pod failed: exit code 1', uptimeMs: 21_000 });
  });

  it('of a Job that is restarted counts as failed', () => {
    const { put, list } = open([job]);
    put(1010, { ...job, problem: 'not ready', restarts: 1, crash: crashAt(1010) });
    expect(list()).toEqual(['failed | crash | apps/sync | intel | 1010']);
  });

  it('of a Job that is new does harm only from its second run, whatever an old one has left', () => {
    const { put, list } = open([{ ...job, phase: 'Failed', changedAt: 500_000 }]);
    for (const [at, owner] of [
      [1100, 'sync-1'],
      [1110, 'sync-1'],
      [1200, 'sync-2'],
    ] as const) {
      put(at, { ...job, owner, id: `apps/${owner}-${at}` });
      put(at, { ...job, owner, id: `apps/${owner}-${at}`, phase: 'Failed' });
    }
    expect(list()).toEqual([
      'notice | failed | apps/sync | intel | 1100,1110',
      'failed | failed | apps/sync | intel | 500,1200',
    ]);
  });

  it.each<[string, Partial<AppPod>, string[]]>([
    ['one crash', { restarts: 2, crash: crashAt(600) }, ['crash | crash | apps/web | intel | 600']],
    [
      'many restarts',
      { restarts: 3, crash: crashAt(600), createdAt: 200_000 },
      ['starting | crash | apps/web | intel | 200,400', 'crash | crash | apps/web | intel | 600'],
    ],
    [
      'a crash loop',
      { ...crashLoop, restarts: 3, crash: crashAt(600), createdAt: 200_000 },
      ['crash | crash | apps/web | intel | 200,400,600'],
    ],
    ['a failure', { phase: 'Failed', changedAt: 500_000 }, ['failed | failed | apps/web | intel | 500']],
    ['restarts by reboots', { restarts: 9 }, []],
  ])('in the first list tells of %s before the run', (_, more, expected) => {
    expect(open([{ ...web, ...more }]).list()).toEqual(expected);
  });
});

describe('an event', () => {
  it('counts once for each repeat, also if it is listed again', () => {
    const { warn, list } = open();
    warn(1100, { firstAt: 900_000, count: 3 });
    warn(1110, { count: 5 });
    warn(1110, { count: 5 });
    expect(list()).toEqual(['warning | event Odd | apps/web | intel | 900,1000,1100,1110×2']);
  });

  it.each<[string, Partial<WarningEvent>, string]>([
    ['the node that it is about', { kind: 'Node', object: '/intel' }, ' | intel'],
    ['the kubelet that reports it', { kind: 'Volume', host: 'intel' }, 'apps/web | intel'],
    ['the node that it names', { kind: 'DaemonSet', message: 'failed on node "intel".' }, 'apps/web | intel'],
    ['no node', { kind: 'Ingress', host: 'controller-abc', message: 'intelligent' }, 'apps/web | null'],
  ])('belongs to %s', (_, more, expected) => {
    const { warn, list } = open();
    warn(1100, more);
    expect(list()).toEqual([`warning | event Odd | ${expected} | 1100`]);
  });

  it.each<[string, Partial<AppPod>, string | undefined]>([
    ['is starting', { problem: 'starting', createdAt: 1_000_000 }, undefined],
    ['has become ready since', { changedAt: 1_105_000, createdAt: 1_000_000 }, undefined],
    ['has been unready for long', { problem: 'not ready' }, 'starting'],
    ['belongs to a Job and cannot start', { problem: 'starting', workload: null }, 'warning'],
    ['belongs to a Job and is just starting', { problem: 'starting', workload: null, createdAt: 1_099_000 }, 'warning'],
    ['belongs to a Job and waits for a node', { problem: 'not scheduled', workload: null, node: '' }, 'starting'],
    ['is gone', { id: 'apps/other' }, 'starting'],
  ])('about a pod that %s has the kind %s', (_, more, kind) => {
    const { warn, record } = open([{ ...web, ...more }]);
    warn(1100);
    expect(record.signals.list()[0]?.kind).toBe(kind);
  });

  it("about the pod of a Job's first run does no harm", () => {
    const { put, warn, list } = open();
    for (const owner of ['sync-1', 'sync-2']) {
      put(1100, { ...job, owner, id: `apps/${owner}` });
      warn(1110, { id: owner, object: `apps/${owner}` });
    }
    expect(list()).toEqual(['notice', 'warning'].map((kind) => `${kind} | event Odd | apps/sync | intel | 1110`));
  });

  it.each([
    ['Unhealthy', 'unready'],
    ['DNSConfigForming', 'event DNSConfigForming'],
  ])('%s about a pod that stays ready does no harm', (reason, signature) => {
    const { warn, list } = open();
    warn(1100, { reason });
    expect(list()).toEqual([`notice | ${signature} | apps/web | intel | 1100`]);
  });

  it('has its object read, unless that is a pod or a node, and notes if somebody has changed that', () => {
    const { warn, collector, record } = open();
    for (const kind of ['HelmRelease', 'Pod', 'Node']) warn(1100, { id: kind, kind, count: 20 });
    expect(collector.objects.takeDue(1_100_000)).toEqual([{ key: 'HelmRelease apps/web-1', api: 'v1' }]);
    collector.objects.noteRead('HelmRelease apps/web-1', { changedAt: 950_000 }, 1_100_000);
    expect(record.current.changed).toEqual(['apps/web']);
  });

  it('that Kubernetes may be holding back has ended when its pod is gone', () => {
    const { warn, collector, record } = open();
    warn(1100, { count: 10 });
    collector.onPodRemoved(web.id, 1_110_000);
    expect(record.signals.list()[0]?.state).toEqual({ at: 1_110_000, isFailing: false });
  });

  it('is not counted again after a resume', () => {
    const first = open();
    first.warn(1100, { firstAt: 1_000_000, count: 2 });
    first.collector.onCurrent(1_150_000);
    const second = open([web], JSON.parse(JSON.stringify(first.record.current)));
    second.warn(1200, { firstAt: 1_000_000, count: 3 });
    expect(second.list()).toEqual(['warning | event Odd | apps/web | intel | 1000,1100,1200']);
  });
});

describe('a boot that Kubernetes reports', () => {
  /** @param seen - the boot IDs that Talos has shown during the step, which has ended long ago */
  function listUnasked(seen: readonly (string | null)[], reported: readonly string[], node = 'intel') {
    const { record, collector, list } = open();
    record.disruptions.noteStep({ ticket: 1, node, isControlPlane: true, isStarted: true }, 1_000_000);
    for (const bootId of seen) record.disruptions.noteBoot(1, bootId);
    record.disruptions.noteStep(null, 1_050_000);
    for (const [index, bootId] of reported.entries()) collector.onNode(nodeWith(bootId), (2000 + index) * 1000);
    return list().map((one) => one.split(' | ').at(-1));
  }

  it.each([
    ["is no signal if it is the step's own, however late it comes", ['b'], ['a', 'b'], []],
    ['is one if it follows that', ['b'], ['b', 'c'], ['2001']],
    ['is one even if the run has seen it too', ['b', 'c'], ['b', 'c'], ['2001']],
    ['is one if the step has caused no boot', [], ['b'], ['2000']],
    ["is the step's own once, if Talos has not told its ID", [null], ['b', 'c'], ['2001']],
    ['is one if Kubernetes had the boot of the step from the start', ['a'], ['a', 'b'], ['2001']],
  ])('%s', (_, seen, reported, unasked) => {
    expect(listUnasked(seen, reported)).toEqual(unasked);
  });

  it("is one if the step was another node's", () => {
    expect(listUnasked(['b'], ['b'], 'ryzen')).toEqual(['2000']);
  });
});

it('notes a boot, a condition that turns bad, and one that stays so', () => {
  const { collector, list } = open();
  collector.onNode(nodeWith('b', 'Ready'), 1_100_000);
  collector.onNode(nodeWith('b', 'Ready', 'DiskPressure'), 1_110_000);
  collector.onNode(nodeWith('b', 'DiskPressure'), 1_120_000);
  for (const at of [1125, 1130, 1160]) collector.onCurrent(at * 1000);
  collector.onNodeRemoved('intel');
  collector.onCurrent(1_300_000);
  expect(list()).toEqual([
    'boot | boot |  | intel | 1100',
    'crash | condition Ready |  | intel | 1100',
    'crash | condition DiskPressure |  | intel | 1110',
    'warning | lasting DiskPressure |  | intel | 1125,1160',
  ]);
});

it.each([
  ['example.org/NetworkReady', 'True', 'True', []],
  ['example.org/NetworkReady', 'True', 'False', ['the node reported example.org/NetworkNotReady']],
  ['DiskPressure', 'True', 'True', ['the node reported DiskPressure']],
  ['EtcdIsVoter', 'True', 'True', []],
  ['KernelDeadlock', 'False', 'True', ['the node reported KernelDeadlock']],
])('the condition %s, which goes from %s to %s, gives %j', (type, before, now, texts) => {
  const { collector, record } = open();
  for (const status of [before, now])
    collector.onNode({ id: 'ryzen', bootId: 'a', conditions: [{ type, status, message: '' }] }, 1_100_000);
  collector.onCurrent(1_200_000);
  expect([...new Set(record.signals.list().map(({ text }) => text))]).toEqual(texts);
});

it('holds an event back until its pod is listed', () => {
  const pods = new Map<string, AppPod>();
  const { collector, signals } = new SignalRecord((id) => pods.get(id), 900_000);
  const about = { id: 'one', kind: 'Pod', apiVersion: 'v1', object: web.id, host: '', reason: 'Odd', message: '' };
  collector.onEvent({ ...about, count: 1, firstAt: 950_000, lastAt: 950_000 });
  pods.set(web.id, web);
  collector.onCurrent(1_000_000);
  expect(signals.list()).toMatchObject([{ kind: 'warning', node: 'intel' }]);
});

it('counts the first crash of a Deployment that is new, unlike that of a Job', () => {
  const { put, list } = open([]);
  put(1100, web);
  put(1200, { ...web, problem: 'not ready', crash: crashAt(1200) });
  expect(list()).toEqual(['crash | crash | apps/web | intel | 1200']);
});

it('takes the crash loop of a pod that was not ready at first for no news', () => {
  const sick = { ...web, problem: 'not ready' };
  const { put, list } = open([sick]);
  put(1100, { ...sick, crash: crashAt(1100) });
  expect(list()).toEqual(['starting | crash | apps/web | intel | 1100']);
});

it('does not count a crash from before a resume again', () => {
  const crashed = { ...web, restarts: 1, crash: crashAt(950) };
  const saved = open([crashed]).record.current;
  expect(open([crashed], saved).list()).toEqual(['crash | crash | apps/web | intel | 950']);
});
