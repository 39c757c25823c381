import { expect } from 'vitest';
import type { ComparedNode } from '../../../source/domain/comparison/compare-node.ts';
import type { InventorySources } from '../../../source/domain/comparison/inventory.ts';
import type { CurrentInventory, NodeBaseline } from '../../../source/domain/comparison/types.ts';
import { selectDiagnosedNodes } from '../../../source/state/doctor/select-diagnosis.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { doctorInput } from '../../helpers/doctor.ts';
import { inventorySources } from '../../helpers/inventory.ts';
import { homelabNode } from '../../helpers/nodes.ts';

/** The node intel, which has only what is given. */
export function comparedNode(
  before: Partial<NodeBaseline> = {},
  now: Partial<CurrentInventory> = {},
  more: Partial<ComparedNode> = {},
): ComparedNode {
  const shared = { kubernetesName: more.name ?? 'intel', kernel: null, extensions: [], sources: ['dmesg'], items: [] };
  return {
    ...{ name: 'intel', isReconfigured: false, isLatest: true },
    baseline: { ...shared, kernelPatterns: [], ...before },
    now: { ...shared, unread: {}, kernelMessages: new Map(), hasBootLog: true, ...now },
    ...more,
  };
}

export function ryzen(details: object = {}, more: Partial<InventorySources> = {}, facts: object = {}) {
  const { cluster, viewState } = doctorInput({
    cluster: clusterOf([homelabNode('ryzen', facts)]),
    read: { ryzen: { kernelLog: [], ...details } },
    hasOwnBoot: true,
  });
  return inventorySources(selectDiagnosedNodes(cluster, viewState)[0] ?? expect.unreachable(), more);
}
