import type { ChangePermit, Clearance } from '../domain/cluster/history/change-permit.ts';
import { describeLeaseHolder, type LeaseHolder } from '../domain/cluster/history/lease-holder.ts';
import {
  describeLeaseRefusal,
  describeMissingLease,
  type LeaseReading,
  type LeaseRequest,
  type LeaseResponse,
  shortLeaseDurationMs,
} from '../domain/run/machine/lease.ts';
import { describeUnattendedRefusal } from '../domain/run/machine/unattended.ts';
import { explainError } from '../text/file-text.ts';
import type { AuditEntry } from './audit.ts';
import type { ApiCallLimits } from './call-limits.ts';
import { abortableDelay, detectSleep, runWithTimeout } from './pause.ts';

export interface GatedChange {
  /** What the lease is held for, e.g. "intel" or "kubelet on intel". */
  readonly subject: string;
  /** The node that a run's step takes down or restarts. */
  readonly address?: string | undefined;
  /** The user has confirmed an earlier node, but not this one. */
  readonly isUnasked?: boolean;
  /** A run's step outlives talos-tui, and so does its lease: for this long. */
  readonly stepLeaseMs?: number;
  /** The change repairs a lost etcd, so Kubernetes gets only a moment to respond. */
  readonly isApiDown?: boolean;
  readonly takeFrom?: LeaseHolder | undefined;
}

/** One change's hold on the lease, which is renewed until `leave` or `abandon`. */
export interface GateTurn {
  /** Set if the change goes on without the lease, so that repairs stay possible while Kubernetes is down. */
  readonly warning: string | null;
  readonly findRival: ChangePermit['findRival'];
  /** Gives the permit if `recheck` returns no reason against it, and the lease is not lost, or missing where it is required. */
  clear(recheck: () => Promise<string | null>): Promise<Clearance>;
  leave(): Promise<void>;
  /** Leaves the lease to expire, because the change goes on without us. */
  abandon(): void;
}

/** The only way to a {@link ChangePermit}: take the lease, then check again. See docs/dev/safety.md. */
export interface ChangeGate {
  /** Writes nothing. */
  read(change: GatedChange, signal: AbortSignal): Promise<LeaseReading>;
  /** Whether the change is refused without the lease. Any other only gets a warning. */
  requiresLease(change: GatedChange): boolean;
  /** Null if the lease is free, belongs to this computer, or cannot be read. */
  findHolder(signal: AbortSignal): Promise<LeaseHolder | null>;
  enter(
    change: GatedChange,
    signal: AbortSignal,
  ): Promise<GateTurn | { readonly problem: string; readonly holder: LeaseHolder }>;
  /** For a step that an earlier talos-tui started, which can no longer be refused. */
  reenter(change: GatedChange): GateTurn;
  /** Ends every turn that cannot outlive talos-tui. */
  stop(): Promise<void>;
}

export interface ChangeGateOptions {
  /** Names this user and computer. It is stored only if `isUsed`, so that a dry run writes nothing. */
  readonly getIdentity: (isUsed: boolean) => Promise<string>;
  /** @throws Error without secrets */
  readonly requestLease: (request: LeaseRequest, limits: ApiCallLimits) => Promise<LeaseResponse>;
  /** Nobody is asked, and nobody has accepted that the lease may be missing. */
  readonly isScripted: boolean;
  readonly isQuorumAtStake: (address: string) => boolean;
  readonly hasApiFailed: () => boolean;
  /** A dry run does not reach etcd, so it passes even if etcd takes no writes. */
  readonly hasEtcdAlarm: () => boolean;
  /** @throws AppError if the audit log cannot be written */
  readonly note: (entry: Omit<AuditEntry, 'cluster'>) => void;
}

const renewIntervalMs = 5000;
/** Longer checks may have waited for a lost link, so they run once more. */
const maxCheckMs = 60_000;
const maxCheckRounds = 4;
/** A lease that was taken or renewed within this time is not renewed again for a check. */
const maxLeaseAgeMs = 1000;
const timeoutsMs = { usual: 15_000, apiDown: 3000, release: 5000 };

type LeaseSender = (action: LeaseRequest['action'], signal: AbortSignal) => Promise<LeaseReading>;

function createSender(options: ChangeGateOptions, change: GatedChange): LeaseSender {
  const { subject, stepLeaseMs, isApiDown, takeFrom } = change;
  return async (action, signal) => {
    const own = await options.getIdentity(action === 'hold');
    const terms = stepLeaseMs
      ? { identity: own, durationMs: stepLeaseMs }
      : { identity: `${own}-action`, durationMs: shortLeaseDurationMs };
    const timeoutMs = isApiDown || options.hasApiFailed() ? timeoutsMs.apiDown : timeoutsMs.usual;
    try {
      const response = await options.requestLease({ ...terms, action, node: subject, takeFrom }, { signal, timeoutMs });
      // The user may mend something while their own run holds the lease, which then stays with that run.
      return response.holder?.identity === own ? { holder: null, now: response.now } : response;
    } catch (error) {
      return { problem: explainError(error) };
    }
  };
}

interface TurnStart {
  readonly send: LeaseSender;
  /** Why the lease could not be taken. */
  readonly problem: string | null;
  readonly isRequired: () => boolean;
  readonly firstRenewalMs: number;
}

function startTurn({ send, problem: firstProblem, isRequired, firstRenewalMs }: TurnStart): GateTurn {
  const warning = firstProblem === null ? null : describeMissingLease({ problem: firstProblem });
  const ended = new AbortController();
  const { signal } = ended;
  let lostTo: LeaseHolder | null = null;
  let heldAt = Date.now();
  let holdProblem = firstProblem;
  let leaving: Promise<unknown> | undefined;
  const findRival = (): string | null => lostTo && describeLeaseHolder(lostTo);
  const findMissingLease = (): string | null =>
    holdProblem !== null && isRequired() ? describeUnattendedRefusal(holdProblem) : null;

  async function hold(): Promise<void> {
    const requestedAt = Date.now();
    const reading = await send('hold', signal);
    holdProblem = 'problem' in reading ? reading.problem : null;
    if (!('holder' in reading)) return;
    lostTo = reading.holder;
    heldAt = requestedAt;
  }
  async function findBlocker(recheck: () => Promise<string | null>): Promise<string | null> {
    for (let round = 0; round < maxCheckRounds; round++) {
      const startedAt = Date.now();
      const isRenewalDue = round > 0 || isRequired() || (warning === null && startedAt - heldAt > maxLeaseAgeMs);
      const { result, hasSlept } = await detectSleep(() => (isRenewalDue ? hold().then(recheck) : recheck()));
      const isOld = result === null && round === 0 && Date.now() - startedAt > maxCheckMs;
      // A sleep makes a good reading old, and a request time out.
      if (signal.aborted || !(hasSlept || isOld)) return result;
    }
    return 'this computer stood still during each check, so none is fresh';
  }
  async function renew(): Promise<void> {
    await abortableDelay(firstRenewalMs, signal);
    for (; !signal.aborted; await abortableDelay(renewIntervalMs, signal)) await hold();
  }
  const renewing = renew();

  return {
    warning,
    findRival,
    async clear(recheck) {
      const problem = (await findBlocker(recheck).catch(explainError)) ?? findRival() ?? findMissingLease();
      return problem === null ? { permit: { findRival } as ChangePermit } : { problem };
    },
    async leave() {
      ended.abort();
      leaving ??= runWithTimeout(timeoutsMs.release, new AbortController().signal, (until) =>
        renewing.then(() => send('release', until)),
      );
      await leaving;
    },
    abandon: () => ended.abort(),
  };
}

export function createChangeGate(options: ChangeGateOptions): ChangeGate {
  const shortTurns = new Set<GateTurn>();
  const requiresLease = ({ address, isUnasked = false }: GatedChange): boolean =>
    address !== undefined && (options.isScripted || isUnasked) && options.isQuorumAtStake(address);

  function noteTakeover({ takeFrom }: GatedChange, reading: LeaseReading): void {
    if (takeFrom && 'isTakenOver' in reading)
      options.note({ node: null, what: ['take over the lease of', takeFrom.identity], outcome: 'done' });
  }

  return {
    async read(change, signal) {
      const reading = await createSender(options, change)('read', signal);
      if ('problem' in reading || reading.holder || !options.hasEtcdAlarm()) return reading;
      return { writeProblem: 'etcd takes no writes while it has an alarm', ...reading };
    },
    requiresLease,
    async findHolder(signal) {
      const reading = await createSender(options, { subject: '' })('find', signal);
      return 'holder' in reading ? reading.holder : null;
    },
    async enter(change, signal) {
      const send = createSender(options, change);
      const reading = await send('hold', signal);
      if ('holder' in reading && reading.holder)
        return { holder: reading.holder, problem: describeLeaseRefusal(reading.holder, reading) };
      try {
        noteTakeover(change, reading);
      } catch (error) {
        await send('release', signal);
        throw error;
      }
      const turn = startTurn({
        send,
        problem: 'problem' in reading ? reading.problem : null,
        isRequired: () => requiresLease(change),
        firstRenewalMs: renewIntervalMs,
      });
      if (!change.stepLeaseMs) shortTurns.add(turn);
      return { ...turn, leave: () => turn.leave().then(() => void shortTurns.delete(turn)) };
    },
    reenter: (change) =>
      startTurn({
        send: createSender(options, change),
        problem: null,
        isRequired: () => requiresLease(change),
        firstRenewalMs: 0,
      }),
    async stop() {
      await Promise.all([...shortTurns].map((turn) => turn.leave()));
    },
  };
}

/** Takes a change through the gate that is over when `send` returns. */
export async function passGate<T>(
  gate: ChangeGate,
  change: GatedChange & {
    readonly recheck: () => Promise<string | null>;
    readonly warn: (text: string) => void;
    readonly send: (permit: ChangePermit) => Promise<T>;
  },
  signal: AbortSignal,
): Promise<{ readonly result: T } | { readonly problem: string }> {
  const turn = await gate.enter(change, signal);
  if ('problem' in turn) return turn;
  try {
    if (turn.warning !== null) change.warn(turn.warning);
    const clearance = await turn.clear(change.recheck);
    return 'problem' in clearance ? clearance : { result: await change.send(clearance.permit) };
  } finally {
    await turn.leave();
  }
}
