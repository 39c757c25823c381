import path from 'node:path';
import * as z from 'zod';
import { createStore } from 'zustand/vanilla';
import {
  extractStableVersions,
  withFetchedKubeReleases,
  withFetchedTalosReleases,
} from '../../domain/releases/listed.ts';
import type { ReleaseTable } from '../../domain/releases.ts';
import { makePrivateFolderSync, tryReadJsonFile, writeTextAtomically } from '../../run-step/durable.ts';
import { explainError } from '../../text/file-words.ts';
import { type Download, readKubernetesList, readTalosList } from './read-lists.ts';

const day = z.iso.date();
const versions = z.array(z.string()).max(1000).transform(extractStableVersions);
/** An invalid field is dropped, so that it does not invalidate the rest of the file. */
const part = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined);

/** The fields `date`, `latest` and `withdrawn` refer to Talos releases. */
const keptSchema = z.object({
  version: z.literal(1),
  factory: z.string(),
  date: part(day),
  latest: part(versions),
  withdrawn: part(versions),
  kubernetes: part(z.object({ address: z.string(), date: day, latest: versions })),
  /** The user has asked for the lists once, so they may be refreshed in the background. */
  agreed: part(z.boolean()),
  /** This is when the last request started, whether or not it succeeded, in ms since the epoch. */
  askedAt: part(z.number()),
});

type Kept = z.infer<typeof keptSchema>;

export interface ReleaseSourceOptions {
  /** These releases are built into the program or listed in config.json. */
  readonly known: ReleaseTable;
  /** This is the URL of the Image Factory. */
  readonly factory: string;
  /** This is the URL of the Kubernetes release files, or null if they should not be fetched. */
  readonly kubernetes: string | null;
  /** This is true if config.json allows background refreshes. It is not cached, so turning it off works. */
  readonly isAllowed: boolean;
  /** The lists are cached in this file. */
  readonly file: string;
  readonly download: Download;
  readonly now: () => number;
}

/** Holds the release table. Its update methods never throw, and return their result as a sentence. */
export interface ReleaseSource {
  getState(): ReleaseTable;
  subscribe(listener: () => void): () => void;
  /** Fetches the lists now, at the user's request. This also counts as consent to `refresh`. */
  update(): Promise<string>;
  /** Fetches the lists if the user has agreed and six hours have passed. Otherwise it returns null. */
  refresh(): Promise<string | null>;
}

const refreshEveryMs = 6 * 3_600_000;
const toIsoDate = (now: number): string => new Date(now).toISOString().slice(0, 10);
const getUrlHost = (address: string): string => URL.parse(address)?.host ?? 'an invalid address';

export function createReleaseSource(options: ReleaseSourceOptions): ReleaseSource {
  const { known, factory, kubernetes: address, file, download, now } = options;

  /** A cache from another factory is ignored: its versions differ, and the user's consent does not carry over. */
  function read(): Kept {
    const { data } = keptSchema.safeParse(tryReadJsonFile(file));
    return data?.factory === factory ? data : { version: 1, factory };
  }

  function buildTable({ date, latest, withdrawn = [], kubernetes }: Kept): ReleaseTable {
    // A future date is rejected, or a list saved with a wrong clock would look recent for a long time.
    const listed = (from: string, date?: string, latest?: readonly string[]) =>
      date && latest?.length && date <= toIsoDate(now()) ? { source: getUrlHost(from), date, latest } : null;
    const ofKubernetes =
      kubernetes?.address === address ? listed(kubernetes.address, kubernetes.date, kubernetes.latest) : null;
    return {
      ...withFetchedTalosReleases(known, listed(factory, date, latest)),
      withdrawn: [...known.withdrawn, ...withdrawn],
      kubernetes: withFetchedKubeReleases(known.kubernetes, ofKubernetes),
    };
  }

  let kept = read();
  /** This is the reason the cache could not be saved, or null if the file is up to date. */
  let notSaved: string | null = null;
  let asking: Promise<string> | null = null;
  const store = createStore(() => buildTable(kept));

  function take(next: Kept): void {
    kept = next;
    const table = buildTable(kept);
    if (JSON.stringify(table) !== JSON.stringify(store.getState())) store.setState(table, true);
  }

  function keep(change: Partial<Kept>): void {
    take({ ...kept, ...change });
    try {
      makePrivateFolderSync(path.dirname(file));
      writeTextAtomically(file, `${JSON.stringify(kept)}\n`);
      notSaved = null;
    } catch (error) {
      notSaved = explainError(error);
    }
  }

  /** Returns an error message, or null on success. */
  async function fetchTalos(): Promise<string | null> {
    const list = await readTalosList(download, factory);
    if ('problem' in list) return list.problem;
    keep({ date: toIsoDate(now()), latest: list.latest, withdrawn: list.withdrawn ?? kept.withdrawn });
    return null;
  }

  async function fetchKubernetes(address: string): Promise<string | null> {
    const list = await readKubernetesList(download, address, known.kubernetes);
    if ('problem' in list) return list.problem;
    keep({ kubernetes: { address, date: toIsoDate(now()), latest: list.latest } });
    return null;
  }

  async function fetchAll(): Promise<string> {
    // The time is saved first, so that a request that hangs or is interrupted also counts.
    keep({ askedAt: now() });
    const hosts = [factory, ...(address === null ? [] : [address])].map(getUrlHost);
    const problems = await Promise.all([fetchTalos(), ...(address === null ? [] : [fetchKubernetes(address)])]);
    const updated = hosts.filter((_, index) => problems[index] === null).join(' and ');
    const saved = notSaved === null ? '' : `, but not saved for the next start (${notSaved})`;
    // Problems come first, because a narrow screen truncates the line.
    return [
      ...problems.flatMap((problem, index) =>
        problem === null ? [] : [`cannot get the releases from ${hosts[index]}: ${problem}`],
      ),
      ...(updated === '' ? [] : [`releases updated from ${updated}${saved}`]),
    ].join('; ');
  }

  function startUpdate(): Promise<string> {
    asking ??= fetchAll().finally(() => {
      asking = null;
    });
    return asking;
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    update() {
      keep({ agreed: true });
      return startUpdate();
    },
    async refresh() {
      if (asking) return asking;
      // Another talos-tui may have refreshed the file in the meantime, or the user may have deleted it.
      if (notSaved === null) take(read());
      const { agreed, askedAt = Number.NEGATIVE_INFINITY } = kept;
      // A time far in the future comes from a wrong clock, so it also makes a refresh due.
      const isDue = Math.abs(now() - askedAt) >= refreshEveryMs;
      return (agreed || options.isAllowed) && isDue ? startUpdate() : null;
    },
  };
}
