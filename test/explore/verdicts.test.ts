import { expect, it } from 'vitest';
import { applyRules, failIf, longSearchStories, type RulesOf, summarizeCounts } from './verdicts.ts';

const rules: RulesOf<readonly number[]> = {
  *'an even number is small'(numbers) {
    for (const [at, one] of numbers.entries()) if (one % 2 === 0) yield failIf(one > 9, at, String(one));
  },
};

it('counts the good and the bad cases, and keeps the first bad one', () => {
  expect(applyRules(rules, [1, 2, 10, 12])).toEqual({
    counts: { 'an even number is small': 3 },
    violations: [{ rule: 'an even number is small', at: 2, text: '10' }],
  });
});

it('fails a long search in which a rule never applied, but no short one', () => {
  const stories = Array(longSearchStories).fill(applyRules(rules, [1]).counts);
  expect(summarizeCounts(stories)).toMatchObject({ idle: Object.keys(rules), hasFailed: true });
  expect(summarizeCounts(stories.slice(1)).hasFailed).toBe(false);
  expect(summarizeCounts([...stories, applyRules(rules, [2]).counts]).hasFailed).toBe(false);
});
