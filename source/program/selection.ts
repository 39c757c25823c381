import { isNodeSelector } from '../domain/cluster/inventory/selection.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import type { NodeArgs } from './program-options.ts';
import type { SelectionRole } from './resolve-selection.ts';

/**
 * Returns the nodes of a change, as names and addresses. The resolver is only loaded for a label selector.
 * @throws AppError if a selector matches nothing, or the labels of a machine cannot be read now
 */
export async function fixSelection(
  setup: ClusterSetup,
  typed: readonly string[],
  role?: SelectionRole,
): Promise<readonly string[]> {
  if (!typed.some(isNodeSelector)) return typed;
  const { resolveSelectors } = await import('./resolve-selection.ts');
  return resolveSelectors(setup, typed, role);
}

/** @throws AppError as {@link fixSelection} does, or if a selector matches several nodes */
export async function fixSingleNode(setup: ClusterSetup, typed: string, role?: SelectionRole): Promise<string> {
  const [node = typed, ...others] = await fixSelection(setup, [typed], role);
  if (others.length === 0) return node;
  const message = `${sanitizeLine(typed)} matches ${others.length + 1} nodes, and this takes one at a time`;
  throw new AppError('configuration', message, 'run it once for each node, or mark them in the live view');
}

/** @throws AppError as {@link fixSelection} does */
export async function fixUpgradeNodes<Args extends NodeArgs>(setup: ClusterSetup, typed: Args): Promise<Args> {
  const leftOut = typed.leaveOut.filter((word) => !isNodeSelector(word));
  const nodes = await fixSelection(setup, typed.nodes, { leftOut });
  const [leaveOut, canary] = await Promise.all([
    fixSelection(setup, typed.leaveOut, { leavesOutOf: nodes }),
    typed.canary === null ? null : fixSingleNode(setup, typed.canary, { leftOut }),
  ]);
  return { ...typed, nodes, leaveOut, canary };
}
