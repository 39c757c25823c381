import path from 'node:path';
import * as z from 'zod';
import { createStore } from 'zustand/vanilla';
import { hourMs } from '../../domain/base/duration.ts';
import { listStableVersions, withKubeReleases, withTalosReleases } from '../../domain/releases/fetched.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import { makePrivateFolderSync, tryReadJson, writeTextAtomically } from '../../run-step/durable-files.ts';
import { explainError } from '../../text/file-text.ts';
import type { DataSource } from '../data-source.ts';
import { type Downloader, fetchKubernetesReleases, fetchTalosReleases } from './read-lists.ts';

const isoDateSchema = z.iso.date();
const versionListSchema = z.array(z.string()).max(1000).transform(listStableVersions);
/** An invalid field is dropped, so that it does not invalidate the rest of the file. */
const optionalField = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined);

/** The fields `date`, `latest` and `withdrawn` refer to Talos releases. */
const releaseCacheSchema = z.object({
  version: z.literal(1),
  factory: z.string(),
  date: optionalField(isoDateSchema),
  latest: optionalField(versionListSchema),
  withdrawn: optionalField(versionListSchema),
  kubernetes: optionalField(z.object({ address: z.string(), date: isoDateSchema, latest: versionListSchema })),
  /** The user has asked for the lists once, so they may be refreshed in the background. */
  agreed: optionalField(z.boolean()),
  /** When the last request started, whether or not it succeeded, in ms since the epoch. */
  askedAt: optionalField(z.number()),
});

type ReleaseCache = z.infer<typeof releaseCacheSchema>;

export interface ReleaseSourceOptions {
  /** These releases are built into the program or listed in config.json. */
  readonly known: ReleaseTable;
  readonly factory: string;
  /** The URL of the Kubernetes release files, or null if they should not be fetched. */
  readonly kubernetes: string | null;
  /** Whether config.json allows background refreshes. This is not saved in the cache, so that it can be turned off. */
  readonly isAllowed: boolean;
  /** The lists are cached in this file. */
  readonly file: string;
  readonly download: Downloader;
  readonly now: () => number;
}

/** Holds the release table. Its update methods never throw, and return their result as a sentence. */
export interface ReleaseSource extends DataSource<ReleaseTable> {
  /** Fetches the lists now, at the user's request. This also counts as consent to `refresh`. */
  update(): Promise<string>;
  /** Fetches the lists if the user has agreed and six hours have passed. Otherwise it returns null. */
  refresh(): Promise<string | null>;
}

const refreshIntervalMs = 6 * hourMs;
const toIsoDate = (now: number): string => new Date(now).toISOString().slice(0, 10);
const getUrlHost = (address: string): string => URL.parse(address)?.host ?? 'an invalid address';

export function createReleaseSource(options: ReleaseSourceOptions): ReleaseSource {
  const { known, factory, kubernetes: address, file, download, now } = options;

  /** A cache from another factory is ignored: its versions differ, and the user's consent does not carry over. */
  function readCache(): ReleaseCache {
    const { data } = releaseCacheSchema.safeParse(tryReadJson(file));
    return data?.factory === factory ? data : { version: 1, factory };
  }

  function buildTable({ date, latest, withdrawn = [], kubernetes }: ReleaseCache): ReleaseTable {
    // A future date is rejected, or a list saved with a wrong clock would look recent for a long time.
    const toListing = (from: string, date?: string, latest?: readonly string[]) =>
      date && latest?.length && date <= toIsoDate(now()) ? { source: getUrlHost(from), date, latest } : null;
    const kubernetesListing =
      kubernetes?.address === address ? toListing(kubernetes.address, kubernetes.date, kubernetes.latest) : null;
    return {
      ...withTalosReleases(known, toListing(factory, date, latest)),
      withdrawn: [...known.withdrawn, ...withdrawn],
      kubernetes: withKubeReleases(known.kubernetes, kubernetesListing),
    };
  }

  let cache = readCache();
  /** The reason the cache could not be saved, or null if the file is up to date. */
  let saveError: string | null = null;
  let pendingUpdate: Promise<string> | null = null;
  const store = createStore(() => buildTable(cache));

  function setCache(next: ReleaseCache): void {
    cache = next;
    const table = buildTable(cache);
    if (JSON.stringify(table) !== JSON.stringify(store.getState())) store.setState(table, true);
  }

  function saveCache(change: Partial<ReleaseCache>): void {
    setCache({ ...cache, ...change });
    try {
      makePrivateFolderSync(path.dirname(file));
      writeTextAtomically(file, `${JSON.stringify(cache)}\n`);
      saveError = null;
    } catch (error) {
      saveError = explainError(error);
    }
  }

  /** Returns an error message, or null on success. */
  async function fetchTalos(): Promise<string | null> {
    const list = await fetchTalosReleases(download, factory);
    if ('problem' in list) return list.problem;
    saveCache({ date: toIsoDate(now()), latest: list.latest, withdrawn: list.withdrawn ?? cache.withdrawn });
    return null;
  }

  async function fetchKubernetes(address: string): Promise<string | null> {
    const list = await fetchKubernetesReleases(download, address, known.kubernetes);
    if ('problem' in list) return list.problem;
    saveCache({ kubernetes: { address, date: toIsoDate(now()), latest: list.latest } });
    return null;
  }

  async function fetchAll(): Promise<string> {
    // The request time is saved first, so that a request that hangs or is interrupted also delays the next refresh.
    saveCache({ askedAt: now() });
    const hosts = [factory, ...(address === null ? [] : [address])].map(getUrlHost);
    const problems = await Promise.all([fetchTalos(), ...(address === null ? [] : [fetchKubernetes(address)])]);
    const updated = hosts.filter((_, index) => problems[index] === null).join(' and ');
    const saved = saveError === null ? '' : `, but not saved for the next start (${saveError})`;
    // Problems come first, because a narrow screen truncates the line.
    return [
      ...problems.flatMap((problem, index) =>
        problem === null ? [] : [`cannot get the releases from ${hosts[index]}: ${problem}`],
      ),
      ...(updated === '' ? [] : [`releases updated from ${updated}${saved}`]),
    ].join('; ');
  }

  function startUpdate(): Promise<string> {
    pendingUpdate ??= fetchAll().finally(() => {
      pendingUpdate = null;
    });
    return pendingUpdate;
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    update() {
      saveCache({ agreed: true });
      return startUpdate();
    },
    async refresh() {
      if (pendingUpdate) return pendingUpdate;
      // Another talos-tui may have refreshed the file in the meantime, or the user may have deleted it.
      if (saveError === null) setCache(readCache());
      const { agreed, askedAt = Number.NEGATIVE_INFINITY } = cache;
      // A time far in the future comes from a wrong clock, so it also makes a refresh due.
      const isDue = Math.abs(now() - askedAt) >= refreshIntervalMs;
      return (agreed || options.isAllowed) && isDue ? startUpdate() : null;
    },
  };
}
