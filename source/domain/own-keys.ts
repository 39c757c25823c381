/** Keys are named as in `ui/input/keys.ts`. */
export type OwnKeys = Readonly<Partial<Record<string, string>>>;

/** An action with its keys, and the focus areas in which they apply. */
interface Keyed {
  readonly name?: string;
  readonly keys: readonly string[];
  readonly focus: readonly string[];
  /** If set, the action gives up a key that the user has assigned to another action, which had it first. */
  readonly yields?: true;
}

/** Enter, Space, Tab, Escape, the arrows and similar keys cannot be remapped. */
const isFixed = (key: string): boolean => key === ' ' || /^[a-z]{2,}$/.test(key);

/** Returns the index of the key that the user can change, or -1. An unnamed action always keeps one key. */
function mainKey({ name, keys }: Keyed): number {
  return name === undefined && keys.some(isFixed) ? -1 : keys.findIndex((key) => !isFixed(key));
}

/**
 * Each custom key replaces the first letter or Ctrl key of its action. The action's other letters stay, unless they now
 * belong to another action in the same focus area.
 */
export function withOwnKeys<Row extends Keyed>(table: readonly Row[], own: OwnKeys): readonly Row[] {
  if (Object.keys(own).length === 0) return table;
  const chosen = table.map((row) => {
    const at = mainKey(row);
    return { row, at, main: own[row.name ?? ''] ?? row.keys[at] };
  });
  const listSlots = ({ row, main }: (typeof chosen)[number]): readonly string[] =>
    row.focus.map((place) => `${place} ${main}`);
  const taken = new Set(chosen.flatMap(listSlots));
  const given = new Set(chosen.filter(({ row }) => own[row.name ?? ''] !== undefined).flatMap(listSlots));
  return chosen.map(({ row, at: main, main: key }) => ({
    ...row,
    keys: row.keys.flatMap((one, at) => {
      const isLeft = row.yields && own[row.name ?? ''] === undefined;
      if (isLeft && row.focus.some((place) => given.has(`${place} ${one}`))) return [];
      if (at === main) return key ?? one;
      return isFixed(one) || !row.focus.some((place) => taken.has(`${place} ${one}`)) ? one : [];
    }),
  }));
}

const symbols: Readonly<Record<string, string>> = {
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

/** Turns "ctrl+d" into "Ctrl+D". */
export function keyLabel(key: string): string {
  const label = symbols[key];
  if (label !== undefined) return label;
  return key.startsWith('ctrl+') ? `Ctrl+${key.slice(5).toUpperCase()}` : key;
}

let chosen: OwnKeys = {};

/** Call this once the settings are known, so that texts name the user's own keys. */
export function setOwnKeys(own: OwnKeys): void {
  chosen = own;
}

/** Returns an action's current key for a text such as "press s to sort". */
export const userKey = (name: string, standard: string): string => keyLabel(chosen[name] ?? standard);
