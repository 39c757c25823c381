import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { readRememberedLabels, rememberLabels } from '../../program/remembered-labels.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { explainMissingNodes } from '../../state/missing-nodes.ts';
import { exitCodes } from '../../text/errors.ts';
import { printWarning } from './print.ts';

/* Every command about all nodes treats a doubtful list alike: it says why, has `incomplete` in its JSON, and fails. */

export function warnOfMissingNodes(reason: string): void {
  printWarning(`nodes may be missing: ${reason}\n→ to read only some nodes, name them`);
}

/**
 * Prints and returns the reason why the command may lack a node, or returns null.
 * @param named - the nodes after the command's name
 */
export async function reportMissingNodes(
  setup: ClusterSetup,
  state: ClusterState,
  named: readonly string[],
): Promise<string | null> {
  if (named.length > 0) return null;
  const { kubernetesNodes: list } = state;
  if (list.status === 'ok') await rememberLabels(setup, list.value);
  const rememberedLabels = list.status === 'ok' ? [] : await readRememberedLabels(setup);
  const reason = explainMissingNodes({ ...state, rememberedLabels });
  if (reason !== null) warnOfMissingNodes(reason);
  return reason;
}

/** The field is left out of a complete list's JSON. */
export const toIncompleteField = (reason: string | null): { readonly incomplete?: string } =>
  reason === null ? {} : { incomplete: reason };

/** @param partialCode - what the command exits with if it could not read one node */
export const withMissingNodes = (
  exitCode: number,
  reason: string | null,
  partialCode: number = exitCodes.notHealthy,
): number => (reason === null ? exitCode : Math.max(exitCode, partialCode));
