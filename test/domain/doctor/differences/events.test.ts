import { describe, expect, it } from 'vitest';
import type { PastChange } from '../../../../source/domain/cluster/history/history.ts';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import {
  mapMachineEvents,
  type NotedEvent,
  toLeavingEvent,
} from '../../../../source/domain/timeline/machine-events.ts';
import { type TimelineNote, toMachineSnapshot } from '../../../../source/domain/timeline/notes.ts';
import { selectDiagnosedNodes } from '../../../../source/state/doctor/select-diagnosis.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { compareProblem, listAll } from '../../../helpers/differences.ts';
import { addresses, type Case, doctorInput } from '../../../helpers/doctor.ts';
import { about, ago, iso, talos } from '../../../helpers/doctor-findings.ts';
import { pastChange, succeeded } from '../../../helpers/history.ts';
import { type FactOverrides, homelabNode } from '../../../helpers/nodes.ts';

const { intel, ryzen } = addresses;

interface Past extends Case {
  readonly events?: readonly NotedEvent[];
  readonly changes?: readonly PastChange[];
  readonly hosts?: readonly string[];
}

function explain(finding: Partial<DoctorFinding>, { events = [], changes = [], hosts = [intel], ...wanted }: Past) {
  const { cluster, viewState } = doctorInput(wanted);
  const problem = { name: 'application', since: ago(20), ...finding } as const;
  const sources = { machineEvents: new Map([[intel, events]]), changes };
  const group = compareProblem(
    problem,
    hosts.length > 0 ? hosts : [null],
    selectDiagnosedNodes(cluster, viewState),
    sources,
  );
  return { next: group.cause.next, leads: listAll(group), evidence: group.cause.evidence?.map(({ text }) => text) };
}

const withIntel = (facts: FactOverrides) => clusterOf(homelabNodes.with(1, homelabNode('intel', facts)));
const event = (minutes: number, kind: NotedEvent['kind'] = 'other') => ({
  at: ago(minutes),
  kind,
  text: `did ${minutes}`,
});

describe('a problem without a cause', () => {
  const leadsOf = (past: Past, more = {}) => explain({ isCauseUnknown: true, ...more }, past).leads;

  it('has the events before it as leads, the closest first', () => {
    expect(leadsOf({ events: [28, 23, 19.6, 18].map((at) => event(at)) })).toEqual(['did 19.6', 'did 23', 'did 28']);
  });

  it('has no lead from long before, or from another node', () => {
    expect(leadsOf({ events: [event(90)] })).toEqual([]);
    expect(leadsOf({ events: [event(21)], hosts: [ryzen] })).toEqual([]);
    expect(leadsOf({ events: [event(21)], hosts: [] })).toHaveLength(1);
  });

  it('has the events of the last hour as leads if its start is unknown', () => {
    expect(leadsOf({ events: [event(60), event(40)] }, { since: null })).toEqual(['did 40']);
  });

  it('has a service that exited as a lead', () => {
    const exit = 'service[cri](Waiting): Error running Process(containerd), going to restart forever: signal: hangup';
    const kernelLog = [talos(22, exit), talos(21, 'service[cri](Running): Health check successful')];
    expect(leadsOf({ read: { intel: { kernelLog } } })).toEqual(['lost its service cri: signal: hangup']);
  });

  it('has no lead from the timeline about its own service', () => {
    const events = [{ ...event(21), service: 'cri' }];
    expect(['service:cri', 'service:kubelet'].map((key) => leadsOf({ events }, about(key)).length)).toEqual([0, 1]);
  });

  it('has a link that went down as a lead', () => {
    const kernelLog = ['Down', 'Up'].map((state) => `kern: info: [${iso(22)}]: igc eth0: NIC Link is ${state}`);
    expect(leadsOf({ read: { intel: { kernelLog } } })).toEqual(['lost a link: igc eth0: NIC Link is Down']);
  });

  it('has a service that changed as a lead, unless it is the problem, or the machine was booting', () => {
    const services = [{ id: 'cri', state: 'Running', health: 'OK', message: 'Started', changedAt: ago(21) }] as const;
    const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker: iso(22) };
    expect(leadsOf({ cluster: withIntel({ services }) })).toEqual(['had a change in its service cri: Started']);
    expect(leadsOf({ cluster: withIntel({ services }) }, { ...about('service:cri') })).toEqual([]);
    expect(leadsOf({ cluster: withIntel({ services, machineStatus }) })).toEqual(['booted']);
  });
});

it('adds no lead to a problem with a known cause', () => {
  expect(explain({}, { events: [event(21)] }).leads).toEqual([]);
});

it('blames kexec only for a machine that is silent', () => {
  const past = { events: [toLeavingEvent('rebooting', ago(21))] };
  expect(explain({ isCauseUnknown: true, severity: 'bad' }, past).next).toBe('Look.');
  expect(explain({ name: 'not-responding', severity: 'warning' }, past).next).toBe('Look.');
});

describe('a silent machine', () => {
  const explainSilence = (past: Past) => explain({ name: 'not-responding', severity: 'bad' }, past);
  const rebooting = { stage: 'rebooting', ready: false, unmetConditions: [], bootMarker: iso(900) };

  it.each<[string, Past]>([
    ['began to reboot 21 min', { events: [toLeavingEvent('rebooting', ago(21)), event(20.5)] }],
    ['began an upgrade 21 min', { changes: [pastChange(ago(21), intel, 'upgrade --image a:v1')] }],
    ['began to reboot 20 min', { cluster: withIntel({ machineStatus: rebooting }) }],
  ])('that %s ago may not survive kexec', (text, past) => {
    expect(explainSilence(past)).toMatchObject({
      next: expect.stringMatching(/^Look\. Power-cycle the machine.*kexec/),
      evidence: [`it ${text} ago, and has not come back from the reboot`],
    });
  });

  it.each<[string, Past]>([
    ['it has booted since', { events: [toLeavingEvent('rebooting', ago(25)), event(24, 'boot')] }],
    ['the reboot was long before', { events: [toLeavingEvent('rebooting', ago(600))] }],
    ['it was shut down', { cluster: withIntel({ machineStatus: { ...rebooting, stage: 'shutting down' } }) }],
    ['our reboot saw it come back', { changes: [pastChange(ago(25), intel, 'reboot --wait', succeeded)] }],
    ['another node was rebooted', { changes: [pastChange(ago(21), ryzen, 'reboot')] }],
    ['others are silent too', { events: [toLeavingEvent('rebooting', ago(21))], hosts: [intel, addresses.m1mac] }],
  ])('is not blamed on a reboot if %s', (_, past) => expect(explainSilence(past).next).toBe('Look.'));
});

it('takes the events of a machine from the timeline, oldest first', () => {
  const machine = toMachineSnapshot(homelabNode('intel'));
  const period = (what: string, subject: string, at: number) => ({
    kind: 'spell',
    machine,
    what,
    subject,
    at,
    until: at,
  });
  const notes = [
    { kind: 'boot', machine, at: ago(5), marker: '1', version: 'v1.13.1' },
    period('leaving', 'rebooting', ago(6)),
    period('member', '', ago(6)),
    period('service', 'cri', ago(3)),
    { kind: 'kill', machine, at: ago(4), pod: null, process: 'java' },
  ] as TimelineNote[];
  const events = mapMachineEvents(notes, homelabNodes);
  expect(events.get(intel)?.map(({ kind, text }) => `${kind}: ${text}`)).toEqual([
    'restart: began to reboot',
    'boot: booted',
    'other: ran out of memory, and killed java',
    'other: lost its service cri',
  ]);
  expect(events.get(ryzen)).toEqual([]);
});
