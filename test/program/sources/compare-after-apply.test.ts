import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { watchAppliedConfigs } from '../../../source/program/page-sources.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { applyPlan, beforeApply, has } from '../../domain/run/apply-lab.ts';
import { type Drive, drive, exit } from '../../domain/run/run-lab.ts';
import { progressOf } from '../../helpers/runs.ts';

it("compares the folder again whenever a node's configuration changes", () => {
  const store = createStore<RunView>(() => ({ kind: 'none' }));
  const { getState, subscribe } = store;
  let compared = 0;
  const stop = watchAppliedConfigs({ getState, subscribe }, () => {
    compared += 1;
  });
  const run = drive(applyPlan());
  const then = (step: (run: Drive) => void): number => {
    step(run);
    store.setState({ kind: 'ours', run: progressOf(run.state()) }, true);
    return compared;
  };
  const counts = [
    then(() => run.toQuestion(beforeApply('trial'))),
    then(() => run.confirm()),
    then(() => run.end(exit(0), 'not known')),
    then(() => run.see(has('new', 'old'))),
    then(() => run.toQuestion()),
    then(() => run.confirm()),
    then(() => run.end(exit(0), 'not known')),
    then(() => run.see(has('new', 'new'))),
    then(() => run.send({ type: 'paused' })),
  ];
  expect(counts).toEqual([0, 0, 0, 1, 1, 1, 1, 2, 2]);
  stop();
});
