import type { StoreApi } from 'zustand/vanilla';
import { isSameHostName } from '../../domain/base/address.ts';
import type { FailureKind } from '../../domain/base/failure.ts';
import { describeEtcdActivity, type EtcdActivity, isWaitingToJoin } from '../../domain/cluster/etcd/activity.ts';
import type { MachineStatus, NodeRole, TalosService, UnmetCondition } from '../../domain/cluster/nodes/node.ts';
import { hasServiceFailed } from '../../domain/cluster/nodes/service-state.ts';
import { describeInstallation, type InstallationProgress } from '../../domain/deploy/installation.ts';
import {
  debounceDeployState,
  type EtcdJoinState,
  getMachineDeployState,
  type MachineDeployState,
  type TalosconfigProbeResult,
} from '../../domain/deploy/next-step.ts';
import type { ActionOutcome } from '../../talosctl/action-client.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { MaintenanceClient } from '../../talosctl/maintenance.ts';
import type { RequestOptions } from '../../talosctl/reading.ts';
import { completeEtcdReadings } from '../read-membership.ts';
import type { DeployState, MemberObservation } from './deploy-state.ts';

/** Only time and network count, because no service starts without them. Other conditions clear by themselves. */
const findBlockingCondition = ({ unmetConditions }: MachineStatus): UnmetCondition | null =>
  unmetConditions.find(({ name }) => name === 'time' || name === 'network') ?? null;

/** The services are checked too, because the machine status is slow to show a crashing kubelet. */
const findKubeletCrash = (services: readonly TalosService[] | undefined): UnmetCondition | null =>
  services?.some((service) => service.id === 'kubelet' && hasServiceFailed(service))
    ? { name: 'kubelet', reason: 'kubelet has crashed' }
    : null;

/** Talks to configured machines. Each one is its own endpoint, because no other machine may be running yet. */
export interface MemberClient {
  observe(address: string, signal: AbortSignal, role?: NodeRole): Promise<MemberObservation>;
  /**
   * Starts etcd on a control plane. This must happen only once per cluster.
   * @param others - the other machines' names. The address may now belong to one of them, and bootstrapping a second
   * machine would start a second cluster.
   */
  bootstrap(address: string, signal: AbortSignal, others: readonly string[]): Promise<ActionOutcome>;
}

const readTimeoutMs = 5000;
const bootstrapTimeoutMs = 30_000;

const responseByFailureKind: Partial<Record<FailureKind, TalosconfigProbeResult>> = {
  'certificate-expired': 'expired',
  certificate: 'unknown',
  refused: 'refused',
};

function toJoinState(activity: EtcdActivity): EtcdJoinState {
  if (activity.kind === 'gave up') return 'timed out';
  if (activity.kind === 'running') return 'running';
  if (isWaitingToJoin(activity)) return 'waiting';
  return activity.isMember ? 'starting' : null;
}

export function createMemberClient(client: Pick<TalosClient, 'read' | 'bootstrap'>): MemberClient {
  /** These machines have voting etcd members. A voter stays a voter, so its status is not read again. */
  const voters = new Set<string>();
  const via = (endpoint: string, timeoutMs: number, signal: AbortSignal): RequestOptions => ({
    endpoint,
    timeoutMs,
    signal,
  });

  async function readEtcdState(
    address: string,
    services: readonly TalosService[] | null,
    callOptions: RequestOptions,
  ): Promise<Pick<MemberObservation, 'etcd' | 'etcdText'>> {
    const readMembership = () => client.read('etcdMembership', [address], callOptions);
    const activity = describeEtcdActivity(await completeEtcdReadings({ services, talosVersion: null }, readMembership));
    const etcd = toJoinState(activity);
    if (etcd !== 'running') {
      voters.delete(address);
      return { etcd, etcdText: activity.joinError ? `${activity.text} (${activity.joinError})` : activity.text };
    }
    if (voters.has(address)) return { etcd };
    const status = (await client.read('etcdStatus', [address], callOptions)).values.get(address);
    // A member counts as a learner until it reports otherwise.
    if (status?.learner !== false) return { etcd: 'learner' };
    voters.add(address);
    return { etcd };
  }

  async function readInstallation(
    address: string,
    { stage }: MachineStatus,
    callOptions: RequestOptions,
  ): Promise<InstallationProgress> {
    const { values } = await client.read('unattendedInstall', [address], callOptions);
    return describeInstallation(stage, values.get(address));
  }

  return {
    async observe(address, signal, role) {
      const callOptions = via(address, readTimeoutMs, signal);
      const { values, errors, endpointFailure } = await client.read('machineStatus', [address], callOptions);
      const status = values.get(address);
      if (!status) {
        const kind = errors.get(address)?.kind ?? endpointFailure?.kind;
        const response = (kind && responseByFailureKind[kind]) ?? 'silent';
        return { response, stage: null, isReady: false, waitsFor: null, etcd: null };
      }
      const services = (await client.read('services', [address], callOptions)).values.get(address);
      const crashed = findKubeletCrash(services);
      const isReady = status.stage === 'running' && status.ready && crashed === null;
      const etcdState =
        role === 'worker' ? { etcd: null } : await readEtcdState(address, services ?? null, callOptions);
      const isInstalled = isReady || (etcdState.etcd !== null && etcdState.etcd !== 'waiting');
      return {
        response: 'answers',
        stage: status.stage,
        isReady,
        waitsFor: findBlockingCondition(status) ?? crashed,
        ...etcdState,
        installation: isInstalled ? { kind: 'installed' } : await readInstallation(address, status, callOptions),
      };
    },
    async bootstrap(address, signal, others) {
      const { values } = await client.read('hostname', [address], via(address, readTimeoutMs, signal));
      const name = values.get(address);
      // Only another machine's name is rejected. An unknown name is fine, because the configuration may have set it.
      if (name && others.some((otherName) => isSameHostName(name, otherName))) {
        const message = `${address} now points to ${name}`;
        const hint = 'Nothing was changed. Give each machine a fixed address.';
        return { kind: 'refused', failure: { kind: 'other', message, hint } };
      }
      return client.bootstrap(address, via(address, bootstrapTimeoutMs, signal));
    },
  };
}

const pollIntervalMs = 2000;

export interface MachineWatchOptions {
  readonly store: StoreApi<DeployState>;
  readonly maintenance: MaintenanceClient;
  /** Returns null while there is no talosconfig. */
  members(): MemberClient | null;
  fingerprint(address: string, signal: AbortSignal): Promise<string | null>;
  readonly now: () => number;
  readonly signal: AbortSignal;
}

const isWithoutConfiguration = (situation?: MachineDeployState): boolean =>
  situation === 'waiting' || situation === 'returned';

/**
 * Polls all machines in the store every few seconds. The returned function starts the next round at once, or straight
 * after the current one.
 */
export function watchMachines(options: MachineWatchOptions): () => void {
  const { store, maintenance, now, signal } = options;
  let timer: NodeJS.Timeout | undefined;
  let currentRound: Promise<void> | null = null;
  /** These members missed the last poll. One miss is tolerated, because the member may just have been slow. */
  const missed = new Set<string>();

  async function observeMember(address: string): Promise<MemberObservation | null> {
    const role = store.getState().record?.machines.find((machine) => machine.address === address)?.role;
    const observation = (await options.members()?.observe(address, signal, role)) ?? null;
    const last = store.getState().observations[address]?.member ?? null;
    const isSlow = last?.response === 'answers' && observation?.response === 'silent' && !missed.has(address);
    if (isSlow) missed.add(address);
    else missed.delete(address);
    return isSlow ? last : observation;
  }

  /** This runs once after each boot of the machine, because only then can its disks or certificate have changed. */
  async function inspect(address: string): Promise<void> {
    const readFingerprint = async (): Promise<void> => {
      const fingerprint = await options.fingerprint(address, signal);
      if (signal.aborted || fingerprint === null) return;
      store.setState(({ fingerprints }) => ({ fingerprints: { ...fingerprints, [address]: fingerprint } }));
    };
    const fingerprint = readFingerprint();
    const machine = await maintenance.read(address, signal);
    // The machine is stored after its fingerprint, because it can be configured as soon as it is stored.
    await fingerprint;
    if (!signal.aborted) store.setState(({ machines }) => ({ machines: { ...machines, [address]: machine } }));
  }

  async function observeMachine(address: string): Promise<void> {
    const member = await observeMember(address);
    const isKnown = member?.response === 'answers' || member?.response === 'expired';
    const insecureResponse = isKnown ? 'configured' : await maintenance.probe(address, signal);
    if (signal.aborted) return;
    const { record, machines, observations: before } = store.getState();
    const configuredAt = record?.machines.find((machine) => machine.address === address)?.configuredAt ?? null;
    const since = configuredAt === null ? null : now() - configuredAt;
    const installation = member?.installation?.kind;
    const observed = getMachineDeployState(member?.response ?? 'unknown', insecureResponse, since, installation);
    const situation =
      installation === 'installing'
        ? observed
        : debounceDeployState(before[address]?.situation, observed, insecureResponse);
    store.setState(({ observations }) => ({ observations: { ...observations, [address]: { situation, member } } }));
    const hasStarted = !machines[address] || !isWithoutConfiguration(before[address]?.situation);
    if (isWithoutConfiguration(situation) && hasStarted) await inspect(address);
  }

  function observeAll(): void {
    clearTimeout(timer);
    if (signal.aborted || currentRound) return;
    currentRound = Promise.all(store.getState().addresses.map(observeMachine)).then(() => {
      currentRound = null;
      if (!signal.aborted) timer = setTimeout(observeAll, pollIntervalMs);
    });
  }

  signal.addEventListener('abort', () => clearTimeout(timer));
  return () => void (currentRound ?? Promise.resolve()).then(observeAll);
}
