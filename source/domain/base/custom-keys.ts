/** Keys are named as in `ui/input/keys.ts`. */
export type CustomKeysByAction = Readonly<Partial<Record<string, string>>>;

/** An action with its keys, and the focus areas in which they apply. */
interface RemappableBinding {
  readonly name?: string;
  readonly keys: readonly string[];
  readonly focus: readonly string[];
}

/** Enter, Space, Tab, Escape, the arrows and similar keys cannot be remapped. */
const isFixedKey = (key: string): boolean => key === ' ' || /^[a-z]{2,}$/.test(key);

/** Returns the index of the key that a custom key replaces, or -1 if there is none. */
function findMainKeyIndex({ name, keys }: RemappableBinding): number {
  return name === undefined && keys.some(isFixedKey) ? -1 : keys.findIndex((key) => !isFixedKey(key));
}

/**
 * Each custom key replaces the first letter or Ctrl key of its action. Any default key that is not fixed gives way to a
 * custom key in the same focus area.
 */
export function withCustomKeys<Row extends RemappableBinding>(
  table: readonly Row[],
  custom: CustomKeysByAction,
): readonly Row[] {
  if (Object.keys(custom).length === 0) return table;
  const listSlots = ({ focus }: Row, key: string): readonly string[] => focus.map((area) => `${area} ${key}`);
  const customSlots = new Set(
    table.flatMap((row) => {
      const customKey = custom[row.name ?? ''];
      return customKey === undefined ? [] : listSlots(row, customKey);
    }),
  );
  return table.map((row) => {
    const customKey = custom[row.name ?? ''];
    const mainIndex = findMainKeyIndex(row);
    const keys = row.keys.flatMap((key, index) => {
      if (index === mainIndex && customKey !== undefined) return customKey;
      const isTaken = !isFixedKey(key) && listSlots(row, key).some((slot) => customSlots.has(slot));
      return isTaken ? [] : key;
    });
    return { ...row, keys };
  });
}

/**
 * Adds a key for each action that has lost its main one, so that texts name one that works. An action that has no key
 * left on some page gets the palette's, which still finds it.
 */
export function withFallbackKeys(table: readonly RemappableBinding[], custom: CustomKeysByAction): CustomKeysByAction {
  const bindings = withCustomKeys(table, custom);
  const paletteKey = bindings.find(({ name }) => name === 'palette')?.keys[0];
  const fallbacks = table.flatMap((row, index) => {
    const mainKey = row.keys[findMainKeyIndex(row)];
    const keys = bindings[index]?.keys ?? [];
    if (row.name === undefined || mainKey === undefined || keys.includes(mainKey)) return [];
    return [[row.name, keys[0] ?? paletteKey]];
  });
  return { ...Object.fromEntries(fallbacks), ...custom };
}

const labelsByKey: Record<string, string> = {
  enter: '↵',
  escape: 'esc',
  tab: 'Tab',
  backtab: 'Shift+Tab',
  ' ': 'Space',
  left: '←',
  right: '→',
  up: '↑',
  down: '↓',
  pagedown: 'PgDn',
  pageup: 'PgUp',
  home: 'Home',
  end: 'End',
};

/** In ASCII, an arrow would look like another key, such as `<` or `v`. */
export function spellOutKeySymbols(): void {
  Object.assign(labelsByKey, { enter: 'Enter', left: 'Left', right: 'Right', up: 'Up', down: 'Down' });
}

/** Turns "ctrl+d" into "Ctrl+D". */
export function formatKey(key: string): string {
  const label = labelsByKey[key];
  if (label !== undefined) return label;
  return key.startsWith('ctrl+') ? `Ctrl+${key.slice(5).toUpperCase()}` : key;
}

let activeCustomKeys: CustomKeysByAction = {};

/** Call this once the settings are known, so that texts name the user's own keys. */
export function setCustomKeys(custom: CustomKeysByAction): void {
  activeCustomKeys = custom;
}

/** Returns an action's current key for a text such as "press s to sort". */
export const keyLabel = (name: string, defaultKey: string): string => formatKey(activeCustomKeys[name] ?? defaultKey);
