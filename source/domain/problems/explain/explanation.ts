import type { Application, AppPod } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import type { Failure } from '../../base/failure.ts';
import type { Fact } from '../../base/frame.ts';
import { toSentence } from '../../base/sentence.ts';
import type { Quorum } from '../../cluster/etcd/quorum.ts';
import { hasTrait } from '../../cluster/status/finding-kinds.ts';
import { getMainNode } from '../../doctor/finding.ts';
import { expiredCertificateRemedy, getNetworkAdvice } from '../../doctor/machine/access.ts';
import { findFailingPod } from '../../doctor/pods/app-facts.ts';
import { isFindingAbout, isNetworkWorkload } from '../../doctor/pods/system-pods.ts';
import { createAppNamer, getAppName } from '../../kubernetes/workload.ts';
import { toAppPart } from '../app-problems.ts';
import { type ClusterProblem, formatWithSubject, stopsAllWrites } from '../problems.ts';
import { type Headline, listUnnamedDownApps } from './describe-problems.ts';
import { listEvidenceFacts, listSilenceFacts } from './explanation-facts.ts';
import { type ExplanationLog, findFindingLog, findPodLog } from './explanation-log.ts';

export interface ExplanationSources {
  /** The worst first. */
  readonly problems: readonly ClusterProblem[];
  /** The address of the selected node, whose problem is explained if it has one. */
  readonly selected: string | null;
  /** An old problem is explained only if the user has selected its node. */
  readonly isUserSelection?: boolean;
  /** The addresses of the nodes, by their names in Kubernetes. */
  readonly hosts?: ReadonlyMap<string | null, string>;
  /** The applications in trouble, the worst first. */
  readonly apps: readonly Application[];
  readonly quorum: Quorum | null;
  /** How many etcd members are left, if the quorum is lost. */
  readonly membersLeft: string | null;
  /** What row 2 says. */
  readonly headline: Headline;
}

type AccessFailure = Pick<Failure, 'message' | 'hint'> & Partial<Pick<Failure, 'kind'>>;

/** The application to look at first. */
export interface LeadApp {
  readonly app: Application;
  readonly pod: AppPod | undefined;
  /** False if it only suffers from the problem. */
  readonly isCause: boolean;
}

/** One problem in full, and what all of them cost. */
export interface Explanation {
  readonly problem: ClusterProblem;
  readonly facts: readonly Fact<string>[];
  /** Names its subject, if there are problems elsewhere too. */
  readonly subjectName?: string | undefined;
  readonly lead: LeadApp | null;
  readonly log: ExplanationLog | null;
  /** Set if nothing can be read from here. */
  readonly accessFailure?: AccessFailure;
  /** The address of the node that it is mainly about. */
  readonly host?: string | undefined;
  readonly isQuorumLost?: boolean;
  readonly hasUnfinishedRun?: boolean;
  /** That run has left this node cordoned, although it is healthy. */
  readonly nodeToUncordon?: string | undefined;
}

/** A node that cannot be read from here, or has not been read yet, is explained by its card. */
function isAlarm({ excuse, severity, subject }: ClusterProblem): boolean {
  if (severity === 'unknown') return excuse === null && subject.kind !== 'node' && subject.kind !== 'link';
  return excuse === null || excuse === 'unconfirmed';
}

function findLead({ key, subject, finding, effects }: ClusterProblem, apps: readonly Application[]): LeadApp | null {
  const keys = new Set([key, ...effects.map((effect) => effect.key)]);
  const affected = apps.filter((app) => keys.has(toAppPart(app).key));
  const isOnNode = (pod: AppPod): boolean => subject.kind === 'node' && pod.node === subject.name;
  const listFailingPods = ({ pods }: Application) => pods.filter((pod) => pod.problem !== null);
  function isCause(app: Application): boolean {
    if (!finding) return toAppPart(app).key === key;
    if (finding.name === 'cni') return isNetworkWorkload(app.key) && listFailingPods(app).some(isOnNode);
    return isFindingAbout(finding, app);
  }
  // Without a CNI, kube-proxy is not ready either.
  const causes = apps.filter(isCause);
  const cause = causes.find((app) => !app.key.endsWith('/kube-proxy')) ?? causes[0];
  const app = cause ?? affected[0];
  if (!app) return null;
  const failing = listFailingPods(app);
  const pod = failing.find(isOnNode) ?? findFailingPod(app);
  return { app, pod: pod?.isLeaving ? undefined : pod, isCause: app === cause };
}

const isSilence = ({ finding }: ClusterProblem): boolean => finding?.name === 'not-responding';

const isLostQuorum = ({ finding }: Pick<ClusterProblem, 'finding'>): boolean => finding?.name === 'etcd-quorum';

/** Nodes with the same effect share a row. */
function listEffects({ effects, finding: cause }: ClusterProblem, apps: readonly Application[]): readonly string[] {
  const told = effects.filter(({ finding }) => {
    if (!finding || ['etcd-quorum', 'stage'].includes(finding.name) || hasTrait(finding.name, 'echo')) return false;
    return !apps.some((app) => isFindingAbout(finding, app));
  });
  const alike = Map.groupBy(told, ({ finding, short }) => `${finding?.node === cause?.node} ${finding?.key} ${short}`);
  return [...alike.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const names = [first, ...others].flatMap(({ subject }) => ('name' in subject ? subject.name : []));
    const isOwn = first.finding?.node === cause?.node;
    return isOwn || names.length === 0 ? first.short : `${formatNameList(names)}: ${first.short}`;
  });
}

function listRisks(problems: readonly ClusterProblem[], quorum: Quorum | null): readonly string[] {
  const data = problems.flatMap(({ subject, takesDown }) => (subject.kind === 'storage' ? [] : takesDown.data));
  const isMemberHit = problems
    .flatMap(({ reasons }) => reasons)
    .some(({ origin, severity }) => origin === 'etcd' && severity !== 'unknown');
  // Row 2 reports a lost quorum.
  return isMemberHit && quorum?.held && quorum.tolerates === 0 ? [...data, 'etcd stops if one more node fails'] : data;
}

const maxOthersInFull = 3;

/** A run's details have their own row, and a silent node's error says little. */
const hasDetails = (other: ClusterProblem): boolean =>
  other.text !== other.short && other.subject.kind !== 'run' && !isSilence(other);

const describeBriefly = ({ subject, short }: ClusterProblem): string => formatWithSubject({ subject, text: short });

const describeOther = (other: ClusterProblem): string =>
  hasDetails(other) ? formatWithSubject(other) : describeBriefly(other);

/** The screen counts those that do not fit. */
const listOthers = (others: readonly ClusterProblem[]): readonly string[] =>
  others.map(others.length <= maxOthersInFull ? describeOther : describeBriefly);

function listDegradedApps(apps: readonly Application[]): readonly string[] {
  const getName = createAppNamer(apps.map(({ key }) => getAppName(key)));
  return apps
    .filter(({ state }) => state !== 'down')
    .map(({ key, ready, wanted }) => getName(getAppName(key)) + (ready < wanted ? ` ${ready}/${wanted}` : ''));
}

const isNodeInDoubt = (name: string | undefined, { problems, apps }: ExplanationSources): boolean =>
  problems.some(({ subject }) => subject.kind === 'node' && subject.name === name) ||
  apps.some(({ key, node }) => isNetworkWorkload(key) && node === name);

function pickProblem(
  problems: readonly ClusterProblem[],
  { selected, isUserSelection }: ExplanationSources,
): ClusterProblem | undefined {
  const isSelected = ({ subject }: ClusterProblem): boolean => subject.kind === 'node' && subject.address === selected;
  const recent = problems.filter(({ isOld }) => !isOld);
  if (!isUserSelection && recent[0] && stopsAllWrites(recent[0])) return recent[0];
  const chosen = isUserSelection ? problems.find(isSelected) : undefined;
  return recent.find(isSelected) ?? chosen ?? recent[0] ?? problems[0];
}

/** Returns the other nodes that are just as silent, unless the user asks about this one. */
function listAlsoSilent(
  problem: ClusterProblem,
  all: readonly ClusterProblem[],
  { isUserSelection }: ExplanationSources,
) {
  const isAlike = (other: ClusterProblem): boolean =>
    isSilence(other) && other.short === problem.short && other.remedy?.next === problem.remedy?.next;
  return isSilence(problem) && !isUserSelection ? all.filter((other) => other !== problem && isAlike(other)) : [];
}

function describeProblem(
  problem: ClusterProblem,
  isOnly: boolean,
  { membersLeft, headline }: ExplanationSources,
): readonly Fact<string>[] {
  if (isLostQuorum(problem) && membersLeft !== null) return [{ label: 'members', mood: 'plain', items: [membersLeft] }];
  return listEvidenceFacts(problem, { isOnly, isStated: headline.statedKeys.includes(problem.key) });
}

const isOtherNode = ({ subject: own }: ClusterProblem, { subject }: ClusterProblem): boolean =>
  subject.kind === 'node' && (own.kind !== 'node' || own.address !== subject.address);

function findDistinctSubject(problem: ClusterProblem, all: readonly ClusterProblem[]): string | undefined {
  const { subject } = problem;
  const isElsewhere = (other: ClusterProblem): boolean => other.subject.kind === 'app' || isOtherNode(problem, other);
  if (!all.some(isElsewhere)) return undefined;
  if (subject.kind === 'etcd' || subject.kind === 'storage') return subject.kind;
  return subject.kind === 'node' ? subject.name : undefined;
}

function locateProblem(
  { finding, subject }: ClusterProblem,
  culprit: LeadApp | null,
  { hosts }: ExplanationSources,
): Pick<Explanation, 'host' | 'log'> {
  const podHost = culprit ? hosts?.get(culprit.pod?.node ?? culprit.app.node) : undefined;
  const podLog = culprit?.pod && podHost ? findPodLog(culprit.pod, podHost) : null;
  if (!finding) return { host: subject.kind === 'node' ? subject.address : podHost, log: podLog };
  return { host: getMainNode(finding) ?? podHost, log: podLog ?? findFindingLog(finding) };
}

/** Nothing can be read from here, so all other problems are old. */
export function buildAccessExplanation(problem: ClusterProblem, accessFailure: AccessFailure): Explanation {
  const { message, hint, kind } = accessFailure;
  // Row 2 says that the talosconfig’s certificate has expired, and since when.
  const isSaid = kind === 'certificate-expired' && problem.finding?.key === 'talosconfig';
  const general = hint ? toSentence(hint) : getNetworkAdvice(kind);
  // A choice shows the command that the hint names.
  const advice = kind === 'certificate-expired' ? expiredCertificateRemedy : general;
  return {
    problem: { ...problem, remedy: { next: advice } },
    facts: isSaid ? [] : [{ label: 'error', mood: 'plain', items: [message], keepsEnd: true }],
    lead: null,
    log: null,
    accessFailure,
  };
}

/** Returns null if nothing needs the user. */
export function buildExplanation(sources: ExplanationSources): Explanation | null {
  const { problems: all, apps, quorum, headline } = sources;
  const problems = all.filter(isAlarm);
  const problem = pickProblem(problems, sources);
  if (!problem) return null;
  const alsoSilent = listAlsoSilent(problem, problems, sources);
  const others = problems.filter(
    (other) => other.key !== problem.key && other.subject.kind !== 'app' && !alsoSilent.includes(other),
  );
  const lead = findLead(problem, apps);
  const culprit = lead?.isCause ? lead : null;
  const isOnly = problems.length === 1 || (others.length === 0 && problem.subject.kind !== 'app' && !problem.isOld);
  // Selecting another node shows the details of its problem.
  const hasNoNews = (other: ClusterProblem): boolean => isOtherNode(problem, other) || !hasDetails(other);
  const isInHeadline = (other: ClusterProblem): boolean =>
    isLostQuorum(other) || (headline.statedKeys.includes(other.key) && hasNoNews(other));
  const isOnlyNamed = (app: Application): boolean =>
    app.ready >= app.wanted && headline.statedKeys.includes(toAppPart(app).key);
  const run = problems.map(({ subject }) => subject).find((subject) => subject.kind === 'run');
  const facts: readonly Fact<string>[] = [
    ...(alsoSilent.length > 0
      ? listSilenceFacts(
          problems.filter(
            (clusterProblem) => clusterProblem.key === problem.key || alsoSilent.includes(clusterProblem),
          ),
        )
      : describeProblem(problem, isOnly, sources)),
    { label: 'down', mood: 'failure', items: listUnnamedDownApps(problems, headline), isList: true },
    { label: 'risk', mood: 'warning', items: listRisks(problems, quorum) },
    { label: 'also', mood: 'warning', items: listOthers(others.filter((other) => !isInHeadline(other))) },
    { label: 'left over', mood: 'warning', items: run?.leftovers ?? [] },
    {
      label: 'degraded',
      mood: 'warning',
      items: listDegradedApps(apps.filter((app) => (apps.length > 1 || app !== culprit?.app) && !isOnlyNamed(app))),
      isList: true,
    },
    { label: 'effect', mood: 'plain', items: alsoSilent.length > 0 ? [] : listEffects(problem, apps) },
  ];
  return {
    problem,
    facts: facts.filter(({ items }) => items.length > 0),
    subjectName: alsoSilent.length > 0 ? undefined : findDistinctSubject(problem, problems),
    lead,
    ...locateProblem(problem, culprit, sources),
    isQuorumLost: problems.flatMap((cause) => [cause, ...cause.effects]).some(isLostQuorum),
    hasUnfinishedRun: run !== undefined,
    nodeToUncordon: isNodeInDoubt(run?.nodeToUncordon, sources) ? undefined : run?.nodeToUncordon,
  };
}
