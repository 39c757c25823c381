import { describe, expect, it, vi } from 'vitest';
import type { MachineStatus } from '../../../../../source/domain/cluster/nodes/node.ts';
import { memberTimeoutMs } from '../../../../../source/domain/run/preflight/etcd.ts';
import type { RunNodeState, RunState, RunTask, StepAttempt } from '../../../../../source/domain/run/types.ts';
import { checkMemberRemoved } from '../../../../../source/state/run/handlers/etcd-members.ts';
import { observeRunNode } from '../../../../../source/state/run/handlers/observe.ts';
import { before, exit, newVersion, oldVersion, silent, upgraded } from '../../../../domain/run/run-lab.ts';
import { homelabNodes } from '../../../../helpers/cluster.ts';
import { etcdStatusOf, failingContact, homelabMembers, member, ok, silentMember } from '../../../../helpers/nodes.ts';
import { workers } from '../../../../helpers/plans.ts';
import {
  failing,
  type HandlerStubs,
  intel,
  m1mac,
  rebootTask,
  runOf,
  ryzen,
  shutdownTask,
  signal,
  stepOf,
  struggling,
  stubHandlers,
  withoutQuorumCheck,
  worker,
} from './handler-stubs.ts';

const status = (more: Partial<MachineStatus> = {}) => ({
  stage: 'running',
  ready: true,
  unmetConditions: [],
  bootMarker: 'marker-1',
  ...more,
});
const working = (
  step: Partial<StepAttempt> = {},
  own: Partial<RunNodeState> = {},
  task: RunTask = { kind: 'upgrade' },
) => runOf([{ before, installed: 'yes', ...own }], { step: stepOf(step), phase: 'working' }, { task });
const over = { end: exit(0) };
const everything = ['machineStatus', 'bootId', 'version', 'extensions', 'services', 'kubernetes'];
const brief = ['machineStatus', 'bootId', 'version', 'kubernetes'];
const changing = ['machineStatus', 'services', 'kubernetes'];

function open(...args: Parameters<typeof stubHandlers>) {
  const lab = stubHandlers(...args);
  const memory = {};
  const see = (run = working(over), node = m1mac, until = signal) =>
    observeRunNode(lab.options, run, node, memory, until);
  const readsFor = (run: RunState, until = signal) => see(run, worker, until).then(lab.takeReads);
  return { ...lab, see, readsFor };
}

describe('an observation', () => {
  it('reads only the status for 20 s while talosctl works towards the reboot', async () => {
    const { readsFor, see, responses } = open();
    responses.machineStatus = status();
    expect(await readsFor(working())).toEqual(brief);
    vi.advanceTimersByTime(19_999);
    responses.machineStatus = status({ ready: false });
    expect(await see(working(), worker)).toMatchObject({ ready: false, version: oldVersion, member: null });
    vi.advanceTimersByTime(1);
    expect(await readsFor(working())).toEqual(['machineStatus', 'machineStatus', 'bootId', 'kubernetes']);
  });

  it.each([
    ['talosctl has ended', working(over), changing],
    ['the node has rebooted', working({}, { before: { ...before, bootId: 'boot-0' } }, rebootTask), changing],
    [
      'a configuration is applied',
      working({}, { before: { ...before, configuration: { method: 'trial', from: 'a', to: 'b' } } }),
      changing,
    ],
    ['nothing was recorded', working({}, { before: null }), changing],
    ['no step runs', runOf(), ['machineStatus', 'bootId', 'services', 'kubernetes']],
  ])('reads again what can have changed if %s', async (_, run, reads) => {
    const { readsFor } = open();
    await readsFor(run);
    expect(await readsFor(run)).toEqual(reads);
  });

  it.each([status({ bootMarker: 'marker-2' }), status({ stage: 'booting' }), failing(), failing({ isFromNode: true })])(
    'forgets what it knew after a reboot, another stage or a failure',
    async (between) => {
      const { readsFor, responses } = open();
      for (const machineStatus of [status(), between]) {
        responses.machineStatus = machineStatus;
        await readsFor(working());
      }
      responses.machineStatus = status();
      responses.bootId = 'another boot';
      expect(await readsFor(working())).toEqual([...everything, 'defaultVersion']);
    },
  );

  it('reads a booting node in full once it has stayed so for 20 s', async () => {
    const { readsFor, responses } = open();
    responses.machineStatus = status({ stage: 'booting' });
    expect(await readsFor(working())).toEqual(['machineStatus', 'bootId', 'version']);
    vi.advanceTimersByTime(20_000);
    expect(await readsFor(working())).toEqual(everything.filter((name) => name !== 'version'));
  });

  it.each([
    [true, status(), false],
    [true, status({ ready: false }), true],
    [false, status(), true],
  ])('reads more than the status in the steady time only at a change or the end', async (isWaiting, next, isFull) => {
    const { options, responses, takeReads } = open();
    const memory = {};
    responses.machineStatus = status();
    await observeRunNode(options, working(over), m1mac, memory, signal).then(takeReads);
    responses.machineStatus = next;
    await observeRunNode(options, working(over), m1mac, memory, signal, isWaiting);
    expect(takeReads().includes('services')).toBe(isFull);
  });

  it.each([
    ['booting', working(), ['machineStatus']],
    ['running', working(), ['machineStatus', 'bootId', 'version']],
    ['running', working(over), everything],
  ] as const)('of a struggling node that is %s stops once no verdict is possible', async (stage, run, reads) => {
    const { readsFor, responses } = open({}, struggling);
    responses.machineStatus = status({ stage });
    expect(await readsFor(run)).toEqual(reads);
  });

  it.each([
    [struggling, false, 'starting', ['machineStatus']],
    [struggling, true, 'starting', changing],
    [struggling, false, 'settling', changing],
    [{}, false, 'starting', changing],
  ] as const)(
    'leaves only a struggling node alone while it starts: %j, ready %s, %s',
    async (cluster, ready, state, reads) => {
      const { readsFor, responses } = open({}, cluster);
      responses.machineStatus = status({ ready });
      const run = working(over, { observation: { ...upgraded, workloads: { state, problems: [] } } });
      await readsFor(run);
      expect(await readsFor(run)).toEqual(reads);
    },
  );

  const rebooted = { before: { ...before, bootId: 'boot-0' } };
  const unknown = { installed: 'not known' } as const;
  const rollback = { kind: 'rollback', overrides: [] } as unknown as RunTask;

  it.each([
    ['came back with its old version', working(over, rebooted), [newVersion, undefined]],
    ['was not rolled back', working(over, rebooted, rollback), [newVersion, undefined]],
    ['may be installing without talosctl', working(over, unknown), [newVersion, true]],
    ['is still with talosctl', working({}, unknown), [undefined, undefined]],
    ['has installed', working(over), [undefined, undefined]],
    ['awaits a rollback', working(over, unknown, rollback), [undefined, undefined]],
    ['was only rebooted', working(over, rebooted, rebootTask), [undefined, undefined]],
    [
      'has a new version',
      working(over, { before: { ...rebooted.before, version: 'v1.13.0' } }),
      [undefined, undefined],
    ],
  ])('reads the default boot entry and the installer as needed if the node %s', async (_, run, expected) => {
    const { see, responses } = open();
    Object.assign(responses, { defaultVersion: newVersion, isInstalling: true });
    const { defaultVersion, isInstalling } = await see(run);
    expect([defaultVersion, isInstalling]).toEqual(expected);
  });

  it.each([true, false])('tries each endpoint, and names one only if the node may be at fault', async (certain) => {
    const { see, responses, reads } = open();
    responses.machineStatus = failing({ endpointFailure: { certain } });
    const { answers, through, member } = await see();
    expect([answers, through, member]).toEqual([false, certain ? undefined : ryzen.address, 'not known']);
    expect(reads.map(({ endpoint }) => endpoint)).toEqual([ryzen.address, intel.address, m1mac.address]);
  });

  it.each([
    [true, 0],
    [false, 2],
  ])(
    'uses the only endpoint, whose own calls hang, if the live view reaches the node: %s',
    async (answers, failures) => {
      const nodes = [...homelabNodes, ...workers(1)].map((node) => {
        const count = node.address === worker.address ? failures : 2;
        return count > 0 ? { ...node, contact: failingContact(count) } : node;
      });
      const { see } = open({ nodes }, { endpoints: [ryzen.address], endpoint: ryzen.address });
      expect((await see(working(over), worker)).answers).toBe(answers);
    },
  );

  it('names no endpoint if the silent node is the only one', async () => {
    const { see, responses } = open({}, { endpoints: [m1mac.address], endpoint: m1mac.address });
    responses.machineStatus = failing({ kind: 'certificate', isFromNode: true });
    expect(await see()).toEqual({ ...silent, member: 'not known' });
  });

  it.each([
    [rebootTask, m1mac, 'not known', 1],
    [shutdownTask, m1mac, 'behind', 0],
    [shutdownTask, { ...worker, role: null }, null, 0],
  ])('searches for a silent node unless it stays down', async (task, node, member, searches) => {
    const { see, responses, feed } = open();
    responses.machineStatus = failing();
    expect((await see(working(over, { before: null }, task), node)).member).toBe(member);
    expect(feed.seek).toHaveBeenCalledTimes(searches);
  });
});

describe('the etcd member', () => {
  it('is not verified while it is a learner', async () => {
    const { see, responses } = open({ nodes: [member('ryzen'), member('intel'), member('m1mac', { learner: true })] });
    responses.etcdMembers = homelabMembers.map((one) => ({ ...one, learner: one.hostname === 'm1mac' }));
    expect((await see()).member).toBe('behind');
  });

  it('is read alone until it is healthy, and never together with a silent one', async () => {
    const { see, readsOf, setNode } = open();
    expect((await see()).member).toBe('healthy');
    setNode(silentMember('intel', 0));
    expect((await see()).member).toBe('healthy');
    expect(readsOf('etcdStatus').map(({ nodes }) => nodes)).toEqual([
      [m1mac.address],
      [ryzen.address, intel.address],
      [m1mac.address, ryzen.address],
    ]);
    expect(readsOf('etcdMembers').map(({ maxAgeMs }) => maxAgeMs)).toEqual([undefined, 60_000]);
    expect(readsOf('etcdMemberId')).toEqual([]);
  });

  it.each([
    ['etcdStatus', failing(), 'not known'],
    ['etcdStatus', (node: string) => (node === ryzen.address ? etcdStatusOf('ryzen') : failing()), 'behind'],
    ['etcdMembers', homelabMembers.slice(0, 2), 'gone'],
    ['etcdMembers', failing(), 'not known'],
  ])('is not healthy without its %s', async (name, response, condition) => {
    const { see, responses } = open();
    responses[name] = response;
    expect((await see()).member).toBe(condition);
  });

  it.each([
    [homelabNodes, homelabMembers, before, 'gone'],
    [homelabNodes, failing(), before, 'not known'],
    [homelabNodes.slice(0, 2), homelabMembers, null, 'not known'],
    [homelabNodes.slice(2), homelabMembers, before, 'not known'],
  ])("of a wiped machine is gone only if another one's list lacks its id", async (nodes, list, recorded, condition) => {
    const { options, responses } = open({ nodes });
    responses.etcdMembers = list;
    expect(await checkMemberRemoved(options, m1mac, recorded, { endpoint: '', timeoutMs: 1 })).toBe(condition);
  });
});

describe('the quorum check', () => {
  const routes = ({ reads }: HandlerStubs) =>
    reads.map(({ nodes, endpoint }) => `${nodes.map((one) => one.at(-1))} via ${endpoint.at(-1)}`);

  it('asks a missed member through itself, the endpoint in use and one more', async () => {
    const lab = open(
      {},
      {
        endpoints: ['192.168.1.108', '192.168.1.109', intel.address, m1mac.address, ryzen.address],
        endpoint: m1mac.address,
      },
    );
    lab.responses.etcdStatus = (node, _, all) =>
      node === ryzen.address ? etcdStatusOf('ryzen') : all.length > 1 ? failing() : etcdStatusOf('intel');
    expect(await lab.handlers.checkQuorum(runOf(), m1mac, signal)).toEqual({ blocker: null, hasResponse: true });
    expect(routes(lab)).toEqual(['1,2 via 1', '2 via 2', '2 via 3', '2 via 8']);
  });

  it("takes a member's own error as final, and no earlier status as proof", async () => {
    const lab = open();
    lab.responses.etcdStatus = failing({ isFromNode: true });
    expect(await lab.handlers.checkQuorum(runOf(), m1mac, signal)).toEqual({
      blocker: expect.any(String),
      hasResponse: false,
    });
    expect(lab.reads).toMatchObject([{ timeoutMs: memberTimeoutMs, priority: 'guard', signal }]);
  });

  it('asks each member alone in its second round', async () => {
    const lab = open({}, { endpoints: [ryzen.address] });
    await lab.handlers.checkQuorum(runOf(), m1mac, signal, 'second');
    expect(routes(lab)).toEqual(['1 via 1', '2 via 1']);
  });

  it.each([
    ['the only member', ok(homelabMembers.slice(2)), runOf()],
    ['an overridden check', ok(homelabMembers), withoutQuorumCheck],
  ])('asks nobody for %s', async (_, etcdMembers, run) => {
    const { handlers, reads } = open({}, { etcdMembers });
    expect([await handlers.checkQuorum(run, m1mac, signal), reads]).toEqual([{ blocker: null, hasResponse: true }, []]);
  });
});
