/** A part of a report. Only `lines` may hold text from outside; a title may hold names. */
export interface ReportPart {
  readonly title: string;
  readonly lines: readonly string[];
  /** A folded part opens with a click, and is shortened first. */
  readonly isFolded?: boolean;
}

/** GitHub takes 65,536 characters, and the user still has to describe the problem. */
export const maxReportLength = 60_000;

const escapeTitle = (title: string): string => title.replace(/[^\w .,:/-]/g, '_');

/** The fence is longer than any run of backticks inside, so nothing can end it. */
function formatPart({ title, lines, isFolded }: ReportPart): string {
  const body = lines.join('\n');
  const fence = '`'.repeat((body.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length + 1), 3));
  const block = `${fence}text\n${body}\n${fence}`;
  return isFolded
    ? `<details><summary>${escapeTitle(title)}</summary>\n\n${block}\n\n</details>`
    : `### ${escapeTitle(title)}\n\n${block}`;
}

const measure = ({ lines }: ReportPart): number => lines.reduce((sum, line) => sum + line.length + 1, 0);

/** Keeps the start and the end. */
function shorten(part: ReportPart, length: number): ReportPart {
  if (measure(part) <= length) return part;
  const text = part.lines.join('\n');
  const half = Math.floor(length / 2);
  // Whole lines are kept, unless one alone is too long.
  const head = text.slice(0, half).replace(/\n[^\n]*$/, '');
  const tail = text.slice(text.length - half).replace(/^[^\n]*\n/, '');
  return { ...part, lines: [head, '[… shortened to fit]', tail].map((one) => one.toWellFormed()) };
}

/** Parts without lines are left out. The longest are shortened until the report fits. */
export function formatMarkdownReport(intro: string, parts: readonly ReportPart[]): string {
  const filled = parts.filter(({ lines }) => lines.length > 0);
  for (let length = maxReportLength; ; length = Math.floor(length * 0.85)) {
    const fitted = filled.map((part) => shorten(part, part.isFolded ? length : 4 * length));
    const text = `${[intro, ...fitted.map(formatPart)].join('\n\n')}\n`;
    if (text.length <= maxReportLength || length === 0) return text;
  }
}
