import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { advanceRun, initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import type { RunOverview } from '../../../../source/domain/run/overview/overview.ts';
import type { OfferedChoice, RunEvent, RunState } from '../../../../source/domain/run/types.ts';
import { listBlamedNodes } from '../../../../source/domain/run/undo/move-back.ts';
import { cases } from '../../../helpers/property-seed.ts';
import { overviewOf } from '../overview-lab.ts';
import { draws, eventOf } from '../random-events.ts';
import { nodesOfLab, runPlan } from '../run-lab.ts';

/** expect() is too slow for so many claims. */
function hold(claim: boolean, rule: string, about: unknown = ''): void {
  if (!claim) throw new Error(`${rule} ${JSON.stringify(about)}`);
}

function holdMarks(state: RunState, { nodes }: RunOverview, silent: string | undefined): void {
  const blamed = listBlamedNodes(state).map(({ address }) => address);
  for (const { node, at, mark, status } of nodes) {
    const isUntouched = state.nodes[at ?? -1]?.starts === 0;
    if (isUntouched && node.address !== silent) hold(mark !== 'faulty', 'an untouched node has no fault');
    if (blamed.includes(node.address)) hold(mark !== 'done', 'a blamed node is not done');
    if (mark === 'faulty') hold(status !== '', 'a fault has a text');
  }
}

const neverRecommended: readonly OfferedChoice[] = ['accept', 'accept all', 'override', 'skip'];

function holdStop({ phase }: RunState, { stop, offers }: RunOverview): void {
  hold((stop !== null) === (phase === 'failed' || phase === 'paused'), 'a stop is shown while the run waits');
  const recommended = offers.filter(({ isRecommended }) => isRecommended);
  hold(recommended.length <= Number(stop !== null), 'only a stop has a recommendation, and only one');
  if (!stop) return;
  const choices = offers.map(({ choice }) => choice);
  hold(offers.filter(({ isInSight }) => isInSight).length <= 3, 'at most three choices are in sight');
  const hasAdvice = [...stop.notes, ...stop.outlook].some(({ label }) => label === 'what to do');
  hold(
    recommended.length === 1 || hasAdvice || stop.brief === 'paused',
    'a remedy is named, or advice is given',
    choices,
  );
  for (const { choice, isInSight } of recommended)
    hold(isInSight && !neverRecommended.includes(choice), 'the recommendation is a remedy in sight', choice);
  if (stop.headline.mood === 'failure')
    hold(stop.causes.length + stop.notes.length + stop.outlook.length > 0, 'a problem is explained', stop);
}

const inSteps = [nodesOfLab[0], nodesOfLab[1], nodesOfLab[0], nodesOfLab[2]].flatMap((node) => node ?? []);
const plans = fc.constantFrom(nodesOfLab, nodesOfLab, inSteps).map((nodes) => runPlan({ nodes }));
const silentNodes = fc.constantFrom(undefined, ...nodesOfLab.map(({ address }) => address));

it('after any events, the marks are about their nodes, and a stop has a cause and one recommendation', async () => {
  const reached = new Set<string>();
  const runs = fc.property(plans, draws, silentNodes, (plan, sequence, silent) => {
    const nodeProblems = new Map(silent ? [[silent, 'not responding']] : []);
    const events: RunEvent[] = [];
    let { state } = initRunState(plan);
    for (const draw of sequence) {
      const event = eventOf(draw, state, events);
      events.push(event);
      state = advanceRun(state, event).state;
      const overview = overviewOf(state, { nodeProblems });
      holdMarks(state, overview, silent);
      holdStop(state, overview);
      for (const { mark } of overview.nodes) reached.add(mark);
      for (const { choice, isRecommended } of overview.offers) if (isRecommended) reached.add(choice);
    }
  });
  await fc.assert(runs, { numRuns: cases(5000) });
  const wanted = ['done', 'faulty', 'skipped', 'move back', 'rollback', 'reboot', 'retry', 'watch'];
  expect(wanted.filter((one) => !reached.has(one))).toEqual([]);
}, 120_000);
