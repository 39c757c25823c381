import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { mkdir, readdir, readFile, realpath, stat, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../source/config/load.ts';
import { getStateFolder } from '../../source/config/paths.ts';
import { trustWorkingDirectory } from '../../source/config/resolve-config-file.ts';
import {
  getTrustListPath,
  getTrustStatus,
  isCommandTrusted,
  trustCommand,
  trustConfigFile,
  trustedFoldersFile,
} from '../../source/config/trust.ts';
import { errorOf, put, temporaryPlaces } from './temporary-places.ts';

const everything = {
  $schema: 'https://unpkg.com/talos-tui/config.schema.json',
  nodes: ['192.168.1.101'],
  endpoints: ['192.168.1.102'],
  talosconfig: 'talosconfig',
  context: 'homelab',
  talosctl: { path: './talosctl' },
  poll: { etcd: 60 },
  readOnly: true,
  logs: { tailLines: 10 },
  upgrade: {
    installerImage: 'example.org/installer',
    gateCommand: ['./gate', 'x'],
    order: 'workers-first',
    imageFactory: 'http://factory.lan',
    kubernetesReleases: 'http://mirror.lan',
    updateReleases: true,
  },
  configDirectory: 'infrastructure/talos',
  notify: { bell: true, command: ['./notify', '{text}'] },
  jumpHost: { destination: 'kim@host' },
};

describe('a config.json in the working directory', () => {
  it('applies only its harmless keys until it is trusted', async () => {
    const places = await temporaryPlaces();
    await put(join(places.workingDirectory, 'config.json'), everything);

    const before = await loadConfig(places, undefined);
    expect(before.config).toMatchObject({ readOnly: true, poll: { etcd: 60 }, logs: { tailLines: 10 } });
    expect(before.config.upgrade).toEqual({
      order: 'workers-first',
      drainTimeout: 300,
      steadyTime: 30,
      startPodsFirst: true,
      podWatchTime: 120,
      testPodNetwork: true,
      patience: 300,
      gateAtEnds: false,
      jobWaitTime: 900,
      gateRetries: 20,
      soak: 0,
      imageFactory: 'https://factory.talos.dev',
      updateReleases: false,
    });
    expect(before.config.talosctl).toEqual({ path: 'talosctl', perMinor: {} });
    expect(before.config.notify).not.toHaveProperty('command');
    for (const key of ['nodes', 'endpoints', 'talosconfig', 'context', 'configDirectory', 'jumpHost']) {
      expect(before.config).not.toHaveProperty(key);
    }
    expect(before.warnings.map((line) => line.replaceAll(places.root, ''))).toMatchInlineSnapshot(`
      [
        "/work/config.json is not trusted, so these keys are ignored: nodes, endpoints, talosconfig, context, talosctl, upgrade.installerImage, upgrade.gateCommand, upgrade.imageFactory, upgrade.kubernetesReleases, upgrade.updateReleases, configDirectory, notify, jumpHost. Read the file, then run \`talos-tui trust\` in its directory.",
      ]
    `);

    const trusted = await trustWorkingDirectory(places);
    expect(trusted.path).toBe(join(places.workingDirectory, 'config.json'));
    expect(trusted.keys).toContain('upgrade.gateCommand');
    const after = await loadConfig(places, undefined);
    expect(after.warnings).toEqual([]);
    expect(after.config).toMatchObject({
      nodes: ['192.168.1.101'],
      talosconfig: join(places.workingDirectory, 'talosconfig'),
      talosctl: { path: join(places.workingDirectory, 'talosctl') },
      upgrade: { gateCommand: [join(places.workingDirectory, 'gate'), 'x'] },
      configDirectory: join(places.workingDirectory, 'infrastructure/talos'),
      notify: { command: [join(places.workingDirectory, 'notify'), '{text}'] },
      jumpHost: { destination: 'kim@host', talosctlPath: 'talosctl' },
    });
  });

  it('has to be trusted again when it changes', async () => {
    const places = await temporaryPlaces();
    await put(join(places.workingDirectory, 'config.json'), everything);
    await trustWorkingDirectory(places);
    await put(join(places.workingDirectory, 'config.json'), { ...everything, nodes: ['192.168.1.66'] });
    const changed = await loadConfig(places, undefined);
    expect(changed.config.nodes).toBeUndefined();
    expect(changed.warnings[0]).toContain('has changed since it was trusted');
    await trustWorkingDirectory(places);
    expect((await loadConfig(places, undefined)).config.nodes).toEqual(['192.168.1.66']);
  });

  it('gives no warning when it has harmless keys only', async () => {
    const places = await temporaryPlaces();
    await put(join(places.workingDirectory, 'config.json'), {
      $schema: './config.schema.json',
      readOnly: true,
    });
    const loaded = await loadConfig(places, undefined);
    expect(loaded.warnings).toEqual([]);
    expect(loaded.config.readOnly).toBe(true);
  });

  it('needs no trust when the user names it', async () => {
    const places = await temporaryPlaces();
    await put(join(places.workingDirectory, 'config.json'), everything);
    const loaded = await loadConfig(places, 'config.json');
    expect(loaded.warnings).toEqual([]);
    expect(loaded.config.nodes).toEqual(['192.168.1.101']);
  });

  it('can be trusted only if it is a valid talos-tui configuration', async () => {
    const places = await temporaryPlaces();
    expect(await errorOf(places.root, () => trustWorkingDirectory(places))).toMatchInlineSnapshot(`
      "/work has no config.json for talos-tui.
      → Change to the directory that has it. Its "$schema" ends with "talos-tui/config.schema.json" or is "./config.schema.json"."
    `);
    await put(join(places.workingDirectory, 'config.json'), { ...everything, nodez: 1 });
    await expect(trustWorkingDirectory(places)).rejects.toThrow('did you mean `nodes`?');
    expect(await readdir(places.homeDirectory)).toEqual([]);
  });
});

describe('the list of trusted folders', () => {
  it('is private, holds real paths and leaves no temporary file', async () => {
    const places = await temporaryPlaces();
    const real = join(places.root, 'real');
    const link = join(places.root, 'link');
    await mkdir(real);
    await symlink(real, link);
    await trustConfigFile(places, link, 'text');
    expect(await getTrustStatus(places, real, 'text')).toBe('trusted');
    expect(await getTrustStatus(places, link, 'text ')).toBe('changed');
    expect(await getTrustStatus(places, places.root, 'text')).toBe('unknown');
    const path = getTrustListPath(places, trustedFoldersFile);
    expect(path).toBe(join(places.homeDirectory, '.local/state/talos-tui/trusted.json'));
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect((await stat(join(path, '..'))).mode & 0o777).toBe(0o700);
    expect(await readdir(join(path, '..'))).toEqual(['trusted.json']);
    expect(Object.keys(JSON.parse(await readFile(path, 'utf8')).folders)).toEqual([real]);
  });

  it('keeps earlier folders and is stored in XDG_STATE_HOME', async () => {
    const places = await temporaryPlaces();
    places.environment.XDG_STATE_HOME = join(places.root, 'state');
    await trustConfigFile(places, places.homeDirectory, 'a');
    await trustConfigFile(places, places.workingDirectory, 'b');
    expect(await getTrustStatus(places, places.homeDirectory, 'a')).toBe('trusted');
    expect(await getTrustStatus(places, places.workingDirectory, 'b')).toBe('trusted');
    expect(getTrustListPath(places, trustedFoldersFile)).toBe(join(places.root, 'state/talos-tui/trusted.json'));
  });

  it('reports an error when it cannot be written', async () => {
    const places = await temporaryPlaces();
    places.environment.XDG_STATE_HOME = await put(join(places.root, 'state'), 'a file');
    expect(await errorOf(places.root, () => trustConfigFile(places, places.homeDirectory, 'a'))).toMatchInlineSnapshot(`
      "The list of trusted folders /state/talos-tui/trusted.json cannot be written: part of the path is a file, not a directory.
      → Check the permissions and free space of its directory."
    `);
  });

  it.each(['', '{', '[]', '{"version": 2, "folders": {}}', '{"version": 1, "folders": {"/": true}}'])(
    'trusts nothing when it holds %j',
    async (text) => {
      const places = await temporaryPlaces();
      await put(getTrustListPath(places, trustedFoldersFile), text);
      expect(await getTrustStatus(places, places.workingDirectory, 'a')).toBe('unknown');
      await trustConfigFile(places, places.workingDirectory, 'a');
      expect(await getTrustStatus(places, places.workingDirectory, 'a')).toBe('trusted');
    },
  );
});

it('trusting a command allows only that command in that folder', async () => {
  const places = await temporaryPlaces();
  const folder = join(places.root, 'talos');
  const other = join(places.root, 'other');
  await put(join(folder, 'x'), '');
  await put(join(other, 'x'), '');
  const command = ['just', 'render', '{node}'];
  const isTrusted = (at: string, words: readonly string[]) => isCommandTrusted(places, at, words);
  expect(await isTrusted(folder, command)).toBe(false);
  await trustCommand(places, folder, command);
  expect(await isTrusted(folder, command)).toBe(true);
  expect(await isTrusted(other, command)).toBe(false);
  expect(await isTrusted(folder, ['just render', '{node}'])).toBe(false);

  const list = join(getStateFolder(places), 'trusted-commands.json');
  expect(statSync(list).mode & 0o777).toBe(0o600);
  expect(readFileSync(list, 'utf8')).not.toContain('render');
  await put(list, '{"version": 2}');
  expect(await isTrusted(folder, command)).toBe(false);
});

it('trusts SOPS per file, so a new encrypted file does not revoke the others', async () => {
  const places = await temporaryPlaces();
  const folder = join(places.root, 'talos');
  await put(join(folder, 'x'), '');
  const isTrusted = (...files: readonly string[]) => isCommandTrusted(places, folder, ['sops', '--decrypt', ...files]);
  await trustCommand(places, folder, ['sops', '--decrypt', 'secrets.yaml', 'patches/all.yaml']);
  expect(await isTrusted('secrets.yaml', 'patches/all.yaml')).toBe(true);
  expect(await isTrusted('patches/all.yaml')).toBe(true);
  expect(await isTrusted('secrets.yaml', 'patches/all.yaml', 'patches/worker.yaml')).toBe(false);
  expect(await isTrusted()).toBe(false);
  // As earlier versions have stored it.
  const sha256 = createHash('sha256').update('["sops","--decrypt","secrets.yaml"]').digest('hex');
  const stored = { version: 1, folders: { [await realpath(folder)]: { sha256 } } };
  await put(join(getStateFolder(places), 'trusted-commands.json'), stored);
  expect(await isTrusted('secrets.yaml')).toBe(true);
});
