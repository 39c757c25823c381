interface Named {
  readonly address: string;
  readonly name: string;
}

/** Appends the address to the name of each node that shares its name with another. */
export function distinctNames<T extends Named>(nodes: readonly T[]): readonly T[] {
  const shared = (name: string): boolean => nodes.filter((node) => node.name === name).length > 1;
  return nodes.map((node) =>
    shared(node.name) && node.name !== node.address ? { ...node, name: `${node.name}-${node.address}` } : node,
  );
}
