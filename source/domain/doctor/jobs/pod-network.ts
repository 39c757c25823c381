import type { AppPod } from '../../apps/types.ts';
import { joinFirst, pluralize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { toWorkloadKey } from '../../kubernetes/workload.ts';
import { hasLoss, type NodeReach, type ProvenLoss } from '../../pod-network/survey.ts';
import type { ProbedPod } from '../../pod-network/types.ts';
import { type DiagnosedNode, hasJustBooted } from '../diagnosed-node.ts';
import { createCheck, type DoctorCheck, type FindingDraft } from '../finding.ts';
import { admitNoCause } from '../remedies/error-cures.ts';

export const podNetworkCheckName = 'pod network';

const untestedReasons = {
  off: 'upgrade.testPodNetwork is off',
  'one node': 'there is only one node',
  'no pod list': 'the pods could not be listed',
  'no steady nodes': 'too few nodes have been Ready for some minutes',
  'no probes': 'no ready pod on another node has an HTTP probe',
  'not called': 'no API server called a pod; it may be slow, or deny pods/proxy',
  'no response': 'no pod responded from another node, perhaps because of a network policy',
} as const;

export type PodNetworkTest =
  | { readonly kind: 'pending' }
  | { readonly kind: 'untested'; readonly reason: keyof typeof untestedReasons }
  /** The key is the node's name in Kubernetes. */
  | { readonly kind: 'tested'; readonly nodes: ReadonlyMap<string, NodeReach> };

/** Whether other nodes reach a node's pods. */
export type PodReach = 'reachable' | 'unreachable' | 'not tested';

interface TestedCluster {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly podNetwork?: PodNetworkTest | undefined;
}

/** Routes and policies take a moment to follow a node or a pod that has become ready. */
const settleMs = 2 * minuteMs;

/** Returns the node's name in Kubernetes, or null if silence would say nothing about its network. */
export function getSteadyName(diagnosed: DiagnosedNode): string | null {
  const { node, now, object } = diagnosed;
  const status = getLastValue(node.facts.kubernetes);
  const isRunning = node.contact.state === 'answering' && getLastValue(node.facts.machineStatus)?.stage === 'running';
  const isReady = status?.ready && object?.ready !== false && now - (object?.changedAt ?? 0) >= settleMs;
  return isRunning && isReady && !hasJustBooted(diagnosed) ? status.name : null;
}

export const listSteadyPods = (
  pods: readonly AppPod[],
  nodes: ReadonlySet<string>,
  now: number,
): readonly ProbedPod[] =>
  pods.flatMap(({ id, workload, node, probe, problem, isLeaving, changedAt }) =>
    probe && problem === null && !isLeaving && nodes.has(node) && now - (changedAt ?? 0) >= settleMs
      ? { name: id, workload: workload ?? toWorkloadKey('Pod', id), node, probe }
      : [],
  );

/** A result no longer holds for a node that has gone down since. */
function getReach(diagnosed: DiagnosedNode, test: PodNetworkTest | undefined): NodeReach | undefined {
  return test?.kind === 'tested' ? test.nodes.get(getSteadyName(diagnosed) ?? '') : undefined;
}

/** The key is the node's address. */
export const mapPodReach = ({ diagnosedNodes, podNetwork }: TestedCluster): ReadonlyMap<string, PodReach> =>
  new Map(
    diagnosedNodes.map((diagnosed) => {
      const reach = getReach(diagnosed, podNetwork);
      return [
        diagnosed.node.address,
        reach?.isReached ? 'reachable' : reach?.lostIn.length ? 'unreachable' : 'not tested',
      ];
    }),
  );

function listCutOffNodes({ diagnosedNodes, podNetwork }: TestedCluster) {
  return diagnosedNodes.flatMap((own) => {
    const reach = getReach(own, podNetwork);
    return reach && hasLoss(reach) ? { own, reach } : [];
  });
}

const joinUnique = (names: readonly (string | null)[], max: number): string =>
  joinFirst([...new Set(names.map((name) => name ?? 'the cluster endpoint'))], max);

function describeLoss(losses: readonly ProvenLoss[]): NonNullable<FindingDraft['evidence']> {
  return (['lost', 'reached'] as const).map((side) => {
    const calls = losses.map((loss) => loss[side]);
    const pods = joinUnique(
      calls.map(({ pod }) => `${pod.name} on ${pod.node}`),
      1,
    );
    return {
      label: side === 'lost' ? 'no response' : 'reached',
      text: `${pods}, from ${joinUnique(
        calls.map(({ from }) => from),
        3,
      )}`,
    };
  });
}

function toFinding({ own, reach: { lostIn, lostOut } }: ReturnType<typeof listCutOffNodes>[number]): FindingDraft {
  const texts = [
    ...(lostIn.length > 0 ? ['other nodes cannot reach its pods'] : []),
    ...(lostOut.length > 0 ? ['it cannot reach the pods of other nodes'] : []),
  ];
  return {
    name: 'pods-unreachable',
    node: own.node.address,
    severity: 'bad',
    text: texts.join(', and '),
    ...admitNoCause('Check the node’s CNI pod, and that the network between the nodes passes the CNI’s traffic.'),
    opens: { tab: 'network' },
    evidence: describeLoss(lostIn.length > 0 ? lostIn : lostOut),
  };
}

/** There is no check if nobody runs the test, as in a plan. */
export function checkPodNetwork(cluster: TestedCluster): readonly DoctorCheck[] {
  const { podNetwork: test } = cluster;
  if (!test) return [];
  const check = (rest: Partial<DoctorCheck>) => [
    createCheck(podNetworkCheckName, '', listCutOffNodes(cluster).map(toFinding), rest),
  ];
  if (test.kind === 'pending') return check({ state: 'reading' });
  if (test.kind === 'untested') return check({ state: 'not read', summary: untestedReasons[test.reason] });
  const all = [...mapPodReach(cluster).values()];
  const count = (reach: PodReach): number => all.filter((otherReach) => otherReach === reach).length;
  if (count('not tested') === all.length)
    return check({ state: 'not read', summary: untestedReasons['no steady nodes'] });
  const rest = count('not tested') > 0 ? `; ${count('not tested')} not tested` : '';
  return check({ summary: `pods on ${count('reachable')} of ${pluralize(all.length, 'node')} are reachable${rest}` });
}
