/** A part of a report. Only `lines` may hold text from outside; a title may hold names. */
export interface ReportPart {
  readonly title: string;
  readonly lines: readonly string[];
}

/** A log or a table, which is in the report only if the user adds it. */
export interface ExtraPart extends ReportPart {
  /** Unique in its report, e.g. "intel/kubelet". */
  readonly name: string;
}

export interface SharedReport {
  readonly intro: string;
  readonly parts: readonly ReportPart[];
  /** The most useful one comes first. */
  readonly extras: readonly ExtraPart[];
}

/** A folded part opens with a click, and is shortened first. */
type PlacedPart = ReportPart & { readonly isFolded?: boolean };

/** GitHub takes 65,536 characters, and the user still has to describe the problem. */
export const maxReportLength = 60_000;

const escapeTitle = (title: string): string => title.replace(/[^\w .,:/-]/g, '_');

/** The fence is longer than any run of backticks inside, so nothing can end it. */
function formatPart({ title, lines, isFolded }: PlacedPart): string {
  const body = lines.join('\n');
  const fence = '`'.repeat((body.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length + 1), 3));
  const block = `${fence}text\n${body}\n${fence}`;
  return isFolded
    ? `<details><summary>${escapeTitle(title)}</summary>\n\n${block}\n\n</details>`
    : `### ${escapeTitle(title)}\n\n${block}`;
}

const measure = ({ lines }: ReportPart): number => lines.reduce((sum, line) => sum + line.length + 1, 0);

/** Keeps the start and the end. */
function shorten(part: PlacedPart, length: number): PlacedPart {
  if (measure(part) <= length) return part;
  const text = part.lines.join('\n');
  const half = Math.floor(length / 2);
  // Whole lines are kept, unless one alone is too long.
  const head = text.slice(0, half).replace(/\n[^\n]*$/, '');
  const tail = text.slice(text.length - half).replace(/^[^\n]*\n/, '');
  return { ...part, lines: [head, '[… shortened to fit]', tail].map((text) => text.toWellFormed()) };
}

const maxUnfoldedLines = 15;

/** Finds the parts that a word of `--add` names: "intel/kernel", or either half of that, or "all". */
export const findExtraParts = ({ extras }: SharedReport, word: string): readonly ExtraPart[] =>
  extras.filter(({ name }) =>
    ['all', name, ...name.split('/')].some((candidate) => candidate.toLowerCase() === word.toLowerCase()),
  );

/**
 * Ends with the names of the extra parts that were not added. The longest parts are shortened until the report fits.
 * @param added - names of extra parts
 */
export function formatMarkdownReport({ intro, parts, extras }: SharedReport, added: readonly string[] = []): string {
  const left = extras.filter(({ name }) => !added.includes(name));
  const names = left.map(({ name, lines }) => `${name} (${lines.length})`).join(', ');
  const all: readonly PlacedPart[] = [
    ...parts,
    ...extras.flatMap((part) =>
      left.includes(part) ? [] : { ...part, isFolded: part.lines.length > maxUnfoldedLines },
    ),
    { title: 'Left out, with their number of lines', lines: names.match(/\S.{0,98}(?:,|$)|\S[^,]*,?/g) ?? [] },
  ];
  const filled = all.filter(({ lines }) => lines.length > 0);
  for (let length = maxReportLength; ; length = Math.floor(length * 0.85)) {
    const fitted = filled.map((part) => shorten(part, part.isFolded ? length : 4 * length));
    const text = `${[intro, ...fitted.map(formatPart)].join('\n\n')}\n`;
    if (text.length <= maxReportLength || length === 0) return text;
  }
}
