import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { describeFinishByHand } from '../../../source/domain/recovery/finish-by-hand.ts';
import { nextRestoreStep, updateRestoreProgress } from '../../../source/domain/recovery/next-restore.ts';
import { describeRestoreOutcome } from '../../../source/domain/recovery/restore-end.ts';
import { previewRestore } from '../../../source/domain/recovery/restore-preview.ts';
import {
  createRestoreProgress,
  emptyRestoreAnswers,
  isRestoreOutcome,
  type RestoreBlocker,
  type RestoreObservation,
  type RestoreOutcome,
} from '../../../source/domain/recovery/restore-state.ts';
import { readAt } from '../../helpers/nodes.ts';
import { addressOf, type Plane, sightOf } from './restore-world.ts';

const minute = 60_000;
const reporting = (phase: string, rest = {}): Plane => ({
  etcd: 'waits',
  talos: 'v1.15.0',
  membership: { phase, ...rest },
});

function decide(sight: RestoreObservation, waitedMs = 0, acceptsUntestedTalos = false) {
  const start = createRestoreProgress(emptyRestoreAnswers, acceptsUntestedTalos);
  const measured = new Map(sight.nodes.map(({ address }) => [address, []]));
  const memory = updateRestoreProgress(start, { ...sight, now: sight.now - waitedMs });
  return { first: nextRestoreStep(sight, memory), last: previewRestore(sight, { ...memory, measured }).step };
}

const afterWipe = (planes: readonly Plane[], restore: RestoreObservation['orders']['restore'] = null) =>
  sightOf(planes, { orders: { restore, wipes: new Map([[addressOf(0), readAt - 30 * minute]]), removed: [] } });

function printEnd(sight: RestoreObservation, waitedMs: number): string {
  const end = decide(sight, waitedMs).first;
  if (!isRestoreOutcome(end)) throw new Error(`the restore continues with ${end.kind}`);
  const snapshot = { file: 'etcd.db', isCopy: false, before: [] };
  return [
    ...describeRestoreOutcome(formatUnboundStep, sight, end),
    ...describeFinishByHand(formatUnboundStep, sight, end, snapshot),
  ]
    .map((line) => (typeof line === 'string' ? line : `$ ${line.command}`))
    .join('\n');
}

describe('on Talos 1.15', () => {
  it('restores on a control plane that is joining, and wipes one that keeps a learner’s data', () => {
    expect(decide(sightOf([reporting('joining')])).last.kind).toBe('recover');
    expect(decide(sightOf([reporting('joining', { memberId: 'a1' })])).last.kind).toBe('wipe');
  });

  it.each(['preparing', 'member', 'none'])('waits for a control plane in the phase %s', (phase) => {
    expect(decide(sightOf([reporting('joining'), reporting(phase)])).last).toMatchObject({
      kind: 'wait',
      what: 'start',
    });
  });

  it('takes a control plane that pulls its image for one with data, even beside an older Talos', () => {
    const planes: Plane[] = [{ etcd: 'waits' }, { etcd: 'waits', talos: 'v1.15.0' }];
    expect(decide(sightOf(planes)).last).toMatchObject({ kind: 'wait', what: 'image' });
  });
});

describe('on a Talos that is newer than our tests', () => {
  const withData = (talos: string) => sightOf([{ etcd: 'runs', talos }]);

  it.each(['v1.16.0', 'v1.16.0-alpha.0', 'v2.0.0'])('nothing is asked or wiped on %s', (talos) => {
    expect(decide(withData(talos)).first).toMatchObject({ kind: 'blocked', blocker: 'untested' });
    expect(printEnd(withData(talos), 0)).toContain('--override untested-talos');
  });

  it('the override, or a newer patch of a tested minor, leads to the wipe', () => {
    expect(decide(withData('v1.16.0'), 0, true).last.kind).toBe('wipe');
    expect(decide(withData('v1.15.40')).last.kind).toBe('wipe');
  });

  it('an empty control plane of that Talos blocks the wipe of another, but not a restore without a wipe', () => {
    const empty = { ...reporting('joining'), talos: 'v1.16.0' };
    expect(decide(sightOf([{ etcd: 'runs' }, empty])).first).toMatchObject({ blocker: 'untested' });
    expect(decide(sightOf([empty])).last.kind).toBe('recover');
  });
});

describe('a restore that stalls', () => {
  it('stops waiting after 5 minutes, names the missing fact, and says how to finish by hand', () => {
    const sight = afterWipe([reporting('preparing')]);
    expect(decide(sight, 5 * minute).first.kind).toBe('wait');
    const text = printEnd(sight, 6 * minute);
    expect(text).toContain('cp1: it waits for its volume or its certificates');
    expect(text.match(/(?<=^\$ talosctl ).*?(?= --endpoints)/gm)).toEqual([
      'get etcdmembershipstatus',
      'bootstrap --recover-from=etcd.db',
    ]);
  });

  it('puts the wipe of a control plane with data before the bootstrap', () => {
    const text = printEnd(afterWipe([{ etcd: 'waits', isClockOff: true }, { etcd: 'runs' }]), 11 * minute);
    expect(text.match(/(?<=^\$ talosctl )\w+|(?<=-n )\S+/gm)).toEqual([
      ...['reset', addressOf(1)],
      ...['dmesg', addressOf(0)],
      ...['bootstrap', addressOf(0)],
    ]);
  });

  it('advises no bootstrap before a wipe, or after the snapshot was sent', () => {
    const sent = { address: addressOf(0), at: readAt - 10 * minute };
    expect(printEnd(sightOf([reporting('preparing')]), 6 * minute)).not.toContain('talosctl');
    expect(printEnd(afterWipe([reporting('member')], sent), 6 * minute)).not.toContain('talosctl');
  });

  it('advises no bootstrap for a machine of the type init', () => {
    expect(printEnd(afterWipe([{ etcd: 'waits', isInit: true }]), 0)).not.toContain('--recover-from');
  });
});

describe('the way to finish by hand', () => {
  const stalled: RestoreOutcome = { kind: 'stalled', what: 'start', controlPlanes: [] };
  const blockedBy = (blocker: RestoreBlocker): RestoreOutcome => ({ kind: 'blocked', blocker, controlPlanes: [] });

  function describeWay(planes: readonly Plane[], wiped: readonly number[], end: RestoreOutcome = stalled): string {
    const wipes = new Map(wiped.map((index) => [addressOf(index), readAt - minute]));
    const sight = sightOf(planes, { orders: { restore: null, wipes, removed: [] } });
    return describeFinishByHand(formatUnboundStep, sight, end, { file: 'etcd.db', isCopy: false, before: [] })
      .map((line) => (typeof line === 'string' ? line : `$ ${line.command}`))
      .join('\n');
  }

  const empty = reporting('joining');
  const silent: Plane = { etcd: 'waits', isOff: true };

  it.each<[RestoreOutcome, boolean]>([
    [{ kind: 'unreachable' }, true],
    [blockedBy('unread'), true],
    [blockedBy('hangs'), true],
    [blockedBy('healthy'), false],
    [{ kind: 'has quorum' }, false],
  ])('after %j is given: %s', (end, isGiven) => {
    expect(describeWay([empty], [0], end).includes('--recover-from')).toBe(isGiven);
  });

  it('restores on a wiped control plane that responds, or else on the first', () => {
    expect(describeWay([silent, empty], [0, 1])).toContain('restore the snapshot on cp2,');
    expect(describeWay([silent, silent], [0, 1])).toContain('restore the snapshot on cp1,');
  });

  it('spares EPHEMERAL if etcd has a partition of its own', () => {
    const text = describeWay([empty, { etcd: 'runs', partitions: ['EPHEMERAL', 'ETCD'] }], [0]);
    expect(text.match(/(?<=--system-labels-to-wipe[ =])\S+/g)).toEqual(['ETCD']);
  });

  it('wipes only what has data, and keeps off only what was not wiped', () => {
    const text = describeWay([empty, { etcd: 'runs' }, silent, empty, silent], [0, 4]);
    expect(text).toContain('cp1, cp5 got the command to wipe');
    expect(text).toMatch(/^First wipe cp2 too.*\n\$ talosctl reset .*EPHEMERAL.*\nKeep cp3 switched off\.$/m);
    expect(describeWay([empty, empty], [0])).not.toMatch(/First wipe|switched off/);
  });
});
