import type { StoreApi } from 'zustand/vanilla';
import { isAlike } from '../../domain/address.ts';
import { hasGivenUpJoining } from '../../domain/bootstrap.ts';
import {
  type EtcdStanding,
  type Situation,
  situationAfter,
  situationOf,
  type WithTalosconfig,
} from '../../domain/deploy/next-step.ts';
import type { FailureKind } from '../../domain/failure.ts';
import { hasServiceFailed } from '../../domain/health.ts';
import type { MachineStatus, Service, UnmetCondition } from '../../domain/node.ts';
import type { ActionEnd } from '../../talosctl/action-client.ts';
import type { Client } from '../../talosctl/client.ts';
import type { MaintenanceClient } from '../../talosctl/maintenance.ts';
import type { Via } from '../../talosctl/reading.ts';
import type { DeployState, MemberLook } from './deploy-state.ts';

/** Without these, no service starts. The other conditions are met in time. */
const waitsFor = ({ unmetConditions }: MachineStatus): UnmetCondition | null =>
  unmetConditions.find(({ name }) => name === 'time' || name === 'network') ?? null;

/** The machine status lags behind a kubelet that crashes. */
const crashedKubelet = (services: readonly Service[] | undefined): UnmetCondition | null =>
  services?.some((one) => one.id === 'kubelet' && hasServiceFailed(one))
    ? { name: 'kubelet', reason: 'kubelet has crashed' }
    : null;

/** Machines that have their configuration. Each is its own endpoint, because no other may run yet. */
export interface Members {
  look(address: string, signal: AbortSignal): Promise<MemberLook>;
  /**
   * Starts etcd on a control plane: once for a cluster.
   *
   * @param others - the names of the other machines: the address may be that of one by now, and a second machine that is bootstrapped
   * starts a second cluster
   */
  bootstrap(address: string, signal: AbortSignal, others: readonly string[]): Promise<ActionEnd>;
}

/** In ms. */
const lookMs = 5000;
const bootstrapMs = 30_000;

const responses: Partial<Record<FailureKind, WithTalosconfig>> = {
  'certificate-expired': 'expired',
  certificate: 'unknown',
  refused: 'refused',
};

function etcdOf(services: readonly Service[] | undefined): EtcdStanding {
  const etcd = services?.find(({ id }) => id === 'etcd');
  if (!etcd) return null;
  if (hasGivenUpJoining(etcd)) return 'timed out';
  return etcd.state === 'Running' ? 'running' : etcd.state === 'Preparing' ? 'waiting' : null;
}

export function createMembers(client: Pick<Client, 'readFact' | 'act'>): Members {
  /** Whose members vote: that does not change any more, so they are not asked again. */
  const voters = new Set<string>();
  const via = (endpoint: string, timeoutMs: number, signal: AbortSignal): Via => ({
    endpoint,
    timeoutMs,
    signal,
  });

  async function standingOf(address: string, services: readonly Service[] | undefined, how: Via) {
    const etcd = etcdOf(services);
    if (etcd !== 'running') voters.delete(address);
    if (etcd !== 'running' || voters.has(address)) return etcd;
    const status = (await client.readFact('etcdStatus', [address], how)).values.get(address);
    // Until it says so, it is not known to vote.
    if (status?.learner !== false) return 'learner';
    voters.add(address);
    return etcd;
  }

  return {
    async look(address, signal) {
      const how = via(address, lookMs, signal);
      const { values, errors, endpointFailure } = await client.readFact('machineStatus', [address], how);
      const status = values.get(address);
      if (!status) {
        const kind = errors.get(address)?.kind ?? endpointFailure?.kind;
        const response = (kind && responses[kind]) ?? 'silent';
        return { response, stage: null, isReady: false, waitsFor: null, etcd: null };
      }
      const services = await client.readFact('services', [address], how);
      const crashed = crashedKubelet(services.values.get(address));
      return {
        response: 'answers',
        stage: status.stage,
        isReady: status.stage === 'running' && status.ready && crashed === null,
        waitsFor: waitsFor(status) ?? crashed,
        etcd: await standingOf(address, services.values.get(address), how),
      };
    },
    async bootstrap(address, signal, others) {
      const { values } = await client.readFact('hostname', [address], via(address, lookMs, signal));
      const name = values.get(address);
      // Its own name may be another than here: that of its file, if a program makes its configuration.
      if (name && others.some((one) => isAlike(name, one))) {
        const message = `${address} now points to ${name}`;
        const hint = 'Nothing was changed. Give each machine a fixed address.';
        return { kind: 'refused', failure: { kind: 'other', message, hint } };
      }
      return client.act(address, ['bootstrap'], via(address, bootstrapMs, signal));
    },
  };
}

/** Between two rounds, in ms. */
const intervalMs = 2000;

export interface WatchOptions {
  readonly store: StoreApi<DeployState>;
  readonly maintenance: MaintenanceClient;
  /** null while there is no talosconfig. */
  members(): Members | null;
  fingerprint(address: string, signal: AbortSignal): Promise<string | null>;
  readonly now: () => number;
  readonly signal: AbortSignal;
}

const isWithoutConfiguration = (situation?: Situation): boolean => situation === 'waiting' || situation === 'returned';

/** Checks all machines of the store every few seconds. @returns starts the next round at once, or right after the current one */
export function watchMachines(options: WatchOptions): () => void {
  const { store, maintenance, now, signal } = options;
  let timer: NodeJS.Timeout | undefined;
  let looking: Promise<void> | null = null;
  /** Cluster members that gave no answer to the last look: a single one may just have been slow. */
  const missed = new Set<string>();

  async function askMember(address: string): Promise<MemberLook | null> {
    const told = (await options.members()?.look(address, signal)) ?? null;
    const last = store.getState().seen[address]?.member ?? null;
    const isSlow = last?.response === 'answers' && told?.response === 'silent' && !missed.has(address);
    if (isSlow) missed.add(address);
    else missed.delete(address);
    return isSlow ? last : told;
  }

  /** Read once after each start of the machine: only then its disks or its certificate can have changed. */
  async function inspect(address: string): Promise<void> {
    const readFingerprint = async (): Promise<void> => {
      const fingerprint = await options.fingerprint(address, signal);
      if (signal.aborted || fingerprint === null) return;
      store.setState(({ fingerprints }) => ({ fingerprints: { ...fingerprints, [address]: fingerprint } }));
    };
    const fingerprint = readFingerprint();
    const machine = await maintenance.read(address, signal);
    // Last, because a machine that is read can be configured.
    await fingerprint;
    if (!signal.aborted) store.setState(({ machines }) => ({ machines: { ...machines, [address]: machine } }));
  }

  async function look(address: string): Promise<void> {
    const member = await askMember(address);
    const isKnown = member?.response === 'answers' || member?.response === 'expired';
    const without = isKnown ? 'configured' : await maintenance.look(address, signal);
    if (signal.aborted) return;
    const { record, machines, seen: before } = store.getState();
    const configuredAt = record?.machines.find((one) => one.address === address)?.configuredAt ?? null;
    const since = configuredAt === null ? null : now() - configuredAt;
    const found = situationOf(member?.response ?? 'unknown', without, since, member?.stage);
    const situation = situationAfter(before[address]?.situation, found, without);
    store.setState(({ seen }) => ({ seen: { ...seen, [address]: { situation, member } } }));
    const hasStarted = !machines[address] || !isWithoutConfiguration(before[address]?.situation);
    if (isWithoutConfiguration(situation) && hasStarted) await inspect(address);
  }

  function lookAtAll(): void {
    clearTimeout(timer);
    if (signal.aborted || looking) return;
    looking = Promise.all(store.getState().addresses.map(look)).then(() => {
      looking = null;
      if (!signal.aborted) timer = setTimeout(lookAtAll, intervalMs);
    });
  }

  signal.addEventListener('abort', () => clearTimeout(timer));
  return () => void (looking ?? Promise.resolve()).then(lookAtAll);
}
