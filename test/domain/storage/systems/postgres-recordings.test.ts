import { describe, expect, it } from 'vitest';
import { checkStorageData } from '../../../../source/domain/doctor/machine/storage.ts';
import type { PodResponse } from '../../../../source/domain/kubernetes/pod-request.ts';
import { buildDisruptionReport } from '../../../../source/domain/preflight/disruptions.ts';
import { checkSlowPods, listRefusedEvictions } from '../../../../source/domain/preflight/evictions.ts';
import { checkStorageSystems } from '../../../../source/domain/preflight/storage.ts';
import {
  listAwaitedSwitchovers,
  listLeavingPrimaries,
  listMissingPrimaries,
} from '../../../../source/domain/run/drain/primary-wait.ts';
import { evaluateStorageWait, listHealedBlockers } from '../../../../source/domain/run/drain/storage-wait.ts';
import type { StorageReading } from '../../../../source/domain/storage/types.ts';
import { budgetSchema, podSchema } from '../../../../source/kubernetes/client/schemas.ts';
import { ok } from '../../../helpers/nodes.ts';
import {
  loadInstanceStatus,
  loadPostgresRecording,
  type RecordedMoment,
  type RecordedObject,
  replayPostgresRecording,
} from '../../../helpers/postgres-recordings.ts';
import { type ApiObject, postgresCluster, storageOf } from '../../../helpers/storage-objects.ts';
import { acceptedWith } from '../../../state/run/storage-world.ts';
import { drive, runPlan } from '../../run/run-lab.ts';
import { damagesIn, hazardsIn } from './lab.ts';

type Objects = readonly (RecordedObject | ApiObject)[];

const read = (objects: Objects, response?: PodResponse) => storageOf(objects as readonly ApiObject[], response);

function stateIn([reading]: readonly StorageReading[]) {
  if (!reading || 'problem' in reading) throw new Error('the database was not read');
  return reading.state;
}

function reportOf(objects: Objects, response?: PodResponse) {
  const ofKind = (kind: string) => objects.filter((one) => one.kind === kind);
  const disruptions = buildDisruptionReport({
    nodes: ['ryzen', 'intel', 'm1mac'].map((name) => ({ name, ready: true, cordoned: false })),
    pods: ofKind('Pod').map((one) => podSchema.parse(one)),
    budgets: ofKind('PodDisruptionBudget').map((one) => budgetSchema.parse(one)),
  });
  return { ...disruptions, storage: read(objects, response) };
}

const planFor = (node: string, objects: Objects, response?: PodResponse) =>
  checkStorageSystems(reportOf(objects, response), [{ address: node, kubernetes: node, isDrained: true }], true);

const diagnose = (readings: readonly StorageReading[]) =>
  checkStorageData(ok(readings), [], []).flatMap(({ findings }) => findings);

describe('a Ready replica', () => {
  const objects = loadPostgresRecording('replica-not-streaming');
  const statusWith = (fields: object = {}) => ({
    text: JSON.stringify({ ...loadInstanceStatus('shop-3'), ...fields }),
  });
  const senders = (state: string) => ({
    replicationInfo: [
      { applicationName: 'shop-1', state: 'streaming' },
      { applicationName: 'shop-2', state },
    ],
  });
  const stalled = read(objects, statusWith());
  const unchecked = read(objects, { problem: 'forbidden' });

  it('blocks the plan and is a warning of the doctor if it does not stream', () => {
    expect(planFor('intel', objects, statusWith())).toMatchObject([{ status: 'blocked' }]);
    expect(diagnose(stalled)).toMatchObject([
      { severity: 'warning', text: 'the database apps/shop lacks a replica: shop-2 is Ready but does not stream' },
    ]);
    expect(stateIn(stalled).copies).toContainEqual({ node: 'intel', subject: 'apps/shop', elsewhere: 1 });
  });

  it('needs the user only if its WAL is lost', () => {
    const catchingUp = read(objects, statusWith({ ...senders('catchup'), replicationSlotsInfo: null }));
    expect([stalled, catchingUp].map((one) => stateIn(one).damages.map(({ needsUser }) => needsUser))).toEqual([
      [true],
      [undefined],
    ]);
  });

  it('blocks nothing if it streams', () => {
    expect(planFor('intel', objects, statusWith(senders('streaming')))).toEqual([]);
  });

  it("is no substitute for the primary's node if none streams", () => {
    const state = stateIn(read(objects, statusWith({ replicationInfo: undefined })));
    expect([state.damages[0]?.extent, hazardsIn(state)]).toEqual([2, ['m1mac last-instance blocked down']]);
  });

  it.each<[string, PodResponse]>([
    ['cannot be asked', { problem: 'forbidden' }],
    ['sends no JSON', { text: '<html>' }],
    ['sends another document', { text: '{}' }],
    ['follows another database', { text: JSON.stringify(loadInstanceStatus('shop-1')) }],
    ['may be restarting', statusWith({ mightBeUnavailable: true })],
  ])('is called unchecked, and blocks nothing, if the primary %s', (_, response) => {
    expect(planFor('intel', objects, response)).toMatchObject([{ status: 'warning' }]);
    expect(diagnose(read(objects, response))).toMatchObject([
      { severity: 'notice', text: expect.stringContaining('apps/shop is unchecked') },
    ]);
  });

  it('holds a run until it streams, even if the primary cannot be asked in between', () => {
    const run = drive({ ...runPlan(), ...acceptedWith(...read(objects)) });
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    const waitFor = (readings: readonly StorageReading[]) =>
      evaluateStorageWait(run.state(), { readings, node: 'intel' }, new Map()).awaited;
    expect(waitFor(unchecked)).toEqual([]);
    const awaited = waitFor(stalled);
    expect(awaited).toMatchObject([{ key: 'postgres/not-streaming/apps/shop degraded' }]);
    run.send({ type: 'storage awaited', ticket: run.state().ticket, awaited });
    expect([waitFor(unchecked), waitFor(read(objects))]).toEqual([awaited, []]);
  });

  it('stays overridden until it is seen to stream', () => {
    const run = drive({ ...runPlan(), ...acceptedWith(...stalled) });
    const healed = (readings: readonly StorageReading[]) =>
      listHealedBlockers(run.state(), { readings, node: 'intel' }).length;
    expect([healed(unchecked), healed(read(objects))]).toEqual([0, 1]);
  });
});

it.each([
  ['healthy', []],
  ['one-instance', []],
  ['one-instance-stopping', ['down unavailable']],
  ['replica-damaged', ['degraded degraded']],
])('finds the damage in the recording %s', (name, damages) => {
  expect(damagesIn(stateIn(read(loadPostgresRecording(name))))).toEqual(damages);
});

/** Lists each value with the time at which it first differs from the one before. */
function listChanges(moments: readonly RecordedMoment[], describe: (readings: readonly StorageReading[]) => string) {
  const all = moments.map(({ seconds, objects }) => [seconds, describe(read(objects))] as const);
  return all.filter(([, value], index) => value !== all[index - 1]?.[1]);
}

describe('a failover', () => {
  const moments = [...replayPostgresRecording('failover')];

  it('has no primary from the failed probe until the new one gets its label', () => {
    expect(listChanges(moments, (readings) => stateIn(readings).damages[0]?.message ?? '')).toEqual([
      [0, ''],
      [4.5, 'the database apps/shop has no primary: shop-3 is not ready'],
      [21.2, 'the database apps/shop has no primary: it is failing over to shop-1'],
      [49.5, 'the database apps/shop has 2 of 3 instances ready'],
      [78.8, 'the database apps/shop reports "Failing over"'],
      [79.8, ''],
    ]);
  });

  it('is a problem for the doctor', () => {
    const during = moments.find(({ seconds }) => seconds > 20)?.objects ?? [];
    expect(diagnose(read(during))).toMatchObject([{ name: 'data-unavailable', severity: 'bad' }]);
  });
});

describe("the drain of the primary's node", () => {
  const moments = [...replayPostgresRecording('drain-and-switchover')];
  const first = read(moments[0]?.objects ?? []);
  const leaving = listLeavingPrimaries(first, 'm1mac');

  it('waits from the cordon until a second before writes work again', () => {
    expect(listChanges(moments, (readings) => listAwaitedSwitchovers(leaving, readings).join())).toEqual([
      [0, 'apps/shop'],
      [38, ''],
    ]);
    expect(moments.find(({ seconds }) => seconds === 39)?.seen).toBe('writes work again');
  });

  it('misses a primary only during the switchover, which never counts as unavailable data', () => {
    expect(listChanges(moments, (readings) => listMissingPrimaries(leaving, readings).join())).toEqual([
      [0, ''],
      [14.7, 'apps/shop'],
      [38, ''],
    ]);
    const severities = moments.flatMap(({ objects }) => stateIn(read(objects)).damages.map(({ severity }) => severity));
    expect(new Set(severities)).toEqual(new Set(['degraded']));
  });

  it('waits for a database that cannot be read, but not for one that was deleted', () => {
    const unread = [{ id: 'postgres', title: 'CloudNativePG', problem: 'forbidden' }];
    const other = read(loadPostgresRecording('one-instance'));
    expect([unread, other].map((one) => listMissingPrimaries(leaving, one))).toEqual([['apps/shop'], []]);
  });

  it("does not wait on a replica's node, or for a database with one instance", () => {
    expect(listLeavingPrimaries(first, 'intel')).toEqual([]);
    expect(listLeavingPrimaries(read(loadPostgresRecording('one-instance')), 'intel')).toEqual([]);
  });
});

describe('a fence', () => {
  // The recording has only the fenced pod, so the other two come from the end of the failover before it.
  const others = [...replayPostgresRecording('failover')].at(-1)?.objects ?? [];
  const fenced = loadPostgresRecording('fenced-and-hibernated');
  const objects = [...others.filter(({ kind, metadata }) => kind === 'Pod' && metadata.name !== 'shop-3'), ...fenced];

  it('is named by the doctor', () => {
    expect(diagnose(read(objects))).toMatchObject([
      { severity: 'warning', text: 'the database apps/shop lacks a replica: shop-3 is fenced' },
    ]);
  });

  it('is what blocks the drain of the other instances, with no advice to wait', () => {
    const report = reportOf(objects);
    expect(hazardsIn(stateIn(report.storage))).toEqual(['intel fenced blocked drain', 'ryzen fenced blocked drain']);
    expect(report.blocked.map(({ node }) => node)).toContain('ryzen');
    expect(listRefusedEvictions(report, 'ryzen')).toEqual([]);
  });
});

describe('the warning about a slow stop', () => {
  const warningsFor = (objects: Objects, ...nodes: readonly string[]) =>
    checkSlowPods(
      reportOf(objects),
      nodes.map((kubernetes) => ({ kubernetes, drainsItself: false })),
      300,
    );

  it('leaves out replicas, and a primary that must step down first', () => {
    expect(warningsFor(loadPostgresRecording('healthy'), 'ryzen', 'intel', 'm1mac')).toEqual([]);
  });

  it('names a primary that no budget keeps from being evicted', () => {
    const objects = loadPostgresRecording('healthy').map((one) =>
      one.kind === 'Cluster' ? { ...one, spec: { ...(one.spec as object), enablePDB: false } } : one,
    );
    expect([warningsFor(objects, 'intel').length, warningsFor(objects, 'ryzen', 'm1mac')]).toEqual([1, []]);
  });
});

it('a primary that the operator will not switch is awaited only after its eviction', () => {
  const readings = read(postgresCluster({ notReady: ['shop-3'], spec: { enablePDB: false } }));
  const leaving = listLeavingPrimaries(readings, 'ryzen');
  expect([leaving[0]?.leavesBy, listAwaitedSwitchovers(leaving, readings)]).toEqual(['failover', []]);
});

it.each([
  [['ryzen', 'intel', 'm1mac'], ['data/shop']],
  [['ryzen', 'ryzen', 'm1mac'], []],
])('with instances on %j, the drain of the primary waits for the switchovers %j before it evicts', (nodes, awaited) => {
  const networkVolumes = [1, 2, 3].map((number) => ({
    ...{ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `pv-${number}` } },
    ...{ spec: { claimRef: { namespace: 'data', name: `shop-${number}` } }, status: { phase: 'Bound' } },
  }));
  const readings = read([...postgresCluster({ nodes }), ...networkVolumes]);
  const leaving = listLeavingPrimaries(readings, 'ryzen');
  expect([leaving[0]?.leavesBy, listAwaitedSwitchovers(leaving, readings)]).toEqual(['switchover', awaited]);
});
