import { loadingState } from '../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { buildFindingGroups, type FindingGroup } from '../../source/domain/doctor/causes/finding-groups.ts';
import type { DiagnosedNode } from '../../source/domain/doctor/diagnosed-node.ts';
import { completeFinding, type DoctorFinding } from '../../source/domain/doctor/finding.ts';
import type { NetworkLink } from '../../source/domain/tabs/network.ts';
import { ok, readAt } from './nodes.ts';

type Sources = Parameters<typeof buildFindingGroups>[2];

/** @param details - by the name of the reading, or by its argument */
export const withDetails = (node: NodeRecord, details: Record<string, unknown> = {}, now = readAt) =>
  ({
    node,
    now,
    getReading: (part: string, key = part) => (details[key] ? ok(details[key]) : loadingState),
  }) as DiagnosedNode;

export const cardOf = (name: string, more: Partial<NetworkLink> = {}): NetworkLink => ({
  ...{ name, index: 2, type: 'ether', kind: '', operationalState: 'up', hasCarrier: true, mtu: 1500, mac: null },
  ...{ speedMegabits: 1000, duplex: 'Full', driver: 'igc', product: null, masterIndex: null },
  ...more,
});

/** Returns the group that the doctor makes of a problem, which may be on several nodes. */
export function compareProblem(
  problem: Partial<DoctorFinding>,
  hosts: readonly (string | null)[],
  diagnosedNodes: readonly DiagnosedNode[],
  more: Partial<Sources> = {},
): FindingGroup {
  const findings = hosts.map((node) => completeFinding({ name: 'service', text: '', next: 'Look.', ...problem }, node));
  const sources = { diagnosedNodes, findings, changes: [], checks: [], podReach: new Map(), now: readAt, ...more };
  const chains = findings.map((cause) => ({ cause, follows: [] }));
  return buildFindingGroups(chains, [], sources)[0] as FindingGroup;
}

/** The rows that the screen shows. */
export const listShown = ({ cause }: FindingGroup): readonly string[] =>
  (cause.evidence ?? []).flatMap(({ kind, text }) => (kind === 'change' || kind === 'difference' ? text : []));

export const listAll = ({ differences }: FindingGroup): readonly string[] => differences.map(({ what }) => what);

export const quoting = (text: string) => ({ evidence: [{ label: 'log', text }] });
