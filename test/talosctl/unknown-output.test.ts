import { describe, expect, it } from 'vitest';
import type { ReadingName } from '../../source/domain/base/freshness.ts';
import { createTalosClient, type TalosClient } from '../../source/talosctl/client.ts';
import { initialWatchParserState, parseWatchChunk } from '../../source/talosctl/parse/any-resource.ts';
import { initialEventsParserState, parseEventsChunk } from '../../source/talosctl/parse/events.ts';
import type { Reading } from '../../source/talosctl/reading.ts';
import { getReadingDefinition, readingsByName } from '../../source/talosctl/readings/table.ts';
import { answer } from '../helpers/fake-runner.ts';
import { readRecordings } from '../helpers/recordings.ts';

const node = '10.77.0.11';
const via = { endpoint: node, timeoutMs: 1000 };
type Read = (client: TalosClient) => Promise<Reading<unknown>>;

const printing = (stdout: string): TalosClient =>
  createTalosClient({
    run: async () => answer({ stdout }),
    follow: async () => answer({}),
    stop: async () => {},
  });

/** Any text is a valid answer to these, or they return null for "unknown". */
const freeText: readonly ReadingName[] = ['resource', 'kernelProtectionFile', 'sensorFile', 'processParents'];

const each = <Name extends string>(all: Record<Name, unknown>, read: (name: Name) => Read) =>
  (Object.keys(all) as Name[]).map((name) => [name, read(name)] as const);

const reads: readonly (readonly [string, Read])[] = [
  ...each(readingsByName, (reading) => (client) => client.read({ reading, args: ['word'] }, [node], via)).filter(
    ([reading]) => getReadingDefinition(reading).kind !== 'stream' && !freeText.includes(reading),
  ),

  ['readConfigurations', (client) => client.readConfigurations([node], via)],
];

const unknownOutputs = {
  sentences: 'This is a new format.\nNobody knows it yet.\n',
  JSON: '{\n    "items":[]\n}\n',
  table: `HOST         COLOUR\n${node}   green\n`,
};

describe.each(Object.entries(unknownOutputs))('unknown %s with exit code 0', (_, stdout) => {
  it.each(reads)('makes %s return a parse error, not an empty value', async (_name, read) => {
    const { values, errors } = await read(printing(stdout));
    expect([...values]).toEqual([]);
    expect(errors.get(node)?.kind).toBe('parse');
  });

  it('is reported by the streams', () => {
    expect(parseEventsChunk(initialEventsParserState, stdout).notUnderstood).toBe(
      `"${stdout.split('\n', 1)[0]?.replace(/ +/g, ' ')}"`,
    );
    expect(parseWatchChunk(initialWatchParserState, stdout).hasGaps).toBe(true);
  });
});

it('unknown output is quoted, unless it looks like a secret', async () => {
  const messageFor = async (stdout: string) =>
    (await printing(stdout).read('services', [node], via)).errors.get(node)?.message;
  expect(await messageFor('a \u001b[31mnew format\nmore\n')).toBe(
    'talosctl printed unreadable output, starting with "a new format"',
  );
  expect(await messageFor('token: abcdef.0123456789abcdef\n')).not.toContain('abcdef');
});

describe('a real table with one change', () => {
  const recorded = (scenario: string, command: string): string =>
    readRecordings('v1.13.3', scenario).find(({ argv }) => argv.join(' ').startsWith(command))?.stdout ?? '';
  const readOf = new Map(reads);

  it.each([
    ['a new form of member id', 'etcdMembers', 'etcd members', /(?<=\n.*\n\S+ +)\w{2}/, '0x'],
    ['no column LEARNER', 'etcdMembers', 'etcd members', 'LEARNER', 'VOTER'],
    ['no column for alarms', 'etcdStatus', 'etcd status', 'ERRORS', 'ALARMS'],
    ['a new word for health', 'services', 'services', /(?<=kubelet +Running +)OK /, 'Bad'],
    ['a new form of state', 'services', 'services', /(?<=kubelet +)Running/, 'crashed'],
    ['a new form of events', 'serviceEvents', 'service etcd', /\[\w+\]: /g, ''],
  ])('gives a parse error, not a shorter list: %s', async (_, name, command, from, to) => {
    const read = async (stdout: string) => readOf.get(name)?.(printing(stdout));
    const whole = recorded('real-healthy', command);
    expect((await read(whole))?.values.size).toBe(1);
    const changed = await read(whole.replace(from, to));
    expect([changed?.values.size, changed?.errors.get(node)?.kind]).toEqual([0, 'parse']);
  });
});
