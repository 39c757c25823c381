import { createHash } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import { text as bodyOf } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import type { NodeExtensions } from '../../../source/domain/cluster/nodes/node.ts';
import { formatSchematicYaml } from '../../../source/domain/deploy/extensions.ts';
import type { SchematicProposal } from '../../../source/domain/extensions/proposal.ts';
import { openExtensionsSource, resolveSchematicEditInput } from '../../../source/program/extensions/extensions.ts';
import { createDownloader } from '../../../source/program/releases/download.ts';
import { addExtension } from '../../helpers/extensions.ts';
import { makeNode } from '../../helpers/nodes.ts';
import { type Reply, serveReleases } from '../../helpers/release-server.ts';

const idOf = (text: string) => createHash('sha256').update(text).digest('hex');
const running = 'customization:\n    extraKernelArgs:\n        - nomodeset\n';
const wanted = formatSchematicYaml(['siderolabs/zfs'], running);
const listPath = '/version/v1.13.1/extensions/official';

const nodeWith = (more: Partial<NodeExtensions> = { contents: running }) =>
  makeNode('192.168.1.101', {
    hostname: 'ryzen',
    extensions: { schematic: idOf(running), list: [], ...more },
  });

async function open(files: Record<string, Reply>, timeoutMs = 10_000) {
  const { url, asked } = await serveReleases(files);
  const source = openExtensionsSource({ url, download: createDownloader({}, timeoutMs) });
  source.mark([addExtension('zfs')]);
  return { source, asked };
}

/** As the factory answers a POST: 201, with the id and the stored text. */
const stores =
  (change = (text: string) => text) =>
  (response: ServerResponse) =>
    void bodyOf(response.req)
      .then(change)
      .then((schematic) => response.writeHead(201).end(JSON.stringify({ id: idOf(schematic), schematic })));

describe('the running schematic', () => {
  it('comes from the node without any request', async () => {
    const { source, asked } = await open({});
    expect((await source.propose([nodeWith()]))?.schematics).toMatchObject([{ text: wanted, to: idOf(wanted) }]);
    expect(asked).toEqual([]);
  });

  it('comes from the factory if the node does not show it, and only if it matches the id', async () => {
    const files = { [`/schematics/${idOf(running)}`]: running };
    const { source } = await open(files);
    expect((await source.propose([nodeWith({})]))?.schematics).toMatchObject([{ text: wanted }]);
    files[`/schematics/${idOf(running)}`] = 'customization: {}\n';
    expect(await source.propose([nodeWith({})])).toMatchObject({
      schematics: [],
      problems: [expect.stringContaining('does not match the id')],
    });
  });

  it('cannot be changed on a node with a custom image', async () => {
    const { source } = await open({});
    const custom = nodeWith({ schematic: null, list: [{ name: 'own-driver', version: '1' }] });
    expect((await source.propose([custom]))?.problems).toEqual(['ryzen cannot be changed: it runs a custom image']);
  });
});

describe('sending a schematic to the Image Factory', () => {
  async function send(reply: Reply, timeoutMs?: number) {
    const { source } = await open({ '/schematics': reply }, timeoutMs);
    const sent = await source.send((await source.propose([nodeWith()])) as SchematicProposal);
    return sent?.schematics[0]?.to ?? source.getState().problem;
  }

  it('uses the id that the factory returns, even if it reformats the YAML', async () => {
    expect(await send(stores())).toBe(idOf(wanted));
    const narrow = (text: string) => text.replaceAll('    ', '  ');
    expect(await send(stores(narrow))).toBe(idOf(narrow(wanted)));
  });

  it.each<[string, Reply, string]>([
    ['is down', (response) => response.writeHead(503).end(), 'HTTP status 503'],
    ['sends a web page', '<html>', 'not valid JSON'],
    ['sends another id', JSON.stringify({ id: idOf('other') }), 'did not return the id'],
    ['drops a part', stores((text) => text.replace(/.*nomodeset\n/, '')), 'did not return the id'],
  ])('fails if the factory %s', async (_, reply, problem) => {
    expect(await send(reply)).toContain(problem);
  });

  it('fails if the factory is slow', async () => {
    expect(await send(() => {}, 50)).toContain('timed out');
  });

  it("does not send a private factory's schematic to the public one", async () => {
    const source = openExtensionsSource({ url: 'https://factory.talos.dev', download: () => expect.unreachable() });
    source.mark([addExtension('zfs')]);
    const proposal = await source.propose([nodeWith({ contents: running, factory: 'factory.lan' })]);
    expect(await source.send(proposal as SchematicProposal)).toBeNull();
    expect(source.getState().problem).toContain('set upgrade.imageFactory');
  });

  it('returns null if the page is closed in the meantime', async () => {
    const { source } = await open({ '/schematics': stores() });
    const sent = source.send((await source.propose([nodeWith()])) as SchematicProposal);
    source.close();
    expect([await sent, source.getState().problem]).toEqual([null, null]);
  });
});

describe("the Image Factory's extension list", () => {
  it('has each description sanitised to one line', async () => {
    const { source } = await open({
      [listPath]: JSON.stringify([{ name: 'siderolabs/zfs', ref: 'r', description: 'ZFS\nfile system\n' }]),
    });
    await source.list([nodeWith()]);
    expect(source.getState().official).toEqual([{ name: 'siderolabs/zfs', description: 'ZFS file system' }]);
  });

  it.each(['{}', '[]', '[{"name":"a/b\\n    meta:"}]'])('is rejected when the response is %s', async (reply) => {
    const { source } = await open({ [listPath]: reply });
    await source.list([nodeWith()]);
    expect(source.getState()).toMatchObject({
      official: null,
      problem: expect.stringContaining('not a list of extensions'),
    });
  });
});

it('resolves a typed extension name, or suggests a close match', () => {
  const typed = (name: string, known: readonly string[] | null = ['siderolabs/i915', 'siderolabs/iscsi-tools']) =>
    resolveSchematicEditInput({ kind: 'extension', name, isAdded: true }, known);
  expect([typed('iscsi-tools'), typed('i915-ucode'), typed('zfs', null)]).toEqual(
    ['iscsi-tools', 'i915', 'zfs'].map(addExtension),
  );
  expect(typed('icsci-tools')).toBe('unknown extension "icsci-tools"; did you mean iscsi-tools?');
  expect(typed('a b', null)).toBe('"a b" is not the name of an extension');
});
