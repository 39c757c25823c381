import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { TimelineNote } from '../../../source/domain/timeline/notes.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { readNoteFiles, writeNotes } from '../../../source/state/timeline/note-files.ts';
import { createTimelineRecorder, type TimelineRecorderOptions } from '../../../source/state/timeline/recorder.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';
import { fleet } from '../../helpers/states.ts';

const minute = 60_000;
const day = 24 * 60 * minute;
let root = '';
let folder = '';

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), 'timeline-'));
  folder = path.join(root, 'timeline', 'ca');
  vi.useFakeTimers({ now: readAt });
});

afterEach(() => {
  vi.useRealTimers();
  rmSync(root, { recursive: true });
});

const uid = '0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0';
const withIntel = (intel: NodeRecord, nodes: readonly NodeRecord[] = homelabNodes) =>
  nodes.map((node) => (node.address === intel.address ? intel : node));

function rebootedAt(at: number): NodeRecord {
  const machineStatus = {
    stage: 'running',
    ready: true,
    unmetConditions: [],
    bootMarker: new Date(at).toISOString(),
  };
  return homelabNode('intel', { machineStatus });
}

/** A program. @param parts - what every machine answers, by the name of the part */
function open(
  nodes: readonly NodeRecord[],
  more: Partial<TimelineRecorderOptions> = {},
  parts: Record<string, unknown> = {},
) {
  const cluster = createClusterStore(clusterOf(nodes));
  const calls: string[] = [];
  const recorder = createTimelineRecorder({
    cluster,
    folder,
    client: {
      read: (async ({ reading: part }: { reading: string }, asked: readonly string[]) => {
        calls.push(part);
        return { values: new Map(asked.map((node) => [node, parts[part] ?? null])), errors: new Map() };
      }) as never,
    },
    readFromNodes: (asked, read) => read(asked, {} as never),
    async readBoots(address) {
      calls.push(`log ${address}`);
      return { boots: [] };
    },
    readChanges: () => [],
    now: Date.now,
    ...more,
  });
  return {
    ...recorder,
    calls,
    logs: () => calls.filter((call) => call.startsWith('log ')),
    texts: () =>
      recorder.store
        .getState()
        .entries.filter(({ at }) => at >= readAt)
        .map(({ text }) => text),
    /** The live view has these nodes for so many minutes. */
    async watch(minutes: number, now = nodes) {
      for (let step = 0; step < 2 * minutes; step++) {
        cluster.setState(clusterOf(now), true);
        await vi.advanceTimersByTimeAsync(minute / 2);
      }
    },
  };
}

function live(...given: Parameters<typeof open>) {
  const program = open(...given);
  program.keepUpdated();
  return program;
}

const silent = () => withIntel(homelabNode('intel', {}, { contact: { ...failingContact(2), since: Date.now() } }));

describe('the live view', () => {
  it('does nothing before the first frame, and makes no calls or updates while idle', async () => {
    const program = live(homelabNodes);
    expect([program.calls, readdirSync(root)]).toEqual([[], []]);
    await program.watch(1);
    const calls = [...program.calls];
    const timeline = program.store.getState();
    expect(timeline).toMatchObject({ isReading: false, lastLookedAt: null });
    await program.watch(10);
    expect(program.calls).toEqual(calls);
    expect(program.store.getState()).toBe(timeline);
  });

  it('records an outage, and keeps it even if the program is killed', async () => {
    const killed = live(homelabNodes);
    await killed.watch(1);
    await killed.watch(4, silent());
    expect(killed.texts()).toEqual(['not responding']);
    await killed.watch(2);
    const killedAt = Date.now();
    vi.clearAllTimers();
    vi.setSystemTime(killedAt + 60 * minute);
    const next = live(homelabNodes);
    await next.watch(1);
    expect(next.texts()).toEqual(['not responding for 4 min', expect.stringMatching(/^not watched for 1 h/)]);
    expect(killedAt - (next.store.getState().lastLookedAt ?? 0)).toBeLessThanOrEqual(minute);
  });

  it('does not count the time of a suspend as watched', async () => {
    const program = live(homelabNodes);
    await program.watch(1);
    await program.watch(2, silent());
    vi.setSystemTime(Date.now() + 300 * minute);
    await program.watch(1);
    expect(program.texts()).toEqual([
      expect.stringMatching(/^not responding for at least [12] min/),
      expect.stringMatching(/^not watched for 5 h/),
    ]);
  });

  it('shares the folder with a second program', async () => {
    const programs = [live(homelabNodes), live(homelabNodes)];
    for (const [minutes, nodes] of [
      [1, () => homelabNodes],
      [3, silent],
      [3, () => homelabNodes],
    ] as const) {
      await Promise.all(programs.map((one, at) => one.watch(at === 0 ? minutes : 0.5, nodes())));
    }
    for (const program of programs) program.stop();
    expect(readdirSync(folder)).toHaveLength(2);
    const { entries } = await open(homelabNodes).read(new AbortController().signal);
    expect(entries.filter(({ kind }) => kind === 'outage')).toHaveLength(1);
  });

  it('works without a place to save, and says so', async () => {
    writeFileSync(path.join(root, 'timeline'), '');
    const program = live(homelabNodes);
    await program.watch(1);
    await program.watch(1, silent());
    expect(program.texts()).toEqual(['not responding']);
    expect(program.store.getState().missing[0]).toMatch(/^the timeline cannot be saved/);
  });
});

describe('log files', () => {
  const { signal } = new AbortController();

  it.each([
    [homelabNodes, 3],
    [fleet(40), 0],
  ])('are read once for each boot, and in a large cluster only after a reboot', async (nodes, atFirst) => {
    const first = open(nodes);
    const second = open(nodes);
    await first.read(signal);
    expect((await second.read(signal)).lastLookedAt).toBeNull();
    const third = open(withIntel(rebootedAt(readAt - minute), nodes));
    await Promise.all([third.read(signal), third.readUnexpectedBoots(0, signal)]);
    expect([first.logs().length, second.logs(), third.logs()]).toEqual([atFirst, [], ['log 192.168.1.102']]);
  });

  it('are read for the doctor only from machines that booted in the requested period', async () => {
    const program = open(withIntel(rebootedAt(readAt - 2 * minute)));
    await program.readUnexpectedBoots(readAt - minute, signal);
    expect(program.logs()).toEqual([]);
    await program.readUnexpectedBoots(readAt - 3 * minute, signal);
    expect(program.logs()).toEqual(['log 192.168.1.102']);
    await program.read(signal);
    expect(program.logs()).toHaveLength(3);
  });

  it.each([
    [['pods'], false, 0],
    [['pods'], true, 3],
    [['kernel.log.1', 'pods'], false, 3],
  ])(
    'are skipped only if a complete directory listing lacks them: %j, partial: %s',
    async (names, mayBeIncomplete, count) => {
      const list = { entries: names.map((name) => ({ name })), mayBeIncomplete };
      const program = open(homelabNodes, {}, { list });
      const { missing } = await program.read(signal);
      expect(program.logs()).toHaveLength(count);
      expect(missing.some((line) => line.includes('kernel.log does not exist'))).toBe(count === 0);
    },
  );

  it('are not read before Talos has written the new boot to them', async () => {
    const program = live(homelabNodes);
    await program.watch(1);
    const nodes = withIntel(rebootedAt(Date.now()));
    await program.watch(0.5, nodes);
    expect(program.logs()).toHaveLength(3);
    await program.watch(2, nodes);
    expect(program.logs()).toHaveLength(4);
  });

  it('are reported as missing and not requested again if access is denied', async () => {
    const readBoots = vi.fn(async () => ({ problem: 'needs os:admin', kind: 'role' }) as const);
    const program = live(homelabNodes, { readBoots });
    await program.watch(5);
    expect(readBoots).toHaveBeenCalledTimes(3);
    expect(program.store.getState().missing).toContain('needs os:admin');
  });
});

it('names the pod of an OOM kill in dmesg, and remembers the name', async () => {
  const line = (text: string) => `kern:    info: [${new Date(readAt - minute).toISOString()}]: ${text}`;
  const kernelLog = [
    line(`oom-kill:constraint=CONSTRAINT_MEMCG,task_memcg=/kubepods/burstable/pod${uid}/abc,task=ffmpeg,pid=7`),
    line('Memory cgroup out of memory: Killed process 7 (ffmpeg) total-vm:1kB'),
  ];
  const nodes = [homelabNode('ryzen')];
  const { signal } = new AbortController();
  await open(nodes, {}, { kernelLog, list: { entries: [{ name: `media_transcode_${uid}` }] } }).read(signal);
  const { entries } = await open(nodes, {}, { kernelLog }).read(signal);
  expect(entries.filter(({ kind }) => kind === 'memory')).toMatchObject([
    { text: 'out of memory: media/transcode killed' },
  ]);
});

describe('the timeline files', () => {
  const watch = (at: number): TimelineNote => ({ kind: 'watch', at, until: at });
  const file = (name: string): string => path.join(folder, `${name}.jsonl`);
  const read = (now = statSync(folder).mtimeMs) => readNoteFiles(folder, 'own', now).flatMap(({ notes }) => notes);

  it('are private', () => {
    writeNotes(folder, 'a', [watch(1)]);
    expect([statSync(folder).mode & 0o777, statSync(file('a')).mode & 0o777]).toEqual([0o700, 0o600]);
  });

  it('are read with only the damaged lines skipped', () => {
    writeNotes(folder, 'a', [watch(1), watch(2)]);
    writeFileSync(file('a'), `{"kind":"newer"}\n${readFileSync(file('a'), 'utf8').slice(0, -9)}`);
    writeFileSync(file('b'), Buffer.alloc(300, 0xff));
    writeFileSync(`${file('c')}.new`, '{"kind":"wa');
    expect(read()).toEqual([watch(1)]);
  });

  it('are removed after 30 days, and the oldest when there are too many', () => {
    writeNotes(
      folder,
      'full',
      Array.from({ length: 30_000 }, (_, at) => watch(readAt + at)),
    );
    expect(statSync(file('full')).size).toBeLessThanOrEqual(1_000_000);
    expect(readFileSync(file('full'), 'utf8')).toContain(String(readAt + 29_999));
    rmSync(file('full'));
    for (const days of [1, 2, 3, 4, 5, 31]) {
      writeFileSync(file(`${days}`), days > 30 ? '' : ' '.repeat(900_000));
      utimesSync(file(`${days}`), new Date(readAt - days * day), new Date(readAt - days * day));
    }
    read(readAt);
    expect(readdirSync(folder).sort()).toEqual(['1.jsonl', '2.jsonl', '3.jsonl', '4.jsonl']);
  });
});

it('does not count watching some nodes as watching the others', async () => {
  const partial = open(homelabNodes, { only: ['10.0.0.1', '10.0.0.2'] });
  partial.keepUpdated();
  await vi.advanceTimersByTimeAsync(2000);
  partial.stop();
  const lastLooked = async (more: Partial<TimelineRecorderOptions>) =>
    (await open(homelabNodes, more).read(new AbortController().signal)).lastLookedAt;
  expect(await lastLooked({})).toBeNull();
  expect(await lastLooked({ only: ['10.0.0.3'] })).toBeNull();
  expect(await lastLooked({ only: ['10.0.0.2'] })).toBe(readAt + 2000);
});

it('hides the secrets in a file of an older version, and keeps the ID of its machine', () => {
  const machine = { id: 'fU758xBcKiFivRneBY47pMktHwkvh6csagDeGJhwKaca', name: 'intel', address: '10.0.0.2' };
  const spell = { kind: 'spell', machine, what: 'service', subject: 'ext-a', at: 1, until: 2 } as const;
  const note = (reason: string): TimelineNote => ({ ...spell, reason, sawStart: true, sawEnd: true });
  writeNotes(folder, 'old', [note('pull https://bob:hunter@r/v2: 403')]);
  expect(readNoteFiles(folder, 'own', readAt)[0]?.notes).toEqual([note('pull https://[hidden]@r/v2: 403')]);
});
