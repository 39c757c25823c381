import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { buildReportJson, buildReportText } from '../../source/commands/views/output.ts';
import { findSecrets } from '../../source/folder/find-secrets.ts';
import { getFolderDecryptCommand } from '../../source/folder/loose-files/read-loose-files.ts';
import type { LocalProgram } from '../../source/talosctl/child-process.ts';
import type { CallResult } from '../../source/talosctl/runner.ts';
import { driftView } from '../../source/views/drift/drift.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { answer } from '../helpers/fake-runner.ts';
import { copyOf, expectedOf, openCompared } from '../helpers/folders.ts';
import { makeNode, readAt } from '../helpers/nodes.ts';

let copy: ReturnType<typeof copyOf> | null = null;
afterEach(() => copy?.remove());

const made = (node: string): string => expectedOf('plain-patches', node);
const changed = (node: string): string =>
  made(node).replace('user_instances: "8192"', 'user_instances: "1"').replaceAll('v1.36.1', 'v1.36.2');

const values = `clusterName: attic
endpoint: https://127.0.0.24:6443
talosVersion: v1.13
kubernetesVersion: v1.36.1
`;

/** A folder of patches that says everything, so that no node is asked for it. */
function open() {
  copy = copyOf('plain-patches');
  copy.put('cluster.yaml', values);
  return copy;
}

/** What talosctl prints with the patches of a node; `refuse` gives its message if it does not take them. */
const talosctl =
  (refuse: (words: string) => string | null = () => null) =>
  async ({ arguments: words }: LocalProgram): Promise<CallResult> => {
    const line = words.join(' ');
    const stderr = refuse(line);
    if (stderr !== null) return answer({ exitCode: 1, stderr: `generating PKI and tokens\n${stderr}` });
    return answer({ stdout: made(/nodes\/(\w+)/.exec(line)?.[1] ?? 'ryzen') });
  };

describe('the location of a difference', () => {
  it('is the line of the last patch with the field, or of cluster.yaml', async () => {
    const { top } = open();
    const { of } = await openCompared(top, changed, { run: talosctl() }).compare();
    expect(of('intel').filter((one) => /instances|kubelet/.test(one))).toEqual([
      expect.stringMatching(/^machine\.kubelet\.image: .*v1\.36\.2" \(cluster\.yaml:4\)$/),
      'machine.sysctls["fs.inotify.max_user_instances"]: "8192" / "1" (patches/all.yaml:8)',
    ]);
  });

  it('is the line of a complete configuration, in the text and the JSON of the command', async () => {
    copy = copyOf('whole-configurations');
    const { state, of } = await openCompared(copy.top, changed).compare();
    const line =
      copy
        .text('intel.yaml')
        .split('\n')
        .findIndex((one) => one.includes('user_instances')) + 1;
    expect(of('intel')).toContainEqual(expect.stringContaining(`"8192" / "1" (intel.yaml:${line})`));
    const cluster = clusterOf([makeNode('127.0.0.22', { hostname: 'intel' })]);
    const input = { cluster, viewState: state, nodes: cluster.nodes.ids, now: readAt };
    expect(buildReportText(driftView, input).text).toMatch(
      new RegExp(`max_user_instances"\\]\\n +folder +8192\\n +node +1\\n +file +intel\\.yaml:${line}\\n`),
    );
    const [{ differences }] = JSON.parse(buildReportJson(driftView, input).text).nodes;
    expect(differences).toContainEqual(expect.objectContaining({ folder: '8192', from: { file: 'intel.yaml', line } }));
  });
});

describe('a patch that talosctl refuses', () => {
  // The words of talosctl 1.13.3 and 1.14.0-rc.1, which name no file.
  const unknown =
    'error parsing config JSON patch: error decoding document /v1alpha1/ (line 1): unknown keys found during decoding:\nmachine:\n    kubelets:\n        image: canary\n';

  it('is named with its line, and the nodes are compared without it', async () => {
    const { top, put } = open();
    put('patches/controlplane.yaml', 'machine:\n  sysctls: {}\n  kubelets:\n    image: canary\n');
    const run = talosctl((line) => (line.includes('patches/controlplane.yaml') ? unknown : null));
    const { folder, states, of } = await openCompared(top, changed, { run }).compare();
    expect(folder).toMatchObject({
      fileErrors: [
        {
          file: 'patches/controlplane.yaml',
          line: 4,
          reason:
            'talosctl refuses it: error decoding document /v1alpha1/ (line 1): unknown field machine.kubelets.image',
          next: expect.stringContaining('a talosctl as new as'),
        },
      ],
    });
    expect(JSON.stringify(folder)).not.toContain('canary');
    expect(states.ryzen).toMatch(/differ/);
    expect(of('ryzen')).toContainEqual(expect.stringContaining('max_user_instances'));
  });

  it.each(['', '# later\n', '---\n'])('is called empty if it holds %j', async (text) => {
    const { top, put } = open();
    put('patches/all.yaml', text);
    const run = talosctl((line) => (line.includes('all.yaml') ? 'JSON6902 patches are not supported' : null));
    expect((await openCompared(top, changed, { run }).compare()).folder).toMatchObject({
      fileErrors: [{ file: 'patches/all.yaml', reason: expect.stringContaining('is empty') }],
    });
  });

  it('gets a hint to use a strategic merge patch if it is a JSON patch', async () => {
    const { top, put } = open();
    put('patches/all.yaml', '- op: add\n  path: /machine/sysctls/fs.inotify.max_user_instances\n  value: "8192"\n');
    const { of, folder } = await openCompared(top, changed, { run: talosctl() }).compare();
    expect(folder).toMatchObject({ fileErrors: [] });
    expect(of('intel')).toContainEqual(expect.stringContaining('"8192" / "1" (patches/all.yaml:2)'));
    const words = 'error patching configs: JSON6902 patches are not supported for multi-document machine configuration';
    const run = talosctl((line) => (line.includes('all.yaml') ? words : null));
    expect((await openCompared(top, changed, { run }).compare()).folder).toMatchObject({
      fileErrors: [{ file: 'patches/all.yaml', next: expect.stringContaining('strategic merge patch') }],
    });
  });
});

describe('secrets that talosctl refuses, although Talos runs with them', () => {
  /** As talosctl 1.13: `Validate` in generate/secrets/bundle.go, and generate/init.go. */
  async function run(program: LocalProgram): Promise<CallResult> {
    const words = program.arguments;
    const file = words[words.indexOf('--with-secrets') + 1] ?? '';
    const { cluster, secrets } = parse(readFileSync(file, 'utf8'));
    if (!cluster.id || !secrets.aescbcencryptionsecret === !secrets.secretboxencryptionsecret) {
      return answer({ exitCode: 1, stderr: 'failed to validate secrets bundle' });
    }
    const stdout = (await talosctl()(program)).stdout
      .replace(/^( {4}id: ).*\n( {4}secret: ).*/m, `$1${cluster.id}\n$2${cluster.secret}`)
      .replace(/(secretboxEncryptionSecret: ).*/, `$1${secrets.secretboxencryptionsecret}`);
    return answer({
      stdout: words.includes('--with-cluster-discovery=false') ? undiscovered(stdout) : stdout,
    });
  }
  const undiscovered = (text: string) => text.replace(/(discovery:\s+enabled: )true/, '$1false');
  const withOldKey = (key: string) => (text: string) =>
    text
      .replace('secretboxencryptionsecret:', `aescbcencryptionsecret: ${key}\n    $&`)
      .replace('secretboxEncryptionSecret:', `aescbcEncryptionSecret: ${key}\n    $&`);

  it.each<[string, (text: string) => string]>([
    ['both encryption keys', withOldKey('b2xk')],
    ['no encryption key', (text) => text.replace(/^ +secretboxEncryptionSecret: .*\n/im, '')],
    ['no cluster ID', (text) => undiscovered(text.replace(/^ {4}id: .*\n {4}secret: .*\n/m, ''))],
  ])('are compared: %s', async (_, change) => {
    const { top, put, text } = open();
    put('secrets.yaml', change(text('secrets.yaml')));
    const { states } = await openCompared(top, (node) => change(made(node)), { run }).compare();
    expect(states).toEqual({ ryzen: 'in sync', intel: 'in sync', m1mac: 'in sync' });
  });

  it('differ from those of a node with another key', async () => {
    const { top, put, text } = open();
    put('secrets.yaml', withOldKey('b2xk')(text('secrets.yaml')));
    const { of } = await openCompared(top, (node) => withOldKey('bmV3')(made(node)), { run }).compare();
    expect(of('ryzen')).toEqual([expect.stringContaining('cluster.aescbcEncryptionSecret')]);
  });
});

describe('secrets that SOPS has encrypted', () => {
  function openEncrypted() {
    const folder = open();
    const clear = folder.text('secrets.yaml');
    const hidden = clear.replace(
      /^( +(?:crt|key|token|secret|id|\w+secret): ).+$/gm,
      '$1ENC[AES256_GCM,data:x,type:str]',
    );
    folder.put('secrets.yaml', `${hidden}sops:\n  version: 3.13.3\n`);
    return { ...folder, clear };
  }

  it('need trust before SOPS is run, while the patches are still compared', async () => {
    const { top } = openEncrypted();
    const trust = { isTrusted: async () => false, add: async () => {} };
    expect(await getFolderDecryptCommand(top)).toEqual(['sops', '--decrypt', 'secrets.yaml']);
    expect(await findSecrets(top)).toMatchObject({ path: join(top, 'secrets.yaml'), isEncrypted: true });
    const { folder, states, of } = await openCompared(top, changed, { trust }).compare();
    expect(folder).toMatchObject({
      untrustedCommand: ['sops', '--decrypt', 'secrets.yaml'],
      given: ['encrypted values of secrets.yaml'],
    });
    expect(states.intel).toBe('2 differences');
    expect(of('intel')).toEqual([
      'machine.sysctls["fs.inotify.max_user_instances"]: "8192" / "1" (patches/all.yaml:8)',
      'running: Kubernetes: "v1.36.1" / "v1.36.2" (cluster.yaml:4)',
    ]);
  });

  it('are decrypted once, and talosctl reads them from a private folder', async () => {
    const { top, clear } = openEncrypted();
    const run = async (program: LocalProgram): Promise<CallResult> =>
      program.file === 'sops' ? answer({ stdout: clear }) : talosctl()(program);
    const { compare, started } = openCompared(top, made, { run });
    const inStep = { ryzen: 'in sync', intel: 'in sync', m1mac: 'in sync' };
    expect((await compare()).states).toEqual(inStep);
    expect((await compare()).states).toEqual(inStep);
    expect(started).toHaveLength(4);
    expect(started[0]).toBe('sops --decrypt ./secrets.yaml');
    expect(started[1]).toMatch(/--with-secrets \/\S*talos-tui-\S+\/secrets\.yaml /);
  });

  it('are decrypted along with encrypted patches, after a single trust prompt', async () => {
    const { top, put, text, clear } = openEncrypted();
    const patch = text('patches/all.yaml');
    put('patches/all.yaml', `${patch.replace('"8192"', 'ENC[AES256_GCM,data:x,type:str]')}sops:\n  version: 3.13.3\n`);
    const command = ['sops', '--decrypt', 'secrets.yaml', 'patches/all.yaml'];
    expect(await getFolderDecryptCommand(top)).toEqual(command);
    const trust = { isTrusted: async () => false, add: async () => {} };
    const before = await openCompared(top, made, { trust }).compare();
    expect(before.folder).toMatchObject({ untrustedCommand: command });
    expect(before.states.ryzen).toBe('in part');
    const given: string[] = [];
    const run = async (program: LocalProgram): Promise<CallResult> => {
      const [file = ''] = program.arguments.slice(-1);
      if (program.file === 'sops') return answer({ stdout: file.endsWith('all.yaml') ? patch : clear });
      const own = program.arguments.find((word) => /^@.*all\.yaml$/.test(word)) ?? '';
      given.push(readFileSync(own.slice(1), 'utf8'));
      return talosctl()(program);
    };
    expect((await openCompared(top, made, { run }).compare()).states.ryzen).toBe('in sync');
    expect(new Set(given)).toEqual(new Set([patch]));
    // The names of documents are no secrets.
    const words = 'no kind "ResolverConfig" in "v1alpha1": not registered';
    const refusing = talosctl((line) => (line.includes('all.yaml') ? words : null));
    const old = (program: LocalProgram) => (program.file === 'sops' ? run(program) : refusing(program));
    expect((await openCompared(top, made, { run: old }).compare()).folder).toMatchObject({
      fileErrors: [{ file: 'patches/all.yaml', reason: `talosctl refuses it: ${words}` }],
    });
  });

  it("stay readable when another patch is encrypted, which affects only that patch's node", async () => {
    const { top, put, text, clear } = openEncrypted();
    put('patches/nodes/ryzen.yaml', `${text('patches/nodes/ryzen.yaml')}sops:\n  version: 3.13.3\n`);
    const isTrusted = async (_folder: string, words: readonly string[]) =>
      words.join(' ') === 'sops --decrypt secrets.yaml';
    const run = async (program: LocalProgram): Promise<CallResult> =>
      program.file === 'sops' ? answer({ stdout: clear }) : talosctl()(program);
    const options = { run, trust: { isTrusted, add: async () => {} } };
    const { folder, states } = await openCompared(top, made, options).compare();
    expect(states).toEqual({ ryzen: 'in part', intel: 'in sync', m1mac: 'in sync' });
    expect(folder).toMatchObject({
      untrustedCommand: ['sops', '--decrypt', 'secrets.yaml', 'patches/nodes/ryzen.yaml'],
    });
    // A JSON patch may add to a list that another one fills.
    put('patches/all.yaml', 'machine: {time: {servers: [one]}}\n');
    put('patches/controlplane.yaml', '- {op: add, path: /machine/time/servers/-, value: two}\n');
    const onNode = (node: string) => made(node).replace(/^machine:\n/m, 'machine:\n    time: {servers: [one, two]}\n');
    const { of } = await openCompared(top, onNode, options).compare();
    expect(of('ryzen').filter((one) => one.includes('servers'))).toEqual([]);
  });

  it.each([
    ['no key could decrypt the data', 'cannot be decrypted: no key could decrypt the data', 'Check that `sops'],
    [
      'Failed to get the data key required to decrypt the SOPS file.\n\nGroup 0: FAILED',
      'encrypted with SOPS, and the key is missing',
      'Give SOPS the key',
    ],
  ])('that cannot be decrypted get a note with the reason: %s', async (stderr, reason, next) => {
    const { top } = openEncrypted();
    const run = async () => answer({ exitCode: 128, stderr });
    const { folder, states } = await openCompared(top, made, { run }).compare();
    expect(states).toEqual({ ryzen: 'in part', intel: 'in part', m1mac: 'in part' });
    expect(folder).toMatchObject({
      notes: [
        {
          file: 'secrets.yaml',
          reason: `${reason}: its values are not compared`,
          next: expect.stringContaining(next),
        },
      ],
    });
  });
});

it('adds notes for stale output and for a version that does not match the cluster', async () => {
  const { top, put } = open();
  put('cluster.yaml', values.replace('v1.13', 'v1.14'));
  cpSync('test/fixtures/folders/whole-configurations/ryzen.yaml', `${top}/controlplane.yaml`);
  const { folder } = await openCompared(top, made, { run: talosctl() }).compare();
  expect(folder).toMatchObject({
    notes: [
      { file: 'cluster.yaml', line: 3, next: expect.stringMatching(/^Write v1\.13: /) },
      { file: 'controlplane.yaml', next: expect.stringContaining('in clear text') },
    ],
  });
});
