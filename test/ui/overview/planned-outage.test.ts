import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { PastChange } from '../../../source/domain/cluster/history/history.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import {
  describeOnlyPlannedOutages,
  getSoleControlPlaneNotice,
  listPlannedOutages,
  type PlannedOutage,
} from '../../../source/ui/overview/planned-outage.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, doctorInput } from '../../helpers/doctor.ts';
import { failed, pastChange, succeeded } from '../../helpers/history.ts';
import {
  type FactOverrides,
  failingContact,
  homelabMembers,
  homelabNode,
  member,
  memberId,
  ok,
  readAt,
  silentMember,
} from '../../helpers/nodes.ts';

const ago = (minutes: number): number => readAt - minutes * 60_000;
const headerText = (state: ClusterState, ofRun: PlannedOutage | null) =>
  describeOnlyPlannedOutages(state, listPlannedOutages(state, ofRun));

function diagnose(cluster: ClusterState, changes: readonly PastChange[]) {
  const input = doctorInput({ cluster, changes });
  return selectDiagnosis(input.cluster, input.viewState);
}

describe('during a planned reboot of the only control plane', () => {
  const reboot = { address: addresses.ryzen, activity: 'rebooting', text: 'rebooting ryzen', isInProgress: true };
  const noEndpoint = { kind: 'endpoint', message: 'endpoint not reachable', hint: null } as const;
  const worker = (name: 'intel' | 'm1mac', facts: FactOverrides = {}, rest: Partial<NodeRecord> = {}) =>
    homelabNode(name, { machineType: 'worker', etcdMemberId: null, etcdStatus: loadingState, ...facts }, rest);
  const silentFor = (minutes: number) =>
    homelabNode('ryzen', {}, { contact: { ...failingContact(3), since: ago(minutes) } });
  const bootingFor = (minutes: number) =>
    homelabNode('ryzen', {
      machineStatus: {
        stage: 'booting',
        ready: false,
        unmetConditions: [],
        bootMarker: new Date(ago(minutes)).toISOString(),
      },
    });
  const cutOff = (name: 'intel' | 'm1mac') =>
    worker(name, {}, { contact: { ...failingContact(3), error: noEndpoint } });
  const dead = (name: 'intel' | 'm1mac') => worker(name, {}, { contact: failingContact(3) });
  const notReady = worker('intel', { kubernetes: { name: 'intel', ready: false, cordoned: false } });
  const broken = worker('intel', {
    services: [{ id: 'kubelet', state: 'Failed', health: '?', message: 'exit code 1', changedAt: ago(1) }],
  });
  const cluster = (nodes: readonly NodeRecord[]) => clusterOf(nodes, { etcdMembers: ok(homelabMembers.slice(0, 1)) });
  const command = pastChange(ago(2), addresses.ryzen, 'reboot');

  it.each([
    ['the workers cannot be reached through it', [silentFor(1), cutOff('intel'), cutOff('m1mac')]],
    ['no machine responds', [silentFor(1), dead('intel'), dead('m1mac')]],
    ['it boots, and the workers have not been read again', [bootingFor(1), cutOff('intel'), cutOff('m1mac')]],
    ['it boots, and a worker is NotReady', [bootingFor(1), notReady, worker('m1mac')]],
  ])('neither the header nor the doctor raises an alarm if %s', (_, nodes) => {
    expect(headerText(cluster(nodes), reboot)).toBe('rebooting ryzen');
    expect(diagnose(cluster(nodes), [command])).toMatchObject({ problems: [], starting: ['ryzen'] });
  });

  it.each([
    ['it has been silent for too long', [silentFor(16), cutOff('intel'), cutOff('m1mac')]],
    ['it has been booting for too long', [bootingFor(16), worker('intel'), worker('m1mac')]],
    ['a worker’s kubelet has failed', [bootingFor(1), broken, worker('m1mac')]],
    ['one worker is silent while another responds', [silentFor(1), dead('intel'), worker('m1mac')]],
    ['a worker is NotReady while the control plane is healthy', [homelabNode('ryzen'), notReady, worker('m1mac')]],
  ])('the header and the doctor raise an alarm if %s', (_, nodes) => {
    expect(headerText(cluster(nodes), reboot)).toBeNull();
    expect(diagnose(cluster(nodes), [pastChange(ago(17), addresses.ryzen, 'reboot')]).problems).not.toEqual([]);
  });

  it('the same outage raises an alarm if nobody asked for it', () => {
    const state = cluster([silentFor(1), cutOff('intel'), cutOff('m1mac')]);
    expect(headerText(state, null)).toBeNull();
    expect(diagnose(state, []).problems).not.toEqual([]);
  });

  it('a notice replaces the endpoint’s error, but not that of an expired certificate', () => {
    const state = cluster([silentFor(1), cutOff('intel'), cutOff('m1mac')]);
    expect(getSoleControlPlaneNotice({ ...state, accessFailure: noEndpoint }, [reboot])).toBe(
      '◆ ryzen is the only control plane: nothing can be read until it is back',
    );
    const accessFailure = { ...noEndpoint, kind: 'certificate-expired' } as const;
    expect(getSoleControlPlaneNotice({ ...state, accessFailure }, [reboot])).toBeNull();
  });
});

describe('during a planned reboot of one of three control planes', () => {
  const reboot = { address: addresses.intel, activity: 'rebooting', text: 'rebooting intel', isInProgress: true };

  it.each([
    ['names the reboot if etcd has no alarm', [], 'rebooting intel'],
    ['raises an alarm if etcd is out of space', [{ memberId: memberId('ryzen'), alarm: 'NOSPACE' }], null],
  ])('the header %s', (_, alarms, text) => {
    const nodes = [member('ryzen', { alarms }), silentMember('intel', 60_000), member('m1mac', { alarms })];
    expect(headerText(clusterOf(nodes), reboot)).toBe(text);
  });
});

describe('a machine that stays down', () => {
  const ours = (command: string, minutes = 1, more = succeeded) =>
    pastChange(ago(minutes), addresses.intel, command, more);
  const withIntel = (change: PastChange, intel = silentMember('intel', 60_000)) =>
    clusterOf(homelabNodes.with(1, intel), { pastChanges: [change] });

  it.each([
    ['shutdown', 'intel was shut down', 'is off: it was shut down with talos-tui'],
    ['reset', 'intel was reset', 'was reset with talos-tui'],
  ])('is named without an alarm after a %s', (command, header, finding) => {
    expect(headerText(withIntel(ours(command)), null)).toBe(header);
    const { groups } = diagnose(withIntel(ours(command)), [ours(command)]);
    expect(groups.map(({ cause }) => [cause.severity, cause.text])).toEqual([['warning', finding]]);
  });

  it.each([
    ['the shutdown failed', ours('shutdown', 1, failed)],
    ['it went down long after the shutdown', ours('shutdown', 120)],
    ['it was to reboot', ours('reboot')],
  ])('raises an alarm if %s', (_, change) => {
    expect(headerText(withIntel(change), null)).toBeNull();
  });

  it('raises an alarm if it has booted since the shutdown', () => {
    const machineStatus = {
      stage: 'running',
      ready: true,
      unmetConditions: [],
      bootMarker: new Date(ago(5)).toISOString(),
    };
    const intel = homelabNode('intel', { machineStatus }, { contact: failingContact(3) });
    expect(headerText(withIntel(ours('shutdown', 10), intel), null)).toBeNull();
  });

  it.each([
    [0.5, 'intel was shut down'],
    [3, null],
  ])('%d min after its shutdown, a machine whose last stage is still shown gives %s', (minutes, text) => {
    const machineStatus = {
      stage: 'shutting down',
      ready: false,
      unmetConditions: [],
      bootMarker: new Date(ago(600)).toISOString(),
    };
    expect(headerText(withIntel(ours('shutdown', minutes), homelabNode('intel', { machineStatus })), null)).toBe(text);
  });

  it('does not hide another machine’s outage', () => {
    const nodes = [homelabNode('ryzen'), silentMember('intel', 60_000), silentMember('m1mac', 60_000)];
    expect(headerText(clusterOf(nodes, { pastChanges: [ours('shutdown')] }), null)).toBeNull();
  });
});
