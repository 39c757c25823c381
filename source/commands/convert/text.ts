import type { ShownConversion } from '../../domain/convert/conversion.ts';
import { firstWithout } from '../../domain/convert/lines.ts';
import { jsonText } from '../shared/print.ts';

/** docs/dev/json.md lists the fields. */
export function conversionJson(shown: ShownConversion): string {
  const { folder, files, machines, mistakes, unexamined, guesses, unread, others } = shown;
  return jsonText({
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
    // Scripts may read `differs`. What would differ stays in the old form, so there is never any.
    machines: machines.map((machine) => ({ ...machine, differs: [] })),
    mistakes,
    unexamined,
    guesses,
    unread,
    olderThan: firstWithout(shown),
    otherUsers: others,
  });
}
