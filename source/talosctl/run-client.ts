import { newTalosconfigCommand } from '../domain/talosconfig.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { attribute } from './attribute.ts';
import { quoteOutput } from './parse/not-understood.ts';
import { type Parser, wholeText } from './parsers.ts';
import type { Reader, Reading, Via } from './reading.ts';
import type { Answer, Call, Runner } from './runner.ts';

/** What `talosctl etcd snapshot` says of the file it has written. null: it does not say so. */
export interface SavedSnapshot {
  /** Of the whole file. */
  readonly bytes: number | null;
  readonly info: SnapshotInfo | null;
}

/** What talosctl has found in it (`etcdutl snapshot status` tells the same). */
export interface SnapshotInfo {
  /** Over keys and values, hexadecimal. */
  readonly hash: string;
  readonly revision: number;
  readonly keys: number;
}

/**
 * `etcd snapshot saved to "PATH" (65568 bytes)`, and `snapshot info: hash c608b7a3, revision 1199, total keys 201, total
 * size 45056` (recorded with 1.6.4, 1.9.5 and 1.13.3).
 */
function readSavedSnapshot(stdout: string): SavedSnapshot {
  const bytes = /^etcd snapshot saved to .* \((\d{1,15}) bytes\)$/m.exec(stdout)?.[1];
  const told = /^snapshot info: hash (\w{1,64}), revision (\d{1,15}), total keys (\d{1,15})\b/m.exec(stdout);
  const [, hash = '', revision, keys] = told ?? [];
  return {
    bytes: bytes === undefined ? null : Number(bytes),
    info: told && { hash: sanitizeLine(hash), revision: Number(revision), keys: Number(keys) },
  };
}

/** What a support bundle lacks. */
export interface SupportProblem {
  /** The node as it was asked for, or "cluster" for what Kubernetes tells. */
  readonly source: string;
  readonly message: string;
}

/** Up to talosctl 1.6 the first of them is printed on standard output, and only the table here. */
const headings = /^\s*(?:Processed with errors:|SOURCE\s{3,}ERROR)\s*$/;
const ending = /^Support bundle is written to /;

/**
 * From 1.14 on what keeps talosctl from Kubernetes stands below it, and the exit code is 1. A worker has no kubeconfig, and
 * lacks nothing without.
 */
const ofWorker = /only available on control plane/;

/** Whether talosctl came to the end of its archive, whatever it has failed in. */
const isBundleWritten = (stderr: string): boolean => stderr.split('\n').some((line) => ending.test(line));

function problemsBelow(lines: readonly string[]): readonly SupportProblem[] {
  const end = lines.findIndex((line) => ending.test(line));
  const below = end < 0 ? [] : lines.slice(end + 1).map(sanitizeMessage);
  return below
    .filter((line) => line.trim() !== '' && !ofWorker.test(line))
    .map((message) => ({ source: 'cluster', message }));
}

/** More than that is told by nobody. */
const mostProblems = 200;

/**
 * The table that `talosctl support` prints on standard error where it could not collect something; it ends with exit
 * code 0 all the same (siderolabs/talos, cmd/talosctl/cmd/talos/support.go, `supportBundleErrors.print`). A message of
 * several lines has an empty SOURCE from its second line on.
 */
export function readSupportProblems(stderr: string): readonly SupportProblem[] {
  const lines = stderr.split('\n');
  const below = problemsBelow(lines);
  const start = lines.findIndex((line) => headings.test(line));
  if (start < 0 && !isBundleWritten(stderr) && stderr.trim() !== '') {
    return [{ source: 'talosctl', message: `unreadable output, starting with ${quoteOutput(stderr)}` }];
  }
  if (start < 0) return below;
  const problems: SupportProblem[] = [];
  for (const line of lines.slice(start + 1)) {
    if (ending.test(line) || problems.length >= mostProblems) break;
    const cells = line.trim().split(/\s{3,}/);
    const [source = '', ...rest] = cells.map(sanitizeMessage);
    const last = problems.at(-1);
    if (source === '' || source === 'SOURCE') continue;
    if (rest.length > 0) problems.push({ source, message: rest.join(' ') });
    else if (last) problems[problems.length - 1] = { ...last, message: `${last.message} ${source}` };
  }
  return [...problems, ...below];
}

/** What talosctl says of a support bundle that it has written. */
interface SupportReport {
  /** What it could not collect; empty where it has all. */
  readonly problems: readonly SupportProblem[];
  /** It exited with an error all the same: the file may be cut off. */
  readonly hasFailed: boolean;
}

/** What a run of an upgrade needs of talosctl besides its steps; part of the client. */
export interface RunClient {
  /** Of the kernel: another one after every boot, whatever boots. For os:admin alone, and of one node a call. */
  readBootId(node: string, via: Via): Promise<Reading<string>>;
  /**
   * Writes a snapshot of etcd into a file on this machine, in the place of what is there.
   *
   * @returns what talosctl says of it.
   */
  takeSnapshot(node: string, path: string, via: Via): Promise<Reading<SavedSnapshot>>;
  /** Has a control plane make a talosconfig with these roles. @param path - on this machine; must not exist yet */
  createTalosconfig(node: string, roles: readonly string[], path: string, via: Via): Promise<Reading<true>>;
  /**
   * Writes what Talos tells of a node into an archive on this machine: logs and resources, without secrets.
   *
   * @param isPlain - asks for one that is not encrypted: talosctl 1.14 and newer would encrypt it for its makers, and
   *   an older one does not know the flag.
   * @param onOutput - its bars of progress, as they come.
   */
  collectSupport(
    node: string,
    path: string,
    isPlain: boolean,
    via: Via,
    onOutput?: (piece: string) => void,
  ): Promise<Reading<SupportReport>>;
}

interface RunClientOptions {
  readonly runner: Runner;
  read<T>(reader: Reader<T>, asked: readonly string[], via: Via): Promise<Reading<T>>;
  /** The answer to a call that was refused before it started. */
  refusal(error: unknown): Answer;
}

function bootIdOf(text: string): string {
  const id = text.trim();
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) throw new Error('no boot id');
  return id;
}

/** A text that is none leaves the node without a value, and with an error. */
const parseBootId: Parser<string> = (stdout, asked, answered, now) => {
  try {
    return wholeText(bootIdOf)(stdout, asked, answered, now);
  } catch {
    const unreadable = new Map(asked.map((node) => [node, 'the boot id']));
    return { values: new Map(), unreadable, unnamed: false, garbage: true };
  }
};

const bootIdReader: Reader<string> = {
  command: ['read', '/proc/sys/kernel/random/boot_id'],
  fan: 'proxied',
  parse: parseBootId,
};

/** A command whose exit code alone says whether it is done. */
function doneParser<T>({ exitCode }: Answer, read: (stdout: string) => T): Parser<T> {
  return (stdout, asked, answered) => {
    const done = exitCode === 0 ? asked.filter(answered) : [];
    return {
      values: new Map(done.map((node) => [node, read(stdout)])),
      ...nothingUnreadable,
    };
  };
}

const nothingUnreadable = { unreadable: new Map<string, string>(), unnamed: false, garbage: false } as const;

/** @param isPlain - not encrypted: only talosctl 1.14 and newer know the flag */
export function supportCommand(path: string, isPlain: boolean): readonly string[] {
  return ['support', '-O', path, '-w', '4', ...(isPlain ? ['--no-encryption'] : [])];
}

export function createRunClient({ runner, read, refusal }: RunClientOptions): RunClient {
  async function act<T>(
    node: string,
    command: Call['command'],
    via: Via,
    writes: string,
    told: (stdout: string) => T,
  ): Promise<Reading<T>> {
    const answer = await runner.run({ command, writes, nodes: [node], ...via }).catch(refusal);
    const reader = { fan: 'proxied', parse: doneParser(answer, told) } as const;
    return attribute(answer, [node], via.endpoint, reader, Date.now()).reading;
  }

  return {
    readBootId: (node, via) => read(bootIdReader, [node], via),
    createTalosconfig: (node, roles, path, via) =>
      act(node, newTalosconfigCommand(roles, path), via, path, () => true as const),
    takeSnapshot: (node, path, via) => act(node, ['etcd', 'snapshot', path], via, path, readSavedSnapshot),
    async collectSupport(node, path, isPlain, via, onOutput) {
      const call = { command: supportCommand(path, isPlain), writes: path, nodes: [node], ...via };
      const answer = await runner.run(onOutput ? { ...call, onOutput } : call).catch(refusal);
      // It is written also where the node did not answer: the table says so. Without Kubernetes 1.14 exits with 1.
      const isWritten = answer.exitCode === 0 || (answer.failure === null && isBundleWritten(answer.stderr));
      const report = { problems: readSupportProblems(answer.stderr), hasFailed: answer.exitCode !== 0 };
      const values = isWritten ? [[node, report] as const] : [];
      const parse = () => ({ ...nothingUnreadable, values: new Map(values) });
      return attribute(answer, [node], via.endpoint, { fan: 'proxied', parse }, Date.now()).reading;
    },
  };
}
