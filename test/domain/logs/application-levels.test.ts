import { expect, it } from 'vitest';
import { parseLogLine } from '../../../source/domain/logs/line.ts';

it.each([
  ['{"level":50,"msg":"x"}', 4],
  ['{"level":30,"msg":"x"}', 2],
  ['{"level":3,"msg":"x"}', 0],
  ['{"log.level":"error","message":"x"}', 4],
  ['[10:00:00] [ERR] [1] Main: x', 4],
  ['[10:00:00] [INF] [1] [ERR] x', 2],
  ['[10:00:00 WRN] x', 3],
  ['[2026-01-01 10:00:00.123][7][error][config] x', 4],
  ['2026-01-01 10:00:00.123 UTC [7] FATAL:  x', 5],
  ['2026-01-01 10:00:00,123 - app.db - ERROR - x', 4],
  ['2026-01-01 10:00:00.1|Error|Service|x', 4],
  ['10:00:00.123 [main] ERROR app.Main - x', 4],
  ['[Thu Jan 01 10:00:00 2026] [core:error] [pid 7] x', 4],
  ['ERROR:root:x', 4],
  ['ERRO[0001] x', 4],
  ['fail: App.Worker[0]', 4],
  ['[10:00:00] 0 error reports', 0],
  ['[main] found no ERROR', 0],
  ['10.0.0.1 - - [01/Jan/2026:10:00:00 +0000] "GET /ERROR" 200', 0],
])('reads the level of %s as %i', (line, level) => {
  expect(parseLogLine(`2026-01-01T10:00:00Z stdout F ${line}`, 0).level).toBe(level);
});
