import path from 'node:path';
import { publicFactoryHost } from '../../domain/image-reference.ts';
import { builtInReleases, extendReleases, type ReleaseTable } from '../../domain/releases.ts';
import { createReleaseSource, type ReleaseSource } from '../../state/releases/release-source.ts';
import type { ReleaseListUpdater } from '../../ui/core/screen.ts';
import type { ClusterSetup } from '../find.ts';

type Setup = Pick<ClusterSetup, 'settings' | 'stateFolder' | 'faults'>;

/** Holds the known releases. `getState` returns a new object after each change. */
interface OpenReleases extends Pick<ReleaseSource, 'getState' | 'subscribe'> {
  /** This object keeps its identity, and its fields are always current. */
  readonly table: ReleaseTable;
  /** This is null for a practice cluster, which makes no network requests. */
  readonly list: ReleaseListUpdater | null;
}

/** Users with their own Image Factory may not want internet requests, so they must set this URL themselves. */
function kubernetesAddress({ imageFactory, kubernetesReleases }: Setup['settings']['upgrade']): string | null {
  const isPublic = URL.parse(imageFactory)?.host === publicFactoryHost;
  return kubernetesReleases ?? (isPublic ? 'https://dl.k8s.io/release' : null);
}

function create({ settings: { upgrade }, stateFolder, faults }: Setup): OpenReleases {
  const known = extendReleases(builtInReleases, upgrade.releases);
  if (faults !== null) return { table: known, list: null, getState: () => known, subscribe: () => () => {} };
  const { getState, subscribe, ...list } = createReleaseSource({
    known,
    factory: upgrade.imageFactory,
    kubernetes: kubernetesAddress(upgrade),
    isAllowed: upgrade.updateReleases,
    file: path.join(stateFolder, 'releases.json'),
    // This is imported lazily, because most starts make no request and need no HTTP client.
    download: async (...request) => (await import('./download.ts')).downloader(process.env)(...request),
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
    get kubernetes() {
      return getState().kubernetes;
    },
  };
  return { table, list, getState, subscribe };
}

const opened = new WeakMap<Setup, OpenReleases>();

/** Merges the built-in, configured and last downloaded releases, once per setup. It makes no request. */
export function openReleases(setup: Setup): OpenReleases {
  const releases = opened.get(setup) ?? create(setup);
  opened.set(setup, releases);
  return releases;
}

const checkEveryMs = 15 * 60_000;

/** Refreshes the lists when allowed and due; a failure shows only in their date. Returns a stop function. */
export function keepUpReleases(setup: Setup): () => void {
  const refresh = (): void => void openReleases(setup).list?.refresh();
  const timers = [setTimeout(refresh, 0).unref(), setInterval(refresh, checkEveryMs).unref()];
  return () => timers.forEach(clearTimeout);
}
