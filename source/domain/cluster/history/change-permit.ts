declare const issuedByGate: unique symbol;

/** Proves that a disruptive change has passed `state/change-gate.ts`. Everything that sends one asks for it. */
export interface ChangePermit {
  readonly [issuedByGate]: true;
  /** Says who has taken the lease since, or returns null. A change that takes many requests asks between them. */
  readonly findRival: () => string | null;
}

export type Clearance = { readonly permit: ChangePermit } | { readonly problem: string };
