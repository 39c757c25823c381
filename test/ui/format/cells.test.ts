import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { selectVerdictLookup } from '../../../source/state/problems.ts';
import { selectEtcd } from '../../../source/state/selectors.ts';
import { getNodeCells } from '../../../source/ui/format/cells.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { denied, failingContact, homelabMembers, homelabNode, makeNode, readAt } from '../../helpers/nodes.ts';

const etcd = selectEtcd(clusterOf(homelabNodes));
const cellsOf = (node: NodeRecord, late: Readonly<Record<string, string>> = {}, clock = readAt) =>
  getNodeCells(node, {
    etcd,
    members: homelabMembers,
    clock,
    late,
    configs: null,
    getVerdict: selectVerdictLookup(clusterOf([node])),
  });

const machineStatus = (bootMarker: string | null) =>
  ({ stage: 'running', ready: true, unmetConditions: [], bootMarker }) as const;

describe('the uptime', () => {
  it('is measured from the boot marker to the shared clock', () => {
    expect(cellsOf(homelabNode('ryzen')).uptime).toBe('2 d');
    expect(cellsOf(homelabNode('ryzen'), {}, readAt + 86_400_000).uptime).toBe('3 d');
  });

  it('is unknown for an unresponsive node, or if the boot time is missing or in the future', () => {
    expect(cellsOf(homelabNode('ryzen', {}, { contact: failingContact(1) })).uptime).toBe('2 d');
    expect(cellsOf(homelabNode('ryzen', {}, { contact: failingContact(2) })).uptime).toBe('–');
    expect(cellsOf(homelabNode('ryzen', { machineStatus: machineStatus('2026-11-23T06:00:00Z') })).uptime).toBe('–');
    expect(cellsOf(homelabNode('ryzen', { machineStatus: machineStatus(null) })).uptime).toBe('–');
  });
});

describe('the image cell', () => {
  const list = [
    { name: 'amd-ucode', version: '1' },
    { name: 'gvisor', version: '2' },
  ];
  it.each([
    ['its schematic', { schematic: 'b8e8fbbe1b520989', list }, 'b8e8fbbe'],
    ['its extensions', { schematic: null, list }, '2 ext'],
    ['nothing added', { schematic: null, list: [] }, 'stock'],
    ['nothing read', loadingState, '–'],
    ['nothing allowed', denied, 'not allowed'],
  ])('shows the right text given %s', (_, extensions, text) => {
    expect(cellsOf(makeNode('a', { extensions })).image).toBe(text);
  });
});

describe('a row', () => {
  it('has short texts for narrow columns', () => {
    const kubernetes = { name: 'ryzen', ready: false, cordoned: true };
    const cells = cellsOf(homelabNode('ryzen', { kubernetes, services: denied, etcdStatus: denied }));
    expect(cells.kubernetes).toBe('NotReady, cordoned');
    expect(cells.shortTexts).toMatchObject({ kubernetes: 'cordoned', services: 'denied', etcd: 'denied' });
  });

  it('shows the stabilized CPU and memory values, not the latest readings', () => {
    const shown = { cpuPercent: 10, memory: { usedBytes: 25, totalBytes: 100 } };
    const memory = { usedBytes: 27, totalBytes: 100 };
    const cells = cellsOf(makeNode('a', { memory }, { cpuPercent: 12, shown }));
    expect([cells.cpu, cells.memory]).toEqual(['10 %', '25 %']);
  });

  it('shows the age of its data when it is stale', () => {
    expect(cellsOf(makeNode('a')).age).toBe('');
    expect(cellsOf(makeNode('a'), { a: '5 min', b: '1 h' }).age).toBe('5 min');
  });

  it('stays the same object while its text is unchanged', () => {
    const node = homelabNode('ryzen');
    const before = cellsOf(node);
    expect(cellsOf(node, { b: '1 h' }, readAt + 60_000)).toBe(before);
    expect(cellsOf(node, {}, readAt + 86_400_000)).not.toBe(before);
  });
});
