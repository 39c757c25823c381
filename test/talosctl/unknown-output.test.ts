import { describe, expect, it } from 'vitest';
import type { FactName } from '../../source/domain/node.ts';
import type { NodeSurveyKey } from '../../source/domain/preflight/survey.ts';
import { createTalosClient, type TalosClient } from '../../source/talosctl/client.ts';
import { initialWatchParserState, parseWatchChunk } from '../../source/talosctl/parse/any-resource.ts';
import { initialEventsParserState, parseEventsChunk } from '../../source/talosctl/parse/events.ts';
import type { Reading } from '../../source/talosctl/reading.ts';
import { getPart, type PartName, partsByName } from '../../source/talosctl/tabs/parts.ts';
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

/** Records, so that the compiler asks for each new one. */
const facts: Record<FactName, 0> = {
  machineStatus: 0,
  version: 0,
  machineType: 0,
  hostname: 0,
  identity: 0,
  services: 0,
  kubernetesVersion: 0,
  kubernetes: 0,
  extensions: 0,
  etcdMemberId: 0,
  etcdStatus: 0,
  cpu: 0,
  memory: 0,
};
const surveys: Record<NodeSurveyKey, 0> = {
  security: 0,
  configuration: 0,
  kernelArguments: 0,
  systemImages: 0,
  bootVolumes: 0,
  ephemeral: 0,
  factory: 0,
  defaultVersion: 0,
  links: 0,
  cards: 0,
};

/** Any text is a valid answer to these, or they return null for "unknown". */
const freeText: readonly PartName[] = ['resource', 'kernelProtectionFile', 'sensorFile', 'processParents'];

const each = <Name extends string>(all: Record<Name, unknown>, read: (name: Name) => Read) =>
  (Object.keys(all) as Name[]).map((name) => [name, read(name)] as const);

const reads: readonly (readonly [string, Read])[] = [
  ...each(facts, (fact) => (client) => client.readFact(fact, [node], via)),
  ...each(surveys, (fact) => (client) => client.readSurvey(fact, [node], via)),
  ...each(partsByName, (part) => (client) => client.readPart({ part, args: ['word'] }, [node], via)).filter(
    ([part]) => getPart(part).kind !== 'stream' && !freeText.includes(part),
  ),
  ...(
    ['readMembers', 'readEtcdMembers', 'readClusterName', 'readClusterId', 'readContainers', 'readBootId'] as const
  ).map((name) => [name, (client: TalosClient) => client[name](node, via)] as const),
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
    (await printing(stdout).readFact('services', [node], via)).errors.get(node)?.message;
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
    ['a new form of member id', 'readEtcdMembers', 'etcd members', /(?<=\n.*\n\S+ +)\w{2}/, '0x'],
    ['no column LEARNER', 'readEtcdMembers', 'etcd members', 'LEARNER', 'VOTER'],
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
