import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { buildDefaultChoices } from '../../source/domain/deploy/choices.ts';
import { builtInReleases } from '../../source/domain/talos/releases.ts';
import { planDeployFiles, readFolderTalosVersion, writePlannedFiles } from '../../source/folder/deploy-files.ts';
import { generateSecrets, withRenderedConfig } from '../../source/folder/render-machine.ts';
import { runOfflineCommand } from '../../source/simulator/generate/commands.ts';
import type { ProgramRunner } from '../../source/talosctl/child-process.ts';
import { imageOf, machineOf } from '../helpers/machines.ts';
import { openSandbox } from '../helpers/sandbox.ts';

it.each([
  ['clusterName: lab\ntalosVersion: v1.11\n', 'v1.11'],
  ["talosVersion: '1.9.5' # stays\n", '1.9.5'],
  ['clusterName: lab\n', null],
])('reads talosVersion from cluster.yaml: %j', async (text, expected) => {
  const folder = openSandbox().workingDirectory;
  expect(await readFolderTalosVersion(folder)).toBeNull();
  writeFileSync(path.join(folder, 'cluster.yaml'), text);
  expect(await readFolderTalosVersion(folder)).toBe(expected);
});

it('installs the signed image of its platform on a machine with Secure Boot', async () => {
  const contents = 'customization:\n    embeddedMachineConfiguration: |\n        a: b\n';
  const image = imageOf({ schematic: 'ID', contents, isSigned: true, platform: 'nocloud' });
  const machines = [machineOf({ image, processors: [] }), machineOf({ address: '10.0.0.2', processors: [] })];
  const folder = openSandbox().workingDirectory;
  const files = await planDeployFiles(folder, buildDefaultChoices(machines, builtInReleases), machines, {
    factory: 'factory.lan',
    running: null,
  });
  const textOf = (file: string) => files.find((one) => one.file === file)?.text;
  expect(textOf('patches/nodes/control-1.yaml')).toContain('factory.lan/nocloud-installer-secureboot/');
  expect(textOf('patches/nodes/worker-1.yaml')).toContain('factory.lan/metal-installer/');
  expect(textOf('schematics/control-1.yaml')).toBe(contents);
  // Part of a configuration can have secrets.
  expect(textOf('.gitignore')).toContain('schematics/control-1.yaml\n');
  expect(textOf('.gitignore')).not.toContain('schematics/worker-1.yaml');
});

it("copies a running cluster's network and virtual IP to a new folder, keeping existing patches", async () => {
  const shared = {
    all: [{ cluster: { network: { cni: { name: 'none' } } } }],
    controlPlanes: [{ cluster: { proxy: { disabled: true } } }],
    virtualAddress: '10.0.0.9',
    lost: [] as string[],
  };
  const running = {
    ...{ name: 'lab', endpoint: 'https://10.0.0.9:6443', contract: 'v1.11', talos: 'v1.13.3' },
    ...{ kubernetes: 'v1.36.1', controlPlanes: 1, nodes: [], isInFolder: false, shared },
  };
  const machines = [machineOf(), machineOf({ address: '10.0.0.2' })];
  const folder = openSandbox().workingDirectory;
  const plan = async () => {
    const choices = buildDefaultChoices(machines, builtInReleases, running);
    const files = await planDeployFiles(folder, choices, machines, { factory: 'factory.lan', running });
    return Object.fromEntries(files.map(({ file, text }) => [file, text]));
  };
  const files = await plan();
  expect(files['patches/all.yaml']).toContain('name: none');
  expect(files['patches/controlplane.yaml']).toContain('disabled: true');
  expect(files['patches/nodes/control-1.yaml']).toContain('ip: 10.0.0.9');
  mkdirSync(path.join(folder, 'patches'));
  writeFileSync(path.join(folder, 'patches', 'all.yaml'), 'mine');
  expect(await plan()).not.toHaveProperty(['patches/all.yaml']);
  // All of them are needed, and one may have been set by hand.
  writeFileSync(path.join(folder, 'cluster.yaml'), '# talosVersion stays\ntalosVersion: v1.10');
  const whole = (await plan())['cluster.yaml'] ?? '';
  expect(whole).toBe(
    '# talosVersion stays\ntalosVersion: v1.10\nclusterName: lab\nendpoint: https://10.0.0.9:6443\nkubernetesVersion: v1.36.1\n',
  );
  writeFileSync(path.join(folder, 'cluster.yaml'), whole);
  expect(await plan()).not.toHaveProperty(['cluster.yaml']);
  // A control plane would undo it for the whole cluster.
  shared.lost.push('KubeFlannelCNIConfig backendType');
  await expect(plan()).rejects.toThrow('KubeFlannelCNIConfig backendType');
  writeFileSync(path.join(folder, 'patches', 'controlplane.yaml'), 'mine');
  await plan();
});

/** The simulated talosctl, for the files of this folder. */
const run: ProgramRunner = async ({ arguments: argv }) => {
  const out = { stdout: [] as string[], stderr: [] as string[] };
  const read = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : null);
  const exitCode = runOfflineCommand(argv, {
    files: { has: existsSync, read, write: (file, text) => writeFileSync(file, text), makeFolder: () => {} },
    stdout: (text) => void out.stdout.push(text),
    stderr: (text) => void out.stderr.push(text),
    talosctlVersion: '1.13.3',
  });
  return {
    stdout: out.stdout.join(''),
    stderr: out.stderr.join(''),
    ...{ exitCode, durationMs: 1, failure: null },
  };
};

it.each(['v1.11', 'v1.13.3'])('generates the right hostname format for a cluster created with %s', async (contract) => {
  const running = {
    ...{ name: 'lab', endpoint: 'https://10.0.0.9:6443', contract, talos: 'v1.13.3' },
    ...{ kubernetes: 'v1.36.1', controlPlanes: 3, nodes: [], isInFolder: false },
  };
  // The image that runs has nothing to do with it.
  const machines = [machineOf({ talos: 'v1.14.7' })];
  const folder = openSandbox().workingDirectory;
  const choices = buildDefaultChoices(machines, builtInReleases, running);
  await writePlannedFiles(
    folder,
    await planDeployFiles(folder, choices, machines, { factory: 'factory.lan', running }),
  );
  const tools = {
    ...{ run, signal: new AbortController().signal },
    talosctl: { file: 'talosctl', leadingArguments: [], environment: {} },
  };
  writeFileSync(path.join(folder, 'secrets.yaml'), await generateSecrets(contract, null, tools));
  const machine = { address: '192.168.1.101', hostname: 'worker-1', role: 'worker' } as const;
  const text = await withRenderedConfig(folder, machine, tools, async (file) => readFileSync(file, 'utf8'));
  expect(text).toContain('hostname: worker-1');
  expect(text.includes('kind: HostnameConfig')).toBe(contract !== 'v1.11');
});
