import { isPlainObject } from '../../domain/base/plain-object.ts';
import type { MachineToConvert } from '../../domain/convert/plan.ts';
import { getConfigFacts, getDocumentValue } from '../../domain/drift/configuration-facts.ts';
import { findRoleInPath } from '../loose-files/assign.ts';
import { listPatchesForNode, type PatchFile } from '../patches.ts';
import type { RunningNode } from '../running-cluster.ts';
import { lastLegacyContract } from './generated-base.ts';

/** Talos refuses etcd and virtual IPs on a worker. */
function isControlPlaneOnly({ documents }: PatchFile): boolean {
  const links = getDocumentValue(documents, 'v1alpha1', 'machine', 'network', 'interfaces');
  return (
    getDocumentValue(documents, 'v1alpha1', 'cluster', 'etcd') !== undefined ||
    documents.some(({ kind }) => kind === 'Layer2VIPConfig') ||
    (Array.isArray(links) && links.some((link) => isPlainObject(link) && link.vip))
  );
}

function isRolePossible(node: RunningNode, patches: readonly PatchFile[]): boolean {
  const own = listPatchesForNode(patches, node);
  const stated = own.map(({ documents }) => getConfigFacts(documents).role).findLast(Boolean);
  if (stated) return stated === node.role;
  if (own.some(isControlPlaneOnly)) return node.role === 'controlplane';
  // A patch with a host name is for that host, but its path may still indicate the role.
  const named = own.flatMap(({ file, target }) => (typeof target === 'object' ? (findRoleInPath(file) ?? []) : []));
  return named.length === 0 || named.some((role) => role === node.role);
}

/**
 * Lists every machine that a patch folder may be for, without reading the cluster: each host that it names, in each
 * role that its patches allow, plus the machines without a patch of their own.
 */
export function listPossibleMachines(
  patches: readonly PatchFile[],
): readonly (RunningNode & Pick<MachineToConvert, 'name'>)[] {
  const hosts = new Set(patches.flatMap(({ target }) => (typeof target === 'object' ? (target?.node ?? []) : [])));
  return (['controlplane', 'worker'] as const)
    .flatMap((role) => [
      ...[...hosts].map((name) => ({ name, address: name, hostname: name, role })),
      { name: role === 'worker' ? 'any worker' : 'any control plane', address: '', hostname: null, role },
    ])
    .filter((node) => isRolePossible(node, patches));
}

/**
 * Guesses the Talos version that the cluster was created with, picking the one that allows the fewest new documents.
 * That is v1.11, unless a patch uses HostnameConfig, which a configuration generated for v1.11 rules out.
 */
export const guessStrictestContract = (patches: readonly PatchFile[]): string =>
  patches.some(({ documents }) => documents.some(({ kind }) => kind === 'HostnameConfig'))
    ? lastLegacyContract
    : 'v1.11';
