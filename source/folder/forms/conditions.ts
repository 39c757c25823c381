/** A template variable holds a string, a number, a flag, or the machine's role (which matches any spelling). */
export type NamedValue = string | number | boolean | { readonly role: 'controlplane' | 'worker' };

/** A null value means that only the folder's own tool can know it. */
type Value = NamedValue | null;
type Known = ReadonlyMap<string, NamedValue>;

/** Returns the role that a word such as a folder name refers to, or null if it names no role. */
export function roleCalled(word: string): 'controlplane' | 'worker' | null {
  if (/^(?:control(?:[-_]?planes?|lers?)?|cp|masters?)$/i.test(word)) return 'controlplane';
  return /^workers?$/i.test(word) ? 'worker' : null;
}

/** In Jinja and Go templates, every string except the empty one is true. */
const toTruthValue = (value: Value): boolean | null => (value === null ? null : Boolean(value));
const negated = (value: Value): Value => (value === null ? null : !value);

function isEqual(one: Value, other: Value): boolean | null {
  if (one === null || other === null) return null;
  if (typeof one === typeof other) return typeof one === 'object' ? null : one === other;
  if (typeof one === 'string') return isEqual(other, one);
  if (typeof other !== 'string') return null;
  if (typeof one === 'boolean') return /^(?:true|false)$/.test(other) ? String(one) === other : null;
  const role = roleCalled(other);
  return role === null || typeof one === 'number' ? null : role === one.role;
}

/** One true operand decides `or` and one false operand decides `and`, even if the others are unknown. */
function joined(parts: readonly Value[], decisive: boolean): Value {
  const truths = parts.map(toTruthValue);
  if (truths.includes(decisive)) return decisive;
  return truths.includes(null) ? null : !decisive;
}

/** A term is a word, a quoted string, or a nested list for an expression in parentheses. */
type Term = string | readonly Term[];

function parseTerms(expression: string): readonly Term[] {
  const open: Term[][] = [[]];
  for (const [word] of expression.matchAll(/"[^"]*"|'[^']*'|[=!]=|[\w.$]+|\S/g)) {
    if (word === '(') open.push([]);
    else {
      const term = word === ')' && open.length > 1 ? (open.pop() ?? []) : word;
      open.at(-1)?.push(term);
    }
  }
  return open.length === 1 ? (open[0] ?? []) : [];
}

function evaluateToken(word: string, known: Known): Value {
  if (/^(["'])[^\\]*\1$/.test(word)) return word.slice(1, -1);
  return known.get(word) ?? null;
}

function splitAt(terms: readonly Term[], word: string): readonly (readonly Term[])[] {
  const at = terms.indexOf(word);
  return at === -1 ? [terms] : [terms.slice(0, at), ...splitAt(terms.slice(at + 1), word)];
}

function jinjaValue(terms: Term, known: Known): Value {
  if (typeof terms === 'string') return evaluateToken(terms, known);
  const of = (term: Term): Value => jinjaValue(term, known);
  // "A if B else C" has lower precedence than every operator handled here, so it cannot be evaluated.
  if (terms.includes('if')) return null;
  for (const word of ['or', 'and']) {
    if (terms.includes(word)) return joined(splitAt(terms, word).map(of), word === 'or');
  }
  const [first = '', operator, second = ''] = terms;
  if (first === 'not') return negated(of(terms.slice(1)));
  if (terms.length === 1) return of(first);
  if (terms.length !== 3 || (operator !== '==' && operator !== '!=')) return null;
  const isSame = isEqual(of(first), of(second));
  return operator === '==' ? isSame : negated(isSame);
}

function goValue(terms: Term, known: Known): Value {
  if (typeof terms === 'string') return evaluateToken(terms, known);
  const [name = '', ...rest] = terms;
  if (rest.length === 0) return goValue(name, known);
  if (rest.includes('|')) return null;
  const values = rest.map((term) => goValue(term, known));
  const [first = null, ...others] = values;
  if (name === 'and' || name === 'or') return joined(values, name === 'or');
  if (name === 'not') return negated(first);
  if (name !== 'eq' && name !== 'ne') return null;
  const isSame = joined(
    others.map((one) => isEqual(first, one)),
    true,
  );
  return name === 'eq' ? isSame : negated(isSame);
}

/** Evaluates the condition of an `if`. Returns null if only the folder's own tool can decide it. */
export const decideCondition = (expression: string, language: 'jinja' | 'go', known: Known): boolean | null =>
  toTruthValue((language === 'go' ? goValue : jinjaValue)(parseTerms(expression), known));
