import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { resolveSettings } from '../../source/config/resolve.ts';
import type { Settings } from '../../source/config/settings.ts';
import {
  createLocalTransport,
  getInitialNodes,
  openLocalTransport,
  withOmniSignIn,
} from '../../source/program/transport.ts';
import { rawOutputEnvironment } from '../../source/talosctl/early-child.ts';
import { noBrowserEnvironment } from '../../source/talosctl/omni-runner.ts';
import { privateFileChildPath } from '../../source/talosctl/private-file.ts';

const program = { file: 'node', leadingArguments: ['simulator.js'], environment: { PRACTICE: '1' } };
const target = { endpoint: '192.0.2.1', nodes: ['192.0.2.2'] };
const omni = { auth: { siderov1: { identity: 'kim@example.com' } } };

/** @param context - is added to the talosconfig's only context */
function readSettings(context: object = {}): Promise<Settings> {
  const folder = mkdtempSync(`${tmpdir()}/transport-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const contexts = { lab: { endpoints: ['192.0.2.1'], ...context } };
  writeFileSync(`${folder}/config`, JSON.stringify({ context: 'lab', contexts }));
  const flags = { talosconfig: `${folder}/config` };
  return resolveSettings({ environment: {}, workingDirectory: folder, homeDirectory: folder, flags });
}

async function openWith(variables: Readonly<Record<string, string>>, context: object = {}) {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of ['HTTPS_PROXY', 'https_proxy', 'NO_PROXY', 'no_proxy']) vi.stubEnv(name, variables[name] ?? '');
  return openLocalTransport(await readSettings(context), program, '/nonexistent');
}

it('starts the given program for the configured talosctl, and any other talosctl as it is', async () => {
  const settings = await readSettings();
  const transport = createLocalTransport(settings, program);
  const other = transport.step('/opt/talosctl', ['reboot'], target);
  expect(other).toEqual({
    file: '/opt/talosctl',
    arguments: expect.arrayContaining(['reboot', '192.0.2.2']),
    environment: rawOutputEnvironment,
  });
  expect(transport.step(settings.talosctlPath, ['reboot'], target)).toEqual({
    file: 'node',
    arguments: ['simulator.js', ...other.arguments],
    environment: { ...rawOutputEnvironment, PRACTICE: '1' },
  });
});

it('marks a step that reads an unnamed file', async () => {
  const transport = createLocalTransport(await readSettings(), program);
  expect(transport.step('talosctl', ['apply-config', '-f', privateFileChildPath], target).hasInput).toBe(true);
});

it('names the talosconfig and its context', async () => {
  const settings = await readSettings();
  const { identity } = createLocalTransport(settings, program);
  expect(identity).toEqual({ talosconfig: settings.talosconfig?.path, context: 'lab' });
});

it.each([{ talosconfig: null }, { context: null }])('opens with %j, but has no identity', async (missing) => {
  const settings = { ...(await readSettings()), ...missing };
  const transport = withOmniSignIn(settings, await openLocalTransport(settings, program, '/nonexistent'));
  expect(() => transport.identity).toThrow('no talosconfig');
});

it('keeps the steps of an Omni context from opening a browser', async () => {
  const transport = createLocalTransport(await readSettings(omni), program);
  expect(transport.step('talosctl', ['reboot'], target).environment).toMatchObject(noBrowserEnvironment);
});

it('wraps the runner only for an Omni context', async () => {
  const settings = await readSettings();
  const transport = createLocalTransport(settings, program);
  expect(withOmniSignIn(settings, transport)).toBe(transport);
  const wrapped = withOmniSignIn(await readSettings(omni), transport);
  expect(wrapped.open).not.toBe(transport.open);
  expect(wrapped.step).toBe(transport.step);
});

it('starts with the nodes of the talosconfig, or else with each endpoint once', async () => {
  const named = await readSettings({ nodes: ['192.0.2.7'] });
  expect(getInitialNodes(named)).toEqual({ nodes: ['192.0.2.7'], source: 'talosconfig' });
  const unnamed = await readSettings({ endpoints: ['192.0.2.1', '192.0.2.1:50000'] });
  expect(getInitialNodes(unnamed)).toEqual({ nodes: ['192.0.2.1'], source: 'endpoint' });
});

it('gives Kubernetes requests a dialer only if the talosconfig has a proxy', async () => {
  expect((await openWith({})).dial).toBeNull();
  expect((await openWith({}, { 'proxy-url': 'http://file:2' })).dial).toEqual(expect.any(Function));
});

it.each(['HTTPS_PROXY', 'https_proxy'])('names the proxy in %s as its route', async (setIn) => {
  expect((await openWith({ [setIn]: 'http://env:1' })).route).toEqual({ kind: 'proxy', address: 'env:1', setIn });
});

it.each([
  ['darwin', { kind: 'macOS' }],
  ['linux', undefined],
])('without a proxy on %s, has the route %j', async (value, route) => {
  const { platform } = process;
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
  Object.defineProperty(process, 'platform', { value });
  expect((await openWith({})).route).toEqual(route);
});

it('refuses a proxy-url that is no proxy URL', async () => {
  await expect(openWith({}, { 'proxy-url': 'ftp://file:2' })).rejects.toMatchObject({ kind: 'configuration' });
});

it("exempts the step's own endpoint from the proxy of a drain", async () => {
  const transport = await openWith({}, { 'proxy-url': 'http://file:2' });
  const step = transport.step('talosctl', ['reboot'], { ...target, endpoint: '192.0.2.9' });
  expect(step.secretEnvironment).toMatchObject({ NO_PROXY: '192.0.2.9:50000' });
});
