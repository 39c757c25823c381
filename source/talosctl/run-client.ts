import { buildConfigNewArgs } from '../domain/advice/actions.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { splitResponseByNode } from './attribute-response.ts';
import { quoteOutput } from './parse/quote-output.ts';
import { createTextParser, type OutputParser, toParsedOutput } from './parsers.ts';
import { privateFileChildPath } from './private-file.ts';
import { type ClientOptions, type Reading, type RequestOptions, toRefusedResponse } from './reading.ts';
import type { CallResult, RunnerCall } from './runner.ts';

/** The details that `talosctl etcd snapshot` prints about its file. A field is null if it was not printed. */
export interface SavedSnapshot {
  /** The size of the whole file. */
  readonly bytes: number | null;
  readonly info: SnapshotInfo | null;
}

/** The snapshot's statistics, which `etcdutl snapshot status` also reports. */
export interface SnapshotInfo {
  /** The hash covers keys and values, and is hexadecimal. */
  readonly hash: string;
  readonly revision: number;
  readonly keys: number;
}

/**
 * Parses `etcd snapshot saved to "PATH" (65568 bytes)` and `snapshot info: hash c608b7a3, revision 1199, total keys
 * 201, total size 45056` (recorded with 1.6.4, 1.9.5 and 1.13.3).
 */
function parseSavedSnapshot(stdout: string): SavedSnapshot {
  const bytes = /^etcd snapshot saved to .* \((\d{1,15}) bytes\)$/m.exec(stdout)?.[1];
  const match = /^snapshot info: hash (\w{1,64}), revision (\d{1,15}), total keys (\d{1,15})\b/m.exec(stdout);
  const [, hash = '', revision, keys] = match ?? [];
  return {
    bytes: bytes === undefined ? null : Number(bytes),
    info: match && { hash: sanitizeLine(hash), revision: Number(revision), keys: Number(keys) },
  };
}

/** Something that could not be collected for a support bundle. */
export interface SupportProblem {
  /** The node as it was requested, or "cluster" for data from Kubernetes. */
  readonly source: string;
  readonly message: string;
}

/** Up to talosctl 1.6 the first heading goes to stdout, so stderr has only the table. */
const errorTableHeadingPattern = /^\s*(?:Processed with errors:|SOURCE\s{3,}ERROR)\s*$/;
const bundleWrittenPattern = /^Support bundle is written to /;

/**
 * Since 1.14, talosctl prints Kubernetes access errors after its closing line and exits with 1. A worker has no
 * kubeconfig, so this error does not mean that its bundle is incomplete.
 */
const controlPlaneOnlyPattern = /only available on control plane/;

/** Returns whether talosctl finished the archive, even if it failed to collect some parts. */
const isBundleWritten = (stderr: string): boolean => stderr.split('\n').some((line) => bundleWrittenPattern.test(line));

function parseTrailingProblems(lines: readonly string[]): readonly SupportProblem[] {
  const end = lines.findIndex((line) => bundleWrittenPattern.test(line));
  const below = end < 0 ? [] : lines.slice(end + 1).map(sanitizeMessage);
  return below
    .filter((line) => line.trim() !== '' && !controlPlaneOnlyPattern.test(line))
    .map((message) => ({ source: 'cluster', message }));
}

const maxProblems = 200;

/**
 * Parses the table of collection errors that `talosctl support` prints on stderr while still exiting with 0
 * (siderolabs/talos, cmd/talosctl/cmd/talos/support.go, `supportBundleErrors.print`). The continuation lines of a
 * message have an empty SOURCE.
 */
export function parseSupportProblems(stderr: string): readonly SupportProblem[] {
  const lines = stderr.split('\n');
  const below = parseTrailingProblems(lines);
  const start = lines.findIndex((line) => errorTableHeadingPattern.test(line));
  if (start < 0 && !isBundleWritten(stderr) && stderr.trim() !== '') {
    return [{ source: 'talosctl', message: `unreadable output, starting with ${quoteOutput(stderr)}` }];
  }
  if (start < 0) return below;
  const problems: SupportProblem[] = [];
  for (const line of lines.slice(start + 1)) {
    if (bundleWrittenPattern.test(line) || problems.length >= maxProblems) break;
    const cells = line.trim().split(/\s{3,}/);
    const [source = '', ...rest] = cells.map(sanitizeMessage);
    const last = problems.at(-1);
    if (source === '' || source === 'SOURCE') continue;
    if (rest.length > 0) problems.push({ source, message: rest.join(' ') });
    else if (last) problems[problems.length - 1] = { ...last, message: `${last.message} ${source}` };
  }
  return [...problems, ...below];
}

interface SupportReport {
  readonly problems: readonly SupportProblem[];
}

/**
 * Before 1.13, talosctl treats `-` as a file name in the working directory rather than as stdout, so it is given an
 * unlinked file instead.
 */
export type KubeconfigOutput = 'standard output' | 'file';

/** `--force` overwrites nothing here. Without it, a file named `-` left by an older talosctl blocks the call. */
const kubeconfigCommands: Readonly<Record<KubeconfigOutput, Pick<RunnerCall, 'command' | 'file'>>> = {
  'standard output': { command: ['kubeconfig', '--merge=false', '--force', '-'] },
  file: { command: ['kubeconfig', '--merge=false', '--force', privateFileChildPath], file: true },
};

/** Rejects any name that talosctl could take for a flag or for two arguments. */
export function isSafeImageName(text: string): boolean {
  return /^[a-zA-Z0-9[][\w.:/@[\]-]*$/.test(text);
}

export const defaultApiServerPort = 6443;

/** Commands for one node that fetch or write something, and interrupt nothing. */
export interface RunClient {
  /** Reads the admin kubeconfig. It contains secrets, so never show, log or save it. */
  readKubeconfig(node: string, output: KubeconfigOutput, via: RequestOptions): Promise<Reading<string>>;
  /**
   * Pulls an image on one node.
   * @param namespace - `system` for the images of Talos and the kubelet, `cri` for those of pods, `inmem` for an installer that avoids the CRI
   */
  pullImage(
    node: string,
    image: string,
    via: RequestOptions,
    namespace?: 'system' | 'cri' | 'inmem',
  ): Promise<Reading<true>>;
  /** Writes an etcd snapshot to a local file, replacing any existing one. */
  takeSnapshot(node: string, path: string, via: RequestOptions): Promise<Reading<SavedSnapshot>>;
  /** Has a control plane generate a talosconfig with these roles. The local `path` must not exist yet. */
  createTalosconfig(node: string, roles: readonly string[], path: string, via: RequestOptions): Promise<Reading<true>>;
  /**
   * Writes a node's logs and resources to a local archive.
   * @param isUnencrypted - stops talosctl 1.14+ from encrypting it for Sidero Labs; older versions lack the flag
   * @param onOutput - receives the progress bars as they are printed
   */
  collectSupport(
    node: string,
    path: string,
    isUnencrypted: boolean,
    via: RequestOptions,
    onOutput?: (chunk: string) => void,
  ): Promise<Reading<SupportReport>>;
}

/** Only talosctl 1.14 and newer support `--no-encryption`. */
export function buildSupportCommand(path: string, isUnencrypted: boolean): readonly string[] {
  return ['support', '-O', path, '-w', '4', ...(isUnencrypted ? ['--no-encryption'] : [])];
}

type NodeCall = Omit<RunnerCall, 'nodes'> & RequestOptions;

export function createRunClient({ run }: ClientOptions): RunClient {
  const attribute = <T>(response: CallResult, node: string, { endpoint }: RequestOptions, parse: OutputParser<T>) =>
    splitResponseByNode(response, [node], endpoint, { fanOut: 'proxied', parse }, Date.now()).reading;

  /** The exit code decides, because the output varies between versions and may be empty without a terminal. */
  async function runOnNode<T>(node: string, call: NodeCall, read: (stdout: string) => T): Promise<Reading<T>> {
    const response = await run({ ...call, nodes: [node] });
    return attribute(response, node, call, (stdout, _, answered) =>
      toParsedOutput(response.exitCode === 0 && answered(node) ? [[node, read(stdout)]] : []),
    );
  }

  return {
    async readKubeconfig(node, output, via) {
      const response = await run({ ...kubeconfigCommands[output], nodes: [node], ...via });
      const stdout = output === 'file' ? (response.file ?? '') : response.stdout;
      return attribute({ ...response, stdout }, node, via, createTextParser(String));
    },
    async pullImage(node, image, via, namespace = 'system') {
      const command = ['image', 'pull', '--namespace', namespace, image];
      if (isSafeImageName(image)) return runOnNode(node, { command, ...via }, () => true);
      const refused = toRefusedResponse(new AppError('configuration', 'refused: not a valid image name'));
      return attribute(refused, node, via, () => toParsedOutput([]));
    },
    createTalosconfig: (node, roles, writes, via) =>
      runOnNode(node, { command: buildConfigNewArgs(roles, writes), writes, ...via }, () => true),
    takeSnapshot: (node, writes, via) =>
      runOnNode(node, { command: ['etcd', 'snapshot', writes], writes, ...via }, parseSavedSnapshot),
    async collectSupport(node, path, isUnencrypted, via, onOutput) {
      const call = { command: buildSupportCommand(path, isUnencrypted), writes: path, nodes: [node], ...via };
      const response = await run(onOutput ? { ...call, onOutput } : call);
      // The bundle is written even if the node did not respond. Without Kubernetes, 1.14 writes it but exits with 1.
      const isWritten = response.exitCode === 0 || (response.failure === null && isBundleWritten(response.stderr));
      const report = { problems: parseSupportProblems(response.stderr) };
      return attribute(response, node, via, () => toParsedOutput(isWritten ? [[node, report]] : []));
    },
  };
}
