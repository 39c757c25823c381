import path from 'node:path';
import * as z from 'zod';
import { type ListedReleases, latestOf, type ReleaseTable, withListed } from '../../domain/releases.ts';
import { makePrivateFolderSync, readJson, writeText } from '../../run-step/durable.ts';
import { whyFailed } from '../../text/file-words.ts';
import { askFactory, jsonOf, NoAnswer } from '../image-factory.ts';

/** A sentence about why there is no list. */
class NoList extends Error {}

/** The network error, because `fetch` itself only reports a failure. */
function whyNot(error: unknown, timeLimitMs: number): string {
  if (error instanceof NoList || error instanceof NoAnswer) return error.message;
  if (!(error instanceof Error)) return 'unknown error';
  if (error.name === 'TimeoutError') return `timed out after ${timeLimitMs / 1000} s`;
  if (error instanceof SyntaxError) return 'the answer is not valid JSON';
  const { code } = (error.cause ?? {}) as { readonly code?: unknown };
  return typeof code === 'string' && /^\w{1,60}$/.test(code) ? code : 'connection failed';
}

/**
 * Reads from an Image Factory which versions of Talos it can build.
 *
 * @param factory - its address, as in "https://factory.talos.dev"
 * @param timeLimitMs - for the whole answer
 * @returns the latest patch of each minor; at least one
 * @throws NoList with the reason
 */
export async function readReleaseList(factory: string, timeLimitMs = 10_000): Promise<readonly string[]> {
  try {
    const headers = { accept: 'application/json' };
    const response = await askFactory(factory, '/versions', timeLimitMs, { headers });
    if (response.status !== 200) {
      await response.body?.cancel();
      throw new NoList(`HTTP status ${response.status}`);
    }
    const latest = latestOf(await jsonOf(response));
    if (latest.length === 0) throw new NoList('the answer is not a list of Talos versions');
    return latest;
  } catch (error) {
    throw new NoList(whyNot(error, timeLimitMs));
  }
}

/** The stored part of the last list, for the next start. */
const keptSchema = z.object({
  version: z.literal(1),
  factory: z.string(),
  date: z.string().regex(/^\d{4}-\d{2}-\d{2}$/),
  latest: z.array(z.string()).max(1000),
});

export interface ReleaseSourceOptions {
  /** What the program and config.json know. */
  readonly known: ReleaseTable;
  /** The address of the Image Factory. */
  readonly factory: string;
  /** Where the last list is stored; null: nowhere. */
  readonly file: string | null;
  readonly now: () => number;
}

/** The release table, and its update. */
export interface ReleaseSource {
  /** Always the newest table, also after an update. */
  readonly table: ReleaseTable;
  /** Asks the Image Factory. Changes nothing on any node. @returns the result as a sentence */
  update(): Promise<string>;
}

const dayOf = (now: number): string => new Date(now).toISOString().slice(0, 10);

export function createReleaseSource({ known, factory, file, now }: ReleaseSourceOptions): ReleaseSource {
  const source = new URL(factory).host;

  function kept(): ListedReleases | null {
    const { data } = keptSchema.safeParse(file === null ? null : readJson(file));
    // Otherwise a list saved with a wrong clock would hide all later ones.
    if (data?.factory !== factory || data.date > dayOf(now())) return null;
    return { source, date: data.date, latest: latestOf(data.latest) };
  }

  /** @returns why it could not be kept; null if it was */
  function keep({ date, latest }: ListedReleases): string | null {
    if (file === null) return null;
    try {
      makePrivateFolderSync(path.dirname(file));
      writeText(file, `${JSON.stringify({ version: 1, factory, date, latest })}\n`);
      return null;
    } catch (error) {
      return whyFailed(error);
    }
  }

  let current = withListed(known, kept());
  return {
    table: {
      get date() {
        return current.date;
      },
      get source() {
        return current.source;
      },
      get releases() {
        return current.releases;
      },
    },
    async update() {
      try {
        const listed = { source, date: dayOf(now()), latest: await readReleaseList(factory) };
        current = withListed(known, listed);
        const problem = keep(listed);
        const told = `releases updated from ${source}`;
        return problem === null ? told : `${told}, but not saved for the next start (${problem})`;
      } catch (error) {
        if (!(error instanceof NoList)) throw error;
        return `cannot get the releases from ${source}: ${error.message}`;
      }
    },
  };
}
