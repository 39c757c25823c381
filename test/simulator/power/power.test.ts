import { describe, expect, it } from 'vitest';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import type { NodeState } from '../../../source/simulator/cluster/world-state.ts';
import { all, on } from '../../helpers/fault-actions.ts';
import { inSource } from '../../helpers/in-source.ts';
import { simulate, start } from '../../helpers/simulate.ts';
import { type Run, simulateOverTime } from '../../helpers/simulate-over-time.ts';

const address = '192.168.1.103';
const member = '71eba1bb55f23596';
const scenario = createHomelabScenario(start);

const second = 1000;

interface Lab {
  readonly scenario?: Scenario;
  readonly actions?: readonly RecordedAction[];
  readonly now?: number;
}

const run = (command: string, lab: Lab = {}) => simulateOverTime(`${command} -n ${address}`, { scenario, ...lab });

/** As a later process computes it, from what was recorded alone. */
function stateAfter({ actions, now }: Run, later = 0, of = address): NodeState {
  const recorded = JSON.parse(JSON.stringify(actions)) as readonly RecordedAction[];
  const state = getWorldAt(scenario, recorded, now + later).byName.get(of);
  if (!state) throw new Error('no such node');
  return state;
}

const ask = (command: string, { actions, now }: Run, later = 0) =>
  simulate(command, { scenario, actions, now: now + later });

/** The phases that talosctl saw begin. */
const phases = ({ stderr }: Run) => [...stderr.matchAll(/phase: (\w+) action: START/g)].map((match) => match[1]);

/** Two seconds later it is off, and switched on. */
const switchedOn = ({ actions, now }: Run, clear: 'powered-off' | 'maintenance' | 'all' = 'powered-off'): Run => {
  const at = now + 2 * second;
  const action: RecordedAction = { at, clear, node: clear === 'all' ? null : address };
  return { exitCode: 0, stdout: '', stderr: '', now: at, actions: [...actions, action] };
};

describe('shutdown', () => {
  it('drains, goes down and stays off until it is switched on; then it boots and uncordons itself', async () => {
    const off = await run('shutdown');
    expect(off.exitCode).toBe(0);
    expect(phases(off)[1]).toBe('drain');
    expect(off.stderr).toMatch(/events check condition met\n$/);
    expect(stateAfter(off, second)).toMatchObject({
      reachability: 'no-route',
      cordoned: true,
      drained: true,
    });
    expect(stateAfter(off, 3_600_000)).toMatchObject({ reachability: 'no-route', etcdLost: false });
    const up = switchedOn(off);
    expect(stateAfter(up, second)).toMatchObject({ booting: true, bootedAt: up.now, goingDown: null });
    const well = {
      booting: false,
      reachability: 'answers',
      cordoned: false,
      drained: false,
      goingDown: null,
    };
    expect(stateAfter(up, 13 * second)).toMatchObject(well);
  });

  it('reports the stage "shutting down" while in progress', async () => {
    const asked = await run('shutdown --wait=false');
    expect([asked.exitCode, asked.stdout]).toEqual([0, '']);
    const { stdout } = await ask(`get machinestatus -o json -n ${address}`, asked, second);
    expect(JSON.parse(stdout)).toMatchObject({ spec: { stage: 'shutting down', status: { ready: false } } });
    const events = await ask(`events --tail 40 -n ${address}`, asked, second);
    expect(events.stdout).toMatch(/SHUTTING_DOWN/);
  });

  it('--force does not drain, and keeps a cordon that somebody has set', async () => {
    const off = await run('shutdown --force', { actions: [on('cordoned', address)] });
    expect(phases(off)[1]).toBe('cleanup');
    expect(stateAfter(switchedOn(off), 13 * second).cordoned).toBe(true);
  });

  it('a cordon that was there before the drain stays', async () => {
    const off = await run('shutdown', { actions: [on('cordoned', address)] });
    expect(stateAfter(switchedOn(off), 13 * second).cordoned).toBe(true);
  });

  it('loses etcd quorum when two of three nodes are off', async () => {
    const first = await run('shutdown');
    const both = await simulateOverTime('shutdown -n 192.168.1.102', {
      ...first,
      scenario,
      now: first.now + second,
    });
    expect(getWorldAt(scenario, first.actions, first.now + second).etcd.leader).not.toBeNull();
    expect(getWorldAt(scenario, both.actions, both.now + second).etcd.leader).toBeNull();
  });

  it('a node whose drain fails powers off all the same', async () => {
    const failed = await run('shutdown', { actions: [on('quorum-lost')] });
    expect(failed.exitCode).toBe(1);
    expect(phases(failed)).not.toContain('cleanup');
    expect(stateAfter(failed, 60 * second).has('powered-off')).toBe(true);
  });

  it('shutdown-hangs: the node stays up, and the command times out', async () => {
    const hung = await run('shutdown --timeout 60s', { actions: [on('shutdown-hangs', address)] });
    expect(hung.exitCode).toBe(1);
    expect(hung.now - start).toBeGreaterThanOrEqual(60 * second);
    expect(hung.stderr).not.toContain(inSource('events check condition met'));
    expect(stateAfter(hung)).toMatchObject({ reachability: 'answers', goingDown: 'shutting down' });
    const again = await run('reboot --wait', { actions: hung.actions, now: hung.now });
    expect(again.exitCode).toBe(0);
    expect(stateAfter(again)).toMatchObject({ goingDown: null, rebooting: false });
  });

  it('needs no more than os:operator', async () => {
    const operator = await run('shutdown', { actions: [on('role-operator')] });
    expect(operator.exitCode).toBe(0);
    const reader = await run('shutdown', { actions: [on('role-reader')] });
    expect([reader.exitCode, reader.stderr]).toEqual([1, expect.stringContaining('PermissionDenied')]);
  });
});

describe('powering on', () => {
  it('"clear all" boots a node that was shut down', async () => {
    const off = await run('shutdown');
    expect(stateAfter(switchedOn(off, 'all'), second).booting).toBe(true);
  });

  it('clearing powered-off boots a node that was off from the start', () => {
    const began = { ...scenario, faults: [{ name: 'powered-off' as const, node: address }] };
    const at = start + 60 * second;
    const later = (now: number) =>
      getWorldAt(began, [{ at, clear: 'powered-off', node: null }], now).byName.get(address);
    expect(later(at - 1)?.reachability).toBe('no-route');
    expect(later(at)).toMatchObject({ reachability: 'answers', booting: true, bootedAt: at });
    expect(later(at + 12 * second)?.booting).toBe(false);
  });

  it('clearing an inactive fault boots no node', () => {
    const actions: readonly RecordedAction[] = [
      { at: start, clear: 'powered-off', node: address },
      { at: start, clear: 'all', node: null },
    ];
    expect(getWorldAt(scenario, actions, start + second).nodes.some(({ booting }) => booting)).toBe(false);
  });
});

describe('reset', () => {
  it('without flags: leaves etcd, wipes the configuration and stays off', async () => {
    const gone = await run('reset');
    expect(gone.exitCode).toBe(0);
    expect(phases(gone)).toEqual([
      ...['drain', 'cleanup', 'dbus', 'leave', 'preReset', 'stopServices', 'umount', 'unmountBind'],
      ...['unmountSystem', 'volumeFinalize', 'stopEverything'],
    ]);
    expect(stateAfter(gone, second)).toMatchObject({ reachability: 'no-route', etcdLost: true });
    const members = await ask('etcd members -n 192.168.1.101', gone, second);
    expect(members.stdout).not.toContain(member);
    expect(stateAfter(switchedOn(gone), second).reachability).toBe('maintenance');
  });

  it('--reboot: enters maintenance mode with a self-signed certificate', async () => {
    const gone = await run('reset --reboot');
    expect([gone.exitCode, gone.stderr.endsWith('post check passed\n')]).toEqual([0, true]);
    const version = await ask(`version -n ${all}`, gone);
    expect(version.exitCode).toBe(0);
    expect(version.stderr).toContain('certificate signed by unknown authority (possibly because of');
    const own = await ask(`version -e ${address} -n ${address}`, gone);
    expect([own.exitCode, own.stderr.includes('Ed25519 verification failure')]).toEqual([1, true]);
  });

  it('once reconfigured, the node joins etcd as a new member and uncordons itself', async () => {
    const gone = await run('reset --reboot');
    const back = switchedOn(gone, 'maintenance');
    // It has taken itself out of discovery before.
    expect((await ask('get members -n 192.168.1.101', gone)).stdout).not.toContain('m1mac');
    expect((await ask('get members -n 192.168.1.101', back, 13 * second)).stdout).toContain('m1mac');
    const state = stateAfter(back, 13 * second);
    expect(state).toMatchObject({
      reachability: 'answers',
      etcdLost: false,
      cordoned: false,
      staleMembers: [],
    });
    expect(state.node.etcdMemberId).toMatch(/^[0-9a-f]{16}$/);
    expect(state.node.etcdMemberId).not.toBe(member);
  });

  it('EPHEMERAL only: the node returns uncordoned, without pods, as a new etcd member', async () => {
    const back = await run('reset --reboot --system-labels-to-wipe EPHEMERAL');
    expect(back.exitCode).toBe(0);
    const state = stateAfter(back, 20 * second);
    expect(state).toMatchObject({ reachability: 'answers', etcdLost: false, cordoned: false, drained: true });
    expect(state.node.etcdMemberId).not.toBe(member);
  });

  it('EPHEMERAL, not graceful: the node replaces its old member', async () => {
    const back = await run('reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL');
    expect(phases(back)).not.toContain('drain');
    expect(phases(back)).not.toContain('leave');
    const late = { ...back, now: back.now + 60 * second };
    expect(stateAfter(late)).toMatchObject({ etcdLost: false, etcdWaits: false, staleMembers: [] });
    const { stdout } = await ask('etcd members -n 192.168.1.101', late);
    expect(stdout).not.toContain(member);
    expect(stdout).toContain(stateAfter(late).node.etcdMemberId);
  });

  it('EPHEMERAL, not graceful: without a quorum, etcd waits', async () => {
    const actions = [on('node-down', '192.168.1.102')];
    const back = await run('reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL', { actions });
    const late = { ...back, now: back.now + 60 * second };
    expect(stateAfter(late)).toMatchObject({ etcdLost: true, etcdWaits: true, staleMembers: [member] });
    expect((await ask(`service -n ${address}`, late)).stdout).toMatch(/ etcd +Preparing/);
    expect((await ask(`get machinestatus -o json -n ${address}`, late)).stdout).toContain('etcd not running');
  });

  it('the system disk takes the disk of EPHEMERAL with it, but a label does not', async () => {
    const nodes = scenario.nodes.map((node) => ({
      ...node,
      installation: { ...node.installation, ephemeralDisk: 'sdb' },
    }));
    const listWiped = async (flags: string) =>
      (await run(`reset ${flags}`, { scenario: { ...scenario, nodes } })).actions.flatMap((action) =>
        'wiped' in action ? action.wiped : [],
      );
    expect(await listWiped('--graceful=false')).toContain('u-photos');
    expect(await listWiped('--graceful=false --system-labels-to-wipe=EPHEMERAL')).toEqual(['EPHEMERAL']);
  });

  it('a stale etcd member still counts towards the quorum size', async () => {
    const first = await run('reset --graceful=false --system-labels-to-wipe=EPHEMERAL');
    const late = first.now + 60 * second;
    const down: readonly RecordedAction[] = [...first.actions, on('node-down', '192.168.1.102', late)];
    expect(getWorldAt(scenario, first.actions, late).etcd.leader).not.toBeNull();
    expect(getWorldAt(scenario, down, late + second).etcd.leader).toBeNull();
  });

  it('etcd-stays: a graceful reset leaves the etcd member behind', async () => {
    const gone = await run('reset', { actions: [on('etcd-stays', address)] });
    expect(phases(gone)).toContain('leave');
    expect((await ask('etcd members -n 192.168.1.101', gone, second)).stdout).toContain(member);
  });

  it('a worker skips the etcd leave phase', async () => {
    const workers = {
      ...scenario,
      nodes: scenario.nodes.map((node) =>
        node.address === address ? { ...node, role: 'worker' as const, etcdMemberId: null } : node,
      ),
    };
    expect(phases(await run('reset', { scenario: workers }))).not.toContain('leave');
  });

  it('--wipe-mode user-disks keeps the configuration, and the node rejoins etcd', async () => {
    const disks = {
      ...scenario,
      nodes: scenario.nodes.map((node) => ({
        ...node,
        installation: { ...node.installation, userDisks: ['vdb'] },
      })),
    };
    const back = await run('reset --reboot --wipe-mode user-disks --user-disks-to-wipe /dev/vdb', {
      scenario: disks,
    });
    // It has left etcd all the same, which takes its data with it: it joins again.
    expect(stateAfter(back, 60 * second)).toMatchObject({ reachability: 'answers', etcdLost: false });
    expect((await ask('etcd members -n 192.168.1.101', back, 60 * second)).stdout).toContain(address);
  });

  it.each(['--reboot', '--reboot=false'])(
    'reset-fails: talosctl %s succeeds, and the node returns with its data',
    async (flag) => {
      const failed = await run(`reset --graceful=false ${flag}`, { actions: [on('reset-fails', address)] });
      expect(failed.exitCode).toBe(0);
      expect(stateAfter(failed, 60 * second)).toMatchObject({ reachability: 'answers', etcdLost: false, wipes: [] });
    },
  );

  it('the only control plane cannot leave etcd, so it needs --graceful=false', async () => {
    const alone = { ...scenario, nodes: scenario.nodes.slice(2), endpoints: [address] };
    const failed = await run('reset', { scenario: alone });
    expect(failed.exitCode).toBe(1);
    expect(failed.stderr).toContain('failed to leave cluster: etcdserver: re-configuration failed');
    expect(getWorldAt(alone, failed.actions, failed.now + 60 * second).nodes[0]).toMatchObject({
      etcdLost: false,
      reachability: 'answers',
      goingDown: null,
    });
    const forced = await run('reset --graceful=false', { scenario: alone });
    expect(forced.exitCode).toBe(0);
  });

  it('a node cannot leave etcd while another member is down', async () => {
    const failed = await run('reset', { actions: [on('node-down', '192.168.1.102')] });
    expect([failed.exitCode, failed.stderr.includes('etcdserver: unhealthy cluster')]).toEqual([1, true]);
  });

  it.each([
    ['--system-labels-to-wipe STATE,NONSENSE', 'volume status with label "NONSENSE"'],
    ['--user-disks-to-wipe /dev/sdx', "device /dev/sdx wasn't found"],
    ['--user-disks-to-wipe /dev/vda', 'device /dev/vda is the system disk'],
    ['--wipe-mode user-disks --system-labels-to-wipe STATE', "USER_DISKS doesn't support"],
    ['--wipe-mode system-disk --user-disks-to-wipe /dev/sdx', "SYSTEM_DISK doesn't support"],
    ['--wipe-mode everything', 'possible options are: all, system-disk, user-disks'],
    ['--insecure', 'cannot use --wait and --insecure together'],
  ])('refuses %s, and does nothing', async (flags, words) => {
    const refused = await run(`reset ${flags}`);
    expect([refused.exitCode, refused.actions]).toEqual([1, []]);
    expect(refused.stderr).toContain(words);
  });

  it('needs os:admin, and one node', async () => {
    const operator = await run('reset', { actions: [on('role-operator')] });
    expect([operator.exitCode, operator.stderr]).toEqual([1, expect.stringContaining('PermissionDenied')]);
    const several = await simulateOverTime(`reset -n ${all}`, { scenario });
    expect([several.exitCode, several.stderr]).toEqual([1, expect.stringContaining('not supported with multiple')]);
  });

  it('continues on the node with --wait=false, or when talosctl is killed', async () => {
    const asked = await run('reset --wait=false');
    expect([asked.exitCode, asked.stdout, asked.stderr.includes('actor ID')]).toEqual([0, '', false]);
    expect(stateAfter(asked, 10 * second).reachability).toBe('no-route');
    const killed = await simulateOverTime(`reset --reboot -n ${address}`, {
      scenario,
      endAfter: /leaveEtcd/,
      signal: 'SIGKILL',
    });
    expect(stateAfter(killed, 60 * second)).toMatchObject({ reachability: 'maintenance', etcdLost: true });
  });
});

describe('reboot', () => {
  it('reboot-fails: the node never goes down', async () => {
    const hung = await run('reboot --timeout 60s', { actions: [on('reboot-fails', address)] });
    expect(hung.exitCode).toBe(1);
    expect(stateAfter(hung)).toMatchObject({
      reachability: 'answers',
      rebooting: true,
      hangsSince: expect.any(Number),
    });
  });

  it.each([
    ['1.13.3', 'force', 0],
    ['1.9.5', 'force', 1],
    ['1.6.4', 'powercycle', 0],
    ['1.13.3', 'nonsense', 1],
  ] as const)('talosctl %s: --mode %s exits with %d', async (talosctlVersion, mode, exitCode) => {
    const rebooted = await run(`reboot --mode ${mode}`, { scenario: { ...scenario, talosctlVersion } });
    expect(rebooted.exitCode).toBe(exitCode);
    expect(rebooted.stderr).not.toContain('kexec');
  });

  it('is allowed for os:operator, a rollback is not', async () => {
    const actions = [on('role-operator')];
    expect((await run('reboot', { actions })).exitCode).toBe(0);
    expect((await run('rollback', { actions })).stderr).toContain('PermissionDenied');
  });
});
