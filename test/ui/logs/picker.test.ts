import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import {
  createContainerLogSource,
  createServiceLogSource,
  getLogSourceKey,
} from '../../../source/domain/logs/source.ts';
import type { LogPickerEntry, LogPickerState } from '../../../source/ui/core/log-view.ts';
import {
  filterLogChoices,
  getChoiceCheckState,
  listLogChoices,
  toggleLogChoice,
} from '../../../source/ui/logs/picker.ts';
import { getPickedKey } from '../../../source/ui/logs/targets.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode, makeNode } from '../../helpers/nodes.ts';

const labelOf = ({ name, place }: LogPickerEntry): string => [name, place].filter(Boolean).join(' · ');
const labels = (choices: readonly LogPickerEntry[]): readonly string[] => choices.map(labelOf);
const choices = (
  nodes: readonly NodeRecord[],
  { selected = null, containers = {} }: { selected?: string | null; containers?: LogPickerState['containers'] } = {},
) => listLogChoices(nodes, selected, containers);
const named = (all: readonly LogPickerEntry[], label: string): LogPickerEntry => {
  const found = all.find((one) => labelOf(one) === label);
  if (!found) throw new Error(`no ${label} in ${labels(all).join(', ')}`);
  return found;
};

describe('log choices', () => {
  it('list multi-node logs first, then each node’s logs, starting with the selected node', () => {
    const all = labels(choices(homelabNodes, { selected: '192.168.1.102' }));
    expect(all.slice(0, 11)).toEqual([
      'the selected service',
      'all logs · all nodes',
      'apid · all nodes',
      'etcd · all control planes',
      'kubelet · all nodes',
      'dashboard · all nodes',
      'kernel · all nodes',
      'events · all nodes',
      'all logs · intel',
      'apid · intel',
      'etcd · intel',
    ]);
    expect(all.slice(12, 18)).toEqual([
      'dashboard · intel',
      'controller-runtime · intel',
      'kernel · intel',
      'events · intel',
      'Kubernetes containers · intel (↵ lists them)',
      'all logs · ryzen',
    ]);
  });

  it('have one row for all that the nodes’ own rows follow', () => {
    const all = choices(homelabNodes);
    const each = ['ryzen', 'intel', 'm1mac'].flatMap((name) => named(all, `all logs · ${name}`).sources);
    expect(new Set(named(all, 'all logs · all nodes').sources)).toEqual(new Set(each));
  });

  it.each([
    ['controlplane', true],
    ['worker', false],
  ] as const)('include the usual services in all logs of a %s whose services are unknown', (machineType, hasEtcd) => {
    const node = makeNode('10.0.0.1', { machineType, services: loadingState, hostname: 'new' });
    const keys = named(choices([node]), 'all logs · new').sources.map(getPickedKey);
    expect(keys).toContain('service 10.0.0.1 kubelet');
    expect(keys.includes('service 10.0.0.1 etcd')).toBe(hasEtcd);
  });

  it('omit multi-node logs in a single-node cluster', () => {
    expect(labels(choices([homelabNode('ryzen')]))[1]).toBe('all logs · ryzen');
  });

  it('include kernel and events for workers whose services are not loaded yet', () => {
    const workers = ['10.0.0.1', '10.0.0.2'].map((address) =>
      makeNode(address, { machineType: 'worker', services: loadingState, hostname: `worker-${address.at(-1)}` }),
    );
    expect(labels(choices(workers))).toEqual([
      'the selected service',
      'all logs · all nodes',
      'kernel · all nodes',
      'events · all nodes',
      ...['worker-1', 'worker-2'].flatMap((name) => [
        `all logs · ${name}`,
        `controller-runtime · ${name}`,
        `kernel · ${name}`,
        `events · ${name}`,
        `Kubernetes containers · ${name} (↵ lists them)`,
      ]),
    ]);
  });

  it.each([
    [{ state: 'reading' } as const, ['Kubernetes containers · ryzen (loading …)']],
    [{ state: 'failed', message: 'not allowed' } as const, ['Kubernetes containers · ryzen: not allowed (↵ retries)']],
    [{ state: 'read', containers: [] } as const, ['Kubernetes containers · ryzen: none']],
    [
      {
        state: 'read',
        containers: [
          { id: 'kube-system/a:b:1', isRunning: true },
          { id: 'kube-system/a:b:2', isRunning: false },
        ],
      } as const,
      ['container kube-system/a:b:1 · ryzen', 'container kube-system/a:b:2 · ryzen, not running'],
    ],
  ])('list the containers or their loading state: %j', (containers, expected) => {
    const all = choices([homelabNode('ryzen')], { containers: { '192.168.1.101': containers } });
    expect(labels(all).slice(-expected.length)).toEqual(expected);
    if (containers.state === 'read' && containers.containers.length > 0) {
      expect(all.at(-1)?.sources).toEqual([createContainerLogSource('192.168.1.101', 'kube-system/a:b:2')]);
    }
  });

  it('are filtered by words, ignoring order and case', () => {
    const all = choices(homelabNodes);
    expect(labels(filterLogChoices(all, 'RYZEN etcd'))).toEqual(['etcd · ryzen']);
    expect(filterLogChoices(all, '  ')).toHaveLength(all.length);
    expect(filterLogChoices(all, 'nothing')).toEqual([]);
  });

  it('are complete for 500 nodes, without a row for all their logs at once', () => {
    const nodes = Array.from({ length: 500 }, (_, index) =>
      makeNode(`10.0.${index >> 8}.${index & 255}`, { machineType: 'worker', hostname: `worker-${index}` }),
    );
    const all = choices(nodes);
    expect(all).toHaveLength(1 + 6 + 500 * 9);
    expect(named(all, 'kubelet · all nodes').sources).toHaveLength(500);
    expect(labels(filterLogChoices(all, 'worker-499 kubelet'))).toEqual(['kubelet · worker-499']);
  });
});

describe('choosing', () => {
  const all = choices(homelabNodes);
  const everywhere = named(all, 'etcd · all control planes');
  const one = named(all, 'etcd · intel');

  it('toggles all sources of a choice together', () => {
    const chosen = toggleLogChoice([], one);
    expect(chosen).toEqual([createServiceLogSource('192.168.1.102', 'etcd')]);
    const more = toggleLogChoice(chosen, everywhere);
    expect(more.map((source) => 'address' in source && source.address)).toEqual([
      '192.168.1.102',
      '192.168.1.101',
      '192.168.1.103',
    ]);
    expect(toggleLogChoice(more, one)).toHaveLength(2);
    expect(toggleLogChoice(more, everywhere)).toEqual([]);
  });

  it('reports whether all, some or none of a choice’s sources are selected', () => {
    const keys = new Set([getLogSourceKey(createServiceLogSource('192.168.1.102', 'etcd'))]);
    expect(getChoiceCheckState(everywhere, keys)).toBe('some');
    expect(getChoiceCheckState(one, keys)).toBe('all');
    expect(getChoiceCheckState(named(all, 'etcd · ryzen'), keys)).toBe('none');
  });
});
