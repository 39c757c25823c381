import { type FindingName, findingKinds, findingNames, isApart, isProblem } from '../finding-kinds.ts';
import { byGravity, type DoctorFinding } from './finding.ts';
import { canCause } from './plausible.ts';

/** Findings indexed by name and node. Cluster-wide findings have no node. */
type Places = ReadonlyMap<string, readonly DoctorFinding[]>;

const toIndexKey = (name: FindingName, node: string | null): string => `${name} ${node ?? ''}`;

/** Lists causes, best first, from the cluster, the finding's node and the nodes that it depends on. */
function listPossibleCauses(effect: DoctorFinding, places: Places): readonly DoctorFinding[] {
  const nodes = [...new Set([null, effect.node, ...(effect.concerns ?? [])])];
  return (findingKinds[effect.name].causes ?? [])
    .flatMap((name) => nodes.flatMap((node) => places.get(toIndexKey(name, node)) ?? []))
    .filter((one) => one !== effect && canCause(one, effect));
}

/** A root cause with all of its direct and indirect effects. */
export interface CauseWithEffects {
  readonly cause: DoctorFinding;
  readonly follows: readonly DoctorFinding[];
}

const isQuorum = ({ name }: DoctorFinding): boolean => name === 'etcd-quorum';

const byName = (a: DoctorFinding, b: DoctorFinding): number =>
  findingNames.indexOf(a.name) - findingNames.indexOf(b.name);

/** Rank 0 is the most urgent. */
function getUrgencyRank({ cause, follows }: CauseWithEffects): number {
  const isBad = ({ gravity, name }: DoctorFinding): boolean =>
    gravity === 'bad' && name !== 'dns' && name !== 'unknown';
  if (isApart(cause)) return 3;
  if ([cause, ...follows].some(isBad)) return 0;
  return follows.length === 0 && findingKinds[cause.name].isLasting ? 2 : 1;
}

/**
 * Lists each finding once, either as a cause or under its root cause. A lost quorum is never listed as an effect. Its
 * causes come first, and it follows them directly.
 */
export function traceCauses(findings: readonly DoctorFinding[]): readonly CauseWithEffects[] {
  const places = Map.groupBy(
    findings.filter(({ isAlone }) => !isAlone),
    ({ name, node }) => toIndexKey(name, node),
  );
  const findRoot = (finding: DoctorFinding, visited: readonly DoctorFinding[] = []): DoctorFinding => {
    const [cause] = isQuorum(finding) ? [] : listPossibleCauses(finding, places);
    if (cause === undefined) return finding;
    if (!visited.includes(cause)) return findRoot(cause, [...visited, finding]);
    // In a cycle of causes, the same finding must be the root wherever the search starts.
    const circle = [...visited.slice(visited.indexOf(cause)), finding];
    return findings.filter((one) => circle.includes(one)).toSorted(byName)[0] ?? finding;
  };
  const suspects = findings
    .filter(isQuorum)
    .flatMap((quorum) => listPossibleCauses(quorum, places))
    .filter(({ gravity }) => gravity === 'bad');
  const ofQuorum = new Set(suspects.map((one) => findRoot(one)));
  const getRank = (problem: CauseWithEffects): number =>
    isQuorum(problem.cause) ? -1 : ofQuorum.has(problem.cause) ? -2 : getUrgencyRank(problem);
  return [...Map.groupBy(findings, (finding) => findRoot(finding))]
    .map(([cause, group]) => ({ cause, follows: group.filter((one) => one !== cause).toSorted(byName) }))
    .toSorted((a, b) => getRank(a) - getRank(b) || byName(a.cause, b.cause) || byGravity(a.cause, b.cause));
}

/** Checks whether a notice that is not a known cause is still worth quoting under this problem. */
export const mayExplain = (notice: DoctorFinding, problem: DoctorFinding): boolean =>
  notice.name === 'log-errors'
    ? problem.node === null || problem.node === notice.node
    : problem.node === notice.node && findingKinds[problem.name].causes?.includes(notice.name) === true;

/** A notice counts as a problem once it explains one. */
export const includesProblem = ({ cause, follows }: CauseWithEffects): boolean => [cause, ...follows].some(isProblem);
