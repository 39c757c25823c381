import { getCurrentApps } from '../../domain/apps/summary.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isUnresponsive, nodeName } from '../../domain/cluster/nodes/node.ts';
import { findAbsentSoleControlPlane } from '../../domain/cluster/status/planned-outage.ts';
import { isRunChoice } from '../../domain/run/choices/choices.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getCurrentStep, getTaskAt, isStopped } from '../../domain/run/machine/transitions.ts';
import { buildRunPage } from '../../domain/run/page/page.ts';
import type { LiveFacts, RunPageData } from '../../domain/run/page/types.ts';
import type { RunState } from '../../domain/run/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectLinkAnswer } from '../../state/cluster-answer.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import { selectNodeVerdict, selectProblems } from '../../state/problems.ts';
import { toRunFacts } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { selectEtcd, selectNodes } from '../../state/selectors.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';

/** Without a link every node looks unhealthy, and a node that the run has shut down is meant to. */
function listNodeProblems(cluster: ClusterState, { plan, nodes }: RunState): ReadonlyMap<string, string> {
  if (selectLinkLoss(cluster)) return new Map();
  const isKeptDown = (at: number): boolean => Boolean(nodes[at]?.starts) && isDownAfterTask(getTaskAt(plan, at));
  const keptDown = new Set(plan.nodes.flatMap(({ address }, at) => (isKeptDown(at) ? address : [])));
  // Its node only counts as degraded, but must not keep its tick.
  const lost = selectEtcd(cluster).members?.filter(({ problem, isSlow }) => problem === 'silent' && !isSlow);
  return new Map(
    plan.nodes.flatMap(({ address }) => {
      const node = cluster.nodes.byId[address];
      const verdict = node && !keptDown.has(address) ? selectNodeVerdict(cluster, node.address) : null;
      const hasLostMember = verdict?.health === 'degraded' && lost?.some((one) => one.address === address);
      if (!node || (verdict?.health !== 'unhealthy' && !hasLostMember)) return [];
      return [[address, isUnresponsive(node) ? 'not responding' : (verdict.reasons[0] ?? verdict.health)]];
    }),
  );
}

function listLiveRisks(cluster: ClusterState, state: RunState): readonly string[] {
  const link = selectLinkAnswer(cluster);
  if (link) return [link.text];
  const sole = findAbsentSoleControlPlane(selectNodes(cluster.nodes));
  if (sole) return [`${nodeName(sole)} is the only control plane: Kubernetes is down until it is back`];
  const problems = selectProblems(cluster);
  const current = state.phase === 'ended' ? null : getCurrentStep(state)?.node.address;
  // A stop names the nodes at fault itself.
  const ofOthers = (isStopped(state) ? [] : problems).flatMap(({ subject, short, excuse, severity }) =>
    subject.kind === 'node' && subject.address !== current && excuse === null && severity !== 'unknown'
      ? `${subject.name}: ${short}`
      : [],
  );
  return [...problems.flatMap(({ takesDown }) => takesDown.data), ...ofOthers];
}

function getLiveFacts(screen: Screen, state: RunState): LiveFacts {
  const cluster = screen.cluster();
  const record = getCurrentApps(cluster);
  const apps = [...(record?.values() ?? [])].filter(({ isFiller }) => !isFiller);
  const { quorum, members } = selectEtcd(cluster);
  const isReduced =
    !selectLinkLoss(cluster) &&
    members?.some(({ healthy, learner, isSlow, isOutdated }) => !healthy && !learner && !isSlow && !isOutdated);
  return {
    apps: record && {
      all: apps.map(({ key }) => key),
      down: apps.flatMap((app) => (app.state === 'down' ? app.key : [])),
    },
    etcdSpare: quorum && isReduced ? quorum.tolerates - Number(!quorum.held) : null,
    lostLink: selectLinkAnswer(cluster),
    risks: listLiveRisks(cluster, state),
    blocked: getLastValue(screen.upgrade.survey.getState().cluster.kubernetes)?.blocked ?? [],
  };
}

/** The run's page, with what the live view knows. */
export function buildScreenRunPage(screen: Screen, run: RunProgress, now: number): RunPageData {
  const kind = getPageViewState(screen, 'run').field?.kind ?? '';
  const input = {
    ...toRunFacts(run),
    meanwhile: screen.view.getState().upgrade.run.isNewsRead ? [] : run.meanwhile,
    nodeProblems: listNodeProblems(screen.cluster(), run.state),
    live: getLiveFacts(screen, run.state),
    pendingChoice: isRunChoice(kind) ? kind : undefined,
  };
  return buildRunPage(input, now);
}
