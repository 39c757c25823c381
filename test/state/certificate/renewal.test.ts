import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { withNewCertificate } from '../../../source/config/edit-talosconfig.ts';
import { createFileWriters } from '../../../source/program/file-writers.ts';
import { createCertificateRenewer, type RenewalOptions } from '../../../source/state/certificate/renewal.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import type { Reading, RequestOptions } from '../../../source/talosctl/reading.ts';
import { AppError } from '../../../source/text/errors.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

const made = 'context: x\ncontexts: {x: {ca: bmV3, crt: bmV3, key: bmV3}}\n';
const before = 'context: work\ncontexts:\n  work: {ca: b2xk, crt: b2xk, key: b2xk}\n  other: {}\n';

const done: Reading<true> = {
  values: new Map([['192.168.1.101', true]]),
  errors: new Map(),
  endpointFailure: null,
  endpointAnswered: true,
  durationMs: 1,
};

async function setUp(options: Partial<RenewalOptions> = {}) {
  const folder = await mkdtemp(path.join(tmpdir(), 'renewal-'));
  const talosconfig = path.join(folder, 'config');
  writeFileSync(talosconfig, before, { mode: 0o644 });
  const asked: string[] = [];
  const renewal = createCertificateRenewer({
    cluster: createClusterStore(clusterOf(homelabNodes)),
    channel: {
      readFromNodes: (nodes, read, { signal, timeoutMs = 1 }) => read(nodes, { endpoint: 'e', signal, timeoutMs }),
    },
    client: {
      async createTalosconfig(node: string, roles: readonly string[], file: string, _: RequestOptions) {
        asked.push(`${node} ${roles.join()}`);
        writeFileSync(file, made, { flag: 'wx' });
        return done;
      },
    },
    talosconfig,
    replaceIn: async (text, text2) => withNewCertificate(text, 'work', text2),
    writers: createFileWriters(path.join(folder, 'state')),
    describeFileError: () => ({ reason: 'the disk is full', next: 'Free some space.' }),
    ...options,
  });
  const end = async () => {
    renewal.start();
    await vi.waitFor(() => expect(renewal.getState().kind).not.toBe('running'), { timeout: 60_000 });
    return renewal.getState();
  };
  return { folder, talosconfig, asked, end };
}

describe('the renewal of the client certificate', () => {
  it('calls one control plane and backs up the old talosconfig, both files with mode 0600', async () => {
    const { folder, talosconfig, asked, end } = await setUp();
    const state = await end();
    const backups = path.join(folder, 'state', 'backups');
    const backup = path.join(backups, readdirSync(backups).join());
    expect(state).toEqual({ kind: 'done', backup });
    expect(readdirSync(folder)).toEqual(['config', 'state']);
    expect(asked).toEqual(['192.168.1.101 os:admin']);
    expect(readFileSync(talosconfig, 'utf8')).toBe(before.replaceAll('b2xk', 'bmV3'));
    expect(readFileSync(backup, 'utf8')).toBe(before);
    expect([talosconfig, backup].map((file) => statSync(file).mode & 0o777)).toEqual([0o600, 0o600]);
  });

  it('leaves everything as it is if talosctl fails', async () => {
    const failure = { kind: 'permission', message: 'not authorized', hint: 'use os:admin' } as const;
    const error = { ...failure, connection: false, isFromNode: true };
    const refused = { ...done, values: new Map(), errors: new Map([['192.168.1.101', error]]) };
    const { folder, talosconfig, end } = await setUp({
      client: { createTalosconfig: async () => refused },
    });
    expect(await end()).toEqual({ kind: 'failed', problem: 'not authorized', hint: 'use os:admin' });
    expect(readFileSync(talosconfig, 'utf8')).toBe(before);
    expect(readdirSync(folder)).toEqual(['config']);
  });

  it('says why the file could not be written', async () => {
    const full = async () => {
      throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
    };
    const { talosconfig, end } = await setUp({ writers: { createFile: full, replaceFile: full, saveBackup: full } });
    expect(await end()).toEqual({
      kind: 'failed',
      problem: `${talosconfig} could not be replaced: the disk is full`,
      hint: 'Free some space.',
    });
    expect(existsSync(`${talosconfig}.lock`)).toBe(false);
  });

  it('refuses a context that it cannot change, with the reason', async () => {
    const { end } = await setUp({
      replaceIn: async () => {
        throw new AppError('configuration', 'no plain value');
      },
    });
    expect(await end()).toEqual({ kind: 'failed', problem: 'no plain value', hint: null });
  });
});
