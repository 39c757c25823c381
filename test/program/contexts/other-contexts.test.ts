import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { resolveSettings } from '../../../source/config/resolve.ts';
import { ReplacedClusterError } from '../../../source/config/same-cluster.ts';
import type { SettingsFlags } from '../../../source/config/settings.ts';
import { getContextFlags, withPinnedContext } from '../../../source/program/contexts/other-contexts.ts';
import { AppError } from '../../../source/text/errors.ts';
import { fixture, put, temporaryPlaces } from '../../config/temporary-places.ts';

const { crt } = parse(readFileSync(fixture, 'utf8')).contexts.homelab;
const prod = { endpoints: ['10.0.1.1'], ca: btoa('prod'), crt };
const staging = { endpoints: ['10.0.2.1'], ca: btoa('staging'), crt };
const contexts = { prod, staging, reader: prod, twin: { ...prod, endpoints: ['10.0.3.1'] } };

async function open(config: object = {}) {
  const places = await temporaryPlaces();
  const inHome = (file: string) => join(places.homeDirectory, file);
  const save = (value: object, file = '.talos/config') => put(inHome(file), stringify(value));
  await save({ context: 'prod', contexts });
  await put(inHome('.config/talos-tui/config.json'), config);
  return { save, inHome, resolve: (flags: SettingsFlags) => resolveSettings({ ...places, flags }) };
}

it('flags that name nodes, endpoints or a folder stay with their cluster', async () => {
  const { resolve } = await open({ contexts: { staging: { configDirectory: '/staging' } } });
  const flags = { nodes: ['10.0.1.7'], endpoints: ['10.0.1.9'], folder: '/prod', readOnly: true };
  const own = { nodes: flags.nodes, endpoints: flags.endpoints, configDirectory: '/prod' };
  const first = withPinnedContext(flags, await resolve(flags));
  expect(await resolve(getContextFlags(first, 'staging'))).toMatchObject({
    nodes: [],
    endpoints: staging.endpoints,
    configDirectory: '/staging',
    readOnly: true,
  });
  expect(await resolve(getContextFlags(first, 'twin'))).toMatchObject({ configDirectory: null });
  expect(await resolve(getContextFlags(first, 'prod'))).toMatchObject(own);
});

describe('the nodes, endpoints and folder of config.json', () => {
  const config = { nodes: ['10.0.9.7'], endpoints: ['10.0.9.9'], configDirectory: '/talos' };

  it.each([
    ['the current context', {}, {}, true],
    ['the current context, by name', {}, { context: 'prod' }, true],
    ['another role in that cluster', {}, { context: 'reader' }, true],
    ['another cluster', {}, { context: 'staging' }, false],
    ['another cluster with the same secrets', {}, { context: 'twin' }, false],
    ['the context that it names', { context: 'staging' }, {}, true],
    ['the current context if it names another', { context: 'staging' }, { context: 'prod' }, false],
    [
      'a context that is typed with the file',
      {},
      { context: 'staging', config: '~/.config/talos-tui/config.json' },
      true,
    ],
    ['its talosconfig', { talosconfig: '~/.talos/config' }, { talosconfig: '~/.talos/config' }, true],
    ['a copy of its talosconfig', { talosconfig: '~/.talos/config' }, { talosconfig: '~/copy' }, true],
    ['another cluster’s talosconfig', { talosconfig: '~/.talos/config' }, { talosconfig: '~/other' }, false],
  ])('for %s', async (_, more, flags, isApplied) => {
    const { resolve, save } = await open({ ...config, ...more });
    await save({ context: 'admin', contexts: { admin: prod } }, 'copy');
    await save({ context: 'prod', contexts: { prod: { ...prod, ca: btoa('other') } } }, 'other');
    const { nodes, endpoints, folderNamedFor } = await resolve(flags);
    expect({ nodes, endpoints, folderNamedFor }).toEqual(
      isApplied
        ? { nodes: config.nodes, endpoints: config.endpoints }
        : { nodes: [], endpoints: [expect.stringMatching(/^10\.0\.[1-3]\.1$/)], folderNamedFor: 'another cluster' },
    );
  });

  it('stay with their cluster when another is opened first, or becomes the current one', async () => {
    const { resolve, save } = await open(config);
    const flags = { context: 'staging' };
    const first = withPinnedContext(flags, await resolve(flags));
    await save({ context: 'staging', contexts });
    expect((await resolve(first)).endpoints).toEqual(staging.endpoints);
    expect((await resolve(getContextFlags(first, 'prod'))).endpoints).toEqual(config.endpoints);
  });
});

describe('a talosconfig that changes', () => {
  const omni = { endpoints: ['https://omni.example'], auth: { siderov1: {} }, cluster: 'prod' };

  it.each([
    ['another CA', prod, staging, ReplacedClusterError],
    ['another cluster of Omni', omni, { ...omni, cluster: 'staging' }, ReplacedClusterError],
    ['half of a CA', prod, { endpoints: prod.endpoints, ca: 'cH' }, AppError],
    ['more endpoints', prod, { ...prod, endpoints: ['10.0.1.1', '10.0.1.2'] }, undefined],
    ['the same cluster of Omni', omni, omni, undefined],
  ])('to %s', async (_, before, after, kind) => {
    const { resolve, save } = await open();
    await save({ context: 'admin', contexts: { admin: before } });
    const pinned = withPinnedContext({}, await resolve({}));
    await save({ context: 'admin', contexts: { admin: after } });
    const error = await resolve(pinned).then(
      () => undefined,
      (thrown) => thrown,
    );
    expect(error?.constructor).toBe(kind);
  });
});
