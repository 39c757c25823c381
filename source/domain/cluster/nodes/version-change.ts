import { formatDayAndTime } from '../../base/clock-time.ts';

/** A boot that brought a machine another Talos version, whoever caused it. */
export interface VersionChange {
  /** Null if only a controller's object shows the change. */
  readonly from: string | null;
  readonly to: string;
  /** When the machine booted. */
  readonly at: number;
  /** "you" for this program, the name of a controller, or null if it is unknown. */
  readonly by: string | null;
}

/** E.g. "intel went from v1.13.3 to v1.13.9 (by tuppr, 03:10)". */
export const describeVersionChange = (node: string, { from, to, at, by }: VersionChange, now: number): string =>
  `${node} went ${from === null ? '' : `from ${from} `}to ${to} (${by === null ? '' : `by ${by}, `}${formatDayAndTime(at, now)})`;
