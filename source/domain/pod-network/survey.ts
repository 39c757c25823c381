import { isOfKind } from '../kubernetes/workload.ts';
import { prefer, spread, withoutRepeats } from './choose-calls.ts';
import { mayBeLocal, type PodCall, type PodCallResult, type ProbedPod } from './types.ts';

/* A test without a baseline. Only a pod's twins on other nodes tell a broken path from a network policy. */

/** All names are those in Kubernetes. */
export interface SurveyScope {
  readonly pods: readonly ProbedPod[];
  /** The nodes to test. The pods of others serve only as twins. */
  readonly nodes: readonly string[];
  readonly controlPlanes: readonly string[];
  /** See `PodCall.from`. */
  readonly callers: readonly (string | null)[];
}

/** A call that was lost, and one that shows that it should have arrived. */
export interface ProvenLoss {
  readonly lost: PodCall;
  readonly reached: PodCall;
}

export interface NodeReach {
  readonly isReached: boolean;
  /** Empty unless no other node reaches its pods. */
  readonly lostIn: readonly ProvenLoss[];
  /** Empty unless its API server reaches no pod on another node. */
  readonly lostOut: readonly ProvenLoss[];
}

const maxNodes = { sample: 20, troubled: 10, crossChecked: 10 };
const maxPods = { first: 2, crossCheck: 5, fromCaller: 3 };

/** Returns the troubled nodes, and a sample that is spread evenly over all. */
export function chooseSurveyNodes(pods: readonly ProbedPod[], troubled: readonly string[]): readonly string[] {
  const all = [...new Set(pods.map(({ node }) => node))].sort();
  const sample = all.filter((_, index) => (index * maxNodes.sample) % all.length < maxNodes.sample);
  const more = all
    .filter((nodeName) => troubled.includes(nodeName) && !sample.includes(nodeName))
    .slice(0, maxNodes.troubled);
  return prefer([...sample, ...more], (nodeName) => troubled.includes(nodeName));
}

/** Takes one pod of each workload. Those with twins come first, and policies often spare kube-system. */
function choosePods({ pods }: SurveyScope, node: string, count: number): readonly ProbedPod[] {
  const elsewhere = new Set(pods.flatMap((pod) => (pod.node === node ? [] : pod.workload)));
  const own = new Map(pods.flatMap((pod) => (pod.node === node ? [[pod.workload, pod] as const] : [])));
  return prefer(
    [...own.values()],
    ({ workload }) => elsewhere.has(workload),
    ({ name }) => name.startsWith('kube-system/'),
    ({ workload }) => isOfKind(workload, 'DaemonSet'),
  ).slice(0, count);
}

const callFromAll = ({ callers }: SurveyScope, pods: readonly ProbedPod[]): readonly PodCall[] =>
  pods.flatMap((pod) => callers.flatMap((from) => (from === pod.node ? [] : { pod, from })));

export const chooseFirstCalls = (scope: SurveyScope): readonly PodCall[] =>
  callFromAll(
    scope,
    scope.nodes.flatMap((node) => choosePods(scope, node, maxPods.first)),
  );

/** Lists the calls that are known to have crossed the network. */
export const listCrossings = ({ controlPlanes }: SurveyScope, results: readonly PodCallResult[]) =>
  results.filter((call) => call.outcome === 'reached' && !mayBeLocal(call, controlPlanes));

/**
 * Chooses more pods of the nodes that were not reached, with their twins, and reachable pods for the API servers that
 * reached none. It is empty if there is nothing to find out, or nothing to compare with.
 */
export function chooseSurveyCrossChecks(scope: SurveyScope, results: readonly PodCallResult[]): readonly PodCall[] {
  const crossings = listCrossings(scope, results);
  const reached = new Set(crossings.map(({ pod }) => pod.node));
  const hasResponded = (node: string) => results.some((call) => call.pod.node === node && call.outcome === 'reached');
  const own = scope.nodes
    .filter((node) => !hasResponded(node) && scope.callers.some((from) => from !== node))
    .slice(0, maxNodes.crossChecked)
    .flatMap((node) => choosePods(scope, node, maxPods.crossCheck));
  const twins = own.flatMap(({ workload, node }) =>
    prefer(
      scope.pods.filter((pod) => pod.workload === workload && pod.node !== node),
      (pod) => reached.has(pod.node),
    ).slice(0, 2),
  );
  const reachable = spread([...new Set(crossings.map(({ pod }) => pod))], ({ workload }) => workload);
  const callReachable = (from: string | null, count: number): readonly PodCall[] =>
    reachable
      .filter(({ node }) => node !== from)
      .slice(0, count)
      .map((pod) => ({ pod, from }));
  const calls = [
    ...callFromAll(scope, [...own, ...twins]),
    ...scope.callers.flatMap((from) =>
      crossings.some((call) => call.from === from) ? [] : callReachable(from, maxPods.fromCaller),
    ),
  ];
  if (crossings.length === 0 || calls.length === 0) return [];
  // A pod that responds ends the wait for hidden ones early.
  return withoutRepeats([...calls, ...scope.callers.flatMap((from) => callReachable(from, 1))]);
}

/** The pods of other owners often differ in a label, such as a role, by which a policy may hide only one of them. */
const hasEqualPods = (workload: string): boolean => isOfKind(workload, 'Deployment', 'DaemonSet');

export function judgeSurvey(scope: SurveyScope, results: readonly PodCallResult[]): ReadonlyMap<string, NodeReach> {
  const crossings = listCrossings(scope, results);
  const losses = results.filter(({ outcome }) => outcome === 'lost');
  const prove = (calls: readonly PodCall[], isProof: (lost: PodCall, reached: PodCall) => boolean) =>
    calls.flatMap((lost) => {
      const reached = crossings.find((call) => isProof(lost, call));
      return reached ? { lost, reached } : [];
    });
  function findLostIn(node: string): readonly ProvenLoss[] {
    if (results.some(({ pod, outcome }) => pod.node === node && outcome === 'reached')) return [];
    const proven = prove(
      losses.filter(({ pod }) => pod.node === node),
      (lost, { pod, from }) => from === lost.from && pod.workload === lost.pod.workload,
    );
    const workloads = [...new Set(proven.map(({ lost }) => lost.pod.workload))];
    return workloads.length > 1 || workloads.some(hasEqualPods) ? proven : [];
  }
  function findLostOut(node: string): readonly ProvenLoss[] {
    if (crossings.some(({ from }) => from === node)) return [];
    return prove(
      losses.filter(({ from }) => from === node),
      (lost, { pod }) => pod.name === lost.pod.name,
    );
  }
  const nodes = new Set([...scope.nodes, ...scope.callers.filter((caller) => caller !== null)]);
  return new Map(
    [...nodes].map((node) => [
      node,
      {
        isReached: crossings.some(({ pod }) => pod.node === node),
        lostIn: findLostIn(node),
        lostOut: findLostOut(node),
      },
    ]),
  );
}

export const hasLoss = ({ lostIn, lostOut }: NodeReach): boolean => lostIn.length + lostOut.length > 0;
