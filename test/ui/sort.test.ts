import { describe, expect, it } from 'vitest';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { selectVerdictLookup } from '../../source/state/problems.ts';
import {
  cycleSortColumn,
  describeSort,
  inventoryOrderSort,
  type NodeSort,
  reverseSort,
  type SortColumn,
  selectNodeAddresses,
  selectVisibleNodes,
  sortNodes,
} from '../../source/ui/format/node-rows.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { failingContact, makeNode } from '../helpers/nodes.ts';

const gibibyte = 1024 ** 3;

function node(hostname: string, facts: Parameters<typeof makeNode>[1] = {}, rest: Parameters<typeof makeNode>[2] = {}) {
  return makeNode(hostname, { hostname, ...facts }, rest);
}

const booted = (bootMarker: string | null) =>
  ({ machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker } }) as const;
const version = (talosVersion: string) => ({ version: { talosVersion, architecture: null, platform: null } }) as const;

function orderOf(nodes: readonly NodeRecord[], column: SortColumn): readonly string[] {
  return [false, true].map((reversed) =>
    selectNodeAddresses(sortNodes(nodes, { column, reversed }, selectVerdictLookup(clusterOf(nodes)))).join(' '),
  );
}

describe('sorting the table', () => {
  it('by default keeps the inventory order', () => {
    expect(orderOf([node('b'), node('a'), node('c')], 'listed')).toEqual(['b a c', 'c a b']);
  });

  it('by health puts the worst first, keeping the inventory order for ties', () => {
    const nodes = [
      node('fine'),
      node('unready', { kubernetes: { name: 'x', ready: false, cordoned: false } }),
      node('dead', {}, { contact: failingContact(2) }),
      node('unread', { services: { status: 'loading' } }),
      node('fine-too'),
    ];
    expect(orderOf(nodes, 'health')).toEqual([
      'dead unready unread fine fine-too',
      'fine fine-too unread unready dead',
    ]);
  });

  it('by name uses natural order, so w-9 comes before w-10', () => {
    expect(orderOf([node('w-10'), node('w-9'), node('a')], 'name')).toEqual(['a w-9 w-10', 'w-10 w-9 a']);
  });

  it('by version puts the oldest first, and unknown versions last in both directions', () => {
    const nodes = [
      node('unread', { version: { status: 'loading' } }),
      node('new', version('v1.13.10')),
      node('old', version('v1.13.9')),
    ];
    expect(orderOf(nodes, 'talos')).toEqual(['old new unread', 'new old unread']);
  });

  it('by CPU or memory uses the displayed values, highest first', () => {
    const loaded = (cpuPercent: number | null, used: number) => ({
      shown: { cpuPercent, memory: { usedBytes: used * gibibyte, totalBytes: 100 * gibibyte } },
      cpuPercent: 99,
    });
    const nodes = [node('a', {}, loaded(5, 30)), node('b', {}, loaded(null, 20)), node('c', {}, loaded(50, 25))];
    expect(orderOf(nodes, 'cpu')).toEqual(['c a b', 'a c b']);
    expect(orderOf(nodes, 'memory')).toEqual(['a c b', 'b c a']);
  });

  it('by uptime puts the most recently booted node first', () => {
    const nodes = [
      node('weeks', booted('2026-11-01T00:00:00Z')),
      node('unknown', booted(null)),
      node('now', booted('2026-11-23T04:59:00Z')),
    ];
    expect(orderOf(nodes, 'uptime')).toEqual(['now weeks unknown', 'weeks now unknown']);
  });
});

describe('the sort order', () => {
  it('cycles through the columns, and can be reversed', () => {
    const columns: SortColumn[] = [];
    let sort: NodeSort = reverseSort(inventoryOrderSort);
    expect(describeSort(sort)).toBe('as listed, reversed');
    do {
      sort = cycleSortColumn(sort);
      columns.push(sort.column);
      expect(sort.reversed).toBe(false);
    } while (sort.column !== 'listed');
    expect(columns).toEqual(['health', 'name', 'talos', 'cpu', 'memory', 'uptime', 'listed']);
    expect(describeSort(sort)).toBeNull();
    expect(reverseSort(reverseSort(sort))).toEqual(sort);
  });

  it('is memoized for the same nodes, filter and sort', () => {
    const state = clusterOf([node('b'), node('a')]);
    const sort: NodeSort = { column: 'name', reversed: false };
    const shown = selectVisibleNodes(state, { filter: '', sort });
    expect(selectVisibleNodes(state, { filter: '', sort })).toBe(shown);
    expect(selectNodeAddresses(selectVisibleNodes(state, { filter: 'b', sort }))).toEqual(['b']);
    expect(selectNodeAddresses(selectVisibleNodes(state, { filter: '', sort: reverseSort(sort) }))).toEqual(['b', 'a']);
  });
});
