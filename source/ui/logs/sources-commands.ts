import { getLogSourceKey } from '../../domain/logs/source.ts';
import type { ContainerListState, LogPickerState } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';
import type { KeyName } from '../input/keys.ts';
import { applyKeyToField, createTextField, pasteIntoField } from '../input/text-field.ts';
import { updateLogView } from './commands.ts';
import { selectedServiceChoice, toggleLogChoice } from './picker.ts';

function updatePicker(screen: Screen, change: Partial<LogPickerState>): void {
  screen.view.setState(({ picker }) => ({ picker: { ...picker, ...change } }));
}

/** The picker opens with the previous selection. */
export function openLogPicker(screen: Screen): void {
  const chosen = screen.view.getState().log.picked ?? [];
  screen.view.setState({ dialog: 'sources' });
  // Containers change, so the list from last time may be outdated.
  updatePicker(screen, { query: createTextField(''), cursor: 0, chosen, containers: {} });
  preloadContainers(screen);
}

export function closeLogPicker(screen: Screen): void {
  screen.view.setState({ dialog: 'none' });
}

export function movePickerCursor(screen: Screen, steps: number): void {
  const last = Math.max(0, screen.choices().length - 1);
  const { cursor } = screen.view.getState().picker;
  updatePicker(screen, { cursor: Math.min(last, Math.max(0, cursor + steps)) });
}

/** Keeps the cursor on the same entry when rows are added. */
function setContainers(screen: Screen, address: string, containers: ContainerListState): void {
  const { containers: known, cursor } = screen.view.getState().picker;
  const current = screen.choices()[cursor];
  updatePicker(screen, { containers: { ...known, [address]: containers } });
  if (!current || current.containersOf === address) return;
  const newIndex = screen.choices().findIndex(({ name, place }) => name === current.name && place === current.place);
  if (newIndex >= 0) updatePicker(screen, { cursor: newIndex });
}

const maxPreloadedNodes = 8;

/** The search needs container names, so containers are read when the picker opens, unless there are too many nodes. */
function preloadContainers(screen: Screen): void {
  const unread = screen.choices().flatMap(({ containersOf }) => containersOf ?? []);
  if (unread.length <= maxPreloadedNodes) for (const address of unread) void readContainers(screen, address);
}

async function readContainers(screen: Screen, address: string): Promise<void> {
  if (screen.view.getState().picker.containers[address]?.state === 'reading') return;
  setContainers(screen, address, { state: 'reading' });
  const read = await screen.readContainers(address);
  setContainers(
    screen,
    address,
    'message' in read ? { state: 'failed', message: read.message } : { state: 'read', containers: read },
  );
}

/** Toggles the selection of the logs under the cursor, and moves down. Reads containers first if necessary. */
export function toggleAtCursor(screen: Screen): void {
  const { cursor, chosen } = screen.view.getState().picker;
  const choice = screen.choices()[cursor];
  if (!choice) return;
  if (choice.containersOf !== null) void readContainers(screen, choice.containersOf);
  else if (choice === selectedServiceChoice) updatePicker(screen, { chosen: [] });
  else {
    updatePicker(screen, { chosen: toggleLogChoice(chosen, choice) });
    movePickerCursor(screen, 1);
  }
}

/** Shows the selected logs, or those under the cursor if none are selected. */
export function showPickedLogs(screen: Screen): void {
  const { cursor, chosen, query } = screen.view.getState().picker;
  const choice = screen.choices()[cursor];
  const before = screen.view.getState().log.picked ?? [];
  const isUntouched = chosen.map(getLogSourceKey).join('\n') === before.map(getLogSourceKey).join('\n');
  // Enter without changes keeps the selection. Enter after typing a name selects only that entry.
  const keepsSelection = isUntouched && chosen.length > 0 && cursor === 0 && query.text === '';
  const shouldPickOne = isUntouched && !keepsSelection;
  if (shouldPickOne && !choice) return;
  if (shouldPickOne && choice?.containersOf) {
    toggleAtCursor(screen);
    return;
  }
  const picked = shouldPickOne && choice ? choice.sources : chosen;
  screen.view.setState({ dialog: 'none', pane: 'log' });
  updateLogView(screen, { picked: picked.length > 0 ? picked : null, isFull: true });
}

/** Space normally marks an entry, as in other lists. Right after a typed word, it separates words instead. */
export function isTypingWord({ view }: Screen): boolean {
  const { query, cursor } = view.getState().picker;
  return cursor === 0 && /\S$/.test(query.text);
}

/** Typing filters the list, and the cursor moves to the first match. */
export function handleQueryKey(screen: Screen, key: KeyName): void {
  const { query } = screen.view.getState().picker;
  if (key === ' ' && !isTypingWord(screen)) {
    toggleAtCursor(screen);
    return;
  }
  const next = applyKeyToField(query, key);
  if (typeof next !== 'string' && next !== query) updatePicker(screen, { query: next, cursor: 0 });
}

export function pasteIntoQuery(screen: Screen, text: string): void {
  const { query } = screen.view.getState().picker;
  updatePicker(screen, { query: pasteIntoField(query, text), cursor: 0 });
}
