import { setTimeout } from 'node:timers/promises';
import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Failure } from '../../domain/base/failure.ts';
import type { InsecureProbeResult } from '../../domain/cluster/nodes/machine.ts';
import type { DeployChoices } from '../../domain/deploy/choices.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import type { DeployStep } from '../../domain/deploy/next-step.ts';
import type { DeployFile } from '../../domain/deploy/patches.ts';
import { AppError } from '../../text/errors.ts';
import { createInitialDeployState, type DeployState, getNextDeployStep, withoutMachine } from './deploy-state.ts';
import { type MachineWatchOptions, type MemberClient, watchMachines } from './members.ts';
import type { DeployedMachineRecord, DeployRecord } from './record.ts';

const bootstrapTimeoutMs = 60_000;
const bootstrapRetryDelayMs = 2000;

interface BootstrapOptions {
  /** Null if there is no talosconfig. */
  readonly members: MemberClient | null;
  readonly record: DeployRecord | null;
  /** Saves which control plane received the bootstrap request. */
  note(bootstrap: DeployRecord['bootstrap']): void;
  readonly now: () => number;
  readonly signal: AbortSignal;
}

/** Bootstraps a control plane as soon as it is ready. Returns the failure, or null if a cluster now exists. */
async function bootstrapEtcd(
  address: string,
  { members, record, note, now, signal }: BootstrapOptions,
): Promise<Failure | null> {
  if (!members) return { kind: 'configuration', message: 'no talosconfig found', hint: null };
  const { bootstrap: before = null, machines = [], others = [] } = record ?? {};
  const isOther = (otherAddress: string): boolean => otherAddress !== address;
  const earlier = before ? [before.address, ...(before.earlier ?? [])].filter(isOther) : [];
  const names = machines.filter((machine) => isOther(machine.address)).map(({ hostname }) => hostname);
  const until = now() + bootstrapTimeoutMs;
  for (;;) {
    note({ address, at: now(), earlier });
    const end = await members.bootstrap(address, signal, [...names, ...others]);
    if (end.kind === 'taken' || end.failure.kind === 'bootstrapped') return null;
    if (end.kind === 'lost') return end.failure;
    // This node rejected the request, so the previous record of bootstrap attempts on other nodes is restored.
    note(before);
    if (end.failure.kind !== 'too-early' || now() > until) return end.failure;
    await setTimeout(bootstrapRetryDelayMs, undefined, { signal }).catch(() => {});
    if (signal.aborted) return end.failure;
  }
}

export interface DeployDependencies
  extends Pick<MachineWatchOptions, 'maintenance' | 'members' | 'fingerprint' | 'now'> {
  /** Returns the files that these choices would write. @throws AppError or a file system error. */
  planFiles(choices: DeployChoices, machines: readonly BareMachine[]): Promise<readonly DeployFile[]>;
  /** Writes the folder, the secrets and the talosconfig. @throws AppError or a file system error. */
  prepare(
    choices: DeployChoices,
    machines: readonly BareMachine[],
    files: readonly DeployFile[],
    signal: AbortSignal,
  ): Promise<DeployRecord>;
  /** Generates a machine's configuration file and deletes it after use. @throws AppError if it is invalid. */
  withConfiguration(
    machine: DeployedMachineRecord,
    use: (file: string) => Promise<Failure | null>,
    signal: AbortSignal,
  ): Promise<Failure | null>;
  /** Writes to the audit log. @throws AppError on failure, in which case the change is not made. */
  note(address: string, what: readonly string[], outcome: string): void;
  save(record: DeployRecord): void;
}

export interface DeploymentController {
  readonly store: StoreApi<DeployState>;
  add(addresses: readonly string[]): void;
  remove(address: string): void;
  planFiles(choices: DeployChoices): Promise<boolean>;
  /** Writes the planned files. Returns whether the machines can now be configured. */
  prepare(choices: DeployChoices): Promise<boolean>;
  /** Call this after the user changes something, because the last failure may no longer apply. */
  clearFailure(): void;
  step(): DeployStep;
  configure(address: string): Promise<boolean>;
  bootstrap(address: string): Promise<boolean>;
  /** Includes a machine in the deployment again. If it rebooted without a configuration, one can be sent again. */
  again(address: string): void;
  leaveOut(address: string): void;
  /** Ends the deployment, so that it is not resumed. */
  finish(): void;
  stop(): void;
}

/** Each update is saved to disk before it is applied to the store. */
function createRecordUpdater(store: StoreApi<DeployState>, { save }: DeployDependencies) {
  /** @throws a file system error if the record cannot be saved. */
  const change = (changed: Partial<DeployRecord>): void => {
    const { record } = store.getState();
    if (!record) return;
    const next = { ...record, ...changed };
    save(next);
    store.setState({ record: next });
  };
  return {
    change,
    findMachine: (address: string): DeployedMachineRecord | null =>
      store.getState().record?.machines.find((machine) => machine.address === address) ?? null,
    changeMachine: (address: string, changed: Partial<DeployedMachineRecord>): void =>
      change({
        machines: (store.getState().record?.machines ?? []).map((machine) =>
          machine.address === address ? { ...machine, ...changed } : machine,
        ),
      }),
  };
}

const errorToFailure = (error: unknown): Failure =>
  error instanceof AppError ? error.toFailure() : { kind: 'other', message: (error as Error).message, hint: null };

/**
 * Returns a failure if the virtual IP is in use. An address that does not respond may still belong to a device that is
 * switched off.
 */
async function findVirtualIpConflict(
  { cluster: { endpoint, isVirtual, joins } }: DeployChoices,
  isListed: boolean,
  probe: (address: string) => Promise<InsecureProbeResult>,
): Promise<Failure | null> {
  // The check is skipped when joining, because a running cluster's virtual IP is expected to respond.
  if (!isVirtual || joins || endpoint === null) return null;
  if (!isListed && (await probe(endpoint)) === 'silent') return null;
  const reason = isListed ? 'it is in your list of machines' : 'a machine responds there';
  return {
    kind: 'configuration',
    message: `${endpoint} cannot be the virtual IP: ${reason}`,
    hint: 'Change the endpoint to a free address of the same network.',
  };
}

/** This runs before any machine is configured. @throws AppError if a configuration is invalid. */
async function validateAllConfigs(
  { machines }: DeployRecord,
  { withConfiguration }: DeployDependencies,
  signal: AbortSignal,
): Promise<void> {
  for (const machine of machines) await withConfiguration(machine, async () => null, signal);
}

async function findSendBlocker(hostname: string, probe: () => Promise<InsecureProbeResult>): Promise<Failure | null> {
  const first = await probe();
  // The second attempt waits twice as long.
  const response = first === 'silent' ? await probe() : first;
  if (response === 'answers') return null;
  if (response === 'silent')
    return { kind: 'timeout', message: `${hostname} did not respond`, hint: 'Nothing was sent. Try again.' };
  const message = `${hostname} is no longer waiting for a configuration`;
  return { kind: 'other', message, hint: 'Nothing was sent. Its row shows its new state.' };
}

/** `unfinished` is a deployment to resume, or null for a new one. */
export function createDeployment(tools: DeployDependencies, unfinished: DeployRecord | null): DeploymentController {
  const { maintenance, now } = tools;
  const store = createStore<DeployState>(() => createInitialDeployState(unfinished));
  const stopped = new AbortController();
  const { signal } = stopped;
  const pollSoon = watchMachines({ ...tools, store, signal });
  const { change, changeMachine, findMachine } = createRecordUpdater(store, tools);
  if (unfinished) pollSoon();

  async function runExclusively(busy: string, work: () => Promise<Failure | null>): Promise<boolean> {
    if (store.getState().busy !== null) return false;
    store.setState({ busy, lastFailure: null });
    const lastFailure = await work().catch(errorToFailure);
    store.setState({ busy: null, lastFailure });
    pollSoon();
    return lastFailure === null;
  }

  async function sendConfiguration(machine: DeployedMachineRecord): Promise<Failure | null> {
    const { address, hostname } = machine;
    const command = ['talosctl', 'apply-config', '--insecure', '-n', address, '-f', `${hostname}.yaml`];
    const blocker = await findSendBlocker(hostname, () => maintenance.probe(address, signal));
    if (blocker) return blocker;
    const use = async (file: string): Promise<Failure | null> => {
      tools.note(address, command, 'begun');
      // This is saved before sending, because the machine may receive the configuration even if talos-tui exits.
      changeMachine(address, { configuredAt: now() });
      const fingerprint = store.getState().fingerprints[address] ?? null;
      const end = await maintenance.configure(address, file, fingerprint, signal);
      tools.note(address, command, end.kind === 'taken' ? 'exit code 0' : end.failure.message);
      // Only a refusal clears `configuredAt`. After a lost connection, the machine may have the configuration.
      if (end.kind === 'refused') changeMachine(address, { configuredAt: null });
      return end.kind === 'taken' ? null : end.failure;
    };
    return tools.withConfiguration(machine, use, signal);
  }

  const listChosenMachines = (choices: DeployChoices): readonly BareMachine[] =>
    choices.machines.flatMap(({ address }) => store.getState().machines[address] ?? []);

  return {
    store,
    add(addresses) {
      store.setState((state) => ({ addresses: [...new Set([...state.addresses, ...addresses])] }));
      pollSoon();
    },
    remove: (address) => store.setState((state) => withoutMachine(state, address)),
    planFiles: (choices) =>
      runExclusively('comparing the folder', async () => {
        const isListed = store.getState().addresses.includes(choices.cluster.endpoint ?? '');
        const conflict = await findVirtualIpConflict(choices, isListed, (address) =>
          maintenance.probe(address, signal),
        );
        if (conflict) return conflict;
        store.setState({ files: await tools.planFiles(choices, listChosenMachines(choices)) });
        return null;
      }),
    prepare: (choices) =>
      runExclusively('writing the folder', async () => {
        const machines = listChosenMachines(choices);
        try {
          const record = await tools.prepare(choices, machines, store.getState().files ?? [], signal);
          await validateAllConfigs(record, tools, signal);
          tools.save(record);
          store.setState({ record, addresses: record.machines.map(({ address }) => address) });
          return null;
        } catch (error) {
          // The files are planned again, or the next attempt would mistake those already written for someone else's.
          store.setState({ files: await tools.planFiles(choices, machines) });
          throw error;
        }
      }),
    clearFailure: () => store.setState({ lastFailure: null }),
    step: () => getNextDeployStep(store.getState(), now()),
    async configure(address) {
      const machine = findMachine(address);
      if (!machine) return false;
      return runExclusively(`sending ${machine.hostname} its configuration`, () => sendConfiguration(machine));
    },
    bootstrap: (address) =>
      runExclusively(`starting etcd on ${findMachine(address)?.hostname ?? address}`, () =>
        bootstrapEtcd(address, {
          members: tools.members(),
          record: store.getState().record,
          note: (bootstrap) => change({ bootstrap }),
          now,
          signal,
        }),
      ),
    again(address) {
      const isBack = store.getState().observations[address]?.situation === 'returned';
      changeMachine(address, { isLeftOut: false, ...(isBack ? { configuredAt: null } : {}) });
      pollSoon();
    },
    leaveOut: (address) => changeMachine(address, { isLeftOut: true }),
    finish: () => change({ isFinished: true }),
    stop: () => stopped.abort(),
  };
}
