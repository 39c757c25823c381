import type { StoryFamily } from '../family.ts';
import { playRivalStory } from './play.ts';
import { judgeRivalStory } from './rules.ts';
import { describeRivalStory, generateRivalStory, listShorterRivalStories, type RivalStory } from './story.ts';
import { formatRivalTranscript } from './transcript.ts';

export const rivals: StoryFamily<RivalStory> = {
  generate: generateRivalStory,
  owns: (story) => 'rival' in story,
  getTask: ({ rival }) => (rival.by === 'talos-tui' ? 'a second talos-tui' : 'somebody else’s upgrade during a run'),
  describe: describeRivalStory,
  listShorter: listShorterRivalStories,
  async judge(story) {
    const record = await playRivalStory(story);
    const { violations, counts } = judgeRivalStory(record);
    return { violations, counts, transcript: formatRivalTranscript(record, violations) };
  },
};
