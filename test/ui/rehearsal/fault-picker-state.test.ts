import { describe, expect, it } from 'vitest';
import { type FaultPickerState, initialFaultPicker } from '../../../source/ui/core/page-states.ts';
import {
  buildFaultPickerRows,
  cycleFaultTarget,
  getFaultTarget,
  getSelectedFault,
  toggleFaultMark,
  withFaultCursorMoved,
} from '../../../source/ui/rehearsal/fault-picker-state.ts';

const line = (name: string) => ({ name, description: `${name} is seen`, active: false });
const rows = buildFaultPickerRows(['node-down', 'etcd-lost', 'api-down', 'upgrade-hangs', 'half'].map(line));
const opened: FaultPickerState = { ...initialFaultPicker, rows };
const nodes = ['a', 'b', 'c'];
const at = (fault: string, view = opened) => ({
  ...view,
  cursor: rows.findIndex((row) => row.fault === fault),
});

/** Where the row under the cursor happens. */
function placeAtCursor(view: FaultPickerState, usual: string | null = 'b'): string | null {
  const row = getSelectedFault(view);
  return row && getFaultTarget(view, row, usual);
}

describe('the rehearsal fault picker', () => {
  it('lists “no fault”, the upgrade faults, and other faults that affect an upgrade', () => {
    expect(rows.map(({ fault, isOfNode }) => [fault, isOfNode])).toEqual([
      [null, false],
      ['upgrade-hangs', true],
      ['etcd-lost', true],
      ['api-down', false],
    ]);
  });

  it('targets the default node until another is chosen, wrapping around the nodes', () => {
    const view = at('upgrade-hangs');
    expect(placeAtCursor(view)).toBe('b');
    const next = cycleFaultTarget(view, nodes, 'b', 1);
    expect(placeAtCursor(next)).toBe('c');
    expect(placeAtCursor(cycleFaultTarget(next, nodes, 'b', 1))).toBe('a');
    expect(placeAtCursor(cycleFaultTarget(view, nodes, 'a', -1))).toBe('c');
    expect(placeAtCursor({ ...next, cursor: at('etcd-lost').cursor })).toBe('b');
  });

  it('has no target node for a cluster-wide fault or for “no fault”', () => {
    for (const view of [opened, at('api-down')]) {
      expect(placeAtCursor(view)).toBeNull();
      expect(cycleFaultTarget(view, nodes, 'b', 1)).toBe(view);
    }
    expect(cycleFaultTarget(at('upgrade-hangs'), [], null, 1).places).toEqual({});
  });

  it('keeps a marked fault’s target when the node order changes', () => {
    const marked = toggleFaultMark(at('upgrade-hangs'), 'b');
    expect(placeAtCursor(marked, 'c')).toBe('b');
    expect(toggleFaultMark(marked, 'c').marked).toEqual([]);
  });

  it('marks several faults, and clears them when “no fault” is chosen', () => {
    const both = toggleFaultMark(at('api-down', toggleFaultMark(at('upgrade-hangs'), 'b')), 'b');
    expect(both.marked).toEqual(['upgrade-hangs', 'api-down']);
    expect(toggleFaultMark({ ...both, cursor: 0 }, 'b').marked).toEqual([]);
  });

  it('cannot mark a node fault while no node is known', () => {
    expect(toggleFaultMark(at('upgrade-hangs'), null).marked).toEqual([]);
    expect(toggleFaultMark(at('api-down'), null).marked).toEqual(['api-down']);
  });

  it('stops the cursor at the first and last row', () => {
    expect([withFaultCursorMoved(opened, -1).cursor, withFaultCursorMoved(opened, 99).cursor]).toEqual([
      0,
      rows.length - 1,
    ]);
  });
});
