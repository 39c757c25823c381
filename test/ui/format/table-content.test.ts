import { describe, expect, it } from 'vitest';
import { createNodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { inventoryOrderSort } from '../../../source/ui/format/node-rows.ts';
import { buildTableContent } from '../../../source/ui/format/table-content.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { compared, folderRead } from '../../helpers/drift.ts';
import { failingContact, homelabNode, makeNode, readAt } from '../../helpers/nodes.ts';
import { noDrift } from '../../helpers/sources.ts';

const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')];
const state = clusterOf(nodes);
const choice = { filter: '', sort: inventoryOrderSort };

describe('the table content', () => {
  it('stays the same object after a key press or a clock tick that changes no text', () => {
    const before = buildTableContent(state, choice, 120, noDrift);
    expect(buildTableContent(state, { ...choice }, 120, noDrift)).toBe(before);
    expect(buildTableContent({ ...state, clock: readAt + 60_000 }, choice, 120, noDrift)).toBe(before);
    expect(buildTableContent({ ...state, answeredAt: { ...state.answeredAt } }, choice, 120, noDrift)).toBe(before);
    const tomorrow = buildTableContent({ ...state, clock: readAt + 86_400_000 }, choice, 120, noDrift);
    expect(tomorrow.cells.map(({ uptime }) => uptime)).toEqual(['3 d', '3 d', '3 d']);
  });

  it('stays the same object when a new drift comparison gives the same result', () => {
    const compare = () => ({
      folder: folderRead,
      nodes: Object.fromEntries(nodes.map(({ address }) => [address, compared('a: 1', 'a: 2')])),
    });
    const before = buildTableContent(state, choice, 200, compare());
    expect(before.cells[0]?.config).toBe('1 difference');
    expect(buildTableContent(state, choice, 200, compare())).toBe(before);
  });

  it('reuses its column layout after an update that changes no width', () => {
    const before = buildTableContent(state, choice, 120, noDrift);
    const kubernetes = { name: 'm1mac', ready: true, cordoned: false };
    const changed = homelabNode('m1mac', { kubernetes }, { cpuPercent: 9 });
    const after = buildTableContent(clusterOf([...nodes.slice(0, 2), changed]), choice, 120, noDrift);
    expect(after.cells[2]?.cpu).toBe('9 %');
    expect(after.placed).toBe(before.placed);
    expect(after.cells[0]).toBe(before.cells[0]);
  });

  it('has the same columns while known nodes load and when nodes fail', () => {
    const away = homelabNode('intel', {}, { contact: failingContact(2) });
    const cordoned = homelabNode('m1mac', { kubernetes: { name: 'm1mac', ready: false, cordoned: true } });
    const broken = clusterOf([homelabNode('ryzen'), away, cordoned]);
    const remembered = { role: 'controlplane', at: 0 } as const;
    const unread = clusterOf(
      nodes.map(({ address }, index) => ({
        ...createNodeRecord(address, ['talosconfig']),
        remembered: { ...remembered, hostname: `node${index}` },
      })),
    );
    for (const columns of [60, 80, 120, 150, 200]) {
      const { placed } = buildTableContent(state, choice, columns, noDrift);
      for (const other of [unread, broken, { ...state, clock: readAt + 3_600_000 }]) {
        expect(buildTableContent(other, choice, columns, noDrift).placed).toEqual(placed);
      }
    }
  });

  it('distinguishes nodes with long or identical names', () => {
    const seen = (names: readonly string[], columns: number) => {
      const named = names.map((hostname, index) => makeNode(`10.0.0.${index + 1}`, { hostname, identity: hostname }));
      const { cells, placed } = buildTableContent(clusterOf(named), choice, columns, noDrift);
      const hasAddress = placed.some(({ name }) => name === 'address');
      return cells.map(({ name, address }) => (hasAddress ? `${name} ${address}` : name));
    };
    const workers = ['homelab-kubernetes-worker-01', 'homelab-kubernetes-worker-02'];
    expect(seen(workers, 39)).toEqual(['homelab-ku…-worker-01', 'homelab-ku…-worker-02']);
    expect(seen(workers, 200)).toEqual(workers.map((name, index) => `${name} 10.0.0.${index + 1}`));
    expect(seen(['talos', 'talos'], 80)).toEqual(['talos 10.0.0.1', 'talos 10.0.0.2']);
    expect(seen(['rack-of-the-cellar-1.home.example', 'rack-of-the-cellar-2.home.example'], 40)).toEqual([
      '10.0.0.1',
      '10.0.0.2',
    ]);
  });

  it('changes with the width and the sort order', () => {
    const before = buildTableContent(state, choice, 120, noDrift);
    expect(buildTableContent(state, choice, 60, noDrift).placed.length).toBeLessThan(before.placed.length);
    const byName = buildTableContent(state, { filter: '', sort: { column: 'name', reversed: false } }, 120, noDrift);
    expect(byName.cells.map(({ name }) => name)).toEqual(['intel', 'm1mac', 'ryzen']);
  });
});
