import { formatNameList } from '../domain/base/count-text.ts';
import { describeLostNodes, listLostNodes } from '../domain/cluster/inventory/incomplete-list.ts';
import { createLabelLookup, type NodeLabels } from '../domain/cluster/inventory/pools.ts';
import {
  describeUnlabelled,
  isNodeSelector,
  listUnlabelled,
  selectByLabels,
} from '../domain/cluster/inventory/selection.ts';
import { type NodeRecord, nodeName } from '../domain/cluster/nodes/node.ts';
import { hasNameOrAddress } from '../domain/cluster/nodes/node-facts.ts';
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

/** Returns every machine, with its labels if they are known. */
async function readLabelledMachines(setup: ClusterSetup, purpose: 'look' | 'change') {
  const remembered = readRememberedCluster(setup.stateFolder, setup.settings).nodes;
  const { machines, objects } = await lookUpMachines({ ...setup, remembered });
  const isFresh = !('problem' in objects);
  const labels = isFresh ? objects : await recallLabels(setup, objects.problem, purpose === 'change');
  if (isFresh) await rememberLabels(setup, objects);
  const findLabels = createLabelLookup(labels);
  return {
    machines: machines.map((machine): NodeRecord => ({ ...machine, ...findLabels(machine) })),
    /** Nodes that were last seen, and that no list has now. */
    lost: isFresh ? [] : listLostNodes(labels, machines),
    isFresh,
  };
}

const listNames = (typed: readonly string[]): readonly string[] => typed.filter((word) => !isNodeSelector(word));

/** @throws AppError `configuration` for a selector that is invalid or matches nothing */
function matchSelector<Node extends NodeRecord | NodeLabels>(word: string, nodes: readonly Node[]): readonly Node[] {
  const matches = selectByLabels(word, nodes);
  if ('problem' in matches) throw new AppError('configuration', sanitizeLine(matches.problem));
  return matches;
}

export interface SelectionRole {
  /** The selection takes nodes out of a change. They are taken from these, or from all if it is empty. */
  readonly leavesOutOf?: readonly string[];
  /** These names and addresses are left out anyway. */
  readonly leftOut?: readonly string[];
}

/**
 * Replaces each label selector of a change with its nodes, once, so that a later change of labels changes no plan.
 * @returns the names and addresses as they were typed, and an address for each node that a selector matches
 * @throws AppError if a selector is invalid, matches nothing, leaves config.json's nodes, or cannot judge a machine
 */
export async function resolveSelectors(
  setup: ClusterSetup,
  typed: readonly string[],
  { leavesOutOf, leftOut = [] }: SelectionRole = {},
): Promise<readonly string[]> {
  const { machines } = await readLabelledMachines(setup, 'change');
  const isAmong = (node: NodeRecord, names: readonly string[]): boolean =>
    names.length === 0 || names.some((name) => hasNameOrAddress(node, name));
  const configured = setup.settings.nodesFrom === 'configuration' ? setup.settings.nodes : [];
  const candidates = machines.filter((node) => isAmong(node, configured) && isAmong(node, leavesOutOf ?? []));
  const unlabelled = listUnlabelled(candidates, [...listNames(typed), ...leftOut]);
  if (unlabelled.length > 0) {
    const message = sanitizeLine(describeUnlabelled(unlabelled, typed.filter(isNodeSelector)));
    throw new AppError('unavailable', message, 'wait until Kubernetes lists each machine, or choose nodes by name');
  }
  const words = typed.flatMap((word) => {
    if (!isNodeSelector(word)) return word;
    const matches = matchSelector(word, machines);
    const outside = matches.filter((node) => !isAmong(node, configured));
    if (outside.length > 0 && !leavesOutOf) {
      const message = `${word} matches ${formatNameList(outside.map(nodeName))}, outside the "nodes" of config.json`;
      throw new AppError('configuration', sanitizeLine(message), 'add them there, or remove that list');
    }
    return matches.filter((node) => !outside.includes(node)).map(({ address }) => address);
  });
  return [...new Set(words)];
}

/** For looking, a machine that cannot be judged or found is no reason to hide the others. `gap` names it. */
async function resolveForLooking(setup: ClusterSetup, typed: readonly string[]) {
  const { machines, lost, isFresh } = await readLabelledMachines(setup, 'look');
  const selectors = typed.filter(isNodeSelector);
  const matches = new Set(selectors.flatMap((word) => matchSelector(word, [...machines, ...lost])));
  const unlabelled = listUnlabelled(machines, listNames(typed));
  const gaps = [
    describeLostNodes(lost.filter((node) => matches.has(node))),
    unlabelled.length === 0 ? null : describeUnlabelled(unlabelled, selectors),
  ];
  const gap = sanitizeLine(gaps.filter((text) => text !== null).join('; '));
  const words = typed.flatMap((word) =>
    isNodeSelector(word) ? machines.filter((node) => matches.has(node)).map(({ address }) => address) : word,
  );
  if (words.length === 0) throw new AppError('unavailable', gap, 'name the nodes by their addresses');
  return {
    words: [...new Set(words)],
    /** By address. */
    names: new Map(machines.map((machine) => [machine.address, nodeName(machine)])),
    warnings: isFresh ? [] : ['Kubernetes cannot be read, so the nodes are chosen by the labels that were last seen'],
    gap,
  };
}

/**
 * Limits a setup to a selection that has a label selector, as `--nodes` does with names.
 * @throws AppError `configuration` for a selector that is invalid or matches nothing
 */
export async function narrowSetup(whole: ClusterSetup, typed: readonly string[]): Promise<ClusterSetup> {
  const { words, names, warnings, gap } = await resolveForLooking(whole, typed);
  const named = await resolveNodeAddresses({ ...whole, settings: { ...whole.settings, nodes: words }, remembered: {} });
  const fixed = { nodes: named.settings.nodes, nodesFrom: 'configuration', ...(gap && { selectionGap: gap }) } as const;
  return {
    ...whole,
    settings: { ...named.settings, ...fixed, warnings: [...named.settings.warnings, ...warnings] },
    typedNames: new Map(fixed.nodes.map((address) => [address, names.get(address) ?? address])),
    settleAgain: async () => ({ ...(await whole.settleAgain()), ...fixed }),
  };
}
