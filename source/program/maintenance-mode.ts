import { type InsecureProber, readMaintenanceMode, watchMaintenanceMode } from '../state/health/maintenance-mode.ts';
import { runLocalProgram } from '../talosctl/child-process.ts';
import { createMaintenanceClient } from '../talosctl/maintenance.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import type { Engine } from './engine.ts';

/** Returns null behind a jump host, where this computer cannot reach the machines. */
function openProber(engine: Engine, { program, transport }: ClusterSetup): [InsecureProber, AbortSignal] | null {
  if (transport.link !== null) return null;
  const stopping = new AbortController();
  engine.beforeStop(async () => stopping.abort());
  return [{ cluster: engine.store, probe: createMaintenanceClient(program, runLocalProgram).probe }, stopping.signal];
}

export async function markMaintenanceModeOnce(engine: Engine, setup: ClusterSetup): Promise<void> {
  const opened = openProber(engine, setup);
  if (opened) await readMaintenanceMode(...opened);
}

export function keepMaintenanceModeMarked(engine: Engine, setup: ClusterSetup): void {
  const opened = openProber(engine, setup);
  if (opened) watchMaintenanceMode(...opened, Date.now);
}
