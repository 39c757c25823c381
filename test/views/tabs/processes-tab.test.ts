import { describe, expect, it } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { Process } from '../../../source/domain/tabs/processes.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { recordedVersions } from '../../helpers/recordings.ts';
import { notTold, type Readings, recordedReadings, reported, sheetOf, sheetText } from '../../helpers/tabs.tsx';

const list = { processes: { sort: 'pid', isTree: false } } as const;
const tree = { processes: { sort: 'pid', isTree: true } } as const;
const key = getReadingRequestKey('processes');

/** The recorded processes, and again two seconds later, when the etcd has worked for one of them. */
function twice(version: string): Readings {
  const readings = recordedReadings(version, 'processes');
  const first = readings[key];
  const before = (first && (getLastValue(first.loaded) as readonly Process[])) ?? [];
  const now = before.map((one) => (one.command.includes('etcd') ? { ...one, cpuSeconds: one.cpuSeconds + 1 } : one));
  const at = first?.at ?? 0;
  return { [key]: { ...reported(now, at + 2000), previous: { value: before, at } } };
}

describe.each(recordedVersions())('processes with talosctl %s', (version) => {
  it('are shown as a table', () => {
    expect(
      sheetText(sheetOf('processes', recordedReadings(version, 'processes'), { choices: list })),
    ).toMatchSnapshot();
  });

  it('show their current CPU usage, busiest first', () => {
    const [first, second] = sheetOf('processes', twice(version)).sections[0]?.rows ?? [];
    expect(first?.cells).toContain('50.0 %');
    expect(first?.cells.at(-1)).toContain('etcd');
    expect(second?.cells).toContain('0.0 %');
  });
});

describe('the process tree', () => {
  const readings = recordedReadings('v1.13.3', 'processes');
  const summary = (more: Readings): string => sheetOf('processes', { ...readings, ...more }, { choices: tree }).summary;

  it('shows how many processes have a known parent', () => {
    expect(summary({})).toBe('13 processes, by PID, tree: parents known for 0 of –');
    const some = reported({ byPid: { 1: null, 432: 1 }, all: 13 });
    expect(summary({ [getReadingRequestKey('processParents')]: some })).toContain('tree: parents known for 2 of 13');
    const { sections } = sheetOf(
      'processes',
      { ...readings, [getReadingRequestKey('processParents')]: some },
      { choices: tree },
    );
    expect(sections[0]?.rows.slice(0, 2).map(({ cells, depth }) => [cells.at(-1), depth])).toEqual([
      ['/sbin/init', 0],
      ['└─ /usr/bin/containerd', 1],
    ]);
  });

  it('names the required role when access is denied', () => {
    const denied = notTold('permission', 'not authorized');
    expect(summary({ [getReadingRequestKey('processParents')]: denied })).toContain('the tree needs the role os:admin');
  });
});

it('flags a process that is waiting for I/O (state D)', () => {
  const hanging = { pid: 9, state: 'D', threads: 1, cpuSeconds: 1, command: 'dd' };
  const value = [{ ...hanging, virtualBytes: null, residentBytes: null, label: 'a:b' }];
  const [row] = sheetOf('processes', { [key]: reported(value) }).sections[0]?.rows ?? [];
  expect([row?.cells[1], row?.tone]).toEqual(['▲ D', 'warning']);
  expect(row?.details?.().map(({ text }) => text)).toContain('waiting for I/O');
});
