import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isSecretFieldName } from '../../domain/secrets/secret-names.ts';
import { containsSecret } from '../../domain/secrets/secret-values.ts';
import {
  isSafeGetArgument,
  isSensitiveTypeName,
  type ResourceTable,
  type ResourceType,
} from '../../domain/tabs/resources.ts';
import { hiddenSecretText } from '../../domain/tabs/secrets.ts';
import type { DetailLine, Sheet, SheetColumn, SheetRow } from '../sheet.ts';
import { getReadingRequestKey } from './reading-requests.ts';
import type { TabInput } from './tab.ts';

/** Returns the definition of the resource type being shown, or null if only the type's name is known. */
export function findShownTypeDefinition({ read, choices }: TabInput): ResourceType | null {
  const types = getLastValue(read('resourceTypes').loaded) ?? [];
  const { type } = choices.resources;
  if (type === null) return null;
  const [match, another] = types.filter(
    ({ name, aliases }) => name === type || name.startsWith(`${type}.`) || aliases.includes(type),
  );
  // Several types may share an alias, in which case the type is unknown.
  return another === undefined ? (match ?? null) : null;
}

/** A sensitive type's values stay hidden until the user reveals them. `reported` is the type that the YAML names. */
export function isShownTypeSensitive(input: TabInput, reported: string | null = null): boolean {
  const { type } = input.choices.resources;
  return (
    findShownTypeDefinition(input)?.isSensitive === true ||
    [type, reported].some((name) => name !== null && isSensitiveTypeName(name))
  );
}

/** Every type has these columns. They are of little use, so they are dropped first if space is short. */
const dropOrderByCommonColumn: Readonly<Record<string, number>> = { NAMESPACE: 98, TYPE: 99, VERSION: 97 };
const commonColumnCount = 4;

export const secretsVisibleNote: DetailLine = {
  label: null,
  get text() {
    return `▲ secrets are visible; ${keyLabel('secrets', 'v')} hides them`;
  },
  tone: 'warning',
};
export const secretsMaskedNote: DetailLine = {
  label: null,
  get text() {
    return `secrets are hidden; ${keyLabel('secrets', 'v')} shows them`;
  },
  tone: 'dim',
};

/** The titles are talosctl's, starting at NAMESPACE. The last column grows. */
function toSheetColumns(titles: readonly string[]): readonly SheetColumn[] {
  return titles.map((title, at): SheetColumn => {
    const isOwn = at >= commonColumnCount;
    const dropOrder = isOwn ? (at > commonColumnCount ? at : undefined) : dropOrderByCommonColumn[title];
    return {
      title,
      ...(dropOrder === undefined ? {} : { dropOrder }),
      ...(at === titles.length - 1 ? { grows: true } : isOwn ? { max: 40 } : {}),
    };
  });
}

function moveIdFirst<T>(cells: readonly T[], id: number): readonly T[] {
  const [own] = cells.slice(id, id + 1);
  return own === undefined || id === -1 ? cells : [own, ...cells.toSpliced(id, 1)];
}

/** The key contains the unmodified ID, so that the row can be opened. */
export const toResourceRowKey = (id: string): string => `id:${id}`;

/** A change's row key includes the resource's row key if possible, so that the row can open the changed resource. */
export const toChangeRowKey = (number: number, id: string): string =>
  isSafeGetArgument(id) ? `change:${number}:${toResourceRowKey(id)}` : `change:${number}`;

/** Returns the resource ID in a row's key, or null if the key has none. */
export const parseResourceRowKey = (key: string): string | null => /^(?:change:\d+:)?id:(.*)$/s.exec(key)?.[1] ?? null;

/** A row whose ID is a duplicate or not a safe argument gets a key without the ID, so the row cannot be opened. */
export function toUniqueRowKeys(ids: readonly string[]): readonly string[] {
  const seen = new Set<string>();
  return ids.map((id, at) => {
    const isOwn = isSafeGetArgument(id) && !seen.has(id);
    seen.add(id);
    return isOwn ? toResourceRowKey(id) : `row:${at}`;
  });
}

/** Masks the secrets unless the user has revealed them, and reports whether the table has any. */
export function maskTableSecrets(
  input: TabInput,
  { columns, rows }: ResourceTable,
): ResourceTable & { readonly hasSecrets: boolean } {
  const isAllSecret = isShownTypeSensitive(input);
  const isSecret = columns.map((title, at) => at >= commonColumnCount && (isAllSecret || isSecretFieldName(title)));
  const hidden = rows.map((cells) =>
    cells.map((cell, at) => ((isSecret[at] && cell !== '') || containsSecret(cell) ? hiddenSecretText : cell)),
  );
  const hasSecrets = hidden.some((cells) => cells.includes(hiddenSecretText));
  return { columns, rows: input.choices.resources.showsSecrets ? rows : hidden, hasSecrets };
}

/** Shows the output of `get TYPE` with talosctl's own columns. */
export function resourceTableSheet(input: TabInput, type: string): Sheet {
  const reported = getLastValue(input.read('resourceTable', [type]).loaded);
  const { columns, rows, hasSecrets } = maskTableSecrets(input, reported ?? { columns: [], rows: [] });
  const id = columns.indexOf('ID');
  const keys = toUniqueRowKeys(rows.map((cells) => cells[id] ?? ''));
  const note = input.choices.resources.showsSecrets ? secretsVisibleNote : secretsMaskedNote;
  return {
    summary: reported === null ? type : `${type}: ${rows.length}`,
    sections: [
      {
        key: 'resources',
        columns: moveIdFirst(toSheetColumns(columns), id),
        rows: rows.map(
          (cells, at): SheetRow => ({
            key: keys[at] ?? '',
            cells: moveIdFirst(cells, id),
          }),
        ),
        from: [getReadingRequestKey('resourceTable', type)],
        none: `this node has no ${type}`,
      },
    ],
    notes: hasSecrets ? [note] : [],
  };
}
