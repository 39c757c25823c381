import path from 'node:path';
import { publicFactory } from '../../domain/image-reference.ts';
import { extendReleases, releases as knownReleases, type ReleaseTable } from '../../domain/releases.ts';
import { createReleaseSource, type ReleaseSource } from '../../state/releases/release-source.ts';
import type { ReleaseList } from '../../ui/core/screen.ts';
import type { ClusterSetup } from '../find.ts';

type Setup = Pick<ClusterSetup, 'settings' | 'stateFolder' | 'faults'>;

/** The known releases. `getState` returns another object after each change. */
interface OpenReleases extends Pick<ReleaseSource, 'getState' | 'subscribe'> {
  /** One object whose fields are always current. */
  readonly table: ReleaseTable;
  /** null in the practice cluster, which asks nobody. */
  readonly list: ReleaseList | null;
}

/** Someone with their own factory may not want requests to the internet, so they name the address themselves. */
function kubernetesAddress({ imageFactory, kubernetesReleases }: Setup['settings']['upgrade']): string | null {
  const isPublic = URL.parse(imageFactory)?.host === publicFactory;
  return kubernetesReleases ?? (isPublic ? 'https://dl.k8s.io/release' : null);
}

function create({ settings: { upgrade }, stateFolder, faults }: Setup): OpenReleases {
  const known = extendReleases(knownReleases, upgrade.releases);
  if (faults !== null) return { table: known, list: null, getState: () => known, subscribe: () => () => {} };
  const { getState, subscribe, ...list } = createReleaseSource({
    known,
    factory: upgrade.imageFactory,
    kubernetes: kubernetesAddress(upgrade),
    isAllowed: upgrade.updateReleases,
    file: path.join(stateFolder, 'releases.json'),
    // Most starts ask nobody, and need no HTTP client.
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

/** What the program knows, config.json adds, and was listed last. It sends nothing. All users of a setup share the result. */
export function openReleases(found: Setup): OpenReleases {
  const releases = opened.get(found) ?? create(found);
  opened.set(found, releases);
  return releases;
}

const checkEveryMs = 15 * 60_000;

/** Refreshes the lists whenever that is allowed and due. A failure only shows in their date. @returns stops it */
export function keepUpReleases(found: Setup): () => void {
  const refresh = (): void => void openReleases(found).list?.refresh();
  const timers = [setTimeout(refresh, 0).unref(), setInterval(refresh, checkEveryMs).unref()];
  return () => timers.forEach(clearTimeout);
}
