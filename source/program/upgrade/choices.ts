import type { Settings } from '../../config/settings.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import type { UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { selectNodes } from '../../state/selectors.ts';
import { AppError } from '../../text/errors.ts';
import { type Engine, waitForAllNodesRead } from '../engine.ts';
import { resolveNodeAddress } from '../node-names.ts';
import type { NodeArgs } from '../program-options.ts';

type ConfiguredChoices = Pick<Settings['upgrade'], 'order' | 'drainTimeout' | 'rebootMode' | 'powercycleNodes'>;

function choosePowercycle(
  typed: NodeArgs,
  { rebootMode, powercycleNodes }: ConfiguredChoices,
): Pick<UpgradeChoices, 'powercycle'> {
  if ((typed.rebootMode ?? rebootMode) === 'powercycle') return { powercycle: 'all' };
  return typed.rebootMode === undefined && powercycleNodes ? { powercycle: powercycleNodes } : {};
}

/**
 * The command line takes precedence over the configuration.
 * @param nodes - all nodes of the cluster, among which names are looked up
 * @throws AppError `configuration` for an unknown node, or if no node is left to upgrade
 */
export function buildUpgradeChoices(
  target: UpgradeTarget,
  typed: NodeArgs,
  configured: ConfiguredChoices,
  nodes: readonly NodeRecord[],
): UpgradeChoices {
  const included = typed.nodes.map((name) => resolveNodeAddress(name, nodes));
  const excluded = typed.leaveOut.map((name) => resolveNodeAddress(name, nodes));
  const isLeftOut = ({ address }: NodeRecord): boolean =>
    excluded.includes(address) || (included.length > 0 && !included.includes(address));
  const skipped = nodes.filter(isLeftOut);
  if (nodes.length > 0 && skipped.length === nodes.length) {
    throw new AppError('configuration', 'no node is left to upgrade', 'see --nodes and --leave-out');
  }
  const canary = typed.canary === null ? null : resolveNodeAddress(typed.canary, nodes);
  const skippedCanary = skipped.find(({ address }) => address === canary);
  if (skippedCanary) {
    const message = `--canary: ${nodeName(skippedCanary)} is not upgraded`;
    throw new AppError('configuration', message, 'see --nodes and --leave-out');
  }
  return {
    target,
    order: typed.order ?? configured.order,
    sequence: [],
    leftOut: skipped.map(({ address }) => address),
    ...(included.length > 0 && { chosenAmong: nodes.map(({ address }) => address) }),
    canary,
    overrides: [],
    drainTimeout: configured.drainTimeout,
    ...choosePowercycle(typed, configured),
  };
}

/** This allows two attempts for a node that drops packets, and time for a large fleet on a busy machine. */
export const nodeDiscoveryTimeoutMs = 120_000;

/**
 * If nodes were named, this first waits until all nodes are known. A node discovered later would otherwise be upgraded
 * along with the named ones.
 */
export async function readCommandLineChoices(
  engine: Pick<Engine, 'store' | 'kubernetesNodes'>,
  target: UpgradeTarget,
  typed: NodeArgs,
  configured: Settings['upgrade'],
): Promise<UpgradeChoices> {
  const hasNodeArguments = typed.nodes.length > 0 || typed.leaveOut.length > 0 || typed.canary !== null;
  if (hasNodeArguments) await waitForAllNodesRead(engine, nodeDiscoveryTimeoutMs);
  return buildUpgradeChoices(target, typed, configured, selectNodes(engine.store.getState().nodes));
}
