import { createLabelLookup, type NodeLabels } from '../domain/cluster/inventory/pools.ts';
import { isNodeSelector, selectByLabels } from '../domain/cluster/inventory/selection.ts';
import { nodeName } from '../domain/cluster/nodes/node.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import { lookUpMachines, resolveNodeAddresses } from './machine-names.ts';
import { readRememberedCluster } from './remembered-file.ts';
import { readRememberedLabels, rememberLabels } from './remembered-labels.ts';

/** @throws AppError if the labels are unknown, or too old for a change */
async function recallLabels(setup: ClusterSetup, reason: string, isForChange: boolean): Promise<readonly NodeLabels[]> {
  const remembered = isForChange ? [] : await readRememberedLabels(setup);
  if (remembered.length > 0) return remembered;
  const message = `cannot choose nodes by label, because Kubernetes cannot be read: ${reason}`;
  throw new AppError('unavailable', message, 'name the nodes instead');
}

/**
 * Replaces each label selector with its nodes, once, so that a later change of labels changes no plan.
 * @throws AppError `configuration` for a selector that is invalid or matches nothing
 */
export async function resolveSelectors(setup: ClusterSetup, typed: readonly string[], purpose: 'look' | 'change') {
  const remembered = readRememberedCluster(setup.stateFolder, setup.settings).nodes;
  const { machines, objects } = await lookUpMachines({ ...setup, remembered });
  const isFresh = !('problem' in objects);
  const labels = isFresh ? objects : await recallLabels(setup, objects.problem, purpose === 'change');
  if (isFresh) await rememberLabels(setup, objects);
  const findLabels = createLabelLookup(labels);
  const labelled = machines.map((machine) => ({ ...machine, ...findLabels(machine) }));
  const words = typed.flatMap((word) => {
    if (!isNodeSelector(word)) return word;
    const matches = selectByLabels(word, labelled);
    if ('problem' in matches) throw new AppError('configuration', sanitizeLine(matches.problem));
    return matches.map(({ address }) => address);
  });
  return {
    /** The names and addresses as they were typed, and an address for each node that a selector matches. */
    words: [...new Set(words)],
    /** By address. */
    names: new Map(machines.map((machine) => [machine.address, nodeName(machine)])),
    warnings: isFresh ? [] : ['Kubernetes cannot be read, so the nodes are chosen by the labels that were last seen'],
  };
}

/**
 * Limits a setup to a selection that has a label selector, as `--nodes` does with names.
 * @throws AppError `configuration` for a selector that is invalid or matches nothing
 */
export async function narrowSetup(whole: ClusterSetup, typed: readonly string[]): Promise<ClusterSetup> {
  const { words, names, warnings } = await resolveSelectors(whole, typed, 'look');
  const named = await resolveNodeAddresses({ ...whole, settings: { ...whole.settings, nodes: words }, remembered: {} });
  const fixed = { nodes: named.settings.nodes, nodesFrom: 'configuration' } as const;
  return {
    ...whole,
    settings: { ...named.settings, ...fixed, warnings: [...named.settings.warnings, ...warnings] },
    typedNames: new Map(fixed.nodes.map((address) => [address, names.get(address) ?? address])),
    settleAgain: async () => ({ ...(await whole.settleAgain()), ...fixed }),
  };
}
