import path from 'node:path';
import { minuteMs } from '../../domain/base/duration.ts';
import { publicFactoryHost } from '../../domain/talos/image-reference.ts';
import { builtInReleases, extendReleases, type ReleaseTable } from '../../domain/talos/releases.ts';
import { createReleaseSource, type ReleaseSource } from '../../state/releases/release-source.ts';
import type { ReleaseListUpdater } from '../../ui/core/screen.ts';
import type { ClusterSetup } from '../cluster-setup.ts';

type ReleasesSetup = Pick<ClusterSetup, 'settings' | 'stateFolder' | 'faults'>;

/** Holds the known releases. `getState` returns a new object after each change. */
interface ReleaseCatalogue extends Pick<ReleaseSource, 'getState' | 'subscribe'> {
  /** This object keeps its identity, and its fields are always current. */
  readonly table: ReleaseTable;
  /** Null for a practice cluster, which makes no network requests. */
  readonly list: ReleaseListUpdater | null;
}

/** The public URL is the default only with the public Image Factory, as other users may not want internet requests. */
function getKubernetesReleasesUrl({
  imageFactory,
  kubernetesReleases,
}: ReleasesSetup['settings']['upgrade']): string | null {
  const isPublic = URL.parse(imageFactory)?.host === publicFactoryHost;
  return kubernetesReleases ?? (isPublic ? 'https://dl.k8s.io/release' : null);
}

function createReleaseCatalogue({ settings: { upgrade }, stateFolder, faults }: ReleasesSetup): ReleaseCatalogue {
  const known = extendReleases(builtInReleases, upgrade.releases);
  if (faults !== null) return { table: known, list: null, getState: () => known, subscribe: () => () => {} };
  const { getState, subscribe, ...list } = createReleaseSource({
    known,
    factory: upgrade.imageFactory,
    kubernetes: getKubernetesReleasesUrl(upgrade),
    isAllowed: upgrade.updateReleases,
    file: path.join(stateFolder, 'releases.json'),
    // This is imported lazily, because most starts make no request and need no HTTP client.
    download: async (...request) => (await import('./download.ts')).createDownloader(process.env)(...request),
    now: Date.now,
  });
  const table: ReleaseTable = {
    get date() {
      return getState().date;
    },
    get source() {
      return getState().source;
    },
    get releases() {
      return getState().releases;
    },
    get withdrawn() {
      return getState().withdrawn;
    },
    get regressions() {
      return getState().regressions;
    },
    get kubernetes() {
      return getState().kubernetes;
    },
  };
  return { table, list, getState, subscribe };
}

const cataloguesBySetup = new WeakMap<ReleasesSetup, ReleaseCatalogue>();

/** Merges the built-in, configured and last downloaded releases, once per setup. It makes no request. */
export function getReleaseCatalogue(setup: ReleasesSetup): ReleaseCatalogue {
  return cataloguesBySetup.getOrInsertComputed(setup, () => createReleaseCatalogue(setup));
}

const refreshIntervalMs = 15 * minuteMs;

/** Refreshes the release lists when allowed and due. After a failure they keep their old date. Returns a stop function. */
export function startReleaseRefresh(setup: ReleasesSetup): () => void {
  const refresh = (): void => void getReleaseCatalogue(setup).list?.refresh();
  const timers = [setTimeout(refresh, 0).unref(), setInterval(refresh, refreshIntervalMs).unref()];
  return () => timers.forEach(clearTimeout);
}
