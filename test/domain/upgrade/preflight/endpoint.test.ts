import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { PlanInput } from '../../../../source/domain/preflight/plan.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';
import { failedWith, makeDraft, makeInput, readNode, said, surveyWith, workerNode } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const configured = readNode.configuration.status === 'ok' ? readNode.configuration.value : null;
if (!configured) throw new Error('not read');
const withVip = ok({ ...configured, virtualAddresses: ['192.168.1.50'] });

function check(rest: Partial<PlanInput>) {
  const input = makeInput(rest);
  return runUpgradeCheck('endpoint', input, makeDraft(input));
}
const through = (...endpoints: readonly string[]) => ({ endpoints, endpoint: endpoints[0] ?? null });
const addEndpointRemedy =
  'add another control plane as an endpoint: talosctl config endpoint 192.168.1.101 192.168.1.102 192.168.1.103';

it('passes where each node is reached through another one', () => {
  expect(check({})).toMatchObject({
    status: 'passed',
    summary: 'every node can be reached through another one',
  });
});

it('blocks where a node is its own only endpoint, with the remedy', () => {
  const result = check(through('192.168.1.101'));
  expect(said(result)).toEqual([
    'blocked',
    'blocked: the only endpoint for ryzen is the node itself, which goes down [192.168.1.101]',
  ]);
  expect(result.findings[0]?.remedy).toBe(addEndpointRemedy);
});

it("waits instead of blocking while another endpoint's role is unknown", () => {
  const withIntel = (failures: number) => {
    const { facts, announced, contact, ...rest } = homelabNode('intel');
    const intel = {
      ...rest,
      facts: { ...facts, machineType: loadingState },
      announced: { ...announced, role: null },
      contact: { ...contact, state: 'failing' as const, failures },
    };
    return check({ nodes: [homelabNode('ryzen'), intel], ...through('192.168.1.101', '192.168.1.102') });
  };
  expect(withIntel(1)).toMatchObject({
    status: 'reading',
    summary: 'reading the status of intel',
    findings: [],
  });
  // One that stays silent is none.
  expect(withIntel(3).status).toBe('blocked');
});

it('only warns if the only control plane is its own endpoint', () => {
  expect(said(check({ nodes: [homelabNode('ryzen'), workerNode], ...through('192.168.1.101') }))).toEqual([
    'warning',
    'warning: ryzen is the only control plane and the only endpoint, so the cluster is not visible while it is down [192.168.1.101]',
  ]);
});

it('blocks a control plane reached through a configured virtual IP, unless overridden', () => {
  const rest = { survey: surveyWith({ configuration: withVip }), ...through('192.168.1.50') };
  const reason = (name: string, address: string) =>
    `blocked (overridable): the endpoint 192.168.1.50 is a virtual IP that ${name} may hold; it will move to another node [${address}]`;
  expect(said(check(rest))).toEqual([
    'blocked',
    reason('ryzen', '192.168.1.101'),
    reason('intel', '192.168.1.102'),
    reason('m1mac', '192.168.1.103'),
  ]);
  const input = makeInput(rest);
  const overrides = input.nodes.map(({ address }) => ({ check: 'endpoint' as const, address }));
  const typed = { ...input, choices: { ...input.choices, overrides } };
  expect(runUpgradeCheck('endpoint', typed, makeDraft(typed)).status).toBe('warning');
});

it('only warns for a worker reached through a virtual IP', () => {
  const input = makeInput({
    nodes: [homelabNode('ryzen'), workerNode],
    survey: surveyWith({ configuration: withVip }),
    ...through('192.168.1.50'),
  });
  const draft = makeDraft(input, (node) => (node === workerNode ? {} : { part: 'at target' }));
  expect(said(runUpgradeCheck('endpoint', input, draft))).toEqual([
    'warning',
    'warning: w1: the endpoint 192.168.1.50 is a virtual IP, a load balancer or an unknown node: the connection may drop [192.168.1.110]',
  ]);
});

it('warns if the endpoint address belongs to no known node', () => {
  expect(said(check(through('10.0.0.9')))).toEqual([
    'warning',
    'warning: ryzen, intel, m1mac: the endpoint 10.0.0.9 is a virtual IP, a load balancer or an unknown node: the connection may drop',
  ]);
});

it('waits for the machine configurations before assuming that an address is a load balancer', () => {
  const survey = surveyWith({ configuration: loadingState });
  expect(check({ survey, ...through('10.0.0.9') })).toMatchObject({
    status: 'reading',
    summary: 'reading the virtual IPs in the machine configuration of ryzen, intel, m1mac',
  });
  // Those that nodes are named by are none, whatever stands in a configuration.
  expect(check({ survey }).status).toBe('passed');
});

it('waits for the configurations before trusting a discovered address, which may be a virtual IP', () => {
  const memberAddresses = [['192.168.1.101', '192.168.1.50'], ['192.168.1.102'], ['192.168.1.103']];
  const rest = { memberAddresses, ...through('192.168.1.50', '192.168.1.101') };
  expect(check({ ...rest, survey: surveyWith({ configuration: loadingState }) }).status).toBe('blocked');
  const workerOnly = (configuration: typeof loadingState) => {
    const input = makeInput({ ...rest, survey: surveyWith({ configuration }), ...through('192.168.1.50') });
    return runUpgradeCheck(
      'endpoint',
      input,
      makeDraft(input, ({ address }) => (address === '192.168.1.102' ? {} : { part: 'at target' })),
    );
  };
  expect(workerOnly(loadingState).status).toBe('reading');
  expect(said(workerOnly(failedWith('not authorized', 'permission')))).toEqual([
    'warning',
    'warning: could not check the virtual IPs in the machine configuration of ryzen, intel, m1mac: not authorized',
  ]);
});

it('warns if the endpoint is a host name or a tunnel', () => {
  expect(said(check(through('talos.example.com')))).toEqual([
    'warning',
    'warning: ryzen, intel, m1mac: the endpoint talos.example.com is a host name; unknown whether it points to the node itself',
  ]);
  expect(check(through('127.0.0.1:50001'))).toMatchObject({
    status: 'warning',
    findings: [{ reason: 'ryzen, intel, m1mac: the endpoint is a tunnel, which may lead to the node that reboots' }],
  });
});

it('blocks without any endpoint', () => {
  expect(said(check(through()))).toEqual(['blocked', 'blocked: no endpoint reaches ryzen, intel, m1mac']);
});

it("suggests the node's own address for a single control plane behind a virtual IP", () => {
  const result = check({
    nodes: [homelabNode('ryzen'), workerNode],
    survey: surveyWith({ configuration: withVip }),
    ...through('192.168.1.50'),
  });
  expect(result.findings[0]).toMatchObject({
    status: 'blocked',
    remedy: "use the node's own address as the endpoint: talosctl config endpoint 192.168.1.101",
  });
});

it('treats a node of unknown role behind a virtual IP as a control plane', () => {
  const input = makeInput({ survey: surveyWith({ configuration: withVip }), ...through('192.168.1.50') });
  const draft = makeDraft(input, () => ({ role: null }));
  expect(runUpgradeCheck('endpoint', input, draft).status).toBe('blocked');
});

it('waits for another control plane that is slow to respond, and does not ask for a new endpoint', () => {
  const contact = { state: 'waiting', failures: 0, error: null, since: 0 } as const;
  const nodes = [homelabNode('ryzen'), homelabNode('intel', {}, { contact }), homelabNode('m1mac')];
  expect(check({ nodes, ...through('192.168.1.101', '192.168.1.102') })).toMatchObject({
    status: 'reading',
    findings: [],
  });
});
