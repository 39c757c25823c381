import { talosctlLine } from '../command-line.ts';
import { issuerIn, examineCertificate as talosconfigCheck } from '../doctor/access.ts';
import { formatRemedyClause } from '../doctor/finding.ts';
import type { EtcdSummary } from '../etcd.ts';
import type { Failure } from '../failure.ts';
import { getLoadError, isNotAllowed, lastValue } from '../loaded.ts';
import { type NodeRecord, nodeName, triesUntilUnhealthy } from '../node.ts';
import { compareVersions } from '../versions.ts';
import { etcdChecks } from './etcd-checks.ts';
import { answersCheck, apiServersCheck, servicesCheck, stageCheck } from './node-checks.ts';
import { concludeCheck, type HealthCheck, type HealthFinding, healthFinding } from './types.ts';

/** This data comes from Talos only, without Kubernetes. */
export interface TalosView {
  /** The time is in epoch milliseconds. */
  readonly now: number;
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  readonly trouble: Failure | null;
  readonly certificateNotAfter: number | null;
}

function certificateCheck(view: TalosView): HealthCheck {
  const { certificateNotAfter: notAfter } = view;
  const unknown = healthFinding('warning', 'expiry date unknown', null, `run: ${talosctlLine('config', 'info')}`);
  const findings = talosconfigCheck(view, issuerIn(view.nodes)).findings.map((one) =>
    healthFinding(one.gravity === 'bad' ? 'failed' : 'warning', one.text, null, formatRemedyClause(one)),
  );
  return concludeCheck({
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
      const who = names.length > maxNamedNodes ? `${names.length} nodes` : names.join(', ');
      return `${version} (${who})`;
    })
    .join(', ');
}

/** Mixed versions are only a warning, because they are normal during an upgrade. */
function versionsCheck({ nodes }: TalosView): HealthCheck {
  const answering = nodes.filter(({ contact }) => contact.state === 'answering');
  const known = answering.flatMap((node) => {
    const version = lastValue(node.facts.version)?.talosVersion;
    return version === undefined ? [] : [{ version, name: nodeName(node) }];
  });
  const byVersion = new Map(
    [...Map.groupBy(known, ({ version }) => version)].map(([version, list]) => [version, list.map(({ name }) => name)]),
  );
  const isReading =
    answering.some(({ facts }) => facts.version.status === 'loading') ||
    nodes.some(({ contact }) => contact.state !== 'answering' && contact.failures < triesUntilUnhealthy);
  const unread = answering.flatMap((node): HealthFinding[] => {
    const { version } = node.facts;
    const error = lastValue(version) === null ? getLoadError(version) : null;
    if (!error) return [];
    const state = isNotAllowed(version) ? 'not allowed' : 'warning';
    return [healthFinding(state, `${nodeName(node)}: cannot be read: ${error.message}`)];
  });
  const nobody =
    answering.length === 0 && !isReading ? [healthFinding('warning', 'unknown, because no node responds')] : [];
  const mixed = byVersion.size > 1 ? [healthFinding('warning', formatVersionGroups(byVersion))] : [];
  return concludeCheck({
    id: 'versions',
    title: 'Talos version',
    passed: [...byVersion.keys()].join(''),
    findings: [...mixed, ...unread, ...nobody],
    reading: isReading ? 'reading versions' : null,
  });
}

/** Checks the cluster's health from Talos alone, without waiting for Kubernetes. */
export function talosChecks(view: TalosView): readonly HealthCheck[] {
  const { nodes, etcd, trouble } = view;
  return [
    certificateCheck(view),
    answersCheck(nodes, trouble),
    stageCheck(nodes, view.now),
    servicesCheck(nodes, view.now),
    ...etcdChecks(etcd, nodes),
    ...apiServersCheck(nodes),
    versionsCheck(view),
  ];
}
