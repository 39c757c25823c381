import { getTalosDefault } from '../drift/compare.ts';
import { getDocumentValue } from '../drift/configuration-facts.ts';
import type { ConfigDocuments } from '../drift/difference.ts';

/** Kubernetes has already assigned addresses or names from these settings, and they remain after a change. */
const changeWarningByField = {
  podSubnets: 'nodes and pods keep addresses of the old pod subnet',
  serviceSubnets: 'Services keep addresses of the old service subnet',
  dnsDomain: 'pods and CoreDNS keep the old DNS domain',
} as const;

/** Reads the field from the new or the old configuration format, and falls back to the Talos default. */
function getNetworkFieldValues(documents: ConfigDocuments, field: string): readonly unknown[] {
  const candidates = [
    getDocumentValue(documents, 'KubeNetworkConfig', field),
    getDocumentValue(documents, 'v1alpha1', 'cluster', 'network', field),
    getTalosDefault(`v1alpha1.cluster.network.${field}`),
  ];
  return candidates.map((value) => [value].flat().filter(Boolean)).find(({ length }) => length > 0) ?? [];
}

/**
 * Warns if the cluster network loses a subnet or its domain. Talos accepts that, and the harm shows only when pods
 * restart. Adding a subnet, e.g. for IPv6, removes nothing and gives no warning.
 */
export function listClusterNetworkWarnings(before: ConfigDocuments, after: ConfigDocuments): readonly string[] {
  return Object.entries(changeWarningByField).flatMap(([field, leftoverText]) => {
    const newValues = getNetworkFieldValues(after, field);
    const isRetained = getNetworkFieldValues(before, field).every((value) => newValues.includes(value));
    return isRetained ? [] : [`${leftoverText}, so networking may break, also after the trial`];
  });
}
