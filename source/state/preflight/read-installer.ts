import { canInstallWithoutReboot } from '../../domain/cluster/history/installations.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import type { InstallerStatus } from '../../domain/preflight/running-installer.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import { abortableDelay, raceWithAbort } from '../pause.ts';
import type { ClusterStore } from '../store.ts';

interface InstallerSources {
  readonly cluster: Pick<ClusterStore, 'getState'>;
  readonly feed: Pick<ClusterFeed, 'readFromNodes'>;
  readonly client: Pick<TalosClient, 'read'>;
}

/** Talos lists an installer for a moment after it has exited. The last checks of etcd grow older during this wait. */
const maxLingerMs = 5000;
const retryDelayMs = 1000;
const repairTimeoutMs = 8000;

/** An installer that was seen counts as running until the node reports that it is gone. */
export async function readInstallerStatus(
  { cluster, feed, client }: InstallerSources,
  address: string,
  mayBeRepair: boolean,
  signal: AbortSignal,
): Promise<InstallerStatus> {
  const record = cluster.getState().nodes.byId[address];
  const version = record && getTalosVersion(record);
  if (version && !canInstallWithoutReboot(version)) return { kind: 'none' };

  async function read(): Promise<InstallerStatus> {
    const limits = { signal, ...(mayBeRepair && { timeoutMs: repairTimeoutMs }) };
    const request = feed.readFromNodes([address], (nodes, via) => client.read('isInstalling', nodes, via), limits);
    const reading = await raceWithAbort(request, signal);
    const isRunning = reading?.values.get(address);
    const error = reading?.errors.get(address);
    if (isRunning !== undefined || error?.kind === 'unimplemented') return { kind: isRunning ? 'running' : 'none' };
    return { kind: 'unknown', reason: error?.message ?? 'no response' };
  }

  let status = await read();
  if (status.kind === 'unknown' && mayBeRepair) return status;
  const endAt = Date.now() + maxLingerMs;
  while (status.kind !== 'none' && Date.now() < endAt && !signal.aborted) {
    await abortableDelay(retryDelayMs, signal);
    const next = await read();
    if (next.kind !== 'unknown') status = next;
  }
  return status;
}
