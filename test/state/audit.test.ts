import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openAuditLog, readAuditedChanges, withAuditIds } from '../../source/state/audit.ts';
import { AppError } from '../../source/text/errors.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { homelabNode, memberId } from '../helpers/nodes.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-audit-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const entry = { cluster: 'homelab', node: '10.0.0.1', what: ['talosctl', 'reboot'], outcome: 'begun' };
const now = () => Date.UTC(2026, 10, 23, 4, 20);
const file = () => path.join(folder, 'state', 'audit.jsonl');
const lines = () => readFileSync(file(), 'utf8').trimEnd().split('\n');

describe('the audit log', () => {
  it('appends one JSON line per entry to a file with mode 0600', () => {
    const { note } = openAuditLog(path.join(folder, 'state'), now);
    note(entry);
    openAuditLog(path.join(folder, 'state'), now).note({ ...entry, outcome: 'exit\ncode 0', node: null });
    expect(lines().map((line) => JSON.parse(line))).toEqual([
      { at: '2026-11-23T04:20:00.000Z', pid: process.pid, ...entry },
      { at: '2026-11-23T04:20:00.000Z', pid: process.pid, ...entry, outcome: 'exit\ncode 0', node: null },
    ]);
    expect(statSync(file()).mode & 0o777).toBe(0o600);
  });

  const changes = (clusterKey: string | null = null) =>
    readAuditedChanges(path.join(folder, 'state'), { clusterKey, names: ['homelab'] });

  it('records stable identifiers for the cluster, the machine and a removed etcd member', () => {
    const ryzen = homelabNode('ryzen', { identity: 'id-ryzen' });
    const { note } = withAuditIds(openAuditLog(path.join(folder, 'state'), now), 'own', () => clusterOf([ryzen]));
    note({ ...entry, node: ryzen.address, what: ['talosctl', 'etcd', 'remove-member', memberId('intel')] });
    expect(changes('own')).toMatchObject([
      { clusterKey: 'own', machine: 'id-ryzen', name: 'intel', hosts: ['192.168.1.102'] },
    ]);
    expect(changes('other')).toEqual([]);
  });

  it.each([
    ['v1.13.1', 'v1.13.1'],
    ['v1.13.1; reboot', undefined],
  ])('reads %j, the version before an upgrade, as %j', (fromVersion, wanted) => {
    const { note } = openAuditLog(path.join(folder, 'state'), now);
    note({ ...entry, what: ['talosctl', 'upgrade', '--image', 'a/installer:v1.13.4'], fromVersion });
    expect(changes().map((one) => one.kind === 'upgrade' && one.fromVersion)).toEqual([wanted]);
  });

  it('finds a cluster’s changes behind any number of another’s', () => {
    const line = (clusterKey: string, node: string) =>
      `${JSON.stringify({ at: '2026-11-23T04:20:00.000Z', ...entry, node, clusterKey, outcome: 'begun' })}\n`;
    mkdirSync(path.dirname(file()));
    const own = 'aaaaaaaaaaaaaaaa';
    const busy = line('bbbbbbbbbbbbbbbb', '10.0.9.1').repeat(5000);
    appendFileSync(file(), [line(own, '10.0.0.1'), line(own, '10.0.0.2'), busy, line(own, '10.0.0.3')].join(''));
    expect(changes(own).map(({ node }) => node)).toEqual(['10.0.0.1', '10.0.0.2', '10.0.0.3']);
  });

  it('reads as empty if its path is a directory', () => {
    mkdirSync(path.join(file(), 'inner'), { recursive: true });
    expect(changes()).toEqual([]);
  });

  it('lists each started change as failed, succeeded or unknown', () => {
    const { note } = openAuditLog(path.join(folder, 'state'), now);
    for (const outcome of ['begun', 'exit code 1', 'begun', 'exit code 0', 'begun']) note({ ...entry, outcome });
    const change = { at: now(), node: '10.0.0.1', kind: 'reboot' };
    expect(changes()).toMatchObject(['failed', 'succeeded', 'unknown'].map((end) => ({ ...change, end })));
  });

  it('strips escape sequences from the entries it reads', () => {
    openAuditLog(path.join(folder, 'state'), now).note({
      ...entry,
      what: ['talosctl', 'x\u001b[2J'],
      member: '\u001b[2Jy',
    });
    expect(changes()[0]?.what).not.toContain('\u001b');
  });

  it('starts a new line after a truncated entry', () => {
    const { note } = openAuditLog(path.join(folder, 'state'), now);
    note(entry);
    appendFileSync(file(), '{"at":"2026');
    note(entry);
    expect(lines()).toHaveLength(3);
    expect(JSON.parse(lines()[2] ?? '')).toMatchObject(entry);
  });

  it('throws if it cannot be written, and does not follow symlinks', () => {
    const { note } = openAuditLog(path.join(folder, 'state'), now);
    mkdirSync(file(), { recursive: true });
    expect(() => note(entry)).toThrow(AppError);
    rmSync(file(), { recursive: true });
    symlinkSync(path.join(folder, 'elsewhere'), file());
    expect(() => note(entry)).toThrow(/the audit log .+ cannot be written/);
  });
});
