import type { BeginningReason } from '../../domain/logs/coverage.ts';
import { splitTornLine } from '../../domain/logs/saved-files.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import { findFirstTime, hasTimes, type LogStart, maxStartLines, takeEarlierLines } from './earlier-join.ts';
import { decodeLogFile } from './output-parser.ts';
import { readLogTail } from './recover.ts';
import { listSavedFiles, type NodeFileAccess, readSavedFile } from './saved-files.ts';

/** Talos writes its files every 15 seconds, so they may lack a log that is younger than this. */
const flushDelayMs = 60_000;
/** Reading back ends after this many characters of one log. */
const maxReadLength = 128 * 1024 * 1024;

/** Collects the lines before the known start of a log, going back in time. */
export class EarlierRead {
  lines: readonly string[] = [];
  /** If true, the first known line is a fragment, and `lines` ends with all of it. */
  completesFirstLine = false;
  /** The time before which lines are missing, because a service's file ends before its buffer begins. */
  gapEnd: number | null = null;
  readonly #access: NodeFileAccess;
  readonly #source: LogSource;
  readonly #getKnown: () => LogStart;

  constructor(access: NodeFileAccess, source: LogSource, getKnown: () => LogStart) {
    this.#access = access;
    this.#source = source;
    this.#getKnown = getKnown;
  }

  getFirstTime(): number | null {
    const { kind } = this.#source;
    return findFirstTime(kind, this.lines) ?? findFirstTime(kind, this.#getKnown().texts);
  }

  hasTimes(): boolean {
    const { kind } = this.#source;
    return hasTimes(kind, this.lines) || hasTimes(kind, this.#getKnown().texts);
  }

  reaches(since: number): boolean {
    return (this.getFirstTime() ?? Infinity) <= since;
  }

  /** Reads all that `talosctl logs` gives, which any role may do. Returns whether that worked. */
  async readBuffer(): Promise<boolean> {
    const { follow, signal } = this.#access;
    const known = this.#getKnown();
    const { lines, outcome } = await readLogTail(follow, [this.#source], -1, defaultCallTimeoutMs, signal);
    if (outcome !== 'whole') return false;
    const part = takeEarlierLines(this.#source.kind, lines[0] ?? [], known);
    // A buffer that has lost the known lines has nothing earlier either.
    if (part.overlaps) this.#add(part);
    return true;
  }

  /** Reads the node's files back to `since`. Returns why they do not reach that far, or null. */
  async readFiles(since: number): Promise<BeginningReason | null> {
    const paths = await listSavedFiles(this.#access, this.#source);
    if ('problem' in paths) return paths.kind;
    const isContainer = this.#source.kind === 'container';
    let length = 0;
    for (const path of paths) {
      const file = await this.#readFile(path);
      if (typeof file === 'string') return file;
      this.#addFile(file, isContainer || length > 0);
      if (this.reaches(since)) return null;
      length += file.length;
      if (length > maxReadLength) return 'memory';
    }
    return isContainer || length > 0 ? 'oldest' : 'no-file';
  }

  async #readFile(path: string): Promise<Buffer | 'role' | 'failed'> {
    const file = await readSavedFile(this.#access, path);
    if (!('problem' in file)) return file;
    if (file.kind !== 'no-file') return file.kind;
    // A container's file that was listed has just been rotated, so skipping it would leave a gap.
    return this.#source.kind === 'container' ? 'failed' : Buffer.alloc(0);
  }

  #addFile(file: Buffer, isContinuous: boolean): void {
    const known = this.#getKnown();
    const knownTexts = known.texts.slice(Number(this.completesFirstLine));
    const texts = [...this.lines.slice(0, maxStartLines), ...knownTexts].slice(0, maxStartLines);
    const start = { texts, count: this.lines.length + known.count };
    const { kind } = this.#source;
    const lines = decodeLogFile(file);
    const part = takeEarlierLines(kind, kind === 'container' ? lines : lines.flatMap(splitTornLine), start);
    const firstTime = this.getFirstTime() ?? Infinity;
    if (!isContinuous && !part.overlaps && part.lines.length > 0 && Date.now() - firstTime > flushDelayMs)
      this.gapEnd = firstTime;
    this.#add(part);
  }

  #add({ lines, completesFirstLine }: ReturnType<typeof takeEarlierLines>): void {
    if (this.lines.length === 0) this.completesFirstLine = completesFirstLine;
    this.lines = lines.concat(this.lines.slice(Number(completesFirstLine)));
  }
}
