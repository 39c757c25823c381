import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { withClusterSecrets } from '../../source/folder/joining-secrets.ts';
import { withRenderedConfig, withValidConfigFile } from '../../source/folder/render-machine.ts';
import { encryptIfSopsConfigured } from '../../source/folder/sops.ts';
import type { LocalProgram, ProgramRunner } from '../../source/talosctl/child-process.ts';
import { answer } from '../helpers/fake-runner.ts';

const folders: string[] = [];
afterEach(() => {
  for (const one of folders.splice(0)) rmSync(one, { recursive: true, force: true });
});

function makeFolder(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'talos-tui-test-'));
  folders.push(folder);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const ended = { stdout: '', stderr: '', exitCode: 0, durationMs: 1, failure: null };
const { signal } = new AbortController();
const talosctl = { file: 'talosctl', leadingArguments: [], environment: {} };
const ryzen = { address: '10.0.0.1', hostname: 'ryzen', role: 'controlplane' } as const;

const cluster =
  'clusterName: homelab\nendpoint: https://10.0.0.1:6443\ntalosVersion: v1.13.3\nkubernetesVersion: v1.36.1\n';
const secrets = 'certs: {}\ntrustdinfo: {}\n';
const patch = 'machine:\n  sysctls:\n    a: "1"\n';

describe('a rendered machine config', () => {
  it("is built from the machine's patches, validated, and deleted after use", async () => {
    const folder = makeFolder({
      'secrets.yaml': secrets,
      'cluster.yaml': cluster,
      'patches/nodes/ryzen.yaml': patch,
      'patches/nodes/intel.yaml': patch,
    });
    const calls: LocalProgram[] = [];
    const run: ProgramRunner = async (call) => {
      calls.push(call);
      return { ...ended, stdout: call.arguments[0] === 'gen' ? 'machine: {}\n' : '' };
    };
    const file = await withRenderedConfig(folder, ryzen, { talosctl, run, signal }, async (at) => {
      expect(readFileSync(at, 'utf8')).toBe('machine: {}\n');
      expect([statSync(at).mode & 0o777, statSync(dirname(at)).mode & 0o777]).toEqual([0o600, 0o700]);
      return at;
    });
    expect(() => statSync(dirname(file))).toThrow('ENOENT');
    const [make, check] = calls.map((call) => call.arguments.join(' '));
    expect(make).toContain(`--config-patch-control-plane @${folder}/patches/nodes/ryzen.yaml`);
    expect(make).not.toContain('intel');
    expect(make).toContain('--talos-version v1.13.3 --kubernetes-version 1.36.1');
    expect(check).toBe(`validate --mode metal --config ${file}`);
  });

  const both = { secretboxEncryptionSecret: 'box', aescbcEncryptionSecret: 'aes' };
  const identity = { id: 'id', secret: 'shared' };

  it.each<[string, Readonly<Record<string, string>>]>([
    ['both encryption keys', { ...identity, ...both }],
    ['only the old encryption key', { ...identity, aescbcEncryptionSecret: 'aes' }],
    ['no encryption key', identity],
    ['no ID', { secretboxEncryptionSecret: 'box' }],
  ])('has exactly the secrets of a running cluster with %s', async (_, own) => {
    const bundle = {
      cluster: { id: own.id ?? '', secret: own.secret ?? '' },
      secrets: {
        aescbcencryptionsecret: own.aescbcEncryptionSecret,
        secretboxencryptionsecret: own.secretboxEncryptionSecret,
      },
    };
    const folder = makeFolder({ 'secrets.yaml': `${secrets}${stringify(bundle)}`, 'cluster.yaml': cluster });
    // As talosctl 1.13: `Validate` in generate/secrets/bundle.go, and generate/init.go.
    const run: ProgramRunner = async ({ arguments: words }) => {
      if (words[0] !== 'gen') return ended;
      const given = parse(readFileSync(words[words.indexOf('--with-secrets') + 1] ?? '', 'utf8'));
      const { aescbcencryptionsecret: aescbc, secretboxencryptionsecret: secretbox } = given.secrets;
      if (!given.cluster.id || !aescbc === !secretbox) return { ...ended, exitCode: 1 };
      const made = { ...given.cluster, clusterName: 'homelab', secretboxEncryptionSecret: secretbox };
      return { ...ended, stdout: stringify({ machine: { type: 'controlplane' }, cluster: made }) };
    };
    const read = async (file: string) => parse(readFileSync(file, 'utf8'));
    const made = await withRenderedConfig(folder, ryzen, { talosctl, run, signal }, read, stringify({ cluster: own }));
    expect(made.cluster).toEqual({ clusterName: 'homelab', ...own });
  });

  it('disables discovery for a cluster without an ID, as Talos requires', () => {
    const made = stringify({ cluster: { ...identity, discovery: { enabled: true } } });
    const cluster = { discovery: { enabled: false } };
    expect(parse(withClusterSecrets(made, stringify({ cluster }), true)).cluster).toEqual(cluster);
  });

  it('has no encryption key on a worker', () => {
    const made = stringify({ machine: { type: 'worker' }, cluster: identity });
    const running = stringify({ cluster: { ...identity, ...both } });
    expect(parse(withClusterSecrets(made, running, true)).cluster).toEqual(identity);
  });

  it('is rejected while a patch is not assigned to nodes', async () => {
    const folder = makeFolder({
      'secrets.yaml': secrets,
      'cluster.yaml': cluster,
      'patches/cni.yaml': patch,
    });
    const run: ProgramRunner = async () => ({ ...ended, stdout: 'machine: {}\n' });
    const made = withRenderedConfig(folder, ryzen, { talosctl, run, signal }, async () => 'sent');
    await expect(made).rejects.toThrow('patches/cni.yaml: unknown which nodes it is for');
  });

  it('is rejected if a value is still a placeholder', async () => {
    const folder = makeFolder({ 'secrets.yaml': secrets, 'cluster.yaml': cluster });
    const run: ProgramRunner = async () => ({ ...ended, stdout: 'machine: {token: "***"}\n' });
    const made = withRenderedConfig(folder, ryzen, { talosctl, run, signal }, async () => 'sent');
    await expect(made).rejects.toThrow('the configuration of ryzen has no value for machine.token');
  });

  it('uses SOPS secrets and patches that stay decrypted only while talosctl reads them', async () => {
    const folder = makeFolder({
      'secrets.yaml': `${secrets}sops: {}\n`,
      'cluster.yaml': cluster,
      'patches/all.yaml': `${patch}sops: {}\n`,
      'patches/controlplane.yaml': patch,
      // Its key may be elsewhere.
      'patches/nodes/intel.yaml': `${patch}sops: {}\n`,
    });
    const opened: string[] = [];
    let read: readonly string[] = [];
    let place = '';
    const run: ProgramRunner = async ({ file, arguments: words }) => {
      if (file === 'sops') {
        opened.push(words.at(-1)?.replace(folder, '') ?? '');
        return { ...ended, stdout: 'in clear text' };
      }
      if (words[0] === 'gen') {
        place = words[words.indexOf('--with-secrets') + 1] ?? '';
        const patches = words.filter((word) => word.startsWith('@')).map((word) => word.slice(1));
        read = [place, ...patches].map((file) => readFileSync(file, 'utf8'));
      }
      return ended;
    };
    await withRenderedConfig(folder, ryzen, { talosctl, run, signal }, async () => {});
    expect(opened).toEqual(['/secrets.yaml', '/patches/all.yaml']);
    expect(read).toEqual(['in clear text', 'in clear text', patch]);
    expect(() => statSync(place)).toThrow('ENOENT');
    const lost: ProgramRunner = async () => ({
      ...ended,
      exitCode: 128,
      stderr: 'no key could decrypt the data',
    });
    await expect(withRenderedConfig(folder, ryzen, { talosctl, run: lost, signal }, async () => {})).rejects.toThrow(
      'secrets.yaml cannot be decrypted: no key could decrypt the data',
    );
  });
});

it('encrypts only if .sops.yaml exists in the folder or a parent within the repository', async () => {
  const calls: string[] = [];
  const run: ProgramRunner = async ({ file, arguments: words }) => {
    calls.push([file, ...words].join(' '));
    return ended;
  };
  const folder = makeFolder({ 'talos/secrets.yaml': secrets, '.git/HEAD': '' });
  const file = join(folder, 'talos', 'secrets.yaml');
  expect(await encryptIfSopsConfigured(file, { run, signal })).toBe(false);
  writeFileSync(join(folder, '.sops.yaml'), 'creation_rules: []\n');
  expect(await encryptIfSopsConfigured(file, { run, signal })).toBe(true);
  expect(calls).toEqual([`sops --encrypt --in-place ${file}`]);
});

it.each([
  ['"NewConfig" "v1alpha1": not registered', expect.stringContaining('as new as the cluster')],
  ['something else is wrong', null],
])('suggests a newer talosctl only for a document that it does not know: %s', async (stderr, hint) => {
  const tools = {
    talosctl: { file: 'talosctl', leadingArguments: [], environment: {} },
    run: async () => answer({ exitCode: 1, stderr }),
    signal: new AbortController().signal,
  };
  await expect(withValidConfigFile('ryzen', 'machine: {}', tools, async () => null)).rejects.toMatchObject({
    hint,
  });
});
