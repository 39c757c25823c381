import type { StoryFamily } from '../family.ts';
import { applyRules, type Violation } from '../verdicts.ts';
import { generateAdviceStory } from './generate.ts';
import { changingKinds } from './kinds.ts';
import { laws, listPastes } from './laws.ts';
import { type AdviceRecord, playAdviceStory } from './play.ts';
import { type AdviceStory, describeAdviceStory, listShorterAdviceStories } from './story.ts';

/** They are counted like rules, so a long search fails if it has never pasted one. */
function countKinds(record: AdviceRecord): Readonly<Record<string, number>> {
  const pasted = listPastes(record).map(({ kind }) => kind);
  return Object.fromEntries(
    changingKinds.map((kind) => [`pastes ${kind}`, pasted.filter((one) => one === kind).length]),
  );
}

function formatTranscript({ notes }: AdviceRecord, violations: readonly Violation[]): string {
  const startedAt = notes[0]?.at ?? 0;
  return [...notes, ...violations.map(({ at, rule, text }) => ({ at, text: `BROKEN ${rule}: ${text}` }))]
    .map(({ at, text }) => `${((at - startedAt) / 1000).toFixed(1).padStart(7)} ${text}`)
    .join('\n');
}

export const advice: StoryFamily<AdviceStory> = {
  generate: generateAdviceStory,
  owns: (story) => 'troubles' in story,
  getTask: () => 'advice',
  describe: describeAdviceStory,
  listShorter: listShorterAdviceStories,
  async judge(story) {
    const record = await playAdviceStory(story);
    const { violations, counts } = applyRules(laws, record);
    return {
      violations,
      counts: { ...counts, ...countKinds(record) },
      transcript: formatTranscript(record, violations),
    };
  },
};
