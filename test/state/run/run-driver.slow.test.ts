import { existsSync, mkdirSync, readFileSync, rmdirSync, statSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getCurrentStep } from '../../../source/domain/run/machine/transitions.ts';
import { describeUnfinishedRun } from '../../../source/state/run/find-run.ts';
import { listOwnCordons, saveOwnCordons } from '../../../source/state/run/own-cordons.ts';
import type { RunDriver } from '../../../source/state/run/run-driver.ts';
import { rolledBack, silent, unchanged, upgraded } from '../../domain/run/run-lab.ts';
import { saying } from '../../helpers/reasons.ts';
import { attendToEnd, beginning, clusterId, type Lab, openLab, plan, runOf, stateOf, until } from './runner-lab.ts';
import { exited } from './step-world.ts';

let lab: Lab;
beforeEach(() => {
  lab = openLab();
});
afterEach(() => lab.remove());

const second = 1000;
const minute = 60 * second;
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

function begun(): RunDriver {
  const runner = lab.open();
  expect(runner.begin(plan)).toBeNull();
  return runner;
}

/** A run whose first node was confirmed just now. */
async function confirmed(): Promise<RunDriver> {
  const runner = begun();
  const { ticket } = await until(runner, 'confirming');
  expect(runner.confirm(ticket, 'm1mac')).toBe(true);
  return runner;
}

const typesOf = () => lab.entries().map(({ event }) => event.type);
const looks = () => lab.handlers.calls.filter((call) => call.startsWith('observe')).length;

describe('the etcd quorum check', () => {
  const blocker = 'etcd would have no quorum without m1mac';
  const lost = { blocker, hasResponse: true };

  it('runs after the confirmation, and keeps the step from starting if it fails', async () => {
    lab.handlers.checkQuorum = async () => lost;
    const runner = await confirmed();
    await pass(second);
    expect(lab.world.started).toEqual([]);
    expect(stateOf(runner)).toMatchObject({ phase: 'failed', step: null, reasons: saying(blocker) });
    lab.handlers.checkQuorum = async () => ({ blocker: null, hasResponse: true });
    runner.choose('retry');
    const { ticket } = await until(runner, 'confirming');
    runner.confirm(ticket, 'm1mac');
    await pass(second);
    expect(lab.world.started).toHaveLength(1);
  });

  it.each([
    ['starts once they respond', null, 1],
    ['does not start if the address leads elsewhere by then', 'another machine', 0],
  ])('waits for busy members, and %s', async (_, mismatch, starts) => {
    lab.handlers.checkQuorum = async () => lost;
    lab.handlers.assessPeers = () => ({ isOnlyBusy: true, blocker: null });
    const runner = await confirmed();
    await pass(minute);
    expect([stateOf(runner).phase, lab.world.started]).toEqual(['working', []]);
    lab.handlers.checkQuorum = async () => ({ blocker: null, hasResponse: true });
    lab.handlers.findMachineMismatch = async () => mismatch;
    await pass(21 * second);
    expect(lab.world.started).toHaveLength(starts);
  });

  it('never starts while etcd flaps, and gives up after the patience', async () => {
    lab.handlers.assessPeers = () => ({ isOnlyBusy: true, blocker });
    const runner = await confirmed();
    await pass(6 * minute);
    expect(lab.world.started).toEqual([]);
    expect(stateOf(runner)).toMatchObject({ phase: 'failed', reasons: saying(blocker) });
  });

  it.each(['abort', 'end talosctl'] as const)('is canceled by "%s"', async (choice) => {
    lab.handlers.checkQuorum = (_state, _node, signal) =>
      new Promise((resolve) => {
        const answer = () => resolve({ blocker: null, hasResponse: true });
        signal.addEventListener('abort', answer);
        setTimeout(answer, 5 * second);
      });
    const runner = await confirmed();
    await pass(second);
    runner.choose(choice);
    await pass(10 * second);
    expect(lab.world.started).toEqual([]);
    expect(stateOf(runner).phase).toBe(choice === 'abort' ? 'ended' : 'failed');
  });

  const node = plan.nodes[0]?.address ?? '';
  const installed = `${node}: pulled image x\n${node}: upgrade completed\n`;

  /** The first question is answered well, all later ones are not. */
  async function lostMeanwhile(output: string, later = lost): Promise<RunDriver> {
    lab.world.play = (step) => {
      step.output = output;
    };
    const { check } = lab.handlers;
    lab.handlers.check = async (...rest) => {
      const { found, ...others } = await check(...rest);
      const command = found && { ...found.command, command: ['upgrade', '--drain-timeout', '5m'] };
      return { ...others, found: found && command && { ...found, command } };
    };
    const runner = await confirmed();
    await pass(second);
    expect(lab.world.started).toHaveLength(1);
    lab.handlers.checkQuorum = async () => later;
    await pass(15 * second);
    return runner;
  }

  it('stops talosctl before the reboot if quorum would be lost', async () => {
    const runner = await lostMeanwhile(installed);
    expect(lab.world.ended).toHaveLength(1);
    expect(stateOf(runner)).toMatchObject({
      phase: 'failed',
      reasons: saying(`talosctl was stopped before the reboot: ${blocker}`),
      nodes: [{ condition: 'installed, not rebooted' }, {}, {}],
    });
  });

  it('does not wait for the installer, because the drain after it may take no time', async () => {
    await lostMeanwhile(`${node}: pulled image x\n`);
    expect(lab.world.ended).toHaveLength(1);
  });

  it('does not stop talosctl once the reboot has been requested', async () => {
    await lostMeanwhile(`${node}: pulled image x\n${node}: upgrade completed\n${node}: node drained\n`);
    expect(lab.world.ended).toEqual([]);
  });

  it('does not stop talosctl if no member responds, as the local network may be down', async () => {
    await lostMeanwhile(installed, { blocker, hasResponse: false });
    expect(lab.world.ended).toEqual([]);
  });
});

it.each([
  ['is aborted', (runner: RunDriver) => runner.choose('abort')],
  ['is left by a quit', (runner: RunDriver) => void runner.close()],
])("ends the pulls of the applications' images when the run %s", async (_, end) => {
  const stop = vi.fn();
  lab.handlers.openImagePulls = () => stop;
  const runner = begun();
  await until(runner, 'confirming');
  expect(stop).not.toHaveBeenCalled();
  end(runner);
  await pass(second);
  expect(stop).toHaveBeenCalled();
});

describe('a cordon', () => {
  const address = plan.nodes[0]?.address ?? '';

  it('left by an aborted run is remembered as set by talos-tui until the node is uncordoned', async () => {
    lab.world.play = (step) => {
      lab.world.nodes.set(step.node, { ...unchanged, cordoned: true });
    };
    const runner = await confirmed();
    await pass(5 * second);
    expect(listOwnCordons(lab.folder, clusterId)).toEqual([]);
    runner.choose('abort');
    await pass(second);
    expect(listOwnCordons(lab.folder, clusterId)).toEqual([address]);
    expect(listOwnCordons(lab.folder, 'another')).toEqual([]);
    expect(runOf(runner).report).toContain('stays cordoned: kubectl uncordon m1mac');
    saveOwnCordons(lab.folder, clusterId, { [address]: false });
    expect(listOwnCordons(lab.folder, clusterId)).toEqual([]);
  });

  it('on any node is listed in the report, with its origin', async () => {
    const cordoned = [address, '10.0.0.8', '10.0.0.9'].map((one) => ({ address: one, name: `node-${one}` }));
    lab.handlers.listCordons = async () => cordoned;
    saveOwnCordons(lab.folder, clusterId, { '10.0.0.8': true });
    const runner = await confirmed();
    runner.choose('abort');
    await pass(second);
    const left = [
      `node-${address} is cordoned, by this run: kubectl uncordon node-${address}`,
      'node-10.0.0.8 is cordoned, by an earlier run: kubectl uncordon node-10.0.0.8',
      'node-10.0.0.9 is cordoned, not by this run: kubectl uncordon node-10.0.0.9',
    ];
    expect(runOf(runner).alsoLeft).toEqual(left);
    for (const sentence of left) expect(runOf(runner).report).toContain(`- ${sentence}`);
  });
});

describe('a run', () => {
  it('is not found on open() if there is no journal', () => {
    const runner = lab.open();
    expect(runner.getState()).toEqual({ kind: 'looking' });
    runner.open(clusterId);
    expect(runner.getState()).toEqual({ kind: 'none' });
    expect(describeUnfinishedRun(lab.folder, plan.clusterName, clusterId)).toBeNull();
  });

  it('goes through three nodes, each with its own confirmation, and reports', async () => {
    const runner = begun();
    await attendToEnd(runner);
    const { state, report, turns, problem } = runOf(runner);
    expect(state).toMatchObject({ phase: 'ended', outcome: 'complete' });
    expect(lab.world.started.map(({ node }) => node)).toEqual(plan.nodes.map(({ address }) => address));
    expect(problem).toBeNull();
    expect(report).toContain('homelab');
    expect(
      turns.map(({ startedAt, endedAt }) => startedAt !== null && endedAt !== null && endedAt > startedAt),
    ).toEqual([true, true, true]);
    const stem = lab.journal().replace(/\.jsonl$/, '');
    expect(readFileSync(`${stem}.md`, 'utf8')).toBe(report);
    expect(JSON.parse(readFileSync(`${stem}.json`, 'utf8'))).toMatchObject({
      version: 1,
      outcome: 'complete',
    });
    expect(statSync(`${stem}.md`).mode & 0o777).toBe(0o600);
    expect(statSync(`${stem}.json`).mode & 0o777).toBe(0o600);
  });

  it('starts a step only for the exact node name, typed at the current prompt', async () => {
    const runner = begun();
    const { ticket } = await until(runner, 'confirming');
    expect(runner.confirm(ticket, 'y')).toBe(false);
    expect(runner.confirm(ticket - 1, 'm1mac')).toBe(false);
    expect(runner.confirm(ticket, '')).toBe(false);
    await pass(minute);
    expect(lab.world.started).toEqual([]);
    expect(stateOf(runner)).toMatchObject({ phase: 'confirming', ticket });
    expect(runner.confirm(ticket, 'm1mac')).toBe(true);
    expect(runner.confirm(ticket, 'm1mac')).toBe(false);
    await pass(second);
    expect(lab.world.started).toHaveLength(1);
  });

  it('starts nothing and reports it if the address now points to another machine', async () => {
    const runner = begun();
    const { ticket } = await until(runner, 'confirming');
    const moved = '10.0.0.3 now points to intel, not to m1mac';
    lab.handlers.findMachineMismatch = async (node, command) =>
      node.name === 'm1mac' && command.node === '10.0.0.3' ? moved : null;
    expect(runner.confirm(ticket, 'm1mac')).toBe(true);
    await until(runner, 'failed');
    expect(lab.world.started).toEqual([]);
    expect(stateOf(runner).reasons.map(({ text }) => text)).toEqual([moved]);
  });

  it('requires a new check if the prompt has been open for more than 10 min', async () => {
    const runner = begun();
    const { ticket } = await until(runner, 'confirming');
    await pass(9 * minute);
    expect(stateOf(runner)).toMatchObject({ phase: 'confirming', ticket });
    await pass(minute);
    const old = 'm1mac was checked more than 10 min ago and must be checked again';
    expect(stateOf(runner)).toMatchObject({ phase: 'paused', reasons: saying(old) });
    expect(runner.confirm(ticket, 'm1mac')).toBe(false);
    runner.resume();
    const again = await until(runner, 'confirming');
    expect(lab.handlers.calls.filter((call) => call.startsWith('check'))).toHaveLength(2);
    expect(runner.confirm(again.ticket, 'm1mac')).toBe(true);
  });

  it('checks again instead of stopping if the computer sleeps during the check', async () => {
    const check = vi.spyOn(lab.handlers, 'check').mockImplementationOnce(async () => {
      vi.setSystemTime(Date.now() + 120 * minute);
      return { blocked: ['no response within 30 s'], found: null, checks: [] };
    });
    await until(begun(), 'confirming');
    expect(check).toHaveBeenCalledTimes(2);
  });

  it('rejects a confirmation if the prompt expired while the computer was asleep', async () => {
    const runner = begun();
    const { ticket } = await until(runner, 'confirming');
    vi.setSystemTime(Date.now() + 8 * 60 * minute);
    expect(runner.confirm(ticket, 'm1mac')).toBe(false);
    await pass(minute);
    expect(lab.world.started).toEqual([]);
    expect(stateOf(runner).phase).toBe('paused');
  });

  it.each([
    [11, 'paused'],
    [9, 'confirming'],
  ])('soon after a sleep of %i min at a prompt, the run is %s', async (minutes, phase) => {
    const runner = begun();
    await until(runner, 'confirming');
    vi.setSystemTime(Date.now() + minutes * minute);
    await pass(2 * second);
    expect(stateOf(runner).phase).toBe(phase);
  });

  it('recovers if the state of an already handed-over step is temporarily unreadable', async () => {
    lab.world.onHandOver = () => {
      throw Object.assign(new Error('EEXIST'), { code: 'EEXIST' });
    };
    const { settleStep } = lab.world.steps;
    Object.assign(lab.world.steps, {
      settleStep() {
        throw new Error('EIO: i/o error');
      },
    });
    const runner = await confirmed();
    await pass(second);
    expect(runOf(runner).problem).toBe('cannot read the state of talosctl: i/o error');
    Object.assign(lab.world.steps, { settleStep });
    await pass(10 * second);
    expect(runOf(runner).problem).toBeNull();
    expect(stateOf(runner)).toMatchObject({ phase: 'failed', step: null });
  });

  it('does not begin while the talosctl of an aborted run is still running', async () => {
    const runner = await confirmed();
    await pass(2 * second);
    runner.choose('abort');
    await pass(second);
    expect(stateOf(runner).phase).toBe('ended');
    const words = expect.stringMatching(/^talosctl upgrade of m1mac \(pid 4711 on here\), .* is still running/);
    expect(runner.begin(plan)).toEqual(words);
    await runner.close();
    expect(lab.open().begin(plan)).toEqual(words);
    await pass(10 * second);
    const third = lab.open();
    expect(third.begin(plan)).toBeNull();
  });

  it('writes the start and the exit code of each step to the audit log', async () => {
    const runner = await confirmed();
    await until(runner, 'confirming');
    expect(lab.audit()).toMatchObject([
      {
        node: '10.0.0.3',
        outcome: 'begun',
        what: ['talosctl', '-e', '10.0.0.9', '-n', '10.0.0.3', 'upgrade'],
        fromVersion: 'v1.13.1',
      },
      { node: '10.0.0.3', outcome: 'exit code 0' },
    ]);
  });

  it.each([
    ['Signal received, aborting', 0, 'its result is unknown'],
    [
      'error performing upgrade: rpc error: code = PermissionDenied desc = not authorized',
      1,
      'exit code 1, nothing installed',
    ],
  ])('logs "%s" with exit code %i as: %s', async (line, code, outcome) => {
    lab.world.play = (step) => {
      step.output = `${line}\n`;
      step.state = exited(code);
    };
    await confirmed();
    await pass(second);
    expect(lab.audit().at(-1)?.outcome).toBe(outcome);
  });

  it("shows sanitized talosctl output and the node's observed progress", async () => {
    lab.world.play = (step) => {
      step.output = 'one\u001b[2J\rtwo\nhalf';
    };
    const runner = await confirmed();
    await pass(2 * second);
    const { step } = runOf(runner);
    expect(step).toMatchObject({ address: '10.0.0.3', output: ['one', 'two'], endedAt: null });
    lab.world.nodes.set('10.0.0.3', silent);
    await pass(5 * second);
    lab.world.nodes.set('10.0.0.3', { ...upgraded, stage: 'booting' });
    await pass(5 * second);
    const { milestones } = runOf(runner);
    expect(milestones).toMatchObject({ address: '10.0.0.3', runningAt: null, verifiedAt: null });
    expect(milestones?.downAt).toBeGreaterThan(beginning);
    expect(milestones?.bootedAt).toBeGreaterThan(milestones?.downAt ?? Number.POSITIVE_INFINITY);
  });

  it('shows the current activity until it finishes', async () => {
    const runner = begun();
    await pass(200);
    expect(runOf(runner).activity).toMatchObject({ text: 'taking an etcd snapshot', until: null });
    await until(runner, 'confirming');
    expect(runOf(runner).activity).toBeNull();
  });

  it('cancels a pending check when it is paused', async () => {
    const runner = begun();
    await until(runner, 'checking');
    runner.pause();
    await pass(minute);
    expect(stateOf(runner)).toMatchObject({ phase: 'paused', reasons: saying('paused by you') });
    expect(typesOf()).not.toContain('checked');
    runner.resume();
    await until(runner, 'confirming');
  });

  it('pauses on a cluster disturbance, and ignores disturbances after it has ended', async () => {
    const runner = begun();
    await until(runner, 'confirming');
    lab.disturb(['etcd 1/3']);
    expect(stateOf(runner)).toMatchObject({ phase: 'paused', reasons: saying('etcd 1/3') });
    runner.choose('abort');
    await pass(second);
    expect(stateOf(runner).outcome).toBe('aborted');
    lab.disturb(['late']);
    expect(typesOf().at(-1)).toBe('chosen');
  });

  it('pauses with the error message if preparation throws', async () => {
    lab.handlers.prepare = async () => {
      throw new Error('a bug');
    };
    const runner = begun();
    expect(await until(runner, 'paused')).toMatchObject({ reasons: saying('a bug') });
  });

  it('can be dismissed only after it has ended, and then another can begin', async () => {
    const runner = begun();
    await until(runner, 'confirming');
    expect(runner.begin(plan)).toContain('is already in progress');
    runner.dismiss();
    expect(runner.getState().kind).toBe('ours');
    runner.choose('abort');
    await pass(second);
    runner.dismiss();
    expect(runner.getState()).toEqual({ kind: 'none' });
    runner.open(clusterId);
    expect(runner.getState()).toEqual({ kind: 'none' });
    await pass(second);
    expect(runner.begin(plan)).toBeNull();
  });

  it('shows the report that cannot be written, and writes it when it is opened again', async () => {
    const runner = begun();
    await until(runner, 'confirming');
    const folder = lab.journal().replace(/\.jsonl$/, '.json.new');
    mkdirSync(folder);
    runner.choose('abort');
    await pass(second);
    expect(runOf(runner).problem).toContain('the report could not be written');
    expect(runOf(runner).report).toContain('homelab');
    rmdirSync(folder);
    runner.dismiss();
    runner.open(clusterId);
    await pass(second);
    expect(runOf(runner)).toMatchObject({ problem: null, state: { outcome: 'aborted' } });
    expect(existsSync(lab.journal().replace(/\.jsonl$/, '.json'))).toBe(true);
  });

  it('collects a support bundle from the current node', async () => {
    const runner = lab.open();
    expect(await runner.collectSupport()).toBe('No run yet.');
    runner.begin(plan);
    expect(await runner.collectSupport()).toBe('support of m1mac');
  });
});

describe('a step', () => {
  it('is not started if the audit log cannot be written', async () => {
    mkdirSync(`${lab.folder}/audit.jsonl`);
    const runner = await confirmed();
    const reasons = (await until(runner, 'failed')).reasons.map(({ text }) => text);
    expect(reasons[0]).toContain('the audit log');
    expect(lab.world.started).toEqual([]);
  });

  it('names the local folder in the error if the local disk is full', async () => {
    lab.world.refuse = () => {
      throw Object.assign(new Error('ENOSPC: no space left on device, mkdir'), {
        code: 'ENOSPC',
        syscall: 'mkdir',
      });
    };
    const reasons = (await until(await confirmed(), 'failed')).reasons.map(({ text }) => text);
    expect(reasons).toEqual([`${lab.folder}/runs cannot be written: the disk is full`]);
  });

  it('reports why it could not start, and needs a new confirmation to retry', async () => {
    lab.world.refuse = () => 'no such program';
    const runner = await confirmed();
    expect(await until(runner, 'failed')).toMatchObject({ reasons: saying('no such program'), step: null });
    lab.world.refuse = () => null;
    runner.choose('retry');
    const { ticket } = await until(runner, 'confirming');
    expect(runner.confirm(ticket, 'm1mac')).toBe(true);
    await pass(second);
    expect(lab.world.started).toHaveLength(1);
  });

  it("is stopped only at the user's request, which is written to the audit log", async () => {
    lab.world.play = () => undefined;
    const runner = await confirmed();
    await pass(5 * second);
    runner.choose('end talosctl');
    await pass(second);
    expect(lab.world.ended).toEqual([lab.world.started[0]?.folder]);
    expect(lab.audit().map(({ outcome }) => outcome)).toEqual(['begun', 'to be ended, as chosen', 'exit code 143']);
    expect(stateOf(runner).step?.end).toEqual({ kind: 'code', code: 143 });
  });

  it.each([
    [false, 'could not be stopped'],
    [true, 'the stop is sent again'],
  ])('says when talosctl could not be ended (on a jump host: %s)', async (isElsewhere, text) => {
    lab.world.isElsewhere = isElsewhere;
    lab.world.play = () => undefined;
    const runner = await confirmed();
    await pass(second);
    lab.world.canEnd = false;
    runner.choose('end talosctl');
    await pass(second);
    expect(runOf(runner).activity?.text).toContain(text);
  });
});

describe('watching a node', () => {
  it('observes at once, after 2.5 s, and then every 10 s or on a nudge, and records only changes', async () => {
    lab.world.play = () => undefined;
    const runner = await confirmed();
    const before = typesOf().indexOf('confirmed') + 1;
    await pass(26 * second);
    // Each look takes 0.2 s.
    expect(looks()).toBe(4);
    expect(typesOf().slice(before)).toEqual(['started', 'observed']);
    runner.nudge('10.0.0.3');
    runner.nudge('10.0.0.2');
    await pass(100);
    expect(looks()).toBe(5);
  });

  it('polls a failed node every 15 s', async () => {
    lab.world.play = (step) => {
      step.state = exited(1);
    };
    lab.world.nodes.set('10.0.0.3', unchanged);
    const runner = await confirmed();
    lab.world.nodes.set('10.0.0.3', rolledBack);
    await until(runner, 'failed');
    const before = looks();
    await pass(31 * second);
    expect(looks() - before).toBe(2);
  });

  it('discards an observation that began before talosctl ended', async () => {
    const answers: (() => void)[] = [];
    const { observe } = lab.handlers;
    let isSlow = false;
    lab.handlers.observe = (state, node, signal) => {
      if (!isSlow) return observe(state, node, signal);
      const seen = lab.world.observe(node);
      return new Promise((resolve) => answers.push(() => resolve(seen)));
    };
    lab.world.play = () => undefined;
    const runner = await confirmed();
    await pass(second);
    isSlow = true;
    await pass(3 * second);
    expect(answers).toHaveLength(1);
    const [step] = lab.world.started;
    if (step) step.state = exited(1);
    await pass(200);
    expect(stateOf(runner).step?.end).not.toBeNull();
    lab.world.nodes.set('10.0.0.3', silent);
    answers[0]?.();
    await pass(200);
    expect(getCurrentStep(stateOf(runner))?.nodeState.observation).toBeNull();
    expect(answers).toHaveLength(2);
    answers[1]?.();
    await pass(0);
    expect(getCurrentStep(stateOf(runner))?.nodeState.observation).toMatchObject({ version: 'v1.13.1' });
  });

  it.each([
    ['a node that is silent for 15 min', silent, null, 15],
    ['a node that stays on its way for an hour', { ...unchanged, stage: 'upgrading' }, null, 60],
    ['a node of which nothing new comes for 10 min', { ...upgraded, ready: false }, 0, 10],
  ] as const)('gives up on %s', async (_name, seen, code, minutes) => {
    lab.world.play = (step) => {
      lab.world.nodes.set(step.node, seen);
      if (code !== null) step.state = exited(code);
    };
    const runner = await confirmed();
    await pass((minutes - 1) * minute);
    expect(stateOf(runner).phase).toBe('working');
    await pass(2 * minute);
    expect(stateOf(runner).phase).toBe('failed');
    expect(typesOf().filter((type) => type === 'time is up')).toHaveLength(1);
    runner.choose('watch');
    await pass((minutes - 1) * minute);
    expect(stateOf(runner).phase).toBe('working');
  });

  function disappearInDrain(): void {
    const { check } = lab.handlers;
    lab.handlers.check = async (...call) => {
      const { found, ...result } = await check(...call);
      const command = ['upgrade', '--drain-timeout', '300s'];
      return { ...result, found: found && { ...found, command: { ...found.command, command } } };
    };
    lab.world.play = (step) => {
      lab.world.nodes.set(step.node, { ...unchanged, cordoned: true });
      step.output = '10.0.0.3: upgrade completed\nm1mac: cordoning node\nm1mac: draining node\n';
      step.state = { kind: 'ended', end: { kind: 'unknown' } };
    };
  }

  it('observes again after an uncordon, instead of using a stale observation', async () => {
    const { observe } = lab.handlers;
    lab.handlers.observe = async (state, node, signal) => {
      const seen = lab.world.observe(node);
      await observe(state, node, signal);
      return seen;
    };
    lab.handlers.setCordon = async ({ address }) => {
      await new Promise((resolve) => setTimeout(resolve, 100));
      lab.world.nodes.set(address, unchanged);
      return null;
    };
    disappearInDrain();
    const runner = await confirmed();
    await until(runner, 'failed');
    runner.choose('uncordon');
    await pass(second);
    expect(getCurrentStep(stateOf(runner))?.nodeState.observation?.cordoned).toBe(false);
  });

  it.each([
    ['ends at once if talosctl disappeared in the drain', false, 'failed'],
    ['goes on if that was on a jump host, where the drain may continue', true, 'working'],
  ])('%s', async (_, isElsewhere, phase) => {
    lab.world.isElsewhere = isElsewhere;
    disappearInDrain();
    const runner = await confirmed();
    await pass(isElsewhere ? 5 * minute : 5 * second);
    const condition = 'installed, not rebooted';
    expect(stateOf(runner)).toMatchObject({ phase, nodes: [{ condition }, {}, {}] });
  });

  it('moves on and leaves a hanging talosctl running if the node is healthy', async () => {
    lab.world.play = (step) => void lab.world.nodes.set(step.node, upgraded);
    const runner = await confirmed();
    await pass(25 * second);
    expect(stateOf(runner).phase).toBe('working');
    await pass(10 * second);
    expect(stateOf(runner)).toMatchObject({ at: 1, phase: 'confirming' });
    expect(stateOf(runner).nodes[0]).toMatchObject({ state: 'done', isTalosctlLeft: true });
    expect(runner.leftRunning()).toEqual(['talosctl of m1mac was left running and may still run']);
  });

  it('restarts the wait for a hanging talosctl if the node is briefly not ready', async () => {
    lab.world.play = (step) => void lab.world.nodes.set(step.node, upgraded);
    const runner = await confirmed();
    await pass(20 * second);
    lab.world.nodes.set('10.0.0.3', { ...upgraded, ready: false });
    await pass(20 * second);
    expect(stateOf(runner).phase).toBe('working');
    lab.world.nodes.set('10.0.0.3', upgraded);
    runner.nudge('10.0.0.3');
    await pass(25 * second);
    expect(stateOf(runner).phase).toBe('working');
    await pass(10 * second);
    expect(stateOf(runner).at).toBe(1);
  });

  it("restores an administrator's cordon, and reports a failure to do so", async () => {
    const { check } = lab.handlers;
    lab.handlers.check = async (...call) => {
      const result = await check(...call);
      const { found } = result;
      return { ...result, found: found && { ...found, before: { ...found.before, cordoned: true } } };
    };
    lab.handlers.setCordon = async ({ name }, cordoned) => `no ${cordoned} of ${name}`;
    lab.world.play = (step) => {
      lab.world.nodes.set(step.node, upgraded);
      step.state = exited(0);
    };
    const runner = await confirmed();
    expect((await until(runner, 'failed')).reasons.map(({ text }) => text)).toEqual(['no true of m1mac']);
  });
});
