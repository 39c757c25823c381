import { describe, expect, it } from 'vitest';
import type { CustomOwner, WarningEvent } from '../../../source/domain/apps/types.ts';
import { type Signal, SignalLog } from '../../../source/domain/comparison/signals.ts';
import { WarningObjects } from '../../../source/domain/comparison/warning-objects.ts';
import { every } from './signal-lab.ts';

const key = 'HorizontalPodAutoscaler apps/web';

/** Times are in seconds. The run began at 900, and the autoscaler has warned at 1000. */
function open() {
  const log = new SignalLog();
  const changed = new Set<string>();
  const objects = new WarningObjects(log, 900_000, changed);
  function warn(seconds: number, more: Partial<WarningEvent> = {}): void {
    const signal: Signal = {
      signature: 'a',
      kind: 'warning',
      source: 'event',
      subject: 'apps/web',
      node: null,
      text: '',
    };
    const event = {
      kind: 'HorizontalPodAutoscaler',
      object: 'apps/web',
      apiVersion: 'autoscaling/v2',
      reason: 'NoMetric',
    };
    log.add(signal, [[seconds * 1000, 1]]);
    objects.note({ ...event, lastAt: seconds * 1000, ...more } as WarningEvent, signal);
  }
  warn(1000);
  return {
    warn,
    changed,
    read: (seconds: number, object: CustomOwner) => objects.noteRead(key, object, seconds * 1000),
    take: (seconds: number) => objects.takeDue(seconds * 1000),
    getState: () => log.list()[0]?.state,
  };
}

const having = (type: string, isTrue: boolean | null, seconds: number, reason = '') => ({
  conditions: [{ type, isTrue, reason, since: seconds * 1000 }],
});

describe('an object that has warned', () => {
  it.each<[string, boolean | undefined, CustomOwner]>([
    ['a condition has turned false for the same reason', true, having('ScalingActive', false, 999, 'NoMetric')],
    ['it is no longer Ready', true, having('Ready', false, 999)],
    ['it was not Ready before the run either', undefined, having('Ready', false, 900)],
    ['it does not know whether it is Ready', undefined, having('Ready', null, 1005)],
    ['another condition is false', undefined, having('ScalingLimited', false, 999)],
    ['a condition has turned true since', false, having('ScalingActive', true, 998)],
    ['it was Ready all along', undefined, having('Ready', true, 997)],
    ['it has all its replicas', false, { isComplete: true }],
    ['it is gone', false, { isRemoved: true }],
    ['it has no status', undefined, {}],
  ])('if %s, still fails: %s', (_, isFailing, object) => {
    const { read, getState } = open();
    read(1005, having('Ready', false, 999));
    read(1010, object);
    expect(getState()).toEqual(isFailing === undefined ? undefined : { at: 1_010_000, isFailing });
  });

  it('keeps its state when it warns again', () => {
    const { read, warn, getState } = open();
    read(1005, having('Ready', false, 999));
    warn(1006);
    expect(getState()?.isFailing).toBe(true);
  });

  it('is read every ten seconds at first, then less often, and not once Kubernetes would have repeated its event', () => {
    const { take } = open();
    expect(take(1000)).toEqual([{ key, api: 'autoscaling/v2' }]);
    expect(every(5, 1005, 1600).filter((at) => take(at).length > 0)).toEqual([
      1010, 1020, 1030, 1040, 1050, 1065, 1085, 1110, 1140, 1175, 1220, 1275, 1335,
    ]);
  });

  it.each([
    [true, having('Ready', false, 999)],
    [false, { isComplete: true }],
  ])('is read on while it fails, and no more once it has recovered: %s', (isRead, object) => {
    const { read, take } = open();
    read(1300, object);
    expect([1310, 1600].map((at) => take(at).length > 0)).toEqual([isRead, isRead]);
  });

  it.each([
    [900_000, []],
    [900_001, ['apps/web']],
  ])('that was edited at %i counts as changed: %j', (changedAt, expected) => {
    const { read, changed } = open();
    read(1010, { changedAt });
    expect([...changed]).toEqual(expected);
  });
});

it('reads no pod, nothing that warned only before the run, and at most 50 objects', () => {
  const { warn, take } = open();
  warn(1000, { kind: 'Pod' });
  warn(900, { object: 'apps/old' });
  expect(take(1000)).toHaveLength(1);
  for (const name of every(1, 1, 60)) warn(1000, { object: `apps/${name}` });
  expect(take(1001)).toHaveLength(48);
});
