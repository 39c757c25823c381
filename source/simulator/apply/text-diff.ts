import { structuredPatch } from 'diff';
import { stringifyTalosDocuments, type YamlMapping } from '../generate/documents.ts';

/** Formats a hunk's range as Talos does: a count of 1 is omitted, and an empty range starts one line earlier. */
const formatRange = (start: number, count: number): string =>
  `${count === 0 ? start - 1 : start}${count === 1 ? '' : `,${count}`}`;

/** Compares two texts in the unified format that Talos prints. The result is empty if they are equal. */
export function formatUnifiedDiff(before: string, after: string): string {
  const hunks = structuredPatch('a', 'b', before, after, '', '', { context: 3 }).hunks.map(
    ({ oldStart, oldLines, newStart, newLines, lines }) =>
      `@@ -${formatRange(oldStart, oldLines)} +${formatRange(newStart, newLines)} @@\n${lines.join('\n')}\n`,
  );
  return hunks.length === 0 ? '' : `--- a\n+++ b\n${hunks.join('')}`;
}

export function formatDryRun(details: string, before: readonly YamlMapping[], after: readonly YamlMapping[]): string {
  const changes = formatUnifiedDiff(stringifyTalosDocuments(before), stringifyTalosDocuments(after)) || 'No changes.';
  return `Dry run summary:\n${details} (skipped in dry-run).\nConfig diff:\n\n${changes}`;
}
