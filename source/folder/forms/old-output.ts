import type { FolderNote } from '../../domain/drift/drift-state.ts';
import type { TextsByPath, ToolFolderNode } from './form.ts';

/**
 * Returns a note for each generated file of a machine that has since been removed or renamed.
 * @param output - the tool's default output folder, with a trailing slash
 * @param source - the tool's main file
 */
export function findStaleOutputFiles(
  files: TextsByPath,
  output: string,
  source: string,
  nodes: readonly ToolFolderNode[],
): readonly FolderNote[] {
  return [...files.keys()]
    .filter((file) => file.startsWith(output) && /\.ya?ml$/.test(file))
    .filter((file) => !nodes.some(({ name }) => file.includes(name)))
    .map((file) => ({
      file,
      line: null,
      reason: `old output for a machine that is not in ${source}`,
      next: `Delete it: it has the secrets of the cluster in clear text. talos-tui does not read ${output}`,
    }));
}
