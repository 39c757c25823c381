import { getLastList, getLastValue } from '../loaded.ts';
import { compareVersions } from '../versions.ts';
import { withDamagedImages } from './damaged-images.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { type DoctorFinding, findQuote, formatRemedyClause, type Remedy, withRemedy } from './finding.ts';
import { getWipeRemedy } from './wipe-remedy.ts';

interface KnownError {
  readonly pattern: RegExp;
  /** The first Talos release that has the bug, and the first that does not. */
  readonly releases?: readonly [from: string, fixed: string];
  readonly remedy: Remedy;
}

/** The first matching row applies. A version alone never makes a finding. */
const knownErrors: readonly KnownError[] = [
  // Talos commit 5633c7791, "rework how scheduler config is marshaled".
  {
    pattern: /unknown field .*placement(?:Generate|Score)/,
    releases: ['v1.13.2', 'v1.13.3'],
    remedy: {
      next: 'Upgrade Talos to v1.13.3 or later: v1.13.2 writes scheduler settings that Kubernetes before 1.36 rejects.',
      fix: { action: 'upgrade' },
    },
  },
  // Talos commit 570fe34f0. The name is in the machine config, so an upgrade alone does not change it.
  {
    pattern: /no matching key was found for the provided Secretbox/,
    releases: ['v1.14.0-beta.0', 'v1.14.0-beta.1'],
    remedy: {
      next: 'In KubeEtcdEncryptionConfig, add the same secretbox secret under the name key2. Talos v1.14.0-beta.0 generates it as key1; v1.14.0-beta.1 generates the right name.',
    },
  },
  {
    pattern: /no matching key was found for the provided/,
    remedy: {
      next: 'Put the earlier etcd encryption key back into the machine config, under its earlier name, and keep the new one. The Secrets in etcd cannot be read without it.',
    },
  },
  // Talos commit 36836878f, which repairs a file system whose mount fails with EINVAL.
  {
    pattern: /Metadata has LSN/,
    releases: ['v1.5.0', 'v1.6.5'],
    remedy: { next: 'Talos v1.6.5 and later try to repair this when they boot.' },
  },
];

function findKnownRemedy(finding: DoctorFinding, { node }: DiagnosedNode): Remedy | undefined {
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  const isAffected = ([from, fixed]: readonly [string, string]): boolean =>
    version !== null && compareVersions(version, from) >= 0 && compareVersions(version, fixed) < 0;
  return knownErrors.find(({ pattern, releases }) => findQuote(finding, pattern) && (!releases || isAffected(releases)))
    ?.remedy;
}

/** Replaces general advice if the quoted errors, the release or the node's other findings allow better. */
export function withSpecificRemedies(
  findings: readonly DoctorFinding[],
  nodes: readonly DiagnosedNode[],
): readonly DoctorFinding[] {
  const byAddress = new Map<string | null, DiagnosedNode>(nodes.map((one) => [one.node.address, one]));
  return withDamagedImages(findings, nodes).map((finding): DoctorFinding => {
    const diagnosed = byAddress.get(finding.node);
    if (!diagnosed) return finding;
    const known = findKnownRemedy(finding, diagnosed);
    if (finding.damaged !== 'EPHEMERAL') return known ? withRemedy(finding, known) : finding;
    const wipe = getWipeRemedy(diagnosed, findings);
    // If it is not mounted, Talos has already tried what it can.
    const isMounted = getLastList(diagnosed.getDetail('mounts')).some(({ place }) => place === '/var');
    const restart =
      wipe.fix && isMounted && 'Power-cycle it first, so that Talos can try a repair. If the damage stays,';
    const next = [restart, restart ? `${formatRemedyClause(wipe)}.` : wipe.next, known?.next].filter(Boolean).join(' ');
    return { ...withRemedy(finding, { ...wipe, next }), isPerNode: true };
  });
}
