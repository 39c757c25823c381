import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createMarkedOutputReader } from '../../source/jump/workers.ts';

it('emits the output between markers immediately, however it is split into chunks', async () => {
  const output = Buffer.from('a\x1e\x1eab\x1eabd é\n\x1e');
  const source = Buffer.concat([Buffer.from('Welcome\n\x1eabc '), output, Buffer.from('\x1eabc 12\nlate')]);
  await fc.assert(
    fc.property(fc.array(fc.nat(source.length), { maxLength: 12 }), (cuts) => {
      const heard: Buffer[] = [];
      const ends: number[] = [];
      const take = createMarkedOutputReader('abc', {
        onBytes: (piece) => heard.push(Buffer.from(piece)),
        onEnd: (exitCode) => ends.push(exitCode),
      });
      const places = [0, ...cuts.toSorted((a, b) => a - b), source.length];
      for (const [at, end] of places.slice(1).entries()) take(source.subarray(places[at], end));
      expect(Buffer.concat(heard)).toEqual(output);
      expect(ends).toEqual([12]);
    }),
  );
  const lines: string[] = [];
  const take = createMarkedOutputReader('abc', { onBytes: (piece) => lines.push(piece.toString()), onEnd() {} });
  take(Buffer.from('\x1eabc one line\n'));
  expect(lines).toEqual(['one line\n']);
});
