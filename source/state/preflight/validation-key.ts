import { createHash } from 'node:crypto';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { toMatchedNode } from '../drift/compare-nodes.ts';

/** The hash ignores the node's hostname and addresses, so similar nodes share a result. */
export function getValidationCacheKey(text: string, node: NodeRecord): string {
  const { hostname, addresses } = toMatchedNode(node);
  const own = [hostname, node.address, ...addresses].filter((host) => host !== null && host !== '');
  const shared = own.reduce<string>((rest, identifier) => rest.replaceAll(identifier ?? '', '-'), text);
  return createHash('sha256').update(shared).digest('hex');
}
