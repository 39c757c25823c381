import { join } from 'node:path';
import { expect } from 'vitest';
import { isCalmAnswer } from '../../source/domain/base/frame.ts';
import { nodeName } from '../../source/domain/cluster/nodes/node.ts';
import { findingNames } from '../../source/domain/cluster/status/finding-kinds.ts';
import { listDecidingReadings } from '../../source/domain/doctor/deciding-readings.ts';
import { getSubjectName } from '../../source/domain/incidents/problem-parts.ts';
import type { ClusterProblem } from '../../source/domain/problems/problems.ts';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { selectClusterAnswer } from '../../source/state/cluster-answer.ts';
import { type DoctorState, selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { selectClusterVerdict, selectNodeVerdict, selectProblems } from '../../source/state/problems.ts';
import { selectNodes } from '../../source/state/selectors.ts';
import { listPassingReports } from './reports.ts';
import { openIdleView, openWatchedCluster } from './watched-faults.ts';

// An onlooker who checks a live view against the laws of docs/dev/answer.md.

export interface PlacedFault {
  readonly name: FaultName;
  readonly node: string | null;
}

type Law = 'alone or together' | 'early or late' | 'steady' | 'agreed' | 'over' | 'possible';

const sampleMs = 10_000;

const listAlarms = (state: ClusterState) => selectProblems(state).filter(({ excuse }) => excuse === null);

/** Gives each alarm's subject, cause and remedy. Figures are left out, because they change with time. */
function listExplanations(state: ClusterState): readonly string[] {
  const describe = (problem: ClusterProblem): string =>
    [getSubjectName(problem), problem.appCause ?? problem.finding?.key ?? 'no cause', problem.remedy?.next]
      .join(' | ')
      .replaceAll(/\b\d[\d.:]*/g, 'N');
  return listAlarms(state).map(describe).sort();
}

/** The subjects whose failure has a known cause, which includes the effects of such a cause. */
function listExplainedSubjects(state: ClusterState): ReadonlySet<string> {
  const explained = listAlarms(state).filter(({ appCause, remedy }) => appCause || (remedy && !remedy.isCauseUnknown));
  return new Set(explained.flatMap((problem) => [problem, ...problem.effects]).map(getSubjectName));
}

const listWithoutReadings = (state: ClusterState): readonly string[] =>
  listAlarms(state)
    .filter(({ finding }) => finding && !finding.command && listDecidingReadings(finding).length === 0)
    .map(({ short }) => `no reading is named for: ${short}`);

function listContradictions(state: ClusterState, read: DoctorState): readonly string[] {
  const found = [...listWithoutReadings(state)];
  const alarms = listAlarms(state);
  if (alarms.length > 0 && isCalmAnswer(selectClusterAnswer(state))) found.push('row 2 hides an alarm');
  for (const node of selectNodes(state.nodes)) {
    const name = nodeName(node);
    const isMarked = selectNodeVerdict(state, node.address).health !== 'healthy';
    const isBlamed = alarms.some(
      (alarm) => getSubjectName(alarm) === name || (alarm.subject.kind === 'etcd' && alarm.short.includes(name)),
    );
    if (isBlamed && !isMarked) found.push(`an alarm is about ${name}, whose row says healthy`);
  }
  if (alarms.some(({ subject, appCause }) => appCause && subject.kind === 'node'))
    found.push('an application’s problem marks a row');
  const known = selectDiagnosis(state, read).problems;
  for (const { finding, short } of alarms)
    if (finding && !known.some(({ key, node }) => key === finding.key && node === finding.node))
      found.push(`the doctor does not know: ${short}`);
  return found;
}

/** A machine that responds has power, and its console and port 50000 say nothing new. */
const silencePattern = /Check the (?:machine’s )?power(?:,| and)|port 50000/;

function listRuledOutRemedies(state: ClusterState): readonly string[] {
  return listAlarms(state).flatMap(({ finding, remedy }) => {
    const next = remedy?.next ?? '';
    const isResponding = state.nodes.byId[finding?.node ?? '']?.contact.state === 'answering';
    return isResponding && silencePattern.test(next) ? next : [];
  });
}

/** A practice cluster with applications, and a view that has seen it healthy. */
export async function openOnlooker(nodeCount: number, hasStorage: boolean) {
  const lab = await openWatchedCluster(nodeCount, {
    applications: homelabApplications,
    ...(hasStorage && { storage: true }),
  });
  const { store, doctor, notifications, pass } = lab;
  const broken = new Set<string>();
  const report = (law: Law, text: string): void => void broken.add(`${law}: ${text}`);
  let hasAlarmed = false;
  const everExplained = new Set<string>();

  function checkSteady(state: ClusterState): void {
    if (hasAlarmed && isCalmAnswer(selectClusterAnswer(state))) report('steady', 'row 2 says healthy');
    hasAlarmed ||= listAlarms(state).length > 0;
    const explained = listExplainedSubjects(state);
    for (const subject of listAlarms(state).map(getSubjectName))
      if (everExplained.has(subject) && !explained.has(subject)) report('steady', `${subject} has lost its cause`);
    for (const subject of explained) everExplained.add(subject);
  }

  /** Looks at the view again and again while the faults last. Returns its last explanations. */
  async function watch(ms: number): Promise<readonly string[]> {
    for (let waitedMs = 0; waitedMs < ms; waitedMs += sampleMs) {
      await pass(sampleMs);
      checkSteady(store.getState());
      for (const text of listRuledOutRemedies(store.getState())) report('possible', text);
      for (const text of listContradictions(store.getState(), doctor.store.getState())) report('agreed', text);
    }
    if (notifications.length === 0 || notifications.at(-1)?.includes('No alarm is left'))
      report('agreed', 'the last message is no alarm');
    return listExplanations(store.getState());
  }

  function expectAll(law: Law, expected: readonly string[], actual: readonly string[]): void {
    for (const text of expected) if (!actual.includes(text)) report(law, `${text} became: ${actual.join(' + ')}`);
  }

  async function compareWithLateView(ms: number, isOnSameComputer: boolean): Promise<void> {
    const stateFolder = join(lab.setup.stateFolder, isOnSameComputer ? '' : 'late');
    const late = lab.openEngine(stateFolder);
    openIdleView(late, { ...lab.setup, stateFolder });
    expectAll('early or late', await watch(ms), listExplanations(late.store.getState()));
  }

  /** Every report must fail, although config.json mutes every kind, and know each subject of the view's alarms. */
  async function compareWithReports(): Promise<void> {
    const state = await lab.readSnapshot({ doctor: { muted: [...findingNames] } });
    for (const name of listPassingReports(state)) report('agreed', `${name} exits with 0`);
    if (selectClusterVerdict(state).health === 'unknown') return;
    const known = selectProblems(state).map(getSubjectName);
    for (const subject of listAlarms(store.getState()).map(getSubjectName))
      if (!known.includes(subject)) report('agreed', `the reports do not know of ${subject}, but of ${known}`);
  }

  /** Repairs one fault, or all. What is left must be explained as it is alone. */
  async function repair(fault?: PlacedFault, left: readonly string[] = []): Promise<void> {
    lab.practice.clearFaults(fault);
    await pass(180_000);
    const explanations = listExplanations(store.getState());
    for (const text of explanations) if (!left.includes(text)) report('over', text);
    expectAll('alone or together', left, explanations);
  }

  const expectLawsKept = (): void => expect(broken.size, [...broken, ''].join('\n')).toBe(0);
  return {
    lab,
    begin: lab.practice.applyFault,
    pass,
    watch,
    expectAll,
    compareWithLateView,
    compareWithReports,
    repair,
    expectLawsKept,
  };
}
