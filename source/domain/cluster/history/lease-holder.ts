/** Times are by the API server's clock, in ms since the epoch. */
export interface LeaseHolder {
  readonly identity: string;
  readonly node: string;
  readonly since: number;
  readonly until: number;
}

export const isSameHolder = (a: LeaseHolder | null | undefined, b: LeaseHolder | null | undefined): boolean =>
  a?.identity === b?.identity && a?.node === b?.node && a?.since === b?.since;

/** Returns e.g. "admin@laptop". The identity ends with a hash. */
export const formatLeaseOwner = ({ identity }: Pick<LeaseHolder, 'identity'>): string =>
  identity.replace(/_[^_]+$/, '');

export const describeLeasedChange = (holder: LeaseHolder): string =>
  `${formatLeaseOwner(holder)} is changing ${holder.node}`;

export const describeLeaseHolder = (holder: LeaseHolder): string =>
  `${describeLeasedChange(holder)}, and holds the cluster's lease`;
