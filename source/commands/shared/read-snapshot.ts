import { talosTuiLine } from '../../domain/base/command-line.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import type { Engine } from '../../program/engine.ts';
import { withChangeHistory } from '../../program/history.ts';
import { markMaintenanceModeOnce } from '../../program/maintenance-mode.ts';
import { readUpgrades } from '../../program/timeline/timeline.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { withFreshReadings } from '../../state/doctor/round-result.ts';
import { readDisksAndNameServers } from '../../state/doctor/snapshot.ts';
import { outwaitHealthTimeouts } from '../../state/health/outwait-timeouts.ts';
import { listUncheckedParts } from '../../state/json-snapshot.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { readClusterOnce } from './read-cluster.ts';

/** `--once` and `health` read the same, so that they give the same verdict. */
export async function readSnapshot(
  setup: ClusterSetup,
  shutdown: Shutdown,
): Promise<{ readonly engine: Engine; readonly state: ClusterState }> {
  const engine = await readClusterOnce({ ...setup, showsHealth: true }, shutdown);
  const { store: cluster, client, feed } = engine;
  const readings = readDisksAndNameServers({ cluster, client, readFromNodes: feed.readFromNodes, now: Date.now });
  await engine.apiServers.read();
  await engine.storage.whenRead();
  // The storage is read only if Kubernetes has responded.
  if (cluster.getState().storage?.status === 'ok') await engine.apps.read();
  await readUpgrades(engine, setup);
  await outwaitHealthTimeouts(engine);
  await markMaintenanceModeOnce(engine, setup);
  const read = await readings;
  return { engine, state: withFreshReadings(withChangeHistory(setup, cluster.getState()), read) };
}

const uncheckedLabels: Readonly<Record<string, string>> = { disks: 'disk health', DNS: 'DNS lookups' };

export function describeUnchecked(state: ClusterState): string {
  const parts = listUncheckedParts(state).map((part) => uncheckedLabels[part] ?? part);
  return `not checked: ${parts.join(', ')}; run: ${talosTuiLine('doctor')}`;
}
