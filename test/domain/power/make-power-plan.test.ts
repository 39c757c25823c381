import { describe, expect, it } from 'vitest';
import type { Failure } from '../../../source/domain/base/failure.ts';
import type { Loaded } from '../../../source/domain/base/loaded.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerOverride, PowerPlan, PowerTask } from '../../../source/domain/power/types.ts';
import type { PowerCheckId } from '../../../source/domain/preflight/check-list.ts';
import type { ClusterSurvey } from '../../../source/domain/preflight/survey.ts';
import { fieldsOfKinds } from '../../helpers/config-fields.ts';
import { homelabNode, member, memberId, ok, readAt } from '../../helpers/nodes.ts';
import {
  controlPlanes,
  type InputOptions,
  makeInput,
  quietKubernetes,
  talosctl,
  workers,
} from '../../helpers/plans.ts';
import { reboot, reset, resetVar, rollback, shutdown } from '../run/power-lab.ts';

const drained: PowerTask = { kind: 'reboot', mode: 'default', drain: true };

const failed = (error: Failure): Loaded<never> => ({ status: 'failed', at: 0, error });

function planOf(
  task: PowerTask,
  addresses: readonly string[],
  cluster: InputOptions = { nodes: controlPlanes(3) },
  overrides: readonly PowerOverride[] = [],
): PowerPlan {
  return buildPowerPlan(makeInput(cluster), { task, addresses, overrides });
}

const check = (plan: PowerPlan, id: PowerCheckId) => {
  const found = plan.checks.find((one) => one.id === id);
  if (!found) throw new Error(`no check ${id}`);
  return found;
};

/** Their members tell nothing any more, and they do not answer. */
const dead = (nodes: ReturnType<typeof controlPlanes>, ...names: readonly number[]) =>
  nodes.map((node, index) =>
    names.includes(index)
      ? {
          ...node,
          contact: {
            state: 'failing' as const,
            failures: 3,
            error: { kind: 'unavailable' as const, message: 'no route to host', hint: null },
            since: 0,
          },
        }
      : node,
  );

describe('a reboot plan', () => {
  it('is ready for one of three control planes, and uses another one as the endpoint', () => {
    const plan = planOf(reboot, ['10.0.0.2']);
    expect(plan.verdict).toBe('ready');
    expect(plan.nodes).toMatchObject([
      {
        name: 'cp-2',
        confirmation: 'name',
        command: {
          command: ['reboot', '--wait', '--timeout', '30m', '--progress', 'plain'],
          node: '10.0.0.2',
        },
      },
    ]);
    expect(plan.nodes[0]?.command?.endpoint).not.toBe('10.0.0.2');
    expect(plan.nodes[0]?.meanwhile).toContain('etcd keeps quorum (2 of 3), with none to spare');
    expect(check(plan, 'quorum')).toMatchObject({ status: 'passed' });
  });

  it.each([
    ['add a third control plane', controlPlanes(2)],
    ['bring the other members back', dead(controlPlanes(3), 0)],
  ])('suggests a remedy when etcd would lose quorum: %s', (help, nodes) => {
    const [found] = check(planOf(reboot, ['10.0.0.2'], { nodes }), 'quorum').findings;
    expect(found?.remedy).toBe(`${help} first, or confirm that etcd loses quorum`);
  });

  it.each([
    [drained, 'cp-2 is not drained: '],
    [shutdown, 'could not check the pods on cp-2: '],
  ])('reports that os:operator may not read the kubeconfig (%#)', (task, start) => {
    const kubernetes = failed({ kind: 'permission', message: 'not authorized', hint: null });
    const input = { nodes: controlPlanes(3), roles: ['os:operator'], cluster: { kubernetes } };
    expect(check(planOf(task, ['10.0.0.2'], input), 'kubernetes').findings[0]?.reason).toBe(
      `${start}the talosconfig has os:operator, the kubeconfig needs os:admin`,
    );
  });

  it('orders the nodes: etcd followers, then the leader, then workers', () => {
    const nodes = [...controlPlanes(3), ...workers(1)];
    const plan = planOf(
      reboot,
      nodes.map(({ address }) => address),
      { nodes },
    );
    expect(plan.nodes.map(({ name }) => name)).toEqual(['cp-2', 'cp-3', 'cp-1', 'w-1']);
    expect(plan.nodes.at(-1)?.confirmation).toBe('y');
    const inProduction = planOf(reboot, ['10.0.1.1'], { nodes, production: true });
    expect(inProduction.nodes.map(({ confirmation }) => confirmation)).toEqual(['name']);
    expect(plan.nodes[2]?.place).toContain('leader');
  });

  it('allows an unhealthy etcd member, but blocks a healthy one that quorum depends on', () => {
    const nodes = controlPlanes(3).map((node, index) =>
      index === 1
        ? {
            ...node,
            facts: { ...node.facts, etcdStatus: failed({ kind: 'other', message: 'x', hint: null }) },
          }
        : node,
    );
    expect(planOf(reboot, ['10.0.0.2'], { nodes }).verdict).toBe('ready');
    const other = planOf(reboot, ['10.0.0.3'], { nodes });
    expect(check(other, 'etcd').status).toBe('blocked');
    expect(check(other, 'quorum').findings[0]?.reason).toContain('etcd would have no quorum without cp-3');
  });

  it('for all nodes blocks every node that quorum depends on, including the last', () => {
    const nodes = dead(controlPlanes(3), 1);
    const plan = planOf(
      reboot,
      nodes.map(({ address }) => address),
      { nodes },
    );
    const broken = check(plan, 'quorum').findings.filter(({ status }) => status === 'blocked');
    expect(broken.map(({ address }) => address)).toEqual(['10.0.0.3', '10.0.0.1']);
  });

  it('is blocked if it would break quorum, unless overridden for that node', () => {
    const nodes = controlPlanes(2);
    const plan = planOf(reboot, ['10.0.0.2'], { nodes });
    expect(plan.verdict).toBe('blocked');
    expect(check(plan, 'quorum').findings[0]).toMatchObject({
      reason: 'etcd would have no quorum without cp-2: 1 of 2 members healthy, 2 needed',
      canOverride: true,
      address: '10.0.0.2',
    });
    const override = (address: string): PowerOverride => ({ check: 'quorum', address });
    expect(planOf(reboot, ['10.0.0.2'], { nodes }, [override('10.0.0.2')]).verdict).toBe('ready');
    expect(planOf(reboot, ['10.0.0.2'], { nodes }, [override('10.0.0.1')]).verdict).toBe('blocked');
  });

  it('warns of an etcd alarm on another member', () => {
    const alarms = [{ memberId: memberId('m1mac'), alarm: 'NOSPACE' }];
    const nodes = [homelabNode('ryzen'), homelabNode('intel'), member('m1mac', { alarms })];
    expect(check(planOf(reboot, ['192.168.1.102'], { nodes }), 'etcd')).toMatchObject({
      status: 'warning',
      summary: 'etcd alarm NOSPACE on m1mac',
    });
  });

  it('for the only node warns of the outage and skips the drain', () => {
    const plan = planOf(drained, ['10.0.0.1'], { nodes: controlPlanes(1) });
    expect(plan.verdict).toBe('ready');
    expect(check(plan, 'quorum').summary).toBe(
      'the only etcd member, so etcd and Kubernetes are down until it is back',
    );
    expect(plan.nodes[0]?.command?.drainByRun).toBeUndefined();
    expect(check(plan, 'kubernetes').summary).toContain('no other node could take its pods');
  });

  it('drains with any talosctl, also if the node is cordoned', () => {
    expect(planOf(drained, ['10.0.0.2']).nodes[0]?.command?.drainByRun).toBe('all');
    const old = { nodes: controlPlanes(3), cluster: { programs: [talosctl('v1.12.1')] } };
    expect(planOf(drained, ['10.0.0.2'], old).nodes[0]?.command?.drainByRun).toBe('all');
    const cordoned = controlPlanes(3, { kubernetes: { name: 'cp-2', ready: true, cordoned: true } });
    expect(planOf(drained, ['10.0.0.2'], { nodes: cordoned }).nodes[0]?.command?.drainByRun).toBe('all');
  });

  it('warns of pods that cannot run elsewhere only when the node is drained', () => {
    const nodes = controlPlanes(3);
    const kubernetes = ok({
      ...quietKubernetes(nodes),
      evictable: { 'cp-2': 5 },
      nodes: quietKubernetes(nodes).nodes.map((node) => ({ ...node, cordoned: node.name !== 'cp-2' })),
    });
    const stuck = /^5 pods on cp-2 cannot run elsewhere: every other node is cordoned or not Ready$/;
    const summary = (task: PowerTask) =>
      check(planOf(task, ['10.0.0.2'], { nodes, cluster: { kubernetes } }), 'kubernetes').summary;
    expect(summary(drained)).toMatch(stuck);
    expect(summary(reboot)).toMatch(/^5 pods on cp-2 stop with it/);
  });

  it('drains the only listed node if etcd has other control planes that can uncordon it', () => {
    const [shown, ...others] = controlPlanes(3);
    if (!shown) throw new Error('a control plane is needed');
    const { etcd } = makeInput({ nodes: [shown, ...others] });
    const [node] = planOf(drained, [shown.address], { nodes: [shown], etcd }).nodes;
    expect(node?.command?.drainByRun).toBe('all');
  });

  it('requires Talos and talosctl 1.12 for force mode', () => {
    const force: PowerTask = { kind: 'reboot', mode: 'force', drain: false };
    expect(planOf(force, ['10.0.0.2']).verdict).toBe('ready');
    const old = { nodes: controlPlanes(3), cluster: { programs: [talosctl('v1.11.6')] } };
    expect(check(planOf(force, ['10.0.0.2'], old), 'nodes').summary).toContain('needs Talos and talosctl 1.12');
  });
});

describe('plan blockers', () => {
  it.each([
    ['read-only', { readOnly: true }, 'this context is read-only'],
    ['a reader', { roles: ['os:reader'] }, 'the talosconfig has os:reader, a reboot needs os:operator or os:admin'],
    [
      'no answer at all',
      { accessFailure: { kind: 'unavailable', message: 'no endpoint answers', hint: null } },
      'no endpoint answers',
    ],
  ] as const)('a session problem cannot be overridden: %s', (_, cluster, reason) => {
    const plan = planOf(reboot, ['10.0.0.2'], { nodes: controlPlanes(3), ...cluster });
    expect(plan.verdict).toBe('blocked');
    expect(check(plan, 'session').summary).toBe(reason);
    expect(check(plan, 'session').findings[0]?.canOverride).toBe(false);
  });

  it('os:operator may reboot, but not roll back or reset', () => {
    const cluster = { nodes: controlPlanes(3), roles: ['os:operator'] };
    expect(planOf(reboot, ['10.0.0.2'], cluster).verdict).toBe('ready');
    for (const task of [rollback, reset]) {
      expect(check(planOf(task, ['10.0.0.2'], cluster), 'session').status).toBe('blocked');
    }
  });

  it('a node that is unreachable or no longer in the cluster is reported', () => {
    const plan = planOf(reboot, ['10.0.0.2', '10.9.9.9'], { nodes: dead(controlPlanes(3), 1) });
    expect(check(plan, 'nodes').findings.map(({ reason }) => reason)).toEqual([
      '10.9.9.9 is no longer a node of this cluster',
      expect.stringMatching(/^cp-2 has not responded for .*: no route to host$/),
    ]);
  });

  it('an unknown etcd status blocks a control plane, but is only a warning for a worker', () => {
    const nodes = controlPlanes(3);
    const etcd = {
      ...makeInput({ nodes }).etcd,
      members: null,
      error: { kind: 'other' as const, message: 'broken', hint: null },
    };
    const plan = planOf(reboot, ['10.0.0.2'], { nodes, etcd });
    expect(check(plan, 'etcd')).toMatchObject({
      status: 'blocked',
      summary: 'the etcd status is unknown: broken',
    });
    const worker = planOf(reboot, ['10.0.1.1'], { nodes: [...nodes, ...workers(1)], etcd });
    expect(check(worker, 'etcd').status).toBe('warning');
  });
});

describe('a shutdown', () => {
  it('of all nodes starts with workers, and is blocked at the control plane that breaks quorum', () => {
    const nodes = [...controlPlanes(3), ...workers(1)];
    const plan = planOf(
      shutdown,
      nodes.map(({ address }) => address),
      { nodes },
    );
    expect(plan.nodes.map(({ name }) => name)).toEqual(['w-1', 'cp-2', 'cp-3', 'cp-1']);
    const broken = check(plan, 'quorum').findings.filter(({ status }) => status === 'blocked');
    expect(broken.map(({ address }) => address)).toEqual(['10.0.0.3']);
    expect(plan.afterwards.map(({ words }) => words)).toEqual([
      'Power the machines on by hand or through the BMC; Talos cannot.',
    ]);
  });

  it('uses --force to skip the drain once quorum is lost, or Talos would not shut down', () => {
    const nodes = controlPlanes(3);
    const plan = planOf(
      shutdown,
      nodes.map(({ address }) => address),
      { nodes },
    );
    const forced = plan.nodes.filter(({ command }) => command?.command.includes('--force'));
    expect(forced.map(({ name }) => name)).toEqual(['cp-1']);
    expect(forced[0]?.does[0]).toBe('The node is not drained; its pods stop with it.');
    expect(check(plan, 'quorum').findings).toContainEqual(
      expect.objectContaining({
        address: '10.0.0.1',
        status: 'warning',
        reason: 'no other etcd member is up, so there is no quorum to keep',
      }),
    );
    expect(check(plan, 'kubernetes').findings.map(({ reason }) => reason)).toEqual([
      'cp-1 is not drained: etcd has no quorum by then, so Kubernetes cannot move pods',
    ]);
  });
});

it('a rollback warns of an older etcd version only on control planes', () => {
  const cluster = { nodes: [...controlPlanes(3), ...workers(1)] };
  const reasons = check(planOf(rollback, ['10.0.0.2', '10.0.1.1'], cluster), 'nodes').findings;
  expect(reasons.map(({ reason }) => reason)).toEqual([
    'unknown which Talos version cp-2 boots: after an earlier rollback, it is the newer one; if it has an older etcd minor, etcd may not start',
    'unknown which Talos version w-1 boots: after an earlier rollback, it is the newer one',
  ]);
});

describe('a node that drains itself', () => {
  const error = { kind: 'refused' as const, message: 'the API refused the connection', hint: 'reach it' };
  const reasons = (task: PowerTask, kubernetes: ClusterSurvey['kubernetes']) =>
    check(
      planOf(task, ['10.0.1.1'], { nodes: [...controlPlanes(3), ...workers(1)], cluster: { kubernetes } }),
      'kubernetes',
    ).findings.map(({ reason, remedy }) => [reason, remedy]);

  it('gets a task-specific warning when talos-tui cannot reach the Kubernetes API', () => {
    expect(reasons(shutdown, failed(error))).toEqual([
      [
        'could not check the pods on w-1: the API refused the connection; it drains itself, and powers off without stopping its pods cleanly if it cannot reach Kubernetes either',
        'if Kubernetes is down, choose force, which skips the drain and stops them cleanly',
      ],
    ]);
    expect(reasons(reset, failed(error))).toEqual([
      [
        'could not check the pods on w-1: the API refused the connection; it drains itself, and is wiped anyway if it cannot reach Kubernetes either',
        'reach it',
      ],
    ]);
  });

  it('is reported when a disruption budget would stall its drain', () => {
    const kubernetes = ok({
      nodes: ['cp-1', 'cp-2', 'cp-3', 'w-1'].map((name) => ({ name, cordoned: false, ready: true })),
      evictable: { 'w-1': 3 },
      blocked: [{ node: 'w-1', pod: 'default/web-1', budget: 'default/web' }],
    });
    const words =
      'disruption budget default/web blocks the eviction of default/web-1 from w-1: the drain waits, and then the run stops and asks';
    for (const task of [shutdown, reset]) {
      expect(reasons(task, kubernetes)).toEqual([[words, 'add a replica, or wait until the others are Ready']]);
    }
  });

  it('is left to Talos, which ignores a budget in the end, if no node stays up', () => {
    const kubernetes = ok({
      nodes: [{ name: 'w-1', cordoned: false, ready: true }],
      evictable: { 'w-1': 1 },
      blocked: [{ node: 'w-1', pod: 'default/db-0', budget: 'default/db', isPermanent: true as const }],
    });
    expect(reasons(shutdown, kubernetes).map(([reason]) => reason)).toEqual([
      'disruption budget default/db blocks the eviction of default/db-0 from w-1: Talos retries for up to 5 minutes, and then stops the pod with the node',
      '1 pod on w-1 cannot run elsewhere: there is no other node',
    ]);
  });
});

describe('a reset', () => {
  it("explains what is wiped, the machine's final state, and that it cannot be undone", () => {
    const [node] = planOf(reset, ['10.0.0.2']).nodes;
    expect(node?.does).toEqual([
      'Its pods are evicted (cordon and drain).',
      'Its etcd member leaves the cluster.',
      'The whole system disk is wiped, including Talos. Other disks are kept.',
      'The machine powers off.',
      'This cannot be undone.',
    ]);
    expect(node?.confirmation).toBe('name');
  });

  it('of one of three control planes warns that etcd cannot lose another member', () => {
    const plan = planOf(reset, ['10.0.0.2']);
    expect(check(plan, 'quorum')).toMatchObject({
      status: 'warning',
      summary: 'cp-2 leaves etcd; 2 members stay, and etcd cannot lose another',
    });
    expect(plan.afterwards.map(({ words }) => words)).toEqual([
      'The Node object cp-2 stays in Kubernetes. Delete it: talos-tui fix delete-node cp-2, or D in the node list.',
    ]);
  });

  it('that is not graceful tells the user to remove the dead etcd member afterwards', () => {
    const task = { ...reset, graceful: false } as PowerTask;
    const plan = planOf(task, ['10.0.0.2']);
    expect(plan.afterwards[0]?.words).toContain('talos-tui fix remove-member');
    expect(plan.nodes[0]?.does).toContain(
      'Its dead etcd member stays in the list; remove it from another control plane.',
    );
  });

  it('of the last control plane must be non-graceful and confirmed with the cluster name', () => {
    const nodes = controlPlanes(1);
    expect(check(planOf(reset, ['10.0.0.1'], { nodes }), 'quorum')).toMatchObject({
      status: 'blocked',
      summary: 'cp-1 is the last control plane, so its member cannot leave etcd',
    });
    const plan = planOf({ ...reset, graceful: false } as PowerTask, ['10.0.0.1'], { nodes });
    expect(plan.verdict).toBe('ready');
    expect(check(plan, 'quorum').summary).toBe('the only etcd member, so all etcd data is permanently lost');
    expect(plan.nodes[0]?.confirmation).toBe('cluster');
  });

  it('does not treat the only listed node as the last control plane if etcd has other members', () => {
    const [shown, ...others] = controlPlanes(3);
    if (!shown) throw new Error('a control plane is needed');
    const { etcd } = makeInput({ nodes: [shown, ...others] });
    const partial = { ...etcd, members: null, quorum: null, healthyVoters: null };
    const plan = planOf(reset, [shown.address], { nodes: [shown], etcd: partial });
    expect(plan.nodes[0]?.confirmation).toBe('name');
    expect(plan.nodes[0]?.does).toEqual([
      'Its pods are evicted (cordon and drain).',
      'Its etcd member leaves the cluster.',
      'The whole system disk is wiped, including Talos. Other disks are kept.',
      'The machine powers off.',
      'This cannot be undone.',
    ]);
    expect(check(plan, 'quorum').summary).toBe('unknown whether etcd keeps quorum');
    expect(check(plan, 'etcd')).toMatchObject({
      status: 'blocked',
      findings: [
        {
          reason: 'the etcd status is unknown: not every member is on a known node',
          remedy: expect.stringMatching(/^list every control plane with -n, or omit -n/),
          canOverride: true,
        },
      ],
    });
  });

  it('of the last control plane does not mention other control planes or Kubernetes cleanup', () => {
    const nodes = controlPlanes(1);
    const plan = planOf({ ...reset, graceful: false } as PowerTask, ['10.0.0.1'], { nodes });
    expect(plan.nodes[0]?.does).toEqual([
      'The node is not drained; its pods stop with it.',
      'It is the last control plane, so etcd and the cluster are lost.',
      'The whole system disk is wiped, including Talos. Other disks are kept.',
      'The machine powers off.',
      'This cannot be undone.',
    ]);
    expect(plan.afterwards.map(({ words }) => words)).toEqual([
      'The cluster is gone. To start a new one, bootstrap one control plane, as the doctor then offers. To get the old one back, run: talos-tui etcd restore SNAPSHOT',
    ]);
    expect(check(plan, 'wipe').findings.map(({ reason }) => reason)).toContain('not graceful: nothing is drained');
    const kept = planOf({ ...resetVar, graceful: false } as PowerTask, ['10.0.0.1'], { nodes });
    expect(kept.nodes[0]?.does).toContain('It reboots with its configuration and waits for an etcd bootstrap.');
  });

  it('of only the user disks of the last control plane does not end the cluster', () => {
    const task = { ...reset, graceful: false, wipeMode: 'user-disks', userDisks: ['/dev/sdb'] } as PowerTask;
    const plan = planOf(task, ['10.0.0.1'], { nodes: controlPlanes(1) });
    expect(plan.nodes[0]?.confirmation).toBe('name');
    expect(plan.afterwards).toEqual([]);
  });

  it('of a worker also requires typing its name, and does not mention etcd', () => {
    const nodes = [...controlPlanes(3), ...workers(1)];
    const plan = planOf({ ...reset, graceful: false } as PowerTask, ['10.0.1.1'], { nodes });
    expect(plan.nodes[0]?.confirmation).toBe('name');
    expect(check(plan, 'wipe').findings.map(({ reason }) => reason)).toEqual(['not graceful: nothing is drained']);
  });

  it('that keeps the configuration leaves no Node object behind', () => {
    const plan = planOf(resetVar, ['10.0.0.2']);
    expect(plan.afterwards).toEqual([]);
    const again = 'It reboots with its configuration and rejoins the cluster.';
    expect(plan.nodes[0]?.does).toContain(again);
    // Who leaves etcd has to join it again, also where nothing of its own system was wiped.
    const disks = { ...resetVar, wipeMode: 'user-disks', labels: [], userDisks: ['/dev/sdb'] } as PowerTask;
    expect(planOf(disks, ['10.0.0.2']).nodes[0]?.does).toContain(again);
  });

  it.each([
    [{ wipeMode: 'user-disks' }, 'only user disks will be wiped, but none is set'],
    [
      { wipeMode: 'system-disk', userDisks: ['/dev/sdb'] },
      'user disks are set, but only the system disk will be wiped',
    ],
    [{ userDisks: ['sdb; rm -rf'] }, '"sdb; rm -rf" is not a device path'],
    [
      { wipeMode: 'user-disks', userDisks: ['/dev/sdb'], labels: ['STATE'] },
      'system disk partitions are set, but only user disks will be wiped',
    ],
  ] as const)('is blocked by the contradictory options %o', (patch, reason) => {
    const plan = planOf({ ...reset, ...patch } as PowerTask, ['10.0.0.2']);
    expect(plan.verdict).toBe('blocked');
    expect(check(plan, 'wipe').summary).toBe(reason);
  });
});

describe('a machine listed under an address other than its own', () => {
  const [first, ...others] = controlPlanes(3);
  if (!first) throw new Error('a control plane is needed');
  const virtual = { ...first, address: '10.0.0.100' };

  it('is blocked if it is listed under two addresses', () => {
    const nodes = [first, virtual, ...others];
    const plan = planOf(reset, [first.address], { nodes });
    expect(check(plan, 'nodes')).toMatchObject({
      status: 'blocked',
      summary: '10.0.0.1 and 10.0.0.100 are the same machine',
    });
    expect(check(plan, 'nodes').findings).toHaveLength(1);
    const both = planOf(reboot, [first.address, virtual.address], { nodes });
    expect(check(both, 'nodes').findings).toHaveLength(1);
    expect(planOf(reboot, ['10.0.0.2'], { nodes }).verdict).toBe('ready');
  });

  it('is blocked if that address is a virtual IP, which would move to another node', () => {
    const configuration = ok({
      installImage: null,
      extraKernelArguments: [],
      clusterEndpoint: 'https://10.0.0.100:6443',
      virtualAddresses: ['10.0.0.100'],
    });
    const plan = planOf(reboot, ['10.0.0.100'], { nodes: [virtual, ...others], survey: { configuration } });
    expect(check(plan, 'nodes')).toMatchObject({
      status: 'blocked',
      summary: 'cp-1 is listed by the virtual IP 10.0.0.100, which moves to another node when it goes down',
    });
  });
});

describe('the cluster endpoint check', () => {
  const configuration = ok({
    installImage: null,
    extraKernelArguments: [],
    clusterEndpoint: 'https://10.0.0.2:6443',
    virtualAddresses: [],
  });
  const endpointOf = (task: PowerTask, nodes = controlPlanes(3)) =>
    check(planOf(task, ['10.0.0.2'], { nodes, survey: { configuration } }), 'endpoint');

  it.each([
    [reboot, 'kubectl fails while it is down'],
    [rollback, 'kubectl fails while it is down'],
    [resetVar, 'kubectl fails while it is down'],
    [shutdown, 'kubectl fails until it is powered on again'],
    [{ ...resetVar, reboot: false } as PowerTask, 'kubectl fails until it is powered on again'],
    [reset, 'kubectl fails until the endpoint is changed'],
  ])('warns that kubectl fails when the endpoint node goes down: %o', (task, words) => {
    expect(endpointOf(task)).toMatchObject({
      status: 'warning',
      summary: `cp-2 is the cluster endpoint: ${words}`,
    });
  });

  it.each([reboot, shutdown, reset])("waits while the node's configuration is loading: %o", (task) => {
    const plan = planOf(task, ['10.0.0.2'], {
      nodes: controlPlanes(3),
      survey: { configuration: { status: 'loading' } },
    });
    expect(check(plan, 'endpoint')).toMatchObject({ status: 'reading', awaits: 'the configuration of cp-2' });
    expect(plan.verdict).toBe('reading');
  });

  it('does not warn when the last control plane is reset', () => {
    const [, last] = controlPlanes(3);
    if (!last) throw new Error('a control plane is needed');
    const task = { ...reset, graceful: false } as PowerTask;
    expect(endpointOf(task, [last]).summary).not.toContain('cluster endpoint');
  });

  it('advises changing the endpoint before its node is wiped', () => {
    expect(endpointOf(reset).findings[0]?.remedy).toBe(
      'first set cluster.controlPlane.endpoint on all nodes to another control plane, a virtual IP or a load balancer',
    );
  });
});

it("waits instead of blocking while a node's version is loading", () => {
  const [first, second, third] = controlPlanes(3);
  if (!first || !second || !third) throw new Error('three control planes are needed');
  const unread = { ...second, facts: { ...second.facts, version: { status: 'loading' } as const } };
  const plan = planOf(reboot, [second.address], { nodes: [first, unread, third] });
  expect(plan.verdict).toBe('reading');
  expect(check(plan, 'nodes')).toMatchObject({ status: 'reading', summary: 'reading cp-2' });
});

it('waits for the Kubernetes API, and skips the drain if it is unreachable', () => {
  const nodes = controlPlanes(3);
  const reading = planOf(reboot, ['10.0.0.2'], { nodes, cluster: { kubernetes: { status: 'loading' } } });
  expect(reading.verdict).toBe('reading');
  const error = { kind: 'unavailable' as const, message: 'no response', hint: null };
  const gone = planOf(drained, ['10.0.0.2'], { nodes, cluster: { kubernetes: failed(error) } });
  expect(gone.verdict).toBe('ready');
  expect(check(gone, 'kubernetes').summary).toBe('cp-2 is not drained: the Kubernetes API cannot be reached from here');
});

it.each([
  [{ budget: 'default/web' }, 'add a replica, or wait until the others are Ready'],
  [
    { budget: 'default/a and default/b', isIrreversible: true },
    'delete all but one of these budgets: Kubernetes never evicts a pod with several',
  ],
] as const)('reports an eviction blocked by %o, its remedy, and the nodes that are not Ready', (own, remedy) => {
  const nodes = controlPlanes(3);
  const kubernetes = ok({
    nodes: ['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name, cordoned: false, ready: name !== 'cp-3' })),
    evictable: { 'cp-2': 3 },
    blocked: [{ node: 'cp-2', pod: 'default/web-1', ...own }],
  });
  const findings = check(planOf(drained, ['10.0.0.2'], { nodes, cluster: { kubernetes } }), 'kubernetes').findings;
  expect(findings.map((one) => [one.reason, one.remedy])).toEqual([
    [
      `disruption budget ${own.budget} blocks the eviction of default/web-1 from cp-2: the drain waits and then times out`,
      remedy,
    ],
    ['not ready in Kubernetes: cp-3', 'check them first'],
  ]);
});

it('uses the singular for one pod', () => {
  const nodes = controlPlanes(3);
  const kubernetes = ok({
    nodes: ['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name, cordoned: false, ready: true })),
    evictable: { 'cp-2': 1 },
    blocked: [],
  });
  const plan = planOf(reboot, ['10.0.0.2'], { nodes, cluster: { kubernetes } });
  expect(check(plan, 'kubernetes').summary).toBe('1 pod on cp-2 stops with it, and disruption budgets are ignored');
});

it.each<[PowerTask, string, number]>([
  [drained, 'all', 0],
  [reboot, 'none', 0],
  [{ kind: 'shutdown', force: false }, 'owned', 1],
])('forecasts %o with %s pods evicted, and %i earlier nodes away', (task, evicted, away) => {
  const kubernetes = ok({ nodes: [], evictable: {}, blocked: [], placement: { nodes: [], pods: [] } });
  const { nodes } = planOf(task, ['10.0.0.2', '10.0.0.3'], { nodes: controlPlanes(3), cluster: { kubernetes } });
  expect(nodes[1]?.forecastRequest).toMatchObject({ evicted, away: nodes.slice(0, away).map(({ name }) => name) });
});

describe('a rollback', () => {
  const plan = (documents: readonly string[] | Failure, version = 'v1.14.3', overrides = false) => {
    const configuration =
      'kind' in documents ? failed(documents) : ok({ ...withNothing, ...fieldsOfKinds(...documents) });
    const talos = ok({ talosVersion: version, architecture: 'amd64', platform: 'metal' });
    const nodes = controlPlanes(3, { version: talos });
    return planOf(rollback, ['10.0.0.2'], { nodes, survey: { configuration } }, [
      ...(overrides ? [{ check: 'configuration', address: '10.0.0.2' } as const] : []),
    ]);
  };
  const withNothing = {
    installImage: null,
    extraKernelArguments: [],
    clusterEndpoint: null,
    virtualAddresses: [],
  };

  it('is blocked until overridden if the previous Talos cannot read the configuration', () => {
    const blocked = check(plan(['HostnameConfig', 'KubeletConfig']), 'configuration');
    expect(blocked).toMatchObject({
      status: 'blocked',
      summary:
        'cp-2 has the document KubeletConfig, which Talos v1.13.0 does not accept; unknown which version it boots, so it may never respond again',
    });
    expect(blocked.findings[0]?.remedy).toContain('make sure that the previous version is new enough');
    expect(check(plan(['KubeletConfig'], 'v1.14.3', true), 'configuration').status).toBe('warning');
  });

  it('is blocked if a Talos two minors older cannot read the configuration', () => {
    expect(check(plan(['KubeletConfig'], 'v1.15.0'), 'configuration').summary).toBe(
      'cp-2 has the document KubeletConfig, which Talos v1.13.0 does not accept; unknown which version it boots, so it may never respond again',
    );
    expect(check(plan(['HostnameConfig'], 'v1.15.0'), 'configuration').status).toBe('warning');
  });

  it('only warns that nothing validates the configuration if the previous Talos knows every document', () => {
    expect(check(plan(['HostnameConfig', 'VolumeConfig']), 'configuration').findings).toMatchObject([
      { status: 'warning', reason: 'a rollback does not validate the configuration of cp-2' },
    ]);
    expect(check(plan([], 'v1.10.5'), 'configuration').status).toBe('warning');
  });

  it('is blocked if the configuration is unreadable and may contain unsupported documents', () => {
    const denied: Failure = { kind: 'permission', message: 'not authorized', hint: null };
    expect(check(plan(denied), 'configuration').summary).toBe(
      'unknown whether the previous Talos can read the configuration of cp-2: not authorized',
    );
    expect(check(plan(denied, 'v1.9.5'), 'configuration').status).toBe('blocked');
  });
});

it.each([reboot, shutdown, rollback, reset])('blocks a $kind of a node that runs in a container', (task) => {
  const version = ok({ talosVersion: 'v1.13.3', architecture: 'amd64', platform: 'container' });
  const found = check(planOf(task, ['10.0.0.2'], { nodes: controlPlanes(3, { version }) }), 'nodes');
  expect(found.status).toBe('blocked');
  expect(found.summary).toMatch(/^cp-2 runs in a container, which cannot be .* through Talos$/);
  expect(found.findings[0]?.canOverride).toBe(false);
});

it('allows rebooting a node that is stuck booting, with a warning that gives the cause', () => {
  const bootMarker = new Date(readAt - 3_600_000).toISOString();
  const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker };
  const services = [
    { id: 'kubelet', state: 'Preparing', health: '?', message: 'no such image', changedAt: null } as const,
  ];
  const plan = planOf(drained, ['10.0.1.1'], {
    nodes: [...controlPlanes(3), ...workers(1, { machineStatus: ok(machineStatus), services: ok(services) })],
  });
  // Without a kubelet no pod ends: the drain would time out, and nothing would reboot.
  expect(plan.nodes[0]?.command?.drainByRun).toBeUndefined();
  expect(check(plan, 'kubernetes').summary).toContain('is not drained: its kubelet is not running');
  expect(check(plan, 'nodes')).toMatchObject({
    status: 'warning',
    summary: 'w-1 is stuck: booting for 1 h: kubelet preparing: no such image',
  });
  expect(plan.verdict).toBe('ready');
});

it('a passing check mentions other etcd members only when they are relevant', () => {
  const alone = planOf(reboot, ['10.0.0.1'], { nodes: controlPlanes(1) });
  expect(check(alone, 'etcd').summary).toBe('there is no other member');
  const worker = planOf(reboot, ['10.0.1.1'], { nodes: [...controlPlanes(3), ...workers(1)] });
  expect(check(worker, 'quorum').summary).toBe('no etcd member is affected');
});

describe('while etcd is full', () => {
  const input = makeInput({ nodes: [...controlPlanes(3), ...workers(1)] });
  const full = { ...input, etcd: { ...input.etcd, alarms: [{ alarm: 'NOSPACE', memberId: '00000000000000c1' }] } };
  const plan = (task: PowerTask, address: string, from: typeof input = full) =>
    buildPowerPlan(from, { task, addresses: [address], overrides: [] });

  it('a control plane reboots without a cordon, which would be a write', () => {
    expect(plan(drained, '10.0.0.2').verdict).toBe('ready');
    expect(plan(drained, '10.0.0.2').nodes[0]?.command?.drainByRun).toBeUndefined();
    expect(plan(drained, '10.0.0.2', input).nodes[0]?.command?.drainByRun).toBe('all');
  });

  it('a worker waits for its drain, unless the user goes without', () => {
    expect(check(plan(drained, '10.0.1.1'), 'kubernetes').status).toBe('blocked');
    expect(plan({ kind: 'reboot', mode: 'default', drain: false }, '10.0.1.1').verdict).toBe('ready');
  });
});
