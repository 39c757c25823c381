// Without the tool, an `if` in a template is evaluated only if it tests a value from `.env` or `topf.yaml`, or a
// variable named after the role. Other conditions and loops are listed and not compared.

/** A template variable holds a string, a number, a flag, a list, or the machine's role (which matches any spelling). */
export type TemplateValue = string | number | boolean | { readonly role: 'controlplane' | 'worker' } | TemplateList;

type TemplateList = { readonly list: readonly string[] };

/** Null stands for a value that is unknown without running the folder's tool, e.g. talhelper. */
type ValueOrUnknown = TemplateValue | null;
type KnownVariables = ReadonlyMap<string, TemplateValue>;

/** Returns the role that a word such as a folder name refers to, or null if it names no role. */
export function parseRoleName(word: string): 'controlplane' | 'worker' | null {
  if (/^(?:control(?:[-_]?planes?|lers?)?|cp|masters?)$/i.test(word)) return 'controlplane';
  return /^workers?$/i.test(word) ? 'worker' : null;
}

const isList = (value: ValueOrUnknown | undefined): value is TemplateList =>
  typeof value === 'object' && value !== null && 'list' in value;

/** In Jinja and Go templates, every string or list except the empty one is true. */
function toTruthValue(value: ValueOrUnknown): boolean | null {
  if (value === null) return null;
  return isList(value) ? value.list.length > 0 : Boolean(value);
}

const negate = (value: ValueOrUnknown): ValueOrUnknown => (value === null ? null : !toTruthValue(value));

function areValuesEqual(value: ValueOrUnknown, other: ValueOrUnknown): boolean | null {
  if (value === null || other === null || isList(value) || isList(other)) return null;
  if (typeof value === typeof other) return typeof value === 'object' ? null : value === other;
  if (typeof value === 'string') return areValuesEqual(other, value);
  if (typeof other !== 'string') return null;
  if (typeof value === 'boolean') return /^(?:true|false)$/.test(other) ? String(value) === other : null;
  const role = parseRoleName(other);
  return role === null || typeof value === 'number' ? null : role === value.role;
}

/** One true operand decides `or` and one false operand decides `and`, even if the others are unknown. */
function evaluateAndOr(parts: readonly ValueOrUnknown[], decisive: boolean): ValueOrUnknown {
  const truths = parts.map(toTruthValue);
  if (truths.includes(decisive)) return decisive;
  return truths.includes(null) ? null : !decisive;
}

/** A term is a word, a quoted string, or a nested list for an expression in parentheses. */
type ExpressionTerm = string | readonly ExpressionTerm[];

function parseTerms(expression: string): readonly ExpressionTerm[] {
  const open: ExpressionTerm[][] = [[]];
  for (const [word] of expression.matchAll(/"[^"]*"|'[^']*'|[=!]=|[\w.$]+|\S/g)) {
    if (word === '(') open.push([]);
    else {
      const term = word === ')' && open.length > 1 ? (open.pop() ?? []) : word;
      open.at(-1)?.push(term);
    }
  }
  return open.length === 1 ? (open[0] ?? []) : [];
}

function evaluateToken(word: string, known: KnownVariables): ValueOrUnknown {
  if (/^(["'])[^\\]*\1$/.test(word)) return word.slice(1, -1);
  return known.get(word) ?? null;
}

function splitTerms(terms: readonly ExpressionTerm[], word: string): readonly (readonly ExpressionTerm[])[] {
  const at = terms.indexOf(word);
  return at === -1 ? [terms] : [terms.slice(0, at), ...splitTerms(terms.slice(at + 1), word)];
}

function evaluateJinja(terms: ExpressionTerm, known: KnownVariables): ValueOrUnknown {
  if (typeof terms === 'string') return evaluateToken(terms, known);
  const evaluate = (term: ExpressionTerm): ValueOrUnknown => evaluateJinja(term, known);
  // "A if B else C" has lower precedence than every operator handled here, so it cannot be evaluated.
  if (terms.includes('if')) return null;
  for (const word of ['or', 'and']) {
    if (terms.includes(word)) return evaluateAndOr(splitTerms(terms, word).map(evaluate), word === 'or');
  }
  const [first = '', operator, second = ''] = terms;
  if (first === 'not') return negate(evaluate(terms.slice(1)));
  if (terms.length === 1) return evaluate(first);
  if (terms.length !== 3 || (operator !== '==' && operator !== '!=')) return null;
  const isSame = areValuesEqual(evaluate(first), evaluate(second));
  return operator === '==' ? isSame : negate(isSame);
}

function evaluateGoTemplate(terms: ExpressionTerm, known: KnownVariables): ValueOrUnknown {
  if (typeof terms === 'string') return evaluateToken(terms, known);
  const [name = '', ...rest] = terms;
  if (rest.length === 0) return evaluateGoTemplate(name, known);
  if (rest.includes('|')) return null;
  const values = rest.map((term) => evaluateGoTemplate(term, known));
  const [first = null, ...others] = values;
  if (name === 'and' || name === 'or') return evaluateAndOr(values, name === 'or');
  if (name === 'not') return negate(first);
  if (name === 'has') return typeof first === 'string' && isList(others[0]) ? others[0].list.includes(first) : null;
  if (name !== 'eq' && name !== 'ne') return null;
  const isSame = evaluateAndOr(
    others.map((value) => areValuesEqual(first, value)),
    true,
  );
  return name === 'eq' ? isSame : negate(isSame);
}

/** Evaluates the condition of an `if`. Returns null if only the folder's own tool can decide it. */
export const evaluateCondition = (
  expression: string,
  language: 'jinja' | 'go',
  known: KnownVariables,
): boolean | null =>
  toTruthValue((language === 'go' ? evaluateGoTemplate : evaluateJinja)(parseTerms(expression), known));
