import { describe, expect, it } from 'vitest';
import { compileLogFilter, matchesSearch, parseLogFilter, parseSearch } from '../../../source/domain/logs/filter.ts';
import { loadRegexEngine } from '../../../source/domain/logs/regex.ts';
import { noFilter, patternOf } from './naive.ts';

/** Which of the lines pass. @throws Error when there is a problem with the filter */
function passing(typed: string, lines: readonly string[]): readonly string[] {
  const filter = parseLogFilter(typed, Date.now());
  if ('problem' in filter) throw new Error(filter.problem);
  return lines.filter(
    (line) =>
      filter.include.every((pattern) => matchesSearch(pattern, line)) &&
      !filter.exclude.some((pattern) => matchesSearch(pattern, line)),
  );
}

await loadRegexEngine();

describe('parseLogFilter', () => {
  it('matches lines with every included term and no excluded one', () => {
    const lines = ['etcd is slow', 'etcd two words', 'two words', 'etcd  two words, not this'];
    expect(passing('etcd "two words"', lines)).toEqual([lines[1], lines[3]]);
    expect(passing('etcd -slow -"not this"', lines)).toEqual([lines[1]]);
    expect(passing('/^etcd .* words/ -/, not/', lines)).toEqual([lines[1]]);
    expect(passing('', lines)).toEqual(lines);
    expect(passing('   ', lines)).toEqual(lines);
  });

  it('takes !word and a|b, as lists do', () => {
    const lines = ['probe failed', 'compact done', 'a | b != c'];
    expect(passing('probe|compact', lines)).toEqual(lines.slice(0, 2));
    expect(passing('!probe|compact', lines)).toEqual([lines[2]]);
    expect(passing('! probe !"b !="', lines)).toEqual([lines[1]]);
    expect(passing('| !=', lines)).toEqual([lines[2]]);
    expect(passing('"probe|compact"', lines)).toEqual([]);
  });

  it('lets a search take a|b, and sends !word to the filter', () => {
    expect(['too long', 'slow', 'long'].map((line) => patternOf('too long|slow').test(line))).toEqual([
      true,
      true,
      false,
    ]);
    expect(parseSearch('!intel')).toEqual({ problem: expect.stringContaining('filter them with !intel') });
  });

  it('treats a lone -, and a / or " inside a word, as literal text', () => {
    expect(passing('-', ['a - b', 'ab'])).toEqual(['a - b']);
    expect(passing('a/b', ['a/b', 'ab'])).toEqual(['a/b']);
    expect(passing('a"b', ['a"b', 'ab'])).toEqual(['a"b']);
    expect(passing('--tail', ['-tail', 'tail'])).toEqual(['tail']);
    expect(passing('"/etc/ssl"', ['in /etc/ssl', 'etc'])).toEqual(['in /etc/ssl']);
    expect(passing('"" x', ['x', 'y'])).toEqual(['x']);
  });

  it('ends a regular expression at a / followed by a space', () => {
    expect(passing('/a b/ c', ['a b c', 'a b', 'c'])).toEqual(['a b c']);
    expect(passing('/a/b c/', ['xa/b c', 'a'])).toEqual(['xa/b c']);
    expect(passing('/a\\/ b/', ['a/ b'])).toEqual(['a/ b']);
  });

  it.each([
    ['etcd "two', 'the quoted text is not finished: a " is missing at the end'],
    ['-"', 'the quoted text is not finished: a " is missing at the end'],
    ['etcd /two words', 'the regular expression is not finished: a / is missing at the end'],
    ['-/x', 'the regular expression is not finished: a / is missing at the end'],
    ['ok /(/', 'invalid regular expression: missing closing )'],
  ])('reports the syntax error in %s', (typed, problem) => {
    expect(parseLogFilter(typed, Date.now())).toEqual({ problem });
  });
});

describe('compileLogFilter', () => {
  it('scans for the longest literal first', () => {
    const filter = { ...noFilter, include: [patternOf('/a+/'), patternOf('ab')] };
    const test = compileLogFilter(filter, patternOf('abc'));
    expect(test.scan?.length).toBe(3);
    expect(test.include.map(({ length }) => length)).toEqual([2, 0]);
    expect(compileLogFilter(noFilter, null).scan).toBeNull();
  });
});
