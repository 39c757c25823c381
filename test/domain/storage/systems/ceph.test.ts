import { describe, expect, it } from 'vitest';
import { findOutdatedStatuses, getStorageReadProblem } from '../../../../source/domain/storage/blockers.ts';
import {
  apiObject,
  type CephParts,
  cephCluster,
  kubeBudget,
  kubePod,
  storageOf,
} from '../../../helpers/storage-objects.ts';
import { damagesIn, hazardsIn, stateOf } from './lab.ts';

const pool = (size: number, failureDomain = 'host') =>
  apiObject('ceph.rook.io/v1', 'CephBlockPool', 'rook-ceph/block', {
    spec: { replicated: { size }, failureDomain },
  });

it('a healthy Ceph has no damage or hazard, and says when it was checked', () => {
  const state = stateOf(
    cephCluster(),
    pool(3),
    kubeBudget('rook-ceph/rook-ceph-mon-pdb'),
    kubeBudget('rook-ceph/other'),
  );
  expect(state).toMatchObject({
    damages: [],
    hazards: [],
    liftedBudgets: [],
    healingBudgets: ['rook-ceph/rook-ceph-osd', 'rook-ceph/rook-ceph-mon-pdb'],
    checkedAt: expect.any(Number),
  });
  expect(state.copies).toContainEqual({ node: 'intel', subject: 'Ceph OSD 1', elsewhere: 2 });
});

it.each<[string, string, string, number | undefined]>([
  ['PG_AVAILABILITY', 'Reduced data availability: 4 pgs inactive', 'unavailable', 4],
  ['PG_DEGRADED', 'Degraded data redundancy: 354/1062 objects degraded (33.333%), 46 pgs degraded', 'degraded', 34],
  ['OSD_DOWN', '2 osds down', 'degraded', 2],
  ['OSD_HOST_DOWN', '1 host (1 osds) down', 'degraded', 1],
  ['MON_DOWN', '1/3 mons down, quorum a,b', 'degraded', 1],
  ['PG_NOT_DEEP_SCRUBBED', '3 pgs not deep-scrubbed in time', 'notice', 3],
  ['SLOW_OPS', '607 slow ops', 'notice', 607],
  ['OSDMAP_FLAGS', 'noout flag(s) set', 'notice', undefined],
])('classifies the Ceph health check %s', (code, summary, severity, extent) => {
  const { damages } = stateOf(cephCluster({ checks: { [code]: summary } }));
  expect(damages).toMatchObject([{ severity, message: expect.stringContaining(summary) }]);
  expect(damages[0]?.message).toContain(code);
  expect(damages[0]?.extent).toBe(extent);
  expect(damages[0]?.isUrgent === true).toBe(code === 'SLOW_OPS');
});

it('an unknown error, or a warning without details, counts as degraded', () => {
  const details = { NEW: { severity: 'HEALTH_ERR', message: 'bad' } };
  expect(damagesIn(stateOf(cephCluster({ ceph: { health: 'HEALTH_ERR', details } })))).toEqual(['NEW degraded']);
  expect(damagesIn(stateOf(cephCluster({ ceph: { health: 'HEALTH_WARN' } })))).toEqual(['HEALTH_WARN degraded']);
});

it('counts as recovering despite HEALTH_OK while Rook has a per-host OSD disruption budget', () => {
  const state = stateOf(cephCluster(), kubeBudget('rook-ceph/rook-ceph-osd-host-intel'));
  expect(damagesIn(state)).toEqual(['recovering degraded']);
});

it('a problem in an external Ceph cluster is only a notice', () => {
  const spec = { external: { enable: true } };
  const state = stateOf(cephCluster({ spec, osds: [], monitors: [], checks: { OSD_DOWN: '1 osds down' } }));
  expect([damagesIn(state), state.checkedAt]).toEqual([['OSD_DOWN notice'], null]);
});

it.each<[string, CephParts]>([
  ['no health status', { ceph: { health: '' } }],
  ['has no time', { ceph: { lastChecked: '' } }],
  ['too old, from 2020-01-02 03:04 UTC', { ceph: { lastChecked: '2020-01-02T03:04:05Z' } }],
  ['is disabled', { spec: { healthCheck: { daemonHealth: { status: { disabled: true } } } } }],
  ['Rook cannot get the status of rook-ceph/rook-ceph: timed out', { checks: { error: 'timed out' } }],
])('Ceph is unknown: %s', (words, parts) => {
  expect(storageOf(cephCluster(parts)).map(getStorageReadProblem)).toEqual([expect.stringContaining(words)]);
  expect(stateOf(cephCluster(parts)).damages).toMatchObject([{ key: 'ceph/unknown', severity: 'degraded' }]);
});

it('a pool whose copies can all be on one node is a warning', () => {
  const osds = ['ryzen', 'ryzen', 'intel'];
  expect(hazardsIn(stateOf(cephCluster({ osds }), pool(3, 'osd')))).toEqual(['ryzen pools warning down']);
  const state = stateOf(cephCluster({ osds }), pool(1));
  expect(hazardsIn(state)).toEqual(['ryzen pools warning down', 'intel pools warning down']);
  expect(state.copies.map(({ elsewhere }) => elsewhere)).toEqual([0, 0, 0]);
});

it('losing monitor quorum blocks, but is only a warning with a single monitor', () => {
  const down = kubePod('rook-ceph/rook-ceph-mon-2', 'm1mac', { app: 'rook-ceph-mon' }, false);
  expect(hazardsIn(stateOf(cephCluster(), down))).toEqual(['ryzen quorum blocked down', 'intel quorum blocked down']);
  expect(hazardsIn(stateOf(cephCluster({ monitors: ['ryzen'] })))).toEqual(['ryzen monitors warning down']);
});

const minutesAgo = (minutes: number) => new Date(Date.now() - minutes * 60_000).toISOString();
const stoppedOsd = kubePod('rook-ceph/rook-ceph-osd-1', 'intel', { app: 'rook-ceph-osd', 'ceph-osd-id': '1' }, false);

describe('the freshness of a Ceph status', () => {
  it.each([
    [4, '', []],
    [-60, '', []],
    [6, '', ['unknown degraded']],
    [20, '10m0s', []],
    [25, '10m0s', ['unknown degraded']],
  ])('is assessed at an age of %i minutes with the check interval "%s"', (minutes, interval, damages) => {
    const spec = { healthCheck: { daemonHealth: { status: { interval } } } };
    expect(damagesIn(stateOf(cephCluster({ spec, ceph: { lastChecked: minutesAgo(minutes) } })))).toEqual(damages);
  });

  it('affects the reported health, but not findings from pods', () => {
    const old = cephCluster({ checks: { PG_AVAILABILITY: '4 pgs' }, ceph: { lastChecked: minutesAgo(60) } });
    const state = stateOf(old, stoppedOsd, pool(3));
    expect(damagesIn(state)).toEqual(['unknown degraded', 'osd degraded']);
    expect(state.copies.map(({ elsewhere }) => elsewhere)).toEqual([null, null, null]);
  });

  const second = (lastChecked: string) =>
    apiObject('ceph.rook.io/v1', 'CephCluster', 'cold/cold', {
      status: { ceph: { health: 'HEALTH_OK', lastChecked } },
    });

  it('is judged for each cluster', () => {
    const { damages } = stateOf(cephCluster({ checks: { PG_AVAILABILITY: '4 pgs' } }), second(minutesAgo(60)));
    expect(damages.map(({ key }) => key)).toEqual([
      'ceph/PG_AVAILABILITY/rook-ceph/rook-ceph',
      'ceph/unknown/cold/cold',
    ]);
  });

  it('requires a new status from each cluster after a node was down', () => {
    const first = cephCluster();
    const { marks } = findOutdatedStatuses(storageOf([...first, second(minutesAgo(1))]), new Map());
    const { blockers } = findOutdatedStatuses(storageOf([...first, second(minutesAgo(0))]), marks);
    expect(blockers.map(({ message }) => message)).toEqual([
      'waiting for Ceph rook-ceph/rook-ceph to refresh its status',
    ]);
  });
});

describe('an OSD pod that is not ready', () => {
  it('counts as degraded even if Ceph reports no problem', () => {
    expect(stateOf(cephCluster(), stoppedOsd).damages).toMatchObject([
      { severity: 'degraded', message: 'Ceph OSD 1 on intel is not ready' },
    ]);
  });

  it('is ignored if another pod runs the same OSD', () => {
    const next = kubePod('rook-ceph/next', 'intel', { app: 'rook-ceph-osd', 'ceph-osd-id': '1' });
    expect(damagesIn(stateOf(cephCluster(), stoppedOsd, next))).toEqual([]);
  });

  it('is only a notice once Rook has found the data clean without it', () => {
    const selector = { matchExpressions: [{ key: 'osd', operator: 'NotIn', values: ['1'] }] };
    const budget = apiObject('policy/v1', 'PodDisruptionBudget', 'rook-ceph/rook-ceph-osd', {
      spec: { selector },
    });
    expect(damagesIn(stateOf(cephCluster(), stoppedOsd, budget))).toEqual(['osd notice']);
  });
});

it.each(['AUTH_INSECURE_SERVICE_KEY_TYPE', 'MGR_MODULE_ERROR', 'DAEMON_OLD_VERSION'])(
  'the error %s is an urgent notice, not degraded data',
  (code) => {
    const details = { [code]: { severity: 'HEALTH_ERR', message: 'bad' } };
    const { damages } = stateOf(cephCluster({ ceph: { health: 'HEALTH_ERR', details } }));
    expect(damages).toMatchObject([{ severity: 'notice', isUrgent: true }]);
  },
);

describe('the disruption budget of a failure domain', () => {
  const budget = kubeBudget('rook-ceph/rook-ceph-osd-host-gone', { 'topology-location-host': 'gone' });
  const withoutDefault = (parts: CephParts) => cephCluster(parts).filter(({ kind }) => kind !== 'PodDisruptionBudget');

  it('is ignored if it has no OSD and the default budget is back or Rook manages none', () => {
    expect(damagesIn(stateOf(cephCluster(), budget))).toEqual([]);
    const spec = { disruptionManagement: { managePodBudgets: false } };
    expect(damagesIn(stateOf(withoutDefault({ spec }), budget))).toEqual([]);
  });

  it('indicates recovery while the default budget is missing, even alongside other damage', () => {
    const state = stateOf(withoutDefault({ checks: { MGR_DOWN: 'no active mgr' } }), budget);
    expect(damagesIn(state)).toEqual(['MGR_DOWN degraded', 'recovering degraded']);
  });
});
