import { expect, it } from 'vitest';
import { generateRivalStory } from './story.ts';

const stories = Array.from({ length: 100 }, (_, number) => generateRivalStory(number));
const seconds = stories.flatMap(({ rival }) => (rival.by === 'talos-tui' ? rival : []));
const listDistinct = (values: readonly string[]): readonly string[] => [...new Set(values)].toSorted();

it('gives the same story for the same number', () => {
  expect(generateRivalStory(7)).toEqual(stories[7]);
});

it('reaches every rival, wish, computer, stage and absence in 100 stories', () => {
  expect(listDistinct(stories.map(({ rival }) => rival.by))).toEqual(['talos-tui', 'talosctl', 'tuppr']);
  expect(listDistinct(seconds.map(({ wish }) => wish.does))).toEqual(['defragment', 'reboot', 'reset', 'upgrade']);
  expect(listDistinct(seconds.map(({ computer }) => computer))).toHaveLength(3);
  expect(listDistinct(stories.map(({ time }) => time[1]))).toHaveLength(7);
  expect(listDistinct(stories.flatMap(({ absence }) => absence?.kind ?? []))).toEqual(['is killed', 'sleeps']);
});
