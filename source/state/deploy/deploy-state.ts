import type { FormatStep } from '../../domain/advice/steps.ts';
import type { Failure } from '../../domain/base/failure.ts';
import type { UnmetCondition } from '../../domain/cluster/nodes/node.ts';
import type { InstallationProgress } from '../../domain/deploy/installation.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import {
  type DeployedMachine,
  type DeployStep,
  decideNextDeployStep,
  type EtcdJoinState,
  type MachineDeployState,
  type TalosconfigProbeResult,
} from '../../domain/deploy/next-step.ts';
import type { DeployFile } from '../../domain/deploy/patches.ts';
import type { DeployRecord } from './record.ts';

/** How a machine responds to requests made with the talosconfig, and how far it has booted. */
export interface MemberObservation {
  readonly response: TalosconfigProbeResult;
  /** The machine's stage, such as "installing" or "booting", or null if it is unknown. */
  readonly stage: string | null;
  readonly isReady: boolean;
  /** A condition that blocks readiness and will not clear by itself, or null if none is known. */
  readonly waitsFor: UnmetCondition | null;
  readonly etcd: EtcdJoinState;
  /** What etcd is doing or waiting for, if it does not run. */
  readonly etcdText?: string;
  readonly installation?: InstallationProgress;
}

/** The last observed state of a machine. */
export interface DeployObservation {
  readonly situation: MachineDeployState;
  /** Null until the machine has its configuration. */
  readonly member: MemberObservation | null;
}

export interface DeployState {
  /** The addresses are in the order in which the user gave them. */
  readonly addresses: readonly string[];
  /** The key is the address. A machine has no entry until its first read finishes. */
  readonly observations: Readonly<Record<string, DeployObservation>>;
  /** The hardware of the machines that are waiting for a configuration. */
  readonly machines: Readonly<Record<string, BareMachine>>;
  /** The fingerprints of the machines' certificates, as shown on their consoles. */
  readonly fingerprints: Readonly<Record<string, string>>;
  /** The files that would be written to the folder, or null until they have been planned. */
  readonly files: readonly DeployFile[] | null;
  /** Null until the folder has been written. */
  readonly record: DeployRecord | null;
  /** A description of the current operation, such as "sending ryzen its configuration". */
  readonly busy: string | null;
  /** The failure of the last operation, if it failed. */
  readonly lastFailure: Failure | null;
}

/** `record` is a deployment to resume, or null for a new one. */
export const createInitialDeployState = (record: DeployRecord | null): DeployState => ({
  addresses: record?.machines.map(({ address }) => address) ?? [],
  observations: {},
  machines: {},
  fingerprints: {},
  files: null,
  record,
  busy: null,
  lastFailure: null,
});

/** Also discards the machine's data, so that it is read afresh if it is added again. */
export function withoutMachine(
  { addresses, observations, machines, fingerprints }: DeployState,
  address: string,
): Partial<DeployState> {
  const insecureResponse = <T>(all: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
    Object.fromEntries(Object.entries(all).filter(([knownAddress]) => knownAddress !== address));
  return {
    addresses: addresses.filter((candidate) => candidate !== address),
    observations: insecureResponse(observations),
    machines: insecureResponse(machines),
    fingerprints: insecureResponse(fingerprints),
  };
}

/** Returns the record's machines with their last observed state. */
export const listDeployedMachines = ({ record, observations, busy }: DeployState): readonly DeployedMachine[] =>
  (record?.machines ?? []).map(({ address, hostname, role, isLeftOut, configuredAt }) => {
    const { situation: last = 'installing', member = null } = observations[address] ?? {};
    // A stale "waiting" becomes "installing" once sending is over. `configuredAt` is already set during the sending.
    const isSent = configuredAt !== null && busy === null;
    const situation = last === 'waiting' && isSent ? 'installing' : last;
    return {
      address,
      hostname,
      role,
      isLeftOut,
      configuredAt,
      situation,
      isReady: member?.isReady === true,
      etcd: role === 'controlplane' ? (member?.etcd ?? null) : null,
    };
  });

/** `now` is in ms since the epoch. */
export function getNextDeployStep(state: DeployState, now: number): DeployStep {
  const { record, observations, machines, fingerprints } = state;
  // Waits for each fingerprint, which is shown before sending, or for the hardware if the fingerprint is unreadable.
  const isRead = ({ address }: { readonly address: string }): boolean =>
    observations[address] !== undefined &&
    (observations[address].situation !== 'waiting' || (fingerprints[address] ?? machines[address]) !== undefined);
  if (!record?.machines.every(isRead)) return { kind: 'wait', text: 'Connecting to the machines' };
  return decideNextDeployStep(listDeployedMachines(state), record, now);
}

/** The cluster that a deployment creates or adds to, as its talosconfig describes it. */
export interface DeployedCluster {
  readonly formatStep: FormatStep;
  /** Null if the talosconfig cannot be read. */
  readonly endpoints: readonly string[] | null;
}
