import { type Advise, lookWithTalosTui } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import type { Placement } from '../forecast/placement.ts';
import { isUpcomingDrainTaint, templateHashLabel, upcomingDrainTaint } from '../kubernetes/drain-marks.ts';

export interface ReleasedPod {
  /** "NAMESPACE/NAME" */
  readonly name: string;
  /** Its Deployment's key, because journals store this. */
  readonly workload: string;
  readonly hash: string;
}

export interface TemporaryChanges {
  readonly pods: readonly ReleasedPod[];
  /** The Kubernetes names of the nodes with the taint. */
  readonly nodes: readonly string[];
}

export const noTemporaryChanges: TemporaryChanges = { pods: [], nodes: [] };

export const hasTemporaryChanges = (changes: TemporaryChanges | undefined): changes is TemporaryChanges =>
  changes !== undefined && changes.pods.length + changes.nodes.length > 0;

export const withoutChanges = (all: TemporaryChanges, some: Partial<TemporaryChanges>): TemporaryChanges => ({
  pods: all.pods.filter(({ name }) => !some.pods?.some((pod) => pod.name === name)),
  nodes: all.nodes.filter((name) => !some.nodes?.includes(name)),
});

export function withChanges(all: TemporaryChanges, some: Partial<TemporaryChanges>): TemporaryChanges {
  const { pods, nodes } = withoutChanges(all, some);
  return { pods: [...pods, ...(some.pods ?? [])], nodes: [...nodes, ...(some.nodes ?? [])] };
}

/** What the cluster shows, whoever has left it. */
export const findTemporaryChanges = (placement: Placement | undefined): TemporaryChanges => ({
  pods: (placement?.pods ?? []).flatMap(({ name, workload, releasedHash, isTerminating }) =>
    releasedHash && !isTerminating ? { name, workload: workload.key, hash: releasedHash } : [],
  ),
  nodes: (placement?.nodes ?? []).flatMap(({ name, taints }) => (taints.some(isUpcomingDrainTaint) ? name : [])),
});

export const listReleasedPods = (placement: Placement | undefined, node: string): readonly ReleasedPod[] =>
  findTemporaryChanges({ nodes: [], pods: placement?.pods.filter((pod) => pod.node === node) ?? [] }).pods;

/** For any command that touches the node. */
export const describeReleasedPods = (pods: readonly string[], advise: Advise): readonly string[] =>
  pods.length === 0
    ? []
    : [
        `an interrupted drain has left ${formatNameList(pods)} on this node, where no rollout or scaling reaches ${pods.length === 1 ? 'it' : 'them'}; to clean up, see: ${advise(lookWithTalosTui('doctor'))}`,
      ];

/** Its ReplicaSet takes it back, and deletes the successor if that is not ready. */
export function formatRestoreCommand({ name, hash }: Pick<ReleasedPod, 'name' | 'hash'>, advise: Advise): string {
  const [namespace = '', pod = ''] = name.split('/');
  return advise({ action: 'label pod', namespace, name: pod, label: `${templateHashLabel}=${hash}` });
}

export const formatUntaintCommand = (nodes: readonly string[], advise: Advise): string =>
  advise({ action: 'untaint', names: nodes, taints: [upcomingDrainTaint.key] });

/** One sentence for each pod and one for the nodes, with the command that undoes it. */
export const describeTemporaryChanges = ({ pods, nodes }: TemporaryChanges, advise: Advise): readonly string[] => [
  ...pods.map(
    (pod) => `pod ${pod.name} runs beside its replacement; to keep only one: ${formatRestoreCommand(pod, advise)}`,
  ),
  ...(nodes.length > 0
    ? [
        `new pods avoid ${formatNameList(nodes)} because of a taint; to remove it: ${formatUntaintCommand(nodes, advise)}`,
      ]
    : []),
];
