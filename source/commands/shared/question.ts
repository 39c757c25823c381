export interface QuestionOption {
  /** A short name, such as "skip". */
  readonly label: string;
  /** A sentence that describes the option, or null if the label is enough. */
  readonly text: string | null;
  /** Only the prompt names it. */
  readonly isMinor?: boolean;
}

export interface Question {
  /** Each question has its own key, so that input typed for one never counts for another. */
  readonly key: string;
  /** The lines to print before the prompt. */
  readonly text: readonly string[];
  /** The confirmation word and its prompt, e.g. "Type intel to continue". It is null if none is needed. */
  readonly typed: { readonly word: string; readonly prompt: string } | null;
  readonly options: readonly QuestionOption[];
  /** Describes the free text that is also accepted, e.g. "a version as v1.13.9", or is null if none is. */
  readonly other: string | null;
  /** Says what to type, in place of the line that is built from the options. */
  readonly prompt?: string;
  /** Further words that are accepted as `other`, although the prompt does not name them. */
  readonly synonyms?: readonly string[];
  /** If true, options are chosen by label, which stays the same across questions. Otherwise they have numbers. */
  readonly isByLabel?: boolean;
  /** Marks the question as an optional menu. Only the first menu is printed unasked; Enter prints the current one. */
  readonly isMenu?: boolean;
}

export type TypedAnswer =
  | { readonly kind: 'typed' }
  | { readonly kind: 'option'; readonly index: number }
  | { readonly kind: 'other'; readonly text: string };

export const isFirstOption = (answer: TypedAnswer): boolean => answer.kind === 'option' && answer.index === 0;

export const createOption = (label: string, text: string | null = null): QuestionOption => ({ label, text });

/** A question whose options are chosen by their labels. */
export const createQuestion = (key: string, text: readonly string[], options: readonly QuestionOption[]): Question => ({
  key,
  text,
  options,
  typed: null,
  other: null,
  isByLabel: true,
});

/** Option numbers get a "#" prefix if the confirmation word is itself a number, as for a node named "1". */
function formatOptionNumber({ typed }: Question, index: number): string {
  const number = String(index + 1);
  return typed !== null && /^\d+$/.test(typed.word) ? `#${number}` : number;
}

/** Labels are not used if they are ambiguous, e.g. for a node named "skip" or "2", or duplicate names. */
function isAnsweredByLabel({ isByLabel, typed, options }: Question): boolean {
  const labels = new Set(
    options.map(({ label }) => label).filter((label) => label !== typed?.word && !/^\d+$/.test(label)),
  );
  return isByLabel === true && options.length > 0 && labels.size === options.length;
}

const hasOptionDescriptions = ({ options }: Question): boolean => options.some(({ text }) => text !== null);

/** The prompt repeats at most this many labels of options that are already listed above it. */
const maxLabelsInPrompt = 10;

function formatLabelPrompt(question: Question): string {
  const { typed, options, other } = question;
  const isLong =
    hasOptionDescriptions(question) && options.length > maxLabelsInPrompt && !options.some(({ isMinor }) => isMinor);
  const labels = isLong ? ['one of the choices above'] : options.map(({ label }) => `"${label}"`);
  const named = [labels.slice(0, -1).join(', '), labels.at(-1)].filter(Boolean).join(' or ');
  const choices = other === null ? named : `${named}, or ${other}`;
  return typed === null ? `Type ${choices}.` : `${typed.prompt}, or ${choices}.`;
}

/** Returns the last line of a question, which says what to type. */
export function formatQuestionPrompt(question: Question): string {
  if (question.prompt !== undefined) return question.prompt;
  if (isAnsweredByLabel(question)) return formatLabelPrompt(question);
  const { typed, options, other } = question;
  const numbers = options.map((_, index) => formatOptionNumber(question, index));
  const named = options.map(({ label }, index) => `${numbers[index]} ${label}`).join(', ');
  const range = options.length === 1 ? 'number 1' : `a number from ${numbers[0]} to ${numbers.at(-1)}`;
  const parts = [
    ...(typed === null ? [] : [typed.prompt]),
    ...(options.length === 0 ? [] : [hasOptionDescriptions(question) ? range : `a number: ${named}`]),
    ...(other === null ? [] : [other]),
  ].join(', or ');
  return `${typed === null ? 'Type ' : ''}${parts}.`;
}

export function questionLines(question: Question): readonly string[] {
  const { text, options } = question;
  const isByLabel = isAnsweredByLabel(question);
  const list = options.flatMap(({ label, text, isMinor }, index) => {
    if (isMinor && isByLabel) return [];
    const head = isByLabel ? label : `${formatOptionNumber(question, index)} ${label}`;
    return text === null ? head : `${head}: ${text}`;
  });
  return [...text, ...(hasOptionDescriptions(question) ? list : []), formatQuestionPrompt(question)];
}

/** Returns null if the line is not a valid answer. A confirmation word must match exactly. */
export function parseAnswer(question: Question, line: string): TypedAnswer | null {
  if (question.typed !== null && line === question.typed.word) return { kind: 'typed' };
  const text = line.trim();
  const isByLabel = isAnsweredByLabel(question);
  const index = question.options.findIndex(
    ({ label }, at) => (isByLabel ? label : formatOptionNumber(question, at)) === text,
  );
  if (index >= 0) return { kind: 'option', index };
  if (question.synonyms?.includes(line)) return { kind: 'other', text: line };
  return question.other === null || text === '' ? null : { kind: 'other', text };
}
