import type { Application, AppPod } from '../apps/types.ts';
import { minuteMs } from '../base/duration.ts';

/** The nodes that somebody else works on, by their names in Kubernetes. */
export interface WorkedNames {
  readonly away: readonly string[];
  /** Those that have just come back. */
  readonly starting: readonly string[];
}

/** An outage that is older began before this node's turn. */
const maxOutageMs = 30 * minuteMs;
/** A client may notice a little before the record that its server has gone. */
const clientLeadMs = 10_000;

function isWaitingForUpgrade({ pods, periods, failures }: Application, { away, starting }: WorkedNames): boolean {
  const isAwaited = ({ node, problem, isInCrashLoop, crash }: AppPod): boolean => {
    if (problem === null || node === '' || away.includes(node)) return true;
    return !isInCrashLoop && crash === null && starting.includes(node);
  };
  // A pod that the drain has moved may have to pull its image first.
  const isMoving = away.length > 0 && periods.at(-1)?.isDisrupted === true && failures.length === 0;
  const isPulling = ({ started, message }: AppPod): boolean => isMoving && started === 0 && message === '';
  return pods.every((pod) => isAwaited(pod) || isPulling(pod));
}

/**
 * Lists the applications that are only down for somebody else's drain and reboot, and those that went down after them
 * and may be their clients. A run excuses the same.
 * @param troubled - those that would be reported, and were not before the node's turn
 */
export function listExcusedApps(
  troubled: readonly Application[],
  waiting: readonly Application[],
  nodes: WorkedNames,
  now: number,
): ReadonlySet<string> {
  const isRecent = ({ state, since }: Application): boolean => state !== 'up' && now - since < maxOutageMs;
  const moved = [...troubled, ...waiting].filter((app) => isRecent(app) && isWaitingForUpgrade(app, nodes));
  const firstDownAt = Math.min(...moved.flatMap(({ state, since }) => (state === 'down' ? since : [])));
  const clients = troubled.filter((app) => isRecent(app) && app.since >= firstDownAt - clientLeadMs);
  return new Set([...moved, ...clients].map(({ key }) => key));
}
