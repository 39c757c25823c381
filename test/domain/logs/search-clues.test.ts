import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { compileLogFilter, compileTextSearch, type SearchPattern } from '../../../source/domain/logs/filter.ts';
import { joinShownText, parseLogLine } from '../../../source/domain/logs/line.ts';
import { createFilteredSequence } from '../../../source/domain/logs/selection.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { appendLines } from '../../helpers/log-lines.ts';
import { cases } from '../../helpers/property-seed.ts';
import { noFilter, patternOf } from './naive.ts';

function isFound(pattern: SearchPattern | null, line: string): boolean {
  const archive = createLogArchive(1_000_000);
  appendLines(archive, createServiceLogSource('10.0.0.1', 'kubelet'), [line]);
  const hits = createFilteredSequence(archive, compileLogFilter(noFilter, pattern));
  hits.advance(1, () => 0);
  return hits.count === 1;
}

const line = String.raw`{"ts":1798320719598.1,"caller":"a.go:8","msg":"Lost volume \"photos\" \u003e caf\u00e9","v":0,"pid":273,"err":"EOF"}`;

describe('searching the shown text', () => {
  it('shows the error before other fields', () => {
    expect(joinShownText(parseLogLine(line, 0))).toBe('Lost volume "photos" > café  err=EOF v=0 pid=273 caller=a.go:8');
  });

  it.each([
    'pid=273',
    'volume "photos"',
    '"pid":273',
    'café',
    '>',
    'EOF v=0',
    '/^lost/',
    '/none|pid=\\d+/',
    '/(none|v)=0/',
    '/pids?=2{1,2}73/',
    '/\\x70id=/',
    '/none|/',
  ])('finds %s', (typed) => {
    expect(isFound(patternOf(typed), line)).toBe(true);
  });

  it.each(['pid=274', 'v=273', 'PID=273', 'photos volume', '/^volume/'])('does not find %s', (typed) => {
    expect(isFound(patternOf(typed), line)).toBe(false);
  });

  it.each(['volume', 'pid=274', '/pod=\\d+/', '/\\d{20}/'])('does not format a line to rule out %s', (typed) => {
    expect(patternOf(typed).mayMatchShown('{"msg":"Started","pid":273}')).toBe(false);
  });

  it('finds any shown part of a recorded line, as text and as a regular expression', async () => {
    const lines = gunzipSync(readFileSync('test/fixtures/service-logs.txt.gz')).toString().trim().split('\n');
    await fc.assert(
      fc.property(fc.constantFrom(...lines), fc.nat(), fc.integer({ min: 1, max: 40 }), (raw, at, length) => {
        const shown = joinShownText(parseLogLine(raw, 0));
        fc.pre(shown !== '');
        const part = shown.slice(at % shown.length).slice(0, length);
        expect(isFound(compileTextSearch(part), raw), part).toBe(true);
        expect(isFound(patternOf(`/${part.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&')}/`), raw), part).toBe(true);
      }),
      { numRuns: cases(300) },
    );
  });
});
