import { formatCoarseDuration, minuteMs } from '../duration.ts';
import { isTransitionalStage } from '../transitions.ts';
import type { ClusterObservation } from './disturbances.ts';
import { infoByAction } from './kinds.ts';
import { getCurrentStep } from './transitions.ts';
import type { LeaseHolder, RunState } from './types.ts';

/** Outlasts talosctl's timeout of 30 minutes, because nobody renews the lease of a step that outlives talos-tui. */
export const leaseDurationMs = 35 * minuteMs;

/** `hold` takes the lease or renews it. */
export interface LeaseRequest extends Pick<LeaseHolder, 'identity' | 'node'> {
  readonly action: 'read' | 'hold' | 'release';
  /** The user has chosen to take the lease from this holder. */
  readonly takeFrom?: LeaseHolder | undefined;
}

/** Times are by the API server's clock. */
export interface LeaseResponse {
  /** Null unless somebody else holds the lease. */
  readonly holder: LeaseHolder | null;
  readonly now: number;
}

export const isSameHolder = (a: LeaseHolder | null | undefined, b: LeaseHolder | null | undefined): boolean =>
  a?.identity === b?.identity && a?.node === b?.node && a?.since === b?.since;

export const isHeldByOther = (holder: LeaseHolder, { identity, takeFrom }: LeaseRequest, now: number): boolean =>
  holder.identity !== identity && holder.until > now && !isSameHolder(holder, takeFrom);

/** Returns e.g. "admin@laptop holds the cluster's lease for intel". The identity ends with a hash. */
export const describeLeaseHolder = ({ identity, node }: LeaseHolder): string =>
  `${identity.replace(/_[^_]+$/, '')} holds the cluster's lease for ${node}`;

function describeLeaseWait(holder: LeaseHolder, now: number): string {
  const format = (ms: number): string => formatCoarseDuration(Math.max(1, Math.ceil(ms / minuteMs)) * minuteMs);
  return `waiting: ${describeLeaseHolder(holder)} (taken ${format(now - holder.since)} ago; it expires in ${format(holder.until - now)} unless it is renewed)`;
}

/** Null if the run may go on. A holder's own step may take the API down, so it counts until its lease must have expired. */
export function getLeaseWait(
  response: LeaseResponse | { readonly problem: string },
  last: LeaseHolder | undefined,
  unreadMs: number,
): { readonly holder: LeaseHolder; readonly text: string } | null {
  if ('holder' in response)
    return response.holder && { holder: response.holder, text: describeLeaseWait(response.holder, response.now) };
  return last && unreadMs < leaseDurationMs
    ? { holder: last, text: `waiting: ${describeLeaseHolder(last)}, and Kubernetes does not respond` }
    : null;
}

/** Whether the current node may still go down, or is expected back. After any other failure, anybody may repair it. */
export function isLeaseNeeded(run: RunState): boolean {
  const { step, phase } = run;
  const own = getCurrentStep(run)?.nodeState;
  if (!step || !infoByAction[step.action].takesDown || own?.state === 'done') return false;
  return phase === 'working' || (step.isStarted && (step.end === null || own?.condition === 'on its way'));
}

export type PeerState = Pick<ClusterObservation['nodes'][string], 'name' | 'stage' | 'cordoned'>;

/** Plain talosctl takes no lease, but it cordons a node or changes its stage before that goes down. */
export function describePeerGoingDown(before: PeerState, { name, stage, cordoned }: PeerState): string | null {
  if (before.stage === 'running' && stage !== null && isTransitionalStage(stage))
    return `the control plane ${name} is ${stage}`;
  return before.cordoned === false && cordoned
    ? `the control plane ${name} was cordoned, and may be about to go down`
    : null;
}

export const isAwaitingLease = ({ phase, awaitedLease }: RunState): boolean =>
  phase === 'checking' && awaitedLease !== undefined;
