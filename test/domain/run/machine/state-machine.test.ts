import { describe, expect, it } from 'vitest';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { getConfirmationWord } from '../../../../source/domain/run/machine/confirmation.ts';
import { advanceRun, initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import type { RunEvent } from '../../../../source/domain/run/types.ts';
import { disturbedBy, saying } from '../../../helpers/reasons.ts';
import { replayRun } from '../../../helpers/replay-run.ts';
import {
  type Drive,
  drive,
  exit,
  foundAt,
  newVersion,
  oldVersion,
  rolledBack,
  runNode,
  runPlan,
  silent,
  unchanged,
  upgraded,
  working,
} from '../run-lab.ts';

const first = '10.0.0.3';
const typesOf = (run: Drive) => run.effects().map(({ type }) => type);
const ticketOf = (run: Drive) => run.state().step?.ticket ?? -1;

function upgradeNode(run: Drive): void {
  run.toQuestion();
  run.confirm();
  run.end(exit(0), 'yes');
  run.see(upgraded);
}

describe('a successful run', () => {
  it('prepares, then checks, confirms, starts and watches each node, with a gate between nodes', () => {
    const run = drive();
    expect(initRunState(runPlan()).effects).toEqual([{ type: 'prepare', ticket: 1 }]);
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: 1 });
    expect(run.effects()).toEqual([{ type: 'check', address: first, action: 'upgrade', ticket: 2 }]);
    run.toQuestion();
    expect(run.effects()).toEqual([{ type: 'ask', address: first, action: 'upgrade', ticket: 3 }]);
    run.confirm();
    expect(run.effects()).toEqual([
      { type: 'start', address: first, ticket: 4, action: 'upgrade' },
      { type: 'watch', address: first, ticket: 4 },
    ]);
    run.end(exit(0), 'yes');
    expect(run.effects()).toEqual([{ type: 'watch', address: first, ticket: 4 }]);
    run.see(upgraded);
    expect(run.effects()).toEqual([{ type: 'gate', ticket: 5 }]);
    upgradeNode(run);
    upgradeNode(run);
    expect(typesOf(run)).toEqual(['report']);
    expect(run.state()).toMatchObject({ phase: 'ended', outcome: 'complete' });
    for (const node of run.state().nodes) {
      expect(node).toMatchObject({ state: 'done', starts: 1, confirmations: 1, condition: 'upgraded' });
    }
  });

  it('ends immediately if it has no nodes', () => {
    expect(initRunState(runPlan({ nodes: [] }))).toMatchObject({
      state: { phase: 'ended' },
      effects: [{ type: 'report' }],
    });
  });
});

describe('the confirmation', () => {
  it.each(['', 'y', 'm1ma', 'M1MAC', 'm1mac ', 'm1mac\r', 'intel'])('rejects %j for a control plane', (typed) => {
    const run = drive();
    run.toQuestion();
    run.confirm(typed);
    expect(run.state().phase).toBe('confirming');
    expect(run.effects()).toEqual([]);
  });

  it.each([
    { role: 'worker', confirmation: 'y', word: 'y' },
    { role: 'worker', confirmation: 'name', word: 'pi' },
    { role: 'controlplane', confirmation: 'y', word: 'pi' },
    { role: null, confirmation: 'y', word: 'pi' },
    { role: 'controlplane', confirmation: 'cluster', word: 'homelab' },
  ] as const)('for $role in mode $confirmation requires typing $word', ({ role, confirmation, word }) => {
    expect(getConfirmationWord({ ...runNode('pi', '10.0.0.4', role), confirmation }, runPlan())).toBe(word);
  });

  it('applies only to the latest prompt, and starts the command only once', () => {
    const run = drive();
    run.toQuestion();
    const early = { type: 'confirmed', address: first, typed: 'm1mac', ticket: run.state().ticket } as const;
    run.send({ type: 'paused' });
    run.send({ type: 'continued' });
    run.toQuestion();
    run.send(early);
    expect(run.state().phase).toBe('confirming');
    run.confirm();
    const { state } = run.send({ ...early, ticket: early.ticket + 2 });
    expect(state.nodes[0]?.starts).toBe(1);
    expect(run.effects()).toEqual([]);
  });
});

describe('before starting a node, the run', () => {
  it('pauses on a blocker, and checks again when the user continues', () => {
    const run = drive();
    run.send({ type: 'prepared', problems: ['no space for the snapshot'], snapshot: null, ticket: 1 });
    expect(run.state()).toMatchObject({ phase: 'paused', reasons: saying('no space for the snapshot') });
    run.send({ type: 'continued' });
    expect(typesOf(run)).toEqual(['prepare']);
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    run.send({
      type: 'checked',
      address: first,
      blocked: ['etcd 2/3'],
      found: null,
      ticket: run.state().ticket,
    });
    expect(run.state()).toMatchObject({ phase: 'paused', reasons: saying('etcd 2/3') });
    run.send({ type: 'continued' });
    expect(typesOf(run)).toEqual(['check']);
  });

  it('pauses if the check returns no command, or a command for another node', () => {
    const run = drive();
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: 1 });
    run.send({ type: 'checked', address: first, blocked: [], found: null, ticket: run.state().ticket });
    const unseen = 'm1mac could not be checked, or there is no command for it';
    expect(run.state()).toMatchObject({ phase: 'paused', reasons: saying(unseen) });
    run.send({ type: 'continued' });
    const found = foundAt('10.0.0.2');
    run.send({ type: 'checked', address: first, blocked: [], found, ticket: run.state().ticket });
    const foreign = 'the command for m1mac targets 10.0.0.2';
    expect(run.state()).toMatchObject({ phase: 'paused', reasons: saying(foreign) });
  });

  it('accepts a command that targets another known address of the same node', () => {
    const run = drive();
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: 1 });
    const found = { ...foundAt('10.0.0.2'), isAimed: true };
    run.send({ type: 'checked', address: first, blocked: [], found, ticket: run.state().ticket });
    expect(run.state()).toMatchObject({ phase: 'confirming', pendingConfirmation: { command: { node: '10.0.0.2' } } });
  });

  it('keeps the earlier snapshot when the preparation is repeated', () => {
    const run = drive();
    const snapshot = { path: '/state/etcd.db', bytes: 42, sha256: 'ab' };
    run.send({ type: 'prepared', problems: ['m1mac cannot pull the image'], snapshot, ticket: 1 });
    expect(run.state()).toMatchObject({ phase: 'paused', snapshot });
    run.send({ type: 'continued' });
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
    expect(run.state()).toMatchObject({ phase: 'checking', snapshot });
  });

  it('pauses if someone else has already upgraded the node', () => {
    const run = drive();
    run.toQuestion({ version: newVersion });
    expect(run.state()).toMatchObject({ phase: 'paused', reasons: saying(`m1mac already runs ${newVersion}`) });
    run.choose('skip');
    expect(run.state()).toMatchObject({ phase: 'paused', at: 1 });
  });

  it('pauses if the gate fails, and retries it when the user continues', () => {
    const run = drive();
    upgradeNode(run);
    run.send({ type: 'gate failed', reason: 'ceph is not well', ticket: run.state().ticket });
    expect(run.state()).toMatchObject({ phase: 'paused', reasons: saying('ceph is not well') });
    run.send({ type: 'continued' });
    expect(typesOf(run)).toEqual(['gate']);
  });

  it('applies a pause that was deferred while the previous node was in progress', () => {
    const run = working((late) => late.send(disturbedBy('etcd 1/3')));
    run.send({ type: 'paused' });
    expect(run.state().phase).toBe('working');
    run.end(exit(0), 'yes');
    run.see(upgraded);
    expect(run.state()).toMatchObject({ phase: 'paused', at: 1, reasons: saying('etcd 1/3', 'paused by you') });
    expect(run.effects()).toEqual([]);
  });

  it('drops a deferred pause if the user continued before it took effect', () => {
    const run = working((late) => late.send({ type: 'paused' }));
    run.send({ type: 'continued' });
    run.end(exit(0), 'yes');
    run.see(upgraded);
    expect(run.state().phase).toBe('between');
  });
});

describe('a step', () => {
  it('runs the command that the user confirmed', () => {
    const run = drive();
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: 1 });
    const found = { ...foundAt(first), meanwhile: ['etcd 2/3'], warnings: ['a name'] };
    const command = { ...found.command, endpoint: '10.0.0.77' };
    const asked = { ...found, command };
    run.send({ type: 'checked', address: first, blocked: [], found: asked, ticket: run.state().ticket });
    expect(run.state().pendingConfirmation).toEqual(asked);
    run.confirm();
    expect(run.state()).toMatchObject({ step: { command }, pendingConfirmation: null });
  });

  it('is assessed from observations made after talosctl exits', () => {
    const run = working((late) => late.see(unchanged));
    run.end(exit(1), 'no');
    expect(run.state().phase).toBe('working');
    run.see(unchanged);
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'untouched' }, {}, {}] });
  });

  it('fails after a grace period if talosctl was killed during the drain', () => {
    const run = working((late) => late.see(unchanged));
    run.end({ kind: 'unknown' }, 'yes');
    run.see({ ...unchanged, cordoned: true });
    expect(run.state().phase).toBe('working');
    expect(typesOf(run)).toContain('grace');
    run.timeIsUp();
    expect(run.state()).toMatchObject({
      phase: 'failed',
      nodes: [{ condition: 'installed, not rebooted' }, {}, {}],
    });
  });

  it.each([
    ['yes', 'installed, not rebooted'],
    ['not known', 'perhaps installed'],
  ] as const)(
    'fails immediately if talosctl died before it could request the reboot (installed: %s)',
    (installed, condition) => {
      const run = working((late) => late.see(unchanged));
      const of = { address: first, ticket: ticketOf(run) };
      run.send({ type: 'step ended', end: { kind: 'unknown' }, installed, isLostInDrain: true, ...of });
      run.see({ ...unchanged, cordoned: true });
      expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition }, {}, {}] });
    },
  );

  it('is done once the node is uncordoned, if talosctl disappeared after the drain', () => {
    const run = drive();
    run.send({ type: 'prepared', problems: [], snapshot: null, ticket: 1 });
    const found = foundAt(first);
    const command = { ...found.command, command: ['upgrade', '--drain-timeout', '300s'] };
    const of = { address: first, ticket: run.state().ticket };
    run.send({ type: 'checked', blocked: [], found: { ...found, command }, ...of });
    run.confirm();
    run.end({ kind: 'unknown' }, 'yes');
    run.see({ ...upgraded, cordoned: true });
    expect(run.state()).toMatchObject({ phase: 'working', nodes: [{ condition: 'left cordoned' }, {}, {}] });
    run.timeIsUp();
    run.choose('uncordon');
    // The first look comes before the cordon is removed.
    run.see({ ...upgraded, cordoned: true });
    run.see(upgraded);
    expect(run.state()).toMatchObject({ phase: 'between', nodes: [{ state: 'done' }, {}, {}] });
  });

  it('finishes after a grace period if the node is upgraded but talosctl hangs', () => {
    const run = working((late) => late.see(upgraded));
    expect(typesOf(run)).toEqual(['grace']);
    run.see(upgraded);
    expect(run.effects()).toEqual([]);
    run.timeIsUp();
    expect(run.state()).toMatchObject({
      phase: 'between',
      nodes: [{ state: 'done', isTalosctlLeft: true }, {}, {}],
    });
  });

  it('leaves the node untouched and can be retried if talosctl never started', () => {
    const run = working();
    const ticket = ticketOf(run);
    run.send({ type: 'not started', address: first, reason: 'no such program', ticket });
    expect(run.state()).toMatchObject({ phase: 'failed', step: null, reasons: saying('no such program') });
    expect(run.state().nodes[0]).toMatchObject({ condition: 'untouched', starts: 0, confirmations: 1 });
    expect(listAvailableChoices(run.state())).toEqual(['retry', 'skip', 'abort']);
    run.choose('retry');
    expect(typesOf(run)).toEqual(['check']);
  });

  it('ignores a "not started" event after it has started', () => {
    const run = working();
    const about = { address: first, ticket: ticketOf(run) };
    run.send({ type: 'started', ...about });
    run.send({ type: 'not started', reason: 'late', ...about });
    expect(run.state()).toMatchObject({ phase: 'working', nodes: [{ starts: 1 }, {}, {}] });
  });

  it('restores a lost cordon, with one request per loss', () => {
    const run = drive();
    run.toQuestion({ cordoned: true });
    run.confirm();
    run.end(exit(0), 'yes');
    run.see(upgraded);
    expect(typesOf(run)).toEqual(['cordon']);
    run.see(upgraded);
    expect(run.effects()).toEqual([]);
    run.see({ ...upgraded, cordoned: true });
    expect(run.state()).toMatchObject({ phase: 'between', nodes: [{ state: 'done' }, {}, {}] });
  });

  it('stops talosctl only when the user chooses to', () => {
    const run = working((late) => late.choose('end talosctl'));
    expect(run.effects()).toEqual([{ type: 'end step', address: first, ticket: ticketOf(run) }]);
    expect(run.state().phase).toBe('working');
  });
});

describe('after a failure', () => {
  const drainBlocked = (run: Drive) => {
    run.end(exit(1), 'yes');
    run.see({ ...unchanged, cordoned: true });
  };

  it('a reboot is checked and confirmed like an upgrade, and is verified by the same rules', () => {
    const run = working(drainBlocked);
    run.choose('reboot');
    run.toQuestion({ cordoned: true });
    run.confirm();
    expect(run.effects()[0]).toMatchObject({ type: 'start', action: 'reboot' });
    run.end(exit(0), 'not known');
    run.see({ ...upgraded, cordoned: true });
    expect(typesOf(run)).toEqual(['grace']);
    run.timeIsUp();
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'left cordoned' }, {}, {}] });
    run.choose('uncordon');
    expect(typesOf(run)).toEqual(['uncordon', 'watch']);
    run.see(upgraded);
    expect(run.state()).toMatchObject({
      phase: 'between',
      nodes: [{ state: 'done', starts: 2, confirmations: 2 }, {}, {}],
    });
  });

  it('a failed reboot leaves the node "installed, not rebooted"', () => {
    const run = working(drainBlocked);
    run.choose('reboot');
    run.toQuestion({ cordoned: true });
    run.confirm();
    run.end(exit(1), 'not known');
    run.see(unchanged);
    expect(run.state().nodes[0]?.condition).toBe('installed, not rebooted');
  });

  it('the run returns to the choices if a check blocks the chosen action', () => {
    const run = working(drainBlocked);
    run.choose('reboot');
    run.send({
      type: 'checked',
      address: first,
      blocked: ['quorum'],
      found: null,
      ticket: run.state().ticket,
    });
    expect(run.state()).toMatchObject({
      phase: 'failed',
      reasons: saying('quorum'),
      nodes: [{ condition: 'installed, not rebooted' }, {}, {}],
    });
  });

  it('a reboot is refused if the node has since booted the new version, and watching verifies it', () => {
    const run = working(drainBlocked);
    run.choose('reboot');
    run.toQuestion({ version: newVersion, bootId: 'boot-2' });
    expect(run.state()).toMatchObject({ phase: 'failed', reasons: saying(`m1mac already runs ${newVersion}`) });
    run.choose('watch');
    run.see(upgraded);
    expect(run.state()).toMatchObject({ phase: 'between', nodes: [{ state: 'done', starts: 1 }, {}, {}] });
  });

  const rollBack = (observed: typeof unchanged, isRefused = false) => {
    const run = working((late) => {
      late.end(exit(0), 'yes');
      late.see({ ...upgraded, ready: false });
      late.timeIsUp();
    });
    run.choose('rollback');
    run.toQuestion({ version: newVersion, bootId: 'boot-2', bootMarker: 'marker-2' });
    run.confirm();
    run.end(exit(isRefused ? 1 : 0), isRefused ? 'no' : 'not known');
    run.see(observed);
    return run;
  };

  it('a rollback ends as "rolled back" once the node reports the old version', () => {
    const run = rollBack({ ...rolledBack, bootId: 'boot-3' });
    expect(run.state()).toMatchObject({
      phase: 'failed',
      nodes: [{ condition: 'rolled back', reasons: [`runs ${oldVersion} again, as chosen`] }, {}, {}],
    });
  });

  it('a rollback that boots the new version again is reported as "not as planned"', () => {
    const run = rollBack({ ...upgraded, bootId: 'boot-3' });
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'not as planned' }, {}, {}] });
  });

  it('a refused rollback fails immediately, even if the node is still cordoned', () => {
    const run = rollBack({ ...upgraded, cordoned: true }, true);
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'not as planned' }, {}, {}] });
  });

  it("a refused uncordon is reported without changing the node's condition", () => {
    const run = working((late) => {
      late.end(exit(1), 'no');
      late.see({ ...unchanged, cordoned: true });
      late.timeIsUp();
    });
    run.choose('uncordon');
    run.send({ type: 'cordon failed', address: first, reason: 'forbidden', ticket: ticketOf(run) });
    expect(run.state()).toMatchObject({
      phase: 'failed',
      reasons: saying('forbidden'),
      nodes: [{ condition: 'untouched' }, {}, {}],
    });
  });

  it('a skipped node keeps its condition, and the gate runs before the next node', () => {
    const run = working(drainBlocked);
    run.choose('skip');
    expect(typesOf(run)).toEqual(['gate']);
    expect(run.state().nodes[0]).toMatchObject({ state: 'skipped', condition: 'installed, not rebooted' });
  });
});

describe('a resumed run', () => {
  const resume = (run: Drive) => {
    run.send({ type: 'resumed' });
    return run.effects();
  };

  it('reattaches to a confirmed step and watches the node, whether or not the step started', () => {
    const run = working();
    const about = { address: first, ticket: ticketOf(run) };
    expect(resume(run)).toEqual([
      { type: 'attach', ...about, action: 'upgrade' },
      { type: 'watch', ...about },
    ]);
    run.end({ kind: 'unknown' }, 'not known');
    expect(resume(run)).toEqual([{ type: 'watch', ...about }]);
    run.see(silent);
    run.timeIsUp();
    expect(resume(run)).toEqual([{ type: 'watch', ...about }]);
    expect(run.state().phase).toBe('failed');
  });

  it('repeats the check before prompting again', () => {
    const run = drive();
    run.toQuestion();
    expect(resume(run)).toMatchObject([{ type: 'check', address: first }]);
  });

  it('stays paused if it was paused, and only reports if it had ended', () => {
    const run = drive();
    run.send({ type: 'paused' });
    expect(resume(run)).toEqual([]);
    run.choose('abort');
    expect(resume(run)).toEqual([{ type: 'report' }]);
  });

  it('restores the same state from the journal', () => {
    const events: RunEvent[] = [
      { type: 'prepared', problems: [], snapshot: null, ticket: 1 },
      { type: 'checked', address: first, blocked: [], found: foundAt(first), ticket: 2 },
      { type: 'confirmed', address: first, typed: 'm1mac', ticket: 3 },
    ];
    const state = replayRun(runPlan(), events);
    expect(state).toEqual(working().state());
    expect(advanceRun(state, { type: 'resumed' }).effects[0]).toMatchObject({ type: 'attach', ticket: 4 });
  });
});
