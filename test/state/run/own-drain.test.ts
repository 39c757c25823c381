import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getScreenPrompt } from '../../../source/domain/run/choices/prompts.ts';
import { withDrainFirst } from '../../../source/domain/run/drain/drain-first.ts';
import { describeRunPhase } from '../../../source/domain/run/overview/run-text.ts';
import { describeRunLeftovers } from '../../../source/domain/run/preflight/leftovers.ts';
import type { NodeObservation, RunPlan } from '../../../source/domain/run/types.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { listOwnCordons } from '../../../source/state/run/own-cordons.ts';
import type { RunDriver } from '../../../source/state/run/run-driver.ts';
import { buildPage, listItems } from '../../domain/run/overview-lab.ts';
import { powerPlan, reboot, reset, shutdown } from '../../domain/run/power-lab.ts';
import { foundAt, unchanged, upgraded } from '../../domain/run/run-lab.ts';
import { clusterId, type Lab, openLab, plan, runOf, stateOf, until } from './runner-lab.ts';
import { exited } from './step-world.ts';

const address = '10.0.0.3';
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
let lab: Lab;
/** What happened to the node, in order. */
let deeds: string[];
/** What was printed during the wait after a quit. */
let progress: string[];

const change = (now: Partial<NodeObservation>) =>
  lab.world.nodes.set(address, { ...unchanged, ...lab.world.nodes.get(address), ...now });

beforeEach(() => {
  lab = openLab();
  deeds = [];
  progress = [];
  lab.handlers.check = async (_state, node) => ({
    blocked: [],
    found: foundAt(node.address, { isDrainedFirst: true }),
    checks: [],
  });
  lab.handlers.drain = async (_state, _node, { notify }, signal) => {
    deeds.push('drain');
    change({ cordoned: true });
    notify('waiting for volumes');
    await abortableDelay(60_000, signal);
    return null;
  };
  lab.handlers.setCordon = async (_node, cordoned, signal) => {
    await abortableDelay(1000, signal);
    if (signal.aborted) return 'too late';
    deeds.push(cordoned ? 'cordon' : 'uncordon');
    change({ cordoned });
    return null;
  };
  lab.handlers.listCordons = async () => (lab.world.nodes.get(address)?.cordoned ? [{ address, name: 'm1mac' }] : []);
  lab.world.play = () => deeds.push('talosctl');
});
afterEach(() => lab.remove());

async function draining(given: RunPlan = plan) {
  const runner = lab.open();
  runner.begin(given);
  runner.confirm((await until(runner, 'confirming')).ticket, 'm1mac');
  await pass(30_000);
  expect([deeds, runOf(runner).activity?.text]).toEqual([['drain'], 'waiting for volumes']);
  return runner;
}

/** Unlike a quit, this does not stay for the uncordon. */
async function kill(runner: RunDriver): Promise<void> {
  await runner.close();
}

function drainAlone(cordoned = false): void {
  lab.handlers.check = async (_state, node) => {
    const { version, bootId } = lab.world.nodes.get(address) ?? unchanged;
    const found = foundAt(node.address, { isDrainedFirst: true, cordoned, bootId, version: String(version) });
    return { blocked: [], found: { ...found, command: { ...found.command, drainByRun: 'all' } }, checks: [] };
  };
}

async function quit(runner: RunDriver, signal = new AbortController().signal) {
  return (await runner.close())?.run(signal, (line) => progress.push(line));
}

const comeBack = (now: Partial<NodeObservation> = {}) => change({ ...upgraded, cordoned: true, ...now });
const withoutEtcd = { member: 'behind', servicesDown: ['etcd'] } as const;
const leftText = 'm1mac stays cordoned. Once it is healthy, run: kubectl uncordon m1mac';

function exitTalosctl(code: number): void {
  for (const step of lab.world.started) step.state = exited(code);
}

describe('the cordon of a drain by the run alone', () => {
  async function rebooting() {
    const runner = await draining();
    await pass(60_000);
    expect(deeds).toEqual(['drain', 'talosctl']);
    return runner;
  }

  beforeEach(() => drainAlone());

  async function stoppedWithoutEtcd() {
    const runner = await rebooting();
    comeBack(withoutEtcd);
    exitTalosctl(0);
    await until(runner, 'failed', 900_000);
    return runner;
  }

  it('stays while the node is Ready without etcd, and is lifted once it is healthy', async () => {
    await rebooting();
    comeBack(withoutEtcd);
    await pass(120_000);
    expect(deeds).toEqual(['drain', 'talosctl']);
    comeBack();
    await pass(13_000);
    expect(deeds).toEqual(['drain', 'talosctl', 'uncordon']);
  });

  it('is named and offered at a stop, but not as one of the faults', async () => {
    const state = stateOf(await stoppedWithoutEtcd());
    expect(listItems(buildPage(state), 'now')).toContain('m1mac stays cordoned until it is fit for pods.');
    expect(getScreenPrompt(state, 'uncordon')?.text).toBe('Type uncordon to uncordon m1mac');
    expect(state.nodes[0]?.reasons).toEqual([
      'service etcd is not healthy',
      'its etcd member lags behind the others or is not healthy',
    ]);
  });

  it('is lifted at a stop once the node is healthy, and the run stays stopped', async () => {
    const runner = await stoppedWithoutEtcd();
    comeBack();
    await pass(18_000);
    expect(deeds.at(-1)).toBe('uncordon');
    expect(stateOf(runner).phase).toBe('failed');
  });

  it('stays if the rollback of an unfit node is refused, and is lifted when that node recovers', async () => {
    const runner = await stoppedWithoutEtcd();
    lab.world.refuse = () => 'no';
    runner.choose('rollback');
    runner.confirm((await until(runner, 'confirming')).ticket, 'm1mac');
    await until(runner, 'failed', 120_000);
    expect(deeds).toEqual(['drain', 'talosctl', 'drain']);
    comeBack();
    await pass(18_000);
    expect(deeds.at(-1)).toBe('uncordon');
  });

  it('is lifted again after the API has refused', async () => {
    const runner = await rebooting();
    vi.spyOn(lab.handlers, 'setCordon').mockResolvedValueOnce('no leader');
    comeBack();
    await pass(16_000);
    expect(deeds.at(-1)).toBe('uncordon');
    expect(stateOf(runner).phase).toBe('working');
  });

  it('stops the run with the reason if the API keeps refusing', async () => {
    const runner = await rebooting();
    lab.handlers.setCordon = async () => 'forbidden';
    comeBack();
    expect((await until(runner, 'failed')).reasons[0]?.text).toBe('forbidden');
  });

  it('is not confused with one that the user sets after lifting it', async () => {
    await rebooting();
    lab.handlers.readCordons = async () => [false];
    comeBack({ ...withoutEtcd, cordoned: false });
    await pass(13_000);
    comeBack();
    await pass(60_000);
    expect(deeds).toEqual(['drain', 'talosctl']);
  });

  it("is not lifted if it was the user's before", async () => {
    drainAlone(true);
    const runner = await rebooting();
    comeBack();
    await pass(13_000);
    expect(await runner.close()).toBeNull();
    expect(deeds).toEqual(['drain', 'talosctl']);
  });

  it('is never set if the user cordons the node during the question', async () => {
    lab.handlers.isCordonedByOther = async () => true;
    const runner = lab.open();
    runner.begin(plan);
    runner.confirm((await until(runner, 'confirming')).ticket, 'm1mac');
    expect([(await until(runner, 'failed')).reasons[0]?.text, deeds]).toEqual([
      'm1mac has been cordoned by somebody else',
      [],
    ]);
  });

  it('is lifted by a quit during the drain, and not again by the resumed run', async () => {
    await Promise.all([quit(await draining()), pass(1100)]);
    expect(deeds).toEqual(['drain', 'uncordon']);
    const resumed = lab.open();
    resumed.open(clusterId);
    await until(resumed, 'confirming');
    expect(deeds).toEqual(['drain', 'uncordon']);
  });

  it('is lifted after a quit once the node is fit, and nothing else starts', async () => {
    const lines = quit(await rebooting());
    comeBack(withoutEtcd);
    await pass(300_000);
    expect(deeds).toEqual(['drain', 'talosctl']);
    comeBack();
    await pass(7000);
    expect(await lines).toEqual(['m1mac is uncordoned.']);
    expect(deeds).toEqual(['drain', 'talosctl', 'uncordon']);
    expect(progress).toEqual(['waiting for m1mac: service etcd is not healthy']);
    expect(lab.entries().at(-1)?.event.type).toBe('cordon lifted');
  });

  it('is lifted after a quit if talosctl then fails without a reboot', async () => {
    const lines = quit(await rebooting());
    exitTalosctl(1);
    await pass(7000);
    expect(await lines).toEqual(['m1mac is uncordoned.']);
  });

  it('is left to the user ten minutes after a quit', async () => {
    const lines = quit(await rebooting());
    await pass(600_100);
    expect(await lines).toEqual([leftText]);
    expect(deeds).toEqual(['drain', 'talosctl']);
  });

  it('is left to the user at once if they end that wait', async () => {
    expect(await quit(await rebooting(), AbortSignal.abort())).toEqual([leftText]);
  });

  it('is left to a talos-tui that resumes the run during that wait', async () => {
    const lines = quit(await rebooting());
    await pass(1000);
    const resumed = lab.open();
    resumed.open(clusterId);
    expect(resumed.getState().kind).toBe('ours');
    comeBack();
    await pass(13_000);
    expect(await lines).toEqual(['Another talos-tui has resumed the run, and will uncordon m1mac.']);
    expect(deeds).toEqual(['drain', 'talosctl', 'uncordon']);
  });

  it('is lifted before the report of a run that is aborted during the reboot', async () => {
    const runner = await rebooting();
    runner.choose('abort');
    await pass(300_000);
    expect(runOf(runner).report).toBeNull();
    comeBack();
    exitTalosctl(0);
    await pass(8000);
    expect(describeRunPhase(stateOf(runner))).toBe(
      'ended early: 1 of 3 nodes upgraded (1 not verified); m1mac is not verified',
    );
    expect(deeds.at(-1)).toBe('uncordon');
    expect(runOf(runner).ended?.left.filter((text) => text.includes('cordon'))).toEqual([]);
  });

  it('is in the report ten minutes after an abort', async () => {
    const runner = await rebooting();
    runner.choose('abort');
    await pass(601_000);
    expect(runOf(runner).ended?.left).toContain('m1mac stays cordoned: kubectl uncordon m1mac');
    expect(await runner.close()).toBeNull();
  });

  it('does not delay an abort at a broken node', async () => {
    const runner = await stoppedWithoutEtcd();
    runner.choose('abort');
    await pass(1000);
    expect(runOf(runner).ended?.left).toContain('m1mac stays cordoned: kubectl uncordon m1mac');
  });
});

it('keeps the cordon on a quit while talosctl drains', async () => {
  const runner = await draining();
  await pass(31_000);
  await runner.close();
  expect(deeds).toEqual(['drain', 'talosctl']);
});

it('uncordons the node if its drain throws', async () => {
  lab.handlers.drain = () => expect.unreachable();
  const runner = lab.open();
  runner.begin(plan);
  runner.confirm((await until(runner, 'confirming')).ticket, 'm1mac');
  await until(runner, 'failed');
  expect(deeds).toEqual(['uncordon']);
});

it('removes its own cordon after the reboot, because Talos would not', async () => {
  const runner = await draining();
  await pass(31_000);
  change({ ...upgraded, cordoned: true });
  for (const step of lab.world.started) step.state = exited(0);
  expect((await until(runner, 'confirming')).nodes[0]?.condition).toBe('upgraded');
  expect(deeds).toEqual(['drain', 'talosctl', 'uncordon']);
});

it('leaves the cordon to Talos before a shutdown, so that it ends with the next boot', async () => {
  await draining(powerPlan(shutdown));
  await pass(32_000);
  expect(deeds).toEqual(['drain', 'uncordon', 'talosctl']);
});

it.each([
  ['an upgrade', plan],
  ['a reboot', powerPlan(reboot)],
])('uncordons the node before %s fails, if talosctl did not reboot it', async (_, given) => {
  const runner = await draining(given);
  await pass(31_000);
  for (const step of lab.world.started) step.state = exited(1);
  const { nodes } = await until(runner, 'failed', 900_000);
  expect([deeds, nodes[0]?.observation?.cordoned]).toEqual([['drain', 'talosctl', 'uncordon'], false]);
});

it.each([
  ['a member is lost meanwhile', () => (lab.handlers.checkQuorum = async () => ({ blocker: 'no', hasResponse: true }))],
  ['talosctl cannot be started', () => (lab.world.refuse = () => 'no')],
])('uncordons the node if %s', async (_, fault) => {
  const runner = await draining();
  fault();
  expect((await until(runner, 'failed')).reasons.map(({ text }) => text)).toEqual(['no']);
  expect(deeds).toEqual(['drain', 'uncordon']);
});

describe('while a member is slow to answer the check after the drain', () => {
  async function checking() {
    const runner = await draining();
    lab.handlers.checkQuorum = async (_state, _node, signal) => {
      await abortableDelay(40_000, signal);
      return { blocker: null, hasResponse: true };
    };
    await pass(35_000);
    return runner;
  }

  it('uncordons the node as soon as that member is known to be down', async () => {
    const runner = await checking();
    lab.disturb(['ryzen stopped responding']);
    await until(runner, 'failed', 7000);
    expect(deeds).toEqual(['drain', 'uncordon']);
  });

  it('goes on if it was only slow', async () => {
    await checking();
    await pass(40_000);
    expect(deeds).toEqual(['drain', 'talosctl']);
  });
});

it('stops the drain if the user ends the step', async () => {
  const runner = await draining();
  runner.choose('end talosctl');
  expect((await until(runner, 'failed', 2000)).nodes[0]?.condition).toBe('untouched');
  expect(deeds).toEqual(['drain', 'uncordon']);
});

it('uncordons the node before the report of an aborted run', async () => {
  const runner = await draining();
  runner.choose('abort');
  await pass(500);
  expect(runOf(runner).report).toBeNull();
  await pass(1000);
  expect(deeds).toEqual(['drain', 'uncordon']);
  expect(runOf(runner).report).not.toBeNull();
  expect(describeRunLeftovers(stateOf(runner))).toEqual([
    'the drain stops, unless talosctl upgrade of m1mac has just started',
  ]);
  expect([runOf(runner).alsoLeft, listOwnCordons(lab.folder, clusterId)]).toEqual([[], []]);
});

it('uncordons the node when a killed run is resumed, even if that is killed too', async () => {
  await kill(await draining());
  const second = lab.open();
  second.open(clusterId);
  await pass(500);
  await kill(second);
  expect(deeds).toEqual(['drain']);
  const third = lab.open();
  third.open(clusterId);
  expect((await until(third, 'confirming')).nodes[0]?.starts).toBe(0);
  expect(deeds).toEqual(['drain', 'uncordon']);
});

describe('a drain that fails before a reset', () => {
  const reason = 'm1mac: not drained after 5 min: 1 pod has yet to stop: db/pg-1';
  const command = { program: 'talosctl', command: ['reset'], endpoint: '10.0.0.9', node: address };
  const report = {
    nodes: ['m1mac', 'a', 'b', 'c'].map((name) => ({ name, cordoned: false, ready: true })),
    evictable: { m1mac: 1 },
    blocked: [],
  };

  async function failed(cordoned = false) {
    lab.handlers.check = async (state) => ({
      blocked: [],
      found: withDrainFirst(state, 'reset', { ...foundAt(address, { cordoned }), command }, report, 'm1mac'),
      checks: [],
    });
    lab.handlers.drain = async () => {
      deeds.push('drain');
      return reason;
    };
    const runner = lab.open();
    runner.begin(powerPlan(reset));
    runner.confirm((await until(runner, 'confirming')).ticket, 'm1mac');
    await until(runner, 'failed');
    return runner;
  }

  it('wipes nothing, also on a retry', async () => {
    const runner = await failed();
    runner.choose('retry');
    runner.confirm((await until(runner, 'confirming')).ticket, 'm1mac');
    await until(runner, 'failed');
    expect(deeds).toEqual(['drain', 'uncordon', 'drain', 'uncordon']);
  });

  it('keeps the cordon of an administrator', async () => {
    await failed(true);
    expect(deeds).toEqual(['drain']);
  });

  it('can be overridden, and then needs a new confirmation that names what is wiped', async () => {
    const runner = await failed();
    runner.choose('override');
    const { pendingConfirmation, ticket } = await until(runner, 'confirming');
    expect([pendingConfirmation?.warnings, deeds]).toEqual([
      [expect.stringMatching(/db\/pg-1.* is wiped$/)],
      ['drain', 'uncordon'],
    ]);
    runner.confirm(ticket, 'm1mac');
    await pass(1000);
    expect([deeds.at(-1), stateOf(runner).failedDrain]).toEqual(['talosctl', undefined]);
  });
});
