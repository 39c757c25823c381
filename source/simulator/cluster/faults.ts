import { type ActiveFault, type Fault, type FaultName, faultsByName } from './fault-catalogue.ts';
import { findScenarioNode, type Scenario } from './scenario.ts';

/** Parses text such as `node-down:m1mac` or `half`. The node is checked later, against a scenario. */
export function parseFaultSpec(text: string): Fault | { readonly problem: string } {
  const [name = '', ...rest] = text.split(':');
  if (!Object.hasOwn(faultsByName, name)) return { problem: `unknown fault ${JSON.stringify(name)}` };
  if (rest.length > 0 && rest.join(':') === '') return { problem: `${text} names no node` };
  return { name: name as FaultName, node: rest.join(':') || null };
}

/** Resolves the fault's node to an address, or explains why the scenario cannot have this fault. */
export function resolveFault(scenario: Scenario, fault: Fault): ActiveFault | { readonly problem: string } {
  const { name } = fault;
  const { where } = faultsByName[name];
  if (fault.node === null) {
    return { name, node: where === 'node' ? getDefaultFaultNode(scenario) : null };
  }
  if (where === 'cluster') return { problem: `${name} breaks the whole cluster: it takes no node` };
  const node = findScenarioNode(scenario, fault.node);
  if (node) return { name, node: node.address };
  const names = scenario.bare?.map((machine) => machine.name) ?? scenario.nodes.map(({ hostname }) => hostname);
  const known = names.length > 10 ? `${names.length} others` : names.join(', ');
  return { problem: `the practice cluster has no node ${JSON.stringify(fault.node)}; it has ${known}` };
}

/** Returns the node for a fault that names none: the last bare machine awaiting a configuration, or the last node. */
function getDefaultFaultNode({ nodes, bare = [] }: Scenario): string | null {
  const waiting = bare.findLast(({ kind }) => kind === 'waiting')?.node;
  return (waiting ?? nodes.at(-1))?.address ?? null;
}

/** Maps each fault name to the affected addresses. A null entry stands for all nodes. */
type FaultIndex = ReadonlyMap<FaultName, ReadonlySet<string | null>>;

/** The index is cached because faults are looked up dozens of times per node, which adds up in a large cluster. */
const faultIndexCache = new WeakMap<readonly ActiveFault[], FaultIndex>();

function getFaultIndex(faults: readonly ActiveFault[]): FaultIndex {
  return faultIndexCache.getOrInsertComputed(faults, () => {
    const index = new Map<FaultName, Set<string | null>>();
    for (const { name, node } of faults) index.getOrInsertComputed(name, () => new Set()).add(node);
    return index;
  });
}

/** A fault applies to a node if it names that node or the whole cluster. */
export function isFaultActive(faults: readonly ActiveFault[], name: FaultName, address: string): boolean {
  const nodes = getFaultIndex(faults).get(name);
  return nodes !== undefined && (nodes.has(address) || nodes.has(null));
}

/**
 * Describes the result of connecting to a machine's apid. With `maintenance` the machine has a self-signed certificate,
 * and with `stranger` it has another cluster's.
 */
export type Reachability = 'answers' | 'no-route' | 'refused' | 'blackholed' | 'maintenance' | 'stranger';

export function getReachability(faults: readonly ActiveFault[], address: string): Reachability {
  if (isFaultActive(faults, 'node-blackholed', address)) return 'blackholed';
  if (isFaultActive(faults, 'node-down', address) || isFaultActive(faults, 'powered-off', address)) return 'no-route';
  if (isFaultActive(faults, 'node-refused', address)) return 'refused';
  if (isFaultActive(faults, 'other-cluster', address)) return 'stranger';
  return isFaultActive(faults, 'maintenance', address) ? 'maintenance' : 'answers';
}
