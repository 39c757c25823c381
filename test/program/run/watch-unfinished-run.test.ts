import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { watchUnfinishedRun } from '../../../source/program/run/watch-unfinished-run.ts';
import { getProcessIdentity } from '../../../source/run-step/process-identity.ts';
import { getStepFiles } from '../../../source/run-step/step-state.ts';
import { createSurveyStore } from '../../../source/state/preflight/survey-store.ts';
import { getStepFolder } from '../../../source/state/run/followed-step.ts';
import { getJournalStateFolder } from '../../../source/state/run/journal.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { attendRun } from '../../helpers/attended-run.ts';

async function watchKilledRun(clusterId?: string) {
  const run = await attendRun('upgrade', ['intel'], { talosctl: '1.13.9' });
  await run.until(() => run.started().length > 0);
  const { journal, state } = run.progress() ?? expect.unreachable();
  run.kill();
  const store = createClusterStore(run.lab.state());
  const engine = {
    store,
    surveyStore: createSurveyStore([]),
    client: { readOne: () => expect.unreachable },
    feed: { request: async (address: string) => ({ values: new Map([[address, clusterId ?? state.plan.clusterId]]) }) },
    beforeStop: onTestFinished,
  };
  const stateFolder = getJournalStateFolder(journal);
  watchUnfinishedRun(engine as unknown as Parameters<typeof watchUnfinishedRun>[0], stateFolder);
  async function next() {
    await vi.advanceTimersByTimeAsync(5000);
    return store.getState().unfinishedRun;
  }
  return { run, next, stateFolder, stepFolder: getStepFolder(journal, state.step?.ticket ?? 0, true) };
}

it.each([
  [0, true],
  [1, false],
])('learns of an installation that exits with %i after talos-tui was killed', async (code, isCertain) => {
  const { next, stepFolder } = await watchKilledRun();
  mkdirSync(stepFolder, { recursive: true });
  writeFileSync(getStepFiles(stepFolder).exit, JSON.stringify({ kind: 'code', code }));
  expect(await next()).toMatchObject({ drained: ['192.168.1.102'], installation: { toVersion: 'v1.13.3', isCertain } });
});

it('forgets a run that another talos-tui has ended', async () => {
  const { run, next } = await watchKilledRun();
  expect(await next()).toMatchObject({ kind: 'abandoned' });
  await run.restart();
  await run.choose('abort');
  expect(await next()).toBeUndefined();
});

it('calls a run driven once a living process has its lock', async () => {
  const { next, stateFolder } = await watchKilledRun();
  expect(await next()).toMatchObject({ kind: 'abandoned' });
  const locks = path.join(stateFolder, 'locks');
  for (const file of readdirSync(locks))
    writeFileSync(path.join(locks, file), JSON.stringify(getProcessIdentity(process.ppid)));
  expect(await next()).toMatchObject({ kind: 'driven' });
});

it('ignores the run of another cluster with the same name', async () => {
  const { next } = await watchKilledRun('another ID');
  expect(await next()).toBeUndefined();
});
