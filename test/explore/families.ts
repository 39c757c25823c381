import { advice } from './advice/family.ts';
import { changes } from './changes/family.ts';
import type { StoryFamily } from './family.ts';
import { generateStory } from './generate.ts';
import { playOtherStory } from './others/play.ts';
import { formatOtherTranscript, judgeOtherStory } from './others/rules.ts';
import { describeOtherStory, generateOtherStory, isOtherSeed, type OtherStory } from './others/story.ts';
import { formatTranscript, judgeStory, playStory } from './play.ts';
import { recoveries } from './recovery/family.ts';
import { rivals } from './rivals/family.ts';
import { describeStory, listShorterStories, type Story } from './story.ts';
import { twins } from './twins/family.ts';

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

/** Of every eleven seeds, the commands that can destroy something take the first six, and rivals the last. */
const familiesInTurn: readonly (StoryFamily | null)[] = [
  ...[changes, changes, changes, recoveries, recoveries, recoveries],
  ...[null, null, null, null],
  rivals,
];

/** A family of that list numbers its stories without gaps, so that it can take its tasks and faults in turn. */
export function generateAnyStory(seed: number): object {
  const place = seed % familiesInTurn.length;
  const family = familiesInTurn[place];
  if (!family) return (isOtherSeed(seed) ? others : runs).generate(seed);
  const share = familiesInTurn.filter((one) => one === family).length;
  return family.generate(Math.floor(seed / familiesInTurn.length) * share + place - familiesInTurn.indexOf(family));
}

export const findFamily = (story: object): StoryFamily =>
  [twins, advice, changes, recoveries, rivals, others].find((family) => family.owns(story)) ?? runs;

/** These have seeds of their own. */
export const familiesByTask = { advice, twins };
