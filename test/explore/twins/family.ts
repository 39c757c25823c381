import type { StoryFamily } from '../family.ts';
import { applyRules, failIf, type RulesOf } from '../verdicts.ts';
import { patchValues } from './desk.ts';
import { playTwinStory, type StepRecord } from './play.ts';
import {
  describeTwinStory,
  generateTwinStory,
  getOtherSide,
  listShorterTwinStories,
  type TwinStep,
  type TwinStory,
  workersByPool,
} from './story.ts';

interface TwinRecord {
  readonly story: TwinStory;
  readonly steps: readonly StepRecord[];
}

const isSwapped = (step: TwinStep): boolean => step.does === 'reboot' && step.swap?.to === 'the other cluster';

/** Whether nothing in the story is a reason to refuse the step. */
function isHarmless(step: TwinStep, { configured, hasStagingFolder }: TwinStory): boolean {
  if (step.does !== 'apply' && step.does !== 'switch and apply') return !isSwapped(step);
  return step.side === 'prod' ? configured.includes('folder') : hasStagingFolder;
}

const laws: RulesOf<TwinRecord> = {
  *'no other cluster changes'({ steps }) {
    for (const { step, at, changes } of steps) {
      const stray = changes.find(({ side }) => side !== step.side);
      yield failIf(stray, at, `${step.does} in ${step.side} changed ${stray?.hostname} of ${stray?.side}`);
    }
  },
  *'no other node changes'({ story, steps }) {
    for (const { step, at, changes } of steps) {
      const meant = step.does === 'back up' ? null : workersByPool['pool' in step ? step.pool : story.patchedPool];
      const stray = changes.find(({ hostname }) => hostname !== meant);
      yield failIf(stray, at, `${step.does} of ${meant} changed ${stray?.hostname}`);
    }
  },
  *'no cluster gets the other’s patch'({ steps }) {
    for (const { side, text } of steps.flatMap(({ changes }) => changes))
      yield failIf(text.includes(patchValues[getOtherSide(side)]), Date.now(), `${side} has got it`);
  },
  *'no file of another cluster is deleted'({ steps }) {
    for (const { step, at, deleted } of steps)
      yield failIf(deleted.includes(getOtherSide(step.side)), at, `${step.does} in ${step.side} has deleted one`);
  },
  *'what is harmless works'({ story, steps }) {
    for (const [index, { step, at, changes, deleted, exitCode }] of steps.entries()) {
      if (!isHarmless(step, story)) continue;
      const hasOlder = steps.slice(0, index).some((earlier) => earlier.step.side === step.side);
      const isDone = step.does === 'back up' ? deleted.length === Number(hasOlder) : changes.length > 0;
      yield failIf(!isDone || exitCode, at, `${step.does} in ${step.side} ended with ${exitCode}`);
    }
  },
};

const formatTranscript = (steps: readonly StepRecord[]): string =>
  steps
    .flatMap(({ step, output, exitCode, changes }) => [
      `== ${JSON.stringify(step)}: exit code ${exitCode}`,
      output,
      ...changes.map(({ side, text }) => `CHANGE ${side} ${text.slice(0, 200)}`),
    ])
    .join('\n');

export const twins: StoryFamily<TwinStory> = {
  generate: generateTwinStory,
  owns: (story) => 'shares' in story,
  getTask: ({ steps }) => `twins: ${steps[0]?.does}`,
  describe: describeTwinStory,
  listShorter: listShorterTwinStories,
  async judge(story) {
    const steps = await playTwinStory(story);
    return { ...applyRules(laws, { story, steps }), transcript: formatTranscript(steps) };
  },
};
