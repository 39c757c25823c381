import type { Fact } from '../../domain/base/frame.ts';
import { factLines } from '../text/frame-lines.ts';
import type { Line } from '../text/lines.ts';

/** What may stand below a run's step or question, beside its history. */
interface LastPaneContent {
  readonly wantsLog: boolean;
  /** These are 0 unless the user has asked for the log. */
  readonly askedLogRows: number;
  /** The whole command of a question. */
  readonly command: readonly Line[];
  /** Those that a question has no words left for. */
  readonly facts: readonly Fact[];
}

/** A pane without rows is not shown. */
export interface LastPanes {
  readonly command: readonly Line[];
  readonly commandRows: number;
  /** These end the history. */
  readonly facts: readonly Line[];
  readonly factCount: number;
  readonly historyRows: number;
  readonly logRows: number;
}

const frameRows = 2;
/** A log that the user has not asked for leaves these to the history, if it has as many itself. */
const historyRowsAboveLog = 8;
/** A question also shows its whole command if the history keeps this many rows. */
const minHistoryRows = 6;

export function divideLastRows(spareRows: number, columns: number, content: LastPaneContent): LastPanes {
  const { wantsLog, askedLogRows, command } = content;
  const rows = spareRows > frameRows ? spareRows : 0;
  const isShared = askedLogRows === 0 && rows >= 2 * historyRowsAboveLog;
  const logRows = wantsLog ? rows - (isShared ? historyRowsAboveLog : 0) : 0;
  const lineRows = rows - logRows - frameRows;
  const shownFacts = content.facts.slice(0, Math.max(0, lineRows));
  const allFactLines = factLines(shownFacts, columns, lineRows);
  const facts = allFactLines.length <= lineRows ? allFactLines : [];
  const hasCommand = command.length > 0 && lineRows >= command.length + facts.length + minHistoryRows;
  const commandRows = hasCommand ? command.length + frameRows : 0;
  const factCount = facts.length > 0 ? shownFacts.length : 0;
  return { command, commandRows, facts, factCount, historyRows: rows - logRows - commandRows, logRows };
}
