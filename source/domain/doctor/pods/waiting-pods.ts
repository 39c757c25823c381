import type { Application, AppRecord } from '../../apps/types.ts';
import { getLastList, type Loaded } from '../../base/loaded.ts';
import type { KubernetesMachine } from '../../cluster/inventory/kubernetes-nodes.ts';
import { isProblemFinding } from '../../cluster/status/finding-kinds.ts';
import { isOfKind } from '../../kubernetes/workload.ts';
import type { PodWarning } from '../../tabs/pods.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { completeFindings, type DoctorFinding } from '../finding.ts';
import { noSchedulerKey } from '../kubernetes/missing-components.ts';
import { findBlockingTaint, isKeptOff, waitsForUnreadyNode, withEarlierNameRemedy } from '../kubernetes/taints.ts';
import {
  findUnofferedDevice,
  getDeviceKey,
  listLackingDevices,
  listUnofferedDevices,
} from '../kubernetes/unoffered-devices.ts';

interface PodSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly machines: Loaded<readonly KubernetesMachine[]>;
  readonly warnings: Loaded<readonly PodWarning[]>;
  /** All applications, if they are known. */
  readonly apps?: AppRecord | null;
}

/** The keys of the findings about a node that is not Ready. */
const unreadyNodeKeys = ['cni', 'kubernetes', 'contact'];

const listApps = ({ apps }: PodSources): readonly Application[] => [...(apps?.values() ?? [])];

/** Maps each pod that has no node to the scheduler's message, which is empty if no scheduler has seen the pod. */
function mapUnscheduledPods(sources: PodSources): ReadonlyMap<string, string> {
  const pods = listApps(sources)
    .flatMap((app) => app.pods)
    .filter(({ node }) => node === '');
  const refused = [...pods.flatMap((pod) => pod.warnings), ...getLastList(sources.warnings)].filter(
    ({ held }) => held?.state === 'Pending',
  );
  return new Map([
    ...pods.map(({ id }) => [id, ''] as const),
    ...refused.map(({ namespace, object, message }) => [object.replace('Pod', namespace), message] as const),
  ]);
}

/** Finds the taints and devices that keep pods waiting. Only pods that are a problem already count. */
function findObstacles(waiting: readonly string[], sources: PodSources) {
  const { diagnosedNodes, machines, apps } = sources;
  // A DaemonSet often tolerates every taint.
  const placed = listApps(sources)
    .filter(({ key }) => !isOfKind(key, 'DaemonSet'))
    .flatMap(({ pods }) => pods);
  const busy = apps && new Set(placed.filter(({ isStatic }) => !isStatic).map(({ node }) => node));
  const devices = listUnofferedDevices(waiting, getLastList(machines));
  return completeFindings(
    diagnosedNodes.map((diagnosed) => [
      findBlockingTaint(diagnosed, waiting, busy?.has(diagnosed.object?.name ?? '') === false),
      devices.map((resource) => findUnofferedDevice(resource, diagnosed)),
    ]),
  );
}

/** Adds what should be there for pods and is not, and lists the pods that wait for it as its effects. */
export function withPodObstacles(findings: readonly DoctorFinding[], sources: PodSources): readonly DoctorFinding[] {
  const { diagnosedNodes, machines } = sources;
  const unscheduled = mapUnscheduledPods(sources);
  const waiting = findings
    .filter(isProblemFinding)
    .flatMap(({ pods = [] }) => pods.flatMap((id) => unscheduled.get(id) ?? []));
  const all = [...findings, ...findObstacles(waiting, sources)];
  const keys = new Set(all.map(({ key }) => key));
  const tainted = getLastList(machines).filter(({ name }) => keys.has(`taint:${name}`));
  const hosts = new Map(listApps(sources).flatMap(({ pods }) => pods.map(({ id, node }) => [id, node] as const)));

  function findCauseKey(pod: string): string | undefined {
    const message = unscheduled.get(pod);
    const candidates =
      message === undefined
        ? // No kubelet runs the pods of a Node whose machine has another name now.
          [`two-nodes:${hosts.get(pod)}`]
        : [
            ...listLackingDevices(message).map(getDeviceKey),
            ...tainted.filter((machine) => isKeptOff(message, machine)).map(({ name }) => `taint:${name}`),
            ...(waitsForUnreadyNode(message, getLastList(machines)) ? unreadyNodeKeys : []),
            ...(message === '' ? [noSchedulerKey] : []),
          ];
    return candidates.find((key) => keys.has(key));
  }

  return all.map((finding) => {
    const [causeKey, ...others] = finding.pods?.map(findCauseKey) ?? [];
    const isExplained = causeKey !== undefined && !others.includes(undefined);
    return isExplained ? { ...finding, causeKey } : withEarlierNameRemedy(finding, diagnosedNodes);
  });
}
