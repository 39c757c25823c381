import { defaultAt } from '../drift/compare.ts';
import type { ConfigurationDocument } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';

type Documents = readonly ConfigurationDocument[];

/** Settings that Kubernetes has handed out parts of, and what stays behind if they change. */
const handedOut = {
  podSubnets: 'nodes and pods keep addresses of the old pod subnet',
  serviceSubnets: 'Services keep addresses of the old service subnet',
  dnsDomain: 'pods and CoreDNS keep the old DNS domain',
} as const;

/** In either form, else what Talos uses. */
function valuesOf(documents: Documents, field: string): readonly unknown[] {
  const places = [
    valueAt(documents, 'KubeNetworkConfig', field),
    valueAt(documents, 'v1alpha1', 'cluster', 'network', field),
    defaultAt(`v1alpha1.cluster.network.${field}`),
  ];
  return places.map((value) => [value].flat().filter(Boolean)).find(({ length }) => length > 0) ?? [];
}

/**
 * Warns if the cluster's network loses a subnet or its domain, a sentence each. Talos accepts that, and the harm shows only when pods
 * start anew. One more subnet, as for IPv6, takes nothing away.
 */
export function clusterNetworkNotes(before: Documents, after: Documents): readonly string[] {
  return Object.entries(handedOut).flatMap(([field, left]) => {
    const staying = valuesOf(after, field);
    const isKept = valuesOf(before, field).every((value) => staying.includes(value));
    return isKept ? [] : [`${left}, so networking may break, also after the trial`];
  });
}
