/** Keys are named as in `ui/input/keys.ts`. */
export type CustomKeysByAction = Readonly<Partial<Record<string, string>>>;

/** An action with its keys, and the focus areas in which they apply. */
interface RemappableBinding {
  readonly name?: string;
  readonly keys: readonly string[];
  readonly focus: readonly string[];
  /** If set, the action loses a default key when the user has assigned that key to another action. */
  readonly yields?: true;
}

/** Enter, Space, Tab, Escape, the arrows and similar keys cannot be remapped. */
const isFixedKey = (key: string): boolean => key === ' ' || /^[a-z]{2,}$/.test(key);

/** Returns the index of the key that a custom key replaces, or -1 if there is none. */
function findMainKeyIndex({ name, keys }: RemappableBinding): number {
  return name === undefined && keys.some(isFixedKey) ? -1 : keys.findIndex((key) => !isFixedKey(key));
}

/**
 * Each custom key replaces the first letter or Ctrl key of its action. The action's other letters stay, unless they now
 * belong to another action in the same focus area.
 */
export function withCustomKeys<Row extends RemappableBinding>(
  table: readonly Row[],
  custom: CustomKeysByAction,
): readonly Row[] {
  if (Object.keys(custom).length === 0) return table;
  const chosen = table.map((row) => {
    const at = findMainKeyIndex(row);
    return { row, at, main: custom[row.name ?? ''] ?? row.keys[at] };
  });
  const listSlots = ({ row, main }: (typeof chosen)[number]): readonly string[] =>
    row.focus.map((scope) => `${scope} ${main}`);
  const taken = new Set(chosen.flatMap(listSlots));
  const given = new Set(chosen.filter(({ row }) => custom[row.name ?? ''] !== undefined).flatMap(listSlots));
  return chosen.map(({ row, at: main, main: key }) => ({
    ...row,
    keys: row.keys.flatMap((one, at) => {
      const isYielding = row.yields && custom[row.name ?? ''] === undefined;
      if (isYielding && row.focus.some((scope) => given.has(`${scope} ${one}`))) return [];
      if (at === main) return key ?? one;
      return isFixedKey(one) || !row.focus.some((scope) => taken.has(`${scope} ${one}`)) ? one : [];
    }),
  }));
}

/** Adds the second key of each action that has lost its first, so that texts name one that works. */
export function withFallbackKeys(table: readonly RemappableBinding[], custom: CustomKeysByAction): CustomKeysByAction {
  const fallbacks = withCustomKeys(table, custom).flatMap(({ name, yields, keys: [key] }, at) =>
    name && yields && key && key !== table[at]?.keys[0] ? [[name, key]] : [],
  );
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
