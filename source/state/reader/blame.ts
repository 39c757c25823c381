import { type Failure, isComputerBusy } from '../../domain/base/failure.ts';
import { attributeNodeFailure, isSilentFailure } from '../../domain/cluster/inventory/endpoint-failure.ts';
import { isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { NodeFailure, Reading } from '../../talosctl/reading.ts';
import { isLinkDown } from '../link-loss.ts';
import type { ClusterStore } from '../store.ts';
import { hasCrossedLink, type LinkWatch } from './link-watch.ts';

// A lost link makes healthy nodes as silent as dead ones. So a node is blamed only for a request that failed between
// two responses from elsewhere: one since the node fell silent, and one after that request.

export interface BlameOptions {
  readonly store: ClusterStore;
  readonly link: Pick<LinkWatch, 'hasWorkedSince' | 'test' | 'getPendingTest' | 'needsProof'>;
}

/** A failure as it is stored for a node. */
export interface AttributedFailure {
  readonly error: NodeFailure;
  /** The node may be fine, because nothing else has responded either. */
  readonly isCutOff: boolean;
}

const unreachedFailure: Failure = { kind: 'endpoint', message: 'no endpoint responded', hint: null };

/** @param isLinkInDoubt - true if the link may have been down during the request, although it is not known to be */
export function attributeFailure(
  { store, link }: BlameOptions,
  node: NodeRecord,
  failure: NodeFailure,
  isLinkInDoubt = false,
): AttributedFailure {
  const state = store.getState();
  const error = { ...failure, ...attributeNodeFailure(state, node, failure) };
  if (!link.needsProof()) return { error, isCutOff: false };
  // A failed handshake shows that a machine is there, e.g. in maintenance mode.
  const isBehindEndpoint = error.kind !== failure.kind && failure.kind !== 'certificate';
  if (error.kind === 'jump-host' || isBehindEndpoint) return { error, isCutOff: true };
  const isCutOff = isSilentFailure(error) && !isComputerBusy(error) && (isLinkInDoubt || isLinkDown(state));
  if (!isCutOff) return { error, isCutOff };
  return { error: { ...error, ...(state.accessFailure ?? unreachedFailure), kind: 'endpoint' }, isCutOff };
}

/** Returns whether the endpoints must be asked before the result of this probe can count against the node. */
function needsLinkTest({ store, link }: BlameOptions, address: string, result: Reading<unknown>): boolean {
  const node = store.getState().nodes.byId[address];
  const error = result.errors.get(address);
  if (!node || !error || error.isFromNode || !isSilentFailure(error) || isComputerBusy(error)) return false;
  if (hasCrossedLink(result) || !link.needsProof()) return false;
  const isBlamedAlready = isUnresponsive(node) && !node.contact.isCutOff;
  return !isBlamedAlready || isLinkDown(store.getState());
}

/** Checks, around each failed request to a node, whether the link has worked. */
export function createSilenceChecker(options: BlameOptions) {
  const { store, link } = options;
  /** When each failing node first failed, on the monotonic clock. */
  const silentSince = new Map<string, number>();
  const isFailing = (address: string): boolean => store.getState().nodes.byId[address]?.contact.state === 'failing';
  const hasLinkWorked = (address: string): boolean => link.hasWorkedSince(silentSince.get(address) ?? 0);

  /** The node's next attempt counts only if something responds before it. */
  function noteFirstFailure(address: string, isSilent: boolean): void {
    silentSince.set(address, performance.now());
    if (isSilent && link.needsProof() && !isLinkDown(store.getState())) void link.test();
  }

  /** Runs a probe. If it is not the first without a response, its result waits until the link has been tested. */
  async function probe<T>(address: string, request: () => Promise<Reading<T>>) {
    const earlierTest = isFailing(address) && !hasLinkWorked(address) && link.getPendingTest();
    if (earlierTest && !isLinkDown(store.getState())) await earlierTest;
    const wasLinkUp = !isFailing(address) || hasLinkWorked(address);
    const result = await request();
    const isTestNeeded = needsLinkTest(options, address, result);
    if (!isFailing(address)) noteFirstFailure(address, isTestNeeded);
    if (!isFailing(address) || !isTestNeeded) return { result, isLinkInDoubt: false };
    // While the link is down, the test only serves to notice its return.
    const test = link.test();
    const isLinkUp = !isLinkDown(store.getState()) && (await test);
    return { result, isLinkInDoubt: !wasLinkUp || !isLinkUp };
  }

  return { hasLinkWorked, noteFirstFailure, probe };
}
