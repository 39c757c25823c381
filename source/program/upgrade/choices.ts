import type { Settings } from '../../config/settings.ts';
import type { UpgradeTarget } from '../../domain/image-reference.ts';
import { type NodeRecord, nodeName } from '../../domain/node.ts';
import type { UpgradeChoices, UpgradeOrder } from '../../domain/preflight/plan.ts';
import { selectNodes } from '../../state/selectors.ts';
import { AppError } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type Engine, whenWhole } from '../engine.ts';
import { isCalled, nearestName, nodeNamesText, onlyNode } from '../node-names.ts';

function unknown(name: string, nodes: readonly NodeRecord[]): AppError {
  const meant = nearestName(name, nodes.map(nodeName));
  const message = `no node ${JSON.stringify(sanitizeLine(name))}; nodes: ${nodeNamesText(nodes)}`;
  return new AppError('configuration', message, meant === null ? null : `did you mean ${meant}?`);
}

/** Accepts a host name or an address. @throws AppError `configuration` if no node or several nodes match */
export function resolveNodeAddress(name: string, nodes: readonly NodeRecord[]): string {
  const called = nodes.filter((node) => isCalled(node, name));
  const node = onlyNode(name, called);
  if (!node) throw unknown(name, nodes);
  return node.address;
}

/** Holds the command-line options that select nodes, by name or address. */
export interface TypedNodes {
  /** Lists the nodes to upgrade. An empty list means all nodes. */
  readonly nodes: readonly string[];
  readonly leaveOut: readonly string[];
  readonly canary: string | null;
  /** If this is null, the configured order is used. */
  readonly order: UpgradeOrder | null;
}

/**
 * The command line takes precedence over the configuration.
 * @param nodes - all nodes of the cluster, among which names are looked up
 * @throws AppError `configuration` for an unknown node, or if no node is left to upgrade
 */
export function choicesFrom(
  target: UpgradeTarget,
  typed: TypedNodes,
  configured: Pick<Settings['upgrade'], 'order' | 'drainTimeout'>,
  nodes: readonly NodeRecord[],
): UpgradeChoices {
  const wanted = typed.nodes.map((name) => resolveNodeAddress(name, nodes));
  const unwanted = typed.leaveOut.map((name) => resolveNodeAddress(name, nodes));
  const isOut = ({ address }: NodeRecord): boolean =>
    unwanted.includes(address) || (wanted.length > 0 && !wanted.includes(address));
  const out = nodes.filter(isOut);
  if (nodes.length > 0 && out.length === nodes.length) {
    throw new AppError('configuration', 'no node is left to upgrade', 'see --nodes and --leave-out');
  }
  const canary = typed.canary === null ? null : resolveNodeAddress(typed.canary, nodes);
  const outCanary = out.find(({ address }) => address === canary);
  if (outCanary) {
    const message = `--canary: ${nodeName(outCanary)} is not upgraded`;
    throw new AppError('configuration', message, 'see --nodes and --leave-out');
  }
  return {
    target,
    order: typed.order ?? configured.order,
    sequence: [],
    leftOut: out.map(({ address }) => address),
    canary,
    overrides: [],
    drainTimeout: configured.drainTimeout,
  };
}

/** This allows two attempts for a node that drops packets, and time for a large fleet on a busy machine. */
export const settleDeadlineMs = 120_000;

/**
 * If nodes were named, this first waits until all nodes are known. A node discovered later would otherwise be upgraded
 * along with the named ones.
 */
export async function typedChoices(
  engine: Pick<Engine, 'store' | 'kubernetesNodes'>,
  target: UpgradeTarget,
  typed: TypedNodes,
  configured: Settings['upgrade'],
): Promise<UpgradeChoices> {
  const isAboutNodes = typed.nodes.length > 0 || typed.leaveOut.length > 0 || typed.canary !== null;
  if (isAboutNodes) await whenWhole(engine, settleDeadlineMs);
  return choicesFrom(target, typed, configured, selectNodes(engine.store.getState().nodes));
}
