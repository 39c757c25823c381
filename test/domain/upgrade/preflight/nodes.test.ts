import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import { initialContact } from '../../../../source/domain/cluster/nodes/node.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { denied, failingContact, homelabNode, makeNode, ok, readAt } from '../../../helpers/nodes.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput } from '../../../helpers/plans.ts';

const nodesCheck = (options: InputOptions): Check => checkOf(buildUpgradePlan(makeInput(options)), 'nodes');

const others = [homelabNode('ryzen'), homelabNode('intel')];
const worker = { machineType: 'worker', hostname: 'w', etcdMemberId: null, etcdStatus: loadingState } as const;
const garbled = { talosVersion: 'latest', architecture: 'amd64', platform: 'metal' };

describe('nodes', () => {
  it.each([
    [3, 'all 3 nodes respond'],
    [1, 'the only node responds'],
  ])('passes with %i responding nodes', (count, summary) => {
    expect(nodesCheck({ nodes: controlPlanes(count) })).toMatchObject({ status: 'passed', summary });
  });

  it('blocks on an unresponsive node, with the duration and the error', () => {
    const nodes = [...others, homelabNode('m1mac', {}, { contact: failingContact(2) })];
    const check = nodesCheck({ nodes, now: readAt + 6 * 60_000 });
    expect(check.status).toBe('blocked');
    expect(check.findings).toEqual([
      {
        status: 'blocked',
        brief: 'm1mac has not responded for 5 min',
        reason: 'm1mac has not responded for 5 min: dial tcp 192.168.1.103:50000: connect: no route to host',
        remedy: 'bring it back or remove it from the cluster first',
        address: '192.168.1.103',
        canOverride: false,
        concerns: ['192.168.1.103'],
        isOverridden: false,
      },
    ]);
  });

  it('reports one blocker for all nodes whose requests are still pending', () => {
    const contact = { ...failingContact(2), isPending: true } as const;
    const nodes = [homelabNode('ryzen'), homelabNode('intel', {}, { contact }), homelabNode('m1mac', {}, { contact })];
    expect(nodesCheck({ nodes })).toMatchObject({
      status: 'blocked',
      findings: [{ reason: 'still reading intel, m1mac: no response yet', canOverride: false }],
    });
  });

  it('allows an override for an unresponsive worker only if it is excluded', () => {
    const lost = makeNode('10.0.1.9', worker, { contact: failingContact(5) });
    const options = { nodes: [...others, lost] };
    expect(nodesCheck(options).findings[0]?.canOverride).toBe(false);
    const leftOut = ['10.0.1.9'];
    expect(nodesCheck({ ...options, choices: { leftOut } })).toMatchObject({
      status: 'blocked',
      findings: [{ canOverride: true }],
    });
    const overrides = [{ check: 'nodes', address: '10.0.1.9' }] as const;
    expect(nodesCheck({ ...options, choices: { leftOut, overrides } }).status).toBe('warning');
  });

  it.each([
    ['was not asked yet', initialContact],
    ['keeps us waiting', { ...initialContact, state: 'waiting', since: readAt }],
    ['failed once', failingContact(1)],
  ] as const)('waits if a node %s', (_, contact) => {
    const nodes = [...others, homelabNode('m1mac', {}, { contact })];
    expect(nodesCheck({ nodes })).toMatchObject({ status: 'reading', summary: 'reading m1mac' });
  });

  it('shows a count instead of names when many nodes are loading', () => {
    const nodes = controlPlanes(5).map((node) => ({ ...node, contact: initialContact }));
    expect(nodesCheck({ nodes }).summary).toBe('reading 5 nodes');
  });

  it.each([
    ['is not readable', denied, 'the Talos version of m1mac is unknown: not authorized'],
    ['is none', garbled, 'the Talos version of m1mac is unknown: it reports latest'],
  ])('blocks, or warns for an excluded node, if the Talos version %s', (_, version, summary) => {
    const nodes = [...others, homelabNode('m1mac', { version })];
    expect(nodesCheck({ nodes })).toMatchObject({ status: 'blocked', summary });
    const leftOut = ['192.168.1.103'];
    expect(nodesCheck({ nodes, choices: { leftOut } })).toMatchObject({ status: 'warning', summary });
  });

  it("waits while a node's version is loading", () => {
    const nodes = [...others, homelabNode('m1mac', { version: loadingState })];
    expect(nodesCheck({ nodes }).status).toBe('reading');
  });

  it("blocks if a node's role is unknown", () => {
    expect(
      nodesCheck({ nodes: [...others, makeNode('10.0.2.1', { machineType: denied, identity: 'x' })] }),
    ).toMatchObject({
      status: 'blocked',
      summary: 'unknown whether ryzen is a control plane: not authorized',
    });
    const nodes = [...others, makeNode('10.0.2.1', { machineType: loadingState, identity: 'x' })];
    expect(nodesCheck({ nodes }).status).toBe('reading');
  });

  it('reports a cluster-wide access failure once, not per node', () => {
    const nodes = controlPlanes(3).map((node) => ({ ...node, contact: failingContact(4) }));
    const check = nodesCheck({
      nodes,
      accessFailure: {
        kind: 'talosctl-missing',
        message: 'talosctl cannot be started: ENOENT',
        hint: 'install talosctl',
      },
    });
    expect(check.findings).toMatchObject([
      { reason: 'talosctl cannot be started: ENOENT', remedy: 'install talosctl' },
    ]);
    expect(check.status).toBe('blocked');
  });

  it('blocks without any node', () => {
    expect(nodesCheck({ nodes: [] })).toMatchObject({ status: 'blocked', summary: 'no node is known' });
  });
});

describe('ambiguous node addresses', () => {
  it('block if a machine is listed twice, because it would be upgraded twice', () => {
    const [first, second, third] = controlPlanes(3);
    if (!first || !second || !third) throw new Error('three were made');
    const again = { ...first, address: 'cp-1.lan' };
    const plan = buildUpgradePlan(makeInput({ nodes: [first, second, third, again] }));
    expect(checkOf(plan, 'nodes')).toMatchObject({
      status: 'blocked',
      summary: '10.0.0.1 and cp-1.lan are the same machine',
      findings: [{ remedy: expect.stringMatching(/^list it only once/) }],
    });
  });

  it('block if the only control plane is listed twice and would look like two', () => {
    const [only] = controlPlanes(1);
    if (!only) throw new Error('one was made');
    const plan = buildUpgradePlan(makeInput({ nodes: [only, { ...only, address: 'cp-1.lan' }] }));
    expect(plan.verdict).toBe('blocked');
  });

  it('block if a node is listed by a virtual IP, which would move during the upgrade', () => {
    const nodes = controlPlanes(3);
    const configuration = ok({
      installImage: null,
      extraKernelArguments: [],
      clusterEndpoint: 'https://10.0.0.2:6443',
      virtualAddresses: ['10.0.0.2'],
    });
    const check = nodesCheck({ nodes, survey: { configuration } });
    expect(check).toMatchObject({
      status: 'blocked',
      summary: 'cp-2 is listed by the virtual IP 10.0.0.2, which moves to another node when it goes down',
      findings: [
        { address: '10.0.0.2', canOverride: false, remedy: expect.stringMatching(/^list it by its own address/) },
      ],
    });
  });
});

it("warns if a node's version was read earlier but cannot be read now", () => {
  const error = { kind: 'timeout', message: 'timed out', hint: null } as const;
  const value = { talosVersion: 'v1.13.1', architecture: 'amd64', platform: 'metal' };
  const version = { status: 'stale', value, at: readAt, error } as const;
  expect(nodesCheck({ nodes: [...others, homelabNode('m1mac', { version })] })).toMatchObject({
    status: 'warning',
    summary: 'm1mac last reported v1.13.1, but its version cannot be read now: timed out',
  });
});

it('suggests excluding an unresponsive worker', () => {
  const lost = makeNode('10.0.1.9', worker, { contact: failingContact(5) });
  expect(nodesCheck({ nodes: [...others, lost] }).findings[0]?.remedy).toBe(
    'bring it back, remove it from the cluster, or exclude it',
  );
});

it('allows no override for an unresponsive node that may be a control plane', () => {
  const lost = makeNode('10.0.1.9', { ...worker, machineType: denied }, { contact: failingContact(5) });
  const overrides = [{ check: 'nodes', address: '10.0.1.9' }] as const;
  expect(nodesCheck({ nodes: [...others, lost], choices: { leftOut: ['10.0.1.9'], overrides } })).toMatchObject({
    status: 'blocked',
    findings: [{ canOverride: false }],
  });
});
