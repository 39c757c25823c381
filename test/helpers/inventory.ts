import { compareNode } from '../../source/domain/comparison/compare-node.ts';
import { buildInventory, buildNodeBaseline, type InventorySources } from '../../source/domain/comparison/inventory.ts';
import type { DiagnosedNode } from '../../source/domain/doctor/diagnosed-node.ts';
import { toDifferences } from './findings.ts';
import { ok } from './nodes.ts';
import { workloadReading } from './workloads.ts';

export const inventorySources = (diagnosed: DiagnosedNode, more: Partial<InventorySources> = {}): InventorySources => ({
  ...{ diagnosed, kubernetesName: 'ryzen', kubernetes: workloadReading(), daemons: [], server: null },
  ...{ modules: ok([]), configuredModules: [], muted: [] },
  ...more,
});

export function listNodeFindings(before: InventorySources, after: InventorySources, isReconfigured = false) {
  const node = {
    name: 'ryzen',
    baseline: buildNodeBaseline(before),
    now: buildInventory(after),
    isReconfigured,
    isLatest: true,
  };
  return compareNode(node, after.kubernetes, after.muted);
}

export const compareSources = (...args: Parameters<typeof listNodeFindings>) =>
  listNodeFindings(...args).flatMap((one) => toDifferences([one]));
