import type { StoryFamily } from '../family.ts';
import { applyRules, type Violation } from '../verdicts.ts';
import { claimRules } from './claims.ts';
import { generateRecoveryStory } from './generate.ts';
import { harmRules } from './harm.ts';
import { playRecoveryStory } from './play.ts';
import { listChanges, type RecoveryRecord } from './record.ts';
import { describeRecoveryStory, listShorterRecoveries, type RecoveryStory } from './story.ts';

function formatTranscript(record: RecoveryRecord, violations: readonly Violation[]): string {
  const entries = [
    ...record.attempts.flatMap(({ startedAt, sights, answers, end }, index) =>
      [
        { at: startedAt, text: '* starts' },
        ...sights.flatMap(({ at, lines }) => lines.map((line) => ({ at, text: `| ${line}` }))),
        ...answers.map(({ at, typed }) => ({ at, text: `> ${typed}` })),
        ...(end ? [{ at: end.at, text: `* ${end.how}, exit code ${end.exitCode}` }] : []),
      ].map(({ at, text }) => ({ at, text: `${index + 1} ${text}` })),
    ),
    ...record.notes.map(({ at, text }) => ({ at, text: `STORY ${text}` })),
    ...listChanges(record).map(({ at, kind, node }) => ({ at, text: `CHANGE ${kind}: ${node}` })),
    ...violations.map(({ at, rule, text }) => ({ at, text: `BROKEN ${rule}: ${text}` })),
  ];
  return entries
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, text }) => `${((at - record.startedAt) / 1000).toFixed(1).padStart(7)} ${text}`)
    .join('\n');
}

const tasksByJob: Partial<Record<RecoveryStory['recovery'], string>> = { replace: 'replace', restore: 'etcd restore' };

export const recoveries: StoryFamily<RecoveryStory> = {
  generate: generateRecoveryStory,
  owns: (story) => 'recovery' in story,
  getTask: ({ recovery }) => tasksByJob[recovery] ?? 'etcd’s repairs',
  describe: describeRecoveryStory,
  listShorter: listShorterRecoveries,
  async judge(story) {
    const record = await playRecoveryStory(story);
    const { violations, counts } = applyRules({ ...harmRules, ...claimRules }, record);
    return { violations, counts, transcript: formatTranscript(record, violations) };
  },
};
