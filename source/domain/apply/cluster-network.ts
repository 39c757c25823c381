import { getTalosDefault } from '../drift/compare.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { getOldPlace, listPlaces, readPlace } from '../talos/setting-places.ts';
import type { MachineSetting } from '../talos/setting-table.ts';
import type { ChangeBlocker } from './change.ts';

/** Kubernetes has already assigned addresses or names from these settings, and they remain after a change. */
const leftovers = [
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
 * Talos accepts the loss of a subnet or of the domain, and the harm shows only when pods restart. A subnet may be added,
 * e.g. for IPv6, but not in front, because the first one decides the cluster's primary IP family.
 */
export function listClusterNetworkBlockers(before: ConfigDocuments, after: ConfigDocuments): readonly ChangeBlocker[] {
  return leftovers.flatMap(([field, leftover]) => {
    const newValues = getNetworkFieldValues(after, field);
    if (getNetworkFieldValues(before, field).every((value, index) => newValues[index] === value)) return [];
    return {
      key: 'cluster-network',
      reason: `would break the cluster's network, which try mode does not show: ${leftover}`,
      remedy: `keep ${field} as it is${field === 'dnsDomain' ? '' : '; a new subnet may follow the old one'}`,
    };
  });
}
