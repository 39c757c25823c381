import { type FindingName, findingKinds, findingNames, isApart, isProblem } from '../finding-kinds.ts';
import { byGravity, type DoctorFinding } from './finding.ts';
import { canCause } from './plausible.ts';

/** The findings of each name on each node; those of the whole cluster have no node. */
type Places = ReadonlyMap<string, readonly DoctorFinding[]>;

const placeOf = (name: FindingName, node: string | null): string => `${name} ${node ?? ''}`;

/** What may explain this finding, the best first: of the cluster, of its node, or of the nodes that it depends on. */
function causesOf(effect: DoctorFinding, places: Places): readonly DoctorFinding[] {
  const nodes = [...new Set([null, effect.node, ...(effect.concerns ?? [])])];
  return (findingKinds[effect.name].causes ?? [])
    .flatMap((name) => nodes.flatMap((node) => places.get(placeOf(name, node)) ?? []))
    .filter((one) => one !== effect && canCause(one, effect));
}

/** A cause with everything that follows from it, also by way of others. */
export interface Trouble {
  readonly cause: DoctorFinding;
  readonly follows: readonly DoctorFinding[];
}

const isQuorum = ({ name }: DoctorFinding): boolean => name === 'etcd-quorum';

const byName = (a: DoctorFinding, b: DoctorFinding): number =>
  findingNames.indexOf(a.name) - findingNames.indexOf(b.name);

/** 0 is the most urgent. */
function urgencyOf({ cause, follows }: Trouble): number {
  const isBad = ({ gravity, name }: DoctorFinding): boolean =>
    gravity === 'bad' && name !== 'dns' && name !== 'unknown';
  if (isApart(cause)) return 3;
  if ([cause, ...follows].some(isBad)) return 0;
  return follows.length === 0 && findingKinds[cause.name].isLasting ? 2 : 1;
}

/**
 * Each finding once: as a cause, or below the one that it follows from. A lost quorum never stands below anything: it comes
 * right after its causes, which come first.
 */
export function traceCauses(findings: readonly DoctorFinding[]): readonly Trouble[] {
  const places = Map.groupBy(
    findings.filter(({ isAlone }) => !isAlone),
    ({ name, node }) => placeOf(name, node),
  );
  const rootOf = (finding: DoctorFinding, seen: readonly DoctorFinding[] = []): DoctorFinding => {
    const [cause] = isQuorum(finding) ? [] : causesOf(finding, places);
    if (cause === undefined) return finding;
    if (!seen.includes(cause)) return rootOf(cause, [...seen, finding]);
    // Of findings that explain each other, the same one must win from wherever the search starts.
    const circle = [...seen.slice(seen.indexOf(cause)), finding];
    return findings.filter((one) => circle.includes(one)).toSorted(byName)[0] ?? finding;
  };
  const suspects = findings
    .filter(isQuorum)
    .flatMap((quorum) => causesOf(quorum, places))
    .filter(({ gravity }) => gravity === 'bad');
  const ofQuorum = new Set(suspects.map((one) => rootOf(one)));
  const rankOf = (trouble: Trouble): number =>
    isQuorum(trouble.cause) ? -1 : ofQuorum.has(trouble.cause) ? -2 : urgencyOf(trouble);
  return [...Map.groupBy(findings, (finding) => rootOf(finding))]
    .map(([cause, group]) => ({ cause, follows: group.filter((one) => one !== cause).toSorted(byName) }))
    .toSorted((a, b) => rankOf(a) - rankOf(b) || byName(a.cause, b.cause) || byGravity(a.cause, b.cause));
}

/** Whether a notice that is nobody's cause is still worth quoting under this problem. */
export const mayExplain = (notice: DoctorFinding, problem: DoctorFinding): boolean =>
  notice.name === 'log-errors'
    ? problem.node === null || problem.node === notice.node
    : problem.node === notice.node && findingKinds[problem.name].causes?.includes(notice.name) === true;

/** A notice counts once it explains a problem. */
export const includesProblem = ({ cause, follows }: Trouble): boolean => [cause, ...follows].some(isProblem);
