import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatSearchedLocation } from '../../source/config/find-talosconfig.ts';
import { resolveSettings } from '../../source/config/resolve.ts';
import type { SettingsFlags } from '../../source/config/settings.ts';
import { errorOf, fixture, put, temporaryPlaces } from './temporary-places.ts';

const talosconfig = readFileSync(fixture, 'utf8');

/** Places with a talosconfig in ~/.talos and the given config.json in the user's folder. */
async function setUp(config: object | null = null) {
  const places = await temporaryPlaces();
  await put(join(places.homeDirectory, '.talos/config'), talosconfig);
  if (config) await put(join(places.homeDirectory, '.config/talos-tui/config.json'), config);
  const resolve = (flags: SettingsFlags = {}) => resolveSettings({ ...places, flags });
  return { ...places, resolve };
}

describe('resolveSettings', () => {
  it('needs nothing but a talosconfig', async () => {
    const { root, resolve } = await setUp();
    const settings = await resolve();
    const shown = JSON.parse(JSON.stringify(settings).replaceAll(root, ''));
    expect(shown).toMatchInlineSnapshot(`
      {
        "certificateNotAfter": 4891363200000,
        "configCommand": null,
        "configDirectory": null,
        "configFile": null,
        "configuredContext": "homelab",
        "context": "homelab",
        "doctor": {
          "muted": [],
        },
        "endpoints": [
          "192.168.1.101",
          "192.168.1.102",
          "192.168.1.103",
        ],
        "jumpHost": null,
        "keys": {},
        "logs": {
          "memoryMegabytes": 16,
          "tailLines": 500,
        },
        "mouse": false,
        "nodes": [
          "192.168.1.101",
          "192.168.1.102",
          "192.168.1.103",
        ],
        "nodesFrom": "talosconfig",
        "notify": {
          "bell": null,
          "command": null,
          "desktop": "auto",
          "health": true,
          "pause": 60000,
          "questions": true,
        },
        "poll": {
          "etcd": 30000,
          "inventory": 600000,
          "kubernetes": 30000,
          "machineStatus": 90000,
          "probeTimeout": 5000,
          "resources": 90000,
          "services": 90000,
        },
        "production": false,
        "readOnly": false,
        "roles": [
          "os:reader",
        ],
        "searched": [
          {
            "place": "--talosconfig",
            "result": "not given",
          },
          {
            "place": "TALOSCONFIG",
            "result": "not set",
          },
          {
            "place": "talosconfig in config.json",
            "result": "not set",
          },
        ],
        "talosconfig": {
          "aliases": [],
          "certificateNotAfter": 4891363200000,
          "clusterKey": null,
          "contextName": "homelab",
          "contextNames": [
            "homelab",
            "expired",
            "several-roles",
            "garbled",
            "without-endpoints",
            "hostile",
          ],
          "currentContext": "homelab",
          "endpoints": [
            "192.168.1.101",
            "192.168.1.102",
            "192.168.1.103",
          ],
          "nodes": [
            "192.168.1.101",
            "192.168.1.102",
            "192.168.1.103",
          ],
          "path": "/home/.talos/config",
          "roles": [
            "os:reader",
          ],
        },
        "talosctlPath": "talosctl",
        "talosctlPerMinor": {},
        "theme": "auto",
        "upgrade": {
          "drainTimeout": 300,
          "gateAtEnds": false,
          "gateCommand": null,
          "gateRetries": 20,
          "imageFactory": "https://factory.talos.dev",
          "installerImage": null,
          "jobWaitTime": 900,
          "order": "controlplanes-first",
          "patience": 300,
          "podWatchTime": 120,
          "releases": [],
          "soak": 0,
          "startPodsFirst": true,
          "steadyTime": 30,
          "testPodNetwork": true,
          "to": null,
          "updateReleases": false,
        },
        "warnings": [],
      }
    `);
  });

  it('prefers flags over config.json, and config.json over the talosconfig', async () => {
    const config = {
      nodes: ['10.0.0.1'],
      endpoints: ['10.0.0.2'],
      context: 'expired',
      talosctl: { path: '~/bin/talosctl', perMinor: { '1.12': 'talosctl-1.12', '1.9': './old/talosctl' } },
      readOnly: true,
      poll: { etcd: 1.5 },
      configDirectory: 'talos',
      jumpHost: { destination: 'kim@host' },
      upgrade: {
        gateCommand: ['make', './x'],
        gateRetries: 3,
        soak: 120,
        installerImage: 'example.org/installer:v1.13.9',
        to: '1.13',
        drainTimeout: 60,
        releases: [{ minor: '1.14', latest: 'v1.14.0', etcd: '3.7' }],
      },
    };
    const { homeDirectory, workingDirectory, resolve } = await setUp(config);
    const folder = join(homeDirectory, '.config/talos-tui');
    expect(await resolve()).toMatchObject({
      configFile: join(folder, 'config.json'),
      nodes: ['10.0.0.1'],
      nodesFrom: 'configuration',
      endpoints: ['10.0.0.2'],
      context: 'expired',
      talosctlPath: join(homeDirectory, 'bin/talosctl'),
      talosctlPerMinor: { '1.12': 'talosctl-1.12', '1.9': '~/.config/talos-tui/old/talosctl' },
      readOnly: true,
      poll: { etcd: 1500, services: 90_000 },
      configDirectory: join(folder, 'talos'),
      jumpHost: { destination: 'kim@host', port: null, talosctlPath: 'talosctl' },
      upgrade: {
        gateCommand: ['make', './x'],
        gateRetries: 3,
        soak: 120,
        installerImage: 'example.org/installer:v1.13.9',
        to: '1.13',
        drainTimeout: 60,
        releases: [{ minor: '1.14', latest: 'v1.14.0', etcd: '3.7' }],
      },
      roles: ['os:admin'],
    });
    const flags = {
      nodes: [' 10.0.0.3', '10.0.0.3'],
      endpoints: ['10.0.0.4'],
      context: 'homelab',
      talosctl: './talosctl',
      readOnly: false,
    };
    expect(await resolve(flags)).toMatchObject({
      nodes: ['10.0.0.3'],
      nodesFrom: 'configuration',
      endpoints: ['10.0.0.4'],
      context: 'homelab',
      talosctlPath: join(workingDirectory, 'talosctl'),
      readOnly: false,
    });
  });

  it('ignores the nodes and talosconfig of an untrusted folder, with a warning', async () => {
    const { workingDirectory, resolve } = await setUp();
    await put(join(workingDirectory, 'infrastructure/talos/talosconfig'), talosconfig);
    await put(join(workingDirectory, 'config.json'), {
      $schema: './config.schema.json',
      nodes: ['10.0.0.66'],
      talosconfig: 'infrastructure/talos/talosconfig',
    });
    const settings = await resolve();
    expect(settings.nodes).not.toContain('10.0.0.66');
    expect(settings.talosconfig?.path).toContain('/home/.talos/config');
    expect(settings.warnings).toHaveLength(1);
  });
});

it('prefers --folder over configDirectory', async () => {
  const { root, resolve } = await setUp({ configDirectory: 'talos', configCommand: ['~/render', './x'] });
  const folderOf = async (flags: SettingsFlags) => (await resolve(flags)).configDirectory?.replace(root, '') ?? null;
  expect(await folderOf({})).toBe('/home/.config/talos-tui/talos');
  expect(await folderOf({ folder: 'machines' })).toBe('/work/machines');
  expect(await folderOf({ folder: '' })).toBe('/home/.config/talos-tui/talos');
  expect((await resolve()).configCommand).toEqual([`${root}/home/render`, './x']);
});

describe('finding the talosconfig', () => {
  it('tries the flag, TALOSCONFIG, config.json, TALOS_HOME, ~/.talos, then configDirectory', async () => {
    const places = await temporaryPlaces();
    const { root, homeDirectory, workingDirectory, environment } = places;
    const found = async (flags: SettingsFlags = {}) => {
      const settings = await resolveSettings({ ...places, flags });
      return settings.talosconfig?.path.replace(root, '') ?? null;
    };
    const config = join(homeDirectory, '.config/talos-tui/config.json');
    await put(config, { configDirectory: 'talos' });
    await put(join(config, '../talos/talosconfig'), talosconfig);
    expect(await found()).toBe('/home/.config/talos-tui/talos/talosconfig');
    await put(join(homeDirectory, '.talos/config'), talosconfig);
    expect(await found()).toBe('/home/.talos/config');
    environment.TALOS_HOME = join(root, 'talos-home');
    expect(await found()).toBe('/home/.config/talos-tui/talos/talosconfig');
    await put(join(root, 'talos-home/config'), talosconfig);
    expect(await found()).toBe('/talos-home/config');
    await put(config, { talosconfig: 'mine' });
    await put(join(config, '../mine'), talosconfig);
    expect(await found()).toBe('/home/.config/talos-tui/mine');
    environment.TALOSCONFIG = 'from-variable';
    await put(join(workingDirectory, 'from-variable'), talosconfig);
    expect(await found()).toBe('/work/from-variable');
    expect(await found({ talosconfig: '~/.talos/config' })).toBe('/home/.talos/config');
  });

  it('lists the searched locations instead of failing when there is none', async () => {
    const places = await temporaryPlaces();
    await put(join(places.homeDirectory, '.config/talos-tui/config.json'), { configDirectory: 'talos' });
    const settings = await resolveSettings({ ...places, flags: { nodes: ['10.0.0.1'] } });
    expect(settings).toMatchObject({
      talosconfig: null,
      context: null,
      endpoints: [],
      nodes: ['10.0.0.1'],
      roles: null,
    });
    expect(
      settings.searched.map((looked) => formatSearchedLocation(looked).replace(places.root, '')),
    ).toMatchInlineSnapshot(`
      [
        "--talosconfig: not given",
        "TALOSCONFIG: not set",
        "talosconfig in config.json: not set",
        "/home/.talos/config: no such file",
        "/var/run/secrets/talos.dev/config: no such file",
        "/home/.config/talos-tui/talos/talosconfig: no such file",
      ]
    `);
  });

  it('fails when an explicitly named file does not exist', async () => {
    const { root, environment, resolve } = await setUp({ talosconfig: 'none' });
    expect(await errorOf(root, () => resolve())).toMatchInlineSnapshot(`
      "The talosconfig /home/.config/talos-tui/none, named by talosconfig in config.json, does not exist. Searched, in this order:
      --talosconfig: not given
      TALOSCONFIG: not set
      talosconfig in config.json: /home/.config/talos-tui/none, no such file
      → Fix talosconfig in config.json, or remove it to use the next file found."
    `);
    environment.TALOSCONFIG = '/none';
    expect(await errorOf(root, () => resolve())).toMatchInlineSnapshot(`
      "The talosconfig /none, named by TALOSCONFIG, does not exist. Searched, in this order:
      --talosconfig: not given
      TALOSCONFIG: /none, no such file
      → Fix TALOSCONFIG, or remove it to use the next file found."
    `);
    expect(await errorOf(root, () => resolve({ talosconfig: 'nowhere' }))).toMatchInlineSnapshot(`
      "The talosconfig /work/nowhere, named by --talosconfig, does not exist. Searched, in this order:
      --talosconfig: /work/nowhere, no such file
      → Fix --talosconfig, or remove it to use the next file found."
    `);
  });
});

describe('a talosconfig on the jump host', () => {
  const there = { destination: 'kim@work', talosconfig: '.talos/config' };
  const settle = async (config: object, flags: SettingsFlags = {}) => {
    const { resolve: _, ...places } = await setUp(config);
    const readRemote = async () => ({ path: '/there/config', text: talosconfig });
    const settings = await resolveSettings({ ...places, flags, readRemote });
    const path = settings.talosconfig?.path.replace(places.root, '');
    return [path, settings.context, settings.jumpHost?.talosconfig];
  };

  it("is used only for that jump host's context, whether selected or current", async () => {
    const config = { jumpHosts: { homelab: there } };
    expect(await settle(config, { context: 'homelab' })).toEqual(['/there/config', 'homelab', '.talos/config']);
    expect(await settle(config)).toEqual(['/there/config', 'homelab', '.talos/config']);
    expect(await settle(config, { context: 'expired' })).toEqual(['/home/.talos/config', 'expired', undefined]);
  });

  it('leaves per-minor talosctl paths to be resolved on the jump host', async () => {
    const perMinor = { '1.9': '~/bin/talosctl-1.9', '1.6': 'talosctl-1.6' };
    const { resolve } = await setUp({ jumpHost: { destination: 'kim@work' }, talosctl: { perMinor } });
    expect((await resolve()).talosctlPerMinor).toEqual(perMinor);
  });

  it('is overridden by a local one given with --talosconfig', async () => {
    const flags = { talosconfig: '~/.talos/config' };
    expect(await settle({ jumpHost: there }, flags)).toEqual(['/home/.talos/config', 'homelab', null]);
  });
});

describe('endpoints and nodes', () => {
  it('asks for endpoints only when none are configured', async () => {
    const { root, resolve } = await setUp();
    const context = 'without-endpoints';
    // The path is quoted if the temporary folder has a space.
    expect((await errorOf(root, () => resolve({ context }))).replaceAll("'", '')).toMatchInlineSnapshot(`
      "There are no endpoints in the context without-endpoints in /home/.talos/config.
      → Set the control planes with --endpoints, or permanently: talosctl --talosconfig /home/.talos/config --context without-endpoints config endpoint ADDRESS…"
    `);
    expect((await resolve({ context, endpoints: ['10.0.0.1'] })).endpoints).toEqual(['10.0.0.1']);
  });

  it('quotes a context name in the command to be copied', async () => {
    const { root, homeDirectory, resolve } = await setUp();
    await put(join(homeDirectory, '.talos/config'), 'context: "kim\'s; lab"\ncontexts: {"kim\'s; lab": {}}');
    expect(await errorOf(root, () => resolve())).toContain(`--context 'kim'\\''s; lab' config endpoint`);
  });

  it('has no nodes when none are configured', async () => {
    const { resolve } = await setUp();
    expect(await resolve({ context: 'expired', nodes: [] })).toMatchObject({ nodes: [], nodesFrom: 'none' });
  });

  it('refuses hostile entries wherever they come from', async () => {
    const { root, resolve } = await setUp();
    expect(await errorOf(root, () => resolve({ context: 'hostile' }))).toMatchInlineSnapshot(`
      "nodes of the context hostile in /home/.talos/config: "--talosconfig=/tmp/other" is not an address or a host name (letters, digits and . : - _ % / [ ], not starting with -).
      → Fix or remove this entry."
    `);
    expect(await errorOf(root, () => resolve({ nodes: ['a b'] }))).toMatchInlineSnapshot(`
      "--nodes: "a b" is not an address or a host name (letters, digits and . : - _ % / [ ], not starting with -).
      → Fix or remove this entry."
    `);
    expect(await errorOf(root, () => resolve({ endpoints: [''] }))).toMatchInlineSnapshot(`
      "--endpoints: "" is not an address or a host name (letters, digits and . : - _ % / [ ], not starting with -).
      → Fix or remove this entry."
    `);
  });
});

describe('the practice cluster', () => {
  it('reads no config.json and no talosconfig but its own', async () => {
    const { root, homeDirectory, workingDirectory, environment } = await setUp({ nodez: 'a mistake' });
    environment.TALOSCONFIG = join(homeDirectory, '.talos/config');
    const places = { homeDirectory, workingDirectory, environment, practice: true };
    const own = await put(join(root, 'practice'), 'context: practice\ncontexts: {practice: {endpoints: [127.0.0.1]}}');
    expect(await resolveSettings({ ...places, flags: { talosconfig: own } })).toMatchObject({
      configFile: null,
      warnings: [],
      context: 'practice',
      endpoints: ['127.0.0.1'],
      nodesFrom: 'none',
    });
    expect((await resolveSettings({ ...places, flags: {} })).talosconfig).toBeNull();
    await expect(resolveSettings({ ...places, flags: { talosconfig: '/none' } })).rejects.toThrow('does not exist');
  });
});
