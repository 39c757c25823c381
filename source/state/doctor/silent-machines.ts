import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import type { PlannedMachine } from '../../domain/doctor/machine/planned-machines.ts';
import { type InsecureProber, maxInsecureProbes } from '../health/maintenance-mode.ts';
import { selectNodes } from '../selectors.ts';
import type { DoctorStore } from './select-diagnosis.ts';

export interface SilentMachineReaders extends InsecureProber {
  readonly readBareMachine?: (address: string, signal: AbortSignal) => Promise<BareMachine>;
  /** Reads the user's folder, without running any of its programs. It does not throw. */
  readonly readPlannedMachines?: (signal: AbortSignal) => Promise<readonly PlannedMachine[]>;
}

/** Reading one takes about 15 calls. */
const maxBareMachines = 3;

/** Learns what it can about the machines that do not respond. A healthy cluster costs nothing. */
export async function readSilentMachines(
  { cluster, probe, readBareMachine, readPlannedMachines }: SilentMachineReaders,
  store: DoctorStore,
  signal: AbortSignal,
): Promise<void> {
  const { nodes, accessFailure } = cluster.getState();
  const silent = selectNodes(nodes).filter(isUnresponsive).slice(0, maxInsecureProbes);
  const planned = silent.length > 0 || accessFailure ? readPlannedMachines?.(signal) : undefined;
  const results = await Promise.all(
    silent.map(async ({ address }) => [address, await probe(address, signal)] as const),
  );
  if (signal.aborted) return;
  store.setState({ insecureResponses: Object.fromEntries(results) });
  const known = store.getState().bareMachines;
  const waiting = results
    .flatMap(([address, result]) => (result === 'answers' ? address : []))
    .slice(0, maxBareMachines);
  const machines = await Promise.all(waiting.map((address) => known[address] ?? readBareMachine?.(address, signal)));
  const plannedMachines = (await planned) ?? [];
  const bareMachines = Object.fromEntries(machines.flatMap((machine) => (machine ? [[machine.address, machine]] : [])));
  if (!signal.aborted) store.setState({ bareMachines, plannedMachines });
}
