import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createPageReader } from '../../../source/commands/run/page-lines.ts';
import { followRun } from '../../../source/commands/run/run-flow.ts';
import { getChoiceName, listAvailableChoices } from '../../../source/domain/run/choices/choices.ts';
import { listPageChoices } from '../../../source/domain/run/stop/offers.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import { applyPlan } from '../../domain/run/apply-lab.ts';
import { afterFirstNode, askWith, comparing, failedIn, failingOn, workersPlan } from '../../domain/run/overview-lab.ts';
import { alternating } from '../../domain/run/power-lab.ts';
import { drive, foundAt, runPlan } from '../../domain/run/run-lab.ts';
import { workloadWith } from '../../helpers/interruptions.ts';
import { aMoment, fakeRun, ours, plainTerminal } from '../upgrade/plain/plain-lab.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function follow(state: RunState) {
  const run = fakeRun(ours(state));
  const terminal = plainTerminal();
  const ended = followRun({
    dialogue: terminal.dialogue,
    run,
    shown: () => 'talosctl',
    readPage: createPageReader(Date.now),
    now: Date.now,
  });
  return { ...terminal, run, ended };
}

describe("at a worker's question", () => {
  const ofRow = { ahead: [workloadWith('postgres', 'down')], laterWarnings: [{ text: 'w9 is unsigned', keys: [] }] };

  function followSecondWorker() {
    const run = afterFirstNode(workersPlan(27));
    askWith(run, ofRow);
    return follow(run.state());
  }

  it('"all 26" confirms the row, whose warnings and outages were printed', async () => {
    const { run, type, lines } = followSecondWorker();
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines().join('\n')).toMatch(/"all 26".*postgres.*w9 is unsigned/s);
    await type('all 26');
    expect(run.asked).toEqual(['all workers']);
  });

  it.each(['all', 'all workers'])('"%s" asks for "all 26" first', async (word) => {
    const { run, type, lines } = followSecondWorker();
    await type(word);
    expect(lines().at(-1)).toMatch(/^Type all 26 /);
    for (const wrong of ['all', 'y', 'w1', 'all 25']) await type(wrong);
    expect(run.asked).toEqual([]);
    await type('all 26');
    expect(run.asked).toEqual(['all workers']);
  });

  it("the worker's name counts as y, and no other name or count does anything", async () => {
    const { run, type } = followSecondWorker();
    for (const wrong of ['w0', 'w2', 'W1', ' w1', 'all 25', 'all 27']) await type(wrong);
    expect(run.asked).toEqual([]);
    await type('w1');
    expect(run.asked).toEqual(['confirm y']);
  });

  it.each([
    ['before the question', 'all 26\n', '', ''],
    ['while the question is printed', '', 'all 26\n', ''],
    ['before the question, with a later Enter', 'all 26', '', '\n'],
  ])('"all 26" is dropped if it is typed %s', async (_, before, during, later) => {
    const { run, send, type } = follow(afterFirstNode(workersPlan(27)).state());
    await vi.advanceTimersByTimeAsync(aMoment);
    run.send({ type: 'gate passed', ticket: run.state().ticket });
    if (before) send(before);
    const address = '10.0.1.1';
    run.send({
      type: 'checked',
      blocked: [],
      found: { ...foundAt(address), ...ofRow },
      address,
      ticket: run.state().ticket,
    });
    if (during) send(during);
    await vi.advanceTimersByTimeAsync(aMoment);
    if (later) send(later);
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(run.asked).toEqual([]);
    await type('all 26');
    expect(run.asked).toEqual(['all workers']);
  });

  it('no word confirms a row before the first worker is verified', async () => {
    const first = drive(workersPlan(26));
    first.toQuestion();
    const { run, type } = follow(first.state());
    for (const word of ['all', 'all 26']) await type(word);
    expect(run.asked).toEqual([]);
  });
});

describe('at a stop', () => {
  const state = failedIn('not well', {}, comparing(failingOn('m1mac')));
  const hidden = listPageChoices(state, null).otherChoices.map(({ choice }) => choice);

  it('three choices are explained, and the prompt names all', async () => {
    const { lines } = follow(state);
    await vi.advanceTimersByTimeAsync(aMoment);
    const choices = listAvailableChoices(state).map(getChoiceName);
    expect(choices.filter((one) => lines().some((line) => line.startsWith(`${one}: `)))).toHaveLength(3);
    for (const choice of choices) expect(lines().at(-1)).toContain(`"${choice}"`);
  });

  it.each([
    ['watch', ['watch']],
    ['accept all', ['accept on all', 'all']],
    ['skip', ['skip', 'skip']],
    ['abort', ['end the run', 'end']],
  ] as const)('the hidden choice "%s" works by its name', async (choice, answers) => {
    expect(hidden).toContain(choice);
    const { run, type } = follow(state);
    for (const line of answers) await type(line);
    expect(run.asked).toEqual([choice]);
  });

  it('a number chooses nothing', async () => {
    const { type, lines } = follow(state);
    await type('1');
    expect(lines().at(-2)).toBe('"1" does not match. Nothing was done.');
  });
});

// `upgrade` resumes a run of any kind, and starts nothing after it. `apply` and `reboot` would go on to a new change.
it.each([
  ['an upgrade', runPlan()],
  ['a reboot', alternating],
  ['an apply', applyPlan()],
])('if the report of %s is late, names the plain command that writes it', async (_, plan) => {
  const run = drive(plan);
  run.choose('abort');
  const { lines, ended } = follow(run.state());
  await vi.advanceTimersByTimeAsync(120_000);
  expect(await ended).toBe('incomplete');
  expect(lines().at(-1)).toMatch(/report.*talos-tui upgrade --plain$/);
  expect(run.send({ type: 'resumed' }).effects).toEqual([{ type: 'report' }]);
});
