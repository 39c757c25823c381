import { reassignPatch, toNodesByPatch } from '../../domain/drift/assignment.ts';
import type { ConfigFolder } from '../../folder/open-folder.ts';
import type { DriftReader } from '../../state/drift/drift-reader.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DriftSource } from '../../ui/core/data-sources.ts';

/** Lets the user confirm which nodes get which patch. It saves what was shown, even if the folder has changed since. */
export function createPatchAssigner(
  reader: Pick<DriftReader, 'store' | 'read'>,
  open: () => Promise<Pick<ConfigFolder, 'assign'>>,
): DriftSource['patches'] {
  const { store } = reader;
  return {
    propose() {
      const { folder } = store.getState();
      if (folder.kind === 'read' && folder.assignments)
        store.setState({ proposal: { folder: folder.path, patches: folder.assignments.patches } });
    },
    change(typed, nodes) {
      const { proposal } = store.getState();
      const patches = reassignPatch(proposal?.patches ?? [], typed, nodes);
      if ('problem' in patches) return patches.problem;
      if (proposal) store.setState({ proposal: { ...proposal, patches } });
      return null;
    },
    async save() {
      const { proposal } = store.getState();
      if (!proposal) return 'nothing to save';
      try {
        const file = await (await open()).assign(proposal.folder, toNodesByPatch(proposal.patches));
        void reader.read();
        return sanitizeLine(`saved in ${file}`);
      } catch (error) {
        return `not saved: ${explainError(error)}`;
      }
    },
  };
}
