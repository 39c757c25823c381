import { expect, it } from 'vitest';
import { recoveries } from '../../explore/recovery/family.ts';
import type { QuestionKind, RecoveryStory, RecoveryTime } from '../../explore/recovery/story.ts';

const shortest: RecoveryStory = {
  ...{ recovery: 'restore', place: 'shell', controlPlanes: 3, workers: 0, isCurrent: true, isBusy: false },
  ...{ node: 'ryzen', damage: 'the others have lost their data', events: [] },
  ...{ readsS: 2, mistypes: false, takes: 'newest' },
};

const atQuestion = (of: QuestionKind): RecoveryTime => ({ stage: 'question', of, index: 0, afterMs: 500 });
const inStep = (of: QuestionKind, afterMs: number): RecoveryTime => ({ stage: 'step', of, index: 0, afterMs });

/** Plays a story of the search, and expects it to break no rule. */
async function play(more: Partial<RecoveryStory>) {
  const { violations, transcript } = await recoveries.judge({ ...shortest, ...more });
  expect(violations, transcript).toEqual([]);
  return { transcript, changes: transcript.match(/(?<=CHANGE ).*/g) ?? [] };
}

it('saves the data again if the quorum returns for a moment while the wipe waits for its confirmation', async () => {
  const { transcript, changes } = await play({
    readsS: 10,
    events: [{ does: 'heals', seconds: 5, time: atQuestion('wipe') }],
  });
  expect(transcript).toContain('etcd on ryzen has new data since it was saved');
  expect(transcript.match(/Saved what etcd has on ryzen/g)).toHaveLength(2);
  expect(changes).toEqual(['wipe: ryzen', 'restore: ryzen']);
});

it('goes on with a restore if the computer sleeps for longer than a wipe may take', async () => {
  const { transcript, changes } = await play({
    events: [{ does: 'sleeps', seconds: 1200, on: 'macOS', time: inStep('wipe', 3000) }],
  });
  expect(transcript).toContain('1 * ends, exit code 0');
  expect(changes).toEqual(['wipe: ryzen', 'restore: ryzen']);
});

it('removes nothing if the machine returns while the computer sleeps at the question', async () => {
  const time = atQuestion('remove member');
  const { transcript, changes } = await play({
    ...{ recovery: 'replace', node: 'm1mac', damage: 'it is dead' },
    events: [
      { does: 'sleeps', seconds: 900, on: 'Linux', time },
      { does: 'heals', time },
    ],
  });
  expect(transcript).toContain('m1mac responds, and is a healthy member of etcd');
  expect(changes).toEqual([]);
});

it('defragments no member if another one dies during the question, and does so once that is back', async () => {
  const { transcript, changes } = await play({
    ...{ recovery: 'defragment', place: 'screen', node: 'm1mac', damage: 'nothing is wrong' },
    events: [{ does: 'goes wrong', mishap: 'dies', node: 'intel', time: atQuestion('defragment') }],
  });
  expect(transcript).toContain('intel is not responding');
  expect(changes).toEqual(['defragment: m1mac']);
});

it('removes no member whose machine has begun to boot just before the answer', async () => {
  const time = { stage: 'question', of: 'remove member', index: 0, afterMs: 821 } as const;
  const { transcript, changes } = await play({
    ...{ recovery: 'replace', place: 'shell', node: 'ryzen', damage: 'it is dead', readsS: 27 },
    events: [
      { does: 'heals', time, seconds: 5 },
      { does: 'goes wrong', mishap: 'reboots by itself', node: 'ryzen', time },
    ],
  });
  expect(transcript).toContain('ryzen responds and still has its etcd data');
  expect(changes).toEqual([]);
});
