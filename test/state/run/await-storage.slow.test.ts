import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createPageReader } from '../../../source/commands/run/page-lines.ts';
import { describeRunChanges } from '../../../source/commands/run/progress-lines.ts';
import { getRunQuestion, getRunStateKey } from '../../../source/commands/run/run-question.ts';
import { listAvailableChoices } from '../../../source/domain/run/choices/choices.ts';
import type { StorageReadResult } from '../../../source/domain/run/drain/storage-wait.ts';
import type { StorageReading } from '../../../source/domain/storage/types.ts';
import type { RunDriver } from '../../../source/state/run/run-driver.ts';
import { attend, attendToEnd, clusterId, type Lab, openLab, plan, runOf, stateOf, until } from './runner-lab.ts';
import { acceptedWith, degraded, lastCopy, vault } from './storage-world.ts';

let lab: Lab;
let reported: StorageReading | Extract<StorageReadResult, { problem: string }>;
beforeEach(() => {
  lab = openLab();
  reported = vault();
  lab.handlers.readStorage = async ({ name }) => ('id' in reported ? { readings: [reported], node: name } : reported);
});
afterEach(() => lab.remove());

const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);
const activity = (runner: RunDriver) => runOf(runner).activity?.text;

/** A run whose first node is done, and has left the storage like this. */
async function afterFirst(then: typeof reported, before = vault()): Promise<RunDriver> {
  reported = before;
  const runner = lab.open();
  runner.begin({ ...plan, ...acceptedWith(before) });
  await until(runner, 'confirming');
  attend(runner);
  await seconds(1);
  reported = then;
  await seconds(30);
  return runner;
}

describe('the wait for storage between two nodes', () => {
  it('shows the progress of a rebuild, without a journal line for each percent', async () => {
    const runner = await afterFirst(vault({ damages: [degraded('media/photos', 1, ', 10%')] }));
    const view = runner.getState();
    const { length } = lab.entries();
    reported = vault({ damages: [degraded('media/photos', 1, ', 62%')] });
    await seconds(6);
    expect(
      describeRunChanges(
        view,
        runner.getState(),
        0,
        false,
        createPageReader(() => 0),
      ),
    ).toEqual(['Vault is rebuilding media/photos, 62%']);
    expect(lab.entries()).toHaveLength(length);
    reported = vault();
    expect((await until(runner, 'confirming')).at).toBe(1);
  });

  it('keeps waiting after a restart, and while the API is down', async () => {
    const first = await afterFirst(vault({ damages: [degraded('a')] }));
    await Promise.all([first.close(), seconds(1)]);
    reported = { problem: 'connection refused' };
    const runner = lab.open();
    runner.open(clusterId);
    await seconds(120);
    expect(activity(runner)).toBe('the state of the storage is unknown: connection refused');
    expect(stateOf(runner).phase).toBe('between');
  });

  it('needs a status that was refreshed after the node came back, whatever its clock says', async () => {
    const runner = await afterFirst(vault({ checkedAt: Date.now() + 86_400_000 }));
    expect(activity(runner)).toBe('waiting for Vault to refresh its status');
    reported = vault({ checkedAt: 1 });
    await until(runner, 'confirming');
  });

  it('ignores damage that was accepted with the plan, unless it gets worse', async () => {
    const before = vault({ damages: [degraded('a')], absentNodes: ['old'] });
    const runner = await afterFirst(vault({ damages: [degraded('a', 2)], absentNodes: ['old'] }), before);
    expect(stateOf(runner).phase).toBe('between');
    reported = before;
    await until(runner, 'confirming');
  });

  it('waits for accepted damage that has healed and come back', async () => {
    const before = vault({ damages: [degraded('a')] });
    const runner = await afterFirst(vault({ damages: [degraded('b')] }), before);
    reported = before;
    await seconds(60);
    expect([stateOf(runner).phase, stateOf(runner).plan.storage?.accepted]).toEqual(['between', []]);
  });

  it('pauses if nothing changes for half an hour, and waits again when it is continued', async () => {
    const runner = await afterFirst(vault({ damages: [degraded('a')] }));
    await seconds(1800);
    expect(stateOf(runner).reasons.map(({ text }) => text)).toEqual(['no progress for 30 min: Vault is rebuilding a']);
    runner.resume();
    await seconds(10);
    expect(listAvailableChoices(stateOf(runner))).toEqual(['override', 'abort']);
  });
});

describe('an override', () => {
  it('asks for the name of the node, and asks again if it would cover more', async () => {
    const runner = await afterFirst(vault({ damages: [degraded('a')] }));
    const wanted = { choice: 'override', stateKey: getRunStateKey(stateOf(runner), 'override') } as const;
    const typed = () => getRunQuestion(runner.getState(), wanted, () => '', createPageReader(Date.now))?.question.typed;
    expect(typed()).toEqual({ word: 'intel', prompt: 'Type intel to override the wait' });
    reported = vault({ damages: [degraded('a'), degraded('b')] });
    await seconds(6);
    expect(typed()).toBeNull();
  });

  it('covers one node, and is in the report', async () => {
    const runner = await afterFirst(vault({ damages: [degraded('a')] }));
    runner.choose('override');
    await attendToEnd(runner, 40_000);
    expect(stateOf(runner)).toMatchObject({ at: 2, phase: 'between' });
    reported = vault();
    await attendToEnd(runner);
    expect(runOf(runner).report).toContain('- the wait before intel: Vault is rebuilding a');
  });

  it('does not cover new hazards that appear during the confirmation', async () => {
    const runner = await afterFirst(vault({ damages: [degraded('a')] }));
    runner.choose('override');
    await until(runner, 'confirming');
    reported = vault({ damages: [degraded('a')], hazards: [lastCopy('b', 'intel'), lastCopy('c', 'pi')] });
    attend(runner);
    const reasons = (await until(runner, 'failed')).reasons.map(({ text }) => text);
    expect(reasons).toEqual(['the storage changed after the check: intel has the last replica of b']);
    expect(lab.world.started).toHaveLength(1);
  });
});

describe('a plan without storage', () => {
  it('never reads the storage status', async () => {
    const read = vi.spyOn(lab.handlers, 'readStorage');
    const runner = lab.open();
    runner.begin(plan);
    await attendToEnd(runner);
    expect(stateOf(runner).outcome).toBe('complete');
    expect(read).not.toHaveBeenCalled();
  });

  it('waits for storage as soon as a check finds a storage system', async () => {
    reported = vault({ damages: [degraded('a')] });
    lab.handlers.hasStorage = () => true;
    const runner = lab.open();
    runner.begin(plan);
    await seconds(10);
    expect(activity(runner)).toBe('Vault is rebuilding a');
  });
});
