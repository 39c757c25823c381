import { expect, it } from 'vitest';
import { joinShownText, parseLogLine } from '../../../source/domain/logs/line.ts';

const show = (level: string, text: string): string =>
  joinShownText(parseLogLine(`${level}1123 04:58:06.551000    2231 a.go:8] ${text}`, 0));

it('puts the cause of an error before its other fields, without escapes', () => {
  const text = '"Sync failed" podUID="a4" err="failed to \\"Start\\""';
  expect(show('E', text)).toBe('Sync failed  err=failed to "Start"  podUID="a4" a.go:8');
  expect(show('I', text)).toBe('Sync failed  podUID="a4" err="failed to \\"Start\\"" a.go:8');
});

it('puts the message before a source file', () => {
  expect(show('W', 'k8s.io/factory.go:160: watch ended')).toBe('watch ended  a.go:8 k8s.io/factory.go:160');
  expect(show('W', 'registry.io:443: refused')).toBe('registry.io:443: refused  a.go:8');
});
