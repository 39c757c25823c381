import { randomUUID } from 'node:crypto';
import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
} from 'node:fs';
import path from 'node:path';
import type { z } from 'zod';
import type { TimedEvent } from '../../domain/run/report/report-history.ts';
import type { RunPlan } from '../../domain/run/types.ts';
import { makePrivateFolderSync, syncFolder, writeAll } from '../../run-step/durable-files.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import {
  journalEntrySchema,
  journalHeaderSchema,
  journalVersion,
  journalVersionSchema,
  supportedJournalVersions,
} from './journal-schema.ts';

export interface RunRecord {
  readonly plan: RunPlan;
  /** The run's start time, in ms since the epoch. */
  readonly begunAt: number;
  readonly entries: readonly TimedEvent[];
  /** The length of all complete lines, in bytes. An incomplete last line does not count. */
  readonly length: number;
}

const toIsoString = (at: number): string => new Date(at).toISOString();

const encodeLine = (value: unknown): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);

const encodeHeader = (plan: RunPlan, at: number): Buffer =>
  encodeLine({ version: journalVersion, at: toIsoString(at), plan });

const encodeEntry = ({ at, event }: TimedEvent): Buffer => encodeLine({ at: toIsoString(at), event });

function createInvalidLineError(name: string, line: number, cause: unknown): AppError {
  const hint = 'The file was not changed. Check the nodes, then move the file away to start a new run.';
  return new AppError('parse', `${name}, line ${line}: not a line of a journal`, hint, cause);
}

function checkVersion(name: string, value: unknown): void {
  const { success, data } = journalVersionSchema.safeParse(value);
  if (!success || supportedJournalVersions.includes(data.version)) return;
  const message = `${name} has journal version ${data.version}, but this talos-tui reads version ${journalVersion}`;
  throw new AppError('parse', message, 'Continue with the talos-tui that started this run, or a newer one.');
}

function parseLine<T>(schema: z.ZodType<T>, name: string, line: number, content: string): T {
  let value: unknown;
  try {
    value = JSON.parse(content);
  } catch (error) {
    throw createInvalidLineError(name, line, error);
  }
  if (line === 1) checkVersion(name, value);
  const { success, data, error } = schema.safeParse(value);
  if (!success) throw createInvalidLineError(name, line, error);
  return data;
}

/**
 * Ignores an unfinished last line, and returns null if even the first line is incomplete, which means that the run
 * never started. `name` identifies the file in errors.
 * @throws AppError for an unknown version or an invalid complete line
 */
export function parseJournal(name: string, content: Buffer): RunRecord | null {
  const length = content.lastIndexOf(0x0a) + 1;
  if (length === 0) return null;
  const [first = '', ...rest] = content.toString('utf8', 0, length - 1).split('\n');
  const { plan, at } = parseLine(journalHeaderSchema, name, 1, first);
  const entries = rest.map((line, index) => parseLine(journalEntrySchema, name, index + 2, line));
  return { plan, begunAt: at, entries, length };
}

/** Only the holder of the cluster's lock may write to a run's journal. */
export interface Journal {
  readonly path: string;
  /**
   * Writes the entry durably. Nothing may act on the event before this returns.
   * @throws AppError on a file system error; the entry is then absent and all earlier entries are intact
   */
  readonly append: (entry: TimedEvent) => void;
  readonly close: () => void;
}

function withWriteErrorHandling<T>(file: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    if (error instanceof AppError) throw error;
    const message = `the journal ${file} cannot be written: ${explainError(error)}`;
    const hint = 'Nothing is started without it. Free some space or make it writable, then try again.';
    throw new AppError('other', message, hint, error);
  }
}

const journalExtension = '.jsonl';
const appendFlags = constants.O_RDWR | constants.O_APPEND | constants.O_NOFOLLOW;

const getRunsFolder = (stateFolder: string): string => path.join(stateFolder, 'runs');

export const getJournalStateFolder = (journal: string): string => path.dirname(path.dirname(journal));

/** Removes a partly written line. Returns false if that is not possible now. */
function tryTruncate(descriptor: number, length: number): boolean {
  try {
    if (fstatSync(descriptor).size > length) ftruncateSync(descriptor, length);
    return true;
  } catch {
    return false;
  }
}

function createJournalWriter(file: string, descriptor: number, lengthBefore: number): Journal {
  let length = lengthBefore;
  const write = (line: Buffer): void => {
    // The remains of an earlier failed write must not become the start of this line.
    if (!tryTruncate(descriptor, length)) throw new Error('a partly written line could not be removed');
    try {
      writeAll(descriptor, line);
      fsyncSync(descriptor);
    } catch (error) {
      tryTruncate(descriptor, length);
      throw error;
    }
    length += line.length;
  };
  return {
    path: file,
    append: (entry) => withWriteErrorHandling(file, () => write(encodeEntry(entry))),
    close: () => closeSync(descriptor),
  };
}

/**
 * Creates the journal of a new run, with the plan as its first line. The file names sort by time.
 * @throws AppError on a file system error, in which case no run has started
 */
export function createJournal(stateFolder: string, plan: RunPlan, at: number): Journal {
  const name = `${new Date(at).toISOString().replaceAll(':', '-')}-${randomUUID().slice(0, 8)}`;
  const file = path.join(getRunsFolder(stateFolder), `${name}${journalExtension}`);
  return withWriteErrorHandling(file, () => createJournalFile(file, plan, at));
}

function createJournalFile(file: string, plan: RunPlan, at: number): Journal {
  const folder = path.dirname(file);
  makePrivateFolderSync(folder);
  const descriptor = openSync(file, appendFlags | constants.O_CREAT | constants.O_EXCL, 0o600);
  try {
    const header = encodeHeader(plan, at);
    writeAll(descriptor, header);
    fsyncSync(descriptor);
    syncFolder(folder);
    return createJournalWriter(file, descriptor, header.length);
  } catch (error) {
    // No clean-up is needed, because a partial first line is read as a run that never started.
    closeSync(descriptor);
    throw error;
  }
}

/** Returns the journals of all runs, newest first. */
export function listJournalFiles(stateFolder: string): readonly string[] {
  const folder = getRunsFolder(stateFolder);
  let names: readonly string[] = [];
  try {
    names = readdirSync(folder);
  } catch {
    // The folder does not exist before the first run.
  }
  const files = names.filter((name) => name.endsWith(journalExtension)).map((name) => path.join(folder, name));
  return files.sort().reverse();
}

/**
 * Reads a journal without changing it, even while another talos-tui writes it. Returns null if the run never started.
 * @throws AppError for an unknown version or a damaged line, and any file system error
 */
export function readJournal(file: string): RunRecord | null {
  return parseJournal(file, readFileSync(file));
}

/**
 * Reopens a journal, or returns null if the run never started. The caller must hold the cluster's lock, because this
 * removes an incomplete last line.
 * @throws AppError for an unknown version, a damaged line or a file system error
 */
export const reopenJournal = (file: string): ReopenedJournal | null =>
  withWriteErrorHandling(file, () => reopenJournalFile(file));

interface ReopenedJournal {
  readonly journal: Journal;
  readonly record: RunRecord;
}

function reopenJournalFile(file: string): ReopenedJournal | null {
  const descriptor = openSync(file, appendFlags);
  try {
    const record = parseJournal(file, readFileSync(descriptor));
    if (record === null) {
      closeSync(descriptor);
      return null;
    }
    fchmodSync(descriptor, 0o600);
    ftruncateSync(descriptor, record.length);
    fsyncSync(descriptor);
    return { journal: createJournalWriter(file, descriptor, record.length), record };
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}
