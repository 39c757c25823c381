import { describe, expect, it } from 'vitest';
import { filesTab } from '../../../source/views/tabs/files-tab.ts';
import { fileChoices, fileReadings, printed } from '../../helpers/files.ts';
import { notTold, reported, sheetOf, sheetText, tabInput } from '../../helpers/tabs.tsx';

const usage = fileChoices({ mode: 'usage', sort: 'size' });

describe('a folder', () => {
  it('is listed as a table in the chosen sort order', async () => {
    const readings = await fileReadings('/var/mnt/data');
    const text = (sort: 'name' | 'size' | 'time') =>
      sheetText(sheetOf('files', readings, { choices: fileChoices({ path: '/var/mnt/data', sort }) }));
    expect(text('name')).toMatchSnapshot();
    expect(text('size').split('\n')[2]).toContain('two  blanks.txt');
    expect(text('time')).toContain('newest first');
  });

  it('keeps an entry’s path, exact size and label for the full details', async () => {
    const readings = await fileReadings('/var/mnt/data');
    const { sections } = sheetOf('files', readings, { choices: fileChoices({ path: '/var/mnt/data' }) });
    expect(sections[0]?.rows[0]?.details?.()).toEqual([
      { label: 'path', text: '/var/mnt/data/-rf', isMinor: true },
      { label: 'bytes', text: '12', isMinor: true },
      { label: 'label', text: 'system_u:object_r:ephemeral_t:s0', isMinor: true },
    ]);
  });

  it('view also handles a single file, an incomplete listing and a secrets warning', async () => {
    const file = await fileReadings('/etc/hosts');
    const hosts = sheetOf('files', file, { choices: fileChoices({ path: '/etc/hosts' }) });
    expect(hosts.summary).toBe('/etc/hosts, file');
    expect(hosts.sections[0]?.rows[0]?.details?.()[0]?.text).toBe('/etc/hosts');
    const lacking = { [printed.list('/var')]: reported({ isFolder: true, entries: [], mayBeIncomplete: true }) };
    expect(sheetOf('files', lacking).notes[0]?.text).toContain('incomplete; files that disappeared');
    const asked = sheetOf('files', file, { choices: fileChoices({ asked: '/etc/x.key' }) });
    expect(asked.notes[0]?.text).toContain('/etc/x.key may hold secrets');
  });
});

describe('the disk usage of a folder', () => {
  it('is listed largest first, as shares of the folder and of the disk', async () => {
    const readings = await fileReadings('/var');
    expect(sheetText(sheetOf('files', readings, { choices: usage }))).toMatchSnapshot();
    const [lib] = sheetOf('files', readings, { choices: usage }).sections[0]?.rows ?? [];
    expect(lib?.details?.().filter(({ text }) => text.includes(' in '))).toMatchObject([
      { label: 'holds', text: expect.stringMatching(/^\d+ GB in containerd\/$/) },
      { label: '', text: expect.stringContaining('in etcd/') },
      { label: '', text: expect.stringContaining('in kubelet/') },
    ]);
  });

  it('is reused for its subfolders', async () => {
    const readings = { ...(await fileReadings('/var')), ...(await fileReadings('/var/lib', ['list'])) };
    const choices = fileChoices({ path: '/var/lib', mode: 'usage', sort: 'size', measured: '/var' });
    const { sections, summary } = sheetOf('files', readings, { choices });
    expect(summary).toMatch(/^\/var\/lib, \d+ GB total/);
    expect(sections[0]?.rows.map(({ cells }) => cells.slice(0, 2).join(' '))).toEqual([
      expect.stringMatching(/^containerd\/ \d+ GB$/),
      expect.stringMatching(/^etcd\/ \d+ MB$/),
      expect.stringMatching(/^kubelet\/ \d+ kB$/),
      // Talos passes over it: it is empty, and another folder follows.
      'cni/ –',
    ]);
  });

  it('shows the plain listing while it is calculated, and reports a failure', async () => {
    const list = await fileReadings('/var', ['list']);
    const waiting = sheetOf('files', list, { choices: usage });
    expect(waiting.notes[0]?.text).toContain('Talos is adding up all files below /var');
    expect(waiting.sections[0]?.rows[0]?.cells.slice(0, 3)).toEqual(['lib/', '…', '–']);
    const failed = { ...list, [printed.usage('/var')]: notTold('timeout', 'no response within 900 s') };
    expect(sheetOf('files', failed, { choices: usage }).notes[0]?.text).toBe(
      '✖ could not be calculated: no response within 900 s',
    );
  });

  it('warns of a disk that is nearly full', async () => {
    const mounts = [{ device: 'a', place: '/var', totalBytes: 1e12, availableBytes: 2e10, usedPercent: 98 }];
    const readings = { ...(await fileReadings('/var')), [printed.mounts]: reported(mounts) };
    expect(sheetOf('files', readings, { choices: usage }).notes[0]).toEqual({
      label: 'disk',
      text: '✖ /var: 98.0 % of 1.0 TB used, 20 GB free',
      tone: 'blocked',
    });
  });
});

it('outputs JSON with standard timestamps, and null for unknown values', async () => {
  const readings = await fileReadings('/var');
  const json = (more = {}) => filesTab.json?.(tabInput(readings, { choices: fileChoices(more) }));
  expect(json()).toMatchObject({
    path: '/var',
    entries: [
      { name: 'lib', kind: 'folder', bytes: null, modifiedAt: '2026-11-21T01:00:05.000Z' },
      { name: 'log' },
      { name: 'mnt' },
      { name: 'run', kind: 'link', target: '/run' },
    ],
  });
  expect(json({ mode: 'usage', sort: 'size' })).toMatchObject({
    totalBytes: expect.any(Number),
    disk: { place: '/var' },
    entries: [{ name: 'lib', bytes: expect.any(Number) }, {}, {}, {}],
  });
  expect(json({ path: '/nope' })).toEqual({ path: '/nope', entries: null });
});

it('never refreshes automatically', () => {
  expect(filesTab.everyMs).toBeNull();
});
