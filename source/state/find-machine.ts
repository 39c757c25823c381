import * as z from 'zod';
import { toCanonicalHost } from '../domain/base/address.ts';
import type { ReadingName, ReadingValues } from '../domain/base/freshness.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import { createAddressLookup, findStableAddresses } from '../domain/cluster/inventory/other-addresses.ts';
import { findFallbackEndpoints } from '../domain/cluster/inventory/own-endpoint.ts';
import { explainMachineMismatch, getNodeIdentity, type TargetMachine } from '../domain/cluster/nodes/machine.ts';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import type { PlannedCommand } from '../domain/preflight/plan.ts';
import type { TalosClient } from '../talosctl/client.ts';
import { selectMemberLists, selectNodes } from './selectors.ts';
import type { ClusterStore } from './store.ts';

// A machine is its node id (`get identity`), not its address. Before every change the id is read where the command
// will go, at the check and again after the confirmation (`state/find-machine.ts`); if another machine answers,
// nothing is run. The command itself is aimed at an address that only this machine has (`domain/cluster/inventory/other-addresses.ts`),
// and not sent through a virtual IP. A machine that does not respond, or is listed by a virtual IP, is looked for at
// its other addresses (`state/reader/address-finder.ts`). A run keeps the addresses of its plan; its handlers use those
// that the machines have now (`domain/run/plan-run.ts`).

export interface VerifyMachineOptions {
  readonly cluster: ClusterStore;
  readonly feed: { note(fact: 'identity', values: ReadonlyMap<string, string>): void };
  readonly client: Pick<TalosClient, 'read'>;
}

type TargetProblem = { readonly problem: string; readonly isTimeout?: true };
type CommandTarget = Pick<PlannedCommand, 'endpoint' | 'node'>;

const callTimeoutMs = 10_000;
/** This timeout is short because the endpoint may not be reachable from here. */
const endpointProbeTimeoutMs = 3000;

/**
 * Checks which machine responds at a command's endpoint and address, because virtual IPs move and addresses are
 * reassigned. Returns its node ID, or a problem if it is another machine or does not identify itself.
 */
export async function verifyMachineIdentity(
  { cluster, feed, client }: VerifyMachineOptions,
  { endpoint, node }: CommandTarget,
  intended: TargetMachine,
  signal: AbortSignal,
): Promise<{ readonly identity: string } | TargetProblem> {
  const { values, errors } = await client.read('identity', [node], {
    endpoint,
    timeoutMs: callTimeoutMs,
    priority: 'guard',
    signal,
  });
  const identity = values.get(node);
  if (identity === undefined) {
    const reason = errors.get(node)?.message ?? 'no response';
    return {
      problem: `cannot check that ${node} is ${intended.name}: ${reason}`,
      ...(errors.get(node)?.kind === 'timeout' && { isTimeout: true }),
    };
  }
  const problem = explainMachineMismatch(node, intended, identity, selectNodes(cluster.getState().nodes));
  // From now on, the live view shows the machine that responded.
  feed.note('identity', values);
  return problem === null ? { identity } : { problem };
}

/** Returns the first endpoint through which the node responds now, or null if there is none. */
async function findReachableEndpoint(
  { client }: VerifyMachineOptions,
  endpoints: readonly string[],
  node: string,
  signal: AbortSignal,
): Promise<string | null> {
  const tries = endpoints.map(async (endpoint) => {
    const via = { endpoint, timeoutMs: endpointProbeTimeoutMs, signal };
    return (await client.read('identity', [node], via)).values.has(node) ? endpoint : null;
  });
  return (await Promise.all(tries)).find((endpoint) => endpoint !== null) ?? null;
}

/** `get nodeips` lists the addresses that the kubelet may use. */
const nodeIpSpecSchema = z.object({ addresses: z.array(z.string()) });

/**
 * Returns the addresses that stay with this machine (see `findStableAddresses`), or why they are unknown.
 * @param isShared - whether other machines also have this address.
 */
async function readStableAddresses(
  { client, cluster }: VerifyMachineOptions,
  { endpoint, node }: CommandTarget,
  isShared: boolean,
  signal: AbortSignal,
): Promise<readonly string[] | TargetProblem> {
  const via = { endpoint, timeoutMs: callTimeoutMs, signal };
  const read = <K extends ReadingName>(reading: K, args: readonly string[]) =>
    client.read({ reading, args }, [node], via);
  const { values, errors } = await read('addresses', []);
  if (!values.has(node)) {
    return { problem: `cannot read the addresses of ${node}: ${errors.get(node)?.message ?? 'no response'}` };
  }
  // The list is ignored if the address is shared, because a virtual IP with a subnet looks like the machine's own.
  const listed = isShared ? [] : (values.get(node) ?? []);
  const version = cluster.getState().nodes.byId[node]?.facts.version;
  const platform = (version && getLastValue(version)?.platform) ?? null;
  const stable = findStableAddresses(toCanonicalHost(node), listed, [], platform);
  if (stable.length > 0) return stable;
  const nodeIps = (await read('derived', ['nodeips'])).values.get(node) as ReadingValues['derived'] | null | undefined;
  const kubeletIps = (nodeIps ?? []).flatMap(({ spec }) => nodeIpSpecSchema.safeParse(spec).data?.addresses ?? []);
  return findStableAddresses(toCanonicalHost(node), listed, kubeletIps, platform);
}

type VerifiedTarget = { readonly target: CommandTarget; readonly identity: string };

/**
 * Finds an address at which the responding machine stays reachable for the whole command.
 * @param isShared - whether other machines also have this address.
 */
async function findStableTarget(
  options: VerifyMachineOptions,
  target: CommandTarget,
  isShared: boolean,
  intended: TargetMachine,
  signal: AbortSignal,
): Promise<VerifiedTarget | TargetProblem> {
  const verified = await verifyMachineIdentity(options, target, intended, signal);
  if ('problem' in verified) return verified;
  const stable = await readStableAddresses(options, target, isShared, signal);
  if ('problem' in stable) return stable;
  for (const node of stable) {
    if (node === toCanonicalHost(target.node)) {
      if (isShared) continue;
      return { target, identity: verified.identity };
    }
    const there = { endpoint: target.endpoint, node };
    // A virtual IP may have moved since the first request.
    const same = await verifyMachineIdentity(options, there, { ...intended, identity: verified.identity }, signal);
    if (!('problem' in same)) return { target: there, identity: same.identity };
  }
  return {
    problem: `${target.node} may move to another machine at any time, and ${intended.name} has no known address of its own; find one with talosctl get addresses, and use it: -n ADDRESS`,
  };
}

/**
 * Retargets a command at an address that only this machine has, through a fixed endpoint. A virtual IP could move
 * during the command, and talosctl would continue on another machine. The machine must confirm its identity, as
 * the cluster's lists may be missing or stale. Returns the command and node ID, or a problem.
 */
export async function resolveTarget<Command extends CommandTarget>(
  options: VerifyMachineOptions,
  command: Command,
  intended: TargetMachine,
  signal: AbortSignal,
): Promise<{ readonly command: Command; readonly identity: string } | TargetProblem> {
  const state = options.cluster.getState();
  const nodes = selectNodes(state.nodes);
  const lists = selectMemberLists(state);
  const getAddresses = createAddressLookup(nodes, lists);
  const isIntended = (row: NodeRecord): boolean =>
    intended.identity === null || getNodeIdentity(row) === null || getNodeIdentity(row) === intended.identity;
  const row = nodes.find(
    (record) => toCanonicalHost(record.address) === toCanonicalHost(command.node) && isIntended(record),
  );
  const own = row ? getAddresses(row).own : command.node;
  const node = own ?? command.node;
  const others = findFallbackEndpoints(command.endpoint, node, { nodes, lists, addressesOf: getAddresses });
  const endpoint = (await findReachableEndpoint(options, others, node, signal)) ?? command.endpoint;
  const aim = await findStableTarget(options, { endpoint, node }, own === null, intended, signal);
  if (!('problem' in aim)) return { command: { ...command, ...aim.target }, identity: aim.identity };
  if (node === command.node) return aim;
  // Falls back to the address that the user knows, which may lead to another machine by now.
  const isShared = row !== undefined && getAddresses(row).isVirtual;
  const there = await findStableTarget(options, command, isShared, intended, signal);
  return 'problem' in there ? there : { command: { ...command, ...there.target }, identity: there.identity };
}
