import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Settings } from '../../source/config/settings.ts';
import { createNodeRecord, type NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { readRememberedCluster, saveRememberedCluster } from '../../source/program/remembered-file.ts';
import { toSavedNodeNames } from '../../source/program/remembered-nodes.ts';
import { createInitialClusterState } from '../../source/state/cluster.ts';

const settings = { context: 'homelab', endpoints: ['10.0.0.1'] } as unknown as Settings;
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-names-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const named = (address: string, hostname: string | null): NodeRecord => ({
  ...createNodeRecord(address, ['talosconfig']),
  announced: { hostname, role: 'worker', addresses: [] },
});

function namesOf(...nodes: readonly NodeRecord[]) {
  const start = { context: 'homelab', readOnly: false, endpoints: [], nodes: [], roles: null } as const;
  const empty = createInitialClusterState({ ...start, source: 'talosconfig', certificateNotAfter: null, now: 0 });
  const byId = Object.fromEntries(nodes.map((node) => [node.address, node]));
  return toSavedNodeNames({ ...empty, nodes: { ids: nodes.map(({ address }) => address), byId } }, Date.now());
}

const view = { sort: { column: 'health', reversed: true }, filter: 'ryzen' };
const nothing = { nodes: {}, view: {} };

/** As when the live view of this cluster ends. */
const write = (names: ReturnType<typeof namesOf>) =>
  saveRememberedCluster(folder, settings, { names, before: {}, view });

const fileIn = (): string => path.join(folder, 'names', readdirSync(path.join(folder, 'names'))[0] ?? '');

describe('remembered node names', () => {
  it('are stored per cluster in a private file', async () => {
    await write(namesOf(named('10.0.0.1', 'ryzen'), named('10.0.0.2', null)));
    const at = expect.any(Number);
    expect(readRememberedCluster(folder, settings)).toEqual({
      nodes: { '10.0.0.1': { hostname: 'ryzen', role: 'worker', at } },
      view,
    });
    expect(readRememberedCluster(folder, { ...settings, context: 'work' })).toEqual(nothing);
    expect(readRememberedCluster(folder, { ...settings, endpoints: ['10.0.0.9'] })).toEqual(nothing);
    expect(statSync(fileIn()).mode & 0o777).toBe(0o600);
  });

  it('are stored without health data', async () => {
    await write(namesOf(named('10.0.0.1', 'ryzen')));
    expect(Object.keys(JSON.parse(readFileSync(fileIn(), 'utf8')))).toEqual(['at', 'nodes', 'view']);
    expect(JSON.parse(readFileSync(fileIn(), 'utf8')).nodes).toEqual([['10.0.0.1', 'ryzen', 'worker']]);
  });

  it.each([
    ['no JSON', '{"at":'],
    ['a list', '[]'],
    ['null', 'null'],
    ['another form', '{"at":1,"nodes":{}}'],
    ['a time to come', '{"at":99999999999999,"nodes":[["10.0.0.1","ryzen","worker"]]}'],
    ['odd entries', '{"at":1,"nodes":[null,[],["a"],["a","b","king"],["a",1,"worker"],["a","\\u0007","worker"]]}'],
    ['much too much', `{"at":1,"nodes":[["a","${'b'.repeat(300_000)}","worker"]]}`],
  ])('are ignored if the file contains %s', async (_, text) => {
    await write(namesOf(named('10.0.0.1', 'ryzen')));
    writeFileSync(fileIn(), text);
    expect(readRememberedCluster(folder, settings)).toEqual(nothing);
  });

  it('are kept when no node reports a name, while the view is still updated', async () => {
    await write(namesOf(named('10.0.0.1', 'ryzen')));
    const { nodes } = readRememberedCluster(folder, settings);
    await saveRememberedCluster(folder, settings, { names: namesOf(), before: nodes, view: { filter: 'intel' } });
    expect(readRememberedCluster(folder, settings)).toEqual({ nodes, view: { filter: 'intel' } });
  });

  it('are stripped of escape sequences and control characters', async () => {
    await write(namesOf(named('10.0.0.1', 'ryzen')));
    writeFileSync(fileIn(), '{"at":1,"nodes":[["10.0.0.1","\\u001b[31mry\\nzen\\u202e","worker"]]}');
    expect(readRememberedCluster(folder, settings).nodes['10.0.0.1']?.hostname).toBe('ry zen');
  });

  it('are silently not saved when the folder is unwritable', async () => {
    writeFileSync(path.join(folder, 'names'), '');
    chmodSync(path.join(folder, 'names'), 0o400);
    await write(namesOf(named('10.0.0.1', 'ryzen')));
    expect(readRememberedCluster(folder, settings)).toEqual(nothing);
  });
});
