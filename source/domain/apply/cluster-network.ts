import { getTalosDefault } from '../drift/compare.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { getOldPlace, listPlaces, readPlace } from '../talos/setting-places.ts';
import type { MachineSetting } from '../talos/setting-table.ts';

/** Kubernetes has already assigned addresses or names from these settings, and they remain after a change. */
const changeWarnings = [
  ['podSubnets', 'nodes and pods keep addresses of the old pod subnet'],
  ['serviceSubnets', 'Services keep addresses of the old service subnet'],
  ['dnsDomain', 'pods and CoreDNS keep the old DNS domain'],
] as const;

/** Reads the field from the new or the old configuration format, and falls back to the Talos default. */
function getNetworkFieldValues(documents: ConfigDocuments, field: MachineSetting): readonly unknown[] {
  const candidates = [
    ...listPlaces(field)
      .toReversed()
      .map((place) => readPlace(documents, place)),
    getTalosDefault(['v1alpha1', ...getOldPlace(field).path].join('.')),
  ];
  return candidates.map((value) => [value].flat().filter(Boolean)).find(({ length }) => length > 0) ?? [];
}

/**
 * Warns if the cluster network loses a subnet or its domain. Talos accepts that, and the harm shows only when pods
 * restart. Adding a subnet, e.g. for IPv6, removes nothing and gives no warning.
 */
export function listClusterNetworkWarnings(before: ConfigDocuments, after: ConfigDocuments): readonly string[] {
  return changeWarnings.flatMap(([field, leftoverText]) => {
    const newValues = getNetworkFieldValues(after, field);
    const isRetained = getNetworkFieldValues(before, field).every((value) => newValues.includes(value));
    return isRetained ? [] : [`${leftoverText}, so networking may break, also after the trial`];
  });
}
