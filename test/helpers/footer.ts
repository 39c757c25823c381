/** The note above the keys if there is one, or else the last row. */
export function noteOrFooter(frame: string): string {
  const [above = '', last = ''] = frame.split('\n').slice(-2);
  return above.startsWith('▸ ') ? above.slice(1).trimEnd() : last;
}

/** Whether a question takes the keys. Its field says so, or on the page of a run, the footer. */
export const isQuestionOpen = (rows: readonly string[]): boolean => rows.some((row) => /Esc:? not now/.test(row));
