import { getAppName } from '../apps/summary.ts';
import type { AppRecord, RecordedFailure } from '../apps/types.ts';
import { formatNameList } from '../count-text.ts';
import { minuteMs, secondMs } from '../duration.ts';

/** What the record of applications adds to a comparison, which otherwise sees only one moment. */
export interface AppHistory {
  readonly apps: AppRecord;
  /** Since when all nodes are back, or null while one is not. */
  readonly backAt: number | null;
}

/** A client may fail as soon as its server is evicted, which is just before the new pod is created. */
const leadMs = 10 * secondMs;

/** Names the pods that came to a returned node shortly before this one failed. */
export function describeMovesBefore(
  { at, pod }: RecordedFailure,
  { apps }: AppHistory,
  returned: ReadonlyMap<string | null, string>,
): string {
  const isNear = (createdAt: number | null): boolean =>
    createdAt !== null && createdAt - at < leadMs && at - createdAt < 3 * minuteMs;
  const moved = [...apps.values()]
    .flatMap(({ key, pods }) =>
      pods
        .filter((one) => one.id !== pod && returned.has(one.node) && isNear(one.createdAt))
        .map(({ node, createdAt }) => ({ key, node, gapMs: Math.abs(at - Number(createdAt)) })),
    )
    .sort((a, b) => a.gapMs - b.gapMs);
  if (moved.length === 0) return '';
  const list = (names: readonly string[]): string => formatNameList([...new Set(names)]);
  return `; just before, ${list(moved.map(({ key }) => getAppName(key)))} moved to ${list(moved.map(({ node }) => node))}`;
}
