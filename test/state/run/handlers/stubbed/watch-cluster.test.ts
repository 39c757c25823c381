import { expect, it, vi } from 'vitest';
import { getLastValue } from '../../../../../source/domain/base/loaded.ts';
import type { MachineStatus } from '../../../../../source/domain/cluster/nodes/node.ts';
import { clusterOf, homelabNodes } from '../../../../helpers/cluster.ts';
import { denied, type FactOverrides, homelabNode } from '../../../../helpers/nodes.ts';
import { runOf, shutdownTask, stubHandlers } from './handler-stubs.ts';

const status = (more: object) => ({
  machineStatus: { ...getLastValue(homelabNode('intel').facts.machineStatus), ...more } as MachineStatus,
});
const cordoned = { kubernetes: { name: 'intel', ready: true, cordoned: true } };

/** Counts the disturbances that are reported while intel goes through these states. */
function countReports(...states: readonly FactOverrides[]): number {
  const { handlers, setNode, report } = stubHandlers();
  handlers.watchCluster(() => runOf(), report);
  for (const facts of states) {
    setNode(homelabNode('intel', facts));
    vi.advanceTimersByTime(250);
  }
  return report.mock.calls.length;
}

it.each([cordoned, status({ bootMarker: 'new' }), status({ stage: 'rebooting' })])(
  'compares with the last known value after an unread one: %j',
  (facts) => {
    expect(countReports({}, { machineStatus: denied, kubernetes: denied }, facts)).toBe(1);
  },
);

it('keeps comparing with the state before a disturbance', () => {
  expect(countReports(status({ bootMarker: 'new' }), status({ bootMarker: 'new' }), {})).toBe(1);
});

it('watches a node that has joined during the run', () => {
  const { handlers, cluster, setNode, report } = stubHandlers({ nodes: [homelabNode('ryzen'), homelabNode('m1mac')] });
  handlers.watchCluster(() => runOf(), report);
  cluster.setState(clusterOf(homelabNodes));
  vi.advanceTimersByTime(250);
  setNode(homelabNode('intel', cordoned));
  vi.advanceTimersByTime(250);
  expect(report.mock.calls).toEqual([[[expect.objectContaining({ node: 'intel' })]]]);
});

it('does not excuse a node whose shutdown is still to come', () => {
  const { handlers, setNode, report } = stubHandlers();
  handlers.watchCluster(() => runOf([{}], {}, { task: shutdownTask }), report);
  setNode(homelabNode('intel', status({ stage: 'rebooting' })));
  vi.advanceTimersByTime(250);
  expect(report).toHaveBeenCalledOnce();
});
