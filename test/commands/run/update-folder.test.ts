import { readFileSync, rmSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { offerToUpdateVersions } from '../../../source/commands/run/update-folder.ts';
import type { Question } from '../../../source/commands/shared/question.ts';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { DriftState } from '../../../source/domain/drift/drift-state.ts';
import { createDriftSource } from '../../../source/program/drift/drift-source.ts';
import { copyOf, expectedOf, openCompared } from '../../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
const open = (name: string) => {
  copy = copyOf(name);
  return copy;
};
afterEach(() => copy?.remove());

const untrusted = { trust: { isTrusted: async () => false, add: async () => {} } };

/** As a node is after an upgrade of Kubernetes: that leaves the image of kube-proxy alone. */
const upgraded = (text: string): string => text.replaceAll(/(?<!kube-proxy:)v1\.36\.1/g, 'v1.36.2');

/** Answers the question, if there is one, and returns what was said, with the texts of the question. */
async function offer(top: string, onNode: (node: string) => string, answer = 0, problem?: string) {
  const { compare, folder } = openCompared(top, onNode, untrusted);
  const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
  const reads: Promise<void>[] = [];
  function read(): Promise<void> {
    const reading = compare().then(({ state }) => store.setState(state));
    reads.push(reading);
    return reading;
  }
  const source = createDriftSource(
    { store, read, getComparedVersions: () => ({}) } as never,
    async () => folder,
    formatUnboundStep,
  );
  const said: string[] = [];
  const dialogue = {
    print: async (lines: readonly string[]) => void said.push(...lines),
    ask: async ({ text }: Question) => {
      said.push(...text);
      return { kind: 'option', index: answer } as const;
    },
  };
  const write = problem === undefined ? source.versions.write : async () => ({ isWritten: false, message: problem });
  await offerToUpdateVersions(dialogue, { ...source, versions: { ...source.versions, write }, read });
  // A write starts a read that nobody waits for. It must end before the folder is removed.
  await Promise.all(reads);
  return said.map((line) => line.replaceAll(top, 'FOLDER'));
}

const machines = ['ryzen', 'intel', 'm1mac'] as const;

describe('updating the folder after a Kubernetes upgrade', () => {
  it.each([
    ['talhelper', ['talenv.yaml:4: kubernetesVersion: v1.36.1 → kubernetesVersion: v1.36.2']],
    ['topf', ['topf.yaml:4: kubernetesVersion: 1.36.1 → kubernetesVersion: 1.36.2']],
    ['talm', ['Chart.yaml:13: kubernetesVersion: 1.36.1 → kubernetesVersion: 1.36.2']],
    ['talstomize', ['talstomize.yaml:5: kubernetesVersion: v1.36.1 → kubernetesVersion: v1.36.2']],
    ['just-jinja', ['.env:2: KUBERNETES_VERSION=v1.36.1 → KUBERNETES_VERSION=v1.36.2']],
  ])('changes the single version line of a %s folder', async (name, lines) => {
    const { top } = open(name);
    const node = (machine: string) => upgraded(expectedOf(name === 'topf' ? 'plain-patches' : name, machine));
    expect(await offer(top, node)).toEqual([
      'FOLDER has the versions from before the upgrade. These lines get the new ones:',
      ...lines,
      `written: ${lines[0]?.split(':')[0]}`,
    ]);
    expect(await offer(top, node)).toEqual([]);
  });

  it('changes only the four images of each machine in full configurations', async () => {
    const { top, text } = open('whole-configurations');
    const before = Object.fromEntries(machines.map((machine) => [machine, text(`${machine}.yaml`)]));
    const node = (machine: string) => upgraded(before[machine] ?? '');
    expect(await offer(top, node, 1)).toHaveLength(13);
    expect(text('ryzen.yaml')).toBe(before.ryzen);
    expect((await offer(top, node)).at(-1)).toBe('written: intel.yaml, m1mac.yaml, ryzen.yaml');
    for (const machine of machines) expect(text(`${machine}.yaml`)).toBe(node(machine));
  });

  it('changes the images in Talos 1.14 documents', async () => {
    const { top, put, text } = open('whole-configurations');
    for (const machine of machines) rmSync(`${top}/${machine}.yaml`);
    const sample = readFileSync('test/fixtures/configurations/v1.14.0-rc.1/controlplane.yaml', 'utf8');
    put('controlplane.yaml', sample);
    const node = sample.replaceAll(/(?<!kube-proxy:)v1\.37\.0-rc\.0/g, 'v1.37.2');
    expect(node).not.toBe(sample);
    expect((await offer(top, () => node)).at(-1)).toBe('written: controlplane.yaml');
    expect(text('controlplane.yaml')).toBe(node);
  });

  it('warns that other tools would revert images that the folder does not set', async () => {
    const { top, put, text } = open('whole-configurations');
    const whole = text('ryzen.yaml');
    put('ryzen.yaml', whole.replace(/^ *image: registry.k8s.io\/kube-scheduler.*\n/m, ''));
    const node = (machine: string) => (machine === 'ryzen' ? whole : text(`${machine}.yaml`));
    expect(await offer(top, node)).toEqual([
      expect.stringMatching(/^FOLDER does not set the images of kube-scheduler\. /),
      expect.stringMatching(/^To add them, press c /),
    ]);
  });

  it('lists the lines that remain if writing fails', async () => {
    const { top } = open('talhelper');
    const node = (machine: string) => upgraded(expectedOf('talhelper', machine));
    expect((await offer(top, node, 0, 'not written: permission denied')).slice(-4)).toEqual([
      'not written: permission denied',
      'FOLDER still names other versions than the nodes run:',
      'talenv.yaml:4: Kubernetes 1.36.1 → 1.36.2',
      'To choose among them, press c in the live view, then v.',
    ]);
  });

  it('does not report the folder as up to date if a node could not be read', async () => {
    const { top } = open('talhelper');
    const { compare, folder } = openCompared(top, (machine) => expectedOf('talhelper', machine), untrusted);
    const { state } = await compare();
    const nodes = { ...state.nodes, '10.0.0.9': { kind: 'unread', reason: 'not responding' } as const };
    const store = createStore<DriftState>(() => ({ ...state, nodes }));
    const read = async () => {};
    const said: string[] = [];
    const dialogue = {
      print: async (lines: readonly string[]) => void said.push(...lines),
      ask: () => Promise.reject(new Error('nothing to ask')),
    };
    await offerToUpdateVersions(dialogue, {
      ...createDriftSource({ store, read } as never, async () => folder, formatUnboundStep),
      read,
    });
    expect(said).toEqual([`${top} could not be compared with 1 node: not responding`]);
  });

  it('lists but does not change lines signed by SOPS or shared with nodes not yet upgraded', async () => {
    const { top, put, text } = open('whole-configurations');
    const whole = Object.fromEntries(machines.map((machine) => [machine, text(`${machine}.yaml`)]));
    put('intel.yaml', `${whole.intel}\nsops:\n  mac: x\n`);
    const said = await offer(top, (machine) => upgraded(whole[machine] ?? ''));
    expect(said.slice(-5)).toEqual([
      'FOLDER still names other versions than the nodes run:',
      ...['12', '60', '86', '90'].map((line) => `intel.yaml:${line}: 1.36.1 → 1.36.2. Change it by hand.`),
    ]);
    copy?.remove();
    const shared = open('talhelper');
    const first = (machine: string) =>
      machine === 'ryzen' ? upgraded(expectedOf('talhelper', machine)) : expectedOf('talhelper', machine);
    expect(await offer(shared.top, first)).toEqual([
      'FOLDER still names other versions than the nodes run:',
      'talenv.yaml:4: Kubernetes 1.36.1 → 1.36.2. The nodes do not all run the same. Upgrade the others first.',
      'To choose among them, press c in the live view, then v.',
    ]);
  });
});

describe('after the versions of the nodes have changed', () => {
  async function compareUpgraded() {
    const { top } = open('talhelper');
    let opened = openCompared(top, (node) => upgraded(expectedOf('talhelper', node)), untrusted);
    const store = createStore<DriftState>(() => ({ folder: { kind: 'reading' }, nodes: {} }));
    let versions: object | null = null;
    async function read(): Promise<void> {
      store.setState((await opened.compare()).state);
      versions = {};
    }
    await read();
    const source = createDriftSource(
      { store, read, getComparedVersions: () => versions } as never,
      async () => opened.folder,
      formatUnboundStep,
    );
    function goBack(): void {
      opened = openCompared(top, (node) => expectedOf('talhelper', node), untrusted);
      versions = null;
    }
    return { source, goBack, readFile: () => readFileSync(`${top}/talenv.yaml`, 'utf8') };
  }

  it('compares again before it proposes an edit', async () => {
    const { source, goBack } = await compareUpgraded();
    goBack();
    expect(await source.versions.propose()).not.toBeNull();
    expect(source.getState().versionChoice).toBeUndefined();
  });

  it('does not write an edit that was proposed before', async () => {
    const { source, goBack, readFile } = await compareUpgraded();
    const before = readFile();
    expect(await source.versions.propose()).toBeNull();
    goBack();
    expect(await source.versions.write()).toMatchObject({ isWritten: false });
    expect(readFile()).toBe(before);
  });
});
