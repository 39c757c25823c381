import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createPatchAssignmentStore } from '../../source/config/patch-answers.ts';
import {
  formatAssignments,
  formatConfigSnippet,
  type PatchAssignment,
  reassignPatch,
} from '../../source/domain/drift/assignment.ts';
import { type FolderOptions, openConfigFolder } from '../../source/folder/open-folder.ts';
import type { RunningCluster } from '../../source/folder/running-cluster.ts';
import { matchFolderToNodes } from '../../source/state/apply/from-folder.ts';
import { documentsOf } from '../helpers/configurations.ts';
import { answer } from '../helpers/fake-runner.ts';
import { expectedOf } from '../helpers/folders.ts';

let top = '';
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'heap-'));
  mkdirSync(join(top, '.git'));
});
afterEach(() => rmSync(top, { recursive: true }));

const sysctl = (name: string): string => `machine:\n  sysctls:\n    ${name}: "1"\n`;
const whole = expectedOf('plain-patches', 'ryzen');

const cluster: RunningCluster = {
  nodes: [
    { hostname: 'oak', address: '127.0.0.1', role: 'controlplane' },
    { hostname: 'elm.example', address: '127.0.0.2', role: 'worker' },
    { hostname: 'ash', address: '127.0.0.3', role: 'worker' },
  ],
  refreshed: 0,
  readConfig: async () => ({ documents: documentsOf(whole), talos: 'v1.13.3', kubernetes: null }),
  readFromNodes: async () => new Map([['127.0.0.3', documentsOf(sysctl('gpu'))]]),
};

const store = () => createPatchAssignmentStore({ workingDirectory: top, homeDirectory: top, environment: {} }, null);

async function read(files: Record<string, string>, options: Partial<FolderOptions> = {}) {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(top, file)), { recursive: true });
    writeFileSync(join(top, file), text);
  }
  const started: string[] = [];
  const reading = await openConfigFolder({
    ...{ named: null, workingDirectory: top, command: null, isWanted: true, answers: store() },
    trust: { isTrusted: async () => false, add: async () => {} },
    talosctl: { file: 'talosctl', leadingArguments: [], environment: {} },
    isInstalled: () => true,
    async run({ file, arguments: words }) {
      expect(file).toBe('talosctl');
      if (words.includes('secrets')) return answer({ stdout: 'certs: {}\n' });
      started.push(words.flatMap((word) => /^@.*\/(.*)\.yaml$/.exec(word)?.[1] ?? []).join(' '));
      return answer({ stdout: whole });
    },
    ...options,
  }).read(cluster, new AbortController().signal);
  if (reading.kind !== 'read') throw new Error(JSON.stringify(reading));
  const lines = formatAssignments(reading.assignments?.patches ?? []).map((line) => line.replace(': ', ' '));
  return { reading, lines, started };
}

describe('patches with arbitrary file names', () => {
  it('are recognised by their content', async () => {
    const { lines } = await read({
      'talos/a/cni.yml': 'cluster:\n  proxy:\n    disabled: true\n',
      'talos/a/disk.patch': 'apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: data\n',
      'talos/a/tuning.json': '[{"op": "add", "path": "/cluster/proxy", "value": {}}]',
      'talos/a/values.yaml': 'cluster:\n  name: machine\n',
      'talos/a/manifest.yaml': 'apiVersion: v1\nkind: ConfigMap\nmachine: {}\n',
      'talos/a/kustomize.yaml': '- op: add\n  path: /spec/machine\n  value: 1\n',
      'talos/schematic.yaml': 'customization: {}\n',
    });
    expect(lines.map((line) => line.split(' ')[0])).toEqual(['a/cni.yml', 'a/disk.patch', 'a/tuning.json']);
  });

  it.each([
    [
      'talos/Makefile',
      'ALL := $(wildcard p/a*.yaml)\nx:\n\ttalosctl gen config --config-patch-worker @p/w.yaml \\\n\t$(foreach p,$(ALL),--config-patch @$(p))',
      'Makefile:3',
    ],
    [
      '.taskfiles/talos/Taskfile.yaml',
      'cmd: >-\n  talosctl gen config\n  --config-patch-worker=@{{.DIR}}/p/w.yaml\n  --config-patch @{{ .DIR }}/p/a.yaml',
      '../.taskfiles/talos/Taskfile.yaml:2',
    ],
    [
      'talos/make.sh',
      'w="$here/p/w.yaml"\ntalosctl gen config --config-patch "@p/a.yaml" --config-patch-worker "@$w"',
      'make.sh:2',
    ],
    [
      'README.md',
      '    talosctl gen config x --config-patch @talos/p/a.yaml --config-patch-worker @./talos/p/w.yaml',
      '../README.md:1',
    ],
  ])('get their nodes and order from %s', async (file, text, place) => {
    const { lines, reading } = await read({
      'talos/p/w.yaml': sysctl('w'),
      'talos/p/a.yaml': sysctl('a'),
      [file]: text,
    });
    expect(lines).toEqual([`p/a.yaml all nodes (${place})`, `p/w.yaml workers (${place})`]);
    expect(reading.entries.map(({ missing }) => missing)).toEqual([undefined, undefined, undefined]);
  });

  it("are assigned to one machine if a command passes them together with that machine's patch", async () => {
    const { lines } = await read({
      'talos/big.yaml': sysctl('big'),
      'talos/second.yaml': 'machine:\n  network:\n    hostname: elm\n',
      'talos/justfile': 'talosctl apply-config -f worker.yaml -p @second.yaml -p @big.yaml\n',
    });
    expect(lines).toEqual(['second.yaml elm (its host name)', 'big.yaml elm (justfile:1)']);
  });

  it("are assigned by content, by path, by the nodes' current settings, or by a guess", async () => {
    const { lines, reading } = await read({
      'talos/cp7.yaml': sysctl('seventh'),
      'talos/gpu.yaml': sysctl('gpu'),
      'talos/oak-patch.yaml': sysctl('oak'),
      'talos/other.yaml': sysctl('other'),
      'talos/static.yaml': 'machine: {network: {interfaces: [{interface: eth0, addresses: [127.0.0.2/8]}]}}',
      'talos/typed.yaml': 'machine:\n  type: controlplane\n',
      'talos/workers/x.yaml': sysctl('x'),
    });
    expect(lines).toEqual([
      'other.yaml all nodes (a guess)',
      'typed.yaml control planes (its machine.type)',
      'workers/x.yaml workers (its path)',
      'cp7.yaml no node (a guess)',
      'gpu.yaml ash (a guess: they have its settings)',
      'oak-patch.yaml oak (its path)',
      'static.yaml elm (its address)',
    ]);
    expect(reading.entries.every(({ missing }) => missing)).toBe(true);
  });

  it('are not assigned by an address that the node had in another role, or that two of them claim', async () => {
    const card = 'machine: {network: {interfaces: [{interface: eth0, addresses: [127.0.0.2/8]}]}}';
    const former = await read({ 'talos/controlplane.yaml': card });
    expect(former.lines).toEqual(['controlplane.yaml no node (a guess)']);
    const rivals = await read({ 'talos/new.yaml': card, 'talos/old.yaml': card });
    expect(rivals.lines.slice(1)).toEqual(['new.yaml elm (a guess)', 'old.yaml elm (a guess)']);
  });

  it('apply only to their own node when layered on a shared configuration', async () => {
    const { reading } = await read({
      'talos/worker.yaml': 'machine: {type: worker, token: a.b}',
      'talos/nodes/second.yaml': 'machine: {type: worker, network: {hostname: elm}}',
    });
    expect(reading.entries.map(({ addresses, layers }) => [addresses, layers?.length])).toEqual([
      [['127.0.0.2'], 2],
      [['127.0.0.3'], undefined],
    ]);
  });

  it('are applied only once config.json has them all, and in its order', async () => {
    const files = {
      'patches/a.yaml': sysctl('a'),
      'patches/b.yaml': sysctl('b'),
      'patches/c.yaml': sysctl('c'),
    };
    expect(matchFolderToNodes((await read(files)).reading, []).kind).toBe('unconfirmed');
    await store().keep(top, { 'patches/b.yaml': ['ash'], 'patches/a.yaml': 'all', 'patches/c.yaml': [] });
    const { reading, started } = await read({});
    expect(matchFolderToNodes(reading, []).kind).toBe('matched');
    expect(started.toSorted()).toEqual(['a', 'a', 'b a']);
    const added = await read({ 'patches/d.yaml': sysctl('d') });
    expect(matchFolderToNodes(added.reading, []).kind).toBe('unconfirmed');
  });
});

describe("the user's patch assignment", () => {
  const patches: PatchAssignment[] = [{ file: 'p/gpu.yaml', nodes: 'all', by: { kind: 'nothing' } }];

  it.each([
    ['p/gpu.yaml worker', [{ nodes: 'worker' }]],
    ['gpu.yaml Oak, ash', [{ nodes: ['oak', 'ash'] }]],
    ['gpu.yaml none', [{ nodes: [] }]],
    ['gpu.yaml fir', { problem: 'unknown node: the cluster has oak, ash' }],
    ['gpu.yaml', { problem: 'type yes, or e.g.: p/gpu.yaml worker' }],
  ])('handles the input %s', (typed, result) => {
    expect(reassignPatch(patches, typed, ['oak', 'ash'])).toMatchObject(result);
  });

  it('is read from and saved to ./config.json only if that file is trusted', async () => {
    const configPatches = { '.': { 'a.yaml': 'all' } };
    writeFileSync(join(top, 'config.json'), JSON.stringify({ $schema: './config.schema.json', configPatches }));
    expect(await store().read(top)).toEqual({});
    await expect(store().keep(top, {})).rejects.toThrow('not trusted');
  });

  it('is saved alongside the other settings, and matches the printed config snippet', async () => {
    const file = await store().keep(top, {});
    writeFileSync(file, '{"mouse": true}');
    await store().keep(top, { 'p/gpu.yaml': 'all' });
    const lines = formatConfigSnippet(top, patches).join('');
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(JSON.parse(`{"mouse": true, ${lines}}`));
  });
});
