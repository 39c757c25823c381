import { appTroubleLabels, toAppFault } from '../apps/summary.ts';
import type { Application } from '../apps/types.ts';
import { getLastList } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import { type FindingName, getImpliedHealth, hasTrait } from '../cluster/status/finding-kinds.ts';
import { createHealthReason, getHealthSeverity } from '../cluster/status/health.ts';
import type { CauseWithEffects } from '../doctor/causes/causes.ts';
import { isAwaitingResponse } from '../doctor/causes/unexplained.ts';
import { blameUpgrade, type UpgradeSources } from '../doctor/causes/upgrades.ts';
import { type DoctorFinding, isPermanentFailure, listEvidence } from '../doctor/finding.ts';
import { isGoingDown } from '../doctor/machine/machine.ts';
import { explainApp } from '../doctor/pods/app-cause.ts';
import type { AppFacts } from '../doctor/pods/app-facts.ts';
import { findPressureFinding, isFindingAbout, isKilledForMemory } from '../doctor/pods/applications.ts';
import { getAppName } from '../kubernetes/workload.ts';
import { causeLabels } from './cause-labels.ts';
import { type FailedCheck, toFailingChecksProblem } from './failing-checks.ts';
import type { ClusterProblem, ProblemExcuse, ProblemPart, ProblemSeverity, Symptom } from './problems.ts';
import { isSelfReported, listClusterSymptoms, type SymptomSources, toProblemPart } from './symptoms.ts';

export interface ProblemSources extends SymptomSources {
  /** What the doctor's rules have found, most urgent first. */
  readonly chains: readonly CauseWithEffects[];
  readonly muted: readonly DoctorFinding[];
  /** These two hold addresses. Null stands for the cluster, while its only control plane is taken down. */
  readonly planned: ReadonlySet<string | null>;
  readonly starting: ReadonlySet<string | null>;
  /** The applications that are down or in trouble. */
  readonly apps: readonly Application[];
  readonly appFacts: AppFacts;
  readonly upgrades: UpgradeSources;
  /** The run that nobody drives, if there is one. */
  readonly run: ClusterProblem | null;
  readonly failedChecks: readonly FailedCheck[];
  /** Describes the lost link, if it is lost. */
  readonly linkLoss: string | null;
}

export const noProblemDetails = {
  since: null,
  evidence: [],
  remedy: null,
  effects: [],
  symptoms: [],
  takesDown: { apps: [], data: [] },
  excuse: null,
} as const;

const affectsHealth = (finding: DoctorFinding): boolean => getImpliedHealth(finding) !== 'healthy';

const listFindings = ({ cause, follows }: CauseWithEffects) => [cause, ...follows].filter(affectsHealth);

const compareWorstFirst = (a: ProblemPart, b: ProblemPart): number =>
  getHealthSeverity(b.severity) - getHealthSeverity(a.severity);

const getWorst = (parts: readonly ProblemPart[]): ProblemSeverity =>
  parts.toSorted(compareWorstFirst)[0]?.severity ?? 'unknown';

const isMutedOn = (address: string | null, { muted }: ProblemSources): boolean =>
  muted.some(({ node }) => node === address);

/** Returns the finding that a symptom belongs to. */
function findOwner(
  { finding, origin, address, key }: Symptom,
  byNode: ReadonlyMap<string | null, readonly DoctorFinding[]>,
  sources: ProblemSources,
): DoctorFinding | undefined {
  if (finding || origin === 'unread') return finding;
  const near = byNode.get(address) ?? [];
  if (origin === 'data')
    return near.find((one) => one.key === key) ?? near.find(({ name }) => name === 'data-unavailable');
  if (origin === 'api') return near.find(({ name }) => name === 'api-down');
  const ofEtcd = byNode.get(null)?.find((one) => toProblemPart(one, sources).subject.kind === 'etcd');
  if (address === null) return ofEtcd;
  // The key "service kubelet Failed" belongs to the finding "service:kubelet".
  const findingKey = key.split(' ', 2).join(':');
  const exact = near.find((one) => (origin !== 'node' ? one.name.startsWith('etcd-') : one.key === findingKey));
  if (exact || isMutedOn(address, sources)) return exact;
  const alike = near.find(({ name }) => name === 'unknown' || hasTrait(name, 'self-reported'));
  return alike ?? (origin !== 'node' ? ofEtcd : undefined);
}

/** With one of these, a node runs no pods, or none that can be reached. */
const kindsThatStopPods: readonly FindingName[] = ['not-responding', 'maintenance', 'kubernetes', 'cni', 'network-pod'];

function isHostOf(app: Application, address: string | null, { nodes }: ProblemSources): boolean {
  const node = nodes.get(address ?? '')?.node;
  return node !== undefined && getKubernetesName(node) === app.node;
}

const explainsApp = (finding: DoctorFinding, app: Application, sources: ProblemSources): boolean =>
  isFindingAbout(finding, app) ||
  ((kindsThatStopPods.includes(finding.name) || isKilledForMemory(app, finding)) &&
    isHostOf(app, finding.node, sources));

export const toAppPart = ({ key, state, trouble, reason, blame }: Application): ProblemPart => ({
  ...createHealthReason(`app ${key}`, appTroubleLabels[trouble ?? state], reason || null),
  ...(blame?.isProven && {
    short: `${appTroubleLabels[trouble ?? state]} since ${blame.node} got ${blame.change.to}`,
    isSinceUpgrade: true,
  }),
  subject: { kind: 'app', name: getAppName(key) },
  level: toAppFault({ key, state, ...(trouble && { trouble }) }).level,
  ...(trouble === 'failed run' && { isRecurring: true }),
  severity: state === 'down' ? 'unhealthy' : 'degraded',
});

const listDownApps = (apps: readonly Application[]): readonly string[] =>
  apps.flatMap(({ key, state }) => (state === 'down' ? getAppName(key) : []));

/** Planned work explains that a machine is away or not ready, but neither a crash nor a full disk. */
const isPlanned = (cause: DoctorFinding, { planned }: ProblemSources): boolean =>
  planned.has(cause.node) &&
  (cause.name === 'unknown' || hasTrait(cause.name, 'self-reported')) &&
  !isPermanentFailure(cause);

function toProblem(
  { cause, follows }: CauseWithEffects,
  symptoms: readonly Symptom[],
  apps: readonly Application[],
  isBlind: boolean,
  sources: ProblemSources,
): ClusterProblem {
  const head = toProblemPart(cause, sources);
  const effects = follows.filter(affectsHealth).map((one) => toProblemPart(one, sources));
  const { next, run, fix, isCauseUnknown, appCause, since = null } = cause;
  const causeLabel = cause.podVolume ? 'pod volume full' : causeLabels[cause.name];
  return {
    ...head,
    // Only the symptoms tell whether a node is just unreachable from here, or a member just slow.
    severity: getWorst(isBlind ? symptoms : [head, ...effects, ...symptoms]),
    since,
    evidence: listEvidence(cause),
    remedy: { next, ...(run && { run }), ...(fix && { fix }), ...(isCauseUnknown && { isCauseUnknown }) },
    ...(appCause && { appCause }),
    effects: [...effects, ...apps.map(toAppPart)],
    symptoms: symptoms.map((symptom) =>
      causeLabel && symptom.address === cause.node ? { ...symptom, causeLabel } : symptom,
    ),
    takesDown: { apps: listDownApps(apps), data: symptoms.flatMap((one) => (one.origin === 'data' ? one.text : [])) },
    excuse: isPlanned(cause, sources) ? 'planned' : null,
  };
}

/** A mute also hides effects elsewhere. It is their only explanation once nothing starts or loads. */
const canMuteExplain = ({ muted, starting, isCheckingApi, etcd, nodes }: ProblemSources): boolean =>
  muted.length > 0 &&
  starting.size === 0 &&
  !isCheckingApi &&
  !etcd.isPending &&
  ![...nodes.values()].some(({ node }) => isAwaitingResponse(node));

const unreadStorageRemedy = {
  next: 'Check that the Kubernetes API responds, and that it lets you list the objects of the storage system.',
};

/** Symptoms without a finding make one problem for each node or other subject. */
function listUnclaimed(symptoms: readonly Symptom[], isMuted: boolean, sources: ProblemSources): ClusterProblem[] {
  function getExcuse({ origin, address }: Symptom): ProblemExcuse | null {
    if (origin === 'unread') return null;
    if (isMuted) return 'muted';
    if (sources.planned.has(address)) return 'planned';
    return sources.starting.has(address) ? 'starting' : 'unconfirmed';
  }
  return [...Map.groupBy(symptoms, ({ address, origin }) => address ?? origin)].flatMap(([id, own]) => {
    const head = own.find(({ origin }) => origin === 'node') ?? own[0];
    if (!head) return [];
    const { subject, short, text } = head;
    const severity = getWorst(own);
    return {
      ...noProblemDetails,
      key: `${id} status`,
      subject,
      short,
      text,
      severity,
      symptoms: own,
      remedy: head.origin === 'unread' ? unreadStorageRemedy : null,
      excuse: getExcuse(head),
    };
  });
}

function toAppProblem(app: Application, sources: ProblemSources): ClusterProblem {
  const { brief, evidence, remedy } = explainApp(app, sources.appFacts);
  const blame = blameUpgrade(app, remedy, sources.upgrades);
  return {
    ...noProblemDetails,
    ...toAppPart(app),
    since: app.state === 'up' ? null : app.since,
    evidence: blame ? [blame.evidence, ...evidence] : evidence,
    remedy: blame?.remedy ?? remedy,
    ...(brief && { appCause: brief }),
    takesDown: { apps: listDownApps([app]), data: [] },
    excuse: [...sources.planned].some((address) => isHostOf(app, address, sources)) ? 'planned' : null,
  };
}

/** A machine that boots or goes down has no working kubelet, long before Kubernetes calls it NotReady. */
function stopsPodsOf({ symptoms }: ClusterProblem, app: Application, sources: ProblemSources): boolean {
  const address = symptoms.find((one) => one.origin === 'node' && isHostOf(app, one.address, sources))?.address;
  const node = sources.nodes.get(address ?? '')?.node;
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

const toLinkProblem = (text: string): ClusterProblem => ({
  ...noProblemDetails,
  ...createHealthReason('link', text),
  subject: { kind: 'link' },
  severity: 'unknown',
});

/** The doctor also calls unknown what the health leaves out on purpose (docs/dev/health.md, row 16). */
const isShown = ({ finding, symptoms }: ClusterProblem): boolean => finding?.name !== 'unknown' || symptoms.length > 0;

function listFailingChecks({ failedChecks, nodes }: ProblemSources): readonly ClusterProblem[] {
  const problem = toFailingChecksProblem(failedChecks, (address) => {
    const node = nodes.get(address)?.node;
    return node ? nodeName(node) : address;
  });
  return problem ? [problem] : [];
}

/**
 * Lists one problem for each fault: a lost link, the cluster's (worst first), an unfinished run, applications', then
 * checks that keep failing.
 */
export function listProblems(sources: ProblemSources): readonly ClusterProblem[] {
  const chains = sources.chains.filter((chain) => listFindings(chain).length > 0);
  const findings = chains.flatMap(listFindings);
  const byNode = Map.groupBy(findings, ({ node }) => node);
  const all = listClusterSymptoms(findings, sources);
  const own = all.filter(isSelfReported);
  const isBlind = own.length > 0 && getWorst(own) === 'unknown';
  const symptoms = Map.groupBy(all, (one) => findOwner(one, byNode, sources));
  const apps = Map.groupBy(
    sources.apps,
    (app) => findings.find((one) => explainsApp(one, app, sources)) ?? findPressureFinding(app, findings),
  );
  const found = chains.map((chain) => {
    const collect = <T>(owned: ReadonlyMap<unknown, readonly T[]>) =>
      listFindings(chain).flatMap((one) => owned.get(one) ?? []);
    return toProblem(chain, collect(symptoms), collect(apps), isBlind, sources);
  });
  const unclaimed = listUnclaimed(symptoms.get(undefined) ?? [], !isBlind && canMuteExplain(sources), sources);
  const ofCluster = [...found.filter(isShown), ...unclaimed].sort(compareWorstFirst);
  const otherApps = Map.groupBy(apps.get(undefined) ?? [], (app) =>
    ofCluster.find((one) => stopsPodsOf(one, app, sources)),
  );
  return [
    ...(sources.linkLoss === null ? [] : [toLinkProblem(sources.linkLoss)]),
    ...ofCluster.map((one) => withAppEffects(one, otherApps.get(one))),
    ...(sources.run ? [sources.run] : []),
    ...(otherApps.get(undefined) ?? []).filter(({ isTroubled }) => isTroubled).map((app) => toAppProblem(app, sources)),
    ...listFailingChecks(sources),
  ];
}
