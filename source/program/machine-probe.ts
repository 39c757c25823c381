import type { InsecureProber } from '../state/health/maintenance-mode.ts';
import { runLocalProgram } from '../talosctl/child-process.ts';
import { createMaintenanceClient } from '../talosctl/maintenance.ts';
import type { ClusterSetup } from './cluster-setup.ts';
import type { Engine } from './engine.ts';

/** A machine that is running responds much sooner than this. */
const directProbeTimeoutMs = 5000;

/** The probe by which both the doctor and the checks of an action ask a machine without going through an endpoint. */
export function createMachineProbe(
  { client }: Pick<Engine, 'client'>,
  { program, transport, settings }: Pick<ClusterSetup, 'program' | 'transport' | 'settings'>,
): InsecureProber['probe'] {
  if (transport.link === null) return createMaintenanceClient(program, runLocalProgram).probe;
  // Behind a jump host, this computer cannot reach the nodes itself, but a node can be used as its own endpoint.
  return async (address, signal) => {
    if (settings.talosconfig?.isOmni) return 'silent';
    const { values } = await client.read('version', [address], {
      endpoint: address,
      timeoutMs: directProbeTimeoutMs,
      signal,
    });
    return values.has(address) ? 'configured' : 'silent';
  };
}
