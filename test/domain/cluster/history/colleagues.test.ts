import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import {
  maxWorkNotes,
  toWorkNote,
  withColleaguesWork,
  withWorkNote,
  workNotesAnnotation,
} from '../../../../source/domain/cluster/history/colleagues.ts';
import type { PastChange } from '../../../../source/domain/cluster/history/history.ts';
import type { WorkNote } from '../../../../source/domain/cluster/history/work-note.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { getBootTime } from '../../../../source/domain/cluster/status/transitions.ts';
import { findChosenStop } from '../../../../source/domain/doctor/causes/history.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { formatWorkNotes, parseWorkNotes } from '../../../../source/kubernetes/client/work-note-schema.ts';
import { homelabNode, ok, readAt } from '../../../helpers/nodes.ts';

const result = { at: 1000, endedAt: 2000, end: 'succeeded', restarts: false, waits: false } as const;
const note: WorkNote = { ...result, by: 'ops@laptop', kind: 'shutdown', bootId: 'first' };
const booted = homelabNode('ryzen');
const node: NodeRecord = { ...booted, facts: { ...booted.facts, machineStatus: loadingState } };
const changeOf = (parts: object) =>
  ({ ...result, node: node.address, machine: null, clusterKey: null, what: '', ...parts }) as PastChange;

function readChanges(notes: readonly WorkNote[], bootId = 'first', own: readonly PastChange[] = [], on = node) {
  const machine = { name: 'ryzen', role: 'controlplane', ready: true, addresses: [node.address], labels: {} } as const;
  return withColleaguesWork(own, ok([{ ...machine, notes, bootId }]), [on], readAt);
}

describe('a note of work', () => {
  it.each([
    [{ kind: 'shutdown' }, { kind: 'shutdown' }],
    [{ kind: 'reboot', restarts: true }, { kind: 'reboot' }],
    [{ kind: 'upgrade', restarts: true }, { kind: 'reboot' }],
    [
      { kind: 'reset', keepsConfiguration: true },
      { kind: 'reset', keepsConfiguration: true, wipesEtcd: false },
    ],
    [
      { kind: 'configure', mode: 'staged' },
      { kind: 'configure', mode: 'staged' },
    ],
    [
      { kind: 'configure', mode: 'try', trialMs: 60_000 },
      { kind: 'configure', mode: 'auto', trialMs: 60_000 },
    ],
  ])('tells a colleague of %j', (parts, seen) => {
    const written = toWorkNote(changeOf(parts), 'ops@laptop') ?? expect.unreachable();
    const notes = parseWorkNotes({ [workNotesAnnotation]: formatWorkNotes(withWorkNote([], written, 'first')) });
    expect(readChanges(notes)).toMatchObject([{ ...seen, by: 'ops@laptop', node: node.address, at: 1000 }]);
  });

  it.each([{ kind: 'cordon' }, { kind: 'install', restarts: true }])('is not written for %j', (parts) => {
    expect(toWorkNote(changeOf(parts), 'ops@laptop')).toBeNull();
  });

  it('is over once the machine has booted again', () => {
    expect(readChanges([note])[0]?.isOver).toBeUndefined();
    expect(readChanges([note], 'second')[0]?.isOver).toBe(true);
  });

  it("takes its place among this computer's changes, and repeats none of them", () => {
    const own = [changeOf({ kind: 'shutdown' }), changeOf({ kind: 'cordon', at: 5000 })];
    const changes = readChanges([note, { ...note, at: 3000, endedAt: 4000 }], 'first', own);
    expect(changes.map(({ at, by }) => [at, by])).toEqual([
      [1000, undefined],
      [3000, 'ops@laptop'],
      [5000, undefined],
    ]);
  });

  it('keeps the boot of its start when it ends, and drops the oldest notes', () => {
    expect(withWorkNote([{ ...note, endedAt: null }], note, 'second')).toEqual([note]);
    const old = Array.from({ length: maxWorkNotes }, (_, at) => ({ ...note, at }));
    expect(withWorkNote(old, note, 'second')).toEqual([...old.slice(1), { ...note, bootId: 'second' }]);
  });

  it.each([
    ['no JSON', '{'],
    ['no list', '{"by":"a"}'],
    ['an escape sequence', formatWorkNotes([{ ...note, by: '\u001b[2Jops' }])],
    ['a trial of a day', formatWorkNotes([{ ...note, kind: 'configure', trialMs: 86_400_000 }])],
  ])('is dropped if it holds %s', (_, text) => {
    expect(parseWorkNotes({ [workNotesAnnotation]: text })).toEqual([]);
  });
});

describe('the date of a note', () => {
  it.each([
    ['in the future', readAt + 60_001, null],
    ['with an end in the future', readAt, readAt + 60_001],
    ['with an end before its start', 2000, 1999],
    ['of a clock that was never set', 0, null],
  ])('%s explains nothing', (_, at, endedAt) => {
    expect(readChanges([{ ...note, at, endedAt }])).toEqual([]);
  });

  it.each([
    [readAt + 60_000, null],
    [readAt, readAt],
  ])('may be slightly ahead: from %d to %s', (at, endedAt) => {
    expect(readChanges([{ ...note, at, endedAt }])).toMatchObject([{ at }]);
  });

  it('must be recent to explain a silence whose start is unknown', () => {
    const diagnosed = { node, now: readAt, kubernetesNode: null } as unknown as DiagnosedNode;
    const findStop = (at: number) => findChosenStop(diagnosed, readChanges([{ ...note, at, endedAt: at }]));
    expect(findStop(readAt - 60_000)).toMatchObject({ kind: 'shutdown' });
    expect(findStop(readAt - 86_400_000)).toBeNull();
  });

  it('before the last boot is history, even with the present boot ID', () => {
    const bootedAt = getBootTime(booted) ?? expect.unreachable();
    const isOverAt = (at: number) => readChanges([{ ...note, at, endedAt: null }], 'first', [], booted)[0]?.isOver;
    expect([isOverAt(bootedAt - 1), isOverAt(bootedAt)]).toEqual([true, undefined]);
  });
});
