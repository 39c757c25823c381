import { type Stats, unwatchFile, watchFile } from 'node:fs';
import { ReplacedClusterError } from '../../config/same-cluster.ts';
import type { Settings } from '../../config/settings.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { haveCommonItem } from '../../domain/contexts/known-clusters.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { ClusterFeed } from '../../state/feed/feed.ts';
import { type ClusterStore, updateStore } from '../../state/store.ts';
import { applyReloadedTalosconfig } from '../../state/talosconfig-reload.ts';
import { type AppError, asAppErrorOrRethrow } from '../../text/errors.ts';
import { getInitialNodes, type Transport } from '../transport.ts';
import { type ClusterIdentity, listSettingsRoutes, readMemberIds } from './identity.ts';

/** Each poll costs only one system call. */
const filePollIntervalMs = 5000;
const retryDelayMs = 15_000;

/** Calls back when the file is changed or replaced, even through a symbolic link. Deletion does not count. */
function watchFileChanges(path: string, callback: () => void): () => void {
  const listener = (now: Stats, before: Stats): void => {
    const isSame = now.mtimeMs === before.mtimeMs && now.ino === before.ino && now.size === before.size;
    if (!isSame && now.nlink > 0) callback();
  };
  watchFile(path, { interval: filePollIntervalMs, persistent: false }, listener);
  return () => unwatchFile(path, listener);
}

export interface FollowedSetup {
  readonly settings: Settings;
  readonly transport: Transport;
  /** Journals, locks and the audit log are saved in this private folder. */
  readonly stateFolder: string;
  readonly identity?: ClusterIdentity | undefined;
  /** Resolves the settings again, for the same talosconfig and context. @throws AppError, also for another CA */
  readonly settleAgain: () => Promise<Settings>;
}

const listMemberIds = ({ etcdMembers }: ClusterState): readonly string[] =>
  getLastList(etcdMembers).map(({ id }) => id);

const unprovenEndpointsFailure: Failure = {
  kind: 'configuration',
  message: 'the talosconfig has new endpoints, which are not used until etcd shows that they are this cluster’s',
  hint: 'to use them now, start talos-tui again',
};

/**
 * Follows a talosconfig that changes while we run, as long as it names the same cluster. Until then, every talosctl
 * gets the old endpoints, so none reaches another cluster.
 */
export function followTalosconfig(path: string, store: ClusterStore, feed: ClusterFeed, setup: FollowedSetup) {
  const replaced = Promise.withResolvers<AppError>();
  let { settings } = setup;
  let hasAnswered = false;
  let turn = 0;
  let retry: NodeJS.Timeout | undefined;

  /** @throws ReplacedClusterError if the endpoints lead to another cluster with the same secrets */
  async function areOwnEndpoints(next: Settings): Promise<boolean> {
    if (!hasAnswered || haveCommonItem(listSettingsRoutes(settings), listSettingsRoutes(next))) return true;
    const known = listMemberIds(store.getState());
    const found = known.length === 0 ? [] : await readMemberIds(next, setup.transport, setup.stateFolder);
    if (found.length === 0 || haveCommonItem(known, found)) return found.length > 0;
    throw new ReplacedClusterError(path, next.context ?? '', 'endpoints');
  }

  async function reload(): Promise<void> {
    const ownTurn = ++turn;
    clearTimeout(retry);
    try {
      const next = await setup.settleAgain();
      const isFollowed = await areOwnEndpoints(next);
      if (ownTurn !== turn) return;
      if (isFollowed) settings = next;
      else retry = setTimeout(reload, retryDelayMs);
      // talosctl already uses the new certificate.
      const { roles, certificateNotAfter } = next;
      const { endpoints } = settings;
      updateStore(store, (state) => ({
        ...applyReloadedTalosconfig(state, { endpoints, roles, certificateNotAfter, ...getInitialNodes(settings) }),
        reloadFailure: isFollowed ? null : unprovenEndpointsFailure,
      }));
      feed.replaceEndpoints(endpoints);
    } catch (caught) {
      const error = asAppErrorOrRethrow(caught);
      if (ownTurn !== turn) return;
      if (error instanceof ReplacedClusterError) replaced.resolve(error);
      // Otherwise the file may be half written. The next poll will read the rest.
      else updateStore(store, (state) => ({ ...state, reloadFailure: error.toFailure() }));
    }
  }

  const unwatch = watchFileChanges(path, () => void reload());
  const unsubscribe = store.subscribe((state, before) => {
    hasAnswered ||= state.nodes.ids.some((address) => state.nodes.byId[address]?.contact.state === 'answering');
    const isNew = state.etcdMembers !== before.etcdMembers && state.etcdMembers.status === 'ok';
    if (isNew) setup.identity?.remember(settings, listMemberIds(state));
  });
  return {
    replaced: replaced.promise,
    stop(): void {
      turn++;
      clearTimeout(retry);
      unwatch();
      unsubscribe();
    },
  };
}
