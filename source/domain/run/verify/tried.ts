import { formatNameList, pluralize } from '../../base/count-text.ts';
import { formatCoarseDuration } from '../../base/duration.ts';
import { isPodWell } from '../../comparison/compare-workloads.ts';
import { type Assessment, type Comparison, type RunFinding, toWorkloadSubject } from '../../comparison/findings.ts';
import type { WorkloadReading } from '../../comparison/types.ts';
import { listPlacementLimits } from '../../forecast/fit.ts';
import { getPlacementLookup } from '../../forecast/lookup.ts';
import type { Placement, PlacementNode, PlacementPod } from '../../forecast/placement.ts';
import { buildDrainScene } from '../../forecast/scene.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type {
  PendingConfirmation,
  RunState,
  StateBeforeStep,
  TriableApplications,
  TriedApplications,
} from '../types.ts';
import { type ComparisonMoment, getLastMoment, getReturnedName, listNewNodes } from './comparison.ts';
import { isControlPlaneTaint } from './upgraded-before.ts';

// Untried is not passed. The check before a node notes which of its applications a new node could take. If the drain
// sends them all to old nodes, nothing has tested the new version, and the run stops until the user accepts that.
// DaemonSets do not count, because they run on every node whatever its state.

const isUntried = ({ subject }: Pick<RunFinding, 'subject'>): boolean => subject.kind === 'untried';

const listNewNames = (run: RunState): readonly string[] => listNewNodes(run, false).map(getReturnedName);

/** The pods of each application that are on these nodes. */
const listApplicationsOn = ({ workloads }: WorkloadReading, nodes: ReadonlySet<string | null>) =>
  [...workloads]
    .filter(([key]) => toWorkloadSubject(key).kind === 'workload')
    .map(([, { pods }]) => pods.filter(({ node }) => nodes.has(node)))
    .filter((pods) => pods.length > 0);

/** What runs on the new nodes. Undefined unless the step is an upgrade, and there is such a node. */
export function countTried(run: RunState, reading: WorkloadReading, now: number): TriedApplications | undefined {
  const names = new Set(listNewNames(run));
  if (run.action !== 'upgrade' || names.size === 0) return undefined;
  const times = listApplicationsOn(reading, names)
    .map((pods) => pods.filter(isPodWell).map(({ readySince = now }) => Math.max(0, now - readySince)))
    .flatMap((own) => (own.length > 0 ? Math.max(...own) : []));
  const longestMs = Math.max(0, ...times);
  return { count: times.length, shortestMs: Math.min(longestMs, ...times), longestMs };
}

function getSubject(run: RunState): string {
  const node = getCurrentStep(run)?.node;
  return node && node.fromVersion !== node.toVersion ? node.toVersion : 'the new image';
}

/** E.g. "Tested so far: 14 applications have run on v1.14.9 for 6 min." */
export function describeTried(run: RunState): readonly string[] {
  const tried = run.pendingConfirmation?.tried;
  if (!tried) return [];
  const subject = getSubject(run);
  if (tried.count === 0) return [`No application runs on ${subject} yet.`];
  const longest = formatCoarseDuration(tried.longestMs);
  const time = formatCoarseDuration(tried.shortestMs) === longest ? longest : `up to ${longest}`;
  return [
    `Tested so far: ${pluralize(tried.count, 'application')} ${tried.count === 1 ? 'has' : 'have'} run on ${subject} for ${time}.`,
  ];
}

/** An administrator has not told the scheduler to keep ordinary pods away from it. It may be unready. */
const isMeantForPods = ({ isCordoned, taints }: PlacementNode): boolean =>
  !isCordoned && !taints.some((taint) => isControlPlaneTaint(taint) || taint.effect === 'PreferNoSchedule');

/** Nothing but the default scheduler's own scores decides where its successor goes. */
const isFreeToMove = (pod: PlacementPod): boolean =>
  pod.hasOwner &&
  pod.isReady &&
  pod.doubt === null &&
  pod.affinity.length === 0 &&
  !(pod.isDaemon || pod.isTerminating || pod.hasOtherScheduler || pod.hasPreferences);

function listFittingWorkloads(placement: Placement, drained: string, targets: readonly PlacementNode[]) {
  const lookup = getPlacementLookup(placement);
  const scene = buildDrainScene(lookup, { drained, back: targets.map(({ name }) => name) });
  const fits = (pod: PlacementPod, node: PlacementNode): boolean =>
    scene.mayLand(pod, node) &&
    listPlacementLimits(scene, pod).every(({ mayPass, getSlack }) => mayPass(node) && getSlack(node) >= 0);
  const pods = lookup.listPodsOn(drained).filter((pod) => isFreeToMove(pod) && targets.some((node) => fits(pod, node)));
  return [...new Set(pods.map(({ workload }) => workload.key))];
}

/**
 * Undefined if a new node runs an application already, or none could take one from this node.
 * @param drained - the current node's name in Kubernetes
 */
export function findTriable(run: RunState, reading: WorkloadReading, drained: string): TriableApplications | undefined {
  const { placement } = reading;
  if (run.action !== 'upgrade' || !placement || isDowngrade(run.plan.step)) return undefined;
  const names = new Set(listNewNames(run));
  const targets = placement.nodes.filter((node) => names.has(node.name) && isMeantForPods(node));
  const isTried = listApplicationsOn(reading, new Set(targets.map(({ name }) => name))).length > 0;
  if (targets.length === 0 || isTried) return undefined;
  const workloads = listFittingWorkloads(placement, drained, targets);
  const nodes = targets.map(({ name }) => ({ name, readySince: reading.nodes.get(name)?.readySince }));
  return workloads.length > 0 ? { from: drained, workloads, nodes } : undefined;
}

/** Adds to a question what the new version has run, and what this drain could try on it. */
export function withTried(
  run: RunState,
  found: PendingConfirmation,
  reading: WorkloadReading | null,
  { node, now }: { readonly node: string; readonly now: number },
): PendingConfirmation {
  if (!reading) return found;
  const tried = countTried(run, reading, now);
  const triable = found.before.isDrainedFirst && findTriable(run, reading, node);
  return { ...found, ...(tried && { tried }), before: { ...found.before, ...(triable && { triable }) } };
}

function explainAvoidance({ nodes }: TriableApplications, reading: WorkloadReading): string {
  const unready = nodes.filter(
    ({ name, readySince }) =>
      reading.placement?.nodes.find((node) => node.name === name)?.isReady === false ||
      reading.nodes.get(name)?.readySince !== readySince,
  );
  const list = (some: typeof nodes): string => formatNameList(some.map(({ name }) => name));
  return unready.length > 0
    ? `and ${list(unready)} ${unready.length === 1 ? 'was' : 'were'} not Ready meanwhile`
    : `although ${list(nodes)} had room`;
}

/** Null unless the drain has just sent applications to old nodes that a new one could have taken. */
function explainMissedChance({ triable }: Pick<StateBeforeStep, 'triable'>, reading: WorkloadReading): string | null {
  if (!triable) return null;
  const moved = triable.workloads.filter((key) => {
    const nodes = reading.workloads.get(key)?.pods.flatMap(({ node }) => node ?? []) ?? [];
    return nodes.length > 0 && !nodes.includes(triable.from);
  });
  if (moved.length === 0) return null;
  return `${formatNameList(moved.map(getAppName))} moved to old nodes, ${explainAvoidance(triable, reading)}`;
}

function findUntried(run: RunState, moment: ComparisonMoment, reading: WorkloadReading): RunFinding | null {
  const isAccepted = run.acceptedDifferences?.some(isUntried);
  if (run.action !== 'upgrade' || moment !== getLastMoment(run) || isAccepted) return null;
  const reason = explainMissedChance(getCurrentStep(run)?.nodeState.before ?? {}, reading);
  // A retry finds the node empty, which is no evidence either.
  const text = reason === null ? run.untried : `no application has run on ${getSubject(run)}: ${reason}`;
  if (text === undefined) return null;
  const shunned = new Set(reading.placement?.nodes.flatMap((node) => (isMeantForPods(node) ? [] : node.name)));
  const targets = new Set(listNewNames(run).filter((name) => !shunned.has(name)));
  const isTried = listApplicationsOn(reading, targets).length > 0;
  return isTried
    ? null
    : { key: 'untried', subject: { kind: 'untried' }, node: null, verdict: 'stop', text, extent: 0 };
}

export const isStoppedAsUntried = ({ comparison }: RunState): boolean =>
  comparison?.differences[0]?.subject.kind === 'untried';

/** What the user can do instead of accepting. */
export const adviseOnUntried = (run: RunState): readonly string[] =>
  isStoppedAsUntried(run)
    ? ['To try one, restart its pod so that it lands on an upgraded node; then check again.']
    : [];

export function noteUntried(run: RunState, { differences }: Comparison): RunState {
  const untried = differences.find(isUntried)?.text;
  return untried === undefined ? run : { ...run, untried };
}

/** Adds the stop for an untried version, but only once the moved pods have found their nodes. */
export function withUntried(
  assessment: Assessment,
  run: RunState,
  moment: ComparisonMoment,
  reading: WorkloadReading | { readonly problem: string },
): Assessment {
  const isOpen = assessment.findings.some(({ verdict, isElsewhere }) => verdict === 'stop' && !isElsewhere);
  const untried = isOpen || 'problem' in reading ? null : findUntried(run, moment, reading);
  return untried ? { ...assessment, findings: [untried, ...assessment.findings] } : assessment;
}
