import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PowerTask, ResetTask } from '../../../source/domain/power/types.ts';
import { listPowerOptions } from '../../../source/ui/power/options.ts';
import type { PowerCapabilities } from '../../../source/ui/power/plan.ts';
import { defaultApplyTask, defaultTasksByKind, explainReset, summarizeReset } from '../../../source/ui/power/tasks.ts';
import { cases } from '../../helpers/property-seed.ts';

const able: PowerCapabilities = { drainBlocker: null, forceBlocker: null, hasControlPlane: true };

/** What a key does: to which option, and in which direction. */
interface Press {
  readonly option: number;
  readonly isForward: boolean;
  readonly hasControlPlane: boolean;
}

const presses = fc.array(
  fc.record<Press>({ option: fc.nat(), isForward: fc.boolean(), hasControlPlane: fc.boolean() }),
  { maxLength: 40 },
);

function pressed(task: PowerTask, abilities: PowerCapabilities, { option: number, isForward }: Press): PowerTask {
  const options = listPowerOptions(task, abilities);
  const option = options[number % Math.max(1, options.length)];
  if (!option) return task;
  if (option.blocker) return task;
  return option.next?.(isForward ? 1 : -1) ?? option.typed?.take(isForward ? '/dev/sdb' : '') ?? task;
}

function expectSound(task: PowerTask, abilities: PowerCapabilities): void {
  for (const { values = [], typed } of listPowerOptions(task, abilities)) {
    expect(values.filter(({ isCurrent }) => isCurrent)).toHaveLength(typed ? 0 : 1);
  }
  if (task.kind !== 'reset') return;
  expect(task.wipeMode === 'system-disk' && task.userDisks.length > 0).toBe(false);
  expect(task.wipeMode === 'user-disks' && task.labels.length > 0).toBe(false);
}

it('offers the removal and Kubernetes options when applying a folder, but not an edit', () => {
  const namesOf = (task: PowerTask) => listPowerOptions(task, able).map(({ key }) => key);
  expect(namesOf(defaultApplyTask)).toEqual(['trial', 'removes', 'kubernetes']);
  expect(namesOf({ ...defaultApplyTask, source: 'edit' })).toEqual(['trial']);
});

it.each(Object.entries(defaultTasksByKind))(
  'the options of a %s each have one value, and never form a combination Talos rejects',
  async (_, first) => {
    const property = fc.property(presses, (keys) => {
      let task: PowerTask = first;
      for (const key of keys) {
        const abilities = { ...able, hasControlPlane: key.hasControlPlane };
        task = pressed(task, abilities, key);
        expectSound(task, abilities);
      }
    });
    await fc.assert(property, { numRuns: cases(300) });
  },
);

it('skips unavailable values when cycling backwards, and disables blocked options', () => {
  const task: PowerTask = { kind: 'reboot', mode: 'default', drain: false };
  const [mode, drain] = listPowerOptions(task, { ...able, forceBlocker: 'too old', drainBlocker: 'too old' });
  expect(mode?.next?.(-1)).toMatchObject({ mode: 'powercycle' });
  expect(drain).toMatchObject({ blocker: 'too old' });
  expect(drain?.next).toBeUndefined();
});

it.each([
  [
    { wipeMode: 'user-disks', userDisks: ['/dev/sdb'] },
    'wipes /dev/sdb; cannot be undone',
    /The system disk is not wiped/,
  ],
  [{ wipeMode: 'user-disks' }, 'wipes nothing yet; cannot be undone', /rejoins the cluster/],
  [
    { wipeMode: 'all', userDisks: ['/dev/sdb'] },
    'wipes the whole system disk, /dev/sdb; cannot be undone',
    /new installation/,
  ],
  [{ labels: ['STATE', 'EPHEMERAL'] }, 'wipes STATE and EPHEMERAL; cannot be undone', /maintenance mode/],
  [{ labels: ['EPHEMERAL'], graceful: false }, 'wipes EPHEMERAL; cannot be undone', /replaces its old etcd member/],
  [{ reboot: false }, 'wipes the whole system disk; cannot be undone', /powers off. It cannot be started from here/],
])('describes the effect of a reset with %j', (change, short, sentence) => {
  const task = { ...defaultTasksByKind.reset, ...change } as ResetTask;
  expect(summarizeReset(task)).toBe(short);
  expect(explainReset(task, able).join(' ')).toMatch(sentence);
});

it.each([
  [{}, /The Node object stays/, /dead/],
  [{ graceful: false }, /dead/, /leaves etcd/],
  // What etcd has there stays: its member comes back with it, as its Node does.
  [{ graceful: false, wipeMode: 'user-disks', userDisks: ['/dev/sdb'] }, /rejoins the cluster/, /dead|Node object/],
  [{ graceful: false, labels: ['EPHEMERAL'] }, /replaces its old/, /dead|Node object/],
  [{ graceful: false, labels: ['EPHEMERAL'], reboot: false }, /dead/, /Node object/],
])('describes what a reset with %j leaves behind in etcd and Kubernetes', (change, said, unsaid) => {
  const story = explainReset({ ...defaultTasksByKind.reset, ...change } as ResetTask, able).join(' ');
  expect(story).toMatch(said);
  expect(story).not.toMatch(unsaid);
});

it('parses disks separated by commas and spaces, and rejects invalid device paths', () => {
  const disks = listPowerOptions(defaultTasksByKind.reset, able).find(({ key }) => key === 'userDisks')?.typed;
  expect(disks?.take(' /dev/sdb ,/dev/disk/by-id/nvme-X_1.2:3 ')).toMatchObject({
    userDisks: ['/dev/sdb', '/dev/disk/by-id/nvme-X_1.2:3'],
  });
  expect(disks?.take('')).toMatchObject({ userDisks: [] });
  for (const text of ['/dev/sdb\u0000', '/dev/s\u202edb', '/devil', '/dev//sdb', '/dev/$(x)']) {
    expect(disks?.refuses?.(text)).toContain('is not a device path');
  }
});

it('a reset explains that talosctl powers off unless --reboot is given', () => {
  const words = explainReset(defaultTasksByKind.reset as ResetTask, able).join(' ');
  expect(words).toContain('powers off unless you add --reboot');
});
