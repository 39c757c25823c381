import { formatCoarseDuration, minuteMs } from '../../base/duration.ts';
import { describeLeaseHolder, isSameHolder, type LeaseHolder } from '../../cluster/history/lease-holder.ts';
import { isTransitionalStage } from '../../cluster/status/transitions.ts';
import { infoByAction } from '../kinds.ts';
import type { ClusterObservation } from '../preflight/disturbances.ts';
import { isTalosctlOnlyWaiting } from '../stop/absence.ts';
import type { RunState } from '../types.ts';
import { getCurrentStep } from './transitions.ts';

/** Outlasts talosctl's timeout of 30 minutes, because nobody renews the lease of a step that outlives talos-tui. */
export const leaseDurationMs = 35 * minuteMs;
/** Talos retries a pull for 20 minutes, and the installer gets five. */
const maxInstallMs = 25 * minuteMs;
/** talosctl's timeout starts only with the reboot, after the pull, the installation and the drain. */
export const getStepLeaseMs = ({ action, plan }: RunState): number =>
  leaseDurationMs +
  (action === 'upgrade' ? maxInstallMs : 0) +
  (infoByAction[action].takesDown ? Math.ceil(plan.choices.drainTimeout) * 1000 : 0);

/** Any other change ends with talos-tui, so a killed one must not hold up the others for long. */
export const shortLeaseDurationMs = 2 * minuteMs;

/** `hold` takes the lease or renews it. `read` also tries whether a free one could be written, which `find` does not. */
export interface LeaseRequest extends Pick<LeaseHolder, 'identity' | 'node'> {
  readonly action: 'find' | 'read' | 'hold' | 'release';
  readonly durationMs: number;
  /** The user has chosen to take the lease from this holder. */
  readonly takeFrom?: LeaseHolder | undefined;
}

/** Times are by the API server's clock. */
export interface LeaseResponse {
  /** Null unless somebody else holds the lease. */
  readonly holder: LeaseHolder | null;
  readonly renewedAt?: number | undefined;
  /** Set if this request took the lease from `takeFrom`. */
  readonly isTakenOver?: true;
  /** Why a free lease cannot be taken. Admission webhooks, for one, apply only to writes. */
  readonly writeProblem?: string;
  readonly now: number;
}

export type LeaseReading = LeaseResponse | { readonly problem: string };

export const isHeldByOther = (holder: LeaseHolder, { identity, takeFrom }: LeaseRequest, now: number): boolean =>
  holder.identity !== identity && holder.until > now && !isSameHolder(holder, takeFrom);

/** Whole minutes, so that plain output does not repeat the line at every renewal. */
function describeHeldLease(holder: LeaseHolder, { now, renewedAt = holder.since }: LeaseResponse): string {
  const ago = Math.floor((now - renewedAt) / minuteMs);
  const left = Math.ceil((holder.until - now) / minuteMs);
  const format = (minutes: number): string => formatCoarseDuration(minutes * minuteMs);
  const renewal = ago > 0 ? `last renewed ${format(ago)} ago, expires in ${format(left)}` : 'renewed just now';
  return `${describeLeaseHolder(holder)} (${renewal})`;
}

/** For changes that do not wait. */
export const describeLeaseRefusal = (holder: LeaseHolder, response: LeaseResponse): string =>
  `${describeHeldLease(holder, response)}; try again later; if that change is over, its Lease expires within minutes`;

export const describeMissingLease = ({ problem }: { readonly problem: string }): string =>
  `the cluster's lease is unavailable, so make sure that nobody else takes a node down: ${problem}`;

/** What a reading means for a change that does not wait. */
export const assessLease = (reading: LeaseReading): Record<'blocked' | 'warnings', readonly string[]> =>
  'problem' in reading
    ? { blocked: [], warnings: [describeMissingLease(reading)] }
    : {
        blocked: reading.holder ? [describeLeaseRefusal(reading.holder, reading)] : [],
        warnings: reading.writeProblem ? [describeMissingLease({ problem: reading.writeProblem })] : [],
      };

/** Null if the run may go on. A holder's own step may take the API down, so it counts until its lease must have expired. */
export function getLeaseWait(
  response: LeaseReading,
  last: LeaseHolder | undefined,
  unreadMs: number,
): { readonly holder: LeaseHolder; readonly text: string } | null {
  if ('holder' in response)
    return (
      response.holder && { holder: response.holder, text: `waiting: ${describeHeldLease(response.holder, response)}` }
    );
  return last && unreadMs < Math.max(leaseDurationMs, last.since && last.until - last.since)
    ? { holder: last, text: `waiting: ${describeLeaseHolder(last)}, and Kubernetes does not respond` }
    : null;
}

/** Whether the current node may still change, or is expected back. After any other failure, anybody may repair it. */
export function isLeaseNeeded(run: RunState): boolean {
  const { step, phase } = run;
  const own = getCurrentStep(run)?.nodeState;
  if (!step || own?.state === 'done') return false;
  // A trial that is not kept in time changes the node again.
  if (own?.condition === 'on trial' && phase !== 'ended') return true;
  const mayTalosctlAct = step.end === null && !isTalosctlOnlyWaiting(run);
  return phase === 'working' || (step.isStarted && (mayTalosctlAct || own?.condition === 'on its way'));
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
