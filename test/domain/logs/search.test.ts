import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compileTextSearch, findMatchRanges, matchesSearch, parseSearch } from '../../../source/domain/logs/filter.ts';
import { cases } from '../../helpers/property-seed.ts';
import { lineText } from './archive-lab.ts';
import { naivelyHas, patternOf, typedPatterns } from './naive.ts';

const parts = (typed: string, line: string): readonly string[] =>
  findMatchRanges(patternOf(typed), line).map(({ from, to }) => line.slice(from, to));

const problemOf = (typed: string): string | null => {
  const pattern = parseSearch(typed);
  return pattern !== null && 'problem' in pattern ? pattern.problem : null;
};

function isValidRegex(source: string, flags = ''): boolean {
  try {
    return new RegExp(source, flags) instanceof RegExp;
  } catch {
    return false;
  }
}

describe('searches', () => {
  it('match as the naive way does', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...typedPatterns), lineText, (typed, line) => {
        const found = findMatchRanges(patternOf(typed), line);
        const has = naivelyHas(typed, line);
        expect(matchesSearch(patternOf(typed), line)).toBe(has);
        if (!has) expect(found).toEqual([]);
        let end = 0;
        for (const { from, to } of found) {
          expect(from).toBeGreaterThanOrEqual(end);
          expect(to).toBeGreaterThan(from);
          expect(line.slice(from, to).isWellFormed()).toBe(true);
          end = to;
        }
        expect(end).toBeLessThanOrEqual(line.length);
      }),
      { numRuns: cases(2000) },
    );
  });

  it('are nothing for nothing', () => {
    expect(parseSearch('')).toBeNull();
    expect(compileTextSearch('')).toBeNull();
  });

  it('do not mind case while they are all small', () => {
    expect(parts('error', 'Error ERROR err')).toEqual(['Error', 'ERROR']);
    expect(parts('Error', 'Error ERROR error')).toEqual(['Error']);
    expect(parts('/err\\w*/', 'Error ERROR err')).toEqual(['Error', 'ERROR', 'err']);
    expect(parts('/Err\\w*/', 'Error ERROR err')).toEqual(['Error']);
    expect(parts('/[Ee]rr/', 'Err ERR err')).toEqual(['Err', 'err']);
    expect(parts('/\\S+\\W/', 'ABC!')).toEqual(['ABC!']);
    expect(parts('größe', 'GRÖßE')).toEqual(['GRÖßE']);
  });

  it('ignore case in a range that spans capitals without naming one', () => {
    expect(parts('/[1-a]+/', 'ERROR error')).toEqual(['ERROR', 'error']);
    expect(parts('/[^1-a]+/', 'ERROR, error')).toEqual([', ']);
    expect(parts('/[.-_-]+/', 'ETCD-1')).toEqual(['ETCD-1']);
    expect(parts('/[a-é]+/', 'GRÖßE')).toEqual(['GRÖßE']);
    expect(parts('/X[1-a]+/', 'XERROR Xerror')).toEqual(['XERROR']);
  });

  it('take a hyphen at the end of a class literally', () => {
    expect(parts('/[^a-z.-]+/', 'kube-1.local:80')).toEqual(['1', ':80']);
    expect(parts('/[^_\\-]+/', 'a-b_c')).toEqual(['a', 'b', 'c']);
    expect(parts('/[^\\\\-]+/', 'a-b\\c')).toEqual(['a', 'b', 'c']);
    expect(parts('/[^+--]+/', 'a,b-c')).toEqual(['a', 'b', 'c']);
  });

  it('find the first match whatever they matched before', () => {
    const pattern = patternOf('etcd');
    expect(matchesSearch(pattern, 'etcd is up')).toBe(true);
    expect(findMatchRanges(pattern, 'etcd is up')).toEqual([{ from: 0, to: 4 }]);
    expect(parts('/[^ ]+/', 'etcd is up')).toEqual(['etcd', 'is', 'up']);
  });

  it('refuse a range that is out of order only once its character code is read', () => {
    expect(parseSearch('/[b-\\u{31}]/')).toHaveProperty('problem');
  });

  it('keep their place behind characters that become two in small letters', () => {
    expect(parts('/b+/', 'İİKBB')).toEqual(['BB']);
    expect(parts('bb', 'İİKBB')).toEqual(['BB']);
  });

  it('take text as text', () => {
    expect(parts('a.b(c)[d]{2}+*?^$||\\', 'xa.b(c)[d]{2}+*?^$||\\x')).toEqual(['a.b(c)[d]{2}+*?^$||\\']);
    expect(parts('a/b', 'a/b')).toEqual(['a/b']);
    expect(findMatchRanges(compileTextSearch('/etc/') ?? patternOf('x'), 'in /etc/ssl')).toEqual([{ from: 3, to: 8 }]);
  });

  it('accept wide counts and the syntax of Go', () => {
    expect(parts('/error.{0,40}timeout/', 'an ERROR: i/o timeout')).toEqual(['ERROR: i/o timeout']);
    expect(parts('/error.{0,40}timeout/', `error${' '.repeat(41)}timeout`)).toEqual([]);
    expect(parts('/(?i)Etcd[[:digit:]]\\p{L}/', 'eTCD3ä')).toEqual(['eTCD3ä']);
  });

  it('give whole characters', () => {
    expect(parts('/./', '😀a')).toEqual(['😀', 'a']);
    expect(parts('/😀{2}/', '😀😀')).toEqual(['😀😀']);
    expect(parts('/x*/', 'axxb')).toEqual(['xx']);
  });

  it('repeat as often as is said', () => {
    const hex = 'x 0123456789abcdef0123456789abcdef01 y';
    expect(parts('/[0-9a-f]{32}/', hex)).toEqual(['0123456789abcdef0123456789abcdef']);
    expect(parts('/[0-9a-f]{20,}/', hex)).toEqual(['0123456789abcdef0123456789abcdef01']);
    expect(parts('/[0-9a-f]{20,}?/', hex)).toEqual(['0123456789abcdef0123']);
    expect(parts('/[0-9a-f]{18,22}/', hex)).toEqual(['0123456789abcdef012345']);
    expect(parts('/\\d{0,}a{0}b{1}/', '12b ab')).toEqual(['12b', 'b']);
    expect(parts('/(ab){2,3}/', 'abababab')).toEqual(['ababab']);
    expect(parts('/\\x61{3}/', 'aaaa')).toEqual(['aaa']);
  });

  it.each([
    ['/abc', 'the regular expression is not finished: a / is missing at the end'],
    ['/', 'the regular expression is not finished: a / is missing at the end'],
    ['/a\\/', 'the regular expression is not finished: a / is missing at the end'],
    ['//', 'the regular expression is empty'],
    ['/(/', 'invalid regular expression: missing closing )'],
    ['/[/', 'invalid regular expression: missing closing ]'],
    ['/*/', 'invalid regular expression: missing argument to repetition operator'],
    ['/a\\(b)/', 'invalid regular expression: unexpected )'],
    ['/(?=a)/', 'look-around and back-references are not supported, because they can take forever'],
    ['/(?<!a)b/', 'look-around and back-references are not supported, because they can take forever'],
    ['/(a)\\1/', 'look-around and back-references are not supported, because they can take forever'],
    ['/(?<n>a)\\k<n>/', 'look-around and back-references are not supported, because they can take forever'],
    ['/a{1001}/', 'invalid regular expression: invalid repeat count'],
    ['/(abc){1000}/', 'the regular expression is too large: it needs more than 2500 instructions'],
    ['/\\<etcd/', '\\< is not supported; use \\b for the start or end of a word'],
    ['/\\hetcd/', 'invalid regular expression: \\h has no meaning'],
    ['/a{,3}/', 'a count needs a minimum: write {0,3}'],
  ])('say what is wrong with %s', (typed, problem) => {
    expect(problemOf(typed)).toBe(problem);
  });

  it('take a letter written by its code for that letter', () => {
    expect(parts('/\\x45rror/', 'Error error')).toEqual(['Error']);
    expect(parts('/[\\x41-\\x5a]+/', 'xETCDx')).toEqual(['ETCD']);
    expect(parts('/\\u{65}rr/', 'Err err')).toEqual(['Err', 'err']);
    expect(parts('/\\u{1F600}+\\x2e/', 'a😀😀.')).toEqual(['😀😀.']);
    expect(parts('/[\\x5d\\x2d]+/', 'a]-]b')).toEqual([']-]']);
  });

  it('take a sign outside the basic plane for one', () => {
    const pattern = patternOf('/^a😀?b$/');
    expect(['ab', 'a😀b', 'a\ud83db', 'a😀😀b'].map((line) => matchesSearch(pattern, line))).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });

  it('never throw, whatever is typed', async () => {
    // Without signs of two halves, which JavaScript's own expressions take apart: see above.
    const piece = fc.constantFrom(...'ab(){}[]|*+?.^$\\/-:=!<>,k1920 é'.split(''), '(?', '(?:', '(?<', '[^', '{20}');
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), lineText, (pieces, line) => {
        const source = pieces.join('');
        const pattern = parseSearch(`/${source}/`);
        if (pattern === null) throw new Error('a regular expression is something');
        if ('problem' in pattern) return;
        if (!isValidRegex(source, 'u')) return;
        const expected = new RegExp(source, 'iu').test(line);
        expect(matchesSearch(pattern, line)).toBe(expected);
        expect(Array.isArray(findMatchRanges(pattern, line))).toBe(true);
      }),
      { numRuns: cases(5000) },
    );
  });

  it('match in a class what JavaScript matches', async () => {
    const member = fc.constantFrom(...'az19 !._`~é-^'.split(''), '-', '-', '\\-', '\\d', '\\s', '\\W', '\\\\');
    const line = fc.constantFrom(...'aAmMzZ5 ,-_^\\éÉöÖ'.split(''));
    await fc.assert(
      fc.property(fc.array(member, { maxLength: 5 }), line, (members, text) => {
        const source = `[${members.join('')}]`;
        fc.pre(isValidRegex(source));
        expect(matchesSearch(patternOf(`/${source}/`), text)).toBe(new RegExp(source, 'i').test(text));
      }),
      { numRuns: cases(2000) },
    );
  });

  it('end on lines that make others try for ever', () => {
    const line = `${'a'.repeat(60_000)}!`;
    for (const typed of ['/(a+)+$/', '/(a|aa)+$/', '/(.*)(.*)(.*)x/', '/(?:a*)*b/', '/A|(a+a+)+y/']) {
      expect(matchesSearch(patternOf(typed), line)).toBe(false);
    }
  });
});
