import { expect, it } from 'vitest';
import { holdsOwnCordon, shouldUncordonOnQuit } from '../../../source/domain/run/drain/own-cordon.ts';
import { advanceRun } from '../../../source/domain/run/machine/state-machine.ts';
import { readJournal } from '../../../source/state/run/journal.ts';
import { replayJournal } from '../../../source/state/run/run-progress.ts';

function resumeWhileRebooting() {
  const record = readJournal('test/fixtures/journals/version-12-rebooting.jsonl');
  if (!record) throw new Error('no journal');
  return advanceRun(replayJournal(record.plan, record.entries).state, { type: 'resumed' });
}

it('follows the reboot that a journal of version 12 has started, and starts no other', () => {
  const { state, effects } = resumeWhileRebooting();
  expect(state.phase).toBe('working');
  expect(state.nodes.map(({ starts }) => starts)).toEqual([1, 0, 0]);
  expect(effects.map(({ type }) => type)).toEqual(['attach', 'watch']);
});

it('takes over the cordon of that step, but keeps it on a quit, because its talosctl still drains', () => {
  const { state } = resumeWhileRebooting();
  expect(holdsOwnCordon(state)).toBe(true);
  expect(shouldUncordonOnQuit(state)).toBe(false);
});
