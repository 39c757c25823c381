import { describe, expect, it } from 'vitest';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { applyActionToMembers, getInitialMemberships } from '../../../source/simulator/etcd/etcd-membership.ts';
import { type Practised, practised } from '../../helpers/practised.ts';
import { start } from '../../helpers/simulate.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const all = [ryzen, intel, m1mac].join(',');
const id = { ryzen: 'f629db32dffa6e3a', intel: 'f5739d62b6377bf0', m1mac: '71eba1bb55f23596' };

const notAuthorized = 'rpc error: code = PermissionDenied desc = not authorized';

async function membersOf(cluster: Practised, node = ryzen): Promise<readonly string[]> {
  const { stdout } = await cluster.run(`etcd members -n ${node}`);
  return [...stdout.matchAll(/^\S+ +([0-9a-f]{16}) /gm)].map(([, member = '']) => member);
}

async function sizesOf(cluster: Practised, node: string): Promise<string | undefined> {
  const { stdout } = await cluster.run(`etcd status -n ${node}`);
  return /\d+ MB +\d+ MB \([\d.]+%\)/.exec(stdout)?.[0].replaceAll(/ +/g, ' ');
}

describe('a wiped control plane, while another of five is down', () => {
  const spare = '192.168.1.110';
  function countMembers(talosVersion: string): number {
    const homelab = createHomelabScenario(start);
    const more = homelab.nodes.slice(1).map((node, index) => ({
      ...node,
      address: `192.168.1.11${index}`,
      hostname: `spare-${index}`,
      etcdMemberId: `a00000000000000${index}`,
    }));
    const scenario = { ...homelab, nodes: [...homelab.nodes, ...more].map((node) => ({ ...node, talosVersion })) };
    const faults = [{ name: 'node-down', node: spare }] as const;
    const removed = applyActionToMembers(
      getInitialMemberships(scenario),
      { at: start, node: ryzen, removedMember: id.m1mac },
      faults,
      scenario,
    );
    const wiped = applyActionToMembers(removed, { at: start, node: m1mac, wiped: ['EPHEMERAL'] }, faults, scenario);
    return wiped.filter(({ state }) => state === 'member').length;
  }

  it('joins etcd 3.7, but not 3.6.5, which needs every voter', () => {
    expect(countMembers('v1.14.2')).toBe(5);
    expect(countMembers('v1.12.6')).toBe(4);
  });
});

describe('etcd defrag', () => {
  it('shrinks the database to its in-use size, and prints nothing', async () => {
    const cluster = practised();
    expect(await sizesOf(cluster, ryzen)).toBe('59 MB 21 MB (36.16%)');
    expect(await cluster.run(`etcd defrag -n ${ryzen}`)).toMatchObject({
      exitCode: 0,
      stdout: '',
      stderr: '',
    });
    expect(await sizesOf(cluster, ryzen)).toBe('21 MB 21 MB (100.00%)');
    expect(await sizesOf(cluster, intel)).toMatch(/^59 MB/);
  });

  it('rejects multiple nodes', async () => {
    const { exitCode, stderr } = await practised().run(`etcd defrag -n ${all}`);
    expect([exitCode, stderr]).toEqual([1, 'command "etcd defrag" is not supported with multiple nodes\n']);
  });

  it('fails with the defrag-fails fault', async () => {
    const cluster = practised();
    cluster.break({ fault: 'defrag-fails', node: ryzen });
    const { exitCode, stderr } = await cluster.run(`etcd defrag -n ${ryzen}`);
    expect(exitCode).toBe(1);
    expect(stderr).toContain(`* ${ryzen}: rpc error: code = Unknown desc = failed to defragment etcd`);
    expect(await sizesOf(cluster, ryzen)).toMatch(/^59 MB/);
  });

  it('is refused by a learner', async () => {
    const cluster = practised();
    cluster.break({ fault: 'etcd-learner', node: ryzen });
    expect((await cluster.run(`etcd defrag -n ${ryzen}`)).stderr).toContain('rpc not supported for learner');
  });
});

describe('etcd alarm disarm', () => {
  const table = `NODE            MEMBER             ALARM\n${ryzen}   ${id.intel}   NOSPACE\n`;

  it('prints the disarmed alarm via any member, but the alarm returns without a defrag', async () => {
    const cluster = practised();
    cluster.break({ fault: 'etcd-alarm', node: intel });
    cluster.pass(1000);
    expect((await cluster.run(`etcd alarm list -n ${ryzen}`)).stdout).toBe(table);
    expect((await cluster.run(`etcd alarm disarm -n ${ryzen}`)).stdout).toBe(table);
    expect((await cluster.run(`etcd alarm list -n ${ryzen}`)).stdout).toBe('');
    expect((await cluster.run(`etcd alarm disarm -n ${ryzen}`)).stdout).toBe('');
    cluster.pass(11_000);
    expect((await cluster.run(`etcd alarm list -n ${ryzen}`)).stdout).toBe(table);
  });

  it('clears the alarm permanently after a defrag', async () => {
    const cluster = practised();
    cluster.break({ fault: 'etcd-alarm', node: intel });
    await cluster.run(`etcd defrag -n ${intel}`);
    await cluster.run(`etcd alarm disarm -n ${intel}`);
    cluster.pass(60_000);
    expect((await cluster.run(`etcd alarm list -n ${ryzen}`)).stdout).toBe('');
  });
});

describe('etcd remove-member', () => {
  it('removes a member that is down, and keeps the others running', async () => {
    const cluster = practised();
    cluster.break({ fault: 'node-down', node: m1mac });
    const answer = await cluster.run(`etcd remove-member ${id.m1mac} -n ${ryzen}`);
    expect(answer).toMatchObject({ exitCode: 0, stdout: '', stderr: '' });
    expect(await membersOf(cluster)).toEqual([id.ryzen, id.intel]);
    cluster.clear({ clear: 'node-down', node: m1mac });
    cluster.pass(1000);
    const { exitCode } = await cluster.run(`etcd status -n ${m1mac}`);
    expect(exitCode).toBe(1);
  });

  it.each([
    ['an unknown member', '00000000000000aa', 'rpc error: code = NotFound desc = etcdserver: member not found'],
    ['what is no id', 'm1mac', 'error parsing member ID: strconv.ParseUint: parsing "m1mac": invalid syntax'],
  ])('refuses %s', async (_, text, words) => {
    const cluster = practised();
    const { exitCode, stderr } = await cluster.run(`etcd remove-member ${text} -n ${ryzen}`);
    expect(exitCode).toBe(1);
    expect(stderr).toContain(words);
    expect(await membersOf(cluster)).toHaveLength(3);
  });

  it('refuses to remove a running member if that would break quorum', async () => {
    const cluster = practised();
    cluster.break({ fault: 'node-down', node: m1mac });
    const { stderr } = await cluster.run(`etcd remove-member ${id.intel} -n ${ryzen}`);
    expect(stderr).toContain('failed to remove member: etcdserver: unhealthy cluster');
  });

  it('refuses without a leader', async () => {
    const cluster = practised();
    cluster.break({ fault: 'node-down', node: m1mac });
    cluster.break({ fault: 'node-down', node: intel });
    const { stderr } = await cluster.run(`etcd remove-member ${id.intel} -n ${ryzen}`);
    expect(stderr).toContain('failed to remove member: etcdserver: no leader');
  });
});

describe('etcd leave', () => {
  it("removes the node's member and stops its etcd", async () => {
    const cluster = practised();
    expect((await cluster.run(`etcd leave -n ${ryzen}`)).exitCode).toBe(0);
    expect(await membersOf(cluster, intel)).toEqual([id.intel, id.m1mac]);
    const { stdout } = await cluster.run(`etcd status -n ${intel}`);
    expect(stdout).toMatch(new RegExp(`${id.intel} +59 MB +21 MB \\([\\d.]+%\\) +${id.intel}`));
    const services = await cluster.run(`services -n ${ryzen}`);
    expect(services.stdout).toMatch(/etcd +Finished +\? .*Service finished successfully/);
    const health = await cluster.run(`health -n ${ryzen} --wait-timeout 1s`);
    expect(health.stderr).toContain(
      `${ryzen}: service "etcd" not in expected state "Running": current state [Finished]`,
    );
    const status = await cluster.run(`get machinestatus -n ${ryzen} -o json`);
    expect(status.stdout).toContain('"reason": "etcd not running"');
    expect((await cluster.run(`service etcd start -n ${ryzen}`)).stderr).toContain(
      `service "etcd" doesn't support start operation via API`,
    );
    expect((await cluster.run(`etcd leave -n ${ryzen}`)).stderr).toContain('failed to leave cluster');
  });

  it('is refused for the last member', async () => {
    const cluster = practised({
      ...createHomelabScenario(start),
      nodes: createHomelabScenario(start).nodes.slice(0, 1),
    });
    const { stderr } = await cluster.run(`etcd leave -n ${ryzen}`);
    expect(stderr).toContain('re-configuration failed due to not enough started members');
  });
});

describe('an etcd snapshot', () => {
  it('leaves no file when it fails midway', async () => {
    const cluster = practised();
    cluster.break({ fault: 'snapshot-fails', node: ryzen });
    const files = new Map<string, string>();
    const { exitCode, stderr } = await cluster.run(`etcd snapshot /x.db -n ${ryzen}`, files);
    expect([exitCode, files.size]).toEqual([1, 0]);
    expect(stderr).toMatch(/^error reading: rpc error: /);
  });
});

describe('access to commands that change etcd', () => {
  const commands = {
    'etcd defrag': ['os:admin', 'os:operator'],
    'etcd alarm disarm': ['os:admin', 'os:operator'],
    'etcd snapshot /x.db': ['os:admin', 'os:operator'],
    [`etcd remove-member ${id.m1mac}`]: ['os:admin'],
    'etcd leave': ['os:admin'],
    'etcd forfeit-leadership': ['os:admin'],
  };
  const roles = ['os:admin', 'os:operator', 'os:reader'] as const;

  it.each(Object.entries(commands).flatMap(([command, allowed]) => roles.map((role) => ({ command, role, allowed }))))(
    'is checked for $command as $role',
    async ({ command, role, allowed }) => {
      const cluster = practised({ ...createHomelabScenario(start), role });
      const { exitCode, stderr } = await cluster.run(`${command} -n ${ryzen}`);
      const isAllowed = allowed.includes(role);
      expect(exitCode).toBe(isAllowed ? 0 : 1);
      expect(stderr.includes(notAuthorized)).toBe(!isAllowed);
    },
  );

  it('is refused on a worker', async () => {
    const { nodes, ...rest } = createHomelabScenario(start);
    const worker = { role: 'worker', etcdMemberId: null } as const;
    const cluster = practised({
      ...rest,
      nodes: nodes.map((node, at) => (at === 2 ? { ...node, ...worker } : node)),
    });
    const { stderr } = await cluster.run(`etcd remove-member ${id.intel} -n ${m1mac}`);
    expect(stderr).toContain('code = Unimplemented desc = etcd remove member is only available on control plane nodes');
  });
});
