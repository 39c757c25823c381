import { pluralize } from '../base/count-text.ts';
import { getLastValue, type Loaded, loadingState, mapLoaded } from '../base/loaded.ts';
import type { KubernetesNode } from '../cluster/nodes/node.ts';
import { toBasicDiagnosedNode } from '../doctor/diagnosed-node.ts';
import { checkKubernetesNode } from '../doctor/kubernetes/kubernetes.ts';
import { markStaleIfSilent, type NodeLabel } from './answers.ts';
import { hasOtherOpenNode } from './disruptions.ts';
import { warnAbout } from './finding.ts';
import type { NodePlan, PlanInput } from './plan.ts';
import type { Finding, KubernetesReport } from './survey.ts';

export function getKubernetesNodeFact({ nodes }: PlanInput, address: string): Loaded<KubernetesNode | null> {
  const node = nodes.find((candidate) => candidate.address === address);
  return node ? markStaleIfSilent(node, node.facts.kubernetes) : loadingState;
}

/** Talos may fail to see a Node that Kubernetes has. So if it reports none, only Kubernetes can say that there is none. */
export function getRegistration(input: PlanInput, node: NodeLabel): Loaded<object | null> {
  const own = getKubernetesNodeFact(input, node.address);
  if (own.status !== 'ok' || own.value !== null) return own;
  return mapLoaded(
    input.survey.cluster.kubernetes,
    ({ nodes }) => nodes.find(({ name }) => name === node.name) ?? null,
  );
}

/** Falls back to the node's display name if its Kubernetes name is unknown. */
export function getKubernetesNodeName(input: PlanInput, node: NodeLabel): string {
  return getLastValue(getKubernetesNodeFact(input, node.address))?.name ?? node.name;
}

/** Uses both the doctor's findings and the Kubernetes API, which may report the condition earlier. */
export function filterNodesWithFinding<T extends Pick<NodePlan, 'address' | 'name'>>(
  nodes: readonly T[],
  what: 'kubernetes' | 'cordon',
  input: PlanInput,
): readonly T[] {
  const listed = getLastValue(input.survey.cluster.kubernetes)?.nodes ?? [];
  const isSo = ({ ready, cordoned }: (typeof listed)[number]) => (what === 'cordon' ? cordoned : !ready);
  const names = new Set(listed.filter(isSo).map(({ name }) => name));
  const found = input.nodes
    .flatMap((node) => checkKubernetesNode(toBasicDiagnosedNode(node, input.now)).findings)
    .filter(({ name }) => name === what);
  const addresses = new Set(found.map(({ node }) => node));
  return nodes.filter((node) => addresses.has(node.address) || names.has(getKubernetesNodeName(input, node)));
}

/** Warns if no other node takes pods at all. The forecast tells of single workloads. */
export function checkUnmovablePods(
  report: KubernetesReport,
  { name, address, kubernetes }: Readonly<Record<'name' | 'address' | 'kubernetes', string>>,
): readonly Finding[] {
  const stuck = hasOtherOpenNode(report, kubernetes) ? 0 : (report.evictable[kubernetes] ?? 0);
  if (stuck === 0) return [];
  const isAlone = report.nodes.length === 1;
  const reason = isAlone ? 'there is no other node' : 'every other node is cordoned or not Ready';
  const remedy = isAlone ? '' : '; if that matters, uncordon a node';
  return warnAbout(
    address,
    'no-other-node',
    `${pluralize(stuck, 'pod')} on ${name} cannot run elsewhere: ${reason}`,
    `${stuck === 1 ? 'it is' : 'they are'} down until ${name} is back${remedy}`,
  );
}
