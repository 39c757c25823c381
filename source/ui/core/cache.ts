/** Creates a cache of one result per owner, which is computed again when one of its inputs is another object. */
export function createResultCache<T>(): (owner: object, inputs: readonly unknown[], compute: () => T) => T {
  const lastByOwner = new WeakMap<object, { readonly inputs: readonly unknown[]; readonly result: T }>();
  return (owner, inputs, compute) => {
    const last = lastByOwner.get(owner);
    if (last?.inputs.every((input, at) => input === inputs[at])) return last.result;
    const result = compute();
    lastByOwner.set(owner, { inputs, result });
    return result;
  };
}
