import * as z from 'zod';
import { hostOf } from '../domain/address.ts';
import { lastValue } from '../domain/loaded.ts';
import { identityOf, type Machine, whyAnotherMachine } from '../domain/machine.ts';
import type { NodeRecord } from '../domain/node.ts';
import { addressBook, keptAddresses } from '../domain/other-addresses.ts';
import { endpointsInstead } from '../domain/own-endpoint.ts';
import type { PlannedCommand } from '../domain/preflight/plan.ts';
import type { Client } from '../talosctl/client.ts';
import type { PartName, PartValue } from '../talosctl/tabs/parts.ts';
import { listsOf } from './address-finder.ts';
import type { Feed } from './feed.ts';
import { selectNodes } from './selectors.ts';
import type { ClusterStore } from './store.ts';

export interface FindMachineOptions {
  readonly cluster: ClusterStore;
  readonly feed: Pick<Feed, 'note'>;
  readonly client: Pick<Client, 'readFact' | 'readPart'>;
}

type Problem = { readonly problem: string };
type Target = Pick<PlannedCommand, 'endpoint' | 'node'>;

const callMs = 10_000;
/** For an endpoint that may not be reachable from here. */
const tryMs = 3000;

/**
 * Asks who answers where a command would go: through the same endpoint, at the same address. A virtual IP moves from
 * machine to machine, and a machine may have been given the address of another.
 *
 * @returns its node id; or why nothing may be changed there: it is not the machine that is meant, or does not say.
 */
export async function findMachine(
  { cluster, feed, client }: FindMachineOptions,
  { endpoint, node }: Target,
  meant: Machine,
  signal: AbortSignal,
): Promise<{ readonly identity: string } | Problem> {
  const { values, errors } = await client.readFact('identity', [node], {
    endpoint,
    timeoutMs: callMs,
    signal,
  });
  const identity = values.get(node);
  if (identity === undefined) {
    const why = errors.get(node)?.message ?? 'no response';
    return { problem: `cannot check that ${node} is ${meant.name}: ${why}` };
  }
  const problem = whyAnotherMachine(node, meant, identity, selectNodes(cluster.getState().nodes));
  // The live view shows the machine that answers from now on.
  feed.note('identity', values);
  return problem === null ? { identity } : { problem };
}

/** The first of these endpoints that reaches the node now; null if none does. */
async function firstReaching(
  { client }: FindMachineOptions,
  endpoints: readonly string[],
  node: string,
  signal: AbortSignal,
): Promise<string | null> {
  const tries = endpoints.map(async (endpoint) => {
    const via = { endpoint, timeoutMs: tryMs, signal };
    return (await client.readFact('identity', [node], via)).values.has(node) ? endpoint : null;
  });
  return (await Promise.all(tries)).find((endpoint) => endpoint !== null) ?? null;
}

/** `get nodeips`: what the kubelet may use. */
const kubeletAddresses = z.object({ addresses: z.array(z.string()) });

/**
 * The addresses that the machine at this one keeps (`keptAddresses`); or why they are unknown.
 *
 * @param isShared - other machines have this address, too
 */
async function readKept(
  { client, cluster }: FindMachineOptions,
  { endpoint, node }: Target,
  isShared: boolean,
  signal: AbortSignal,
): Promise<readonly string[] | Problem> {
  const via = { endpoint, timeoutMs: callMs, signal };
  const read = (part: PartName, words: readonly string[]) => client.readPart({ part, words }, [node], via);
  const { values, errors } = await read('addresses', []);
  if (!values.has(node)) {
    return { problem: `cannot read the addresses of ${node}: ${errors.get(node)?.message ?? 'no response'}` };
  }
  // Some virtual IPs have a network, like an address of the machine.
  const listed = isShared ? [] : ((values.get(node) as PartValue<'addresses'> | null) ?? []);
  const version = cluster.getState().nodes.byId[node]?.facts.version;
  const platform = (version && lastValue(version)?.platform) ?? null;
  const kept = keptAddresses(hostOf(node), listed, [], platform);
  if (kept.length > 0) return kept;
  const told = (await read('derived', ['nodeips'])).values.get(node) as PartValue<'derived'> | null | undefined;
  const ofKubelet = (told ?? []).flatMap(({ spec }) => kubeletAddresses.safeParse(spec).data?.addresses ?? []);
  return keptAddresses(hostOf(node), listed, ofKubelet, platform);
}

type Aim = { readonly target: Target; readonly identity: string };

/**
 * Where the machine that responds here can be reached for as long as a command takes.
 *
 * @param isShared - other machines have this address, too
 */
async function steadyTarget(
  options: FindMachineOptions,
  target: Target,
  isShared: boolean,
  meant: Machine,
  signal: AbortSignal,
): Promise<Aim | Problem> {
  const found = await findMachine(options, target, meant, signal);
  if ('problem' in found) return found;
  const kept = await readKept(options, target, isShared, signal);
  if ('problem' in kept) return kept;
  for (const node of kept) {
    if (node === hostOf(target.node)) {
      if (isShared) continue;
      return { target, identity: found.identity };
    }
    const there = { endpoint: target.endpoint, node };
    // A virtual IP may have moved since the first question.
    const same = await findMachine(options, there, { ...meant, identity: found.identity }, signal);
    if (!('problem' in same)) return { target: there, identity: same.identity };
  }
  return {
    problem: `${target.node} may move to another machine at any time, and ${meant.name} has no known address of its own; find one with talosctl get addresses, and use it: -n ADDRESS`,
  };
}

/**
 * Aims a command that changes a machine at an address that only this machine has, through an endpoint that stays
 * where it is: a virtual IP may move while the command runs, and talosctl would go on with the next machine. What the
 * cluster lists says where to look; the machine itself decides, as the lists may be missing or old.
 *
 * @returns the command to show and to run, with the node id that answers there; or why nothing may be changed.
 */
export async function aimCommand<Command extends Target>(
  options: FindMachineOptions,
  command: Command,
  meant: Machine,
  signal: AbortSignal,
): Promise<{ readonly command: Command; readonly identity: string } | Problem> {
  const state = options.cluster.getState();
  const [nodes, lists] = [selectNodes(state.nodes), listsOf(state)];
  const addressesOf = addressBook(nodes, lists);
  const isMeant = (row: NodeRecord): boolean =>
    meant.identity === null || identityOf(row) === null || identityOf(row) === meant.identity;
  const row = nodes.find((one) => hostOf(one.address) === hostOf(command.node) && isMeant(one));
  const own = row ? addressesOf(row).own : command.node;
  const node = own ?? command.node;
  const others = endpointsInstead(command.endpoint, node, { nodes, lists, addressesOf });
  const endpoint = (await firstReaching(options, others, node, signal)) ?? command.endpoint;
  const aim = await steadyTarget(options, { endpoint, node }, own === null, meant, signal);
  if (!('problem' in aim)) return { command: { ...command, ...aim.target }, identity: aim.identity };
  if (node === command.node) return aim;
  // The user knows it by the other address, which may lead to another machine by now.
  const isShared = row !== undefined && addressesOf(row).isVirtual;
  const there = await steadyTarget(options, command, isShared, meant, signal);
  return 'problem' in there ? there : { command: { ...command, ...there.target }, identity: there.identity };
}
