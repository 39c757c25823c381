import { expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { type ConfigPreparerOptions, createConfigPreparer } from '../../../source/state/apply/new-configurations.ts';
import { createSurveyStore } from '../../../source/state/preflight/survey-store.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { failingContact, makeNode } from '../../helpers/nodes.ts';
import { releases } from '../../helpers/releases.ts';

const own = 'machine: {type: worker, sysctls: {a: "1"}}\n';
const task = { kind: 'apply', source: 'edit', trial: 60, kubernetes: false } as const;
const answering = '10.0.0.1';
const silent = '10.0.0.2';
const slow = '10.0.0.3';

function open(options: Partial<ConfigPreparerOptions> = {}, source: 'edit' | 'folder' = 'edit') {
  const nodes = [
    makeNode(answering, { hostname: 'one' }),
    makeNode(silent, { hostname: 'two' }, { contact: failingContact(3) }),
    makeNode(slow, { hostname: 'three' }, { contact: failingContact(1) }),
  ];
  const asked: (readonly string[])[] = [];
  const askAll = async (addresses: readonly string[]) => {
    asked.push(addresses);
    const there = { text: own, documents: documentsOf(own), updatedAt: 0 };
    const values = new Map(addresses.map((one) => [one, { active: there, disk: there }]));
    return { values, errors: new Map(), endpointFailure: null };
  };
  const refuse = () => Promise.reject(new Error('only the channel asks'));
  const surveyStore = createSurveyStore([{ path: 'talosctl', minor: null }]);
  const configurations = createConfigPreparer(
    {
      cluster: createStore(() => clusterOf(nodes)),
      surveyStore,
      client: { readConfigurations: refuse, read: refuse },
      channel: { readFromNodes: askAll as never },
      publicKeyOf: () => null,
      readFolder: async () => ({ kind: 'none' }),
      checkText: async () => null,
      editedText: async () => ({ text: own.replace('"1"', '"2"'), notes: [] }),
      releases,
      ...options,
    },
    formatUnboundStep,
  );
  const { signal } = new AbortController();
  return {
    asked,
    async make(...addresses: readonly string[]) {
      await configurations.make({ ...task, source }, addresses, signal);
      return surveyStore.getState().changes;
    },
  };
}

it('skips an unresponsive node so that it delays no others, but tries it if it is the only one', async () => {
  const { make, asked } = open();
  expect(await make(answering, silent)).toMatchObject({
    [answering]: { kind: 'ready' },
    [silent]: { kind: 'blocked', isUnread: true },
  });
  expect(await make(silent)).toMatchObject({ [silent]: { kind: 'ready' } });
  expect(asked).toEqual([[answering], [silent]]);
});

it('still reads a node that missed one response, or came back while the folder was read', async () => {
  const { make, asked } = open();
  expect(await make(answering, slow)).toMatchObject({ [slow]: { kind: 'ready' } });
  expect(asked).toEqual([[answering, slow]]);
  const away = makeNode(silent, { hostname: 'two' }, { contact: failingContact(3) });
  const cluster = createStore(() => clusterOf([makeNode(answering), away]));
  const readFolder = async () => {
    cluster.setState(clusterOf([makeNode(answering), makeNode(silent)]));
    return { kind: 'none' } as const;
  };
  const later = open({ cluster, readFolder }, 'folder');
  await later.make(answering, silent);
  expect(later.asked).toEqual([[answering, silent]]);
});

it('blocks the plan if talosctl validate rejects the configuration', async () => {
  const refused = 'kubelet config is already set in v1alpha1 config (.machine.kubelet)';
  expect(await open({ checkText: async () => ({ problem: refused }) }).make(answering)).toEqual({
    [answering]: {
      kind: 'blocked',
      reason: `Talos would refuse it: ${refused}`,
      remedy: expect.stringContaining('talos-tui convert'),
    },
  });
});

it('blocks an edit that changes the Kubernetes minor version, and suggests upgrade-k8s', async () => {
  const text = own.replace('sysctls', 'kubelet: {image: "ghcr.io/siderolabs/kubelet:v1.99.0"}, sysctls');
  const { make } = open({ editedText: async () => ({ text, notes: [] }) });
  expect(await make(answering)).toMatchObject({
    [answering]: { kind: 'blocked', remedy: expect.stringContaining('upgrade-k8s') },
  });
});

it.each([
  [
    'v1.15.0',
    ['_default'],
    [expect.stringContaining('deletes the registry mirrors that it did not write (_default)')],
    2,
  ],
  ['v1.15.0', [], [], 2],
  ['v1.14.9', ['_default'], [], 1],
])(
  'on Talos %s with the registry hosts %j, warns only if a change deletes some',
  async (talosVersion, names, notes, calls) => {
    const node = makeNode(answering, { version: { talosVersion, platform: 'metal' } as never });
    const config = { text: own, documents: documentsOf(own), updatedAt: 0 };
    const answers = [
      { active: config, disk: config },
      { isFolder: true, entries: names.map((name) => ({ name })) },
    ];
    const readFromNodes = vi.fn(async () => ({ values: new Map([[answering, answers.shift()]]), errors: new Map() }));
    const { make } = open({ cluster: createStore(() => clusterOf([node])), channel: { readFromNodes } as never });
    expect(await make(answering)).toMatchObject({ [answering]: { change: { notes } } });
    expect(readFromNodes).toHaveBeenCalledTimes(calls);
  },
);
