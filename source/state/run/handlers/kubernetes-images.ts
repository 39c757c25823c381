import pLimit from 'p-limit';
import { pluralize } from '../../../domain/base/count-text.ts';
import { minuteMs } from '../../../domain/base/duration.ts';
import { getKubernetesVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import { getPersistedDocuments } from '../../../domain/drift/node-drift.ts';
import { getKubeUpgrade, getTaskAt } from '../../../domain/run/machine/transitions.ts';
import type { RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { planImageChanges, withUpgradeRemedy } from '../../../domain/upgrade-k8s/images.ts';
import type { KubernetesPart } from '../../../domain/upgrade-k8s/pods.ts';
import { readCurrentConfigs } from '../../apply/current-config.ts';
import type { HandlerOptions, StatusReporter } from '../effect-handlers.ts';
import { abortedMessage } from './read.ts';

const imagePullTimeoutMs = 15 * minuteMs;

/** The nodes usually share one link to the registry. */
const maxPullingNodes = 3;

/** Returns why the pull has failed, or null. Talos runs the kubelet itself, and the other parts as pods. */
export async function pullKubernetesImage(
  { client, feed }: HandlerOptions,
  { address, name }: RunPlanNode,
  part: KubernetesPart,
  image: string,
  signal: AbortSignal,
): Promise<string | null> {
  const namespace = part === 'kubelet' ? 'system' : 'cri';
  const pulled = await feed.readFromNodes([address], (_, via) => client.pullImage(address, image, via, namespace), {
    signal,
    timeoutMs: imagePullTimeoutMs,
  });
  if (pulled.values.has(address)) return null;
  return withUpgradeRemedy(`${name} cannot pull ${image}: ${pulled.errors.get(address)?.message ?? 'no response'}`);
}

interface ImageStep {
  readonly node: RunPlanNode;
  readonly part: KubernetesPart;
  readonly to: string;
}

const listRemainingImageSteps = ({ plan, nodes }: RunState): readonly ImageStep[] =>
  plan.nodes.flatMap((node, index) => {
    const upgrade = getKubeUpgrade(getTaskAt(plan, index));
    const state = nodes[index]?.state;
    return upgrade?.part && state !== 'done' && state !== 'skipped' ? { node, part: upgrade.part, to: upgrade.to } : [];
  });

/** The node's configuration has the registry and the variant of each image. Returns the first failure, or null. */
async function pullOnNode(
  options: HandlerOptions,
  address: string,
  steps: readonly ImageStep[],
  signal: AbortSignal,
): Promise<string | null> {
  const { client, feed, cluster } = options;
  const config = (await readCurrentConfigs({ client, channel: feed }, [address], signal)).get(address);
  const documents = config && 'kept' in config ? getPersistedDocuments(config) : null;
  const unreadReason = config && 'reason' in config ? config.reason : 'its configuration cannot be read';
  const record = cluster.getState().nodes.byId[address];
  for (const { node, part, to } of steps) {
    if (!documents) return `${node.name}: ${unreadReason}`;
    const changes = planImageChanges(documents, node.role, { part, to }, record && getKubernetesVersion(record));
    if ('reason' in changes) return `${node.name}: ${changes.reason}`;
    const image = changes[0]?.value;
    if (typeof image !== 'string') continue;
    const problem = await pullKubernetesImage(options, node, part, image, signal);
    if (problem !== null) return problem;
  }
  return null;
}

/** Pulls the images of all remaining steps of a Kubernetes upgrade. After a failure, no other node begins. */
export async function pullKubernetesImages(
  options: HandlerOptions,
  state: RunState,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const stepsByNode = Map.groupBy(listRemainingImageSteps(state), ({ node }) => node.address);
  const limit = pLimit(maxPullingNodes);
  let hasFailed = false;
  let doneCount = 0;
  const reportProgress = () => report(`images pulled on ${doneCount} of ${pluralize(stepsByNode.size, 'node')}`);
  async function pull(address: string, steps: readonly ImageStep[]): Promise<string | null> {
    if (hasFailed || signal.aborted) return null;
    reportProgress();
    const problem = await pullOnNode(options, address, steps, signal);
    if (problem === null) doneCount += 1;
    else hasFailed = true;
    reportProgress();
    return problem;
  }
  const problems = await Promise.all([...stepsByNode].map(([address, steps]) => limit(pull, address, steps)));
  return signal.aborted ? [abortedMessage] : problems.filter((problem) => problem !== null);
}

/** A run of workers alone has no preparation, so the check before its first step pulls for all of them. */
export async function pullBeforeFirstWorker(
  options: HandlerOptions,
  state: RunState,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const hasOnlyWorkers = state.plan.nodes.every(({ role }) => role === 'worker');
  const hasBegun = state.nodes.some(({ starts }) => starts > 0);
  return hasOnlyWorkers && !hasBegun ? pullKubernetesImages(options, state, report, signal) : [];
}
