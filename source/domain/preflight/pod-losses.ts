import { formatNameList } from '../base/count-text.ts';
import type { PlacementPod } from '../forecast/placement.ts';
import { getAppName, isOfKind } from '../kubernetes/workload.ts';
import { makeWarning } from './finding.ts';
import type { Finding, KubernetesReport } from './survey.ts';
import { lossTopicPrefix } from './warning-keys.ts';

// A pod ends in a drain, and also without one: the kubelet terminates its pods as the node goes down. DaemonSet pods
// and static pods belong to their node, and are left out.

/** A topic has no node, so that a run does not ask again about an application that it has only moved. */
function warnOfLoss(topic: string, what: string, names: readonly string[], remedy: string): readonly Finding[] {
  if (names.length === 0) return [];
  const topics = names.map((name) => ({ id: `${lossTopicPrefix}${topic}/${name}`, nodes: [] }));
  return [
    { ...makeWarning(topics, `${what}: ${names.join(', ')}`, remedy), brief: `${what}: ${formatNameList(names)}` },
  ];
}

/** Most of these volumes hold only caches. A StatefulSet without a claim is the most likely to keep more. */
function rankScratchData({ hasOnlyScratchData, workload }: PlacementPod): number {
  if (!hasOnlyScratchData) return 2;
  return isOfKind(workload.key, 'StatefulSet') ? 0 : 1;
}

function warnOfScratchData({ placement }: KubernetesReport, nodes: ReadonlySet<string | null>): readonly Finding[] {
  const pods = (placement?.pods ?? [])
    .filter((pod) => pod.scratchVolumeTypes && nodes.has(pod.node) && !pod.isDaemon && !pod.isTerminating)
    .toSorted((a, b) => rankScratchData(a) - rankScratchData(b));
  const types = [...new Set(pods.flatMap((pod) => pod.scratchVolumeTypes ?? []))].toSorted();
  const apps = [...new Set(pods.map(({ workload }) => getAppName(workload.key)))];
  return warnOfLoss('data', `${types.join(' and ')} data is lost`, apps, 'if that matters, copy it first');
}

function warnOfBarePods({ unmanaged = [] }: KubernetesReport, nodes: ReadonlySet<string>): readonly Finding[] {
  const pods = unmanaged.filter(({ node }) => nodes.has(node)).map(({ pod }) => pod);
  return warnOfLoss('pod', 'without a controller, so gone for good', pods, 'create such a pod again afterwards');
}

/**
 * Names what ends for good with the pods of these nodes: one warning for each kind of loss, however many nodes there are.
 * @param nodes - their names in Kubernetes
 */
export function checkPodLosses(report: KubernetesReport | null, nodes: readonly string[]): readonly Finding[] {
  const names = new Set(nodes);
  return report ? [...warnOfScratchData(report, names), ...warnOfBarePods(report, names)] : [];
}

/** {@link checkPodLosses} for an action, whose warnings are texts. */
export const describePodLosses = (report: KubernetesReport | null, node: string): readonly string[] =>
  checkPodLosses(report, [node]).map(({ reason }) => reason);
