import { pluralize } from '../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { Offer } from '../../domain/run/choices/offers.ts';
import { toStatements } from '../../domain/run/overview/statement.ts';
import { displayWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { formerRollbackBindingName, getChoiceBindingName } from '../pages/run-view.ts';
import { statementLines } from '../text/forecast-lines.ts';
import { joinParagraphs, type Line, span, toLine, wrapHanging } from '../text/lines.ts';
import { findRunControlBlocker } from './commands.ts';
import { findPodWithCrashLog } from './crash-log.ts';
import type { RunBodyInput } from './run-body.ts';

/** If the user's own keys have taken an action's key, the palette still finds the action. */
export function getActionKey({ bindings }: Screen, ...names: readonly string[]): string {
  const [key] = names.flatMap(
    (name) => bindings.find((one) => one.name === name && one.focus.includes('run'))?.keys ?? [],
  );
  return key === undefined ? keyLabel('palette', ':') : formatKey(key);
}

const keyLine = (key: string, text: string, note = ''): Line => [
  span(` ${key}  `, 'accent'),
  span(text),
  span(note, 'dim'),
];

/** A few words for each choice, and what it does if `isDescribed` says so. */
export function offerLines(
  screen: Screen,
  offers: readonly Offer[],
  columns: number,
  isDescribed: (offer: Offer) => boolean,
): readonly Line[] {
  if (findRunControlBlocker(screen) !== null) return [];
  return offers.flatMap((offer) => {
    const { choice, label, does, isRecommended } = offer;
    const key = getActionKey(
      screen,
      choice === 'continue' ? 'pause' : getChoiceBindingName(choice),
      ...(choice === 'rollback' ? [formerRollbackBindingName] : []),
    );
    const indent = ' '.repeat(key.length + 3);
    const note = isRecommended ? '  (recommended)' : '';
    const isOneLine = displayWidth(indent + label + note) < columns;
    return [
      ...(isOneLine ? [keyLine(key, label, note)] : wrapHanging(` ${key}  `, label + note, columns)),
      ...(isDescribed(offer) ? wrapHanging(indent, does, columns, 'dim') : []),
    ];
  });
}

function describeHidden(causes: number, offers: number): string {
  const parts = [...(causes > 0 ? ['all details'] : []), ...(offers > 0 ? [pluralize(offers, 'more choice')] : [])];
  return parts.length === 0 ? '' : `show ${parts.join(' and ')}`;
}

function describeInspection(screen: Screen): string {
  const [log, share] = ['run-log', 'share'].map((name) => getActionKey(screen, name));
  return `Press ${log} for the log, ${share} for a report to paste, or Esc and ${keyLabel('health', 'h')} for the doctor.`;
}

/** One cause, and at most three choices. The details sheet has the rest. */
export function stopLines({
  screen,
  run,
  overview: { stop, offers },
  columns,
  isBrief,
}: RunBodyInput): readonly Line[] {
  if (!stop) return [];
  const choices = offerLines(
    screen,
    offers.filter(({ isInSight }) => isInSight),
    columns,
    ({ isRecommended }) => isRecommended && !isBrief,
  );
  const more = describeHidden(
    stop.causes.length - 1,
    choices.length === 0 ? 0 : offers.filter(({ isInSight }) => !isInSight).length,
  );
  const crashed = findPodWithCrashLog(screen, run);
  const inspection = toStatements('advice', stop.nodeToInspect ? [describeInspection(screen)] : []);
  return joinParagraphs([
    statementLines(
      [...toStatements('problem', stop.causes.slice(0, 1)), ...stop.notes, ...stop.outlook, ...inspection],
      columns,
    ),
    choices.length === 0 ? [] : [toLine(' What you can do:', 'bold'), ...choices],
    [
      ...(crashed ? [keyLine(getActionKey(screen, 'run-crash-log'), `show the crash log of ${crashed.id}`)] : []),
      ...(more === '' ? [] : [keyLine(getActionKey(screen, 'details'), more)]),
    ],
  ]);
}
