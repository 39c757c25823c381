import { expect, it } from 'vitest';
import { findKeyErrorLines } from '../../../../source/domain/doctor/logs/log-errors.ts';
import { excerptLog } from '../../../../source/domain/share/log-excerpt.ts';
import { parseLogLines } from '../../../../source/talosctl/readings/doctor.ts';
import { readAt as now } from '../../../helpers/nodes.ts';
import { readTrace, toCriLine, toCriLines } from '../../../helpers/traces.ts';

const node = '192.0.2.1';
const read = (lines: readonly string[]) =>
  parseLogLines(lines.map((line) => `${node}: ${line}\n`).join(''), [node], () => true, now).values.get(node) ?? [];

it.each([
  [
    'java',
    'Exception in thread "main" java.lang.IllegalStateException: cannot charge: java.net.ConnectException: Connection refused',
  ],
  ['go', 'panic: runtime error: invalid memory address or nil pointer dereference'],
  ['zap', 'z/main.go:3 cannot charge (order=7)'],
  ['python', 'SystemError: cannot charge'],
  ['python-group', 'KeyError: 2'],
  ['node', 'TypeError: cannot charge: Error: refused'],
])('quotes a %s trace by its error and cause', (name, quote) => {
  expect(findKeyErrorLines(read(toCriLines(['INFO ready', ...readTrace(name)])), { now, hasExited: true })).toEqual([
    quote,
  ]);
});

it('hides a secret that the runtime has split', () => {
  expect(read([toCriLine('pass', 0, 'stderr P'), toCriLine('word=hunter2')])).toEqual([toCriLine('password=[hidden]')]);
});

it('reports a repeated trace whole, the first and the last time', () => {
  const trace = read(readTrace('java'));
  const lines = excerptLog(Array.from({ length: 9 }, () => trace).flat(), {
    now,
    since: null,
    quotes: [],
    maxLines: 60,
  });
  expect(lines).toEqual([...trace, '[… 168]', `${trace[0]} [9 times]`, ...trace.slice(1)]);
});

it('keeps the cause of a trace that is too long for the report', () => {
  const trace = read(readTrace('java'));
  expect(excerptLog(trace, { now, since: null, quotes: [], maxLines: 10 })).toEqual([
    ...trace.slice(0, 2),
    '[… 10]',
    ...trace.slice(12, 15),
    '[… 9]',
  ]);
});
