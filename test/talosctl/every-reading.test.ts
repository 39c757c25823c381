import { describe, expect, it } from 'vitest';
import type { ReadingName } from '../../source/domain/base/freshness.ts';
import { isAtLeastMinor } from '../../source/domain/talos/minor-versions.ts';
import { parseErrorReport } from '../../source/talosctl/failures.ts';
import { getReadingDefinition, readingsByName } from '../../source/talosctl/readings/table.ts';
import { asksEachNode, questionOf, type Recording, readRecordings, recordedVersions } from '../helpers/recordings.ts';

const argsByReading: Partial<Record<ReadingName, readonly string[]>> = {
  resourceTable: ['hostname'],
  resource: ['hostname', 'hostname'],
  serviceEvents: ['etcd'],
  serviceHistory: ['etcd'],
  serviceLog: ['cri'],
  derived: ['timeservers'],
  briefUsage: ['/'],
  containerLog: ['ID'],
  containerLogEnd: ['ID'],
};

/** The simulated machines lack these files. talosctl prints any file as it is. */
const unrecordedFiles: readonly ReadingName[] = ['defaultEntry', 'sensorFile'];

/** These have no recording with an older talosctl. */
const recordedWithTalosctl115: readonly ReadingName[] = ['etcdMembership', 'raidArrays', 'logicalVolumes', 'bgpPeers'];

/** The length of a log, the depth of a folder and the ID of a container do not change the format. */
const getKey = (argv: readonly string[]): string =>
  questionOf(argv)
    .key.replace(/ --tail=\d+/, '')
    .replace(/^usage \d/, 'usage')
    .replace(/^logs \S+ -k=/, 'logs -k=');

function listReaders(version: string, isOfSeveralNodes = false) {
  return (Object.keys(readingsByName) as ReadingName[]).flatMap((name) => {
    const part = getReadingDefinition(name);
    const since = recordedWithTalosctl115.includes(name) ? '1.15' : part.since;
    const isTooNew = since !== undefined && !isAtLeastMinor(since, version);
    const isGone = part.before !== undefined && isAtLeastMinor(part.before, version);
    if (part.kind !== 'read' || isTooNew || isGone) return [];
    const reader = part.reader(argsByReading[name] ?? []);
    // From 1.14 on `version --json` does not name its nodes, so several are read as text.
    return [{ name, ...(isOfSeveralNodes && reader.groupingReader ? reader.groupingReader : reader) }];
  });
}

const findRecording = (recordings: readonly Recording[], command: readonly string[]): Recording | undefined =>
  recordings.find(({ argv }) => getKey(argv) === getKey(command));

function expectParsed({ parse }: ReturnType<typeof listReaders>[number], { argv, stdout, exitCode }: Recording): void {
  const { nodes } = questionOf(argv);
  const { values, unreadable } = parse(stdout, nodes, () => true, Date.parse('2027-01-09T18:00:00Z'));
  expect(exitCode).toBe(0);
  expect([...unreadable.values()]).toEqual([]);
  expect([...values.keys()].toSorted()).toEqual(nodes.toSorted());
}

describe.each(recordedVersions().filter(asksEachNode))('talosctl %s with simulated machines', (version) => {
  const recordings = [...readRecordings(version, 'readings'), ...readRecordings(version, 'healthy')];

  it.each(listReaders(version, true).filter(({ name }) => !unrecordedFiles.includes(name)))(
    'has a recording that $name understands',
    (reader) => {
      expectParsed(reader, findRecording(recordings, reader.command) ?? expect.unreachable('record it'));
    },
  );
});

describe('a real machine with Talos 1.15.0', () => {
  const recordings = readRecordings('v1.15.0', 'real-readings');
  const cases = listReaders('v1.15.0').flatMap((reader) => {
    const recording = findRecording(recordings, reader.command);
    return recording ? [{ name: reader.name, reader, recording }] : [];
  });

  it('has answered most readings', () => {
    expect(cases.length).toBeGreaterThan(45);
  });

  it.each(cases)('is understood by $name', ({ reader, recording }) => {
    expectParsed(reader, recording);
  });

  it('refuses os:reader what it cannot redact', () => {
    const refusals = readRecordings('v1.15.0', 'real-reader').filter(({ exitCode }) => exitCode !== 0);
    expect(refusals.map(({ stderr }) => parseErrorReport(stderr).byNode.get('10.77.0.2')?.kind)).toEqual([
      'permission',
      'permission',
    ]);
  });

  it('gives os:reader the links that it wants, redacted', () => {
    const reader = listReaders('v1.15.0').find(({ name }) => name === 'wantedLinks') ?? expect.unreachable();
    expectParsed(
      reader,
      findRecording(readRecordings('v1.15.0', 'real-reader'), reader.command) ?? expect.unreachable(),
    );
  });
});
