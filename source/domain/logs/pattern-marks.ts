import { minuteMs } from '../base/duration.ts';
import type { LogPattern, PatternTable } from './pattern-table.ts';
import { findLastMark, type LogRing } from './ring.ts';
import { parseContainerId } from './source.ts';

/** A pattern is new if it began after the node's last upgrade, its last boot, or a time in epoch ms. */
export type PatternMoment = 'upgrade' | 'boot' | number;

export interface PatternMarks {
  /** False if no log has lines from before the moment. */
  readonly hasEarlierLines: boolean;
  /** Returns null if that is unknown, because the pattern is partial or none of its logs reaches back to the moment. */
  isNew(pattern: LogPattern): boolean | null;
  /** Returns the address of the only node with this pattern, if the same log of another node could have had it. */
  findOnlyNode(pattern: LogPattern): string | null;
}

/** Gives a log the same name on every node and in every boot. */
function getLogFamily({ source: { kind, name } }: LogRing): string {
  if (kind === 'container') return `container ${parseContainerId(name).container ?? name}`;
  return kind === 'earlier-boot' ? 'kernel' : name;
}

/** Returns the time just after the previous boot's last line, or null if the logs have none of its lines. */
function findBootBoundary(rings: readonly LogRing[]): number | null {
  const ends = rings.flatMap((ring) => {
    const line = ring.source.kind === 'earlier-boot' ? ring.next - 1 : findLastMark(ring, 'reboot');
    return line === null ? [] : ring.time(line) + 1;
  });
  return ends.length === 0 ? null : Math.max(...ends);
}

/** An upgrade may be dated by its boot, whose first lines must not count as earlier ones. */
const upgradeMarginMs = 2 * minuteMs;

export const listPatternNodes = ({ byRing }: LogPattern): readonly string[] => [
  ...new Set([...byRing.keys()].map(({ source }) => source.address)),
];

export function createPatternMarks(
  { startByRing }: PatternTable,
  moment: PatternMoment | null,
  getUpgradeTime: (address: string) => number | null = () => null,
): PatternMarks {
  const getStart = (ring: LogRing): number => startByRing.get(ring) ?? Infinity;

  function findTime({ source }: LogRing, boots: readonly LogRing[]): number | null {
    if (moment !== 'upgrade') return moment === 'boot' ? findBootBoundary(boots) : moment;
    const at = getUpgradeTime(source.address);
    return at === null ? null : at - upgradeMarginMs;
  }

  /** Holds the moment for each log that has lines from before it. */
  const timeByRing = new Map<LogRing, number>();
  const logs = Map.groupBy(startByRing.keys(), (ring) => `${ring.source.address} ${getLogFamily(ring)}`);
  for (const boots of logs.values()) {
    for (const ring of boots) {
      const at = findTime(ring, boots);
      if (at !== null && boots.some((logRing) => getStart(logRing) < at)) timeByRing.set(ring, at);
    }
  }
  const ringsByFamily = Map.groupBy(startByRing.keys(), getLogFamily);

  function hasPeer(ring: LogRing, { lastAt }: LogPattern): boolean {
    const family = getLogFamily(ring);
    // Kernel logs are compared boot by boot, whenever each node started.
    const isComparable = (other: LogRing): boolean =>
      family === 'kernel' ? other.source.kind === ring.source.kind : getStart(other) <= lastAt;
    return (ringsByFamily.get(family) ?? []).some(
      (other) => other.source.address !== ring.source.address && isComparable(other),
    );
  }

  return {
    hasEarlierLines: timeByRing.size > 0,
    isNew({ byRing, isPartial }) {
      if (isPartial) return null;
      const known = [...byRing].filter(([ring]) => timeByRing.has(ring));
      return known.length === 0 ? null : known.every(([ring, { firstAt }]) => firstAt >= (timeByRing.get(ring) ?? 0));
    },
    findOnlyNode(pattern) {
      if (pattern.isPartial) return null;
      const [address = null, ...others] = listPatternNodes(pattern);
      return others.length === 0 && [...pattern.byRing.keys()].some((ring) => hasPeer(ring, pattern)) ? address : null;
    },
  };
}
