import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type LabelRequirement,
  type LabelSelector,
  matchesLabelSelector,
} from '../../../source/domain/kubernetes/label-selector.ts';

const labels = { app: 'web', tier: 'front', empty: '' };

function selector(
  matchLabels: Readonly<Record<string, string>>,
  ...matchExpressions: readonly LabelRequirement[]
): LabelSelector {
  return { matchLabels, matchExpressions };
}

const needs = (key: string, operator: string, ...values: readonly string[]) => ({ key, operator, values });

describe('a label selector', () => {
  it.each([
    ['none selects nothing', null, false],
    ['an empty one selects everything', selector({}), true],
    ['a label that is there', selector({ app: 'web' }), true],
    ['a label with another value', selector({ app: 'db' }), false],
    ['a label that is not there', selector({ zone: 'a' }), false],
    ['all labels must be there', selector({ app: 'web', zone: 'a' }), false],
    ['an empty value is a value', selector({ empty: '' }), true],
    ['what every object has is no label', selector({}, needs('constructor', 'Exists')), false],
    ['In', selector({}, needs('app', 'In', 'db', 'web')), true],
    ['In, another value', selector({}, needs('app', 'In', 'db')), false],
    ['In, not there', selector({}, needs('zone', 'In', 'a')), false],
    ['NotIn', selector({}, needs('app', 'NotIn', 'db')), true],
    ['NotIn, one of them', selector({}, needs('app', 'NotIn', 'db', 'web')), false],
    ['NotIn, not there', selector({}, needs('zone', 'NotIn', 'a')), true],
    ['Exists', selector({}, needs('tier', 'Exists')), true],
    ['Exists, not there', selector({}, needs('zone', 'Exists')), false],
    ['DoesNotExist', selector({}, needs('zone', 'DoesNotExist')), true],
    ['DoesNotExist, there', selector({}, needs('tier', 'DoesNotExist')), false],
    ['labels and expressions', selector({ app: 'web' }, needs('tier', 'In', 'back')), false],
    ['In without values is invalid', selector({}, needs('app', 'In')), false],
    ['NotIn without values is invalid', selector({}, needs('zone', 'NotIn')), false],
    ['Exists with values is invalid', selector({}, needs('app', 'Exists', 'web')), false],
    ['an unknown operator is invalid', selector({}, needs('app', 'Gt', '1')), false],
  ] as const)('%s', (_, one, expected) => expect(matchesLabelSelector(one, labels)).toBe(expected));

  const key = fc.constantFrom('app', 'tier', 'zone', 'toString', '__proto__');
  const value = fc.constantFrom('', 'a', 'b', 'c');
  const someLabels = fc.dictionary(key, value);
  const values = fc.array(value, { minLength: 1 });

  it('treats NotIn and DoesNotExist as the negations of In and Exists', async () => {
    await fc.assert(
      fc.property(someLabels, key, values, (some, name, list) => {
        const holds = (...words: [string, ...string[]]) =>
          matchesLabelSelector(selector({}, needs(name, ...words)), some);
        expect(holds('NotIn', ...list)).toBe(!holds('In', ...list));
        expect(holds('DoesNotExist')).toBe(!holds('Exists'));
      }),
    );
  });

  it('treats a label like In with that value, and combines requirements with AND', async () => {
    await fc.assert(
      fc.property(someLabels, key, value, someLabels, (some, name, wanted, others) => {
        const byLabel = matchesLabelSelector(selector(Object.fromEntries([[name, wanted]])), some);
        expect(byLabel).toBe(matchesLabelSelector(selector({}, needs(name, 'In', wanted)), some));
        const both = matchesLabelSelector(selector(others, needs(name, 'In', wanted)), some);
        expect(both).toBe(byLabel && matchesLabelSelector(selector(others), some));
      }),
    );
  });
});
