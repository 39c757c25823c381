import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { resolveSettings } from '../../source/config/resolve.ts';
import { getTrustStatus } from '../../source/config/trust.ts';
import { hasRunSucceeded } from '../../source/domain/run/machine/transitions.ts';
import { openAuditLog } from '../../source/state/audit.ts';
import { findRun } from '../../source/state/run/find-run.ts';
import { listJournalFiles, readJournal } from '../../source/state/run/journal.ts';
import { replayJournal } from '../../source/state/run/run-progress.ts';
import { fixture, put, temporaryPlaces } from '../config/temporary-places.ts';

/** What version 0.1 has stored: every later version must open it. */
const stored = 'test/fixtures/state-0.1';
const clusterId = '73540b0f585f07c16abdde308293913b';

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** A copy, as a later version finds it. */
function copyOf(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'talos-tui-stored-'));
  folders.push(folder);
  cpSync(join(stored, name), folder, { recursive: true });
  return folder;
}

it('offers to resume an upgrade that was left half-way', () => {
  const found = findRun(copyOf('unfinished'), clusterId);
  if (found.kind !== 'run') throw new Error(found.kind);
  expect(found.state.phase).not.toBe('ended');
  expect(found.state.plan.nodes.map(({ name }) => name)).toEqual(['intel', 'm1mac', 'ryzen']);
  expect(found.state.nodes.map(({ state }) => state)).toEqual(['done', 'waiting', 'waiting']);
  expect(found.state.at).toBe(1);
});

it('recognizes a finished upgrade as finished', () => {
  const folder = copyOf('finished');
  expect(listJournalFiles(folder)).toHaveLength(1);
  expect(findRun(folder, clusterId).kind).toBe('none');
});

it('keeps the audit log, and adds to it', () => {
  const folder = copyOf('finished');
  const file = join(folder, 'audit.jsonl');
  const before = readFileSync(file, 'utf8');
  openAuditLog(folder).note({
    cluster: 'homelab',
    node: '127.0.0.1',
    what: ['talosctl', 'reboot'],
    outcome: 'begun',
  });
  const after = readFileSync(file, 'utf8');
  expect(after.startsWith(before)).toBe(true);
  expect(after.slice(before.length).trim().split('\n')).toHaveLength(1);
});

it('still trusts a folder, and reads its config.json', async () => {
  const places = await temporaryPlaces();
  const text = readFileSync(join(stored, 'config.json'), 'utf8');
  const list = readFileSync(join(stored, 'finished/trusted.json'), 'utf8');
  const folder = join(places.homeDirectory, '.local/state/talos-tui');
  await put(join(folder, 'trusted.json'), list.replace('/home/kim/infra', places.workingDirectory));
  expect(await getTrustStatus(places, places.workingDirectory, text)).toBe('trusted');
  await put(join(places.workingDirectory, 'config.json'), text);
  await put(join(places.homeDirectory, '.talos/config'), readFileSync(fixture, 'utf8'));
  const settings = await resolveSettings({ ...places, flags: {} });
  expect(settings.upgrade).toMatchObject({ order: 'workers-first', soak: 5 });
});

it('replays a journal of version 4 to its end, without the final check of later versions', () => {
  const record = readJournal('test/fixtures/journals/version-4.jsonl');
  if (!record) throw new Error('no journal');
  const { state } = replayJournal(record.plan, record.entries);
  expect([record.plan.storage?.systems[0]?.id, hasRunSucceeded(state)]).toEqual(['longhorn', true]);
});
