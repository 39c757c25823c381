import { describe, expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import type { MachineConfigSummary, NodeSurvey } from '../../../../source/domain/preflight/survey.ts';
import type { NodeObservation } from '../../../../source/domain/run/types.ts';
import { fieldsOfKinds } from '../../../helpers/config-fields.ts';
import { denied, failingContact, makeNode, ok, readAt } from '../../../helpers/nodes.ts';
import { controlPlanes, type InputOptions, readSurvey, workers } from '../../../helpers/plans.ts';
import { beforeTry, nodeNamed, planFrom, recheckOf, type Scene, version } from './recheck-lab.ts';

const target = 'v1.13.9';
const nodesWith = (index: number, change: (node: NodeRecord) => NodeRecord): readonly NodeRecord[] =>
  controlPlanes(3).map((node, at) => (at === index ? change(node) : node));

/** Three control planes of which this one has other facts. */
const withFacts = (index: number, facts: Parameters<typeof makeNode>[1]): readonly NodeRecord[] =>
  nodesWith(index, (node) => ({
    ...node,
    facts: makeNode(node.address, { ...valuesOf(node), ...facts }).facts,
  }));

const valuesOf = ({ facts }: NodeRecord) =>
  ({
    hostname: facts.hostname,
    identity: facts.identity,
    kubernetes: facts.kubernetes,
    etcdMemberId: facts.etcdMemberId,
    etcdStatus: facts.etcdStatus,
  }) as const;

const again: Scene['states'] = { 'cp-2': { starts: 1, state: 'failed', before: beforeTry } };

describe('recheck of an upgrade', () => {
  it("returns the node's current state and the command when nothing blocks", () => {
    const { blocked, found, checks } = recheckOf();
    expect(blocked).toEqual([]);
    expect(found).toMatchObject({
      before: {
        version: 'v1.13.1',
        bootId: 'boot-1',
        bootMarker: '2026-11-21T01:00:00Z',
        schematic: expect.stringMatching(/^b8e8/),
        cordoned: false,
        memberId: '00000000000000c2',
      },
      command: { program: 'talosctl', endpoint: '10.0.0.1', node: '10.0.0.2' },
      meanwhile: ['etcd keeps quorum (2 of 3), with none to spare'],
    });
    expect(found?.command.command).toEqual(expect.arrayContaining(['upgrade', '--drain-timeout', '300s']));
    expect(checks.length).toBeGreaterThan(15);
  });

  it('warns only once when two checks cannot read the same unresponsive node', () => {
    const [silent] = workers(1, { machineStatus: loadingState, services: loadingState });
    if (!silent) throw new Error('no worker');
    const nodes = [...controlPlanes(3), { ...silent, contact: failingContact(3) }];
    const { found } = recheckOf({ now: { nodes } });
    const ofStage = found?.warnings.filter((words) => words.includes('the stage of w-1'));
    expect(ofStage).toEqual(['could not check the stage of w-1: not responding']);
  });

  it("keeps the run's intermediate target version, even after other nodes have reached it", () => {
    const facts = { version: version('v1.12.3'), kubernetesVersion: 'v1.33.6' };
    const choices = { target: { version: 'v1.13.9', image: null } };
    const began = { nodes: controlPlanes(3, facts), choices };
    const done = controlPlanes(3, { ...facts, version: version('v1.12.11') });
    const waiting = controlPlanes(3, facts);
    const nodes = [...waiting.slice(0, 1), ...done.slice(1, 2), ...waiting.slice(2)];
    const { blocked, found } = recheckOf({ began, now: { nodes, choices }, name: 'cp-3' });
    expect(blocked).toEqual([]);
    expect(found?.command.command.find((word) => word.includes(':'))).toMatch(/:v1\.12\.11$/);
    // All the others are there: this one is still on its way, and the next step is none of this run.
    const last = [...done.slice(0, 2), ...waiting.slice(2)];
    const end = recheckOf({ began, now: { nodes: last, choices }, name: 'cp-3' });
    expect(end.blocked).toEqual([]);
    expect(end.found?.command.command.find((word) => word.includes(':'))).toMatch(/:v1\.12\.11$/);
  });

  it.each([
    [
      'at the target',
      { nodes: withFacts(1, { version: version(target) }) },
      'cp-2 is already at the target, so somebody else has upgraded it; skip it',
    ],
    ['beyond it', { nodes: withFacts(1, { version: version('v1.13.10') }) }, 'cp-2 runs v1.13.10, newer than v1.13.9'],
    [
      'changed by somebody',
      { nodes: withFacts(1, { version: version('v1.13.2') }) },
      'cp-2 runs v1.13.2, not v1.13.1 as at the start of the run; abort the run and make a new plan',
    ],
    [
      'of another schematic',
      { nodes: withFacts(1, { extensions: { schematic: 'a'.repeat(64), list: [] } }) },
      `cp-2 would now get a different image, factory.talos.dev/metal-installer/${'a'.repeat(64)}:v1.13.9; abort the run and make a new plan`,
    ],
    ['gone', { nodes: controlPlanes(1) }, 'cp-2 is no longer a node of this cluster'],
    ['read-only', { nodes: controlPlanes(3), readOnly: true }, 'this session is read-only'],
    [
      'still being read',
      { nodes: controlPlanes(3), surveys: { '10.0.0.2': readSurvey({ configuration: loadingState }) } },
      'still reading the data that determines the image of cp-2',
    ],
    [
      'of an unknown cordon',
      {
        nodes: withFacts(1, { kubernetes: denied }),
        cluster: { kubernetes: ok({ nodes: [], evictable: {}, blocked: [] }) },
      },
      'unknown whether cp-2 is cordoned',
    ],
  ] satisfies readonly (readonly [string, InputOptions, string])[])('is blocked for a node %s', (_, now, reason) => {
    expect(recheckOf({ began: { nodes: controlPlanes(3) }, now }).blocked).toContain(reason);
  });

  it('is blocked by an unresponsive etcd member, with a remedy', () => {
    const nodes = nodesWith(2, (node) => ({ ...node, contact: failingContact(3) }));
    const { blocked } = recheckOf({ began: { nodes: controlPlanes(3) }, now: { nodes } });
    expect(blocked.join('\n')).toMatch(/cp-3 has not responded.*; bring it back/);
    expect(blocked.join('\n')).toContain('etcd member cp-3 is not responding; bring the member back;');
  });

  it('uses the Kubernetes API if the cordon cannot be read from the node', () => {
    const nodes = withFacts(1, { kubernetes: denied });
    const kubernetes = ok({
      nodes: [{ name: 'cp-2', cordoned: true, ready: true }],
      evictable: {},
      blocked: [],
    });
    const { found } = recheckOf({
      began: { nodes: controlPlanes(3) },
      now: { nodes, cluster: { kubernetes } },
    });
    expect(found?.before.cordoned).toBe(true);
  });

  it('offers no override mid-run, and says that a new plan is needed', () => {
    const nodes = withFacts(2, { kubernetes: { name: 'cp-3', ready: false, cordoned: false } });
    const { blocked } = recheckOf({ began: { nodes: controlPlanes(3) }, now: { nodes } });
    expect(blocked[0]).toBe('cp-3 is not Ready in Kubernetes; find out why: kubectl describe node cp-3');
    expect(blocked[1]).toBe('continue once this has cleared, or override it in a new plan');
  });

  it('keeps what was overridden in the plan, as a warning', () => {
    const nodes = withFacts(1, { kubernetes: { name: 'cp-2', ready: false, cordoned: false } });
    const choices = { overrides: [{ check: 'kubernetes' as const, address: '10.0.0.2' }] };
    const { blocked, found } = recheckOf({ began: { nodes, choices } });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toContain('cp-2 is not Ready in Kubernetes');
  });

  it("does not attribute the run's own reboots to someone else", () => {
    const bootMarker = new Date(readAt - 60_000).toISOString();
    const status = { stage: 'running', ready: true, unmetConditions: [], bootMarker };
    const etcd = { id: 'etcd', state: 'Running', health: 'OK', message: '' } as const;
    const services = [{ ...etcd, changedAt: readAt - 60_000 }];
    const nodes = withFacts(1, { version: version(target), machineStatus: status, services });
    const image = 'factory.talos.dev/metal-installer/b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176';
    const surveys = { '10.0.0.1': readSurvey({ systemImages: ok([`${image}:v1.13.9`]) }) };
    const scene = { began: { nodes: controlPlanes(3) }, now: { nodes, surveys }, name: 'cp-3' };
    const states = { 'cp-2': { starts: 1, state: 'done' } } as const;
    expect(recheckOf({ ...scene, states }).found?.warnings.filter((text) => text.includes('cp-2'))).toEqual([]);
    // A node that the run has not touched yet.
    expect(recheckOf(scene).found?.warnings.join('\n')).toContain('cp-2 rebooted');
  });
});

describe('recheck of a retry', () => {
  it("is not blocked by the node's own problems", () => {
    const kubernetes = { name: 'cp-2', ready: false, cordoned: true };
    const machineStatus = {
      stage: 'running',
      ready: false,
      unmetConditions: [{ name: 'nodeReady', reason: 'not ready' }],
      bootMarker: null,
    };
    const now = { nodes: withFacts(1, { kubernetes, machineStatus }) };
    const { blocked, found, checks } = recheckOf({ began: { nodes: controlPlanes(3) }, now, states: again });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toEqual(expect.arrayContaining(['cp-2 is not Ready in Kubernetes']));
    expect(checks.flatMap(({ findings }) => findings).some(({ isOverridden }) => isOverridden)).toBe(false);
    expect(recheckOf({ began: { nodes: controlPlanes(3) }, now }).blocked).not.toEqual([]);
  });

  it.each(['upgrade', 'reboot'] as const)('allows a node that is stuck booting (%s)', (action) => {
    const booting = (minutes: number): InputOptions => {
      const bootMarker = new Date(readAt - minutes * 60_000).toISOString();
      const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker };
      const message = 'Waiting for file /dev/sdx to exist';
      const waiting = { id: 'ext-iscsid', state: 'Waiting', health: '?', message, changedAt: null } as const;
      return { nodes: withFacts(1, { machineStatus, services: [waiting] }) };
    };
    const scene: Scene = { began: { nodes: controlPlanes(3) }, states: again, action };
    const { blocked, found } = recheckOf({ ...scene, now: booting(63) });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toContain('cp-2 is stuck: booting for 1 h: ext-iscsid waiting for file /dev/sdx to exist');
    const aboutStage = recheckOf({ ...scene, now: booting(1) }).blocked.filter((text) => text.includes('is booting'));
    expect(aboutStage).toEqual([expect.stringContaining('wait until it is running')]);
  });

  it('drains again even though the previous attempt left the node cordoned', () => {
    const nodes = withFacts(1, { kubernetes: { name: 'cp-2', ready: true, cordoned: true } });
    const scene = { began: { nodes: controlPlanes(3) }, now: { nodes } };
    const { found } = recheckOf({ ...scene, states: again });
    expect(found?.command.command).toContain('--drain-timeout');
    expect(found?.warnings).toContain('cp-2 is still cordoned from the last try');
    // An administrator's is kept.
    const theirs = { 'cp-2': { starts: 1, before: { ...beforeTry, cordoned: true } } };
    expect(recheckOf({ ...scene, states: theirs }).found?.command.command).toContain('--drain=false');
  });

  it('refuses to downgrade a node that is newer than the target', () => {
    const now = { nodes: withFacts(1, { version: version('v1.13.10') }) };
    const { blocked } = recheckOf({ began: { nodes: controlPlanes(3) }, now, states: again });
    expect(blocked).toContain('cp-2 runs v1.13.10, newer than v1.13.9');
  });

  it("is still blocked by other nodes' problems, and while the node is rebooting", () => {
    const began = { nodes: controlPlanes(3) };
    const other = withFacts(2, { kubernetes: { name: 'cp-3', ready: false, cordoned: false } });
    expect(recheckOf({ began, now: { nodes: other }, states: again }).blocked).not.toEqual([]);
    const status = { stage: 'rebooting', ready: false, unmetConditions: [], bootMarker: null };
    const onTheWay = withFacts(1, { machineStatus: status });
    const { blocked } = recheckOf({ began, now: { nodes: onTheWay }, states: again });
    expect(blocked.join('\n')).toContain('cp-2 is rebooting; wait');
  });
});

describe('recheck when the etcd minor version changes', () => {
  const old = { version: version('v1.10.9'), kubernetesVersion: 'v1.33.6' };
  const young = { ...old, version: version('v1.11.6') };
  const choices = { target: { version: 'v1.11.6', image: null } };
  const cluster = { programs: [{ path: 'talosctl', minor: null, version: ok('v1.10.9') }] };
  const began = { nodes: controlPlanes(3, old), choices, cluster };
  const afterFirst = (count: number) =>
    controlPlanes(3, old).map((node, index) =>
      index > 0 && index <= count ? controlPlanes(3, young)[index] : node,
    ) as readonly NodeRecord[];

  it('names the nodes that keep a rollback possible, and warns at the last one', () => {
    const one = { nodes: afterFirst(1), choices, cluster };
    expect(recheckOf({ began, now: one, name: 'cp-3' }).found?.warnings).toContain(
      'etcd goes from 3.5 to 3.6: once you also upgrade cp-1, going back needs an etcd downgrade',
    );
    const two = { nodes: afterFirst(2), choices, cluster };
    const none = 'etcd goes from 3.5 to 3.6: once cp-1 is upgraded, going back needs an etcd downgrade';
    expect(recheckOf({ began, now: two, name: 'cp-1' }).found?.warnings).toContain(none);
    expect(recheckOf({ began, now: two, name: 'cp-1', action: 'reboot' }).found?.warnings).toContain(none);
  });

  it('allows a rollback only while another member runs the old etcd', () => {
    const scene = { began, name: 'cp-2', action: 'rollback' } as const;
    expect(recheckOf({ ...scene, now: { nodes: afterFirst(1), choices, cluster } }).blocked).toEqual([]);
    const all = { nodes: controlPlanes(3, young), choices, cluster };
    expect(recheckOf({ ...scene, now: all }).blocked).toEqual([
      'no other control plane runs the old etcd version, so the old etcd would not start',
    ]);
  });
});

describe('recheck of a reboot', () => {
  const reboot = (now: InputOptions, scene: Scene = {}) =>
    recheckOf({ began: { nodes: controlPlanes(3) }, now, action: 'reboot', ...scene });

  it('goes through the firmware if the upgrade would have', () => {
    const began = { nodes: controlPlanes(3), choices: { powercycle: ['cp-2'] } };
    expect(reboot(began, { began }).found?.command.command.slice(0, 3)).toEqual(['reboot', '--mode', 'powercycle']);
  });

  it('returns the command, with another node as the endpoint', () => {
    const { blocked, found, checks } = reboot({ nodes: controlPlanes(3) });
    expect(blocked).toEqual([]);
    expect(checks).toEqual([]);
    expect(found).toMatchObject({
      before: { version: 'v1.13.1', bootId: 'boot-1', memberId: '00000000000000c2' },
      command: {
        command: ['reboot', '--wait', '--timeout', '30m', '--progress', 'plain'],
        endpoint: '10.0.0.1',
        node: '10.0.0.2',
      },
      meanwhile: ['etcd keeps quorum (2 of 3), with none to spare'],
    });
    expect(found?.warnings).toEqual([
      'the node is not drained; its remaining pods stop with it, and disruption budgets are ignored',
    ]);
  });

  it.each([
    ['responds', {}, true],
    [
      'is down',
      { kubernetes: { status: 'failed', error: { kind: 'timeout', message: 'timed out', hint: null } } },
      false,
    ],
  ])('drains only if it can: Kubernetes %s', (_, cluster, isDrained) => {
    const states = { 'cp-2': { observation: { cordoned: false } as NodeObservation } };
    const { blocked, found } = reboot({ nodes: controlPlanes(3), cluster } as InputOptions, { states });
    expect([blocked, found?.command.drainByRun === 'all']).toEqual([[], isDrained]);
    expect(found?.warnings.join().includes('not drained (the Kubernetes API')).toBe(!isDrained);
  });

  it('omits flags that an older talosctl does not support', () => {
    const programs = [{ path: 'talosctl', minor: null, version: ok('v1.12.4') }];
    expect(reboot({ nodes: controlPlanes(3), cluster: { programs } }).found?.command.command).toEqual([
      'reboot',
      '--wait',
      '--timeout',
      '30m',
    ]);
  });

  const ill = (status: NodeRecord['facts']['etcdStatus']) => ({ etcdStatus: status });
  const leaderless = controlPlanes(3)[0]?.facts.etcdStatus;
  const noLeader = leaderless?.status === 'ok' ? ok({ ...leaderless.value, leaderId: null }) : loadingState;

  it.each([
    ['its own member is ill', { nodes: withFacts(1, ill(noLeader)) }, []],
    [
      'another member is ill',
      { nodes: nodesWith(2, (node) => ({ ...node, contact: failingContact(3) })) },
      ['etcd would have no quorum without cp-2: 1 of 3 members healthy, 2 needed'],
    ],
    [
      'etcd may not be read',
      { nodes: controlPlanes(3), etcd: summarizeEtcd(controlPlanes(3), denied) },
      ['the etcd member list is unknown, so there may be more voting members'],
    ],
    ['etcd is still being read', { nodes: withFacts(2, ill(loadingState)) }, ['still reading the etcd status']],
    [
      'it is silent',
      { nodes: nodesWith(1, (node) => ({ ...node, contact: failingContact(1) })) },
      ['cp-2 is not responding'],
    ],
    ['the session is read-only', { nodes: controlPlanes(3), readOnly: true }, ['this session is read-only']],
    [
      'it reboots already',
      {
        nodes: withFacts(1, {
          machineStatus: { stage: 'rebooting', ready: false, unmetConditions: [], bootMarker: null },
        }),
      },
      ['cp-2 is rebooting; wait until it is running, or find out who is working on it'],
    ],
    ['it has gone', { nodes: controlPlanes(1) }, ['cp-2 is no longer a node of this cluster']],
    [
      'no endpoint reaches it',
      { nodes: controlPlanes(3), endpoints: [], endpoint: null },
      [
        'no endpoint reaches cp-2; add another control plane as an endpoint: talosctl config endpoint 10.0.0.1 10.0.0.2 10.0.0.3',
      ],
    ],
  ] satisfies readonly (readonly [string, InputOptions, readonly string[]])[])(
    'decides whether to block when %s',
    (_, now, blocked) => {
      expect(reboot(now).blocked).toEqual(blocked);
    },
  );

  it('may take the only member down, with a warning', () => {
    const one = { nodes: controlPlanes(1) };
    const { blocked, found } = reboot(one, { began: one, name: 'cp-1' });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toEqual(
      expect.arrayContaining([
        'the only etcd member, so etcd and Kubernetes are down until it is back',
        'cp-1 is the only control plane and the only endpoint, so the cluster is not visible while it is down',
      ]),
    );
  });

  it('blocks a worker if etcd has no quorum', () => {
    const nodes = [...controlPlanes(3), ...workers(1)];
    const began = { nodes };
    expect(reboot({ nodes }, { began, name: 'w-1' }).blocked).toEqual([]);
    const lost = nodes.map((node, index) => (index > 0 && index < 3 ? { ...node, contact: failingContact(3) } : node));
    expect(reboot({ nodes: lost }, { began, name: 'w-1' }).blocked).toEqual([
      'etcd would have no quorum without w-1: 1 of 3 members healthy, 2 needed',
    ]);
  });
});

describe('recheck of a rollback', () => {
  it.each([
    ['has changed', 'other', true],
    ['is the same', 'now', undefined],
    ['is unknown', undefined, undefined],
  ])('asks for an installation if the configuration from before the upgrade %s', (_, configDigest, needsInstall) => {
    const began = { nodes: controlPlanes(3) };
    const { toVersion } = nodeNamed(planFrom(began), 'cp-2');
    const nodes = began.nodes.map((node) => ({ ...node, facts: { ...node.facts, version: ok(version(toVersion)) } }));
    const states = { 'cp-2': { starts: 1, before: { ...beforeTry, configDigest } } };
    const summary = getLastValue(readSurvey().configuration) ?? expect.unreachable();
    const survey = { configuration: ok({ ...summary, digest: 'now' }) };
    const result = recheckOf({ began, now: { nodes, survey }, action: 'rollback', states });
    expect([result.needsInstall, result.blocked.length]).toEqual([needsInstall, Number(needsInstall ?? 0)]);
  });

  it.each<[string, Partial<MachineConfigSummary> | null, string | undefined, RegExp]>([
    ['a staged configuration', { pending: 'staged' }, 'now', /^cp-3 cannot go back: its saved configuration differs/],
    ['a newer document', fieldsOfKinds('KubeletConfig'), undefined, /^cp-3 has the document KubeletConfig, which/],
    ['a changed configuration', {}, 'other', /^the configuration of cp-3 has changed/],
    ['the configuration that it had before', fieldsOfKinds('KubeletConfig'), 'now', /^$/],
    ['a configuration that cannot be read yet', null, 'now', /^$/],
  ])('checks the next suspect along with the first, if it has %s', (_, summary, configDigest, blocked) => {
    const began = { nodes: controlPlanes(3) };
    const plan = planFrom(began);
    const { toVersion, address } = nodeNamed(plan, 'cp-3');
    const nodes = began.nodes.map((node) => ({ ...node, facts: { ...node.facts, version: ok(version(toVersion)) } }));
    const read = getLastValue(readSurvey().configuration) ?? expect.unreachable();
    const configuration = summary ? ok({ ...read, digest: 'now', ...summary }) : loadingState;
    const now = { nodes, surveys: { [address]: readSurvey({ configuration }) } };
    const states = { 'cp-3': { starts: 1, before: { ...beforeTry, configDigest } } };
    expect(recheckOf({ began, now, action: 'rollback', states, suspects: ['cp-3'] }).blocked.join()).toMatch(blocked);
  });

  it.each<[string, Partial<MachineConfigSummary>, boolean, RegExp]>([
    ['pins an etcd that is older than the storage', { etcdImage: 'etcd:v3.5.21' }, true, /pins etcd 3.5/],
    ['pins the etcd of the storage', { etcdImage: 'etcd:v3.6.5' }, true, /^$/],
    ['has a staged configuration, and runs the old version again', { pending: 'staged' }, false, /^$/],
  ])('checks a suspect that %s', (_, summary, isUpgraded, blocked) => {
    const began = { nodes: controlPlanes(3) };
    const { fromVersion, toVersion, address } = nodeNamed(planFrom(began), 'cp-3');
    const nodes = began.nodes.map((node) => {
      const status = getLastValue(node.facts.etcdStatus) ?? expect.unreachable();
      const running = version(node.address === address && !isUpgraded ? fromVersion : toVersion);
      const etcdStatus = ok({ ...status, storageVersion: '3.6.0' });
      return { ...node, facts: { ...node.facts, version: ok(running), etcdStatus } };
    });
    const read = getLastValue(readSurvey().configuration) ?? expect.unreachable();
    const now = { nodes, surveys: { [address]: readSurvey({ configuration: ok({ ...read, ...summary }) }) } };
    expect(recheckOf({ began, now, action: 'rollback', suspects: ['cp-3'] }).blocked.join()).toMatch(blocked);
  });

  const back = (talos: string, stage = 'running') => {
    const machineStatus = { stage, ready: false, unmetConditions: [], bootMarker: null };
    const nodes = withFacts(1, { version: version(talos), machineStatus });
    return recheckOf({ began: { nodes: controlPlanes(3) }, now: { nodes }, action: 'rollback' });
  };

  it('returns the command for an upgraded node, even one that is stuck booting', () => {
    const { blocked, found } = back(target);
    expect(blocked).toEqual([]);
    expect(found?.command.command).toEqual(['rollback']);
    expect(back(target, 'booting').blocked).toEqual([]);
  });

  it("checks that an older minor can read the node's configuration", () => {
    const choices = { target: { version: 'v1.14.1', image: null } };
    const scene = { began: { nodes: controlPlanes(3), choices }, action: 'rollback' } as const;
    const after = (configuration: NodeSurvey['configuration']) => ({
      nodes: withFacts(1, { version: version('v1.14.1') }),
      surveys: { '10.0.0.2': readSurvey({ configuration }) },
      choices,
    });
    const blockedBy = (configuration: NodeSurvey['configuration']) =>
      recheckOf({ ...scene, now: after(configuration) }).blocked.join();
    expect(blockedBy(loadingState)).toContain('unknown whether Talos v1.13.1 can read the configuration of cp-2');
    const { configuration } = readSurvey();
    if (configuration.status !== 'ok') throw new Error('not read');
    expect(blockedBy(ok({ ...configuration.value, ...fieldsOfKinds('KubeletConfig') }))).toContain(
      'cp-2 has the document KubeletConfig, which Talos v1.13.1 does not accept',
    );
    expect(blockedBy(configuration)).not.toContain('Talos v1.13.1');
  });

  it('allows downgrading an unpinned API server only while another one runs that minor', () => {
    const choices = { target: { version: 'v1.13.9', image: null } };
    const on = (talos: string) => controlPlanes(3, { version: version(talos) });
    const configuration = ok({
      ...{ installImage: null, extraKernelArguments: [], clusterEndpoint: null, virtualAddresses: [] },
      kubernetesImages: [{ part: 'kube-apiserver', tag: null } as const],
    });
    const beside = (others: string) => {
      const nodes = on(others).toSpliced(1, 1, ...on('v1.13.9').slice(1, 2));
      const now = { nodes, choices, survey: { configuration } };
      return recheckOf({ began: { nodes: on('v1.12.11'), choices }, now, action: 'rollback' });
    };
    const downgrade = expect.stringContaining('changes Kubernetes from 1.36 to 1.35');
    expect(beside('v1.12.11').blocked).toEqual([]);
    expect(beside('v1.12.11').found?.warnings).toContainEqual(downgrade);
    expect(beside('v1.13.9').blocked).toEqual([downgrade]);
  });

  it('is blocked if the node does not run the new version', () => {
    expect(back('v1.13.1').blocked).toEqual([
      'cp-2 runs v1.13.1, not v1.13.9, so a rollback would not return it to v1.13.1',
    ]);
  });
});
