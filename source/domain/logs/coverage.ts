import { formatNameList } from '../base/count-text.ts';
import type { LogSource } from './source.ts';

const reasonTexts = {
  oldest: 'the node keeps nothing older',
  'no-file': 'the node has no file of this log',
  role: "reading the node's files needs the role os:admin",
  failed: "the node's files could not be read",
  gap: "the node's file ends earlier, so lines are missing",
  memory: 'older lines do not fit in memory',
  events: 'Talos keeps only the latest events of this boot',
  'no-times': 'the lines have no times',
} as const;

export type BeginningReason = keyof typeof reasonTexts;

/** A log that does not reach back as far as was asked. */
export interface LogBeginning {
  readonly source: LogSource;
  /** The log is complete from this time on. Null if no line has a time. */
  readonly at: number | null;
  readonly reason: BeginningReason;
}

const maxNamedLogs = 3;

function describeGroup(
  group: readonly LogBeginning[],
  nameOf: (source: LogSource) => string,
  formatTime: (at: number) => string,
): string {
  const names =
    group.length > maxNamedLogs ? `${group.length} logs` : formatNameList(group.map(({ source }) => nameOf(source)));
  const times = group.flatMap(({ at }) => at ?? []);
  if (times.length === 0) return `${names} cannot be read back to that time`;
  const [first, last] = [Math.min(...times), Math.max(...times)].map((at) => formatTime(at));
  const when = first === last ? `at ${first}` : `between ${first} and ${last}`;
  return `${names} ${group.length === 1 ? 'begins' : 'begin'} ${when}`;
}

/** Says where the logs begin that start after `since`, in one sentence for each reason. */
export function describeLateBeginnings(
  beginnings: readonly LogBeginning[],
  since: number,
  nameOf: (source: LogSource) => string,
  formatTime: (at: number) => string,
): string[] {
  const late = beginnings.filter(({ at }) => at === null || at > since);
  return [...Map.groupBy(late, ({ reason }) => reason)].map(
    ([reason, group]) => `${describeGroup(group, nameOf, formatTime)}: ${reasonTexts[reason]}`,
  );
}
