import { getLastValue, loadingState } from '../../../domain/base/loaded.ts';
import { getKubernetesVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import { isServiceDown } from '../../../domain/cluster/status/health.ts';
import type { RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { compareVersions } from '../../../domain/talos/versions.ts';
import { getConfiguredImage, type KubernetesUpgrade, withoutTagVariant } from '../../../domain/upgrade-k8s/images.ts';
import { type ControlPlaneStatus, findKubernetesStepBlockers } from '../../../domain/upgrade-k8s/step-blockers.ts';
import { parseConfigDocuments } from '../../../talosctl/parse/configuration-documents.ts';
import { selectAdvise } from '../../advice.ts';
import type { HandlerOptions, StatusReporter } from '../effect-handlers.ts';
import { pullBeforeFirstWorker, pullKubernetesImage } from './kubernetes-images.ts';

/** Reports an unhealthy kubelet, which could not start anything new. An unknown state does not block. */
function findKubeletBlockers(
  { cluster }: HandlerOptions,
  { address, name }: RunPlanNode,
  { part, to }: KubernetesUpgrade,
): readonly string[] {
  const record = cluster.getState().nodes.byId[address];
  const running = record && getKubernetesVersion(record);
  // Going back to an older kubelet patch is allowed, because that is how a bad one is repaired.
  if (part === 'kubelet' && running && compareVersions(withoutTagVariant(running), to) > 0) return [];
  const services = getLastValue(record?.facts.services ?? loadingState);
  const isUnhealthy = services?.some((service) => service.id === 'kubelet' && isServiceDown(service)) === true;
  const remedy = `end this run, and restart it first: ${selectAdvise(cluster.getState())({ action: 'restart', node: { address, name }, service: 'kubelet' })}`;
  return isUnhealthy ? [`the kubelet of ${name} is not healthy: ${remedy}`] : [];
}

/** Returns what blocks the next image change: other unhealthy API servers, an unhealthy kubelet or a failed pull. */
export async function findImageUpgradeBlockers(
  options: HandlerOptions,
  upgrade: KubernetesUpgrade | undefined,
  {
    state,
    node,
    all,
  }: { readonly state: RunState; readonly node: RunPlanNode; readonly all: readonly ControlPlaneStatus[] },
  report: StatusReporter,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { configurations } = options;
  const { address, name } = node;
  const part = upgrade?.part;
  if (!part) return [];
  const blockers = [...findKubeletBlockers(options, node, upgrade), ...findKubernetesStepBlockers(upgrade, all, node)];
  if (blockers.length > 0) return blockers;
  const read = parseConfigDocuments(configurations.textFor(address) ?? '');
  const image = 'documents' in read ? getConfiguredImage(read.documents, part) : null;
  if (image === null) return [`the new image of ${part} is unknown`];
  // The kubelet may have removed the unused image since the run's preparation.
  report(`pulling ${image} on ${name}`);
  const problem = await pullKubernetesImage(options, node, part, image, signal);
  return problem === null ? pullBeforeFirstWorker(options, state, report, signal) : [problem];
}
