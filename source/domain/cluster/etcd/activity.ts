import type { Failure } from '../../base/failure.ts';
import { getLastValue, getLoadError, type Loaded, loadingState } from '../../base/loaded.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { type EtcdMembership, getNodeRole, type NodeRecord, type TalosService } from '../nodes/node.ts';
import { formatServiceEvent, hasServiceFailed } from '../nodes/service-state.ts';

export type EtcdActivityKind =
  /** A reading that would tell is missing. */
  | 'unknown'
  /** etcd waits for something else, e.g. its volume, the container runtime or the time. */
  | 'starting'
  /** etcd has data, or a cluster to join, and Talos is pulling its image. */
  | 'pulling'
  /** Before Talos 1.15, this one state stands for both `pulling` and `empty`. */
  | 'pulling or empty'
  /** etcd has no data. It tries to join a cluster, and accepts a bootstrap. */
  | 'empty'
  /** etcd has no data and accepts a bootstrap, but tries to join again only after a reboot. */
  | 'gave up'
  /** An interrupted learner keeps its data, and refuses a bootstrap, until the other members have removed it. */
  | 'rejoining'
  | 'running'
  | 'crashing'
  | 'pull failed'
  /** The restore failed, and there may be files in etcd's directory that block the next one. */
  | 'restore failed'
  | 'failed'
  | 'stopping'
  | 'stopped';

/** What etcd is doing on one control plane. */
export interface EtcdActivity {
  readonly kind: EtcdActivityKind;
  /** What Talos reports, or which fact is missing. */
  readonly text: string;
  /** When this began, in epoch milliseconds, or null if that is unknown. */
  readonly since: number | null;
  /** Why the last attempt to join failed. */
  readonly joinError?: string;
  /** Why the last restore failed. */
  readonly restoreError?: string;
  /** Talos says that the node belongs to a cluster, although its etcd may not run yet. */
  readonly isMember?: true;
  /** Talos starts a failed etcd again by itself, so no reboot is needed. */
  readonly isRetried?: true;
}

/** The readings that tell what etcd is doing. */
export interface EtcdReadings {
  /** Null if they were not read. */
  readonly services: readonly TalosService[] | null;
  /** The value is null if this Talos has no such resource type. */
  readonly membership: Loaded<EtcdMembership | null>;
  readonly talosVersion: string | null;
}

/** The messages come from `PreFunc` in Talos' system/services/etcd.go. */
function classifyFailure(message: string): Pick<EtcdActivity, 'kind' | 'restoreError'> {
  if (message.includes('failed to build initial etcd cluster')) return { kind: 'gave up' };
  if (message.includes('failed to pull image')) return { kind: 'pull failed' };
  const restoreError = /error recovering from the snapshot: ?(.*)/s.exec(message)?.[1];
  return restoreError === undefined ? { kind: 'failed' } : { kind: 'restore failed', restoreError };
}

/** Between two starts of a crashing etcd, the state is `Waiting`. The etcd of a removed member exits with 0. */
const isCrashing = (service: TalosService): boolean =>
  hasServiceFailed(service) || service.message.includes('exited without error');

function describeService(service: TalosService, hasMembership: boolean): EtcdActivity {
  const common = {
    text: formatServiceEvent(service),
    since: service.changedAt,
    ...(hasMembership && { isMember: true as const }),
  };
  switch (service.state) {
    case 'Running':
      return { ...common, kind: 'running' };
    case 'Preparing':
      if (!hasMembership) return { ...common, kind: 'pulling or empty' };
      return { ...common, kind: 'pulling', text: 'Talos is pulling its image' };
    case 'Failed':
      return { ...common, ...classifyFailure(service.message), ...(hasMembership && { isRetried: true }) };
    case 'Waiting':
      return { ...common, kind: isCrashing(service) ? 'crashing' : 'starting' };
    case 'Stopping':
      return { ...common, kind: 'stopping' };
    case 'Finished':
    case 'Skipped':
      return { ...common, kind: 'stopped' };
    default:
      return { ...common, kind: 'starting' };
  }
}

/** Matches e.g. "failed to recover etcd from the snapshot: no space left on device; error getting etcd member list". */
const restoreErrorPattern = /^failed to recover etcd from the snapshot: (.*?)(?:; (.*))?$/s;

function describeJoining({ memberId, error, since }: EtcdMembership): EtcdActivity {
  if (memberId !== null) {
    return {
      kind: 'rejoining',
      text: `its interrupted join is being undone${error ? `: ${error}` : ''}`,
      since,
      isMember: true,
    };
  }
  const [, restoreError, laterError] = restoreErrorPattern.exec(error ?? '') ?? [];
  if (restoreError === undefined) {
    return { kind: 'empty', text: 'it has no data, and waits to join', since, ...(error && { joinError: error }) };
  }
  // Talos deletes what it has restored, but never files that were there before.
  const kind = restoreError.includes('etcd data directory is not empty') ? 'restore failed' : 'empty';
  const text = `the restore failed: ${restoreError}`;
  return { kind, text, since, restoreError, ...(laterError && { joinError: laterError }) };
}

function describeMembership(membership: EtcdMembership): EtcdActivity {
  const { phase, since } = membership;
  switch (phase) {
    case 'none':
      return { kind: 'starting', text: 'Talos has no settings for it yet, e.g. no address or host name', since };
    case 'preparing':
      return { kind: 'starting', text: 'it waits for its volume or its certificates', since };
    case 'joining':
      return describeJoining(membership);
    case 'learner':
    case 'member':
      return { kind: 'starting', text: 'Talos is about to start it', since, isMember: true };
    case 'leaving':
      return { kind: 'stopping', text: 'it is leaving the cluster', since };
    case 'left':
      return { kind: 'stopped', text: 'it has left the cluster', since };
    default:
      return { kind: 'unknown', text: `Talos reports the unknown phase "${phase}"`, since };
  }
}

const toUnknown = (text: string): EtcdActivity => ({ kind: 'unknown', text, since: null });

/**
 * The one answer to "what is etcd doing on this control plane?". From 1.15 on, Talos adds the service only when etcd is
 * about to start, and reports what comes before in `get etcdmembershipstatus`. Older versions have only the service.
 */
export function describeEtcdActivity({ services, membership, talosVersion }: EtcdReadings): EtcdActivity {
  if (services === null) return toUnknown('the services have not been read');
  const service = services.find(({ id }) => id === 'etcd');
  const error = getLoadError(membership);
  // Without the version, a failed read may hide a membership. An old value proves nothing.
  const hasMembership = hasFeature('etcdMembership', talosVersion) ?? Boolean(error ?? getLastValue(membership));
  const stated = membership.status === 'ok' ? membership.value : null;
  if (service) {
    const activity = describeService(service, hasMembership);
    // A service that has run stays listed after its data is gone.
    return activity.kind === 'stopped' && stated?.phase === 'joining' ? describeJoining(stated) : activity;
  }
  if (stated) return describeMembership(stated);
  if (!hasMembership) return { kind: 'starting', text: 'its service is not listed yet', since: null };
  return toUnknown(error ? `its membership cannot be read: ${error.message}` : 'its membership has not been read');
}

export const getEtcdService = ({ facts }: NodeRecord): TalosService | undefined =>
  getLastValue(facts.services)?.find(({ id }) => id === 'etcd');

export function getEtcdActivity({ facts, etcdMembership = loadingState }: NodeRecord): EtcdActivity {
  return describeEtcdActivity({
    services: getLastValue(facts.services),
    membership: etcdMembership,
    talosVersion: getLastValue(facts.version)?.talosVersion ?? null,
  });
}

/** Returns false if the services have not been read, and for a worker. */
export function isEtcdNotRunning(node: NodeRecord): boolean {
  const service = getEtcdService(node);
  if (service) return service.state !== 'Running';
  return getNodeRole(node) === 'controlplane' && getLastValue(node.facts.services) !== null;
}

export const etcdNotRunningFailure: Failure = {
  kind: 'unavailable',
  message: 'the etcd service is not running',
  hint: null,
};

/** The last reading of the services has succeeded, so a request to etcd would only wait for its timeout. */
export const isEtcdKnownNotToRun = (node: NodeRecord): boolean =>
  node.facts.services.status === 'ok' && isEtcdNotRunning(node);

/** A running etcd speaks for itself, so a healthy cluster is never asked for this. */
export function needsEtcdMembership(node: NodeRecord): boolean {
  const { version } = node.facts;
  if (node.contact.state !== 'answering' || version.status === 'loading' || !isEtcdKnownNotToRun(node)) return false;
  return hasFeature('etcdMembership', getLastValue(version)?.talosVersion ?? null) !== false;
}

const failureKinds: readonly EtcdActivityKind[] = ['gave up', 'pull failed', 'restore failed', 'failed'];

/** Whether etcd stays down until the next boot. An old reading proves nothing. */
export function hasEtcdFailedForGood(node: NodeRecord): boolean {
  const { kind, isRetried } = getEtcdActivity(node);
  return node.facts.services.status === 'ok' && failureKinds.includes(kind) && !isRetried;
}

/** Returns true if etcd waits for a bootstrap or to join. Before Talos 1.15, it may also still be pulling its image. */
export const isWaitingToJoin = ({ kind }: EtcdActivity): boolean =>
  kind === 'empty' || kind === 'gave up' || kind === 'pulling or empty';

export const isEtcdWaitingToJoin = (node: NodeRecord): boolean => isWaitingToJoin(getEtcdActivity(node));
