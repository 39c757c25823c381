import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { cleanLogLine, formatLogQuote, parseEvidenceLine } from '../../domain/doctor/evidence-line.ts';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import { memoizeByLog } from '../../domain/doctor/kernel-log.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { levelLetters } from '../../domain/logs/level.ts';
import { formatLogTime } from '../../domain/logs/times.ts';
import { createDetailsLookup } from '../../state/doctor/select-diagnosis.ts';
import { truncate } from '../../text/width.ts';
import type { DoctorRow } from '../../views/doctor.ts';
import type { Screen } from '../core/screen.ts';
import { getViewNodeAtCursor, getViewRowAtCursor } from '../pages/view-table.ts';
import { blankLine, type Line, span, toLine } from '../text/lines.ts';

/** The excerpt is omitted if fewer lines than this fit, because it would add nothing to the quote above it. */
const minExcerptLines = 4;
/** A blank line and the heading take this many rows. */
const headingRows = 2;
/** Only this many lines at the end of a log are searched, because each must be parsed and kernel logs can be long. */
const maxSearchedLines = 2000;

interface LoadedLog {
  readonly name: string;
  readonly lines: readonly string[];
}

/** Returns the logs that the finding refers to and that the doctor has already read, most relevant first. */
function listEvidenceLogs(
  { evidenceLogs = [], opens }: DoctorFinding,
  getDetail: DiagnosedNode['getDetail'],
): readonly LoadedLog[] {
  const named = evidenceLogs.filter(({ about }) => about === undefined);
  const opened = opens && 'log' in opens ? [{ kind: 'service', name: opens.log }] : [];
  return [...named, ...opened].flatMap(({ kind, name }) => {
    const own = name === 'kernel' ? 'kernelLog' : name === 'etcd' ? 'etcdLog' : null;
    const read = getDetail(kind === 'service' ? 'serviceLog' : 'containerLog', name);
    const lines = getLastValue(read) ?? (own && getLastValue(getDetail(own)));
    return lines?.length ? [{ name, lines }] : [];
  });
}

/** Every key press redraws the page. */
const cleanLines = memoizeByLog((lines: readonly string[]) =>
  lines.map((line, at) => (at < lines.length - maxSearchedLines ? '' : cleanLogLine(line))),
);

/** Returns the index of the last line that the finding quotes, or -1 if it quotes none. */
function findQuotedLine({ evidence = [] }: DoctorFinding, lines: readonly string[]): number {
  return cleanLines(lines).findLastIndex((text) => text !== '' && evidence.some((one) => one.text.includes(text)));
}

/** Shows the selected finding's log around the quoted line, in at most `rows` lines. Without a quote, it shows the end. */
export function evidenceLogLines(screen: Screen, columns: number, rows: number): readonly Line[] {
  const row = getViewRowAtCursor(screen, 'doctor') as DoctorRow | undefined;
  const count = rows - headingRows;
  if (!row || count < minExcerptLines) return [];
  const { finding } = row;
  const address = finding.node ?? getViewNodeAtCursor(screen, 'doctor');
  if (address === null) return [];
  const logs = listEvidenceLogs(finding, createDetailsLookup(screen.sources.doctor.getState().nodes.get(address))).map(
    (log) => ({
      ...log,
      quoted: findQuotedLine(finding, log.lines),
    }),
  );
  const log = logs.find(({ quoted }) => quoted >= 0) ?? logs[0];
  if (!log) return [];
  const { name, lines, quoted } = log;
  // What led to the error matters more than what followed it.
  const end = quoted < 0 ? lines.length : Math.max(count, quoted + 1 + Math.floor(count / 4));
  const start = Math.max(0, Math.min(end, lines.length) - count);
  const { clock } = screen.cluster();
  const heading = `${screen.nodeName(address)} · ${name} log, ${quoted < 0 ? 'last lines' : 'around the quoted line'}`;
  return [
    blankLine,
    toLine(truncate(` ${heading}`, columns), 'bold'),
    ...lines.slice(start, end).map((text, at) => {
      const line = parseEvidenceLine(text, clock);
      const isQuoted = start + at === quoted;
      const head = ` ${isQuoted ? '→' : ' '} ${formatLogTime(line.time, 'local', clock)} `;
      const tone = line.level >= 4 ? 'blocked' : line.level === 3 ? 'warning' : isQuoted ? 'bold' : 'dim';
      const body = truncate(`${levelLetters[line.level]} ${formatLogQuote(line)}`, columns - head.length - 1);
      return [span(head, isQuoted ? 'bold' : 'dim'), span(body, tone)];
    }),
  ];
}
