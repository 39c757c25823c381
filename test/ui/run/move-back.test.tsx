import { afterEach, expect, it } from 'vitest';
import { type Drive, exit, upgraded } from '../../domain/run/run-lab.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeRun, progressOf } from '../../helpers/runs.ts';
import { choices, fakeUpgrade, planFor } from '../../helpers/upgrade.ts';
import { ranTo, toQuestion } from './phases.ts';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

function watch(run: Drive): void {
  toQuestion(run);
  run.confirm();
  run.end(exit(0), 'yes');
  run.see(upgraded);
  run.toQuestion({ isDrainedFirst: true });
  run.confirm();
  run.send({ type: 'pod watch', status: 'running' });
}

function stop(run: Drive): void {
  watch(run);
  const text = 'Deployment shop/web has 1 of 2 ready: web-1 on m1mac: CrashLoopBackOff';
  const differences = [
    {
      key: 'web',
      subject: { kind: 'workload' },
      brief: 'shop/web keeps crashing',
      since: new Date(2026, 10, 23, 4, 20).getTime(),
      node: null,
      verdict: 'worse',
      text,
      extent: 1,
      failsOn: ['m1mac'],
    },
  ] as const;
  run.send({ type: 'compared', comparison: { workloads: null, differences } });
  run.send({
    type: 'not started',
    reason: text,
    isByJudge: true,
    address: '192.168.1.102',
    ticket: run.state().ticket,
  });
}

function move(run: Drive): void {
  stop(run);
  run.choose('move back');
  run.send({ type: 'moved back', problem: null, uncordoned: [], ticket: run.state().ticket });
}

function askWithNotes(run: Drive): void {
  toQuestion(run);
  run.confirm();
  run.end(exit(0), 'yes');
  run.see(upgraded);
  const differences = [
    'shop/web: Unhealthy: Readiness probe failed: context deadline exceeded (repeatedly on m1mac)',
    'shop/report: a pod failed: exit code 1 (repeatedly on m1mac; it failed before the run too)',
  ].map(
    (text) =>
      ({ key: text, subject: { kind: 'signal' }, node: null, verdict: 'fine', isNote: true, text, extent: 1 }) as const,
  );
  run.send({ type: 'compared', comparison: { workloads: { back: 9, total: 9 }, differences } });
  run.toQuestion();
}

it('counts the pods that a move relabels, and has the commands in the details', async () => {
  const pods = ['a', 'b', 'c'].map(
    (id) => ({ name: `shop/web-${id}`, workload: 'Deployment shop/web', hash: '5d8f' }) as const,
  );
  const { app } = await openRunPage({ ...ranTo(stop), temporary: { pods, nodes: [] } }, { rows: 50 });
  await app.press('m');
  expect(app.lastFrame()).toContain('relabels 3 old pods');
  expect(app.lastFrame()).not.toContain('kubectl label');
  await app.press('\u001b');
  await app.press('d');
  expect(app.lastFrame()).toContain('pod-template-hash=5d8f');
});

it.each([
  ['when a question has notes', askWithNotes, ''],
  ['while moved pods are watched', watch, ''],
  ['when they fail on an earlier node', stop, ''],
  ['before they are moved back', stop, 'm'],
  ['after they were moved back', move, ''],
])('the run page %s', async (_, steps, keys) => {
  await expectAtEverySize(
    async (size) => {
      const run = fakeRun({ kind: 'ours', run: progressOf(ranTo(steps)) });
      const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, run);
      const app = await renderApp(clusterOf(homelabNodes), { ...size, upgrade });
      await app.press('u5');
      await app.elapse(400);
      await app.press(keys);
      return app.lastFrame();
    },
    { inShort: /\(\+\d+\)/ },
  );
});
