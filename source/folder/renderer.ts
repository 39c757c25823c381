import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import pLimit from 'p-limit';
import type { ConfigDocument } from '../domain/drift/difference.ts';
import { containsSecret } from '../domain/secrets/secret-values.ts';
import { hideSecrets } from '../domain/secrets/secrets.ts';
import type { LocalProgram, ProgramRunner } from '../talosctl/child-process.ts';
import { parseConfigDocuments } from '../talosctl/parse/configuration-documents.ts';
import { withPrivateFolder } from '../talosctl/private-file.ts';
import type { CallResult } from '../talosctl/runner.ts';
import { sanitizeLine, sanitizeText } from '../text/sanitize.ts';
import { truncate } from '../text/width.ts';

/** Holds the configuration that a program printed, or the reason why there is none. */
export type RenderOutcome =
  | { readonly documents: readonly ConfigDocument[] }
  | {
      readonly reason: string;
      readonly line: number | null;
      /** True if the program ran to completion but rejected its input. */
      readonly isRefusal?: boolean;
      /** The first field that talosctl does not know, e.g. "machine.sysctl". */
      readonly unknownField?: string | null;
    };

interface DecryptedFile {
  /** The path of the encrypted file. */
  readonly path: string;
  readonly text: string;
}

/**
 * Writes the decrypted texts to a private folder, for programs that cannot read the encrypted files.
 * @param use - receives a function that maps each encrypted file's path to its copy, and leaves other paths unchanged
 */
export function withDecryptedFiles<T>(
  files: readonly DecryptedFile[],
  use: (pathOf: (path: string) => string) => Promise<T>,
): Promise<T> {
  if (files.length === 0) return use((path) => path);
  return withPrivateFolder(async (directory) => {
    const paths = new Map(files.map(({ path }, index) => [path, join(directory, `${index || ''}${basename(path)}`)]));
    for (const { path, text } of files) await writeFile(paths.get(path) ?? '', text, { mode: 0o600 });
    return use((path) => paths.get(path) ?? path);
  });
}

interface RenderRequest {
  readonly program: Omit<LocalProgram, 'signal'>;
  /** This identifies the state of all inputs. The program is not run again while it stays the same. */
  readonly state: string;
  /** Returns the reason why the program failed, or null if it succeeded. */
  readonly getFailureReason: (response: CallResult) => string | null;
  /** The program reads these texts from a private folder instead of the encrypted files in its arguments. */
  readonly decrypted?: readonly DecryptedFile[];
}

/** The task runs once for each key. */
interface CachedTask<T> {
  readonly key: string;
  make(): Promise<T>;
  hasFailed(made: T): boolean;
}

export interface Renderer {
  /** The output is cached in memory. */
  render(request: RenderRequest, signal: AbortSignal): Promise<RenderOutcome>;
  /** Runs a task once per key and caches its result. Use it for several programs, or to render all nodes at once. */
  keep<T>(task: CachedTask<T>, signal: AbortSignal): Promise<T>;
  /** Returns true if the task with this key has finished or is running. */
  has(key: string): boolean;
  /** Drops the cached results that have not been requested since the last call. */
  prune(): void;
  retryFailures(): void;
  forget(): void;
}

/** Renders are limited, because each one starts a process. */
const maxParallelRenders = 2;

export function createRenderer(run: ProgramRunner): Renderer {
  const cache = new Map<string, Promise<unknown>>();
  const used = new Set<string>();
  const failed = new Set<string>();
  const limit = pLimit(maxParallelRenders);

  function runProgram({ program, decrypted = [] }: RenderRequest, signal: AbortSignal): Promise<CallResult> {
    return withDecryptedFiles(decrypted, (pathOf) => {
      // The path of a patch is prefixed with "@".
      const words = program.arguments.map((word) =>
        word.startsWith('@') ? `@${pathOf(word.slice(1))}` : pathOf(word),
      );
      return run({ ...program, arguments: words, signal });
    });
  }

  async function start(request: RenderRequest, signal: AbortSignal): Promise<RenderOutcome> {
    const response = await runProgram(request, signal);
    const reason = request.getFailureReason(response);
    if (reason !== null) {
      return {
        reason,
        line: null,
        isRefusal: response.failure === null,
        unknownField: parseUnknownField(sanitizeText(response.stderr)),
      };
    }
    const read = parseConfigDocuments(response.stdout);
    return 'documents' in read ? read : { ...read, reason: `its output: ${read.reason}` };
  }

  function keep<T>({ key, make, hasFailed }: CachedTask<T>, signal: AbortSignal): Promise<T> {
    used.add(key);
    const before = cache.get(key);
    if (before) return before as Promise<T>;
    const made = limit(make).then((result) => {
      // The result of an aborted program is not cached.
      if (signal.aborted) cache.delete(key);
      else if (hasFailed(result)) failed.add(key);
      return result;
    });
    cache.set(key, made);
    return made;
  }

  return {
    keep,
    has: (key) => cache.has(key),
    render(request, signal) {
      const { file, arguments: words, folder } = request.program;
      const task: CachedTask<RenderOutcome> = {
        key: JSON.stringify([file, words, folder, request.state]),
        make: () => start(request, signal),
        hasFailed: (result) => !('documents' in result),
      };
      return keep(task, signal);
    },
    prune() {
      for (const key of cache.keys()) if (!used.has(key)) cache.delete(key);
      used.clear();
    },
    retryFailures() {
      for (const key of failed) cache.delete(key);
      failed.clear();
    },
    forget: () => cache.clear(),
  };
}

const maxErrorLength = 500;

/** Matches keys, hashes, Talos and Kubernetes tokens, and the value that Go quotes when it cannot parse one. */
const secretTokenPattern =
  /[A-Za-z0-9+/_-]{32,}={0,2}|\b[a-z0-9]{6}\.[a-z0-9]{16}\b|(?<=!!\w{1,20} )`.*?(?:`(?= into )|$)/gm;

/** talosctl prints this even when it uses the given secrets. */
const harmlessLinePattern = /^generating PKI and tokens$/;

/** Returns the path (e.g. "machine.sysctl") of the first field that talosctl lists as YAML below its message. */
function parseUnknownField(stderr: string): string | null {
  const fieldList = /unknown keys? found during decoding:\n([\s\S]*)/.exec(stderr)?.[1] ?? '';
  const path: string[] = [];
  let indent = -1;
  for (const line of fieldList.split('\n')) {
    const [, space = '', name] = /^( *(?:- )?)["']?([^\s"':]+)["']?:/.exec(line) ?? [];
    if (name === undefined || space.length <= indent) break;
    path.push(name);
    indent = space.length;
  }
  return path.length === 0 ? null : path.join('.');
}

const maxCauses = 3;

/** Matches an entry of Go's lists of errors. Other lines may quote the input, which is secret. */
const causePattern = /^(?:\* |line \d+: )/;

/** Returns the first error, and the causes that follow its colon. Later errors are usually its consequences. */
function pickErrorLines(all: readonly string[]): readonly string[] {
  const errors = all.filter((line) => !/^warning\b/i.test(line));
  const [first, ...rest] = errors.length > 0 ? errors : all;
  if (first === undefined) return [];
  // Python prints the error last.
  if (first.startsWith('Traceback (most recent call last)') && rest.length > 0) return rest.slice(-1);
  const end = rest.findIndex((line) => !causePattern.test(line));
  const causes = first.endsWith(':') ? rest.slice(0, end < 0 ? undefined : end) : [];
  const isCount = /errors? occurred:$/.test(first) && causes.length > 0;
  return [...(isCount ? [] : [first]), ...causes.slice(0, maxCauses).map((line) => line.replace(/^\* /, ''))];
}

/**
 * Returns the program's error in one line, without secrets.
 * @param secrets - strings to remove even if they do not look like secrets
 */
function extractSafeErrorLine(stderr: string, secrets: readonly string[] = []): string | null {
  const text = sanitizeText(stderr);
  const lines = pickErrorLines(
    text
      .split('\n')
      .map(sanitizeLine)
      .filter((line) => line !== '' && !harmlessLinePattern.test(line)),
  );
  if (lines.length === 0) return null;
  const hidden = secrets
    .reduce((text, secret) => text.replaceAll(secret, '…'), lines.join('\n'))
    .replace(secretTokenPattern, '…')
    .replaceAll(':\n', ': ')
    .replaceAll('\n', '; ')
    .replace(/unknown keys? found during decoding:$/, (words) => {
      const field = parseUnknownField(text);
      return field === null ? words : `unknown field ${field}`;
    });
  const safe = hideSecrets(hidden);
  return containsSecret(safe)
    ? 'its message has a secret in it: run it yourself to read it'
    : truncate(safe, maxErrorLength);
}

/** Matches the errors that age, GnuPG and similar programs print when they have no terminal. */
const noTerminalPattern = /\/dev\/tty|standard input is not a terminal|inappropriate ioctl for device/i;

export const isPassphraseError = ({ failure, exitCode, stderr }: CallResult): boolean =>
  !failure && exitCode !== 0 && noTerminalPattern.test(stderr);

/** Programs get no terminal, because talos-tui draws on it and several of them may run at once. */
export const passphraseNeededMessage =
  'it asks for a passphrase, which it cannot read here: unlock the key first, e.g. with an agent';

/** Returns the reason why a program printed no configuration, or null if it succeeded. */
export function getRendererError(response: CallResult, secrets?: readonly string[]): string | null {
  const { failure, exitCode, stderr } = response;
  if (failure) return failure.message;
  if (exitCode === 0) return null;
  if (isPassphraseError(response)) return passphraseNeededMessage;
  return extractSafeErrorLine(stderr, secrets) ?? `it exited with code ${exitCode}`;
}

/** Also checks stderr, because part of a pipeline may have failed even though its last program succeeded. */
export const getPipelineError = (response: CallResult): string | null =>
  getRendererError(response) ?? (/^error:/im.test(response.stderr) ? extractSafeErrorLine(response.stderr) : null);
