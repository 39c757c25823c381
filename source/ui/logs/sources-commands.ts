import { getLogSourceKey } from '../../domain/logs/source.ts';
import type { Containers, Picker } from '../core/log-view.ts';
import type { Screen } from '../core/screen.ts';
import type { Key } from '../input/keys.ts';
import { editText, pasteText, textField } from '../input/text-field.ts';
import { changeLog } from './commands.ts';
import { toggleChoice, underCursor } from './picker.ts';

function changePicker(screen: Screen, change: Partial<Picker>): void {
  screen.view.setState(({ picker }) => ({ picker: { ...picker, ...change } }));
}

/** The picker opens with the previous selection. */
export function openSources(screen: Screen): void {
  const chosen = screen.view.getState().log.picked ?? [];
  screen.view.setState({ dialog: 'sources' });
  // Containers change, so the list from last time may be outdated.
  changePicker(screen, { query: textField(''), cursor: 0, chosen, containers: {} });
  readAllContainers(screen);
}

export function closeSources(screen: Screen): void {
  screen.view.setState({ dialog: 'none' });
}

export function moveChoice(screen: Screen, steps: number): void {
  const last = Math.max(0, screen.choices().length - 1);
  const { cursor } = screen.view.getState().picker;
  changePicker(screen, { cursor: Math.min(last, Math.max(0, cursor + steps)) });
}

/** Keeps the cursor on the same entry when rows are added. */
function setContainers(screen: Screen, address: string, containers: Containers): void {
  const { containers: known, cursor } = screen.view.getState().picker;
  const under = screen.choices()[cursor];
  changePicker(screen, { containers: { ...known, [address]: containers } });
  if (!under || under.containersOf === address) return;
  const now = screen.choices().findIndex(({ name, place }) => name === under.name && place === under.place);
  if (now >= 0) changePicker(screen, { cursor: now });
}

const maxPreloadedNodes = 8;

/** The search needs container names, so they are read when the picker opens, unless there are many nodes. */
function readAllContainers(screen: Screen): void {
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
    'message' in read ? { state: 'failed', message: read.message } : { state: 'read', found: read },
  );
}

/** Toggles the selection of the logs under the cursor, and moves down. Reads containers first if necessary. */
export function toggleAtCursor(screen: Screen): void {
  const { cursor, chosen } = screen.view.getState().picker;
  const one = screen.choices()[cursor];
  if (!one) return;
  if (one.containersOf !== null) void readContainers(screen, one.containersOf);
  else if (one === underCursor) changePicker(screen, { chosen: [] });
  else {
    changePicker(screen, { chosen: toggleChoice(chosen, one) });
    moveChoice(screen, 1);
  }
}

/** Shows the selected logs, or those under the cursor if none are selected. */
export function showChosen(screen: Screen): void {
  const { cursor, chosen, query } = screen.view.getState().picker;
  const one = screen.choices()[cursor];
  const before = screen.view.getState().log.picked ?? [];
  const isUntouched = chosen.map(getLogSourceKey).join('\n') === before.map(getLogSourceKey).join('\n');
  // Enter without changes keeps the selection. Enter after typing a name selects only that entry.
  const isAsItWas = isUntouched && chosen.length > 0 && cursor === 0 && query.text === '';
  const wantsOne = isUntouched && !isAsItWas;
  if (wantsOne && !one) return;
  if (wantsOne && one?.containersOf) {
    toggleAtCursor(screen);
    return;
  }
  const picked = wantsOne && one ? one.sources : chosen;
  screen.view.setState({ dialog: 'none', pane: 'log' });
  changeLog(screen, { picked: picked.length > 0 ? picked : null, isFull: true });
}

/** Space marks an entry, as in other lists, except right after a typed word, where it separates words. */
export function isTypingWord({ view }: Screen): boolean {
  const { query, cursor } = view.getState().picker;
  return cursor === 0 && /\S$/.test(query.text);
}

/** Typing filters the list, and the cursor moves to the first match. */
export function typeQuery(screen: Screen, key: Key): void {
  const { query } = screen.view.getState().picker;
  if (key === ' ' && !isTypingWord(screen)) {
    toggleAtCursor(screen);
    return;
  }
  const next = editText(query, key);
  if (typeof next !== 'string' && next !== query) changePicker(screen, { query: next, cursor: 0 });
}

export function pasteQuery(screen: Screen, text: string): void {
  const { query } = screen.view.getState().picker;
  changePicker(screen, { query: pasteText(query, text), cursor: 0 });
}
