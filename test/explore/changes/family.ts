import type { StoryFamily } from '../family.ts';
import { formatTranscript } from '../transcript.ts';
import { applyRules } from '../verdicts.ts';
import { generateChangeStory } from './generate.ts';
import { playChangeStory } from './play.ts';
import { changeRules } from './rules.ts';
import { type ChangeStory, describeChangeStory, listShorterChanges } from './story.ts';

export const changes: StoryFamily<ChangeStory> = {
  generate: generateChangeStory,
  owns: (story) => 'change' in story,
  getTask: ({ task }) => task,
  describe: describeChangeStory,
  listShorter: listShorterChanges,
  async judge(story) {
    const record = await playChangeStory(story);
    const { violations, counts } = applyRules(changeRules, record);
    const report = record.report?.split('## This run')[0] ?? 'There is no report.';
    return { violations, counts, transcript: `${formatTranscript(record, violations)}\n\n${report}` };
  },
};
