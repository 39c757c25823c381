import { isGuessedAssignment } from '../../domain/drift/assignment.ts';
import type { FolderConfig, FolderFileError } from '../../domain/drift/drift-state.ts';
import { findMachinesByName, matchConfigsToNodes } from '../../domain/drift/match-nodes.ts';
import { type FolderEntries, withAdjacentPatches } from '../complete-configs.ts';
import { toFileWithProblem } from '../patch-folder.ts';
import { isParsedFile } from '../read-files.ts';
import type { FolderContents } from './find-patches.ts';
import { type LooseFilesOptions, resolveAssignments } from './read-loose-files.ts';

/** Combines complete configurations with the patches next to them. Nodes that share a file each get their own patches. */
export async function applyAdjacentPatches(
  folder: string,
  whole: FolderEntries,
  contents: FolderContents,
  unlisted: readonly FolderFileError[],
  options: LooseFilesOptions,
  signal: AbortSignal,
): Promise<FolderEntries> {
  const patches = contents.patches.filter((readFile) => !whole.entries.some(({ file }) => file === readFile.file));
  const known = (await resolveAssignments(folder, patches.map(toFileWithProblem), options, signal)).filter(
    (assignment) => !isGuessedAssignment(assignment),
  );
  const nodes = options.nodes.map((node) => ({ ...node, addresses: node.addresses ?? [] }));
  const matches = matchConfigsToNodes(whole.entries, nodes).entries;
  const hasOwn = known.some((assignment) => typeof assignment.nodes !== 'string');
  const nodeByEntry = new Map<FolderConfig, (typeof nodes)[number] | undefined>();
  for (const entry of whole.entries) {
    const own = nodes.filter(({ address }) => matches[address] === entry);
    const isShared = hasOwn && own.length > 1 && entry.hostname === null;
    if (isShared) for (const node of own) nodeByEntry.set({ ...entry, addresses: [node.address] }, node);
    else nodeByEntry.set(entry, own.length === 1 ? own[0] : undefined);
  }
  const files = [...new Set([...contents.files, ...patches])];
  const broken = patches.flatMap((file) =>
    isParsedFile(file) || options.answers[file.file]?.length === 0 ? [] : file.fileError,
  );
  const fileErrors = [...new Set([...whole.fileErrors, ...broken])];
  return withAdjacentPatches(
    { ...whole, fileErrors, entries: [...nodeByEntry.keys()] },
    files,
    unlisted,
    (file, entry) => {
      const targets = known.find((assignment) => assignment.file === file)?.nodes;
      if (typeof targets === 'string') return targets === 'all' || targets === entry.role;
      const node = nodeByEntry.get(entry);
      if (!node || !targets) return undefined;
      const fitting = targets.map((name) => findMachinesByName(nodes, name)).filter((found) => found.includes(node));
      return fitting.some((found) => found.length > 1) ? undefined : fitting.length > 0;
    },
    (file) => options.answers[file]?.length === 0,
  );
}
