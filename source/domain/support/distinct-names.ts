import type { NodeLabel } from '../preflight/answers.ts';

/** Appends the address to the name of each node that shares its name with another. */
export function withUniqueNames<T extends NodeLabel>(nodes: readonly T[]): readonly T[] {
  const isShared = (name: string): boolean => nodes.filter((node) => node.name === name).length > 1;
  return nodes.map((node) =>
    isShared(node.name) && node.name !== node.address ? { ...node, name: `${node.name}-${node.address}` } : node,
  );
}
