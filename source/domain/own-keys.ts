/** The user's own keys, by the name of the action. Keys are named as in `ui/input/keys.ts`. */
export type OwnKeys = Readonly<Partial<Record<string, string>>>;

/** An action with its keys, and the places where it has them. */
interface Keyed {
  readonly name?: string;
  readonly keys: readonly string[];
  readonly focus: readonly string[];
  /** Leaves its keys to an action that the user has given them, because that was there first. */
  readonly yields?: true;
}

/** Enter, Space, Tab, Escape, arrows and the like do the same for everybody. */
const isFixed = (key: string): boolean => key === ' ' || /^[a-z]{2,}$/.test(key);

/** The place in `keys` of the one that the user can change; -1 for none. An action without a name keeps one key. */
function mainKey({ name, keys }: Keyed): number {
  return name === undefined && keys.some(isFixed) ? -1 : keys.findIndex((key) => !isFixed(key));
}

/**
 * The table with the user's own keys. Each replaces the first letter or Ctrl key of its action. Further letters stay,
 * unless they are now the key of another action in the same place.
 */
export function withOwnKeys<Row extends Keyed>(table: readonly Row[], own: OwnKeys): readonly Row[] {
  if (Object.keys(own).length === 0) return table;
  const chosen = table.map((row) => {
    const at = mainKey(row);
    return { row, at, main: own[row.name ?? ''] ?? row.keys[at] };
  });
  const placesOf = ({ row, main }: (typeof chosen)[number]): readonly string[] =>
    row.focus.map((place) => `${place} ${main}`);
  const taken = new Set(chosen.flatMap(placesOf));
  const given = new Set(chosen.filter(({ row }) => own[row.name ?? ''] !== undefined).flatMap(placesOf));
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

/** A key in readable form: "ctrl+d" as "Ctrl+D". */
export function keyLabel(key: string): string {
  const label = symbols[key];
  if (label !== undefined) return label;
  return key.startsWith('ctrl+') ? `Ctrl+${key.slice(5).toUpperCase()}` : key;
}

let chosen: OwnKeys = {};

/** Sets the keys that texts name from now on; once the settings are known. */
export function setOwnKeys(own: OwnKeys): void {
  chosen = own;
}

/** The key of an action for a text like "press s to sort". @param standard - its key in the key table */
export const userKey = (name: string, standard: string): string => keyLabel(chosen[name] ?? standard);
