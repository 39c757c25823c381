import { isDeepStrictEqual } from 'node:util';
import { joinFirst } from '../../domain/base/count-text.ts';
import type { VersionsByNode } from '../../domain/drift/running-versions.ts';
import { canWrite, isChosenAtFirst } from '../../domain/drift/version-lines/judge.ts';
import type { DriftReader } from '../../state/drift/drift-reader.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DriftSource } from '../../ui/core/data-sources.ts';

const changedVersionsText = 'the versions of the nodes may have changed since the comparison; try again';
const maxListedFiles = 3;

/** Proposes and writes only versions that the nodes still run. */
export function createVersionWriter(
  reader: Pick<DriftReader, 'store' | 'read' | 'getComparedVersions'>,
): DriftSource['versions'] {
  const { store } = reader;
  /** The versions that the lines were proposed for. */
  let proposedFor: VersionsByNode | null = null;

  return {
    async propose() {
      // The report that names a replaced schematic is written after the comparison that follows a run.
      const mayBeReplaced = store.getState().versionLines?.some(({ caution }) => caution === 'not replaced');
      if (reader.getComparedVersions() === null || mayBeReplaced) await reader.read();
      proposedFor = reader.getComparedVersions();
      if (proposedFor === null) return changedVersionsText;
      const { folder, versionLines: lines = [] } = store.getState();
      if (lines.length === 0 || !('path' in folder)) return 'no line was found that can be changed';
      store.setState({ versionChoice: { folder: folder.path, lines, chosen: lines.filter(isChosenAtFirst) } });
      return null;
    },
    toggle(line) {
      const { versionChoice: choice } = store.getState();
      if (!choice || !canWrite(line)) return;
      const chosen = choice.lines.filter((other) => choice.chosen.includes(other) !== (other === line));
      store.setState({ versionChoice: { ...choice, chosen } });
    },
    async write() {
      const { versionChoice: choice } = store.getState();
      if (!choice?.chosen.length) return { isWritten: false, message: 'nothing to write' };
      store.setState({ versionChoice: null });
      if (!isDeepStrictEqual(proposedFor, reader.getComparedVersions()))
        return { isWritten: false, message: `not written: ${changedVersionsText}` };
      const { writeVersionLines } = await import('../../folder/version-edits.ts');
      try {
        const files = await writeVersionLines(choice.folder, choice.chosen);
        return { isWritten: true, message: sanitizeLine(`written: ${joinFirst(files, maxListedFiles)}`) };
      } catch (error) {
        return { isWritten: false, message: sanitizeLine(`not written: ${explainError(error)}`) };
      } finally {
        void reader.read();
      }
    },
  };
}
