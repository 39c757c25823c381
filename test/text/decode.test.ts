import { expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { describeYamlError } from '../../source/text/decode.ts';

it.each([
  ['a: 1\nb:\n\t- secret', 'is not valid YAML at line 3: indent it with spaces, not tabs'],
  ['a:\u00a0secret\nb: 1', 'is not valid YAML at line 1: it has a no-break space: type the space again'],
  ['```yaml\na: secret\n```', 'is not valid YAML at line 1: remove the ``` lines of Markdown'],
  ['a: 1\na: secret', 'has a duplicate key at line 2'],
  ['a: [secret', 'is not valid YAML at line 1'],
])('describes the YAML error in %j without quoting the content', (text, words) => {
  const [error] = parseDocument(text, { prettyErrors: false }).errors;
  expect(error && describeYamlError(text, error)).toBe(words);
});
