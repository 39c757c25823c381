import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** What one talosctl command printed; chunks are joined per stream. */
export interface Recording {
  readonly argv: readonly string[];
  /** null when the recorder ended the command. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

type Chunk = readonly [milliseconds: number, stream: 'stdout' | 'stderr', text: string];
type Stored = Pick<Recording, 'argv' | 'exitCode'> & {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly chunks?: readonly Chunk[];
};

const fixtures = join(import.meta.dirname, '..', 'fixtures', 'talosctl');

/** `v1.13.3`, `v1.14.9`, `v1.15.0`, `v1.6.4`, `v1.9.5`. */
export function recordedVersions(): readonly string[] {
  return readdirSync(fixtures).toSorted();
}

/** From 1.14 on, talosctl asks each node by itself, and prints each response as it comes. */
export const asksEachNode = (version: string): boolean => Number(version.split('.')[1]) >= 14;

/** Those recordings were also made with other machines, which have more containers and types of resources. */
export const isOfNewerLab = (version: string): boolean => asksEachNode(version);

/** From 1.14 on, `--namespace cri` replaces `-k`. This writes the command as talos-tui's readings do. */
export function withKubernetesFlag(argv: readonly string[]): readonly string[] {
  const index = argv.indexOf('--namespace');
  return argv[0] !== 'image' && argv[index + 1] === 'cri' ? argv.toSpliced(index, 2, '-k') : argv;
}

const scenariosIn = (version: string): readonly string[] => readdirSync(join(fixtures, version)).toSorted();

/** Those of the simulated machines; real ones are others (test/talosctl/real-machines.test.ts). */
export function recordedScenarios(version: string): readonly string[] {
  return scenariosIn(version).filter((scenario) => !scenario.startsWith('real-'));
}

/** Those of real machines, all of v1.13.3. */
export const realScenarios = (): readonly string[] =>
  scenariosIn('v1.13.3').filter((scenario) => scenario.startsWith('real-'));

const recordingsByFolder = new Map<string, readonly Recording[]>();

/** All recordings of one scenario; none when there is no such scenario for this version. */
export function readRecordings(version: string, scenario: string): readonly Recording[] {
  const folder = join(fixtures, version, scenario);
  const recordings =
    recordingsByFolder.get(folder) ??
    (scenariosIn(version).includes(scenario) ? readdirSync(folder) : [])
      .toSorted()
      .map((name) => fromStored(JSON.parse(readFileSync(join(folder, name), 'utf8')) as Stored));
  recordingsByFolder.set(folder, recordings);
  return recordings;
}

function fromStored({ argv, exitCode, stdout, stderr, chunks = [] }: Stored): Recording {
  const joined = (stream: string) =>
    chunks
      .filter(([, from]) => from === stream)
      .map(([, , text]) => text)
      .join('');
  return { argv, exitCode, stdout: stdout ?? joined('stdout'), stderr: stderr ?? joined('stderr') };
}

/** A command line taken apart: `key` is the same for the same question, whatever the nodes and the order of flags. */
export interface Question {
  readonly words: readonly string[];
  readonly nodes: readonly string[];
  readonly key: string;
}

const ignored = [
  '-e',
  '--endpoints',
  '--talosconfig',
  '--context',
  // Recorded without, or with another limit: what is printed is the same.
  '--namespace',
  '--control-plane-nodes',
  '--worker-nodes',
  '--wait-timeout',
];
const longNames: Readonly<Record<string, string>> = { '-n': '--nodes', '-o': '--output', '-f': '--follow' };
const valued = ['--nodes', '--output', '--tail', '--duration', ...ignored];

export function questionOf(argv: readonly string[]): Question {
  const words: string[] = [];
  const flags: string[] = [];
  const nodes: string[] = [];
  for (const { flag, value } of tokens(withKubernetesFlag(argv))) {
    if (flag === null) words.push(value);
    else if (flag === '--nodes') nodes.push(...value.split(','));
    else if (!ignored.includes(flag)) flags.push(`${flag}=${value}`);
  }
  const [command = '', ...others] = words;
  const named = [command === 'services' ? 'service' : command, ...others];
  return { words: named, nodes, key: [...named, ...flags.toSorted()].join(' ') };
}

interface Token {
  /** null for a word that is no flag. */
  readonly flag: string | null;
  readonly value: string;
}

function tokens(argv: readonly string[]): readonly Token[] {
  const [first, ...rest] = argv;
  if (first === undefined) return [];
  if (!first.startsWith('-')) return [{ flag: null, value: first }, ...tokens(rest)];
  const [name = '', ...parts] = first.split('=');
  const flag = longNames[name] ?? name;
  const takesNext = valued.includes(flag) && parts.length === 0;
  const value = takesNext ? (rest[0] ?? '') : parts.join('=');
  return [{ flag, value }, ...tokens(takesNext ? rest.slice(1) : rest)];
}

const valuesOfOlderLab = {
  load: { one: 0.52, five: 0.58, fifteen: 0.59 },
  nginxCpuSeconds: 5616,
  etcdAgeSeconds: (51 * 60 + 59) * 60 + 47,
  kubeletFailureAgeSeconds: 0,
  resourceTypes: 48,
  sensitiveTypes: 3,
};

const valuesOfNewerLabs: Readonly<Record<string, typeof valuesOfOlderLab>> = {
  'v1.14.9': {
    load: { one: 0.81, five: 0.73, fifteen: 0.65 },
    nginxCpuSeconds: 5618,
    etcdAgeSeconds: 52 * 3600 + 39,
    kubeletFailureAgeSeconds: 15,
    resourceTypes: 204,
    sensitiveTypes: 53,
  },
  'v1.15.0': {
    load: { one: 2.15, five: 1.94, fifteen: 1.72 },
    nginxCpuSeconds: 5619,
    etcdAgeSeconds: 52 * 3600 + 81,
    kubeletFailureAgeSeconds: 23,
    resourceTypes: 246,
    sensitiveTypes: 64,
  },
};

/** What the recordings of a version say, where that depends on their moment or their machines. */
export const recordedValues = (version: string) => valuesOfNewerLabs[version] ?? valuesOfOlderLab;
