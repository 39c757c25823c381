import { parseAst } from 'vitest/node';

/** A node of the syntax tree (ESTree), with the fields that are read here. */
interface Syntax {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly operator?: string;
  readonly value?: unknown;
  readonly regex?: { readonly pattern: string };
  readonly quasis?: readonly { readonly value: { readonly raw: string } }[];
  readonly id?: Syntax;
  readonly imported?: Syntax;
  readonly init?: Syntax | null;
  readonly left?: Syntax;
  readonly right?: Syntax;
  readonly object?: Syntax;
  readonly property?: Syntax;
  readonly callee?: Syntax;
  readonly expression?: Syntax;
  readonly literal?: Syntax;
  readonly discriminant?: Syntax;
  readonly test?: Syntax | null;
  readonly arguments?: readonly Syntax[];
  readonly elements?: readonly (Syntax | null)[];
  readonly cases?: readonly Syntax[];
}

function nodesOf(value: unknown, found: Syntax[] = []): Syntax[] {
  if (typeof value !== 'object' || value === null) return found;
  if ('type' in value) found.push(value as Syntax);
  for (const child of Object.values(value)) nodesOf(child, found);
  return found;
}

const treesBySources = new WeakMap<object, Map<string, Syntax[]>>();

/** Two searches of the same sources parse them once. */
function parse(sources: object, file: string, code: string): Syntax[] {
  const trees = treesBySources.get(sources) ?? new Map<string, Syntax[]>();
  const nodes = trees.get(file) ?? nodesOf(parseAst(code, { lang: file.endsWith('x') ? 'tsx' : 'ts' }));
  treesBySources.set(sources, trees.set(file, nodes));
  return nodes;
}

/** The names under which this project keeps sentences, also at the end of a longer name (`lastMessage`). */
const sentenceNames =
  'message|reason|remedy|hint|text|words|why|problem|sentence|title|description|summary|detail|note|warning|advice|cure|said|question';
const holdsSentence = new RegExp(`(^|_)(${sentenceNames})s?$`);
const searches = /^(startsWith|endsWith|includes|indexOf|lastIndexOf|replace|replaceAll|split|match|matchAll|search)$/;

/** Without what leaves the text as it is: `?.`, `!`, `?? ''`, `.trim()`, `[0]`. */
function bare(node: Syntax | undefined): Syntax | undefined {
  if (node?.expression && /^(Chain|Parenthesized|TS\w+)Expression$/.test(node.type)) return bare(node.expression);
  if (node?.operator === '??') return bare(node.left);
  if (typeof node?.property?.value === 'number') return bare(node.object);
  const isTidied = /^(trim\w*|toLowerCase|at|join)$/.test(node?.callee?.property?.name ?? '');
  return isTidied ? bare(node?.callee?.object) : node;
}

function isSentence(node: Syntax | undefined): boolean {
  const { name, property } = bare(node) ?? {};
  return holdsSentence.test((name ?? property?.name ?? '').replace(/[A-Z]/g, (big) => `_${big.toLowerCase()}`));
}

/** The text of a string, a template or a regular expression, the last without escapes and character classes. */
function textOf(node: Syntax | null | undefined): string | null {
  if (node?.regex) return node.regex.pattern.replace(/\\p\{\w+\}|\\.|\[[^\]]*\]/gi, '·');
  if (node?.quasis) return node.quasis.map(({ value }) => value.raw).join('·');
  return typeof node?.value === 'string' ? node.value : null;
}

/** What a node compares or searches, and with what. */
function pairsOf(node: Syntax): readonly (readonly [subject: Syntax | undefined, other: Syntax | null | undefined])[] {
  const { operator, left, right, callee, discriminant, cases } = node;
  if (operator === '===' || operator === '!==') {
    return [
      [left, right],
      [right, left],
    ];
  }
  if (cases) return cases.map(({ test }) => [discriminant, test]);
  const method = callee?.property?.name ?? '';
  const [first] = node.arguments ?? [];
  if (method === 'test' || method === 'exec') return [[first, callee?.object]];
  if (callee?.object?.elements && method === 'includes') return callee.object.elements.map((one) => [first, one]);
  return searches.test(method) ? [[callee?.object, first]] : [];
}

/** Two words or more. */
const phrases = /[a-z][a-z'-]+(?: [a-z](?:[a-z'-]*[a-z])?)+/gi;
/** In a sentence, one word beside a space is wording too: "reading ". */
const shortPhrases = /(?<= )[a-z]{3,}|[a-z]{3,}(?= )/gi;

/** The pattern of a regular expression, or what a string method searches for. */
function searchedFor(node: Syntax): string | null {
  if (node.regex) return textOf(node);
  const isSearch = node.callee?.name === 'RegExp' || searches.test(node.callee?.property?.name ?? '');
  return isSearch ? textOf(node.arguments?.[0]) : null;
}

/** What stands before the name of a constant outside of functions. */
const isAtTop = /(^|\n)(export )?const $/;

export interface MatchedText {
  readonly file: string;
  readonly line: number;
  readonly words: string;
}

/**
 * Finds the phrases that code searches for anywhere, and the words that it compares a sentence with.
 *
 * @param sources - the code, by file
 */
export function findMatchedText(sources: ReadonlyMap<string, string>): readonly MatchedText[] {
  const parsed = [...sources].map(([file, code]) => {
    const nodes = parse(sources, file, code);
    const constants = nodes.flatMap(({ id, init }) =>
      id?.name && textOf(init) !== null && isAtTop.test(code.slice(Math.max(0, id.start - 14), id.start))
        ? [[id.name, init] as const]
        : [],
    );
    const imported = new Set(nodes.map((node) => node.imported?.name));
    return { file, code, nodes, imported, constants: new Map(constants) };
  });
  const everyConstant = new Map(parsed.flatMap(({ constants }) => [...constants]));
  // A member of a union type is a value that the compiler checks, even if it reads like words.
  const typed = new Set(parsed.flatMap(({ nodes }) => nodes.map(({ literal }) => literal?.value)));

  return parsed.flatMap(({ file, code, nodes, imported, constants }) => {
    const resolved = (other: Syntax | null | undefined): string => {
      const name = other?.name ?? '';
      return textOf(constants.get(name) ?? (imported.has(name) ? everyConstant.get(name) : other)) ?? '';
    };
    return nodes.flatMap((node) => {
      const searched = searchedFor(node) ?? '';
      const compared = pairsOf(node).flatMap(([subject, other]) => (isSentence(subject) ? resolved(other) : []));
      const found = [
        ...(typed.has(searched) ? [] : (searched.match(phrases) ?? [])),
        ...compared.flatMap((text) => (typed.has(text) ? [] : (text.match(phrases) ?? text.match(shortPhrases) ?? []))),
      ];
      return [...new Set(found)].map((words) => ({
        file,
        line: code.slice(0, node.start).split('\n').length,
        words,
      }));
    });
  });
}
