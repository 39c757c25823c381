import type { ActionCommandOutcome, ActionRequest } from '../../domain/actions/types.ts';
import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import type { FailureKind } from '../../domain/base/failure.ts';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import { buildCordonPatch } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { type PodSelector, selectEachPodOnce } from '../../domain/forecast/drain-order.ts';
import type { OperatorHeldPod } from '../../domain/preflight/drain-waits.ts';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import { abortableDelay } from '../pause.ts';
import { fetchKubeconfigOrThrow, isRetryUseless } from './call-kubernetes.ts';
import type { ActionDependencies } from './options.ts';
import { replacePodsFirst } from './start-first.ts';
import { createMemoryRecord, TemporaryChangeKeeper } from './temporary-changes.ts';

type KubernetesNodeList = KubernetesReport['nodes'];

/** After these failures, it is unknown whether the change was made. */
const inconclusiveFailureKinds: readonly FailureKind[] = ['timeout', 'unavailable', 'cancelled'];

export const isNodeObjectAction = ({ kind }: ActionRequest): boolean =>
  ['delete node', 'cordon', 'drain', 'uncordon'].includes(kind);

export async function readNodeObjects(
  options: ActionDependencies,
  signal: AbortSignal,
  read: ActionDependencies['listNodes'] = options.listNodes,
): Promise<{ readonly nodes: KubernetesNodeList } | { readonly problem: string }> {
  const { limits } = options;
  try {
    const kubeconfig = await fetchKubeconfigOrThrow(options, signal);
    return { nodes: await read(kubeconfig, { signal, timeoutMs: limits.kubernetes }) };
  } catch (error) {
    return { problem: asAppErrorOrRethrow(error).message };
  }
}

/** Changes a Node object through the Kubernetes API, with an audit entry before and after. */
async function changeNodeObject(
  options: ActionDependencies,
  entry: { readonly node: string | null; readonly what: readonly string[] },
  change: (kubeconfig: string, limits: ApiCallLimits) => Promise<void>,
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const { note, limits } = options;
  try {
    const kubeconfig = await fetchKubeconfigOrThrow(options, signal);
    note({ ...entry, outcome: 'begun' });
    const failure = await change(kubeconfig, { signal, timeoutMs: limits.kubernetes }).then(
      () => null,
      asAppErrorOrRethrow,
    );
    try {
      note({ ...entry, outcome: failure?.message ?? 'done' });
    } catch {
      // The error is ignored, because the start is already logged and the cluster shows the result.
    }
    if (failure === null) return { kind: 'taken' };
    return { kind: inconclusiveFailureKinds.includes(failure.kind) ? 'lost' : 'refused', text: failure.message };
  } catch (error) {
    return { kind: 'refused', text: asAppErrorOrRethrow(error).message };
  }
}

export function deleteNodeObject(
  options: ActionDependencies,
  { name }: { readonly name: string; readonly permit: ChangePermit },
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const entry = { node: null, what: ['DELETE', `/api/v1/nodes/${name}`] };
  return changeNodeObject(options, entry, (kubeconfig, until) => options.deleteNode(kubeconfig, name, until), signal);
}

interface NodeObjectRef {
  readonly name: string;
  readonly address: string | null;
}

export function setNodeObjectCordon(
  options: ActionDependencies,
  { name, address }: NodeObjectRef,
  isCordoned: boolean,
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const what = ['PATCH', `/api/v1/nodes/${name}`, JSON.stringify(buildCordonPatch(isCordoned))];
  return changeNodeObject(
    options,
    { node: address, what },
    (kubeconfig, until) => options.setCordon(kubeconfig, name, isCordoned, until),
    signal,
  );
}

const refused = (text: string): ActionCommandOutcome => ({ kind: 'refused', text });

const maxListedPods = 3;

type RemainingPods = Awaited<ReturnType<ActionDependencies['evictPods']>>;

/** Returns text such as "2 pods left: default/web-1, default/db-0", followed by any reason for the delay. */
function describeRemainingPods(remaining: RemainingPods, released: readonly OperatorHeldPod[] = []): string {
  const held = remaining.filter(({ refusal }) => refusal !== null);
  const refused = held.find(({ pod }) => !released.some((one) => one.pod === pod));
  const awaited = released.find(({ pod }) => held.some((one) => one.pod === pod));
  const names = joinFirst(
    remaining.map(({ pod }) => pod),
    maxListedPods,
  );
  const refusalText = refused ? `; ${refused.pod} cannot be evicted: ${refused.refusal}` : '';
  const waitText = awaited ? `; waiting for ${awaited.operator} to allow the eviction of ${awaited.pod}` : '';
  return `${pluralize(remaining.length, 'pod')} left: ${names}${refusalText || waitText}`;
}

export async function cordonAndDrainNode(
  options: ActionDependencies,
  node: DrainTarget,
  report: (text: string) => void,
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const cordoned = await setNodeObjectCordon(options, node, true, signal);
  if (cordoned.kind !== 'taken') return cordoned;
  const changes = new TemporaryChangeKeeper(options, createMemoryRecord(), node.address);
  const problem = await replacePodsFirst(options, { ...node, changes, notify: report, warn: report, signal });
  const end = problem === null ? await evictUntilEmpty(options, node, report, signal) : refused(problem);
  return end.kind === 'taken' ? end : { ...end, text: `${end.text}; ${node.name} stays cordoned` };
}

interface DrainTarget extends NodeObjectRef {
  readonly permit: ChangePermit;
  /** The default is every pod that is on the node at the start. */
  readonly select?: PodSelector;
  /** An operator holds these pods at first, so their eviction is expected to be refused until it releases them. */
  readonly released?: readonly OperatorHeldPod[];
}

/** Evicts the pods of a cordoned node until none is left. Each eviction is logged before it is sent. */
export async function evictUntilEmpty(
  options: Pick<ActionDependencies, 'survey' | 'cluster' | 'evictPods' | 'note' | 'limits' | 'now'>,
  node: DrainTarget,
  report: (text: string) => void,
  signal: AbortSignal,
): Promise<ActionCommandOutcome> {
  const { note, limits, now } = options;
  const limit = limits.command.drain;
  const until = now() + limit;
  const { select = selectEachPodOnce() } = node;
  const evicted = new Set<string>();
  const auditEviction = (path: string): void => {
    if (!evicted.has(path)) note({ node: node.address, what: ['POST', path], outcome: 'begun' });
    evicted.add(path);
  };
  let kubeconfig: string | null = null;
  while (node.permit.findRival() === null) {
    let text: string;
    try {
      kubeconfig ??= await fetchKubeconfigOrThrow(options, signal);
      const round = { signal, timeoutMs: limits.kubernetes };
      const remaining = await options.evictPods(kubeconfig, node.name, round, auditEviction, select);
      if (remaining.length === 0) return { kind: 'taken' };
      // After the deadline, the text gives the API server's refusal instead of "waiting for" an operator.
      text = describeRemainingPods(remaining, now() < until ? node.released : []);
    } catch (error) {
      const failure = asAppErrorOrRethrow(error);
      if (isRetryUseless(failure)) return refused(`not drained: ${failure.message}`);
      text = failure.message;
    }
    if (now() >= until || signal.aborted) return refused(`not drained after ${formatDuration(limit)}: ${text}`);
    report(text);
    await abortableDelay(limits.evict, signal);
  }
  return refused(`not drained: ${node.permit.findRival()}`);
}
