import type { ChangePermit } from '../../source/domain/cluster/history/change-permit.ts';
import { isSameHolder, type LeaseHolder } from '../../source/domain/cluster/history/lease-holder.ts';
import { isHeldByOther, leaseDurationMs } from '../../source/domain/run/machine/lease.ts';
import { type ChangeGateOptions, createChangeGate } from '../../source/state/change-gate.ts';

/** For tests of what comes after the gate. */
export const permit = { findRival: () => null } as unknown as ChangePermit;

export const otherRun = (): LeaseHolder => ({
  identity: 'admin@laptop_2',
  node: 'intel',
  since: Date.now(),
  until: Date.now() + leaseDurationMs,
});

export const heldByOther = "admin@laptop is changing intel, and holds the cluster's lease";

export interface LeaseApi {
  holder: LeaseHolder | null;
  isDown?: boolean;
}

/** The real gate, with a lease in memory. test/real/shared/lease.ts has the real one. */
export const openGate = (api: LeaseApi = { holder: null }, options: Partial<ChangeGateOptions> = {}) =>
  createChangeGate({
    getIdentity: async () => 'admin@desktop_1',
    isScripted: false,
    isQuorumAtStake: () => true,
    hasEtcdAlarm: () => false,
    hasApiFailed: () => false,
    note() {},
    async requestLease(request) {
      const { holder, isDown } = api;
      const now = Date.now();
      if (isDown) throw new Error('connection refused');
      if (holder && isHeldByOther(holder, request, now)) return { holder, now };
      const { action, identity, node, durationMs, takeFrom } = request;
      if (action !== 'read')
        api.holder = action === 'hold' ? { identity, node, since: now, until: now + durationMs } : null;
      return { holder: null, now, ...(holder && isSameHolder(holder, takeFrom) && { isTakenOver: true }) };
    },
    ...options,
  });
