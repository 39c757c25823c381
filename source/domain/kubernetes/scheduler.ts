/** @param message - the scheduler's, e.g. "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) had untolerated taint(s)." */
export const listSchedulerReasons = (message: string): readonly string[] =>
  /are available: (.*?)(?:\. |\.?$)/.exec(message)?.[1]?.split(/, (?=\d)/) ?? [];
