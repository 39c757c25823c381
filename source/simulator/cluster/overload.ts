import { findNodeState, findRespondingEndpoint, getTargetNodes, type TalosctlCall, withCurrentWorld } from '../call.ts';
import type { RebootAction } from './actions.ts';
import { drawHealthTimeouts, getHealthRound, healthCheckPeriodMs, listHealthTimeouts } from './health-timeouts.ts';
import type { Scenario } from './scenario.ts';
import { overloadedPodStartupMs } from './world.ts';

// The fault `overloaded`. Its figures come from Talos 1.13.3 on three emulated machines that shared two cores.

/** A call to three nodes takes this long if nothing else runs. A `get` first lists every resource definition. */
const callDurationsMs = new Map([
  ['containers', 5000],
  ['dmesg', 1000],
  ['etcd members', 1200],
  ['etcd status', 2000],
  ['get', 2000],
  ['health', 8000],
  ['image list', 4200],
  ['logs', 400],
  ['mounts', 900],
  ['version', 900],
]);
const otherCallMs = 300;

/** The shares of a processor that work takes. The etcd leader failed as many health checks as the endpoint. */
const loads = { endpointOrLeader: 0.45, node: 0.1, ownWork: 0.4 } as const;

export const overloadedPullMs = 300_000;
export const overloadedInstallerLineMs = 4500;
export const overloadedRebootDelaysMs = { away: 66_000, booting: 170_000, running: 290_000 } as const;

/** The keys are addresses. */
type Demand = ReadonlyMap<string, number>;

/** What each cluster is working on. `--demo` handles all reads in one process. */
const demandsByCluster = new WeakMap<Scenario, Set<Demand>>();
const sliceMs = 200;

/** A machine that is still failing, or has only just recovered, starts no new failure. */
function recordHealthTimeouts(call: TalosctlCall, address: string, at: number, load: number): void {
  const isNear = listHealthTimeouts(call.readActionLog().actions).some(
    (action) =>
      action.node === address &&
      at > action.at - 2.5 * healthCheckPeriodMs &&
      at < action.at + action.lasts + healthCheckPeriodMs / 2,
  );
  if (!isNear) for (const action of drawHealthTimeouts(address, at, load)) call.record(action);
}

function runHealthChecks(call: TalosctlCall, address: string, load: number): void {
  const { world } = withCurrentWorld(call);
  const state = findNodeState(world, address);
  if (state?.has('overloaded') && !state.booting && !state.rebooting && !state.goingDown)
    recordHealthTimeouts(call, address, world.now, load);
}

/** Returns false on a signal. Only work that `canLag` takes longer on a busy machine. */
async function occupyMachines(
  call: TalosctlCall,
  demand: Demand,
  durationMs: number,
  canLag: boolean,
): Promise<boolean> {
  const demands = demandsByCluster.get(call.world.scenario) ?? new Set();
  demandsByCluster.set(call.world.scenario, demands.add(demand));
  const addresses = [...demand.keys()];
  const getLoad = (address: string) => [...demands].reduce((sum, demand) => sum + (demand.get(address) ?? 0), 0);
  try {
    for (let leftMs = durationMs; leftMs > 0;) {
      const before = call.readActionLog().now;
      if (!(await call.pause(sliceMs))) return false;
      leftMs -= sliceMs / (canLag ? Math.max(1, ...addresses.map(getLoad)) : 1);
      const { now } = call.readActionLog();
      for (const address of addresses)
        if (getHealthRound(address, now) !== getHealthRound(address, before))
          runHealthChecks(call, address, getLoad(address));
    }
    return true;
  } finally {
    demands.delete(demand);
  }
}

/** Returns the load that a call puts on those of its endpoint and its nodes that are overloaded. */
export function getCallDemand(call: TalosctlCall): Demand {
  const { world } = call;
  const endpoint = world.faults.some(({ name }) => name === 'overloaded') ? findRespondingEndpoint(call) : null;
  if (endpoint === null) return new Map();
  return new Map(
    [...getTargetNodes(call), endpoint].flatMap((name) => {
      const state = findNodeState(world, name);
      if (!state?.has('overloaded') || state.reachability !== 'answers') return [];
      const isCentral =
        name === endpoint || (world.etcd.leader !== null && state.node.etcdMemberId === world.etcd.leader);
      return [[state.node.address, isCentral ? loads.endpointOrLeader : loads.node]];
    }),
  );
}

/**
 * Waits until the machines have handled the call. A stream costs only its start.
 * @returns the call with the world that it reads, or null on a signal
 */
export async function waitForProcessors(call: TalosctlCall, demand: Demand): Promise<TalosctlCall | null> {
  const [command = '', subcommand] = call.line.args;
  const forThreeMs = callDurationsMs.get(`${command} ${subcommand}`) ?? callDurationsMs.get(command) ?? otherCallMs;
  // A call to one node took about 70 % of that.
  const forNodesMs = forThreeMs * 0.15 * Math.min(3, getTargetNodes(call).length);
  // A `get` asks one node after another, so its answer has aged when it ends.
  const ageMs = command === 'get' && !call.line.watch ? forNodesMs : 0;
  if (!(await occupyMachines(call, demand, forThreeMs * 0.55 + forNodesMs - ageMs, true))) return null;
  const answered = withCurrentWorld(call);
  return (await occupyMachines(call, demand, ageMs, true)) ? answered : null;
}

/** Keeps a machine busy with a pull or an installation. Returns false on a signal. */
export const keepMachineBusy = (call: TalosctlCall, address: string, durationMs: number): Promise<boolean> =>
  occupyMachines(call, new Map([[address, loads.ownWork]]), durationMs * call.world.scenario.pace, false);

/** A machine that starts its pods has no time to spare, whether or not anybody calls it. */
export function recordBootTimeouts(call: TalosctlCall, { at, node, running }: RebootAction): void {
  const durationMs = overloadedPodStartupMs * call.world.scenario.pace;
  for (let afterMs = healthCheckPeriodMs; afterMs < durationMs; afterMs += healthCheckPeriodMs)
    recordHealthTimeouts(call, node, at + running + afterMs, 1);
}
