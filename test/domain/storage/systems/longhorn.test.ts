import { describe, expect, it } from 'vitest';
import { longhornSystem } from '../../../../source/domain/storage/systems/longhorn.ts';
import {
  kubeBudget,
  kubeNode,
  longhornInstall,
  longhornNode,
  longhornObject,
  longhornVolume,
  type VolumeParts,
} from '../../../helpers/storage-objects.ts';
import { damagesIn, hazardsIn, stateOf } from './lab.ts';

const installed = longhornInstall();

it('a healthy Longhorn has no damage or hazard, and lifts the budgets of its instance managers only', () => {
  const state = stateOf(installed, longhornVolume(), kubeBudget('longhorn-system/csi-attacher'));
  expect(state).toMatchObject({ damages: [], hazards: [], busy: [], absentNodes: [], checkedAt: null });
  expect(state.liftedBudgets).toEqual(
    ['ryzen', 'intel', 'm1mac'].map((node) => `longhorn-system/instance-manager-${node}`),
  );
  expect(state.copies).toContainEqual({ node: 'intel', subject: 'media/photos', elsewhere: 2 });
});

it('the drain of a single node also lifts the budgets of the CSI sidecars', () => {
  const none = {
    volumes: [],
    replicas: [],
    settings: [],
    nodes: [],
    engines: [],
    volumeattachments: [],
    backups: [],
  };
  const budgets = [
    {
      namespace: 'lh',
      name: 'manager',
      selector: { matchLabels: { 'longhorn.io/component': 'instance-manager' }, matchExpressions: [] },
    },
    { namespace: 'lh', name: 'csi-attacher', selector: null },
    { namespace: 'other', name: 'csi-attacher', selector: null },
  ];
  const nodes = [{ name: 'ryzen', ready: true, cordoned: false }];
  expect(longhornSystem.judge(none, { nodes, pods: [], budgets, now: 0 }, new Map())).toMatchObject({
    liftedBudgets: ['lh/manager', 'lh/csi-attacher'],
  });
});

describe('volume damage', () => {
  const twoOfThree = { good: ['ryzen', 'intel'], failed: ['m1mac'] };

  it.each<[string, VolumeParts, string[]]>([
    ['detached', { attachedTo: null }, []],
    ['being attached', { status: { state: 'attaching', robustness: 'unknown' } }, []],
    ['never used', { good: [], rebuilding: { ryzen: 0 }, attachedTo: null }, []],
    ['being deleted', { ...twoOfThree, status: { state: 'deleting' } }, []],
    [
      'erasure coded',
      { good: [], attachedTo: 'ryzen', spec: { numberOfReplicas: 1, dataLayout: { type: 'sharded' } } },
      [],
    ],
    ['degraded', twoOfThree, ['degraded degraded']],
    ['still called healthy', { ...twoOfThree, status: { robustness: 'healthy' } }, ['degraded degraded']],
    ['degraded and detached', { ...twoOfThree, attachedTo: null }, ['detached notice']],
    ['attached to a lost engine', { status: { robustness: 'unknown' } }, ['unknown degraded']],
    ['faulted', { good: [], failed: ['ryzen'] }, ['faulted unavailable']],
  ])('is assessed for a volume that is %s', (_, parts, expected) => {
    expect(damagesIn(stateOf(installed, longhornVolume(parts)))).toEqual(expected);
  });

  it.each<[VolumeParts, string]>([
    [twoOfThree, '2 of 3 replicas are good'],
    [{ good: ['intel'], failed: ['ryzen', 'm1mac'] }, '1 of 3 replicas is good, on intel'],
  ])('counts the good replicas, and names the node of the last one: %j', (parts, count) => {
    expect(stateOf(installed, longhornVolume(parts)).damages).toMatchObject([
      { message: `the Longhorn volume media/photos is degraded: ${count}` },
    ]);
  });

  it('shows the slowest rebuild, and keeps its key while it changes', () => {
    const [worse] = stateOf(
      installed,
      longhornVolume({ good: ['ryzen'], rebuilding: { intel: 80, m1mac: 62 } }),
    ).damages;
    expect(worse).toMatchObject({ message: 'Longhorn is rebuilding media/photos, 62 %', extent: 2 });
    expect(stateOf(installed, longhornVolume(twoOfThree)).damages).toMatchObject([{ key: worse?.key, extent: 1 }]);
  });

  it('does not count a replica on a node that is not Ready', () => {
    const state = stateOf(installed, longhornVolume({ good: ['ryzen', 'intel'] }), kubeNode('intel', { ready: false }));
    expect(damagesIn(state)).toEqual(['degraded degraded']);
    expect(hazardsIn(state)).toEqual(['ryzen last-replica blocked down']);
    expect(state.copies).toContainEqual({ node: 'intel', subject: 'media/photos', elsewhere: 1 });
  });
});

describe('the hazards of a node', () => {
  const one = { good: ['ryzen'] };
  const single = 'ryzen single warning down';
  const held = ['ryzen only-replica blocked drain', single];
  const faulted = { good: [], failed: ['ryzen'] };
  const forLast = 'block-for-eviction-if-contains-last-replica';

  it.each<[string, string, VolumeParts, string[]]>([
    ['block-if-contains-last-replica', 'one replica', one, held],
    ['block-if-contains-last-replica', 'one stopped replica', { ...one, attachedTo: null }, held],
    ['block-if-contains-last-replica', 'a faulted volume', faulted, ['ryzen no-replica blocked drain']],
    ['allow-if-replica-is-stopped', 'one replica', one, [single]],
    ['allow-if-replica-is-stopped', 'one replica in use elsewhere', { ...one, attachedTo: 'intel' }, held],
    ['allow-if-replica-is-stopped', 'a faulted volume', faulted, []],
    ['always-allow', 'one replica', { ...one, attachedTo: 'intel' }, [single]],
    ['always-allow', 'the last of two', { ...one, failed: ['intel'] }, ['ryzen last-replica blocked down']],
    [forLast, 'three replicas', {}, []],
    [forLast, 'one replica', one, [single, 'ryzen eviction warning drain']],
    [forLast, 'a strict-local volume', { ...one, spec: { dataLocality: 'strict-local' } }, held],
    [
      'block-for-eviction',
      'a spare node',
      { good: ['ryzen', 'intel'] },
      ['ryzen eviction warning drain', 'intel eviction warning drain'],
    ],
    [
      'block-for-eviction',
      'no spare node',
      {},
      ['ryzen', 'intel', 'm1mac'].map((node) => `${node} no-target blocked drain`),
    ],
  ])('are determined for the drain policy %s and %s', (policy, _, parts, expected) => {
    expect(hazardsIn(stateOf(longhornInstall({ policy }), longhornVolume(parts)))).toEqual(expected);
  });

  it('name the volume, the disruption budget and the remedy', () => {
    expect(stateOf(installed, longhornVolume(one)).hazards[0]).toMatchObject({
      budget: 'longhorn-system/instance-manager-ryzen',
      message: 'Longhorn will block the drain of ryzen: media/photos has no replica on another node',
      remedy:
        "add a replica to the volume in Longhorn, or set Longhorn's node-drain-policy to allow-if-replica-is-stopped",
    });
  });

  it('include a second replica on a cordoned node, which Longhorn does not count', () => {
    const state = stateOf(
      installed,
      longhornVolume({ good: ['ryzen', 'intel'] }),
      kubeNode('intel', { cordoned: true }),
    );
    expect(state.hazards).toMatchObject([{ node: 'ryzen', remedy: 'uncordon intel' }]);
  });

  it('include a volume that stays attached after a drain', () => {
    const attachmentTickets = { ui: { type: 'longhorn-api' } };
    const manual = longhornObject('VolumeAttachment', 'pvc-photos', {
      spec: { volume: 'pvc-photos', attachmentTickets },
    });
    const status = { kubernetesStatus: { workloadsStatus: [{ workloadType: 'DaemonSet' }] } };
    const stays = ['ryzen attached blocked drain'];
    expect(hazardsIn(stateOf(installed, longhornVolume(), manual))).toEqual(stays);
    expect(hazardsIn(stateOf(installed, longhornVolume({ status })))).toEqual(stays);
    expect(hazardsIn(stateOf(installed, longhornVolume({ status, spec: { accessMode: 'rwx' } })))).toEqual([]);
  });
});

it('running backups and restores count as busy, but a standby volume does not', () => {
  const backup = (state: string) =>
    longhornObject('Backup', state, { status: { state, progress: 40, volumeName: 'pvc-photos' } });
  const { busy } = stateOf(
    installed,
    longhornVolume(),
    longhornVolume({ name: 'old', status: { restoreRequired: true } }),
    longhornVolume({ name: 'standby', status: { restoreRequired: true, isStandby: true } }),
    ['InProgress', 'Completed', 'Error'].map(backup),
  );
  expect(busy.map(({ message }) => message)).toEqual([
    'Longhorn is backing up media/photos, 40 %',
    'Longhorn is restoring media/old',
  ]);
});

it('a node is absent until Longhorn calls it Ready', () => {
  const intel = longhornObject('Node', 'intel', {
    status: { conditions: [{ type: 'Ready', status: 'False' }] },
  });
  expect(stateOf(installed, intel).absentNodes).toEqual(['intel']);
});

it('hazard keys stay unique across thousands of volumes', () => {
  const volumes = Array.from({ length: 3000 }, (_, index) => longhornVolume({ name: `${index}`, good: ['ryzen'] }));
  expect(new Set(stateOf(installed, volumes.flat()).hazards.map(({ key }) => key)).size).toBe(6000);
});

describe('the replica of a detached volume', () => {
  const detached = longhornVolume({ attachedTo: null });

  it.each([
    ['its disk is not ready', { diskReady: false }],
    ['its disk was replaced', { disk: 'new' }],
    ['Longhorn does not see its node', { ready: false }],
  ])('is unhealthy if %s', (_, fault) => {
    const state = stateOf(installed, detached, longhornNode('ryzen', fault), longhornNode('intel', fault));
    expect(hazardsIn(state)).toEqual(['m1mac last-replica blocked down']);
    expect(state.copies).toContainEqual({ node: 'm1mac', subject: 'media/photos', elsewhere: 0 });
  });

  it("is unhealthy if its node's disk list is empty, but not if the list is missing", () => {
    const node = (more: object) =>
      longhornObject('Node', 'intel', {
        status: { conditions: [{ type: 'Ready', status: 'True' }], ...more },
      });
    expect(damagesIn(stateOf(installed, detached, node({ diskStatus: {} })))).toEqual(['detached notice']);
    expect(damagesIn(stateOf(installed, detached, node({})))).toEqual([]);
  });

  it('needs attention if its disk is gone', () => {
    const { damages } = stateOf(installed, detached, longhornNode('intel', { diskReady: false }));
    expect(damages).toMatchObject([{ severity: 'notice', isUrgent: true }]);
  });

  it('is unhealthy if its node was removed from Longhorn', () => {
    expect(hazardsIn(stateOf(longhornInstall({ nodes: ['m1mac'] }), detached))).toEqual([
      'm1mac last-replica blocked down',
    ]);
  });

  it('leaves the data unavailable if every disk is gone, but not while a node reboots', () => {
    const single = longhornVolume({ good: ['intel'], attachedTo: null });
    const noDisk = longhornNode('intel', { diskReady: false });
    expect(damagesIn(stateOf(installed, single, noDisk))).toEqual(['no-disk unavailable']);
    expect(damagesIn(stateOf(installed, single, noDisk, kubeNode('intel', { ready: false })))).toEqual([
      'detached notice',
    ]);
  });
});

it('a standby volume blocks the drain of the node that it is attached to', () => {
  const state = stateOf(installed, longhornVolume({ status: { isStandby: true, restoreRequired: true } }));
  expect([hazardsIn(state), state.busy]).toEqual([['ryzen attached blocked drain'], []]);
});
