import { toCanonicalHost } from '../../../domain/base/address.ts';
import { canInstallWithoutReboot } from '../../../domain/cluster/history/installations.ts';
import { getNodeRole, type MachineStatus } from '../../../domain/cluster/nodes/node.ts';
import { chooseEndpointForNode } from '../../../domain/preflight/endpoint.ts';
import type { PlanInput } from '../../../domain/preflight/plan.ts';
import { isDownAfterTask } from '../../../domain/run/kinds.ts';
import { getTaskAt } from '../../../domain/run/machine/transitions.ts';
import type { NodeObservation, RunPlanNode, RunState, StateBeforeStep } from '../../../domain/run/types.ts';
import { buildObservation, hasRebooted } from '../../../domain/run/verify/health.ts';
import { isNoResponseError, type NodeFailure, type Reading, type RequestOptions } from '../../../talosctl/reading.ts';
import { defaultCallTimeoutMs } from '../../call-limits.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { checkMemberRemoved } from './etcd-members.ts';
import { type FactsReading, readObservedFacts } from './observed-facts.ts';
import { getCurrentPlanInput } from './read.ts';

/** Short, because a rebooting node swallows requests and the next one follows soon. A slow node gets longer. */
const statusTimeoutMs = 5000;
/** Several endpoints are tried, because the first may be down, possibly along with the node itself. */
const maxEndpointAttempts = 3;

interface EndpointReading {
  readonly reading: Reading<MachineStatus>;
  readonly via: RequestOptions;
}

/** A control plane whose own calls hang may still forward the live view's calls to this node. */
const getForwardingEndpoint = (address: string, { nodes, endpoint }: PlanInput): string | null =>
  nodes.some((node) => node.address === address && node.contact.failures === 0) ? endpoint : null;

/**
 * Reads the machine status through a working endpoint, preferring another control plane to the node itself. Returns
 * null if no endpoint is up.
 */
async function readStatusViaAnyEndpoint(
  { client }: HandlerOptions,
  { address }: RunPlanNode,
  input: PlanInput,
  signal: AbortSignal,
): Promise<EndpointReading | null> {
  let { endpoints } = input;
  let fallback: EndpointReading | null = null;
  for (let tries = 0; tries < maxEndpointAttempts && !signal.aborted; tries += 1) {
    const endpoint =
      chooseEndpointForNode(address, { ...input, endpoints }).endpoint ??
      (tries === 0 ? getForwardingEndpoint(address, input) : null);
    if (endpoint === null) return fallback;
    const via = { endpoint, timeoutMs: statusTimeoutMs, priority: 'guard', signal } as const;
    const reading = await client.read('machineStatus', [address], via);
    if (reading.endpointFailure === null) return { reading, via };
    // If the endpoint may not be at fault, this result is used unless another endpoint works.
    if (!reading.endpointFailure.certain || reading.endpointFailure.kind === 'certificate-expired')
      fallback ??= { reading, via };
    endpoints = endpoints.filter((candidate) => candidate !== endpoint);
  }
  return fallback;
}

function explainSilence(
  { address }: RunPlanNode,
  { endpoint }: RequestOptions,
  { kind }: NodeFailure,
): Pick<NodeObservation, 'through' | 'isCertificateExpired'> {
  if (kind === 'certificate-expired') return { isCertificateExpired: true };
  return toCanonicalHost(endpoint) === toCanonicalHost(address) ? {} : { through: endpoint };
}

/** In maintenance mode, a machine has a certificate that nobody has signed. Only a reset's verdict needs that. */
const findLostIdentity = (
  before: StateBeforeStep | null,
  { kind }: NodeFailure,
): Pick<NodeObservation, 'hasLostIdentity'> =>
  before?.wipeMarks && kind === 'certificate' ? { hasLostIdentity: true } : {};

/** Any error that is left here has come from the node. */
const explainNoFacts = (error: NodeFailure | undefined): Pick<NodeObservation, 'isUnreadable'> =>
  error ? { isUnreadable: true } : {};

/** Once is enough, because the feed then retries the node itself. */
function reportNewSilence(
  { cluster, feed }: HandlerOptions,
  { nodes, at }: RunState,
  address: string,
  error: NodeFailure,
): void {
  const isNew = address === cluster.getState().runNode && nodes[at]?.observation?.answers !== false;
  if (isNew && isNoResponseError(error) && error.kind !== 'cancelled') feed.noteSilence(address, error);
}

export interface ObserverMemory {
  last?: FactsReading | undefined;
}

/**
 * Reads what a node that still runs its old version will boot. After a reboot, that shows whether Talos rolled back or
 * somebody chose the old entry once. Before one, it shows whether the installer has finished without talosctl.
 */
async function readBootState(
  { client }: HandlerOptions,
  { plan, nodes, at, step }: RunState,
  address: string,
  now: NodeObservation,
  via: RequestOptions,
): Promise<Pick<NodeObservation, 'defaultVersion' | 'isInstalling'>> {
  const { kind } = getTaskAt(plan, at);
  const { before, installed } = nodes[at] ?? {};
  if (before?.version !== now.version || (kind !== 'upgrade' && kind !== 'rollback')) return {};
  async function readDefault() {
    const defaultVersion = (await client.read('defaultVersion', [address], via)).values.get(address);
    return defaultVersion ? { defaultVersion } : {};
  }
  if (hasRebooted(before, now)) return readDefault();
  if (kind !== 'upgrade' || !step?.end || installed === 'yes' || !canInstallWithoutReboot(before.version)) return {};
  // The installer is read first, because the default is final only once that has exited.
  const isInstalling = (await client.read('isInstalling', [address], via)).values.get(address);
  return { ...(isInstalling !== undefined && { isInstalling }), ...(await readDefault()) };
}

/**
 * Observes a node once, and stores the results as if the live view had read them. A node that no endpoint reaches is
 * reported as not responding.
 * @param isWaiting - only the steady time is missing, and this observation will not end it
 */
export async function observeRunNode(
  options: HandlerOptions,
  run: RunState,
  node: RunPlanNode,
  memory: ObserverMemory,
  signal: AbortSignal,
  isWaiting = false,
): Promise<NodeObservation> {
  const { plan, nodes, at } = run;
  const { last } = memory;
  memory.last = undefined;
  const { feed, cluster } = options;
  const { address } = node;
  const before = nodes[at]?.before ?? null;
  const record = cluster.getState().nodes.byId[address];
  const isMember = (node.role ?? (record ? getNodeRole(record) : null)) !== 'worker';
  const silent = buildObservation({ member: isMember ? 'not known' : null });
  const first = await readStatusViaAnyEndpoint(options, node, getCurrentPlanInput(options, plan.choices), signal);
  const error = first?.reading.errors.get(address);
  if (first === null) return silent;
  const { via } = first;
  if (error && (isNoResponseError(error) || error.kind === 'certificate')) {
    reportNewSilence(options, run, address, error);
    // For a wiped machine, the other control planes report whether its etcd member has left.
    const isAwayForGood = isDownAfterTask(getTaskAt(plan, at));
    if (!isAwayForGood) feed.seek(address);
    const identity = findLostIdentity(before, error);
    if (!isMember || !isAwayForGood) return { ...silent, ...explainSilence(node, via, error), ...identity };
    return { ...buildObservation({ member: await checkMemberRemoved(options, node, before, via) }), ...identity };
  }
  feed.note('machineStatus', first.reading.values);
  const slowVia = { ...via, timeoutMs: defaultCallTimeoutMs, signal };
  const machineStatus = first.reading.values.get(address);
  const current = await readObservedFacts(options, { run, address, isMember, machineStatus, last, isWaiting }, slowVia);
  memory.last = signal.aborted ? undefined : current;
  const observation = buildObservation(current.facts);
  if (!observation.answers) return { ...observation, ...explainNoFacts(error) };
  return { ...observation, ...(await readBootState(options, run, address, observation, slowVia)) };
}
