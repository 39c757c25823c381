import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../source/domain/base/freshness.ts';
import { type Loaded, loadingState } from '../../../source/domain/base/loaded.ts';
import { listDecidingReadings } from '../../../source/domain/doctor/deciding-readings.ts';
import { declaredReads } from '../../../source/domain/doctor/read-plan.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { readVolumes } from '../../../source/talosctl/parse/disks.ts';
import { readHostedContainers, readHostedMachines } from '../../../source/talosctl/parse/hosted.ts';
import {
  parseDocumentKinds,
  readBgpPeers,
  readLogicalVolumes,
  readRaidArrays,
} from '../../../source/talosctl/readings/doctor.ts';
import { readHostedRecording } from '../../helpers/changing-talos.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { doctorInput } from '../../helpers/doctor.ts';
import { ago, causesOf } from '../../helpers/doctor-findings.ts';
import { denied, homelabNode, ok } from '../../helpers/nodes.ts';

const findOnIntel = (intel: Partial<ReadingValues>) => causesOf({ read: { intel } });
const listTexts = (intel: Partial<ReadingValues>) => findOnIntel(intel).map(({ text }) => text);
const toResource = (id: string, spec: object) => ({ metadata: { id, version: 1 }, spec });

describe('the containers that Talos runs itself', () => {
  const recorded = readHostedContainers(readHostedRecording('containerstatus')).map((container) => ({
    ...container,
    changedAt: ago(1),
  }));
  const [, , web = expect.unreachable()] = recorded;
  const withWeb = (changes: Partial<typeof web>) => listTexts({ hostedContainers: [{ ...web, ...changes }] });

  it('are a problem if they have failed or lack their image', () => {
    expect(listTexts({ hostedContainers: recorded })).toEqual([
      'the Talos container crasher has failed: task "crasher-1" failed: exit code 1',
      expect.stringMatching(/^the Talos container noimage keeps failing: failed to pull image/),
    ]);
  });

  it('keep their last lines out of the finding, which is confirmed by the same reading', () => {
    const [cause = expect.unreachable()] = findOnIntel({ hostedContainers: recorded });
    expect(JSON.stringify(cause)).not.toContain('app.db');
    expect(cause.command).toBe('get containerstatuses');
    expect(listDecidingReadings(cause)).toMatchObject([{ reading: 'hostedContainers' }]);
  });

  it('count as failed, and need a change to start again, only if Talos has given up', () => {
    const [givenUp, retried] = findOnIntel({ hostedContainers: recorded });
    const restart = expect.stringContaining('only after a change');
    expect(givenUp).toMatchObject({ hasFailed: true, mayBeOlder: false, next: restart });
    expect(retried).toMatchObject({ mayBeOlder: true, next: expect.not.stringContaining('only after a change') });
    expect(retried?.hasFailed).toBeFalsy();
  });

  it.each([
    ['fails its health check', { health: 'degraded' }],
    ['keeps failing: exit code 2', { state: 'starting', health: 'pulling', error: 'exit code 2' }],
    ['waits for mounts', { state: 'pending', health: 'pending', waitingFor: ['mounts'], changedAt: ago(11) }],
  ])('are a problem if one %s', (text, changes) => {
    expect(withWeb(changes)).toEqual([`the Talos container web ${text}`]);
  });

  it.each([
    ['runs', {}],
    ['runs again after a failure', { error: 'exit code 2', restarts: 1 }],
    ['has done its work', { state: 'succeeded' }],
    ['has exited without an error, and restarts', { state: 'backoff', health: 'degraded' }],
    ['has done its work after a failure', { state: 'succeeded', error: 'exit code 2' }],
    ['is pending, and waits for nothing', { state: 'pending', health: 'pending', changedAt: ago(30) }],
    ['is past its wait', { state: 'pulling', health: 'pulling', waitingFor: ['mounts'], changedAt: ago(30) }],
    ['pulls its image', { state: 'pulling', health: 'pulling', changedAt: ago(30) }],
    ['has just begun to wait', { state: 'pending', health: 'pending', waitingFor: ['mounts'], changedAt: ago(9) }],
  ])('are fine if one %s', (_, changes) => {
    expect(withWeb(changes)).toEqual([]);
  });
});

describe('a virtual machine', () => {
  const withMachine = (power: string, stage: string, minutes: number) =>
    listTexts({ hostedMachines: [{ name: 'nas', power, stage, error: null, changedAt: ago(minutes) }] });

  it('is a problem if Talos cannot start it', () => {
    const hostedMachines = readHostedMachines(readHostedRecording('virtualmachinestatus'));
    expect(listTexts({ hostedMachines })).toEqual(['the virtual machine nas does not run: disk "system" is not ready']);
  });

  it('is a problem if its start does not end', () => {
    expect(withMachine('unknown', 'pending', 4)).toEqual(['the virtual machine nas does not run']);
  });

  it.each([
    ['is stopped on purpose', 'stopped', 'ready', 60],
    ['is starting', 'stopped', 'pending', 2],
    ['runs, and waits for a change', 'running', 'pending', 60],
  ])('is fine if it %s', (_, power, stage, minutes) => {
    expect(withMachine(power, stage, minutes)).toEqual([]);
  });
});

describe('a RAID array', () => {
  const members = ['/dev/sda', '/dev/sdb'];
  const complete = {
    level: 'raid1',
    raidDevices: 2,
    members,
    inSyncMembers: members,
    syncAction: 'idle',
    status: 'ready',
  };
  const findWith = (changes: object) =>
    findOnIntel({ raidArrays: readRaidArrays([toResource('data', { ...complete, ...changes })]) });

  it.each([
    ['a member has failed', { inSyncMembers: ['/dev/sda'], status: 'degraded' }, 'replace the disk'],
    ['Talos 1.14 lists only one member', { members: ['/dev/sda'], inSyncMembers: undefined }, 'replace the disk'],
    [
      'a new member is filled',
      { inSyncMembers: ['/dev/sda'], syncAction: 'recover', status: 'rebuilding' },
      'being rebuilt',
    ],
  ])('is degraded if %s', (_, changes, advice) => {
    expect(findWith(changes)).toMatchObject([
      { text: 'the RAID array data is degraded: 1 of 2 disks have its data', next: expect.stringContaining(advice) },
    ]);
  });

  it('names the disks that must stay, if there are any', () => {
    expect(findWith({ inSyncMembers: ['/dev/sda'] })[0]?.evidence).toEqual([{ label: 'in sync', text: '/dev/sda' }]);
    expect(findWith({ inSyncMembers: [], members: [] })[0]?.evidence).toEqual([]);
  });

  it('does not work while it lacks its disks', () => {
    const waiting = { raidDevices: 0, members: [], inSyncMembers: undefined, status: 'waiting' };
    expect(findWith(waiting)).toMatchObject([{ text: 'the RAID array data does not work: its status is "waiting"' }]);
  });

  it.each([
    ['it is complete', {}],
    ['it is scrubbed', { syncAction: 'check', status: 'rebuilding' }],
    ['it has a spare disk', { members: [...members, '/dev/sdc'] }],
  ])('is fine if %s', (_, changes) => {
    expect(findWith(changes)).toEqual([]);
  });
});

it('reports only the disk that says that it is failing', () => {
  const toDisk = (id: string, isHealthy: boolean) => ({
    id,
    isHealthy,
    message: null,
    temperature: 40,
    wornPercent: 1,
    hoursOn: 100,
  });
  expect(findOnIntel({ diskHealth: [toDisk('sda', true), toDisk('sdb', false)] })).toMatchObject([
    { subject: { kind: 'disk', name: 'sdb' }, isAlone: true },
  ]);
});

it.each([
  ['partial', '/dev/vg0/data', ['the LVM volume vg0/data is degraded: one of its disks is missing']],
  ['refresh needed', '/dev/vg0/data', ['the LVM volume vg0/data is degraded: a write to one of its disks has failed']],
  ['partial', '', []],
  ['mismatches exist', '/dev/vg0/data', []],
  ['', '/dev/vg0/data', []],
])('judges an LVM volume with the health "%s" and the path "%s"', (healthStatus, path, texts) => {
  const logicalVolumes = readLogicalVolumes([toResource('vg0-data', { fullName: 'vg0/data', path, healthStatus })]);
  expect(listTexts({ logicalVolumes })).toEqual(texts);
});

it.each([
  [{ state: 'ACTIVE' }, ['its BGP session with 10.0.0.1 is down: its state is ACTIVE']],
  [{ state: 'ESTABLISHED' }, []],
  [{ state: 'IDLE', peerRestarting: true }, []],
])('judges a BGP session with %j', (spec, texts) => {
  expect(listTexts({ bgpPeers: readBgpPeers([toResource('main/10.0.0.1', { peer: '10.0.0.1', ...spec })]) })).toEqual(
    texts,
  );
});

describe('a volume that has failed', () => {
  const volumes = readVolumes(readHostedRecording('failed-tpm-volume')).map((volume) => ({
    ...volume,
    changedAt: ago(3),
  }));
  function diagnose(message: string, failing = volumes) {
    const waiting = { state: 'Waiting', health: '?', changedAt: ago(3) } as const;
    const services = [
      { ...waiting, id: 'cri', message },
      { ...waiting, id: 'kubelet', message: 'Waiting for service "cri" to be "up"' },
    ];
    const nodes = [homelabNode('ryzen'), homelabNode('intel', { services }), homelabNode('m1mac')];
    const { cluster, viewState } = doctorInput({ cluster: clusterOf(nodes), read: { intel: { volumes: failing } } });
    return selectDiagnosis(cluster, viewState).chains;
  }

  it('is the cause if the runtime waits for the TPM', () => {
    const chains = diagnose('Waiting for TPM to be locked');
    expect(chains.map(({ cause }) => cause.text)).toEqual([
      'volume u-data holds up the container runtime: no disks matched selector for volume',
    ]);
    expect(chains[0]?.follows.map(({ key }) => key).toSorted()).toEqual(['service:cri', 'service:kubelet']);
  });

  it('is only a suspect if another has failed too', () => {
    const both = [...volumes, ...volumes.map((volume) => ({ ...volume, name: 'u-media' }))];
    for (const { cause } of diagnose('Waiting for TPM to be locked', both)) expect(cause.text).toContain('may hold up');
  });

  it('is a problem of its own if the runtime waits for something else', () => {
    expect(
      diagnose('Waiting for network')
        .map(({ cause }) => cause.key)
        .toSorted(),
    ).toEqual(['service:cri', 'volume:u-data']);
  });
});

describe('what the rounds read for these features', () => {
  const features = ['raidArrays', 'logicalVolumes', 'bgpPeers', 'hostedContainers', 'hostedMachines'];
  function listRead(known: Partial<Record<string, Loaded<unknown>>>): readonly string[] {
    const getReading = (name: string) => (known[name] ?? loadingState) as Loaded<never>;
    const node = homelabNode('intel');
    return declaredReads
      .filter(({ reading, from }) => features.includes(reading) && from?.(node, { all: [node], getReading }))
      .map(({ reading }) => reading)
      .toSorted();
  }

  it('is nothing on a node that has none of them, or whose Talos is too old', () => {
    const tooOld = { status: 'failed', error: { kind: 'unimplemented', message: '', hint: null } } as Loaded<never>;
    expect(listRead({ documentKinds: ok(['HostnameConfig']) })).toEqual([]);
    expect(listRead({ documentKinds: tooOld })).toEqual([]);
  });

  it.each([
    ['BGPInstanceConfig', 'bgpPeers'],
    ['ContainerConfig', 'hostedContainers'],
    ['VirtualMachineConfig', 'hostedMachines'],
    ['RAIDArrayConfig', 'raidArrays'],
    ['LVMLogicalVolumeConfig', 'logicalVolumes'],
  ])('is only what the machine config turns on, with %s', (kind, reading) => {
    expect(listRead({ documentKinds: ok([kind]) })).toEqual([reading]);
  });

  it.each([
    ['nothing', denied, []],
    ['anything', denied, [{ peer: '10.0.0.1' }]],
    ['anything', ok(['BGPInstanceConfig']), []],
  ])('is changed by %s if the kinds are %j and the sessions %j', (source, documentKinds, peers) => {
    const getReading = (name: string) => (name === 'documentKinds' ? documentKinds : ok(peers)) as Loaded<never>;
    expect(declaredReads.find(({ reading }) => reading === 'bgpPeers')?.changesWith?.(getReading)).toBe(source);
  });

  it('includes an array that Talos is installed on, which has no document', () => {
    expect(listRead({ documentKinds: ok([]), volumes: ok([{ path: '/dev/md127p4' }]) })).toEqual(['raidArrays']);
  });

  it('is all of them if the role forbids the machine config', () => {
    expect(listRead({ documentKinds: denied })).toEqual(features.toSorted());
  });

  it('lists no check for a feature that is not in use', () => {
    const { cluster, viewState } = doctorInput({ read: { intel: { documentKinds: [], bgpPeers: [] } } });
    expect(selectDiagnosis(cluster, viewState).checks.map(({ name }) => name)).not.toContain('BGP');
  });
});

describe('the kinds of a configuration', () => {
  const print = (node: string, spec: string) => `node: ${node}\nmetadata:\n    id: v1alpha1\nspec: ${spec}\n`;
  const block =
    '|\n    machine:\n        token: secret\n    ---\n    kind: RAIDArrayConfig\n    # kind: ContainerConfig';
  const quoted = JSON.stringify('machine: {}\n---\napiVersion: v1alpha1\nkind: "BGPInstanceConfig"\n');
  const stdout = `${print('10.0.0.1', block)}---\n${print('10.0.0.2', quoted)}`;

  it('are found in both forms in which talosctl prints it, but not in a comment', () => {
    const { values } = parseDocumentKinds(stdout, ['10.0.0.1', '10.0.0.2'], () => true, 0);
    expect(Object.fromEntries(values)).toEqual({ '10.0.0.1': ['RAIDArrayConfig'], '10.0.0.2': ['BGPInstanceConfig'] });
  });

  it('are unknown if the node’s response was cut off', () => {
    const { values } = parseDocumentKinds(stdout, ['10.0.0.1', '10.0.0.2'], (node) => node === '10.0.0.1', 0);
    expect([...values.keys()]).toEqual(['10.0.0.1']);
  });
});
