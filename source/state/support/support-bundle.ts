import { chmod, open, rm } from 'node:fs/promises';
import path from 'node:path';
import { createStore } from 'zustand/vanilla';
import { isFrom } from '../../domain/minors.ts';
import { isThereSync, makePrivateFolderSync, syncFolder } from '../../run-step/durable.ts';
import type { Client } from '../../talosctl/client.ts';
import { essence } from '../../talosctl/failures.ts';
import type { SupportProblem } from '../../talosctl/run-client.ts';
import { fileNamePart, timePart, whyFailed } from '../../text/file-words.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { Channel } from '../channel.ts';
import type { SurveyReader } from '../preflight/survey.ts';
import { type ZipEntry, zipEntries } from './zip-names.ts';

// https://age-encryption.org/v1: a header of lines, a nonce, and chunks of 64 KiB with a tag each.
const firstLine = 'age-encryption.org/v1\n';
const lastLine = /\n--- \S+\n/;
const nonceLength = 16;
const tagLength = 16;
const chunkLength = 64 * 1024 + tagLength;

/** In bytes: a recipient takes some hundred. */
const longestHeader = 64 * 1024;

/** How many bytes are encrypted in a file; null where it is no file of age. */
async function encryptedBytes(path: string): Promise<number | null> {
  const file = await open(path, 'r');
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(longestHeader), 0, longestHeader, 0);
    const text = buffer.toString('latin1', 0, bytesRead);
    const end = lastLine.exec(text);
    if (!text.startsWith(firstLine) || end === null) return null;
    const sealed = (await file.stat()).size - end.index - end[0].length - nonceLength;
    return Math.max(0, sealed - Math.ceil(sealed / chunkLength) * tagLength);
  } finally {
    await file.close();
  }
}

const timeLimitMs = 10 * 60_000;

/** Since this version, talosctl encrypts it for Sidero Labs by default. */
const firstEncrypting = '1.14';

/** Whether this talosctl would encrypt a bundle. @param version - null where it is not known */
export function encryptsBundles(version: string | null): boolean {
  return isFrom(firstEncrypting, version) === true;
}

/** A new file name for a node, unique to the millisecond. */
export function bundleName(node: string, at: number, isEncrypted: boolean): string {
  return `support-${fileNamePart(node)}-${timePart(at)}.zip${isEncrypted ? '.age' : ''}`;
}

interface BundleJob {
  readonly address: string;
  /** Absolute. An existing file is never replaced. */
  readonly file: string;
  /** True: talosctl is told not to encrypt it; it must know how to. */
  readonly isPlain: boolean;
  readonly signal: AbortSignal;
  /** Progress, in words that change. */
  readonly tell: (words: string) => void;
}

/** What was collected. */
interface Bundle {
  readonly file: string;
  readonly bytes: number;
  /** The files in it; null if it is encrypted. */
  readonly entries: readonly ZipEntry[] | null;
  /** What is missing. */
  readonly problems: readonly SupportProblem[];
}

type Collected = { readonly bundle: Bundle } | { readonly problem: string };

interface BundleOptions {
  readonly client: Pick<Client, 'collectSupport'>;
  readonly channel: Pick<Channel, 'askAll'>;
}

/** As in "100 % · intel: collect dmesg.log", of a bar that talosctl draws; null for what is none. */
function progressWords(line: string): string | null {
  const found = /(\d{1,3})% +(\S+): *(.*)$/.exec(sanitizeLine(line));
  return found ? `${found[1]} % · ${found[2]}: ${found[3]}` : null;
}

/** Reports talosctl's progress bars; each update replaces the last. */
function follow(tell: (words: string) => void): (piece: string) => void {
  let open = '';
  let last = '';
  return (piece) => {
    const lines = (open + piece).split(/[\r\n]/);
    open = (lines.pop() ?? '').slice(-1000);
    const words = lines.map(progressWords).findLast((line) => line !== null);
    if (words === undefined || words === null || words === last) return;
    last = words;
    tell(words);
  };
}

/** Makes it private and durable. @returns its size; 0 if there is none. */
async function secured(file: string): Promise<number> {
  try {
    await chmod(file, 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
  const handle = await open(file, 'r');
  try {
    await handle.sync();
    syncFolder(path.dirname(file));
    return (await handle.stat()).size;
  } finally {
    await handle.close();
  }
}

/** An archive without a file has nothing but its end. In bytes. */
const emptyArchive = 22;

/**
 * Of an archive that cannot be looked into: one that is encrypted has its end. Of a node that does not answer talosctl
 * writes one without a file, and encrypts that, too.
 */
async function mayHoldFiles(file: string, hasFailed: boolean): Promise<boolean> {
  const encrypted = await encryptedBytes(file);
  return encrypted === null ? !hasFailed : encrypted > emptyArchive;
}

/** Each once: of a node that does not answer talosctl 1.14 gives the same reason several times, in more and more words. */
function reasonsOf(problems: readonly SupportProblem[]): readonly string[] {
  const all = [...new Set(problems.map(({ message }) => essence(message)))];
  return all.filter((one) => !all.some((other) => other !== one && one.includes(other)));
}

async function collect({ client, channel }: BundleOptions, job: BundleJob): Promise<Collected> {
  const { address, file, isPlain, signal } = job;
  const onOutput = follow(job.tell);
  const { values, errors } = await channel.askAll(
    [address],
    async (_, via) => {
      // Through another endpoint before: talosctl asks before it writes over a file, and nobody answers.
      await rm(file, { force: true });
      return client.collectSupport(address, file, isPlain, via, onOutput);
    },
    { signal, timeoutMs: timeLimitMs },
  );
  const bytes = await secured(file);
  const said = values.get(address);
  const lacking = reasonsOf(said?.problems ?? []).join('; ');
  const problem = errors.get(address)?.message ?? (lacking || 'talosctl wrote no file');
  const entries = bytes > 0 ? await zipEntries(file) : null;
  const isBundle =
    entries === null
      ? bytes > 0 && said !== undefined && (await mayHoldFiles(file, said.hasFailed))
      : entries.length > 0;
  if (isBundle && !signal.aborted) {
    return {
      bundle: { file, bytes, entries, problems: said?.problems ?? [{ source: address, message: problem }] },
    };
  }
  // Incomplete or empty bundles are useless.
  await rm(file, { force: true });
  return { problem };
}

/**
 * Collects a support bundle of one node into a file of its own, for its user alone. If canceled, it leaves no
 * file.
 */
export async function collectBundle(options: BundleOptions, job: BundleJob): Promise<Collected> {
  try {
    makePrivateFolderSync(path.dirname(job.file));
    if (isThereSync(job.file)) return { problem: `the file already exists: ${job.file}` };
  } catch (error) {
    return { problem: whyFailed(error) };
  }
  try {
    return await collect(options, job);
  } catch (error) {
    if (typeof (error as NodeJS.ErrnoException).code !== 'string') throw error;
    await rm(job.file, { force: true }).catch(() => {});
    return { problem: whyFailed(error) };
  }
}

/** A node whose bundle is collected. */
export interface SupportTarget {
  readonly address: string;
  readonly name: string;
  /** Absolute. */
  readonly file: string;
}

interface SupportRequest {
  readonly targets: readonly SupportTarget[];
  /** Encrypted for the makers of Talos, where this talosctl can. */
  readonly encrypts: boolean;
}

/** The state of one bundle. */
export interface SupportPart extends SupportTarget {
  readonly state: 'waiting' | 'collecting' | 'done' | 'failed';
  /** The progress that talosctl reports. */
  readonly progress: string | null;
  readonly collected: Collected | null;
}

export interface SupportState {
  /** The version of talosctl; null if unknown. */
  readonly version: string | null;
  /** Of the last request; empty before the first. */
  readonly parts: readonly SupportPart[];
  readonly isRunning: boolean;
}

/** Support bundles, one node after another. */
export interface SupportFiles {
  getState(): SupportState;
  subscribe(listener: () => void): () => void;
  /** Asks talosctl for its version. */
  open(): Promise<void>;
  /** Resolves when all are collected, or it was stopped. Does nothing if already collecting. */
  start(request: SupportRequest): Promise<void>;
  /** Stops collecting and forgets the request. Resolves once its incomplete file is deleted. */
  close(): Promise<void>;
}

interface SupportOptions extends BundleOptions {
  readonly survey: Pick<SurveyReader, 'programVersion'>;
}

const initial: SupportState = { version: null, parts: [], isRunning: false };

export function createSupportFiles(options: SupportOptions): SupportFiles {
  const store = createStore<SupportState>()(() => initial);
  let ending = new AbortController();
  let underWay: Promise<unknown> = Promise.resolve();

  const change = (own: AbortController, at: number, part: Partial<SupportPart>): void => {
    if (own !== ending) return;
    store.setState(({ parts }) => ({
      parts: parts.map((one, index) => (index === at ? { ...one, ...part } : one)),
    }));
  };

  async function collect(own: AbortController, at: number, isPlain: boolean): Promise<void> {
    const part = store.getState().parts[at];
    const { signal } = own;
    if (!part || own !== ending) return;
    change(own, at, { state: 'collecting' });
    const { address, file } = part;
    const tell = (progress: string): void => change(own, at, { progress });
    const work = collectBundle(options, { address, file, isPlain, signal, tell });
    underWay = work;
    const collected = await work;
    change(own, at, { state: 'bundle' in collected ? 'done' : 'failed', collected, progress: null });
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    async open() {
      const own = ending;
      const version = await options.survey.programVersion(own.signal);
      if (own === ending) store.setState({ version });
    },
    async start({ targets, encrypts }) {
      if (store.getState().isRunning) return;
      const own = new AbortController();
      ending = own;
      const parts = targets.map(
        (target): SupportPart => ({ ...target, state: 'waiting', progress: null, collected: null }),
      );
      store.setState({ isRunning: true, parts });
      const version = await options.survey.programVersion(own.signal);
      const isPlain = !encrypts && encryptsBundles(version);
      for (const [at] of targets.entries()) await collect(own, at, isPlain);
      if (own === ending) store.setState({ version, isRunning: false });
    },
    async close() {
      ending.abort();
      ending = new AbortController();
      store.setState(initial, true);
      await underWay;
    },
  };
}
