import { getLastList, getLastValue } from '../../base/loaded.ts';
import { toStepNode } from '../../cluster/nodes/node.ts';
import { compareVersions } from '../../talos/versions.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import {
  type DoctorFinding,
  type FindingPass,
  findQuote,
  getMainNode,
  type Remedy,
  toClause,
  withRemedy,
} from '../finding.ts';
import { findErrorCure } from './error-cures.ts';
import { getWipeRemedy } from './wipe-remedy.ts';

interface KnownError {
  readonly pattern: RegExp;
  /** The first Talos release that has the bug, and the first that does not. */
  readonly releases?: readonly [from: string, fixed: string];
  readonly remedy: Remedy;
  readonly isCuredByUpgrade?: true;
}

/** The first matching row applies. A version alone never makes a finding. */
const knownErrors: readonly KnownError[] = [
  // Talos commit 5633c7791, "rework how scheduler config is marshaled".
  {
    pattern: /unknown field .*placement(?:Generate|Score)/,
    releases: ['v1.13.2', 'v1.13.3'],
    remedy: {
      next: 'Upgrade Talos to v1.13.3 or later: v1.13.2 writes scheduler settings that Kubernetes before 1.36 rejects.',
    },
    isCuredByUpgrade: true,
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
  {
    pattern: /\bNTS\b/,
    remedy: {
      next: 'NTS needs TCP port 4460, and fails if a router answers NTP itself. Let both pass, or set ntp.useNTS: false in TimeSyncConfig.',
      advises: 'no NTS',
    },
  },
  // Talos commit 36836878f, which repairs a file system whose mount fails with EINVAL.
  {
    pattern: /Metadata has LSN/,
    releases: ['v1.5.0', 'v1.6.5'],
    remedy: { next: 'Talos v1.6.5 and later try to repair the file system when they boot.' },
  },
];

function findKnownRemedy(finding: DoctorFinding, { node }: DiagnosedNode): Remedy | undefined {
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  const isAffected = ([from, fixed]: readonly [string, string]): boolean =>
    version !== null && compareVersions(version, from) >= 0 && compareVersions(version, fixed) < 0;
  const known = knownErrors.find(
    ({ pattern, releases }) => findQuote(finding, pattern) && (!releases || isAffected(releases)),
  );
  return known?.isCuredByUpgrade
    ? { ...known.remedy, steps: [{ action: 'upgrade', node: toStepNode(node) }] }
    : known?.remedy;
}

/** Replaces general advice if the quoted errors, the release or the node's other findings allow better. */
export const withSpecificRemedies: FindingPass = (findings, { diagnosedNodes: nodes }) => {
  const byAddress = new Map<string | null, DiagnosedNode>(
    nodes.map((diagnosed) => [diagnosed.node.address, diagnosed]),
  );
  return findings.map((finding): DoctorFinding => {
    const diagnosed = byAddress.get(finding.node);
    if (!diagnosed) return finding;
    const known = findKnownRemedy(finding, diagnosed);
    if (finding.damaged !== 'EPHEMERAL') {
      const remedy = known ?? (finding.damaged ? null : findErrorCure(finding));
      return remedy ? withRemedy(finding, remedy) : finding;
    }
    const wipe = getWipeRemedy(diagnosed, findings);
    // If it is not mounted, Talos has already tried what it can.
    const isMounted = getLastList(diagnosed.getReading('mounts')).some(({ place }) => place === '/var');
    const restart =
      wipe.steps?.some(({ action }) => action === 'wipe') &&
      isMounted &&
      'Power-cycle the machine first, so that Talos can try a repair. If the damage stays,';
    const next = [restart, restart ? `${toClause(wipe.next)}.` : wipe.next, known?.next].filter(Boolean).join(' ');
    return { ...withRemedy(finding, { ...wipe, next }), isPerNode: true };
  });
};

/** How each advised setting looks in a configuration's JSON, and the controllers that put it into effect. */
const advisedSettings: Readonly<Record<NonNullable<DoctorFinding['advises']>, readonly [RegExp, RegExp]>> = {
  'registry CA': [/"tls":\{[^}]*"ca":|"(?:RegistryTLS|TrustedRoots)Config"/, /CRI|cri\.|Registr|TrustedRoots|EtcFile/],
  'registry login': [/"auth":\{|"RegistryAuthConfig"/, /CRI|cri\.|Registr|EtcFile/],
  'no host DNS': [/"forwardKubeDNSToHost":false/, /DNS|EtcFile/],
  KubePrism: [/"kubePrism":\{"enabled":true|"KubePrismConfig"/, /KubePrism/],
  'no NTS': [/"useNTS":false/, /TimeServer/],
};

/** If a node already has the advised setting, the question is why it takes no effect. */
export const withFittingRemedies: FindingPass = (findings, { diagnosedNodes: nodes }) =>
  findings.map((finding) => {
    const own = finding.advises && nodes.find(({ node }) => node.address === getMainNode(finding));
    if (!own || !finding.advises) return finding;
    const [setting, controllers] = advisedSettings[finding.advises];
    if (!setting.test(JSON.stringify(getLastValue(own.getReading('settings'))))) return finding;
    const failing = findings.find(
      ({ name, subject, node }) =>
        name === 'controller' && node === own.node.address && controllers.test(subject?.name ?? ''),
    );
    const advice = failing
      ? 'The setting’s controller fails.'
      : 'Why the setting takes no effect is unknown. Check that its value and host fit the error, then the controller-runtime log.';
    return {
      ...finding,
      ...(failing ? { causeKey: failing.key } : { isCauseUnknown: true }),
      next: `The machine config already has a setting for this (${finding.advises}). ${advice}`,
    };
  });
