import { afterEach, expect, it } from 'vitest';
import { drainOutcomes } from '../../../source/domain/forecast/types.ts';
import { buildRunReport } from '../../../source/domain/run/report/report.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { type Drive, exit, foundAt, rolledBack, runNode, upgraded } from '../../domain/run/run-lab.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { byCheck, disturbedBy } from '../../helpers/reasons.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { askedFor, fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';
import { choices, fakeUpgrade, planFor } from '../../helpers/upgrade.ts';
import { ranTo, runViews } from './phases.ts';

afterEach(unmountAllFrames);

const nodes = Array.from({ length: 300 }, (_, at) => runNode(`worker-${at}`, `10.0.${at >> 8}.${at & 255}`, 'worker'));
const keys = Array.from({ length: 100 }, (_, at) => `Deployment payments/checkout-service-${at}`);
const forecast = keys.map((key, at) => ({
  key,
  outcome: drainOutcomes[at % drainOutcomes.length] ?? 'down',
  reason: 'local volume',
  pods: [],
}));
const reasons = keys.map((key) => `${key} has 0 of 2 ready: its pod on worker-1: CrashLoopBackOff, exit code 1`);

function ask(run: Drive): void {
  if (run.state().phase === 'preparing')
    run.send({
      type: 'prepared',
      problems: [],
      snapshot: { path: 'etcd.db', bytes: 1, sha256: '' },
      ticket: run.state().ticket,
    });
  else run.send({ type: 'gate passed', ticket: run.state().ticket });
  const { at, ticket } = run.state();
  const address = nodes[at]?.address ?? '';
  const command = { ...askedFor('192.168.1.102').command, node: address };
  const found = {
    ...foundAt(address, { forecast }),
    command,
    ahead: forecast,
    warnings: ['worker-1, worker-2 and 297 more: the endpoint is a tunnel'],
  };
  run.send({ type: 'checked', blocked: [], found, address, ticket });
}

function upgrade(run: Drive, result = upgraded): void {
  run.confirm();
  run.end(exit(0), 'yes');
  run.see(result);
}

const afterFirst = (then: (run: Drive) => void) =>
  ranTo(
    (run) => {
      ask(run);
      upgrade(run);
      ask(run);
      then(run);
    },
    { ...homelabPlan, nodes },
  );

async function openRun(view: RunView, cluster = clusterOf(homelabNodes), rows = 24) {
  const source = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, fakeRun(view));
  const app = await renderApp(cluster, { columns: 80, rows, upgrade: source });
  await app.press('u5');
  await app.elapse(400);
  return app;
}

function endedRun() {
  const state = afterFirst((run) => run.choose('abort'));
  const report = buildRunReport({
    state,
    journal: '',
    startedAt: 0,
    endedAt: 512_000,
    entries: [],
    installImages: {},
    alsoLeft: [],
  });
  const downtime = keys.map((workload) => ({ workload, seconds: 90, unknownSeconds: 0, last: 'down' as const }));
  return progressOf(state, { report: '', ended: { ...report, downtime, broke: reasons } });
}

it.each([
  ['the question', () => progressOf(afterFirst(() => {})), [], 'Type y to upgrade'],
  ['the question for all workers', () => progressOf(afterFirst(() => {})), ['a', 'l', 'l', '\r'], 'Type all 299'],
  [
    'a failure',
    () => progressOf({ ...afterFirst((run) => upgrade(run, rolledBack)), reasons: byCheck(...reasons) }),
    [],
    'recommended',
  ],
  ['a pause', () => progressOf(afterFirst((run) => run.send(disturbedBy(...reasons)))), [], 'x end the run    '],
  ['the summary', endedRun, [], 'read the report'],
])('%s fits 80×24 with 300 nodes and 100 workloads', async (_, create, typed, end) => {
  const app = await openRun({ kind: 'ours', run: create() });
  for (const key of typed) await app.press(key);
  expect(app.lastFrame()).toContain(end);
  expect(app.lastFrame()).not.toMatch(/lines 1–\d+ of \d+ ─/);
});

it.each([true, false])('r on the run page retries the link only while it is silent: %s', async (isSilent) => {
  const linkOutage = isSilent ? { jumpFailure: null, checkedAt: 0 } : undefined;
  const app = await openRun(runViews.working, clusterOf(homelabNodes, { linkOutage }));
  await app.press('r');
  expect(app.lastFrame()?.includes('no failed node can be retried')).toBe(!isSilent);
});

it('lists what all workers would interrupt, one key away from the question', async () => {
  const app = await openRun({ kind: 'ours', run: progressOf(afterFirst(() => {})) }, undefined, 300);
  for (const key of ['\u001b', 'd']) await app.press(key);
  expect(app.lastFrame()).toMatch(/With all remaining workers:.*checkout-service-99/s);
});
