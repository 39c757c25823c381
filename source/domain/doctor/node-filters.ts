import { getLastValue } from '../base/loaded.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import { isControlPlane } from '../cluster/nodes/node-facts.ts';
import { listSymptoms } from '../cluster/status/health.ts';
import type { ReadFilter } from './declaration.ts';

/** Above this many nodes, some data is read only from the control planes, since every machine lists all the others. */
export const maxSmallClusterSize = 30;

export const onlyFrom =
  (addresses: readonly string[]): ReadFilter =>
  ({ address }) =>
    addresses.includes(address);

export const isNotReadyInKubernetes = ({ facts }: NodeRecord): boolean =>
  getLastValue(facts.kubernetes)?.ready === false;

export const isKeyNode: ReadFilter = (node, { all }) => all.length <= maxSmallClusterSize || isControlPlane(node);

/** In a large cluster, a node that is not Ready is compared with the control planes. */
export const shouldCompareNode: ReadFilter = (node, context) =>
  isKeyNode(node, context) || isNotReadyInKubernetes(node);

const symptomaticNodes = new WeakMap<readonly NodeRecord[], ReadonlySet<NodeRecord>>();

/** The number is capped, because a kernel log is first read in full and many failing nodes usually share one cause. */
function findFirstSymptomaticNodes(all: readonly NodeRecord[]): ReadonlySet<NodeRecord> {
  const hasSymptoms = (node: NodeRecord): boolean => isNotReadyInKubernetes(node) || listSymptoms(node).length > 0;
  return new Set(all.filter((node) => !isUnresponsive(node) && hasSymptoms(node)).slice(0, maxSmallClusterSize));
}

export const shouldReadKernelLog: ReadFilter = (node, context) =>
  isKeyNode(node, context) ||
  symptomaticNodes.getOrInsertComputed(context.all, findFirstSymptomaticNodes).has(node) ||
  // A log that was read before is refreshed, or it would keep showing a problem that is gone.
  context.getReading('kernelLog').status !== 'loading';
