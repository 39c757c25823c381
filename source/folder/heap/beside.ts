import { isGuessed } from '../../domain/drift/assignment.ts';
import type { FolderConfiguration, FolderFileError } from '../../domain/drift/drift-state.ts';
import { matchNodes } from '../../domain/drift/match-nodes.ts';
import { withProblem } from '../plain.ts';
import type { ReadFile } from '../read-files.ts';
import { isRunningNodeCalled } from '../running.ts';
import { type Entries, withPatchesBeside } from '../whole.ts';
import { assignAll, type HeapOptions, patchesAmong } from './read-heap.ts';

/** Combines complete configurations with the patches next to them. Nodes that share a file each get their own patches. */
export async function readBeside(
  folder: string,
  whole: Entries,
  files: readonly ReadFile[],
  unlisted: readonly FolderFileError[],
  options: HeapOptions,
  signal: AbortSignal,
): Promise<Entries> {
  const patches = patchesAmong(files).filter((one) => !whole.entries.some(({ file }) => file === one.file));
  const known = (await assignAll(folder, patches.map(withProblem), options, signal)).filter((one) => !isGuessed(one));
  const nodes = options.nodes.map((node) => ({ ...node, addresses: node.addresses ?? [] }));
  const matches = matchNodes(whole.entries, nodes).entries;
  const hasOwn = known.some((one) => typeof one.nodes !== 'string');
  const nodeByEntry = new Map<FolderConfiguration, (typeof nodes)[number] | undefined>();
  for (const entry of whole.entries) {
    const own = nodes.filter(({ address }) => matches[address] === entry);
    const isShared = hasOwn && own.length > 1 && entry.hostname === null;
    if (isShared) for (const node of own) nodeByEntry.set({ ...entry, addresses: [node.address] }, node);
    else nodeByEntry.set(entry, own.length === 1 ? own[0] : undefined);
  }
  return withPatchesBeside({ ...whole, entries: [...nodeByEntry.keys()] }, files, unlisted, (file, entry) => {
    const wanted = known.find((one) => one.file === file)?.nodes;
    if (typeof wanted === 'string') return wanted === 'all' || wanted === entry.role;
    const node = nodeByEntry.get(entry);
    return node && wanted?.some((name) => isRunningNodeCalled(node, name));
  });
}
