import { type Advise, lookWithTalosctl } from '../advice/steps.ts';
import type { Failure } from '../base/failure.ts';
import { getLastValue, getLoadError, isNotAllowed } from '../base/loaded.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import type { EtcdDoubt } from '../cluster/etcd/etcd-doubt.ts';
import { failureThreshold, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { formatRemedyClause } from '../doctor/finding.ts';
import { checkClientCertificate, findIssuerAddress } from '../doctor/machine/access.ts';
import { compareVersions } from '../talos/versions.ts';
import { checkEtcdHealth } from './etcd-checks.ts';
import { checkApiServersServing, checkMachinesReady, checkNodesRespond, checkServicesUp } from './node-checks.ts';
import { createHealthCheck, type HealthCheck, type HealthFinding, healthFinding } from './types.ts';

/** This data comes from Talos only, without Kubernetes. */
export interface TalosHealthInput {
  /** The time is in epoch milliseconds. */
  readonly now: number;
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  readonly etcdDoubt?: EtcdDoubt | null;
  readonly accessFailure: Failure | null;
  readonly certificateNotAfter: number | null;
  readonly advise: Advise;
}

function checkTalosconfigCert(view: TalosHealthInput): HealthCheck {
  const { certificateNotAfter: notAfter } = view;
  const unknown = healthFinding(
    'warning',
    'expiry date unknown',
    null,
    `run: ${view.advise(lookWithTalosctl(null, 'config', 'info'))}`,
  );
  const findings = checkClientCertificate(view, findIssuerAddress(view.nodes)).findings.map((finding) =>
    healthFinding(
      finding.severity === 'bad' ? 'failed' : 'warning',
      finding.text,
      null,
      formatRemedyClause(finding, view.advise),
    ),
  );
  return createHealthCheck({
    id: 'certificate',
    title: 'talosconfig certificate',
    passed: notAfter === null ? '' : `until ${new Date(notAfter).toISOString().slice(0, 10)}`,
    findings: notAfter === null ? [unknown] : findings,
    reading: null,
  });
}

const maxNamedNodes = 3;

/** Returns e.g. "v1.12.11 (intel), v1.13.1 (ryzen, m1mac)". Long lists of nodes become a count. */
function formatVersionGroups(byVersion: ReadonlyMap<string, readonly string[]>): string {
  return [...byVersion]
    .toSorted(([a], [b]) => compareVersions(a, b))
    .map(([version, names]) => {
      const nodesText = names.length > maxNamedNodes ? `${names.length} nodes` : names.join(', ');
      return `${version} (${nodesText})`;
    })
    .join(', ');
}

/** Mixed versions are only a warning, because they are normal during an upgrade. */
function checkVersionsMatch({ nodes }: TalosHealthInput): HealthCheck {
  const responding = nodes.filter(({ contact }) => contact.state === 'answering');
  const known = responding.flatMap((node) => {
    const version = getLastValue(node.facts.version)?.talosVersion;
    return version === undefined ? [] : [{ version, name: nodeName(node) }];
  });
  const byVersion = new Map(
    [...Map.groupBy(known, ({ version }) => version)].map(([version, list]) => [version, list.map(({ name }) => name)]),
  );
  const isReading =
    responding.some(({ facts }) => facts.version.status === 'loading') ||
    nodes.some(({ contact }) => contact.state !== 'answering' && contact.failures < failureThreshold);
  const unread = responding.flatMap((node): HealthFinding[] => {
    const { version } = node.facts;
    const error = getLastValue(version) === null ? getLoadError(version) : null;
    if (!error) return [];
    const state = isNotAllowed(version) ? 'not allowed' : 'warning';
    return [healthFinding(state, `${nodeName(node)}: cannot be read: ${error.message}`)];
  });
  const nobody =
    responding.length === 0 && !isReading ? [healthFinding('warning', 'unknown, because no node responds')] : [];
  const mixed = byVersion.size > 1 ? [healthFinding('warning', formatVersionGroups(byVersion))] : [];
  return createHealthCheck({
    id: 'versions',
    title: 'Talos version',
    passed: [...byVersion.keys()].join(''),
    findings: [...mixed, ...unread, ...nobody],
    reading: isReading ? 'reading versions' : null,
  });
}

/** Checks the cluster's health from Talos alone, without waiting for Kubernetes. */
export function checkTalosHealth(view: TalosHealthInput): readonly HealthCheck[] {
  const { nodes, etcd, accessFailure } = view;
  return [
    checkTalosconfigCert(view),
    checkNodesRespond(nodes, accessFailure),
    checkMachinesReady(nodes, view.now),
    checkServicesUp(nodes, view.now),
    ...checkEtcdHealth(view.advise, etcd, nodes, view.etcdDoubt),
    ...checkApiServersServing(nodes),
    checkVersionsMatch(view),
  ];
}
