import { describeLostQuorum } from '../../domain/cluster/etcd/etcd-text.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { getHeadline } from '../../domain/problems/explain/answer.ts';
import {
  buildAccessExplanation,
  buildExplanation,
  type Explanation,
} from '../../domain/problems/explain/explanation.ts';
import { isAboutCluster } from '../../domain/problems/problems.ts';
import { type ShownAdvice, selectShownAdvice } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectShownProblems } from '../../state/cluster-answer.ts';
import { selectConnectionFailure, selectLinkLoss } from '../../state/link-loss.ts';
import { memoize, memoizeStable, selectEtcd, selectNodes, selectProblemApps } from '../../state/selectors.ts';
import type { ShownExplanation } from '../core/shown-explanation.ts';
import { describeOnlyPlannedOutages, type PlannedOutage } from './planned-outage.ts';

const stabilizeSources = memoizeStable((sources: Parameters<typeof buildExplanation>[0]) => sources);
const getRowTwo = memoizeStable(getHeadline);
const getExplanation = memoizeStable(buildExplanation);
const getAccessExplanation = memoizeStable((args: Parameters<typeof buildAccessExplanation>) =>
  buildAccessExplanation(...args),
);

const selectHosts = memoizeStable(
  (nodes: ClusterState['nodes']) => new Map(selectNodes(nodes).map((node) => [getKubernetesName(node), node.address])),
);

function selectUnguardedExplanation(
  state: ClusterState,
  selected: string | null,
  planned: readonly PlannedOutage[],
  isUserSelection = false,
): Explanation | null {
  const all = selectShownProblems(state);
  const [first] = all;
  if (!first) return null;
  const failure = selectConnectionFailure(state);
  // The only control plane may be the only endpoint.
  if (failure) return planned.length > 0 && !selectLinkLoss(state) ? null : getAccessExplanation([first, failure]);
  const isPlanned = describeOnlyPlannedOutages(state, planned) !== null;
  const problems = isPlanned
    ? all.filter((problem) => !isAboutCluster(problem) || problem.reasons.some(({ origin }) => origin === 'data'))
    : all;
  const etcd = selectEtcd(state);
  const { quorum } = etcd;
  const membersLeft = describeLostQuorum(etcd);
  return getExplanation(
    stabilizeSources({
      problems,
      selected,
      isUserSelection,
      hosts: selectHosts(state.nodes),
      apps: selectProblemApps(state),
      quorum,
      membersLeft,
      headline: getRowTwo(all),
    }),
  );
}

const withAdvice = memoizeStable(
  ({ explanation, advice }: { explanation: Explanation; advice: ShownAdvice }): ShownExplanation => ({
    ...explanation,
    advice,
  }),
);

const selectAdviceOn = memoize((state: ClusterState) =>
  memoize((explanation: Explanation) =>
    withAdvice({ explanation, advice: selectShownAdvice(state, explanation.problem.remedy?.steps) }),
  ),
);

export function selectExplanation(...args: Parameters<typeof selectUnguardedExplanation>): ShownExplanation | null {
  const explanation = selectUnguardedExplanation(...args);
  return explanation && selectAdviceOn(args[0])(explanation);
}
