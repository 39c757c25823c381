import { readFileSync, rmSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { answer } from '../../helpers/fake-runner.ts';
import { copyOf, expectedOf, openCompared, recordedRun } from '../../helpers/folders.ts';

let copy: ReturnType<typeof copyOf> | null = null;
const open = (name: string) => {
  copy = copyOf(name);
  return copy;
};
afterEach(() => copy?.remove());

const untrusted = { trust: { isTrusted: async () => false, add: async () => {} } };
const runOf = (folder: string, run: string) => {
  const recorded = recordedRun(folder, run);
  return { run: async (program: Parameters<typeof recorded>[0]) => recorded(program) };
};

describe('a talhelper folder', () => {
  const made = (node: string): string => expectedOf('talhelper', node);

  it('is partially compared while talhelper is untrusted, and reports the command to trust', async () => {
    const { top } = open('talhelper');
    const { compare, started } = openCompared(top, made, untrusted);
    const compared = await compare();
    expect(compared.states).toEqual({ ryzen: 'in part', intel: 'in part', m1mac: 'in part' });
    expect(compared.folder).toMatchObject({
      untrustedCommand: ['talhelper', 'genconfig', '--offline-mode', '--no-gitignore', '--out-dir', '{output}'],
      fileErrors: [],
      notes: [],
      unmatched: [],
    });
    expect(started).toEqual([]);
  });

  it('reports the line of each difference in a patch, talconfig.yaml or talenv.yaml', async () => {
    const { top } = open('talhelper');
    const changed = (node: string): string =>
      made(node)
        .replaceAll('v1.36.1', 'v1.36.2')
        .replace('/dev/nvme0n1', '/dev/sdb')
        .replace('user_watches: "524288"', 'user_watches: "1"')
        .replace('9c1d1b442d73f96d', '9c1d1b442d73f96e');
    const differences = (await openCompared(top, changed, untrusted).compare()).of('ryzen');
    expect(differences).toMatchInlineSnapshot(`
      [
        "machine.install.disk: "/dev/nvme0n1" / "/dev/sdb" (talconfig.yaml:16)",
        "machine.sysctls["fs.inotify.max_user_watches"]: "524288" / "1" (patches/global/sysctls.yaml:4)",
        "running: schematic: "9c1d1b442d73f96dcd04e81463eb20000ab014062d22e1b083e1773336bc1dd5" / "9c1d1b442d73f96ecd04e81463eb20000ab014062d22e1b083e1773336bc1dd5" (talconfig.yaml:29)",
        "running: Kubernetes: "v1.36.1" / "v1.36.2" (talenv.yaml:4)",
      ]
    `);
    const whole = openCompared(top, changed, runOf('talhelper', 'genconfig-to-another-folder'));
    expect((await whole.compare()).of('ryzen')).toMatchInlineSnapshot(`
      [
        "machine.kubelet.image: "ghcr.io/siderolabs/kubelet:v1.36.1" / "ghcr.io/siderolabs/kubelet:v1.36.2" (talenv.yaml:4)",
        "machine.install.disk: "/dev/nvme0n1" / "/dev/sdb" (talconfig.yaml:16)",
        "machine.install.image: "factory.talos.dev/metal-installer/9c1d1b442d73f96dcd04e81463eb20000ab014062d22e1b083e1773336bc1dd5:v1.13.3" / "factory.talos.dev/metal-installer/9c1d1b442d73f96ecd04e81463eb20000ab014062d22e1b083e1773336bc1dd5:v1.13.3" (talconfig.yaml:29)",
        "machine.sysctls["fs.inotify.max_user_watches"]: "524288" / "1" (patches/global/sysctls.yaml:4)",
        "cluster.apiServer.image: "registry.k8s.io/kube-apiserver:v1.36.1" / "registry.k8s.io/kube-apiserver:v1.36.2" (talenv.yaml:4)",
        "cluster.controllerManager.image: "registry.k8s.io/kube-controller-manager:v1.36.1" / "registry.k8s.io/kube-controller-manager:v1.36.2" (talenv.yaml:4)",
        "cluster.proxy.image: "registry.k8s.io/kube-proxy:v1.36.1" / "registry.k8s.io/kube-proxy:v1.36.2" (talenv.yaml:4)",
        "cluster.scheduler.image: "registry.k8s.io/kube-scheduler:v1.36.1" / "registry.k8s.io/kube-scheduler:v1.36.2" (talenv.yaml:4)",
        "running: schematic: "9c1d1b442d73f96dcd04e81463eb20000ab014062d22e1b083e1773336bc1dd5" / "9c1d1b442d73f96ecd04e81463eb20000ab014062d22e1b083e1773336bc1dd5" (talconfig.yaml:29)",
      ]
    `);
  });

  it('reports a default control plane label as a difference, since talhelper replaces the labels', async () => {
    const { top } = open('talhelper');
    const label = 'node.kubernetes.io/exclude-from-external-load-balancers';
    const labelled = (node: string): string =>
      made(node).replace('  nodeLabels:\n', `  nodeLabels:\n    ${label}: ""\n`);
    const whole = openCompared(top, labelled, runOf('talhelper', 'genconfig-to-another-folder'));
    expect((await whole.compare()).of('ryzen')).toEqual([`machine.nodeLabels["${label}"]: – / "" (talconfig.yaml:17)`]);
    // Without talhelper nobody knows what it would add.
    expect((await openCompared(top, labelled, untrusted).compare()).states.ryzen).toBe('in part');
  });

  it('is rendered in place by talhelper, and again only after a file changes', async () => {
    const { top, put, text } = open('talhelper');
    const { compare, started } = openCompared(top, made, runOf('talhelper', 'genconfig-to-another-folder'));
    const inStep = { ryzen: 'in sync', intel: 'in sync', m1mac: 'in sync' };
    expect((await compare()).states).toEqual(inStep);
    await compare();
    expect(started).toEqual([
      expect.stringMatching(/^talhelper genconfig --offline-mode --no-gitignore --out-dir \/.*talos-tui-\w+$/),
    ]);
    put('talenv.yaml', `${text('talenv.yaml')}\n`);
    expect((await compare()).states).toEqual(inStep);
    expect(started).toHaveLength(2);
  });

  it('is not rendered without its secrets, and output with newly generated secrets is rejected', async () => {
    const { top } = open('talhelper');
    const run = runOf('talhelper', 'genconfig-without-secrets');
    const blind = await openCompared(top, made, run).compare();
    expect(blind.states.ryzen).toBe('in part');
    expect(blind.folder).toMatchObject({ fileErrors: [{ reason: expect.stringContaining('new secrets') }] });
    rmSync(`${top}/talsecret.sops.yaml`);
    const { compare, started } = openCompared(top, made, run);
    expect((await compare()).folder).toMatchObject({
      notes: [{ file: 'talsecret.sops.yaml', reason: expect.stringContaining('it is not run') }],
    });
    expect(started).toEqual([]);
  });

  it('names the encrypted file when its key needs a passphrase', async () => {
    const { top } = open('talhelper');
    const stderr = 'failed to decrypt: 0 successful groups required, got 0: open /dev/tty: no such device or address\n';
    const run = async () => answer({ exitCode: 1, stderr });
    expect((await openCompared(top, made, { run }).compare()).folder).toMatchObject({
      fileErrors: [{ file: 'talsecret.sops.yaml', reason: expect.stringContaining('asks for a passphrase') }],
    });
  });

  it('names the encrypted file when its key is missing, and compares the rest', async () => {
    const { top } = open('talhelper');
    const compared = await openCompared(top, made, runOf('talhelper', 'genconfig-without-key')).compare();
    expect(compared.states).toEqual({ ryzen: 'in part', intel: 'in part', m1mac: 'in part' });
    expect(compared.folder).toMatchObject({
      fileErrors: [{ file: 'talsecret.sops.yaml', reason: 'encrypted with SOPS, and the key is missing' }],
    });
  });
});

describe('a talhelper folder with a year of accumulated changes', () => {
  const onNodes = (node: string): string =>
    readFileSync(`test/fixtures/folders/grown/expected/on-the-nodes/${node}.yaml`, 'utf8');

  it.each([
    ['genconfig', 'talsecret.sops.yaml', 'encrypted with SOPS, and the key is missing'],
    ['genconfig-with-key', 'patches/node/ryzen-gpu.yaml:16', "yaml: line 16: could not find expected ':'"],
    [
      'genconfig-key-missing-for-a-patch-only',
      'patches/all/registry.sops.yaml',
      'encrypted with SOPS, and the key is missing',
    ],
  ])('%s: names the file that caused the error, and compares the rest', async (recording, file, reason) => {
    const { top } = open('grown');
    const { folder, of } = await openCompared(top, onNodes, runOf('grown', recording)).compare();
    const mistakes = folder.kind === 'read' ? folder.fileErrors : [];
    const texts = mistakes.map((one) => `${one.file}${one.line === null ? '' : `:${one.line}`} ${one.reason}`);
    expect(texts).toContainEqual(expect.stringMatching(`^${file} .*${reason}`));
    expect(of('ryzen')).toContain('running: Kubernetes: "v1.34.1" / "v1.36.1" (talconfig.yaml:5)');
  });

  it('reports leftovers: a machine that is no longer in the cluster, a patch of no node, and stale output', async () => {
    const { top } = open('grown');
    const { folder, of, states } = await openCompared(top, onNodes, untrusted).compare();
    expect(folder).toMatchObject({
      unmatched: ['talconfig.yaml:47 (raspi)'],
      notes: [{ file: 'patches/old/mayastor.yaml' }, { file: 'clusterconfig/attic-optiplex.yaml' }],
      given: ['encrypted values of patches/all/registry.sops.yaml'],
    });
    expect(states).toEqual({ ryzen: '1 difference', intel: '1 difference', m1mac: '1 difference' });
    expect(of('intel')).toEqual(['running: Kubernetes: "v1.34.1" / "v1.36.1" (talconfig.yaml:5)']);
  });

  it('matches a renamed machine by address, and notes the different name', async () => {
    const { top } = open('grown');
    const { folder, states } = await openCompared(top, onNodes, untrusted, { intel: 'optiplex' }).compare();
    expect(states.intel).toBe('1 difference');
    expect(folder).toMatchObject({
      notes: [{ file: 'talconfig.yaml', line: 26, reason: 'intel is called optiplex in the cluster' }, {}, {}],
    });
  });
});
