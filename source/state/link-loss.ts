import { formatOutageAge } from '../domain/base/age.ts';
import type { Failure } from '../domain/base/failure.ts';
import { isSilentFailure } from '../domain/cluster/inventory/endpoint-failure.ts';
import type { ClusterState } from './cluster.ts';

/** Nothing gets through, so every value is old, and nothing is known to be healthy. */
export interface LinkLoss {
  readonly title: 'jump host lost' | 'link lost';
  readonly reason: Pick<Failure, 'message' | 'hint'>;
  /** The age of the newest value, e.g. "30 s". It is null if nothing was ever read. */
  readonly age: string | null;
}

/** The two look the same from here. With the age of the data beside it, this fits 80 columns. */
export const silenceText = 'No node responds. A power cut, or this computer’s network?';

const silenceReason = {
  message: 'no endpoint responds',
  hint: 'check this computer’s network and VPN, then the cluster’s power',
};

/** Every endpoint has failed without a response, even if not yet for long enough to call the link lost. */
export const isLinkDown = ({ linkOutage, accessFailure }: ClusterState): boolean =>
  linkOutage !== undefined || (accessFailure !== null && isSilentFailure(accessFailure));

/** Every screen takes the state of the link from here. A loss lasts through all attempts to reconnect. */
export function selectLinkLoss({ linkOutage, answeredAt }: ClusterState): LinkLoss | null {
  if (!linkOutage) return null;
  const { jumpFailure, checkedAt } = linkOutage;
  const since = Math.max(0, ...Object.values(answeredAt));
  return {
    title: jumpFailure ? 'jump host lost' : 'link lost',
    reason: jumpFailure ?? silenceReason,
    age: since === 0 ? null : formatOutageAge(checkedAt - since),
  };
}

/** Returns e.g. "link lost, data 30 s old". */
export const describeLinkLoss = ({ title, age }: LinkLoss): string =>
  age === null ? title : `${title}, data ${age} old`;

/** Says why nothing can be read from here, or returns null. */
export function selectConnectionFailure(
  state: ClusterState,
): (LinkLoss['reason'] & Partial<Pick<Failure, 'kind'>>) | null {
  const loss = selectLinkLoss(state);
  const isJumpDown = state.jump && state.jump.state.kind !== 'up';
  return loss && isJumpDown ? loss.reason : (state.accessFailure ?? loss?.reason ?? null);
}
