import { isDeepStrictEqual } from 'node:util';
import type { PatchAssignmentStore } from '../config/patch-answers.ts';
import { isNodeSelector, selectByLabels } from '../domain/cluster/inventory/selection.ts';
import type { NodesByPatch, PatchNodes } from '../domain/drift/assignment.ts';
import type { FolderConfig } from '../domain/drift/drift-state.ts';
import { findMachinesByName, matchConfigsToNodes } from '../domain/drift/match-nodes.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type LabelledRunningNode, listUniqueNames, type RunningCluster } from './running-cluster.ts';

/* `configPatches` may choose a patch's nodes by their labels. */

const hasSelector = (nodes: PatchNodes): boolean => typeof nodes !== 'string' && nodes.some(isNodeSelector);

/** For a reader without a cluster. */
export const replaceSelectors = (
  answers: NodesByPatch,
  replace: (names: readonly string[]) => PatchNodes,
): NodesByPatch =>
  Object.fromEntries(
    Object.entries(answers).map(([file, nodes]) => [
      file,
      typeof nodes !== 'string' && hasSelector(nodes) ? replace(nodes.filter((node) => !isNodeSelector(node))) : nodes,
    ]),
  );

/** Replaces each selector with the names of its nodes. @throws AppError if one matches nothing */
function expandSelectors(answers: NodesByPatch, nodes: readonly LabelledRunningNode[]): NodesByPatch {
  function expand(file: string, word: string): readonly string[] {
    const matches = isNodeSelector(word) ? selectByLabels(word, nodes) : null;
    if (matches === null) return [word];
    if ('problem' in matches)
      throw new AppError('configuration', sanitizeLine(`configPatches, ${file}: ${matches.problem}`));
    return listUniqueNames(matches, nodes);
  }
  return Object.fromEntries(
    Object.entries(answers).map(([file, words]) => [
      file,
      typeof words === 'string' ? words : [...new Set(words.flatMap((word) => expand(file, word)))],
    ]),
  );
}

/** A selector cannot judge a machine without a Node object, so its configuration is known only in part. */
function markUnlabelled(
  entries: readonly FolderConfig[],
  answers: NodesByPatch,
  nodes: readonly LabelledRunningNode[],
): readonly FolderConfig[] {
  const unlabelled = nodes.filter(({ labels }) => labels === undefined);
  if (unlabelled.length === 0) return entries;
  const matches = matchConfigsToNodes(
    entries,
    nodes.map((node) => ({ addresses: [], ...node })),
  ).entries;
  const isUndecided = (words: PatchNodes, node: LabelledRunningNode): boolean =>
    hasSelector(words) && ![words].flat().some((word) => findMachinesByName(nodes, word).includes(node));
  return entries.map((entry) => {
    const node = unlabelled.find(({ address }) => matches[address] === entry);
    const [file] = (node && Object.entries(answers).find(([, words]) => isUndecided(words, node))) ?? [];
    if (!node || file === undefined || entry.missing) return entry;
    const reason = `the labels of ${node.hostname ?? node.address} are unknown, so ${file} may or may not be for it`;
    const next = 'Wait until Kubernetes lists the machine, or add its name to that file’s nodes under configPatches.';
    return { ...entry, missing: { reason: sanitizeLine(reason), next } };
  });
}

/** A machine that is being deployed has no labels yet. @throws AppError if they are needed and cannot be read */
async function resolveAnswers(answers: NodesByPatch, { readLabels }: RunningCluster, signal: AbortSignal) {
  if (!Object.values(answers).some(hasSelector)) return { expanded: answers, labelled: [] };
  if (!readLabels) return { expanded: replaceSelectors(answers, (names) => names), labelled: [] };
  const nodes = await readLabels(signal);
  if (!('problem' in nodes)) return { expanded: expandSelectors(answers, nodes), labelled: nodes };
  throw new AppError('unavailable', `configPatches chooses nodes by label, which needs Kubernetes: ${nodes.problem}`);
}

/** Reads the answers with names in place of selectors. A patch that keeps its nodes is saved as it was written. */
export function withSelectors(store: PatchAssignmentStore) {
  let stored: NodesByPatch = {};
  let expanded: NodesByPatch = {};
  let labelled: readonly LabelledRunningNode[] = [];
  return {
    async read(folder: string, cluster: RunningCluster, signal: AbortSignal): Promise<NodesByPatch> {
      stored = await store.read(folder);
      ({ expanded, labelled } = await resolveAnswers(stored, cluster, signal));
      return expanded;
    },
    markUnlabelled: (entries: readonly FolderConfig[]) => markUnlabelled(entries, stored, labelled),
    keep(folder: string, answers: NodesByPatch): Promise<string> {
      const entries = Object.entries(answers).map(([file, nodes]) => [
        file,
        isDeepStrictEqual(nodes, expanded[file]) ? (stored[file] ?? nodes) : nodes,
      ]);
      return store.keep(folder, Object.fromEntries(entries));
    },
  };
}
