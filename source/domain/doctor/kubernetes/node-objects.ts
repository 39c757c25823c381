import { listPressures } from '../../apps/pressure.ts';
import { minuteMs } from '../../base/duration.ts';
import type { Loaded } from '../../base/loaded.ts';
import { getLastList } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import {
  isOtherMachine,
  isSameKubernetesNode,
  type KubernetesMachine,
} from '../../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive } from '../../cluster/nodes/node.ts';
import { findingNames, findingRulesByName } from '../../cluster/status/finding-kinds.ts';
import { findUnnoticedSilence } from '../../cluster/status/silent-kubelet.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, Findings } from '../finding.ts';
import { explainFullMemory } from '../machine/largest-users.ts';
import { admitNoCure } from '../remedies/error-cures.ts';

const remediesByCondition: Readonly<Record<string, string>> = {
  DiskPressure: 'The kubelet evicts pods until space is free. The disks tab shows what fills the disk.',
  MemoryPressure: 'The kubelet evicts pods until memory is free. Set memory limits for the largest pods.',
  PIDPressure: 'Find the pod that starts too many processes in the processes tab.',
  NetworkUnavailable: 'Check the CNI pod on this node, and the routes of the cloud controller if there is one.',
};

function describePressure(object: KubernetesMachine | undefined, type: string): Pick<DoctorFinding, 'topic'> {
  const pressure = object && listPressures(object).find((candidate) => candidate.type === type);
  return pressure ? { topic: { kind: 'pressure', pressure } } : {};
}

/** A node can be Ready and still evict or refuse pods. */
export const findNodeConditionProblems = ({ node, object, getReading }: DiagnosedNode): Findings =>
  (isUnresponsive(node) ? [] : (object?.problems ?? [])).map(({ type, message, since }) => ({
    name: 'node-condition',
    key: `node-condition:${type}`,
    node: node.address,
    text: `Kubernetes reports ${type}`,
    ...(remediesByCondition[type] ? { next: remediesByCondition[type] } : admitNoCure()),
    opens: { tab: type === 'DiskPressure' ? 'disks' : 'overview' },
    evidenceLogs: [{ kind: 'service', name: 'kubelet' }],
    since,
    ...describePressure(object, type),
    causedBy: findingNames.filter((name) => findingRulesByName[name].nodeCondition === type),
    evidence: message === '' ? [] : [{ label: type, text: message }],
    ...(type === 'MemoryPressure' && explainFullMemory(getLastList(getReading('processes')))),
  }));

/** Uses the key under which Talos' own NotReady is reported, so it stays one problem if the machine confirms it. */
export function findSilentKubelets(
  machines: Loaded<readonly KubernetesMachine[]>,
  diagnosedNodes: readonly DiagnosedNode[],
): Findings {
  return diagnosedNodes.map(({ node }): Findings => {
    const since = findUnnoticedSilence(node, machines);
    if (since === null) return null;
    return {
      name: 'kubernetes',
      key: 'kubernetes',
      node: node.address,
      text: withDetails('not ready in Kubernetes', 'its kubelet has stopped reporting'),
      // If the machine has died, its own finding replaces this one within seconds.
      next: 'Check the machine’s links and routes, and that it reaches the API server.',
      opens: { log: 'kubelet' },
      since,
    };
  });
}

/** Finds NotReady Nodes that cannot have a row of their own, e.g. because they have no address. */
export function findLostNodes(
  machines: readonly KubernetesMachine[],
  diagnosedNodes: readonly DiagnosedNode[],
  now: number,
): Findings {
  // With `--nodes`, the other machines are left out on purpose.
  if (diagnosedNodes.some(({ node }) => node.sources.includes('configuration'))) return [];
  return machines
    .filter(({ ready, changedAt }) => !ready && now - (changedAt ?? now) > 10 * minuteMs)
    .filter(
      (machine) =>
        !diagnosedNodes.some(
          ({ node }) => isSameKubernetesNode(node, machine) && !isOtherMachine(node, machine, machines),
        ),
    )
    .map(({ name, changedAt = null }) => ({
      name: 'lost-node',
      key: `lost-node:${name}`,
      text: `the Node ${name} is not Ready, and Talos does not list its machine`,
      next: 'Check the machine’s power, console and network. If you removed the machine on purpose, delete the Node.',
      since: changedAt,
    }));
}
