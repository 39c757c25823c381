import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { columnHeadingsLine, layoutNodeColumns, type TableLayoutInput } from '../../../source/ui/format/columns.ts';

const homelab: TableLayoutInput = { columns: 120, nodes: 3, name: 5, address: 13, urgent: [] };
const titles = (shape: Partial<TableLayoutInput>): string =>
  columnHeadingsLine(layoutNodeColumns({ ...homelab, ...shape }))
    .trim()
    .replace(/ +/g, ' ');
const cpuWidth = (shape: Partial<TableLayoutInput>) =>
  layoutNodeColumns({ ...homelab, ...shape }).find(({ name }) => name === 'cpu')?.width;

describe('columns', () => {
  it.each([
    [24, 'NODE HEALTH'],
    [80, 'NODE HEALTH TALOS SERVICES ETCD CPU MEM'],
    [120, 'NODE HEALTH TALOS SERVICES ETCD CPU MEM /VAR TEMP UP'],
    [150, 'NODE ADDRESS ROLE HEALTH TALOS SERVICES ETCD CPU MEM /VAR TEMP UP'],
    [200, 'NODE ADDRESS ROLE HEALTH TALOS SERVICES ETCD K8S CPU MEM /VAR TEMP UP DRIFT'],
  ])('at a width of %i are %s', (columns, expected) => {
    expect(titles({ columns })).toBe(expected);
  });

  it('have graphs in a cluster of any size, and more facts in a large one', () => {
    expect([3, 12, 50].map((nodes) => cpuWidth({ nodes }))).toEqual([22, 14, 14]);
    expect(titles({ nodes: 50 })).toContain('ADDRESS');
  });

  it('drop the sort column last', () => {
    expect(titles({ columns: 40, urgent: ['uptime'] })).toBe('NODE HEALTH UP');
  });

  it('never exceed the terminal width, and never become fewer as it widens', async () => {
    const shapes = fc.record({
      columns: fc.integer({ min: 16, max: 300 }),
      nodes: fc.integer({ min: 0, max: 60 }),
      name: fc.integer({ min: 1, max: 70 }),
      address: fc.integer({ min: 7, max: 39 }),
    });
    await fc.assert(
      fc.property(shapes, (shape) => {
        const placed = layoutNodeColumns({ ...shape, urgent: [] });
        expect(placed.reduce((sum, { width }) => sum + width + 2, 2)).toBeLessThanOrEqual(shape.columns);
        const wider = layoutNodeColumns({ ...shape, columns: shape.columns + 1, urgent: [] });
        expect(wider.length).toBeGreaterThanOrEqual(placed.length);
      }),
    );
  });
});
