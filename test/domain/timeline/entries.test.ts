import { describe, expect, it } from 'vitest';
import type { PastChange } from '../../../source/domain/cluster/history/history.ts';
import { buildTimelineEntries, findUnexpectedBoots } from '../../../source/domain/timeline/entries.ts';
import { listKnownBoots } from '../../../source/domain/timeline/known-boots.ts';
import { findPastServiceFailures, findPodNameByUid } from '../../../source/domain/timeline/machine-history.ts';
import { type NoteOfKind, type TimelineNote, toMachineSnapshot } from '../../../source/domain/timeline/notes.ts';
import type { PastBoot } from '../../../source/domain/timeline/types.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../helpers/doctor.ts';
import { failed, pastChange, succeeded } from '../../helpers/history.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';

type Name = keyof typeof addresses;

/** So many minutes ago. */
const ago = (minutes: number): number => readAt - minutes * 60_000;
const machine = (name: Name) => toMachineSnapshot(homelabNode(name));
const watch = (from: number, to = 0): TimelineNote => ({ kind: 'watch', at: ago(from), until: ago(to) });

const spell = (
  name: Name | null,
  what: NoteOfKind<'spell'>['what'],
  from: number,
  to: number,
  more: Partial<NoteOfKind<'spell'>> = {},
): TimelineNote => ({
  ...{ kind: 'spell', machine: name && machine(name), what, subject: '', reason: '' },
  ...{ at: ago(from), until: ago(to), sawStart: true, sawEnd: to > 0, ...more },
});

const boot = (name: Name, at: number, version = 'v1.13.1'): NoteOfKind<'boot'> => ({
  kind: 'boot',
  machine: machine(name),
  at: ago(at),
  marker: String(at),
  version,
});

/** A boot older than the timeline. */
const old = (name: Name) => boot(name, 50_000);

const logged = (at: number, lastLine: number, cause: PastBoot['cause'], more: Partial<PastBoot> = {}) => ({
  ...{ startedAt: ago(at), previousEndedAt: ago(lastLine), cause, detail: null, hardware: null, ...more },
});

const log = (name: Name, ...boots: NoteOfKind<'log'>['boots']): TimelineNote => ({
  kind: 'log',
  machine: machine(name),
  at: readAt,
  marker: `${boots.length}`,
  boots,
});

const input = (notes: readonly TimelineNote[], changes: readonly PastChange[] = []) => ({
  notes,
  changes,
  nodes: homelabNodes,
  now: readAt,
});
const entries = (...given: Parameters<typeof input>) => buildTimelineEntries(input(...given));
const lines = (...given: Parameters<typeof input>) =>
  entries(...given).map(({ severity, nodes, text }) => `${severity} [${nodes.map(({ name }) => name).join()}] ${text}`);

const kubelet = { subject: 'kubelet', reason: 'exit code 1' };

it('raises no alarm for an etcd member that is down during an upgrade and its rollback', () => {
  const restart = (at: number, version: string) => [
    spell('intel', 'silent', at, at - 1),
    spell('intel', 'member', at, at - 1.5),
    boot('intel', at - 0.8, version),
  ];
  const notes = [watch(600), old('intel'), ...restart(300, 'v1.13.3'), ...restart(294, 'v1.13.1')];
  const changes = [
    pastChange(ago(300.2), addresses.intel, 'upgrade --image installer:v1.13.3', succeeded),
    pastChange(ago(294.2), addresses.intel, 'rollback', succeeded),
  ];
  expect(entries(notes, changes).map(({ severity }) => severity)).toEqual(['calm', 'calm']);
});

describe('a planned power cycle whose silence is noticed after the kernel has started', () => {
  const notes = [
    watch(600),
    old('intel'),
    spell('intel', 'leaving', 300, 298.45, { subject: 'rebooting' }),
    spell('intel', 'silent', 298.5, 296.8),
    boot('intel', 298.3),
    log('intel', logged(299.3, 299.6, 'requested')),
  ];
  const changes = [pastChange(ago(300.1), addresses.intel, 'reboot --mode powercycle', succeeded)];

  it('is one calm entry with the whole downtime', () => {
    expect(entries(notes, changes)).toMatchObject([{ severity: 'calm', details: ['It was down for 3 min.'] }]);
  });

  it('hides no outage of another node, and none after its return', () => {
    const outages = [spell('ryzen', 'silent', 299, 297), spell('intel', 'silent', 296.3, 293.3)];
    expect(lines([...notes, ...outages], changes)).toEqual([
      'calm [intel] rebooted, by you',
      'bad [ryzen] not responding for 2 min',
      'bad [intel] not responding for 3 min',
    ]);
  });
});

describe('a node outage', () => {
  const crash = [
    watch(600),
    old('intel'),
    spell('intel', 'silent', 300, 296),
    spell('intel', 'member', 300, 295),
    spell('intel', 'service', 296, 295.5, kubelet),
    { kind: 'leader', machine: machine('intel'), at: ago(600) },
    { kind: 'leader', machine: machine('ryzen'), at: ago(299.5) },
    boot('intel', 296.4),
    log('intel', logged(296.5, 400, 'unexpected', { hardware: 'the CPU reached its thermal limit' })),
  ] as const;

  it('is one entry, with related events as details', () => {
    expect(entries(crash)).toEqual([
      {
        key: expect.any(String),
        kind: 'outage',
        severity: 'bad',
        at: ago(300),
        endedAt: ago(296),
        isOngoing: false,
        nodes: [{ name: 'intel', address: addresses.intel }],
        text: 'down for 4 min: no clean shutdown, the CPU reached its thermal limit',
        details: ['kubelet failed for 30 s', 'etcd member unhealthy for 5 min', 'ryzen became the etcd leader'],
        log: { id: 'kernel', at: ago(296.5), isBeforeBoot: true },
      },
    ]);
  });

  it('appears once if two talos-tui instances saw it, and keeps its key when it ends', () => {
    const second = [watch(500), spell('intel', 'silent', 299.8, 295.9), spell('intel', 'member', 299.7, 295)];
    const [ongoing] = entries([watch(600), spell('intel', 'silent', 300, 0)]);
    expect(ongoing).toMatchObject({ text: 'not responding', isOngoing: true, endedAt: null });
    expect(entries([...crash, ...second]).map(({ key }) => key)).toEqual([ongoing?.key]);
  });

  it('does not absorb a service failure soon after the boot, unless the service is etcd', () => {
    const linesOf = (subject: string) => lines([...crash, spell('intel', 'service', 295, 293, { subject })]).slice(1);
    expect([linesOf('cri'), linesOf('etcd')]).toEqual([['warning [intel] cri failed for 2 min'], []]);
  });

  it('does not absorb a service failure that persists', () => {
    expect(lines([...crash, spell('intel', 'service', 295, 0, { subject: 'cri' })])[1]).toBe(
      'warning [intel] cri failed',
    );
  });

  it('has only approximate times if talos-tui was not running', () => {
    const notes = [
      watch(700, 600),
      watch(1),
      log('intel', logged(296, 300, 'unexpected'), logged(100, 290, 'unexpected')),
    ];
    expect(entries(notes)).toMatchObject([
      { kind: 'unwatched', at: ago(600), endedAt: ago(1), text: 'not watched for 9 h 59 min' },
      { at: ago(296), notBefore: ago(300), text: 'down for up to 4 min: no clean shutdown' },
      { at: ago(100), notBefore: ago(290), text: 'stopped unexpectedly: no clean shutdown' },
    ]);
    expect(entries(notes)[1]?.details.join()).toMatch(/unknown.*KmsgLogConfig/);
  });

  it('stays one entry across talos-tui restarts, and notes the unobserved time', () => {
    const unnamed = { id: null, name: addresses.intel, address: addresses.intel };
    const notes = [watch(700, 600), spell('intel', 'silent', 650, 600, { sawEnd: false }), watch(5)];
    const [outage, ...rest] = entries([
      ...notes,
      spell('intel', 'silent', 5, 0, { sawStart: false, machine: unnamed }),
    ]);
    expect(outage).toMatchObject({
      at: ago(650),
      isOngoing: true,
      details: [expect.stringMatching(/^Nobody watched/)],
    });
    expect(rest.map(({ kind }) => kind)).toEqual(['unwatched']);
    expect(lines(notes)[0]).toBe('bad [intel] not responding for at least 50 min');
    expect(lines([...notes, old('intel'), boot('intel', 530)])[0]).toBe(
      'warning [intel] rebooted, down for 2 h: reason unknown',
    );
  });

  it('is grouped with outages of other nodes within the same minute', () => {
    const stop = (name: Name, at: number) => log(name, logged(at, 310, 'unexpected'));
    const notes = [stop('ryzen', 300), stop('intel', 299.5), stop('m1mac', 290)];
    expect(lines(notes)).toEqual([
      'bad [ryzen,intel] 2 machines stopped unexpectedly within a minute',
      'bad [m1mac] down for up to 20 min: no clean shutdown',
    ]);
    expect(entries(notes)[0]?.details[0]).toContain('power supply');
  });

  it('is not called an unexpected stop when grouped with a reboot of unknown cause', () => {
    const notes = [log('ryzen', logged(300, 310, 'unexpected')), log('intel', logged(299.5, 310, 'unknown'))];
    expect(lines(notes)).toEqual(['bad [ryzen,intel] 2 machines rebooted within a minute']);
  });

  it('is one entry in a boot loop', () => {
    const boots = Array.from({ length: 200 }, (_, index) => logged(500 - 2 * index, 501 - 2 * index, 'unexpected'));
    expect(lines([log('intel', ...boots)])).toEqual(['bad [intel] rebooted 200 times in a row']);
  });

  it('is not inferred when a different machine takes over an address', () => {
    const before = { ...boot('intel', 50_000, 'v1.12.0'), machine: { ...machine('intel'), id: 'another' } };
    expect(lines([before, boot('intel', 100)])).toEqual(['calm [intel] started']);
  });
});

describe('a planned change', () => {
  const away = [watch(600), old('intel'), spell('intel', 'silent', 100, 98), spell('intel', 'member', 100, 97)];
  const back = [...away, boot('intel', 98.5)];
  const ours = (command: string, at = 101, name: Name = 'intel') =>
    pastChange(ago(at), addresses[name], command, succeeded);

  it.each([
    ['rebooted, by you', [], [ours('reboot')]],
    ['rebooted, by you', [log('intel', logged(98.5, 200, 'unexpected'))], [ours('reboot')]],
    ['rebooted', [spell('intel', 'leaving', 100.5, 100, { subject: 'rebooting' })], []],
    ['rebooted through the Talos API', [log('intel', logged(98.5, 100, 'requested', { detail: 'reboot' }))], []],
    ['shut down with the power button', [log('intel', logged(98.5, 100, 'power-button'))], []],
  ])('raises no alarm: %s', (text, notes, changes) => {
    expect(lines([...back, ...notes], changes)).toEqual([`calm [intel] ${text}`]);
  });

  it.each([
    ['upgrade --image x:v1.13.1', 'v1.13.9', 'v1.13.1', 'calm [intel] Talos v1.13.9 → v1.13.1, by you'],
    ['rollback', 'v1.13.9', 'v1.13.1', 'calm [intel] Talos v1.13.9 → v1.13.1, by you'],
    ['rollback', 'v1.13.1', 'v1.13.0', 'warning [intel] came back with v1.13.1 after its rollback to v1.13.0'],
  ])(
    'prints the versions of its step, also if the boot before went unseen: %s from %s',
    (command, fromVersion, toVersion, line) => {
      const step = pastChange(ago(101), addresses.intel, command, { ...succeeded, fromVersion, toVersion });
      expect(lines([...away, boot('intel', 98.5, 'v1.13.1')], [step])).toEqual([line]);
    },
  );

  it('does not hide a later unexpected stop, and neither does a failed command', () => {
    const refused = pastChange(ago(101), addresses.intel, 'reboot', failed);
    const notes = [...back, log('intel', logged(104, 105, 'requested'), logged(98.5, 102, 'unexpected'))];
    expect(entries(notes, [ours('reboot', 106), refused]).map(({ severity }) => severity)).toEqual(['calm', 'bad']);
  });

  it('does not hide a stop just after the boot', () => {
    const booted = [watch(600), old('intel'), boot('intel', 100)];
    const severities = (...notes: TimelineNote[]) =>
      entries([...booted, ...notes], [ours('reboot')]).map(({ severity }) => severity);
    expect(severities(spell('intel', 'silent', 99, 0))).toEqual(['calm', 'bad']);
    expect(lines([...booted, spell('intel', 'silent', 99, 97), boot('intel', 97.5)], [ours('reboot')])).toEqual([
      'calm [intel] rebooted, by you',
      'warning [intel] rebooted, down for 2 min: reason unknown',
    ]);
  });

  it('raises an alarm if a rebooted node does not come back', () => {
    const waiting = (minutes: number, command: string) =>
      lines([watch(600), spell('intel', 'silent', minutes, 0)], [ours(command, minutes + 1)]);
    expect(waiting(2, 'reboot')).toEqual(['calm [intel] rebooting, by you']);
    expect(waiting(20, 'reboot')).toEqual(['bad [intel] not responding after its reboot began']);
    expect(waiting(200, 'shutdown')).toEqual(['calm [intel] shut down, by you']);
  });

  it('is calm for a rollback after an upgrade whose boot went unseen', () => {
    const changes = [ours('upgrade --image x:v1.13.9', 103), ours('rollback', 91)];
    expect(lines([old('intel'), boot('intel', 90)], changes)).toEqual(['calm [intel] Talos rolled back, by you']);
  });

  describe('to the only control plane', () => {
    const nodes = [homelabNode('ryzen'), homelabNode('intel', { machineType: 'worker' })];
    const notReady = { subject: 'kubernetes', reason: 'not ready in Kubernetes' };
    const report = (changes: readonly PastChange[], notReadyUntil: number) => {
      const notes = [
        ...[watch(600), old('ryzen'), spell('ryzen', 'silent', 100, 97), boot('ryzen', 98)],
        ...[spell(null, 'quorum', 97, 96), spell('intel', 'problem', 96, notReadyUntil, notReady)],
      ];
      return buildTimelineEntries({ notes, changes, nodes, now: readAt }).map(
        ({ severity, kind }) => `${severity} ${kind}`,
      );
    };

    it('includes the lost quorum and the workers that were NotReady meanwhile', () => {
      expect(report([ours('reboot', 101, 'ryzen')], 95)).toEqual(['calm boot']);
    });

    it('does not include a worker that stays NotReady', () => {
      expect(report([ours('reboot', 101, 'ryzen')], 60)).toEqual(['calm boot', 'warning problem']);
    });

    it('is needed to explain them', () => {
      expect(report([], 95)).toEqual(['warning outage', 'bad etcd', 'warning problem']);
    });
  });

  it('is one entry for all upgraded nodes, plus a warning for a node that rolled back', () => {
    const names = ['ryzen', 'intel', 'm1mac'] as const;
    const notes = names.flatMap((name, at) => [old(name), boot(name, 100 - 5 * at, at < 2 ? 'v1.13.9' : 'v1.13.1')]);
    const changes = names.map((name, at) => ours('upgrade --image x:v1.13.9', 103 - 5 * at, name));
    expect(lines(notes, changes)).toEqual([
      'calm [ryzen,intel] Talos v1.13.1 → v1.13.9, by you',
      'warning [m1mac] came back with v1.13.1 after its upgrade to v1.13.9',
    ]);
  });

  it('is distinguished from external configuration changes, and includes snapshots', () => {
    const configured = (at: number): TimelineNote => ({
      kind: 'configured',
      machine: machine('intel'),
      at: ago(at),
    });
    const changes = [
      ours('apply-config', 300),
      ours('etcd snapshot /a', 50),
      pastChange(ago(9), addresses.intel, 'etcd snapshot /b', failed),
      ours('service kubelet restart', 7),
      pastChange(ago(5), addresses.intel, 'service kubelet restart', failed),
    ];
    expect(
      lines([configured(300), spell('intel', 'service', 299.9, 299.5, kubelet), configured(200)], changes),
    ).toEqual([
      'calm [intel] configuration changed, by you',
      'calm [intel] configuration changed outside talos-tui',
      'calm [] etcd snapshot saved',
      'warning [] etcd snapshot failed',
      'calm [intel] kubelet restart, by you',
      'warning [intel] kubelet restart failed',
    ]);
  });
});

it('shows a crash loop as one entry, and ignores a brief etcd election', () => {
  const loop = [50, 48, 46].map((at) => spell('ryzen', 'service', at, at - 1, kubelet));
  expect(lines([...loop, spell('intel', 'member', 20, 19.9)])).toEqual(['warning [ryzen] kubelet failed 3 times']);
});

it('shows a change once if two talos-tui instances recorded it', () => {
  const twice = (at: number, version: string, leader: Name): TimelineNote[] =>
    [at, at - 0.1].flatMap((one) => [
      { kind: 'kubelet', machine: machine('intel'), at: ago(one), version },
      { kind: 'leader', machine: machine(leader), at: ago(one) },
    ]);
  expect(lines([...twice(90, 'v1.34.1', 'ryzen'), ...twice(50, 'v1.35.0', 'm1mac')])).toEqual([
    'calm [m1mac] became the etcd leader',
    'calm [intel] kubelet v1.34.1 → v1.35.0',
  ]);
});

it('raises no alarm while the only endpoint reboots as planned', () => {
  const away = (from: number) => [
    spell('intel', 'leaving', from + 0.2, from, { subject: 'rebooting', sawEnd: false }),
    spell(null, 'unreachable', from, 0),
  ];
  expect(entries(away(2)).map(({ severity }) => severity)).toEqual(['calm']);
  expect(lines(away(20))[1]).toBe('warning [] cluster unreachable from here');
});

it('does not count the time between two outages', () => {
  const twice = (minutes: number) => [
    watch(600),
    ...[20, 17].map((at) => spell(null, 'unreachable', at, at - minutes)),
  ];
  expect(lines(twice(2 / 60))).toEqual([]);
  expect(lines(twice(0.5))).toEqual(['warning [] cluster unreachable from here 2 times']);
});

it('does not call the start of a service a failure, unless it stays unhealthy', () => {
  const started = { subject: 'kubelet', reason: 'Started task kubelet (PID 351) for container kubelet' };
  const unhealthyFor = (minutes: number) => lines([watch(600), spell('intel', 'service', 20, 20 - minutes, started)]);
  expect(unhealthyFor(22 / 60)).toEqual([]);
  expect(unhealthyFor(4)).toEqual(['warning [intel] kubelet failed for 4 min']);
});

it('uses service events to find the end of a failure that talos-tui did not observe', () => {
  const notes = [watch(600, 50), spell('intel', 'service', 52, 50, { ...kubelet, sawEnd: false })];
  const events = [{ state: 'Running', message: 'Health check successful', at: ago(40) }];
  const asked = { node: homelabNode('intel'), boot: old('intel'), notes, now: readAt };
  const ended = [...notes, ...findPastServiceFailures(asked, 'kubelet', events)];
  expect(entries(ended)[0]).toMatchObject({ text: 'kubelet failed for 12 min', details: ['exit code 1'] });
  expect(findPastServiceFailures({ ...asked, notes: ended }, 'kubelet', events)).toEqual([]);
});

it('shows etcd quorum loss and removed members', () => {
  const members = (at: number, ...names: string[]): TimelineNote => ({
    kind: 'members',
    at: ago(at),
    members: names.map((name) => ({ id: name, name })),
  });
  const lost = [
    spell(null, 'quorum', 650, 647),
    spell('ryzen', 'member', 650, 647),
    spell('intel', 'member', 650, 646),
  ];
  const notes = [watch(700, 600), watch(1), members(700, 'a', 'b'), members(0.95, 'a'), ...lost];
  expect(entries(notes)).toMatchObject([
    { text: 'etcd had no quorum for 3 min', severity: 'bad' },
    { kind: 'unwatched' },
    { text: 'etcd member b removed', severity: 'warning', notBefore: ago(600) },
  ]);
});

it('counts OOM kills per pod, and names the pod', () => {
  const pod = findPodNameByUid(['kube-system_dns_11-22', 'media_transcode_33-44'], '33-44');
  const kill = (at: number, name: string | null): TimelineNote => ({
    kind: 'kill',
    machine: machine('m1mac'),
    at: ago(at),
    podUid: '33-44',
    process: 'ffmpeg',
    pod: name,
  });
  expect(lines([kill(90, pod), kill(89.99, pod), kill(70, null)])).toEqual([
    'warning [m1mac] out of memory: media/transcode killed 2 times',
  ]);
  expect(lines([kill(90, null)])).toEqual(['warning [m1mac] out of memory: ffmpeg killed']);
});

it("finds a past failure in a service's events, and records it only once", () => {
  const events = [
    { state: 'Running', message: 'Started task', at: ago(48) },
    { state: 'Failed', message: 'exit code 1', at: ago(50) },
    { state: 'Running', message: 'Started task', at: ago(900) },
  ];
  const asked = { node: homelabNode('intel'), boot: boot('intel', 900), notes: [], now: readAt };
  const notes = findPastServiceFailures(asked, 'kubelet', events);
  expect(lines(notes)).toEqual(['warning [intel] kubelet failed for 2 min']);
  expect(findPastServiceFailures({ ...asked, notes }, 'kubelet', events)).toEqual([]);
});

describe('the doctor', () => {
  function findings(...stops: number[]) {
    const { cluster, viewState } = doctorInput({});
    const notes = [log('intel', ...stops.map((at) => logged(at, at + 5, 'unexpected')), logged(10, 11, 'requested'))];
    const { groups, notices } = selectDiagnosis(cluster, { ...viewState, stops: findUnexpectedBoots(input(notes)) });
    return [...groups, ...notices].map(({ cause }) => cause);
  }

  it('names a machine that keeps stopping unexpectedly', () => {
    expect(findings(5000, 3000, 300)).toMatchObject([
      { node: addresses.intel, severity: 'bad', text: 'stopped unexpectedly 3 times in 7 days' },
    ]);
    expect(findings(5000, 3000, 2000)).toMatchObject([{ severity: 'notice' }]);
  });

  it('suspects the kernel, and not the power supply, if the kernel crashed', () => {
    const { cluster, viewState } = doctorInput({});
    const crashes = [900, 600, 300].map((at) => ({
      ...logged(at, at + 5, 'unexpected'),
      detail: 'kernel BUG',
    }));
    const stops = findUnexpectedBoots(input([log('intel', ...crashes)]));
    expect(selectDiagnosis(cluster, { ...viewState, stops }).groups[0]?.cause.next).toContain(
      'The node’s kernel crashed.',
    );
  });

  it('reports a single unexpected stop only during the following hour', () => {
    expect(findings(40)).toMatchObject([{ severity: 'notice', text: 'stopped unexpectedly in the last hour' }]);
    expect(findings(70)).toEqual([]);
  });

  it('counts neither old stops nor planned reboots', () => {
    expect(findings(12_000, 3000, 300)).toEqual([]);
  });
});

it('leaves out a health check that timed out and passed again, and names one that goes on', () => {
  const timeout = { subject: 'kubelet', reason: 'Health check failed: context deadline exceeded' };
  expect(lines([watch(60), spell('intel', 'service', 30, 29.8, timeout)])).toEqual([]);
  expect(lines([watch(60), spell('intel', 'service', 30, 25, timeout)]).join()).toContain(
    'kubelet health check timed out',
  );
});

it('counts a slow boot once', () => {
  expect(listKnownBoots([log('intel', logged(30, 31, 'requested')), boot('intel', 27.7)])).toHaveLength(1);
});
