import { formatClockTime } from '../../base/clock-time.ts';
import { getNodeRole } from '../../cluster/nodes/node.ts';
import { hasTrait, isApplicationFinding, isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import type { UpgradeSources } from '../causes/upgrades.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type DoctorFinding, type FindingEvidenceItem, type Remedy, toClause, withRemedy } from '../finding.ts';
import type { EventSources } from '../machine/open-restart.ts';
import { isFindingAbout } from '../pods/system-pods.ts';
import type { FoundDifference, RankedDifference } from './difference.ts';
import { absencePattern, needsMention } from './mentions.ts';
import { listFactChanges } from './of-facts.ts';
import { isLoggedByPeer, listOwnErrors, listOwnFacts, listOwnSettings } from './of-peers.ts';
import { listAuditedChanges, listEvents, listOutsideChanges } from './of-records.ts';
import { listRollouts, listWorkloadChanges, type WorkloadSources } from './of-workloads.ts';
import { rankDifferences } from './rank.ts';

// The one comparison of a failing subject with how it was, and with its healthy peers (docs/dev/differences.md).

export interface ComparisonSources extends EventSources, UpgradeSources, WorkloadSources {}

/** One problem, on any number of nodes. */
export interface ComparedProblem {
  readonly cause: DoctorFinding;
  readonly effects: readonly DoctorFinding[];
  /** Empty if it may concern any node. */
  readonly hosts: readonly DiagnosedNode[];
  /** Empty if there are none, or if they cannot explain it. */
  readonly peers: readonly DiagnosedNode[];
}

const maxPeers = 4;

/** Peers respond, and have the same role if any has. */
export function choosePeers(
  hosts: readonly DiagnosedNode[],
  healthy: readonly DiagnosedNode[],
): readonly DiagnosedNode[] {
  const others = healthy.filter(
    (diagnosed) => diagnosed.node.contact.state === 'answering' && !hosts.includes(diagnosed),
  );
  const alike = others.filter(({ node }) => hosts.some((host) => getNodeRole(host.node) === getNodeRole(node)));
  return (alike.length > 0 ? alike : others).slice(0, maxPeers);
}

export const canPeersExplain = (cause: DoctorFinding, hosts: readonly DiagnosedNode[]): boolean =>
  !hasTrait(cause.name, 'needs no comparison') &&
  hosts.length > 0 &&
  hosts.every(({ node }) => node.contact.state === 'answering');

const listErrors = ({ evidence = [] }: DoctorFinding): readonly string[] =>
  evidence.flatMap(({ kind = 'error', text }) => (kind === 'error' ? text : []));

/** Of several failing nodes, only what they all share counts. */
function compareWithPeers({ cause, hosts, peers }: ComparedProblem): readonly FoundDifference[] {
  if (peers.length === 0 || isLoggedByPeer(listErrors(cause), peers)) return [];
  const [first = [], ...others] = hosts
    .slice(0, maxPeers)
    .map((host) => [
      ...(cause.evidence?.length ? [] : listOwnErrors(host, peers)),
      ...listOwnFacts(host, peers),
      ...listOwnSettings(host, peers),
    ]);
  return first.filter(({ key }) => others.every((theirs) => theirs.some((difference) => difference.key === key)));
}

function listChanges(nodes: readonly DiagnosedNode[], sources: ComparisonSources): readonly FoundDifference[] {
  const addresses = new Set(nodes.map(({ node }) => node.address));
  // Filter first, because going through every machine takes seconds with many nodes and problems.
  const changes = sources.changes.filter(({ node }) => node === null || addresses.has(node));
  return [
    ...listAuditedChanges(changes),
    ...listRollouts(nodes, sources),
    ...nodes.flatMap((diagnosed) => [
      ...listFactChanges(diagnosed),
      ...listOutsideChanges(diagnosed, changes, sources),
    ]),
  ];
}

/** The same change on several nodes, or seen in several ways, becomes one. It has the words of the best. */
function mergeAlike(ranked: readonly RankedDifference[]): readonly RankedDifference[] {
  return [...Map.groupBy(ranked, ({ key }) => key).values()].flatMap((same) => {
    const best = same.find(({ at }) => at !== null) ?? same[0];
    if (!best) return [];
    const count = new Set(same.map(({ node }) => node)).size;
    const merged = { ...best, isSuspect: same.some(({ isSuspect }) => isSuspect) };
    return count === 1 ? merged : { ...merged, node: null, what: `${best.what}, on ${count} nodes` };
  });
}

/** What only the peers show adds nothing to the change that has brought it about. */
function isToldByChange(
  { kind, at, names = [] }: FoundDifference,
  all: readonly FoundDifference[],
  cause: DoctorFinding,
): boolean {
  if (kind === 'Talos')
    return (
      cause.isSinceUpgrade ??
      all.some((difference) => difference.kind === 'upgrade' || difference.kind === 'upgraded elsewhere')
    );
  const isChangeOfIt = (difference: FoundDifference) =>
    difference.kind === kind && difference.at !== null && difference.names?.includes(names[0] ?? '');
  return at === null && all.some(isChangeOfIt);
}

const maxDifferences = 6;

export function findDifferences(problem: ComparedProblem, sources: ComparisonSources): readonly RankedDifference[] {
  const { cause, effects, hosts, peers } = problem;
  const nodes = hosts.length > 0 ? hosts : sources.diagnosedNodes;
  const ownApps = (sources.problemApps ?? []).filter((app) => isFindingAbout(cause, app));
  const changes = listChanges(nodes, sources).filter(
    ({ kind, key }) =>
      !(cause.isSinceUpgrade && kind === 'upgraded elsewhere') && !ownApps.some((app) => app.key === key),
  );
  const events = (cause.isCauseUnknown || cause.name === 'not-responding' ? nodes : []).flatMap((diagnosed) =>
    listEvents(diagnosed, sources.machineEvents?.get(diagnosed.node.address) ?? [], cause),
  );
  const onPeers = new Set(listChanges(peers, sources).map(({ key }) => key));
  const onHosts = Map.groupBy(changes, ({ key }) => key);
  function getSplit({ key, at, node }: FoundDifference): number {
    if (at === null) return 1;
    if (node === null || !onHosts.has(key)) return 0;
    if (onPeers.has(key) || (onHosts.get(key)?.length ?? 0) < hosts.length) return -1;
    return Number(peers.length > 0);
  }
  const all = [...listWorkloadChanges(cause, sources), ...events, ...changes, ...compareWithPeers(problem)];
  const since = cause.since ?? ownApps[0]?.since ?? sources.now;
  const errors = [cause, ...effects].flatMap(listErrors);
  const ranked = mergeAlike(rankDifferences(all, { finding: cause, since, errors, getSplit }));
  return ranked.filter((difference) => !isToldByChange(difference, ranked, cause)).slice(0, maxDifferences);
}

/** Returns at most two. The second must have as good a reason as the first. */
export function listTelling(finding: DoctorFinding, ranked: readonly RankedDifference[]): readonly RankedDifference[] {
  const isUnexplained = finding.isCauseUnknown || finding.isWayBack;
  const hasOwnCause = isApplicationFinding(finding) || finding.evidence?.some(({ kind }) => kind === 'change');
  const [first, second] = ranked.filter(({ isSuspect, at, mention, kind }) => {
    if (!isSuspect || (finding.isSinceUpgrade && kind === 'upgrade')) return false;
    return (
      isUnexplained || mention === 'name' || (at !== null && !hasOwnCause && (mention !== null || !needsMention(kind)))
    );
  });
  if (!first) return [];
  const isRival =
    second && (first.mention === null ? second.at !== null || first.at === null : second.mention === first.mention);
  return isRival ? [first, second] : [first];
}

/** A known cure yields only to something that is gone, and that an error misses by its name. */
function chooseWayBack(
  finding: DoctorFinding,
  { wayBack, mention, isLoss, at, kind }: RankedDifference,
): Remedy | null {
  if (!wayBack || !isProblemFinding(finding)) return null;
  const isMissed = mention === 'name' && isLoss && listErrors(finding).some((error) => absencePattern.test(error));
  if (isMissed) return wayBack;
  // The Talos from before would lack a lost extension too.
  const isOpen = finding.isCauseUnknown || (finding.isWayBack && kind === 'extension' && isLoss);
  if (!isOpen || (at === null && mention === null)) return null;
  const isLikely = mention === 'name' || kind === 'application' || (mention === 'words' && isLoss);
  return isLikely
    ? wayBack
    : {
        ...wayBack,
        next: `If that is the cause, ${toClause(wayBack.next)}.`,
        ...(finding.isCauseUnknown && { isCauseUnknown: true }),
      };
}

const toEvidence = ({ kind, what, at, hasTimeInText }: FoundDifference): FindingEvidenceItem => ({
  kind: at === null ? 'difference' : 'change',
  label: at === null ? 'differs' : 'changed',
  text: at === null || hasTimeInText ? what : `${what} (${formatClockTime(at)})`,
  ...(kind === 'setting' && { hasSettings: true }),
});

/** Shows what differs most tellingly, and advises its way back if no better remedy is known. */
export function withDifferences(finding: DoctorFinding, ranked: readonly RankedDifference[]): DoctorFinding {
  const telling = listTelling(finding, ranked);
  const [first] = telling;
  if (!first) return finding;
  const shown = { ...finding, evidence: [...telling.map(toEvidence), ...(finding.evidence ?? [])] };
  const wayBack = chooseWayBack(finding, first);
  return wayBack ? withRemedy(shown, wayBack) : shown;
}
