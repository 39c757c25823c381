import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseInitialNodeStates, parseJsonStream } from '../../../source/talosctl/parse/json-stream.ts';
import degraded from '../../fixtures/talosctl/v1.13.3/degraded/get-machinestatus-n-192.168.1.101-192.168.1.102-192.168.1.103-o-json.json' with {
  type: 'json',
};

describe('parseJsonStream', () => {
  it('accepts pretty-printed and single-line objects', () => {
    expect(parseJsonStream('{\n  "a": 1\n}\n{"b":{"c":"}"}}\n')).toEqual({
      objects: [{ a: 1 }, { b: { c: '}' } }],
      broken: false,
    });
  });

  it.each([
    ['', [], false],
    ['\n\n', [], false],
    ['garbage', [], true],
    ['{"a":1}\ngarbage\n{"b":2}', [{ a: 1 }, { b: 2 }], true],
    ['{"a":1}\n{"b":', [{ a: 1 }], true],
    ['{"a":1}{oops}{"b":2}', [{ a: 1 }, { b: 2 }], true],
    ['{"a":"\\""}', [{ a: '"' }], false],
    // Cut within a long string: there are 2¹⁰⁰ ways to split it, and one is tried.
    [`{"a":1}\n{"b":"${'x'.repeat(100)}`, [{ a: 1 }], true],
  ])('%j', (text, objects, broken) => {
    expect(parseJsonStream(text)).toEqual({ objects, broken });
  });

  it('round-trips arbitrary objects', async () => {
    await fc.assert(
      fc.property(fc.array(fc.dictionary(fc.string(), fc.jsonValue())), fc.constantFrom(0, 4), (list, indent) => {
        const printed = list.map((object) => JSON.stringify(object, null, indent)).join('\n');
        const expected = list.map((object) => JSON.parse(JSON.stringify(object)));
        expect(parseJsonStream(printed)).toEqual({ objects: expected, broken: false });
      }),
    );
  });

  it('never throws, and keeps the complete objects before trailing garbage', async () => {
    await fc.assert(
      fc.property(fc.string(), fc.nat(40), (text, cut) => {
        const whole = '{"whole": true}';
        const { objects } = parseJsonStream(`${whole}${text.slice(0, cut)}`);
        expect(objects[0]).toEqual({ whole: true });
      }),
    );
  });
});

it("parseInitialNodeStates returns each node's stage and readiness", () => {
  expect([...parseInitialNodeStates(degraded.stdout)]).toEqual([
    ['192.168.1.101', { stage: 'running', ready: false }],
    ['192.168.1.102', { stage: 'running', ready: true }],
    ['192.168.1.103', { stage: 'running', ready: true }],
  ]);
});

it('parseInitialNodeStates skips truncated or malformed objects', () => {
  expect(parseInitialNodeStates(degraded.stdout.slice(0, -30)).size).toBe(2);
  expect(parseInitialNodeStates('').size).toBe(0);
  const odd = ['{}', '{"spec":null}', '{"node":"a","spec":{"stage":1,"status":{"ready":true}}}', '{"node":"a"}'];
  expect(parseInitialNodeStates(odd.join('\n')).size).toBe(0);
});

it('parseInitialNodeStates strips control sequences', () => {
  const text = '{"node":"a","spec":{"stage":"\\u001b[31mrun\\nning","status":{"ready":true}}}';
  expect(parseInitialNodeStates(text).get('a')?.stage).toBe('run ning');
});
