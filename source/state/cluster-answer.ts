import { hasJustRestarted, hasRestarted } from '../domain/apps/restart-loops.ts';
import { getCurrentApps, isAppMuted, listProblemApps } from '../domain/apps/summary.ts';
import type { AppRecord } from '../domain/apps/types.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { isComputerBusy } from '../domain/base/failure.ts';
import type { Answer } from '../domain/base/frame.ts';
import { getLoadError } from '../domain/base/loaded.ts';
import { findFullCheckTime } from '../domain/doctor/node-checks.ts';
import { getAppName, parseWorkloadKey } from '../domain/kubernetes/workload.ts';
import { toAppPart } from '../domain/problems/app-problems.ts';
import { answerForApps, answerForCluster } from '../domain/problems/explain/answer.ts';
import type { FullCheck, HealthyAnswerSources } from '../domain/problems/explain/healthy-answer.ts';
import type { ClusterProblem } from '../domain/problems/problems.ts';
import { describeStoppedRun } from '../domain/problems/unfinished-run.ts';
import type { ClusterState } from './cluster.ts';
import { selectStartingNodes } from './findings.ts';
import { describeLinkLoss, selectLinkLoss, silenceText } from './link-loss.ts';
import { selectProblems } from './problems.ts';
import { countReadyApps, findHealthyDataAge, listUnreadyApps } from './ready-counts.ts';
import { memoize, memoizeStable, selectClusterDataAge, selectNodes } from './selectors.ts';

/** Null while the link works. Otherwise it comes before any page's own answer, because that rests on old data. */
export const selectLinkAnswer = memoizeStable((state: ClusterState): Answer | null => {
  const loss = selectLinkLoss(state);
  if (!loss) return null;
  const link = state.jump?.state;
  const answer = { mood: 'failure', text: describeLinkLoss(loss) } as const;
  if (!link || link.kind === 'up')
    return { ...answer, text: silenceText, ...(loss.age !== null && { aside: `data ${loss.age} old` }) };
  if (link.kind !== 'lost') return { ...answer, aside: 'reconnecting' };
  if (link.retryInSeconds !== null) return { ...answer, aside: `retrying in ${link.retryInSeconds} s` };
  return { ...answer, text: `${answer.text}: press ${keyLabel('refresh', 'r')} to log in` };
});

function findLimit(state: ClusterState): HealthyAnswerSources['limit'] {
  const error = getLoadError(state.kubernetesNodes);
  if (error && error.kind !== 'permission') return state.apps?.status === 'ok' ? 'no node list' : 'no kubernetes';
  const { ready, total } = countReadyApps(state);
  if (ready === total) return null;
  return ready === null ? 'apps unseen' : 'apps down';
}

const listRestartedApps = memoize((apps: AppRecord) => [...apps.values()].filter(hasRestarted));

function selectJustRestarted(state: ClusterState): readonly string[] {
  const apps = getCurrentApps(state);
  return (apps ? listRestartedApps(apps) : [])
    .filter((app) => hasJustRestarted(app, state.clock) && !isAppMuted(app, state))
    .map(({ key }) => parseWorkloadKey(key).name);
}

/** On the screen, a muted problem takes nothing down, and a muted application is no loss, whatever has caused it. */
export const selectShownProblems = memoizeStable((state: ClusterState): readonly ClusterProblem[] => {
  const apps = state.incidents?.mutes.length ? [...(getCurrentApps(state)?.values() ?? [])] : [];
  const muted = new Set(apps.filter((app) => isAppMuted(app, state)).map(({ key }) => getAppName(key)));
  return selectProblems(state).map((problem) => {
    const { takesDown, excuse } = problem;
    if (excuse === 'muted') return { ...problem, takesDown: { apps: [], data: [] } };
    return { ...problem, takesDown: { ...takesDown, apps: takesDown.apps.filter((name) => !muted.has(name)) } };
  });
});

/** Planned work must not hide an application that keeps failing. */
export const selectAppsAnswer = memoizeStable((state: ClusterState) =>
  answerForApps(listProblemApps(state).map(toAppPart)),
);

/** No endpoint can be reached, but the link is not lost yet, or has never worked. */
function answerForSilence({ accessFailure }: ClusterState): Answer | null {
  const isSilent = accessFailure?.kind === 'timeout' || accessFailure?.kind === 'no-route';
  return isSilent && !isComputerBusy(accessFailure) ? { mood: 'failure', text: silenceText } : null;
}

/** The round's result follows the nodes by a few seconds, in which one may have returned, booted or joined. */
function selectFullCheck({ round, nodes }: ClusterState): FullCheck | null {
  return round && findFullCheckTime(selectNodes(nodes), round.nodeChecks) !== null ? round.fullCheck : null;
}

/** Row 2 of the live view. It keeps its identity while its words stay the same. */
export const selectClusterAnswer = memoizeStable(
  (state: ClusterState): Answer =>
    selectLinkAnswer(state) ??
    answerForSilence(state) ??
    answerForCluster({
      problems: selectShownProblems(state),
      limit: findLimit(state),
      unready: listUnreadyApps(state).map(({ key }) => parseWorkloadKey(key).name),
      restarted: selectJustRestarted(state),
      age: selectClusterDataAge(state) ?? findHealthyDataAge(state),
      stoppedRun: describeStoppedRun(state.unfinishedRun),
      fullCheck: selectFullCheck(state),
      starting: selectStartingNodes(state),
      roles: state.roles,
      isConfirming: Boolean(state.round?.suspected.size),
      nodeCount: state.nodes.ids.length,
      now: state.clock,
    }),
);

/** Says why a key finds no problem to act on. The screen may show a doubt or a muted problem, which this must not deny. */
export function explainNothingToDo(state: ClusterState, verb: 'repair' | 'mute'): string {
  if (state.round?.suspected.size) return 'this problem is not confirmed yet; try again in a few seconds';
  if (selectClusterAnswer(state).mood !== 'healthy')
    return `nothing to ${verb} yet; ${keyLabel('health', 'h')} shows what the doctor knows`;
  return selectShownProblems(state).length > 0 ? 'every known problem is muted' : `nothing to ${verb}`;
}
