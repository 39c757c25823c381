import { type CustomKeysByAction, withCustomKeys } from '../domain/base/custom-keys.ts';
import { keyTable } from './key-table.ts';

const parseSpaceSeparated = (text = ''): readonly string[] =>
  text.split(' ').map((word) => (word === 'space' ? ' ' : word));

const defaultBindings = keyTable
  .trim()
  .split('\n')
  .map((line) => line.split(' | '))
  .map(([name = '-', keys, focus]) => ({
    ...(name !== '-' && { name }),
    keys: parseSpaceSeparated(keys),
    focus: parseSpaceSeparated(focus),
  }));

export const rebindableActionNames = [...new Set(defaultBindings.flatMap(({ name }) => name ?? []))].toSorted();

/** Escape goes back, Ctrl+C quits and Ctrl+Z suspends on every screen. */
const reservedExitKeys: readonly string[] = ['escape', 'ctrl+c', 'ctrl+z'];

/** Maps each action to the actions that share a key with it on one screen. Null stands for a non-rebindable action. */
function findKeyConflicts(customKeys: CustomKeysByAction): ReadonlyMap<string, ReadonlySet<string | null>> {
  const owners = new Map<string, string | null>();
  const found = new Map<string, Set<string | null>>();
  const addConflict = (name: string | null, other: string | null): void => {
    if (name !== null) found.getOrInsertComputed(name, () => new Set()).add(other);
  };
  for (const { name = null, keys, focus } of withCustomKeys(defaultBindings, customKeys)) {
    for (const at of keys.flatMap((key) => focus.map((focusName) => `${focusName} ${key}`))) {
      const other = owners.get(at);
      if (other !== undefined && other !== name) {
        addConflict(name, other);
        addConflict(other, name);
      }
      owners.set(at, name);
    }
  }
  return found;
}

/** Returns an [action, message] pair for each custom key that cannot be used. */
export function listCustomKeyErrors(customKeys: CustomKeysByAction): readonly (readonly [string, string])[] {
  const others = findKeyConflicts(customKeys);
  return Object.entries(customKeys).flatMap(([name, key]) => {
    const found = `found "${key}", which`;
    if (reservedExitKeys.includes(key ?? '')) return [[name, `${found} always quits or goes back; choose another key`]];
    const taken = others.get(name);
    if (!taken) return [];
    const reason = taken.has(null)
      ? 'is reserved on one of the screens with this action; choose another key'
      : `is also bound to ${[...taken].join(', ')}; give one of them another key`;
    return [[name, `${found} ${reason}`]];
  });
}

const toIdentityPair = (name: string): [string, string] => [name, name];

/** Maps the common names of non-character keys to their internal names. */
const specialKeyByName = new Map([
  ['space', ' '],
  ['return', 'enter'],
  ['esc', 'escape'],
  ['del', 'delete'],
  ['pgup', 'pageup'],
  ['pgdn', 'pagedown'],
  ...['enter', 'escape', 'tab', 'backtab', 'backspace', 'delete', 'home', 'end', 'pageup', 'pagedown'].map(
    toIdentityPair,
  ),
  ...['up', 'down', 'left', 'right'].map(toIdentityPair),
]);

/** Terminals send the same bytes for both keys of each pair. */
const equivalentKeys: Readonly<Record<string, string>> = {
  'shift+tab': 'backtab',
  'ctrl+i': 'tab',
  'ctrl+m': 'enter',
  'ctrl+j': 'enter',
  'ctrl+h': 'backspace',
  'ctrl+[': 'escape',
};

/** Returns the character as a terminal sends it with Shift or Ctrl, or null if it cannot be sent. */
function applyModifiers(typed: string, hasShift: boolean, hasCtrl: boolean): string | null {
  if (!hasShift) return hasCtrl ? typed.toLowerCase() : typed;
  return hasCtrl || !/\p{L}/u.test(typed) ? null : typed.toUpperCase();
}

/** Parses a key such as "Ctrl+U", "ctrl-u", "PgDn" or "G". Returns null if terminals have no such key. */
export function parseKeyName(written: string): string | null {
  const text = written.trim();
  const modifiers = /^(?:(?:ctrl|alt|shift)[+-](?=.))*/i.exec(text)?.[0] ?? '';
  const [hasCtrl, hasAlt, hasShift] = ['ctrl', 'alt', 'shift'].map((modifier) =>
    modifiers.toLowerCase().includes(modifier),
  );
  const last = text.slice(modifiers.length);
  const isCharacter = /^[\p{L}\p{N}\p{P}\p{S}]\p{M}*$/u.test(last);
  const base = isCharacter
    ? applyModifiers(last, hasShift === true, hasCtrl === true)
    : specialKeyByName.get(last.toLowerCase());
  if (!base) return null;
  const shift = hasShift && !isCharacter ? 'shift+' : '';
  const key = `${hasCtrl ? 'ctrl+' : ''}${hasAlt ? 'alt+' : ''}${shift}${base}`;
  return equivalentKeys[key] ?? key;
}
