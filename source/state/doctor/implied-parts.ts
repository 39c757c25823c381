import type { ReadingName, ReadResult } from '../../domain/base/freshness.ts';
import { getPartReading, type TabsState } from '../tabs/tab-store.ts';

// Each reading starts talosctl, so one whose result follows from others is stored without a call.

const kubeSpanLinkParts = ['links', 'wantedLinks'] as const;

/** These parts are read first, as they may make a call for this one needless. */
export const listImplyingParts = (part: ReadingName): readonly ReadingName[] =>
  part === 'kubeSpanPeers' ? kubeSpanLinkParts : [];

/** The controller that reports KubeSpan's peers also asks for its link (Talos, kubespan/manager.go). */
function isKubeSpanOff(read: TabsState, since: number): boolean {
  return kubeSpanLinkParts.every((part) => {
    const { loaded, at } = getPartReading(read, part);
    if (loaded.status !== 'ok' || at === null || at < since) return false;
    return loaded.value.every(({ name }) => name !== 'kubespan');
  });
}

/**
 * Returns null if the part must be read.
 * @param since - readings from before this time, in ms since the epoch, prove nothing
 */
export function findImpliedResult(part: ReadingName, read: TabsState, since: number): ReadResult<unknown> | null {
  return part === 'kubeSpanPeers' && isKubeSpanOff(read, since) ? { value: [] } : null;
}
