import { describe, expect, it } from 'vitest';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import { buildReportText } from '../../source/commands/views/output.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import type { StorageReading } from '../../source/domain/storage/types.ts';
import { selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { selectExplanation } from '../../source/ui/overview/select-explanation.ts';
import { doctorReport, doctorView } from '../../source/views/doctor.ts';
import { stateOf } from '../domain/storage/systems/lab.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { damageOf, longhornWith } from '../helpers/damages.ts';
import { addresses, type Case, doctorInput } from '../helpers/doctor.ts';
import { pastChange } from '../helpers/history.ts';
import { failingContact, homelabNode, ok, readAt } from '../helpers/nodes.ts';
import { cephCluster } from '../helpers/storage-objects.ts';

const faulted = damageOf('media/photos', 'unavailable');
const degraded = damageOf('shop/db', 'degraded');
const unreadable = { id: 'longhorn', title: 'Longhorn', problem: 'forbidden' };
const withStorage = (system: StorageReading, nodes: readonly NodeRecord[] = homelabNodes) =>
  clusterOf(nodes, { storage: ok([system]) });

const contact = { ...failingContact(3), since: readAt - 120_000 };
const oneAway = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', {}, { contact })];

function examine(wanted: Case) {
  const input = { ...doctorInput(wanted), nodes: [], now: readAt };
  const { groups, recovering } = selectDiagnosis(input.cluster, input.viewState);
  return {
    groups,
    recovering,
    names: groups.map(({ cause }) => cause.name),
    ...buildReportText(doctorReport, input),
  };
}

describe('the doctor', () => {
  it('names unavailable data before degraded data, and ignores a notice', () => {
    const cluster = withStorage(longhornWith(degraded, faulted, damageOf('old/logs', 'notice')));
    const { names, text, exitCode } = examine({ cluster });
    expect(names).toEqual(['data-unavailable', 'data-degraded']);
    expect(text).toContain(`✖ ${faulted.message}`);
    expect(text).toContain('read from   kubectl get volumes.longhorn.io -A');
    expect(exitCode).toBe(1);
  });

  it('reports slow storage, except during a planned restart', () => {
    const slow = longhornWith({ ...damageOf('Ceph', 'notice'), isUrgent: true });
    expect(examine({ cluster: withStorage(slow) }).names).toEqual(['storage']);
    const changes = [pastChange(readAt - 180_000, addresses.m1mac, 'reboot')];
    expect(examine({ cluster: withStorage(slow, oneAway), changes }).names).toEqual([]);
  });

  it.each([
    ['OSD_NEARFULL', ['storage']],
    ['POOL_NEARFULL', ['storage']],
    ['MON_DISK_LOW', ['storage']],
    ['PG_NOT_DEEP_SCRUBBED', []],
  ])('finds for Ceph’s warning %s the problems %j, also during a planned restart', (code, names) => {
    const ceph = { id: 'ceph', title: 'Ceph', state: stateOf(cephCluster({ checks: { [code]: 'summary' } })) };
    expect(examine({ cluster: withStorage(ceph) }).names).toEqual(names);
    const changes = [pastChange(readAt - 180_000, addresses.m1mac, 'reboot')];
    expect(examine({ cluster: withStorage(ceph, oneAway), changes }).names).toEqual(names);
  });

  it('mentions a rebuild without counting it as a problem', () => {
    const { text, exitCode } = examine({
      cluster: withStorage(longhornWith({ ...degraded, isRebuilding: true })),
    });
    expect(text).toContain(`recovering: ${degraded.message}`);
    expect(exitCode).toBe(0);
  });

  it('excuses degraded data during a planned restart, but never unavailable data', () => {
    const cluster = withStorage(longhornWith(degraded, faulted), oneAway);
    const changes = [pastChange(readAt - 180_000, addresses.m1mac, 'reboot')];
    expect(examine({ cluster, changes })).toMatchObject({
      names: ['data-unavailable'],
      recovering: [degraded.message],
    });
  });

  it('lists degraded data below a dead node; muting that node hides no unavailable data', () => {
    const cluster = withStorage(longhornWith(degraded, faulted), oneAway);
    const dead = examine({ cluster }).groups.find(({ cause }) => cause.name === 'not-responding');
    expect(dead?.follows.map(({ finding }) => finding.name)).toContain('data-degraded');
    expect(examine({ cluster, muted: ['not-responding'] }).names).toEqual(['data-unavailable']);
  });

  it('folds many volumes into one problem', () => {
    const many = Array.from({ length: 50 }, (_, at) => damageOf(`media/${at}`, 'degraded'));
    const { groups } = examine({ cluster: withStorage(longhornWith(...many)) });
    expect(groups.map(({ cause }) => cause.text)).toEqual(['media/0 is degraded, and 49 more']);
  });

  it('says which system it could not read', () => {
    const { text, exitCode } = examine({ cluster: withStorage(unreadable) });
    expect(text).toContain('doctor: cannot read Longhorn; no other problem found');
    expect(text).toContain('not checked: Longhorn: forbidden');
    expect(exitCode).toBe(1);
  });
});

describe('the live view and snapshots', () => {
  const cluster = withStorage(longhornWith(degraded, faulted));

  it('name unavailable data first, unless it is muted', () => {
    expect(selectExplanation(cluster, null, [])?.problem.text).toContain(faulted.message);
    expect(selectExplanation({ ...cluster, mutedKinds: ['data-unavailable'] }, null, [])?.problem.text).toBe(
      degraded.message,
    );
    expect(doctorView.isWanted?.(cluster)).toBe(true);
    const { text } = buildNodesTableOutput(cluster, readAt);
    expect(text).toContain(faulted.message);
    expect(text).toContain(`▲ ${degraded.message}`);
  });

  it('are unhealthy only for unavailable data, and degraded for replicas not being rebuilt', () => {
    const healthOf = (state: typeof cluster) => {
      const { text, exitCode } = buildNodesJsonOutput(state, readAt);
      return [JSON.parse(text).cluster.health, exitCode, buildNodesTableOutput(state, readAt).exitCode];
    };
    expect(healthOf(cluster)).toEqual(['unhealthy', 1, 1]);
    expect(buildNodesTableOutput(cluster, readAt).text).toMatch(/✖ unhealthy\n/);
    expect(healthOf(withStorage(longhornWith(degraded)))).toEqual(['degraded', 1, 1]);
    expect(healthOf(withStorage(unreadable))).toEqual(['unknown', 1, 1]);
    for (const state of [
      withStorage(longhornWith({ ...degraded, isRebuilding: true })),
      { ...cluster, mutedKinds: ['data-unavailable', 'data-degraded'] },
    ]) {
      expect(healthOf(state)).toEqual(['healthy', 0, 0]);
    }
  });

  it('report the storage state as unknown if its status is too old', () => {
    const old = withStorage(longhornWith({ ...degraded, problem: 'too old' }));
    expect(buildNodesTableOutput(old, readAt).text).toContain('○ the state of Longhorn is unknown: too old');
    expect(JSON.parse(buildNodesJsonOutput(old, readAt).text).cluster.storage).toMatchObject([
      { problem: 'too old', damages: null },
    ]);
    expect(examine({ cluster: old })).toMatchObject({
      text: expect.stringContaining('Longhorn: too old'),
      exitCode: 1,
    });
  });

  it('tell "none" from "unknown" in JSON', () => {
    const storageIn = (state: typeof cluster) => JSON.parse(buildNodesJsonOutput(state, readAt).text).cluster.storage;
    expect(storageIn(cluster)).toEqual([
      {
        id: 'longhorn',
        title: 'Longhorn',
        problem: null,
        damages: [degraded, faulted].map(({ severity, ...damage }) => ({ ...damage, gravity: severity })),
      },
    ]);
    expect(storageIn(withStorage(unreadable))).toEqual([{ ...unreadable, damages: null }]);
    expect(storageIn({ ...cluster, storage: ok([]) })).toEqual([]);
    expect(storageIn(clusterOf(homelabNodes))).toBeNull();
  });
});
