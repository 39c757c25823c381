import type { BareMachine } from '../../domain/deploy/machine.ts';
import {
  type DeployedMachine,
  type DeployStep,
  type EtcdStanding,
  nextStep,
  type Situation,
  type WithTalosconfig,
} from '../../domain/deploy/next-step.ts';
import type { DeployFile } from '../../domain/deploy/patches.ts';
import type { Failure } from '../../domain/failure.ts';
import type { UnmetCondition } from '../../domain/node.ts';
import type { DeployRecord } from './record.ts';

/** How a machine responds to the talosconfig, and how far it is. */
export interface MemberLook {
  readonly response: WithTalosconfig;
  /** As in "installing" or "booting"; null if unknown. */
  readonly stage: string | null;
  readonly isReady: boolean;
  /** What keeps it from getting ready, and does not pass by itself; null if nothing or unknown. */
  readonly waitsFor: UnmetCondition | null;
  readonly etcd: EtcdStanding;
}

/** A machine as it was last seen. */
export interface DeploySight {
  readonly situation: Situation;
  /** Of a machine that has its configuration. */
  readonly member: MemberLook | null;
}

export interface DeployState {
  /** In the order in which they were named. */
  readonly addresses: readonly string[];
  /** By address; none while it is asked for the first time. */
  readonly seen: Readonly<Record<string, DeploySight>>;
  /** What is in the machines that wait for a configuration. */
  readonly machines: Readonly<Record<string, BareMachine>>;
  /** Of their certificates, as their consoles show them. */
  readonly fingerprints: Readonly<Record<string, string>>;
  /** What would be written into the folder; null until that was asked for. */
  readonly files: readonly DeployFile[] | null;
  /** null until the folder is written. */
  readonly record: DeployRecord | null;
  /** What is being done right now, as in "sending ryzen its configuration". */
  readonly busy: string | null;
  /** Why the last thing did not work. */
  readonly trouble: Failure | null;
}

/** @param record - a deployment to resume */
export const startState = (record: DeployRecord | null): DeployState => ({
  addresses: record?.machines.map(({ address }) => address) ?? [],
  seen: {},
  machines: {},
  fingerprints: {},
  files: null,
  record,
  busy: null,
  trouble: null,
});

/** Takes a machine off the list. What was read of it is forgotten, so that it is read again if it is added again. */
export function withoutMachine(
  { addresses, seen, machines, fingerprints }: DeployState,
  address: string,
): Partial<DeployState> {
  const without = <T>(all: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
    Object.fromEntries(Object.entries(all).filter(([one]) => one !== address));
  return {
    addresses: addresses.filter((one) => one !== address),
    seen: without(seen),
    machines: without(machines),
    fingerprints: without(fingerprints),
  };
}

/** The machines of the record, as they were last seen. */
export const deployedMachines = ({ record, seen, busy }: DeployState): readonly DeployedMachine[] =>
  (record?.machines ?? []).map(({ address, hostname, role, isLeftOut, configuredAt }) => {
    const { situation: last = 'installing', member = null } = seen[address] ?? {};
    // It was seen before it got its configuration, which is noted before it is sent.
    const isSent = configuredAt !== null && busy === null;
    const situation = last === 'waiting' && isSent ? 'installing' : last;
    return {
      address,
      hostname,
      role,
      isLeftOut,
      situation,
      isReady: member?.isReady === true,
      etcd: role === 'controlplane' ? (member?.etcd ?? null) : null,
    };
  });

/** What comes next. @param now - in ms since the epoch */
export function deployStepOf(state: DeployState, now: number): DeployStep {
  const { record, seen, machines, fingerprints } = state;
  // The fingerprint of a machine is shown before its configuration is offered; some have none that can be read.
  const isRead = ({ address }: { readonly address: string }): boolean =>
    seen[address] !== undefined &&
    (seen[address].situation !== 'waiting' || (fingerprints[address] ?? machines[address]) !== undefined);
  if (!record?.machines.every(isRead)) return { kind: 'wait', words: 'Connecting to the machines' };
  return nextStep(deployedMachines(state), record, now);
}
