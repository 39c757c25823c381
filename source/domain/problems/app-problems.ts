import { appProblemLabels, toAppFault } from '../apps/summary.ts';
import type { Application } from '../apps/types.ts';
import { getLastList } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import { hasTrait, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { createHealthReason, getHealthSeverity } from '../cluster/status/health.ts';
import type { CauseWithEffects } from '../doctor/causes/causes.ts';
import type { FindingGroup } from '../doctor/causes/finding-groups.ts';
import { type UpgradeSources, withUpgradeBlame } from '../doctor/causes/upgrades.ts';
import { listChainFindings } from '../doctor/confirmation.ts';
import { withDifferences } from '../doctor/differences/compare.ts';
import { type DoctorFinding, getPodVolume, getTopic, toFindingFault } from '../doctor/finding.ts';
import { isGoingDown } from '../doctor/machine/machine.ts';
import type { AppFacts } from '../doctor/pods/app-facts.ts';
import { getAppFindingKey, toAppFinding } from '../doctor/pods/app-findings.ts';
import { findPressureFinding, isKilledForMemory } from '../doctor/pods/applications.ts';
import { fullVolumeCause } from '../doctor/pods/full-volumes.ts';
import { isFindingAbout } from '../doctor/pods/system-pods.ts';
import { getAppName } from '../kubernetes/workload.ts';
import { type ClusterProblem, noProblemDetails, type ProblemPart } from './problems.ts';
import type { ReasonSources } from './reasons.ts';

// A failing application is an effect of one problem of the cluster, or else a problem of its own.

export interface AppProblemSources extends Pick<ReasonSources, 'nodes'> {
  /** The applications that are down or in trouble. */
  readonly apps: readonly Application[];
  readonly appFacts: AppFacts;
  /** What the doctor's rules have found, most urgent first. */
  readonly chains: readonly CauseWithEffects[];
  /** They know what differs on an application's node. */
  readonly groups?: readonly FindingGroup[] | undefined;
  readonly upgrades: UpgradeSources;
  /** The addresses of the nodes that are taken down on purpose. Null stands for the cluster, with its only control plane. */
  readonly planned: ReadonlySet<string | null>;
}

function isHostOf(app: Application, address: string | null, { nodes }: AppProblemSources): boolean {
  const node = nodes.get(address ?? '');
  return node !== undefined && getKubernetesName(node) === app.node;
}

const explainsApp = (finding: DoctorFinding, app: Application, sources: AppProblemSources): boolean =>
  isFindingAbout(finding, app) ||
  finding.blockedApps?.includes(app.key) === true ||
  ((hasTrait(finding.name, 'stops pods') || isKilledForMemory(app, finding)) && isHostOf(app, finding.node, sources));

export const toAppPart = ({ key, state, trouble, reason, blame }: Application): ProblemPart => ({
  ...createHealthReason(`app ${key}`, appProblemLabels[trouble ?? state], reason || null),
  ...(blame?.isProven && {
    short: `${appProblemLabels[trouble ?? state]} since ${blame.node} got ${blame.change.to}`,
    isSinceUpgrade: true,
  }),
  subject: { kind: 'app', name: getAppName(key) },
  level: toAppFault({ key, state, ...(trouble && { trouble }) }).level,
  ...(trouble === 'failed run' && { isRecurring: true }),
  severity: state === 'down' ? 'unhealthy' : 'degraded',
});

const listDownApps = (apps: readonly Application[]): readonly string[] =>
  apps.flatMap(({ key, state }) => (state === 'down' ? getAppName(key) : []));

/** Until the doctor has confirmed its finding, the same rules give it without the doctor's readings of the nodes. */
function findAppFinding(
  app: Application,
  { chains, appFacts, upgrades, groups = [] }: AppProblemSources,
): DoctorFinding {
  const confirmed = chains.flatMap(listChainFindings).find(({ key }) => key === getAppFindingKey(app));
  if (confirmed) return confirmed;
  const finding = withUpgradeBlame(toAppFinding(app, appFacts), [app], upgrades);
  return withDifferences(finding, groups.find(({ cause }) => cause.key === finding.key)?.differences ?? []);
}

function toAppProblem(app: Application, sources: AppProblemSources): ClusterProblem {
  const { appCause, evidence = [], next, steps, isCauseUnknown } = findAppFinding(app, sources);
  return {
    ...noProblemDetails,
    ...toAppPart(app),
    since: app.state === 'up' ? null : app.since,
    evidence: evidence.filter(({ kind }) => kind !== 'scope'),
    remedy: { next, ...(steps && { steps }), ...(isCauseUnknown && { isCauseUnknown }) },
    ...(appCause && { appCause }),
    takesDown: { apps: listDownApps([app]), data: [] },
    excuse: [...sources.planned].some((address) => isHostOf(app, address, sources)) ? 'planned' : null,
  };
}

/** A full volume is a problem of its application, even while that still runs, and never one of its node. */
function toVolumeProblem(finding: DoctorFinding, { nodes }: AppProblemSources): ClusterProblem {
  const { evidence = [], next, steps, text } = finding;
  const podVolume = getPodVolume(finding);
  const host = nodes.get(finding.node ?? '');
  const name = podVolume?.owner ? getAppName(podVolume.owner) : `a pod on ${host ? nodeName(host) : finding.node}`;
  return {
    ...noProblemDetails,
    key: toFindingFault(finding).key,
    subject: { kind: 'app', name },
    severity: 'degraded',
    level: 'warning',
    short: 'at risk',
    text,
    finding,
    appCause: fullVolumeCause,
    evidence,
    remedy: { next, ...(steps && { steps }) },
  };
}

/** A machine that boots or goes down has no working kubelet, long before Kubernetes calls it NotReady. */
function stopsPodsOf({ reasons }: ClusterProblem, app: Application, sources: AppProblemSources): boolean {
  const address = reasons.find((reason) => reason.origin === 'node' && isHostOf(app, reason.address, sources))?.address;
  const node = sources.nodes.get(address ?? '');
  if (!node) return false;
  return (
    isGoingDown(node) || !getLastList(node.facts.services).some(({ id, health }) => id === 'kubelet' && health === 'OK')
  );
}

const withAppEffects = (problem: ClusterProblem, apps: readonly Application[] = []): ClusterProblem => ({
  ...problem,
  effects: [...problem.effects, ...apps.map(toAppPart)],
  takesDown: { ...problem.takesDown, apps: [...problem.takesDown.apps, ...listDownApps(apps)] },
});

/** A database is unavailable because its pods fail, so their cure is its cure. */
const withExplanation = (problem: ClusterProblem, { appCause, evidence, remedy }: ClusterProblem): ClusterProblem => ({
  ...problem,
  ...(appCause && { appCause }),
  evidence,
  remedy,
});

const listFindings = (problem: ClusterProblem): readonly DoctorFinding[] =>
  [problem, ...problem.effects].flatMap(({ finding }) => (finding && isProblemFinding(finding) ? finding : []));

function findCause(
  app: Application,
  problems: readonly ClusterProblem[],
  sources: AppProblemSources,
): ClusterProblem | undefined {
  const findings = problems.flatMap(listFindings);
  const cause = findings.find((finding) => explainsApp(finding, app, sources)) ?? findPressureFinding(app, findings);
  return problems.find((problem) =>
    cause ? listFindings(problem).includes(cause) : stopsPodsOf(problem, app, sources),
  );
}

const hasChanged = ({ evidence }: ClusterProblem): boolean => evidence.some(({ kind }) => kind === 'change');

/** Of two applications that fail alike, the one that has changed is more likely the cause of the other. */
const compareAppProblems = (a: ClusterProblem, b: ClusterProblem): number =>
  getHealthSeverity(b.severity) - getHealthSeverity(a.severity) || Number(hasChanged(b)) - Number(hasChanged(a));

/** Adds the applications to the problems that cause their failures, and returns the others apart. */
export function assignApps(problems: readonly ClusterProblem[], sources: AppProblemSources) {
  const byCause = Map.groupBy(sources.apps, (app) => findCause(app, problems, sources));
  const alone = (byCause.get(undefined) ?? []).filter(({ hasProblem }) => hasProblem);
  const volumes = sources.chains.flatMap(listChainFindings).filter(getPodVolume);
  const appFacts = { ...sources.appFacts, fullVolumes: volumes.flatMap((finding) => getPodVolume(finding) ?? []) };
  const otherVolumes = volumes.filter(
    (finding) => !getPodVolume(finding)?.isOutdated && !alone.some((app) => isFindingAbout(finding, app)),
  );
  const own = new Map(alone.map((app) => [app, toAppProblem(app, { ...sources, appFacts })]));
  const ofCluster: ClusterProblem[] = [];
  for (const problem of problems) {
    const server = alone.find(({ key }) => key === getTopic(problem.finding, 'served data')?.appKey);
    const explained = server && own.get(server);
    if (server && explained?.appCause) {
      ofCluster.push(withAppEffects(withExplanation(problem, explained), [server]));
      own.delete(server);
    } else ofCluster.push(withAppEffects(problem, byCause.get(problem)));
  }
  const ofVolumes = otherVolumes.map((finding) => toVolumeProblem(finding, sources));
  return { ofCluster, ofApps: [...[...own.values()].sort(compareAppProblems), ...ofVolumes] };
}
