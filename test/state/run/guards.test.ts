import { describe, expect, it, vi } from 'vitest';
import type { StorageReadResult } from '../../../source/domain/run/drain/storage-wait.ts';
import type { RunState } from '../../../source/domain/run/types.ts';
import type { EffectHandlers, QuorumCheckResult } from '../../../source/state/run/effect-handlers.ts';
import { createOutageGuard } from '../../../source/state/run/guards.ts';
import type { LeaseKeeper } from '../../../source/state/run/lease-keeper.ts';
import { createQuestionExpiry } from '../../../source/state/run/question-expiry.ts';
import { watchRunningStep } from '../../../source/state/run/stop-in-time.ts';
import { before, exit, runNode, runPlan, working } from '../../domain/run/run-lab.ts';
import { runWith } from '../../domain/run/state-lab.ts';
import { inTurn, never, openContext, passSeconds, timeResult } from './context-lab.ts';
import { acceptedWith, degraded, lastCopy, vault } from './storage-world.ts';

const read = (...state: Parameters<typeof vault>) => ({ readings: [vault(...state)], node: 'm1mac' });
const whole = read();
const last = read({ hazards: [lastCopy('a', 'm1mac')] });
const damaged = read({ damages: [{ ...degraded('a'), lostCopyNodes: ['intel'] }] });
const kept = { blocker: null, hasResponse: true };
const lost = { blocker: 'no quorum', hasResponse: true };
const refused = new Error('refused');
const step = working().state().step ?? expect.unreachable();

interface Scene extends Partial<EffectHandlers> {
  readonly quorum?: readonly (QuorumCheckResult | Error)[];
  readonly server?: readonly (string | null)[];
  readonly storage?: readonly (StorageReadResult | Error)[];
  readonly rival?: string;
  readonly run?: Partial<RunState>;
  readonly isDrained?: boolean;
  /** The seconds at which talosctl has installed, and reboots. */
  readonly times?: readonly [number, number];
  readonly followedTicket?: number;
  readonly stopProblem?: string;
}

function openGuard(scene: Scene = {}) {
  const { quorum = [kept], server = [null], storage = [whole], times: [installedAt, rebootAt] = [0, 42] } = scene;
  const run = runWith(runPlan(acceptedWith(vault())), [{}], { phase: 'working', step, ...scene.run });
  const stops: number[] = [];
  const getSteps = () => [
    { name: 'install', state: Date.now() < installedAt * 1000 ? 'running' : 'done' },
    { name: 'drain', state: 'waiting' },
    { name: 'reboot', state: Date.now() < rebootAt * 1000 ? 'waiting' : 'running' },
  ];
  const lab = openContext(
    run,
    {
      ...{ checkQuorum: inTurn(...quorum), findRestartBlocker: inTurn(...server), readStorage: inTurn(...storage) },
      ...{ findMachineMismatch: inTurn(null), findConfigMismatch: inTurn(null), findNewFault: inTurn(null) },
      assessPeers: () => ({ blocker: null, isOnlyBusy: false }),
      ...scene,
    },
    {
      followed: () =>
        Date.now() === 0
          ? null
          : {
              ticket: scene.followedTicket ?? step.ticket,
              reported: { generation: 'client-driven', steps: getSteps() },
            },
      async end() {
        stops.push(Date.now() / 1000);
        return scene.stopProblem ?? null;
      },
    },
  );
  const lease = {
    findRival: inTurn(scene.rival ?? null),
    clear: (recheck: () => Promise<string | null>) =>
      recheck().then((problem) => (problem ? { problem } : { permit: {} })),
  };
  const guard = createOutageGuard(lab.context, lease as unknown as LeaseKeeper);
  const args = [
    { node: runNode('m1mac', '10.0.0.3'), step: run.step ?? step, startedAt: null },
    scene.isDrained ?? false,
    never,
  ] as const;
  const watch = () =>
    watchRunningStep(lab.context, lease as unknown as LeaseKeeper, { target: args[0], isDrained: args[1] }, never);
  return { ...lab, guard, watch, stops, args };
}

const busy = { assessPeers: () => ({ blocker: Date.now() === 0 ? 'busy' : null, isOnlyBusy: true }) };
const broken = { findNewFault: async () => 'kubelet failed' };
const saying = (text: string | null) => text && expect.stringContaining(text);

describe('the last check before the start', () => {
  it.each<[string, string | null, number, Scene]>([
    ['a healthy cluster', null, 0, {}],
    ['a rival', 'admin@laptop', 0, { rival: 'admin@laptop' }],
    ['a lost member', 'no quorum', 0, { quorum: [lost] }],
    ['unreadable members', 'refused', 0, { quorum: [refused] }],
    ['a fault since the check', 'kubelet', 0, broken],
    ['such a fault after the drain', null, 0, { ...broken, isDrained: true }],
    ['such a fault before a repair', null, 0, { ...broken, run: { action: 'rollback' } }],
    ['the last API server', 'last server', 0, { server: ['last server'] }],
    ['the last copy', 'last replica', 0, { storage: [last], isDrained: true }],
    ['storage that the run does not watch', null, 0, { storage: [last], run: { storage: undefined } }],
    ['unreadable storage', 'refused', 0, { storage: [refused], isDrained: true }],
    ['damage before the drain', 'rebuilding', 0, { storage: [damaged, whole] }],
    ['damage that heals after the drain', null, 5, { storage: [damaged, whole], isDrained: true }],
    ['damage that lasts after the drain', 'rebuilding', 30, { storage: [damaged], isDrained: true }],
    ['busy control planes', null, 20, busy],
    ['busy control planes and the last copy', 'busy', 0, { ...busy, storage: [last] }],
    ['busy control planes in a trial', 'busy', 0, { ...busy, run: { step: { ...step, action: 'keep' } } }],
    ['another machine after the wait', 'swapped', 20, { ...busy, findMachineMismatch: inTurn('swapped') }],
    ['another configuration after the wait', 'edited', 20, { ...busy, findConfigMismatch: inTurn('edited') }],
    ['a run that has ended', 'has ended', 0, { ...busy, run: { phase: 'ended' } }],
  ])('with %s says %j after %i s', async (_, reason, seconds, scene) => {
    const { guard, args } = openGuard(scene);
    expect(await timeResult(guard.mayStart(...args))).toEqual([saying(reason), seconds]);
  });

  it.each([
    [kept, false, { permit: {} }],
    [lost, false, { problem: 'no quorum' }],
    [kept, true, { problem: saying('you stopped it') }],
  ])('gives a permit only if it passes and the user has not stopped it: %j, %s', async (quorum, isStopped, end) => {
    const { guard, args } = openGuard({ quorum: [quorum] });
    const clearance = guard.clear(...args);
    if (isStopped) guard.cancel();
    expect(await timeResult(clearance)).toEqual([end, 0]);
  });

  it('says what it waits for, and ends at once if the user stops it', async () => {
    const { guard, args, messages } = openGuard({ storage: [damaged], isDrained: true });
    const result = guard.mayStart(...args);
    await passSeconds(1);
    expect(messages).toEqual([saying('once more'), saying('rebuilding')]);
    expect([guard.cancel(), await timeResult(result), guard.cancel()]).toEqual([
      true,
      [saying('you stopped it'), 1],
      false,
    ]);
  });

  it.each([
    [0, null],
    [1, 'refused'],
  ])('after %i starts, a failing comparison says %j', async (starts, reason) => {
    const { nodes, at } = runWith(runPlan(), [{ starts }, { starts: 1 }]);
    const { guard, args } = openGuard({ run: { nodes, at }, compare: () => Promise.reject(refused) });
    expect(await guard.awaitSettled(args[0], 'start', never)).toEqual(saying(reason));
  });
});

describe('a running talosctl', () => {
  const drainedFirst = { nodes: runWith(runPlan(), [{ before: { ...before, isDrainedFirst: true } }]).nodes };

  it.each<[string, number, string, Scene]>([
    ['a member is missed twice', 10, 'no quorum', { quorum: [lost] }],
    ['a member is missed twice, late', 35, 'no quorum', { quorum: [...Array(5).fill(kept), lost] }],
    ['its API server is the last twice', 10, 'last server', { server: ['last server'] }],
    ['data is damaged twice', 10, 'rebuilding', { storage: [damaged] }],
    ['it has the last copy', 5, 'last replica', { storage: [last] }],
    ['it has the last copy, and has installed', 8, 'last replica', { storage: [last], times: [8, 42] }],
    [
      'it has the last copy, and no drain follows',
      5,
      'last replica',
      { storage: [last], times: [8, 42], run: drainedFirst },
    ],
    ['two reasons come together', 1, 'laptop', { rival: 'laptop', storage: [last] }],
    ['a rival appears, even while it installs', 1, 'laptop', { rival: 'laptop', times: [8, 42] }],
  ])('is stopped once if %s, after %i s', async (_, seconds, reason, scene) => {
    const { watch, stops, events, messages } = openGuard(scene);
    await timeResult(watch());
    expect([stops, events, messages]).toEqual([
      [seconds],
      [{ type: 'disturbed', reasons: [{ key: 'talosctl stopped', node: null, text: saying(reason) }] }],
      [],
    ]);
  });

  it.each<[string, Scene]>([
    ['a member is missed now and then', { quorum: [lost, kept, lost, kept] }],
    ['an API server is missed now and then', { server: ['last', null, 'last', null] }],
    ['data is damaged now and then', { storage: [damaged, whole, damaged, whole] }],
    ['this computer is cut off', { quorum: [refused], server: ['unknown'], storage: [refused] }],
    ['the reboot has begun', { storage: [last], times: [8, 8] }],
    ['only an earlier step has reported', { storage: [last], followedTicket: -1 }],
    ['it has exited', { storage: [last], run: { step: { ...step, end: exit(0) } } }],
    ['the run has ended', { storage: [last], run: { phase: 'ended' } }],
  ])('is left alone if %s', async (_, scene) => {
    const { watch, stops, events } = openGuard(scene);
    await timeResult(watch());
    expect([stops, events]).toEqual([[], []]);
  });

  it('is no longer checked once the node reboots', async () => {
    const checkQuorum = vi.fn(inTurn(kept));
    const { watch } = openGuard({ checkQuorum, times: [0, 7] });
    expect([await timeResult(watch()), checkQuorum.mock.calls.length]).toEqual([[undefined, 10], 1]);
  });

  it('that cannot be stopped is reported', async () => {
    const { watch, messages } = openGuard({ rival: 'laptop', stopProblem: 'still runs' });
    await timeResult(watch());
    expect(messages).toEqual(['still runs']);
  });
});

it.each([
  ['the last copy twice in a row', 'last replica', 10, [last]],
  ['the last copy now and then', null, 32, [last, whole, last, damaged]],
])('the watch of a drain that sees %s says %j after %i s', async (_, reason, seconds, storage) => {
  const { guard } = openGuard({ storage });
  const drain = new AbortController();
  setTimeout(() => drain.abort(), 32_000);
  expect(await timeResult(guard.watchDrain(drain.signal))).toEqual([saying(reason), seconds]);
});

describe('a question', () => {
  function ask() {
    const lab = openContext(runWith(runPlan(), [{}], { phase: 'confirming', ticket: 7 }));
    const expiry = createQuestionExpiry(lab.context);
    vi.setSystemTime(1000);
    expect(expiry.endIfExpired()).toBe(false);
    expiry.begin(7);
    return { ...lab, expiry };
  }
  const withdrawn = [
    {
      type: 'disturbed',
      reasons: [{ key: 'question expired', node: null, text: saying('m1mac was checked more than 2 min ago') }],
    },
  ];

  it.each<[Partial<RunState>, object[]]>([
    [{}, withdrawn],
    [{ ticket: 8 }, []],
    [{ phase: 'working' }, []],
  ])('expires only while it is open: %j', async (patch, expected) => {
    const { change, events, expiry } = ask();
    change(patch);
    expect(vi.getTimerCount()).toBe(expected.length);
    await passSeconds(120);
    expect(events).toEqual(expected);
    expect(expiry.endIfExpired()).toBe(expected.length > 0);
  });

  it.each([
    [119_999, false, []],
    [120_000, true, withdrawn],
  ])('has expired after a suspension of %i ms: %s', (ms, isExpired, expected) => {
    const { events, expiry } = ask();
    vi.setSystemTime(Date.now() + ms);
    expect([expiry.endIfExpired(), events]).toEqual([isExpired, expected]);
  });

  it('does not expire because talos-tui exits', async () => {
    const { events, context } = ask();
    await context.tasks.stop();
    expect(events).toEqual([]);
  });
});
