/**
 * The quorum rule (docs/dev/talos.md, "Quorum"): v voting members need ⌊v/2⌋+1 of them. This is its only implementation.
 */
export interface Quorum {
  /** Number of members that must agree. */
  readonly needed: number;
  /** Whether enough voters are healthy now. */
  readonly held: boolean;
  /** How many more healthy voters can be lost before quorum is. */
  readonly tolerates: number;
}

/**
 * @param voters - voting members, without learners
 * @param healthyVoters - started and healthy voters; one that cannot be reached does not count
 */
export function quorumOf(voters: number, healthyVoters: number): Quorum {
  const needed = Math.floor(voters / 2) + 1;
  return {
    needed,
    held: voters > 0 && healthyVoters >= needed,
    tolerates: Math.max(0, healthyVoters - needed),
  };
}
