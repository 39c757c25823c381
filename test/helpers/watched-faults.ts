import { expect } from 'vitest';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import { startNotifying } from '../../source/commands/shared/notify.ts';
import { printNews } from '../../source/commands/view/plain/follow.ts';
import { isCalmAnswer } from '../../source/domain/base/frame.ts';
import { formatMarkdownReport } from '../../source/domain/share/markdown.ts';
import type { TimelineEntry } from '../../source/domain/timeline/types.ts';
import type { ClusterSetup } from '../../source/program/cluster-setup.ts';
import { openLiveDoctor } from '../../source/program/doctor/doctor.ts';
import type { Engine } from '../../source/program/engine.ts';
import { openTimeline } from '../../source/program/timeline/timeline.ts';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { createFleetScenario } from '../../source/simulator/cluster/clusters.ts';
import { type FaultName, faultDescriptions, isStorageFault } from '../../source/simulator/cluster/fault-catalogue.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import type { Scenario } from '../../source/simulator/practice/practice.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import type { DoctorState } from '../../source/state/doctor/select-diagnosis.ts';
import type { JsonSnapshot } from '../../source/state/json-snapshot.ts';
import { selectClusterVerdict, selectNodeVerdict, selectProblems } from '../../source/state/problems.ts';
import type { Shutdown } from '../../source/terminal/shutdown.ts';
import { healthGlyphs } from '../../source/ui/format/cells.ts';
import { listExplanationChoices } from '../../source/ui/overview/explanation-choices.ts';
import { selectExplanation } from '../../source/ui/overview/select-explanation.ts';
import { buildSharedReport } from '../../source/views/share/report.ts';
import { labStartTime, openEngineLab, withoutProcessesAndFiles } from './engine-lab.ts';
import { repairsByFault } from './fault-expectations.ts';

const listAlarms = (state: ClusterState) => selectProblems(state).filter(({ excuse }) => excuse === null);

/** The practice homelab, with as many workers as it takes. */
function listNodes(count: number) {
  const { nodes } = createHomelabScenario(labStartTime);
  const workers = createFleetScenario(count + 5, labStartTime)
    .nodes.filter(({ role }) => role === 'worker')
    .slice(0, count - nodes.length)
    .map((node, index) => ({
      ...node,
      address: `192.168.1.${index + 111}`,
      talosVersion: nodes[0]?.talosVersion ?? '',
    }));
  // A fault hits the last node unless it names one, and some need a control plane.
  return [...nodes.slice(0, -1), ...workers, ...nodes.slice(-1)];
}

/** Adds the doctor and the timeline of a live view that nobody touches. */
export function openIdleView(engine: Engine, setup: Awaited<ReturnType<typeof openEngineLab>>['setup']) {
  const timeline = openTimeline(engine, setup);
  timeline.keepUpdated();
  const doctor = openLiveDoctor(engine, setup as unknown as ClusterSetup, timeline, withoutProcessesAndFiles);
  engine.feed.setWatched(false);
  return { timeline, doctor };
}

/** A live view that nobody touches, just after its first round. */
export async function openWatchedCluster(nodeCount: number, scenario: Partial<Scenario> = {}) {
  const lab = await openEngineLab({ nodes: listNodes(nodeCount), ...scenario });
  const { engine, setup, pass } = lab;
  const { store } = engine;
  const { timeline, doctor } = openIdleView(engine, setup);
  const notifications: string[] = [];
  const lines: string[] = [];
  startNotifying(
    {
      settings: { bell: false, desktop: 'osc9', command: null, health: true, questions: false, pause: 0 },
      isPractice: false,
      cluster: store,
      incidents: engine.incidents,
      run: null,
      actions: null,
      typedAt: () => 0,
      write: (text) => notifications.push(text),
      onFailure: expect.unreachable,
    },
    { onCleanUp() {} } as unknown as Shutdown,
  );
  await pass(45_000);
  expect(selectProblems(store.getState())).toEqual([]);
  printNews(engine.incidents, (more) => lines.push(...more));

  /** Returns what was said within this time. */
  async function watch(ms: number) {
    await pass(ms);
    const ongoing = timeline.store.getState().entries.filter(({ isOngoing }) => isOngoing);
    return { state: store.getState(), notifications: notifications.splice(0), lines: lines.splice(0), ongoing };
  }
  return { ...lab, store, doctor, watch, notifications };
}

/** Compares the outputs that show one moment. `--once` prints the cells of the screen's rows. */
function expectSameVerdicts(state: ClusterState, read: DoctorState): void {
  const now = Date.now();
  const once = buildNodesTableOutput(state, now);
  const json: JsonSnapshot = JSON.parse(buildNodesJsonOutput(state, now).text);
  const scope = { groups: [], others: [], nodes: [], peers: [], logs: [], pods: [] };
  const report = buildSharedReport({
    cluster: state,
    read,
    scope,
    podSpecs: [],
    timeline: [],
    now,
  });
  const reportTable = formatMarkdownReport(report);
  const isHealthy = selectProblems(state).every(({ subject }) => subject.kind === 'app');
  expect(isCalmAnswer(selectClusterAnswer(state)), 'answer').toBe(selectProblems(state).length === 0);
  for (const { finding, short, text } of selectProblems(state).flatMap((one) => [one, ...one.effects])) {
    if (!finding) continue;
    expect(short, 'headline').not.toContain(': ');
    if (finding.key !== 'access' && finding.name !== 'unknown') expect(text.slice(0, short.length)).toBe(short);
  }
  // A snapshot has no link to lose.
  if (!state.linkOutage) expect(json.cluster.health, 'JSON').toBe(selectClusterVerdict(state).health);
  expect(once.exitCode === 0, '--once').toBe(isHealthy);
  for (const address of state.nodes.ids) {
    const { health } = selectNodeVerdict(state, address);
    const findRow = (text: string) =>
      text
        .slice(text.indexOf('ADDRESS'))
        .split('\n')
        .find((line) => line.includes(` ${address} `));
    if (listAlarms(state).some(({ subject }) => subject.kind === 'node' && subject.address === address))
      expect(health, 'verdict').not.toBe('healthy');
    expect(findRow(once.text), 'row').toContain(healthGlyphs[health]);
    expect(json.nodes.find((one) => one.address === address)?.health, 'JSON').toBe(health);
    const reportRow = findRow(reportTable);
    if (reportRow) expect(reportRow, 'report').toContain(` ${health} `);
  }
  // The report of a larger cluster lists only a few nodes.
  expect(state.nodes.ids.filter((address) => reportTable.includes(` ${address} `)).length).toBeGreaterThanOrEqual(3);
}

/** What this computer merely fails to read is no event of the cluster, nor is an application that is not down. */
function expectSameTimeline(state: ClusterState, ongoing: readonly TimelineEntry[]): void {
  const alarms = listAlarms(state);
  if (alarms.length === 0)
    expect(
      ongoing.filter(({ severity }) => severity !== 'calm'),
      'timeline',
    ).toEqual([]);
  for (const { subject } of alarms.filter(({ severity, subject }) =>
    subject.kind === 'app' ? severity === 'unhealthy' : severity !== 'unknown',
  )) {
    const own = ongoing.filter(
      ({ nodes }) => subject.kind !== 'node' || nodes.some(({ name }) => name === subject.name),
    );
    expect(own, 'timeline').not.toEqual([]);
  }
}

/** A scenario carries out each repair in `repairsByFault`. */
function expectNextStep(name: FaultName, state: ClusterState): void {
  const explanation = selectExplanation(state, null, []) ?? expect.unreachable('no fault screen');
  expect(explanation.problem.remedy?.next, 'next step').toMatch(/\b(?!No )[A-Z][a-z]+ [^.]{8,}/);
  const choices = listExplanationChoices(explanation, { fixKey: 'f', muteKey: 'm' });
  const repair = choices.find(({ key, isRecommended }) => key === 'f' && isRecommended);
  expect(repair?.goal, 'recommended repair').toBe(repairsByFault[name]?.[0]?.goal);
}

export const sixMinutes = 360_000;

type WatchedCluster = Awaited<ReturnType<typeof openWatchedCluster>>;

/** Expects every output to have told of the fault once, and alike. */
export async function expectAlarm(name: FaultName, { watch, doctor }: WatchedCluster): Promise<void> {
  const { notifications, lines, state, ongoing } = await watch(0);
  const [alarm, ...updates] = notifications;
  expect(alarm).toMatch(/^(?!.*(?:healthy again|Update|flapping))/);
  // Half answers hit one node after another, and each is a subject of its own.
  const next = expect.stringContaining(name === 'half' ? 'health unknown' : ': Update: ');
  expect(updates).toEqual(updates.slice(0, name === 'half' ? 2 : 1).map(() => next));
  expect(lines, '--plain').not.toEqual([]);
  expectSameVerdicts(state, doctor.store.getState());
  expectNextStep(name, state);
  expectSameTimeline(state, ongoing);
}

/** Expects every output to tell of the fault's end, within this time. */
export async function expectAllClear(
  ms: number,
  { watch, pass, notifications, doctor }: WatchedCluster,
): Promise<void> {
  for (let waited = 0; waited < ms && notifications.length === 0; waited += 10_000) await pass(10_000);
  const ended = await watch(30_000);
  expect(ended.notifications).toEqual([expect.stringMatching(/ again.* No alarm is left/)]);
  expect(ended.lines, '--plain').not.toEqual([]);
  expectSameVerdicts(ended.state, doctor.store.getState());
  expectSameTimeline(ended.state, ended.ongoing);
}

export async function beginFault(name: FaultName, nodeCount: number): Promise<WatchedCluster> {
  const lab = await openWatchedCluster(nodeCount, {
    ...(isStorageFault(name) && { storage: true }),
    ...(/application (tied|has|is)|CronJob/.test(faultDescriptions[name]) && { applications: homelabApplications }),
  });
  lab.practice.applyFault({ name, node: null });
  return lab;
}

export async function expectSilence(ms: number, { watch }: WatchedCluster): Promise<void> {
  const { notifications, lines, state } = await watch(ms);
  expect(notifications).toEqual([]);
  expect(lines, '--plain').toEqual([]);
  expect(listAlarms(state)).toEqual([]);
}
