import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { advanceRun, initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { listAllFacts } from '../../../../source/domain/run/page/page.ts';
import type { RunPageData } from '../../../../source/domain/run/page/types.ts';
import { classifyStop } from '../../../../source/domain/run/stop/classify.ts';
import type { OfferedChoice, RunEvent, RunState } from '../../../../source/domain/run/types.ts';
import { listBlamedNodes } from '../../../../source/domain/run/undo/move-back.ts';
import { cases } from '../../../helpers/property-seed.ts';
import { buildPage, listItems } from '../overview-lab.ts';
import { draws, eventOf } from '../random-events.ts';
import { nodesOfLab, runPlan } from '../run-lab.ts';

/** expect() is too slow for so many claims. */
function hold(claim: boolean, rule: string, about: unknown = ''): void {
  if (!claim) throw new Error(`${rule} ${JSON.stringify(about)}`);
}

function holdMarks(state: RunState, { nodes }: RunPageData, silent: string | undefined): void {
  const blamed = listBlamedNodes(state).map(({ address }) => address);
  for (const { node, at, mark, status } of nodes) {
    const isUntouched = state.nodes[at ?? -1]?.starts === 0;
    if (isUntouched && node.address !== silent) hold(mark !== 'faulty', 'an untouched node has no fault');
    if (blamed.includes(node.address)) hold(mark !== 'done', 'a blamed node is not done');
    if (mark === 'faulty') hold(status !== '', 'a fault has a text');
  }
}

const neverRecommended: readonly OfferedChoice[] = ['accept', 'accept all', 'override', 'skip'];

function holdStop(state: RunState, page: RunPageData): void {
  const { choices, otherChoices, answer } = page;
  const stop = classifyStop(state, null);
  hold(
    (stop !== null) === (state.phase === 'failed' || state.phase === 'paused'),
    'a stop is shown while the run waits',
  );
  const recommended = choices.filter(({ isRecommended }) => isRecommended);
  hold(recommended.length <= Number(stop !== null), 'only a stop has a recommendation, and only one');
  if (!stop) return;
  hold(choices.length <= 3, 'at most three choices are in sight');
  const all = [...choices, ...otherChoices].map(({ choice }) => choice);
  hold(new Set(all).size === all.length, 'no choice is listed twice', all);
  const hasAdvice = listItems(page, 'what to do').length > 0;
  hold(recommended.length === 1 || hasAdvice || stop.kind === 'paused', 'a remedy is named, or advice is given', all);
  for (const { choice } of recommended)
    hold(!neverRecommended.includes(choice), 'the recommendation is a remedy', choice);
  const isExplained = listAllFacts(page).length > 0 || recommended.length > 0;
  if (answer.mood === 'failure') hold(isExplained, 'a problem is explained', page);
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
      const page = buildPage(state, { nodeProblems });
      holdMarks(state, page, silent);
      holdStop(state, page);
      for (const { mark } of page.nodes) reached.add(mark);
      for (const { choice, isRecommended } of page.choices) if (isRecommended) reached.add(choice);
    }
  });
  await fc.assert(runs, { numRuns: cases(5000) });
  const wanted = ['done', 'faulty', 'skipped', 'move back', 'rollback', 'reboot', 'retry', 'watch'];
  expect(wanted.filter((one) => !reached.has(one))).toEqual([]);
}, 120_000);
