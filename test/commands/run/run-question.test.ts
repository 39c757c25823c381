import { describe, expect, it } from 'vitest';
import { createPageReader } from '../../../source/commands/run/page-lines.ts';
import { getRunQuestion, getRunStateKey } from '../../../source/commands/run/run-question.ts';
import { questionLines } from '../../../source/commands/shared/question.ts';
import type { RunState, RunUserChoice } from '../../../source/domain/run/types.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';
import {
  afterFirstNode,
  askWith,
  comparing,
  failingOn,
  stopAtGate,
  workersPlan,
} from '../../domain/run/overview-lab.ts';
import { drive, exit, foundAt, rolledBack, unchanged, upgraded, working } from '../../domain/run/run-lab.ts';
import { workloadWith } from '../../helpers/interruptions.ts';
import { ours } from '../upgrade/plain/plain-lab.ts';

const shown = () => 'talosctl upgrade -n 10.0.0.3';
const readPage = createPageReader(Date.now);
const ask = (view: RunView) => getRunQuestion(view, null, shown, readPage);
const lines = (view: RunView): readonly string[] => {
  const asked = ask(view);
  return asked ? questionLines(asked.question) : [];
};
const wanted = (state: RunState, choice: RunUserChoice) =>
  getRunQuestion(ours(state), { choice, stateKey: getRunStateKey(state, choice) }, shown, readPage);

describe('the prompt of a run', () => {
  it("shows all findings before a node goes down, and is confirmed only by the node's name", () => {
    const run = drive();
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    const found = {
      ...foundAt('10.0.0.3', { forecast: [workloadWith('db', 'down', 'local volume')] }),
      meanwhile: ['etcd 2/3, can lose 0'],
      warnings: ['certificate expires in 27 days'],
    };
    run.send({ type: 'checked', blocked: [], found, ticket: run.state().ticket, address: '10.0.0.3' });
    const view = ours(run.state());
    expect(lines(view)).toEqual([
      'Upgrade m1mac to v1.13.3? It will reboot.',
      'down: db (local volume)',
      'risk: etcd 2/3, can lose 0',
      'risk: certificate expires in 27 days',
      'Will run: talosctl upgrade -n 10.0.0.3',
      'You confirm only m1mac now.',
      'Type m1mac to upgrade it, or "skip", "pause" or "end the run".',
    ]);
    expect(ask(view)?.typed).toEqual({ kind: 'confirm', ticket: run.state().ticket, word: 'm1mac' });
    expect(ask(view)?.options).toEqual([
      { kind: 'want', choice: 'skip' },
      { kind: 'pause' },
      { kind: 'want', choice: 'abort' },
    ]);
  });

  it('asks for y before a worker', () => {
    const run = drive();
    run.toQuestion();
    run.choose('skip');
    run.toQuestion();
    run.choose('skip');
    run.toQuestion();
    expect(lines(ours(run.state())).at(-1)).toBe('Type y to upgrade it, or "skip", "pause" or "end the run".');
  });

  it('names twelve outages in the offer for all workers, and every warning', () => {
    const run = afterFirstNode(workersPlan(27));
    const numbers = Array.from({ length: 20 }, (_, index) => index + 10);
    askWith(run, {
      ahead: numbers.map((number) => workloadWith(`db${number}`, 'down')),
      laterWarnings: numbers.map((number) => ({ text: `w${number} is unsigned`, keys: [] })),
    });
    const printed = lines(ours(run.state()));
    const outages = printed.findLast((line) => line.startsWith('down: '));
    expect(outages?.match(/db\d+/g)).toHaveLength(12);
    expect(outages).toContain('8 more');
    expect(printed.filter((line) => line.endsWith('is unsigned'))).toHaveLength(20);
  });

  it('has a new key for each confirmation', () => {
    const run = drive();
    run.toQuestion();
    const first = ask(ours(run.state()))?.question.key;
    run.send({ type: 'paused' });
    run.send({ type: 'continued' });
    run.toQuestion();
    expect(ask(ours(run.state()))?.question.key).not.toBe(first);
  });

  it('offers to pause, end talosctl or abort while a node is being upgraded', () => {
    const run = working();
    expect(lines(ours(run.state()))).toEqual([
      'Press Enter at any time for the current state and choices. A pause waits for the step in progress.',
      'Type "pause", "end talosctl" or "end the run".',
    ]);
    run.send({ type: 'paused' });
    run.end(exit(0), 'yes');
    expect(lines(ours(run.state())).at(-1)).toBe('Type "continue", "stop waiting" or "end the run".');
  });

  it('explains three choices after a failure, and never starts an action from its name alone', () => {
    const run = working((one) => {
      one.end(exit(1), 'yes');
      one.see({ ...unchanged, cordoned: true });
      one.timeIsUp();
    });
    const asked = ask(ours(run.state()));
    expect(asked?.question.typed).toBeNull();
    const described = asked?.question.options.filter(({ isMinor }) => !isMinor);
    expect(described?.map(({ text }) => (text ?? '').length > 20)).toEqual([true, true, true]);
    expect(asked?.options).toContainEqual({ kind: 'choose', choice: 'reboot' });
    expect(asked?.options).toContainEqual({ kind: 'want', choice: 'uncordon' });
    expect(asked?.options.at(-1)).toEqual({ kind: 'support' });
    run.choose('reboot');
    expect(run.state()).toMatchObject({ phase: 'checking', action: 'reboot' });
  });

  it("asks for a choice's confirmation word only until the run's state changes", () => {
    const run = working();
    const asked = wanted(run.state(), 'end talosctl');
    expect(asked && questionLines(asked.question).at(-1)).toBe('Type end to stop talosctl, or "back".');
    expect(asked?.typed).toEqual({ kind: 'choose', choice: 'end talosctl' });
    expect(wanted(run.state(), 'abort')?.question.typed?.word).toBe('end');
    const stateKey = getRunStateKey(run.state());
    run.end(exit(0), 'yes');
    run.see(upgraded);
    const later = getRunQuestion(ours(run.state()), { choice: 'abort', stateKey }, shown, readPage);
    expect(later?.question.typed).toBeNull();
  });

  it('is absent when no run is active', () => {
    const ended = working((one) => one.choose('abort')).state();
    expect(ask(ours(ended))).toBeNull();
    expect(ask({ kind: 'none' })).toBeNull();
    expect(ask({ kind: 'looking' })).toBeNull();
  });

  it('offers only quit if another process owns the run or the journal cannot be written', () => {
    const run = working((one) => one.end(exit(0), 'yes'));
    run.see(rolledBack);
    const theirs = ask({ kind: 'theirs', text: 'another', run: null });
    expect(theirs?.options).toEqual([{ kind: 'quit' }]);
    expect(ask(ours(run.state(), { problem: 'the disk is full' }))?.options).toEqual([{ kind: 'quit' }]);
  });
});

describe('a difference that changes at a stop', () => {
  const stopped = stopAtGate(afterFirstNode(), failingOn('m1mac')).state();
  const changed = { ...stopped, ...comparing(failingOn('m1mac', { extent: 2 })) };

  it.each([
    ['move back', true],
    ['abort', true],
    ['accept', false],
    ['accept all', false],
  ] as const)('leaves the confirmation of "%s" open: %s', (choice, isOpen) => {
    const pending = { choice, stateKey: getRunStateKey(stopped, choice) };
    const [before, after] = [stopped, changed].map((state) => getRunQuestion(ours(state), pending, shown, readPage));
    expect(before?.typed).toEqual({ kind: 'choose', choice });
    expect(after?.question.key === before?.question.key).toBe(isOpen);
  });

  it('does not replace the list of choices', () => {
    expect(ask(ours(changed))?.question.key).toBe(ask(ours(stopped))?.question.key);
  });
});
