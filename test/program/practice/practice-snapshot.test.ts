import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openPracticeClusters } from '../../../source/program/practice/practice.ts';
import { readSnapshotCluster } from '../../../source/program/practice/practice-snapshot.ts';
import { createAgedScenario, createMirroredScenario } from '../../../source/simulator/practice/practice.ts';
import { AppError } from '../../../source/text/errors.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const schematic = 'b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176';

/** As `--json` prints it, with more than is needed. */
const ofNode = (name: string, changes: object = {}) => ({
  address: `10.20.0.${name.length}`,
  hostname: name,
  role: 'controlplane',
  health: 'healthy',
  talosVersion: 'v1.12.4',
  kubernetesVersion: 'v1.34.2',
  architecture: 'amd64',
  schematic,
  extensions: [{ name: 'i915', version: '20251125' }],
  etcd: { memberId: `${name.length}`.padStart(16, 'a'), leader: true, learner: false, alarms: [] },
  memory: { usedBytes: 1, totalBytes: 8_589_934_592 },
  ...changes,
});

const worker = ofNode('threeee', { role: 'worker', schematic: null, extensions: null, etcd: null });
const nodes = [ofNode('o'), ofNode('tw'), worker];
const snapshot = (changes: object = {}) => ({
  schema: 1,
  cluster: { name: 'mine', context: 'admin@mine', endpoints: ['vip.example.com'] },
  nodes,
  errors: [],
  ...changes,
});

function put(content: unknown): string {
  const folder = mkdtempSync(join(tmpdir(), 'talos-tui-snapshot-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, 'mine.json');
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  return file;
}

async function refusalOf(content: unknown): Promise<string> {
  const file = put(content);
  const error = await readSnapshotCluster(file).catch((thrown: unknown) => thrown);
  if (!(error instanceof AppError)) throw error;
  expect(error.kind).toBe('configuration');
  return error.message.replaceAll(file, 'FILE');
}

describe('a practice cluster built from a snapshot', () => {
  it('copies addresses, names, roles, versions, images and members, with control planes as endpoints', async () => {
    const scenario = createMirroredScenario(await readSnapshotCluster(put(snapshot())), start);
    expect(scenario).toMatchObject({
      clusterName: 'mine',
      endpoints: ['10.20.0.1', '10.20.0.2'],
      clusterEndpoint: 'https://10.20.0.1:6443',
      talosctlVersion: '1.13.3',
      nodes: [
        { address: '10.20.0.1', hostname: 'o', etcdMemberId: 'aaaaaaaaaaaaaaa1', memoryMegabytes: 8192 },
        { address: '10.20.0.2', hostname: 'tw', role: 'controlplane', schematic },
        { address: '10.20.0.7', hostname: 'threeee', role: 'worker', schematic: null, etcdMemberId: null },
      ],
    });
    const reported = await simulate('version -n 10.20.0.2', { scenario });
    expect(reported.stdout).toMatch(/NODE: +10\.20\.0\.2\n\tTag: +v1\.12\.4/);
    const extensions = await simulate('get extensions -n 10.20.0.2', { scenario });
    expect(extensions.stdout).toContain('i915');
    expect(extensions.stdout).toContain(schematic);
  });

  it.each([
    ['v1.5.0', '1.6.4'],
    ['v1.7.7', '1.6.4'],
    ['v1.8.0', '1.9.5'],
    ['v1.10.2', '1.9.5'],
    ['v1.11.0', '1.13.3'],
    ['v1.14.0-rc.1', '1.13.3'],
  ])('pairs Talos %s with talosctl %s', async (talosVersion, expected) => {
    const newest = ofNode('tw', { talosVersion: 'v1.13.1' });
    const file = put(snapshot({ nodes: [ofNode('o', { talosVersion }), newest] }));
    expect(createMirroredScenario(await readSnapshotCluster(file), start).talosctlVersion).toBe(expected);
  });

  it('accepts 1000 nodes with long problem texts', async () => {
    const many = Array.from({ length: 1000 }, (_, index) =>
      ofNode(`n${index}`, {
        address: `10.20.${index >> 8}.${index & 255}`,
        etcd: null,
        problems: ['x'.repeat(2000)],
      }),
    );
    expect((await readSnapshotCluster(put(snapshot({ nodes: many })))).nodes).toHaveLength(1000);
  });

  it('generates ids that are deterministic and unique to the cluster', async () => {
    const own = await readSnapshotCluster(put(snapshot({ nodes: nodes.map((one) => ({ ...one, etcd: null })) })));
    const scenario = createMirroredScenario(own, start);
    expect(createMirroredScenario(own, start)).toEqual(scenario);
    expect(createMirroredScenario({ ...own, name: 'other' }, start).clusterId).not.toBe(scenario.clusterId);
    expect(scenario.clusterId).toMatch(/^[0-9a-f]{32}$/);
    const members = scenario.nodes.map(({ etcdMemberId }) => etcdMemberId);
    expect(members).toEqual([expect.stringMatching(/^[0-9a-f]{16}$/), expect.stringMatching(/^[0-9a-f]{16}$/), null]);
    expect(members[0]).not.toBe(members[1]);
  });

  it('opens like any other practice cluster, with its own state folder', async () => {
    const world = await openPracticeClusters({ snapshot: put(snapshot()) }, ['cordoned:tw']);
    onTestFinished(world.remove);
    const { practice, stateFolder } = world.get(world.first);
    expect(practice.activeFaults()).toEqual([{ name: 'cordoned', node: '10.20.0.2' }]);
    expect(stateFolder).toBe(join(practice.directory, 'state'));
  });

  it('gives an old node without a schematic the install defaults of the aged scenario', async () => {
    const old = createAgedScenario(start).nodes[2];
    const reported = ofNode('o', { talosVersion: 'v1.6.4', schematic: null, extensions: [] });
    const [node] = createMirroredScenario(await readSnapshotCluster(put(snapshot({ nodes: [reported] }))), start).nodes;
    const { bootedWithUki, bootVolumeBytes } = old?.installation ?? {};
    expect(node?.installation).toMatchObject({ bootedWithUki, bootVolumeBytes });
    expect(node?.installation.installImage).toBe('ghcr.io/siderolabs/installer:v1.6.4');
  });
});

describe('an unusable snapshot', () => {
  it('is rejected with each error and its location', async () => {
    const wrong = [
      ofNode('o', { role: null, talosVersion: null }),
      ofNode('tw', { address: '-n', hostname: '\u001b[31mx', schematic: 'latest' }),
    ];
    expect(await refusalOf(snapshot({ nodes: wrong }))).toMatchInlineSnapshot(`
      "The snapshot FILE cannot be used for practice:
      nodes[0].role: found null, must be "controlplane" or "worker"
      nodes[0].talosVersion: found null, must be a version, e.g. "v1.13.1"
      nodes[1].address: found "-n", must be an address or a host name (letters, digits and . : - _ % / [ ], not starting with -)
      nodes[1].hostname: found "\\u001b[31mx", must be a host name (letters, digits, . and -)
      nodes[1].schematic: found "latest", must be a schematic, 64 hexadecimal digits"
    `);
    expect(await refusalOf(snapshot({ schema: 2, cluster: { name: '--x' }, nodes: {} }))).toMatchInlineSnapshot(`
      "The snapshot FILE cannot be used for practice:
      schema: found 2, must be 1
      cluster.name: found "--x", must be a valid context name (not starting with -, no control characters)
      cluster.context: missing, must be a valid context name (not starting with -, no control characters)
      nodes: found {}, must be a list of nodes"
    `);
    expect(await refusalOf(snapshot({ nodes: [] }))).toContain('a list of at least one node');
    expect(await refusalOf('[')).toContain('it is not valid JSON');
    expect(await refusalOf('null')).toContain('must be a snapshot object');
  });

  it('has its first ten errors listed and the rest counted', async () => {
    const many = Array.from({ length: 12 }, () => ofNode('o', { role: 'x' }));
    expect(await refusalOf(snapshot({ nodes: many }))).toMatch(/\nand 2 more$/);
  });

  it('is rejected for duplicate nodes or no control plane', async () => {
    expect(await refusalOf(snapshot({ nodes: [ofNode('o'), ofNode('o')] }))).toMatchInlineSnapshot(`
      "The snapshot FILE cannot be used for practice:
      two nodes have the name or address "10.20.0.1"
      two nodes have the name or address "o"
      two nodes have the etcd member id "aaaaaaaaaaaaaaa1""
    `);
    const crossed = [ofNode('o'), ofNode('tw', { hostname: '10.20.0.1' })];
    expect(await refusalOf(snapshot({ nodes: crossed }))).toContain('name or address "10.20.0.1"');
    expect(await refusalOf(snapshot({ nodes: [worker] }))).toContain('no node is a control plane');
  });

  it('is rejected if the path is missing or not a regular file', async () => {
    await expect(readSnapshotCluster('/none/mine.json')).rejects.toThrow('does not exist');
    await expect(readSnapshotCluster(tmpdir())).rejects.toThrow('not a regular file');
  });
});
