import { type Document, isScalar, parseAllDocuments, parseDocument, stringify, visit, YAMLParseError } from 'yaml';

type YamlOptions = Parameters<typeof parseDocument>[1];

/** Errors quote nothing, as the text may be secret. The library's own search for duplicate keys takes quadratic time. */
const baseOptions = { logLevel: 'silent', prettyErrors: false, uniqueKeys: false } as const;

/** Go reads a lone CR as a line break. Offsets stay the same. */
const replaceLoneCarriageReturns = (text: string): string => text.replace(/\r(?!\n)/g, '\n');

function withDuplicateKeyErrors<T extends Document>(document: T): T {
  if (document.errors.length > 0) return document;
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { value, range } of items.map(({ key }) => key).filter(isScalar)) {
        const [start = 0, end = 0] = range ?? [];
        if (seen.has(value)) document.errors.push(new YAMLParseError([start, end], 'DUPLICATE_KEY', 'duplicate key'));
        seen.add(value);
      }
    },
  });
  return document;
}

export const parseYamlDocument = (text: string, options?: YamlOptions): Document.Parsed =>
  withDuplicateKeyErrors(parseDocument(replaceLoneCarriageReturns(text), { ...baseOptions, ...options }));

export const parseYamlDocuments = (text: string, options: YamlOptions): readonly Document.Parsed[] =>
  [...parseAllDocuments(replaceLoneCarriageReturns(text), { ...options, ...baseOptions })].map(withDuplicateKeyErrors);

/** Applies `change` to the value of each document. Comments are lost. Returns null if the text is not valid YAML. */
export function changeYamlDocuments(text: string, change: (value: unknown) => unknown): string | null {
  const documents = parseYamlDocuments(text, { intAsBigInt: true });
  if (documents.some(({ errors }) => errors.length > 0)) return null;
  try {
    return documents.map((document) => stringify(change(document.toJS()), { lineWidth: 0 })).join('---\n');
  } catch {
    // Its aliases cannot be resolved.
    return null;
  }
}
