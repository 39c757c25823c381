import type { Application, AppPod, AppRecord, VolumeClaim } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import { withDetails } from '../../base/sentence.ts';
import { isUpAndRunning, toStepNode } from '../../cluster/nodes/node.ts';
import { outOfServiceTaint } from '../../kubernetes/drain-marks.ts';
import { getAppName, isOfKind } from '../../kubernetes/workload.ts';
import { type DiagnosedNode, seemsPoweredOff } from '../diagnosed-node.ts';
import type { FindingDraft } from '../finding.ts';
import { splitPodId } from '../pods/app-facts.ts';

interface PodSources {
  readonly apps?: AppRecord | null;
  readonly claims?: readonly VolumeClaim[];
}

/** The classes of local-path, OpenEBS and TopoLVM. Their data is on the node. */
const localClassPattern = /local|host-?path|lvm/i;

const listClasses = (pod: AppPod, claims: readonly VolumeClaim[]): readonly (string | undefined)[] =>
  (pod.claims ?? []).map(
    (name) => claims.find(({ id }) => id === `${splitPodId(pod).namespace}/${name}`)?.storageClass,
  );

/** Kubernetes keeps a pod's name and its volumes until the pod's kubelet says that it has stopped. */
function needsTaintToMove({ key }: Application, pod: AppPod, claims: readonly VolumeClaim[]): boolean {
  const classes = listClasses(pod, claims);
  const isHeld = isOfKind(key, 'StatefulSet') || (classes.length > 0 && !isOfKind(key, 'DaemonSet'));
  return isHeld && classes.every((name) => name !== undefined && !localClassPattern.test(name));
}

function describeMarkedNode(name: string, apps: PodSources['apps']): string {
  const left = [...(apps?.values() ?? [])].filter(
    ({ key, pods }) =>
      !isOfKind(key, 'DaemonSet') && pods.some((pod) => pod.node === name && !pod.isStatic && !pod.isLeaving),
  );
  if (left.length === 0) return 'The node is marked out of service. Repair the machine, or replace it.';
  const names = formatNameList(left.map(({ key }) => getAppName(key)));
  return `The node is marked out of service, but still has pods of ${names}. A pod that tolerates the taint moves only if you delete it. Then repair the machine, or replace it.`;
}

/** Advises the taint for a silent machine whose pods could run elsewhere, but never will without it. */
export function adviseOutOfService(
  diagnosed: DiagnosedNode,
  { apps, claims = [] }: PodSources,
): Pick<FindingDraft, 'next' | 'steps'> | null {
  const { node, object } = diagnosed;
  if (!object || !seemsPoweredOff(diagnosed)) return null;
  if (object.taints?.includes(outOfServiceTaint.key)) return { next: describeMarkedNode(object.name, apps) };
  const stuck = [...(apps?.values() ?? [])].filter((app) =>
    app.pods.some((pod) => pod.node === object.name && needsTaintToMove(app, pod, claims)),
  );
  if (stuck.length === 0) return null;
  const names = formatNameList(stuck.map(({ key }) => getAppName(key)));
  return {
    next: `Check the power and the console. Kubernetes will not move ${names} by itself. If the machine is off and stays off, mark it out of service.`,
    steps: [{ action: 'out of service', node: toStepNode(node) }],
  };
}

/** Kubernetes never removes the taint. */
export function findReturnedNode({ node, object, isObjectStale }: DiagnosedNode): FindingDraft | null {
  if (!object?.taints?.includes(outOfServiceTaint.key) || isObjectStale || !isUpAndRunning(node)) return null;
  return {
    name: 'taint',
    key: 'out-of-service',
    node: node.address,
    command: 'kubectl get nodes',
    text: withDetails('takes no pods', 'it is back, but still marked out of service'),
    next: 'Put the node back in service, once it is repaired.',
    steps: [{ action: 'in service', node: toStepNode(node) }],
    causedBy: [],
  };
}
