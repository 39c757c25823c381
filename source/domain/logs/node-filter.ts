import { type CompiledLogFilter, compileLogFilter, type LogFilter, type SearchPattern } from './filter.ts';
import type { LogRing } from './ring.ts';

export function mapNodeNames(
  rings: readonly LogRing[],
  nodeName: (address: string) => string,
): ReadonlyMap<string, string> {
  return new Map(rings.map(({ source }) => [source.address, nodeName(source.address)]));
}

/**
 * Returns the addresses of the nodes that a term names. A term that is in every name, such as "talos", names none, so
 * it can still filter by text.
 */
export function listNamedNodes(
  namesByAddress: ReadonlyMap<string, string>,
  isMatch: (name: string) => boolean,
): readonly string[] {
  const named = [...namesByAddress].filter(([, name]) => isMatch(name));
  return named.length === namesByAddress.size ? [] : named.map(([address]) => address);
}

/** Like `compileLogFilter`, but a filter term that names a node matches all its lines. */
export function compileNodeFilter(
  filter: LogFilter,
  search: SearchPattern | null,
  namesByAddress: ReadonlyMap<string, string>,
): CompiledLogFilter {
  const nodesByTerm = new Map(
    [...filter.include, ...filter.exclude].map((term) => [term, listNamedNodes(namesByAddress, term.test)]),
  );
  function compileFor(address: string): CompiledLogFilter {
    const isNamed = (term: SearchPattern) => nodesByTerm.get(term)?.includes(address);
    return filter.exclude.some(isNamed)
      ? compileLogFilter({ ...filter, include: [], exclude: [], acceptsPattern: () => false }, null)
      : compileLogFilter({ ...filter, include: filter.include.filter((term) => !isNamed(term)) }, search);
  }
  const byAddress = new Map([...nodesByTerm.values()].flat().map((address) => [address, compileFor(address)]));
  return { ...compileLogFilter(filter, search), byAddress };
}
