import { describe, expect, it, vi } from 'vitest';
import type { HealthReport } from '../../../../../source/domain/health/types.ts';
import type { NodeObservation, RunPlan, RunState } from '../../../../../source/domain/run/types.ts';
import { chooseHealthUse, runStepCheck } from '../../../../../source/state/run/handlers/check.ts';
import { EarlyCheck } from '../../../../../source/state/run/handlers/early-check.ts';
import { before, silent, upgraded } from '../../../../domain/run/run-lab.ts';
import { denied, ok, readAt } from '../../../../helpers/nodes.ts';
import { finish, intel, m1mac, runOf, signal, struggling, stubHandlers } from './handler-stubs.ts';

const inState = (state: 'starting' | 'settling' | 'steady'): NodeObservation => ({
  ...upgraded,
  workloads: { state, problems: [] },
});
const settling = inState('settling');
const working = (more: Partial<RunState> = {}, plan: Partial<RunPlan> = {}) =>
  runOf([{ state: 'working', starts: 1, before }], { phase: 'working', ...more }, plan);
const atSecond = runOf([{ state: 'done', starts: 1 }, {}]);

function open(...args: Parameters<typeof stubHandlers>) {
  const lab = stubHandlers(...args);
  const early = new EarlyCheck(lab.options, { startEarly() {} });
  const see = (observation = settling, run = working(), leftMs = 30_000) =>
    early.noteObservation(run, observation, Date.now() + leftMs);
  return { ...lab, early, see };
}

describe('during the steady time', () => {
  it("the health check and the next node's pull begin once, and serve one check", () => {
    const { early, see, survey } = open();
    for (const one of [settling, settling, inState('steady')]) see(one);
    expect(survey.readAgain.mock.calls).toEqual([[['health']]]);
    expect(survey.pull.mock.calls).toEqual([[{ [intel.address]: intel.image }, { isAgain: true }]]);
    expect([early.takeHealth(atSecond), early.takeHealth(atSecond)]).toEqual([true, false]);
  });

  it('an image that is there is not pulled', () => {
    const { see, survey } = open({ survey: { systemImages: ok([intel.image ?? '']) } });
    see();
    expect(survey.pull).not.toHaveBeenCalled();
  });

  it.each<[string, ...Parameters<ReturnType<typeof open>['see']>]>([
    ['a pod is missing', inState('starting')],
    ['the node is cordoned', { ...settling, cordoned: true }],
    ['its etcd member lags', { ...settling, member: 'behind' }],
    ['the run is about to pause', settling, working({ pauseWanted: [] })],
    ['the run has stopped', settling, working({ phase: 'failed' })],
    ['the node is rolled back', settling, working({ action: 'rollback' })],
    ['it is the last node', settling, working({}, { nodes: [m1mac] })],
    ['a soak follows', settling, working({}, { soak: 1 })],
    ['a gate command follows', settling, working({}, { gateCommand: ['true'] })],
    ['the end is far off', settling, working(), 30_001],
  ])('nothing begins if %s', (_, ...args) => {
    const { early, see, survey } = open();
    see(...args);
    expect([survey.readAgain.mock.calls, survey.pull.mock.calls, early.takeHealth(atSecond)]).toEqual([[], [], false]);
  });

  it('nothing begins on a struggling cluster', () => {
    const { see, survey } = open({}, struggling);
    see();
    expect([survey.readAgain.mock.calls, survey.pull.mock.calls]).toEqual([[], []]);
  });

  it.each([silent, inState('starting')])('the result is void if the node is unwell afterwards', (observation) => {
    const { early, see } = open();
    for (const one of [settling, observation]) see(one);
    expect(early.takeHealth(atSecond)).toBe(false);
  });

  it.each([
    [59_999, atSecond, true],
    [60_000, atSecond, false],
    [0, runOf(), false],
  ])('the result serves only its own step, for a minute: %i ms', (ms, run, isTaken) => {
    const { early, see } = open();
    see();
    vi.advanceTimersByTime(ms);
    expect(early.takeHealth(run)).toBe(isTaken);
  });
});

it.each([
  [runOf(), true],
  [runOf([{}], {}, { gateAtEnds: true }), false],
  [atSecond, false],
])('the preparation begins the health check only right before the first node', (run, isTaken) => {
  const { early } = open();
  early.notePreparation(run);
  expect(early.takeHealth(run)).toBe(isTaken);
});

describe('the check', () => {
  const check = ({ options, report }: ReturnType<typeof stubHandlers>) =>
    finish(runStepCheck(options, runOf(), m1mac, 'upgrade', report, signal, 'begun'));
  const health = (state: 'passed' | 'failed' | 'waiting', more: Partial<HealthReport> = {}) =>
    ok({ steps: [{ name: 'etcd to be healthy', state, message: null }], isOver: true, problem: null, ...more });

  it.each([
    [health('passed'), [[true]]],
    [health('failed'), [[true], []]],
    [health('waiting'), [[true], []]],
    [health('passed', { isOver: false }), [[true], []]],
    [health('passed', { problem: 'no response' }), [[true], []]],
    [denied, [[true], []]],
  ])('repeats an early health check unless that has passed', async (result, reads) => {
    const lab = stubHandlers({ cluster: { health: result } });
    await check(lab);
    expect(lab.survey.readFresh.mock.calls).toEqual(reads);
  });

  it.each([
    [true, [[true]]],
    [false, [[]]],
  ])('starts no health check if it only advises at a stop: %s', async (isAdvice, reads) => {
    const { options, report, survey } = stubHandlers({ cluster: { health: health('failed') } });
    await finish(runStepCheck(options, runOf(), m1mac, 'upgrade', report, signal, chooseHealthUse(false, isAdvice)));
    expect(survey.readFresh.mock.calls).toEqual(reads);
  });

  it.each([
    [119_999, 0],
    [120_000, 1],
  ])('pulls an unlisted image again only if its pull is old: %i ms', async (ageMs, count) => {
    const pull = { state: 'pulled', at: readAt - ageMs } as const;
    const lab = stubHandlers({ pulls: { [m1mac.address]: { image: m1mac.image ?? '', pull } } });
    await check(lab);
    expect(lab.survey.pull).toHaveBeenCalledTimes(count);
  });
});
