import { Box, Text } from 'ink';
import type { ReactElement } from 'react';
import { formatKey } from '../../domain/base/custom-keys.ts';
import { selectClusterVerdict } from '../../state/problems.ts';
import { displayWidth, fitToWidth, truncate } from '../../text/width.ts';
import { LineText, Spans } from '../components/lines.tsx';
import { findTextTarget, useMouseArea } from '../components/mouse-areas.tsx';
import { TextField } from '../components/text-field.tsx';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { useCluster, useHasLogs, useSurvey, useView } from '../core/stores.tsx';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import type { KeyName } from '../input/keys.ts';
import { type ActiveField, getActiveField } from '../keys/handle-key.ts';
import { defaultBindings } from '../keys/keymap.ts';
import { getFieldFooter } from '../router/content.ts';
import { usePageSources } from '../router/page-view.tsx';
import { useRun } from '../run/use-run.ts';
import { type Line, span, toLine } from '../text/lines.ts';

/** The footer gives space to these keys first, in this order: help, quit or back, next pane, palette, upgrade. */
const priorityKeyGroups = [['help'], ['quit', 'back', 'q'], ['tab'], ['palette'], ['upgrade']];
/** The live view begins with these, and gives them space right after help and quit. */
const liveViewActions = ['open', 'logs', 'health', 'apps', 'upgrade', 'actions'];
const itemGapText = '   ';

interface FooterItem {
  readonly label: string;
  readonly word: string;
  readonly key: KeyName;
  /** Lower values get space first. */
  readonly rank: number;
  /** Lower values stand further left. It never depends on the cluster. */
  readonly place: number;
}

export interface FooterKeyStatus {
  readonly canAct: boolean;
  readonly isUrgent: boolean;
  /** The current footer label, or null for none. It defaults to the binding's label. */
  readonly footer?: string | null | undefined;
}

function getItemRank({ name, footer, keys, isPreferred }: KeyBinding, isUrgent: boolean): number {
  const names = [name ?? footer ?? '', ...keys];
  const at = priorityKeyGroups.findIndex((group) => names.some((candidate) => group.includes(candidate)));
  return at >= 0 ? at : priorityKeyGroups.length + (isUrgent || isPreferred ? 0 : 1);
}

/** Help, then quit or back, end every footer. */
function placeItem(binding: KeyBinding, focus: KeyboardFocus, isUrgent: boolean): Pick<FooterItem, 'rank' | 'place'> {
  const rank = getItemRank(binding, isUrgent);
  if (rank < 2) return { rank: rank - 2, place: liveViewActions.length + 1 + rank };
  const at = focus === 'table' ? liveViewActions.indexOf(binding.name ?? binding.footer ?? '') : -1;
  if (at >= 0) return { rank: binding.name === 'upgrade' ? 0 : 1, place: at };
  return { rank: focus === 'table' && isUrgent ? 0 : rank, place: liveViewActions.length };
}

/** If two keys have the same label, only the first is listed. */
function listFooterItems(
  focus: KeyboardFocus,
  getStatus: (binding: KeyBinding) => FooterKeyStatus,
  all: readonly KeyBinding[],
): readonly FooterItem[] {
  const usedLabels = new Set<string | null>();
  const items = all.flatMap((binding) => {
    const { keys, footer, footerNow, focus: owners } = binding;
    const [key] = keys;
    // The user has given its key to another action.
    if (key === undefined) return [];
    // Keys of other pages are skipped early, because checking their availability can be slow or impossible.
    if ((footer === null && !footerNow) || !owners.includes(focus) || usedLabels.has(footer)) return [];
    const { canAct, isUrgent, footer: currentLabel = footer } = getStatus(binding);
    if (!canAct || currentLabel === null || usedLabels.has(currentLabel)) return [];
    usedLabels.add(footer ?? currentLabel).add(currentLabel);
    return { label: formatKey(key), word: currentLabel, key, ...placeItem(binding, focus, isUrgent) };
  });
  return items.sort((a, b) => a.place - b.place);
}

/** Shows as many of the available keys as fit, e.g. "↵ open". The help lists the rest. */
export function footerLine(
  focus: KeyboardFocus,
  columns: number,
  getStatus: (binding: KeyBinding) => FooterKeyStatus,
  all: readonly KeyBinding[] = defaultBindings,
): Line {
  const items = listFooterItems(focus, getStatus, all);
  // The first key stays, so that the footer begins alike at every width.
  const getRank = (item: FooterItem): number => (item === items[0] ? Math.min(0, item.rank) : item.rank);
  const byRank = items.toSorted((a, b) => getRank(a) - getRank(b));
  const fitting = new Set<FooterItem>();
  let availableWidth = columns - 1;
  for (const item of byRank) {
    const width = displayWidth(`${item.label} ${item.word}`) + (fitting.size === 0 ? 0 : itemGapText.length);
    if (width > availableWidth) continue;
    availableWidth -= width;
    fitting.add(item);
  }
  return items
    .filter((item) => fitting.has(item))
    .flatMap(({ label, word, key }, index) => [
      span(index === 0 ? ' ' : itemGapText),
      span(label, 'accent', key),
      span(` ${word}`, 'dim', key),
    ]);
}

export interface FooterProps {
  readonly screen: Screen;
  readonly columns: number;
  readonly colours: boolean;
}

/** Returns the text shown after a field, which is either its error or a usage hint. */
function getFieldNote({ hint, state, problem }: ActiveField): { readonly text: string; readonly isProblem: boolean } {
  if (problem !== null) return { text: `✖ ${problem}`, isProblem: true };
  return { text: state.text === '' ? hint : '', isProblem: false };
}

/** This much of a field's text stays visible, however long its label and note are. */
const minFieldWidths = { besideLabel: 10, besideNote: 24 };
/** Enough for the start of a prompt, which says what to type. */
const minLabelWidth = 24;

function FieldLine({
  field,
  columns,
  colours,
}: Omit<FooterProps, 'screen'> & { readonly field: ActiveField }): ReactElement {
  const note = getFieldNote(field);
  // This leaves space for the cursor after the text, and for a blank after the cursor.
  const needed = Math.min(minFieldWidths.besideNote, displayWidth(field.state.text) + 3);
  // The end of the label gives way to a problem, if that lets the whole problem be read.
  const besideProblem = columns - 3 - needed - displayWidth(note.text);
  const isYielding = note.isProblem && besideProblem >= minLabelWidth;
  const label = truncate(field.label, isYielding ? besideProblem : columns - minFieldWidths.besideLabel);
  const availableWidth = columns - displayWidth(label) - 3;
  const noteWidth = Math.max(0, Math.min(displayWidth(note.text), availableWidth - needed));
  return (
    <Box width={columns}>
      <Box flexGrow={1} flexShrink={1}>
        <TextField
          label={label}
          state={field.state}
          columns={Math.max(3, availableWidth - noteWidth)}
          colours={colours}
        />
      </Box>
      <Box flexShrink={0}>
        <Text wrap="truncate" {...(note.isProblem ? { color: 'red' } : { dimColor: true })}>
          {note.isProblem || noteWidth === displayWidth(note.text) ? truncate(note.text, noteWidth) : ''}
        </Text>
      </Box>
    </Box>
  );
}

/** Draws the open field for a page that has a place for it. */
export function FieldOnPage({ screen, columns, colours }: FooterProps): ReactElement | null {
  useView((view) => view);
  useRun(screen.upgrade.run);
  const field = getActiveField(screen);
  return field && <FieldLine field={field} columns={columns} colours={colours} />;
}

interface KeyHintsLineProps {
  readonly filter: string;
  readonly keys: Line;
  readonly columns: number;
}

function KeyHintsLine({ filter, keys, columns }: KeyHintsLineProps): ReactElement {
  const area = useMouseArea({
    pane: null,
    targetAt: (_line, column) => findTextTarget([span(filter), ...keys], column),
    wheelSteps: () => 0,
  });
  return (
    <Box ref={area} width={columns}>
      <Text color="yellow" wrap="truncate">
        {filter}
      </Text>
      <Text wrap="truncate">
        <Spans line={keys} />
      </Text>
    </Box>
  );
}

/** A note briefly covers the frame's bottom edge, so that the keys stay and nothing moves. */
function NoteLine({ note, columns }: { readonly note: string; readonly columns: number }): ReactElement {
  return (
    <Box position="absolute" marginTop={-1}>
      <LineText line={toLine(fitToWidth(`▸ ${note}`, columns), 'bold')} />
    </Box>
  );
}

export function Footer({ screen, columns, colours }: FooterProps): ReactElement {
  const note = useView((view) => view.note);
  // Available keys and field notes depend on the whole view.
  useView((view) => view);
  // Re-renders when the cluster's health changes, because the footer offers the doctor while something is wrong.
  useCluster((state) => selectClusterVerdict(state).health);
  useHasLogs();
  useSurvey(screen);
  useRun(screen.upgrade.run);
  usePageSources(screen);
  const focus = useView(getFocus);
  const filter = useView((view) => view.filter);
  const openField = getActiveField(screen);
  const fieldFooter = getFieldFooter(screen);
  if (fieldFooter !== null) return <LineText line={fieldFooter} />;
  if (openField) return <FieldLine field={openField} columns={columns} colours={colours} />;
  const shownFilter = focus === 'table' && filter !== '' ? ` filter: ${filter} (esc clears it)  ` : '';
  const getStatus = ({ unavailable, urgent, footerNow }: KeyBinding): FooterKeyStatus => ({
    canAct: !unavailable?.(screen),
    isUrgent: urgent?.(screen) === true,
    footer: footerNow?.(screen),
  });
  const keys = footerLine(focus, columns - displayWidth(shownFilter), getStatus, screen.bindings);
  return (
    <Box flexDirection="column" height={1} flexShrink={0}>
      {note === null ? null : <NoteLine note={note} columns={columns} />}
      <KeyHintsLine filter={shownFilter} keys={keys} columns={columns} />
    </Box>
  );
}
