import { constants } from 'node:fs';
import { chmod, copyFile, mkdtemp, open, rm } from 'node:fs/promises';
import path from 'node:path';
import { createStore } from 'zustand/vanilla';
import { minuteMs } from '../../domain/base/duration.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import { makePrivateFolderSync, pathExistsSync, syncFolder } from '../../run-step/durable-files.ts';
import { removeOnExit } from '../../talosctl/cleanup-guard.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { stripErrorPrefixes } from '../../talosctl/failures.ts';
import type { SupportProblem } from '../../talosctl/run-client.ts';
import { explainError, formatFileTimestamp, toFileNamePart } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DataSource } from '../data-source.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import type { SurveyReader } from '../preflight/survey.ts';
import type { ZipEntry } from './zip.ts';

// An age file (https://age-encryption.org/v1) has header lines, a nonce, and 64 KiB chunks with a tag each.
const ageHeaderPrefix = 'age-encryption.org/v1\n';
const ageHeaderEndPattern = /\n--- \S+\n/;
const ageNonceBytes = 16;
const ageTagBytes = 16;
const ageChunkBytes = 64 * 1024 + ageTagBytes;

/** This is ample, because each recipient takes only a few hundred bytes. */
const maxAgeHeaderBytes = 64 * 1024;

/** Returns the plaintext size of an age-encrypted file, or null if it is not an age file. */
async function readEncryptedPayloadSize(path: string): Promise<number | null> {
  const file = await open(path, 'r');
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(maxAgeHeaderBytes), 0, maxAgeHeaderBytes, 0);
    const text = buffer.toString('latin1', 0, bytesRead);
    const end = ageHeaderEndPattern.exec(text);
    if (!text.startsWith(ageHeaderPrefix) || end === null) return null;
    const sealed = (await file.stat()).size - end.index - end[0].length - ageNonceBytes;
    return Math.max(0, sealed - Math.ceil(sealed / ageChunkBytes) * ageTagBytes);
  } finally {
    await file.close();
  }
}

const collectTimeoutMs = 10 * minuteMs;

/** A talosctl that can encrypt bundles does so by default. `version` is null if it is unknown. */
export function canEncryptBundles(version: string | null): boolean {
  return hasFeature('encryptedBundles', version) === true;
}

/** The name is unique to the millisecond. */
export function buildBundleFileName(node: string, at: number, isEncrypted: boolean): string {
  return `support-${toFileNamePart(node)}-${formatFileTimestamp(at)}.zip${isEncrypted ? '.age' : ''}`;
}

interface BundleJob {
  readonly address: string;
  /** The path is absolute. An existing file is never replaced. */
  readonly file: string;
  /** If true, talosctl gets the flag that disables encryption, so its version must support that flag. */
  readonly isPlain: boolean;
  readonly signal: AbortSignal;
  readonly notify: (text: string) => void;
}

interface SupportBundle {
  readonly file: string;
  readonly bytes: number;
  /** The files in the bundle, or null if it is encrypted. */
  readonly entries: readonly ZipEntry[] | null;
  /** These describe what could not be collected. */
  readonly problems: readonly SupportProblem[];
}

type CollectResult = { readonly bundle: SupportBundle } | { readonly problem: string };

interface BundleOptions {
  readonly client: Pick<TalosClient, 'collectSupport'>;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
  /** In the state folder. talosctl writes there, because its bundle has secrets until it is filtered. */
  readonly supportFolder: string;
}

/** Turns a talosctl progress bar into "100 % · intel: collect dmesg.log". Returns null for other lines. */
function parseProgressLine(line: string): string | null {
  const match = /(\d{1,3})% +(\S+): *(.*)$/.exec(sanitizeLine(line));
  return match ? `${match[1]} % · ${match[2]}: ${match[3]}` : null;
}

/** Reports talosctl's progress bars, where each update replaces the last. */
function createProgressParser(report: (text: string) => void): (chunk: string) => void {
  let open = '';
  let last = '';
  return (chunk) => {
    const lines = (open + chunk).split(/[\r\n]/);
    open = (lines.pop() ?? '').slice(-1000);
    const text = lines.map(parseProgressLine).findLast((line) => line !== null);
    if (text === undefined || text === null || text === last) return;
    last = text;
    report(text);
  };
}

/** Copies a finished bundle to the user's file, and returns its size. An existing file is never replaced. */
async function saveBundle(from: string, file: string): Promise<number> {
  await chmod(from, 0o600);
  await copyFile(from, file, constants.COPYFILE_EXCL);
  const handle = await open(file, 'r');
  try {
    await handle.sync();
    syncFolder(path.dirname(file));
    return (await handle.stat()).size;
  } finally {
    await handle.close();
  }
}

/** An empty ZIP archive consists of its end record alone. */
const emptyZipBytes = 22;

/** The libraries for ZIP are imported on demand, because most sessions collect no bundle. */
const readZipEntries = async (file: string) => (await import('./zip.ts')).readZipEntries(file);

/**
 * Returns the file that the user may have, or null if talosctl's is incomplete or empty. For a node that does not
 * respond, talosctl writes an empty archive and encrypts that too.
 */
async function prepareBundle(collected: string, hasEnded: boolean, signal: AbortSignal): Promise<string | null> {
  if (!pathExistsSync(collected)) return null;
  const encryptedBytes = await readEncryptedPayloadSize(collected);
  if (encryptedBytes !== null) return hasEnded && encryptedBytes > emptyZipBytes ? collected : null;
  if (!(await readZipEntries(collected))?.length) return null;
  const filtered = `${collected}.filtered`;
  const { filterBundle } = await import('./filter-bundle.ts');
  await filterBundle(collected, filtered, signal);
  return filtered;
}

/** For an unresponsive node, talosctl 1.14 repeats one reason with ever more text around it. The shortest is kept. */
function listDistinctReasons(problems: readonly SupportProblem[]): readonly string[] {
  const all = [...new Set(problems.map(({ message }) => stripErrorPrefixes(message)))];
  return all.filter((shorter) => !all.some((other) => other !== shorter && shorter.includes(other)));
}

async function runCollection(
  { client, channel }: BundleOptions,
  job: BundleJob,
  folder: string,
): Promise<CollectResult> {
  const { address, file, isPlain, signal } = job;
  const collected = path.join(folder, 'support.zip');
  const onOutput = createProgressParser(job.notify);
  const { values, errors } = await channel.readFromNodes(
    [address],
    async (_, via) => {
      // An earlier endpoint may have left a file, and talosctl would hang at its prompt to overwrite it.
      await rm(collected, { force: true });
      return client.collectSupport(address, collected, isPlain, via, onOutput);
    },
    { signal, timeoutMs: collectTimeoutMs },
  );
  const reported = values.get(address);
  const lacking = listDistinctReasons(reported?.problems ?? []).join('; ');
  const problem = errors.get(address)?.message ?? (lacking || 'talosctl wrote no complete bundle');
  const prepared = await prepareBundle(collected, reported !== undefined, signal);
  if (signal.aborted) return { problem: 'it was cancelled' };
  if (prepared === null) return { problem };
  const bytes = await saveBundle(prepared, file);
  const problems = reported?.problems ?? [{ source: address, message: problem }];
  return { bundle: { file, bytes, entries: await readZipEntries(file), problems } };
}

/** Collects one node's support bundle into a new, private file. Cancelling leaves no file behind. */
export async function collectBundle(options: BundleOptions, job: BundleJob): Promise<CollectResult> {
  let folder: string | null = null;
  try {
    makePrivateFolderSync(path.dirname(job.file));
    if (pathExistsSync(job.file)) return { problem: `the file already exists: ${job.file}` };
    makePrivateFolderSync(options.supportFolder);
    folder = await mkdtemp(path.join(options.supportFolder, 'unfinished-'));
    removeOnExit(folder);
    return await runCollection(options, job, folder);
  } catch (error) {
    if (typeof (error as NodeJS.ErrnoException).code !== 'string') throw error;
    return { problem: explainError(error) };
  } finally {
    if (folder !== null) await rm(folder, { recursive: true, force: true });
  }
}

export interface SupportTarget {
  readonly address: string;
  readonly name: string;
  /** The path is absolute. */
  readonly file: string;
}

interface SupportRequest {
  readonly targets: readonly SupportTarget[];
  /** If true, bundles are encrypted for Sidero Labs, provided that this talosctl supports it. */
  readonly encrypts: boolean;
}

export interface BundleStatus extends SupportTarget {
  readonly state: 'waiting' | 'collecting' | 'done' | 'failed';
  /** The progress that talosctl last reported. */
  readonly progress: string | null;
  readonly collected: CollectResult | null;
}

export interface BundleCollectorState {
  readonly version: string | null;
  /** These belong to the last request, and are empty before the first. */
  readonly parts: readonly BundleStatus[];
  readonly isRunning: boolean;
}

export interface BundleCollector extends DataSource<BundleCollectorState> {
  /** Reads the talosctl version. */
  open(): Promise<void>;
  /** Resolves when all bundles are collected or collection is stopped. Does nothing if already collecting. */
  start(request: SupportRequest): Promise<void>;
  /** Stops collecting and forgets the request. Resolves once its incomplete file is deleted. */
  close(): Promise<void>;
}

interface BundleCollectorOptions extends BundleOptions {
  readonly survey: Pick<SurveyReader, 'programVersion'>;
}

const initialState: BundleCollectorState = { version: null, parts: [], isRunning: false };

export function createBundleCollector(options: BundleCollectorOptions): BundleCollector {
  const store = createStore<BundleCollectorState>()(() => initialState);
  let controller = new AbortController();
  let inProgress: Promise<unknown> = Promise.resolve();

  const change = (own: AbortController, at: number, part: Partial<BundleStatus>): void => {
    if (own !== controller) return;
    store.setState(({ parts }) => ({
      parts: parts.map((status, index) => (index === at ? { ...status, ...part } : status)),
    }));
  };

  async function collect(own: AbortController, at: number, isPlain: boolean): Promise<void> {
    const part = store.getState().parts[at];
    const { signal } = own;
    if (!part || own !== controller) return;
    change(own, at, { state: 'collecting' });
    const { address, file } = part;
    const report = (progress: string): void => change(own, at, { progress });
    const work = collectBundle(options, { address, file, isPlain, signal, notify: report });
    inProgress = work;
    const collected = await work;
    change(own, at, { state: 'bundle' in collected ? 'done' : 'failed', collected, progress: null });
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    async open() {
      const own = controller;
      const version = await options.survey.programVersion(own.signal);
      if (own === controller) store.setState({ version });
    },
    async start({ targets, encrypts }) {
      if (store.getState().isRunning) return;
      const own = new AbortController();
      controller = own;
      const parts = targets.map(
        (target): BundleStatus => ({ ...target, state: 'waiting', progress: null, collected: null }),
      );
      store.setState({ isRunning: true, parts });
      const version = await options.survey.programVersion(own.signal);
      const isPlain = !encrypts && canEncryptBundles(version);
      for (const [at] of targets.entries()) await collect(own, at, isPlain);
      if (own === controller) store.setState({ version, isRunning: false });
    },
    async close() {
      controller.abort();
      controller = new AbortController();
      store.setState(initialState, true);
      await inProgress;
    },
  };
}
