import type { StoryFamily } from './family.ts';
import { generateStory } from './generate.ts';
import { playOtherStory } from './others/play.ts';
import { formatOtherTranscript, judgeOtherStory } from './others/rules.ts';
import { describeOtherStory, generateOtherStory, isOtherSeed, type OtherStory } from './others/story.ts';
import { formatTranscript, judgeStory, playStory } from './play.ts';
import { describeStory, listShorterStories, type Story } from './story.ts';

const runs: StoryFamily<Story> = {
  generate: generateStory,
  owns: (story) => 'output' in story,
  getTask: ({ task }) => task,
  describe: describeStory,
  listShorter: listShorterStories,
  async judge(story) {
    const record = await playStory(story);
    const { violations, counts } = judgeStory(record);
    return { violations, counts, transcript: formatTranscript(record, violations) };
  },
};

const others: StoryFamily<OtherStory> = {
  generate: generateOtherStory,
  owns: (story) => 'by' in story,
  getTask: () => 'somebody else’s upgrade',
  describe: describeOtherStory,
  listShorter: () => [],
  async judge(story) {
    const record = await playOtherStory(story);
    const { violations, counts } = judgeOtherStory(record);
    return { violations, counts, transcript: formatOtherTranscript(record, violations) };
  },
};

/** The commands that can destroy something take six seeds in eleven, in turn. Their stories are numbered without gaps. */
const destructive: readonly StoryFamily[] = [];
const seedCycle = { length: 11, destructive: 6 };

export function generateAnyStory(seed: number): object {
  const place = seed % seedCycle.length;
  const number = Math.floor(seed / seedCycle.length) * seedCycle.destructive + place;
  const family = place < seedCycle.destructive ? destructive[number % destructive.length] : undefined;
  if (family) return family.generate(Math.floor(number / destructive.length));
  return (isOtherSeed(seed) ? others : runs).generate(seed);
}

export const findFamily = (story: object): StoryFamily =>
  [...destructive, others].find((family) => family.owns(story)) ?? runs;
