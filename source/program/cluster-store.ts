import type { Settings } from '../config/settings.ts';
import type { LinkState, SshLink } from '../jump/link.ts';
import { type ClusterState, createInitialClusterState } from '../state/cluster.ts';
import type { Needs } from '../state/needs.ts';
import { type ClusterStore, createClusterStore, updateStore } from '../state/store.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { CommandLines } from './command-lines.ts';
import type { RememberedNodes } from './remembered-nodes.ts';
import { getInitialNodes, type Transport } from './transport.ts';

interface ClusterStoreOptions {
  readonly settings: Settings;
  readonly transport: Transport;
  readonly commandLines: CommandLines;
  readonly needs?: Needs;
  readonly remembered?: RememberedNodes;
}

/** Throws an Error if there is no talosconfig, so callers must check for one first. */
export function clusterStateFromSettings(settings: Settings, remembered: RememberedNodes = {}): ClusterState {
  const { context, readOnly, production, endpoints, roles, certificateNotAfter } = settings;
  if (context === null) throw new Error('no talosconfig');
  // The name is sanitised for the terminal. talosctl gets the original name from the settings.
  return createInitialClusterState({
    context: sanitizeLine(context),
    clusterKey: settings.talosconfig?.clusterKey ?? null,
    readOnly,
    production,
    endpoints,
    ...getInitialNodes(settings),
    roles,
    certificateNotAfter,
    now: Date.now(),
    etcdPollMs: settings.poll.etcd,
    selectionGap: settings.selectionGap,
    remembered,
  });
}

export function openClusterStore(options: ClusterStoreOptions): ClusterStore {
  const { settings, transport, remembered } = options;
  const initial = clusterStateFromSettings(settings, remembered);
  return createClusterStore({
    ...initial,
    formatStep: options.commandLines.formatStep,
    ...(options.needs && { needs: options.needs }),
    isForwarded: transport.identity.jump?.mode === 'forward',
    route: transport.route,
    mutedKinds: settings.doctor.muted,
  });
}

/** Returns true if the link stayed up and its round-trip time barely changed, so no update is needed. */
function isLinkStateSimilar(before: LinkState | undefined, now: LinkState): boolean {
  if (before?.kind !== 'up' || now.kind !== 'up') return false;
  const previous = before.roundTripMs ?? null;
  const roundTrip = now.roundTripMs;
  return previous !== null && roundTrip !== null && Math.abs(previous - roundTrip) < Math.max(20, previous / 3);
}

export function syncJumpHostState(store: ClusterStore, { getState, subscribe, sshTarget }: SshLink): () => void {
  const destination = sanitizeLine(sshTarget.host.destination);
  const show = (): void =>
    updateStore(store, (cluster) => {
      const state = getState();
      return isLinkStateSimilar(cluster.jump?.state, state) ? cluster : { ...cluster, jump: { destination, state } };
    });
  show();
  return subscribe(show);
}
