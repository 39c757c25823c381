import type { Mute } from '../base/mutes.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import { type FindingName, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { type CauseWithEffects, includesProblem } from './causes/causes.ts';
import { buildFindingGroups, type FindingGroup } from './causes/finding-groups.ts';
import { listUnreadParts, type UnreadParts } from './causes/unread.ts';
import type { DiagnosedCluster } from './checks.ts';
import { evaluateCluster } from './evaluate.ts';
import { type DoctorCheck, type DoctorFinding, getMainNode } from './finding.ts';
import { mapPodReach, type PodReach } from './jobs/pod-network.ts';
import { findConfiguredNode, listNodesToLocate } from './leads/error-settings.ts';

export interface Diagnosis {
  /** Root causes come first and application problems last (see `groupByRootCause`). */
  readonly groups: readonly FindingGroup[];
  readonly notices: readonly FindingGroup[];
  /** The problems and their effects, with a separate entry for each node. */
  readonly problems: readonly DoctorFinding[];
  readonly chains: readonly CauseWithEffects[];
  readonly muted: Readonly<Partial<Record<FindingName, number>>>;
  /** These machines are starting or restarting, so what they still wait for is not a problem. */
  readonly starting: readonly string[];
  /** Those of them that still wait for something. Most machines need less time than they are given. */
  readonly unsettled: readonly string[];
  /** These texts describe missing data replicas that a rebuild or a planned restart explains. */
  readonly recovering: readonly string[];
  readonly unread: UnreadParts;
  /** By address: whether other nodes reach the node's pods. */
  readonly podReach: ReadonlyMap<string, PodReach>;
  /** The addresses of the nodes whose configurations may give a lead. */
  readonly toCompare: readonly string[];
  /** The addresses of the nodes whose settings should be looked up in the user's folder. */
  readonly toLocate: readonly string[];
  readonly checks: readonly DoctorCheck[];
}

/** Each needs the configuration of a node. */
const maxCausesToFollow = 5;

/** Adds to the evaluation what the doctor shows: one entry for alike problems of several nodes, and their leads. */
export function diagnoseCluster(
  cluster: DiagnosedCluster,
  mutedKinds: readonly string[],
  mutes?: readonly Mute[],
): Diagnosis {
  const evaluation = evaluateCluster(cluster, mutedKinds, mutes);
  const { checks, findings, open, hidden, starting, unsettled, recovering, advisedNodes } = evaluation;
  const notices = open.flatMap((chain) => (includesProblem(chain) ? [] : [chain.cause, ...chain.follows]));
  const chains = open.filter(includesProblem);
  const causes = [...new Map(chains.map(({ cause }) => [cause.key, cause])).values()].slice(0, maxCausesToFollow);
  const context = { ...cluster, findings, checks, podReach: mapPodReach(cluster) };
  const groups = buildFindingGroups(chains, notices, context);
  const noticeGroups = buildFindingGroups(
    notices.map((cause) => ({ cause, follows: [] })),
    [],
    context,
  );
  return {
    toCompare: [
      ...[...groups, ...noticeGroups].flatMap(({ compared }) => compared),
      ...findings.flatMap((finding) => (finding.advises && getMainNode(finding)) || []),
      ...causes.flatMap((finding) => findConfiguredNode(finding, cluster.diagnosedNodes)?.node.address ?? []),
      ...advisedNodes,
    ],
    toLocate: listNodesToLocate(causes, cluster.diagnosedNodes),
    groups,
    notices: noticeGroups,
    problems: open.flatMap(({ cause, follows }) => [cause, ...follows]).filter(isProblemFinding),
    chains,
    muted: Object.fromEntries([...Map.groupBy(hidden, ({ name }) => name)].map(([name, all]) => [name, all.length])),
    starting: starting.map(nodeName),
    unsettled: unsettled.map(nodeName),
    recovering: recovering.map(({ text }) => text),
    podReach: context.podReach,
    unread: listUnreadParts(checks, cluster),
    checks,
  };
}
