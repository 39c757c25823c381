import type { ConversionReport } from '../../domain/convert/conversion.ts';
import { findIncompatibleMinor } from '../../domain/convert/lines.ts';
import { formatJson } from '../shared/print.ts';

/** The fields are listed in docs/json-fields.md. */
export function formatConversionJson(shown: ConversionReport): string {
  const { folder, files, machines, fileErrors, unexamined, guesses, unread, others } = shown;
  return formatJson({
    folder,
    files: files.map(({ file, moves, stays, change, fixed, byHand }) => ({
      file,
      fixed,
      changes: change !== null,
      moves: moves.map(({ subsystem, documents }) => ({
        subsystem,
        documents: documents.map(({ kind, name }) => ({ kind, name })),
      })),
      stays,
      byHand,
    })),
    // `differs` is kept for scripts. It is always empty, because a setting is not converted if its effect would change.
    machines: machines.map((machine) => ({ ...machine, differs: [] })),
    mistakes: fileErrors,
    unexamined,
    guesses,
    unread,
    olderThan: findIncompatibleMinor(shown),
    otherUsers: others,
  });
}
