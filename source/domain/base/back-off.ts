export interface BackOff {
  readonly firstMs: number;
  readonly longestMs: number;
}

/** Returns a wait that doubles with each earlier try, up to the longest. */
export const getBackOffMs = ({ firstMs, longestMs }: BackOff, earlierTries: number): number =>
  Math.min(longestMs, firstMs * 2 ** earlierTries);
