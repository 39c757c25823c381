import { toCanonicalHost } from '../../../domain/address.ts';
import { type FactName, type FactValues, getNodeRole, type MachineStatus } from '../../../domain/node.ts';
import { chooseEndpointForNode } from '../../../domain/preflight/endpoint.ts';
import type { PlanInput } from '../../../domain/preflight/plan.ts';
import { buildObservation, hasRebooted } from '../../../domain/run/health.ts';
import { isDownAfterTask } from '../../../domain/run/kinds.ts';
import { getTaskAt } from '../../../domain/run/transitions.ts';
import type { NodeObservation, RunPlanNode, RunState, RunTask, StateBeforeStep } from '../../../domain/run/types.ts';
import type { Reading, RequestOptions } from '../../../talosctl/reading.ts';
import { isNoResponseError } from '../../contact-tracker.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { checkMemberRemoved, observeEtcdMember } from './etcd-members.ts';
import { getCurrentPlanInput } from './read.ts';

/** This is short because the next observation follows soon. */
const callTimeoutMs = 5000;
/** Several endpoints are tried, because the first may be down, possibly along with the node itself. */
const maxEndpointAttempts = 3;

interface EndpointReading {
  readonly reading: Reading<MachineStatus>;
  readonly via: RequestOptions;
}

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
    const { endpoint } = chooseEndpointForNode(address, { ...input, endpoints });
    if (endpoint === null) return fallback;
    const via = { endpoint, timeoutMs: callTimeoutMs, signal };
    const reading = await client.readFact('machineStatus', [address], via);
    if (reading.endpointFailure === null) return { reading, via };
    // If the node rather than the endpoint may have failed, this result is used unless another endpoint works.
    if (!reading.endpointFailure.certain) fallback ??= { reading, via };
    endpoints = endpoints.filter((one) => one !== endpoint);
  }
  return fallback;
}

const getProxyEndpoint = ({ address }: RunPlanNode, { endpoint }: RequestOptions): Pick<NodeObservation, 'through'> =>
  toCanonicalHost(endpoint) === toCanonicalHost(address) ? {} : { through: endpoint };

/** The digests are read only if the step applies a configuration. */
const readConfigDigests = async (
  { configurations }: HandlerOptions,
  before: StateBeforeStep | null,
  address: string,
  signal: AbortSignal,
) => before?.configuration && configurations.digests(address, before.configuration, signal);

/** Returns true if the node has rebooted into its previous version during an upgrade or rollback. */
const isBackOnOldVersion = ({ kind }: RunTask, before: StateBeforeStep | null, observation: NodeObservation): boolean =>
  (kind === 'upgrade' || kind === 'rollback') &&
  before?.version === observation.version &&
  hasRebooted(before, observation) === true;

/** The default boot entry shows whether Talos rolled back, or somebody chose the old entry for one boot. */
async function withDefaultVersion(
  observation: NodeObservation,
  task: RunTask,
  before: StateBeforeStep | null,
  read: () => Promise<string | null | undefined>,
): Promise<NodeObservation> {
  const defaultVersion = isBackOnOldVersion(task, before, observation) ? await read() : null;
  return defaultVersion ? { ...observation, defaultVersion } : observation;
}

/**
 * Observes a node once, and stores the results as if the live view had read them. A node that no endpoint reaches is
 * reported as not responding.
 */
export async function observeRunNode(
  options: HandlerOptions,
  { plan, nodes, at }: RunState,
  node: RunPlanNode,
  signal: AbortSignal,
): Promise<NodeObservation> {
  const { client, feed, cluster } = options;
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
    // For a wiped machine, the other control planes report whether its etcd member has left.
    const isAwayForGood = isDownAfterTask(getTaskAt(plan, at));
    if (!isAwayForGood) feed.seek(address);
    if (!isMember || !isAwayForGood) return { ...silent, ...getProxyEndpoint(node, via) };
    return buildObservation({ member: await checkMemberRemoved(options, node, before, via) });
  }
  const note = <K extends FactName>(fact: K, { values }: Reading<FactValues[K]>): FactValues[K] | undefined => {
    feed.note(fact, values);
    return values.get(address);
  };
  const read = async <K extends FactName>(fact: K): Promise<FactValues[K] | undefined> =>
    note(fact, await client.readFact(fact, [address], via));
  const [version, bootId, services, kubernetes, extensions, member, configuration] = await Promise.all([
    read('version'),
    client.readBootId(address, via).then(({ values }) => values.get(address)),
    read('services'),
    read('kubernetes'),
    read('extensions'),
    isMember ? observeEtcdMember(options, record ?? null, via) : null,
    readConfigDigests(options, before, address, signal),
  ]);
  const machineStatus = note('machineStatus', first.reading);
  const observation = buildObservation({
    machineStatus,
    version,
    bootId,
    services,
    kubernetes,
    extensions,
    member,
    configuration,
  });
  return withDefaultVersion(observation, getTaskAt(plan, at), before, async () =>
    (await client.readSurvey('defaultVersion', [address], via)).values.get(address),
  );
}
