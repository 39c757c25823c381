import { describe, expect, it } from 'vitest';
import type { Difference } from '../../../../source/domain/comparison/findings.ts';
import type { NodeBaseline } from '../../../../source/domain/comparison/types.ts';
import { describeChoiceEffects, describeStepQuestion } from '../../../../source/domain/run/machine/dialogue.ts';
import type { RunNodeState, RunState } from '../../../../source/domain/run/types.ts';
import {
  acceptDifferences,
  canAcceptDifferences,
  describeAccepted,
  describeComparison,
  getAbsences,
  isComparisonDue,
  isPodWatchDue,
  listReturnedNodes,
  toReportComparison,
  toWorkloadReport,
  withUnreadHardware,
} from '../../../../source/domain/run/verify/comparison.ts';
import { apply } from '../apply-lab.ts';
import { alternating, powerPlan, shutdown } from '../power-lab.ts';
import { before, runNode, runPlan, silent, unchanged, working } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const items = [
  { kind: 'service', id: 'a' },
  { kind: 'static pod', id: 'a' },
  { kind: 'volume', id: 'a' },
  { kind: 'service', id: 'b' },
] as const;
const baseline: NodeBaseline = {
  kubernetesName: null,
  kernel: null,
  extensions: null,
  items,
  sources: [],
  kernelPatterns: null,
};
const started = { starts: 1, before: { ...before, workloads: { broken: [], baseline } } };
const done = { ...started, state: 'done' } as const;
const skipped = { ...started, state: 'skipped' } as const;
const upgrade = (nodes: Partial<RunNodeState>[], more?: Partial<RunState>) => runWith(runPlan(), nodes, more);
const difference = (
  verdict: Difference['verdict'],
  key: string = verdict,
  node: string | null = 'intel',
): Difference => ({ key, subject: { kind: key === 'kernel' ? key : 'node' }, node, verdict, text: key, extent: 1 });
const comparisonOf = (...differences: Difference[]) => ({ workloads: null, differences });

it.each([
  [['m1mac'], upgrade([done, started]), false],
  [['intel'], upgrade([skipped, started]), true],
  [[], upgrade([{ ...done, before }, {}]), true],
  [['m1mac', 'intel'], runWith(alternating, [done, done, {}]), false],
  [['intel'], runWith(alternating, [done, done, started]), false],
])('the returned nodes are %j', (names, run, withCurrent) => {
  expect(listReturnedNodes(run, withCurrent).map(({ node }) => node.name)).toEqual(names);
});

it('an apply reconfigures a node, and an upgrade does not', () => {
  expect(
    [powerPlan(apply), runPlan()].flatMap((plan) => listReturnedNodes(runWith(plan, [done]), false)),
  ).toMatchObject([{ isReconfigured: true }, { isReconfigured: false }]);
});

it.each([
  ['the first node', 'start', false, upgrade([started])],
  ['the first node', 'end', true, upgrade([done])],
  ['the first node that is touched', 'check', false, upgrade([{}, {}])],
  ['a node after a failed one', 'check', true, upgrade([skipped, {}])],
  ['a node after a failed one', 'draining', false, upgrade([skipped, started])],
  ['a node after a failed one', 'drained', false, upgrade([skipped, started])],
  ['the second node', 'drained', true, upgrade([done, started])],
  ['a retry', 'check', true, upgrade([done, started])],
  ['a repair', 'check', false, upgrade([done, started], { action: 'rollback' })],
  ['a step with another task', 'start', true, runWith(alternating, [done, done, started], { action: 'rollback' })],
  ['an apply', 'check', false, runWith(powerPlan(apply), [done, {}])],
  ['the reboot of an apply', 'check', true, runWith(powerPlan(apply), [done, started], { action: 'reboot' })],
  ['a shutdown of all', 'check', false, runWith(powerPlan(shutdown), [done, {}])],
  ['a shutdown of some', 'check', true, runWith(powerPlan(shutdown, { baseline: [] }), [done, {}])],
] as const)('for %s, a comparison at "%s" is due: %s', (_, moment, expected, run) => {
  expect(isComparisonDue(run, moment)).toBe(expected);
});

const threeWorkers = runPlan({
  nodes: [runNode('a', 'a'), ...['b', 'c', 'd'].map((name) => runNode(name, name, 'worker'))],
});

it.each([
  ['the first node', [], upgrade([started])],
  ['the third worker', [], runWith(threeWorkers, [done, done, done, {}])],
  ['the second node', ['start'], runWith(threeWorkers, [done, {}])],
  ['a drained second node', ['drained'], upgrade([done, { before: { ...before, isDrainedFirst: true } }])],
  ['the first worker', [], upgrade([done, done, {}])],
  ['the second worker', ['start'], runWith(threeWorkers, [done, done, {}])],
  ['a second time', [], upgrade([done, {}], { podWatch: 'done' })],
  ['a reboot', [], upgrade([done, {}], { action: 'reboot' })],
])('for %s, the pods are watched at %j', (_, moments, run) => {
  expect((['start', 'drained'] as const).filter((moment) => isPodWatchDue(run, moment))).toEqual(moments);
});

describe('a node is away', () => {
  const cordoned = { ...before, cordoned: true };

  it.each([
    ['back', 0, runPlan(), done],
    ['still cordoned', 1, runPlan(), { ...done, before: cordoned }],
    ['cordoned but untouched', 0, runPlan(), { before: cordoned }],
    ['shut down', 1, powerPlan(shutdown), done],
    ['not shut down yet', 0, powerPlan(shutdown), { starts: 1 }],
    ['skipped and well', 0, runPlan(), { ...skipped, observation: unchanged }],
    ['skipped and cordoned', 1, runPlan(), { ...skipped, observation: { ...unchanged, cordoned: true } }],
    ['skipped and silent', 1, runPlan(), { ...skipped, observation: silent }],
    ['skipped and never seen', 1, runPlan(), skipped],
  ])('if it is %s: %i', (_, count, plan, node) => {
    expect(getAbsences(runWith(plan, [node, {}]), 'check')).toMatchObject({
      away: plan.nodes.slice(0, count),
      forecast: [],
    });
  });

  it.each([
    ['check', 1, true, true],
    ['start', 1, false, false],
    ['drained', 1, true, false],
    ['start', 2, true, true],
    ['verify', 2, false, false],
    ['end', 2, false, false],
  ] as const)('at its own "%s" after %i starts: %s', (moment, starts, isDrained, isRetry) => {
    const forecast = [{ key: 'db', outcome: 'down', reason: null, pods: [] }] as const;
    expect(getAbsences(upgrade([{ starts, before: { ...before, forecast } }]), moment)).toMatchObject({
      isDrained,
      isRetry,
      forecast: isDrained ? forecast : [],
    });
  });
});

describe('the verification', () => {
  const returned = { node: runNode('intel', '10.0.0.2'), baseline, isReconfigured: false };

  it.each([
    ['worse', null, 'broken', ['worse']],
    ['settling', null, 'starting', ['settling']],
    ['fine', 30_000, 'settling', ['its pods and services must stay ready for 30 s']],
    ['fine', null, 'steady', []],
  ] as const)('of a node that is %s, with %s ms to go, is %s', (verdict, missingMs, state, problems) => {
    expect(toWorkloadReport(comparisonOf(difference(verdict)), returned, missingMs)).toMatchObject({ state, problems });
  });

  it('excuses only the services and static pods of this node that are fine', () => {
    const fine = ['service a', 'static pod a', 'volume a'].map((key) => difference('fine', key));
    const comparison = comparisonOf(
      difference('worse', 'service b'),
      difference('fine', 'service b', 'other'),
      ...fine,
    );
    expect(toWorkloadReport(comparison, returned, null).excused).toEqual(items.slice(0, 2));
  });

  it('waits for unread hardware, which hides nothing worse', () => {
    const worse = comparisonOf(difference('worse'));
    expect(withUnreadHardware(comparisonOf(), 'intel').differences).toMatchObject([{ verdict: 'settling' }]);
    expect(withUnreadHardware(worse, 'intel')).toBe(worse);
  });
});

describe('accepting differences', () => {
  const comparison = comparisonOf(difference('worse'), difference('settling'));
  const halted = upgrade([{}], { phase: 'failed', comparison });

  it('needs a halted run that a difference holds up', () => {
    expect(
      (['failed', 'paused', 'working'] as const).map((phase) => canAcceptDifferences({ ...halted, phase })),
    ).toEqual([true, true, false]);
    expect(canAcceptDifferences({ ...halted, comparison: undefined })).toBe(false);
  });

  it('adds only the worst, which the question shows', () => {
    expect(
      (['accept', 'accept all', 'skip'] as const).map((one) =>
        describeChoiceEffects(one, halted).map(({ text }) => text),
      ),
    ).toEqual([['intel: worse'], ['intel: worse'], []]);
    const { state } = acceptDifferences({ ...acceptDifferences(halted, false).state, comparison }, true);
    expect([halted, state].map(describeAccepted)).toEqual([[], ['intel: worse', 'intel: worse (on all nodes)']]);
  });

  it.each([
    ['failed', true, 'watch'],
    ['failed', false, 'check'],
    ['paused', true, 'check'],
  ] as const)('in a %s run (started: %s) leads to a %s', (phase, isStarted, type) => {
    const { step, ...run } = working().state();
    expect(acceptDifferences({ ...run, phase, step: step && { ...step, isStarted } }, false).effects).toMatchObject([
      { type },
    ]);
  });
});

it.each([
  [undefined, []],
  [comparisonOf(difference('fine', 'kernel')), ['kernel · applications not compared · nothing else changed']],
  [
    { ...comparisonOf(difference('worse', 'a', null), difference('fine', 'b')), workloads: { back: 1, total: 2 } },
    ['1 application not back', 'worse: a', 'b'],
  ],
])('the report of %j says %j', (comparison, lines) => {
  expect(describeComparison(toReportComparison(comparison).comparison, 'intel')).toEqual(lines);
});

describe('a note', () => {
  const notes = ['a', 'b', 'c', 'd', 'e'].map((key) => ({ ...difference('fine', key), isNote: true }));
  const comparison = comparisonOf(...notes, difference('fine'));

  it('is a fact in the next question, and nothing to accept', () => {
    const run = upgrade([{}], { comparison, phase: 'paused' });
    const texts = ['Note: intel: a', 'Note: intel: b', 'Note: intel: c', 'and 2 more'];
    expect(describeStepQuestion(run)).toEqual(texts.map((text) => ({ label: 'effect', text })));
    expect(canAcceptDifferences(run)).toBe(false);
  });

  it('is marked in the report', () => {
    expect(describeComparison(toReportComparison(comparison).comparison, 'intel').slice(-2)).toEqual([
      'note: e',
      'fine',
    ]);
  });
});
