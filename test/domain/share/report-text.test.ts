import { describe, expect, it } from 'vitest';
import { excerptLog } from '../../../source/domain/share/log-excerpt.ts';
import { formatMarkdownReport, maxReportLength } from '../../../source/domain/share/markdown.ts';

describe('the Markdown', () => {
  it('keeps text from outside in its block and its title', () => {
    const part = { title: '</summary><img>@all #1', lines: ['```', '</details> `````'], isFolded: true };
    expect(formatMarkdownReport('Intro', [part, { title: 'Empty', lines: [] }])).toBe(
      'Intro\n\n<details><summary>_/summary__img__all _1</summary>\n\n``````text\n```\n</details> `````\n``````\n\n</details>\n',
    );
  });

  it('shortens the longest folded part until it fits an issue, and keeps its ends', () => {
    const lines = Array.from({ length: 9000 }, (_, at) => `line ${at} of the log`);
    const parts = [
      { title: 'Error', lines: ['e'.repeat(5000)] },
      { title: 'Log', lines, isFolded: true },
      { title: 'One', lines: ['x'.repeat(99_000)], isFolded: true },
    ];
    const text = formatMarkdownReport('', parts);
    expect(text.length).toBeLessThanOrEqual(maxReportLength);
    for (const kept of ['e'.repeat(5000), 'line 0 of', 'line 8999 of', 'log\n[… shortened to fit]\nline'])
      expect(text).toContain(kept);
  });
});

describe('the excerpt of a log', () => {
  const toWord = (at: number): string => at.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'.charAt(Number(digit)));
  const filler = Array.from({ length: 200 }, (_, at) => `starting x${toWord(at)}x`);
  const excerpt = (lines: readonly string[], quotes: readonly string[] = []) =>
    excerptLog(lines, { since: null, quotes, now: 0, maxLines: 25 });

  it('is the whole of a short log', () => {
    expect(excerpt(['a', 'a', 'a'])).toEqual(['a', 'a', 'a']);
  });

  it('counts a line that fills a short log', () => {
    expect(excerpt(Array(7).fill('a'))).toEqual(['a', '[… 5]', 'a [7 times]']);
  });

  it('has the quoted line with its context, the errors and the end, in order', () => {
    const lines = filler.with(20, 'mount failed').with(100, 'the disk is not there');
    expect(excerpt(lines, ['kubelet: the disk is not there'])).toEqual([
      ...['[… 20]', 'mount failed', '[… 71]', ...lines.slice(92, 105), '[… 84]'],
      ...lines.slice(189),
    ]);
  });

  it('gives a line that repeats the first and the last time', () => {
    const lines = Array.from({ length: 100 }, (_, at) => `attempt ${at} failed`);
    expect(excerpt(lines)).toEqual(['attempt 0 failed', '[… 98]', 'attempt 99 failed [100 times]']);
  });
});
