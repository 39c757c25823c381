import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Failure } from '../../../../source/domain/base/failure.ts';
import { withError } from '../../../../source/domain/base/loaded.ts';
import type { PowerOverride } from '../../../../source/domain/power/types.ts';
import { getNodeSurvey } from '../../../../source/domain/preflight/survey.ts';
import type { RunAction, RunPlanNode, RunState, RunTask } from '../../../../source/domain/run/types.ts';
import { updateStore } from '../../../../source/state/store.ts';
import { defaultBootEfiVarPath } from '../../../../source/talosctl/parse/boot-entries.ts';
import type { CallResult } from '../../../../source/talosctl/runner.ts';
import { type RunnerCall, toTerminationFailure } from '../../../../source/talosctl/runner.ts';
import { createAddresses } from '../../../helpers/addresses.ts';
import { answer } from '../../../helpers/fake-runner.ts';
import { type HandlerLab, nodeNamed, passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const never = new AbortController().signal;
const intel = '192.168.1.102';

/** A run whose images are pulled, as after `prepare`. */
async function prepared(odd = createAddresses()): Promise<{ readonly lab: HandlerLab; readonly state: RunState }> {
  const lab = await startHandlerLab({}, odd);
  const state = lab.begin();
  lab.survey.pull(Object.fromEntries(state.plan.nodes.map(({ address, image }) => [address, image ?? ''])));
  const isPulled = () => Object.values(lab.surveyStore.getState().pulls).every(({ pull }) => pull.state === 'pulled');
  for (let passed = 0; !isPulled() && passed < 60; passed += 1) await vi.advanceTimersByTimeAsync(1000);
  lab.calls.splice(0);
  return { lab, state };
}

const check = (lab: HandlerLab, state: RunState, action: RunAction = 'upgrade', signal = never) =>
  passUntil(lab.handlers.check(state, nodeNamed(state, 'intel'), action, lab.notify, signal));

/** What went to the cluster since, by its first words. */
const since = (lab: HandlerLab, at: number, words: string) =>
  lab.runner.calls.filter((call) => call.at >= at && call.text.startsWith(words));

describe('a plan that names a node by a virtual IP', () => {
  it('changes and watches the machine that was confirmed, wherever the address goes', async () => {
    const virtual = '192.168.1.100';
    const m1mac = '192.168.1.103';
    const odd = createAddresses();
    odd.holders.set(virtual, intel);
    const { lab, state } = await prepared(odd);
    const nodes = state.plan.nodes.map((node) =>
      node.address === intel ? { ...node, address: virtual, command: { ...node.command, node: virtual } } : node,
    );
    const run = { ...state, plan: { ...state.plan, nodes } };
    const { blocked, found } = await check(lab, run);
    expect(blocked).toEqual([]);
    if (!found) throw new Error('nothing found');
    expect(found).toMatchObject({ command: { node: intel }, isAimed: true });
    odd.holders.set(virtual, m1mac);
    const node = nodeNamed(run, 'intel');
    expect(await passUntil(lab.handlers.findMachineMismatch(node, found.command, never))).toBeNull();
    const { bootId } = await passUntil(lab.handlers.observe(run, node, never));
    expect(bootId).toBe(found.before.bootId);
  });
});

describe('the preflight of one node', () => {
  it('reads everything again that can change within a boot', async () => {
    const { lab, state } = await prepared();
    const at = Date.now();
    const { blocked, found, checks } = await check(lab, state);
    expect(blocked).toEqual([]);
    expect(found?.before).toMatchObject({ version: 'v1.13.1', cordoned: false });
    expect(found?.before.bootId).toMatch(/^[0-9a-f-]{36}$/);
    expect(found?.before.memberId).toMatch(/^[0-9a-f]{16}$/);
    expect(found?.command).toMatchObject({ node: intel, command: expect.arrayContaining(['upgrade']) });
    expect(found?.command.endpoint).not.toBe(intel);
    expect(checks.every(({ status }) => status !== 'blocked' && status !== 'reading')).toBe(true);
    for (const words of [
      'get machinestatus',
      'version --json',
      'service ',
      'get nodestatus',
      'get kubeletspec',
      'etcd status',
      'etcd members',
      'get members',
      'image list',
      'health ',
      'read /proc/sys/kernel/random/boot_id',
    ]) {
      expect(since(lab, at, words).length, words).toBeGreaterThan(0);
    }
    expect(since(lab, at, 'image pull')).toEqual([]);
  });

  it('reads everything again if a survey was already running', async () => {
    const { lab, state } = await prepared();
    lab.survey.refresh();
    await vi.advanceTimersByTimeAsync(10);
    expect(lab.survey.isComplete()).toBe(false);
    const at = Date.now();
    const { blocked } = await check(lab, state);
    expect(blocked).toEqual([]);
    expect(lab.survey.isComplete()).toBe(true);
    expect(since(lab, at, 'get securitystate').length).toBeGreaterThan(0);
  });

  it('sees what has changed a moment ago', async () => {
    const { lab, state } = await prepared();
    lab.runner.fault({ name: 'node-down', node: '192.168.1.103' });
    const { blocked } = await check(lab, state);
    expect(blocked.join()).toContain('m1mac');
  });

  it.each(['upgrade', 'reboot'] as const)('blocks instead of using a stale etcd member list: %s', async (action) => {
    const { lab, state } = await prepared();
    lab.intercept = ({ command }) => {
      const error: Failure = { kind: 'unavailable', message: 'no leader', hint: null };
      if (command[0] === 'read') {
        updateStore(lab.store, (cluster) => ({
          ...cluster,
          etcdMembers: withError(cluster.etcdMembers, error, Date.now()),
        }));
      }
      return undefined;
    };
    const { blocked } = await check(lab, state, action);
    expect(blocked).toEqual(['the etcd member list cannot be read: no leader']);
  });

  it('pulls the image again if Talos has removed it', async () => {
    const { lab, state } = await prepared();
    await vi.advanceTimersByTimeAsync(120_000);
    lab.intercept = ({ command, nodes }) =>
      command[0] === 'image' && command[1] === 'list' && nodes.length > 0
        ? Promise.resolve(answer({ stdout: tableWithout(nodes) }))
        : undefined;
    const at = Date.now();
    const { blocked } = await check(lab, state);
    expect(blocked).toEqual([]);
    expect(since(lab, at, 'image pull').map(({ text }) => text)).toEqual([expect.stringContaining(`-n ${intel} `)]);
    expect(lab.told).toContain('pulling the image on intel');
  });

  it('is not blocked by an earlier failed pull', async () => {
    const { lab, state } = await prepared();
    updateStore(lab.surveyStore, (survey) => {
      const image = nodeNamed(state, 'intel').image ?? '';
      const pull = { state: 'failed', message: 'canceled before it finished' } as const;
      return { ...survey, pulls: { ...survey.pulls, [intel]: { image, pull } } };
    });
    expect((await check(lab, state)).blocked).toEqual([]);
  });

  it('continues with a warning if the boot id cannot be read', async () => {
    const { lab, state } = await prepared();
    lab.intercept = ({ command }) =>
      command[0] === 'read'
        ? Promise.resolve(answer({ exitCode: 1, stderr: 'rpc error: code = PermissionDenied desc = no\n' }))
        : undefined;
    const { blocked, found } = await check(lab, state);
    expect(blocked).toEqual([]);
    expect(found?.before.bootId).toBeNull();
    expect(found?.warnings).toContainEqual(expect.stringMatching(/^the boot id of intel cannot be read: /));
  });

  it('blocks and pulls nothing in a read-only session', async () => {
    const { lab, state } = await prepared();
    updateStore(lab.store, (cluster) => ({ ...cluster, readOnly: true }));
    const at = Date.now();
    const { blocked } = await check(lab, state);
    expect(blocked).not.toEqual([]);
    expect(since(lab, at, 'image pull')).toEqual([]);
  });
});

describe('the default boot entry', () => {
  const timedOut = answer({ exitCode: null, failure: toTerminationFailure('timeout', 25_000) });
  const isDefaultRead = ({ command }: RunnerCall) => command.includes(defaultBootEfiVarPath);

  async function open() {
    const lab = await startHandlerLab();
    const run = lab.begin();
    const node = run.plan.nodes[0] as RunPlanNode;
    const blockers = async () =>
      (await passUntil(lab.handlers.check(run, node, 'upgrade', lab.notify, new AbortController().signal))).blocked;
    return { lab, blockers };
  }

  it.each([
    timedOut,
    answer({
      exitCode: 1,
      stderr: 'error reading file: rpc error: code = DeadlineExceeded desc = context deadline exceeded\n',
    }),
  ])('still blocks an upgrade after a failed read', async (failure) => {
    const { lab, blockers } = await open();
    const installed = answer({
      stdout: `\u0007\0\0\0${Buffer.from('Talos-v1.13.3.efi\0', 'utf16le').toString('latin1')}`,
    });
    lab.intercept = (call) => (isDefaultRead(call) ? Promise.resolve(installed) : undefined);
    const known = await blockers();
    expect(known[0]).toContain('an upgrade deletes');
    lab.intercept = (call) => (isDefaultRead(call) ? Promise.resolve(failure) : undefined);
    expect(await blockers()).toEqual([...known, expect.stringContaining('cannot be read')]);
  });

  it.each([
    [1, 0],
    [9, 1],
  ])('that was fine, and times out %i times, gives %i blockers', async (times, count) => {
    const { lab, blockers } = await open();
    let left = times;
    lab.intercept = (call) => (isDefaultRead(call) && left-- > 0 ? Promise.resolve(timedOut) : undefined);
    expect(await blockers()).toHaveLength(count);
  });
});

it('a reboot is checked without a survey', async () => {
  const { lab, state } = await prepared();
  const at = Date.now();
  const { blocked, found } = await check(lab, state, 'reboot');
  expect(blocked).toEqual([]);
  expect(found?.command.command[0]).toBe('reboot');
  expect(since(lab, at, 'etcd status').length).toBeGreaterThan(0);
  expect(since(lab, at, 'health ')).toEqual([]);
});

it('a reboot waits for a configuration that is still being read', async () => {
  const { lab, state } = await prepared();
  const task: RunTask = { kind: 'reboot', mode: 'default', drain: false, overrides: [] };
  const { nodes } = lab.surveyStore.getState();
  const loading = {
    ...getNodeSurvey(lab.surveyStore.getState(), intel),
    configuration: { status: 'loading' } as const,
  };
  updateStore(lab.surveyStore, (survey) => ({ ...survey, nodes: { ...nodes, [intel]: loading } }));
  setTimeout(() => updateStore(lab.surveyStore, (survey) => ({ ...survey, nodes })), 15_000);
  const { blocked } = await check(lab, { ...state, plan: { ...state.plan, task, step: null } }, 'reboot');
  expect(blocked).toEqual([]);
});

describe('without a list of etcd members', () => {
  /** Of intel, which is to be rebooted, where nobody tells the list any more. */
  async function unlisted(overrides: readonly PowerOverride[]) {
    const { lab, state } = await prepared();
    const task: RunTask = { kind: 'reboot', mode: 'default', drain: false, overrides };
    const run: RunState = { ...state, plan: { ...state.plan, task, step: null } };
    const error: Failure = { kind: 'other', message: 'no leader', hint: null };
    updateStore(lab.store, (cluster) => ({ ...cluster, etcdMembers: withError(cluster.etcdMembers, error, 0) }));
    lab.feed.readNow = async () => {};
    return check(lab, run, 'reboot');
  }
  const reason = 'the etcd member list cannot be read: no leader';

  it('the check blocks', async () => {
    const { blocked } = await unlisted([]);
    expect(blocked).toEqual([reason]);
  });

  it.each(['etcd', 'quorum'] as const)(
    'the check only warns if the user has overridden "%s" for this node',
    async (id) => {
      const { blocked, found } = await unlisted([{ check: id, address: intel }]);
      expect(blocked).toEqual([]);
      expect(found?.warnings).toContain(reason);
      expect((await unlisted([{ check: id, address: '192.168.1.103' }])).blocked).toEqual([reason]);
    },
  );
});

describe('a check with slow reads', () => {
  const hangs = new Promise<CallResult>(() => {});

  it('blocks after the timeout, and names the pending nodes', async () => {
    const { lab, state } = await prepared();
    lab.intercept = ({ command }) => (command[1] === 'machineconfig' ? hangs : undefined);
    const { blocked, found } = await check(lab, state);
    expect(blocked).toEqual(['reading what the plan needs timed out (180 s), waiting for ryzen, intel, m1mac']);
    expect(found).toBeNull();
  });

  it('retries, and passes if the second read succeeds', async () => {
    const { lab, state } = await prepared();
    vi.spyOn(lab.survey, 'readFresh').mockReturnValueOnce(new Promise(() => {}));
    expect((await check(lab, state)).blocked).toEqual([]);
  });

  it('returns immediately when aborted', async () => {
    const { lab, state } = await prepared();
    const abort = new AbortController();
    const work = lab.handlers.check(state, nodeNamed(state, 'intel'), 'upgrade', lab.notify, abort.signal);
    await vi.advanceTimersByTimeAsync(50);
    const at = Date.now();
    abort.abort();
    expect((await work).found).toBeNull();
    expect(Date.now()).toBe(at);
  });
});

/** `image list` of nodes without an installer. */
function tableWithout(nodes: readonly string[]): string {
  const rows = nodes.map((node) => `${node}   registry.k8s.io/pause:3.10   sha256:0123456789ab   320 kB   1 day ago`);
  return ['NODE   IMAGE   DIGEST   SIZE   CREATED', ...rows, ''].join('\n');
}
