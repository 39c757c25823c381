import { describe, expect, it } from 'vitest';
import { signalMessage } from '../../../source/simulator/logs/stream.ts';
import { recordedLab } from '../../helpers/recorded-lab.ts';
import type { Recording } from '../../helpers/recordings.ts';
import { readRecordings, recordedScenarios, recordedVersions } from '../../helpers/recordings.ts';
import { simulate } from '../../helpers/simulate.ts';

/** By service: how each of its lines is written. */
const grammars: Readonly<Record<string, RegExp>> = {
  apid: /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d\.\d{6} log\.go:\d+: OK \[\/[\w.]+\/\w+\] \d+\.\d+ms stream Success \(:authority=[\d.]+:50000;/,
  containerd: /^time="\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z" level=\w+ msg="/,
  cri: /^time="\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z" level=\w+ msg="/,
  etcd: /^\{"level":"(info|warn)","ts":"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z",.*"caller":"\w+\/\w+\.go:\d+","msg":".*\}$/,
  kubelet: /^[IWE]\d{4} \d\d:\d\d:\d\d\.\d{6} {4}\d{4} \w+\.go:\d+\] /,
  machined: /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d\.\d{6} (\[talos\]|machined|machined\/authz\/(?:unix\/)?authorizer) /,
};

/** The recorder's machines made up the lines of apid, so real ones take their place. */
const realLines: Readonly<Record<string, readonly string[]>> = {
  apid: readRecordings('v1.13.3', 'real-healthy')
    .filter(({ argv }) => argv[1] === 'apid')
    .flatMap(({ stdout }) => stdout.replaceAll(/^\S+: /gm, '').split('\n', 3)),
};

function recordingsOf(version: string, command: 'dmesg' | 'events' | 'logs') {
  // `readings` is for the parsers alone.
  const scenarios = recordedScenarios(version).filter((scenario) => scenario !== 'readings');
  return scenarios.flatMap((scenario) =>
    readRecordings(version, scenario)
      .filter(({ argv }) => argv[0] === command)
      .map((recording) => ({ scenario, command: recording.argv.join(' '), recording })),
  );
}

/** Without what one build prints and another does not: its last words, and how a broken connection is called. */
const errors = ({ stderr }: Pick<Recording, 'stderr'>) =>
  stderr
    .replace(signalMessage, '')
    .replaceAll(/^error from node .*: rpc error: code = Canceled desc = context canceled\n/gm, '')
    .replace(/code = \w+(?= desc = log "nosuch")/, 'code = NotFound')
    .replace(
      /desc = write tcp .*: write: (broken pipe|connection reset by peer)$/m,
      'desc = connection error: desc = "error reading server preface: remote error: tls: expired certificate"',
    );

/** Each node's lines, in their order. */
function byNode(lines: readonly (readonly [node: string, line: string])[]): Record<string, string[]> {
  const result: Record<string, string[]> = {};
  for (const [node, line] of lines) {
    result[node] ??= [];
    result[node].push(line);
  }
  return result;
}

const garbageIn = (scenario: string, at: number) =>
  scenario === 'log-garbage' ? ([{ at, fault: 'garbage', node: null }] as const) : [];

/** The newer recordings have more kinds of it. */
function expectGarbage(lines: readonly string[], recorded: readonly string[]): void {
  expect(lines.length).toBeGreaterThan(5);
  expect(recorded).toEqual(expect.arrayContaining([...lines]));
}

describe.each(recordedVersions())('simulated streams match the recordings of talosctl %s', (version) => {
  it.each(recordingsOf(version, 'events'))('$scenario: $command', async ({ scenario, command, recording }) => {
    const simulated = await simulate(command, recordedLab(version, scenario, recording));
    const events = (stdout: string) => {
      const masked = stdout.replaceAll(/\b[0-9a-v]{20}\b/g, 'i'.repeat(20));
      const [header, ...lines] = masked.split('\n').slice(0, -1);
      const pairs = lines.flatMap((line, at) =>
        at % 2 === 0 ? [[line.split(' ')[0] ?? '', `${line}\n${lines[at + 1]}`] as const] : [],
      );
      return { header, events: byNode(pairs) };
    };
    expect(events(simulated.stdout)).toEqual(events(recording.stdout));
    expect(errors(simulated)).toBe(errors(recording));
    if (recording.exitCode !== null) expect(simulated.exitCode).toBe(recording.exitCode);
  });

  it.each(recordingsOf(version, 'dmesg'))('$scenario: $command', async ({ scenario, command, recording }) => {
    const lab = recordedLab(version, scenario, recording);
    const later = Array.from({ length: 20 }, (_, at) => ({ actions: [], now: lab.now + at * 60_000 }));
    const simulated = await simulate(command, { ...lab, later });
    // talosctl puts the node before each message it gets; the recorder's machine sent several lines in one, cut anywhere.
    const lines = (stdout: string) =>
      stdout
        .replaceAll(/(?<!^)192\.168\.1\.101: /gm, '')
        .split('\n')
        .slice(0, -1);
    const grammar =
      /^192\.168\.1\.101: (kern: +(debug|info|notice|warning|err)|user: warning): \[\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{1,9}Z\]: \S/;
    for (const line of [...lines(simulated.stdout), ...lines(recording.stdout)]) expect(line).toMatch(grammar);
    // A healthy machine that is not followed prints all its messages: 400 in the recording, and more with our boot. Only new ones come with `--tail`.
    if (!command.includes('-f')) {
      expect(Math.min(400, lines(simulated.stdout).length)).toBe(Math.min(400, lines(recording.stdout).length));
      expect(simulated.exitCode).toBe(recording.exitCode);
    }
    expect(errors(simulated)).toBe(errors(recording));
  });

  it.each(recordingsOf(version, 'logs'))('$scenario: $command', async ({ scenario, command, recording }) => {
    const { now, ...lab } = recordedLab(version, scenario, recording);
    const actions = garbageIn(scenario, now);
    const later = Array.from({ length: 60 }, (_, at) => ({ actions, now: now + at * 200 }));
    const simulated = await simulate(command, { ...lab, now, later });
    const [, service = ''] = recording.argv;
    const [, tail = '0'] = / --tail (\d+)/.exec(command) ?? [];
    const lines = (stdout: string) =>
      byNode(
        stdout
          .split('\n')
          .slice(0, -1)
          .map((line) => [line.split(': ')[0] ?? '', line.replace(/^.*?: /, '')]),
      );
    const grammar = grammars[service] ?? /^$/;
    const said = lines(simulated.stdout);
    const was = lines(recording.stdout);
    expect(Object.keys(said).toSorted()).toEqual(Object.keys(was).toSorted());
    for (const [node, recorded] of Object.entries(was)) {
      if (scenario === 'log-garbage') {
        expectGarbage(said[node] ?? [], recorded);
        continue;
      }
      expect(said[node]).toHaveLength(Number(tail));
      for (const line of [...(realLines[service] ?? recorded), ...(said[node] ?? [])]) expect(line).toMatch(grammar);
    }
    expect(errors(simulated)).toBe(errors(recording));
    if (recording.exitCode !== null) expect(simulated.exitCode).toBe(recording.exitCode);
  });
});
