import type { LogTarget } from '../../domain/logs/container-selection.ts';
import type { ContainerListState, LogPickerState } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';
import type { KeyName } from '../input/keys.ts';
import { applyKeyToField, createTextField, pasteIntoField } from '../input/text-field.ts';
import { updateLogView } from './commands.ts';
import { selectedServiceChoice, toggleLogChoice } from './picker.ts';

function updatePicker(screen: Screen, change: Partial<LogPickerState>): void {
  screen.view.setState(({ picker }) => ({ picker: { ...picker, ...change } }));
}

/** The picker opens without marks, so that Enter shows only what the user chooses now. */
export function openLogPicker(screen: Screen): void {
  screen.view.setState({ dialog: 'sources' });
  // Containers change, so the list from last time may be outdated.
  updatePicker(screen, { query: createTextField(''), cursor: 0, chosen: [], containers: {} });
  preloadContainers(screen);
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
  // The first row is the best match, which may be among the new ones.
  if (cursor === 0 || !current || current.containersOf === address) return;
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
  const [read, hosted] = await Promise.all([screen.readContainers(address), screen.readHostedLogs(address)]);
  setContainers(
    screen,
    address,
    'message' in read
      ? { state: 'failed', message: read.message, hosted }
      : { state: 'read', containers: read, hosted },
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

/** Shows the marked logs, or those under the cursor if none are marked. */
export function showPickedLogs(
  screen: Screen,
  showOverPage: (screen: Screen, logs: readonly LogTarget[]) => void,
): void {
  const { cursor, chosen } = screen.view.getState().picker;
  const choice = screen.choices()[cursor];
  if (chosen.length === 0 && choice?.containersOf) {
    toggleAtCursor(screen);
    return;
  }
  const picked = chosen.length > 0 ? chosen : choice?.sources;
  if (!picked) return;
  screen.view.setState({ dialog: 'none', pane: 'log' });
  if (screen.view.getState().pages.length > 0) showOverPage(screen, picked);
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
