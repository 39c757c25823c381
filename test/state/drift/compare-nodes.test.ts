import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { buildReportText } from '../../../source/commands/views/output.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { getConfigFacts } from '../../../source/domain/drift/configuration-facts.ts';
import { type DriftState, getDriftStatus } from '../../../source/domain/drift/drift-state.ts';
import { compareNodesWithFolder } from '../../../source/state/drift/compare-nodes.ts';
import { driftView } from '../../../source/views/drift/drift.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { failingContact, makeNode, readAt } from '../../helpers/nodes.ts';

const documents = documentsOf('machine: {type: controlplane}');
const forAll: Parameters<typeof compareNodesWithFolder>[0] = {
  kind: 'read',
  path: '/talos',
  entries: [{ ...getConfigFacts(documents), file: 'controlplane.yaml', documents }],
  fileErrors: [],
  given: [],
};
const fleet = (count: number) =>
  Array.from({ length: count }, (_, at) => makeNode(`10.0.1.${at}`, { hostname: `node-${at}` }));

it('reports once that the role cannot read configurations, and queries no node', async () => {
  const cluster = createStore(() => clusterOf(fleet(40), { roles: ['os:reader'] }));
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const readConfigs = () => Promise.reject(new Error('nobody is to be asked'));
  const options = { cluster, readConfigs, publicKeyOf: () => null };
  await compareNodesWithFolder(forAll, options, store, new AbortController().signal);
  const { ids } = cluster.getState().nodes;
  const input = { cluster: cluster.getState(), viewState: store.getState(), nodes: ids, now: readAt };
  const { text, exitCode } = buildReportText(driftView, input);
  expect(text.replace(/\s+/g, ' ').match(/only os:admin may read machine configurations/g)).toHaveLength(1);
  expect(exitCode).toBe(2);
});

it('200 nodes are read with a few calls', async () => {
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const calls: number[] = [];
  const askAll = async (addresses: readonly string[]) => {
    calls.push(addresses.length);
    const own = { active: { documents, updatedAt: 0 }, disk: null };
    return { values: new Map(addresses.map((one) => [one, own])), errors: new Map(), endpointFailure: null };
  };
  const cluster = createStore(() => clusterOf(fleet(200)));
  const options = { cluster, readConfigs: askAll as never, publicKeyOf: () => null };
  await compareNodesWithFolder(forAll, options, store, new AbortController().signal);
  expect(calls).toEqual(Array(8).fill(25));
  expect(Object.values(store.getState().nodes).map(getDriftStatus)).toEqual(Array(200).fill('in step'));
});

it('skips a node that has never responded, and does not report its file as unmatched', async () => {
  const documents = documentsOf('machine: {type: worker, network: {hostname: cellar}}');
  const reading = {
    kind: 'read',
    path: '/talos',
    entries: [{ ...getConfigFacts(documents), file: 'cellar.yaml', documents }],
    fileErrors: [],
    given: [],
  } as const;
  const silent = makeNode('10.0.0.7', { hostname: loadingState }, { contact: failingContact(3) });
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const never = () => Promise.reject(new Error('nobody is to be asked'));
  await compareNodesWithFolder(
    reading,
    {
      cluster: createStore(() => clusterOf([silent])),
      readConfigs: never,
      publicKeyOf: () => null,
    },
    store,
    new AbortController().signal,
  );
  expect(store.getState()).toMatchObject({
    folder: { unmatched: [] },
    nodes: { '10.0.0.7': { kind: 'unread', reason: silent.contact.error?.message } },
  });
});

it("compares new-style documents with the same settings in a node's old-style configuration", async () => {
  const sysctls = (value: string) => `{vm.swappiness: "${value}"}`;
  const text = `machine: {type: controlplane}\n---\napiVersion: v1alpha1\nkind: SysctlConfig\nparams: ${sysctls('10')}\n`;
  const documents = documentsOf(text);
  const reading = { ...forAll, entries: [{ ...getConfigFacts(documents), file: 'worker.yaml', documents }] };
  const nodes = fleet(2);
  const valuesOf = (_: string, at: number) => {
    const old = documentsOf(`machine: {type: controlplane, sysctls: ${sysctls(at === 0 ? '10' : '60')}}`);
    return { active: { documents: old, updatedAt: 0 }, disk: { documents: old, updatedAt: 0 } };
  };
  const askAll = async (addresses: readonly string[]) => ({
    values: new Map(addresses.map((one, at) => [one, valuesOf(one, at)])),
    errors: new Map(),
    endpointFailure: null,
  });
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const cluster = createStore(() => clusterOf(nodes));
  const options = { cluster, readConfigs: askAll as never, publicKeyOf: () => null };
  await compareNodesWithFolder(reading, options, store, new AbortController().signal);
  const input = {
    cluster: cluster.getState(),
    viewState: store.getState(),
    nodes: ['10.0.1.0', '10.0.1.1'],
    now: readAt,
  };
  expect(driftView.rows(input).map(({ finding, addresses }) => [finding.kind, addresses.length])).toEqual([
    ['old form', 2],
    ['difference', 1],
  ]);
  expect(buildReportText(driftView, input)).toMatchObject({
    text: expect.stringContaining('node-0, node-1: old form of SysctlConfig'),
    exitCode: 1,
  });
});

it('reports a staged conversion to new documents as staged, even if all values match', async () => {
  const sysctls = '{vm.swappiness: "10"}';
  const documents = documentsOf(
    `machine: {type: controlplane}\n---\napiVersion: v1alpha1\nkind: SysctlConfig\nparams: ${sysctls}\n`,
  );
  const old = documentsOf(`machine: {type: controlplane, sysctls: ${sysctls}}`);
  const own = { active: { documents: old, updatedAt: 0 }, disk: { documents, updatedAt: 1 } };
  const askAll = async () => ({
    values: new Map([['10.0.1.0', own]]),
    errors: new Map(),
    endpointFailure: null,
  });
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const cluster = createStore(() => clusterOf(fleet(1)));
  const options = { cluster, readConfigs: askAll as never, publicKeyOf: () => null };
  const reading = { ...forAll, entries: [{ ...getConfigFacts(documents), file: 'worker.yaml', documents }] };
  await compareNodesWithFolder(reading, options, store, new AbortController().signal);
  expect(Object.values(store.getState().nodes).map(getDriftStatus)).toEqual(['staged']);
});
