import { defaultAt } from '../drift/compare.ts';
import type { ConfigurationDocument } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';

type Documents = readonly ConfigurationDocument[];

/** Kubernetes has already assigned addresses or names from these settings, and they remain after a change. */
const handedOut = {
  podSubnets: 'nodes and pods keep addresses of the old pod subnet',
  serviceSubnets: 'Services keep addresses of the old service subnet',
  dnsDomain: 'pods and CoreDNS keep the old DNS domain',
} as const;

/** Reads the field from the new or the old configuration format, and falls back to the Talos default. */
function getNetworkFieldValues(documents: Documents, field: string): readonly unknown[] {
  const places = [
    valueAt(documents, 'KubeNetworkConfig', field),
    valueAt(documents, 'v1alpha1', 'cluster', 'network', field),
    defaultAt(`v1alpha1.cluster.network.${field}`),
  ];
  return places.map((value) => [value].flat().filter(Boolean)).find(({ length }) => length > 0) ?? [];
}

/**
 * Warns if the cluster network loses a subnet or its domain. Talos accepts that, and the harm shows only when pods
 * restart. Adding a subnet, e.g. for IPv6, removes nothing and gives no warning.
 */
export function clusterNetworkNotes(before: Documents, after: Documents): readonly string[] {
  return Object.entries(handedOut).flatMap(([field, left]) => {
    const staying = getNetworkFieldValues(after, field);
    const isKept = getNetworkFieldValues(before, field).every((value) => staying.includes(value));
    return isKept ? [] : [`${left}, so networking may break, also after the trial`];
  });
}
