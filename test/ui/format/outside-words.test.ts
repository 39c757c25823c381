import { expect, it } from 'vitest';
import { withoutDialPrefix } from '../../../source/domain/base/failure.ts';
import { splitLogFields } from '../../../source/ui/logs/log-line.tsx';

it.each([
  ['dial tcp 10.0.0.1:50000: connect: no route to host', '10.0.0.1', 'no route to host'],
  ['dial tcp [fd00::1]:50000: i/o timeout', 'fd00::1', 'i/o timeout'],
  ['dial tcp 10.0.0.11:50000: i/o timeout', '10.0.0.1', 'dial tcp 10.0.0.11:50000: i/o timeout'],
])('strips the dial prefix from “%s” only if the address is %s', (message, address, short) => {
  expect(withoutDialPrefix(message, address)).toBe(short);
});

it('gives each field of a log line its own row, and loses nothing', () => {
  const fields = ['err="a \\"b c=d\\" e"', 'pods=[one two]', 'pod="media/jellyfin-0"', 'kubelet.go:25'];
  expect(splitLogFields(fields.join(' '))).toEqual(fields);
  expect(splitLogFields('no fields, "and an open=quote')).toEqual(['no fields, "and an open=quote']);
});
