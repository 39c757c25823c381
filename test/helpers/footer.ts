/** The note above the keys if there is one, or else the last row. */
export function noteOrFooter(frame: string): string {
  const [above = '', last = ''] = frame.split('\n').slice(-2);
  return above.startsWith('▸ ') ? above.slice(1).trimEnd() : last;
}
