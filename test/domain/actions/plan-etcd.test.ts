import { describe, expect, it } from 'vitest';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import { formatBytes } from '../../../source/domain/base/bytes.ts';
import { completeFinding } from '../../../source/domain/doctor/finding.ts';
import { homelabNode, memberId } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, workers } from '../../helpers/plans.ts';
import { inputOf, intel, m1mac, ryzen, silent, status, stepOf } from './lab.ts';

const statusOf = (name: 'ryzen' | 'intel' | 'm1mac', changes = {}) =>
  homelabNode(name, { etcdStatus: status(name, changes) });

/** All three tell of the alarm, as they do. */
function alarmed(alarm: string, changes = {}) {
  const alarms = [{ memberId: memberId('intel'), alarm }];
  return inputOf({
    ryzen: statusOf('ryzen', { alarms }),
    intel: statusOf('intel', { alarms, ...changes }),
    m1mac: statusOf('m1mac', { alarms }),
  });
}

it.each([
  [0, '0 B'],
  [999, '999 B'],
  [1000, '1.0 kB'],
  [9_949_000, '9.9 MB'],
  [21_334_400, '21 MB'],
  [999_600_000, '1.0 GB'],
  [8e15, '8000 TB'],
])('formats %d bytes as %s', (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});

describe('defragment', () => {
  const defragment = (...addresses: readonly string[]) => ({ kind: 'defragment', addresses }) as const;

  it('handles members one at a time, the leader last', () => {
    const { steps } = planAction(defragment(ryzen, intel, m1mac, intel), inputOf());
    expect(steps.map(({ address }) => address)).toEqual([intel, m1mac, ryzen]);
    expect(steps.map(({ word }) => word)).toEqual(['intel', 'm1mac', 'ryzen']);
    expect(steps[2]?.warnings).toEqual(['ryzen is the etcd leader; another member may be elected']);
  });

  it('estimates the space that would be freed', () => {
    const step = stepOf(defragment(intel));
    expect(step.command).toMatchObject({ command: ['etcd', 'defrag'], endpoint: ryzen, node: intel });
    expect(step.does).toContain('Its database is 59 MB, with 21 MB (36 %) in use; this would free about 38 MB.');
    expect(step.blocked).toEqual([]);
    expect(step.warnings).toEqual([]);
    const full = inputOf({ intel: statusOf('intel', { inUseBytes: 58_000_000 }) });
    expect(stepOf(defragment(intel), full).warnings).toEqual([
      'almost all of the database is in use, so this frees little space',
    ]);
    const untold = inputOf({ intel: statusOf('intel', { dbBytes: null, inUseBytes: null }) });
    expect(stepOf(defragment(intel), untold).does).toContain(
      'The size of its database is unknown, and so is the space this would free.',
    );
  });

  it('is blocked unless this member and all others are healthy', () => {
    const input = inputOf({ m1mac: homelabNode('m1mac', {}, silent) });
    expect(stepOf(defragment(intel), input).blocked).toEqual([
      'while intel is unavailable, every other voting member must be healthy: m1mac is not responding; get them healthy first',
    ]);
    const behind = inputOf({ intel: statusOf('intel', { raftAppliedIndex: 1 }) });
    expect(stepOf(defragment(intel), behind).blocked).toEqual([
      'the etcd member of intel lags behind; check its log first',
    ]);
  });

  it('is blocked for a learner, because etcd refuses it', () => {
    const input = inputOf({ intel: statusOf('intel', { learner: true }) });
    expect(stepOf(defragment(intel), input).blocked).toEqual([
      'intel is a learner, which etcd refuses to defragment; wait until it votes',
    ]);
    expect(stepOf(defragment(ryzen), input).blocked).toEqual([]);
  });

  it('warns that etcd pauses if it has only one or two members', () => {
    const one = makeInput({ nodes: controlPlanes(1) });
    expect(stepOf(defragment('10.0.0.1'), one).warnings).toEqual([
      'cp-1 is the only member, so etcd and Kubernetes stop until it is done',
    ]);
    const two = makeInput({ nodes: controlPlanes(2) });
    expect(stepOf(defragment('10.0.0.2'), two).warnings).toEqual([
      'etcd has two members, so it stops until this is done',
    ]);
  });

  it('is blocked on a worker, or while the member list is unknown', () => {
    const [worker] = workers(1);
    if (!worker) throw new Error('no worker');
    const nodes = [...controlPlanes(3), worker];
    expect(stepOf(defragment(worker.address), makeInput({ nodes })).blocked).toEqual(['w-1 has no etcd member']);
    const input = inputOf();
    const unlisted = { ...input, etcd: { ...input.etcd, list: 'failed' as const } };
    expect(stepOf(defragment(intel), unlisted).blocked).toEqual([
      'the etcd member list is unknown, so there may be more voting members; run: talosctl etcd members',
    ]);
  });

  it('is blocked for os:reader', () => {
    expect(stepOf(defragment(intel), inputOf({}, { roles: ['os:reader'] })).blocked).toEqual([
      'the talosconfig has os:reader, defragmenting etcd needs os:operator or os:admin',
    ]);
  });
});

describe('forfeit leadership', () => {
  const forfeit = (address: string) => ({ kind: 'forfeit leadership', address }) as const;

  it('is allowed only on the leader, and only if there is another member', () => {
    const step = stepOf(forfeit(ryzen));
    expect(step.command).toMatchObject({ command: ['etcd', 'forfeit-leadership'], node: ryzen });
    expect([step.blocked, step.warnings, step.word]).toEqual([[], [], 'ryzen']);
    expect(stepOf(forfeit(intel)).blocked).toEqual(['the etcd leader is ryzen, not intel']);
    expect(stepOf(forfeit('10.0.0.1'), makeInput({ nodes: controlPlanes(1) })).blocked).toEqual([
      'cp-1 is the only etcd member, so no other can become leader',
    ]);
  });

  it('warns when the next leader would be unresponsive or a learner', () => {
    const input = inputOf({ intel: homelabNode('intel', {}, silent) });
    expect(stepOf(forfeit(ryzen), input)).toMatchObject({
      blocked: [],
      warnings: ['the next leader would be intel, which is not responding, so this may fail'],
    });
    const learner = inputOf({ intel: statusOf('intel', { learner: true }) });
    expect(stepOf(forfeit(ryzen), learner).warnings).toEqual([
      'the next leader would be intel, which is a learner, so this may fail',
    ]);
  });

  it('is blocked when no other member is healthy or the leader is unknown', () => {
    const alone = inputOf({
      intel: homelabNode('intel', {}, silent),
      m1mac: homelabNode('m1mac', {}, silent),
    });
    expect(stepOf(forfeit(ryzen), alone).blocked).toEqual(['no other voting member is healthy; get one healthy first']);
    const leaderless = inputOf({
      ryzen: statusOf('ryzen', { leaderId: null }),
      intel: statusOf('intel', { leaderId: null }),
      m1mac: statusOf('m1mac', { leaderId: null }),
    });
    expect(stepOf(forfeit(ryzen), leaderless).blocked).toContain(
      'the etcd leader is unknown; wait until one is elected',
    );
  });
});

describe('disarm', () => {
  const disarm = { kind: 'disarm', address: ryzen } as const;

  it('is blocked when there is no alarm', () => {
    expect(stepOf(disarm).blocked).toEqual(['etcd has no alarms']);
  });

  it('advises defragmenting first for NOSPACE, unless that frees little space', () => {
    const step = stepOf(disarm, alarmed('NOSPACE'));
    expect(step.command).toMatchObject({ command: ['etcd', 'alarm', 'disarm'], node: ryzen });
    expect(step.blocked).toEqual([]);
    expect(step.does[0]).toBe('Clears all etcd alarms: NOSPACE on intel.');
    expect(step.warnings).toEqual([
      'the database of intel is 59 MB, with 21 MB in use; defragment first, or the alarm comes back',
    ]);
    expect(stepOf(disarm, alarmed('NOSPACE', { dbBytes: 2.1e9, inUseBytes: 2e9 })).warnings[0]).toMatch(
      /^the database of intel is 2.1 GB, with 2.0 GB in use; the alarm comes back unless.*quota/,
    );
    expect(stepOf(disarm, alarmed('NOSPACE', { dbBytes: null })).warnings).toEqual([
      'intel ran out of space; its current size is unknown; defragment first, or the alarm comes back',
    ]);
  });

  it.each([
    ['far below the default quota', null, 0],
    ['at a quota that the doctor has read', 60e6, 1],
  ])('judges a defragmented database that is %s', (_, quotaBytes, warningCount) => {
    const problems = [
      completeFinding({ name: 'etcd-alarm', text: '', next: '', topic: { kind: 'etcd space', quotaBytes } }, intel),
    ];
    const input = { ...alarmed('NOSPACE', { inUseBytes: 58e6 }), problems };
    expect(stepOf(disarm, input).warnings).toHaveLength(warningCount);
  });

  it('is blocked for CORRUPT until the member is replaced', () => {
    expect(stepOf(disarm, alarmed('CORRUPT')).blocked).toEqual([
      'the data of intel differs from the other members (CORRUPT); replace that member first',
    ]);
    const gone = alarmed('CORRUPT');
    const members = gone.etcd.members?.filter(({ id }) => id !== memberId('intel')) ?? [];
    expect(stepOf(disarm, { ...gone, etcd: { ...gone.etcd, members } }).blocked).toEqual([]);
  });

  it('only warns for a CORRUPT alarm that names no member', () => {
    const input = alarmed('CORRUPT');
    const alarms = [{ memberId: '0'.repeat(16), alarm: 'CORRUPT' }];
    expect(stepOf(disarm, { ...input, etcd: { ...input.etcd, alarms } })).toMatchObject({
      blocked: [],
      warnings: [expect.stringContaining('cannot tell whose data is wrong')],
    });
  });

  it('is blocked when the alarms are unknown', () => {
    const { etcd, ...rest } = inputOf();
    expect(stepOf(disarm, { ...rest, etcd: { ...etcd, alarms: null } }).blocked).toEqual([
      'etcd alarms unknown; the status of every member is needed first',
    ]);
  });
});
