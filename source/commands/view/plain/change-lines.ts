import { formatClockTime } from '../../../domain/base/clock-time.ts';
import { joinFirst } from '../../../domain/base/count-text.ts';
import type { HealthObservation, NoticedChange } from '../../../domain/changes/health-observations.ts';

interface SubjectMessage {
  readonly name: string;
  readonly text: string;
}

/** With more changes than this, short reasons are used, so that nodes with the same text can share a line. */
const maxDetailedLines = 10;
const maxReasonsPerLine = 3;
const maxNamesPerLine = 30;

/** `since` is a suffix such as " since 18:41". */
function describeHealth({ health, reasons, short }: HealthObservation, since: string, isShort: boolean): string {
  const reasonText = isShort ? short : reasons.length === 0 ? null : joinFirst(reasons, maxReasonsPerLine);
  return `${health}${since}${reasonText === null ? '' : `: ${reasonText}`}`;
}

function describeCordonChange(before: HealthObservation, now: HealthObservation): string | null {
  if (before.isCordoned === now.isCordoned || now.isCordoned === null) return null;
  return now.isCordoned ? 'cordoned' : 'no longer cordoned';
}

/** One change may produce several messages, e.g. a new version and that the node is healthy again. */
function describeChange({ before, now, since }: NoticedChange, isShort: boolean): readonly SubjectMessage[] {
  const start = ` since ${formatClockTime(since)}`;
  if (!now) return before ? [{ name: before.name, text: `no longer listed${start}` }] : [];
  const { name, version } = now;
  if (!before) return [{ name, text: describeHealth(now, start, isShort) }];
  const hasNewVersion = version !== null && before.version !== null && version !== before.version;
  const cordon = describeCordonChange(before, now);
  const others = [
    ...(hasNewVersion ? [`Talos ${version}${start}, was ${before.version}`] : []),
    ...(cordon === null ? [] : [`${cordon}${start}`]),
  ];
  const words = before.healthKey !== now.healthKey ? [describeHealth(now, start, isShort), ...others] : others;
  return words.map((text) => ({ name, text }));
}

function mergeIdenticalMessages(lines: readonly SubjectMessage[]): readonly string[] {
  const namesBy = Map.groupBy(lines, ({ text }) => text);
  return [...namesBy].map(([text, own]) => {
    const names = joinFirst(
      own.map(({ name }) => name),
      maxNamesPerLine,
    );
    return `${names}: ${text}`;
  });
}

/** Returns one line per change, with the node, what changed and since when. */
export function healthChangeLines(changes: readonly NoticedChange[]): readonly string[] {
  const isShort = changes.length > maxDetailedLines;
  return mergeIdenticalMessages(changes.flatMap((change) => describeChange(change, isShort)));
}

/** Lists everything that is currently not healthy. */
export function unhealthyLines(observations: readonly HealthObservation[]): readonly string[] {
  const unhealthy = observations.filter(({ health }) => health !== 'healthy');
  const isShort = unhealthy.length > maxDetailedLines;
  return mergeIdenticalMessages(
    unhealthy.map((observation) => ({ name: observation.name, text: describeHealth(observation, '', isShort) })),
  );
}
