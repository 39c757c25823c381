/** With v voting members, quorum needs ⌊v/2⌋+1 (docs/dev/talos.md, "Quorum"). Only this file implements the rule. */
export interface Quorum {
  /** This many members must agree. */
  readonly needed: number;
  /** True if enough voters are healthy now. */
  readonly held: boolean;
  /** This many more healthy voters can fail without losing quorum. */
  readonly tolerates: number;
}

/** `voters` excludes learners. `healthyVoters` counts only voters that are started, healthy and reachable. */
export function computeQuorum(voters: number, healthyVoters: number): Quorum {
  const needed = Math.floor(voters / 2) + 1;
  return {
    needed,
    held: voters > 0 && healthyVoters >= needed,
    tolerates: Math.max(0, healthyVoters - needed),
  };
}
