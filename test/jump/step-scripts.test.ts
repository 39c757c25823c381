import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createFrameReader, type StepFrame } from '../../source/jump/step-scripts.ts';

/** All that was told, pieces of one stream put together. */
function read(pieces: readonly Buffer[]) {
  const text = { out: '', err: '' };
  const ends: StepFrame[] = [];
  const take = createFrameReader((reported) => {
    if (reported.kind === 'out' || reported.kind === 'err') text[reported.kind] += reported.bytes.toString('latin1');
    else ends.push(reported);
  });
  for (const piece of pieces) take(piece);
  return { ...text, ends };
}

describe('the output of a step on the jump host', () => {
  const whole = Buffer.from('out 5\nab\ncderr 3\nexit.\nout 1\n\nexit 7\n', 'latin1');

  it('parses the same however it is split into chunks', async () => {
    const expected = { out: 'ab\ncd\n', err: 'exi', ends: [] };
    // The bytes of a frame may look like a frame.
    expect(read([Buffer.from('out 5\nab\ncderr 3\nexiout 1\n\n')])).toEqual(expected);
    await fc.assert(
      fc.property(fc.array(fc.nat(30), { maxLength: 12 }), (cuts) => {
        const source = Buffer.from('out 7\nexit 1\nerr 4\ngone.\nexit 12\n');
        const places = [0, ...cuts.toSorted((a, b) => a - b), source.length];
        const pieces = places.slice(1).map((end, at) => source.subarray(places[at], end));
        expect(read(pieces)).toEqual({ out: 'exit 1\n', err: 'gone', ends: [{ kind: 'exit', code: 12 }] });
      }),
    );
  });

  it('is rejected when malformed', () => {
    expect(() => read([whole])).toThrow('unexpected response');
    expect(read([Buffer.from('.\ngone\n')]).ends).toEqual([{ kind: 'gone' }]);
  });
});
