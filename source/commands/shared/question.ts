export interface QuestionOption {
  /** E.g. "skip". */
  readonly label: string;
  /** What it does, in a sentence; null if the label says it. */
  readonly words: string | null;
}

/** What is asked for at the end of the lines. */
export interface Question {
  /** Another question has another key: what was typed for one never counts for another. */
  readonly key: string;
  /** What to print before the question, one line each. */
  readonly text: readonly string[];
  /** What is typed out, and the words that ask for it, e.g. "Type intel to continue"; null if nothing is. */
  readonly typed: { readonly word: string; readonly prompt: string } | null;
  /** Chosen by their numbers, from 1. */
  readonly options: readonly QuestionOption[];
  /** What else can be typed, e.g. "a version as v1.13.9"; null for nothing. */
  readonly other: string | null;
  /** The options are typed as their labels, which keep their meaning from one question to the next. Their numbers still work. */
  readonly isByLabel?: boolean;
  /** It needs no answer. Only the first such menu is printed; Enter prints the current one. */
  readonly isMenu?: boolean;
}

export type TypedAnswer =
  | { readonly kind: 'typed' }
  | { readonly kind: 'option'; readonly index: number }
  | { readonly kind: 'other'; readonly text: string };

export const option = (label: string, words: string | null = null): QuestionOption => ({ label, words });

/** A node may be called "1": then the numbers of the options are "#1" and so on, for no name has a "#". */
function numberOf({ typed }: Question, index: number): string {
  const number = String(index + 1);
  return typed !== null && /^\d+$/.test(typed.word) ? `#${number}` : number;
}

/** A node may be called "skip" or "2", or like another node: then the options are numbered. */
function hasLabels({ isByLabel, typed, options }: Question): boolean {
  const labels = new Set(
    options.map(({ label }) => label).filter((label) => label !== typed?.word && !/^\d+$/.test(label)),
  );
  return isByLabel === true && options.length > 0 && labels.size === options.length;
}

const isListed = ({ options }: Question): boolean => options.some(({ words }) => words !== null);

/** The prompt does not repeat a longer list. */
const repeatedAtMost = 10;

function labelPrompt(question: Question): string {
  const { typed, options, other } = question;
  const isLong = isListed(question) && options.length > repeatedAtMost;
  const labels = isLong ? ['one of the choices above'] : options.map(({ label }) => `"${label}"`);
  const named = [labels.slice(0, -1).join(', '), labels.at(-1)].filter(Boolean).join(' or ');
  const choices = other === null ? named : `${named}, or ${other}`;
  return typed === null ? `Type ${choices}.` : `${typed.prompt}, or ${choices}.`;
}

/** The last line of a question: what to type. */
export function promptOf(question: Question): string {
  if (hasLabels(question)) return labelPrompt(question);
  const { typed, options, other } = question;
  const numbers = options.map((_, index) => numberOf(question, index));
  const named = options.map(({ label }, index) => `${numbers[index]} ${label}`).join(', ');
  const range = options.length === 1 ? 'number 1' : `a number from ${numbers[0]} to ${numbers.at(-1)}`;
  const parts = [
    ...(typed === null ? [] : [typed.prompt]),
    ...(options.length === 0 ? [] : [isListed(question) ? range : `a number: ${named}`]),
    ...(other === null ? [] : [other]),
  ].join(', or ');
  return `${typed === null ? 'Type ' : ''}${parts}.`;
}

/** Everything that is printed to ask. */
export function questionLines(question: Question): readonly string[] {
  const { text, options } = question;
  const isByLabel = hasLabels(question);
  const list = options.map(({ label, words }, index) => {
    const head = isByLabel ? label : `${numberOf(question, index)} ${label}`;
    return words === null ? head : `${head}: ${words}`;
  });
  return [...text, ...(isListed(question) ? list : []), promptOf(question)];
}

/** Whether a number means what it meant in the question that the user has seen. */
export function isAsShown(question: Question, shown: Question | null, answer: TypedAnswer): boolean {
  if (answer.kind !== 'option') return true;
  const [now, then] = [question, shown].map((one) => one?.options[answer.index]);
  return now?.label === then?.label;
}

/** What a line means as an answer; null for nothing. A confirmation must match exactly. */
export function answerTo(question: Question, line: string): TypedAnswer | null {
  if (question.typed !== null && line === question.typed.word) return { kind: 'typed' };
  const text = line.trim();
  const isByLabel = hasLabels(question);
  const index = question.options.findIndex(
    ({ label }, at) => numberOf(question, at) === text || (isByLabel && label === text),
  );
  if (index >= 0) return { kind: 'option', index };
  return question.other === null || text === '' ? null : { kind: 'other', text };
}
