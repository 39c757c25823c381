import { expect, it } from 'vitest';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../source/commands/nodes/run.ts';
import { startNotifying } from '../../source/commands/shared/notify.ts';
import { printNews } from '../../source/commands/view/plain/follow.ts';
import { getSubjectName } from '../../source/domain/changes/news.ts';
import { formatMarkdownReport } from '../../source/domain/share/markdown.ts';
import type { TimelineEntry } from '../../source/domain/timeline/types.ts';
import { openTimeline } from '../../source/program/timeline/timeline.ts';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import {
  type FaultName,
  faultDescriptions,
  faultNames,
  isStorageFault,
} from '../../source/simulator/cluster/fault-catalogue.ts';
import { upgradersByFault } from '../../source/simulator/other-upgrader/state.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import { initialDoctorState } from '../../source/state/doctor/doctor.ts';
import type { JsonSnapshot } from '../../source/state/json-snapshot.ts';
import { GaugeReader } from '../../source/state/meters/gauge-reader.ts';
import { selectClusterVerdict, selectNodeVerdict, selectProblems } from '../../source/state/problems.ts';
import type { Shutdown } from '../../source/terminal/shutdown.ts';
import { healthGlyphs } from '../../source/ui/format/cells.ts';
import { buildSharedReport } from '../../source/views/share/report.ts';
import { openEngineLab } from '../helpers/engine-lab.ts';

/** Outputs that all stay silent agree too. These faults show that each source of problems is connected. */
const mustAlarm: readonly FaultName[] = [
  'node-down',
  'service-failed',
  'etcd-lost',
  'disk-full',
  'name-servers-down',
  'volume-faulted',
  'ceph-unavailable',
  'endpoint-dead',
  'tied-app-crashes',
];
const mustStayQuiet: readonly FaultName[] = ['cordoned', 'tuppr-upgrades', 'talosctl-upgrades', 'log-flood'];

const listAlarms = (state: ClusterState) => selectProblems(state).filter(({ excuse }) => excuse === null);

async function watchCluster(fault: FaultName) {
  const hasApps = /application (tied|has)/.test(faultDescriptions[fault]);
  const isSlowToShow = hasApps || isStorageFault(fault) || fault in upgradersByFault;
  const { engine, setup, practice, pass } = await openEngineLab({
    ...(isStorageFault(fault) && { storage: true }),
    ...(hasApps && { applications: homelabApplications }),
  });
  const { store, client, feed } = engine;
  const gauges = new GaugeReader({ store, client, channel: feed });
  engine.beforeStop(async () => gauges.stop());
  const timeline = openTimeline(engine, setup);
  timeline.keepUpdated();
  const notifications: string[] = [];
  const lines: string[] = [];
  startNotifying(
    {
      settings: { bell: false, desktop: 'osc9', command: null, health: true, questions: false, pause: 0 },
      cluster: store,
      run: null,
      actions: null,
      typedAt: () => 0,
      write: (text) => notifications.push(text),
      onFailure: expect.unreachable,
    },
    { onCleanUp() {} } as unknown as Shutdown,
  );
  await pass(5000);
  expect(selectProblems(store.getState())).toEqual([]);
  printNews(store, (more) => lines.push(...more));

  /** Reads everything at once, waits until the list is steady, and returns what was said meanwhile. */
  async function settle() {
    const describe = () =>
      selectProblems(store.getState())
        .map(({ key, excuse }) => `${key} ${excuse}`)
        .join();
    let before = describe();
    feed.refresh();
    await pass(isSlowToShow ? 130_000 : 25_000);
    for (let round = 0; round < 10 && before !== describe(); round++) {
      before = describe();
      await pass(65_000);
    }
    const ongoing = timeline.store.getState().entries.filter(({ isOngoing }) => isOngoing);
    return { state: store.getState(), notifications: notifications.splice(0), lines: lines.splice(0), ongoing };
  }
  return { practice, settle };
}

/** Compares the outputs that show one moment. `--once` prints the cells of the screen's rows. */
function expectSameVerdicts(state: ClusterState): void {
  const now = Date.now();
  const once = buildNodesTableOutput(state, now);
  const json: JsonSnapshot = JSON.parse(buildNodesJsonOutput(state, now).text);
  const scope = { groups: [], others: [], nodes: [], peers: [], logs: [], pods: [] };
  const report = buildSharedReport({
    cluster: state,
    read: initialDoctorState,
    scope,
    podSpecs: [],
    timeline: [],
    now,
  });
  const isHealthy = selectProblems(state).every(({ subject }) => subject.kind === 'app');
  expect(selectClusterAnswer(state).mood === 'healthy', 'answer').toBe(selectProblems(state).length === 0);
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
    expect(findRow(formatMarkdownReport(report)), 'report').toContain(` ${health} `);
  }
}

/** What this computer merely fails to read is no event of the cluster. */
function expectSameTimeline(state: ClusterState, ongoing: readonly TimelineEntry[]): void {
  const alarms = listAlarms(state);
  if (alarms.length === 0)
    expect(
      ongoing.filter(({ gravity }) => gravity !== 'calm'),
      'timeline',
    ).toEqual([]);
  for (const { subject } of alarms.filter(({ severity }) => severity !== 'unknown')) {
    const own = ongoing.filter(
      ({ nodes }) => subject.kind !== 'node' || nodes.some(({ name }) => name === subject.name),
    );
    expect(own, 'timeline').not.toEqual([]);
  }
}

it.each(faultNames)('all outputs agree when %s begins, and when it ends', async (name) => {
  const { practice, settle } = await watchCluster(name);
  practice.applyFault({ name, node: name.startsWith('tied-app') ? 'intel' : null });
  const begun = await settle();
  const alarms = listAlarms(begun.state);
  const isAlarm = alarms.length > 0;
  if (mustAlarm.includes(name) || mustStayQuiet.includes(name)) expect(isAlarm).toBe(mustAlarm.includes(name));
  expectSameVerdicts(begun.state);
  expect(begun.notifications, 'notifications').toHaveLength(isAlarm ? 1 : 0);
  expect(begun.lines.length > 0, '--plain').toBe(isAlarm);
  expectSameTimeline(begun.state, begun.ongoing);
  const subjects = begun.state.linkOutage || begun.state.accessFailure ? ['link'] : alarms.map(getSubjectName);
  for (const texts of [begun.notifications, begun.lines])
    for (const one of subjects) expect(texts.join()).toContain(one);
  if (selectProblems(begun.state).length === 0) return;

  practice.clearFaults();
  const ended = await settle();
  // The damage of some faults outlasts them.
  const isLeft = listAlarms(ended.state).length > 0;
  const isOver = isAlarm && !isLeft;
  if (mustAlarm.includes(name)) expect(isOver).toBe(true);
  expectSameVerdicts(ended.state);
  expect(ended.notifications, 'notifications').toEqual(isOver ? [expect.stringContaining('healthy again')] : []);
  expect(ended.lines.length > 0, '--plain').toBe(isOver);
  expectSameTimeline(ended.state, ended.ongoing);
});
