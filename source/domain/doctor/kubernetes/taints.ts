import { minuteMs } from '../../base/duration.ts';
import { withDetails } from '../../base/sentence.ts';
import { type KubernetesMachine, startupTaintPattern } from '../../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive } from '../../cluster/nodes/node.ts';
import { listSchedulerReasons } from '../../kubernetes/scheduler.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import { type DiagnosedNode, hasJustBooted } from '../diagnosed-node.ts';
import { type DoctorFinding, type FindingDraft, withRemedy } from '../finding.ts';
import { listLackingDevices } from './unoffered-devices.ts';

const cloudTaint = 'node.cloudprovider.kubernetes.io/uninitialized';

/** These come with the node's role, its conditions, a cordon or its removal by an autoscaler. */
const expectedTaintPattern =
  /^node-role\.kubernetes\.io\/(?:control-plane|master)$|^node\.kubernetes\.io\/|^ToBeDeletedByClusterAutoscaler$|^karpenter\.sh\/disrupt/;
const maxSetupMs = 10 * minuteMs;

/** With any other reason, such as a selector or a volume, a pod may not fit without the taint either. */
const lackOfRoomPattern = /untolerated taint|Insufficient |Too many pods|were unschedulable/;

export function isKeptOff(message: string, { taints = [], devices = [] }: KubernetesMachine): boolean {
  const reasons = listSchedulerReasons(message);
  const tainted = reasons.filter((reason) => reason.includes('untolerated taint'));
  return (
    // Newer schedulers do not name the taint.
    tainted.some((taintText) => !taintText.includes('{') || taints.some((key) => taintText.includes(`{${key}:`))) &&
    reasons.every((reason) => lackOfRoomPattern.test(reason)) &&
    listLackingDevices(message).every((device) => devices.includes(device))
  );
}

/** Kubernetes sets these itself. */
const notReadyTaints = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];

export const waitsForUnreadyNode = (message: string, machines: readonly KubernetesMachine[]): boolean =>
  machines.some((machine) => !machine.ready && isKeptOff(message, { ...machine, taints: notReadyTaints }));

function describeStartupTaint(taint: string): Pick<FindingDraft, 'text' | 'next' | 'causedBy'> {
  return taint === cloudTaint
    ? {
        text: withDetails('takes no pods', `the cloud controller has not removed the taint ${taint}`),
        next: `Check that a cloud controller runs, and that the provider has a server with the name of this node. If you use none, turn off ${nameSetting('cloudProvider')} and remove the taint.`,
        causedBy: ['two-nodes'],
      }
    : {
        text: withDetails('takes no pods', `it still has the taint ${taint}`),
        next: 'The agent that the taint names removes it once it is ready. Check that its pod runs on this node.',
        causedBy: ['network-pod', 'cni'],
      };
}

/**
 * Reports a taint that should be gone by now, or one that keeps a node empty while pods wait for room.
 * @param waiting - the scheduler's messages about the pods that wait
 */
export function findBlockingTaint(
  diagnosed: DiagnosedNode,
  waiting: readonly string[],
  isEmpty: boolean,
): FindingDraft | null {
  const { node, now, object } = diagnosed;
  if (!object?.ready || isUnresponsive(node) || hasJustBooted(diagnosed)) return null;
  const { name, taints = [], changedAt } = object;
  const common = { name: 'taint', key: `taint:${name}`, node: node.address, command: 'kubectl get nodes' } as const;
  const startup = taints.find((candidate) => startupTaintPattern.test(candidate));
  if (startup) return now - (changedAt ?? now) > maxSetupMs ? { ...common, ...describeStartupTaint(startup) } : null;
  const [taint] = taints;
  if (!taint || !isEmpty || taints.some((candidate) => expectedTaintPattern.test(candidate))) return null;
  if (!waiting.some((message) => isKeptOff(message, object))) return null;
  return {
    ...common,
    text: withDetails('runs no application, although pods wait', `it has the taint ${taints.join(' and ')}`),
    next: 'If the waiting pods may run on this node, give them a toleration, or remove the taint, also from the machine config. Otherwise make room on the other nodes.',
    steps: [{ action: 'untaint', names: [name], taints }],
    causedBy: [],
  };
}

/** A cloud controller looks for a new Node's server by name, so it is the new name that must go. */
export const withEarlierNameRemedy = (finding: DoctorFinding, nodes: readonly DiagnosedNode[]): DoctorFinding =>
  finding.name === 'two-nodes' &&
  nodes.some(({ node, object }) => node.address === finding.node && object?.taints?.includes(cloudTaint))
    ? withRemedy(finding, {
        next: 'Give the node its earlier host name again, because the cloud controller finds its server by that name. In a HostnameConfig, set auto: off or the name itself. Then delete the new Node.',
      })
    : finding;
