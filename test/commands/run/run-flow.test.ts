import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createPageReader } from '../../../source/commands/run/page-lines.ts';
import { exitNoticeLinesForRun } from '../../../source/commands/run/plain-session.ts';
import { followRun } from '../../../source/commands/run/run-flow.ts';
import { applyPlan } from '../../domain/run/apply-lab.ts';
import { drive, exit, foundAt, rolledBack, upgraded } from '../../domain/run/run-lab.ts';
import { aMoment, type FakeRun, fakeRun, ours, plainTerminal } from '../upgrade/plain/plain-lab.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

function follow(run: FakeRun) {
  const terminal = plainTerminal();
  const ended = vi.fn();
  const { dialogue } = terminal;
  void followRun({
    dialogue,
    run,
    shown: ({ node }) => `talosctl upgrade -n ${node}`,
    readPage: createPageReader(Date.now),
    now: Date.now,
  }).then(ended);
  return { ...terminal, ended };
}

const place = (run: FakeRun) => ({
  address: run.state().plan.nodes[run.state().at]?.address ?? '',
  ticket: run.state().ticket,
});

function toQuestion(run: FakeRun): void {
  if (run.state().phase === 'between') run.send({ type: 'gate passed', ticket: run.state().ticket });
  const found = foundAt(place(run).address);
  run.send({ type: 'checked', blocked: [], found, ...place(run) });
}

function finishNode(run: FakeRun, observation = upgraded): void {
  const about = { ...place(run), ticket: run.state().step?.ticket ?? -1 };
  run.send({ type: 'step ended', end: exit(0), installed: 'yes', ...about });
  run.send({ type: 'observed', observation, ...about });
}

function atQuestion(): FakeRun {
  const lab = drive();
  lab.toQuestion();
  return fakeRun(ours(lab.state()));
}

describe('a run in plain mode', () => {
  it('confirms each node separately and ends with a report', async () => {
    const run = fakeRun(ours(drive().state()));
    const { type, ended, lines, news } = follow(run);
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    for (const word of ['m1mac', 'intel', 'y']) {
      toQuestion(run);
      await type(word);
      expect(run.state().phase).toBe('working');
      finishNode(run);
    }
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(ended).not.toHaveBeenCalled();
    news();
    run.set(ours(run.state(), { report: '# Report' }));
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(ended).toHaveBeenCalledWith('complete');
    expect(news()).toEqual([
      'report: /state/runs/2026-11-23T0420-homelab.md',
      'To go back to v1.13.1, run: talos-tui upgrade --to v1.13.1',
    ]);
    expect(run.asked).toEqual(['confirm m1mac', 'confirm intel', 'confirm y']);
    for (const line of lines()) expect(line).toMatch(/^[\x20-\x7e]*$/);
  });

  it('starts nothing on Enter, a wrong name, a paste or type-ahead', async () => {
    const run = atQuestion();
    const { type, send } = follow(run);
    send('m1mac\n');
    await vi.advanceTimersByTimeAsync(aMoment);
    await type('');
    await type('y');
    await type('M1MAC');
    await type('intel');
    await type('m1mac\nm1mac');
    expect(run.asked).toEqual([]);
    expect(run.state().phase).toBe('confirming');
  });

  it('does not apply the answer to one prompt to the next', async () => {
    const run = atQuestion();
    const { send } = follow(run);
    await vi.advanceTimersByTimeAsync(aMoment);
    send('m1mac\n');
    run.send({ type: 'paused' });
    run.send({ type: 'continued' });
    toQuestion(run);
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(run.asked).toEqual([]);
    expect(run.state().phase).toBe('confirming');
  });

  it('requires typing "skip" to skip a node, and allows going back', async () => {
    const run = atQuestion();
    const { type, lines } = follow(run);
    await type('skip');
    expect(lines().at(-1)).toBe('Type skip to skip m1mac, or "back".');
    await type('back');
    expect(lines().at(-1)).toBe('Type m1mac to upgrade it, or "skip", "pause" or "end the run".');
    await type('skip');
    await type('skip');
    expect(run.asked).toEqual(['skip']);
    expect(run.state().at).toBe(1);
    expect(lines()).toContain('m1mac: skipped');
  });

  it('stays paused until the user continues', async () => {
    const run = atQuestion();
    const { type, lines } = follow(run);
    await type('pause');
    expect(run.state().phase).toBe('paused');
    expect(lines().at(-1)).toBe('Type "continue", "end the run" or "skip".');
    await type('continue');
    expect(run.state().phase).toBe('checking');
  });

  it('lets the user collect a support bundle and abort after a failure', async () => {
    const run = atQuestion();
    const { type, lines, ended } = follow(run);
    await type('m1mac');
    finishNode(run, rolledBack);
    await vi.advanceTimersByTimeAsync(aMoment);
    await type('support bundle');
    expect(lines()).toContain('the bundle is in /state/support/m1mac.zip');
    await type('end the run');
    expect(lines().at(-1)).toBe('Type end to end the run, or "back".');
    await type('end');
    run.set(ours(run.state(), { report: '# Report' }));
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(ended).toHaveBeenCalledWith('incomplete');
  });

  it('stops waiting for the report after two minutes, without saying that there is none', async () => {
    const { type, ended, lines } = follow(atQuestion());
    await type('end the run');
    await type('end');
    await vi.advanceTimersByTimeAsync(121_000);
    expect(lines().at(-1)).toContain('if it is missing, run: talos-tui upgrade --plain');
    expect(ended).toHaveBeenCalledWith('incomplete');
  });

  it('waits for a slow report, and names it last', async () => {
    const run = atQuestion();
    const { type, ended, lines } = follow(run);
    await type('end the run');
    await type('end');
    await vi.advanceTimersByTimeAsync(40_000);
    expect(ended).not.toHaveBeenCalled();
    run.set(ours(run.state(), { report: '# Report' }));
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines().at(-1)).toMatch(/^report: /);
    expect(ended).toHaveBeenCalledWith('incomplete');
  });

  it('prints a heartbeat every minute, and the status on Enter', async () => {
    const run = atQuestion();
    const { type, news } = follow(run);
    await type('m1mac');
    news();
    await vi.advanceTimersByTimeAsync(5 * 60_000);
    const signs = news();
    expect(signs.length).toBeGreaterThanOrEqual(4);
    expect(signs.length).toBeLessThanOrEqual(5);
    await type('');
    expect(news()).toContain('m1mac: being upgraded');
  });

  it('is read-only when another process owns the run', async () => {
    const run = fakeRun({
      kind: 'theirs',
      text: 'talos-tui with pid 7 is already changing this cluster',
      run: null,
    });
    const { type, lines, ended } = follow(run);
    await type('m1mac');
    expect(lines()[0]).toBe('talos-tui with pid 7 is already changing this cluster');
    await type('quit');
    expect(ended).toHaveBeenCalledWith('quit');
    expect(run.asked).toEqual([]);
  });

  it('exits when the run cannot start', async () => {
    const { ended, lines } = follow(fakeRun({ kind: 'broken', text: 'the journal is damaged' }));
    await vi.advanceTimersByTimeAsync(aMoment);
    expect(lines()).toEqual(['the journal is damaged']);
    expect(ended).toHaveBeenCalledWith('incomplete');
  });
});

describe('the exit notice', () => {
  it('says what keeps running and how to resume', async () => {
    const run = atQuestion();
    const { type } = follow(run);
    const back = 'talos-tui upgrade --plain resumes the run, and asks again before every node';
    expect(exitNoticeLinesForRun(run.getState(), run.leftRunning())).toEqual([
      'left: nothing is in progress; no node goes down on its own',
      back,
    ]);
    await type('m1mac');
    expect(exitNoticeLinesForRun(run.getState(), run.leftRunning())).toEqual([
      'left: talosctl upgrade of m1mac may be running and continues on its own',
      back,
    ]);
  });

  it('names the command that resumes an apply run', () => {
    const state = { ...drive().state(), plan: applyPlan() };
    expect(exitNoticeLinesForRun(ours(state), []).at(-1)).toBe(
      'talos-tui apply resumes the run, and asks again before every node',
    );
  });

  it('says that nothing was started, or that the run continues in another process', () => {
    expect(exitNoticeLinesForRun({ kind: 'none' }, [])).toEqual(['left: nothing was started']);
    expect(exitNoticeLinesForRun({ kind: 'theirs', text: 'x', run: null }, [])).toEqual([
      'left: the run continues in the other talos-tui',
    ]);
    const lab = drive();
    lab.choose('abort');
    expect(exitNoticeLinesForRun(ours(lab.state()), [])).toEqual([]);
  });
});
