import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { allCommands } from '../../../source/commands/all.ts';
import { isPullAction } from '../../../source/simulator/cluster/actions.ts';
import { createPoolsScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createActionReader } from '../../../source/simulator/practice/practice-folder.ts';
import { pass } from '../../helpers/computer.ts';
import { type Lab, openLabWithKubernetes } from '../../helpers/lab.ts';
import type { Terminal } from '../../helpers/pty.ts';

// The law: no node outside the selection is asked about or changed. The user here agrees to everything.

const size = { columns: 200, rows: 50 };
const scenario = () => ({ ...createPoolsScenario(Date.now()), pace: 0.1 });
const addressesByName = new Map(scenario().nodes.map(({ hostname, address }) => [hostname, address]));
const gpu = ['worker-007', 'worker-009'];

async function openCluster(faults: readonly string[] = []): Promise<Lab> {
  const lab = await openLabWithKubernetes({ scenario: scenario(), faults });
  const folder = join(lab.sandbox.workingDirectory, 'talos');
  mkdirSync(folder);
  writeFileSync(join(folder, 'pages.yaml'), 'machine:\n  sysctls:\n    vm.nr_hugepages: "1024"\n');
  lab.sandbox.configure({
    talosconfig: lab.practice.talosconfigPath,
    talosctl: { path: lab.talosctl.path },
    configDirectory: folder,
    configPatches: { [folder]: { 'pages.yaml': 'all' } },
    upgrade: { steadyTime: 0, podWatchTime: 0 },
  });
  return lab;
}

/** A drain's pods move to other nodes, which pull their images first. */
function listChangedNodes({ practice }: Lab, since: number): readonly string[] {
  const changes = createActionReader(practice.directory)().slice(since);
  const addresses = changes.flatMap((change) => (isPullAction(change) ? [] : (change.node ?? [])));
  return [...addressesByName]
    .filter(([name, address]) => addresses.some((one) => [name, address].includes(one)))
    .map(([name]) => name);
}

const questionPattern = /Type (?:(y|(?:worker|control)-\d+) to (?!override)|"(start|send|continue)").*/g;

/** @returns the nodes that the questions name */
async function agreeToEverything(terminal: Terminal): Promise<readonly string[]> {
  const asked = new Set<string>();
  let lastScreen = '';
  for (let quietTurns = 0; quietTurns < 12 && !terminal.hasEnded(); quietTurns += 1) {
    await pass(10_000);
    // A shell still shows the questions that have been answered.
    const lines = terminal.isAlternateScreen() ? terminal.screen() : terminal.text().split('\n').slice(-4);
    const question = [...lines.join('\n').matchAll(questionPattern)].at(-1);
    if (terminal.text() !== lastScreen && question) quietTurns = 0;
    lastScreen = terminal.text();
    if (!question) continue;
    for (const name of question[0].match(/(?:worker|control)-\d+/g) ?? []) asked.add(name);
    terminal.write(question[1] ?? question[2] ?? '');
    await pass(1000);
    terminal.write('\r');
  }
  return [...asked];
}

async function expectKeptTo(selected: readonly string[], lab: Lab, terminal: Terminal, mustChange: boolean) {
  const since = createActionReader(lab.practice.directory)().length;
  const asked = await agreeToEverything(terminal);
  const changed = listChangedNodes(lab, since);
  expect([...asked, ...changed].filter((name) => !selected.includes(name))).toEqual([]);
  expect(changed.length > 0, terminal.text()).toBe(mustChange);
}

interface Row {
  readonly line: string;
  readonly faults?: readonly string[];
  /** It refuses a selection of more nodes. */
  readonly maxNodes?: number;
}

const dead = gpu.map((name) => `node-down:${name}`);
const cordoned = ['worker-001', ...gpu].map((name) => `cordoned:${name}`);
const rows: readonly Row[] = [
  { line: 'apply' },
  { line: 'upgrade --plain --to v1.13.9' },
  { line: 'upgrade-k8s --to 1.34.2', maxNodes: 0 },
  { line: 'extensions add iscsi-tools' },
  { line: 'reboot', maxNodes: 1 },
  { line: 'restart kubelet', maxNodes: 1 },
  { line: 'cordon', maxNodes: 1 },
  { line: 'drain', maxNodes: 1 },
  { line: 'uncordon', maxNodes: 1, faults: cordoned },
  { line: 'fix out-of-service', maxNodes: 1, faults: dead },
  { line: 'replace', maxNodes: 1, faults: dead },
];

describe('a command', () => {
  it('that changes nodes has a row here', () => {
    const changing = allCommands.filter(({ checksAllNodes }) => checksAllNodes).map(({ name }) => name);
    expect(rows.map(({ line }) => line.split(' ')[0]).sort()).toEqual(changing.sort());
  });

  describe.each(rows)('$line', ({ line, faults, maxNodes = Infinity }) => {
    it.each([
      { selection: '-l pool=gpu', selected: gpu },
      { selection: '-n worker-009', selected: ['worker-009'] },
    ])('keeps to $selection', async ({ selection, selected }) => {
      const lab = await openCluster(faults);
      await pass(120_000);
      const terminal = lab.view({ ...size, args: `${line} ${selection}`.split(' ') });
      await expectKeptTo(selected, lab, terminal, selected.length <= maxNodes);
    });
  });
});

async function press(terminal: Terminal, keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    terminal.write(key);
    await pass(10_000);
  }
}

describe('a key', () => {
  it.each([
    ...['o', 'O', 'AR', 'RR', 'XR', 'WR', 'u\rR'].map((keys) => ({ keys, faults: [] })),
    { keys: 'U', faults: cordoned },
    { keys: 'D', faults: dead },
    { keys: 'P', faults: dead },
  ])('$keys keeps to the marked node, and not to the cursor', async ({ keys, faults }) => {
    const lab = await openCluster(faults);
    await pass(120_000);
    const terminal = lab.view(size);
    await terminal.waitFor(/worker-009 .*gpu /);
    await pass(30_000);
    await press(terminal, ['/worker-009\r', ' ', '/', '\x15', '\r', 'g']);
    expect(terminal.text()).toMatch(/1 marked.*▸ +(?:control-\d|worker-007) /s);
    await press(terminal, [...keys]);
    await expectKeptTo(['worker-009'], lab, terminal, true);
  });
});
