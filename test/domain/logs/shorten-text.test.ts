import { expect, it } from 'vitest';
import { shortenText } from '../../../source/domain/logs/shorten-text.ts';
import { anonymize } from '../../../source/domain/share/anonymize.ts';

it.each([
  ['one two three', 13, 'end', 'one two three'],
  ['one two three', 12, 'end', 'one two …'],
  ['["a.example","b.example"]', 20, 'end', '["a.example" …'],
  ['get https://a.example/b,c,d,e,f now', 28, 'end', 'get …'],
  ['https://a.example/long/path', 10, 'end', 'https://a.example/long/path'],
  [`https://a.example/${'b'.repeat(300)}`, 80, 'end', '…'],
  ['語'.repeat(300), 5, 'end', '語語語 …'],
  ['get https://a.example/long/path: EOF', 20, 'middle', 'get … EOF'],
] as const)('shortens %s to %i without its %s', (text, length, drop, expected) => {
  expect(shortenText(text, length, drop)).toBe(expected);
});

it.each(['end', 'middle'] as const)('leaves nothing private, wherever it cuts the %s', (drop) => {
  const part = 'at nas.smith.de 85.214.7.9 2a01:4f8:c0c:1::1 password: hunter2 SerialNumber: 4C530001 failed';
  for (const text of [`${part}${' and'.repeat(30)}`, `${'and '.repeat(30)}${part}`]) {
    for (let length = 10; length < text.length; length++) {
      const short = shortenText(text, length, drop);
      expect(short.length).toBeLessThanOrEqual(length);
      expect(anonymize(short, { serials: [], nodes: [], hosts: [] })).not.toMatch(/smi|214|4f8|hun|ter2|4C5|0001/);
    }
  }
});
