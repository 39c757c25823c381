import { getCurrentApps, isAppMuted, listProblemApps } from '../../domain/apps/summary.ts';
import type { Application } from '../../domain/apps/types.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { findAbsentSoleControlPlane } from '../../domain/cluster/status/planned-outage.ts';
import { isGoingDown } from '../../domain/doctor/machine/machine.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getCurrentStep, getTaskAt, isStopped } from '../../domain/run/machine/transitions.ts';
import type { LiveFacts, RunPageInput } from '../../domain/run/page/types.ts';
import type { RunNodeRef, RunState } from '../../domain/run/types.ts';
import { findMissingMembers } from '../../domain/run/verify/final-check.ts';
import type { ClusterState } from '../cluster.ts';
import { selectLinkAnswer, selectShownProblems } from '../cluster-answer.ts';
import { selectLinkLoss } from '../link-loss.ts';
import { selectNodeVerdict } from '../problems.ts';
import { selectEtcd, selectNodes } from '../selectors.ts';
import { toRunFacts } from './run-summary.ts';
import type { RunProgress } from './run-view.ts';

const listMissingMembers = (cluster: ClusterState) =>
  findMissingMembers({ nodes: selectNodes(cluster.nodes), etcd: selectEtcd(cluster) });

/** Without a link every node looks unhealthy, and a node that the run has shut down is meant to. */
function listNodeProblems(cluster: ClusterState, { plan, nodes }: RunState): ReadonlyMap<string, string> {
  if (selectLinkLoss(cluster)) return new Map();
  const isKeptDown = (at: number): boolean => Boolean(nodes[at]?.starts) && isDownAfterTask(getTaskAt(plan, at));
  const keptDown = new Set(plan.nodes.flatMap(({ address }, at) => (isKeptDown(at) ? address : [])));
  // Its node only counts as degraded, but must not keep its tick.
  const lost = selectEtcd(cluster).members?.filter(({ problem, isSlow }) => problem === 'silent' && !isSlow);
  const missing = listMissingMembers(cluster);
  function findProblem(node: NodeRecord): string | null {
    const { health, reasons } = selectNodeVerdict(cluster, node.address);
    const isOwn = ({ address }: { readonly address: string | null }): boolean => address === node.address;
    if (health === 'unhealthy' || (health === 'degraded' && lost?.some(isOwn)))
      return isUnresponsive(node) ? 'not responding' : (reasons[0] ?? health);
    return missing.some(isOwn) ? 'not an etcd member' : null;
  }
  return new Map(
    plan.nodes.flatMap(({ address }) => {
      const node = cluster.nodes.byId[address];
      const problem = node && !keptDown.has(address) ? findProblem(node) : null;
      return problem === null ? [] : [[address, problem]];
    }),
  );
}

function listNodesOutsideEtcd(cluster: ClusterState, state: RunState) {
  return listMissingMembers(cluster).flatMap(({ address }) => {
    const node = state.plan.nodes.find((planned) => planned.address === address);
    const problem = node && listNodeProblems(cluster, state).get(node.address);
    return node && problem ? { name: node.name, address: node.address, problem } : [];
  });
}

function listLiveRisks(cluster: ClusterState, state: RunState): readonly string[] {
  if (selectLinkAnswer(cluster)) return [];
  const sole = findAbsentSoleControlPlane(selectNodes(cluster.nodes));
  // Its API server responds some time before the node is ready.
  if (sole?.contact.failures === 0 && !isGoingDown(sole) && getCurrentApps(cluster)) return [];
  if (sole) return [`${nodeName(sole)} is the only control plane: Kubernetes is down until it is back`];
  const problems = selectShownProblems(cluster);
  const current = state.phase === 'ended' ? null : getCurrentStep(state)?.node.address;
  // A stop names the nodes at fault itself, and so does a step that they have disturbed.
  const isNamed = ({ name, address }: Pick<RunNodeRef, 'name' | 'address'>): boolean =>
    address === current ||
    (state.pauseWanted?.some(({ node }) => node === name) === true && listNodeProblems(cluster, state).has(address));
  const dataRisks = problems.flatMap(({ takesDown }) => takesDown.data);
  if (isStopped(state)) return dataRisks;
  const listed = problems.flatMap(({ subject, short, excuse, severity }) =>
    subject.kind === 'node' && excuse === null && severity !== 'unknown' ? { ...subject, problem: short } : [],
  );
  // The list excuses a node that seems to be starting, but etcd lacks its vote all the same.
  const unlisted = listNodesOutsideEtcd(cluster, state).filter(({ name }) =>
    listed.every((node) => node.name !== name),
  );
  const others = [...listed, ...unlisted].filter((node) => !isNamed(node));
  return [...dataRisks, ...others.map(({ name, problem }) => `${name}: ${problem}`)];
}

function getCurrentContact({ nodes, moved, answeredAt }: ClusterState, state: RunState): LiveFacts['contact'] {
  const address = getCurrentStep(state)?.node.address ?? '';
  const node = nodes.byId[moved[address] ?? address];
  if (!node) return undefined;
  const respondedAt = node.contact.failures === 0 ? answeredAt[node.address] : null;
  return { isUnresponsive: isUnresponsive(node), respondedAt: respondedAt ?? null };
}

function isCurrentNodeCordoned({ nodes, moved }: ClusterState, state: RunState): boolean {
  const address = getCurrentStep(state)?.node.address ?? '';
  const node = nodes.byId[moved[address] ?? address];
  return node !== undefined && getLastValue(node.facts.kubernetes)?.cordoned === true;
}

function listCrashes(cluster: ClusterState, state: RunState): NonNullable<LiveFacts['crashes']> {
  const host = getCurrentStep(state)?.nodeState.before?.workloads?.baseline?.kubernetesName;
  if (!host || state.phase !== 'working') return [];
  return [...(getCurrentApps(cluster)?.values() ?? [])].flatMap(({ key, pods }) => {
    const reason = pods.find((pod) => pod.node === host && pod.isInCrashLoop && pod.crash)?.problem;
    return reason ? { app: getAppName(key), reason } : [];
  });
}

function listLiveApps(apps: readonly Application[], cluster: ClusterState): LiveFacts['apps'] {
  const troubled = new Set(listProblemApps(cluster));
  const listKeys = (isListed: (app: Application) => boolean) => apps.filter(isListed).map(({ key }) => key);
  const hasUnreadyPod = ({ pods }: Application): boolean => pods.some((pod) => pod.problem !== null && !pod.isLeaving);
  return {
    all: apps.map(({ key }) => key),
    down: listKeys((app) => app.state === 'down'),
    notReady: listKeys((app) => app.state === 'down' || troubled.has(app)),
    withProblem: listKeys((app) => app.state !== 'up' || app.hasProblem || hasUnreadyPod(app)),
  };
}

function getLiveFacts(cluster: ClusterState, survey: PlanSurvey, state: RunState): LiveFacts {
  const record = getCurrentApps(cluster);
  const apps = [...(record?.values() ?? [])].filter(({ isFiller }) => !isFiller);
  const { quorum, members } = selectEtcd(cluster);
  const isReduced =
    !selectLinkLoss(cluster) &&
    (listMissingMembers(cluster).length > 0 ||
      members?.some(({ healthy, learner, isSlow, isOutdated }) => !healthy && !learner && !isSlow && !isOutdated));
  return {
    apps: record && listLiveApps(apps, cluster),
    mutedApps: apps.flatMap((app) => (isAppMuted(app, cluster) ? app.key : [])),
    etcdSpare: quorum && isReduced ? quorum.tolerates - Number(!quorum.held) : null,
    contact: getCurrentContact(cluster, state),
    isCordoned: isCurrentNodeCordoned(cluster, state),
    crashes: listCrashes(cluster, state),
    lostLink: selectLinkAnswer(cluster),
    risks: listLiveRisks(cluster, state),
    blocked: getLastValue(survey.cluster.kubernetes)?.blocked ?? [],
  };
}

/** The run, with what the live view knows. */
export const toLivePageInput = (run: RunProgress, cluster: ClusterState, survey: PlanSurvey): RunPageInput => ({
  ...toRunFacts(run),
  nodeProblems: listNodeProblems(cluster, run.state),
  live: getLiveFacts(cluster, survey, run.state),
});
