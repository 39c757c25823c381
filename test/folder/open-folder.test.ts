import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import type { NodesByPatch } from '../../source/domain/drift/assignment.ts';
import { type FolderOptions, openConfigFolder } from '../../source/folder/open-folder.ts';
import type { NodeConfigReport, RunningCluster, RunningNode } from '../../source/folder/running-cluster.ts';
import { buildConfigFromFolder, matchFolderToNodes } from '../../source/state/apply/from-folder.ts';
import type { ProgramRunner } from '../../source/talosctl/child-process.ts';
import { documentsOf } from '../helpers/configurations.ts';
import { answer } from '../helpers/fake-runner.ts';
import { makeNode } from '../helpers/nodes.ts';

const { signal } = new AbortController();
const folders = 'test/fixtures/folders';
const plain = `${folders}/plain-patches`;

let top = '';
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'folder-'));
});
afterEach(() => rmSync(top, { recursive: true }));

const put = (file: string, text: string | Uint8Array): void => {
  mkdirSync(join(top, file, '..'), { recursive: true });
  writeFileSync(join(top, file), text);
};

const nodeOf = (hostname: string, at: number, role: RunningNode['role'] = 'controlplane'): RunningNode => ({
  hostname,
  role,
  address: `127.0.0.${at}`,
});
const nodes = [nodeOf('ryzen', 21), nodeOf('intel', 22), nodeOf('m1mac', 23)];

const rendered = (name: string): string => readFileSync(`${plain}/expected/${name}.yaml`, 'utf8');

const clusterOf = (some: readonly RunningNode[], own?: NodeConfigReport): RunningCluster => ({
  nodes: some,
  refreshed: 0,
  readConfig: async () => own ?? { documents: documentsOf(rendered('ryzen')), talos: 'v1.13.3', kubernetes: null },
});

/** Answers each start of a program, and notes it: as it is typed, with the folder left out. */
function programs(answerOf: (line: string) => Partial<Awaited<ReturnType<ProgramRunner>>>) {
  const started: string[] = [];
  const run: ProgramRunner = async (program) => {
    const line = [program.file, ...program.arguments].join(' ').replaceAll(`${top}/`, '');
    started.push(line);
    expect(program.folder).toBe(top);
    return answer(answerOf(line));
  };
  return { run, started };
}

const open = (options: Partial<FolderOptions> = {}) =>
  openConfigFolder({
    named: top,
    workingDirectory: top,
    command: null,
    trust: { isTrusted: async () => true, add: async () => {} },
    talosctl: { file: 'talosctl', leadingArguments: [], environment: {} },
    run: programs((line) => {
      throw new Error(`unexpected: ${line}`);
    }).run,
    isInstalled: () => true,
    isWanted: true,
    ...options,
  });

async function readWith(folder: ReturnType<typeof open>, cluster = clusterOf(nodes)) {
  const reading = await folder.read(cluster, signal);
  if (reading.kind !== 'read') return reading;
  const { entries, ...rest } = reading;
  return {
    ...rest,
    entries: entries.map(
      ({ file, hostname, role, addresses, problem }) =>
        `${file}: ${problem ?? [role, hostname ?? addresses.join()].join(' ')}`,
    ),
  };
}

describe('a folder of complete configurations', () => {
  it('is read recursively, without counting patches or other files as configurations', async () => {
    cpSync(`${folders}/whole-configurations`, join(top, 'machines'), { recursive: true });
    cpSync(`${plain}/patches`, join(top, 'patches'), { recursive: true });
    put('worker.yml', '\ufeffmachine:\r\n  type: worker\r\n  token: a.b\r\n');
    put('old-mac.yaml', '# from\rmachine:\r  type: worker\r  token: a.b\r');
    put('chart/templates/x.yaml', '{{ if }} }}');
    expect(await readWith(open())).toEqual({
      kind: 'read',
      path: top,
      entries: [
        'old-mac.yaml: worker ',
        'worker.yml: worker ',
        'machines/intel.yaml: controlplane intel',
        'machines/m1mac.yaml: controlplane m1mac',
        'machines/ryzen.yaml: controlplane ryzen',
      ],
      fileErrors: [],
      given: [],
    });
  });

  it.each(['talos', 'infrastructure/talos', 'kubernetes/main/talos', '.'])(
    'is found in %s, from any folder of the repository',
    async (name) => {
      mkdirSync(join(top, '.git'));
      put(`${name}/controlplane.yaml`, 'machine: {type: controlplane, token: a.b}\n');
      mkdirSync(join(top, 'apps/media'), { recursive: true });
      expect(await readWith(open({ named: null, workingDirectory: join(top, 'apps/media') }))).toMatchObject({
        path: join(top, name),
        entries: ['controlplane.yaml: controlplane '],
      });
    },
  );

  it.each([
    ['the root if talos/ has only patches', 'machine: {sysctls: {a: "1"}}\n', '.'],
    ['talos/ if that has a complete configuration', 'machine: {type: controlplane, token: a.b}\n', 'talos'],
  ])('with talconfig.yaml in the root is %s', async (_, text, name) => {
    mkdirSync(join(top, '.git'));
    put('talconfig.yaml', 'clusterName: homelab\nnodes:\n  - {hostname: ryzen, ipAddress: 192.168.1.101}\n');
    put('talos/controlplane.yaml', text);
    expect(await readWith(open({ named: null, workingDirectory: top }))).toMatchObject({ path: join(top, name) });
  });

  it('is not looked for outside of the repository', async () => {
    put('controlplane.yaml', 'machine: {type: controlplane, token: a.b}\n');
    mkdirSync(join(top, 'repository/.git'), { recursive: true });
    expect(await readWith(open({ named: null, workingDirectory: join(top, 'repository') }))).toEqual({
      kind: 'none',
    });
  });

  it('names the file and the line of what it cannot read', async () => {
    put('ryzen.yaml', 'machine:\n  type: controlplane\n\tnetwork: {}\n');
    put('worker.yaml', 'machine:\n  type: worker\n  token: "canary\n');
    put('utf16.yaml', new Uint8Array([0xff, 0xfe, ...Buffer.from('machine: {type: worker, token: a.b}', 'utf16le')]));
    put('latin.yaml', Buffer.from('machine:\n  type: worker # für', 'latin1'));
    const reading = await readWith(open());
    expect(reading).toMatchObject({
      fileErrors: [
        { file: 'latin.yaml', line: null, reason: 'line 2 is not valid UTF-8' },
        { file: 'ryzen.yaml', line: 3, reason: 'a tab is used where YAML needs spaces' },
        { file: 'worker.yaml', line: 4, reason: 'a quote or a bracket is not closed' },
      ],
    });
    expect(JSON.stringify(reading)).not.toContain('canary');
    expect(reading).toMatchObject({ entries: expect.arrayContaining(['utf16.yaml: worker ']) });
  });

  it('reads each file once despite symlinks, and does not follow links to outside folders', async () => {
    put('a/ryzen.yaml', 'machine: {type: controlplane, token: a.b}\n');
    symlinkSync('..', join(top, 'a/up'));
    symlinkSync('a/ryzen.yaml', join(top, 'current.yaml'));
    symlinkSync(tmpdir(), join(top, 'elsewhere'));
    expect(await readWith(open())).toMatchObject({
      entries: ['current.yaml: controlplane '],
      fileErrors: [{ file: 'elsewhere', reason: 'a link to a folder elsewhere is not followed' }],
    });
  });

  it('may be encrypted: each node then keeps its own secrets', async () => {
    put('worker.yaml', 'machine: {type: worker, token: "ENC[AES256_GCM,data:x]"}\nsops: {version: 3}\n');
    const reading = await open().read(clusterOf(nodes), signal);
    expect(reading).toMatchObject({
      entries: [{ documents: [{ value: { machine: { type: 'worker' } } }] }],
      given: ['secrets that are encrypted with SOPS'],
    });
  });
});

it.each([
  ['an empty file', 'ryzen.yaml', '# nothing\n', /^ryzen\.yaml is empty$/],
  ['nothing like it', 'notes.yaml', 'a: 1', /^no machine configuration in this folder$/],
])('%s is named as the reason why there is no configuration', async (_what, file, text, message) => {
  put(file, text);
  expect(await readWith(open())).toMatchObject({
    kind: 'failed',
    error: { message: expect.stringMatching(message) },
  });
});

it('reports an invalid machine.type with its line', async () => {
  put('ryzen.yaml', 'version: v1alpha1\nmachine:\n  type: master\n');
  put('values.yaml', 'machine: {type: n2-standard}\n');
  expect(await readWith(open())).toMatchObject({
    fileErrors: [{ file: 'ryzen.yaml', line: 3, reason: 'machine.type must be controlplane or worker' }],
  });
});

it('suggests configCommand for an unrecognised template format', async () => {
  mkdirSync(join(top, '.git'));
  put('talos/node.yaml.gotmpl', '{{ range .nodes }}\nmachine: {}\n{{ end }}');
  expect(await readWith(open({ named: null }))).toMatchObject({
    kind: 'failed',
    path: join(top, 'talos'),
    error: { hint: expect.stringContaining('configCommand in config.json') },
  });
});

describe('a folder of secrets and patches', () => {
  const worker = nodeOf('pi', 31, 'worker');
  const workers = [worker, nodeOf('nuc', 32, 'worker')];

  it('is rendered by talosctl once per set of patches, and again only when they change', async () => {
    cpSync(plain, top, { recursive: true });
    rmSync(join(top, 'expected'), { recursive: true });
    const { run, started } = programs((line) => ({
      stdout: rendered(/nodes\/(\w+)/.exec(line)?.[1] ?? 'ryzen'),
      stderr: 'generating PKI and tokens\n',
    }));
    const folder = open({ run });
    const cluster = clusterOf([...nodes, ...workers]);
    const reading = await readWith(folder, cluster);
    expect(reading).toEqual({
      kind: 'read',
      path: top,
      entries: [
        'patches/nodes/ryzen.yaml: controlplane 127.0.0.21',
        'patches/nodes/intel.yaml: controlplane 127.0.0.22',
        'patches/nodes/m1mac.yaml: controlplane 127.0.0.23',
        'patches/all.yaml: controlplane 127.0.0.31',
        'patches/all.yaml: controlplane 127.0.0.32',
      ],
      fileErrors: [],
      lacksValues: true,
      given: [
        'cluster name attic',
        'endpoint https://127.0.0.24:6443',
        'Talos version v1.13.3',
        'Kubernetes version v1.36.1',
        'installer image of each node',
        'installation disk of each node',
      ],
    });
    expect(started).toHaveLength(4);
    expect(started[0]).toBe(
      'talosctl gen config --with-secrets secrets.yaml --talos-version v1.13.3 --kubernetes-version 1.36.1 ' +
        '--install-image factory.talos.dev/metal-installer/9c1d1b442d73f96dcd04e81463eb20000ab014062d22e1b083e1773336bc1dd5:v1.13.3 ' +
        '--with-docs=false --with-examples=false --config-patch @patches/all.yaml --config-patch-control-plane @patches/controlplane.yaml ' +
        '--config-patch-control-plane @patches/nodes/ryzen.yaml --output-types controlplane --output - -- attic https://127.0.0.24:6443',
    );
    expect(await readWith(folder, cluster)).toEqual(reading);
    expect(started).toHaveLength(4);
    put('patches/nodes/intel.yaml', 'machine: {}');
    await readWith(folder, cluster);
    expect(started.slice(4).map((line) => /nodes\/\w+/.exec(line)?.[0])).toEqual(['nodes/intel']);
  });

  it('prefers the values in cluster.yaml to those of the running nodes', async () => {
    cpSync(`${plain}/secrets.yaml`, join(top, 'secrets.yaml'));
    const { run, started } = programs(() => ({ stdout: rendered('ryzen') }));
    const folder = open({ run });
    const given = async () => ((await readWith(folder)) as { given: readonly string[] }).given;
    expect(await given()).toContain('Kubernetes version v1.36.1');
    const file = join(top, 'cluster.yaml');
    expect(await folder.saveClusterSettings()).toBe(file);
    const written = readFileSync(file, 'utf8');
    expect(written).toContain('kubernetesVersion: v1.36.1\n');
    expect(await given()).toEqual(['installer image of each node', 'installation disk of each node']);
    expect(await folder.saveClusterSettings()).toBeNull();
    put('cluster.yaml', written.replace('v1.36.1', '1.35.0').replace('https://', ''));
    expect(await readWith(folder)).toMatchObject({
      fileErrors: [{ file: 'cluster.yaml', reason: 'endpoint must be an address, e.g. https://10.0.0.10:6443' }],
    });
    expect(started.at(-1)).toContain(' --kubernetes-version 1.35.0 ');
  });

  it('lists patches that match no node, and explains why a node has no configuration', async () => {
    cpSync(`${plain}/secrets.yaml`, join(top, 'secrets.yaml'));
    put('patches/nodes/raspi.yaml', 'machine: {}');
    put('patches/nodes/intel.yaml', 'machine:\n  sysctls: {\n');
    const secret = documentsOf(readFileSync(`${plain}/secrets.yaml`, 'utf8'))[0]?.value.trustdinfo as {
      token: string;
    };
    const { run } = programs(() => ({
      exitCode: 1,
      stderr: `failed to load ${secret.token}: cannot unmarshal !!str \`canary\` into int\n`,
    }));
    const reading = await readWith(open({ run }), clusterOf(nodes.slice(0, 2)));
    const reason = 'failed to load …: cannot unmarshal !!str … into int';
    expect(reading).toMatchObject({
      entries: [
        `secrets.yaml: ${reason}`,
        'patches/nodes/intel.yaml: controlplane 127.0.0.22',
        'patches/nodes/raspi.yaml:  raspi',
      ],
      fileErrors: [{ file: 'patches/nodes/intel.yaml', line: 3 }],
    });
  });

  it('locates each difference in the last patch that sets the field', async () => {
    cpSync(plain, top, { recursive: true });
    const folder = open({ run: programs(() => ({ stdout: rendered('ryzen') })).run });
    const reading = await folder.read(clusterOf(nodes), signal);
    const entry =
      reading.kind === 'read' ? reading.entries.find(({ addresses }) => addresses.includes('127.0.0.21')) : null;
    const differing = { kind: 'v1alpha1', name: null, folder: 1, node: 2, isSecret: false };
    const at = (...path: string[]) => entry?.locate?.({ ...differing, path });
    const file = (name: string): string => join('patches', name);
    expect(at('machine', 'sysctls', 'fs.inotify.max_user_watches')).toEqual({
      file: file('nodes/ryzen.yaml'),
      line: 8,
    });
    expect(at('machine', 'sysctls', 'fs.inotify.max_user_instances')).toEqual({
      file: file('all.yaml'),
      line: 8,
    });
    expect(at('machine', 'features', 'rbac')).toBeNull();
  });
});

describe('a user-defined render command', () => {
  const command = ['just', 'render', '{node}'];

  it('runs only when trusted, once per node, and again after a file changes', async () => {
    put('cluster.yaml.j2', 'x');
    const allowed: unknown[] = [];
    const { run, started } = programs((line) => ({ stdout: rendered(line.split(' ')[2] ?? '') }));
    const trust = {
      isTrusted: async () => allowed.length > 0,
      add: async (...what: unknown[]) => void allowed.push(what),
    };
    const folder = open({ command, trust, run });
    expect(await readWith(folder)).toEqual({ kind: 'untrusted', path: top, command });
    expect(started).toEqual([]);
    await folder.trust({ folder: top, command });
    expect(allowed).toEqual([[top, command]]);
    expect(await readWith(folder)).toMatchObject({
      entries: [
        'just render ryzen: controlplane 127.0.0.21',
        'just render intel: controlplane 127.0.0.22',
        'just render m1mac: controlplane 127.0.0.23',
      ],
    });
    await readWith(folder);
    expect(started).toHaveLength(3);
    put('cluster.yaml.j2', 'xy');
    await readWith(folder);
    expect(started).toHaveLength(6);
  });

  it('is not started for every node if it fails for the first ones in the same way', async () => {
    const { run, started } = programs(() => ({ exitCode: 1, stderr: 'password: canary is wrong\n' }));
    const reading = await readWith(open({ command, run }));
    expect(started).toEqual(['just render ryzen', 'just render intel']);
    const reason = 'its message has a secret in it: run it yourself to read it';
    expect(reading).toMatchObject({
      entries: [`just render ryzen: ${reason}`, `just render intel: ${reason}`, `just render ryzen: ${reason}`],
      fileErrors: [{ file: 'just render ryzen', reason }],
    });
  });

  it('gets a specific error when it needs a passphrase, since it has no terminal', async () => {
    const stderr =
      'age: error: could not read passphrase for "key.age": standard input is not a terminal, and /dev/tty is not available\n';
    const { run } = programs(() => ({ exitCode: 1, stderr }));
    expect(await readWith(open({ command, run }))).toMatchObject({
      fileErrors: [{ reason: expect.stringMatching(/^it asks for a passphrase.* unlock the key first/) }],
    });
  });

  it.each([
    ['render-config-broken-node', 'unexpected `:`, expected end of variable block (in nodes/ryzen.yaml.j2:6)'],
    ['render-config-broken-node-one-document', 'unexpected `:`, expected end of variable block'],
    ['render-config-not-signed-in', 'not signed in'],
  ])('%s: has its own error message reported', async (recording, reason) => {
    const { run } = programs(
      () =>
        JSON.parse(readFileSync(`${folders}/just-jinja/expected/${recording}.json`, 'utf8')) as {
          stdout: string;
        },
    );
    expect(await readWith(open({ command, run }), clusterOf(nodes.slice(0, 1)))).toMatchObject({
      fileErrors: [{ file: 'just render ryzen', reason: expect.stringContaining(reason) }],
    });
  });
});

describe('a file that is not recognised as a patch', () => {
  const sysctls = '  sysctls:\n    a: "1"\n';
  async function readBeside(file: string, text: string, answers: NodesByPatch = {}) {
    put('base.yaml', `machine:\n${sysctls}`);
    put(file, text);
    const { run } = programs(() => ({ stdout: rendered('ryzen') }));
    const reading = await open({ run, answers: { read: async () => answers, keep: async () => '' } }).read(
      clusterOf(nodes),
      signal,
    );
    if (reading.kind !== 'read') throw new Error(reading.kind);
    return {
      errors: reading.fileErrors.map((one) => `${one.file}:${one.line}`),
      notes: (reading.notes ?? []).map((one) => one.file).filter((one) => one === file || one in answers),
    };
  }

  it.each([
    ['patches/a.yaml', `Machine:\n${sysctls}`],
    ['a.yaml', `machien:\n${sysctls}`],
    ['nodes/intel.yaml', sysctls],
    ['a.patch', sysctls],
    ['a.yaml', 'apiversion: v1alpha1\nkind: HostnameConfig\n'],
  ])('is an error if its path or content suggests a patch: %s with %j', async (file, text) => {
    expect(await readBeside(file, text)).toEqual({ errors: [`${file}:1`], notes: [] });
  });

  it('is an error next to complete configurations, too', async () => {
    put('ryzen.yaml', rendered('ryzen'));
    expect((await readBeside('a.yaml', sysctls)).errors).toEqual(['a.yaml:1']);
  });

  it('is an error anywhere if config.json lists it, and ignored otherwise', async () => {
    const file = 'far/away.yaml';
    expect((await readBeside(file, 'a: 1', { [file]: 'all' })).errors).toEqual([`${file}:1`]);
    expect(await readBeside(file, 'a: 1')).toEqual({ errors: [], notes: [] });
  });

  it('gets a note if it only lies among patches or is missing, unless it is assigned to no node', async () => {
    const file = 'values.yaml';
    const text = 'ipam: {mode: kubernetes}\nenv: []';
    expect(await readBeside(file, text)).toEqual({ errors: [], notes: [file] });
    expect(await readBeside(file, text, { [file]: [], 'gone.yaml': 'all' })).toEqual({
      errors: [],
      notes: ['gone.yaml'],
    });
  });

  it('is named with its line if it is the only patch', async () => {
    put('patches/a.yaml', 'machine:\n\tsysctls: {}\n');
    expect(await readWith(open())).toMatchObject({
      error: { message: 'patches/a.yaml, line 2: a tab is used where YAML needs spaces' },
    });
  });
});

it.each([
  ['names a document that is assigned to no node, and keeps it from being removed', {}, ['buffers.yaml']],
  ['passes over a document that config.json assigns to none', { 'buffers.yaml': [] }, []],
])('%s', async (_, answers, named) => {
  const extra = 'apiVersion: v1alpha1\nkind: EthernetConfig\nname: eth0\nrings:\n  rx: 2048\n';
  put('controlplane.yaml', rendered('ryzen'));
  put('buffers.yaml', extra);
  const reading = await open({ answers: { read: async () => answers, keep: async () => '' } }).read(
    clusterOf(nodes),
    signal,
  );
  expect(reading.kind === 'read' && (reading.notes ?? []).map(({ file }) => file)).toEqual(named);
  const node = makeNode('127.0.0.21', { hostname: 'ryzen' });
  const kept = `${rendered('ryzen')}\n---\n${extra}`;
  const own = { text: kept, updatedAt: 0, documents: documentsOf(kept) };
  const isBlocked = (removes: boolean) =>
    'kind' in
    buildConfigFromFolder(
      {
        folder: matchFolderToNodes(reading, [node]),
        node,
        current: { active: own, disk: own, kept },
        task: { kubernetes: false, removes },
        publicKeyOf: () => null,
      },
      formatUnboundStep,
    );
  expect([isBlocked(false), isBlocked(true)]).toEqual([false, named.length > 0]);
});

describe('a folder of Terraform', () => {
  const provider = 'data "talos_machine_configuration" "first" {\n}\n';
  const read = (options: Partial<FolderOptions> = {}) => open(options).read(clusterOf(nodes), signal);

  it.each([
    ['a data source', provider],
    ['the provider', 'terraform {\n  required_providers {\n    talos = { source = "siderolabs/talos" }\n  }\n}\n'],
  ])('is found by %s, and named with the way to compare', async (_, text) => {
    put('infra/clusters/home/talos.tf', text);
    expect(await read({ named: null })).toMatchObject({
      kind: 'failed',
      path: join(top, 'infra'),
      error: {
        message: expect.stringContaining('Terraform makes the configurations (clusters/home/talos.tf)'),
        hint: expect.stringContaining('"configCommand": ["terraform", "output", "-raw", "config_{node}"]'),
      },
    });
  });

  it('is not claimed for other providers, or for a comment', async () => {
    put('infra/dns.tf', `resource "cloudflare_record" "talos" {}\n# ${provider}`);
    expect(await read({ named: null })).toEqual({ kind: 'none' });
    expect(await read()).toMatchObject({ error: { message: 'no machine configuration in this folder' } });
  });

  it('has its plain patches read, with a note on the rest', async () => {
    put('talos.tf', provider);
    put('patches/memory.yaml', 'machine:\n  sysctls:\n    vm.swappiness: "10"\n');
    const run: ProgramRunner = async () => answer({ stdout: rendered('ryzen') });
    expect(await read({ run })).toMatchObject({
      kind: 'read',
      notes: expect.arrayContaining([expect.objectContaining({ file: 'talos.tf' })]),
    });
  });
});
